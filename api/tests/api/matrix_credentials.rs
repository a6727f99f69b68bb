//! The matrix for links, codes and cookies: each goes to every route, and only those in CREDENTIALS.md may accept it.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_api::app::token::Purpose;
use holdfast_api::new_operator_token;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Roles;
use holdfast_testkit::client::{Client, new_email};
use holdfast_testkit::clock;
use holdfast_testkit::gates::tonight;
use holdfast_testkit::people::STAFF;
use holdfast_testkit::shows::Show;
use serde_json::{Value, json};

use crate::matrix::{Cast, For, Person, Route, Things, routes};
use crate::shows::guests::{found_link, guest, last_request, link_about, mailer, token_of};

const PAGE: &str = include_str!("../../../docs/reference/CREDENTIALS.md");

/// Returns the rows of the table below a heading: their first cells, with the routes that they name.
fn listed(heading: &str) -> BTreeMap<&'static str, BTreeSet<String>> {
    let section = PAGE.split("\n## ").find(|section| section.starts_with(heading)).expect("the page has the heading");
    let rows = section.lines().filter(|line| line.starts_with("| ")).skip(1);
    let routes = |row: &str| row.split('`').filter(|part| part.contains(" /api/")).map(String::from).collect();
    rows.map(|row| (row.split('|').nth(1).expect("a cell").trim(), routes(row))).collect()
}

fn name(route: &Route) -> String {
    format!("{} {}", route.method, route.path)
}

fn text(value: &Value) -> String {
    value.as_str().expect("a text").into()
}

/// A show of tonight, and a guest's paid order for it, of which one ticket is on offer to a friend, and one for resale.
struct Sale {
    show: Show,
    organiser: Person,
    add_on: String,
    buyer: Client,
    order: String,
    payment: String,
    transfer: Value,
    resold: String,
    /// The order's third ticket, with its code.
    ticket: Value,
}

impl Sale {
    async fn new(cast: &Cast) -> Sale {
        let (client, organiser) = cast.person(Roles::default()).await;
        let mut show =
            Show::draft(&client, json!({"startsAt": tonight(), "asksName": true, "resaleAllowed": true})).await;
        let floor = show.category(json!({"name": "Floor", "price": 20, "capacity": 9})).await;
        let add_on = show.category(json!({"name": "Parking", "price": 5, "capacity": 9, "days": []})).await;
        show.publish().await;
        let mut buyer = guest(cast.nobody.clone()).await;
        let order = show.order(&buyer, json!({"quantity": 3, "categoryId": floor})).await.is(201).id();
        buyer.put(&format!("/api/orders/{order}/name"), json!({"name": "Ada"})).await.is(204);
        let payment = json!({"orderId": order, "token": "tok_visa", "email": new_email()});
        let payment = buyer.post("/api/payments", payment).await.is(201).id();
        buyer.until(&format!("/api/payments/{payment}"), |seen| seen.body["status"] == "captured").await;
        let tickets = buyer.get(&format!("/api/orders/{order}/tickets")).await.is(200).body;
        let transfer = buyer.post("/api/transfers", json!({"ticketIds": [tickets[0]["ticketId"]]})).await.is(201).body;
        let resold = text(&tickets[2]["ticketId"]);
        buyer.post(&format!("/api/tickets/{resold}/resale"), json!({"price": 20})).await.is(201);
        Sale { show, organiser, add_on, buyer, order, payment, transfer, resold, ticket: tickets[1].clone() }
    }

    /// Returns the path and the body of a valid request that is about this sale wherever it can be.
    fn request(&self, route: &Route) -> (String, Option<Value>) {
        let (things, ticket) = (Things::default(), text(&self.ticket["ticketId"]));
        let mut path = route.path.replace("{file}", &format!("{ticket}.svg")).replace("{orderId}", &self.order);
        for (kind, id) in [
            ("shows", &self.show.id),
            ("orders", &self.order),
            ("refund-requests", &self.order),
            ("payments", &self.payment),
            ("transfers", &text(&self.transfer["id"])),
            ("tickets", if name(route) == "DELETE /api/tickets/{id}/resale" { &self.resold } else { &ticket }),
        ] {
            path = path.replace(&format!("/{kind}/{{id}}"), &format!("/{kind}/{id}"));
        }
        let body = match name(route).as_str() {
            "POST /api/payments" => Some(json!({"orderId": self.order, "token": "tok_visa"})),
            "POST /api/transfers" => Some(json!({ "ticketIds": [ticket] })),
            "POST /api/shows/{id}/orders" => Some(json!({"quantity": 1, "categoryId": self.add_on})),
            _ => things.body(route, &self.organiser),
        };
        (things.path(&path), body)
    }

    /// Issues the credential of a row of the page.
    async fn issue(&mut self, cast: &Cast, credential: &str) -> String {
        let (world, (mut user, person)) = (&cast.world, cast.person(Roles::default()).await);
        let mut service = mailer(world).await;
        self.show.send("PUT", "/room", json!({"mode": "anonymous"})).await.is(200);
        let sign = |purpose| world.app().tokens.sign(purpose, json!({ "sub": person.id }), clock::now_s(), None);
        let link = match credential {
            "an order's link" => link_about(world, &self.buyer.user_id().await, &self.order).await,
            "the link of \"Find my tickets\"" => found_link(world, &mut self.buyer).await,
            "a password reset link" | "a verification link" => {
                match credential.contains("reset") {
                    true => user.post("/api/users/reset", json!({ "email": person.email })).await.is(202),
                    false => user.post("/api/users/me/verification", json!({})).await.is(202),
                };
                let request = json!({ "request": last_request(world).await });
                token_of(&service.post(&format!("/api/services/users/{}/link", person.id), request).await.body["url"])
            }
            "a transfer's link" => self.transfer.clone(),
            "an invitation" => user.post(STAFF, json!({"email": self.organiser.email, "role": "manager"})).await.body,
            "a contact's link" => {
                user.put("/api/organisers/me", json!({"name": "Club", "contactEmail": new_email()})).await.is(200);
                let path = format!("/api/services/organisers/{}/links/{}", person.id, last_request(world).await);
                token_of(&service.get(&path).await.body["url"])
            }
            "an unsubscribe link" => {
                let ticket = self.show.organiser.ticket("20").await;
                user.post(&format!("/api/tickets/{ticket}/watch"), json!({})).await.is(204);
                token_of(&service.get(&format!("/api/services/users/{}/watches/{ticket}", person.id)).await.body["url"])
            }
            "the first operator's token" => {
                let (token, hash) = new_operator_token();
                world.as_system(Command::SetBootstrapToken { token_hash: hash.into() }).await;
                return token;
            }
            "a ticket's code" => return text(&self.ticket["code"]),
            "a gate's link" => self.show.send("POST", "/gates", json!({"name": "North"})).await.body,
            "a waiting room's token" => user.post(&self.show.path("/room/tokens"), json!({})).await.is(201).body,
            "a form's token" => return sign(Purpose::Form),
            "a known browser's cookie" => return sign(Purpose::Browser),
            other => panic!("the test cannot issue {other}"),
        };
        text(&link["token"])
    }
}

/// Returns whether a route accepts a credential in place of a session or a gate's token.
async fn identifies(cast: &Cast, sale: &Sale, route: &Route, token: &str) -> bool {
    let (path, body) = sale.request(route);
    let by_header = cast.nobody.with("authorization", format!("Bearer {token}"));
    let by_cookie = cast.nobody.with("cookie", format!("session={token}")).with("gate-token", token);
    let mut is_accepted = false;
    for mut client in [by_header, by_cookie] {
        is_accepted |= match client.status_of(&route.method, &path, body.clone()).await {
            401 | 403 => false,
            404 => client.send(&route.method, &path, body.clone()).await.code() != "gate_not_found",
            _ => true,
        };
    }
    is_accepted
}

/// Returns whether a route accepts a credential as the token or the code of its request, from the show's organiser.
async fn takes(sale: &Sale, route: &Route, token: &str) -> bool {
    let (path, mut body) = sale.request(route);
    let path = path.replace("?token=x", &format!("?token={token}"));
    let fields = body.iter_mut().filter_map(Value::as_object_mut).flatten();
    match fields.map(|(_, value)| value).find(|value| **value == "x") {
        Some(slot) => *slot = token.into(),
        None if path.contains(token) => {}
        None => return false,
    }
    let response = sale.show.organiser.clone().send(&route.method, &path, body).await;
    let is_rejected = response.body["valid"] == false || response.body["admitted"] == false;
    // A room's token is known before its turn comes.
    let is_waiting = path.ends_with("/room/passes") && response.code() != "invalid_token";
    (response.status < 300 && !is_rejected) || is_waiting
}

#[tokio::test(start_paused = true)]
async fn only_the_listed_routes_accept_a_link_or_a_code() {
    let cast = Cast::new().await;
    let (routes, expected) = (routes(&cast.world.url).await, listed("Links, codes"));
    let mut found = BTreeMap::new();
    for credential in expected.keys() {
        let (mut sale, mut accepting) = (Sale::new(&cast).await, BTreeSet::new());
        let token = sale.issue(&cast, credential).await;
        // In reverse, so that a ticket is checked before it is scanned, and a transfer shown before it is accepted.
        for route in routes.iter().rev() {
            let is_caller = route.audience != For::Everybody && identifies(&cast, &sale, route, &token).await;
            if is_caller || takes(&sale, route, &token).await {
                accepting.insert(name(route));
            }
        }
        found.insert(*credential, accepting);
    }
    assert_eq!(found, expected);
}

/// Returns a visitor's status, and whether the response names the sale's order.
async fn seen_by(visitor: &Client, sale: &Sale, route: &Route) -> (u16, bool) {
    let (path, body) = sale.request(route);
    if route.method != "GET" || path.ends_with("/events") {
        return (visitor.status_of(&route.method, &path, body).await, false);
    }
    let response = visitor.clone().get(&path).await;
    (response.status, response.status == 200 && response.text.contains(&sale.order))
}

#[tokio::test(start_paused = true)]
async fn an_orders_link_opens_the_listed_routes_of_its_order_and_none_of_another() {
    let (cast, mut opened) = (Cast::new().await, BTreeSet::new());
    let mut unchanged = None;
    for route in routes(&cast.world.url).await {
        let (sale, [stranger, other, own]) = match unchanged.take() {
            Some(scene) => scene,
            None => scene(&cast).await,
        };
        let usual = seen_by(&stranger, &sale, &route).await;
        let by_other = seen_by(&other, &sale, &route).await;
        assert_eq!(by_other, usual, "{}, by the link of the buyer's other order", name(&route));
        let by_own = seen_by(&own, &sale, &route).await;
        if by_own != usual {
            opened.insert(name(&route));
        }
        if route.method == "GET" || [usual.0, by_own.0].iter().all(|status| *status >= 400) {
            unchanged = Some((sale, [stranger, other, own]));
        }
    }
    assert_eq!(opened, listed("An order's link").into_values().flatten().collect());
}

/// Returns a sale with three guests: a stranger, the holder of the link of another order of its buyer, and of its own.
async fn scene(cast: &Cast) -> (Sale, [Client; 3]) {
    let mut sale = Sale::new(cast).await;
    let ticket = sale.show.organiser.ticket("20").await;
    let other = sale.buyer.order(&ticket).await;
    sale.buyer.pay(&other, "tok_visa").await.is(201);
    let mut visitors = [guest(cast.nobody.clone()).await, cast.nobody.clone(), cast.nobody.clone()];
    for (visitor, order) in visitors[1..].iter_mut().zip([&other, &sale.order]) {
        let link = link_about(&cast.world, &sale.buyer.user_id().await, order).await;
        visitor.post("/api/users/guest/link", link).await.is(200);
    }
    (sale, visitors)
}

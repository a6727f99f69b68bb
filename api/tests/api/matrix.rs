//! The authorisation matrix: the status that each kind of caller gets from every route of the OpenAPI document.
//!
//! The table `matrix.txt` contains the expected statuses. A route without a line fails the test. All requests are
//! valid, so a status shows only whether the caller is allowed. Further rules follow from the document's description of
//! a route, so a wrong table fails even if it was just regenerated. `matrix_credentials.rs` adds links, codes and cookies.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use futures_util::future::join_all;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::entities::{Policy, Roles};
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, NO_SUCH_ID, PASSWORD, new_email};
use holdfast_testkit::clock;
use holdfast_testkit::described::check_status;
use holdfast_testkit::people::{ACCEPT, STAFF};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::shows::{self, Show};

const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/api/matrix.txt");
const HEAD: &str = "\
# The status of each route for each kind of caller. Regenerate with UPDATE_GOLDENFILES=1 and read the diff.
# `owner` has the ticket, order or payment; `banned` had it, and was banned since; `buyer` may not sell.
# `manager` and `box_office` are on the owner's staff, and `removed` was. The keys and the gate are the owner's.
# `a|b`: either of them, because the second request of its kind may come too soon.
";

/// All kinds of callers, in the order of the table's columns.
const CALLERS: [&str; 17] = [
    "nobody",
    "buyer",
    "seller",
    "owner",
    "banned",
    "read",
    "admin",
    "payments",
    "notifications",
    "guest",
    "manager",
    "box_office",
    "removed",
    "key:read",
    "key:sell",
    "key:buy",
    "gate",
];

/// The routes of an order that its buyer reads with the scope `read`, and its seller's staff with `sell`.
const FOR_BUYER_OR_STAFF: [&str; 5] = [
    "/api/orders/{id}",
    "/api/orders/{id}/renewals",
    "/api/orders/{id}/answers",
    "/api/orders/{id}/bank-transfer",
    "/api/orders/{id}/receipts",
];

/// The callers that a route is for, according to the document.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum For {
    Everybody,
    SignedIn,
    OperatorsReading,
    OperatorsActing,
    Services,
}

pub struct Route {
    pub method: String,
    pub path: String,
    pub audience: For,
    /// Services may call it as well.
    also_services: bool,
    also_gates: bool,
    /// The scopes of which an API key needs one.
    scopes: Vec<Value>,
}

/// Returns the routes of the document, in its order.
pub async fn routes(url: &str) -> Vec<Route> {
    let document = Client::anonymous(url).get("/api/openapi.json").await.is(200).body;
    let mut routes = Vec::new();
    for (path, item) in document["paths"].as_object().expect("paths") {
        for (method, operation) in item.as_object().expect("operations") {
            let security = &operation["security"][0];
            let scope = security["session"][0].as_str();
            let is_open = security.as_object().is_none_or(|way| way.is_empty());
            let audience = match (is_open, security.get("service").is_some(), scope) {
                (true, _, _) => For::Everybody,
                (_, true, _) => For::Services,
                (_, _, None) => For::SignedIn,
                (_, _, Some("operator-read")) => For::OperatorsReading,
                (_, _, Some("operator-admin")) => For::OperatorsActing,
                (_, _, Some(other)) => panic!("{method} {path}: no such scope as {other}"),
            };
            let ways = operation["security"].as_array().into_iter().flatten().skip(1);
            let [also_services, also_gates] =
                ["service", "gate"].map(|name| ways.clone().any(|way| way.get(name).is_some()));
            let scopes = ways.filter_map(|way| way.get("apiKey").cloned()).collect();
            routes.push(Route {
                method: method.to_uppercase(),
                path: path.clone(),
                audience,
                also_services,
                also_gates,
                scopes,
            });
        }
    }
    routes
}

/// Creates the callers. Each request gets new users, because it may change their accounts.
pub struct Cast {
    pub world: World,
    /// The client from which all others are cloned.
    pub nobody: Client,
    tokens: BTreeMap<&'static str, String>,
}

impl Cast {
    pub async fn new() -> Cast {
        let world = World::new(Policy { locks_per_user_max: 1_000, ..Policy::default() }).await;
        let mut tokens = BTreeMap::new();
        let now_s = clock::now_s();
        for (name, service) in [("payments", Service::Payments), ("notifications", Service::Notifications)] {
            let key = ServiceKey::from_seed(service, &[service as u8 + 100; 32]);
            tokens.insert(name, key.token("holdfast", now_s));
        }
        Cast { nobody: Client::anonymous(&world.url), world, tokens }
    }

    async fn register(&self) {
        for service in [Service::Payments, Service::Notifications] {
            let key = ServiceKey::from_seed(service, &[service as u8 + 100; 32]);
            let (key_id, public_key) = (key.key_id().to_string(), key.public_key().to_vec());
            self.world.as_system(Command::RegisterServiceKey { service, key_id, public_key }).await;
        }
    }

    /// Creates a user with these roles.
    pub async fn person(&self, roles: Roles) -> (Client, Person) {
        let email = new_email();
        let body = json!({"email": email, "password": PASSWORD});
        let mut client = self.nobody.clone();
        let id = client.post("/api/users/signup", body.clone()).await.is(201).id();
        if roles != Roles::default() {
            self.world.as_system(Command::SetRoles { user: id.parse().unwrap(), roles }).await;
            client.post("/api/users/signin", body).await.is(200);
        }
        (client, Person { id, email })
    }
}

pub struct Person {
    pub id: String,
    pub email: String,
}

/// The entities that a request is about. All belong to one owner.
#[derive(Default)]
pub struct Things {
    ticket: Option<String>,
    order: Option<String>,
    payment: Option<String>,
    /// A ticket that anybody may buy.
    free_ticket: Option<String>,
    /// A published show, with a standing category and a seated one.
    show: Option<[String; 3]>,
    /// A season of that show.
    season: Option<String>,
    /// An account that operators may do something to.
    victim: Option<Person>,
}

impl Things {
    /// Creates the entities that the route is about. The others are left out, because creating them takes time.
    pub async fn for_route(route: &Route, owner: &mut Client, cast: &Cast) -> Things {
        let path = route.path.as_str();
        let is_about = |part: &str| path.contains(part);
        let mut things = Things::default();
        if is_about("/shows/{id}") || is_about("/seasons") {
            let mut show = Show::draft(owner, json!({})).await;
            let standing = show.category(json!({"name": "Standing", "price": 20, "capacity": 5})).await;
            let seated = show.category(json!({"name": "Stalls", "price": 30})).await;
            show.publish().await;
            if is_about("/room") {
                show.send("PUT", "/room", json!({"mode": "anonymous"})).await.is(200);
            }
            things.show = Some([show.id, standing, seated]);
            if is_about("/seasons/{id}") {
                things.season = Some(owner.post("/api/seasons", things.new_season()).await.is(201).id());
            }
            return things;
        }
        if is_about("/tickets/{id}/listing") {
            let ticket = json!({"title": "concert", "price": 20});
            let pair = owner.post("/api/tickets/bulk?split=whole", json!([ticket, ticket])).await.is(200).body;
            things.ticket = pair[0]["id"].as_str().map(String::from);
            return things;
        }
        if is_about("/bank-account") {
            let (mut operator, _) = cast.person(Roles { operator_admin: true, ..Roles::default() }).await;
            let permissions = format!("/api/operator/users/{}/organiser", owner.user_id().await);
            operator.put(&permissions, json!({"bankTransfers": true})).await.is(200);
        }
        if is_about("/tickets/{id}") {
            things.ticket = Some(owner.ticket("20").await);
        }
        if path.ends_with("/sent") || path.ends_with("/receipts/correction") || path.starts_with("/api/sales/orders") {
            let (mut buyer, _) = cast.person(Roles::default()).await;
            let ticket = json!({"title": "concert", "price": 20, "delivery": "seller"});
            let order = buyer.order(&owner.post("/api/tickets", ticket).await.is(201).id()).await;
            let payment = format!("/api/payments/{}", buyer.pay(&order, "tok_visa").await.is(201).id());
            buyer.until(&payment, |seen| seen.body["status"] == "captured").await;
            things.order = Some(order);
        } else if is_about("/answers") {
            let mut show = Show::draft(&cast.person(Roles::default()).await.0, json!({"asksName": true})).await;
            show.category(json!({"name": "Standing", "price": 20, "capacity": 1})).await;
            show.publish().await;
            things.order = Some(show.order(owner, json!({"quantity": 1})).await.is(201).id());
        } else if is_about("/orders") || is_about("/payments") {
            let (mut seller, _) = cast.person(Roles::default()).await;
            let held = seller.ticket("20").await;
            let order = owner.order(&held).await;
            if is_about("/payments/{id}") {
                things.payment = Some(owner.pay(&order, "tok_visa").await.is(201).id());
            }
            things.order = Some(order);
            things.free_ticket = Some(seller.ticket("20").await);
        }
        if is_about("/users") {
            things.victim = Some(cast.person(Roles::default()).await.1);
        }
        things
    }

    fn new_season(&self) -> Value {
        let show = self.show.as_ref().map_or(NO_SUCH_ID, |[id, ..]| id);
        json!({"name": "2027", "showIds": [show], "prices": [{"category": "Standing", "name": "Adult", "total": 50}]})
    }

    /// Returns the route's path with the ids of these entities.
    pub fn path(&self, path: &str) -> String {
        let id = [
            ("/shows/{id}", &self.show.as_ref().map(|[id, ..]| id.clone())),
            ("/seasons/{id}", &self.season),
            ("/tickets/{id}", &self.ticket),
            ("/orders/{id}", &self.order),
            ("/payments/{id}", &self.payment),
            ("/users/{id}", &self.victim.as_ref().map(|victim| victim.id.clone())),
        ]
        .into_iter()
        .find_map(|(part, id)| id.clone().filter(|_| path.contains(part)))
        .unwrap_or(NO_SUCH_ID.into());
        let file = format!("{}.svg", self.free_ticket.as_deref().unwrap_or(NO_SUCH_ID));
        let query = match path {
            "/api/tickets/verify" => "?token=x",
            "/api/shows/similar" => "?name=Gala&startsAt=2041-04-17T19:30:00Z",
            "/api/operator/shows/{id}/merge" => &format!("?into={NO_SUCH_ID}"),
            _ => "",
        };
        let path = path.replace("{id}", &id).replace("{file}", &file);
        let path = path.replace("{gateId}", NO_SUCH_ID);
        let path = path.replace("{refundId}", NO_SUCH_ID);
        let path = path.replace("{request}", NO_SUCH_ID);
        let path = path.replace("{orderId}", NO_SUCH_ID).replace("{sellerId}", NO_SUCH_ID);
        let category = self.show.as_ref().map_or(NO_SUCH_ID, |[_, standing, _]| standing);
        let path = path.replace("{categoryId}", category).replace("{size}", "small");
        let path = path.replace("{job}", NO_SUCH_ID).replace("{ticket}", NO_SUCH_ID);
        path.replace("{key}", "no-such-key").replace("{step}", "captured") + query
    }

    /// Returns a valid body for the route.
    pub fn body(&self, route: &Route, caller: &Person) -> Option<Value> {
        let ticket = json!({"title": "concert", "price": 20});
        let password = json!({ "password": PASSWORD });
        let victim = self.victim.as_ref().map_or("", |victim| victim.email.as_str());
        let seated = self.show.as_ref().map_or(NO_SUCH_ID, |[.., seated]| seated);
        let standing = self.show.as_ref().map_or(NO_SUCH_ID, |[_, standing, _]| standing);
        let seats = json!([{"categoryId": standing, "priceName": "Adult"}]);
        let body = match (route.method.as_str(), route.path.as_str()) {
            ("GET", _) => return None,
            ("POST", "/api/tickets") | ("PUT", "/api/tickets/{id}") => ticket,
            ("POST", "/api/shows") => shows::details(),
            ("POST" | "PUT", "/api/shows/{id}/categories" | "/api/shows/{id}/categories/{categoryId}") => {
                json!({"name": "Floor", "price": 20, "capacity": 9})
            }
            ("POST", "/api/shows/{id}/seats") => json!({"segments": [shows::segment(seated, "Stalls", "A", 2)]}),
            ("POST", "/api/shows/{id}/plan") => {
                json!({"text": "row,seats,category,price\nP,1-2,Plan,20", "createCategories": true})
            }
            ("POST", "/api/shows/{id}/issue/file") => json!({"text": "name,category\nAda,Standing"}),
            ("POST", "/api/shows/{id}/seats/move") => json!({"categoryId": seated, "section": "Stalls"}),
            ("POST", "/api/shows/{id}/orders/{orderId}/exchange") => {
                json!({"ticketIds": [NO_SUCH_ID], "to": {"showId": NO_SUCH_ID, "categoryId": seated}})
            }
            ("POST", "/api/shows/{id}/move") => json!({"venue": "Corn Exchange"}),
            ("POST", "/api/operator/shows/{id}/postpone") => json!({"startsAt": "2041-04-17T19:30:00Z"}),
            ("POST", "/api/operator/shows/{id}/merge") => json!({"into": NO_SUCH_ID}),
            ("POST", "/api/operator/tickets/{id}/withdraw") => json!({"reason": "Forged"}),
            ("POST", "/api/shows/{id}/messages" | "/api/seasons/{id}/messages") => {
                json!({"message": "The doors open at seven."})
            }
            ("POST", "/api/seasons") => self.new_season(),
            ("POST", "/api/seasons/{id}/orders") => json!({ "seats": seats }),
            ("POST", "/api/seasons/{id}/issue") => json!({"seats": seats, "method": "cash"}),
            ("POST", "/api/orders/{id}/renewals") => json!({"seats": seats, "seasonId": NO_SUCH_ID}),
            ("POST", "/api/orders/{id}/cards") => json!({"seat": 1}),
            ("POST", "/api/shows/{id}/orders") => json!({"quantity": 1}),
            ("POST", "/api/shows/{id}/issue") => json!({"quantity": 1, "method": "cash"}),
            ("POST", "/api/shows/{id}/orders/{orderId}/received") => json!({"amount": 20}),
            ("PUT", "/api/organisers/me/bank-account") => json!({"holder": "Club", "iban": "DE89370400440532013000"}),
            ("POST", "/api/shows/{id}/orders/{orderId}/relist") => json!({"ticketIds": [NO_SUCH_ID]}),
            ("PUT", "/api/shows/{id}/orders/{orderId}/email" | "/api/orders/{id}/email") => {
                json!({"email": new_email()})
            }
            ("PUT", "/api/orders/{id}/answers") => json!([{"questionId": "name", "value": "Ada"}]),
            ("PUT", "/api/orders/{id}/name") => json!({"name": "Ada Lovelace"}),
            ("POST", "/api/shows/{id}/waiting-list") => json!({"quantity": 1, "categoryId": seated}),
            ("PUT", "/api/shows/{id}/room") => json!({"mode": "account"}),
            ("POST", "/api/shows/{id}/room/passes") => json!({"token": "x"}),
            ("PUT", "/api/operator/payout-policy") => json!({"enabled": false}),
            ("POST", "/api/sales/payout-account") => json!({"country": "DE"}),
            ("POST", "/api/operator/payouts") => {
                json!({"sellerId": "f".repeat(24), "currency": "USD", "channel": "provider"})
            }
            ("POST", "/api/operator/adjustments") => {
                json!({"sellerId": "f".repeat(24), "currency": "USD", "amount": 1, "reason": "Postage"})
            }
            ("POST", "/api/services/transfer-comparisons") => {
                json!({"provider": "sandbox", "transfers": [], "record": false})
            }
            ("POST", "/api/services/payouts") => {
                json!({"provider": "sandbox", "report": {"Compared": {"lineage": 0, "paused": false}}})
            }
            ("PUT", "/api/operator/room-ceiling") => json!({"passesPerSecond": 25}),
            ("PUT", "/api/operator/show-policy") => json!({"approvalRequired": false, "showsPerOrganiserMax": 100}),
            ("PUT", "/api/operator/users/{id}/organiser") => json!({"approved": true}),
            ("POST", "/api/services/progress") => json!({"lineage": 0, "consumers": []}),
            ("POST", "/api/services/stage") => json!({"hasLiveKey": false}),
            ("POST", "/api/services/problems") => json!({"failing": []}),
            ("POST", "/api/services/instances") => json!({"id": 1, "ttlMs": 3_000}),
            ("POST", "/api/services/lost-charges") => {
                json!({"intentId": format!("pi_{}", caller.id), "orderId": NO_SUCH_ID, "amountMinor": 2_000, "currency": "USD"})
            }
            ("POST", "/api/tickets/bulk") => json!([ticket]),
            ("PUT", "/api/tickets/{id}/next-price") => json!({"price": 30}),
            (
                "POST",
                "/api/tickets/verify" | "/api/users/verify" | "/api/users/claim-operator" | "/api/users/guest/link",
            ) => {
                json!({"token": "x"})
            }
            ("POST", "/api/watches/unsubscribe") => json!({"token": "x"}),
            ("POST", "/api/tickets/{id}/resale") => json!({"price": 20}),
            ("POST", "/api/transfers") => json!({"ticketIds": [NO_SUCH_ID]}),
            ("POST", "/api/transfers/accept" | "/api/transfers/preview") => json!({"token": "x"}),
            ("POST", "/api/tickets/{id}/admit") => json!({ "orderId": NO_SUCH_ID }),
            ("POST", "/api/services/orders/{id}/rejected-email") => json!({"userId": "000000000000000000000000"}),
            ("POST", "/api/services/orders/{id}/withhold-news") => json!({"kind": "refund"}),
            ("POST", "/api/shows/{id}/gates") => json!({"name": "Door 1"}),
            ("POST", "/api/shows/{id}/scans") => json!({"scanId": "1", "code": "x"}),
            ("POST", "/api/shows/{id}/scans/offline") => json!({"scans": []}),
            ("POST", "/api/shows/{id}/scans/undo") => json!({ "ticketId": NO_SUCH_ID }),
            ("POST", "/api/operator/orders/{id}/refuse-refund") => json!({"reason": "Too late"}),
            ("POST", "/api/refund-requests/{id}/refuse") => json!({"reason": "Too late"}),
            ("POST", "/api/orders") => json!({ "ticketId": self.free_ticket }),
            ("POST", "/api/payments") => json!({"token": "tok_visa", "orderId": self.order}),
            ("POST", "/api/users/signup") => json!({"email": new_email(), "password": PASSWORD}),
            ("POST", "/api/users/signin") => json!({"email": victim, "password": PASSWORD}),
            ("POST", "/api/users/reset" | "/api/users/find-tickets") => json!({ "email": victim }),
            ("POST", "/api/users/reset/confirm") => json!({"token": "x", "password": PASSWORD}),
            ("PUT", "/api/organisers/me") => json!({"name": "Corn Exchange"}),
            ("POST", "/api/organisers/me/discounts") => json!({"name": "Crew", "percent": 20, "generate": 1}),
            ("PATCH", "/api/organisers/me/discounts/{id}") => json!({"limit": 2}),
            ("POST", "/api/organisers/me/discounts/{id}/codes") => json!({"generate": 1}),
            ("POST", "/api/organisers/me/discounts/{id}/codes/end") => json!({"codes": ["CREW"]}),
            ("POST", "/api/organisers/me/staff") => json!({"email": new_email(), "role": "manager"}),
            ("POST", "/api/organisers/staff/accept" | "/api/organisers/contact/confirm") => json!({"token": "x"}),
            ("PUT", "/api/users/me/workplace") => json!({ "organiserId": caller.id }),
            ("PUT", "/api/users/me/emails") => json!({"dailySalesSummary": true}),
            ("PUT", "/api/users/me/email") => json!({"email": new_email(), "password": PASSWORD}),
            ("PUT", "/api/users/me/password") => json!({"password": PASSWORD, "newPassword": "tr0ub4dor and more"}),
            ("DELETE", "/api/users/me") => password,
            ("POST", "/api/users/me/keys") => json!({"name": "Box office", "scopes": ["read"]}),
            ("PUT", "/api/operator/users/{id}/email") => json!({"email": new_email()}),
            ("PUT", "/api/operator/users/{id}/roles") => json!({"roles": ["seller"]}),
            ("POST" | "PUT", "/api/operator/webhooks" | "/api/operator/webhooks/{id}") => {
                json!({"url": format!("https://{}.example/", caller.id), "eventTypes": []})
            }
            ("POST" | "PUT", "/api/organisers/me/webhooks" | "/api/organisers/me/webhooks/{id}") => {
                json!({"url": format!("https://{}.example/", caller.id)})
            }
            ("POST", "/api/services/webhooks/{id}/disable") => json!({"reason": "It answered 410"}),
            (_, "/api/services/users/{id}/link") => json!({"purpose": "reset", "request": NO_SUCH_ID}),
            _ => json!({}),
        };
        Some(body)
    }
}

/// Sends the request as `caller`, and returns the status.
async fn ask(cast: &Cast, route: &Route, caller: &'static str) -> u16 {
    let roles = match caller {
        "buyer" => Roles { seller: false, ..Roles::default() },
        "read" => Roles { operator_read: true, ..Roles::default() },
        "admin" => Roles { operator_read: true, operator_admin: true, ..Roles::default() },
        _ => Roles::default(),
    };
    let (mut client, person) = cast.person(roles).await;
    let (mut other, _) = cast.person(Roles::default()).await;
    let owner = if matches!(caller, "owner" | "banned") { &mut client } else { &mut other };
    let things = Things::for_route(route, owner, cast).await;
    match caller {
        "nobody" => client.cookie = None,
        "banned" => {
            cast.world.as_system(Command::BanUser { user: person.id.parse().unwrap() }).await;
        }
        "payments" | "notifications" => {
            client = cast.nobody.with("authorization", format!("Bearer {}", cast.tokens[caller]));
        }
        "guest" => drop(client.post("/api/users/guest", json!({})).await.is(201)),
        "manager" | "box_office" | "removed" => {
            let role = caller.replace("removed", "manager");
            let invitation = other.post(STAFF, json!({"email": person.email, "role": role})).await.is(201);
            client.post(ACCEPT, json!({"token": invitation.body["token"]})).await.is(200);
            client = client.with("organiser-id", other.user_id().await);
            if caller == "removed" {
                other.delete(&format!("{STAFF}/{}", invitation.id())).await.is(204);
            }
        }
        "key:read" | "key:sell" | "key:buy" => client = other.key(&[&caller[4..]]).await,
        "gate" => {
            let show = match &things.show {
                Some([id, ..]) => id.clone(),
                None => Show::draft(&other, json!({})).await.id,
            };
            let gate = other.post(&format!("/api/shows/{show}/gates"), json!({"name": "North"})).await.is(201).body;
            client = cast.nobody.with("gate-token", gate["token"].as_str().expect("a token"));
        }
        _ => {}
    }
    client.status_of(&route.method, &things.path(&route.path), things.body(route, &person)).await
}

/// Checks the rules that follow from the route's intended callers, independently of the table.
fn check_rule(route: &Route, caller: &str, status: u16) -> Result<(), &'static str> {
    let is_success = (200..300).contains(&status);
    let is_refused = matches!(status, 401 | 403);
    let is_service = matches!(caller, "payments" | "notifications");
    let is_nobody = matches!(caller, "nobody" | "banned" | "gate") || is_service && route.audience != For::Services;
    let must = |holds: bool, rule: &'static str| if holds { Ok(()) } else { Err(rule) };
    match route.audience {
        _ if status >= 500 => Err("nobody can make it fail"),
        _ if is_service && route.also_services => must(!is_refused, "it is for services too"),
        _ if caller == "gate" && route.also_gates => must(!is_refused, "it is for gates too"),
        For::Everybody => Ok(()),
        For::Services if is_service => must(status != 401, "a service is known"),
        For::Services => must(is_refused, "it is for services"),
        _ if is_nobody => must(status == 401, "it needs somebody who is signed in"),
        _ if caller == "key:sell" && route.method == "DELETE" && route.path == "/api/orders/{id}" => {
            must(is_refused, "this scope releases only holds")
        }
        _ if caller == "key:sell" && route.path == "/api/orders/{id}/cards" => {
            must(is_refused, "this scope replaces only the cards of the key's buyers")
        }
        _ if caller == "key:sell" && FOR_BUYER_OR_STAFF.contains(&&*route.path) => {
            must(is_refused, "this scope has only the orders of the key's buyers")
        }
        _ if caller == "key:sell" && ["/api/orders/{id}/extend", "/api/orders/{id}/name"].contains(&&*route.path) => {
            must(is_refused, "this scope changes only the orders of the key's box office")
        }
        _ if caller.starts_with("key:") => {
            must(is_refused != route.scopes.contains(&json!([&caller[4..]])), "a key gets what its scope allows")
        }
        For::SignedIn if route.method == "POST" && route.path == "/api/users/me/guest-orders" => {
            must(status == 403, "it is for verified accounts, and no caller here has one")
        }
        For::SignedIn if route.path.starts_with("/api/shows/{id}") => match caller {
            "owner" | "manager" => must(!is_refused, "it is their show"),
            _ => must(status != 401, "signing in again would not help"),
        },
        For::SignedIn => must(status != 403 || caller != "owner", "it is theirs"),
        For::OperatorsReading if matches!(caller, "read" | "admin") => {
            must(status != 403, "it is for operators who read")
        }
        For::OperatorsActing if caller == "admin" => must(status != 403, "it is for operators who act"),
        For::OperatorsReading | For::OperatorsActing if is_success => Err("it is for operators"),
        For::OperatorsReading | For::OperatorsActing => must(status == 403, "operators have their own refusal"),
    }
}

/// Returns the cells of each route in the table of the repository.
fn table(text: &str) -> BTreeMap<String, Vec<String>> {
    let lines = text.lines().filter(|line| !line.starts_with('#') && !line.is_empty());
    let line = |line: &str| {
        let mut words = line.split_whitespace().map(str::to_string);
        let (method, path) = (words.next().expect("a method"), words.next().expect("a path"));
        (format!("{method} {path}"), words.collect())
    };
    lines.map(line).collect()
}

#[tokio::test(start_paused = true)]
async fn every_route_answers_everybody_as_the_matrix_says() {
    let cast = Cast::new().await;
    cast.register().await;
    let expected = table(&std::fs::read_to_string(TABLE).unwrap_or_default());
    let (mut written, mut wrong, mut listed) = (HEAD.to_string(), String::new(), Vec::new());
    writeln!(written, "# {:<50} {}", "", CALLERS.join(" ")).unwrap();
    for route in routes(&cast.world.url).await {
        let name = format!("{} {}", route.method, route.path);
        let cells = expected.get(&name).cloned().unwrap_or_default();
        let mut line = format!("{name:<52}");
        let statuses = join_all(CALLERS.map(|caller| ask(&cast, &route, caller))).await;
        for (column, (caller, status)) in CALLERS.into_iter().zip(statuses).enumerate() {
            if let Err(error) = check_status(&route.method, &route.path, status) {
                writeln!(wrong, "{caller}: {error}, but it must be").unwrap();
            }
            if let Err(rule) = check_rule(&route, caller, status) {
                writeln!(wrong, "{name}: {caller} is answered {status}, but {rule}").unwrap();
            }
            let cell = cells.get(column).cloned().unwrap_or_default();
            let fits = cell.split('|').any(|allowed| allowed == status.to_string());
            if !fits {
                writeln!(wrong, "{name}: {caller} is answered {status}, not {cell:?}").unwrap();
            }
            let cell = if fits { cell } else { status.to_string() };
            write!(line, " {cell:<width$}", width = caller.len()).unwrap();
        }
        writeln!(written, "{}", line.trim_end()).unwrap();
        listed.push(name);
    }
    for name in expected.keys().filter(|name| !listed.contains(name)) {
        writeln!(wrong, "{name}: no such route any more").unwrap();
    }
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        std::fs::write(TABLE, &written).expect("the repository can be written");
        wrong = wrong.lines().filter(|line| line.contains(", but ")).collect::<Vec<_>>().join("\n");
    }
    assert!(wrong.is_empty(), "\n{wrong}");
}

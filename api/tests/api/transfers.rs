//! Transfers and resales over REST: who gets which code, and where the money goes.

use holdfast_ledger::command::Service;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, new_email};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::shows::{Show, all_pages, each, rejected};

const HELD: &str = "/api/users/me/tickets";

fn nobody() -> Client {
    Client::anonymous(SHARED_URL)
}

/// A buyer with two standing tickets of $20, whose payment is captured.
struct Bought {
    show: Show,
    buyer: Client,
    order: String,
    /// The rows of [`HELD`].
    rows: Vec<Value>,
}

impl Bought {
    async fn new() -> Bought {
        let (show, mut buyer) = (Show::standing(SHARED_URL, 20, 2).await, Client::new().await);
        let order = show.order(&buyer, json!({"quantity": 2})).await.is(201).id();
        buyer.pay(&order, "tok_visa").await.is(201);
        let rows = buyer.until(HELD, |held| held.body[1]["resalePriceMax"] == 20).await.body;
        Bought { show, buyer, order, rows: rows.as_array().unwrap().clone() }
    }

    fn ticket(&self, at: usize) -> String {
        self.rows[at]["ticketId"].as_str().unwrap().into()
    }

    async fn offer(&mut self, at: usize) -> Value {
        let body = json!({"ticketIds": [self.ticket(at)]});
        self.buyer.post("/api/transfers", body).await.is(201).body
    }

    fn resale(&self, at: usize) -> String {
        format!("/api/tickets/{}/resale", self.ticket(at))
    }
}

/// Returns `valid`, or why the door rejects a row's code. Its two forms must agree.
async fn at_the_door(row: &Value) -> String {
    let mut results = Vec::new();
    for form in ["code", "token"] {
        let checked = nobody().post("/api/tickets/verify", json!({"token": row[form]})).await.is(200).body;
        results.push(checked["reason"].as_str().unwrap_or("valid").to_string());
    }
    assert_eq!(results[0], results[1]);
    results.remove(0)
}

fn token(transfer: &Value) -> Value {
    json!({"token": transfer["token"]})
}

#[tokio::test(start_paused = true)]
async fn an_accepted_transfer_voids_the_old_code_and_only_the_holder_gets_the_new_one() {
    let (mut bought, mut friend) = (Bought::new().await, Client::new().await);
    let (transfer, old, order) = (bought.offer(0).await, bought.rows[0].clone(), bought.order.clone());
    assert_eq!(at_the_door(&old).await, "valid");
    assert_eq!(bought.buyer.get(HELD).await.body[0]["transferId"], transfer["id"]);
    let preview = nobody().post("/api/transfers/preview", json!({"token": transfer["link"]})).await.is(200).body;
    assert_eq!((&preview["tickets"][0]["ticketId"], preview.get("token")), (&old["ticketId"], None));
    friend.get(&format!("/api/transfers/{}", transfer["id"].as_str().unwrap())).await.is(403);

    for _ in 0..2 {
        assert_eq!(friend.post("/api/transfers/accept", token(&transfer)).await.is(200).body["status"], "accepted");
    }
    let new = friend.get(HELD).await.is(200).body[0].clone();
    assert_eq!((&new["issue"], &new["received"], new.get("price")), (&json!(1), &json!(true), None));
    assert_eq!([at_the_door(&old).await, at_the_door(&new).await], ["transferred", "valid"]);
    for address in [&new["qr"], &new["file"]] {
        friend.get(address.as_str().unwrap()).await.is(200);
        bought.buyer.get(address.as_str().unwrap()).await.is(404);
    }
    friend.get(bought.rows[1]["qr"].as_str().unwrap()).await.is(404);
    friend.get(&format!("/api/orders/{order}")).await.is(401);
    bought.buyer.get(&format!("{HELD}/{}", bought.ticket(0))).await.is(404);
    for path in [HELD.to_string(), format!("/api/orders/{order}/tickets")] {
        assert_eq!(each(&bought.buyer.get(&path).await.is(200).body, "ticketId"), [&bought.rows[1]["ticketId"]]);
    }
    assert_eq!(bought.buyer.get(&format!("/api/orders/{order}")).await.body["tickets"][0]["custody"], "transferred");
    let admit = format!("/api/tickets/{}/admit", bought.ticket(0));
    rejected(&bought.show.organiser.post(&admit, json!({"orderId": order})).await, 409, "ticket_transferred", None);
}

#[tokio::test(start_paused = true)]
async fn a_link_that_is_used_cancelled_or_forged_is_rejected_with_its_reason() {
    let (mut bought, mut friend, mut late) = (Bought::new().await, Client::new().await, Client::new().await);
    let (used, cancelled) = (bought.offer(0).await, bought.offer(1).await);
    let path = |transfer: &Value| format!("/api/transfers/{}", transfer["id"].as_str().unwrap());
    rejected(&bought.buyer.post("/api/transfers/accept", token(&used)).await, 409, "own_transfer", None);
    friend.post("/api/transfers/accept", token(&used)).await.is(200);
    rejected(&bought.buyer.delete(&path(&used)).await, 409, "transfer_used", None);
    assert_eq!(bought.buyer.delete(&path(&cancelled)).await.is(200).body.get("link"), None);
    let signed_ticket = json!({"token": bought.rows[1]["token"]});
    for (body, status, code) in [
        (token(&used), 409, "transfer_used"),
        (token(&cancelled), 409, "transfer_cancelled"),
        (json!({"token": used["id"]}), 404, "transfer_not_found"),
        (signed_ticket, 404, "transfer_not_found"),
    ] {
        rejected(&late.post("/api/transfers/accept", body).await, status, code, None);
    }
    assert_eq!(late.get(HELD).await.body, json!([]));
    rejected(&late.post("/api/transfers", json!({"ticketIds": [bought.ticket(1)]})).await, 409, "not_holder", None);
    for ids in [json!([]), json!("x"), json!([bought.ticket(1), bought.ticket(1)])] {
        rejected(&late.post("/api/transfers", json!({"ticketIds": ids})).await, 400, "invalid", Some("ticketIds"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_guest_accepts_an_emailed_link_and_comes_back_by_their_own() {
    let (world, key) = (World::shared().await, ServiceKey::from_seed(Service::Notifications, &[43; 32]));
    world.as_system(key.register()).await;
    let mut service = nobody().with("authorization", format!("Bearer {}", key.token("holdfast", clock::now_s())));
    let (mut bought, email) = (Bought::new().await, new_email());
    let offer = json!({"ticketIds": [bought.ticket(0), bought.ticket(1)], "email": email});
    let invitation =
        format!("/api/services/transfers/{}", bought.buyer.post("/api/transfers", offer).await.is(201).id());
    let sent = service.get(&invitation).await.is(200).body;
    assert_eq!((&sent["email"], sent.get("senderEmail")), (&json!(email), None), "the sender's address is not proved");

    let mut guest = nobody();
    let id = guest.post("/api/users/guest", json!({})).await.is(201).id();
    let without = guest.post("/api/transfers/accept", json!({"token": sent["link"]})).await;
    rejected(&without, 400, "email_required", Some("email"));
    guest.post("/api/transfers/accept", json!({"token": sent["link"], "email": email})).await.is(200);
    service.get(&invitation).await.is(404);
    let contact = format!("/api/services/users/{id}/contact?about={}", bought.ticket(0));
    let link = service.get(&contact).await.is(200).body["guestLink"].clone();
    let mut phone = nobody();
    phone
        .post("/api/users/guest/link", json!({"token": link.as_str().unwrap().split_once("token=").unwrap().1}))
        .await
        .is(200);
    assert_eq!(each(&phone.get(HELD).await.is(200).body, "issue"), [1, 1]);
}

#[tokio::test(start_paused = true)]
async fn pages_of_held_tickets_have_bought_and_received_ones_once() {
    let (mut first, mut own, mut last) = (Bought::new().await, Bought::new().await, Bought::new().await);
    for transfer in [first.offer(0).await, first.offer(1).await, last.offer(1).await] {
        own.buyer.post("/api/transfers/accept", token(&transfer)).await.is(200);
    }
    let held = all_pages(&own.buyer, &format!("{HELD}?limit=1")).await;
    let expected = [last.ticket(1), own.ticket(0), own.ticket(1), first.ticket(0), first.ticket(1)];
    assert_eq!(json!(each(&held, "ticketId")), json!(expected));
}

#[tokio::test(start_paused = true)]
async fn a_resale_refunds_the_reseller_and_leaves_the_stock_as_it_was() {
    let (mut bought, mut buyer) = (Bought::new().await, Client::new().await);
    let (resale, old, offers) = (bought.resale(0), bought.rows[0].clone(), bought.show.path("/resale"));
    let too_high = bought.buyer.post(&resale, json!({"price": "20.01"})).await;
    rejected(&too_high, 409, "resale_price_too_high", Some("price"));
    assert_eq!(too_high.body["priceMax"], 20);
    let listing = bought.buyer.post(&resale, json!({"price": "15,50"})).await.is(201).body;
    assert_eq!((&listing["price"], &listing["resaleOf"]), (&json!(15.5), &old["ticketId"]));
    assert_eq!(each(&nobody().get(&offers).await.is(200).body, "id"), [&listing["id"]]);
    let suspended = bought.buyer.get(HELD).await.body[0].clone();
    assert_eq!((&suspended["state"], suspended.get("code"), suspended.get("token")), (&json!("listed"), None, None));
    rejected(&bought.buyer.get(old["qr"].as_str().unwrap()).await, 409, "ticket_listed", None);
    assert_eq!(at_the_door(&old).await, "listed");

    let order = buyer.order(listing["id"].as_str().unwrap()).await;
    assert_eq!(bought.show.stock().await, [0, 0, 2]);
    buyer.pay(&order, "tok_visa").await.is(201);
    let refunded =
        bought.buyer.until(&format!("/api/orders/{}", bought.order), |it| it.body["refunded"] == 15.5).await.body;
    assert_eq!((&refunded["status"], &refunded["tickets"][0]["custody"]), (&json!("complete"), &json!("resold")));
    let new = buyer.get(HELD).await.body[0].clone();
    let codes = [at_the_door(&old).await, at_the_door(&new).await, at_the_door(&bought.rows[1]).await];
    assert_eq!(codes, ["resold", "valid", "valid"]);
    assert_eq!((bought.show.stock().await, &new["resalePriceMax"]), ([0, 0, 2], &json!(15.5)));
    rejected(&bought.buyer.delete(&resale).await, 409, "ticket_resold", None);
}

#[tokio::test(start_paused = true)]
async fn a_withdrawal_waits_for_the_buyer_who_has_locked_the_listing() {
    let (mut bought, mut buyer) = (Bought::new().await, Client::new().await);
    let resale = bought.resale(0);
    let listing = bought.buyer.post(&resale, json!({"price": 20})).await.is(201).id();
    rejected(&bought.show.organiser.delete(&format!("/api/tickets/{listing}")).await, 409, "ticket_is_listing", None);
    let order = buyer.order(&listing).await;
    assert_eq!(bought.buyer.delete(&resale).await.is(202).body["status"], "listed");
    assert_eq!(at_the_door(&bought.rows[0]).await, "listed");
    buyer.delete(&format!("/api/orders/{order}")).await;
    assert_eq!(at_the_door(&bought.rows[0]).await, "valid");
    assert_eq!(nobody().get(&bought.show.path("/resale")).await.is(200).body, json!([]));
    rejected(&bought.buyer.delete(&resale).await, 404, "resale_not_found", None);
}

#[tokio::test(start_paused = true)]
async fn an_organiser_forbids_resale_and_ends_transfers() {
    let (mut bought, mut buyer) = (Bought::new().await, Client::new().await);
    let (first, second) = (bought.resale(0), bought.resale(1));
    let listing = bought.buyer.post(&first, json!({"price": 20})).await.is(201).id();
    bought.show.send("PATCH", "", json!({"resaleAllowed": false})).await.is(200);
    rejected(&bought.buyer.post(&second, json!({"price": 20})).await, 409, "resale_forbidden", None);
    rejected(&buyer.post("/api/orders", json!({"ticketId": listing})).await, 410, "ticket_withdrawn", None);
    assert_eq!(nobody().get(&bought.show.path("/resale")).await.is(200).body, json!([]));
    let transfer = bought.offer(1).await;
    bought.show.send("PATCH", "", json!({"transfersEndAt": "2020-01-01T00:00:00Z"})).await.is(200);
    rejected(&buyer.post("/api/transfers/accept", token(&transfer)).await, 409, "transfer_closed", None);
}

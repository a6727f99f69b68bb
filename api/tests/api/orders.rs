//! Rows O1 to O16 of `api/tests/COMPATIBILITY.md`, as far as HTTP shows them, and the further rules of orders.

use std::time::Duration;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Policy;
use holdfast_testkit::client::{Client, NO_SUCH_ID, a_ticket_and_a_buyer};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

fn nobody() -> Client {
    Client::anonymous(SHARED_URL)
}

#[tokio::test(start_paused = true)]
async fn o1_ordering_needs_somebody_signed_in() {
    nobody().post("/api/orders", json!({"ticketId": NO_SUCH_ID})).await.fails(401, "Not authorized", None);
}

#[tokio::test(start_paused = true)]
async fn o2_ordering_without_a_ticket_id_is_400() {
    let mut buyer = Client::new().await;
    for body in [json!({}), json!({"ticketId": ""}), json!({"ticketId": "x"}), json!({"ticketId": 5})] {
        let response = buyer.post("/api/orders", body).await;
        response.fails(400, "TicketId must be provided", Some("ticketId"));
    }
}

#[tokio::test(start_paused = true)]
async fn o3_ordering_an_unknown_ticket_is_404() {
    let response = Client::new().await.post("/api/orders", json!({"ticketId": NO_SUCH_ID})).await;
    assert_eq!(response.fails(404, "Not Found", None).code(), "ticket_not_found");
}

#[tokio::test(start_paused = true)]
async fn o4_ordering_a_reserved_ticket_is_400_and_says_when_to_come_back() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let response = Client::new().await.post("/api/orders", json!({"ticketId": ticket})).await;
    let response = response.fails(400, "Ticket is already reserved", None);
    assert_eq!(response.code(), "ticket_reserved");
    let seconds: u64 = response.header("retry-after").parse().unwrap();
    assert!((1..=900).contains(&seconds), "{response:?}");
    assert!(response.body["reservedUntil"].as_str().unwrap().ends_with('Z'));
    // The same user's second tab learns which order is theirs.
    let own = buyer.post("/api/orders", json!({"ticketId": ticket})).await;
    let own = own.fails(400, "Ticket is already reserved", None);
    assert_eq!((own.code(), &own.body["orderId"]), ("ticket_reserved_by_you", &json!(order)));
}

#[tokio::test(start_paused = true)]
async fn o4_a_sold_ticket_is_400_as_well() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let response = Client::new().await.post("/api/orders", json!({"ticketId": ticket})).await;
    assert_eq!(response.fails(400, "Ticket is already reserved", None).code(), "ticket_sold");
}

#[tokio::test(start_paused = true)]
async fn o5_ordering_reserves_the_ticket_for_fifteen_minutes() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let response = buyer.post("/api/orders", json!({"ticketId": ticket})).await.is(201);
    let order = &response.body;
    let user = buyer.get("/api/users/currentuser").await.body["currentUser"]["id"].clone();
    assert_eq!((&order["status"], &order["userId"], &order["version"]), (&json!("created"), &user, &json!(0)));
    assert_eq!(
        order["ticket"],
        json!({"id": ticket, "title": "concert", "price": 20, "version": 1, "delivery": "code"})
    );
    assert_eq!(order["tickets"], json!([order["ticket"]]));
    assert_eq!(order["total"], json!(20));
    let expires_at = order["expiresAt"].as_str().unwrap();
    assert!(expires_at.ends_with('Z') && expires_at.len() == 24, "{expires_at}");
    assert!((899..=900).contains(&order["expiresInSeconds"].as_u64().unwrap()), "{order}");
    assert!(!response.header("log-index").is_empty() && response.header("etag").starts_with("W/\"0-"));
}

#[tokio::test(start_paused = true)]
async fn o6_the_list_has_the_callers_orders_only() {
    let url = SHARED_URL;
    let (one, mut buyer) = a_ticket_and_a_buyer(url).await;
    let (two, mut other) = a_ticket_and_a_buyer(url).await;
    let three = Client::new().await.ticket("30").await;
    let mine = [buyer.order(&one).await, buyer.order(&three).await];
    other.order(&two).await;
    buyer.delete(&format!("/api/orders/{}", mine[0])).await.is(204);
    let listed = buyer.get("/api/orders").await.is(200);
    let orders = listed.body.as_array().expect("a bare array");
    let ids: Vec<_> = orders.iter().map(|order| order["id"].as_str().unwrap()).collect();
    assert_eq!(ids, [&mine[0], &mine[1]], "in the order of making");
    assert_eq!((&orders[0]["status"], &orders[1]["status"]), (&json!("cancelled"), &json!("created")));
    assert_eq!(orders[1]["ticket"]["id"], json!(three));
    let page = buyer.get("/api/orders?limit=1").await.is(200);
    assert_eq!(page.body[0]["id"], json!(mine[1]), "pages have the newest first");
    assert!(!page.header("x-next-cursor").is_empty());
}

#[tokio::test(start_paused = true)]
async fn o7_the_list_needs_somebody_signed_in() {
    nobody().get("/api/orders").await.fails(401, "Not authorized", None);
}

#[tokio::test(start_paused = true)]
async fn o8_the_callers_own_order_is_shown() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    assert_eq!(buyer.get(&format!("/api/orders/{order}")).await.is(200).id(), order);
}

#[tokio::test(start_paused = true)]
async fn o9_somebody_elses_order_is_401() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let response = Client::new().await.get(&format!("/api/orders/{order}")).await;
    assert_eq!(response.fails(401, "Not authorized", None).code(), "not_owner");
    nobody().get(&format!("/api/orders/{order}")).await.is(401);
}

#[tokio::test(start_paused = true)]
async fn o10_an_unknown_order_is_404_and_a_malformed_id_400() {
    let mut buyer = Client::new().await;
    buyer.get(&format!("/api/orders/{NO_SUCH_ID}")).await.fails(404, "Not Found", None);
    buyer.get("/api/orders/abc").await.fails(400, "Something went wrong", Some("orderId"));
    nobody().get("/api/orders/abc").await.is(401);
}

#[tokio::test(start_paused = true)]
async fn o11_cancelling_is_204_and_frees_the_ticket() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let path = format!("/api/orders/{order}");
    let response = buyer.delete(&path).await.is(204);
    assert!(response.text.is_empty() && !response.header("log-index").is_empty());
    let shown = buyer.get(&path).await.is(200);
    assert_eq!((&shown.body["status"], &shown.body["reason"]), (&json!("cancelled"), &json!("buyer")));
    assert_eq!(shown.body["expiresInSeconds"], json!(0));
    buyer.delete(&path).await.is(204);
    Client::new().await.order(&ticket).await;
}

#[tokio::test(start_paused = true)]
async fn o12_cancelling_somebody_elses_unknown_or_as_nobody() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    Client::new().await.delete(&format!("/api/orders/{order}")).await.is(401);
    buyer.delete(&format!("/api/orders/{NO_SUCH_ID}")).await.is(404);
    nobody().delete(&format!("/api/orders/{order}")).await.is(401);
    assert_eq!(buyer.get(&format!("/api/orders/{order}")).await.body["status"], "created");
}

#[tokio::test(start_paused = true)]
async fn o15_a_lock_that_expires_cancels_the_order_and_frees_the_ticket() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let path = format!("/api/orders/{order}");
    clock::advance(clock::LOCK - Duration::from_secs(2)).await;
    assert_eq!(buyer.get(&path).await.body["status"], "created");
    clock::advance(Duration::from_secs(1)).await;
    let over = buyer.get(&path).await.body;
    assert_eq!([&over["status"], &over["reason"]], ["cancelled", "expired"]);
    Client::signed_up(SHARED_URL).await.order(&ticket).await;
}

#[tokio::test(start_paused = true)]
async fn o16_a_paid_order_is_complete() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    assert_eq!(buyer.get(&format!("/api/orders/{order}")).await.body["status"], "complete");
}

#[tokio::test(start_paused = true)]
async fn r15_several_tickets_are_locked_all_or_none() {
    let url = SHARED_URL;
    let mut seller = Client::new().await;
    let (a, b, c) = (seller.ticket("10").await, seller.ticket("20.50").await, seller.ticket("30").await);
    let mut buyer = Client::signed_up(url).await;
    let body = |ids: &[&String]| json!({"tickets": ids.iter().map(|id| json!({"ticketId": id})).collect::<Vec<_>>()});
    let order = buyer.post("/api/orders", body(&[&a, &b])).await.is(201);
    assert_eq!(order.body["ticket"]["id"], json!(a), "older clients read the first one");
    assert_eq!((order.body["tickets"].as_array().unwrap().len(), &order.body["total"]), (2, &json!(30.5)));
    let lost = Client::new().await.post("/api/orders", body(&[&c, &b])).await.is(400);
    assert_eq!((lost.code(), &lost.body["ticketId"]), ("ticket_reserved", &json!(b)));
    let free = nobody().get(&format!("/api/tickets/{c}")).await;
    assert_eq!(free.body["status"], "available", "none of a refused order is locked");
    buyer.post("/api/orders", body(&[&c, &c])).await.is(400);
    buyer.post("/api/orders", json!({"tickets": []})).await.is(400);
    buyer.post("/api/orders", json!({"tickets": "x"})).await.is(400);
    buyer.post("/api/orders", json!({"ticketId": c, "tickets": [{"ticketId": c}]})).await.is(400);
}

#[tokio::test(start_paused = true)]
async fn a_lock_is_extended_once() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let path = format!("/api/orders/{order}");
    let extended = buyer.post(&format!("{path}/extend"), json!({})).await.is(200);
    assert!(extended.body["expiresInSeconds"].as_u64().unwrap() > 900, "{extended:?}");
    assert_eq!(extended.body["version"], json!(1));
    assert_eq!(buyer.post(&format!("{path}/extend"), json!({})).await.is(409).code(), "extensions_used_up");
    Client::new().await.post(&format!("{path}/extend"), json!({})).await.is(401);
}

#[tokio::test(start_paused = true)]
async fn a_new_policy_changes_the_tags_of_orders() {
    let world = World::fresh().await;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
    let path = format!("/api/orders/{}", buyer.order(&ticket).await);
    let tag = buyer.get(&path).await.is(200).header("etag").to_string();
    let mut again = buyer.with("if-none-match", tag);
    again.get(&path).await.is(304);
    world.as_system(Command::SetPolicy(Policy { lock_extensions_max: 3, ..Policy::default() })).await;
    assert_eq!(again.get(&path).await.is(200).body["extensionsLeft"], json!(3));
}

#[tokio::test(start_paused = true)]
async fn the_history_tells_which_entry_decided() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let placed = buyer.post("/api/orders", json!({"ticketId": ticket})).await.is(201);
    let path = format!("/api/orders/{}", placed.id());
    buyer.delete(&path).await.is(204);
    let history = buyer.get(&format!("{path}/history")).await.is(200).body;
    let events: Vec<_> = history.as_array().unwrap().iter().map(|change| &change["event"]).collect();
    assert_eq!(events, ["order:created", "order:cancelled"]);
    let decided_at = history[0]["logIndex"].as_u64().expect("a log index");
    assert!((1..=placed.log_index()).contains(&decided_at), "the answer includes the entry that decided: {history}");
    Client::new().await.get(&format!("{path}/history")).await.is(401);
    // The ticket's history shows a losing buyer which order was first.
    let ticket_history = nobody().get(&format!("/api/tickets/{ticket}/history")).await.is(200).body;
    assert_eq!(ticket_history[1]["orderId"], json!(placed.id()));
}

#[tokio::test(start_paused = true)]
async fn d16_a_user_may_hold_only_so_many_locks() {
    let url = &World::new(Policy { locks_per_user_max: 3, ..Policy::default() }).await.url;
    let mut seller = Client::signed_up(url).await;
    let rows: Vec<Value> = (0..4).map(|n| json!({"title": format!("t{n}"), "price": 5})).collect();
    let made = seller.post("/api/tickets/bulk", json!(rows)).await.is(200).body;
    let ids: Vec<Value> = made.as_array().unwrap().iter().map(|line| json!({"ticketId": line["id"]})).collect();
    let mut buyer = Client::signed_up(url).await;
    let response = buyer.post("/api/orders", json!({"tickets": ids})).await.is(409);
    assert_eq!((response.code(), &response.body["max"]), ("too_many_locks", &json!(3)));
}

#[tokio::test(start_paused = true)]
async fn r19_locks_that_run_out_unpaid_lead_to_a_cool_down() {
    let url = &World::new(Policy { cooldown_after_expiries: 2, ..Policy::default() }).await.url;
    let mut seller = Client::signed_up(url).await;
    let mut buyer = Client::signed_up(url).await;
    for _ in 0..2 {
        let ticket = seller.ticket("5").await;
        buyer.order(&ticket).await;
        clock::advance(clock::LOCK).await;
    }
    let ticket = seller.ticket("5").await;
    let response = buyer.post("/api/orders", json!({"ticketId": ticket})).await.is(429);
    assert_eq!(response.code(), "cooling_down");
    assert!(response.header("retry-after").parse::<u64>().unwrap() > 500, "{response:?}");
}

#[tokio::test(start_paused = true)]
async fn orders_and_sales_show_seat_and_event() {
    let (mut seller, mut buyer) = (Client::new().await, Client::new().await);
    let body = |row: &str| json!({"title": "Otters", "price": 20, "eventName": "Otter Night", "venue": "Hall 2", "row": row, "seat": "14"});
    let ticket = seller.post("/api/tickets", body("3")).await.is(201).id();
    let shows = |line: &Value, row: &str| {
        let shown = ["eventName", "venue", "row", "seat"].map(|name| line[name].as_str().unwrap_or_default());
        assert_eq!(shown, ["Otter Night", "Hall 2", row, "14"], "{line}");
    };
    let order = buyer.post("/api/orders", json!({"ticketId": ticket})).await.is(201);
    shows(&order.body["ticket"], "3");
    shows(&buyer.get("/api/orders").await.is(200).body[0]["tickets"][0], "3");

    // The seller names the time zone. The order keeps its version, and its tag changes.
    let path = format!("/api/orders/{}", order.id());
    let mut again = buyer.with("if-none-match", order.header("etag"));
    again.get(&path).await.is(304);
    let mut zoned = body("3");
    zoned["timeZone"] = json!("Europe/Berlin");
    seller.put(&format!("/api/tickets/{ticket}"), zoned).await.is(200);
    let corrected = again.get(&path).await.is(200).body;
    assert_eq!(corrected["ticket"]["timeZone"], "Europe/Berlin");
    assert_eq!(corrected["version"], order.body["version"]);

    // Another row is another seat. That changes the order, and the buyer sees it before paying.
    seller.put(&format!("/api/tickets/{ticket}"), body("4")).await.is(200);
    let moved = again.get(&path).await.is(200).body;
    shows(&moved["tickets"][0], "4");
    assert_eq!(moved["version"], 1);
    assert_eq!(buyer.pay(&order.id(), "tok_visa").await.is(409).code(), "ticket_changed");

    buyer.pay(&order.id(), "tok_visa").await.is(201);
    shows(&seller.get("/api/sales").await.is(200).body[0], "4");
}

#[tokio::test(start_paused = true)]
async fn rejected_buyers_add_nothing_to_the_log() {
    let world = World::fresh().await;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
    buyer.order(&ticket).await;
    let mut late = Client::signed_up(&world.url).await;
    let mut indexes = Vec::new();
    for _ in 0..50 {
        let response = late.post("/api/orders", json!({"ticketId": ticket})).await.is(400);
        assert_eq!(response.code(), "ticket_reserved");
        indexes.push(response.log_index());
    }
    // The node itself adds an entry now and then.
    assert!(indexes[49] - indexes[0] < 25, "{indexes:?}");
}

//! Buyers name a quantity, and the ledger chooses their tickets.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::{Show, all_pages, each, rejected, segment};

#[tokio::test(start_paused = true)]
async fn two_hundred_concurrent_buyers_take_400_standing_tickets_without_one_rejection() {
    let (mut show, nobody) = (Show::standing(SHARED_URL, 20, 400).await, Client::anonymous(SHARED_URL));
    let buyers = join_all((0..201).map(|_| async {
        let mut buyer = nobody.clone();
        buyer.post("/api/users/signup", json!({"email": new_email(), "password": PASSWORD})).await.is(201);
        buyer
    }));
    let buyers = buyers.await;
    let orders = join_all(buyers[..200].iter().map(|buyer| show.order(buyer, json!({"quantity": 2})))).await;
    let orders: Vec<_> = orders.into_iter().map(|order| order.is(201)).collect();
    let tickets = orders.iter().flat_map(|order| each(&order.body["tickets"], "id")).map(Value::to_string);
    assert_eq!((tickets.collect::<BTreeSet<_>>().len(), show.stock().await), (400, [0, 400, 0]));
    rejected(&show.order(&buyers[200], json!({"quantity": 1})).await, 409, "all_held", None);

    let pay = async |mut buyer: Client, order: String| assert!(buyer.pay(&order, "tok_visa").await.status < 300);
    join_all(buyers.iter().zip(&orders).map(|(buyer, order)| pay(buyer.clone(), order.id()))).await;
    nobody.clone().until(&show.path(""), |show| show.body["sold"] == 400).await;
    rejected(&show.order(&buyers[200], json!({"quantity": 1})).await, 409, "sold_out", None);
}

#[tokio::test(start_paused = true)]
async fn a_party_gets_adjacent_seats_and_is_never_split() {
    let (mut show, buyer) =
        (Show::draft(&Client::new().await, json!({"ticketsPerBuyerMax": 7})).await, Client::new().await);
    let stalls = show.category(json!({"name": "Stalls", "price": 58})).await;
    let circle = show.category(json!({"name": "Circle", "price": 30})).await;
    let segments = [segment(&stalls, "Stalls", "A", 6), segment(&circle, "Circle", "A", 3)];
    show.send("POST", "/seats", json!({ "segments": segments })).await.is(200);
    show.publish().await;
    let best = show.order(&buyer, json!({"quantity": 2})).await.is(201).body;
    assert_eq!(each(&best["tickets"], "seat"), ["3", "4"]);
    assert_eq!((&best["total"], &best["ticket"]["showId"]), (&json!(116), &json!(show.id)));
    rejected(&show.order(&buyer, json!({"quantity": 3, "categoryId": stalls})).await, 409, "no_adjacent_seats", None);
    let cheapest = show.order(&buyer, json!({"quantity": 3, "prefer": "cheapest"})).await.is(201).body;
    assert_eq!(each(&cheapest["tickets"], "section"), ["Circle"; 3]);

    let map = buyer.clone().get(&show.path("/seats?section=Stalls")).await.is(200).body;
    assert_eq!(each(&map[0]["seats"], "free"), [true, true, false, false, true, true]);
    let by_id = |seats: &[usize]| json!({"tickets": seats.iter().map(|at| json!({"ticketId": map[0]["seats"][at]["ticketId"]})).collect::<Vec<_>>()});
    rejected(&buyer.clone().post("/api/orders", by_id(&[0, 1, 4])).await, 409, "buyer_limit", None);
    buyer.clone().post("/api/orders", by_id(&[0])).await.is(201);
    assert_eq!(show.stock().await, [3, 6, 0]);
}

#[tokio::test(start_paused = true)]
async fn named_prices_share_a_stock_and_a_free_order_needs_no_payment() {
    let (mut show, mut buyer) = (Show::draft(&Client::new().await, json!({})).await, Client::new().await);
    let prices = json!([{"name": "Reduced", "price": 20}, {"name": "Child", "price": 0}]);
    show.category(json!({"name": "Standing", "price": 32.5, "capacity": 9, "prices": prices})).await;
    show.publish().await;
    let mixed = show.order(&buyer, json!({"quantity": 3, "priceNames": ["Reduced", "Child"]})).await.is(201);
    assert_eq!((&mixed.body["total"], &mixed.body["status"]), (&json!(52.5), &json!("created")));
    buyer.post("/api/payments", json!({"orderId": mixed.id()})).await.fails(400, "Invalid value", Some("token"));
    let free = show.order(&buyer, json!({"quantity": 2, "priceName": "Child"})).await.is(201);
    assert_eq!((&free.body["status"], &free.body["paymentId"]), (&json!("complete"), &Value::Null));
    assert_eq!(buyer.pay(&free.id(), "tok_visa").await.is(200).body["status"], "complete");

    let held = buyer.get("/api/users/me/tickets").await.is(200).body;
    assert_eq!(each(&held, "ticketId"), each(&free.body["tickets"], "id"));
    assert_eq!(buyer.post("/api/tickets/verify", json!({"token": held[0]["code"]})).await.body["valid"], true);
    assert_eq!(show.stock().await, [4, 3, 2]);

    assert_eq!(each(&buyer.get("/api/orders?locked=true").await.is(200).body, "id"), [&json!(mixed.id())]);
    let mut unsigned = held;
    for ticket in unsigned.as_array_mut().unwrap().iter_mut().filter_map(Value::as_object_mut) {
        assert!(ticket.remove("token").is_some() && ticket.remove("code").is_some());
    }
    for path in ["/api/users/me/tickets".into(), format!("/api/orders/{}/tickets", free.id())] {
        assert_eq!(buyer.get(&format!("{path}?signed=false")).await.is(200).body, unsigned, "{path}");
    }
}

#[tokio::test(start_paused = true)]
async fn nothing_is_sold_before_the_sale_starts() {
    let mut show = Show::draft(&Client::new().await, json!({"saleStartsAt": "2099-01-01T10:00"})).await;
    show.category(json!({"name": "Standing", "price": 5, "capacity": 9})).await;
    show.publish().await;
    rejected(&show.order(&Client::new().await, json!({"quantity": 1})).await, 409, "sale_not_started", None);
    assert_eq!(show.send("GET", "", Value::Null).await.body["closed"], "not_started");
}

#[tokio::test(start_paused = true)]
async fn freed_stock_becomes_an_order_of_the_waiting_party() {
    let show = Show::standing(SHARED_URL, 20, 2).await;
    let (mut first, mut waiting, mut leaving) = (Client::new().await, Client::new().await, Client::new().await);
    let (list, party) = (show.path("/waiting-list"), json!({"quantity": 2}));
    rejected(&waiting.post(&list, party.clone()).await, 409, "stock_available", None);
    let order = show.order(&first, party.clone()).await.is(201).id();
    leaving.post(&list, party.clone()).await.is(201);
    let place = waiting.post(&list, party).await.is(201).body;
    assert_eq!(waiting.get("/api/users/me/waiting-list").await.is(200).body, json!([place]));
    leaving.delete(&list).await.is(204);
    first.delete(&format!("/api/orders/{order}")).await.is(204);
    let orders = waiting.until("/api/orders", |orders| orders.body != json!([])).await.body;
    assert_eq!((&orders[0]["status"], &orders[0]["total"]), (&json!("created"), &json!(40)));
    assert_eq!(waiting.get("/api/users/me/waiting-list").await.body, json!([]));
    assert_eq!(leaving.get("/api/orders").await.body, json!([]));
}

#[tokio::test(start_paused = true)]
async fn a_move_during_the_lock_is_shown_before_anything_is_charged() {
    let (mut show, mut buyer) = (Show::standing(SHARED_URL, 20, 2).await, Client::new().await);
    let order = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    show.send("PATCH", "", json!({"venue": "Car park"})).await.is(200);
    let line = buyer.get(&format!("/api/orders/{order}")).await.body["ticket"].clone();
    assert_eq!((&line["was"]["venue"], &line["venue"]), (&json!("Town Hall"), &json!("Car park")));
    let changed = buyer.pay(&order, "tok_visa").await.is(409);
    assert!(
        changed.code() == "ticket_changed" && changed.text.contains("Town Hall") && changed.text.contains("Car park")
    );
    buyer.pay(&order, "tok_visa").await.is(201);
}

#[tokio::test(start_paused = true)]
async fn a_stadium_is_added_in_one_request_and_counted_exactly() {
    let world = World::fresh().await;
    let (mut show, mut buyer) =
        (Show::draft(&Client::signed_up(&world.url).await, json!({})).await, Client::signed_up(&world.url).await);
    let upper = show.category(json!({"name": "Upper", "price": 30})).await;
    let last = show.category(json!({"name": "Last block", "price": 12})).await;
    let rows = (0..1_250).map(|at| {
        segment(if at < 1_200 { &upper } else { &last }, &format!("B{}", at / 50), &(at % 50).to_string(), 40)
    });
    let added = show.send("POST", "/seats", json!({"segments": rows.collect::<Vec<_>>()})).await.is(200);
    assert_eq!(added.body["added"], 50_000);
    show.publish().await;
    let order = show.order(&buyer, json!({"quantity": 4, "maxPrice": 20})).await.is(201).body;
    assert_eq!(each(&order["tickets"], "section"), ["B24"; 4]);
    let shown = buyer.get(&show.path("")).await.is(200).body;
    assert_eq!(
        (&shown["free"], &shown["lowestPrice"], &shown["sections"][24]),
        (&json!(49_996), &json!(12), &json!("B24"))
    );
    let block = all_pages(&buyer, &show.path("/seats?section=B24&limit=20")).await;
    assert_eq!(each(&block, "number"), (1_200..1_250).collect::<Vec<_>>());
    assert_eq!(buyer.get("/api/tickets").await.body, json!([]), "a search finds the show, and not its seats");
}

#[tokio::test(start_paused = true)]
async fn chosen_seats_and_a_standing_party_are_one_order_that_replaces() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 30})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 2)]})).await;
    let gallery = show.category(json!({"name": "Gallery", "price": 5, "capacity": 4})).await;
    show.publish().await;
    let mut buyer = Client::new().await;
    let seat = buyer.get(&show.path("/seats")).await.is(200).body[0]["seats"][1]["ticketId"].clone();
    let mut body = json!({"tickets": [{"ticketId": seat}], "parties": [{"categoryId": gallery, "quantity": 2}]});
    rejected(&show.order(&buyer, body.clone()).await, 400, "required", Some("replace"));
    body["replace"] = true.into();
    let order = show.order(&buyer, body).await.is(201).body;
    assert_eq!((&order["tickets"][0]["id"], &order["total"]), (&seat, &json!(40)));
}

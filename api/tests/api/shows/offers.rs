//! What a show offers before anything is locked: the best seats of each category, and the free seats of each section.

use holdfast_testkit::client::Client;
use serde_json::{Value, json};

use super::{Show, all_pages, each, rejected, segment};

#[tokio::test(start_paused = true)]
async fn an_order_gets_the_seats_that_were_offered() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 58})).await;
    show.category(json!({"name": "Standing", "price": 20, "capacity": 9})).await;
    let rows = [("A", 3), ("B", 9), ("C", 4)].map(|(row, seats)| segment(&stalls, "Front", row, seats));
    show.send("POST", "/seats", json!({ "segments": rows })).await.is(200);
    let mut visitor = Client::new().await;
    visitor.get(&show.path("/offers")).await.is(404);
    show.publish().await;
    for (quantity, row) in [(2, "B"), (4, "B"), (3, "A"), (2, "C"), (1, "B")] {
        let offers = visitor.get(&show.path(&format!("/offers?quantity={quantity}"))).await.is(200).body;
        assert_eq!((each(&offers, "categoryId"), &offers[0]["row"]), (vec![&json!(stalls)], &json!(row)), "{offers}");
        let order = show.order(&Client::new().await, json!({"quantity": quantity, "categoryId": stalls})).await.is(201);
        for (offered, locked) in [("ticketIds", "id"), ("seats", "seat")] {
            assert_eq!(offers[0][offered], json!(each(&order.body["tickets"], locked)));
        }
    }
    assert_eq!(visitor.get(&show.path("/offers?quantity=3")).await.is(200).body, json!([]));
    for quantity in ["0", "11", "two"] {
        rejected(
            &visitor.get(&show.path(&format!("/offers?quantity={quantity}"))).await,
            400,
            "invalid",
            Some("quantity"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn sections_count_their_free_seats_by_category() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let dear = show.category(json!({"name": "Dear", "price": 58})).await;
    let cheap = show.category(json!({"name": "Cheap", "price": 20})).await;
    let rows =
        [(&dear, "West", "A"), (&dear, "East", "A"), (&cheap, "West", "B"), (&dear, "West", "C"), (&cheap, "", "A")];
    let rows = rows.map(|(category, section, row)| segment(category, section, row, 4));
    show.send("POST", "/seats", json!({ "segments": rows })).await.is(200);
    let mut visitor = Client::new().await;
    visitor.get(&show.path("/sections")).await.is(404);
    show.publish().await;
    show.order(&visitor, json!({"quantity": 2, "categoryId": dear})).await.is(201);
    let stock = |id: &str, free: u32| -> Value { json!({"id": id, "free": free}) };
    let expected = json!([
        {"name": "West", "categories": [stock(&dear, 6), stock(&cheap, 4)]},
        {"name": "East", "categories": [stock(&dear, 4)]},
        {"name": "", "categories": [stock(&cheap, 4)]},
    ]);
    assert_eq!(all_pages(&visitor, &show.path("/sections?limit=2")).await, expected);
}

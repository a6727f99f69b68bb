//! A response joins the steps of a search. The ledger's tests count the rows of each.

use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::shows::Show;
use serde_json::{Value, json};

#[tokio::test(start_paused = true)]
async fn a_search_at_the_door_joins_its_steps() {
    let mut show = Show::standing(SHARED_URL, 40, 300).await;
    for name in ["Ada King", "Bo Lee", "Cy Young"] {
        show.send("POST", "/issue", json!({"quantity": 100, "method": "cash", "name": name})).await.is(201);
    }
    for (search, tickets) in [("", 300), ("young", 100), ("nobody", 0)] {
        let found = show.send("GET", &format!("/guests?q={search}"), Value::Null).await.is(200);
        assert_eq!((found.body.as_array().unwrap().len(), found.header("x-next-cursor")), (tickets, ""), "{search}");
    }
}

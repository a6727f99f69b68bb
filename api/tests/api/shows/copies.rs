//! What new categories inherit, and how periods reach another date or zone.

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{Show, each};
use serde_json::{Value, json};

async fn categories(show: &mut Show) -> Value {
    show.send("GET", "", Value::Null).await.is(200).body["categories"].clone()
}

#[tokio::test(start_paused = true)]
async fn new_categories_have_the_rate_of_their_show() {
    let mut show = Show::draft(&Client::new().await, json!({"taxRate": "19"})).await;
    show.category(json!({"name": "Floor", "price": 9, "capacity": 9})).await;
    show.category(json!({"name": "Exempt", "price": 9, "capacity": 9, "taxRate": 0})).await;
    let plan = json!({"text": "row,Chair,category,price\nA,1,Tier,55", "columns": {"seat": "Chair"}, "createCategories": true});
    show.send("POST", "/plan", plan).await.is(200);
    assert_eq!(json!(each(&categories(&mut show).await, "taxRate")), json!(["19", null, "19"]));
}

#[tokio::test(start_paused = true)]
async fn a_fixed_period_follows_the_sale_to_another_date_and_keeps_its_clock_in_another_zone() {
    let date = |start, sale| json!({"name": "Club", "timeZone": "UTC", "startsAt": start, "saleStartsAt": sale});
    let mut first = Show::draft(&Client::new().await, date("2035-02-03T22:00", "2035-01-04T10:00")).await;
    let early = json!([{"name": "Early", "price": 10, "until": "2035-01-14T10:00"}]);
    first.category(json!({"name": "Floor", "price": 18, "capacity": 9, "prices": early})).await;
    let mut later = Show::draft(&first.organiser, date("2035-07-07T22:00", "2035-06-01T10:00")).await;
    later.send("POST", "/plan", json!({"fromShowId": first.id})).await.is(200);
    assert_eq!(categories(&mut later).await[0]["prices"][0]["until"], "2035-06-11T10:00:00.000Z");
    later.send("PATCH", "", json!({"timeZone": "Europe/Berlin", "startsAt": "2035-07-07T22:00"})).await.is(200);
    assert_eq!(categories(&mut later).await[0]["prices"][0]["until"], "2035-06-11T08:00:00.000Z");
    let mut next = Show::draft(&first.organiser, json!({"startsAt": "2036-02-03T22:00:00Z"})).await;
    next.send("POST", "/plan", json!({"fromShowId": first.id, "isOtherEvent": true})).await.is(200);
    assert_eq!(categories(&mut next).await[0]["prices"][0]["until"], "2036-01-14T10:00:00.000Z");
}

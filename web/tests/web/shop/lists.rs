//! What the buyers' lists say about prices, dates and seats.

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::Show;
use serde_json::{Value, json};

use super::events::{page_of, seats};
use super::shows::page;
use crate::browser::Browser;

#[tokio::test(start_paused = true)]
async fn the_price_filter_finds_a_show_by_any_of_its_tickets() {
    let (open, _) = seats(&mut Client::new().await, "Filtered Night", &[("1", 20), ("2", 80)]).await;
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    for (name, price) in [("Gallery", 20), ("Box", 80)] {
        show.category(json!({"name": name, "price": price, "capacity": 2})).await;
    }
    show.publish().await;
    for (bounds, is_found) in
        [("minPrice=80", true), ("minPrice=50&maxPrice=90", true), ("minPrice=30&maxPrice=70", false)]
    {
        let front = Browser::new().get(&format!("/?{bounds}")).await.is(200).html;
        assert_eq!([&open, &page(&show)].map(|path| front.contains(path)), [is_found; 2], "{bounds}");
    }
    let by_lowest = Client::new().await.get("/api/shows?minPrice=50").await.is(200);
    assert_eq!(by_lowest.body, json!([]));
}

#[tokio::test(start_paused = true)]
async fn more_dates_keep_to_the_filter_and_have_their_own_names() {
    let (organiser, visitor, mut production) = (Client::new().await, Browser::new(), Value::Null);
    for day in 10..20 {
        let name = if day == 17 { "Lear, with captions" } else { "Lear" };
        let (starts, city) = (format!("2031-03-{day}T19:30"), if day == 15 { "York" } else { "Learby" });
        let details = json!({"name": name, "city": city, "startsAt": starts, "productionId": production});
        let mut date = Show::draft(&organiser, details).await;
        production = date.send("GET", "", Value::Null).await.is(200).body["productionId"].clone();
        date.category(json!({"name": "Floor", "price": 5, "capacity": 5})).await;
        date.publish().await;
    }
    let front = visitor.get("/?from=2031-03-13&until=2031-03-18&city=Learby").await.is(200);
    let more = front.html.split('"').find(|text| text.contains("datesOf=")).expect("a link to more dates");
    let dates = visitor.get(&more.replace("&#38;", "&")).await.is(200).has("Thu 13 Mar").has("Tue 18 Mar");
    dates.has_not("Wed 12 Mar").has_not("Sat 15 Mar").has_not("Wed 19 Mar").has("Lear, with captions").has("All dates");
}

#[tokio::test(start_paused = true)]
async fn an_offer_has_the_title_of_its_seat() {
    let seat = json!({
        "title": "Behind a pillar", "price": 20, "eventName": "Titled Night", "startsAt": "2031-07-26T02:10:00Z",
        "row": "4", "seat": "7",
    });
    let mut seller = Client::new().await;
    let ticket = seller.post("/api/tickets", seat).await.is(201).id();
    Browser::new().get(&page_of(&mut seller, &ticket).await).await.is(200).has("seat 7").has("Behind a pillar");
}

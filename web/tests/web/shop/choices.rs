//! A buyer's choice survives a sign-in, a code, an error and the way back from the checkout.

use holdfast_testkit::client::{Client, PASSWORD};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::old_cluster::at_version;
use holdfast_testkit::shows::{Show, segment};
use serde_json::{Value, json};

use super::seat_map::{fields, seats, ticked};
use super::shows::page;
use crate::browser::Browser;

/// Publishes four seats at $30 and one parking space at $5. Returns the show, and the field of the parking.
async fn with_parking(url: &str) -> (Show, String) {
    let mut show = Show::draft(&Client::signed_up(url).await, json!({})).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 30})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 4)]})).await;
    let parking = show.category(json!({"name": "Parking", "price": 5, "capacity": 1, "days": []})).await;
    show.publish().await;
    (show, format!("standard-{parking}"))
}

#[tokio::test(start_paused = true)]
async fn ticked_seats_and_an_add_on_are_one_order_that_the_buyer_can_change() {
    let ((mut show, parking), buyer) = (with_parking(SHARED_URL).await, Browser::new());
    let discount = json!({"name": "Half", "percent": 50, "codes": ["HALF"]});
    show.organiser.post("/api/organisers/me/discounts", discount).await.is(201);
    let (here, best) = (page(&show), format!("{}/best", page(&show)));
    let all = seats(&buyer.get(&here).await);
    let with_car = |seats| [fields(seats), vec![(parking.as_str(), "1")]].concat();
    let order = buyer.submit(&here, &best, &with_car(&all[..2])).await.is(303).location;
    buyer.get(&order).await.is(200).has("2 tickets · 1 add-on</h1>").has("seats 1–2").has("Pay $65.00");

    // Their own seats, and the last parking space, are theirs to choose again.
    holdfast_testkit::clock::advance(std::time::Duration::from_secs(2)).await;
    for again in [here.clone(), format!("{here}/seats")] {
        let back = buyer.get(&again).await.is(200).has(&format!("name=\"{parking}\" value=\"1\""));
        assert_eq!(ticked(&back), all[..2]);
    }
    let order = buyer.submit(&here, &best, &fields(&all[..3])).await.is(303).location;
    buyer.get(&order).await.is(200).has("Pay $95.00");
    let lowered = buyer.submit(&order, &format!("{order}/code"), &[("code", "HALF")]).await.is(303).location;
    buyer.get(&lowered).await.is(200).has("seats 1–3").has("Pay $50.00");
    let replaced = buyer.get(&order).await.is(200).has_not("no longer held");
    replaced.has(&format!("<a class=\"button\" href=\"{lowered}\">"));
}

#[tokio::test(start_paused = true)]
async fn an_add_on_stays_through_a_lost_seat_and_another_section() {
    let ((show, parking), [first, second]) = (with_parking(SHARED_URL).await, [(); 2].map(|()| Browser::new()));
    let (here, best, map) = (page(&show), format!("{}/best", page(&show)), format!("{}/seats", page(&show)));
    let open = second.get(&here).await;
    let all = seats(&open);
    first.submit(&here, &best, &fields(&all[..1])).await.is(303);
    let typed = [fields(&all[..1]), vec![(parking.as_str(), "1")]].concat();
    let lost = second.answer(open, &best, &typed).await.is(400).has("Another buyer was faster");
    let form = lost.form(&map);
    let moved = second.post(&format!("{map}/go"), &crate::browser::filled(&form, &fields(&all[3..]))).await.is(303);
    let order = second.submit(&moved.location, &map, &fields(&all[3..])).await.is(303).location;
    second.get(&order).await.is(200).has("Pay $35.00");
}

#[tokio::test(start_paused = true)]
async fn until_the_raise_no_add_on_is_dropped_silently() {
    let (_node, url) = at_version(11).await;
    let ((show, parking), buyer) = (with_parking(&url).await, Browser::at(&url));
    let (here, best) = (page(&show), format!("{}/best", page(&show)));
    let all = seats(&buyer.get(&here).await);
    let typed = [fields(&all[..1]), vec![(parking.as_str(), "1")]].concat();
    let rejected = buyer.submit(&here, &best, &typed).await.is(400).has("cannot be in one order with other tickets");
    let alone = [fields(&all[..1]), vec![(parking.as_str(), "0")]].concat();
    buyer.answer(rejected, &format!("{here}/seats"), &alone).await.is(303);
}

#[tokio::test(start_paused = true)]
async fn a_code_that_opens_a_price_keeps_the_numbers_at_their_prices() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let prices =
        json!([{"name": "Crew", "price": 1, "code": "CREW"}, {"name": "Child", "price": 5, "byNameOnly": true}]);
    let floor = show.category(json!({"name": "Floor", "price": 20, "capacity": 9, "prices": prices})).await;
    show.publish().await;
    let (buyer, child) = (Browser::new(), format!("named-{floor}-0"));
    let chosen = format!("{}?standard-{floor}=1&{child}=3", page(&show));
    let code_form = buyer.get(&chosen).await.is(200).form(&page(&show));
    assert_eq!(code_form[&child], "3");
    let order = buyer.hold(&format!("{chosen}&code=CREW"), "best").await;
    buyer.get(&order).await.is(200).has("3 × $5.00").has("Pay $35.00");
}

#[tokio::test(start_paused = true)]
async fn a_buyer_who_has_lost_one_ticket_waits_for_one() {
    let (mut show, (_, email)) = (Show::standing(SHARED_URL, 20, 2).await, Browser::signed_up().await);
    let (here, buyer) = (page(&show), Browser::new());
    let open = buyer.get(&here).await;
    let field = format!("standard-{}", open.after("name=\"standard-"));
    show.order(&Client::new().await, json!({"quantity": 2})).await.is(201);
    let lost = buyer.answer(open, &format!("{here}/best"), &[(&field, "1")]).await.is(409);
    let sign_in = lost.after("button wide\" href=\"");
    let typed = [("email", email.as_str()), ("password", PASSWORD)];
    let back = buyer.submit(&sign_in, "/auth/signin", &typed).await.is(303).location;
    buyer.get(&back).await.is(200).has("<option selected>1</option>");
    assert_eq!(show.stock().await, [0, 2, 0]);
}

#[tokio::test(start_paused = true)]
async fn another_date_releases_the_unpaid_order_only_if_the_buyer_agrees() {
    let mut first = Show::standing(SHARED_URL, 20, 9).await;
    let production = first.send("GET", "", Value::Null).await.body["productionId"].clone();
    let details = json!({"productionId": production, "startsAt": "2098-05-01T19:00:00Z"});
    let mut second = Show::draft(&first.organiser, details).await;
    second.category(json!({"name": "Standing", "price": 20, "capacity": 9})).await;
    second.publish().await;
    let (buyer, best) = (Browser::new(), format!("{}/best", page(&second)));
    let order = buyer.hold(&page(&first), "best").await;
    let asked = buyer.submit(&page(&second), &best, &[]).await.is(400).has("You still hold");
    assert_eq!(first.stock().await, [7, 2, 0]);
    buyer.answer(asked, &best, &[("releases", order.trim_start_matches("/orders/"))]).await.is(303);
    assert_eq!([first.stock().await, second.stock().await], [[9, 0, 0], [7, 2, 0]]);
}

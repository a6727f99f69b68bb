//! The forms of a show save what they show, and ask about a value that is probably a slip.

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::Show;
use serde_json::{Value, json};

use crate::browser::{Browser, WholeForm};

async fn a_draft(api: &Client, ends: Option<&str>) -> Show {
    let details = json!({
        "timeZone": "Europe/Berlin", "startsAt": "2031-07-04T14:00", "endsAt": ends, "address": "1 Old Street",
        "organiserName": "Players",
    });
    Show::draft(api, details).await
}

/// Returns the ends of a show, of its sale and of its transfers.
async fn ends(api: &mut Client, id: &str) -> [Value; 3] {
    let show = api.get(&format!("/api/shows/{id}")).await.is(200).body;
    ["endsAt", "saleEndsAt", "transfersEndAt"].map(|field| show[field].clone())
}

#[tokio::test(start_paused = true)]
async fn a_new_venue_moves_one_date_and_asks_for_its_street() {
    let (seller, api) = Browser::with_client().await;
    let mut first = a_draft(&api, None).await;
    let production = first.send("GET", "", Value::Null).await.body["productionId"].clone();
    let mut second = Show::draft(&api, json!({"productionId": production})).await;
    first.publish().await;
    second.publish().await;
    let form = seller.open(&format!("/sell/shows/{}/edit", first.id), "venue").await;
    let asked = form.send(&seller, &[("venue", "Park")]).await.is(400).has("This is the street of “Town Hall”");
    WholeForm::of(&asked, "venue").send(&seller, &[]).await.is(303);
    assert_eq!(first.send("GET", "", Value::Null).await.body["venue"], "Park");
    assert_eq!(second.send("GET", "", Value::Null).await.body["venue"], "Town Hall");
}

#[tokio::test(start_paused = true)]
async fn an_end_that_follows_the_start_is_shown_first_and_keeps_its_clock() {
    let (seller, mut api) = Browser::with_client().await;
    let mut show = a_draft(&api, Some("2031-07-06T23:00")).await;
    let form = seller.open(&format!("/sell/shows/{}/edit", show.id), "endsAt").await;
    // The clocks go back on 26 October.
    let asked = form.send(&seller, &[("startsAt", "2031-10-24T14:00")]).await.is(400);
    let asked = WholeForm::of(&asked.has("Moved with the start, from 2031-07-06 23:00"), "endsAt");
    assert_eq!(asked.value("endsAt"), "2031-10-26T23:00");
    asked.send(&seller, &[("allDates", "yes")]).await.is(400).has("The clocks change");
    asked.send(&seller, &[]).await.is(303);
    assert_eq!(ends(&mut api, &show.id).await, ["2031-10-26T22:00:00.000Z"; 3]);
    show.send("PATCH", "", json!({"startsAt": "2031-07-04T14:00"})).await.is(200);
    assert_eq!(ends(&mut api, &show.id).await, ["2031-07-06T21:00:00.000Z"; 3]);

    let asked = form.send(&seller, &[("startsAt", "2031-07-04T16:00")]).await.is(400);
    WholeForm::of(&asked, "endsAt").send(&seller, &[("endsAt", "2031-07-06T23:00")]).await.is(303);
    assert_eq!(ends(&mut api, &show.id).await[0], "2031-07-06T21:00:00.000Z");
}

#[tokio::test(start_paused = true)]
async fn the_sale_and_transfers_follow_a_festivals_end_until_they_are_set() {
    let (seller, mut api) = Browser::with_client().await;
    let show = a_draft(&api, None).await;
    let page = format!("/sell/shows/{}/edit", show.id);
    for (typed, end) in
        [("2031-07-06T23:00", "2031-07-06T21:00:00.000Z"), ("2031-07-05T23:00", "2031-07-05T21:00:00.000Z")]
    {
        seller.open(&page, "endsAt").await.send(&seller, &[("endsAt", typed)]).await.is(303);
        assert_eq!(ends(&mut api, &show.id).await, [end; 3]);
    }
    let copy = seller.open(&format!("/sell/shows/new?copy={}", show.id), "endsAt").await;
    let typed = [("name", "Next year"), ("startsAt", "2032-07-02T14:00"), ("endsAt", "2032-07-05T23:00")];
    let created = copy.send(&seller, &typed).await.is(303).location;
    let id = created.trim_start_matches("/sell/shows/").split('?').next().unwrap();
    assert_eq!(ends(&mut api, id).await, ["2032-07-05T21:00:00.000Z"; 3]);

    let set = [("saleEndsAt", "2031-07-05T12:00"), ("transfersUntil", "0")];
    seller.open(&page, "endsAt").await.send(&seller, &set).await.is(303);
    seller.open(&page, "endsAt").await.send(&seller, &[("endsAt", "2031-07-06T23:00")]).await.is(303);
    assert_eq!(ends(&mut api, &show.id).await[1..], ["2031-07-05T10:00:00.000Z", "2031-07-04T12:00:00.000Z"]);
}

#[tokio::test(start_paused = true)]
async fn a_copy_without_the_days_of_its_tickets_leaves_no_draft() {
    let (seller, mut api) = Browser::with_client().await;
    let mut show = a_draft(&api, Some("2031-07-06T23:00")).await;
    show.category(json!({"name": "Sunday", "price": 20, "capacity": 9, "days": [3]})).await;
    let copy = seller.open(&format!("/sell/shows/new?copy={}", show.id), "endsAt").await;
    let typed = [("name", "One day"), ("startsAt", "2032-07-02T14:00"), ("endsAt", "2032-07-02T23:00")];
    copy.send(&seller, &typed).await.is(400).has("id=\"endsAt-error\">The copied day tickets").has("value=\"One day\"");
    assert_eq!(api.get("/api/shows?seller=me").await.body.as_array().unwrap().len(), 1);
}

#[tokio::test(start_paused = true)]
async fn the_last_step_lists_dates_and_prices_and_publishes_no_past_date() {
    let (seller, api) = Browser::with_client().await;
    let mut show = Show::draft(&api, json!({"startsAt": "2001-07-04T14:00", "organiserName": "Players"})).await;
    show.category(json!({"name": "Standing", "price": 20, "capacity": 9})).await;
    let manage = format!("/sell/shows/{}", show.id);
    let review = seller.get(&format!("{manage}?step=review")).await.has("In the past").has("9 tickets").has("$20.00");
    seller.answer(review, &format!("{manage}/publish"), &[]).await.is(409).has("This date is in the past");
    let first_step = seller.open(&format!("{manage}/edit?step=next"), "startsAt").await;
    assert_eq!(first_step.send(&seller, &[("startsAt", "2031-07-04T14:00")]).await.location, format!("{manage}/stock"));
    seller.submit(&manage, &format!("{manage}/publish"), &[]).await.is(303);
}

#[tokio::test(start_paused = true)]
async fn a_reduction_above_its_price_is_asked_about_once() {
    let (seller, api) = Browser::with_client().await;
    let mut show = a_draft(&api, None).await;
    let category = show.category(json!({"name": "Standing", "price": 20, "capacity": 9})).await;
    let (manage, reduced) = (format!("/sell/shows/{}", show.id), format!("reduced-{category}"));
    let edit = format!("categories/{category}/edit");
    let discount = [("off", "500"), ("unit", "amount"), ("name", "Press"), ("codes", "PRESS")];
    for (page, typed, question) in [
        ("prices", &[(reduced.as_str(), "25")][..], "$25.00 is more than the standard price of $20.00"),
        (&edit, &[("price0", "30")], "$30.00 is more than the standard price of $20.00"),
        ("discounts", &discount, "$500.00 is more than the $20.00 that “Standing” costs"),
    ] {
        let form = seller.open(&format!("{manage}/{page}"), typed[0].0).await;
        form.send(&seller, &[&[(typed[0].0, "-5")][..], &typed[1..]].concat())
            .await
            .is(400)
            .has("without a minus sign");
        let asked = form.send(&seller, typed).await.is(400).has(question);
        WholeForm::of(&asked, typed[0].0).send(&seller, &[]).await.is(303);
    }
    seller.open(&format!("{manage}/{edit}"), "name").await.send(&seller, &[("name", "Floor")]).await.is(303);
}

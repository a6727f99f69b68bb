//! Discounts, from the organiser's page to the buyer's order and the counter.

use holdfast_testkit::shows::Show;
use serde_json::json;

use super::shows::page;
use crate::browser::Browser;

async fn conference() -> (Browser, Show, String) {
    let (office, organiser) = Browser::with_client().await;
    let mut show = Show::draft(&organiser, json!({})).await;
    let pass = show.category(json!({"name": "Pass", "price": 40, "capacity": 9})).await;
    show.publish().await;
    (office, show, pass)
}

#[tokio::test(start_paused = true)]
async fn a_code_goes_from_the_organisers_page_to_an_order() {
    let (office, mut show, _) = conference().await;
    let (here, editor) = (page(&show), format!("/sell{}/discounts", page(&show)));
    let typed =
        |codes| [("name", "Friends <b>"), ("off", "10,50"), ("unit", "amount"), ("codes", codes), ("limit", "1")];
    office.submit(&editor, &editor, &typed("Owl\r\n\r\n owl")).await.is(409).has("“owl”: You already have this code");
    office.submit(&editor, &editor, &typed("")).await.is(400).has("id=\"codes-error\"");
    office.submit(&editor, &editor, &typed("Owl\r\n=1&2")).await.is(303);
    let id = show.organiser.get("/api/organisers/me/discounts").await.body[0]["id"].as_str().unwrap().to_string();

    let ((buyer, _), link) = (Browser::signed_up().await, format!("{here}?code=owl"));
    buyer.get(&link).await.has("$29.50 <s class").has("It is for one ticket").has_not("Friends <b>");
    let order = buyer.hold(&link, "best").await;
    buyer.get(&order).await.has("Pay $29.50").has("Discount: Friends &#60;b&#62;");
    office.get(&editor).await.has("$10.50 off · 2 codes · 1 ticket so far");
    office.get(&format!("{editor}/{id}/links.csv")).await.has("?code=Owl,1\r\n'=1&2,").has("?code=%3D1%262,0");

    // Whoever comes too late is told so, and can still buy at the full price.
    let (late, _) = Browser::signed_up().await;
    late.get(&link).await.has("This code is used up").has_not("$29.50");
    late.get(&late.hold(&here, "best").await).await.has("Pay $80.00").has_not("Discount");

    let form = format!("{editor}/{id}");
    office.submit(&editor, &form, &[(&format!("limit{id}"), "0")]).await.is(409).has(&format!("id=\"limit{id}-error"));
    office.submit(&editor, &form, &[("do", "end")]).await.is(303);
    office.get(&editor).await.has(">Ended<");
    late.get(&link).await.has("This code is no longer valid");
    assert_ne!(late.get(&format!("{form}/links.csv")).await.status, 200);
}

#[tokio::test(start_paused = true)]
async fn the_counter_shows_the_total_of_a_code_before_it_issues() {
    let (office, mut show, pass) = conference().await;
    let discount = json!({"name": "Friends", "percent": 25, "codes": ["owl"]});
    show.organiser.post("/api/organisers/me/discounts", discount).await.is(201);
    let (counter, count) = (format!("/sell{}/box-office", page(&show)), format!("count:{pass}:"));
    let (issue, typed) = (format!("{counter}/issue"), |code| [(&*count, "1"), ("method", "cash"), ("code", code)]);
    office.submit(&counter, &issue, &typed("lark")).await.is(200).has("No discount for this event has this code");
    let applied = office.submit(&counter, &issue, &typed("owl")).await.is(200).has("data-discount");
    assert_eq!(show.stock().await, [9, 0, 0]);
    let with_total = |total| [&typed("owl")[..], &[("total", total)]].concat();
    let rejected = office.answer(applied, &issue, &with_total("2000")).await.is(409).has("check the new total");
    let issued = office.answer(rejected, &issue, &with_total("3000")).await.is(303);
    office.get(&issued.location).await.has("$30.00");
}

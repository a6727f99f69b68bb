//! The door's pages without JavaScript.

use std::collections::BTreeSet;

use holdfast_testkit::client::Client;
use holdfast_testkit::gates::{Gate, buy, person, show_at, tonight};
use holdfast_testkit::shows::{START, all_pages, each};
use serde_json::{Value, json};

use crate::browser::Browser;

const GREEN: &str = "gate-result full good";

fn code(ticket: &Value) -> &str {
    ticket["code"].as_str().unwrap()
}

#[tokio::test(start_paused = true)]
async fn staff_type_a_code_undo_it_and_let_in_a_guest_by_name() {
    let show = show_at(&Client::new().await, &tonight(), 0).await;
    let ticket = buy(&show, &person("anna.schmidt").await, 2).await.remove(0);
    let (staff, page) = (Browser::new(), Gate::of(&show.organiser, &show.id, "Door 1").await.page());
    let (scan, undo, typed) = (format!("{page}/scan"), format!("{page}/undo"), [("code", code(&ticket))]);
    let (opened, kept) = (staff.get(&page).await.is(200).has("0 of 2 in"), [("key", "one-page"), typed[0]]);
    staff.answer(opened, &scan, &kept).await.is(200).has(GREEN).has("Come in").has("1 of 2 in");
    let green = staff.submit(&page, &scan, &kept).await.is(200).has(GREEN);
    staff.submit(&page, &scan, &typed).await.is(200).has("Already in at ").has(", Door 1</h2>").has_not(GREEN);
    staff.answer(green, &undo, &[]).await.is(200).has("Undone").has("0 of 2 in").has_not(GREEN);
    staff.submit(&page, &scan, &[("code", "Row 4")]).await.is(200).has("Not a ticket").has_not(GREEN);

    staff.get(&format!("{page}?q=an")).await.is(400).has("Type at least 3 characters");
    staff.get(&format!("{page}?q=Anna+Schmidt")).await.is(200).has("try the whole email address");
    let found = staff.get(&format!("{page}?q={}", ticket["orderId"].as_str().unwrap())).await.is(200);
    let found = found.has("a•••@").has_not("anna.schmidt");
    let [id, order] = ["ticketId", "orderId"].map(|name| found.after(&format!("name=\"{name}\" value=\"")));
    staff.answer(found, &scan, &[("ticketId", &id), ("orderId", &order), ("issue", "0")]).await.is(200).has(GREEN);
}

#[tokio::test(start_paused = true)]
async fn the_seller_adds_and_revokes_a_gate() {
    let (browser, client) = Browser::with_client().await;
    let show = show_at(&client, START, 0).await;
    let ticket = buy(&show, &Client::new().await, 1).await.remove(0);
    let page = format!("/sell/shows/{}/gates", show.id);
    Browser::signed_up().await.0.get(&page).await.is(403);
    browser.submit(&page, &format!("{page}/add"), &[("name", " ")]).await.is(400).has("id=\"name-error\"");
    browser.submit(&page, &format!("{page}/add"), &[("name", "<North>")]).await.is(303);
    let listed = browser.get(&page).await.is(200).has("&#60;North&#62;").has("class=\"gate-qr\"");
    let link = format!("/gates/{}", listed.after("href=\"http://127.0.0.1:3000/gates/"));

    let (staff, scan) = (Browser::new(), format!("{link}/scan"));
    let asked = staff.submit(&link, &scan, &[("code", code(&ticket))]).await.is(200).has("For another day: Fri 26 Jun");
    staff.answer(asked.has_not(GREEN), &scan, &[]).await.is(200).has(GREEN);
    browser.get(&page).await.is(200).has("1 of 1 in");
    browser.answer(listed, &format!("{page}/revoke"), &[]).await.is(303);
    browser.get(&page).await.is(200).has("Revoked · 1 in").has_not(&link);
    staff.get(&link).await.is(403).has("This link was revoked");
}

#[tokio::test(start_paused = true)]
async fn the_lists_and_the_file_have_every_guest_beyond_one_response() {
    const ORDERS: usize = 101;
    let (browser, client) = Browser::with_client().await;
    let (show, crowd) = (show_at(&client, &tonight(), 0).await, Client::new().await);
    for _ in 0..ORDERS {
        show.order(&crowd, json!({"quantity": 10})).await.is(201);
    }
    let last = buy(&show, &person("=1+1.zed").await, 1).await.remove(0);
    let first = client.clone().get(&show.path("/door-list")).await.is(200);
    assert_eq!(first.body.as_array().unwrap().len(), 1_000);
    let list = all_pages(&client, &show.path("/door-list?consistency=linearizable")).await;
    assert_eq!(each(&list, "ticketId").iter().map(|id| id.as_str()).collect::<BTreeSet<_>>().len(), ORDERS * 10 + 1);

    let page = format!("/sell/shows/{}/guests", show.id);
    browser.get(&page).await.is(200).has("0 of 1,011 in").has("More guests").has_not(".zed");
    let found = browser.get(&format!("{page}?q=zed")).await.is(200).has("=1+1.zed").has_not("More guests");
    browser.answer(found, &format!("{page}/scan"), &[]).await.is(200).has(GREEN).has("1 of 1,011 in");
    let file = browser.get(&format!("{page}.csv")).await.is(200).html;
    assert_eq!(file.lines().count(), 1 + ORDERS * 10 + 1);
    let line = file.lines().last().unwrap();
    let number = last["orderNumber"].as_str().unwrap();
    assert!(
        line.starts_with("'=1+1.zed.") && line.contains(&format!(",#{number},")) && line.contains(",In,"),
        "{line}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_seller_with_two_shows_tonight_names_one_before_a_scan_admits() {
    const VERDICT_GREEN: &str = "class=\"verdict good\"";
    let ((browser, client), buyer) = (Browser::with_client().await, Client::new().await);
    let (early, late) = (show_at(&client, &tonight(), 0).await, show_at(&client, &tonight(), 0).await);
    let ticket = buy(&late, &buyer, 1).await.remove(0);
    let scan =
        async |show: &str| browser.submit("/verify", "/verify", &[("token", code(&ticket)), ("show", show)]).await;
    scan(&early.id).await.is(200).has("For another event").has_not(VERDICT_GREEN);
    let asked = scan("").await.is(200).has("Name your event first").has_not(VERDICT_GREEN);
    let green = browser.answer(asked, "/verify", &[]).await.is(200).has(VERDICT_GREEN);
    let green = green.has(&format!("value=\"{}\" selected", late.id));
    browser.answer(green, "/verify/undo", &[]).await.is(200).has("Undone").has_not(VERDICT_GREEN);
    scan(&late.id).await.is(200).has(VERDICT_GREEN);
}

//! Discounts, from the organiser's page to the buyer's order and the counter.

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{Show, each, segment};
use serde_json::{Value, json};

use super::shows::page;
use crate::browser::{Browser, WholeForm};

const DISCOUNTS: &str = "/api/organisers/me/discounts";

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
    let id = show.organiser.get(DISCOUNTS).await.body[0]["id"].as_str().unwrap().to_string();

    let ((buyer, _), link) = (Browser::signed_up().await, format!("{here}?code=owl"));
    buyer.get(&link).await.has("$29.50 <s class").has("It is for one ticket").has_not("Friends <b>");
    let order = buyer.hold(&link, "best").await;
    buyer.get(&order).await.has("Pay $29.50").has("Discount: Friends &#60;b&#62;");
    office.get(&editor).await.has("$10.50 off").has_not("Owl");
    office.get(&format!("{editor}/{id}")).await.has("$10.50 off · 2 codes · 1 ticket so far");
    office.get(&format!("{editor}/{id}/links.csv")).await.has("?code=Owl,1\r\n'=1&2,").has("?code=%3D1%262,0");

    // Whoever comes too late is told so, and can still buy at the full price.
    let (late, _) = Browser::signed_up().await;
    late.get(&link).await.has("This code is used up").has_not("$29.50");
    late.get(&late.hold(&here, "best").await).await.has("Pay $80.00").has_not("Discount");

    let form = format!("{editor}/{id}");
    let [name, off, limit] = ["name", "off", "limit"].map(|field| format!("{field}{id}"));
    office
        .submit(&form, &form, &[(&name, "Friends"), (&off, "10"), (&limit, "0")])
        .await
        .is(409)
        .has(&format!("id=\"limit{id}-error"));
    office.submit(&form, &form, &[("do", "end")]).await.is(303);
    office.get(&editor).await.has(">Ended<");
    late.get(&link).await.has("This code is no longer valid");
    assert_ne!(late.get(&format!("{form}/links.csv")).await.status, 200);
}

#[tokio::test(start_paused = true)]
async fn the_counter_shows_the_total_of_a_code_before_it_issues() {
    let (office, mut show, pass) = conference().await;
    let discount = json!({"name": "Friends", "percent": 25, "codes": ["owl"]});
    show.organiser.post(DISCOUNTS, discount).await.is(201);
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

#[tokio::test(start_paused = true)]
async fn an_organiser_corrects_a_discount_of_a_deleted_draft_and_changes_its_codes() {
    let (office, mut show, _) = conference().await;
    let mut draft = Show::draft(&show.organiser, json!({})).await;
    let production = async |show: &mut Show| show.send("GET", "", Value::Null).await.body["productionId"].clone();
    let new = json!({
        "name": "Membres", "amount": 7, "currency": "CHF", "codes": ["owl", "lark"], "categories": ["Gala"],
        "productionId": production(&mut draft).await,
    });
    let id = show.organiser.post(DISCOUNTS, new).await.is(201).id();
    show.organiser.delete(&draft.path("")).await.is(204);
    let (here, editor) = (page(&show), format!("/sell{}/discounts", page(&show)));
    let own_page = format!("{editor}/{id}");
    office.get(&editor).await.has("Your other discounts").has("Membres").has(&own_page);
    let listed = office.get(&own_page).await.has("<code>owl</code>").has_not("?code=owl");
    listed.has("<option value=\"CHF\" selected>").has(" selected>The other event").has("value=\"Gala\" checked");

    let send = async |fields: &[(&str, &str)]| {
        let named = |name: &str| if name == "do" { name.into() } else { format!("{name}{id}") };
        let names: Vec<String> = fields.iter().map(|(name, _)| named(name)).collect();
        let typed: Vec<_> = names.iter().zip(fields).map(|(name, (_, value))| (name.as_str(), *value)).collect();
        office.submit(&own_page, &own_page, &typed).await
    };
    let own = production(&mut show).await;
    let terms = |off| {
        [("name", "Members"), ("off", off), ("unit", "percent"), ("limit", ""), ("production", own.as_str().unwrap())]
    };
    send(&terms("500")).await.is(400).has(&format!("id=\"off{id}-error")).has("value=\"Members\"");
    send(&terms("5")).await.is(303);
    office.get(&editor).await.has_not("Your other discounts");
    let buyer = Browser::new();
    buyer.get(&format!("{here}?code=owl")).await.has("Discount: Members").has("$38.00 <s class");

    let taken = send(&[("do", "add-codes"), ("codes", "wren\nlark")]).await.is(409);
    taken.has("“lark”: You already have this code").has("value=\"Members\"");
    send(&[("do", "add-codes"), ("codes", "wren")]).await.is(303);
    send(&[("do", "end-codes"), ("ended", "crow")]).await.is(400).has(&format!("id=\"ended{id}-error"));
    send(&[("do", "end-codes"), ("ended", "OWL")]).await.is(303);
    office.get(&own_page).await.has("<s><code>owl</code></s>").has("?code=wren");
    buyer.get(&format!("{here}?code=owl")).await.has("This code is no longer valid");
}

#[tokio::test(start_paused = true)]
async fn a_buyer_who_goes_back_keeps_their_code_and_staff_find_it() {
    let (office, mut show, pass) = conference().await;
    show.organiser
        .post(DISCOUNTS, json!({"name": "Speakers", "percent": 100, "codes": ["Ada-1"], "limit": 1}))
        .await
        .is(201);
    let (speaker, mut client) = Browser::with_client().await;
    let (link, best) = (format!("{}?code=ada-1", page(&show)), format!("{}/best", page(&show)));
    let count = format!("standard-{pass}");
    speaker.submit(&link, &best, &[(&count, "2")]).await.is(303);
    let again = speaker.get(&link).await.has("It is for one ticket").has_not("used up");
    let order = speaker.answer(again, &best, &[(&count, "1")]).await.is(303).location;
    speaker.get(&order).await.has("Get the free ticket").has_not("Do you have a code?");

    client.post("/api/payments", json!({"orderId": order.trim_start_matches("/orders/")})).await;
    office.get(&format!("/sell{}{order}", page(&show))).await.has("code <bdi>Ada-1</bdi>");
    office.get(&format!("/sell{}/guests.csv", page(&show))).await.has(",name,discount_code\r\n").has(",Ada-1\r\n");
}

#[tokio::test(start_paused = true)]
async fn a_buyer_who_goes_back_keeps_the_last_early_birds() {
    let (_, mut show, _) = conference().await;
    let prices = json!([{"name": "Early", "price": 30, "limit": 2}]);
    let day = show.category(json!({"name": "Day", "price": 50, "capacity": 9, "prices": prices})).await;
    let (buyer, here) = (Browser::new(), page(&show));
    let (best, count) = (format!("{here}/best"), format!("standard-{day}"));
    buyer.submit(&here, &best, &[(&count, "2")]).await.is(303);
    Browser::new().get(&here).await.has_not("$30.00");
    let again = buyer.get(&here).await.has("$30.00");
    let order = buyer.answer(again, &best, &[(&count, "1")]).await.is(303).location;
    buyer.get(&order).await.has("Pay $30.00");
}

#[tokio::test(start_paused = true)]
async fn the_checkout_takes_a_code_for_the_same_tickets() {
    let (_, mut show, pass) = conference().await;
    let prices = json!([{"name": "Reduced", "price": 28}, {"name": "Crew", "price": 1, "code": "moth"}]);
    let stalls = show.category(json!({"name": "Stalls", "price": 60, "prices": prices})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Front", "A", 9)]})).await.is(200);
    show.organiser.post(DISCOUNTS, json!({"name": "Friends", "percent": 50, "codes": ["owl"]})).await.is(201);
    let plan = show.send("GET", "/seats", Value::Null).await.body;
    let seats = each(&plan[0]["seats"], "ticketId");
    let (buyer, mut client) = Browser::with_client().await;
    let enter = async |order: &str, code: &str| {
        let checkout = format!("/orders/{order}");
        buyer.submit(&checkout, &format!("{checkout}/code"), &[("code", code)]).await
    };

    let reduced = json!({"ticketId": seats[8], "priceName": "Reduced"});
    let order = client.post("/api/orders", reduced.clone()).await.is(201).id();
    enter(&order, "lark").await.is(400).has("This code is not valid for this event.").has("Pay $28.00");
    enter(&order, "owl").await.is(400).has("This code does not lower the price of these tickets.");
    assert_eq!(enter(&order, "moth").await.is(303).location, format!("{}?code=moth&tickets=1", page(&show)));

    let by_seat = json!({"tickets": [{"ticketId": seats[0]}, reduced], "replace": true});
    let order = client.post("/api/orders", by_seat).await.is(201).id();
    let checkout = buyer.get(&format!("/orders/{order}")).await;
    let same_page = buyer.get(&format!("/orders/{order}")).await;
    let action = format!("/orders/{order}/code");
    let key = checkout.form(&action)["key"].clone();
    let new = buyer.answer(checkout, &action, &[("code", "owl")]).await.is(303).location;
    assert_eq!(buyer.answer(same_page, &action, &[("code", "owl"), ("key", &key)]).await.is(303).location, new);
    let new = client.get(&format!("/api{new}")).await.body;
    assert_eq!((each(&new["tickets"], "id"), &new["total"]), (vec![seats[0], seats[8]], &json!(58)));

    let parties = json!([{"quantity": 2, "categoryId": pass}, {"quantity": 1, "categoryId": stalls}]);
    let order = show.order(&client, json!({"parties": parties, "replace": true})).await.is(201).id();
    buyer.get(&enter(&order, "owl").await.is(303).location).await.has("Pay $70.00");
    assert_eq!(show.stock().await[1], 3);

    let order = show.order(&client, json!({"quantity": 1, "categoryId": pass, "replace": true})).await.is(201).id();
    show.send("PUT", &format!("/categories/{pass}"), json!({"name": "Pass", "price": 45, "capacity": 9})).await.is(200);
    enter(&order, "owl").await.has("so the code cannot be added").has("Pay $40.00");
}

#[tokio::test(start_paused = true)]
async fn a_discount_that_changes_while_a_buyer_chooses_locks_nothing() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 60})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Front", "A", 9)]})).await.is(200);
    show.publish().await;
    let discount = json!({"name": "Friends", "percent": 50, "codes": ["owl"]});
    let discount = format!("{DISCOUNTS}/{}", show.organiser.post(DISCOUNTS, discount).await.is(201).id());
    let (buyer, _) = Browser::signed_up().await;
    let (link, action) = (format!("{}?code=owl", page(&show)), format!("{}/best", page(&show)));
    let seat = buyer.get(&link).await.after("name=\"seat\" value=\"");
    for (percent, ticked) in [(5, ""), (10, seat.as_str())] {
        let seen = buyer.get(&link).await;
        show.organiser.send("PATCH", &discount, Some(json!({"percent": percent}))).await.is(200);
        buyer.answer(seen, &action, &[("seat", ticked)]).await.is(400).has("price has changed meanwhile");
    }
    assert_eq!(show.stock().await[1], 0);
    buyer.get(&buyer.hold(&link, "best").await).await.has("Pay $108.00");
}

#[tokio::test(start_paused = true)]
async fn the_map_and_other_dates_show_the_discount_and_a_waiting_list_does_not() {
    let (_, mut show, pass) = conference().await;
    show.organiser.post(DISCOUNTS, json!({"name": "Friends", "percent": 50, "codes": ["owl"]})).await.is(201);
    let production = show.send("GET", "", Value::Null).await.body["productionId"].clone();
    let details = json!({"productionId": production, "startsAt": "2097-05-01T19:00:00Z"});
    let mut later = Show::draft(&show.organiser, details).await;
    let stalls =
        later.category(json!({"name": "Stalls", "price": 70, "prices": [{"name": "Reduced", "price": 48}]})).await;
    later.send("POST", "/seats", json!({"segments": [segment(&stalls, "Front", "A", 4)]})).await.is(200);
    later.publish().await;
    let (buyer, mut client) = Browser::with_client().await;
    let map = buyer.get(&format!("{}/seats?code=owl", page(&later))).await;
    map.has(">Standard, $35.00 instead of $70.00<").has(">Reduced, $48.00<");

    show.send("POST", "/issue", json!({"quantity": 9, "method": "cash"})).await.is(201);
    let sold_out = buyer.get(&format!("{}?code=owl", page(&show))).await.has("$35.00").has_not("$70.00");
    sold_out.has("Your code does not apply to tickets from the waiting list.").has_not("$20.00");
    client.post(&show.path("/waiting-list"), json!({"quantity": 1, "categoryId": pass})).await.is(201);
    show.send("PUT", &format!("/categories/{pass}"), json!({"capacity": 10})).await.is(200);
    let offer = client.until("/api/orders", |orders| orders.body[0].is_object()).await.body[0]["id"].clone();
    buyer.get(&format!("/orders/{}", offer.as_str().unwrap())).await.has("Pay $40.00").has_not("Do you have a code?");
}

#[tokio::test(start_paused = true)]
async fn an_old_discount_is_found_on_a_later_page_and_by_its_name_or_code() {
    let (office, mut show, _) = conference().await;
    show.organiser.post(DISCOUNTS, json!({"name": "Société", "percent": 50, "codes": ["Owl"]})).await.is(201);
    for number in 0..120 {
        let mailing = json!({"name": format!("Mailing {number}"), "percent": 5, "generate": 1});
        show.organiser.post(DISCOUNTS, mailing).await.is(201);
    }
    let editor = format!("/sell{}/discounts", page(&show));
    let mut list = office.get(&editor).await.has("Mailing 119");
    for _ in 0..2 {
        list = office.get(&list.has_not("Société").after("rel=\"next\" href=\"")).await;
    }
    list.has("Société").has_not("rel=\"next\"");
    for search in ["societe", "OWL"] {
        office.get(&format!("{editor}?q={search}")).await.has("Société").has_not("Mailing");
    }
    office.get(&format!("{editor}?q=lark")).await.has("No discount was found");
}

#[tokio::test(start_paused = true)]
async fn a_late_code_of_a_long_discount_is_found_and_shown_after_its_end() {
    let (office, mut show, _) = conference().await;
    let codes: Vec<String> = (0..120).map(|number| format!("G{number}X")).collect();
    let id = show.organiser.post(DISCOUNTS, json!({"name": "Guests", "percent": 5, "codes": codes})).await.is(201).id();
    let editor = format!("/sell{}/discounts", page(&show));
    let own_page = format!("{editor}/{id}");
    let first = office.get(&own_page).await.has("G49X").has_not("G50X");
    office.get(&first.after("rel=\"next\" href=\"")).await.has("G50X").has_not("G49X");
    office.get(&format!("{editor}?q=g110x")).await.has(&format!("{own_page}?q=g110x"));
    office.get(&format!("{own_page}?q=g110")).await.has("G110X").has_not("G111X");
    let ended = format!("ended{id}");
    let typed = [("do", "end-codes"), (ended.as_str(), "G110X")];
    let form = WholeForm::of(&office.get(&own_page).await, &ended);
    let saved = form.send(&office, &typed).await.is(303).location;
    office.get(&saved).await.has("<s><code>G110X</code></s>");
}

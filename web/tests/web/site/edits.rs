//! A form that edits stored fields changes only those that were edited.

use std::collections::BTreeSet;
use std::path::Path;

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::World;
use serde_json::json;

use crate::browser::{Browser, WholeForm};
use crate::shop::seasons;

/// A template, its page, and two of its fields with new values.
type Case<'a> = (&'a str, &'a Browser, String, [(&'a str, &'a str); 2]);

/// The files that call `PUT` or `PATCH` for a form of one value, or for a button.
const SINGLE_VALUES: &[&str] = &[
    "account/settings.rs",
    "operator/listings.rs",
    "operator/rooms.rs",
    "operator/sellers.rs",
    "operator/webhooks.rs",
    "seller/email_choices.rs",
    "seller/organiser/staff.rs",
    "seller/selling/all_times.rs",
    "seller/selling/event.rs",
    "seller/selling/mod.rs",
    "seller/selling/new_show/drafts.rs",
    "seller/selling/seller_name.rs",
    "seller/selling/times.rs",
    "seller/webhooks.rs",
    "shop/orders.rs",
];

/// Returns the paths of the files below a directory of this crate whose text matches.
fn files(root: &str, below: &str, matches: &dyn Fn(&str) -> bool) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for entry in Path::new(env!("CARGO_MANIFEST_DIR")).join(root).join(below).read_dir().unwrap().map(Result::unwrap) {
        let path = format!("{below}{}", entry.file_name().display());
        if entry.path().is_dir() {
            found.extend(files(root, &format!("{path}/"), matches));
        } else if matches(&std::fs::read_to_string(entry.path()).unwrap()) {
            found.insert(path);
        }
    }
    found
}

#[test]
fn a_page_that_changes_stored_fields_merges_its_form() {
    let overwrites = |code: &str| {
        (code.contains(".put(") || code.contains(".patch("))
            && !code.contains("edits(")
            && !code.contains("edits_with_group(")
    };
    let mut unknown = files("src", "", &overwrites);
    unknown.retain(|file| !SINGLE_VALUES.contains(&file.as_str()));
    assert!(unknown.is_empty(), "call Form::edits in {unknown:?}, or list it if its form has one value");
}

/// Publishes a show with two prices and two questions.
async fn a_show(api: &Client) -> (Show, String) {
    let questions = ["Meal", "Size"].map(|label| json!({"label": label, "kind": "text", "per": "order"}));
    let mut show = Show::draft(api, json!({"description": "Two\nlines", "questions": questions})).await;
    let prices = json!([{"name": "Reduced", "price": 10}, {"name": "Child", "price": 5}]);
    let category = show.category(json!({"name": "Standing", "price": 20, "capacity": 9, "prices": prices})).await;
    show.publish().await;
    (show, category)
}

/// Saves a form, and confirms the preview of a move.
async fn save(form: &WholeForm, browser: &Browser, typed: (&str, &str)) {
    let mut page = form.send(browser, &[typed]).await;
    if page.html.contains("id=\"move-show\"") {
        let confirm = page.after("name=\"confirm\" value=\"");
        page = WholeForm::of(&page, "venue").send(browser, &[("confirm", &confirm)]).await;
    }
    page.is(303);
}

#[tokio::test(start_paused = true)]
async fn two_open_forms_keep_each_others_changes() {
    World::shared().await;
    let (operator, (seller, mut api)) = (Browser::operator().await, Browser::with_client().await);
    let (buyer, (show, category)) = (Browser::signed_up().await.0, a_show(&api).await);
    let (manage, user) = (format!("/sell/shows/{}", show.id), api.user_id().await);
    let rights = json!({"bankTransfers": true});
    Client::operator().await.put(&format!("/api/operator/users/{user}/organiser"), rights).await.is(200);
    let account = json!({"holder": "Players", "iban": "DE02120300000000202051"});
    api.put("/api/organisers/me/bank-account", account).await.is(200);
    api.put("/api/organisers/me", json!({"name": "Players"})).await.is(200);
    api.put(&show.path("/room"), json!({"mode": "account"})).await.is(200);
    let discount = json!({"name": "Press", "percent": 10, "codes": ["PRESS"]});
    let discount = api.post("/api/organisers/me/discounts", discount).await.is(201).id();
    let [name, limit] = ["name", "limit"].map(|field| format!("{field}{discount}"));
    let [standard, reduced] = ["", "Reduced"].map(|price| format!("price-{category}-{price}"));
    let (ticket, other) = (api.ticket("20.00").await, Client::new().await.user_id().await);
    let (mut asking, _) = a_show(&api).await;
    let order = buyer.hold_two(&format!("/shows/{}", asking.id)).await;
    let asked = asking.send("GET", "", json!(null)).await.body["questions"].clone();
    let [meal, size] = [0, 1].map(|at| format!("answer.{}", asked[at]["id"].as_str().unwrap()));
    let season = seasons::season_of(&seasons::games(&api, 2099, &[11]).await, json!(null)).await;

    let at = |page: &str| format!("{manage}/{page}");
    #[rustfmt::skip]
    let cases: [Case; _] = [
        ("sell_show_edit", &seller, at("edit"), [("startsAt", "2099-07-01T20:00"), ("refundRule", "None")]),
        ("change_move", &seller, at("move"), [("venue", "Old Vic"), ("startsAt", "2099-07-02T20:00")]),
        ("sell_category", &seller, at(&format!("categories/{category}/edit")), [("price", "25.00"), ("name", "Floor")]),
        ("sell_prices", &seller, at("prices"), [(&standard, "30.00"), (&reduced, "12.00")]),
        ("sell_questions", &seller, at("questions"), [("label0", "Dinner"), ("label1", "Shirt")]),
        ("sell_discount", &seller, at(&format!("discounts/{discount}")), [(&limit, "3"), (&name, "Critics")]),
        ("sell_season_form", &seller, format!("/sell{season}/edit"), [("total0", "70.00"), ("name", "Summer")]),
        ("sell_room", &seller, at("room"), [("accountsCreatedBefore", "2020-01-01T00:00"), ("mode", "account")]),
        ("sell_bank_account", &seller, "/sell/bank-account".into(), [("iban", "DE02 5001 0517 0137 0750 30"), ("note", "Town Bank")]),
        ("sell_profile", &seller, "/sell/profile".into(), [("taxNumber", "DE123"), ("legalName", "Players Ltd")]),
        ("ticket_form", &seller, format!("/tickets/{ticket}/edit"), [("price", "21.00"), ("row", "7")]),
        ("listing", &seller, format!("/tickets/{ticket}/listing"), [("note", "Aisle"), ("faceValue", "25.00")]),
        ("order_answers", &buyer, format!("{order}/answers"), [(&meal, "Fish"), (&size, "M")]),
        ("operator_branding", &operator, "/operator/branding".into(), [("colour", "#8a1c3c"), ("name", "Vic")]),
        ("operator_settings", &operator, "/operator/settings".into(), [("termsUrl", "https://a.example/t"), ("privacyUrl", "https://a.example/p")]),
        ("operator_payment_methods", &operator, "/operator/payment-methods".into(), [("method", "paypal"), ("daysAheadMax", "90")]),
        ("operator_payouts", &operator, "/operator/payouts".into(), [("feePercent", "7"), ("delayDays", "3")]),
        ("operator_user", &operator, format!("/operator/users/{other}"), [("operator-read", "on"), ("seller", "on")]),
        ("sell_show_stock", &seller, format!("/sell/shows/{}/stock", asking.id), [("capacity", "8"), ("kind0", "")]),
    ];
    let known = BTreeSet::from_iter(cases.iter().map(|(template, ..)| format!("{template}.html")));
    assert_eq!(files("templates", "", &|html| html.contains("parts::edits(")), known, "each form needs a case");
    for (template, browser, page, typed) in cases {
        let field = typed[0].0;
        let forms = [browser.open(&page, field).await, browser.open(&page, field).await];
        for (form, typed) in forms.iter().zip(typed) {
            save(form, browser, typed).await;
        }
        let saved = browser.open(&page, field).await;
        assert_eq!(typed.map(|(name, _)| (name, saved.value(name))), typed, "{template}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_field_that_both_have_edited_comes_back_with_both_values() {
    let (seller, api) = Browser::with_client().await;
    let (mut show, _) = a_show(&api).await;
    let page = format!("/sell/shows/{}/edit", show.id);
    let old = seller.open(&page, "name").await;
    show.send("PATCH", "", json!({"name": "Theirs", "refundRule": "None", "refundsEndAt": "2099-06-26T02:10:00Z"}))
        .await
        .is(200);
    let typed = [("name", "Mine"), ("description", "New"), ("refundsUntil", "0")];
    let back = old.send(&seller, &typed).await.is(409).has("id=\"name-error\">Changed meanwhile to “Theirs”");
    let again = WholeForm::of(&back.has("Changed meanwhile to “Until a day before”"), "name");
    assert_eq!(["name", "description", "refundRule"].map(|field| again.value(field)), ["Mine", "New", "None"]);
    assert_eq!(show.send("GET", "", json!(null)).await.body["description"], "Two\nlines");
    again.send(&seller, &[]).await.is(303);
    let saved = show.send("GET", "", json!(null)).await.body;
    assert_eq!(["name", "description", "refundRule"].map(|field| &saved[field]), ["Mine", "New", "None"]);
}

#[tokio::test(start_paused = true)]
async fn a_row_keeps_its_element_when_others_come_and_go() {
    let (seller, api) = Browser::with_client().await;
    let (mut show, category) = a_show(&api).await;
    let manage = format!("/sell/shows/{}", show.id);
    let prices = seller.open(&format!("{manage}/categories/{category}/edit"), "name").await;
    let theirs = json!({"prices": [{"name": "Child"}, {"name": "Member", "price": 15}]});
    show.send("PUT", &format!("/categories/{category}"), theirs).await.is(200);
    prices.send(&seller, &[("price1", "6"), ("priceName2", "Carer"), ("price2", "0")]).await.is(303);
    let questions = seller.open(&format!("{manage}/questions"), "label0").await;
    questions.send(&seller, &[("remove0", "yes"), ("label2", "Town")]).await.is(303);
    questions.send(&seller, &[("label1", "Shirt"), ("label2", "Rules"), ("kind2", "tick")]).await.is(303);

    let saved = show.send("GET", "", json!(null)).await.body;
    let prices = saved["categories"][0]["prices"].as_array().unwrap().iter().map(|it| json!([it["name"], it["price"]]));
    assert_eq!(json!(Vec::from_iter(prices)), json!([["Child", 6], ["Carer", 0], ["Member", 15]]));
    assert_eq!(holdfast_testkit::shows::each(&saved["questions"], "label"), ["Shirt", "Rules", "Town"]);
}

#[tokio::test(start_paused = true)]
async fn forms_that_are_sent_at_once_lose_no_change() {
    let (seller, api) = Browser::with_client().await;
    let (mut show, _) = a_show(&api).await;
    let form = seller.open(&format!("/sell/shows/{}/edit", show.id), "name").await;
    let typed = [[("description", "New")], [("refundRule", "None")]];
    let (first, second) = tokio::join!(form.send(&seller, &typed[0]), form.send(&seller, &typed[1]));
    for page in [first, second].into_iter().filter(|page| page.status != 303) {
        WholeForm::of(&page.is(412).has("at the same moment"), "name").send(&seller, &[]).await.is(303);
    }
    let saved = show.send("GET", "", json!(null)).await.body;
    assert_eq!([&saved["description"], &saved["refundRule"]], ["New", "None"]);
}

#[tokio::test(start_paused = true)]
async fn a_discounts_number_does_not_get_another_unit() {
    let (seller, mut api) = Browser::with_client().await;
    let (show, _) = a_show(&api).await;
    let path = "/api/organisers/me/discounts";
    let id = api.post(path, json!({"name": "Press", "percent": 5, "codes": ["PRESS"]})).await.is(201).id();
    let [off, unit] = ["off", "unit"].map(|field| format!("{field}{id}"));
    let form = seller.open(&format!("/sell/shows/{}/discounts/{id}", show.id), &off).await;
    form.send(&seller, &[(&unit, "amount")]).await.is(303);
    let back = WholeForm::of(&form.send(&seller, &[(&off, "15")]).await.is(409), &off);
    assert_eq!([back.value(&off), back.value(&unit)], ["15", "percent"]);
}

#[tokio::test(start_paused = true)]
async fn a_bank_account_and_a_room_keep_changes_of_the_same_moment() {
    let (seller, mut api) = Browser::with_client().await;
    let rights = format!("/api/operator/users/{}/organiser", api.user_id().await);
    Client::operator().await.put(&rights, json!({"bankTransfers": true})).await.is(200);
    let path = "/api/organisers/me/bank-account";
    api.put(path, json!({"holder": "Players", "iban": "DE02120300000000202051"})).await.is(200);
    let form = seller.open("/sell/bank-account", "note").await;
    let typed = [[("holder", "Players Ltd")], [("note", "Town Bank")]];
    tokio::join!(form.send(&seller, &typed[0]), form.send(&seller, &typed[1]));
    let saved = api.get(path).await.body;
    assert_eq!([&saved["holder"], &saved["note"]], ["Players Ltd", "Town Bank"]);

    let (mut show, _) = a_show(&api).await;
    show.send("PUT", "/room", json!({"mode": "account"})).await.is(200);
    let form = seller.open(&format!("/sell/shows/{}/room", show.id), "mode").await;
    let typed = [[("mode", "anonymous")], [("accountsCreatedBefore", "2020-01-01T00:00")]];
    tokio::join!(form.send(&seller, &typed[0]), form.send(&seller, &typed[1]));
    assert_eq!(api.get(&show.path("/room")).await.body["mode"], "anonymous");
    api.delete(&show.path("/room")).await.is(204);
    form.send(&seller, &typed[0]).await.is(409).has("was closed");
}

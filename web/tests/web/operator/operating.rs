//! The operator's overview, search and branding.

use std::io::Cursor;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Provider, Roles};
use holdfast_ledger::id::PaymentId;
use holdfast_ledger::query;
use holdfast_testkit::client::{Client, PASSWORD, a_ticket_and_a_buyer, new_email};
use holdfast_testkit::shows::{Show, each, rejected};
use holdfast_testkit::world::World;
use serde_json::json;

use crate::browser::Browser;

/// Returns an operator of this cluster, as a client of the API and in a browser.
async fn operator_of(world: &World) -> (Client, Browser) {
    let (mut client, browser, email) = (Client::anonymous(&world.url), Browser::at(&world.url), new_email());
    let credentials = json!({"email": email, "password": PASSWORD});
    let user = client.post("/api/users/signup", credentials.clone()).await.is(201).id().parse().unwrap();
    world.as_system(Command::SetRoles { user, roles: Roles { operator_admin: true, ..Roles::default() } }).await;
    client.post("/api/users/signin", credentials).await.is(200);
    browser.submit("/auth/signin", "/auth/signin", &[("email", &email), ("password", PASSWORD)]).await.is(303);
    (client, browser)
}

/// Returns the contrast of two colours by WCAG 2.2.
fn contrast(one: &str, other: &str) -> f64 {
    let luminance = |colour: &str| {
        let channel = |at: usize| f64::from(u8::from_str_radix(&colour[at..at + 2], 16).unwrap()) / 255.0;
        let linear = |value: f64| if value <= 0.04045 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) };
        0.2126 * linear(channel(1)) + 0.7152 * linear(channel(3)) + 0.0722 * linear(channel(5)) + 0.05
    };
    (luminance(one) / luminance(other)).max(luminance(other) / luminance(one))
}

#[tokio::test(start_paused = true)]
async fn any_colour_of_the_shop_is_legible_in_both_modes() {
    let world = World::fresh().await;
    let (mut operator, _) = operator_of(&world).await;
    for colour in ["#ffff00", "#000", "FFFFFF", "#808080", "#0000ff", " #8A1C3C "] {
        let accent =
            operator.put("/api/operator/branding", json!({ "colour": colour })).await.is(200).body["accent"].clone();
        let (light, dark) = (accent["light"].as_str().unwrap(), accent["dark"].as_str().unwrap());
        assert!(contrast(light, "#f2f0ea") >= 4.5 && contrast(dark, "#262a26") >= 4.5, "{colour}: {accent}");
    }
    let shown = Client::anonymous(&world.url).get("/api/branding").await.is(200).body;
    assert_eq!(
        (&shown["name"], &shown["accent"]["light"]),
        (&json!("Holdfast"), &json!("#8a1c3c")),
        "it needs no change"
    );
    for colour in ["red", "#12345", "#fff;}", "#ééé"] {
        rejected(
            &operator.put("/api/operator/branding", json!({ "colour": colour })).await,
            400,
            "invalid",
            Some("colour"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_shop_gets_a_name_a_colour_and_a_logo_on_every_page() {
    let world = World::fresh().await;
    let ((_, operator), visitor) = (operator_of(&world).await, Browser::at(&world.url));
    let (page, save) = ("/operator/branding", "/operator/branding/save");
    let mut png = Cursor::new(Vec::new());
    image::RgbImage::new(900, 300).write_to(&mut png, image::ImageFormat::Png).unwrap();
    operator.upload_to(page, save, b"<svg/>").await.is(400).has("JPEG, PNG or WebP file</p>");
    operator.upload_to(page, save, png.get_ref()).await.is(303);
    operator.submit(page, save, &[("name", "Ann's"), ("colour", "yellow")]).await.is(400).has("id=\"colour-error\"");
    operator.submit(page, save, &[("name", "<Playhouse>"), ("colour", "#ff0")]).await.is(303);
    let form = operator.get(page).await.is(200).has("id=\"corrected\"").has("width=\"288\" height=\"96\"");
    let logo = format!("/api/branding/logo{}", form.after("src=\"/api/branding/logo"));

    let front = visitor.get("/").await.is(200).has("&#60;Playhouse&#62;</title>").has(&logo);
    visitor.get(&format!("/brand/{}", front.after("href=\"/brand/"))).await.is(200).has("--accent:#ffff00");
    assert_eq!(visitor.get(&logo).await.is(200).headers["cache-control"], "public, max-age=31536000, immutable");
    operator.submit(page, "/operator/branding/remove-logo", &[]).await.is(303);
    visitor.get("/").await.is(200).has_not(&logo);
    operator.get("/operator/audit").await.is(200).has("set_branding");
}

#[tokio::test(start_paused = true)]
async fn saved_settings_give_a_node_without_flags_its_card_form_and_links() {
    let world = World::fresh().await;
    let (mut api, operator) = operator_of(&world).await;
    let (page, save) = ("/operator/settings", "/operator/settings/save");
    let mut fields = [
        ("stripePublishableKey", "sk_test_1"),
        ("termsUrl", "https://tickets.example/terms"),
        ("corsOrigins", "https://b.example/, https://a.example"),
    ];
    operator.submit(page, save, &fields).await.is(400).has("id=\"stripePublishableKey-error\"").has("/terms\"");
    fields[0].1 = "pk_test_1";
    operator.submit(page, save, &fields).await.is(303);
    operator.get(page).await.is(200).has("value=\"https://a.example, https://b.example\"");

    let added = operator.at_another(&world.with(holdfast_testkit::world::settings()));
    let mut seller = Client::signed_up(&world.url).await;
    let ticket = seller.post("/api/tickets", json!({"title": "Gala", "price": 9})).await.is(201).id();
    let checkout = added.get(&format!("/orders/{}", api.order(&ticket).await)).await.is(200);
    checkout.has("data-card=\"pk_test_1\"").has_not("test-cards").has("href=\"https://tickets.example/terms\"");
}

#[tokio::test(start_paused = true)]
async fn the_overview_has_the_sales_of_today_and_one_search_finds_a_guest_and_a_show() {
    let world = World::fresh().await;
    let (mut api, operator) = operator_of(&world).await;
    let mut show = Show::draft(&Client::signed_up(&world.url).await, json!({"name": "Lovelace Lecture"})).await;
    show.category(json!({"name": "Standing", "price": 20, "capacity": 9})).await;
    show.publish().await;
    operator
        .get("/operator")
        .await
        .is(200)
        .has("All is well")
        .has("<dt>Tickets sold</dt><dd>0</dd>")
        .has_not("Lineage");
    operator.get("/operator/system").await.is(200).has("<dt>Lineage</dt>");

    let guest = Browser::at(&world.url);
    let order = guest.hold(&format!("/shows/{}", show.id), "best").await;
    let payment = [("email", "ada.lovelace@example.org"), ("token", "tok_visa")];
    guest.submit(&order, &format!("{order}/pay"), &payment).await.is(303);
    let id = order.trim_start_matches("/orders/");
    api.until(&format!("/api/operator/orders/{id}"), |order| order.body["status"] == "complete").await;
    let paid = api.get("/api/operator/orders?part=VELAC&status=complete").await.is(200).body;
    assert_eq!(each(&paid, "id"), [id]);
    let overview = operator.get("/operator").await.is(200);
    // A day that ends during the test takes its sales with it.
    let today = api.get("/api/operator/takings").await.is(200).body;
    assert!(today == json!([]) || overview.html.contains("<dt>Sales</dt><dd>$40.00</dd>"), "{}", overview.html);

    let found = operator
        .get("/operator/search?q=lovelace")
        .await
        .is(200)
        .has(&format!("href=\"/operator{order}?open=refund#refund\""));
    let found = found.has(">Guest</td>").has(&format!("href=\"/shows/{}\"", show.id));
    assert_eq!(found.html.matches(">ada.lovelace@example.org</a>").count(), 2, "the order names its buyer");
    operator.get("/operator/search?q=babbage").await.is(200).has("Nothing found");
}

#[tokio::test(start_paused = true)]
async fn only_a_locked_order_has_a_hold_and_events_are_shows() {
    let (operator, buyer) = (Browser::operator().await, Client::new().await);
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    show.category(json!({"name": "Floor", "price": 5, "capacity": 5})).await;
    show.publish().await;
    let order = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    let desk = format!("/operator/orders/{order}");
    operator.get(&desk).await.is(200).has("Held until");
    buyer.clone().pay(&order, "tok_visa").await.is(201);
    operator.get(&desk).await.is(200).has_not("Held until");
    operator.get("/operator/system").await.is(200).has("Changes announced").has_not("<dt>Events");
}

#[tokio::test(start_paused = true)]
async fn every_footer_links_to_the_legal_notice() {
    let world = World::fresh().await;
    let (_, operator) = operator_of(&world).await;
    let (page, save) = ("/operator/branding", "/operator/branding/save");
    operator.submit(page, save, &[("legalNoticeUrl", "javascript:alert(1)")]).await.is(400).has("legalNoticeUrl-error");
    operator.submit(page, save, &[("languages", "de"), ("legalNoticeUrl", "https://example.org/n")]).await.is(303);
    Browser::at(&world.url).get("/").await.has("<a href=\"https://example.org/n\">Impressum</a>");
}

#[tokio::test(start_paused = true)]
async fn the_ways_to_pay_reach_the_order() {
    let world = World::fresh().await;
    let (mut client, operator) = operator_of(&world).await;
    let (page, save) = ("/operator/payment-methods", "/operator/payment-methods/save");
    operator.submit(page, save, &[("daysAheadMax", "soon")]).await.is(400).has("daysAheadMax-error");
    operator.submit(page, save, &[("method", "paypal"), ("method", "ideal"), ("daysAheadMax", "")]).await.is(303);
    operator.get(page).await.has("value=\"ideal\" checked").has("Stripe keeps its fee");
    let order = Show::standing(&world.url, 20, 1).await.order(&client, json!({"quantity": 1})).await.is(201).id();
    let whole = client.get(&format!("/api/orders/{order}/whole")).await.is(200).body;
    assert_eq!(whole["paymentMethods"], json!(["card", "paypal", "ideal"]));
    let without_cards = client.put("/api/operator/payment-methods", json!({"methods": ["ideal"]})).await;
    rejected(&without_cards, 400, "invalid", Some("methods"));
}

#[tokio::test(start_paused = true)]
async fn the_overview_names_rejected_tokens_until_a_payment_succeeds() {
    let world = World::fresh().await;
    let (_, operator) = operator_of(&world).await;
    // The sandbox takes no step from now on, so the test records Stripe's results.
    world.as_system(Command::SetDeployment { provider: Some(Provider::StripeTest), relays_events: None }).await;
    let begin = async || {
        let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
        let order = buyer.order(&ticket).await;
        buyer.pay(&order, "ctoken_1").await.is(202).id().parse::<PaymentId>().unwrap()
    };
    for failure in ["resource_missing", "lost_card", "invalid_request_error", "resource_missing"] {
        operator.get("/operator").await.is(200).has("All is well");
        world.as_system(Command::RecordDeclined { payment: begin().await, failure: failure.into() }).await;
    }
    operator.get("/operator").await.is(200).has_not("All is well").has("has rejected the tokens of 3 payments");

    let payment = begin().await;
    let fence = world.node.read_now(|state| query::payment(state, payment)).unwrap().unwrap().fence;
    world.as_system(Command::RecordAuthorized { payment, fence }).await;
    operator.get("/operator").await.is(200).has("All is well");
}

#[tokio::test(start_paused = true)]
async fn the_only_administrator_reads_why_they_stay() {
    let world = World::fresh().await;
    let (mut api, operator) = operator_of(&world).await;
    let id = api.user_id().await;
    let page = format!("/operator/users/{id}");
    operator.submit(&page, &format!("{page}/ban"), &[]).await.is(409).has("last administrator");
    let demoted = api.put(&format!("/api{page}/roles"), json!({"roles": ["seller"]})).await;
    rejected(&demoted, 409, "last_administrator", None);
    let erased = api.send("DELETE", "/api/users/me", Some(json!({ "password": PASSWORD }))).await;
    rejected(&erased, 409, "last_administrator", None);
}

#[tokio::test(start_paused = true)]
async fn the_audit_log_shows_roles_approvals_and_amounts() {
    let world = World::fresh().await;
    let (mut api, operator) = operator_of(&world).await;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
    let order = buyer.order(&ticket).await;
    holdfast_testkit::refunds::capture(&mut buyer, &order).await;
    for amount in [1.25, 2.5] {
        api.post(&format!("/api/operator/orders/{order}/refund"), json!({ "amount": amount })).await.is(202);
    }
    let user = format!("/api/operator/users/{}", buyer.user_id().await);
    for rights in [json!({"approved": true, "showsMax": 7}), json!({"approved": false, "showsMax": null})] {
        api.put(&format!("{user}/organiser"), rights).await.is(200);
    }
    api.put(&format!("{user}/roles"), json!({"roles": []})).await.is(200);
    let mut log = operator.get("/operator/audit").await.is(200);
    for value in ["$1.25", "$2.50", "Approved, limit of events: 7", "Not approved", "Buyer"] {
        log = log.has(&format!(": <strong>{value}</strong>"));
    }
}

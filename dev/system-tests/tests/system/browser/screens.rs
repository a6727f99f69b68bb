//! Pictures of every page: `make screens` writes them to `screens/` in the target directory, and some of them to
//! `docs/screens/`.

use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_cli::client::{Account, ApiRequest};
use holdfast_cli::testbed::showcase::PRODUCTIONS;
use holdfast_cli::testbed::shows::STANDING;
use serde_json::json;

use super::taps::SCREENS;
use super::{OPERATOR, Storefront, pay, sign_in};
use crate::room::set_sale_start;
use crate::support::browser::{Browser, DARK, DESK, Device};

/// The pictures in the repository.
const IN_DOCS: [&str; 14] = [
    "counter-light",
    "embed-light",
    "gate-in-phone",
    "gate-used-phone",
    "home-light",
    "operator-light",
    "order-bought-phone",
    "order-pay-light",
    "prices-light",
    "production-light",
    "room-draw-light",
    "seat-map-light",
    "show-light",
    "ticket-line-dark",
];

/// Returns the directory of a picture.
fn directory(picture: &str) -> PathBuf {
    if IN_DOCS.contains(&picture) {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/screens")
    } else {
        Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("screens")
    }
}

pub(super) async fn take(browser: &Browser, name: &str, shape: &str) {
    // A ticket's code may still be loading.
    for _ in 0..50 {
        if browser.run("return [...document.images].every((image) => image.complete)").await == true {
            break;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    let (name, picture) = (format!("{name}-{shape}"), browser.picture().await.expect("a picture"));
    let directory = directory(&name);
    std::fs::create_dir_all(&directory).expect("a directory");
    std::fs::write(directory.join(name + ".png"), picture).expect("written");
}

/// Puts a seat of one evening on sale. Returns the ticket's id.
async fn seat(shop: &Storefront, by: &Account, (section, row, seat): (&str, &str, &str), price: &str) -> String {
    let body = json!({
        "title": format!("{section}, row {row}, seat {seat}"), "price": price, "eventName": "The Winter’s Tale",
        "venue": "City Hall", "section": section, "row": row, "seat": seat, "startsAt": "2031-03-07T19:30:00Z",
    });
    let created = shop.ask(ApiRequest::post("/api/tickets", body).by(by), 201).await;
    created["id"].as_str().expect("an id").to_string()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes pictures; run by make screens"]
async fn take_pictures_of_every_page() {
    for (shape, device) in [("light", DESK), ("dark", DARK), ("phone", SCREENS[0])] {
        take_shows(device, shape).await;
        let shop = Storefront::open(1).await;
        for number in ["1", "2", "3", "4"] {
            seat(&shop, &shop.seller, ("Stalls", "C", number), "45.00").await;
        }
        take_buyers(&shop, device, shape).await;
        take_sellers(&shop, device, shape).await;
        take_operators(&shop, device, shape).await;
        take_the_ends(&shop, device, shape).await;
        take_without_a_quorum(device, shape).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes pictures; run by make screens"]
async fn take_pictures_of_transfers_and_resales() {
    for (shape, device) in [("dark", DARK), ("phone", SCREENS[0])] {
        let shop = Storefront::open(1).await;
        let (holder, friend) = (shop.visitor(device).await, shop.visitor(device).await);
        super::transfers::tour(&shop, &holder, &friend, async |browser, name| take(browser, name, shape).await).await;
        holder.close().await;
        friend.close().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes pictures; run by make screens"]
async fn take_pictures_of_listings() {
    for (shape, device) in [("light", DESK), ("phone", SCREENS[0])] {
        let shop = Storefront::open(1).await;
        let (browser, email) = shop.buyer(device).await;
        super::listings::tour(&shop, &browser, &email, async |browser, name| take(browser, name, shape).await).await;
        browser.close().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes pictures; run by make screens"]
async fn take_pictures_of_an_organisers_site() {
    let shop = Storefront::open(1).await;
    let (play, office) = (shop.sample(PRODUCTIONS[0]).await, shop.visitor(DESK).await);
    let snippets = super::embed::snippets(&office, &play).await;
    take(&office, "snippets", "light").await;
    office.close().await;
    let site = super::embed::own_site(&shop, &snippets[0]).await;
    for (shape, device) in [("light", Device { width: 800, height: 400, ..DESK }), ("phone", SCREENS[0])] {
        let browser = shop.driver.open(&site, device).await;
        browser.go("/").await;
        browser.css(".holdfast-price").await;
        take(&browser, "embed", shape).await;
        browser.close().await;
    }
}

/// Takes the shop with the sample shows, from its front page to a paid order, and their organiser's pages.
async fn take_shows(device: Device, shape: &str) {
    let shop = Storefront::open(1).await;
    let mut shows = Vec::new();
    for production in PRODUCTIONS {
        shows.push(shop.sample(production).await);
    }
    let (play, game, concert) = (&shows[0], &shows[1], &shows[2]);
    let browser = shop.visitor(device).await;
    for (name, path) in [
        ("home", "/"),
        ("home-filtered", "/?city=London"),
        ("show-standing", concert),
        ("show-stadium", game),
        ("seat-map", &format!("{game}/seats?section=201")),
        ("show-open", &shop.adjacent_seats().await),
        ("show", play),
    ] {
        browser.go(path).await;
        take(&browser, name, shape).await;
    }
    super::taps::choose(&browser, 2).await;
    take(&browser, "order-pay", shape).await;
    browser.fill("Email", "guest@shop.example").await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("The tickets are yours").await;
    take(&browser, "order-bought", shape).await;
    sign_in(&browser, "seller@shop.example").await;
    for (name, page) in
        [("organiser", ""), ("production", "/dates"), ("show-form", "/edit"), ("category-form", "/categories/new")]
    {
        browser.go(&format!("/sell{play}{page}")).await;
        take(&browser, name, shape).await;
    }
    let (prices, kept) = (format!("/sell{play}/prices"), format!("/sell{play}/kept"));
    for (name, path) in [("new-show", "/sell/shows/new"), ("prices", prices.as_str()), ("kept-back", kept.as_str())] {
        browser.go(path).await;
        take(&browser, name, shape).await;
    }
    browser.close().await;
}

async fn take_buyers(shop: &Storefront, device: Device, shape: &str) {
    let free = seat(shop, &shop.seller, ("Gallery", "A", "12"), "28.50").await;
    let held = seat(shop, &shop.seller, ("Box", "B", "3"), "96.00").await;
    let [bought, declined, raised] =
        ["5", "6", "7"].map(|number| seat(shop, &shop.seller, ("Stalls", "A", number), "64.00"));
    let (bought, declined, raised) = (bought.await, declined.await, raised.await);
    let faster = shop.account("faster@shop.example").await;
    shop.lock(&held, &faster).await;
    let stranger = shop.visitor(device).await;
    for (name, path) in [
        ("home-tickets", "/"),
        ("nothing-found", "/?q=nothing"),
        ("sign-in", "/auth/signin"),
        ("sign-up", "/auth/signup"),
        ("forgot", "/auth/forgot"),
        ("verify", "/verify"),
        ("not-found", "/no-such-page"),
        ("docs", "/api/docs"),
    ] {
        stranger.go(path).await;
        take(&stranger, name, shape).await;
    }
    stranger.close().await;
    let (browser, _) = shop.buyer(device).await;
    for (name, path) in [("orders-empty", "/orders"), ("account", "/account")] {
        browser.go(path).await;
        take(&browser, name, shape).await;
    }
    for (name, ticket) in [("ticket", &free), ("ticket-held", &held)] {
        browser.go(&format!("/tickets/{ticket}")).await;
        take(&browser, name, shape).await;
    }
    browser.css("#join-line").await.click().await.expect("a click");
    browser.wait_for("number 1").await;
    take(&browser, "ticket-line", shape).await;
    for (ticket, card, name, words) in [
        (&declined, "tok_chargeDeclined", "order-declined", "The payment was declined"),
        (&bought, "tok_visa", "order-bought-single", "The ticket is yours"),
    ] {
        browser.go(&format!("/tickets/{ticket}")).await;
        browser.css("#buy").await.click().await.expect("a click");
        browser.wait_for("Time left to pay").await;
        take(&browser, "order-pay-single", shape).await;
        pay(&browser, card).await;
        browser.wait_for(words).await;
        take(&browser, name, shape).await;
    }
    browser.press("Show the ticket").await;
    browser.wait_for("All my tickets").await;
    take(&browser, "pass", shape).await;
    browser.go("/my/tickets").await;
    take(&browser, "my-tickets", shape).await;
    browser.go("/orders").await;
    take(&browser, "orders", shape).await;
    browser.go(&format!("/tickets/{raised}")).await;
    browser.run("document.querySelector('input[name=price]').value = '60.00'").await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("The price has changed").await;
    take(&browser, "price-changed", shape).await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes the pictures; run by make screens"]
async fn take_pictures_of_the_door() {
    use super::gates::enter;
    let shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_tonight(4).await;
    let gates = [shop.gate(&show, "Door 1").await, shop.gate(&show, "Door 2").await];
    let browser = shop.signed_in(DESK, "seller@shop.example").await;
    let phone = super::taps::SCREENS[0];
    for (ticket, (shape, device)) in tickets.iter().zip([("light", DESK), ("dark", DARK), ("phone", phone)]) {
        browser.pretend(device).await;
        browser.go(&gates[0]).await;
        browser.wait_for("Works offline too").await;
        enter(&browser, &ticket["code"], "Come in").await;
        take(&browser, "gate-in", shape).await;
        enter(&browser, &ticket["code"], "Already in").await;
        take(&browser, "gate-used", shape).await;
        let mut scan = json!({ "scanId": shape, "scannedAt": "2025-02-14T19:52:00Z" });
        (scan["ticketId"], scan["orderId"]) = (ticket["ticketId"].clone(), ticket["orderId"].clone());
        let upload = ApiRequest::post(format!("/api/shows/{show}/scans/offline"), json!({ "scans": [scan] }));
        shop.ask(upload.by(&shop.seller), 200).await;
        for (name, path) in [
            ("gate", format!("{}?q=anna.schmidt@shop.example", gates[1])),
            ("gates", format!("/sell/shows/{show}/gates")),
            ("guest-list", format!("/sell/shows/{show}/guests")),
        ] {
            browser.go(&path).await;
            take(&browser, name, shape).await;
        }
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes pictures; run by make screens"]
async fn take_pictures_of_the_box_office() {
    let shop = Storefront::open(1).await;
    let page = shop.theatre("The Winter’s Tale", "2091-04-10T19:30").await;
    let sale = json!({ "quantity": 2, "method": "cash", "name": "Ada Lovelace", "email": "ada@shop.example" });
    let order = shop.ask(ApiRequest::post(format!("/api{page}/issue"), sale).by(&shop.seller), 201).await;
    let order = order["id"].as_str().expect("an id");
    let browser = shop.signed_in(DESK, "seller@shop.example").await;
    for (shape, device) in [("light", DESK), ("phone", SCREENS[0])] {
        browser.pretend(device).await;
        for (name, path) in [
            ("counter", format!("box-office?issued={order}")),
            ("counter-seats", "box-office?section=Stalls".into()),
            ("counter-totals", "box-office/totals".into()),
            ("show-orders", "orders".into()),
            ("show-order", format!("orders/{order}")),
        ] {
            browser.go(&format!("/sell{page}/{path}")).await;
            take(&browser, name, shape).await;
        }
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes pictures; run by make screens"]
async fn take_pictures_of_the_waiting_room() {
    let shop = Storefront::open(1).await;
    let id = STANDING.publish(&shop.client, &shop.seller).await.expect("a show");
    let show = format!("/api/shows/{id}");
    set_sale_start(&shop.cluster.urls()[0], &shop.seller, &show, 1).await;
    shop.ask(ApiRequest::put(format!("{show}/room"), json!({ "mode": "anonymous" })).by(&shop.seller), 200).await;
    let browser = shop.visitor(DESK).await;
    browser.go(&format!("/shows/{id}")).await;
    browser.click("#join").await;
    browser.wait_for("You are in the draw").await;
    take(&browser, "room-draw", "light").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes pictures; run by make screens"]
async fn take_pictures_of_changes() {
    let shop = Storefront::open(1).await;
    let (browser, email) = shop.buyer(DESK).await;
    let (buyer, organiser) = (shop.account(&email).await, shop.signed_in(DESK, "seller@shop.example").await);
    for (day, (shape, device)) in (10..).zip([("light", DESK), ("dark", DARK), ("phone", SCREENS[0])]) {
        let page = shop.theatre("The Winter’s Tale", &format!("2091-04-{day}T19:30")).await;
        let order =
            shop.ask(ApiRequest::post(format!("/api{page}/orders"), json!({ "quantity": 2 })).by(&buyer), 201).await;
        let payment = json!({ "orderId": order["id"], "token": "tok_visa" });
        shop.ask(ApiRequest::post("/api/payments", payment).by(&buyer), 201).await;
        let order = format!("/orders/{}", order["id"].as_str().expect("an id"));
        browser.pretend(device).await;
        organiser.pretend(device).await;
        for form in ["message", "cancel", "move"] {
            organiser.go(&format!("/sell{page}/{form}")).await;
            take(&organiser, &format!("change-{form}"), shape).await;
        }
        organiser.fill("Venue", "Young Vic, London").await;
        organiser.fill("Your message", "The roof is being repaired.").await;
        organiser.click("#review-move").await;
        organiser.wait_for("Move it to").await;
        take(&organiser, "change-move-preview", shape).await;
        organiser.click("#move-show").await;
        organiser.wait_for("Changes and messages").await;
        browser.go(&order).await;
        take(&browser, "order-moved", shape).await;
        shop.ask(ApiRequest::post(format!("/api{page}/cancel"), json!({})).by(&shop.seller), 202).await;
        organiser.reload().await;
        organiser.wait_for("Refunded (1)").await;
        take(&organiser, "change-progress", shape).await;
        browser.go(&order).await;
        take(&browser, "order-show-cancelled", shape).await;
    }
    browser.close().await;
    organiser.close().await;
}

async fn take_sellers(shop: &Storefront, device: Device, shape: &str) {
    let (browser, email) = shop.buyer(device).await;
    for (name, path) in [
        ("listings-empty", "/sell"),
        ("sell", "/tickets/new"),
        ("import", "/sell/import"),
        ("sales-empty", "/sell/sales"),
    ] {
        browser.go(path).await;
        take(&browser, name, shape).await;
    }
    browser.go("/sell/import").await;
    browser.css("[name=delivery][value=code]").await.click().await.expect("a click");
    let lines = "title,price,currency\nFront row,48.00,EUR\n,30.00,EUR\nBalcony,free,EUR\n";
    browser.css("#csv").await.send_keys(lines).await.expect("typed");
    browser.press("Preview").await;
    browser.wait_for("1 of 3 lines can go on sale").await;
    take(&browser, "import-preview", shape).await;
    let (seller, buyer) = (shop.account(&email).await, shop.account("faster@shop.example").await);
    seat(shop, &seller, ("Balcony", "A", "1"), "22.00").await;
    let held = seat(shop, &seller, ("Balcony", "A", "2"), "22.00").await;
    shop.lock(&held, &buyer).await;
    browser.go("/sell").await;
    take(&browser, "listings", shape).await;
    let own = seat(shop, &seller, ("Balcony", "A", "3"), "22.00").await;
    for (name, path) in [("ticket-own", format!("/tickets/{own}")), ("ticket-edit", format!("/tickets/{own}/edit"))] {
        browser.go(&path).await;
        take(&browser, name, shape).await;
    }
    browser.close().await;
}

/// Takes the ends of a sale: a lock that expired, a ticket that is sold, and its seller's sales.
async fn take_the_ends(shop: &Storefront, device: Device, shape: &str) {
    let (seller_sees, seller) = shop.buyer(device).await;
    let seller = shop.account(&seller).await;
    let [sold, late] = ["8", "9"].map(|number| seat(shop, &seller, ("Stalls", "B", number), "52.00"));
    let (sold, late) = (sold.await, late.await);
    let (browser, _) = shop.buyer(device).await;
    browser.go(&format!("/tickets/{sold}")).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("The ticket is yours").await;
    shop.rule(json!({ "lock_ttl_ms": 2_000 })).await;
    browser.go(&format!("/tickets/{late}")).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Order expired").await;
    take(&browser, "order-expired", shape).await;
    browser.close().await;
    for (name, path) in [("ticket-sold", format!("/tickets/{sold}")), ("sales", "/sell/sales".into())] {
        seller_sees.go(&path).await;
        take(&seller_sees, name, shape).await;
    }
    seller_sees.close().await;
}

/// Takes pages while two of three nodes are down, so that nothing can be decided.
async fn take_without_a_quorum(device: Device, shape: &str) {
    let mut shop = Storefront::open(3).await;
    let ticket = seat(&shop, &shop.seller, ("Stalls", "A", "5"), "64.00").await;
    let (browser, email) = shop.buyer(device).await;
    shop.make_operator(&shop.account(&email).await).await;
    sign_in(&browser, &email).await;
    browser.go("/operator").await;
    take(&browser, "operator-three-nodes", shape).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    shop.cluster.kill(1);
    shop.cluster.kill(2);
    browser.css("#buy").await.click().await.expect("a click");
    // Whether the leader had the request already is chance.
    let told =
        |output: &str| output.contains("Sales pause for a moment") || output.contains("We lost sight of your request");
    browser.wait_until("no quorum", told).await;
    take(&browser, "no-quorum", shape).await;
    browser.go("/operator").await;
    take(&browser, "operator-no-quorum", shape).await;
    browser.close().await;
}

async fn take_operators(shop: &Storefront, device: Device, shape: &str) {
    let (browser, email) = shop.buyer(device).await;
    shop.make_operator(&shop.account(&email).await).await;
    sign_in(&browser, &email).await;
    for path in OPERATOR {
        browser.go(path).await;
        take(&browser, path.trim_start_matches('/').replace('/', "-").as_str(), shape).await;
    }
    for (list, name) in [("/operator/locks", "operator-order"), ("/operator/users", "operator-user")] {
        browser.go(list).await;
        browser.css("td a").await.click().await.expect("a click");
        browser.wait_for_path(|path| path.starts_with(&list.replace("locks", "orders")) && path != list, name).await;
        take(&browser, name, shape).await;
    }
    browser.close().await;
}

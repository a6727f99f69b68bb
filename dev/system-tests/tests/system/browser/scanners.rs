//! A gate with a handheld scanner, and what it knows after it has lost its network.

use holdfast_cli::client::{Account, ApiRequest};
use holdfast_events::order_number::order_number;
use serde_json::{Value, json};

use super::Storefront;
use super::gates::{FAN, READY, enter};
use super::taps::SCREENS;
use crate::support::browser::Browser;

const SEARCH: &str = "Name, email or order number";

/// Types a text and Enter into whatever has the focus. The keys' own times are `gap_s` seconds apart.
async fn type_line(browser: &Browser, text: &str, gap_s: f64) {
    let now_s = std::time::UNIX_EPOCH.elapsed().expect("a clock").as_secs_f64();
    for (at, letter) in text.chars().chain(['\r']).enumerate() {
        let (key, code) = if letter == '\r' { ("Enter".into(), 13) } else { (letter.to_string(), 0) };
        let timestamp = now_s + gap_s * at as f64;
        let event = json!({ "type": "keyDown", "key": key, "text": letter, "windowsVirtualKeyCode": code, "timestamp": timestamp });
        browser.tell("Input.dispatchKeyEvent", event).await;
    }
}

/// Scans a ticket as a handheld scanner does, and waits for a new result with this heading.
async fn scan(browser: &Browser, ticket: &Value, heading: &str) {
    browser.run("document.getElementById('gate-heading')?.replaceChildren()").await;
    type_line(browser, ticket["code"].as_str().expect("a code"), 0.001).await;
    let shown = "document.getElementById('gate-heading')?.textContent";
    browser.wait_for_script(&format!("return {shown}.startsWith({})", json!(heading))).await;
}

/// Presses a button of the result. A red one stays on the whole screen, and any other is shrunk first, so that its
/// button does not move under the click.
async fn press_action(browser: &Browser, then: &str) {
    browser.run("document.querySelector('.gate-result:not(.bad)')?.classList.remove('full')").await;
    browser.click("[data-action]").await;
    browser.wait_for(then).await;
}

async fn set_network(browser: &Browser, is_online: bool) {
    let conditions = json!({ "offline": !is_online, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1 });
    browser.tell("Network.enable", json!({})).await;
    browser.tell("Network.emulateNetworkConditions", conditions).await;
    browser.wait_until("the status", |page| page.contains("No network") != is_online).await;
}

impl Storefront {
    /// Opens a browser at a new gate, which has loaded its list.
    async fn at_gate(&self, show: &str) -> Browser {
        let browser = self.visitor(SCREENS[0]).await;
        browser.go(&self.gate(show, "North").await).await;
        browser.wait_for(READY).await;
        browser
    }

    /// Lets the seller admit a ticket.
    async fn admit_elsewhere(&self, show: &str, ticket: &Value) {
        let scan = json!({ "code": ticket["code"], "scanId": "elsewhere", "anyDay": true });
        let result = self.ask(ApiRequest::post(format!("/api/shows/{show}/scans"), scan).by(&self.seller), 200).await;
        assert_eq!(result["admitted"], true, "{result}");
    }

    async fn refund_ticket(&self, show: &str, ticket: &Value) {
        let path = format!("/api/shows/{show}/orders/{}/refund", ticket["orderId"].as_str().expect("an id"));
        let refund = ApiRequest::post(path, json!({ "ticketIds": [ticket["ticketId"]] })).by(&self.seller);
        let reply = self.client.send(refund).await.expect("a response");
        assert!((200..300).contains(&reply.status), "{}", reply.body);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scanner_works_after_every_button() {
    let shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_in(72, 2).await;
    let [valid, refunded] = [&tickets[0], &tickets[1]];
    shop.refund_ticket(&show, refunded).await;
    let gate = shop.at_gate(&show).await;
    let scan_refunded = async || {
        scan(&gate, refunded, "Refunded").await;
        gate.press("Next").await;
    };
    scan_refunded().await;

    scan(&gate, valid, "For another day").await;
    press_action(&gate, "Come in").await;
    scan_refunded().await;
    for button in ["Check", "Start the camera"] {
        gate.press(button).await;
        scan_refunded().await;
    }
    for (button, then) in [("Undo", "Undone"), ("Let in", "For another day")] {
        gate.fill(SEARCH, FAN).await;
        gate.press("Find").await;
        gate.press(button).await;
        gate.wait_until(then, |page| page.contains(then) && !page.contains("not uploaded")).await;
        scan_refunded().await;
    }
    scan(&gate, valid, "For another day").await;
    press_action(&gate, "Come in").await;
    press_action(&gate, "Undone").await;
    scan_refunded().await;
    gate.press("Find").await;
    gate.wait_for("Let in").await;
    scan_refunded().await;

    // In the search field, only its speed tells a scanner from a person.
    gate.click("#q").await;
    scan_refunded().await;
    assert_eq!(gate.run("return document.getElementById('q').value").await, FAN);
    gate.fill(SEARCH, "").await;
    gate.click("#q").await;
    type_line(&gate, &order_number(valid["orderId"].as_str().expect("an id")), 0.2).await;
    gate.wait_for("Let in").await;
    gate.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scanner_works_in_every_field_of_the_sellers_check() {
    let shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_tonight(1).await;
    shop.refund_ticket(&show, &tickets[0]).await;
    let browser = shop.signed_in(SCREENS[0], &shop.seller.email).await;
    for field in ["show", "gate"] {
        browser.go("/verify").await;
        browser.run(&format!("document.getElementById('{field}').focus()")).await;
        type_line(&browser, tickets[0]["code"].as_str().expect("a code"), 0.001).await;
        browser.wait_for("This ticket is not valid").await;
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gate_remembers_offline_what_it_was_told_online() {
    let shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_tonight(4).await;
    let gate = shop.at_gate(&show).await;
    // No newer list arrives, however long the test takes.
    gate.run("const send = fetch; window.fetch = (url, options) => url.includes('/door-list') ? new Promise(() => {}) : send(url, options)").await;
    shop.refund_ticket(&show, &tickets[0]).await;
    for ticket in &tickets[1..3] {
        shop.admit_elsewhere(&show, ticket).await;
    }
    let headings = ["Refunded", "Already in at", "Already in at", "Come in"];
    for (ticket, heading) in tickets.iter().zip(headings).take(2) {
        scan(&gate, ticket, heading).await;
    }
    set_network(&gate, false).await;
    for (ticket, heading) in tickets.iter().zip(headings).take(2) {
        scan(&gate, ticket, heading).await;
    }

    // It learns of the other admission from a search.
    set_network(&gate, true).await;
    gate.press("Next").await;
    gate.fill(SEARCH, FAN).await;
    gate.press("Find").await;
    gate.wait_for("Let in").await;
    assert_eq!(gate.run("return JSON.stringify(localStorage).includes('•••')").await, false, "it keeps no address");
    set_network(&gate, false).await;
    for (ticket, heading) in tickets.iter().zip(headings).skip(2) {
        scan(&gate, ticket, heading).await;
    }
    gate.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gate_names_add_ons_and_unpaid_tickets_offline_too() {
    let shop = Storefront::open(1).await;
    let (show, _) = shop.show_tonight(1).await;
    let buyer = shop.account("shirts@example.com").await;
    let post = async |rest: &str, body: Value, by: &Account, status: u16| {
        shop.ask(ApiRequest::post(format!("/api/shows/{show}/{rest}"), body).by(by), status).await
    };
    let mut ids = Vec::new();
    for (name, price, days) in [("Floor", 0, Value::Null), ("Shirt", 0, json!([])), ("Box", 20, Value::Null)] {
        let category = json!({ "name": name, "price": price, "capacity": 9, "days": days });
        ids.push(post("categories", category, &shop.seller, 201).await["id"].clone());
    }
    let parties = json!([{ "categoryId": ids[0], "quantity": 1 }, { "categoryId": ids[1], "quantity": 2 }]);
    let bought = post("orders", json!({ "parties": parties }), &buyer, 201).await;
    let issued =
        post("issue", json!({ "categoryId": ids[2], "quantity": 1, "method": "invoice" }), &shop.seller, 201).await;
    let mut tickets = Vec::new();
    for (base, order, by) in
        [("/api".to_string(), &bought, &buyer), (format!("/api/shows/{show}"), &issued, &shop.seller)]
    {
        let path = format!("{base}/orders/{}/tickets", order["id"].as_str().expect("an id"));
        let all = shop.ask(ApiRequest::get(path).by(by), 200).await;
        tickets.extend(all.as_array().expect("a list").iter().filter(|it| it["days"].is_null()).cloned());
    }
    post(&format!("orders/{}/unpaid", issued["id"].as_str().expect("an id")), json!({}), &shop.seller, 200).await;

    let gate = shop.at_gate(&show).await;
    // No newer list makes the gate forget the void code, however long the test takes.
    gate.run("const send = fetch; window.fetch = (url, options) => url.includes('/door-list') ? new Promise(() => {}) : send(url, options)").await;
    scan(&gate, &tickets[1], "Not paid").await;
    set_network(&gate, false).await;
    scan(&gate, &tickets[1], "Not paid").await;
    scan(&gate, &tickets[0], "Come in").await;
    gate.wait_for("Add-ons: 2 × Shirt").await;
    gate.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scan_that_is_undone_offline_leaves_no_admission_and_no_conflict() {
    let shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_tonight(2).await;
    let gate = shop.at_gate(&show).await;
    // The network fails after the ledger has got the first scan, and before its response.
    gate.run(
        "const send = fetch; let isCut = false; \
         window.repair = () => { window.fetch = send; }; \
         window.fetch = async (url, options) => { \
           const response = isCut || await send(url, options); \
           isCut ||= url.endsWith('/scans'); \
           if (isCut) throw new TypeError('Failed to fetch'); \
           return response; \
         }",
    )
    .await;
    for ticket in &tickets {
        enter(&gate, &ticket["code"], "Come in").await;
        press_action(&gate, "Undone").await;
    }
    shop.admit_elsewhere(&show, &tickets[1]).await;

    gate.run("repair()").await;
    gate.wait_until("the upload", |page| page.contains(READY) && !page.contains("not uploaded")).await;
    assert!(!gate.says("Not undone").await, "{}", gate.words().await);
    let door = shop.ask(ApiRequest::get(format!("/api/shows/{show}/door")).by(&shop.seller), 200).await;
    assert_eq!([&door["admitted"], &door["conflicts"]], [1, 0]);
    gate.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gate_says_that_its_link_was_replaced() {
    let shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_tonight(1).await;
    let gate = shop.at_gate(&show).await;
    let gates = shop.ask(ApiRequest::get(format!("/api/shows/{show}/gates")).by(&shop.seller), 200).await;
    let replace = format!("/api/shows/{show}/gates/{}/replace", gates[0]["id"].as_str().expect("an id"));
    shop.ask(ApiRequest::post(replace, json!({})).by(&shop.seller), 201).await;
    scan(&gate, &tickets[0], "This link was replaced").await;
    gate.reload().await;
    gate.wait_for("This link was replaced").await;
    gate.close().await;
}

//! What a visitor holds: "My tickets", the ticket on the phone with its files, the bar on the day, and the receipt.

use holdfast_ledger::command::Service;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, new_email};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::shows::{Show, segment};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::browser::Browser;

async fn notifications() -> Client {
    let (world, key) = (World::shared().await, ServiceKey::from_seed(Service::Notifications, &[42; 32]));
    world.as_system(key.register()).await;
    let token = format!("Bearer {}", key.token("holdfast", clock::now_s()));
    Client::anonymous(&world.url).with("authorization", token)
}

/// A paid order in the stalls of a new show.
struct Purchase {
    show: Show,
    order: String,
    /// As `GET /api/orders/:id/tickets` has them.
    tickets: Value,
}

impl Purchase {
    async fn of(buyer: &mut Client, quantity: u32, details: Value) -> Purchase {
        let mut show = Show::draft(&Client::new().await, details).await;
        let stalls = show.category(json!({"name": "Stalls", "price": 58})).await;
        let seats = json!({ "segments": [segment(&stalls, "Stalls", "C", quantity)] });
        assert!(show.send("POST", "/seats", seats).await.status < 300);
        show.publish().await;
        let order = show.order(buyer, json!({ "quantity": quantity })).await.is(201).id();
        buyer.pay(&order, "tok_visa").await.is(201);
        let tickets = buyer.get(&format!("/api/orders/{order}/tickets")).await.is(200).body;
        Purchase { show, order, tickets }
    }

    fn page(&self) -> String {
        format!("/my/tickets/{}", self.show.id)
    }

    fn ticket(&self, at: usize) -> &str {
        self.tickets[at]["ticketId"].as_str().unwrap()
    }
}

/// Returns the image of a ticket's code.
fn svg(ticket: &Value) -> String {
    let site = holdfast_testkit::world::settings().own_url;
    holdfast_printing::Code::of_ticket(&site, ticket["code"].as_str().unwrap()).unwrap().svg()
}

fn in_hours(hours: u64) -> String {
    holdfast_intake::moment::rfc3339((clock::now_s() + hours * 3_600) * 1_000).unwrap()
}

#[tokio::test(start_paused = true)]
async fn the_ticket_opens_with_its_code_and_every_address_leads_to_it() {
    let (browser, mut buyer) = Browser::with_client().await;
    let mut bought = Purchase::of(&mut buyer, 2, json!({"name": "שלום <b>"})).await;
    let (here, order) = (bought.page(), bought.order.clone());
    browser.get("/my/tickets").await.is(200).has(&format!("class=\"show-row\" href=\"{here}\"")).has("2 tickets");
    let page = browser.get(&here).await.is(200).has("1 of 2").has(&svg(&bought.tickets[1])).has_not("Used on");
    let page = page.has("<h2 dir=\"auto\">שלום &#60;b&#62;</h2>");
    let at = |part: &str| page.html.find(part).unwrap_or_else(|| panic!("no {part}"));
    assert!(at(&svg(&bought.tickets[0])) < at("class=\"place\"") && at("class=\"place\"") < at("tickets.pdf"));

    let (second, old) =
        (format!("/my/tickets/{}", bought.ticket(1)), format!("/orders/{order}/tickets/{}", bought.ticket(1)));
    browser.get(&old).await.is(200).has(&svg(&bought.tickets[1])).has_not(&svg(&bought.tickets[0]));
    assert_eq!(browser.get(&second).await.is(303).location, format!("{here}#ticket-2"));
    assert_eq!(browser.get(&format!("/my/tickets/{order}")).await.is(303).location, here);

    let pdf = browser.get(&format!("{here}/tickets.pdf")).await.is(200).has("/Count 2");
    assert!(pdf.html.starts_with("%PDF-") && pdf.headers["content-type"] == "application/pdf");
    let (stranger, _) = Browser::signed_up().await;
    for path in [here.clone(), second, format!("{here}/tickets.pdf"), format!("/my/tickets/{order}/calendar.ics")] {
        stranger.get(&path).await.is(404).has_not("class=\"qr\"");
        assert!(Browser::new().get(&path).await.is(303).location.starts_with("/auth/signin?next="));
    }

    let admit = format!("/api/tickets/{}/admit", bought.ticket(0));
    bought.show.organiser.post(&admit, json!({ "orderId": order })).await.is(201);
    assert_eq!(browser.get(&here).await.is(200).html.matches("Used on <time").count(), 1);
}

#[tokio::test(start_paused = true)]
async fn many_tickets_of_one_show_have_several_pages() {
    let (browser, mut buyer) = Browser::with_client().await;
    let mut show = Show::draft(&Client::new().await, json!({"ticketsPerBuyerMax": 30})).await;
    show.category(json!({"name": "Standing", "price": 20, "capacity": 21})).await;
    show.publish().await;
    for quantity in [10, 10, 1] {
        let order = show.order(&buyer, json!({ "quantity": quantity })).await.is(201).id();
        buyer.pay(&order, "tok_visa").await.is(201);
    }
    let here = format!("/my/tickets/{}", show.id);
    browser.get(&here).await.is(200).has("20 of 21").has(&format!("{here}?page=2#ticket-21")).has_not("21 of 21");
    browser.get(&format!("{here}?page=2")).await.is(200).has("21 of 21").has(&format!("{here}#ticket-20"));
}

#[tokio::test(start_paused = true)]
async fn every_page_leads_to_the_ticket_on_the_day_of_its_show_only() {
    let (browser, mut buyer) = Browser::with_client().await;
    let later = Purchase::of(&mut buyer, 1, json!({ "startsAt": in_hours(72) })).await;
    browser.get("/verify").await.is(200).has_not("class=\"today\"");
    let tonight = Purchase::of(&mut buyer, 2, json!({ "startsAt": in_hours(2) })).await;
    let bar = |bought: &Purchase| format!("class=\"today\" href=\"{}\"", bought.page());
    for page in ["/", "/orders", "/nowhere"] {
        browser.get(page).await.has(&bar(&tonight)).has("Show 2 tickets").has_not(&bar(&later));
    }
    // A copy of this page may be shown days later, so it has the later bar too.
    let list = browser.get("/my/tickets").await.is(200).has(&bar(&tonight)).has(&bar(&later));
    assert_eq!(list.html.matches(" hidden><span class=\"wrap\">").count(), 1);
}

#[tokio::test(start_paused = true)]
async fn the_page_of_a_guests_order_has_the_bars_of_all_their_orders() {
    let mut show = Show::draft(&Client::new().await, json!({ "startsAt": in_hours(2) })).await;
    show.category(json!({"name": "Floor", "price": 20, "capacity": 10})).await;
    show.publish().await;
    let (guest, here) = (Browser::new(), format!("/shows/{}", show.id));
    let today = format!("class=\"today\" href=\"/my/tickets/{}\"", show.id);
    let first = guest.hold(&here, "best").await;
    guest.get(&first).await.is(200).has_not(&today).has_not("You hold");
    guest.get("/").await.is(200).has("You hold");
    let payment = [("token", "tok_visa"), ("email", &new_email())];
    guest.submit(&first, &format!("{first}/pay"), &payment).await.is(303);
    guest.get(&first).await.is(200).has(&today).has("Show 2 tickets");
    let second = guest.hold(&here, "best").await;
    guest.get(&second).await.is(200).has(&today);
    guest.get(&first).await.is(200).has(&today).has("You hold");
}

#[tokio::test(start_paused = true)]
async fn pages_and_emails_have_the_code_of_the_holder_only() {
    let ((payer_pages, mut payer), (friend_pages, mut friend)) =
        (Browser::with_client().await, Browser::with_client().await);
    let bought = Purchase::of(&mut payer, 2, json!({})).await;
    let (service, ids) = (notifications().await, format!("{},{}", bought.ticket(0), bought.ticket(1)));
    let emailed = async |holder: &mut Client| {
        let path = format!("/api/services/users/{}/tickets?ids={ids}", holder.user_id().await);
        holder.get(&path).await.is(401);
        service.clone().get(&path).await.is(200).body.as_array().unwrap().clone()
    };
    let before = emailed(&mut payer).await;
    assert_eq!([&before[0]["code"], &before[1]["code"]], [&bought.tickets[0]["code"], &bought.tickets[1]["code"]]);
    assert!(emailed(&mut friend).await.is_empty());

    let transfer = payer.post("/api/transfers", json!({ "ticketIds": [bought.ticket(0)] })).await.is(201).body;
    friend.post("/api/transfers/accept", json!({ "token": transfer["token"] })).await.is(200);
    let (kept, received) = (emailed(&mut payer).await, emailed(&mut friend).await);
    assert_eq!(kept, before[1..]);
    assert!(received.len() == 1 && received[0]["code"] != before[0]["code"] && received[0]["price"].is_null());
    payer_pages.get(&bought.page()).await.is(200).has(&svg(&kept[0])).has_not(&svg(&before[0])).has_not("1 of 2");
    payer_pages.get(&format!("/orders/{}", bought.order)).await.is(200).has("1 of 2 tickets is still yours");
    friend_pages.get(&bought.page()).await.is(200).has(&svg(&received[0])).has("Sent to you");

    let (resale, path) = (json!({"price": 50}), format!("/api/tickets/{}/resale", bought.ticket(1)));
    let payment = payer.get(&format!("/api/orders/{}", bought.order)).await.body["paymentId"].clone();
    payer.until(&format!("/api/payments/{}", payment.as_str().unwrap()), |it| it.body["status"] == "captured").await;
    payer.post(&path, resale).await.is(201);
    assert!(emailed(&mut payer).await.is_empty());
    payer_pages.get(&bought.page()).await.is(200).has("Listed for resale").has_not("class=\"qr\"");
    payer_pages.get(&format!("{}/tickets.pdf", bought.page())).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn the_calendar_entries_of_page_and_email_agree_and_follow_a_move() {
    let (browser, mut buyer) = Browser::with_client().await;
    let mut bought = Purchase::of(&mut buyer, 1, json!({})).await;
    let (service, here) = (notifications().await, bought.page());
    let path = format!("/api/services/users/{}/tickets?ids={}", buyer.user_id().await, bought.ticket(0));
    let entry = async || {
        let file = browser.get(&format!("{here}/calendar.ics")).await.is(200).html;
        let value = |name: &str| file.lines().find_map(|line| line.strip_prefix(name)).unwrap().to_string();
        let key = service.clone().get(&path).await.is(200).body[0]["calendar"].clone();
        let uid = format!("{:016x}@", xxhash_rust::xxh3::xxh3_64(key["id"].as_str().unwrap().as_bytes()));
        assert!(value("UID:").starts_with(&uid) && value("SEQUENCE:").parse().ok() == key["sequence"].as_u64());
        (uid, key["sequence"].as_u64())
    };
    let before = entry().await;
    bought.show.send("PATCH", "", json!({"startsAt": "2099-07-04T02:10:00Z"})).await.is(200);
    let after = entry().await;
    assert!(before.0 == after.0 && before.1 < after.1, "{before:?}, then {after:?}");
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_show_has_no_code_and_says_so() {
    let (browser, mut buyer) = Browser::with_client().await;
    let mut bought = Purchase::of(&mut buyer, 1, json!({})).await;
    bought.show.send("POST", "/cancel", Value::Null).await.is(202);
    browser.get(&bought.page()).await.is(404).has("This event is cancelled").has_not("class=\"qr\"");
    browser.get("/my/tickets").await.is(200).has("is cancelled").has_not("show-row");
    browser.get(&format!("/shows/{}/calendar.ics", bought.show.id)).await.is(200).has("STATUS:CANCELLED\r\n");
}

#[tokio::test(start_paused = true)]
async fn the_receipt_names_the_seller_and_the_refund() {
    let (browser, mut buyer) = Browser::with_client().await;
    let bought = Purchase::of(&mut buyer, 2, json!({"organiserName": "Riverside Players"})).await;
    let (order, receipt) = (format!("/api/orders/{}", bought.order), format!("/orders/{}/receipt", bought.order));
    browser.get(&format!("/orders/{}", bought.order)).await.is(200).has(&format!("href=\"{receipt}\""));
    browser.get(&receipt).await.is(200).has("Riverside Players").has("$116.00").has_not("Refund");
    Browser::signed_up().await.0.get(&receipt).await.is(403);

    let payment = buyer.get(&order).await.body["paymentId"].clone();
    buyer.until(&format!("/api/payments/{}", payment.as_str().unwrap()), |it| it.body["status"] == "captured").await;
    let refund = format!("/api/operator/orders/{}/refund", bought.order);
    Client::operator().await.post(&refund, json!({ "ticketIds": [bought.ticket(0)] })).await.is(202);
    buyer.until(&order, |it| it.body["refunds"][0]["status"] == "done").await;
    browser.get(&receipt).await.is(200).has("−$58.00").has("Paid after refunds</dt><dd class=\"price\">$58.00");
}

#[tokio::test(start_paused = true)]
async fn a_seller_chooses_one_summary_a_day() {
    let ((browser, mut seller), mut service) = (Browser::with_client().await, notifications().await);
    let user = format!("/api/services/users/{}", seller.user_id().await);
    let choose = async |choice| browser.submit("/account/emails", "/account/emails/save", &[("sales", choice)]).await;
    assert!(service.get(&format!("{user}/contact")).await.is(200).body["salesSummarySince"].is_null());
    choose("daily").await.is(303);
    browser.get("/account/emails").await.is(200).has("value=\"daily\" checked");
    assert!(service.get(&format!("{user}/contact")).await.is(200).body["salesSummarySince"].is_string());

    let (ticket, mut buyer) = (seller.ticket("20").await, Client::new().await);
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    choose("each").await.is(303);
    // The account's first change was the request to confirm its address.
    let summary = service.get(&format!("{user}/sales-summary?version=2")).await.is(200).body;
    assert_eq!((&summary["lines"][0]["tickets"], &summary["lines"][0]["amount"]), (&json!(1), &json!(20)));
    service.get(&format!("{user}/sales-summary?version=3")).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn one_stream_tells_every_page_of_a_turn() {
    let (show, mut holder) = (Show::standing(SHARED_URL, 20, 1).await, Client::new().await);
    let order = show.order(&holder, json!({"quantity": 1})).await.is(201).id();
    let (browser, mut waiter) = Browser::with_client().await;
    waiter.post(&show.path("/waiting-list"), json!({"quantity": 1})).await.is(201);
    browser.get("/verify").await.is(200).has("data-turn=\"1\"").has("Waiting for tickets to");
    browser.get(&format!("/shows/{}", show.id)).await.is(200).has("data-turn=\"1\"");
    let mut events = waiter.follow("/api/users/me/waiting-list/events", None).await;
    assert_eq!(events.next().await.unwrap().data, json!({"waiting": 1}));
    holder.delete(&format!("/api/orders/{order}")).await.is(204);
    assert_eq!(events.next().await.unwrap().data, json!({"waiting": 0}));
    browser.get("/verify").await.is(200).has("Your turn: <a href=\"/orders/").has_not("data-turn");
}

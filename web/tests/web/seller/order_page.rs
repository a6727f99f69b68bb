//! The page of an order and the search for one, which the box office and the operators share.

use holdfast_events::order_number::order_number;
use holdfast_testkit::client::Client;
use holdfast_testkit::gates::tonight;
use holdfast_testkit::old_cluster::at_version;
use holdfast_testkit::refunds::{TwoSellers, capture};
use holdfast_testkit::shows::{Show, each, segment};
use serde_json::json;

use crate::browser::{Browser, Page};

/// A show of tonight with four seats at 40 dollars, of which one order has paid for three.
struct Sale {
    show: Show,
    organiser: Browser,
    operator: Browser,
    buyer: Client,
    order: String,
    seats: Vec<String>,
}

impl Sale {
    async fn paid() -> Sale {
        let ((organiser, client), mut buyer) = (Browser::with_client().await, Client::new().await);
        let mut show = Show::draft(&client, json!({"startsAt": tonight()})).await;
        let stalls = show.category(json!({"name": "Stalls", "price": 40})).await;
        let added = show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 4)]})).await;
        assert!(added.status < 300, "{added:?}");
        show.publish().await;
        let placed = show.order(&buyer, json!({"quantity": 3})).await.is(201);
        let seats = each(&placed.body["tickets"], "id").iter().map(|id| id.as_str().unwrap().to_string()).collect();
        capture(&mut buyer, &placed.id()).await;
        Sale { show, organiser, operator: Browser::operator().await, buyer, order: placed.id(), seats }
    }

    fn for_staff(&self) -> String {
        format!("/sell/shows/{}/orders/{}", self.show.id, self.order)
    }

    fn for_operators(&self) -> String {
        format!("/operator/orders/{}", self.order)
    }

    async fn request(&mut self, seats: &[usize]) {
        let body = json!({ "ticketIds": Vec::from_iter(seats.iter().map(|at| &self.seats[*at])) });
        let asked = self.buyer.post(&format!("/api/orders/{}/refund-request", self.order), body).await;
        assert!(asked.status < 300, "{asked:?}");
    }

    async fn void_tickets(&mut self) -> usize {
        let order = self.buyer.get(&format!("/api/orders/{}", self.order)).await.is(200).body;
        each(&order["tickets"], "refund").iter().filter(|refund| !refund.is_null()).count()
    }
}

async fn follow(visitor: &Browser, response: Page) -> Page {
    visitor.get(&response.is(303).location).await.is(200)
}

#[tokio::test(start_paused = true)]
async fn the_role_decides_the_actions_at_both_addresses() {
    let sale = Sale::paid().await;
    let (staff, desk) = (sale.for_staff(), sale.for_operators());
    sale.organiser.get(&staff).await.is(200).has("Exchange tickets").has_not("/operator/").has_not("Last payment");
    sale.organiser.get(&desk).await.is(403);
    for address in [&staff, &desk] {
        let page = sale.operator.get(address).await.is(200).has("Last payment").has(&format!("{desk}/refund-all"));
        page.has_not(&format!("action=\"{staff}")).has_not("Exchange tickets");
    }
}

#[tokio::test(start_paused = true)]
async fn an_operator_finds_an_order_by_its_seat_and_sends_it_again() {
    let sale = Sale::paid().await;
    let desk = sale.for_operators();
    sale.operator.get("/operator/orders?q=A2").await.is(200).has(&desk);
    let sent = sale.operator.submit(&desk, &format!("{desk}/resend"), &[]).await;
    follow(&sale.operator, sent).await.has("The tickets are on their way").has("Last payment");
}

#[tokio::test(start_paused = true)]
async fn a_refund_warns_of_a_ticket_that_went_to_a_friend_also_if_it_went_meanwhile() {
    let mut sale = Sale::paid().await;
    let (staff, desk) = (sale.for_staff(), sale.for_operators());
    let before = sale.operator.get(&desk).await.is(200).has_not("Transferred");
    let offer = sale.buyer.post("/api/transfers", json!({"ticketIds": [sale.seats[0]]})).await.is(201).body;
    Client::new().await.post("/api/transfers/accept", json!({"token": offer["token"]})).await.is(200);

    let (refund, seat) = (format!("{desk}/refund"), sale.seats[0].clone());
    let again = sale.operator.answer(before, &refund, &[("ticket", &seat)]).await.is(409);
    let again = again.has("its new holder loses it").has(&format!("value=\"{seat}\" checked"));
    sale.organiser.get(&staff).await.has("The buyer has transferred it").has("its new holder loses it");
    assert_eq!(sale.void_tickets().await, 0);
    sale.operator.answer(again, &refund, &[("ticket", &seat)]).await.is(303);
    assert_eq!(sale.void_tickets().await, 1);
}

#[tokio::test(start_paused = true)]
async fn a_used_seat_is_marked_and_stays_off_sale() {
    let mut sale = Sale::paid().await;
    let admit = format!("/api/tickets/{}/admit", sale.seats[0]);
    sale.show.organiser.post(&admit, json!({"orderId": sale.order})).await.is(201);
    let page = sale.organiser.get(&sale.for_staff()).await.has("Already used");
    let ticked = [("ticket", &*sale.seats[0]), ("ticket", &*sale.seats[1]), ("relist", "yes")];
    let done = sale.organiser.answer(page, &format!("{}/refund", sale.for_staff()), &ticked).await;
    follow(&sale.organiser, done).await.has(">Off sale<");
    sale.buyer.until(&format!("/api/orders/{}", sale.order), |order| order.body["refunded"] == 80).await;
    assert_eq!(sale.show.stock().await[0], 2, "the unsold seat, and the unused one");
}

#[tokio::test(start_paused = true)]
async fn an_operator_grants_exactly_the_request_that_the_page_has_shown() {
    let mut sale = Sale::paid().await;
    let (staff, desk) = (sale.for_staff(), sale.for_operators());
    sale.request(&[0]).await;
    let first = sale.operator.get(&desk).await.has("Refund $40.00</button>");
    sale.organiser.submit(&staff, &format!("{staff}/refuse-refund"), &[("reason", "Too late")]).await.is(303);
    sale.request(&[1, 2]).await;

    let grant = format!("{desk}/grant-refund");
    let second = sale.operator.answer(first, &grant, &[]).await.is(409).has("Refund $80.00</button>");
    assert_eq!(sale.void_tickets().await, 0);
    follow(&sale.operator, sale.operator.answer(second, &grant, &[]).await).await.has("no longer valid").has("$80.00");
    assert_eq!(sale.void_tickets().await, 2);
}

#[tokio::test(start_paused = true)]
async fn until_the_raise_the_pages_compare_what_they_have_shown() {
    let (_node, url) = at_version(11).await;
    let ((organiser, client), mut buyer) = (Browser::with_client_at(&url).await, Client::signed_up(&url).await);
    let mut show = Show::draft(&client, json!({})).await;
    show.category(json!({"name": "Floor", "price": 40, "capacity": 9})).await;
    show.publish().await;
    let order = show.order(&buyer, json!({"quantity": 2})).await.is(201).id();
    capture(&mut buyer, &order).await;
    buyer.post(&format!("/api/orders/{order}/refund-request"), json!({})).await.is(201);
    let (staff, list) = (format!("/sell/shows/{}/orders/{order}", show.id), "/refund-requests");
    let grant = format!("{list}/{order}/grant");
    for (page, action) in [(list, grant.clone()), (staff.as_str(), format!("{staff}/grant-refund"))] {
        let page = organiser.get(page).await.is(200);
        organiser.submit(&staff, &format!("{staff}/refund-amount"), &[("amount", "3")]).await.is(303);
        organiser.answer(page, &action, &[]).await.is(409).has("Nothing was done");
    }
    organiser.submit(list, &grant, &[]).await.is(303);
    let order = buyer.get(&format!("/api/orders/{order}")).await.body;
    assert_eq!(each(&order["refunds"], "amountMinor"), [300, 300, 7_400]);
}

#[tokio::test(start_paused = true)]
async fn a_request_whose_ticket_was_passed_on_has_ended() {
    let mut sale = Sale::paid().await;
    sale.request(&[0]).await;
    let page = sale.organiser.get("/refund-requests").await.is(200);
    let offer = sale.buyer.post("/api/transfers", json!({"ticketIds": [sale.seats[0]]})).await.is(201).body;
    Client::new().await.post("/api/transfers/accept", json!({"token": offer["token"]})).await.is(200);
    let grant = format!("/refund-requests/{}/grant", sale.order);
    sale.organiser.answer(page, &grant, &[]).await.is(409).has("this request has ended");
}

#[tokio::test(start_paused = true)]
async fn a_buyers_request_never_turns_into_one_for_another_ticket() {
    let (mut sale, (browser, mut buyer)) = (Sale::paid().await, Browser::with_client().await);
    let floor = sale.show.category(json!({"name": "Floor", "price": 15, "capacity": 2})).await;
    let placed = sale.show.order(&buyer, json!({"quantity": 2, "categoryId": floor})).await.is(201);
    capture(&mut buyer, &placed.id()).await;
    let (order, ticket) = (format!("/orders/{}", placed.id()), placed.body["tickets"][0]["id"].as_str().unwrap());
    let (page, ask) = (browser.get(&order).await.is(200), format!("{order}/refund-request"));
    sale.show.send("POST", &format!("{order}/refund"), json!({"ticketIds": [ticket]})).await.is(202);
    let again = browser.answer(page, &ask, &[("ticket", ticket)]).await.is(409);
    browser.answer(again, &ask, &[]).await.is(400).has("Tick at least one ticket");
}

#[tokio::test(start_paused = true)]
async fn a_correction_that_a_colleague_has_made_is_shown_before_it_is_replaced() {
    let mut sale = Sale::paid().await;
    let order = sale.show.send("POST", "/issue", json!({"quantity": 1, "method": "cash"})).await.is(201).id();
    let staff = format!("/sell/shows/{}/orders/{order}", sale.show.id);
    for (field, first, second) in [("name", "Anna", "Berta"), ("email", "anna@example.com", "berta@example.com")] {
        let (page, action) = (sale.organiser.get(&staff).await, format!("{staff}/{field}"));
        sale.organiser.submit(&staff, &action, &[(field, first)]).await.is(303);
        let again = sale.organiser.answer(page, &action, &[(field, second)]).await.is(409);
        let again = again.has(&format!("Changed meanwhile to “{first}”")).has(&format!("value=\"{second}\""));
        sale.organiser.answer(again, &action, &[(field, second)]).await.is(303);
    }
}

#[tokio::test(start_paused = true)]
async fn refunded_tickets_are_not_sent_again() {
    let sale = Sale::paid().await;
    let (staff, desk) = (sale.for_staff(), sale.for_operators());
    let page = sale.organiser.get(&staff).await.is(200);
    sale.operator.submit(&desk, &format!("{desk}/refund-all"), &[]).await.is(303);
    let sent = sale.organiser.answer(page, &format!("{staff}/resend"), &[]).await;
    follow(&sale.organiser, sent).await.has("No tickets were sent");
}

#[tokio::test(start_paused = true)]
async fn no_refund_form_acts_after_a_colleague_has_refunded_a_part() {
    let mut sale = Sale::paid().await;
    let (staff, desk, seat) = (sale.for_staff(), sale.for_operators(), sale.seats[0].clone());
    for (action, typed, kept) in [
        ("refund", &[("ticket", seat.as_str())][..], format!("value=\"{seat}\" checked")),
        ("refund-amount", &[("amount", "7.50")], "value=\"7.50\"".into()),
        ("refund-all", &[], "id=\"refund\" open".into()),
    ] {
        let page = sale.operator.get(&desk).await.is(200);
        sale.organiser.submit(&staff, &format!("{staff}/refund-amount"), &[("amount", "3")]).await.is(303);
        sale.operator.answer(page, &format!("{desk}/{action}"), typed).await.is(409).has("Nothing was done").has(&kept);
    }
    let order = sale.buyer.get(&format!("/api/orders/{}", sale.order)).await.body;
    assert_eq!(each(&order["refunds"], "amountMinor"), [300; 3]);
}

#[tokio::test(start_paused = true)]
async fn a_repayment_that_has_grown_is_neither_recorded_nor_withdrawn() {
    let mut sale = Sale::paid().await;
    let cash = sale.show.send("POST", "/issue", json!({"quantity": 1, "method": "cash"})).await.is(201).id();
    let (staff, desk) = (format!("/sell/shows/{}/orders/{cash}", sale.show.id), format!("/operator/orders/{cash}"));
    let owe = async || sale.operator.submit(&desk, &format!("{desk}/refund-amount"), &[("amount", "5")]).await;
    follow(&sale.operator, owe().await).await.has("The tickets stay valid. The box office has to repay $5.00.");
    for (page, action, shown) in [
        (staff.clone(), "repaid", "<strong>$10.00</strong>"),
        (format!("/sell/shows/{}/orders?repayment=due", sale.show.id), "repaid", "<strong>$15.00</strong>"),
        (staff.clone(), "withdraw-refunds", "value=\"A gift\""),
    ] {
        let page = sale.organiser.get(&page).await.is(200);
        owe().await.is(303);
        sale.organiser.answer(page, &format!("{staff}/{action}"), &[("reason", "A gift")]).await.is(409).has(shown);
    }
}

#[tokio::test(start_paused = true)]
async fn the_same_address_again_announces_no_email() {
    let mut sale = Sale::paid().await;
    let body = json!({"quantity": 1, "method": "cash", "email": "ada@example.com"});
    let order = sale.show.send("POST", "/issue", body).await.is(201).id();
    let page = format!("/sell/shows/{}/orders/{order}", sale.show.id);
    for (email, notice) in [("Ada@example.com", "nothing was sent"), ("eve@example.com", "on their way")] {
        let saved = sale.organiser.submit(&page, &format!("{page}/email"), &[("email", email)]).await;
        follow(&sale.organiser, saved).await.has(notice);
    }
}

#[tokio::test(start_paused = true)]
async fn an_operator_refunds_all_loose_tickets_of_an_order() {
    let mut sale = TwoSellers::paid().await;
    let (operator, desk) = (Browser::operator().await, format!("/operator/orders/{}", sale.order));
    let page = operator.get(&desk).await.has(&format!("/tickets/{}", sale.tickets[1])).has("Refund $90.00");
    operator.answer(page, &format!("{desk}/refund-all"), &[]).await.is(303);
    assert_eq!(sale.refunded(90).await["status"], "refunded");
}

#[tokio::test(start_paused = true)]
async fn staff_and_operators_find_an_order_by_the_same_text() {
    let mut sale = Sale::paid().await;
    let body = json!({"quantity": 1, "method": "cash", "name": "Müller & Söhne GmbH"});
    let order = sale.show.send("POST", "/issue", body).await.is(201).id();
    for text in ["Müller+%26+Söhne+GmbH", "mueller", &format!("%23{}", order_number(&order))] {
        sale.organiser.get(&format!("/sell/orders?q={text}")).await.is(200).has(&order).has_not(&sale.order);
        for list in ["orders", "search"] {
            sale.operator.get(&format!("/operator/{list}?q={text}")).await.is(200).has(&order).has_not(&sale.order);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_operator_finds_the_orders_of_an_event_without_a_date() {
    let (mut seller, mut buyer) = (Client::new().await, Client::new().await);
    let ticket = json!({"title": "Day pass", "eventName": "Zeppelin Museum", "price": 9});
    let order = buyer.order(&seller.post("/api/tickets", ticket).await.is(201).id()).await;
    Browser::operator().await.get("/operator/search?q=zeppelin").await.is(200).has(&order);
}

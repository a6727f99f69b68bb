//! The box office's pages without JavaScript, and what they change for buyers and at the door.

use holdfast_ledger::entities::Policy;
use holdfast_testkit::client::Client;
use holdfast_testkit::gates::{Gate, person, tonight};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::refunds::capture;
use holdfast_testkit::shows::{Show, each, segment};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::browser::{Browser, Page, WholeForm, filled};

/// A show of tonight with four seats at 40 dollars, or 10 for a child, and standing tickets at 15.
struct Theatre {
    show: Show,
    organiser: Browser,
    stalls: String,
    floor: String,
    seats: Vec<String>,
}

impl Theatre {
    async fn open() -> Theatre {
        let (organiser, client) = Browser::with_client().await;
        let mut show = Show::draft(&client, json!({"startsAt": tonight(), "asksName": true})).await;
        let prices =
            json!([{"name": "Child", "price": 10}, {"name": "Early", "price": 5, "until": "2020-01-01T00:00:00Z"}]);
        let stalls = show.category(json!({"name": "Stalls", "price": 40, "prices": prices})).await;
        let floor = show.category(json!({"name": "Floor", "price": 15, "capacity": 9})).await;
        let added = show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 4)]})).await;
        assert!(added.status < 300, "{added:?}");
        show.publish().await;
        let plan = show.send("GET", "/seats", Value::Null).await.is(200).body;
        let seats = each(&plan[0]["seats"], "ticketId").iter().map(|id| id.as_str().unwrap().to_string()).collect();
        Theatre { show, organiser, stalls, floor, seats }
    }

    fn page(&self, rest: &str) -> String {
        format!("/sell/shows/{}{rest}", self.show.id)
    }

    async fn get(&self, rest: &str) -> Page {
        self.organiser.get(&self.page(rest)).await.is(200)
    }

    /// Follows the redirect of a form.
    async fn follow(&self, response: Page) -> Page {
        self.organiser.get(&response.is(303).location).await.is(200)
    }

    async fn issue(&mut self, body: Value) -> String {
        self.show.send("POST", "/issue", body).await.is(201).id()
    }

    /// Sells a seat by card. Returns the buyer and the order.
    async fn sell_online(&self, seat: usize) -> (Client, String) {
        let mut buyer = person("okafor").await;
        let order = buyer.order(&self.seats[seat]).await;
        capture(&mut buyer, &order).await;
        (buyer, order)
    }
}

#[tokio::test(start_paused = true)]
async fn the_counter_issues_once_prints_admits_and_totals() {
    let mut theatre = Theatre::open().await;
    let (issue, child) = (theatre.page("/box-office/issue"), format!("count:{}:Child", theatre.stalls));
    let floor = format!("count:{}:", theatre.floor);
    let counter = theatre.get("/box-office").await.has("Stalls (Child)").has_not("Early");
    let counter = theatre.organiser.answer(counter, &issue, &[("method", "cash")]).await.is(400);
    let hidden = counter.has("Choose at least one ticket").form(&issue);
    let fields = filled(&hidden, &[(&child, "1"), (&floor, "2"), ("name", "<b>Ada"), ("method", "cash")]);
    let issued = theatre.follow(theatre.organiser.post(&issue, &fields).await).await;
    let issued = issued.has("Issued: 3 tickets · $40.00 · Cash").has_not("<b>Ada");
    theatre.follow(theatre.organiser.post(&issue, &fields).await).await.has("Its tickets were issued once");
    assert_eq!(theatre.show.stock().await, [10, 0, 3]);

    let order = issued.after("name=\"order\" value=\"");
    assert!(theatre.get(&format!("/orders/{order}/tickets.pdf")).await.html.starts_with("%PDF"));
    let admitted = theatre.organiser.answer(issued, &theatre.page("/box-office/admit"), &[]).await;
    theatre.follow(admitted).await.has("They are let in").has_not("id=\"admit\"");
    theatre.get("/guests?q=ada").await.has("3 of 3 in").has("&#60;b&#62;Ada");
    theatre.get("/box-office/totals?since=2020-01-01T06:00").await.has(" · Cash</th>").has("<strong>$40.00</strong>");
    theatre.get("/box-office/totals?since=2099-01-01T06:00").await.has("Nothing was issued or repaid");
    theatre.organiser.get(&theatre.page("/box-office/totals?since=soon")).await.is(400).has("id=\"since-error\"");
    let stranger = Browser::signed_up().await.0;
    for rest in ["/box-office", "/box-office/totals", "/orders", &format!("/orders/{order}")] {
        stranger.get(&theatre.page(rest)).await.is(403).has_not("Ada");
    }
}

#[tokio::test(start_paused = true)]
async fn a_seat_that_was_locked_meanwhile_is_named_and_a_kept_one_is_issued() {
    let mut theatre = Theatre::open().await;
    theatre.show.organiser.delete(&format!("/api/tickets/{}", theatre.seats[0])).await.is(200);
    let (issue, child) = (theatre.page("/box-office/issue"), format!("count:{}:Child", theatre.stalls));
    let [kept, locked, free] = [0, 1, 2].map(|at| format!("{}:{}", theatre.seats[at], theatre.stalls));
    let counter = theatre.get("/box-office?section=Stalls").await.has("Seat 1, Stalls, $40.00, kept back\">");
    Client::new().await.order(&theatre.seats[1]).await;
    let chosen = |other| [("seat", kept.as_str()), ("seat", other), (child.as_str(), "1"), ("method", "terminal")];
    let again = theatre.organiser.answer(counter, &issue, &chosen(locked.as_str())).await;
    let again = again
        .has("Stalls, row A, seat 2 is held by a buyer in the shop. Nothing was issued")
        .has("kept back\" checked>");
    let issued = theatre.organiser.answer(again, &issue, &chosen(free.as_str())).await;
    theatre.follow(issued).await.has("Issued: 2 tickets · $50.00 · Card terminal");
}

#[tokio::test(start_paused = true)]
async fn the_counter_keeps_its_input_on_the_way_to_the_map_and_counts_add_ons_apart() {
    let mut theatre = Theatre::open().await;
    let parking = theatre.show.category(json!({"name": "Parking", "price": 5, "capacity": 2, "days": []})).await;
    let [floor, parking] = [&theatre.floor, &parking].map(|category| format!("count:{category}:"));
    let (issue, counter) = (theatre.page("/box-office/issue"), theatre.get("/box-office").await.has(" data-add-on"));
    let typed = [(floor.as_str(), "2"), (parking.as_str(), "1"), ("name", "Ada & Ben"), ("go", "map")];
    let map = theatre.follow(theatre.organiser.answer(counter, &issue, &typed).await).await;
    let map = map.has("A hollow seat").has("value=\"Ada &#38; Ben\"");
    let issued = WholeForm::of(&map, "unseated").send(&theatre.organiser, &[("method", "cash")]).await;
    theatre.follow(issued).await.has("Issued: 2 tickets · 1 add-on · $35.00");
    theatre.get("/orders").await.has("2 tickets · 1 add-on");
}

#[tokio::test(start_paused = true)]
async fn the_counter_keeps_its_input_and_its_seats_between_sections() {
    let mut theatre = Theatre::open().await;
    let circle = json!({"segments": [segment(&theatre.stalls, "Circle", "B", 2)]});
    assert!(theatre.show.send("POST", "/seats", circle).await.status < 300);
    let (issue, floor) = (theatre.page("/box-office/issue"), format!("count:{}:", theatre.floor));
    let stalls = theatre.get("/box-office?section=Stalls").await.has("name=\"go\" value=\"map\"");
    let seat = format!("{}:{}", theatre.seats[0], theatre.stalls);
    let typed = [(floor.as_str(), "2"), ("seat", seat.as_str()), ("name", "Ada"), ("go", "map?section=Circle")];
    let circle = theatre.follow(theatre.organiser.answer(stalls, &issue, &typed).await).await;
    let circle = circle.has("data-row=\"B\"").has("Also chosen");
    let issued = WholeForm::of(&circle, "name").send(&theatre.organiser, &[("method", "cash")]).await;
    theatre.follow(issued).await.has("Issued: 3 tickets · $70.00").has("Ada");
}

#[tokio::test(start_paused = true)]
async fn the_counter_sells_seats_and_standing_tickets_in_one_order() {
    let theatre = Theatre::open().await;
    let (issue, floor) = (theatre.page("/box-office/issue"), format!("count:{}:", theatre.floor));
    let seat = format!("{}:{}", theatre.seats[0], theatre.stalls);
    let map = theatre.get("/box-office?section=Stalls").await.has(&floor);
    let issued = theatre.organiser.answer(map, &issue, &[("seat", &seat), (&floor, "2"), ("method", "cash")]).await;
    let counter = theatre.follow(issued).await.has("Issued: 3 tickets · $70.00");

    let stalls = format!("count:{}:", theatre.stalls);
    let proposed =
        theatre.organiser.answer(counter, &issue, &[(&stalls, "1"), (&floor, "1")]).await.has("id=\"proposed\"");
    let issued = theatre.organiser.answer(proposed, &issue, &[(&stalls, "1"), (&floor, "1"), ("method", "cash")]).await;
    theatre.follow(issued).await.has("Issued: 2 tickets · $55.00");
}

#[tokio::test(start_paused = true)]
async fn a_request_that_has_changed_is_shown_again_before_it_is_decided() {
    let mut theatre = Theatre::open().await;
    let (mut buyer, order) = theatre.sell_online(0).await;
    assert!(buyer.post(&format!("/api/orders/{order}/refund-request"), json!({})).await.status < 300);
    let (granting, refusing) =
        (theatre.organiser.get("/refund-requests").await, theatre.organiser.get("/refund-requests").await);
    theatre.show.send("POST", &format!("/orders/{order}/refund"), json!({"amount": 10})).await.is(202);
    let [grant, refuse] = ["grant", "refuse"].map(|action| format!("/refund-requests/{order}/{action}"));
    theatre.organiser.answer(refusing, &refuse, &[("reason", "Too late")]).await.is(409).has(">Too late</textarea>");
    let again = theatre.organiser.answer(granting, &grant, &[]).await.is(409).has("now concerns 1 ticket and $30.00");
    let granted = theatre.organiser.answer(again.has("Refund $30.00").has_not("checked>"), &grant, &[]).await;
    theatre.follow(granted).await.has("The refund is on its way");
}

#[tokio::test(start_paused = true)]
async fn a_cancellation_names_its_tickets_and_their_sum_unless_staff_accept_further_sales() {
    let mut theatre = Theatre::open().await;
    let (cancel, sale) = (theatre.page("/cancel"), json!({"quantity": 1, "method": "cash"}));
    let page = theatre.get("/cancel").await.has_not("regardless");
    theatre.issue(sale.clone()).await;
    let again = theatre.organiser.answer(page, &cancel, &[("final", "yes"), ("message", "Storm")]).await.is(409);
    let again = again.has("now concerns $").has("Storm").has("name=\"regardless\"");
    theatre.issue(json!({"quantity": 1, "method": "complimentary"})).await;
    let again = theatre.organiser.answer(again, &cancel, &[("final", "yes")]).await.is(409).has("concerns 2 tickets.");
    theatre.issue(sale).await;
    theatre.organiser.answer(again, &cancel, &[("final", "yes"), ("regardless", "yes")]).await.is(303);
}

#[tokio::test(start_paused = true)]
async fn a_large_show_is_cancelled_with_its_totals_or_its_exact_figures() {
    for (query, label) in [("", "Paid here, and not yet returned"), ("?exact=true", "To refund")] {
        let mut show = Show::standing(SHARED_URL, 20, 99).await;
        show.send("POST", "/issue", json!({"quantity": 51, "method": "cash"})).await.is(201);
        let cancel = format!("/sell/shows/{}/cancel", show.id);
        let operator = Browser::operator().await;
        let page = operator.get(&format!("{cancel}{query}")).await.is(200).has(label).has("$1,020.00");
        operator.answer(page, &cancel, &[("final", "yes")]).await.is(303);
    }
}

#[tokio::test(start_paused = true)]
async fn only_paid_tickets_at_the_current_price_use_its_limit() {
    let mut theatre = Theatre::open().await;
    let early = json!({"prices": [{"name": "Advance", "price": 10, "limit": 1}]});
    theatre.show.send("PUT", &format!("/categories/{}", theatre.floor), early).await.is(200);
    let (current, standard) = (format!("count:{}:", theatre.floor), format!("count:{}", theatre.floor));
    for (field, method, issued) in [
        (&current, "complimentary", "Issued: 2 tickets · Complimentary"),
        (&standard, "cash", "Issued: 2 tickets · $30.00"),
        (&current, "cash", "Issued: 2 tickets · $25.00"),
    ] {
        let counter = theatre.get("/box-office").await.has("Floor (Advance)").has("$15.00 after 1 more");
        let sent = theatre
            .organiser
            .answer(counter, &theatre.page("/box-office/issue"), &[(field, "2"), ("method", method)])
            .await;
        theatre.follow(sent).await.has(issued);
    }
}

#[tokio::test(start_paused = true)]
async fn a_hold_is_found_by_its_external_id_and_is_no_sale() {
    let mut theatre = Theatre::open().await;
    let hold = theatre.issue(json!({"quantity": 1, "hold": true, "externalId": "basket-1"})).await;
    theatre.get("/orders?q=basket-1").await.has(&format!("/orders/{hold}"));
    theatre.get(&format!("/orders/{hold}")).await.has("basket-1").has("Not confirmed").has_not("Refund tickets");
}

#[tokio::test(start_paused = true)]
async fn a_pair_moves_along_by_one_seat_on_the_buyers_map() {
    let mut theatre = Theatre::open().await;
    let order = theatre.issue(json!({"ticketIds": theatre.seats[..2], "method": "cash"})).await;
    let exchange = format!("/orders/{order}/exchange");
    let places = |page: &Page| {
        Vec::from_iter(page.html.split("transform=\"").skip(1).map(|it| it[..it.find('"').unwrap()].to_string()))
    };
    let buyers = Browser::new().get(&format!("/shows/{}/seats", theatre.show.id)).await.is(200);
    let counter = theatre.get("/box-office?seats=yes").await.has("Seat 2, Stalls, $40.00\" disabled");
    let map = theatre.get(&format!("{exchange}?seats=yes")).await.has("Seat 2, Stalls, $40.00, in this order\">");
    assert!(places(&buyers).len() > 4 && places(&counter) == places(&buyers) && places(&map) == places(&buyers));

    let [second, third] = [1, 2].map(|at| format!("{}:{}", theatre.seats[at], theatre.stalls));
    let fields = [("old", &*theatre.seats[0]), ("old", &*theatre.seats[1]), ("seat", &*second), ("seat", &*third)];
    let sent = theatre.organiser.answer(map, &theatre.page(&exchange), &fields).await;
    theatre.follow(sent).await.has("The tickets are exchanged").has("seat 3").has_not("seat 1");
}

#[tokio::test(start_paused = true)]
async fn the_organiser_refunds_a_buyer_who_has_telephoned_and_the_seat_is_on_sale_again() {
    let mut theatre = Theatre::open().await;
    let (mut buyer, order) = theatre.sell_online(0).await;
    let here = theatre.page(&format!("/orders/{order}"));
    theatre.get("/orders?q=okafor").await.has(&format!("href=\"{here}\""));
    theatre.get("/orders?q=schmidt").await.has("No order found");
    let (refund, amount) = (format!("{here}/refund"), format!("{here}/refund-amount"));
    theatre.organiser.submit(&here, &amount, &[("amount", "41")]).await.has("role=\"alert\"");
    theatre.follow(theatre.organiser.submit(&here, &amount, &[("amount", "5,50")]).await).await.has("$5.50");
    let page = theatre.organiser.get(&here).await.has("checked> <span>Put unused seats on sale again");
    let refunded = theatre.organiser.answer(page, &refund, &[("ticket", &theatre.seats[0]), ("relist", "yes")]).await;
    theatre.follow(refunded).await.has("The tickets are no longer valid").has_not("Off sale");
    buyer.until(&format!("/api/orders/{order}"), |order| order.body["refunded"] == 40).await;
    assert_eq!(theatre.show.stock().await, [13, 0, 0]);

    let seat = theatre.seats[1].clone();
    let in_cash = theatre.issue(json!({"ticketIds": [seat], "method": "cash"})).await;
    let here = theatre.page(&format!("/orders/{in_cash}"));
    let refunded = theatre.organiser.submit(&here, &format!("{here}/refund"), &[("ticket", &seat)]).await;
    let page = theatre.follow(refunded).await.has("Repaid by the box office").has(">Off sale<");
    theatre.follow(theatre.organiser.answer(page, &format!("{here}/relist"), &[]).await).await.has_not("Off sale");
    assert_eq!(theatre.show.stock().await, [13, 0, 0]);
}

#[tokio::test(start_paused = true)]
async fn a_request_shows_in_the_back_office_names_its_buyer_and_frees_its_seat() {
    let mut theatre = Theatre::open().await;
    for (seat, relist, notice, stock) in
        [(0, "yes", "go on sale again", [13, 0, 0]), (1, "", "stay off sale", [12, 0, 0])]
    {
        let (mut buyer, order) = theatre.sell_online(seat).await;
        assert!(buyer.post(&format!("/api/orders/{order}/refund-request"), json!({})).await.status < 300);
        theatre.organiser.get("/sell").await.is(200).has("Refund requests: 1").has("$40.00</span> earned");
        let requests = theatre.organiser.get("/refund-requests").await.is(200).has("okafor.");
        let requests = requests.has("checked> <span>Put the seat on sale again");
        let grant = format!("/refund-requests/{order}/grant");
        theatre.follow(theatre.organiser.answer(requests, &grant, &[("relist", relist)]).await).await.has(notice);
        buyer.until(&format!("/api/orders/{order}"), |order| order.body["refunded"] == 40).await;
        assert_eq!(theatre.show.stock().await, stock);
    }
    theatre.organiser.get("/sell/orders").await.has("Refund requests</a>");
}

#[tokio::test(start_paused = true)]
async fn a_cancellation_lists_the_cash_until_it_is_marked_as_repaid() {
    let mut theatre = Theatre::open().await;
    let order = theatre.issue(json!({"quantity": 2, "categoryId": theatre.floor, "method": "cash"})).await;
    theatre.show.send("POST", "/cancel", Value::Null).await.is(202);
    let due = theatre.show.path("/orders?repayment=due");
    theatre.show.organiser.until(&due, |list| list.body != json!([])).await;
    theatre.get("/changes").await.has("See whom you have to repay");
    theatre.get("/box-office").await.has("This event is cancelled").has_not("id=\"counter\"");
    let listed = theatre.get("/orders?repayment=due").await.has("To repay: $30.00");
    let repaid = theatre.organiser.answer(listed, &theatre.page(&format!("/orders/{order}/repaid")), &[]).await;
    theatre.follow(repaid).await.has("Nobody is owed anything");
    theatre.get("/changes").await.has_not("See whom you have to repay");
}

#[tokio::test(start_paused = true)]
async fn a_declined_card_leaves_the_name_in_the_form() {
    let world = World::new(Policy { payment_attempts_max: 2, ..Policy::default() }).await;
    let mut show = Show::draft(&Client::signed_up(&world.url).await, json!({"asksName": true})).await;
    show.category(json!({"name": "Floor", "price": 15, "capacity": 9})).await;
    show.publish().await;
    let guest = Browser::at(&world.url);
    let order = guest.hold(&format!("/shows/{}", show.id), "best").await;
    let typed = [("token", "tok_chargeDeclined"), ("email", "ada@example.com"), ("name", "Ada Lovelace")];
    guest.submit(&order, &format!("{order}/pay"), &typed).await.is(402).has("value=\"Ada Lovelace\"");
}

#[tokio::test(start_paused = true)]
async fn the_checkout_asks_for_a_name_and_the_door_says_each_fact_once() {
    let mut theatre = Theatre::open().await;
    let (buyer, mut client) = Browser::with_client().await;
    let here = format!("/orders/{}", client.order(&theatre.seats[0]).await);
    let pay = async |name: &str, token: &str| {
        buyer.submit(&here, &format!("{here}/pay"), &[("name", name), ("token", token)]).await
    };
    pay(" ", "tok_visa").await.is(400).has("id=\"name-error\"");
    pay("=Ada Lovelace", "tok_visa").await.is(303);
    buyer.get(&here).await.is(200).has("On the guest list as <bdi>=Ada Lovelace</bdi>");
    assert!(theatre.get("/guests.csv").await.html.trim_end().ends_with(",'=Ada Lovelace,"));

    let child = json!({"ticketIds": [theatre.seats[1]], "priceName": "Child", "method": "cash", "name": "Tim Young"});
    theatre.issue(child).await;
    theatre
        .issue(json!({"quantity": 1, "categoryId": theatre.floor, "method": "complimentary", "name": "Kim Lee"}))
        .await;
    let (staff, gate) = (Browser::new(), Gate::of(&theatre.show.organiser, &theatre.show.id, "North").await.page());
    for (search, place, price) in [("young", "Stalls, row A, seat 2", "Child"), ("lee", "Floor", "")] {
        let found = staff.get(&format!("{gate}?q={search}")).await.is(200);
        let [id, order] = ["ticketId", "orderId"].map(|name| found.after(&format!("name=\"{name}\" value=\"")));
        let guest = [("ticketId", id.as_str()), ("orderId", order.as_str()), ("issue", "0")];
        let result = staff.answer(found, &format!("{gate}/scan"), &guest).await.is(200).has("Come in");
        let result = result.has(&format!("<p class=\"gate-place\">{place}</p><p class=\"gate-price\">{price}</p>"));
        let screen =
            result.html.split("<section class=\"gate-result").nth(1).unwrap().split("</section>").next().unwrap();
        assert_eq!((screen.matches(&place[..5]).count(), screen.contains("Concert")), (1, false), "{screen}");
    }
}

#[tokio::test(start_paused = true)]
async fn staff_end_an_unpaid_invoice_and_withdraw_a_repayment() {
    let mut theatre = Theatre::open().await;
    let invoice = theatre.issue(json!({"quantity": 2, "categoryId": theatre.floor, "method": "invoice"})).await;
    let cash = theatre.issue(json!({"quantity": 1, "categoryId": theatre.floor, "method": "cash"})).await;
    theatre.get("/cancel").await.has("in the shop’s balance at the payment provider");
    theatre.show.send("POST", "/cancel", Value::Null).await.is(202);
    let due = theatre.show.path("/orders?repayment=due");
    theatre.show.organiser.until(&due, |list| list.body[1].is_object()).await;
    theatre.get("/orders?repayment=due").await.has("To repay if it was paid");

    for (order, action, fields, state) in
        [(invoice, "unpaid", &[][..], ">Not paid<"), (cash, "withdraw-refunds", &[("reason", "<i>Donated")], "Donated")]
    {
        let page = theatre.page(&format!("/orders/{order}"));
        let done = theatre.organiser.submit(&page, &format!("{page}/{action}"), fields).await;
        theatre.follow(done).await.has(state).has_not("<i>").has_not("Repaid").has_not("Mark as repaid");
    }
    theatre.get("/orders?repayment=due").await.has("Nobody is owed anything");
}

#[tokio::test(start_paused = true)]
async fn the_seats_of_an_unpaid_invoice_go_on_sale_unless_staff_untick_that() {
    let mut theatre = Theatre::open().await;
    for (relist, free) in [("yes", 13), ("", 11)] {
        let order = theatre.issue(json!({"quantity": 2, "categoryId": theatre.stalls, "method": "invoice"})).await;
        let page = theatre.page(&format!("/orders/{order}"));
        theatre.organiser.submit(&page, &format!("{page}/unpaid"), &[("relist", relist)]).await.is(303);
        assert_eq!(theatre.show.stock().await[0], free);
    }
}

#[tokio::test(start_paused = true)]
async fn an_order_whose_capture_is_retried_is_not_shown_as_paid() {
    let (theatre, mut buyer) = (Theatre::open().await, person("okafor").await);
    let order = buyer.order(&theatre.seats[0]).await;
    buyer.post("/api/payments", json!({"orderId": order, "token": "tok_captureFails"})).await.is(201);
    theatre.get(&format!("/orders/{order}")).await.has("Payment not collected yet").has_not("Refund tickets");
}

#[tokio::test(start_paused = true)]
async fn an_order_that_an_exchange_has_split_names_the_sum_for_its_other_date() {
    let mut theatre = Theatre::open().await;
    let order = theatre.issue(json!({"ticketIds": theatre.seats[..3], "method": "cash"})).await;
    theatre.get(&format!("/orders/{order}")).await.has("<dt>Total</dt><dd>$120.00");
    let mut later = Show::draft(&theatre.show.organiser, json!({"productionId": theatre.show.id})).await;
    let floor = later.category(json!({"name": "Floor", "price": 10, "capacity": 5})).await;
    later.publish().await;
    let exchange = json!({"ticketIds": [theatre.seats[0]], "to": {"showId": later.id, "categoryId": floor}});
    theatre.show.send("POST", &format!("/orders/{order}/exchange"), exchange).await.is(200);
    let page = theatre.organiser.get(&format!("/sell/shows/{}/orders/{order}", later.id)).await.is(200);
    page.has("Total for this date</dt><dd>$40.00").has("For other dates</dt><dd>$80.00");
}

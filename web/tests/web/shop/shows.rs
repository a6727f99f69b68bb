//! The page of an organised show, its waiting list and its checkout.

use futures_util::future::join_all;
use holdfast_testkit::client::{Client, NO_SUCH_ID, new_email};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::shows::{Show, segment};
use serde_json::json;

use crate::browser::Browser;

pub fn page(show: &Show) -> String {
    format!("/shows/{}", show.id)
}

/// Publishes a show with one category at 58 dollars, whose sections have `rows` rows of `seats` seats.
pub async fn seated(sections: &[&str], rows: u32, seats: u32) -> Show {
    seated_by(&Client::new().await, sections, rows, seats).await
}

/// Like [`seated`], for this organiser.
pub async fn seated_by(organiser: &Client, sections: &[&str], rows: u32, seats: u32) -> Show {
    let mut show = Show::draft(organiser, json!({"refundRule": "Refunds until 7 February."})).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 58})).await;
    for section in sections {
        let segments: Vec<_> = (1..=rows).map(|row| segment(&stalls, section, &row.to_string(), seats)).collect();
        assert!(show.send("POST", "/seats", json!({ "segments": segments })).await.status < 300);
    }
    show.publish().await;
    show
}

#[tokio::test(start_paused = true)]
async fn prices_are_visible_at_once_and_one_button_holds_the_best_seats() {
    let mut show = seated(&["Front"], 2, 6).await;
    show.category(json!({"name": "Standing", "price": 20, "capacity": 1})).await;
    let (browser, here) = (Browser::new(), page(&show));
    let shown = browser.get(&here).await.is(200).has("$58.00").has("$20.00").has("Only 1 left");
    let shown = shown.has(">Continue</button>").has("Refunds until 7 February.");
    let shown = shown.has("Front, row 1, seats 3–4");
    assert_eq!(shown.html.matches("id=\"hold\"").count(), 1);
    let order = browser.hold_two(&here).await;
    let checkout = browser.get(&order).await.is(200).has(" · 2 tickets</h1>").has("Refunds until 7 February.");
    checkout.has("Front, row 1, seats 3–4").has("2 × $58.00").has("Release these seats").has("Pay $116.00");
    browser.get(&format!("{here}?tickets=7")).await.is(200).has("At most 6 seats together").has("max=\"6\"");
}

#[tokio::test(start_paused = true)]
async fn ten_buyers_hold_standing_tickets_at_the_first_press() {
    let mut show = Show::standing(SHARED_URL, 20, 20).await;
    let (here, best) = (page(&show), format!("{}/best", page(&show)));
    let buyers = [(); 10].map(|()| Browser::at(&show.organiser.url));
    let pages = join_all(buyers.iter().map(|buyer| buyer.get(&here))).await;
    for held in join_all(buyers.iter().zip(pages).map(|(buyer, page)| buyer.answer(page, &best, &[]))).await {
        assert!(held.is(303).location.starts_with("/orders/"));
    }
    assert_eq!(show.stock().await, [0, 20, 0]);
}

#[tokio::test(start_paused = true)]
async fn a_new_price_is_shown_before_anything_is_held() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let category =
        |price: u32| json!({"name": "Floor", "price": price, "capacity": 9, "prices": [{"name": "Child", "price": 5}]});
    let floor = show.category(category(20)).await;
    show.publish().await;
    let (browser, here, best) = (Browser::new(), page(&show), format!("{}/best", page(&show)));
    let open = browser.get(&here).await.is(200).has("Child</bdi> <span class=\"tabular\">$5.00");
    show.send("PUT", &format!("/categories/{floor}"), category(30)).await.is(200);
    let child = format!("named-{floor}-0");
    let asked = browser.answer(open, &best, &[(&child, "1")]).await.is(400).has("The price has changed").has("$30.00");
    assert_eq!(show.stock().await, [9, 0, 0]);
    let order = browser.answer(asked, &best, &[(&child, "1")]).await.is(303).location;
    browser.get(&order).await.is(200).has("Child").has("Pay $5.00");
}

#[tokio::test(start_paused = true)]
async fn free_tickets_need_no_card() {
    let show = Show::standing(SHARED_URL, 0, 10).await;
    let (account, _) = Browser::signed_up().await;
    let order = account.hold(&page(&show), "best").await;
    account.submit(&order, &format!("{order}/pay"), &[]).await.is(303);
    account.get(&order).await.is(200).has("The tickets are yours").has("class=\"qr\"").has_not("money back");
    let guest = Browser::new();
    let order = guest.hold(&page(&show), "best").await;
    guest.get(&order).await.is(200).has("Get the free tickets").has_not("Test cards");
    guest.submit(&order, &format!("{order}/pay"), &[("email", &new_email())]).await.is(303);
    guest.get(&order).await.is(200).has("The tickets are yours").has_not("Paid.");
    let ticket = guest.get(&order).await.has("Give tickets back").after("name=\"ticket\" value=\"");
    guest.submit(&order, &format!("{order}/refund-request"), &[("ticket", &ticket)]).await.is(303);
    guest.get(&order).await.has("You offered to give tickets back");
    let grant = order.replace("/orders", "/api/refund-requests") + "/grant";
    assert!(show.organiser.clone().post(&grant, json!({})).await.status < 300);
    guest.get(&order).await.has("1 of 2 tickets is");
}

#[tokio::test(start_paused = true)]
async fn a_sold_out_show_has_a_waiting_list() {
    let show = Show::standing(SHARED_URL, 20, 2).await;
    let (here, holder) = (page(&show), Browser::new());
    let order = holder.hold(&here, "best").await;
    Browser::new().get(&here).await.is(200).has("Sold out for now").has("Sign in to join the waiting list");
    let (waiter, _) = Browser::signed_up().await;
    let category = waiter.get(&here).await.is(200).has_not("id=\"hold\"").after("name=\"category\"><option value=\"");
    let (wait, chosen) = (format!("{here}/wait"), [("category", category.as_str()), ("tickets", "2")]);
    waiter.submit(&here, &wait, &chosen).await.is(303);
    waiter.submit(&here, &format!("{here}/leave"), &[]).await.is(303);
    waiter.get(&here).await.is(200).has_not("You are on the waiting list");
    waiter.submit(&here, &wait, &chosen).await.is(303);
    waiter.get(&here).await.is(200).has("You are on the waiting list").has_not(&wait);
    waiter.get("/orders").await.is(200).has("2 × Standing");

    holder.submit(&order, &format!("{order}/cancel"), &[]).await.is(303);
    show.organiser.clone().until(&show.path(""), |found| found.body["categories"][0]["waiting"] == 0).await;
    waiter.get(&here).await.is(200).has("Your turn: <a href=\"/orders/").has_not("You are on the waiting list");
}

#[tokio::test(start_paused = true)]
async fn a_show_says_why_it_does_not_sell() {
    let organiser = Client::new().await;
    for (members, words) in [
        (json!({"saleStartsAt": "2098-06-02T17:00:00Z"}), "On sale from Mon 2 Jun, 10:00"),
        (json!({"requiresVerifiedAccount": true}), "Sign in to buy"),
    ] {
        let mut show = Show::draft(&organiser, members).await;
        show.category(json!({"name": "Floor", "price": 20, "capacity": 9})).await;
        Browser::new().get(&page(&show)).await.is(404);
        show.publish().await;
        Browser::new().get(&page(&show)).await.is(200).has(words).has("$20.00").has_not("id=\"hold\"");
    }
}

#[tokio::test(start_paused = true)]
async fn a_buyer_whose_seats_were_just_taken_holds_the_next_best_and_is_told() {
    let show = seated(&["Front"], 2, 2).await;
    let (here, slower) = (page(&show), Browser::new());
    let open = slower.get(&here).await.is(200).has("Front, row 1, seats 1–2");
    assert!(!Browser::new().hold(&here, "best").await.contains('?'));
    let order = slower.answer(open, &format!("{here}/best"), &[]).await.is(303).location;
    slower.get(&order).await.is(200).has("The best seats changed").has("Front, row 2, seats 1–2").has("Pay $116.00");
}

#[tokio::test(start_paused = true)]
async fn standing_tickets_have_a_number_for_each_kind() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let prices = json!([{"name": "Reduced", "price": 20}, {"name": "Companion", "price": 0}]);
    let floor = show.category(json!({"name": "Standing", "price": "32.50", "capacity": 50, "prices": prices})).await;
    show.publish().await;
    let (browser, here, best) = (Browser::new(), page(&show), format!("{}/best", page(&show)));
    let shown = browser.get(&here).await.is(200).has("$32.50").has("$20.00").has(">Free<");
    assert!(!shown.html.split_once("<main").unwrap().1.to_lowercase().contains("seat"));
    let [reduced, companion] = [0, 1].map(|kind| format!("named-{floor}-{kind}"));
    let full = format!("standard-{floor}");
    for (standard, others) in [("0", "0"), ("8", "1")] {
        let chosen = [(full.as_str(), standard), (&reduced, others)];
        browser.submit(&here, &best, &chosen).await.is(400).has("Choose 1 to 8 tickets");
    }
    let order = browser.submit(&here, &best, &[(&full, "1"), (&reduced, "2"), (&companion, "1")]).await.is(303);
    browser.get(&order.location).await.is(200).has("2 × $20.00").has("1 × Free").has("Pay $72.50");
    assert_eq!(show.stock().await, [46, 4, 0]);
}

#[tokio::test(start_paused = true)]
async fn the_seller_and_the_refund_rule_are_known_before_paying() {
    let organiser = Client::new().await;
    for (members, seller, rule) in [
        (
            json!({"organiserName": "Globe & Co", "refundsEndAt": "2099-02-07T12:00"}),
            "<bdi>Globe &#38; Co",
            "refund until Sat 7 Feb 2099, 12:00.",
        ),
        (json!({"refundsEndAt": "2020-01-01T12:00"}), "the organiser", "This event has no refunds."),
        (json!({}), "the organiser", "The organiser decides each refund request."),
    ] {
        let mut show = Show::draft(&organiser, members).await;
        show.category(json!({"name": "Floor", "price": 20, "capacity": 9})).await;
        show.publish().await;
        let browser = Browser::new();
        browser.get(&page(&show)).await.is(200).has(rule);
        let order = browser.hold(&page(&show), "best").await;
        let checkout = browser.get(&order).await.is(200);
        checkout.has(&format!("Sold by {seller}")).has(rule).has_not("type=\"password\"");
        let card = [("token", "tok_visa"), ("email", "refund-rule@test.example")];
        browser.submit(&order, &format!("{order}/pay"), &card).await.is(303);
        let paid = browser.get(&order).await.is(200);
        let is_over = rule == "This event has no refunds.";
        let shown = ["id=\"ask-refund\"", "id=\"no-refunds\""].map(|id| paid.html.contains(id));
        assert_eq!(shown, [!is_over, is_over], "{rule}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_show_keeps_its_page_and_sells_nothing() {
    let mut show = seated(&["Front"], 1, 4).await;
    show.send("POST", "/cancel", json!({})).await.is(202);
    let shown = Browser::new().get(&page(&show)).await.is(200).has("This event is cancelled").has("Town Hall");
    shown.has_not("id=\"hold\"").has_not("name=\"seat\"").has_not("waiting list");
    Browser::new().get(&format!("/shows/{NO_SUCH_ID}")).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn the_sections_of_a_stadium_are_grouped_by_stand() {
    let names: Vec<String> = (1..=30).map(|number| format!("{} {number}", ["East", "West"][number % 2])).collect();
    let show = seated(&names.iter().map(String::as_str).collect::<Vec<_>>(), 1, 40).await;
    Browser::new().get(&page(&show)).await.has("<bdi>West</bdi> <span class=\"quiet\">600 free, from $58.00");
}

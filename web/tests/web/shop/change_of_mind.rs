//! A buyer goes back from the checkout, and chooses again.

use holdfast_testkit::client::Client;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::shows::Show;
use serde_json::json;

use super::shows::page;
use crate::browser::{Browser, Page, filled};

fn quantity_field(open: &Page) -> String {
    format!("standard-{}", open.after("name=\"standard-"))
}

#[tokio::test(start_paused = true)]
async fn a_new_choice_replaces_the_unpaid_order() {
    for browser in [Browser::new(), Browser::signed_up().await.0] {
        let mut show = Show::standing(SHARED_URL, 30, 3).await;
        let best = format!("{}/best", page(&show));
        browser.hold(&page(&show), "best").await;
        // The Back button shows one form with one key, however often it is sent.
        let open = browser.get(&page(&show)).await;
        let (form, field) = (open.form(&best), quantity_field(&open));
        for (tickets, total) in [("3", "Pay $90.00"), ("1", "Pay $30.00"), ("3", "Pay $90.00")] {
            let order = browser.post(&best, &filled(&form, &[(&field, tickets)])).await.is(303).location;
            browser.get(&order).await.has(total);
            assert_eq!(show.stock().await[1].to_string(), tickets);
        }
        browser.post(&best, &filled(&form, &[(&field, "4")])).await.is(409);
        assert_eq!(show.stock().await, [0, 3, 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_guest_is_led_to_the_order_that_is_in_the_way() {
    let (first, second) = (Show::standing(SHARED_URL, 30, 9).await, Show::standing(SHARED_URL, 30, 9).await);
    let guest = Browser::new();
    let order = guest.hold(&page(&first), "best").await;
    let in_the_way = guest.hold(&page(&second), "best").await;
    assert_eq!(in_the_way, format!("{order}?done=in-the-way"));
    guest.get(&in_the_way).await.has("You still hold these tickets");
    guest.submit(&in_the_way, &format!("{order}/cancel"), &[]).await.is(303);
    assert!(!guest.hold(&page(&second), "best").await.starts_with(&order));
}

#[tokio::test(start_paused = true)]
async fn several_lines_all_begin_at_0() {
    let mut show = Show::draft(&Client::new().await, json!({ "taxRate": "19" })).await;
    let prices = json!([{"name": "Reduced", "price": 26, "byNameOnly": true}]);
    let category = show.category(json!({"name": "Standing", "price": 32, "capacity": 9, "prices": prices})).await;
    show.publish().await;
    let (browser, best) = (Browser::new(), format!("{}/best", page(&show)));
    browser.get(&page(&show)).await.has("Prices include tax.");
    browser.submit(&page(&show), &best, &[]).await.is(400).has("Choose 1 to");
    let order = browser.submit(&page(&show), &best, &[(&format!("named-{category}-0"), "2")]).await.is(303).location;
    browser.get(&order).await.has("Pay $52.00").has("including tax");
}

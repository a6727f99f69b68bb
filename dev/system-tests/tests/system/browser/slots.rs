//! A gate that checks the times of a museum's tickets without a network.

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::shows::{id_of, post};
use holdfast_events::wire::time::rfc3339;
use serde_json::json;

use super::Storefront;
use super::gates::{READY, enter};
use crate::support::browser::PHONE;

#[tokio::test(flavor = "multi_thread")]
async fn without_a_network_a_gate_admits_a_slot_only_at_its_time() {
    let mut shop = Storefront::open(1).await;
    let now_ms = std::time::UNIX_EPOCH.elapsed().expect("a clock after 1970").as_millis() as u64;
    let send = async |path: &str, body| post(&shop.client, &shop.seller, path, body).await.expect("it is accepted");
    let details = json!({
        "name": "Museum", "venue": "Old Town", "timeZone": "UTC", "currency": "EUR", "startsAt": rfc3339(now_ms),
    });
    let show = id_of(&send("/api/shows", Some(details)).await);
    let (path, mut slots, mut codes) = (format!("/api/shows/{show}"), Vec::new(), Vec::new());
    for (name, after) in [("Now", 0), ("Later", 120)] {
        let slot = json!({"name": name, "price": 0, "capacity": 9, "entry": {"after": after, "minutes": 60}});
        slots.push(id_of(&send(&format!("{path}/categories"), Some(slot)).await));
    }
    send(&format!("{path}/publish"), None).await;
    for slot in slots {
        let issue = json!({"quantity": 1, "categoryId": slot, "method": "cash"});
        let order = id_of(&send(&format!("{path}/issue"), Some(issue)).await);
        let tickets = shop.ask(ApiRequest::get(format!("{path}/orders/{order}/tickets")).by(&shop.seller), 200).await;
        codes.push(tickets[0]["code"].clone());
    }

    let (browser, _) = shop.buyer(PHONE).await;
    browser.go(&shop.gate(&show, "Main").await).await;
    browser.wait_for(READY).await;
    shop.cluster.kill(0);
    enter(&browser, &codes[0], "Come in").await;
    browser.wait_for("1 scan").await;
    enter(&browser, &codes[1], "For another time").await;
    browser.press("Admit now anyway").await;
    browser.wait_for("2 scans").await;
    browser.close().await;
}

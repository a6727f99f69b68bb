//! Emails to a strict and slow mail server.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::{Shop, metric, until};
use crate::support::stand_in::StandIn;
use crate::support::{TIMEOUT, TestDir, http};

/// Starts a shop that sends its emails to the server at `smtp`.
pub async fn shop(smtp: &StandIn, from: &str) -> Shop {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::closed(dir, stripe).await;
    let (nats, flags) = (shop.deployment.broker.url(), ["--smtp", &smtp.url, "--from", from].map(str::to_string));
    shop.deployment.add_service("notifications", 1, &nats, &flags).await.expect("the service starts");
    shop
}

/// Requests a link to choose a new password.
pub async fn ask_for_link(shop: &Shop, email: &str) {
    let reply = shop.people.client.send(ApiRequest::post("/api/users/reset", json!({ "email": email }))).await;
    assert!(reply.expect("a response").status < 300);
}

async fn wait_for(smtp: &mut StandIn, words: &str) {
    until(words, async || smtp.lines().await.iter().any(|line| line.contains(words))).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn emails_wait_until_the_server_accepts_them() {
    let log = TestDir::new();
    let dir = log.path().join("mails").display().to_string();
    let mut smtp = StandIn::start(log.path(), "smtp", &["--folder", &dir, "--only-from", "other.example"]).await;
    let address = smtp.address().to_string();
    let shop = shop(&smtp, "tickets@shop.example").await;
    ask_for_link(&shop, "stall@test.example").await;
    wait_for(&mut smtp, "not owned by this account").await;
    let ready = format!("{}/readyz", shop.deployment.notifications[0].url);
    until("an operator can see it", async || {
        let response = http(TIMEOUT).get(&ready).send().await.expect("it answers");
        response.text().await.expect("text").contains("mail")
    })
    .await;
    smtp.stop();
    let mut smtp = StandIn::start(log.path(), "smtp", &["--folder", &dir, "--listen", &address]).await;
    wait_for(&mut smtp, "to stall@test.example").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn domains_beyond_ascii_get_their_emails() {
    let log = TestDir::new();
    let dir = log.path().join("mails").display().to_string();
    let mut smtp = StandIn::start(log.path(), "smtp", &["--folder", &dir]).await;
    let shop = shop(&smtp, "tickets@shop.example").await;
    let account = json!({ "email": "info@müller.de", "password": "correct horse" });
    shop.people.client.send(ApiRequest::post("/api/users/signup", account)).await.expect("a response");
    ask_for_link(&shop, "info@müller.de").await;
    wait_for(&mut smtp, "to info@xn--mller-kva.de").await;
}

/// The server takes longer for its reply than an event may stay unacknowledged, and two instances of the service run.
#[tokio::test(flavor = "multi_thread")]
async fn a_slow_server_gets_each_email_once() {
    let log = TestDir::new();
    let directory = log.path().join("mails").display().to_string();
    let mut smtp = StandIn::start(log.path(), "smtp", &["--folder", &directory, "--accept-after", "9"]).await;
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::closed(dir, stripe).await;
    let flags = ["--smtp", &smtp.url, "--from", "tickets@shop.example", "--ack-wait", "4"].map(str::to_string);
    let nats = shop.deployment.broker.url();
    shop.deployment.add_service("notifications", 2, &nats, &flags).await.expect("the services start");
    ask_for_link(&shop, "stall@test.example").await;
    let sent = async |service| metric(service, "holdfast_mails_total", &["\"reset\"", "\"sent\""]).await;
    let services = &shop.deployment.notifications;
    until("the server has replied", async || sent(&services[0]).await + sent(&services[1]).await > 0.0).await;
    let taken: Vec<String> = smtp.lines().await.into_iter().filter(|line| line.contains("took reset.")).collect();
    assert_eq!(taken.len(), 1, "{taken:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn staff_see_a_rejected_address_until_they_correct_it() {
    let log = TestDir::new();
    let dir = log.path().join("mails").display().to_string();
    let mut smtp = StandIn::start(log.path(), "smtp", &["--folder", &dir]).await;
    let shop = shop(&smtp, "tickets@shop.example").await;
    let (seller, show) = (&shop.people.seller, shop.show().await);
    let sale = json!({ "quantity": 1, "method": "cash", "email": "nobody@test.example" });
    let issued = shop.post(seller, &format!("/api/shows/{show}/issue"), sale).await;
    assert_eq!(issued.status, 201, "{issued:?}");
    let order = format!("/shows/{show}/orders/{}", issued.body["id"].as_str().expect("an id"));
    let warns = async || shop.page_of(seller, &format!("/sell{order}")).await.contains("The mail server has rejected");
    until("the order's page warns", async || warns().await).await;

    let correction = http(TIMEOUT).put(format!("{}/api{order}/email", shop.deployment.cluster.urls()[0]));
    let correction = correction.header("cookie", seller.cookie()).header("content-type", "application/json");
    let corrected = correction.body(json!({ "email": "ada@test.example" }).to_string()).send().await;
    assert_eq!(corrected.expect("a response").status(), 200);
    wait_for(&mut smtp, "to ada@test.example").await;
    assert!(!warns().await);
}

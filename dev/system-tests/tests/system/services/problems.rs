//! The parts of a shop fail, and its operator is told.

use super::mails::{ask_for_link, shop};
use super::trading::rows;
use super::{Shop, until};
use crate::support::stand_in::StandIn;
use crate::support::{TIMEOUT, TestDir, http};

impl Shop {
    /// Waits until the list has exactly these kinds, and checks that the page and `/healthz` agree.
    async fn until_problems(&self, expected: &[&str]) {
        until(&format!("the problems are {expected:?}"), async || {
            let problems = self.operator_get("problems").await;
            let has = |kind: &&str| rows(&problems).iter().any(|problem| problem["kind"] == *kind);
            rows(&problems).len() == expected.len() && expected.iter().all(has)
        })
        .await;
        let (url, status) =
            (format!("{}/healthz", self.deployment.cluster.urls()[0]), if expected.is_empty() { 200 } else { 503 });
        until("a monitor sees it", async || http(TIMEOUT).get(&url).send().await.unwrap().status() == status).await;
        assert_eq!(self.page("/operator").await.contains("Something is wrong"), !expected.is_empty());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_broker_and_dead_services_are_problems_until_they_are_back() {
    let dir = TestDir::new();
    let smtp = StandIn::start(dir.path(), "smtp", &["--folder", dir.path().join("mails").to_str().unwrap()]).await;
    let mut shop = shop(&smtp, "tickets@shop.example").await;
    shop.pay_with(&[]).await;
    shop.sold("pm_card_visa").await;
    until("the ledger knows its broker", async || shop.operator_get("deployment").await["relaysEvents"] == true).await;
    shop.deployment.payments[0].kill();
    shop.deployment.notifications[0].kill();
    shop.deployment.broker.kill();
    ask_for_link(&shop, "stall@test.example").await;
    shop.until_problems(&["payments_down", "notifications_down", "broker_fails"]).await;
    shop.deployment.broker.restart().await.unwrap();
    shop.deployment.payments[0].restart().await.unwrap();
    shop.deployment.notifications[0].restart().await.unwrap();
    shop.until_problems(&[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_mail_server_and_a_dead_provider_are_problems() {
    let dir = TestDir::new();
    let mails = dir.path().join("mails").display().to_string();
    let smtp = StandIn::start(dir.path(), "smtp", &["--folder", &mails]).await;
    let (mut shop, address) = (shop(&smtp, "tickets@shop.example").await, smtp.address().to_string());
    shop.pay_with(&[]).await;
    smtp.stop();
    std::mem::replace(&mut shop.stripe, StandIn::start(dir.path(), "stripe", &[]).await).stop();
    ask_for_link(&shop, "stall@test.example").await;
    shop.buy("pm_card_visa").await;
    shop.until_problems(&["mail_fails", "provider_fails"]).await;
    let _smtp = StandIn::start(dir.path(), "smtp", &["--folder", &mails, "--listen", &address]).await;
    shop.until_problems(&["provider_fails"]).await;
}

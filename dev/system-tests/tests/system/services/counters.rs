//! Tests that the counters of a new service are at 0, because alerts only see an increase.

use super::{Shop, until};
use crate::observe::counter;
use crate::support::stand_in::StandIn;
use crate::support::{TestDir, WAIT, http};

#[tokio::test(flavor = "multi_thread")]
async fn the_counters_of_new_services_are_at_zero() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::closed(dir, stripe).await;
    shop.pay_with(&["--public-url", "https://tickets.example"]).await;
    let outbox = shop.dir.path().join("outbox").display().to_string();
    let (nats, flags) = (shop.deployment.broker.url(), ["--outbox", &outbox].map(str::to_string));
    shop.deployment.add_service("notifications", 1, &nats, &flags).await.expect("the service starts");

    let payments: [(&str, &[(&str, &str)]); 3] = [
        ("holdfast_payments_steps_total", &[("step", "capture"), ("outcome", "fault")]),
        ("holdfast_payments_webhooks_total", &[("status", "400")]),
        ("holdfast_dead_letters_total", &[("consumer", "payments")]),
    ];
    let notifications: [(&str, &[(&str, &str)]); 3] = [
        ("holdfast_mails_total", &[("template", "confirmed"), ("outcome", "refused")]),
        ("holdfast_webhooks_total", &[("outcome", "let_go")]),
        ("holdfast_dead_letters_total", &[("consumer", "notifications")]),
    ];
    let deployment = &shop.deployment;
    for (service, wanted) in [(&deployment.payments[0], payments), (&deployment.notifications[0], notifications)] {
        let url = format!("{}/metrics", service.url);
        for (name, labels) in wanted {
            // The service listens a moment before it begins to work.
            until(name, async || {
                let shown = http(WAIT).get(&url).send().await.expect("a response").text().await.expect("text");
                counter(&shown, name, labels) == Some(0)
            })
            .await;
        }
    }
}

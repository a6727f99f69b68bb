//! A purchase through the real services, and by the commands of the README.

use std::fs;

use holdfast_measure::ports::free_addresses;

use crate::operating::{blocks, run};
use crate::support::mail::SmtpServer;
use crate::support::shop::Shop;
use crate::support::{TestDir, program, until};

#[tokio::test(flavor = "multi_thread")]
async fn a_purchase_through_the_broker_is_charged_once_and_confirmed_by_email() {
    let mut shop = Shop::open().await;
    let smtp = SmtpServer::start(shop.dir.path(), 0, 0).await;
    let flags = ["--smtp", &smtp.url, "--from", "tickets@example.org"].map(String::from);
    let nats = shop.deployment.broker.url();
    shop.deployment.add_service("notifications", 1, &nats, &flags).await.expect("the service starts");
    let locked = shop.people.lock_one().await;
    locked.pay("tok_visa").await.expect("a response");
    locked.settled("captured").await;
    assert_eq!(locked.shown().await["status"], "complete");
    let is_confirmation = |id: &String| id.contains("confirmed") && id.contains(&locked.order);
    until("the confirmation has arrived", async || smtp.taken().keys().any(is_confirmation)).await;
    let (agrees, report) = shop.reconcile().await;
    assert!(agrees && report["charges"] == 1 && report["captured"] == 1, "{report}");
}

/// Runs the commands as they are, apart from the port, against a new `holdfast dev`. They follow its first response
/// at once, because a new shop gives none until it serves.
#[test]
fn the_readmes_commands_buy_a_ticket() {
    let readme = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../README.md")).expect("README.md");
    let commands = blocks(&readme).into_iter().find(|block| block.contains("/payments")).expect("a purchase");
    let [address] = free_addresses().expect("a port").map(|address| address.to_string());
    let script = format!(
        "holdfast dev --http {address} &\n\
         until curl -fs http://{address}/livez; do sleep 0.01; done\n\
         {}\
         curl -fs -b $cookies/buyer $api/orders/$order | grep '\"status\":\"complete\"'\n",
        commands.replace("127.0.0.1:3000", &address)
    );
    let dir = TestDir::new();
    run(&script, dir.path(), program().parent().expect("a directory"), &[]);
}

//! Card numbers never get in.

use std::path::Path;
use std::sync::Arc;

use holdfast_ledger::version::Versions;
use holdfast_raft::disk::FsDisk;
use holdfast_raft::node::Options;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_testkit::node;
use serde_json::json;

use super::world::{World, usual};

const CARD: &str = "4000056655665556";

/// Collects the files below `dir` that contain `needle`.
fn files_with(dir: &Path, needle: &[u8], found: &mut Vec<String>) {
    for entry in std::fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            files_with(&path, needle, found);
        } else if std::fs::read(&path).unwrap_or_default().windows(needle.len()).any(|window| window == needle) {
            found.push(path.display().to_string());
        }
    }
}

#[tokio::test]
async fn a_card_number_is_rejected_and_stands_nowhere() {
    // The search needs real files, and their threads need the real clock.
    let directory = tempfile::tempdir().unwrap();
    let disk = Arc::new(FsDisk::open(directory.path().join("data")).unwrap());
    let world = World::with_options(usual(), Options { disk, ..node::options(Versions::SHIPPED.max) }).await;
    world.start(Arc::new(Sandbox::default()));
    let (mut buyer, order) = world.order().await;
    for written in [CARD.to_string(), format!("tok_{CARD}"), "4000 0566 5566 5556".into()] {
        let body = json!({ "token": written, "orderId": order });
        let response = buyer.send("POST", "/api/payments", Some(body)).await.is(400);
        assert_eq!(response.body["errors"][0]["code"], "raw_card_number");
        assert!(!response.body.to_string().contains(&written), "{response:?}");
    }
    // The search finds values that are there: the order's id stays in the store.
    let payment = buyer.pay(&order, "tok_visa").await;
    buyer.settled(&payment, "captured").await;
    world.node.shutdown().await;
    let (mut orders, mut cards) = (Vec::new(), Vec::new());
    let id: holdfast_ledger::id::OrderId = order.parse().unwrap();
    files_with(directory.path(), id.as_bytes(), &mut orders);
    files_with(directory.path(), CARD.as_bytes(), &mut cards);
    assert!(!orders.is_empty(), "the search finds what is there");
    assert_eq!(cards, Vec::<String>::new());
}

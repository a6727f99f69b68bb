//! The ledger stores a hash of the request under each idempotency key. A retry across an upgrade must have the same one.

use holdfast_ledger::command::{Actor, Command, IdempotencyKey};
use holdfast_ledger::entities::SignedIn;
use holdfast_testkit::client::Client;
use holdfast_testkit::world::World;
use serde_json::json;

/// The hashes are from the log of release 0.7.0.
#[tokio::test(start_paused = true)]
async fn requests_have_the_hashes_of_the_last_release() {
    let plain = json!({"title": "a", "price": 20});
    let zoned = json!({
        "title": "b", "price": 20, "startsAt": "2040-01-01T20:00", "timeZone": "Europe/Berlin", "sellsAfterStart": true,
    });
    let offset = json!({"title": "c", "price": 20, "startsAt": "2040-01-01T20:00:00+01:00"});
    let sent = json!({"title": "d", "price": 20, "delivery": "seller"});
    let no_zone = json!({"title": "e", "price": 20, "timeZone": null});
    let show =
        json!({"name": "Lear", "venue": "Barn", "startsAt": "2040-02-01T19:30", "timeZone": "UTC", "currency": "USD"});
    let discount = json!({"percent": 5, "name": "Crew", "codes": ["CREWCREW"]});
    let mut seller = Client::new().await;
    let session = seller.get("/api/users/me/sessions").await.is(200).body[0]["id"].as_str().unwrap().parse().unwrap();
    let user = SignedIn { user: seller.user_id().await.parse().unwrap(), session, epoch: 0 };
    for (path, body, request_hash) in [
        ("tickets", json!(plain), 0x826e59c52d618bafa1ee23664e8056cd_u128),
        ("tickets", json!(zoned), 0xbb440fbb3eb4836137a3c498ee3115a5),
        ("tickets", json!(offset), 0xe7a7787d2434000732d426abf43d9a51),
        ("tickets", json!(sent), 0x0c45d93515969d0f8b80876d6e35adf5),
        ("tickets", json!(no_zone), 0xb0dda4b17fd5bffde9f87d6d5ec6dcc9),
        ("tickets/bulk", json!([plain]), 0x61eee3df23563c133afbe142c611caf6),
        ("tickets/bulk", json!([plain, zoned]), 0x0b63e986ba937890a803a5215971b70a),
        ("tickets/bulk", json!([offset]), 0x4523dd09f310ca6e103c5836895390d4),
        ("tickets/bulk", json!([plain, zoned, offset, sent, no_zone]), 0x1e8a92ad50700efe0e4730a0bc80adf6),
        ("tickets/bulk", json!([no_zone]), 0xb44106293f3240c38db69244fa044854),
        ("shows", show, 0xf1da7d9507a98039ad202cf7a793d75e),
        ("organisers/me/discounts", discount, 0x270998d022e8d8712d2a11dd023d2b0a),
    ] {
        let key = format!("{request_hash:x}");
        let first = seller.with("idempotency-key", &key).post(&format!("/api/{path}"), body.clone()).await;
        assert!(first.status < 300, "{first:?}");
        // The ledger replays a key for any command that comes with its hash.
        let key = Some(IdempotencyKey { key, request_hash });
        let retry = World::shared().await.app().propose(Actor::User(user), key, Command::Tick).await.unwrap();
        assert!(retry.is_ok_and(|done| done.replayed), "{path} {body}");
    }
}

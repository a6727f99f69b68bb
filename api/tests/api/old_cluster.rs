//! A shop whose data is from an old cluster version.

use std::sync::Arc;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::Roles;
use holdfast_ledger::version::SERVED_MIN;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::Start;
use holdfast_testkit::client::{Client, PASSWORD};
use holdfast_testkit::old_cluster::start;
use serde_json::json;

#[tokio::test(start_paused = true)]
async fn after_the_raise_old_tickets_are_in_shows_and_operators_see_seats_listed_twice() {
    let disk = Arc::new(SimDisk::new(1));
    let (old, url) = start(disk.clone(), 5, Start::Bootstrap).await;
    let (mut operator, credentials) =
        (Client::anonymous(&url), json!({"email": "olga@test.com", "password": PASSWORD}));
    let user = operator.post("/api/users/signup", credentials.clone()).await.is(201).id().parse().unwrap();
    let seat = |title: &str| json!({"title": title, "price": 20, "eventName": "Lear", "startsAt": "2099-01-01T19:00:00Z", "row": "A", "seat": "1"});
    let mut twice = Vec::new();
    for title in ["Lear", "King Lear"] {
        twice.push(operator.post("/api/tickets", seat(title)).await.is(201).id());
    }
    let command = Command::SetRoles { user, roles: Roles { operator_read: true, ..Roles::default() } };
    old.propose(Submitted { actor: Actor::System, idempotency: None, command }).await.expect("a lone node leads");
    old.shutdown().await;

    let (node, url) = start(disk, SERVED_MIN, Start::Continue).await;
    node.raise(Some(SERVED_MIN), None).await.expect("the only node knows that version");
    let mut operator = Client::anonymous(&url);
    operator.post("/api/users/signin", credentials).await.is(200);
    let shows = operator.until("/api/shows", |response| response.status == 200).await.body;
    assert_eq!((&shows[0]["name"], &shows[0]["free"]), (&json!("Lear"), &json!(2)));
    let seats = operator.get("/api/operator/duplicate-seats").await.is(200).body;
    assert_eq!(seats[0]["showId"], shows[0]["id"]);
    assert_eq!(crate::shows::each(&seats[0]["tickets"], "id"), twice.iter().map(String::as_str).collect::<Vec<_>>());
    operator.delete(&format!("/api/tickets/{}", twice[1])).await.is(200);
    assert_eq!(operator.get("/api/operator/duplicate-seats").await.body, json!([]));
    node.shutdown().await;
}

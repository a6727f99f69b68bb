//! Server-sent events: their content and order, where a stream resumes, and when it closes.

use std::time::Duration;

use holdfast_ledger::command::Command;
use holdfast_testkit::client::{Client, NO_SUCH_ID, a_ticket_and_a_buyer};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use holdfast_testkit::world::short_locks;
use serde_json::{Value, json};
use tokio::task::JoinHandle;
use tokio::time::timeout;

use crate::connections;

#[tokio::test(start_paused = true)]
async fn a_ticket_is_told_at_once_and_at_every_change() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let nobody = Client::anonymous(SHARED_URL);
    let mut events = nobody.follow(&format!("/api/tickets/{ticket}/events"), None).await;
    let first = events.next().await.unwrap();
    assert_eq!((first.name.as_str(), &first.data["status"]), ("ticket", &json!("available")));
    let order = buyer.order(&ticket).await;
    let locked = events.until(|event| event.data["status"] == "locked").await;
    assert_eq!((&locked.data["orderId"], &locked.data["version"]), (&json!(order), &json!(1)));
    let index = |event: &holdfast_testkit::client::Event| event.id.as_ref().unwrap().parse::<u64>().unwrap();
    assert!(index(&locked) > index(&first));
    buyer.delete(&format!("/api/orders/{order}")).await.is(204);
    assert_eq!(events.until(|event| event.data["version"] == 2).await.data["status"], "available");
}

#[tokio::test(start_paused = true)]
async fn a_stream_goes_on_where_it_broke_off() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let path = format!("/api/tickets/{ticket}/events");
    let nobody = Client::anonymous(SHARED_URL);
    let seen = nobody.follow(&path, None).await.next().await.unwrap().id.unwrap();
    // Nothing has changed since, so the first event is the lock.
    let mut unchanged = nobody.follow(&path, Some(&seen)).await;
    let order = buyer.order(&ticket).await;
    assert_eq!(unchanged.next().await.unwrap().data["status"], "locked");
    // A change that the reader missed is sent at once.
    let mut changed = nobody.follow(&path, Some(&seen)).await;
    assert_eq!(changed.next().await.unwrap().data["orderId"], json!(order));
    for bad in ["x", "-1", "1.5", "999999999"] {
        let response = nobody.with("last-event-id", bad).get(&path).await.is(400);
        assert_eq!(response.body["errors"][0]["field"], "Last-Event-ID");
    }
    nobody.clone().get(&format!("/api/tickets/{NO_SUCH_ID}/events")).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn an_order_is_told_to_its_buyer_alone() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let path = format!("/api/orders/{order}/events");
    let mut events = buyer.follow(&path, None).await;
    let first = events.next().await.unwrap();
    assert_eq!((first.name.as_str(), &first.data["status"]), ("order", &json!("created")));
    assert!(first.data["expiresInSeconds"].as_u64().unwrap() > 0);
    buyer.pay(&order, "tok_visa").await.is(201);
    events.until(|event| event.data["status"] == "complete").await;
    Client::new().await.get(&path).await.is(401);
    Client::anonymous(SHARED_URL).get(&path).await.is(401);
}

#[tokio::test(start_paused = true)]
async fn a_lock_that_expires_is_told() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&World::new(short_locks(Default::default(), 200)).await.url).await;
    let order = buyer.order(&ticket).await;
    let mut events = buyer.follow(&format!("/api/orders/{order}/events"), None).await;
    let over = events.until(|event| event.data["status"] == "cancelled").await;
    assert_eq!((&over.data["reason"], &over.data["expiresInSeconds"]), (&json!("expired"), &json!(0)));
}

#[tokio::test(start_paused = true)]
async fn all_tickets_are_told_in_order_and_from_an_index_on() {
    let mut seller = Client::new().await;
    let nobody = Client::anonymous(SHARED_URL);
    let mut events = nobody.follow("/api/tickets/events", None).await;
    let ready = events.next().await.unwrap();
    assert_eq!(ready.name, "ready");
    let since = ready.data["logIndex"].to_string();
    let tickets: Vec<String> = vec![seller.ticket("1").await, seller.ticket("2").await];
    let mut resumed = nobody.follow("/api/tickets/events", Some(&since)).await;
    for stream in [&mut events, &mut resumed] {
        for ticket in &tickets {
            let told = stream.until(|event| event.data["id"] == json!(ticket)).await;
            assert_eq!((told.name.as_str(), &told.data["status"]), ("availability", &json!("available")));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_viewer_gets_only_the_tickets_that_they_name() {
    let mut seller = Client::new().await;
    let named = seller.ticket("1").await;
    let other = seller.ticket("2").await;
    let nobody = Client::anonymous(SHARED_URL);
    let path = format!("/api/tickets/events?tickets={named},{NO_SUCH_ID}");
    let mut events = nobody.follow(&path, None).await;
    let since = events.next().await.unwrap().id.unwrap();
    let mut buyer = Client::new().await;
    buyer.order(&other).await;
    buyer.order(&named).await;
    let mut resumed = nobody.follow(&path, Some(&since)).await;
    assert_eq!(resumed.next().await.unwrap().name, "ready");
    for stream in [&mut events, &mut resumed] {
        let change = stream.next().await.unwrap().data;
        assert_eq!((&change["id"], &change["status"]), (&json!(named), &json!("locked")));
    }
    let too_many: Vec<String> = (0..=100).map(|number| format!("{number:024}")).collect();
    for bad in ["", "x", &too_many.join(",")] {
        let response = nobody.clone().get(&format!("/api/tickets/events?tickets={bad}")).await.is(400);
        assert_eq!(response.body["errors"][0]["field"], "tickets");
    }
}

#[tokio::test(start_paused = true)]
async fn a_sleeping_stream_wakes_for_its_own_rows() {
    let (ticket, mut holder) = a_ticket_and_a_buyer(SHARED_URL).await;
    holder.order(&ticket).await;
    let mut waiter = Client::new().await;
    let line = format!("/api/tickets/{ticket}/line");
    let of_ticket = holder.follow(&format!("/api/tickets/{ticket}/events"), None).await;
    let of_waits = waiter.follow("/api/users/me/waiting-list/events", None).await;
    let of_list = holder.follow(&format!("/api/tickets/events?tickets={NO_SUCH_ID}"), None).await;
    let [of_ticket, of_waits, of_list] = [of_ticket, of_waits, of_list].map(|mut events| {
        tokio::spawn(async move {
            events.next().await;
            events.next().await.unwrap().data
        })
    });
    // A stream also looks by itself, but only every three seconds.
    let soon = async |second: JoinHandle<Value>| timeout(Duration::from_secs(1), second).await.expect("it is woken");
    waiter.post(&line, json!({})).await.is(201);
    assert_eq!(soon(of_ticket).await.unwrap()["lineLength"], 1);
    assert_eq!(soon(of_waits).await.unwrap()["waiting"], 1);
    holder.post("/api/users/signout", json!({})).await.is(200);
    assert_eq!(soon(of_list).await.unwrap()["reason"], "signed_out");
}

#[tokio::test(start_paused = true)]
async fn readers_too_far_behind_are_told_to_reload() {
    let mut seller = Client::new().await;
    for batch in 0..3 {
        let rows: Vec<_> = (0..800).map(|n| json!({"title": format!("many {batch} {n}"), "price": 1})).collect();
        seller.post("/api/tickets/bulk", json!(rows)).await.is(200);
    }
    let mut events = Client::anonymous(SHARED_URL).follow("/api/tickets/events", Some("1")).await;
    assert_eq!(events.next().await.unwrap().name, "reset");
}

#[tokio::test(start_paused = true)]
async fn a_stream_ends_with_its_readers_session() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let path = format!("/api/tickets/{ticket}/events");
    let mut of_banned = buyer.follow(&path, None).await;
    of_banned.next().await.unwrap();
    let me = buyer.get("/api/users/currentuser").await.body["currentUser"]["id"].as_str().unwrap().to_string();
    World::shared().await.as_system(Command::BanUser { user: me.parse().unwrap() }).await;
    assert_eq!(of_banned.until(|event| event.name == "end").await.data["reason"], "banned");
    assert!(of_banned.next().await.is_none());

    let mut other = Client::new().await;
    let mut of_signed_out = other.follow(&path, None).await;
    of_signed_out.next().await.unwrap();
    other.post("/api/users/signout", json!({})).await.is(200);
    assert_eq!(of_signed_out.until(|event| event.name == "end").await.data["reason"], "signed_out");
}

#[tokio::test(start_paused = true)]
async fn a_server_that_stops_ends_its_streams() {
    let ticket = Client::new().await.ticket("20").await;
    let (addr, stop, served) = connections::start(Default::default()).await;
    let url = format!("http://{addr}");
    let mut events = Client::anonymous(&url).follow(&format!("/api/tickets/{ticket}/events"), None).await;
    events.next().await.unwrap();
    stop.send(()).unwrap();
    assert_eq!(events.until(|event| event.name == "end").await.data["reason"], "stopping");
    assert!(events.next().await.is_none());
    tokio::time::timeout(std::time::Duration::from_secs(10), served)
        .await
        .expect("nothing holds it back")
        .unwrap()
        .unwrap();
}

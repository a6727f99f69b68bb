//! Viewers of streams cost buyers neither reads nor slots.

use std::time::Duration;

use futures_util::FutureExt;
use holdfast_api::RateLimits;
use holdfast_api::app::ticket_changes::{Gap, Subscription, TicketChange, TicketChanges};
use holdfast_ledger::id::{Id, TicketId};
use holdfast_testkit::client::{Client, a_ticket_and_a_buyer};
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::World;
use serde_json::json;
use tokio::time::sleep;

use crate::limits::behind_a_proxy;

/// The time within which every stream has handled a change.
const SPREAD: Duration = Duration::from_millis(600);

#[tokio::test(start_paused = true)]
async fn a_thousand_viewers_do_not_double_the_rows_that_a_lock_reads() {
    let world = World::fresh().await;
    let show = Show::standing(&world.url, 20, 10).await;
    let (ticket, waiter) = a_ticket_and_a_buyer(&world.url).await;
    let buyer = Client::signed_up(&world.url).await;
    let rows_of_a_lock = async || {
        let before = world.rows_read();
        show.order(&buyer, json!({"quantity": 1})).await.is(201);
        sleep(SPREAD).await;
        world.rows_read() - before
    };
    rows_of_a_lock().await;
    let alone = rows_of_a_lock().await;

    let nobody = Client::anonymous(&world.url);
    let streams = [
        (&nobody, "/api/tickets/events".to_string()),
        (&waiter, format!("/api/tickets/events?tickets={ticket}")),
        (&nobody, format!("/api/tickets/{ticket}/events")),
        (&waiter, "/api/users/me/waiting-list/events".to_string()),
    ];
    for (viewer, path) in streams.iter().cycle().take(1_000) {
        let mut events = viewer.follow(path, None).await;
        tokio::spawn(async move { while events.next().await.is_some() {} });
    }
    sleep(SPREAD).await;
    let watched = rows_of_a_lock().await;
    assert!(watched <= 2 * alone, "{watched} rows with viewers, and {alone} without");
}

#[tokio::test(start_paused = true)]
async fn viewers_do_not_take_the_slot_of_a_checkout() {
    let visitor = behind_a_proxy(World::shared().await, RateLimits::default());
    let mut buyer = visitor("192.0.2.1");
    let mut signed_up = Client::new().await;
    let order = signed_up.order(&Client::new().await.ticket("20").await).await;
    buyer.cookie = signed_up.cookie;
    let mut streams = Vec::new();
    for number in 0..2_000 {
        streams.push(visitor(&format!("192.0.2.{}", 1 + number / 50)).follow("/api/tickets/events", None).await);
        if number == 49 {
            assert_eq!(buyer.status_of("GET", "/api/tickets/events", None).await, 429);
        }
    }
    assert_eq!(visitor("192.0.2.99").status_of("GET", "/api/tickets/events", None).await, 503);
    let mut checkout = buyer.follow(&format!("/api/orders/{order}/events"), None).await;
    assert_eq!(checkout.next().await.unwrap().name, "order");
}

fn ticket(number: u64) -> TicketId {
    TicketId(Id::mint(0, number, 0))
}

/// Adds `count` changes of one ticket after the event `after`.
fn change(ring: &TicketChanges, number: u64, after: u64, count: u64) {
    let frames = (after + 1..=after + count).map(|seq| TicketChange {
        seq,
        ticket: ticket(number),
        frame: seq.to_string().into(),
    });
    ring.extend(after, frames.collect(), after + count);
    ring.wake(usize::MAX);
}

fn is_woken(viewer: &Subscription) -> bool {
    viewer.signal.notified().now_or_never().is_some()
}

#[test]
fn a_viewer_sleeps_through_any_number_of_other_changes() {
    let ring = TicketChanges::default();
    let of_one = ring.subscribe([ticket(1)].into(), 0, || {});
    let of_all = ring.subscribe([].into(), 0, || panic!("one task serves all"));
    assert_eq!([of_one.take(0), of_all.take(0)], [Ok(Vec::new()), Ok(Vec::new())]);
    change(&ring, 2, 0, 20_000);
    assert_eq!([is_woken(&of_one), is_woken(&of_all)], [false, true]);
    assert_eq!(of_all.take(20_000), Err(Gap::Missed));
    change(&ring, 1, 20_000, 1);
    assert!(is_woken(&of_one));
    for viewer in [&of_one, &of_all] {
        assert_eq!(viewer.take(20_001), Ok(vec!["20001".into()]));
    }
}

#[test]
fn a_viewer_learns_of_events_that_the_task_has_not_read() {
    let ring = TicketChanges::default();
    let viewer = ring.subscribe([ticket(1)].into(), 0, || {});
    assert_eq!(viewer.take(0), Ok(Vec::new()));
    change(&ring, 2, 500, 1);
    assert!(is_woken(&viewer));
    assert_eq!(viewer.take(501), Err(Gap::Missed));
    ring.close();
    assert!(is_woken(&viewer));
    assert_eq!(viewer.take(501), Err(Gap::Closed));
    assert_eq!(ring.continue_after(), None);
}

//! While a payment waits on a node, new arrivals run a few at a time, and buyers who hold tickets pass them.

use std::future::pending;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::join_all;
use holdfast_api::app::arrivals::Arrival;
use holdfast_api::app::priority::Priority;
use holdfast_testkit::client::Client;
use holdfast_testkit::slots::all_slots;
use holdfast_testkit::world::World;
use holdfast_testkit::{network, until};

#[tokio::test(start_paused = true)]
async fn arrivals_are_limited_as_long_as_a_buyer_waits_for_the_provider() {
    let world = World::shared().await;
    let app = world.app();
    let url = network::serve(app.clone());
    let ticket = Client::signed_up(&url).await.ticket("20.00").await;
    let mut buyer = Client::signed_up(&url).await;
    let order = buyer.order(&ticket).await;
    assert!(!app.priority.is_limited(Arrival::Begin));
    tokio::select! {
        response = buyer.pay(&order, "tok_slow") => panic!("arrivals were never limited: {response:?}"),
        () = until("arrivals are limited", async || app.priority.is_limited(Arrival::Begin)) => {}
    }
    until("the limit ends", async || !app.priority.is_limited(Arrival::Begin)).await;
}

#[tokio::test(start_paused = true)]
async fn a_request_that_hangs_gives_up_its_slot() {
    let priority = Priority::default();
    let mut slots = all_slots(&priority, Arrival::Begin);
    slots.pop();
    tokio::select! {
        biased;
        () = priority.run(Arrival::Begin, true, pending()) => unreachable!("it never ends"),
        () = priority.run(Arrival::Begin, true, async { assert_eq!(priority.in_flight(Arrival::Begin), 2) }) => {}
        () = until("the slot is given up", async || false) => {}
    }
}

#[tokio::test(start_paused = true)]
async fn a_flood_of_pages_is_limited_before_the_first_payment() {
    let priority = Priority::default();
    let mut flood = Vec::new();
    for _ in 0..128 {
        assert!(!priority.is_limited(Arrival::Look));
        let mut page = Box::pin(priority.run(Arrival::Look, false, pending::<()>()));
        assert!(page.as_mut().now_or_never().is_none());
        flood.push(page);
    }
    assert!(priority.is_limited(Arrival::Look) && !priority.is_limited(Arrival::Begin));
}

#[tokio::test(start_paused = true)]
async fn a_page_gives_way_until_a_lock_ends_or_for_a_short_time() {
    let priority = Priority::default();
    let run = |arrival| Box::pin(priority.run(arrival, priority.is_limited(arrival), async {}));
    let lock = priority.lock();
    assert!(run(Arrival::Begin).now_or_never().is_some());
    run(Arrival::Look).await;
    let mut page = run(Arrival::Look);
    assert!(page.as_mut().now_or_never().is_none());
    drop(lock);
    assert!(page.now_or_never().is_some());
}

#[tokio::test(start_paused = true)]
async fn the_more_payments_wait_the_fewer_orders_run() {
    let (priority, cores) = (Priority::default(), std::thread::available_parallelism().unwrap().get());
    let running = |payments_per_core: usize| {
        let _payments: Vec<_> = (0..payments_per_core * cores).map(|_| priority.payment()).collect();
        [Arrival::Look, Arrival::Begin].map(|arrival| all_slots(&priority, arrival).len() / cores)
    };
    assert_eq!([0, 1, 7, 1_000].map(running), [[4, 32], [4, 16], [4, 4], [4, 1]]);
}

#[tokio::test(start_paused = true)]
async fn pages_are_shed_while_orders_queue_for_too_long() {
    let world = World::shared().await;
    let app = world.app();
    let mut visitor = Client::anonymous(&network::serve(app.clone()));
    let mut slots = all_slots(&app.priority, Arrival::Begin);
    slots.pop();
    // Each order keeps the only free slot for its whole lease.
    let orders = join_all((0..600).map(|_| app.priority.run(Arrival::Begin, true, pending::<()>())));
    let page = async {
        until("the requests wait", async || app.priority.order_wait() > Duration::from_secs(10)).await;
        visitor.get("/api/tickets").await
    };
    tokio::select! {
        _ = orders => unreachable!("they never end"),
        page = page => assert_eq!(page.is(503).code(), "overloaded"),
    }
    assert_eq!(app.priority.order_wait(), Duration::ZERO);
    visitor.get("/api/tickets").await.is(200);
}

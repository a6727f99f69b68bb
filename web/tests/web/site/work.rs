//! The costly work of pages is charged to the visitor's address, and large files do not delay small ones.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use axum::body::Body;
use futures_util::FutureExt;
use holdfast_api::Quota;
use holdfast_api::app::fair_share::{FairShares, Work};
use holdfast_api::app::limits::{self, Peer};
use holdfast_api::app::metering::Meter;
use holdfast_api::app::worker_pool::PoolLimits;
use holdfast_testkit::client::Client;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::World;
use http::Request;
use http_body_util::BodyExt;
use serde_json::json;
use tower::ServiceExt;

fn peer(number: u8) -> Peer {
    Peer(IpAddr::V4(Ipv4Addr::new(192, 0, 2, number)))
}

/// Returns a request with a user's session, as a page sends it to the API when it is uncounted.
fn request(user: &Client, method: &str, path: &str, body: Body) -> Request<Body> {
    let request = Request::builder().method(method).uri(path).header("content-type", "application/json");
    request.header("cookie", user.cookie.clone().unwrap()).body(body).unwrap()
}

#[tokio::test(start_paused = true)]
async fn a_download_waits_once_its_address_has_used_up_the_budget() {
    let world = World::shared().await;
    let (app, show) = (world.app(), Show::standing(&world.url, 5, 9).await);
    let (site, guests) = (crate::router(app.clone()), format!("/sell/shows/{}/guests.csv", show.id));
    for (number, path) in (1..).zip(["/sell/accounts.csv", "/sell/sales.csv", guests.as_str()]) {
        let begin = async || {
            let mut sent = request(&show.organiser, "GET", path, Body::empty());
            sent.extensions_mut().insert(peer(number));
            let response = site.clone().oneshot(sent).await.unwrap();
            assert_eq!(response.status(), 200, "{path}");
            response.into_body()
        };
        assert!(!begin().await.collect().await.unwrap().to_bytes().is_empty(), "{path}");
        let mut file = begin().await;
        app.limiter.processing(limits::Client { kind: limits::ClientKind::Staff, ..peer(number).into() }, u32::MAX);
        assert!(file.frame().now_or_never().is_none(), "{path}");
    }
}

/// Without a debt, 41 requests may begin at once during a rush. A thousand rows count as 16 of them.
#[tokio::test(start_paused = true)]
async fn rows_that_a_page_sends_uncounted_use_the_share_of_its_address() {
    let (app, seller) = (World::shared().await.app(), Client::new().await);
    let shares = Arc::new(FairShares::new(Quota { requests: 1, window_s: 3_600 }, 1));
    let meter = Meter { limiter: app.limiter.clone(), shares: shares.clone(), client: peer(1).into() };
    let rows = json!(vec![json!({"title": "x", "price": 5}); 1_000]).to_string();
    let sent = request(&seller, "POST", "/api/tickets/bulk?check=true", rows.into());
    assert_eq!(meter.run(false, crate::router(app).oneshot(sent)).await.unwrap().unwrap().status(), 200);

    tokio::task::yield_now().await;
    (2..100).for_each(|number| shares.charge(peer(number), Work::Requests, Duration::from_millis(5)));
    let turns: Vec<_> = (0..50).map_while(|_| shares.turn(peer(1), Work::Bulk).now_or_never()).collect();
    assert_eq!(turns.len(), 25);
}

#[tokio::test(start_paused = true)]
async fn a_small_pdf_is_printed_while_large_files_fill_their_queue() {
    let world = World::fresh().await;
    let mut show = Show::draft(&Client::signed_up(&world.url).await, json!({"ticketsPerBuyerMax": 30})).await;
    show.category(json!({"name": "Standing", "price": 0, "capacity": 30})).await;
    show.publish().await;
    let (collector, mut small) = (Client::signed_up(&world.url).await, String::new());
    for _ in 0..3 {
        small = show.order(&collector, json!({"quantity": 7})).await.is(201).id();
    }
    let app = world.app();
    let (release, released) = mpsc::channel::<()>();
    let mut running = Box::pin(app.file_workers.run(None, move || released.recv().is_ok()));
    assert!((&mut running).now_or_never().is_none());
    let mut waiting = Vec::new();
    for _ in 1..PoolLimits::FILES.queued_max {
        let mut job = Box::pin(app.file_workers.run(None, || ()));
        assert!((&mut job).now_or_never().is_none());
        waiting.push(job);
    }
    let pdf = async |id: &str| {
        let sent = request(&collector, "GET", &format!("/my/tickets/{id}/tickets.pdf"), Body::empty());
        crate::router(app.clone()).oneshot(sent).await.unwrap().status().as_u16()
    };
    assert_eq!((pdf(&small).await, pdf(&show.id).await), (200, 503));
    drop(waiting);
    release.send(()).unwrap();
    assert!(running.await.unwrap());
    assert_eq!(pdf(&show.id).await, 200);
}

//! Load shedding: an overloaded node rejects new requests immediately, and still serves buyers who hold a ticket.

use std::time::Duration;

use holdfast_api::App;
use holdfast_api::app::arrivals::{Arrival, InFlightRequest};
use holdfast_testkit::client::{Client, TestResponse};
use holdfast_testkit::world::{World, service_key};
use holdfast_testkit::{clock, network};
use serde_json::json;
use tokio::time::Instant;

/// Fills a node's queue with new requests while others complete slowly, until it rejects even orders. It stays
/// overloaded as long as they wait.
async fn crowd(app: &App) -> Vec<InFlightRequest<'_>> {
    let waiting =
        (0..5_000).map(|_| app.arrivals.admit(Arrival::Look, Duration::ZERO).expect("the node is calm")).collect();
    let began = Instant::now();
    while let Ok(served) = app.arrivals.admit(Arrival::Begin, Duration::ZERO) {
        served.answered();
        assert!(began.elapsed() < Duration::from_secs(60), "it refuses nobody");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    // The first span may have begun up to half a second earlier.
    assert!(began.elapsed() >= Duration::from_millis(400), "a moment is no overload");
    waiting
}

/// Asserts that a new request was shed, and told when to retry.
fn is_refused(response: TestResponse) -> TestResponse {
    let response = response.is(503);
    let retry_after_s: u64 = response.header("retry-after").parse().unwrap();
    assert!((2..=30).contains(&retry_after_s), "{response:?}");
    assert_eq!((response.header("cache-control"), response.header("x-content-type-options")), ("no-store", "nosniff"));
    assert!(!response.header("x-request-id").is_empty(), "{response:?}");
    response
}

#[tokio::test(start_paused = true)]
async fn an_overloaded_node_rejects_newcomers_alone() {
    let world = World::shared().await;
    let app = world.app();
    let url = network::serve(app.clone());
    let mut seller = Client::signed_up(&url).await;
    let (paid, released, wanted) =
        (seller.ticket("20.00").await, seller.ticket("20.00").await, seller.ticket("20.00").await);
    let mut buyer = Client::signed_up(&url).await;
    let (to_pay, to_release) = (buyer.order(&paid).await, buyer.order(&released).await);

    // Pages set a cookie, and the client keeps only the last one.
    let mut visitor = Client::anonymous(&url);
    let session = buyer.cookie.clone();

    let waiting = crowd(&app).await;
    let page = is_refused(visitor.get(&format!("/tickets/{wanted}")).await);
    assert_eq!(page.header("content-type"), "text/html; charset=utf-8");
    assert!(page.text.contains("Many people want tickets right now") && page.text.contains("\"refresh\""), "{page:?}");
    let form = is_refused(visitor.post(&format!("/tickets/{wanted}/buy"), json!({})).await);
    assert!(form.text.contains("Go back and send it again") && !form.text.contains("\"refresh\""), "{form:?}");
    // Otherwise the pages' script reports a lost response, and does not know when to retry.
    assert!(form.text.contains("<main id=\"main\" class=\"failure\">"), "{form:?}");
    for path in ["/api/tickets".to_string(), format!("/api/tickets/{wanted}/events")] {
        assert_eq!(is_refused(buyer.get(&path).await).code(), "overloaded", "{path}");
    }
    let order = is_refused(buyer.post("/api/orders", json!({"ticketId": wanted})).await);
    assert_eq!((order.code(), &order.body["done"]), ("overloaded", &json!(false)));
    assert_eq!(order.body["instance"], "/api/orders");

    buyer.pay(&to_pay, "tok_visa").await.is(201);
    buyer.delete(&format!("/api/orders/{to_release}")).await.is(204);
    buyer.get(&format!("/orders/{to_pay}")).await.is(200);
    visitor.get("/livez").await.is(200);
    assert_eq!(visitor.get("/api/tickets/verify?token=x").await.is(200).body["reason"], "malformed", "at the door");
    let now_s = clock::now_s();
    let token = format!("Bearer {}", service_key().token("holdfast", now_s));
    let mut service = Client::anonymous(&url).with("authorization", token);
    service.get(&format!("/api/tickets/{wanted}")).await.is(200);

    drop(waiting);
    visitor.get(&format!("/tickets/{wanted}")).await.is(200);
    buyer.cookie = session;
    buyer.order(&wanted).await;
}

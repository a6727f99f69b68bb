//! Holders of tickets pass the visitors who wait for a page.

use std::pin::pin;

use holdfast_api::app::arrivals::Arrival;
use holdfast_testkit::client::Client;
use holdfast_testkit::slots::all_slots;
use holdfast_testkit::world::{World, service_key};
use holdfast_testkit::{clock, network, until};
use serde_json::json;

#[tokio::test(start_paused = true)]
async fn holders_and_services_pass_the_arrivals_that_wait_for_a_slot() {
    let world = World::shared().await;
    let app = world.app();
    let url = network::serve(app.clone());
    let (mut seller, mut buyer, mut late) =
        (Client::signed_up(&url).await, Client::signed_up(&url).await, Client::signed_up(&url).await);
    let (paid, released, wanted) =
        (seller.ticket("20.00").await, seller.ticket("20.00").await, seller.ticket("20.00").await);
    let (to_pay, to_release) = (buyer.order(&paid).await, buyer.order(&released).await);
    let (mut visitor, page) = (Client::anonymous(&url), format!("/tickets/{wanted}"));

    let slots = [Arrival::Look, Arrival::Begin].map(|arrival| all_slots(&app.priority, arrival));
    // Without a payment, nobody needs a slot.
    visitor.get(&page).await.is(200);
    let _payment = app.priority.payment();
    let mut arrivals = pin!(async {
        tokio::select! {
            _ = visitor.get(&page) => {}
            _ = late.post("/api/orders", json!({ "ticketId": wanted })) => {}
        }
    });
    let holders = async {
        until("the requests wait", async || {
            [Arrival::Look, Arrival::Begin].map(|arrival| app.priority.in_flight(arrival)) == [1, 1]
        })
        .await;
        let status = buyer.pay(&to_pay, "tok_visa").await.status;
        assert!([201, 202].contains(&status), "{status}");
        buyer.delete(&format!("/api/orders/{to_release}")).await.is(204);
        buyer.get(&format!("/orders/{to_pay}")).await.is(200);
        let now_s = clock::now_s();
        let token = format!("Bearer {}", service_key().token("holdfast", now_s));
        Client::anonymous(&url).with("authorization", token).get(&format!("/api/tickets/{wanted}")).await.is(200);
    };
    tokio::select! {
        () = &mut arrivals => panic!("an arrival ran without a slot"),
        () = holders => {}
    }
    drop(slots);
    arrivals.await;
}

//! The receipt that the notifications service attaches to an email.

use std::sync::{Arc, Mutex};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_util::future::BoxFuture;
use holdfast_events::broker::SharedBroker;
use holdfast_events::memory::Memory;
use holdfast_ledger::command::Service;
use holdfast_relay::outbox::NodeOutbox;
use holdfast_relay::publisher::Relay;
use holdfast_services::client::{InProcess, Signed};
use holdfast_services::key::ServiceKey;
use holdfast_services::notifications::transport::{DeliveryError, EmailTransport};
use holdfast_services::notifications::{Email, Notifications, SentLog, Settings};
use holdfast_testkit::client::Client;
use holdfast_testkit::pseudo::pdf_text;
use holdfast_testkit::refunds::capture;
use holdfast_testkit::shows::{Show, segment};
use holdfast_testkit::world::World;
use holdfast_testkit::{clock, until};
use serde_json::json;

use crate::browser::Browser;

/// A mail server that keeps the last attached receipt.
#[derive(Default)]
struct LastReceipt(Mutex<Option<Vec<u8>>>);

impl EmailTransport for LastReceipt {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        if let Some((_, part)) = String::from_utf8_lossy(email.bytes()).split_once("filename=\"Receipt-") {
            let body = part.split_once("\r\n\r\n").unwrap().1.split("\r\n--").next().unwrap();
            *self.0.lock().unwrap() = Some(STANDARD.decode(body.replace("\r\n", "")).unwrap());
        }
        Box::pin(std::future::ready(Ok(())))
    }
}

/// Starts the relay and the notifications service for the shared shop.
async fn start_emails(mail: Arc<LastReceipt>) {
    let world = World::shared().await;
    let broker: SharedBroker = Arc::new(Memory::new(0, 10_000));
    let relay = Relay::new(NodeOutbox::new(world.node.clone()), broker.clone(), Default::default());
    tokio::spawn(async move { relay.run().await });

    let key = ServiceKey::from_seed(Service::Notifications, &[3; 32]);
    world.as_system(key.register()).await;
    let app = world.app();
    let api = Arc::new(InProcess::<_, axum::body::Body>::new(holdfast_api::router(app.clone())));
    let api = Signed::new(api, key, &app.settings.issuer, clock::wall());
    let sender = "tickets@example.org".parse().unwrap();
    let settings = Settings { public_url: world.url.clone(), sender, allow_private: false };
    tokio::spawn(async move {
        let (_running, stop) = tokio::sync::watch::channel(false);
        Notifications::new(api, broker, mail, SentLog::memory(100), settings).run(stop).await;
    });
}

#[tokio::test(start_paused = true)]
async fn a_receipt_has_the_same_text_from_the_page_and_in_the_email() {
    let mail = Arc::new(LastReceipt::default());
    start_emails(mail.clone()).await;
    let mut organiser = Client::new().await;
    organiser.put("/api/organisers/me", json!({"name": "Riverside", "taxNumber": "CHE-116.281.710"})).await.is(200);
    let mut show = Show::draft(&organiser, json!({"name": "Hamlet", "venue": "Hall"})).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 32, "taxRate": "7.7"})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 1)]})).await.is(200);
    show.publish().await;

    let (browser, mut buyer) = Browser::with_client().await;
    let order = show.order(&buyer, json!({"categoryId": stalls, "quantity": 1})).await.is(201).id();
    capture(&mut buyer, &order).await;
    until("the receipt is emailed", async || mail.0.lock().unwrap().is_some()).await;

    let from_page = pdf_text(&browser.file(&format!("/orders/{order}/receipts.pdf")).await);
    assert!(from_page.contains("A-000001") && from_page.contains("seat"), "{from_page}");
    assert_eq!(pdf_text(&mail.0.lock().unwrap().take().unwrap()), from_page);
}

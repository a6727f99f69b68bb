//! The payments service in a node's process, for `holdfast dev` and for a cluster without a broker.
//!
//! Every node runs one and works on what is open while it leads, over its own routes, without a socket. The book of its
//! bank is the process's own. It takes no payments in a cluster whose provider is Stripe.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use holdfast_api::App;
use holdfast_ledger::command::Service;
use holdfast_services::client::{InProcess, Signed};
use holdfast_services::key::ServiceKey;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::{Pauses, Saga, Settings};
use holdfast_services::system_clock;

use crate::commands::service::publish;
use crate::data_dir::SEED_BYTES;

/// The longest pause between two looks at a payment.
const REST: Duration = Duration::from_millis(500);

/// Payments in progress at a time. Each waits for the node a few times, and for longer when the node is busy. With
/// fewer payments at a time, the buyers of a busy sale would wait for each other.
const IN_HAND_MAX: usize = 2_048;

/// Works until dropped.
pub async fn run(app: App, router: Router, seed: [u8; SEED_BYTES], sandbox: Arc<Sandbox>) {
    let key = ServiceKey::from_seed(Service::Payments, &seed);
    publish(&app.node, &key).await;
    let api = Arc::new(InProcess::<Router, Body>::new(router));
    let api = Signed::new(api, key, &app.settings.issuer, system_clock());
    // Asking the sandbox costs nothing, and it sends no webhooks.
    let pauses = Pauses {
        longest: REST,
        waiting: REST,
        pending_refund: REST,
        each_waiting: Duration::ZERO,
        ..Pauses::default()
    };
    let settings = Settings { in_hand_max: IN_HAND_MAX, sweep_interval: None, pauses, ..Settings::default() };
    let saga = Saga::new(api, sandbox, settings);
    let ring = async {
        let mut seen = 0;
        loop {
            seen = app.payments_due(seen).await;
            saga.ring();
        }
    };
    saga.run(ring).await;
}

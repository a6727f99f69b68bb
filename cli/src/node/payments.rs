//! The payments service in a node's process, for `holdfast dev` and for a cluster without a broker.
//!
//! Every node runs one, which processes the open payments while the node leads, through its own routes and without a
//! socket. Its sandbox provider keeps its charges in this process. It accepts no payments in a cluster whose provider
//! is Stripe, or in which a node has stated that payments are taken elsewhere.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use holdfast_api::App;
use holdfast_ledger::command::{Actor, Command, Service, Submitted};
use holdfast_raft::node::{Consistency, Node};
use holdfast_services::client::{InProcess, Signed};
use holdfast_services::key::ServiceKey;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::{BackoffSettings, Saga, Settings};
use holdfast_services::system_clock;

use crate::commands::service::publish;
use crate::data_dir::SEED_BYTES;

/// The maximum interval between two polls of a payment.
const REST: Duration = Duration::from_millis(500);

/// The maximum number of payments in flight. Each waits for the node a few times, and for longer under load. With a
/// lower limit, the buyers of a busy sale would queue behind each other.
const IN_HAND_MAX: usize = 2_048;

/// The interval at which a node checks that the ledger has its statement.
const STATEMENT_INTERVAL: Duration = Duration::from_secs(1);

/// Records for the cluster that payments are taken elsewhere. Never returns.
pub async fn state_elsewhere(node: Node) {
    let command = Command::RecordPaymentsElsewhere;
    loop {
        let is_missing = node.read(Consistency::Stale, |state| Ok(!state.deployment()?.payments_elsewhere)).await;
        if is_missing == Ok(true) {
            // A failure is retried after the interval.
            let _ = node.propose(Submitted { actor: Actor::System, idempotency: None, command: command.clone() }).await;
        }
        tokio::time::sleep(STATEMENT_INTERVAL).await;
    }
}

/// Returns whether the sandbox within a node may process the cluster's payments.
fn is_sandbox_in_charge(node: &Node) -> bool {
    let deployment = node.read_now(|state| state.deployment());
    deployment.is_ok_and(|it| it.uses_sandbox_within_nodes())
}

/// Works until dropped.
pub async fn run(app: App, router: Router, seed: [u8; SEED_BYTES], sandbox: Arc<Sandbox>) {
    // An excluded sandbox reports an error, which would be wrong for a node that is meant to take no payments.
    while !app.settings.takes_payments && !is_sandbox_in_charge(&app.node) {
        tokio::time::sleep(STATEMENT_INTERVAL).await;
    }
    let key = ServiceKey::from_seed(Service::Payments, &seed);
    publish(&app.node, &key).await;
    let api = Arc::new(InProcess::<Router, Body>::new(router));
    let api = Signed::new(api, key, &app.settings.issuer, system_clock());
    // Polling the sandbox is cheap, and it sends no webhooks.
    let pauses = BackoffSettings {
        longest: REST,
        waiting: REST,
        pending_refund: REST,
        each_waiting: Duration::ZERO,
        ..BackoffSettings::default()
    };
    let settings = Settings {
        in_hand_max: IN_HAND_MAX,
        sweep_interval: None,
        pauses,
        is_within_node: true,
        ..Settings::default()
    };
    let saga = Saga::new(api, sandbox, settings);
    let notify = async {
        let mut seen = 0;
        loop {
            seen = app.payments_due(seen).await;
            saga.notify();
        }
    };
    let notify_payouts = async {
        loop {
            app.payouts_due().await;
            saga.notify_payouts();
        }
    };
    saga.run(async {
        tokio::join!(notify, notify_payouts);
    })
    .await;
}

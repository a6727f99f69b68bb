//! Checks the broker, the two services, and the dependencies of which they report.

use std::time::Duration;

use holdfast_ledger::command::Service;
use holdfast_ledger::entities::{Deployment, Provider};
use holdfast_ledger::query;
use holdfast_raft::node::ProblemKind;

use crate::app::App;
use crate::app::observations::{Dependency, REPORT_TTL, RESTART_MAX};

/// A reported failure is a problem after this time, which includes that of its last report.
const REPORT_DELAY: Duration = Duration::from_secs(40);

const PAYMENTS_DOWN: &str =
    "Nobody can pay, because the payments service calls no node. Start it, or read in its log why it cannot.";
const NOTIFICATIONS_DOWN: &str = "Buyers get no tickets by email, because the notifications service calls no node. \
    Start it, or read in its log why it cannot.";
const PROVIDER_FAILS: &str = "Payments wait or fail, because the payment provider is unreachable or its key is wrong for \
    at least one instance of the payments service. Check the provider's status page, and the log of each instance.";
const MAIL_FAILS: &str = "Buyers get no tickets by email, because the mail server is unreachable or rejects the shop. \
    Correct the cause that the log of the notifications service names, and the waiting emails are sent.";

pub(super) async fn check(app: &App) {
    app.node.learn_service_calls().await;
    let read =
        app.node.read_now(|state| Ok((state.deployment()?, query::service_keys(state)?, state.meta().event_seq)));
    let Ok((deployment, keys, emitted)) = read else { return };
    let leads = app.node.stats().leads;
    // A service within a node's process does not poll, and does not stop alone.
    let pays_elsewhere =
        app.settings.takes_payments && (deployment.payments_elsewhere || deployment.provider != Provider::Sandbox);
    for (service, is_process, kind, message) in [
        (Service::Payments, pays_elsewhere, ProblemKind::PaymentsDown, PAYMENTS_DOWN),
        (Service::Notifications, deployment.relays_events, ProblemKind::NotificationsDown, NOTIFICATIONS_DOWN),
    ] {
        app.node.note_service_needed(service, is_process);
        let is_expected = leads && is_process && keys.iter().any(|(_, key)| key.service == service);
        let is_down = is_expected && app.node.silence_of(service) >= REPORT_TTL;
        app.observe(kind, RESTART_MAX, is_down.then(|| message.into()));
    }
    for (dependency, kind, message) in [
        (Dependency::Provider, ProblemKind::ProviderFails, PROVIDER_FAILS),
        (Dependency::Mail, ProblemKind::MailFails, MAIL_FAILS),
    ] {
        app.observe(kind, REPORT_DELAY, app.monitor.fails(dependency).then(|| message.into()));
    }
    let unreachable = app.monitor.fails(Dependency::Nats).then_some("a service cannot reach the broker. Start NATS");
    // A relay needs a quorum too, and one outage is one problem.
    let relays = leads && app.node.readiness().commits;
    let cause = relay_failure(app, &deployment, emitted).filter(|_| relays).or(unreachable);
    let message = cause.map(|cause| format!("Buyers get no tickets by email, because {cause}."));
    app.observe(ProblemKind::BrokerFails, REPORT_DELAY, message);
    let lost = app.settings.events.as_ref().and_then(|events| events.relay().lost_lately()).map(|events| {
        format!(
            "Emails or webhooks may be missing, because the broker has lost or changed {events}. Send the tickets of such \
             an order again, and check the broker's disk; `holdfast events check` lists all differences. This problem ends \
             an hour after it was found."
        )
    });
    app.observe(ProblemKind::EventsLost, Duration::ZERO, lost);
}

/// Returns why this node publishes no events, and the remedy.
fn relay_failure(app: &App, deployment: &Deployment, emitted: u64) -> Option<&'static str> {
    let Some(relay) = app.settings.events.as_ref().map(|events| events.relay()) else {
        return deployment.relays_events.then_some("the leader has no broker. Start every node with --nats");
    };
    let waiting_after = (relay.published < emitted).then_some(relay.published);
    let before = std::mem::replace(&mut app.monitor.lock().waiting_after, waiting_after);
    let is_stalled = waiting_after.is_some() && waiting_after == before;
    (is_stalled || relay.trouble.is_some() || relay.waiting_too_many).then_some(
        "events wait for the broker. Check its disk and the links between its servers, and restart NATS; \
         `holdfast events status` has the details",
    )
}

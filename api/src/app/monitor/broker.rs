//! Checks that a follower could take over the events, and that all servers of the broker run.
//!
//! An address does not identify a broker: `nats://127.0.0.1:4222` is another one on each machine. The cluster's broker
//! is the one whose stream has the events that the ledger records as published.

use std::time::Duration;

use holdfast_events::broker::ledger_stream;
use holdfast_raft::node::ProblemKind;
use holdfast_raft::spares::Replicas;

use super::members;
use crate::app::App;
use crate::app::observations::RESTART_MAX;
use crate::app::stage::Stage;

/// Each check opens a connection.
const CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// A broker that fails for all nodes is listed by then.
const DIFFERS_DELAY: Duration = Duration::from_secs(60);

#[derive(Default)]
struct Findings {
    /// Why this node's broker is not the cluster's.
    cause: Option<&'static str>,
    servers_down: Vec<String>,
    flaw: Option<&'static str>,
    replicas: Replicas,
}

/// Checks regularly, apart from the other checks, which a silent broker must not delay. Never returns.
pub(super) async fn watch(app: &App) {
    loop {
        let findings = inspect(app).await;
        app.node.note_replicas(findings.as_ref().map(|it| it.replicas));
        let Findings { cause, servers_down, flaw, .. } = findings.unwrap_or_default();
        let leads = app.node.stats().leads;
        let may_lead = !leads && members::voters(&app.node).contains(&app.node.status().node_id);
        let differs = cause.filter(|_| may_lead).map(|cause| {
            format!(
                "Emails stop when the leader changes, because {cause}. Give all nodes and services the same broker."
            )
        });
        app.observe(ProblemKind::BrokerDiffers, DIFFERS_DELAY, differs);
        let degraded = (leads && !servers_down.is_empty()).then(|| {
            format!(
                "A further failure may stop emails, because a server of the broker is down: {}. Start it again. \
                 If it is gone for good, give a successor its name, or stop all servers, empty them, and start them.",
                servers_down.join(", ")
            )
        });
        let outdated = flaw.filter(|_| leads && app.stage() != Stage::Local);
        let degraded = degraded.or(outdated.map(|flaw| format!("A further failure may stop emails, because {flaw}.")));
        app.observe(ProblemKind::BrokerDegraded, RESTART_MAX, degraded);
        tokio::time::sleep(CHECK_INTERVAL).await;
    }
}

/// Queries this node's broker. `None`: the cluster has none.
async fn inspect(app: &App) -> Option<Findings> {
    let read = app.node.read_now(|state| Ok((state.deployment()?, state.meta().lineage, state.meta().outbox_acked)));
    let (_, lineage, published) = read.ok().filter(|(deployment, ..)| deployment.relays_events)?;
    let unusable = |cause| Some(Findings { cause: Some(cause), ..Findings::default() });
    let Some(events) = &app.settings.events else { return unusable("this node has no --nats") };
    let Ok(found) = events.snapshot().await else {
        return unusable("this node does not reach the broker of its --nats");
    };
    let has_all = found.stream.is_some_and(|(name, state)| name == ledger_stream(lineage) && state.last >= published);
    let cause = (!has_all).then_some("this node's --nats names another broker than the leader's");
    let all = if has_all { found.replicas } else { 0 };
    let replicas = Replicas { up: all.saturating_sub(found.servers_down.len()), all };
    Some(Findings { cause, servers_down: found.servers_down, flaw: found.flaw, replicas })
}

//! Prepares a run: its environment, its settings, the sale, and the operator's account.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::{Policy, Roles};
use holdfast_raft::settings::Settings;
use holdfast_raft::storage::StorageSettings;
use madsim::net::Endpoint;
use parking_lot::Mutex;
use rand::RngExt;
use tokio::time::timeout;

use crate::checks::lineages::EndedLineages;
use crate::clients::client::Client;
use crate::clients::request::Request;
use crate::clients::workload;
use crate::random::stream;
use crate::schedule::{CLOCK_TOLERANCE_MS, Configuration, ELECTION_HEARTBEATS, Program, Schedule};
use crate::trace::Trace;
use crate::world::archive::Archive;
use crate::world::backup_store::SimStore;
use crate::world::bank::SimProvider;
use crate::world::broker::SimBroker;
use crate::world::environment::{Environment, Machine, STALL_MS};
use crate::world::listeners::{HeardEvents, RecordedEmail, TicketCopy};
use crate::world::members::{Members, http_addr};
use crate::world::network::NetworkFaults;
use crate::world::observer::Observed;
use crate::world::rpc::Propose;
use crate::world::services;
use crate::world::triggers::Triggers;

/// How long a new cluster may take to form.
pub(crate) const FORMING_MAX: Duration = Duration::from_secs(60);
/// How much longer the sale may take to open for each ticket. A distant cluster needs some messages for each.
const TICKET_MAX: Duration = Duration::from_millis(200);
/// The number of attempts to get an operator's role, and the wait of each.
const ROLE_ATTEMPTS_MAX: usize = 20;
const ROLE_WAIT: Duration = Duration::from_secs(2);
/// How long the provider may take to respond, in milliseconds, even if the lock would end before.
const PAYMENT_GRACE_MS: u64 = 3_000;
/// How long idempotency keys are kept, in milliseconds. The ledger rejects a policy that forgets them during a lock.
const KEYS_KEPT_MS: u64 = 120_000;
/// How long sessions and records are kept, in milliseconds: longer than any run, however clocks jump.
const KEPT_MS: u64 = 365 * 24 * 3_600_000;
/// Whether the runs of this process differ on purpose, and their number.
static UNLIKE: AtomicBool = AtomicBool::new(false);
static RUNS: AtomicU64 = AtomicU64::new(0);

/// Makes every later run of this process different from its schedule, to show that comparisons notice it.
pub fn plant_divergence() {
    UNLIKE.store(true, Ordering::Relaxed);
}

/// Creates everything outside the processes of a run.
pub(crate) fn environment(schedule: &Schedule, trace: Arc<Trace>) -> Environment {
    let mut machines = BTreeMap::new();
    let mut rng = stream(schedule.seed, "clocks");
    for number in 1..=schedule.nodes + 1 {
        let version = schedule.cluster.old_version.unwrap_or(schedule.cluster.founding_version());
        let machine = Machine::new(schedule.seed, number, version);
        let offset_ms = rng.random_range(0..=2 * schedule.cluster.clock_offset_ms) as i64;
        machine.clock.jump(offset_ms - schedule.cluster.clock_offset_ms as i64);
        machines.insert(number, machine);
    }
    let unlike = if UNLIKE.load(Ordering::Relaxed) { RUNS.fetch_add(1, Ordering::Relaxed) } else { 0 };
    let (configuration, triggers) = (configuration(schedule), Arc::new(Triggers::default()));
    Environment {
        seed: schedule.seed,
        settings: configuration.raft,
        storage: configuration.storage,
        links: schedule.cluster.links.clone(),
        network: Arc::new(NetworkFaults::new(schedule.seed, trace.clone())),
        bank: Arc::new(
            SimProvider::new(
                schedule.seed.wrapping_add(unlike),
                schedule.workload.at_once_percent,
                schedule.workload.redirected_percent,
                trace.clone(),
                triggers.clone(),
            )
            .with_troubles(schedule.workload.walk.as_ref().map_or(0, |walk| walk.trouble_percent))
            .with_setup(schedule.cluster.payments),
        ),
        services: schedule.cluster.services.clone().unwrap_or(Program::ALL.into()),
        service_fault_permille: AtomicU32::new(0),
        triggers,
        probes_links: schedule.has_fault("firewall"),
        has_mishaps: schedule.workload.mishap_ms().is_some(),
        broker: Arc::new(SimBroker::new(schedule.seed, trace.clone())),
        store: Arc::new(SimStore::new(schedule.seed, trace.clone())),
        archive_interval: Some(Duration::from_millis(schedule.cluster.archive_ms)).filter(|every| !every.is_zero()),
        sent_mail: Arc::new(RecordedEmail::new(schedule.seed, trace.clone())),
        ticket_copy: TicketCopy::default(),
        heard_events: HeardEvents::default(),
        archive: Archive::default(),
        witness: Default::default(),
        hard_states: Mutex::default(),
        reach: Mutex::default(),
        late_reports: Mutex::default(),
        ended_lineages: EndedLineages::default(),
        trace,
        machines,
        given_up: AtomicBool::new(false),
        founded: AtomicBool::new(false),
        is_set_up: AtomicBool::new(false),
        payments_key: AtomicU32::new(0),
        members: Members::new((1..=schedule.nodes).filter(|number| schedule.is_founder(*number))),
        live: Mutex::default(),
        relays: Mutex::default(),
        observed: Mutex::new(Observed::default()),
    }
}

/// Returns the settings of the nodes, and the ledger's policy.
pub(crate) fn configuration(schedule: &Schedule) -> Configuration {
    let storage = StorageSettings { stall_ms: STALL_MS, ..StorageSettings::default() };
    let mut configuration = Configuration { raft: settings(schedule), storage, policy: policy(schedule) };
    schedule.cluster.knobs.apply(&mut configuration);
    configuration
}

/// Returns settings with short times, so that a short run contains many of the events that are rare in production.
fn settings(schedule: &Schedule) -> Settings {
    let heartbeat_ms = schedule.cluster.heartbeat_ms();
    Settings {
        heartbeat_ms,
        election_min_ms: ELECTION_HEARTBEATS / 2 * heartbeat_ms,
        election_max_ms: ELECTION_HEARTBEATS * heartbeat_ms,
        append_timeout_ms: 10 * heartbeat_ms,
        connect_timeout_ms: 5 * heartbeat_ms,
        snapshot_entries: schedule.cluster.snapshot_entries,
        log_entries_kept: schedule.cluster.log_entries_kept,
        purge_batch_entries: 16,
        lag_entries_max: schedule.cluster.snapshot_entries + schedule.cluster.log_entries_kept + 20,
        leader_wait_ms: 1_000,
        proposal_timeout_ms: 3_000,
        read_timeout_ms: 2_000,
        clock_interval_ms: 200,
        clock_tolerance_ms: CLOCK_TOLERANCE_MS,
        cleanup_interval_ms: 5_000,
        housekeeping_interval_ms: 200,
        unfinished_wait_ms: 2_000,
        drain_ms: 100,
        voters_target: schedule.nodes as usize,
        ..Settings::default()
    }
}

fn policy(schedule: &Schedule) -> Policy {
    Policy {
        lock_ttl_ms: schedule.workload.lock_ttl_ms,
        lock_extension_ms: schedule.workload.lock_ttl_ms,
        offer_ttl_ms: 2_000,
        payment_grace_ms: PAYMENT_GRACE_MS,
        payment_attempts_max: schedule.workload.payment_attempts,
        cooldown_after_expiries: 1_000_000,
        cooldown_ms: 2_000,
        idempotency_ttl_ms: KEYS_KEPT_MS.max(schedule.workload.lock_ttl_ms + PAYMENT_GRACE_MS),
        outbox_retention_ms: match schedule.cluster.outbox_retention_ms {
            0 => KEPT_MS,
            retention_ms => retention_ms,
        },
        sweep_entries_max: match schedule.cluster.sweep_rows {
            0 => Policy::default().sweep_entries_max,
            rows => rows,
        },
        ..Policy::default()
    }
}

/// Sets the policy, puts the tickets on sale, and returns their ids.
pub(crate) async fn open(seller: &mut Client, schedule: &Schedule) -> Option<Vec<String>> {
    let policy = configuration(schedule).policy;
    let opening = async {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("a client's own machine has a free port");
        for command in [Command::SetPolicy(policy)].into_iter().chain(services::registrations(schedule.seed)) {
            let submitted = Submitted { actor: Actor::System, idempotency: None, command };
            let call = endpoint.call_timeout(http_addr(1), Propose(submitted), FORMING_MAX);
            let response = call.await.ok()?.ok()?;
            response.outcome.settled.ok()?;
        }
        if !workload::sign_up(seller, "seller@example.com").await {
            return None;
        }
        Some(workload::put_on_sale(seller, &schedule.workload).await).filter(|tickets| !tickets.is_empty())
    };
    timeout(FORMING_MAX + TICKET_MAX * schedule.workload.tickets, opening).await.ok()?
}

/// Signs up the account `email` with an operator's role, and signs it in. Returns `false` if the client gave up.
pub async fn become_operator(operator: &mut Client, email: &str) -> bool {
    let is_signed_up = workload::sign_up(operator, email).await;
    let Some(user) = operator.user.as_ref().and_then(|id| id.parse().ok()).filter(|_| is_signed_up) else {
        return false;
    };
    let command = Command::SetRoles { user, roles: Roles { operator_admin: true, ..Roles::default() } };
    let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("a client's own machine has a free port");
    let mut node = 0;
    for _ in 0..ROLE_ATTEMPTS_MAX {
        node = operator.shared().members.next(node);
        let submitted = Submitted { actor: Actor::System, idempotency: None, command: command.clone() };
        let proposed = endpoint.call_timeout(http_addr(node), Propose(submitted), ROLE_WAIT).await;
        if proposed.is_ok_and(|answer| answer.is_ok_and(|answer| answer.outcome.settled.is_ok())) {
            // A new role has ended the previous sessions.
            let signed_in = operator.call(Request::SignIn { email: email.into() }).await;
            return signed_in.is_some_and(|(answer, _)| answer.status == 200);
        }
    }
    false
}

//! The processes on one machine, from power-on to its crash.
//!
//! They are those of production: the node, its router and its relay, under simulated storage, time and network. The
//! observer runs alongside them, and compares every state with those of other machines.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_api::{App, PasswordCost, SigningKey};
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_raft::clock::Clock;
use holdfast_raft::identity::{Identity, MemberId};
use holdfast_raft::membership_plan::ChangeRefusal;
use holdfast_raft::node::{Consistency, JoinRequest, ManageError, Node, Options, Start};
use holdfast_raft::types::Intent;
use madsim::net::Endpoint;
use tokio::time::sleep;

use super::clocks::{EPOCH_MS, elapsed};
use super::environment::{Environment, key_seed, options};
use super::members::http_addr;
use super::rpc::{self, Admit};
use super::{archiving, relays, restore};

/// How long a new machine waits for one member's response before it asks the next.
const ADMISSION_WAIT: Duration = Duration::from_secs(2);
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
/// How long the API waits for a payment's decision before it returns 202.
const PAYMENT_WAIT: Duration = Duration::from_secs(2);

/// Runs a machine until it dies.
pub async fn run(env: Arc<Environment>, number: u32) {
    if !env.members.contains(number) {
        return;
    }
    env.trace.note(format_args!("n{number} starts"));
    let deaths = || env.machines[&number].deaths.load(Ordering::Relaxed);
    let deaths_before = deaths();
    let node = match start(&env, number).await {
        Ok(node) => node,
        // A machine that dies at a failpoint of its start runs on until it yields.
        Err(_) if deaths() > deaths_before => return,
        Err(reason) => return env.stopped(number, reason),
    };
    env.trace.note(format_args!("n{number} is up"));
    if env.members.all().len() == 1 {
        // A lone node may start with its clock's time, and the watch may miss that it was down.
        let true_ms = EPOCH_MS + elapsed().as_millis() as u64;
        env.observed.lock().clocks(&[env.machines[&number].clock.wall_ms() as i64 - true_ms as i64], 1);
    }
    env.founded.store(true, Ordering::Relaxed);
    let app = app(&env, number, node.clone());
    let endpoint = match Endpoint::bind(http_addr(number)).await {
        Ok(endpoint) => endpoint,
        Err(error) => return env.stopped(number, format!("cannot listen for clients: {error}")),
    };
    let is_serving = Arc::new(AtomicBool::new(false));
    tokio::spawn(begin_serving(env.clone(), number, node.clone(), app.clone(), is_serving.clone()));
    let (checking, member, router) = (env.clone(), node.clone(), holdfast_api::router(app));
    let respond = move |call| {
        let response = super::read_times::respond(checking.clone(), member.clone(), router.clone(), call);
        let is_serving = is_serving.load(Ordering::Relaxed);
        async move { if is_serving { response.await } else { rpc::not_ready() } }
    };
    rpc::serve(&endpoint, node.clone(), respond);
    tokio::spawn(relays::run(env.clone(), number, node.clone()));
    tokio::spawn(observe(env.clone(), number, node.clone()));
    if let Some(interval) = env.archive_interval {
        tokio::spawn(archiving::run(env.clone(), number, node.clone(), interval));
    }
    let fatal = node.fatal();
    env.live.lock().insert(number, node);
    let fault = fatal.await;
    env.stopped(number, fault.to_string());
}

/// Raises old data, and then publishes the machine's key and lets clients in.
async fn begin_serving(env: Arc<Environment>, number: u32, node: Node, app: App, is_serving: Arc<AtomicBool>) {
    let waits = |reason: &str| env.trace.note(format_args!("n{number} does not serve yet: {reason}"));
    node.become_servable(|| std::future::ready(Ok(())), waits).await;
    is_serving.store(true, Ordering::Relaxed);
    tokio::spawn(app.clone().run_rooms());
    if env.probes_links {
        tokio::spawn(app.run_link_monitor());
    }
    register(node, signing_key(env.seed, number).register()).await;
}

async fn start(env: &Arc<Environment>, number: u32) -> Result<Node, String> {
    restore::restore(env, number).await?;
    let disk = env.machines[&number].disk();
    let identity = Identity::open(&disk).map_err(|error| format!("the identity: {error}"))?;
    let start = match identity.member_id {
        Some(_) => Start::Continue,
        None if number == 1 && !env.founded.load(Ordering::Relaxed) => Start::Bootstrap,
        None => Start::Joined(admission(env, number, identity.instance).await),
    };
    // The options are read last, because a joining node with too old a build has the newer one by now.
    Node::start(Options { start, ..options(env, number) }).await.map_err(|error| error.to_string())
}

/// Asks the members, one after the other, until one admits this data directory.
async fn admission(env: &Environment, number: u32, instance: u128) -> MemberId {
    let request = || JoinRequest {
        instance,
        peer_addr: env.peer_addr(number),
        http_addr: http_addr(number).to_string(),
        intent: env.machines[&number].in_place_of.lock().map_or(Intent::Voter, Intent::InPlaceOf),
        versions: env.machines[&number].versions(),
    };
    let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("a machine has a free port");
    loop {
        // The operator who sets the machine up names members that run.
        let members: Vec<u32> = env.live.lock().keys().copied().collect();
        for member in members {
            let asked = endpoint.call_timeout(http_addr(member), Admit(request()), ADMISSION_WAIT).await;
            match asked {
                Ok(Ok(place)) => return place,
                // The operator who sets up the machine reads the rejection, and installs the newer build.
                Ok(Err(ManageError::Refused(ChangeRefusal::NewcomerTooOld { .. }))) => {
                    env.trace.note(format_args!("operator of n{number} hears that its build is too old"));
                    env.machines[&number].is_upgraded.store(true, Ordering::Relaxed);
                }
                _ => {}
            }
        }
        sleep(RETRY_INTERVAL).await;
    }
}

fn signing_key(seed: u64, number: u32) -> SigningKey {
    SigningKey::from_seed(&key_seed(seed, &format!("signing key {number}")))
}

fn app(env: &Environment, number: u32, node: Node) -> App {
    let clock = env.machines[&number].clock.clone();
    let settings = holdfast_api::Settings {
        password_cost: PasswordCost::LOWEST,
        payment_wait: PAYMENT_WAIT,
        wall_clock: Arc::new(move || clock.wall_ms()),
        // A clock may jump by an hour, and this is no test of a token's lifetime.
        token_ttl_s: 365 * 24 * 3_600,
        ..holdfast_api::Settings::default()
    };
    App::new(node, signing_key(env.seed, number), settings)
}

/// Publishes a public key of the machine, as soon as there is a leader.
async fn register(node: Node, command: Command) {
    loop {
        let submitted = Submitted { actor: Actor::System, idempotency: None, command: command.clone() };
        if node.propose(submitted).await.is_ok() {
            return;
        }
        sleep(RETRY_INTERVAL).await;
    }
}

/// Compares every state that it sees with those of the other machines, and archives its events.
async fn observe(env: Arc<Environment>, number: u32, node: Node) {
    let mut index = 0;
    loop {
        node.applied_beyond(index).await;
        let read = node.read(Consistency::Stale, |state| {
            let meta = state.meta();
            Ok(((meta.lineage, meta.index), state.state_hash(), meta.now_ms))
        });
        let Ok((place, hash, time_ms)) = read.await else { return };
        // Raft's own entries advance the applied index, and not the state.
        let status = node.status();
        index = status.applied_index.max(index + 1);
        if env.live.lock().contains_key(&number) {
            env.archive.update(&node, &status);
        }
        env.trace.note(format_args!("n{number} has applied {} {hash:032x}", place.1));
        env.observed.lock().state(number, place, hash, time_ms);
    }
}

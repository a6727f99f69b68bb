//! Runs a schedule and judges the result.
//!
//! First the cluster forms and the tickets go on sale, without faults. Then the clients work while the faults happen.
//! Finally everything is healed: the cluster has to recover, finish all open work and pass the checks. Each run has its
//! own operating system thread, because the simulator keeps state by thread that would leak into the next run.

use std::mem::DropGuard;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

use holdfast_ledger::planted;
use holdfast_raft::node::Node;
use madsim::runtime::{NodeHandle, Runtime};
use madsim::task::JoinHandle;
use tokio::time::{sleep, timeout};

use crate::cast::Cast;
use crate::checks::evidence::Evidence;
use crate::checks::requests::PaymentsEvidence;
use crate::checks::room_evidence::RoomEvidence;
use crate::checks::{self, lineages, linearizability};
use crate::clients::client::{Client, Clients};
use crate::clients::walkers::Walkers;
use crate::collect;
use crate::finding::{Class, Finding};
use crate::report::{Progress, Report, report};
use crate::schedule::{Program, Schedule};
use crate::setup::{FORMING_MAX, configuration, environment};
use crate::trace::Trace;
use crate::workload::{Workload, Workloads};
use crate::world::clocks::elapsed;
use crate::world::environment::Environment;
use crate::world::{World, services};

/// How long recovery may take after everything is healed: all machines are up, and there is a leader.
pub const RECOVERY_MAX: Duration = Duration::from_secs(20);
/// How long a run that judges only safety waits for all machines to have the same log.
const LEVELLING_MAX: Duration = Duration::from_secs(3);
/// How long clients may wait for their last responses after everything is healed.
const LAST_RESPONSES_MAX: Duration = Duration::from_secs(30);
/// How long locks and payments may take to end, beyond the locks' own time.
const SETTLING_MAX: Duration = Duration::from_secs(30);
/// The services get this much more time whenever their backlog has shrunk within as long a time.
const BACKLOG_STEP: Duration = Duration::from_secs(10);
/// The longest run, in virtual time beyond its duration and its last lock.
const OVERTIME_MAX: Duration = Duration::from_secs(600);
/// How often a run that has panicked is ended at most, because its remains may panic as well.
const ENDINGS_MAX: u32 = 100;

/// Runs a schedule on its own thread. With `keeps_lines` the trace can be read.
pub fn run(schedule: &Schedule, keeps_lines: bool) -> Report {
    run_with(schedule, Vec::new(), keeps_lines)
}

/// The same, with further workloads.
pub fn run_with(schedule: &Schedule, workloads: Workloads, keeps_lines: bool) -> Report {
    run_apart(schedule, workloads, keeps_lines).0
}

/// Returns the report, and the run's environment, which nothing may keep alive any more.
fn run_apart(schedule: &Schedule, mut workloads: Workloads, keeps_lines: bool) -> (Report, Weak<Environment>) {
    workloads.insert(0, Arc::new(Cast { schedule: schedule.clone(), tickets: OnceLock::new() }));
    let schedule = schedule.clone();
    let thread = std::thread::Builder::new().name(format!("seed {}", schedule.seed));
    let spawned = thread.spawn(move || run_here(&schedule, workloads, keeps_lines));
    spawned.expect("the machine has a thread to spare").join().expect("panics are caught inside")
}

fn run_here(schedule: &Schedule, mut workloads: Workloads, keeps_lines: bool) -> (Report, Weak<Environment>) {
    planted::plant(schedule.planted.map(|planted| planted.0));
    let began = Instant::now();
    let progress = Arc::new(Progress::default());
    let trace = Arc::new(Trace::new(keeps_lines));
    let env = Arc::new(environment(schedule, trace.clone()));
    if let Some(walk) = schedule.workload.walk.clone() {
        workloads.insert(1, Arc::new(Walkers::new(walk, env.clone())));
    }
    let clients = Arc::new(Clients {
        seed: schedule.seed,
        members: env.members.clone(),
        trace: trace.clone(),
        keyless_percent: schedule.workload.keyless_percent,
        ..Clients::default()
    });
    let mut config = madsim::Config::default();
    let (least_us, most_us) = schedule.cluster.latency_us;
    config.net.send_latency = Duration::from_micros(least_us)..Duration::from_micros(most_us);
    let mut runtime = Runtime::with_seed_and_config(schedule.seed, config);
    let working = Duration::from_millis(schedule.duration_ms) + schedule.workload.lock_max();
    runtime.set_time_limit(working + OVERTIME_MAX);
    let built = Arc::new(OnceLock::new());
    let simulation =
        simulate(schedule.clone(), workloads, env.clone(), clients.clone(), progress.clone(), built.clone());
    let ended = catch_unwind(AssertUnwindSafe(|| runtime.block_on(simulation)));
    if schedule.safety_only {
        progress.findings.lock().retain(|finding| finding.class != Class::Liveness);
    }
    if let Err(panic) = &ended {
        let place = crate::panics::last_place().map_or(String::new(), |place| format!(" at {place}"));
        let class = if env.given_up.load(Ordering::Relaxed) { Class::Liveness } else { Class::Crash };
        progress.find(class, format!("panic{place}: {}", message(&**panic)));
    }
    let report = report(&progress, &env, &clients, &trace, began);
    if ended.is_err()
        && let Some(world) = built.get().and_then(Weak::upgrade)
    {
        end_after_panic(&runtime, &world);
    }
    (report, Arc::downgrade(&env))
}

/// Ends everything after a panic, so that its memory is free.
fn end_after_panic(runtime: &Runtime, world: &World) {
    for _ in 0..ENDINGS_MAX {
        if catch_unwind(AssertUnwindSafe(|| runtime.block_on(world.end_all()))).is_ok() {
            return;
        }
    }
}

fn message(panic: &(dyn std::any::Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("of no text").to_string()
}

/// A workload, and the number and the machine of each of its clients. The last one is for its check.
struct Team {
    workload: Arc<dyn Workload>,
    machines: Vec<(u32, NodeHandle)>,
}

/// Carries the schedule out. `built` gets the world, which has to be ended after a panic.
async fn simulate(
    schedule: Schedule,
    workloads: Workloads,
    env: Arc<Environment>,
    clients: Arc<Clients>,
    progress: Arc<Progress>,
    built: Arc<OnceLock<Weak<World>>>,
) {
    let (mut world, mut numbers) = (World::build(env, clients, &schedule), 0..);
    let team = |workload: Arc<dyn Workload>| {
        let numbers = numbers.by_ref().take(workload.clients() as usize + 1);
        Team { machines: numbers.map(|number| (number, world.add_client(number))).collect(), workload }
    };
    let teams: Vec<Team> = workloads.into_iter().map(team).collect();
    world.add_services();
    let world = Arc::new(world);
    let _ = built.set(Arc::downgrade(&world));
    world.watch_points();
    world.watch_steps();
    let listening = madsim::task::spawn(services::listen(world.env.clone()));
    // These tasks end with the run, even if it panics.
    let watching = vec![madsim::task::spawn(world.clone().watch()), listening];
    let mut watching = DropGuard::new(watching, |tasks| tasks.iter().for_each(|task| task.abort()));
    match begin(&world, &teams).await {
        Ok(working) => work(&schedule, &world, (&teams, working), &mut watching, &progress).await,
        Err(failure) => progress.find(Class::Liveness, failure),
    }
    *progress.virtual_time.lock() = elapsed();
    *progress.reached.lock() = world.reached();
    drop(watching);
    world.end_all().await;
}

/// Waits for the cluster, sets the workloads up, and starts their clients.
async fn begin(world: &World, teams: &[Team]) -> Result<Vec<JoinHandle<()>>, String> {
    let formed = world.wait_until(FORMING_MAX, World::is_formed).await;
    formed.ok_or_else(|| format!("no cluster has formed within {FORMING_MAX:?}"))?;
    world.upgrade_old_data().await?;
    let mut firsts = Vec::new();
    for Team { workload, machines } in teams {
        let (own, clients, number) = (workload.clone(), world.clients.clone(), machines[0].0);
        let setup = machines[0].1.spawn(async move {
            let mut client = Client::new(number, clients).await;
            own.setup(&mut client).await.map(|()| client)
        });
        firsts
            .push(setup.await.ok().flatten().ok_or(format!("the workload `{}` could not be set up", workload.name()))?);
    }
    world.env.trace.note(format_args!("clients begin"));
    world.env.observed.lock().victories = 0;
    world.env.is_set_up.store(true, Ordering::Relaxed);
    world.clients.begun.store(true, Ordering::Relaxed);
    let mut working = Vec::new();
    for (team, first) in teams.iter().zip(firsts) {
        let mut first = Some(first);
        for (position, (number, machine)) in (0..team.workload.clients()).zip(&team.machines) {
            let (workload, clients, number, first) =
                (team.workload.clone(), world.clients.clone(), *number, first.take());
            working.push(machine.spawn(async move {
                let client = match first {
                    Some(first) => first,
                    None => Client::new(number, clients).await,
                };
                workload.run(client, position).await
            }));
        }
    }
    Ok(working)
}

/// Lets the faults happen while the clients work, heals everything, and writes the findings to `progress`.
async fn work(
    schedule: &Schedule,
    world: &Arc<World>,
    (teams, mut working): (&[Team], Vec<JoinHandle<()>>),
    watching: &mut Vec<JoinHandle<()>>,
    progress: &Progress,
) {
    let began = elapsed();
    if let Some(pause_ms) = schedule.workload.mishap_ms() {
        let (bank, clients) = (world.env.bank.clone(), world.clients.clone());
        let rng = crate::random::stream(schedule.seed, "mishaps");
        working.push(madsim::task::spawn(
            async move { bank.cause_mishaps(rng, pause_ms, || !clients.are_working()).await },
        ));
    }
    let reconciling = madsim::task::spawn(world.clone().reconcile_during_work(schedule.clone()));
    let mut reconciling = DropGuard::new(reconciling, |task| task.abort());
    let faults = schedule.faults.iter().cloned();
    watching.extend(faults.map(|fault| madsim::task::spawn(world.clone().carry_out(fault, began))));
    let end = began + Duration::from_millis(schedule.duration_ms) + Duration::from_millis(1);
    world.expect_writes(end);
    let is_overseen = world.env.services.is_empty();
    if is_overseen {
        world.look_at_nodes(end);
    }
    sleep(end.saturating_sub(elapsed())).await;
    world.clients.closing.store(true, Ordering::Relaxed);
    world.env.trace.note(format_args!("everything is healed"));
    world.env.bank.heal();
    let has_recovered = match schedule.safety_only {
        true => world.wait_until(LEVELLING_MAX, World::has_all_entries).await.is_some(),
        false => recover(world, working, schedule, progress).await,
    };
    let mut evidence = evidence(world, schedule, has_recovered).await;
    if has_recovered {
        evidence = check_workloads(world, teams, evidence, progress).await;
    }
    if evidence.events.at_rest {
        progress.add(world.drill_broker().await);
    }
    // This comes last, because it ends the payments service.
    if evidence.events.at_rest && world.env.services.contains(&Program::Payments) {
        let during_work = (&mut *reconciling).await.expect("a panic ends the run");
        evidence.payments.audit = world.audit().await.map(|at_rest| [during_work, at_rest].concat());
    }
    let survey = linearizability::survey(&evidence);
    *progress.searched.lock() = (survey.tickets, survey.undecided);
    progress.add(checks::judge(&evidence));
    world.env.observed.lock().judged.extend(checks::judged(&evidence));
    if is_overseen
        && !schedule.safety_only
        && schedule.cluster.has_ordinary_timing()
        && progress.findings.lock().is_empty()
    {
        world.drill().await;
    }
}

/// Lets each workload check the evidence on its own machine, and returns the evidence.
async fn check_workloads(world: &World, teams: &[Team], evidence: Evidence, progress: &Progress) -> Evidence {
    let evidence = Arc::new(evidence);
    for Team { workload, machines } in teams {
        let (number, machine) = machines.last().expect("a team has a machine for its check").clone();
        let (own, clients, evidence) = (workload.clone(), world.clients.clone(), evidence.clone());
        let wrong = machine.spawn(async move { own.check(Client::new(number, clients).await, &evidence).await }).await;
        let finding = |text| Finding { class: Class::Safety, check: Some(workload.name()), text };
        progress.add(wrong.expect("a panic ends the run").into_iter().map(finding));
    }
    Arc::unwrap_or_clone(evidence)
}

/// Waits, within bounds, until the healed cluster has finished all work. Returns whether it has a leader.
async fn recover(world: &Arc<World>, working: Vec<JoinHandle<()>>, schedule: &Schedule, progress: &Progress) -> bool {
    let healed = |world: &World| world.has_recovered() && world.leader().is_some();
    let Some(recovery) = world.wait_until(RECOVERY_MAX, |_| world.attend_until(healed)).await else {
        progress.find(Class::Liveness, format!("no leader, or a machine is down, {RECOVERY_MAX:?} after healing"));
        return false;
    };
    *progress.recovery.lock() = Some(recovery);
    world.set_clocks();
    let responses = async {
        for client in working {
            if client.await.is_err() {
                progress.find(Class::Crash, "a client died".into());
            }
        }
    };
    if timeout(LAST_RESPONSES_MAX, responses).await.is_err() {
        progress.find(Class::Liveness, format!("a client has no response {LAST_RESPONSES_MAX:?} after healing"));
    }
    // A joining node that still waits for its snapshot knows nobody to ask.
    let has_time = |node: &Node| node.agreed_time_ms() > 0 || node.status().members.is_empty();
    let have_time = |world: &World| world.env.live.lock().values().all(has_time);
    let clocks_agree =
        schedule.clock_error_ms().is_some() && schedule.cluster.clock_offset_ms < world.env.settings.clock_tolerance_ms;
    if clocks_agree && world.wait_until(RECOVERY_MAX, have_time).await.is_none() {
        progress.find(Class::Liveness, "all clocks agree, and a node does not know the cluster's time".into());
    }
    let settling_max = SETTLING_MAX + schedule.workload.lock_max();
    if !comes_to_rest(world, settling_max).await {
        let open = collect::work_in_progress(world).unwrap_or_else(|| {
            if world.has_expected_members() { "the machines are not level" } else { "the voters are not the machines" }
                .into()
        });
        progress.find(Class::Liveness, format!("not at rest {settling_max:?} after healing: {open}"));
    }
    true
}

/// Collects the evidence. Unless the cluster has recovered, no machine is known to have its last state, so only the steps
/// inside the nodes are judged.
async fn evidence(world: &World, schedule: &Schedule, has_recovered: bool) -> Evidence {
    let (inside, ended_lineages) = (world.env.witness.evidence(), world.env.ended_lineages.all());
    if !has_recovered {
        return Evidence { inside, ended_lineages, ..Evidence::default() };
    }
    let (calls, lost) = lineages::split(world.clients.history.calls().clone(), &ended_lineages);
    let (policy, collected) = (configuration(schedule).policy, collect::collect(world).await);
    let (setup, log) = (schedule.cluster.payments, world.env.bank.log.all());
    Evidence {
        payments: PaymentsEvidence { setup, is_calm: setup.is_calm && schedule.faults.is_empty(), log, audit: None },
        rooms: RoomEvidence { clock_error_ms: schedule.clock_error_ms(), ..world.clients.rooms.lock().clone() },
        exchanges: world.clients.exchanges.lock().clone(),
        decisions: world.clients.decisions.lock().clone(),
        clock_lag_max_ms: schedule.clock_lag_max_ms().filter(|_| !world.env.observed.lock().clocks_off),
        order_tickets_max: Some(policy.tickets_per_order_max),
        user_locks_max: Some(policy.locks_per_user_max),
        calls,
        lost,
        inside,
        ended_lineages,
        ..collected
    }
}

/// Returns whether all work ends within `bound`, or later while the services work off their messages. How long those
/// take depends on the knobs: a tiny queue rejects most of the services' reads.
async fn comes_to_rest(world: &Arc<World>, bound: Duration) -> bool {
    let settles = |_: &World| world.attend_until(collect::is_settled);
    let (mut wait, mut before) = (bound - BACKLOG_STEP, u64::MAX);
    while world.wait_until(wait, settles).await.is_none() {
        let backlog = collect::unacknowledged(world, world.env.ended_lineages.current());
        if backlog >= before {
            return false;
        }
        (wait, before) = (BACKLOG_STEP, backlog);
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schedule::{FaultKind, ScheduledFault};

    #[test]
    fn a_run_that_panics_frees_its_memory() {
        // No machine has this number. Reading a file would reject it, and carrying it out panics.
        let what = FaultKind::WrongPeer { at: 300, reaches: 1 };
        let faults = vec![ScheduledFault { id: 1, at_ms: 2_000, for_ms: 1_000, what }];
        let schedule = Schedule { faults, ..Schedule::plain(1, 20_000) };
        let (report, env) = run_apart(&schedule, Vec::new(), false);
        assert!(report.findings[0].to_string().starts_with("crash: panic"), "{:?}", report.findings);
        assert!(env.upgrade().is_none(), "something still waits");
    }
}

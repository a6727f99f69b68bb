//! The beginning and the end of each fault of a schedule.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_raft::apply_time;
use holdfast_raft::membership_plan::Change;
use holdfast_raft::node::Evidence;
use madsim::net::Endpoint;
use madsim::runtime::Handle;
use rand::rngs::SmallRng;
use rand::seq::SliceRandom;
use tokio::time::sleep;

use super::clocks::elapsed;
use super::hard_states::HardState;
use super::liveness::ballast;
use super::members::{http_addr, ip};
use super::points::{Armed, Reached};
use super::rpc::Propose;
use super::{CLIENTS_FROM, Firewall, POLL_INTERVAL, World, latency, service_number, take};
use crate::random::stream;
use crate::schedule::{Corruption, FaultKind, Part, ScheduledFault, Scope, Target};

/// How long a caller of an overload waits for a response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);

impl World {
    /// Returns all links between machines of the cluster.
    fn node_links(&self) -> Vec<(u32, u32)> {
        let numbers = || self.env.machines.keys().copied();
        numbers().flat_map(|from| numbers().filter(move |to| *to != from).map(move |to| (from, to))).collect()
    }

    /// Cuts links one after the other in a random order, and heals them in another. The rest is healed when the fault
    /// ends.
    fn swizzle(self: &Arc<World>, fault: &ScheduledFault, every_ms: u64) {
        let (world, id) = (self.clone(), fault.id);
        let mut rng = stream(self.env.seed, &format!("swizzle {id}"));
        let mut cut = shuffled(self.node_links(), &mut rng);
        cut.truncate(usize::try_from(fault.for_ms / 2 / every_ms).unwrap_or(usize::MAX));
        let healed = shuffled(cut.clone(), &mut rng);
        let ends = elapsed() + Duration::from_millis(fault.for_ms);
        madsim::task::spawn(async move {
            let steps = cut.into_iter().map(|link| (link, true)).chain(healed.into_iter().map(|link| (link, false)));
            for (link, is_cut) in steps {
                sleep(Duration::from_millis(every_ms)).await;
                match is_cut {
                    true if elapsed() < ends => world.cut(id, &[link]),
                    _ => world.join(id, &[link]),
                }
            }
        });
    }

    /// Returns all links between a group of machines and the others, in both directions, with those to clients if
    /// `clients` is set.
    fn links(&self, group: &[u32], clients: bool) -> Vec<(u32, u32)> {
        let others = self.handles.keys().filter(|number| !group.contains(number));
        let others: Vec<u32> = others.copied().filter(|number| clients || *number < CLIENTS_FROM).collect();
        group.iter().flat_map(|one| others.iter().flat_map(move |other| [(*one, *other), (*other, *one)])).collect()
    }

    /// Returns both directions of the link between two machines.
    fn link(&self, number: u32, peer: Target) -> Vec<(u32, u32)> {
        let peer = self.resolve(peer).filter(|peer| *peer != number);
        peer.into_iter().flat_map(|peer| [(number, peer), (peer, number)]).collect()
    }

    fn crash_service(&self, number: u32, fault: u32) {
        if take(&mut self.active_faults.lock().down, number, fault) {
            self.env.trace.note(format_args!("service {number} dies"));
            Handle::current().kill(self.handles[&number].id());
        }
    }

    /// Carries out one fault, from its beginning to its end. `began` is the time at which the clients began.
    pub async fn carry_out(self: Arc<World>, mut fault: ScheduledFault, began: Duration) {
        sleep((began + Duration::from_millis(fault.at_ms)).saturating_sub(elapsed())).await;
        let mut there = None;
        if let FaultKind::Aimed { point, what, lasts_ms } = fault.what {
            let window = Duration::from_millis(fault.for_ms);
            let ends = elapsed() + window;
            let Some(number) = self.env.triggers.wait(&point, window).await else { return };
            self.env.trace.note(format_args!("fault {} finds n{number} at {point}", fault.id));
            let left_ms = ends.saturating_sub(elapsed()).as_millis() as u64;
            (there, fault.what, fault.for_ms) = (Some(number), *what, left_ms.min(lasts_ms.unwrap_or(u64::MAX)));
        }
        let resolve = |target| if target == Target::There { there } else { self.resolve(target) };
        let target = fault.what.target().and_then(resolve);
        if let FaultKind::Cut { peer, .. } = &mut fault.what {
            *peer = Target::Node(resolve(*peer).filter(|number| *number > 0).or(target).unwrap_or(1));
        }
        self.env.trace.note(format_args!("fault {} begins at {target:?}: {:?}", fault.id, fault.what));
        self.count(&fault, target);
        let is_struck =
            |number| self.env.members.contains(number) && !(number == self.spare() && fault.what.loses_a_node());
        let is_missed = fault.what.target().is_some() && !target.is_some_and(is_struck);
        if is_missed {
            self.env.trace.note(format_args!("fault {} has no target", fault.id));
        } else {
            self.begin(&fault, target);
        }
        sleep(Duration::from_millis(fault.for_ms)).await;
        self.env.trace.note(format_args!("fault {} ends", fault.id));
        if !is_missed {
            self.end(&fault, target);
        }
    }

    /// Begins to watch that no other fault interferes with the one that has just begun. Returns `None` if one does.
    pub(super) fn begin_quiet(&self) -> Option<u32> {
        let is_healthy = self.has_expected_members();
        let faults = self.active_faults.lock();
        (is_healthy && faults.running.len() == 1).then_some(faults.begun)
    }

    /// Returns whether no other fault has interfered since [`begin_quiet`](World::begin_quiet).
    pub(super) fn is_still_quiet(&self, quiet: Option<u32>) -> bool {
        quiet == Some(self.active_faults.lock().begun)
    }

    /// Counts the situation that a fault meets.
    fn count(&self, fault: &ScheduledFault, target: Option<u32>) {
        let leader = self.leader();
        let role = match fault.what.scope() {
            Scope::Node(_) | Scope::Member(_) => match target {
                None => "nobody",
                Some(number) if Some(number) == leader => "leader",
                Some(number) if self.env.live.lock().contains_key(&number) => "follower",
                Some(_) => "down",
            },
            Scope::Machines(_) | Scope::Cluster => "cluster",
            Scope::Clients => "client",
            Scope::SimProvider => "bank",
            Scope::Broker => "broker",
            Scope::Service(..) => "service",
        };
        let reached = Reached { fault: fault.what.name(), point: "", role, phase: self.phase(&self.statuses()) };
        self.reached.lock().insert(reached);
    }

    /// Returns a machine that works now, and that a fault makes unreachable.
    fn fails(&self, what: &FaultKind, target: Option<u32>) -> Option<u32> {
        let number = match what {
            FaultKind::Crash { .. } | FaultKind::Pause { .. } | FaultKind::Isolate { .. } => target,
            FaultKind::Split { nodes } => nodes.first().copied(),
            FaultKind::CrashAll { .. } => self.env.members.all().first().copied(),
            _ => None,
        }?;
        let is_paused = self.active_faults.lock().paused.contains_key(&number);
        (!is_paused && self.env.live.lock().contains_key(&number)).then_some(number)
    }

    /// Begins a fault. `target` is the machine that it strikes, if it strikes one.
    fn begin(self: &Arc<World>, fault: &ScheduledFault, target: Option<u32>) {
        let (id, ends) = (fault.id, elapsed() + Duration::from_millis(fault.for_ms));
        let node = || target.expect("a fault without its target does not begin");
        let machine = || &self.env.machines[&node()];
        self.active_faults.lock().count_begin(id, &fault.what, target);
        match fault.what {
            FaultKind::Crash { .. } => self.expect_failover(node(), Evidence::Refused, ends),
            FaultKind::Pause { .. } | FaultKind::Isolate { .. } => self.expect_failover(node(), Evidence::Silent, ends),
            _ => {}
        }
        if let Some(number) = self.fails(&fault.what, target) {
            self.env.triggers.reach("machine_fails", number);
        }
        match fault.what {
            FaultKind::Crash { power, .. } => self.crash(node(), id, power),
            FaultKind::Stop { .. } => self.operate(self.clone().stop_in_order(node(), id)),
            FaultKind::CrashAll { power } => self.env.machines.keys().for_each(|number| self.crash(*number, id, power)),
            FaultKind::CrashAt { point, nth, power, .. } => {
                self.armed.lock().push(Armed { fault: id, number: target, point, left: nth, power });
            }
            FaultKind::Aimed { .. } => unreachable!("its inner fault takes its place"),
            FaultKind::Pause { .. } => self.pause(node(), id),
            FaultKind::Isolate { .. } => self.cut(id, &self.links(&[node()], true)),
            FaultKind::Split { ref nodes } => self.cut(id, &self.links(nodes, false)),
            FaultKind::Cut { peer, .. } => self.cut(id, &self.link(node(), peer)),
            FaultKind::OneWay { from, to } => self.cut(id, &[(from, to)]),
            FaultKind::FalseEvidence { refused, .. } => self.give_false_evidence(node(), id, refused, ends),
            FaultKind::Disconnects { .. }
            | FaultKind::Loss { .. }
            | FaultKind::LossAbove { .. }
            | FaultKind::Duplicates { .. }
            | FaultKind::Delays { .. }
            | FaultKind::Damaged { .. }
            | FaultKind::HalfOpen { .. }
            | FaultKind::SlowPeer { .. }
            | FaultKind::Bandwidth { .. } => self.env.network.begin(id, fault.what.clone(), target.map(ip)),
            FaultKind::Firewall { .. } => {
                self.firewalls.lock().insert(node(), Firewall { since: elapsed(), is_excused: None });
                self.env.network.begin(id, fault.what.clone(), target.map(ip));
            }
            FaultKind::WrongPeer { at, reaches } => self.env.network.detour(id, ip(at), ip(reaches)),
            FaultKind::Swizzle { every_ms } => self.swizzle(fault, every_ms),
            FaultKind::ClientLoss { permille } => self.clients.loss_permille.store(permille, Ordering::Relaxed),
            FaultKind::ClockJump { by_ms, .. } => machine().clock.jump(by_ms),
            FaultKind::TimePasses { by_ms } => super::clocks::skip(by_ms),
            FaultKind::ClockDrift { ppm, .. } => machine().clock.drift(ppm),
            FaultKind::SlowDisk { max_ms, .. } => {
                let (least_us, most_us) = self.cluster.sync_us_of(node());
                machine().disk().set_latency(latency((least_us, most_us + max_ms * 1_000)));
            }
            FaultKind::SlowApply { entry_ms, .. } => {
                apply_time::set(self.network_id(node()), Duration::from_millis(entry_ms));
            }
            FaultKind::Prefer { .. } => self.operate(self.clone().prefer(node(), ends)),
            FaultKind::HungDisk { .. } => self.operate(self.clone().hang_disk(node(), ends)),
            FaultKind::FailedSync { .. } => {
                take(&mut self.active_faults.lock().broken, node(), id);
                machine().disk().fail_syncs(true);
            }
            FaultKind::FullDisk { .. } => {
                take(&mut self.active_faults.lock().broken, node(), id);
                machine().disk().limit(Some(0));
            }
            FaultKind::LyingDisk { .. } => machine().disk().ignore_syncs(true),
            FaultKind::Damage { part, harm, .. } => self.damage(node(), id, &[part], harm),
            FaultKind::BadBlock { .. } => self.damage(node(), id, &[Part::State, Part::Snapshot], Corruption::Flip),
            FaultKind::Wipe { keeps_identity, .. } => self.lose_disk(node(), id, keeps_identity),
            FaultKind::Stale { .. } => _ = self.records.lock().copies.insert(id, machine().disk().copy()),
            FaultKind::Copy { apart, .. } => {
                if self.start_copy(node(), id) && apart {
                    self.cut(id, &self.link(node(), Target::Copy));
                }
            }
            FaultKind::Move { .. } => self.move_node(node(), id),
            FaultKind::StartTwice { .. } => self.maintain(self.clone().start_twice(node(), id, ends)),
            FaultKind::CopyBehindPartition { uncommitted, .. } => {
                self.maintain(self.clone().copy_behind_partition(node(), id, uncommitted))
            }
            FaultKind::SlowFailover { sync_ms } => self.operate(self.clone().fail_over_slowly(id, sync_ms, ends)),
            FaultKind::LargeFramesLost { bytes_max, .. } => {
                self.env.network.begin(id, fault.what.clone(), target.map(ip));
                let (world, number) = (self.clone(), self.leader().unwrap_or_else(node));
                self.operate(async move { _ = world.write(number, ballast(bytes_max * 2), ends).await });
            }
            FaultKind::SlowCatchUp { .. } => {
                self.operate(self.clone().catch_up_slowly(node(), id, fault.what.clone(), ends))
            }
            FaultKind::Leave { returns, .. } => self.maintain(self.clone().take_out(node(), id, returns, ends)),
            FaultKind::Depart { node } if self.env.members.contains(node) => self.maintain(self.clone().depart(node)),
            FaultKind::Depart { .. } => self.env.trace.note(format_args!("fault {id} has no target")),
            FaultKind::Demote { .. } => self.maintain(self.clone().demote(node(), id, ends, false)),
            FaultKind::Undo { .. } => self.maintain(self.clone().demote(node(), id, ends, true)),
            FaultKind::Arrive { node } => self.arrive(node),
            FaultKind::Upgrade { .. } => self.rebuild(node(), id, true),
            FaultKind::Downgrade { .. } => self.rebuild(node(), id, false),
            FaultKind::Raise {} => self.operate(self.clone().raise_version(ends)),
            FaultKind::Restore { .. } => self.maintain(self.clone().back_up(id, ends)),
            FaultKind::RestoreAgain {} => {
                let backup = self.records.lock().restored.clone();
                self.restore_all(id, backup, false);
            }
            FaultKind::RestoreArchive {} => {}
            FaultKind::StoreAway {} => self.env.store.set_away(true),
            FaultKind::StoreFaults { permille } => self.env.store.misbehave(permille),
            FaultKind::StoreLosesSegment { corrupt } => self.env.store.lose_segment(corrupt),
            FaultKind::Overload { callers } => self.overload(ends, callers),
            FaultKind::Transfer { .. } => self.transfer(node()),
            FaultKind::BankOutage {} => self.env.bank.outage(true),
            FaultKind::SlowBank { by_ms } => self.env.bank.delay_authorisations(Duration::from_millis(by_ms)),
            FaultKind::BrokerAway {} => self.env.broker.away(true),
            FaultKind::BrokerWiped {} => {
                self.env.broker.wipe();
                self.env.broker.away(true);
            }
            FaultKind::BrokerRestored {} => self.env.broker.copy(id),
            FaultKind::BrokerLosesBeginning {} => self.env.broker.lose_beginning(self.env.ended_lineages.current()),
            FaultKind::BrokerLosesEnd { messages } => self.env.broker.lose_end(messages),
            FaultKind::BrokerFaults { permille } => self.env.broker.misbehave(permille),
            FaultKind::ServiceFaults { permille } => self.env.service_fault_permille.store(permille, Ordering::Relaxed),
            FaultKind::NewPaymentsKey {} => self.operate(self.clone().rotate_payments_key(ends)),
            FaultKind::CrashService { service, copy } => self.crash_service(service_number(service, copy), id),
        }
    }

    fn end(self: &Arc<World>, fault: &ScheduledFault, target: Option<u32>) {
        let id = fault.id;
        let node = || target.expect("a fault without its target does not end");
        let machine = || &self.env.machines[&node()];
        self.active_faults.lock().running.remove(&id);
        match fault.what {
            FaultKind::Crash { .. }
            | FaultKind::Upgrade { .. }
            | FaultKind::Downgrade { .. }
            | FaultKind::Move { .. }
            | FaultKind::Damage { .. }
            | FaultKind::BadBlock { .. } => self.recover(node(), id),
            FaultKind::Stop { .. } => {
                self.crash(node(), id, false);
                self.recover(node(), id);
            }
            FaultKind::CrashAll { .. } => self.env.machines.keys().for_each(|number| self.recover(*number, id)),
            FaultKind::CrashAt { .. } | FaultKind::Undo { .. } => self.disarm(id),
            FaultKind::Copy { .. } | FaultKind::CopyBehindPartition { .. } => {
                self.records.lock().separations.clear();
                self.env.network.end(id);
                self.join(id, &self.link(node(), Target::Copy));
                self.end_copy(id);
            }
            FaultKind::Pause { .. } => self.wake(node(), id),
            FaultKind::Isolate { .. } => self.join(id, &self.links(&[node()], true)),
            FaultKind::Split { ref nodes } => self.join(id, &self.links(nodes, false)),
            FaultKind::Cut { peer, .. } => self.join(id, &self.link(node(), peer)),
            FaultKind::OneWay { from, to } => self.join(id, &[(from, to)]),
            FaultKind::Swizzle { .. } => self.join(id, &self.node_links()),
            FaultKind::Disconnects { .. }
            | FaultKind::Loss { .. }
            | FaultKind::LossAbove { .. }
            | FaultKind::Duplicates { .. }
            | FaultKind::Delays { .. }
            | FaultKind::Damaged { .. }
            | FaultKind::HalfOpen { .. }
            | FaultKind::SlowPeer { .. }
            | FaultKind::Bandwidth { .. }
            | FaultKind::FalseEvidence { .. }
            | FaultKind::LargeFramesLost { .. }
            | FaultKind::Firewall { .. }
            | FaultKind::WrongPeer { .. } => self.env.network.end(id),
            FaultKind::ClientLoss { .. } => self.clients.loss_permille.store(0, Ordering::Relaxed),
            FaultKind::ClockDrift { .. } => machine().clock.drift(0),
            FaultKind::SlowDisk { .. } => self.reset_disk_speed(node()),
            FaultKind::SlowApply { .. } => apply_time::set(self.network_id(node()), Duration::ZERO),
            FaultKind::FailedSync { .. } | FaultKind::FullDisk { .. } => self.repair_disk(node(), id),
            FaultKind::LyingDisk { .. } => machine().disk().ignore_syncs(false),
            FaultKind::Wipe { keeps_identity, .. } => self.recover_without_disk(node(), id, keeps_identity),
            FaultKind::Stale { .. } => self.put_back(node(), id),
            FaultKind::Restore { new_key } => {
                let backup = self.records.lock().backups.remove(&id);
                self.restore_all(id, backup, new_key);
            }
            FaultKind::RestoreArchive {} => self.restore_archive(id),
            FaultKind::StoreAway {} => self.env.store.set_away(false),
            FaultKind::StoreFaults { .. } => self.env.store.misbehave(0),
            FaultKind::BankOutage {} => self.env.bank.outage(false),
            FaultKind::SlowBank { .. } => self.env.bank.delay_authorisations(Duration::ZERO),
            FaultKind::BrokerAway {} | FaultKind::BrokerWiped {} => {
                if (1..fault.for_ms).contains(&self.cluster.outbox_retention_ms) {
                    self.env.hard_states.lock().reached.insert(HardState::OutageBeyondRetention);
                }
                self.env.broker.away(false);
            }
            FaultKind::BrokerRestored {} => self.env.broker.set_back(id),
            FaultKind::BrokerFaults { .. } => self.env.broker.misbehave(0),
            FaultKind::ServiceFaults { .. } => self.env.service_fault_permille.store(0, Ordering::Relaxed),
            FaultKind::CrashService { service, copy } => self.recover(service_number(service, copy), id),
            // These happen at once, or their task ends by itself.
            FaultKind::ClockJump { .. }
            | FaultKind::TimePasses { .. }
            | FaultKind::NewPaymentsKey {}
            | FaultKind::HungDisk { .. }
            | FaultKind::Leave { .. }
            | FaultKind::Depart { .. }
            | FaultKind::StartTwice { .. }
            | FaultKind::SlowFailover { .. }
            | FaultKind::SlowCatchUp { .. }
            | FaultKind::Demote { .. }
            | FaultKind::Aimed { .. }
            | FaultKind::Arrive { .. }
            | FaultKind::Raise {}
            | FaultKind::RestoreAgain {}
            | FaultKind::StoreLosesSegment { .. }
            | FaultKind::Overload { .. }
            | FaultKind::Transfer { .. }
            | FaultKind::Prefer { .. }
            | FaultKind::BrokerLosesBeginning {}
            | FaultKind::BrokerLosesEnd { .. } => {}
        }
    }

    /// Stops a machine, which starts with another build when the fault ends.
    fn rebuild(&self, number: u32, fault: u32, is_upgraded: bool) {
        self.crash(number, fault, false);
        self.env.machines[&number].is_upgraded.store(is_upgraded, Ordering::Relaxed);
    }

    fn transfer(self: &Arc<World>, to: u32) {
        let (Some(leader), Some(to)) = (self.leader(), self.node_id(to)) else { return };
        let world = self.clone();
        self.operate(async move {
            let result = world.manage(leader, Change::Transfer { to }).await;
            world.env.trace.note(format_args!("transfer to node {to}: {result:?}"));
        });
    }

    /// Starts callers that propose without a pause, each to one machine.
    fn overload(self: &Arc<World>, ends: Duration, callers: u32) {
        let mut to = 0;
        for _ in 0..callers {
            to = self.env.members.next(to);
            self.operate(async move {
                let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
                let to = http_addr(to);
                while elapsed() < ends {
                    let tick = Submitted { actor: Actor::System, idempotency: None, command: Command::Tick };
                    let answered = endpoint.call_timeout(to, Propose(tick), RESPONSE_TIMEOUT).await;
                    if !matches!(answered, Ok(Ok(_))) {
                        // A machine that is down fails the call at once.
                        sleep(POLL_INTERVAL).await;
                    }
                }
            });
        }
    }
}

fn shuffled<T>(mut list: Vec<T>, rng: &mut SmallRng) -> Vec<T> {
    list.shuffle(rng);
    list
}

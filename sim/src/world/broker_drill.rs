//! Mishaps of the broker that strike a cluster at rest, after the other checks have their evidence.
//!
//! During a run, a corrupt or stray message would excuse almost anything that a consumer does, and other faults almost
//! any delay. Here the relay has to do exactly what the operators' manual says: repair the stream by itself, or name
//! the cause and wait for the remedy. Its status and `holdfast events check` have to be true meanwhile.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_events::broker::{Message, Stored, ledger_stream};
use holdfast_events::wire::header;
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::Policy;
use holdfast_ledger::state::Meta;
use holdfast_raft::node::Node;
use holdfast_relay::check::{NAMED_MAX, OutboxRows, check};
use holdfast_relay::outbox::NodeOutbox;
use holdfast_relay::overview::Overview;
use holdfast_relay::publisher::{Phase, Settings, Status};
use rand::RngExt;
use rand::rngs::SmallRng;
use rand::seq::IndexedRandom;
use tokio::time::sleep;

use super::archive::peek;
use super::clocks::elapsed;
use super::relay_state::{Publishing, RelayWitness};
use super::relays::OWNER_INTERVAL;
use super::{POLL_INTERVAL, World, outside};
use crate::finding::{Class, Finding};
use crate::random::stream;

const NAME: &str = "broker drill";
/// How long any step may take.
const STEP_MAX: Duration = Duration::from_secs(20);
/// The backlog above which the relay raises an alert.
const WAITING_SOFT_MAX: u64 = 6;
/// The sessions that one loss may end: the connection breaks, the stream is removed, and the ledger records the loss.
const ERRORS_PER_LOSS_MAX: u64 = 3;
/// The number of lost events that a problem names.
const PROBLEM_NAMES_MAX: usize = 10;
const YEAR_MS: u64 = 365 * 24 * 3_600_000;

/// Returns settings under which a few events fill the window, and a few seconds pass every interval.
fn settings() -> Settings {
    Settings {
        window_max: 4,
        ack_timeout: Duration::from_secs(1),
        mirror_events: 6,
        mirror_interval: Duration::from_millis(400),
        backoff_max: Duration::from_secs(1),
        stopped_backoff: Duration::from_millis(400),
        stream_poll_interval: Duration::from_millis(400),
        spread_interval: Duration::from_secs(1),
        ..Settings::default()
    }
}

/// What has become of one message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Harm {
    Missing,
    Changed,
    /// It has another id, and an absurd number.
    Stray,
    /// It repeats an earlier message.
    Repeated,
}

impl Harm {
    fn words(self) -> &'static str {
        ["is missing", "has another subject or body", "instead of", "a second time"][self as usize]
    }

    fn strike(self, message: &mut Message, earlier: &Message) {
        match self {
            Harm::Missing => {}
            Harm::Changed => message.body = "{}".into(),
            Harm::Repeated => message.clone_from(earlier),
            Harm::Stray => {
                message.headers.retain(|(name, _)| *name != header::CE_ID && *name != header::SEQ);
                message.headers.push((header::CE_ID.into(), "stray".into()));
                message.headers.push((header::SEQ.into(), u64::MAX.to_string()));
            }
        }
    }
}

type Outcome = Result<(), Finding>;

fn expect(holds: bool, otherwise: impl FnOnce() -> String) -> Outcome {
    if holds { Ok(()) } else { Err(Finding { class: Class::Safety, check: Some(NAME), text: otherwise() }) }
}

impl World {
    /// Lets the schedule's number of mishaps strike, and returns the first violation. It does not count after an
    /// election, or an event that the drill has not caused, such as the end of an offer.
    pub async fn drill_broker(self: &Arc<World>) -> Option<Finding> {
        if self.cluster.broker_drill == 0 || self.env.observed.lock().clocks_misled {
            return None;
        }
        let leader = self.leader()?;
        let node = self.env.live.lock().get(&leader)?.clone();
        let (term, lineage) = (node.status().term, peek(&node, |state| Ok(state.meta().lineage))?);
        let (rng, (_, before)) = (stream(self.env.seed, NAME), self.env.archive.end());
        let mut drill = Drill { world: self.clone(), leader, node: node.clone(), lineage, rng, accounts: 0 };
        let outcome = outside().spawn(async move { drill.run().await }).await.expect("a panic ends the run");
        let has_own_events = self.env.archive.all().0.iter().all(|row| row.seq <= before || row.kind == "user:created");
        let is_undisturbed = has_own_events && self.leader() == Some(leader) && node.status().term == term;
        self.env.broker.note(format_args!("drill ends: {outcome:?}, undisturbed: {is_undisturbed}"));
        self.env.observed.lock().judged.extend(is_undisturbed.then_some(NAME));
        outcome.err().filter(|_| is_undisturbed)
    }
}

struct Drill {
    world: Arc<World>,
    leader: u32,
    node: Node,
    lineage: u16,
    rng: SmallRng,
    /// The number of sign-ups so far, which are the source of events.
    accounts: u32,
}

impl Drill {
    async fn run(&mut self) -> Outcome {
        self.until("the end of the operator's work", || self.world.records.lock().streams.is_empty()).await?;
        self.keep_events(YEAR_MS).await?;
        self.recovers(Phase::Stopped).await?;
        let lost = self.status().lost_lately();
        expect(lost.is_none(), || format!("the stream has had no gap, and the relay reports {lost:?}"))?;
        self.world.env.broker.forget_late_publishes();
        self.restart(Publishing::Relay { settings: settings(), claims: false }).await;
        for _ in 0..self.world.cluster.broker_drill {
            self.emit(4).await?;
            self.recovers(Phase::Relaying).await?;
            let mishap = self.rng.random_range(0..11);
            self.world.env.broker.note(format_args!("has mishap {mishap} of the drill"));
            match mishap {
                0 | 1 => self.outage().await?,
                2 | 3 => self.loss().await?,
                4 => self.loss_beyond_retention().await?,
                5..8 => self.corruption().await?,
                8 => self.intrusion().await?,
                _ => self.slow_responses().await?,
            }
        }
        if self.rng.random() { self.change_owner().await } else { Ok(()) }
    }

    /// The broker is down, or accepts connections and stores nothing. The failure and the backlog stay visible.
    async fn outage(&mut self) -> Outcome {
        let (broker, before) = (self.world.env.broker.clone(), self.meta().event_seq);
        let is_down: bool = self.rng.random();
        let fail =
            |begins: bool| if is_down { broker.away(begins) } else { broker.misbehave(u32::from(begins) * 1_000) };
        let overview = Overview::new(broker.broker(), self.witness().watch().clone());
        let seen = overview.snapshot().await;
        fail(true);
        expect(seen.is_ok() && overview.snapshot().await == seen, || "the overview is not cached".into())?;
        let events = self.rng.random_range(u64::from(!is_down)..3) * 5;
        self.emit(events).await?;
        let waiting = self.meta().event_seq - before;
        let is_shown = || {
            let Status { phase, waiting: shown, waiting_too_many, .. } = self.status();
            (phase, shown, waiting_too_many) == (Phase::Retrying, waiting, waiting > WAITING_SOFT_MAX)
        };
        self.until("the report of an outage", is_shown).await?;
        let ended = self.world.wait_until(Duration::from_millis(1_500), |_| !is_shown()).await;
        expect(ended.is_none(), || format!("{waiting} events wait for the broker: {:?}", self.status()))?;
        expect(overview.snapshot().await.is_err() == is_down, || "the overview is outdated".into())?;
        fail(false);
        self.recovers(Phase::Relaying).await?;
        // The long backoff is over, whether events have followed it or not.
        sleep(settings().stream_poll_interval + POLL_INTERVAL).await;
        broker.lose_end(0);
        sleep(2 * settings().stream_poll_interval).await;
        self.recovers(Phase::Relaying).await
    }

    /// The stream loses events, or a deposed leader reports so. The ledger learns of it, and no operator is needed.
    async fn loss(&mut self) -> Outcome {
        let (broker, meta, errors) = (self.world.env.broker.clone(), self.meta(), self.status().errors);
        match self.rng.random_range(0..4) {
            0 => broker.wipe(),
            1 => broker.lose_end(2),
            2 => self.order(Command::AckOutbox { upto: meta.event_seq - 2, losses: meta.outbox_losses + 1 }).await?,
            _ => {
                broker.lose_beginning(self.lineage);
                self.compare(&[(meta.event_seq, Harm::Missing)]).await?;
            }
        }
        self.recovers(Phase::Relaying).await?;
        expect(self.meta().outbox_losses > meta.outbox_losses, || "the ledger has not learnt of a loss".into())?;
        let errors = self.status().errors - errors;
        expect(errors <= ERRORS_PER_LOSS_MAX, || format!("one loss has ended {errors} sessions"))
    }

    /// The stream lacks events that the outbox has dropped. Only an operator may remove one that still has messages.
    async fn loss_beyond_retention(&mut self) -> Outcome {
        let last = self.meta().event_seq;
        self.keep_events(1).await?;
        // Ledger time may stand still after clocks have gone back.
        let dropped = self.world.wait_until(Duration::from_secs(3), |_| self.meta().outbox_first > last).await;
        self.keep_events(YEAR_MS).await?;
        if dropped.is_none() {
            return Ok(());
        }
        if self.rng.random() {
            self.world.env.broker.replace(self.lineage, last - 1, Vec::new()).await;
            return self.recovers(Phase::Relaying).await;
        }
        self.world.env.broker.lose_end(2);
        self.stops("are no longer stored").await?;
        self.recovers(Phase::Stopped).await
    }

    /// Messages between the first and the last are lost or changed. They are named, and new events go on.
    async fn corruption(&mut self) -> Outcome {
        let broker = self.world.env.broker.clone();
        let mut messages = broker.messages(self.lineage);
        let (first, last) = (messages[0].seq, self.meta().event_seq);
        let from = first.max(self.meta().outbox_first);
        let mut intact = vec![messages[(from - first) as usize].message.clone()];
        let all = [Harm::Missing, Harm::Changed, Harm::Stray, Harm::Repeated];
        let count = *[1, 1, all.len()].choose(&mut self.rng).expect("there are some");
        let kinds: Vec<Harm> = all.sample(&mut self.rng, count).copied().collect();
        let share = *[0.02, 0.2, 0.9].choose(&mut self.rng).expect("there are some");
        let mut harms = Vec::new();
        for Stored { seq, message } in messages.iter_mut().filter(|it| (from + 1..last).contains(&it.seq)) {
            if *seq == last - 1 || self.rng.random_bool(share) {
                let harm = *kinds.choose(&mut self.rng).expect("there are some");
                harm.strike(message, intact.choose(&mut self.rng).expect("the first is intact"));
                harms.push((*seq, harm));
                continue;
            }
            intact.push(message.clone());
            if self.rng.random() {
                // A newer build has written a field that this one does not know, which is no difference.
                message.body = [&br#"{"newer":1,"#[..], &message.body[1..]].concat().into();
            }
        }
        broker.replace(self.lineage, first, messages).await;
        harms.iter().filter(|(_, harm)| *harm == Harm::Missing).for_each(|(seq, _)| broker.lose(self.lineage, *seq));
        let rows = self.world.env.archive.all().0;
        let named = harms.iter().take(PROBLEM_NAMES_MAX).filter_map(|(seq, _)| rows.iter().find(|row| row.seq == *seq));
        let names = Vec::from_iter(named.map(|row| format!("event {} ({} of {})", row.seq, row.kind, row.entity)));
        let more =
            if harms.len() > names.len() { format!(" and {} more", harms.len() - names.len()) } else { "".into() };
        let problem = Some(names.join(", ") + &more);
        self.until("the report of lost events", || self.status().lost_lately() == problem).await?;
        self.emit(1).await?;
        self.until("the next event", || broker.published(self.lineage) == self.meta().event_seq).await?;
        self.compare(&harms).await?;
        self.remove(self.lineage).await
    }

    /// Somebody else publishes to the broker: a stray message, or a restored ledger. The relay adds nothing.
    async fn intrusion(&mut self) -> Outcome {
        let (broker, last) = (self.world.env.broker.clone(), self.meta().event_seq);
        if self.rng.random_ratio(1, 3) {
            broker.replace(self.lineage + 1, last, Vec::new()).await;
            self.stops("an older ledger must not publish").await?;
            return self.remove(self.lineage + 1).await;
        }
        let earlier = broker.messages(self.lineage).pop().expect("events were published").message;
        let mut message = earlier.clone();
        Harm::Stray.strike(&mut message, &earlier);
        broker.append(self.lineage, message).await;
        self.stops("the ledger has emitted").await?;
        self.emit(3).await?;
        self.stops("is not event").await?;
        self.compare(&[(last + 1, Harm::Stray)]).await?;
        self.remove(self.lineage).await
    }

    /// The broker responds late, but in time. No session ends, and an idle relay then polls at its intervals.
    async fn slow_responses(&mut self) -> Outcome {
        let (broker, witness, errors) = (self.world.env.broker.clone(), self.witness(), self.status().errors);
        let count = |requests: &AtomicU32| requests.swap(0, Ordering::Relaxed);
        let _ = [&witness.polls, &witness.spreads].map(count);
        sleep(6 * settings().stream_poll_interval).await;
        let [polls, spreads] = [&witness.polls, &witness.spreads].map(count);
        let is_paced = (1..=7).contains(&polls) && (1..=3).contains(&spreads);
        expect(is_paced, || format!("an idle relay has polled {polls} times, and asked for replicas {spreads} times"))?;
        broker.set_response_time(Some(settings().ack_timeout * 2 / 3));
        self.emit(12).await?;
        self.recovers(Phase::Relaying).await?;
        broker.set_response_time(None);
        expect(self.status().errors == errors, || "a session has ended, and nothing had failed".into())
    }

    /// A leader without a broker acknowledges events by itself, but only until a relay has published in this cluster.
    async fn change_owner(&mut self) -> Outcome {
        let (broker, node) = (self.world.env.broker.clone(), self.node.clone());
        let has_broker = || peek(&node, |state| Ok(state.deployment()?.relays_events)) == Some(true);
        let is_acknowledged = |meta: Meta| meta.outbox_acked == meta.event_seq;
        self.restart(Publishing::WithoutBroker).await;
        self.emit(2).await?;
        self.until("the acknowledgement without a broker", || is_acknowledged(self.meta())).await?;
        broker.away(true);
        self.restart(Publishing::Relay { settings: settings(), claims: true }).await;
        sleep(5 * OWNER_INTERVAL).await;
        expect(!has_broker(), || "the ledger has recorded a broker that was never reached".into())?;
        broker.away(false);
        self.until("the record of the broker", has_broker).await?;
        self.recovers(Phase::Relaying).await?;
        self.restart(Publishing::WithoutBroker).await;
        self.emit(2).await?;
        sleep(5 * OWNER_INTERVAL).await;
        expect(!is_acknowledged(self.meta()), || "events that the cluster's broker lacks are acknowledged".into())
    }

    fn witness(&self) -> Arc<RelayWitness> {
        self.world.env.relays.lock()[&self.leader].clone()
    }

    fn status(&self) -> Status {
        self.witness().status()
    }

    fn meta(&self) -> Meta {
        peek(&self.node, |state| Ok(state.meta().clone())).expect("no fault strikes the leader")
    }

    fn late(&self, what: &str) -> Finding {
        let text = format!("{what} takes over {STEP_MAX:?}: {:?}", self.status());
        Finding { class: Class::Liveness, check: Some(NAME), text }
    }

    async fn until(&self, what: &str, holds: impl Fn() -> bool) -> Outcome {
        self.world.wait_until(STEP_MAX, |_| holds()).await.map(drop).ok_or_else(|| self.late(what))
    }

    async fn restart(&self, publishing: Publishing) {
        *self.world.env.broker.publishing.lock() = publishing;
        self.world.env.broker.publishing_changed.notify_waiters();
        sleep(POLL_INTERVAL).await;
    }

    async fn write(&self, actor: Actor, command: Command) -> Option<u64> {
        self.world.write(self.leader, Submitted { actor, idempotency: None, command }, elapsed() + STEP_MAX).await
    }

    async fn order(&self, command: Command) -> Outcome {
        self.write(Actor::System, command).await.map(drop).ok_or_else(|| self.late("a write"))
    }

    async fn keep_events(&self, outbox_retention_ms: u64) -> Outcome {
        let (sweep_entries_max, outbox_events_soft_max) = (Policy::default().sweep_entries_max, WAITING_SOFT_MAX);
        let policy = Policy { outbox_retention_ms, sweep_entries_max, outbox_events_soft_max, ..self.meta().policy };
        self.order(Command::SetPolicy(policy)).await
    }

    /// Causes this many events. A tiny queue rejects some of the writes.
    async fn emit(&mut self, events: u64) -> Outcome {
        let (last, ends) = (self.meta().event_seq + events, elapsed() + STEP_MAX);
        while let lacking @ 1.. = last.saturating_sub(self.meta().event_seq) as u32 {
            if elapsed() > ends {
                return Err(self.late("a sign-up"));
            }
            self.accounts += lacking;
            let sign_up = |number| {
                let email = format!("drill{number}@example.com");
                self.write(Actor::Anonymous, Command::SignUp { email, password_hash: "x".into(), agent: String::new() })
            };
            join_all(Vec::from_iter((self.accounts - lacking..self.accounts).map(sign_up))).await;
        }
        Ok(())
    }

    async fn stops(&self, cause: &str) -> Outcome {
        let is_named =
            |status: Status| status.phase == Phase::Stopped && status.trouble.is_some_and(|it| it.contains(cause));
        self.until(&format!("the stop with \"{cause}\""), || is_named(self.status())).await
    }

    /// Removes a stream, which is the manual's remedy.
    async fn remove(&self, lineage: u16) -> Outcome {
        self.world.env.broker.remove(&ledger_stream(lineage)).await.expect("the broker is up");
        self.recovers(Phase::Stopped).await
    }

    /// Waits until the stream has all events of the outbox, and the ledger and every relay say so. The leader's relay may
    /// be stopped meanwhile only if that is its phase `before`.
    async fn recovers(&self, before: Phase) -> Outcome {
        let has_given_up = || before != Phase::Stopped && self.status().phase == Phase::Stopped;
        self.until("the recovery", || has_given_up() || self.is_complete()).await?;
        expect(!has_given_up(), || format!("the relay has stopped without need: {:?}", self.status()))?;
        self.compare(&[]).await
    }

    fn is_complete(&self) -> bool {
        let (env, status) = (&self.world.env, self.status());
        let Meta { event_seq: last, outbox_acked, outbox_first, .. } = self.meta();
        let restored = env.ended_lineages.all().last().map_or(0, |ended| ended.event_seq);
        let follows =
            |number: &u32| env.relays.lock().get(number).is_some_and(|it| it.status().phase == Phase::Following);
        (status.phase, status.waiting, status.waiting_too_many) == (Phase::Relaying, 0, false)
            && status.stream == Some(ledger_stream(self.lineage))
            && [status.published, status.emitted, outbox_acked, env.broker.published(self.lineage)] == [last; 4]
            && env.members.all().iter().all(|number| *number == self.leader || follows(number))
            && env.broker.before_first(self.lineage) <= restored.max(outbox_first - 1)
    }

    /// Checks that `holdfast events check` finds exactly these harms, in the order of their numbers.
    async fn compare(&self, harms: &[(u64, Harm)]) -> Outcome {
        let (broker, meta) = (&self.world.env.broker, self.meta());
        let (from, upto) =
            (meta.outbox_first.max(broker.before_first(self.lineage) + 1), broker.published(self.lineage));
        let (outbox, shared) = (NodeOutbox::new(self.node.clone()), broker.broker());
        let connection = shared.connect().await.expect("the broker is up");
        let report = check(&OutboxRows(&outbox), &*connection).await;
        let count = |kinds: &[Harm]| harms.iter().filter(|(_, harm)| kinds.contains(harm)).count() as u64;
        let equal = (from..=upto).filter(|seq| harms.iter().all(|(harmed, _)| harmed != seq)).count() as u64;
        let named = &harms[..harms.len().min(NAMED_MAX)];
        let names = |(line, (seq, harm)): (&String, &(u64, Harm))| {
            line.starts_with(&format!("{seq}: ")) && line.contains(harm.words())
        };
        let is_exact = report.as_ref().is_ok_and(|it| {
            [it.missing, it.duplicates, it.different]
                == [count(&[Harm::Missing]), count(&[Harm::Repeated]), count(&[Harm::Changed, Harm::Stray])]
                && (it.equal, it.waiting, it.is_clean()) == (equal, meta.event_seq - upto, harms.is_empty())
                && it.differences.len() == named.len()
                && it.differences.iter().zip(named).all(names)
        });
        expect(is_exact, || format!("the stream has {harms:?}, and the comparison finds {report:?}"))
    }
}

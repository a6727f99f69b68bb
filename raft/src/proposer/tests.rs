use std::collections::VecDeque;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use holdfast_ledger::command::{Actor, Batch, Command, IdempotencyKey, Submitted};
use holdfast_ledger::entities::SignedIn;
use holdfast_ledger::id::TicketId;
use holdfast_ledger::outcome::{Outcome, Refusal, Reply};
use holdfast_ledger::storage::codec;
use tokio::sync::Semaphore;

use super::*;

/// A fake cluster that gives prepared responses.
struct Fake {
    leader: Mutex<Leader>,
    /// The results of the next writes. An empty list means success.
    writes: Mutex<VecDeque<Attempt<()>>>,
    /// Keeps writes from finishing until there are permits.
    gate: Semaphore,
    entries: Mutex<Vec<Batch>>,
    forwards: Mutex<VecDeque<Attempt<Vec<GroupResult>>>>,
    forwarded: AtomicUsize,
    /// Whether the leader never responds.
    silent: AtomicBool,
}

impl Fake {
    fn leading() -> Arc<Fake> {
        Arc::new(Fake {
            leader: Mutex::new(Leader::Me),
            writes: Mutex::default(),
            gate: Semaphore::new(1_000_000),
            entries: Mutex::default(),
            forwards: Mutex::default(),
            forwarded: AtomicUsize::new(0),
            silent: AtomicBool::new(false),
        })
    }

    fn following() -> Arc<Fake> {
        let fake = Fake::leading();
        *fake.leader.lock().unwrap() = Leader::Other(2, NodeRecord::default());
        fake
    }
}

impl Replicator for Fake {
    fn leader(&self) -> Leader {
        self.leader.lock().unwrap().clone()
    }

    async fn leader_changed(&self) {
        std::future::pending().await
    }

    fn stamp(&self) -> Option<u64> {
        Some(77)
    }

    async fn write(&self, payload: Payload) -> Attempt<Applied> {
        self.gate.acquire().await.unwrap().forget();
        let batch: Batch = codec::decode(&payload.0).unwrap();
        match self.writes.lock().unwrap().pop_front() {
            Some(Attempt::NotProposed) => return Attempt::NotProposed,
            Some(Attempt::Unknown) => return Attempt::Unknown,
            _ => {}
        }
        let outcomes = batch.commands.iter().map(|submitted| match submitted.command {
            Command::AckOutbox { upto, .. } => Outcome { settled: Ok(Reply::Done), decided_at: upto, replayed: false },
            _ => unreachable!("the tests propose nothing else"),
        });
        let outcomes = outcomes.collect();
        let mut entries = self.entries.lock().unwrap();
        entries.push(batch);
        Attempt::Completed(Applied { index: entries.len() as u64, time_ms: 77, outcomes, events: 0 })
    }

    async fn forward(
        &self,
        _to: NodeId,
        _record: &NodeRecord,
        groups: Vec<Group>,
        _timeout: Duration,
    ) -> Attempt<Vec<GroupResult>> {
        self.forwarded.fetch_add(groups.len(), Ordering::Relaxed);
        if self.silent.load(Ordering::Relaxed) {
            std::future::pending::<()>().await;
        }
        let response = self.forwards.lock().unwrap().pop_front();
        response.unwrap_or_else(|| Attempt::Completed(groups.iter().map(|_| Ok(Vec::new())).collect()))
    }
}

fn group(marks: &[u64]) -> Group {
    let commands: Vec<_> = marks
        .iter()
        .map(|mark| Submitted {
            actor: Actor::System,
            idempotency: None,
            command: Command::AckOutbox { upto: *mark, losses: 0 },
        })
        .collect();
    Group::encode(&commands)
}

fn marks(response: GroupResult) -> Vec<u64> {
    response.unwrap().iter().map(|response| response.outcome.decided_at).collect()
}

fn settings() -> Settings {
    Settings { leader_wait_ms: 200, batches_in_flight_max: 2, ..Settings::default() }
}

#[tokio::test(start_paused = true)]
async fn proposals_that_arrive_together_share_an_entry_but_not_a_response() {
    let fake = Fake::leading();
    fake.gate.forget_permits(1_000_000);
    let proposer = Proposer::start(fake.clone(), &settings(), Stop::default());
    let proposing = (0..50u64).map(|n| {
        let proposer = proposer.clone();
        tokio::spawn(async move { proposer.propose(group(&[n * 2, n * 2 + 1]), false).await })
    });
    let proposing: Vec<_> = proposing.collect();
    fake.gate.add_permits(1_000_000);
    for (n, proposed) in proposing.into_iter().enumerate() {
        assert_eq!(marks(proposed.await.unwrap()), [n as u64 * 2, n as u64 * 2 + 1]);
    }
    let entries = fake.entries.lock().unwrap();
    assert_eq!(entries.iter().map(|batch| batch.commands.len()).sum::<usize>(), 100);
    assert!(entries.len() <= 10, "{} entries for 50 proposals that waited together", entries.len());
    assert!(entries.iter().all(|batch| batch.time_ms == 77), "stamped by the leader");
}

#[tokio::test(start_paused = true)]
async fn new_arrivals_are_proposed_after_all_other_commands() {
    let fake = Fake::leading();
    // Only the first two entries succeed.
    fake.writes.lock().unwrap().extend([Attempt::Completed(()), Attempt::Completed(())]);
    fake.writes.lock().unwrap().extend([Attempt::Unknown, Attempt::Unknown]);
    let settings = Settings { entry_commands_max: 1, batches_in_flight_max: 1, ..settings() };
    let proposer = Proposer::start(fake.clone(), &settings, Stop::default());
    let command = Command::JoinLine { ticket: TicketId::default() };
    let arrival = Group::encode(&[Submitted { actor: Actor::System, idempotency: None, command }]);
    // All are queued before the proposer's task runs.
    let proposals = [arrival.clone(), group(&[1]), arrival, group(&[2])].map(|group| proposer.propose(group, false));
    let results = futures_util::future::join_all(proposals).await;
    let results: Vec<_> = results.into_iter().map(|result| result.map(|outcomes| outcomes[0].index)).collect();
    assert_eq!(results, [Err(Unavailable::Unknown), Ok(1), Err(Unavailable::Unknown), Ok(2)]);
}

#[tokio::test(start_paused = true)]
async fn a_group_is_never_torn_apart_and_entries_have_a_limit() {
    let fake = Fake::leading();
    let settings = Settings { entry_commands_max: 4, ..settings() };
    let proposer = Proposer::start(fake.clone(), &settings, Stop::default());
    let proposals = (0..9u64).map(|n| proposer.propose(group(&[n, n, n]), false));
    for response in futures_util::future::join_all(proposals).await {
        assert_eq!(response.unwrap().len(), 3);
    }
    assert!(fake.entries.lock().unwrap().iter().all(|batch| batch.commands.len() == 3));
}

#[tokio::test(start_paused = true)]
async fn only_batches_that_were_certainly_not_proposed_are_tried_again() {
    let fake = Fake::leading();
    fake.writes.lock().unwrap().extend([Attempt::NotProposed, Attempt::NotProposed, Attempt::Completed(())]);
    let proposer = Proposer::start(fake.clone(), &settings(), Stop::default());
    assert_eq!(marks(proposer.propose(group(&[5]), false).await), [5]);
    assert_eq!(fake.entries.lock().unwrap().len(), 1);

    fake.writes.lock().unwrap().push_back(Attempt::Unknown);
    assert_eq!(proposer.propose(group(&[6]), false).await, Err(Unavailable::Unknown));
    assert_eq!(fake.entries.lock().unwrap().len(), 1, "not proposed a second time");
}

#[tokio::test(start_paused = true)]
async fn without_a_leader_the_caller_learns_that_nothing_was_done() {
    let fake = Fake::leading();
    *fake.leader.lock().unwrap() = Leader::Unknown;
    let proposer = Proposer::start(fake.clone(), &settings(), Stop::default());
    assert_eq!(proposer.propose(group(&[1]), false).await, Err(Unavailable::NoLeader));
    assert!(fake.entries.lock().unwrap().is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_follower_forwards_once_and_takes_no_second_hop() {
    let fake = Fake::following();
    let proposer = Proposer::start(fake.clone(), &settings(), Stop::default());
    assert_eq!(proposer.propose(group(&[1]), false).await, Ok(Vec::new()));
    assert_eq!(fake.forwarded.load(Ordering::Relaxed), 1);
    assert_eq!(proposer.propose(group(&[2]), true).await, Err(Unavailable::NoLeader));
    assert_eq!(fake.forwarded.load(Ordering::Relaxed), 1, "it came from a node that took this one for the leader");
}

#[tokio::test(start_paused = true)]
async fn a_follower_forwards_a_second_batch_before_the_first_has_its_response() {
    let fake = Fake::following();
    fake.silent.store(true, Ordering::Relaxed);
    let proposer = Proposer::start(fake.clone(), &Settings::default(), Stop::default());
    for (mark, forwarded) in [(1, 1), (2, 2), (3, 2)] {
        let proposer = proposer.clone();
        tokio::spawn(async move { proposer.propose(group(&[mark]), false).await });
        tokio::time::sleep(Duration::from_millis(1)).await;
        assert_eq!(fake.forwarded.load(Ordering::Relaxed), forwarded);
    }
}

#[tokio::test(start_paused = true)]
async fn a_proposal_after_a_full_and_slow_entry_waits_for_no_others() {
    let fake = Fake::leading();
    let proposer = Proposer::start(fake.clone(), &settings(), Stop::default());
    proposer.propose(group(&[1]), false).await.unwrap();
    fake.gate.forget_permits(1_000_000);
    let (slow, ()) = tokio::join!(proposer.propose(group(&[2; 50]), false), async {
        tokio::time::sleep(Duration::from_millis(20)).await;
        fake.gate.add_permits(2);
    });
    slow.unwrap();
    let begun = tokio::time::Instant::now();
    proposer.propose(group(&[3]), false).await.unwrap();
    assert_eq!(begun.elapsed(), Duration::ZERO, "the paused clock runs only for a timer");
}

#[tokio::test(start_paused = true)]
async fn a_forwarded_group_that_found_no_leader_is_tried_again() {
    let fake = Fake::following();
    fake.forwards.lock().unwrap().extend([
        Attempt::NotProposed,
        Attempt::Completed(vec![Err(Unavailable::NoLeader)]),
        Attempt::Completed(vec![Err(Unavailable::Unknown)]),
    ]);
    let proposer = Proposer::start(fake.clone(), &settings(), Stop::default());
    assert_eq!(proposer.propose(group(&[1]), false).await, Err(Unavailable::Unknown));
    assert_eq!(fake.forwarded.load(Ordering::Relaxed), 3);
}

/// The first attempt may still arrive, and succeed once the obstacle has ended.
#[tokio::test(start_paused = true)]
async fn after_an_unknown_outcome_only_a_recorded_refusal_is_reported() {
    let fake = Fake::following();
    let proposer = Proposer::start(fake.clone(), &settings(), Stop::default());
    let actor = Actor::User(SignedIn { user: Default::default(), session: Default::default(), epoch: 0 });
    let idempotency = Some(IdempotencyKey { key: "key".into(), request_hash: 1 });
    let keyed = Group::encode(&[Submitted { actor, idempotency, command: Command::Tick }]);
    let paying = Refusal::PaymentInProgress { order: Default::default() };
    for (first, refusal, replayed, is_reported) in [
        (Attempt::Unknown, Refusal::AllHeld { largest: 0 }, false, false),
        (Attempt::Unknown, paying.clone(), false, false),
        (Attempt::Unknown, Refusal::NotSignedIn, false, false),
        (Attempt::Unknown, Refusal::TicketSold { ticket: TicketId::default() }, false, true),
        // The first cluster versions have recorded this one.
        (Attempt::Unknown, paying, true, true),
        (Attempt::NotProposed, Refusal::AllHeld { largest: 0 }, false, true),
    ] {
        let outcome = Outcome { settled: Err(refusal), decided_at: 1, replayed };
        let refused = Ok(vec![CommandResponse { outcome, index: 1, time_ms: 77, shown: None }]);
        fake.forwards.lock().unwrap().extend([first, Attempt::Completed(vec![refused.clone()])]);
        let expected = if is_reported { refused } else { Err(Unavailable::Unknown) };
        assert_eq!(proposer.propose(keyed.clone(), false).await, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_group_that_a_stopping_leader_rejected_is_tried_again() {
    let fake = Fake::following();
    fake.forwards.lock().unwrap().push_back(Attempt::Completed(vec![Err(Unavailable::Stopping)]));
    let proposer = Proposer::start(fake.clone(), &settings(), Stop::default());
    assert_eq!(proposer.propose(group(&[1]), false).await, Ok(Vec::new()));
    assert_eq!(fake.forwarded.load(Ordering::Relaxed), 2);
}

#[tokio::test(start_paused = true)]
async fn excess_proposals_are_rejected_before_anything_is_done() {
    let fake = Fake::leading();
    fake.gate.forget_permits(1_000_000);
    let settings = Settings { proposals_queued_max: 1, batches_in_flight_max: 1, entry_bytes_max: 1_000, ..settings() };
    let proposer = Proposer::start(fake.clone(), &settings, Stop::default());
    assert_eq!(proposer.propose(group(&vec![1; 1_000]), false).await, Err(Unavailable::TooLarge));
    let proposals = (0..20u64).map(|n| proposer.propose(group(&[n]), false));
    let responses = async { futures_util::future::join_all(proposals).await };
    let (responses, ()) = tokio::join!(responses, async {
        tokio::task::yield_now().await;
        fake.gate.add_permits(100);
    });
    let overloaded = responses.iter().filter(|response| **response == Err(Unavailable::Overloaded)).count();
    assert!(overloaded > 0, "the queue has one place");
    assert_eq!(responses.iter().filter(|response| response.is_ok()).count(), 20 - overloaded);
}

#[tokio::test(start_paused = true)]
async fn a_node_with_an_old_backlog_rejects_new_orders_until_it_is_gone() {
    let fake = Fake::leading();
    fake.gate.forget_permits(1_000_000);
    let settings = Settings { batches_in_flight_max: 1, entry_commands_max: 1, ..settings() };
    let proposer = Proposer::start(fake.clone(), &settings, Stop::default());
    let proposed: Vec<_> = (0..3)
        .map(|mark| {
            let proposer = proposer.clone();
            tokio::spawn(async move { proposer.propose(group(&[mark]), false).await })
        })
        .collect();
    let command = Command::JoinLine { ticket: TicketId::default() };
    let new = Group::encode(&[Submitted { actor: Actor::System, idempotency: None, command }]);
    let takes = || proposer.admission.admit(&new, false, 100, 99).is_ok();

    tokio::time::sleep(Duration::from_millis(1_100)).await;
    assert!(takes(), "the first entry had not waited");
    fake.gate.add_permits(1);
    let refuses = async {
        while takes() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    };
    let rejected = tokio::time::timeout(Duration::from_secs(5), refuses).await;
    assert!(rejected.is_ok(), "the second entry had waited, and leaves the third");
    fake.gate.add_permits(2);
    for (mark, response) in (0..).zip(proposed) {
        assert_eq!(marks(response.await.unwrap()), [mark]);
    }
    assert!(takes());
}

#[tokio::test(start_paused = true)]
async fn a_proposal_after_the_stop_is_rejected() {
    let stop = Stop::default();
    let proposer = Proposer::start(Fake::leading(), &settings(), stop.clone());
    stop.raise();
    let response = proposer.propose(group(&[1]), false).await;
    assert!(matches!(response, Err(Unavailable::Stopping | Unavailable::Unknown)), "{response:?}");
    while !proposer.queue.is_closed() {
        tokio::task::yield_now().await;
    }
    assert_eq!(proposer.propose(group(&[1]), false).await, Err(Unavailable::Stopping));
}

#[tokio::test(start_paused = true)]
async fn proposals_to_a_silent_leader_fail_on_failover() {
    let fake = Fake::following();
    fake.silent.store(true, Ordering::Relaxed);
    let settings = Settings { batches_in_flight_max: 1, ..settings() };
    let proposer = Proposer::start(fake.clone(), &settings, Stop::default());
    let proposed = |mark| {
        let proposer = proposer.clone();
        tokio::spawn(async move { proposer.propose(group(&[mark]), false).await })
    };
    // The batch that is in flight, and one that has to wait.
    let stuck = proposed(1);
    while fake.forwarded.load(Ordering::Relaxed) == 0 {
        tokio::task::yield_now().await;
    }
    let behind = proposed(2);
    *fake.leader.lock().unwrap() = Leader::Me;
    assert_eq!(marks(behind.await.unwrap()), [2]);
    assert_eq!(stuck.await.unwrap(), Err(Unavailable::Unknown), "it may have been proposed");
}

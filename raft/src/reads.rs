//! Read indexes: the log index that a state must have applied so that reading it is linearizable.
//!
//! A quorum confirms that the leader still leads. Its commit index is then a read index for every read that was
//! requested before the confirmation began (Raft dissertation, section 6.4). So reads that arrive during one round wait
//! for the next one. They share it, and it costs the same for any number of them. Followers ask the leader for the
//! index and read their own state.
//!
//! A slow round does not delay the next one, so rounds overlap between sites. openraft still has only one heartbeat in
//! flight to each follower, but any later append confirms a round too.
//!
//! The leader does not read under its lease, because a voter drops that lease as soon as it suspects the leader
//! (`node::failover`).

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::{Either, select};
use futures_util::stream::{FuturesUnordered, StreamExt};
use holdfast_ledger::planted::{Bug, at_work};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;
use tokio::sync::{mpsc, oneshot};

use crate::proposer::{Attempt, Leader, another_leads};
use crate::response::Unavailable;
use crate::settings::Settings;
use crate::stop::Stop;
use crate::types::{NodeId, NodeRecord, TypeConfig};
use crate::witness::{self, Step};

const RETRY_INTERVAL: Duration = Duration::from_millis(50);
/// The time after which a running round no longer delays the next one. Within one site, rounds end sooner.
const OVERLAP_AFTER: Duration = Duration::from_millis(10);
/// Maximum number of rounds at once. A follower's requests share a session with its votes, and must not fill it.
const ROUNDS_MAX: usize = 16;

/// The source of read indexes: the node, or a test.
pub trait IndexSource: Send + Sync + 'static {
    fn leader(&self) -> Leader;

    /// Resolves when there may be another leader, or never.
    fn leader_changed(&self) -> impl Future<Output = ()> + Send;

    /// Confirms that this node leads, and returns its commit index.
    fn confirm(&self) -> impl Future<Output = Attempt<u64>> + Send;

    /// Asks the leader for its read index.
    fn request_index(&self, to: NodeId, record: &NodeRecord) -> impl Future<Output = Attempt<u64>> + Send;
}

struct Waiting {
    /// Whether it came from another node. Then it is not forwarded again.
    forwarded: bool,
    response: oneshot::Sender<Result<u64, Unavailable>>,
}

/// The queue's front end. Clones share the queue.
#[derive(Clone)]
pub struct Reads {
    queue: mpsc::Sender<Waiting>,
}

impl Reads {
    /// Starts the task that makes the rounds until `stop` is raised.
    pub fn start<S: IndexSource>(source: Arc<S>, settings: &Settings, stop: Stop) -> Reads {
        let (queue, waiting) = mpsc::channel(settings.reads_queued_max);
        tokio::spawn(run(source, waiting, settings.clone(), stop));
        Reads { queue }
    }

    /// Returns an index that includes everything that any node acknowledged before this call.
    pub async fn index(&self, forwarded: bool) -> Result<u64, Unavailable> {
        let (response, receiver) = oneshot::channel();
        self.queue.try_send(Waiting { forwarded, response }).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => Unavailable::Overloaded,
            mpsc::error::TrySendError::Closed(_) => Unavailable::Stopping,
        })?;
        let request = witness::next_request();
        witness::report(Step::ReadBegins { request });
        let index = receiver.await.unwrap_or(Err(Unavailable::Stopping));
        witness::report(Step::ReadEnds { request, index: index.as_ref().ok().copied() });
        index
    }
}

async fn run<S: IndexSource>(source: Arc<S>, mut queue: mpsc::Receiver<Waiting>, settings: Settings, stop: Stop) {
    let mut rounds = FuturesUnordered::new();
    let mut reads_in_rounds = 0;
    let mut last_begun = TypeConfig::now();
    loop {
        let rounds_max = if at_work(Bug::JoinRunningRound) { 1 } else { ROUNDS_MAX };
        let has_room = rounds.len() < rounds_max && reads_in_rounds < settings.reads_queued_max;
        let not_before = (!rounds.is_empty()).then(|| last_begun + OVERLAP_AFTER);
        tokio::select! {
            biased;
            _ = stop.wait() => return,
            Some((reads, index)) = rounds.next() => {
                reads_in_rounds -= reads;
                if let Some(index) = Option::filter(index, |_| at_work(Bug::JoinRunningRound)) {
                    respond(std::iter::from_fn(|| queue.try_recv().ok()).collect(), Ok(index), |_| true);
                }
            }
            waiting = next_reads(&mut queue, not_before), if has_room => {
                let Some(waiting) = waiting else { return };
                let reads = waiting.len();
                reads_in_rounds += reads;
                last_begun = TypeConfig::now();
                rounds.push(round(&*source, waiting, &settings).map(move |index| (reads, index)));
            }
        }
    }
}

/// Waits for a read, and takes all that are queued. Returns `None` if the queue is closed. Cancelling it loses none.
async fn next_reads(
    queue: &mut mpsc::Receiver<Waiting>,
    not_before: Option<InstantOf<TypeConfig>>,
) -> Option<Vec<Waiting>> {
    if let Some(time) = not_before {
        TypeConfig::sleep_until(time).await;
    }
    let first = queue.recv().await?;
    Some(std::iter::once(first).chain(std::iter::from_fn(|| queue.try_recv().ok())).collect())
}

/// Completes all requests in `waiting` with one index, or with the reason why there is none. Returns the index.
async fn round<S: IndexSource>(source: &S, mut waiting: Vec<Waiting>, settings: &Settings) -> Option<u64> {
    let retry_until = TypeConfig::now() + settings.leader_wait();
    loop {
        let attempt = match source.leader() {
            Leader::Me => source.confirm().await,
            Leader::Other(..) if at_work(Bug::ReadFromFollower) => Attempt::Completed(0),
            Leader::Other(id, record) => {
                waiting = respond(waiting, Err(Unavailable::NoLeader), |waiting| waiting.forwarded);
                if waiting.is_empty() {
                    return None;
                }
                request_index(source, id, &record).await
            }
            Leader::Unknown => Attempt::NotProposed,
        };
        if let Attempt::Completed(index) = attempt {
            respond(waiting, Ok(index), |_| true);
            return Some(index);
        }
        let now = TypeConfig::now();
        if now >= retry_until {
            respond(waiting, Err(Unavailable::NoLeader), |_| true);
            return None;
        }
        let pause = RETRY_INTERVAL.min(retry_until - now);
        let _ = TypeConfig::timeout(pause, source.leader_changed()).await;
    }
}

/// Asks the leader `to`, as long as no other node leads. So a halted or isolated leader does not delay the round.
async fn request_index<S: IndexSource>(source: &S, to: NodeId, record: &NodeRecord) -> Attempt<u64> {
    let followed = another_leads(to, || source.leader(), || source.leader_changed());
    match select(std::pin::pin!(source.request_index(to, record)), std::pin::pin!(followed)).await {
        Either::Left((index, _)) => index,
        Either::Right(_) => Attempt::NotProposed,
    }
}

/// Completes the requests for which `whom` returns true, and returns the others.
fn respond(waiting: Vec<Waiting>, result: Result<u64, Unavailable>, whom: impl Fn(&Waiting) -> bool) -> Vec<Waiting> {
    let (completed, others): (Vec<_>, Vec<_>) = waiting.into_iter().partition(whom);
    for one in completed {
        // The caller may have given up.
        let _ = one.response.send(result.clone());
    }
    others
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use std::sync::atomic::{AtomicU64, Ordering};

    use futures_util::future::join_all;
    use tokio::time::{Instant, sleep};

    use super::*;

    /// A leader whose read index is the number of the round.
    struct Distant {
        round_trip: Duration,
        rounds: AtomicU64,
    }

    impl IndexSource for Distant {
        fn leader(&self) -> Leader {
            Leader::Me
        }

        async fn leader_changed(&self) {
            std::future::pending().await
        }

        async fn confirm(&self) -> Attempt<u64> {
            let round = self.rounds.fetch_add(1, Ordering::Relaxed) + 1;
            sleep(self.round_trip).await;
            Attempt::Completed(round)
        }

        async fn request_index(&self, _: NodeId, _: &NodeRecord) -> Attempt<u64> {
            unreachable!("this node leads")
        }
    }

    /// Begins a read at each of these times. Returns its round, and the milliseconds for which it has waited.
    async fn read_at(times_ms: &[u64], round_trip_ms: u64, queued_max: usize) -> Vec<Result<(u64, u128), Unavailable>> {
        let source = Distant { round_trip: Duration::from_millis(round_trip_ms), rounds: AtomicU64::new(0) };
        let settings = Settings { reads_queued_max: queued_max, ..Settings::default() };
        let reads = Reads::start(Arc::new(source), &settings, Stop::default());
        let read = async |at_ms: &u64| {
            sleep(Duration::from_millis(*at_ms)).await;
            let begun = Instant::now();
            Ok((reads.index(false).await?, begun.elapsed().as_millis()))
        };
        join_all(times_ms.iter().map(read)).await
    }

    #[tokio::test(start_paused = true)]
    async fn reads_that_arrive_during_a_quick_round_share_the_next_one() {
        assert_eq!(read_at(&[0, 1, 3], 4, 100).await, [Ok((1, 4)), Ok((2, 7)), Ok((2, 5))]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_read_does_not_wait_for_the_end_of_a_slow_round() {
        assert_eq!(read_at(&[0, 2, 7, 50], 200, 100).await, [Ok((1, 200)), Ok((2, 208)), Ok((2, 203)), Ok((3, 200))]);
    }

    #[tokio::test(start_paused = true)]
    async fn the_rounds_and_the_reads_in_them_are_bounded() {
        let times: Vec<u64> = (0..18).map(|number| number * 20).collect();
        let beyond_the_rounds = read_at(&times, 1_000, 100).await.split_off(15);
        assert_eq!(beyond_the_rounds, [Ok((16, 1_000)), Ok((17, 1_680)), Ok((17, 1_660))]);

        let beyond_the_reads = read_at(&times[..5], 1_000, 2).await.split_off(1);
        assert_eq!(beyond_the_reads, [Ok((2, 1_000)), Ok((3, 1_960)), Ok((3, 1_940)), Err(Unavailable::Overloaded)]);
    }
}

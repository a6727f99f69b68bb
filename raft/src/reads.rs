//! Read indexes: the log index that a state must have applied so that reading it is linearizable.
//!
//! A quorum confirms that the leader still leads. Its commit index is then a read index for every read that was
//! requested before the confirmation began (Raft dissertation, section 6.4). So reads that arrive during one round wait
//! for the next one. They share it, and it costs the same for any number of them. Followers ask the leader for the
//! index and read their own state.
//!
//! The leader does not read under its lease, because a voter drops that lease as soon as it suspects the leader
//! (`node::failover`).

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{Either, select};
use holdfast_ledger::planted::{Bug, at_work};
use openraft::type_config::TypeConfigExt;
use tokio::sync::{mpsc, oneshot};

use crate::proposer::{Attempt, Leader, another_leads};
use crate::response::Unavailable;
use crate::settings::Settings;
use crate::stop::Stop;
use crate::types::{NodeId, NodeRecord, TypeConfig};
use crate::witness::{self, Step};

const RETRY_INTERVAL: Duration = Duration::from_millis(50);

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
    loop {
        let first = tokio::select! {
            biased;
            _ = stop.wait() => return,
            first = queue.recv() => match first {
                Some(first) => first,
                None => return,
            },
        };
        let mut waiting = vec![first];
        while let Ok(next) = queue.try_recv() {
            waiting.push(next);
        }
        let index = tokio::select! {
            biased;
            _ = stop.wait() => return,
            index = round(&*source, waiting, &settings) => index,
        };
        if let Some(index) = index.filter(|_| at_work(Bug::JoinRunningRound)) {
            respond(std::iter::from_fn(|| queue.try_recv().ok()).collect(), Ok(index), |_| true);
        }
    }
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

//! Batches proposals into log entries. Those that arrive together share one entry.
//!
//! A proposal waits in a bounded queue until a batch can start. A batch takes the waiting proposals in the [queue's
//! order](queue), and never only a part of a group. [Few](pace) batches are in flight at once. On the leader a batch is
//! stamped and written as one entry. Other nodes forward it unchanged to the leader, where it joins the leader's own
//! queue: one hop, never two.
//!
//! A failed batch that was certainly not proposed is retried for a while, because an election may be in progress. If
//! it may have been proposed, only its groups with idempotency keys are retried, which the ledger applies at most once.
//! The callers of the others learn that the outcome is unknown.

mod admission;
pub mod batch;
mod next_batch;
mod pace;
mod queue;
mod slow;

use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use futures_util::future::{Either, select};
use holdfast_ledger::outcome::Applied;
use holdfast_ledger::planted::{Bug, at_work};
use holdfast_ledger::version::{FIRST, Version};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot};

use crate::entry_timing::{EntryTimes, StageTimes};
use crate::response::{CommandResponse, Unavailable};
use crate::settings::Settings;
use crate::stop::Stop;
use crate::types::{NodeId, NodeRecord, Payload, TypeConfig};
use crate::witness::{self, Step};
use admission::AdmissionControl;
use batch::Group;
use next_batch::Batch;
use pace::InFlight;
use slow::SlowLog;

/// Interval at which a batch looks for the leader again, if it hears of no new one.
const RETRY_INTERVAL: Duration = Duration::from_millis(50);

/// The responses to one group, one for each command.
pub type GroupResult = Result<Vec<CommandResponse>, Unavailable>;

/// The leader, as far as this node knows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Leader {
    Me,
    Other(NodeId, NodeRecord),
    Unknown,
}

/// The fate of an entry or of a forwarded batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Attempt<T> {
    Completed(T),
    /// Certainly nothing was proposed.
    NotProposed,
    Unknown,
}

/// What proposals are submitted to: the node, or a test.
pub trait Replicator: Send + Sync + 'static {
    fn leader(&self) -> Leader;

    /// Resolves when there may be another leader, or never.
    fn leader_changed(&self) -> impl Future<Output = ()> + Send;

    /// Returns the leader's time for an entry; `None` while it does not know the time.
    fn stamp(&self) -> Option<u64>;

    /// Returns the cluster's version, as far as this node has applied.
    fn version(&self) -> Version {
        FIRST
    }

    /// Records whether proposals wait for a batch in flight.
    fn note_backlog(&self, _waits: bool) {}

    /// Writes one entry and waits until it is applied.
    fn write(&self, payload: Payload) -> impl Future<Output = Attempt<Applied>> + Send;

    /// Returns the times at which an entry reached each stage on this node, if they are still known.
    fn note(&self, _index: u64) -> Option<EntryTimes> {
        None
    }

    /// Returns how long a batch still waits for the `former` leader after another one was elected. A halted or isolated
    /// leader does not respond, and must not delay the next proposals.
    fn late_response_wait(&self, _former: NodeId) -> Duration {
        Duration::ZERO
    }

    /// Forwards groups to the leader and waits for a response to each.
    fn forward(
        &self,
        to: NodeId,
        record: &NodeRecord,
        groups: Vec<Group>,
        timeout: Duration,
    ) -> impl Future<Output = Attempt<Vec<GroupResult>>> + Send;
}

/// One group, and the caller that waits for it.
struct Proposal {
    group: Group,
    /// Whether it came from another node. Then it is not forwarded again.
    forwarded: bool,
    response: oneshot::Sender<GroupResult>,
    /// When it was queued.
    at: InstantOf<TypeConfig>,
    /// Whether an earlier attempt may have been committed.
    in_doubt: bool,
    _queued: OwnedSemaphorePermit,
}

impl Proposal {
    fn respond(self, response: GroupResult) {
        let hides_attempt = self.in_doubt && !is_conclusive(&response) && !at_work(Bug::ForgetFirstAttempt);
        // The caller may have given up.
        let _ = self.response.send(if hides_attempt { Err(Unavailable::Unknown) } else { response });
    }
}

/// Returns whether the result of a retry also covers the earlier attempts. An error describes the last attempt only. So
/// does a refusal that the idempotency key does not record: an earlier attempt may have succeeded, or may still arrive.
fn is_conclusive(result: &GroupResult) -> bool {
    result.as_ref().is_ok_and(|results| results.iter().all(|it| it.outcome.is_recorded()) || at_work(Bug::RefuseThenDo))
}

/// The proposals of a batch that an attempt has left without a result.
#[derive(Default)]
struct Unsettled {
    /// They were certainly not proposed by this attempt.
    not_proposed: Vec<Proposal>,
    /// They may have been committed.
    unknown: Vec<Proposal>,
}

impl Unsettled {
    fn not_proposed(not_proposed: Vec<Proposal>) -> Unsettled {
        Unsettled { not_proposed, unknown: Vec::new() }
    }

    fn unknown(unknown: Vec<Proposal>) -> Unsettled {
        Unsettled { not_proposed: Vec::new(), unknown }
    }
}

/// The queue's front end. Clones share the queue.
#[derive(Clone)]
pub struct Proposer {
    queue: queue::Sender,
    admission: Arc<AdmissionControl>,
    retries: Arc<AtomicU64>,
    entry_bytes_max: usize,
}

impl Proposer {
    /// Starts the task that carries proposals until `stop` is raised.
    pub fn start<C: Replicator>(replicator: Arc<C>, settings: &Settings, stop: Stop) -> Proposer {
        let (queue, proposals) = queue::channel(settings.proposals_queued_max);
        let (admission, retries) = (Arc::new(AdmissionControl::new()), Arc::new(AtomicU64::new(0)));
        tokio::spawn(run(replicator, proposals, admission.clone(), retries.clone(), settings.clone(), stop));
        Proposer { queue, admission, retries, entry_bytes_max: settings.entry_bytes_max }
    }

    /// Returns how many proposals were retried because their outcome was unknown.
    pub fn retries(&self) -> u64 {
        self.retries.load(Ordering::Relaxed)
    }

    /// Proposes a group and waits for its response. `forwarded`: another node sent it here because this one leads.
    pub async fn propose(&self, group: Group, forwarded: bool) -> GroupResult {
        let request = witness::next_request();
        witness::report(Step::ProposalBegins { request, group: &group, forwarded });
        let response = self.enqueue(group, forwarded).await;
        witness::report(Step::ProposalEnds { request, response: response.as_deref() });
        if let Err(unavailable) = &response {
            metrics::counter!("holdfast_proposals_failed_total", "reason" => unavailable.name()).increment(1);
        }
        response
    }

    async fn enqueue(&self, group: Group, forwarded: bool) -> GroupResult {
        if group.commands() == 0 {
            return Ok(Vec::new());
        }
        if !group.fits(self.entry_bytes_max) {
            return Err(Unavailable::TooLarge);
        }
        let queued = self.admission.admit(&group, forwarded, self.queue.max_capacity(), self.queue.capacity())?;
        let (response, completed) = oneshot::channel();
        let proposal = Proposal { group, forwarded, response, at: TypeConfig::now(), in_doubt: false, _queued: queued };
        self.queue.try_send(proposal).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => Unavailable::Overloaded,
            mpsc::error::TrySendError::Closed(_) => Unavailable::Stopping,
        })?;
        // The task ended together with the batch, which may have been proposed.
        completed.await.unwrap_or(Err(Unavailable::Unknown))
    }

    /// Accepts no more proposals, and resolves when all have completed.
    pub async fn drained(&self) {
        self.admission.closed().await;
    }
}

async fn run<C: Replicator>(
    replicator: Arc<C>,
    mut queue: queue::Receiver,
    admission: Arc<AdmissionControl>,
    retries: Arc<AtomicU64>,
    settings: Settings,
    stop: Stop,
) {
    let slow = SlowLog::new(settings.slow_operation_ms);
    let mut in_flight = InFlight::new();
    let mut first = None;
    loop {
        if first.is_none() {
            first = tokio::select! {
                biased;
                _ = stop.wait() => break,
                () = in_flight.completed(), if !in_flight.is_empty() => continue,
                proposal = queue.recv() => match proposal {
                    Some(proposal) => Some(proposal),
                    None => break,
                },
            };
            // Other tasks that are about to propose get into this batch.
            tokio::task::yield_now().await;
        }
        let forwards = matches!(replicator.leader(), Leader::Other(..));
        let is_full = in_flight.is_full(forwards, settings.batches_in_flight_max);
        replicator.note_backlog(is_full);
        if is_full {
            tokio::select! {
                biased;
                _ = stop.wait() => break,
                () = in_flight.completed() => {}
            }
            continue;
        }
        let Some(proposal) = first.take() else { continue };
        let batch = Batch::new(proposal, &mut queue, &settings);
        let now = TypeConfig::now();
        let waited = batch.proposals.iter().map(|proposal| now - proposal.at).max().unwrap_or_default();
        admission.left_after(waited, batch.left_over.is_some());
        first = batch.left_over;
        let (begun, submitted) =
            (TypeConfig::now(), submit(replicator.clone(), batch.proposals, &settings, &slow, &retries));
        in_flight.push(async move {
            submitted.await;
            TypeConfig::now() - begun
        });
    }
    queue.close();
    while let Ok(proposal) = queue.try_recv() {
        proposal.respond(Err(Unavailable::Stopping));
    }
    if let Some(proposal) = first {
        proposal.respond(Err(Unavailable::Stopping));
    }
}

/// Submits one batch, and retries it until it has a result.
async fn submit<C: Replicator>(
    replicator: Arc<C>,
    mut batch: Vec<Proposal>,
    settings: &Settings,
    slow: &SlowLog,
    retries: &AtomicU64,
) {
    let begun = TypeConfig::now();
    let mut retry_until = begun + settings.leader_wait();
    let deadline = begun + settings.proposal_timeout();
    loop {
        batch = reject_unsupported(&*replicator, batch);
        let leader = replicator.leader();
        let Unsettled { not_proposed, unknown } = match &leader {
            Leader::Me => write(&*replicator, batch, deadline, slow).await,
            Leader::Other(id, record) => forward(&*replicator, *id, record, batch, deadline).await,
            Leader::Unknown => Unsettled::not_proposed(batch),
        };
        let now = TypeConfig::now();
        batch = keep_idempotent(unknown);
        if !batch.is_empty() {
            retry_until = deadline.min(now + settings.leader_wait());
            retries.fetch_add(batch.len() as u64, Ordering::Relaxed);
            metrics::counter!("holdfast_proposal_retries_total").increment(batch.len() as u64);
        }
        batch.extend(not_proposed);
        if batch.is_empty() || now >= retry_until {
            return fail_all(batch, Unavailable::NoLeader);
        }
        if replicator.leader() == leader {
            let _ = TypeConfig::timeout(RETRY_INTERVAL.min(retry_until - now), replicator.leader_changed()).await;
        }
        // A caller who has given up may have sent the request to another node, and acted on its response.
        batch.retain(|proposal| !proposal.response.is_closed());
        if batch.is_empty() {
            return;
        }
    }
}

/// Returns the proposals that can be retried although they may have been committed, and fails the others.
fn keep_idempotent(unknown: Vec<Proposal>) -> Vec<Proposal> {
    let may_retry = |proposal: &Proposal| proposal.group.is_idempotent() || at_work(Bug::RetryBlindly);
    let (retried, failed): (Vec<_>, Vec<_>) = unknown.into_iter().partition(may_retry);
    fail_all(failed, Unavailable::Unknown);
    retried.into_iter().map(|proposal| Proposal { in_doubt: true, ..proposal }).collect()
}

/// Rejects the proposals that need a higher version than the cluster's. Returns the others.
fn reject_unsupported<C: Replicator>(replicator: &C, batch: Vec<Proposal>) -> Vec<Proposal> {
    let version = replicator.version();
    let (batch, early): (Vec<_>, Vec<_>) = batch.into_iter().partition(|proposal| proposal.group.needs() <= version);
    for proposal in early {
        let needs = proposal.group.needs();
        proposal.respond(Err(Unavailable::Version { needs, version }));
    }
    batch
}

fn fail_all(batch: Vec<Proposal>, error: Unavailable) {
    for proposal in batch {
        proposal.respond(Err(error.clone()));
    }
}

/// Writes `batch` as one entry.
async fn write<C: Replicator>(
    replicator: &C,
    batch: Vec<Proposal>,
    deadline: InstantOf<TypeConfig>,
    slow: &SlowLog,
) -> Unsettled {
    let begun = TypeConfig::now();
    let Some(time_ms) = replicator.stamp() else { return Unsettled::not_proposed(batch) };
    let payload = batch::payload(replicator.version(), time_ms, batch.iter().map(|proposal| &proposal.group));
    let written = TypeConfig::timeout_at(deadline, replicator.write(payload)).await;
    match written.unwrap_or(Attempt::Unknown) {
        Attempt::Completed(applied) => {
            let (index, commands) = (applied.index, applied.outcomes.len());
            let first = batch.iter().map(|proposal| proposal.at).min().unwrap_or(begun);
            split(batch, applied);
            let spent = StageTimes::new(first, begun, replicator.note(index));
            slow.completed(index, commands, TypeConfig::now() - first, &spent);
            Unsettled::default()
        }
        Attempt::Unknown => Unsettled::unknown(batch),
        Attempt::NotProposed => Unsettled::not_proposed(batch),
    }
}

/// Gives each proposal the outcomes of its own commands.
fn split(batch: Vec<Proposal>, applied: Applied) {
    let commands: usize = batch.iter().map(|proposal| proposal.group.commands()).sum();
    assert_eq!(applied.outcomes.len(), commands, "an entry has one outcome for each command");
    let (index, time_ms) = (applied.index, applied.time_ms);
    let mut outcomes =
        applied.outcomes.into_iter().map(|outcome| CommandResponse { outcome, index, time_ms, shown: None });
    for proposal in batch {
        let responses = outcomes.by_ref().take(proposal.group.commands()).collect();
        proposal.respond(Ok(responses));
    }
}

/// Forwards `batch` to the leader.
async fn forward<C: Replicator>(
    replicator: &C,
    to: NodeId,
    record: &NodeRecord,
    batch: Vec<Proposal>,
    deadline: InstantOf<TypeConfig>,
) -> Unsettled {
    let (forwarded, own): (Vec<_>, Vec<_>) = batch.into_iter().partition(|proposal| proposal.forwarded);
    fail_all(forwarded, Unavailable::NoLeader);
    if own.is_empty() {
        return Unsettled::default();
    }
    let groups = own.iter().map(|proposal| proposal.group.clone()).collect();
    let timeout = deadline - TypeConfig::now();
    let response = replicator.forward(to, record, groups, timeout);
    match unless_another_leads(replicator, to, response).await {
        Attempt::Completed(responses) if responses.len() == own.len() => {
            let mut unsettled = Unsettled::default();
            for (proposal, response) in own.into_iter().zip(responses) {
                match response {
                    // A leader that stops has not proposed it, and the next one can.
                    Err(Unavailable::NoLeader | Unavailable::Stopping) => unsettled.not_proposed.push(proposal),
                    Err(Unavailable::Unknown) => unsettled.unknown.push(proposal),
                    response => proposal.respond(response),
                }
            }
            unsettled
        }
        Attempt::Completed(_) | Attempt::Unknown => Unsettled::unknown(own),
        Attempt::NotProposed => Unsettled::not_proposed(own),
    }
}

/// Returns the response of the leader `to`, or [`Unknown`](Attempt::Unknown) if it has not come soon after another node
/// leads.
async fn unless_another_leads<C: Replicator, T>(
    replicator: &C,
    to: NodeId,
    response: impl Future<Output = Attempt<T>>,
) -> Attempt<T> {
    let followed = async {
        another_leads(to, || replicator.leader(), || replicator.leader_changed()).await;
        TypeConfig::sleep(replicator.late_response_wait(to)).await;
    };
    match select(std::pin::pin!(response), std::pin::pin!(followed)).await {
        Either::Left((response, _)) => response,
        Either::Right(_) => Attempt::Unknown,
    }
}

/// Resolves once another node than `to` leads. `changed` resolves when there may be another leader, or never.
pub(crate) async fn another_leads<F: Future + Send>(to: NodeId, leader: impl Fn() -> Leader, changed: impl Fn() -> F) {
    loop {
        match leader() {
            Leader::Me => return,
            Leader::Other(id, _) if id != to => return,
            Leader::Other(..) | Leader::Unknown => {}
        }
        let _ = TypeConfig::timeout(RETRY_INTERVAL, changed()).await;
    }
}

#[cfg(all(test, not(madsim)))]
mod tests;

//! The relay's view of the ledger's outbox: rows without gaps, and the stream's progress as the ledger has recorded it.

use std::future::Future;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::event::Event;
use holdfast_ledger::planted::{Bug, at_work, foreseen};
use holdfast_ledger::query;
use holdfast_raft::failpoint::{Point, reach};
use holdfast_raft::node::{Consistency, Node, Unavailable};

/// The range of stored rows, and the stream's progress.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OutboxStats {
    pub lineage: u16,
    /// The number of the first stored event, or `last + 1` if there is none.
    pub first: u64,
    /// The number of the last event.
    pub last: u64,
    /// The stream is known to have all events up to this number.
    pub acked: u64,
    /// How often the stream is known to have lost acknowledged events.
    pub losses: u32,
    /// The number of waiting events above which an alert is raised.
    pub waiting_soft_max: u64,
    /// Ledger time, in milliseconds since the Unix epoch.
    pub now_ms: u64,
}

/// Some rows, and the log index of the state from which they were read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rows {
    pub events: Vec<Event>,
    pub stats: OutboxStats,
    pub index: u64,
}

/// The outbox of one node. Events are numbered 1, 2, 3 …, and never change.
pub trait Outbox: Send + Sync + 'static {
    /// Returns whether this node should relay. This saves traffic, and two relays at the same time do no harm.
    fn leads(&self) -> bool;

    /// Returns the cluster's id, 32 hex digits.
    fn cluster(&self) -> String;

    /// Returns statistics that reflect every earlier acknowledgement, whichever node made it.
    fn stats(&self) -> impl Future<Output = Result<OutboxStats, Unavailable>> + Send;

    /// Returns at most `limit` rows with a number above `after` that this node has applied. There may be fewer.
    fn rows(&self, after: u64, limit: usize) -> impl Future<Output = Result<Rows, Unavailable>> + Send;

    /// Resolves when this node has applied more than `index`.
    fn applied_beyond(&self, index: u64) -> impl Future<Output = ()> + Send;

    /// Reports to the ledger that the stream has all events up to `upto`, so that it may drop older ones after the
    /// retention. `losses` is the ledger's count of the broker's losses. A higher one reports that the stream has lost
    /// everything after `upto`, which the ledger must then keep.
    fn acknowledge(&self, upto: u64, losses: u32) -> impl Future<Output = Result<(), Unavailable>> + Send;
}

/// The outbox of a node of the cluster.
#[derive(Clone)]
pub struct NodeOutbox(Node);

impl NodeOutbox {
    pub fn new(node: Node) -> NodeOutbox {
        NodeOutbox(node)
    }

    /// Returns whether the ledger has recorded that its events go to a broker.
    pub async fn has_broker(&self) -> Result<bool, Unavailable> {
        self.0.read(Consistency::Stale, |state| Ok(state.deployment()?.relays_events)).await
    }

    /// Records that events go to a broker.
    pub async fn record_broker(&self) -> Result<(), Unavailable> {
        if self.has_broker().await? {
            return Ok(());
        }
        let command = Command::SetDeployment { provider: None, relays_events: Some(true) };
        self.0.propose(Submitted { actor: Actor::System, idempotency: None, command }).await.map(drop)
    }

    async fn read(&self, consistency: Consistency, after: u64, limit: usize) -> Result<Rows, Unavailable> {
        // The index is taken before the read, so that no row is missed. It is the node's applied index and not the
        // state's: Raft's own entries advance only the former, so waiting beyond the latter would spin.
        let applied = self.0.status().applied_index;
        let read = |state: &holdfast_ledger::State<_>| {
            let mut events = match limit {
                0 => Vec::new(),
                _ => query::events(state, after, limit)?.events,
            };
            let meta = state.meta();
            if at_work(Bug::PublishBeforeCommit) && limit > 0 && after + events.len() as u64 == meta.event_seq {
                events.extend((meta.event_seq + 1..).map_while(|seq| foreseen(self.0.status().node_id, seq)));
            }
            let stats = OutboxStats {
                lineage: meta.lineage,
                first: meta.outbox_first,
                last: meta.event_seq,
                acked: meta.outbox_acked,
                losses: meta.outbox_losses,
                waiting_soft_max: meta.policy.outbox_events_soft_max,
                now_ms: meta.now_ms,
            };
            Ok(Rows { events, stats, index: meta.index.max(applied) })
        };
        self.0.read(consistency, read).await
    }
}

impl Outbox for NodeOutbox {
    fn leads(&self) -> bool {
        let status = self.0.status();
        status.leader == Some(status.node_id)
    }

    fn cluster(&self) -> String {
        format!("{:032x}", self.0.status().cluster_id)
    }

    async fn stats(&self) -> Result<OutboxStats, Unavailable> {
        Ok(self.read(Consistency::Linearizable, 0, 0).await?.stats)
    }

    async fn rows(&self, after: u64, limit: usize) -> Result<Rows, Unavailable> {
        self.read(Consistency::Stale, after, limit).await
    }

    async fn applied_beyond(&self, index: u64) {
        self.0.applied_beyond(index).await;
    }

    async fn acknowledge(&self, upto: u64, losses: u32) -> Result<(), Unavailable> {
        reach(Point::BeforeOutboxAcknowledgement);
        let command = Command::AckOutbox { upto, losses };
        // The outcome can be ignored: a rejected acknowledgement is superseded by the next one.
        let response = self.0.propose(Submitted { actor: Actor::System, idempotency: None, command }).await;
        reach(Point::AfterOutboxAcknowledgement);
        response.map(|_| ())
    }
}

//! The destination of a node's events: NATS, a broker within the process, or none.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use holdfast_events::broker::SharedBroker;
use holdfast_events::memory::Memory;
use holdfast_events::nats::Nats;
use holdfast_raft::node::Node;
use holdfast_relay::outbox::NodeOutbox;
use holdfast_relay::overview::Overview;
use holdfast_relay::publisher::{self, Relay, StatusWatch};

use crate::failure::Failure;

/// Without a relay, the leader acknowledges events at this interval. Retention is hours, so minutes cost little.
const ACK_INTERVAL: Duration = Duration::from_secs(60);
/// The interval at which a working relay checks that the ledger knows of the broker.
const CLAIM_INTERVAL: Duration = Duration::from_secs(1);
/// Maximum number of messages that the broker within the process keeps.
const MEMORY_MESSAGES_MAX: usize = 100_000;

/// The broker that gets a node's events.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum EventBroker {
    /// There are no consumers. Only retention empties the outbox.
    #[default]
    Nowhere,
    /// An in-process broker. After a restart it is repopulated from the outbox.
    Inside,
    Nats {
        urls: Vec<String>,
        credentials: Option<PathBuf>,
        /// CA certificates for verifying the servers. `None`: the system's.
        ca: Option<PathBuf>,
    },
}

impl EventBroker {
    /// Returns the broker, which is not connected yet; `None` without consumers.
    pub fn broker(&self) -> Result<Option<SharedBroker>, Failure> {
        match self {
            EventBroker::Nowhere => Ok(None),
            EventBroker::Inside => Ok(Some(Arc::new(Memory::new(0, MEMORY_MESSAGES_MAX)))),
            EventBroker::Nats { urls, credentials, ca } => match Nats::new(urls, credentials.as_deref()) {
                Ok(nats) => Ok(Some(Arc::new(nats.trusting(ca.as_deref())))),
                Err(error) => Err(Failure::usage(format!("--nats: {error}"))),
            },
        }
    }
}

/// Relays a node's events to the broker while the node leads.
pub struct RelayTask {
    outbox: NodeOutbox,
    relay: Option<Relay<NodeOutbox>>,
    overview: Option<Arc<Overview>>,
    /// The broker outlives this process.
    is_external: bool,
}

impl RelayTask {
    pub fn new(node: Node, broker: Option<SharedBroker>) -> RelayTask {
        let outbox = NodeOutbox::new(node);
        let is_external = broker.as_ref().is_some_and(|broker| broker.is_external());
        let carried = broker.map(|broker| {
            let relay = Relay::new(outbox.clone(), broker.clone(), publisher::Settings::default());
            let overview = Arc::new(Overview::new(broker, relay.watch()));
            (relay, overview)
        });
        let (relay, overview) = carried.unzip();
        RelayTask { outbox, relay, overview, is_external }
    }

    /// Returns the relay's progress; `None` without consumers.
    pub fn watch(&self) -> Option<StatusWatch> {
        self.relay.as_ref().map(Relay::watch)
    }

    /// Returns the relay's and its consumers' state for operators; `None` without consumers.
    pub fn overview(&self) -> Option<Arc<Overview>> {
        self.overview.clone()
    }

    /// Relays events. Never returns.
    pub async fn run(self) {
        match self.relay {
            Some(relay) if self.is_external => {
                tokio::join!(relay.run(), publisher::claim_outbox(self.outbox, relay.watch(), CLAIM_INTERVAL));
            }
            Some(relay) => relay.run().await,
            None => publisher::acknowledge_alone(self.outbox, ACK_INTERVAL).await,
        }
    }
}

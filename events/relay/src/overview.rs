//! The overview of the events for operators: this node's relay, the stream, its consumers, and the dead letters.
//!
//! The overview uses its own connection, so that it does not interfere with the relay. The result is cached for a
//! second, so repeated requests put no load on the broker.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use holdfast_events::broker::{
    BrokerError, Connection, ConsumerState, SharedBroker, StreamState, ledger_stream, newest_lineage,
};
use holdfast_events::dead;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use crate::publisher::{Status, StatusWatch};

/// How long the broker's response is cached.
const FRESH: Duration = Duration::from_secs(1);
/// The timeout for all queries of one overview.
const QUERY_TIMEOUT: Duration = Duration::from_secs(4);

/// A snapshot of the broker's stream, consumers and dead letters.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Following {
    /// The stream of the newest lineage with its state, or `None` until the relay has created one.
    pub stream: Option<(String, StreamState)>,
    /// The number of its replicas.
    pub replicas: usize,
    /// The servers that hold a replica of it, and are down.
    pub servers_down: Vec<String>,
    /// Why the broker could not serve a restored shop.
    pub flaw: Option<&'static str>,
    /// Its durable consumers, by name.
    pub consumers: Vec<ConsumerState>,
    /// The number of dead letters, by consumer.
    pub dead_letters: BTreeMap<String, u64>,
}

/// The data sources of the overview.
pub struct Overview {
    broker: SharedBroker,
    relay: StatusWatch,
    seen: Mutex<Option<(Instant, Result<Following, BrokerError>)>>,
}

impl Overview {
    pub fn new(broker: SharedBroker, relay: StatusWatch) -> Overview {
        Overview { broker, relay, seen: Mutex::new(None) }
    }

    /// Returns the status of this node's relay, which is `Following` if another node leads.
    pub fn relay(&self) -> Status {
        self.relay.status()
    }

    /// Opens a separate connection to the broker.
    pub async fn connect(&self) -> Result<Arc<dyn Connection>, BrokerError> {
        self.broker.connect().await
    }

    /// Returns the broker's statistics, at most a second old.
    ///
    /// # Errors
    /// Fails if the broker is unavailable or times out.
    pub async fn snapshot(&self) -> Result<Following, BrokerError> {
        let mut seen = self.seen.lock().await;
        if let Some((at, found)) = seen.as_ref()
            && at.elapsed() < FRESH
        {
            return found.clone();
        }
        let late = |_| Err(BrokerError::Unavailable("timed out".into()));
        let found = timeout(QUERY_TIMEOUT, self.query_broker()).await.unwrap_or_else(late);
        *seen = Some((Instant::now(), found.clone()));
        found
    }

    async fn query_broker(&self) -> Result<Following, BrokerError> {
        let connection = self.broker.connect().await?;
        let dead_letters = dead::counts(&*connection).await?;
        let Some(lineage) = newest_lineage(&*connection).await? else {
            return Ok(Following { dead_letters, ..Following::default() });
        };
        let name = ledger_stream(lineage);
        let consumers = connection.consumers(&name).await?;
        let replicas = connection.replicas(&name).await?;
        let servers_down = connection.servers_down(&name).await?;
        let stream = connection.state(&name).await?.map(|state| (name, state));
        Ok(Following { stream, replicas, servers_down, flaw: connection.flaw(), consumers, dead_letters })
    }
}

//! Chooses a server whose JetStream works, among the URLs and among the addresses behind each name.
//!
//! A server that is cut off from its cluster still accepts connections. If it was a leader, it also responds for up to
//! 20 seconds. So a server is chosen only if the ledger's stream has a quorum there.

use std::net::SocketAddr;
use std::sync::OnceLock;
use std::sync::atomic::Ordering;
use std::time::Duration;

use async_nats::ServerAddr;
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::timeout;

use super::{CONNECT_TIMEOUT, Nats, NatsConnection, REQUEST_TIMEOUT, URLS_MAX, name_of, within};
use crate::broker::{BrokerError, ledger_stream, newest_lineage};

/// An attempt runs alone for this long, and then the next one joins it.
const HEAD_START: Duration = Duration::from_millis(500);
/// JetStream ignores requests during an election, so a check is repeated until its timeout.
const CHECKS_MAX: usize = 10;

impl Nats {
    /// Tries the servers, beginning with the one that worked last.
    pub(super) async fn open(&self) -> Result<NatsConnection, BrokerError> {
        let first = self.preferred.load(Ordering::Relaxed);
        // If the stream has a quorum nowhere, any JetStream that responds will do, as for the stream of a new lineage.
        let responding = &OnceLock::new();
        let attempt = |tried| async move {
            let index = (first + tried) % self.servers.len();
            let connection = self.open_named(&self.servers[index], responding).await?;
            self.preferred.store(index, Ordering::Relaxed);
            Ok(connection)
        };
        first_success(self.servers.len(), attempt).await.or_else(|error| responding.get().cloned().ok_or(error))
    }

    /// Tries a URL as it is, which always leads to the first address that accepts connections, and then each address.
    async fn open_named(
        &self,
        server: &ServerAddr,
        responding: &OnceLock<NatsConnection>,
    ) -> Result<NatsConnection, BrokerError> {
        let addresses = self.addresses_of(server).await;
        let mut targets = vec![None];
        if addresses.len() > 1 {
            targets.extend(addresses.into_iter().map(Some));
        }
        let targets = &targets;
        let attempt = |index: usize| async move {
            let connection = within(CONNECT_TIMEOUT + REQUEST_TIMEOUT, self.open_at(server, targets[index])).await?;
            if self.servers.len() > 1 || targets.len() > 1 {
                let checked = within(REQUEST_TIMEOUT, first_success(CHECKS_MAX, |_| check(&connection, responding)));
                checked.await.map_err(|error| BrokerError::Unavailable(format!("{}: {error}", name_of(server))))?;
            }
            Ok(connection)
        };
        first_success(targets.len(), attempt).await
    }

    /// Returns none if the lookup fails, which the connection then reports.
    async fn addresses_of(&self, server: &ServerAddr) -> Vec<SocketAddr> {
        if let Some(addresses) = &self.addresses {
            return addresses.clone();
        }
        match timeout(CONNECT_TIMEOUT, server.socket_addrs()).await {
            Ok(Ok(found)) => found.take(URLS_MAX).collect(),
            _ => Vec::new(),
        }
    }
}

async fn check(connection: &NatsConnection, responding: &OnceLock<NatsConnection>) -> Result<(), BrokerError> {
    let Some(lineage) = newest_lineage(connection).await? else { return Ok(()) };
    responding.get_or_init(|| connection.clone());
    connection.check_quorum(&ledger_stream(lineage)).await
}

/// Makes up to `count` attempts, each when an earlier one has failed or had its head start. Returns the first success,
/// or all reasons.
async fn first_success<T, F>(count: usize, attempt: impl Fn(usize) -> F) -> Result<T, BrokerError>
where
    F: Future<Output = Result<T, BrokerError>>,
{
    let mut waiting = 0..count;
    let mut running = FuturesUnordered::new();
    let mut reasons = Vec::new();
    let mut is_refused = false;
    loop {
        running.extend(waiting.next().map(&attempt));
        let Ok(finished) = timeout(HEAD_START, running.next()).await else { continue };
        match finished {
            Some(Err(BrokerError::Unavailable(reason))) => reasons.push(reason),
            Some(Err(BrokerError::Refused(reason))) => {
                // An error from a server that responded is more useful than one from a server that did not.
                is_refused = true;
                reasons.insert(0, reason);
            }
            Some(result) => return result,
            None => break,
        }
    }
    reasons.dedup();
    let reasons = reasons.join("; ");
    Err(if is_refused { BrokerError::Refused(reasons) } else { BrokerError::Unavailable(reasons) })
}

//! Checks that the NATS servers accept this node, have JetStream, and could serve it after a restore.

use std::time::Duration;

use super::finding::Finding;
use crate::failure::Failure;
use crate::node::event_broker::EventBroker;
use crate::node::settings::Resolved;

const CHECK: &str = "--nats";
const TIMEOUT: Duration = Duration::from_secs(10);

pub async fn check(settings: &Resolved) -> Option<Finding> {
    if !matches!(settings.bus, EventBroker::Nats { .. }) {
        return None;
    }
    let broker = match settings.bus.broker() {
        Ok(broker) => broker?,
        Err(failure) => return Some(Finding::failed(CHECK, &failure, "correct the URLs or the credentials file")),
    };
    let list = async {
        let connection = broker.connect().await?;
        connection.streams().await.map(|streams| (streams, connection.flaw()))
    };
    let found = match tokio::time::timeout(TIMEOUT, list).await {
        Ok(Ok((_, Some(flaw)))) => {
            return Some(Finding::failed(CHECK, &Failure::cannot_start(flaw), "Debian 13 has NATS 2.10"));
        }
        Ok(Ok((streams, None))) => {
            return Some(Finding::good(CHECK, format!("JetStream responds; streams: {}", streams.len())));
        }
        Ok(Err(error)) => error.to_string(),
        Err(_) => format!("no response within {TIMEOUT:?}"),
    };
    // The node serves without its broker.
    let fix = "start NATS with JetStream, or correct --nats and its credentials; events and emails wait until then";
    Some(Finding::warning(CHECK, found, fix))
}

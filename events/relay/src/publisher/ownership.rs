//! Decides who acknowledges the outbox: a relay or, in a cluster without a broker, the leader itself.
//!
//! This is a cluster-wide setting, stored in the ledger. Otherwise a single node without a broker would, as the leader,
//! let the ledger drop events that no consumer has seen.

use std::time::Duration;

use tokio::time::sleep;

use super::{Phase, StatusWatch};
use crate::outbox::{NodeOutbox, Outbox};

/// Records in the ledger that the cluster has a broker, whenever this node's relay is publishing. Never returns.
pub async fn claim_outbox(outbox: NodeOutbox, relay: StatusWatch, interval: Duration) {
    loop {
        if relay.status().phase == Phase::Relaying {
            // A failure is retried after the interval.
            let _ = outbox.record_broker().await;
        }
        sleep(interval).await;
    }
}

/// Periodically acknowledges events on the leader of a cluster without a broker. Otherwise the outbox would grow until
/// new locks are rejected. Never returns.
pub async fn acknowledge_alone(outbox: NodeOutbox, interval: Duration) {
    let missing = || metrics::gauge!("holdfast_relay_failing", "phase" => "missing");
    missing().set(0);
    let mut was_missing = false;
    loop {
        sleep(interval).await;
        let leads = outbox.leads();
        let Ok(has_broker) = outbox.has_broker().await else { continue };
        let is_missing = leads && has_broker;
        if is_missing != was_missing {
            missing().set(u8::from(is_missing));
            if is_missing {
                tracing::error!(
                    "the cluster uses a broker, but its leader has none, so events wait: start this node with --nats"
                );
            }
        }
        was_missing = is_missing;
        if !leads || has_broker {
            continue;
        }
        let Ok(rows) = outbox.rows(0, 0).await else { continue };
        if rows.stats.last > rows.stats.acked {
            // A failed acknowledgement is retried after the next interval.
            let _ = outbox.acknowledge(rows.stats.last, rows.stats.losses).await;
        }
    }
}

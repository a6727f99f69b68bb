//! What the machines' relays are told to do, and what is known of each.

use std::sync::OnceLock;
use std::sync::atomic::AtomicU32;
use std::time::Duration;

use holdfast_relay::publisher::{Settings, Status, StatusWatch};
use parking_lot::Mutex;

use crate::checks::relay::Conduct;

/// What the machines do with their events. Only a [drill](super::broker_drill) changes it.
#[derive(Clone, Copy)]
pub(super) enum Publishing {
    /// `claims`: the ledger learns that the cluster has a broker.
    Relay {
        settings: Settings,
        claims: bool,
    },
    WithoutBroker,
}

impl Publishing {
    /// Returns a relay with short timeouts, so that a short run sees it fail and start again often.
    pub(super) fn usual() -> Publishing {
        let settings = Settings {
            window_max: 32,
            ack_timeout: Duration::from_secs(1),
            mirror_events: 128,
            mirror_interval: Duration::from_secs(1),
            backoff_max: Duration::from_secs(1),
            stopped_backoff: Duration::from_secs(2),
            ..Settings::default()
        };
        Publishing::Relay { settings, claims: false }
    }
}

/// What is known of one relay.
#[derive(Default)]
pub struct RelayWitness {
    pub(super) watch: OnceLock<StatusWatch>,
    pub(super) conduct: Mutex<Conduct>,
    /// How often it has asked for a stream's state, and for more replicas.
    pub(super) polls: AtomicU32,
    pub(super) spreads: AtomicU32,
}

impl RelayWitness {
    pub(super) fn watch(&self) -> &StatusWatch {
        self.watch.get().expect("a relay is watched before it runs")
    }

    pub fn status(&self) -> Status {
        self.watch().status()
    }
}

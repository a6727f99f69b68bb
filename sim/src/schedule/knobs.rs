//! Settings of the nodes and rules of the ledger that a schedule may change.
//!
//! With the values of production, a short run never fills a cache, a batch or a limit. So seeds set some of them to tiny
//! values, as FoundationDB's simulator does with its knobs.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use holdfast_ledger::entities::Policy;
use holdfast_raft::settings::Settings;
use holdfast_raft::storage::StorageSettings;
use rand::RngExt;
use rand::rngs::SmallRng;
use serde::{Deserialize, Serialize};

use crate::random::magnitude;

/// Values by the names of their settings.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Knobs(pub BTreeMap<String, u64>);

/// Everything that knobs change.
pub struct Configuration {
    pub raft: Settings,
    pub storage: StorageSettings,
    pub policy: Policy,
}

struct Knob {
    name: &'static str,
    /// The values that seeds draw, and that a file may have.
    values: RangeInclusive<u64>,
    set: fn(&mut Configuration, u64),
}

macro_rules! knobs {
    ($($($owner:ident).+: $name:ident in $values:expr,)+) => {
        const KNOBS: &[Knob] = &[$(Knob {
            name: stringify!($name),
            values: $values,
            set: |configuration, value| configuration.$($owner).+.$name = value as _,
        }),+];
    };
}

knobs! {
    raft: append_entries_max in 1..=16,
    raft: append_bytes_max in 256..=16_384,
    raft: appends_in_flight_max in 1..=4,
    raft: proposals_queued_max in 4..=32,
    raft: batches_in_flight_max in 1..=3,
    raft: entry_commands_max in 1..=4,
    raft: reads_queued_max in 2..=16,
    raft: purge_batch_entries in 1..=64,
    raft: snapshot_bytes in 4_096..=262_144,
    raft: promotion_lag_entries_max in 4..=64,
    raft: tick_interval_ms in 10..=1_000,
    raft: cleanup_interval_ms in 200..=5_000,
    raft: unfinished_wait_ms in 200..=2_000,
    storage: recent_bytes_max in 1..=65_536,
    storage.state: overlay_bytes_max in 256..=65_536,
    storage.state: flush_bytes in 1..=16_384,
    storage.state: cache_bytes_max in 1..=65_536,
    storage.state: flush_interval_ms in 10..=10_000,
    policy: lock_extensions_max in 0..=1,
    policy: payment_grace_ms in 100..=3_000,
    policy: locks_per_user_max in 1..=6,
    policy: tickets_per_order_max in 1..=4,
    policy: cooldown_after_expiries in 1..=4,
    policy: sessions_per_user_max in 2..=4,
    policy: history_per_entity_max in 1..=8,
    policy: offer_ttl_ms in 100..=4_000,
    policy: line_places_per_ticket_max in 0..=4,
    policy: line_places_per_user_max in 0..=4,
    policy: audit_rows_max in 1..=16,
}

impl Knobs {
    /// Sets each knob with this probability.
    pub(super) fn draw(rng: &mut SmallRng, probability: f64) -> Knobs {
        let draw = |knob: &Knob| {
            rng.random_bool(probability).then(|| (knob.name.to_string(), magnitude(rng, knob.values.clone())))
        };
        Knobs(KNOBS.iter().filter_map(draw).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn apply(&self, configuration: &mut Configuration) {
        for knob in KNOBS {
            self.0.get(knob.name).into_iter().for_each(|value| (knob.set)(configuration, *value));
        }
    }

    /// Describes unknown names, and values that are out of their range.
    pub(super) fn problems(&self) -> Vec<String> {
        let problem = |(name, value): (&String, &u64)| match KNOBS.iter().find(|knob| knob.name == name) {
            None => {
                let known: Vec<&str> = KNOBS.iter().map(|knob| knob.name).collect();
                Some(format!("cluster.knobs: there is no `{name}`, only {}", known.join(", ")))
            }
            Some(Knob { values, .. }) if !values.contains(value) => {
                Some(format!("cluster.knobs.{name}: {} to {}", values.start(), values.end()))
            }
            Some(_) => None,
        };
        self.0.iter().filter_map(problem).collect()
    }
}

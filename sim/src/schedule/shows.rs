//! The part of a workload that sells shows.

use rand::RngExt;
use rand::rngs::SmallRng;
use serde::{Deserialize, Serialize};

use crate::random::{magnitude, sometimes};

/// The sale of organised shows, and of loose tickets with seats. Fans and guests pay, cancel and abandon their orders
/// as the other buyers do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Shows {
    /// The numbers of buyers of organised shows, with an account and without one. Without any, nobody organises a show.
    pub fans: u32,
    pub guests: u32,
    /// The rows of seats in each show. A row has two segments, with an aisle between them.
    pub rows: u32,
    /// The capacity of each show's standing category.
    pub standing: u32,
    /// The most tickets of one show that a buyer may have.
    pub limit: u32,
    /// The number of loose tickets with a seat at the start. The buyers of plain tickets buy them too.
    pub listings: u32,
    /// The mean pause of their seller between two edits, in milliseconds.
    pub edit_ms: u64,
    /// Percentage of the orders that replace their buyer's unpaid ones, as those of the shows' pages do.
    pub replace_percent: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub room: Option<Room>,
}

/// The waiting room of each organised show. Fans and guests wait for a pass, and a gatecrasher tries without one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Room {
    /// The time from a show's creation to the start of its sale, in milliseconds.
    pub opens_after_ms: u64,
    /// The number of clients that take tokens and never use them, and the mean pause of each, in milliseconds.
    pub visitors: u32,
    pub token_ms: u64,
}

impl Default for Shows {
    fn default() -> Shows {
        Shows {
            fans: 0,
            guests: 0,
            rows: 0,
            standing: 1,
            limit: 8,
            listings: 0,
            edit_ms: 500,
            replace_percent: 0,
            room: None,
        }
    }
}

impl Shows {
    pub(super) fn draw(rng: &mut SmallRng) -> Shows {
        Shows {
            fans: rng.random_range(2..4),
            guests: rng.random_range(0..2),
            rows: rng.random_range(1..3),
            standing: magnitude(rng, 1..=12),
            limit: rng.random_range(2..10),
            listings: if rng.random_bool(0.7) { rng.random_range(3..10) } else { 0 },
            edit_ms: rng.random_range(150..800),
            replace_percent: sometimes(rng, 0.5, 30..=100),
            room: rng.random_bool(0.3).then(|| Room {
                opens_after_ms: rng.random_range(0..3_000),
                visitors: rng.random_range(0..3),
                token_ms: rng.random_range(200..800),
            }),
        }
    }

    /// Describes the values that are out of their range.
    pub(super) fn problems(&self) -> Vec<String> {
        let room = self.room.iter().flat_map(|room| {
            [
                ("room.opens_after_ms", room.opens_after_ms, 0..=3_600_000),
                ("room.visitors", room.visitors.into(), 0..=1_000),
                ("room.token_ms", room.token_ms, 1..=3_600_000),
            ]
        });
        let ranges = [
            ("fans", u64::from(self.fans), 0..=1_000),
            ("guests", self.guests.into(), 0..=1_000),
            ("rows", self.rows.into(), 0..=50),
            ("standing", self.standing.into(), 1..=10_000),
            ("limit", self.limit.into(), 1..=100),
            ("listings", self.listings.into(), 0..=1_000),
            ("edit_ms", self.edit_ms, 1..=3_600_000),
            ("replace_percent", self.replace_percent.into(), 0..=100),
        ];
        super::check::out_of_range("workload.shows", ranges.into_iter().chain(room))
    }
}

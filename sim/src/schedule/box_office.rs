//! The part of a workload in which a venue sells at prices with rules, on the web and at its box office.

use rand::RngExt;
use rand::rngs::SmallRng;
use serde::{Deserialize, Serialize};

use crate::random::sometimes;

/// A venue with a profile and staff, which publishes one show after the other.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct BoxOffice {
    /// The number of buyers on the web. They pay, cancel and abandon their orders as the other buyers do.
    pub patrons: u32,
    /// The number of accounts that the owner invites and removes. They keep trying to work after their removal.
    pub clerks: u32,
    /// The mean pause of a clerk between two sales or refunds, in milliseconds.
    pub issue_ms: u64,
    /// The capacity of each show's standing category. A show also has two rows of seats.
    pub standing: u32,
    /// The limit of each category's early-bird price.
    pub price_limit: u32,
    /// The time for which each show is the one on sale, in milliseconds. The periods of its prices lie within it.
    pub show_ms: u64,
    /// Percentage of the shows that the owner cancels after that time.
    pub cancel_percent: u32,
    /// Percentage of a clerk's actions that hold tickets, or confirm or release a hold.
    pub holds_percent: u32,
    /// Unless it is 0, each show is a festival of three days, with at most this many standing tickets on one day. It also
    /// sells day tickets and an add-on, each up to `standing`.
    pub festival_capacity: u32,
    /// Unless it is 0, patrons also give the code of a discount, which has this limit over all shows.
    pub discount_limit: u32,
}

impl Default for BoxOffice {
    fn default() -> BoxOffice {
        BoxOffice {
            patrons: 3,
            clerks: 1,
            issue_ms: 500,
            standing: 20,
            price_limit: 3,
            show_ms: 5_000,
            cancel_percent: 50,
            holds_percent: 0,
            festival_capacity: 0,
            discount_limit: 0,
        }
    }
}

impl BoxOffice {
    pub(super) fn draw(rng: &mut SmallRng) -> BoxOffice {
        BoxOffice {
            patrons: rng.random_range(2..4),
            clerks: rng.random_range(1..3),
            issue_ms: rng.random_range(300..900),
            standing: rng.random_range(4..20),
            price_limit: rng.random_range(1..6),
            show_ms: rng.random_range(4_000..9_000),
            cancel_percent: rng.random_range(20..80),
            holds_percent: rng.random_range(20..70),
            festival_capacity: sometimes(rng, 0.3, 3..=8),
            discount_limit: sometimes(rng, 0.5, 1..=4),
        }
    }

    /// Describes the values that are out of their range.
    pub(super) fn problems(&self) -> Vec<String> {
        let ranges = [
            ("patrons", u64::from(self.patrons), 0..=1_000),
            ("clerks", self.clerks.into(), 0..=10),
            ("issue_ms", self.issue_ms, 1..=3_600_000),
            ("standing", self.standing.into(), 1..=10_000),
            ("price_limit", self.price_limit.into(), 0..=10_000),
            ("show_ms", self.show_ms, 100..=3_600_000),
            ("cancel_percent", self.cancel_percent.into(), 0..=100),
            ("holds_percent", self.holds_percent.into(), 0..=100),
            ("festival_capacity", self.festival_capacity.into(), 0..=10_000),
            ("discount_limit", self.discount_limit.into(), 0..=10_000),
        ];
        super::check::out_of_range("workload.box_office", ranges)
    }
}

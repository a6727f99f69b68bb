//! The right to renew a seat, and what a show knows of its seasons. Since version 12 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::{Id, SeasonId, ShowId};

/// A group of orders whose payers hold seats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Holders {
    OfSeason(SeasonId),
    /// The imported orders of a date.
    OfDate(ShowId),
}

impl Holders {
    pub(crate) fn date(self) -> Option<ShowId> {
        if let Holders::OfDate(show) = self { Some(show) } else { None }
    }

    pub fn id(self) -> Id {
        match self {
            Holders::OfSeason(season) => season.0,
            Holders::OfDate(show) => show.0,
        }
    }
}

/// Who may renew their seats in a season before others can buy them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Renews {
    pub holders: Holders,
    /// The first ledger time at which they no longer can.
    pub until_ms: u64,
}

/// A season as each of its dates stores it, so that neither a page nor a lock of that date reads the season.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowSeason {
    pub id: SeasonId,
    pub name: String,
    pub renews: Option<Renews>,
}

/// The recipients of a message that a show's job sends for a season.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeasonJob {
    pub season: SeasonId,
    /// Any but the season's own are invited to renew.
    pub holders: Holders,
}

impl SeasonJob {
    pub fn is_invitation(self) -> bool {
        self.holders != Holders::OfSeason(self.season)
    }
}

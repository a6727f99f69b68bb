//! The arguments of the commands about seasons.

use serde::{Deserialize, Serialize};

use crate::entities::{IssueMethod, PriceRules, Renews};
use crate::id::{CategoryId, OrderId, SeasonId, ShowId, TicketId};
use crate::money::Decimal;
use crate::secret::Secret;

/// All that an organiser says about a season.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewSeason {
    pub name: String,
    pub dates: Vec<ShowId>,
    pub prices: Vec<NewSeasonPrice>,
    pub renews: Option<Renews>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewSeasonPrice {
    /// The name of a category of each coming date.
    pub category: String,
    pub name: String,
    /// The price of one seat on all dates.
    pub total: Decimal,
    pub rules: PriceRules,
}

/// The seats that a buyer or staff want on all coming dates of a season.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeasonOrder {
    pub season: SeasonId,
    /// Each with the name of its price.
    pub seats: Vec<(SeasonPlace, String)>,
    /// The total that they saw. `None`: any total is accepted.
    pub total: Option<Decimal>,
    /// The earlier order whose seats it renews.
    pub renews: Option<OrderId>,
    /// Random bits for its cards, which the proposer draws.
    pub seed: Secret<[u8; 16]>,
}

/// A place on any date of a season.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum SeasonPlace {
    Seat(TicketId),
    Standing(CategoryId),
}

/// What staff add to a season order that they issue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeasonIssue {
    pub method: IssueMethod,
    /// The buyer's name, which may be empty.
    pub name: String,
    pub email: Option<String>,
    /// The seats that it takes although their holders can still renew them.
    pub despite_renewal: Vec<TicketId>,
}

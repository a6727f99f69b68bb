//! The arguments of the commands about productions.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::entities::{BankTerms, NewClock, Question, ShowDetails, ShowExtras, TaxRate};
use crate::id::ProductionId;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// Everything that an organiser says about one date.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DateDetails {
    pub details: ShowDetails,
    pub extras: ShowExtras,
    /// One of the organiser's productions. `None`: a new show begins its own, and a changed one stays in its own.
    pub production: Option<ProductionId>,
}

/// What a move offers and tells its buyers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MoveTerms {
    /// Until then, earlier payers are refunded on request. `None`: for 14 days, and at most until the start.
    pub refunds_end_ms: Option<u64>,
    /// Words to the buyers. May be empty.
    pub message: String,
}

/// The new details of a show, and what they mean for its buyers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowChange {
    pub date: DateDetails,
    /// Whether buyers get something else under the new name, which makes it a move.
    pub is_other_event: bool,
    /// With terms, the change is rejected unless it is a move.
    pub terms: Option<MoveTerms>,
}

tagged_fields! {
    /// What a change of a show has beside its details.
    pub struct ChangeFields {
        /// The show's new rate. Categories that had its old one get it too.
        1 => tax_rate: TaxRate, since Feature::PriceMeanings.since();
        /// A new venue, city or address names the same place, and is no move.
        2 => is_correction: (), since Feature::DateChanges.since();
        /// With a new time zone, the new value of each time in the periods of prices. The ledger knows no zones.
        3 => times_in_zone: BTreeMap<u64, u64>, since Feature::PriceMeanings.since();
        /// The other dates get the details of the changed one, as at version 7.
        4 => overwrites: (), since Feature::ApiVersions.since();
        /// The questions that buyers get from now on.
        5 => questions: Vec<Question>, since Feature::Questions.since();
        /// The new start of the sale has only followed the show's start, so the other dates keep theirs.
        6 => sale_has_followed: (), since Feature::FollowingSales.since();
        /// The most standing tickets on one day from now on. `None` within: any number.
        7 => capacity: Option<u32>, since Feature::DayTickets.since();
        /// The terms of bank transfers from now on. `None` within: they are not offered.
        8 => bank_transfer: Option<BankTerms>, since Feature::BankTransfers.since();
        /// With a new start or zone, the venue's clocks, by which slots keep their times.
        10 => clock: NewClock, since Feature::TimedEntry.since();
    }
}

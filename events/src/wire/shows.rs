//! The bodies of the events about organised shows and their categories.

use holdfast_ledger::id::{CategoryId, ProductionId, ShowId, UserId};
use holdfast_ledger::money::Currency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::mirror::mirrored;
use super::values::{CurrencyCode, IdText, Price, Time};

mirrored! {
    /// The status of a show.
    ShowStatus of ShowStatus { Draft, Published, Cancelled }
}

/// `show:*`: an organised show after the change.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Show {
    #[schemars(with = "IdText")]
    pub id: ShowId,
    /// Rises by one with every change. 0 when created.
    pub version: u64,
    /// The organiser.
    #[schemars(with = "IdText")]
    pub user_id: UserId,
    pub status: ShowStatus,
    pub name: String,
    pub venue: String,
    pub city: Option<String>,
    /// The street address of the venue.
    pub address: Option<String>,
    /// The dates of one production share it. Absent below version 7 of the cluster, like `city`.
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub production_id: Option<ProductionId>,
    pub ends_at: Option<Time>,
    /// The IANA name of the venue's time zone.
    pub time_zone: Option<String>,
    pub starts_at: Time,
    /// Absent if the sale starts when the show is published.
    pub sale_starts_at: Option<Time>,
    pub sale_ends_at: Time,
    /// The most standing tickets on each day, in all categories together.
    pub capacity: Option<u32>,
    #[schemars(with = "CurrencyCode")]
    pub currency: Currency,
}

/// A price other than a category's standard one.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct NamedPrice {
    pub name: String,
    pub price: Price,
    /// Present if it is sold only for this many tickets at a time. `price` is that of one.
    pub set_of: Option<u32>,
}

/// The time at which the tickets of a category admit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Entry {
    /// The minutes from the start of the show, by the venue's clocks.
    pub after: u32,
    pub minutes: u32,
}

/// `category:*`: a category of a show after the change. Locks and sales do not change it.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Category {
    #[schemars(with = "IdText")]
    pub id: CategoryId,
    /// Rises by one with every change. 0 when created.
    pub version: u64,
    #[schemars(with = "IdText")]
    pub show_id: ShowId,
    pub name: String,
    /// The standard price, which each ticket takes when it is locked.
    pub price: Price,
    pub prices: Vec<NamedPrice>,
    #[schemars(with = "CurrencyCode")]
    pub currency: Currency,
    /// The days of the show on which it admits, counted from 1. Absent for all days, and empty for an add-on.
    pub days: Option<Vec<u32>>,
    /// Present if its tickets admit at one time of the day.
    pub entry: Option<Entry>,
    /// Present and true if that time sells nothing.
    pub closed: Option<bool>,
    /// Present for a standing category.
    pub capacity: Option<u32>,
}

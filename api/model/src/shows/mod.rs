//! Shows, their categories, and places on their waiting lists.

mod categories;
mod wording;

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{CategoryId, ProductionId, ShowId, UserId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::days::DayView;
use crate::prices::{CurrentPriceView, NamedPriceView};
use crate::seasons::SeasonName;

/// `organised`: an organiser sells it by categories. `open`: any seller lists tickets for it, and nobody owns it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ShowKind {
    Open,
    Organised,
}

/// Only its organiser sees a draft.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ShowStatus)]
#[serde(rename_all = "snake_case")]
pub enum StatusView {
    Draft,
    Published,
    Cancelled,
}

/// Why a show is not selling at the moment, regardless of its stock.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SaleClosed {
    Draft,
    NotStarted,
    Ended,
    SellerGone,
    Cancelled,
    /// A restore has undone its cancellation, and an operator has to decide.
    Suspended,
}

/// The paths of a show's picture: JPEG, 16:9, at most 640 and 1,280 pixels wide.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PicturePaths {
    pub small: String,
    pub large: String,
}

/// The numbers of a seller's own tickets in an open show.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct OwnStock {
    pub free: u32,
    pub locked: u32,
    pub sold: u32,
    pub withdrawn: u32,
}

/// The last move of a show: its name, place and start before it.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = ShowMove)]
#[serde(rename_all = "camelCase")]
pub struct MoveView<'a> {
    pub name: Cow<'a, str>,
    pub venue: Cow<'a, str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub city: Option<Cow<'a, str>>,
    pub starts_at: Rfc3339,
    /// Until then, payers who bought before the move are refunded on request.
    pub refunds_end_at: Rfc3339,
}

/// One date at one venue.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Show)]
#[serde(rename_all = "camelCase")]
pub struct ShowView<'a> {
    #[schema(value_type = EntityId)]
    pub id: ShowId,
    #[serde(deserialize_with = "crate::unknown::value")]
    pub kind: ShowKind,
    #[serde(deserialize_with = "crate::unknown::value")]
    pub status: StatusView,
    pub version: u64,
    /// The dates of one production share it. Only open shows have none.
    #[schema(value_type = Option<EntityId>)]
    pub production_id: Option<ProductionId>,
    pub name: Cow<'a, str>,
    pub venue: Option<Cow<'a, str>>,
    pub city: Option<Cow<'a, str>>,
    /// The street address of the venue.
    pub address: Option<Cow<'a, str>>,
    /// The IANA name of the venue's time zone.
    pub time_zone: Option<Cow<'a, str>>,
    pub starts_at: Rfc3339,
    /// Tickets admit until then, and once a day if the show lasts more than 24 hours.
    pub ends_at: Option<Rfc3339>,
    /// The first 32 days of a show that lasts more than 24 hours. Omitted in lists.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub day_times: Vec<DayView>,
    /// The most standing tickets on each day, in all categories together.
    pub capacity: Option<u32>,
    /// Present if buyers may pay by bank transfer.
    pub bank_transfer: Option<crate::bank_transfers::BankTermsView>,
    /// Present if no buyer can use `bankTransfer` at the moment. Omitted in lists.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub bank_obstacle: Option<crate::bank_transfers::BankObstacleName>,
    pub doors_at: Option<Rfc3339>,
    /// If absent, the sale starts when the show is published.
    pub sale_starts_at: Option<Rfc3339>,
    /// If absent, the sale ends at `lastEntryEndsAt`, or else when the show starts.
    pub sale_ends_at: Option<Rfc3339>,
    /// Present if a category has an `entry`: the end of the last one.
    pub last_entry_ends_at: Option<Rfc3339>,
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub closed: Option<SaleClosed>,
    /// `true` while orders need a pass from the show's waiting room.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub waiting_room: bool,
    /// `true` if a code opens further prices, or gives a discount. Only one show's own responses have it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accepts_codes: bool,
    /// Present if the request's `code` is that of a discount for this show.
    pub discount: Option<crate::discounts::ShowDiscountView>,
    /// The currency of `lowestPrice`, and of all categories.
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// The lowest price of an available ticket that needs no code or entitlement. Absent if none is available.
    pub lowest_price: Option<Price>,
    /// Add-ons are not in these three numbers. Under a `capacity`, this is how many tickets can be sold together.
    pub free: u32,
    pub locked: u32,
    pub sold: u32,
    /// Only for open shows in the list of `seller=me`.
    pub own: Option<OwnStock>,
    #[schema(value_type = Option<EntityId>)]
    pub organiser_id: Option<UserId>,
    pub organiser_name: Option<Cow<'a, str>>,
    /// Present if the organiser has a profile. Lists do not have it.
    pub seller: Option<crate::organisers::SellerView>,
    pub description: Option<Cow<'a, str>>,
    pub refund_rule: Option<Cow<'a, str>>,
    /// Buyers may request a refund until then. If absent, there is no deadline.
    pub refunds_end_at: Option<Rfc3339>,
    /// If absent, transfers and resale end at `lastEntryEndsAt`, or else when the show starts.
    pub transfers_end_at: Option<Rfc3339>,
    pub resale_allowed: bool,
    pub moved: Option<MoveView<'a>>,
    /// The maximum number of tickets that one buyer may have locked or bought. Open shows have no limit.
    pub tickets_per_buyer_max: Option<u32>,
    /// Present and true if neither guests nor accounts with an unverified email address may buy.
    pub requires_verified_account: Option<bool>,
    /// `true` if the checkout asks for the buyer's name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub asks_name: bool,
    /// What the checkout asks. It has the question for the buyer's name too. Omitted in lists.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub questions: Vec<crate::questions::QuestionView>,
    /// For the show's staff: the questions that were removed after it was published, and may have answers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hidden_questions: Vec<crate::questions::QuestionView>,
    pub picture: Option<PicturePaths>,
    /// The open show to which a seller last moved one of this open show's tickets.
    #[schema(value_type = Option<EntityId>)]
    pub successor_id: Option<ShowId>,
    /// The open show into which an operator has merged this one, which then sells nothing.
    #[schema(value_type = Option<EntityId>)]
    pub merged_into_id: Option<ShowId>,
    /// Omitted in lists.
    pub categories: Option<Vec<CategoryView<'a>>>,
    /// The sections of the seating plan, in its order. Only `GET` of one show has them.
    pub sections: Option<Vec<Cow<'a, str>>>,
    /// `false` if buyers see no other date of its production, or of an open show's name. Only `GET` of one show has it.
    pub other_dates: Option<bool>,
    /// `false` if nobody resells a ticket for it. Only `GET` of one show has it.
    pub resale_offers: Option<bool>,
    /// The tax rate of its new categories, in percent. Absent if it is 0.
    pub tax_rate: Option<String>,
    /// After a change with `allDates`: the dates that have kept a value of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<EntityId>, required = false)]
    pub kept_dates: Vec<ShowId>,
    /// The seasons that it is a date of.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub seasons: Vec<SeasonName>,
    /// Present while it is not sold online, because a season's holders renew their seats first.
    pub renewals_until: Option<Rfc3339>,
}

/// One stock of an organised show, with its prices.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Category)]
#[serde(rename_all = "camelCase")]
pub struct CategoryView<'a> {
    #[schema(value_type = EntityId)]
    pub id: CategoryId,
    /// For `If-Match`, in quotes. Sales do not change it.
    pub version: u64,
    pub name: Cow<'a, str>,
    /// `false`: standing.
    pub seated: bool,
    /// The standard price.
    pub price: Price,
    /// `price` after the discount of the request's `code`. Absent if that does not lower it.
    pub discounted_price: Option<Price>,
    pub prices: Vec<NamedPriceView<'a>>,
    /// The price of the next ticket. Absent if the category sells only by code.
    pub current_price: Option<CurrentPriceView<'a>>,
    /// The prices that follow in turn when the current one has no tickets left, also within one order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub next_prices: Vec<CurrentPriceView<'a>>,
    pub capacity: u32,
    /// The days of the show on which it admits, counted from 1. Absent for all days, and empty for an add-on.
    pub days: Option<Vec<u32>>,
    /// Present if its tickets admit at one time of the day. Such a category is a *slot*.
    pub entry: Option<crate::entry::EntryView>,
    /// Present and true if the slot sells nothing, also at the box office. Its tickets stay valid.
    pub closed: Option<bool>,
    /// An add-on's own limit for each buyer. If absent, the show's applies.
    pub tickets_per_buyer_max: Option<u32>,
    /// In a show: the limit for each buyer that applies to an add-on.
    pub buyer_limit: Option<u32>,
    /// Present if an add-on's sale has an end of its own.
    pub sale_ends_at: Option<Rfc3339>,
    /// Present and true if its last day, its entry or its own sale is over, so that only the box office still sells it.
    /// A closed slot has it too.
    pub ended: Option<bool>,
    /// The tickets that can be locked now. The show's `capacity` may lower it.
    pub free: u32,
    /// If it shares the show's `capacity`: the tickets that would be free if all of the show's locks ended.
    pub unsold: Option<u32>,
    /// In a show with `bankTransfer`: how many more of its tickets may await one.
    pub bank_transfers_left: Option<u32>,
    pub locked: u32,
    pub sold: u32,
    /// The largest party that the available stock can seat together, at most 10.
    pub largest_group: u32,
    /// The number of parties on the waiting list.
    pub waiting: u32,
    /// Present and true if only buyers who name the category get its tickets, as for wheelchair spaces.
    pub by_name_only: Option<bool>,
    /// The tax that its prices include, in percent, such as `"7.7"`. Absent if it is 0.
    pub tax_rate: Option<String>,
    /// Present and true if it is hidden, and sells only at its prices with codes.
    pub code_only: Option<bool>,
    /// After a change with `allDates`: the dates that have kept a value of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<EntityId>, required = false)]
    pub kept_dates: Vec<ShowId>,
}

/// A place on the waiting list of a category.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = WaitingParty)]
#[serde(rename_all = "camelCase")]
pub struct PartyView {
    #[schema(value_type = EntityId)]
    pub show_id: ShowId,
    pub show_name: String,
    #[schema(value_type = EntityId)]
    pub category_id: CategoryId,
    pub category_name: String,
    pub quantity: u32,
    pub joined_at: Rfc3339,
}

/// The result of moving seats to another category.
#[derive(Default, Serialize, Deserialize, ToSchema)]
pub struct MovedSeats {
    /// The number of the named seats that are in the category now.
    pub moved: u32,
    /// The number of those that have stayed, because a seat between the same aisles is locked or sold.
    pub stayed: u32,
}

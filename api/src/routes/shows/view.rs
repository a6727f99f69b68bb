//! The JSON representation of shows and their categories.

use holdfast_events::wire::Price;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::{Category, Show, ShowStatus, Stock};
use holdfast_ledger::id::{CategoryId, ShowId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Closed;
use holdfast_ledger::query::{self, Availability};
use holdfast_ledger::storage::store::StoreError;
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::{App, Ledger};
use crate::wire::shapes::{Amount, CurrencyCode, EntityId, Time};

/// A show with its stock, read from one state.
pub struct StockedShow {
    pub id: ShowId,
    pub show: Show,
    pub availability: Availability,
    /// The caller's own tickets in an open show, if they were requested.
    pub own: Option<Stock>,
}

impl StockedShow {
    pub fn read(app: &App, state: &Ledger, id: ShowId, show: Show) -> Result<StockedShow, StoreError> {
        let availability = query::availability(state, id, &show, app.ledger_clock.observe(state.meta().now_ms))?;
        Ok(StockedShow { id, show, availability, own: None })
    }
}

/// `organised`: an organiser sells it by categories. `open`: any seller lists tickets for it, and nobody owns it.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum ShowKind {
    Open,
    Organised,
}

/// Only its organiser sees a draft.
#[derive(Serialize, ToSchema)]
#[schema(as = ShowStatus)]
#[serde(rename_all = "snake_case")]
enum StatusView {
    Draft,
    Published,
    Cancelled,
}

/// Why a show is not selling at the moment, regardless of its stock.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum SaleClosed {
    Draft,
    NotStarted,
    Ended,
    SellerGone,
    Cancelled,
}

/// The paths of a show's picture: JPEG, 16:9, at most 640 and 1,280 pixels wide.
#[derive(Serialize, ToSchema)]
struct PicturePaths {
    small: String,
    large: String,
}

/// The numbers of a seller's own tickets in an open show.
#[derive(Serialize, ToSchema)]
struct OwnStock {
    free: u32,
    locked: u32,
    sold: u32,
    withdrawn: u32,
}

/// The last move of a show: its name, venue and start before it.
#[derive(Serialize, ToSchema)]
#[schema(as = ShowMove)]
#[serde(rename_all = "camelCase")]
struct MoveView<'a> {
    name: &'a str,
    venue: &'a str,
    #[schema(value_type = Time)]
    starts_at: Rfc3339,
    /// Until then, payers who bought before the move are refunded on request.
    #[schema(value_type = Time)]
    refunds_end_at: Rfc3339,
}

/// One date at one venue.
#[derive(Serialize, ToSchema)]
#[schema(as = Show)]
#[serde(rename_all = "camelCase")]
pub struct ShowView<'a> {
    #[schema(value_type = EntityId)]
    id: ShowId,
    kind: ShowKind,
    status: StatusView,
    version: u64,
    name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    venue: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    city: Option<&'a str>,
    /// The IANA name of the venue's time zone.
    #[serde(skip_serializing_if = "Option::is_none")]
    time_zone: Option<&'a str>,
    #[schema(value_type = Time)]
    starts_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    doors_at: Option<Rfc3339>,
    /// If absent, the sale starts when the show is published.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    sale_starts_at: Option<Rfc3339>,
    /// If absent, the sale ends when the show starts.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    sale_ends_at: Option<Rfc3339>,
    #[serde(skip_serializing_if = "Option::is_none")]
    closed: Option<SaleClosed>,
    /// `true` while orders need a pass from the show's waiting room.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    waiting_room: bool,
    /// The currency of `lowestPrice`, and of all categories.
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
    /// The lowest standard price of an available ticket. Absent if none is available.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Amount>)]
    lowest_price: Option<Price>,
    free: u32,
    locked: u32,
    sold: u32,
    /// Only for open shows in the list of `seller=me`.
    #[serde(skip_serializing_if = "Option::is_none")]
    own: Option<OwnStock>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EntityId>)]
    organiser_id: Option<UserId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    organiser_name: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    description: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    refund_rule: Option<&'a str>,
    /// Buyers may request a refund until then. If absent, there is no deadline.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    refunds_end_at: Option<Rfc3339>,
    /// If absent, transfers and resale end when the show starts.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    transfers_end_at: Option<Rfc3339>,
    resale_allowed: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    moved: Option<MoveView<'a>>,
    /// The maximum number of tickets that one buyer may have locked or bought. Open shows have no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    tickets_per_buyer_max: Option<u32>,
    /// Present and true if neither guests nor accounts with an unverified email address may buy.
    #[serde(skip_serializing_if = "Option::is_none")]
    requires_verified_account: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    picture: Option<PicturePaths>,
    /// The open show to which a seller last moved one of this open show's tickets.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EntityId>)]
    successor_id: Option<ShowId>,
    /// Omitted in lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub categories: Option<Vec<CategoryView<'a>>>,
    /// The sections of the seating plan, in its order. Only `GET` of one show has them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sections: Option<Vec<&'a str>>,
}

impl<'a> ShowView<'a> {
    pub fn new(stocked: &'a StockedShow) -> ShowView<'a> {
        let StockedShow { id, show, availability: Availability { stock, lowest, closed }, own } = stocked;
        let details = &show.details;
        let given = |text: &'a String| Some(text.as_str()).filter(|text| !text.is_empty());
        ShowView {
            id: *id,
            kind: if show.organiser.is_some() { ShowKind::Organised } else { ShowKind::Open },
            status: match show.status {
                ShowStatus::Draft => StatusView::Draft,
                ShowStatus::Published => StatusView::Published,
                ShowStatus::Cancelled => StatusView::Cancelled,
            },
            version: show.version,
            name: &details.name,
            venue: given(&details.venue),
            city: given(&details.city),
            time_zone: details.zone.as_deref(),
            starts_at: rfc3339(details.starts_ms),
            doors_at: details.doors_ms.map(rfc3339),
            sale_starts_at: details.sale_starts_ms.map(rfc3339),
            sale_ends_at: details.sale_ends_ms.map(rfc3339),
            closed: closed.map(SaleClosed::new),
            waiting_room: show.room_active,
            currency: lowest.map_or(show.currency, |(_, currency)| currency),
            lowest_price: lowest.map(|(minor, currency)| Price::new(minor, currency)),
            free: stock.free,
            locked: stock.locked,
            sold: stock.sold,
            own: own.map(|Stock { free, locked, sold, withdrawn }| OwnStock { free, locked, sold, withdrawn }),
            organiser_id: show.organiser,
            organiser_name: given(&details.organiser_name),
            description: given(&details.description),
            refund_rule: given(&details.refund_rule),
            refunds_end_at: details.refunds_end_ms.map(rfc3339),
            transfers_end_at: details.transfers_end_ms.map(rfc3339),
            resale_allowed: !details.resale_forbidden,
            moved: show.moved.as_ref().map(|moved| MoveView {
                name: &moved.name,
                venue: &moved.venue,
                starts_at: rfc3339(moved.starts_ms),
                refunds_end_at: rfc3339(moved.refunds_end_ms),
            }),
            tickets_per_buyer_max: show.organiser.map(|_| show.tickets_per_buyer_max()),
            requires_verified_account: details.verified_only.then_some(true),
            picture: show.picture_version.map(|version| PicturePaths::new(*id, version)),
            successor_id: show.successor,
            categories: None,
            sections: None,
        }
    }
}

impl SaleClosed {
    fn new(closed: Closed) -> SaleClosed {
        match closed {
            Closed::Draft => SaleClosed::Draft,
            Closed::NotStarted { .. } => SaleClosed::NotStarted,
            Closed::Ended => SaleClosed::Ended,
            Closed::Organiser => SaleClosed::SellerGone,
            Closed::Cancelled => SaleClosed::Cancelled,
        }
    }
}

impl PicturePaths {
    fn new(show: ShowId, version: u64) -> PicturePaths {
        let path = |size: &str| format!("/api/shows/{show}/picture/{size}?v={version}");
        PicturePaths { small: path("small"), large: path("large") }
    }
}

/// A price other than the standard one, such as "Reduced".
#[derive(Serialize, ToSchema)]
#[schema(as = NamedPrice)]
struct NamedPriceView<'a> {
    name: &'a str,
    #[schema(value_type = Amount)]
    price: Price,
}

/// One stock of an organised show, with its prices.
#[derive(Serialize, ToSchema)]
#[schema(as = Category)]
#[serde(rename_all = "camelCase")]
pub struct CategoryView<'a> {
    #[schema(value_type = EntityId)]
    id: CategoryId,
    name: &'a str,
    /// `false`: standing.
    seated: bool,
    /// The standard price.
    #[schema(value_type = Amount)]
    price: Price,
    prices: Vec<NamedPriceView<'a>>,
    capacity: u32,
    free: u32,
    locked: u32,
    sold: u32,
    /// The largest party that the available stock can seat together, at most 10.
    largest_group: u32,
    /// The number of parties on the waiting list.
    waiting: u32,
    /// Present and true if only buyers who name the category get its tickets, as for wheelchair spaces.
    #[serde(skip_serializing_if = "Option::is_none")]
    by_name_only: Option<bool>,
}

impl<'a> CategoryView<'a> {
    pub fn new(id: CategoryId, category: &'a Category, currency: Currency) -> CategoryView<'a> {
        let prices = category.prices.iter();
        CategoryView {
            id,
            name: &category.name,
            seated: category.capacity().is_none(),
            price: Price::new(category.price_minor, currency),
            prices: prices
                .map(|it| NamedPriceView { name: &it.name, price: Price::new(it.price_minor, currency) })
                .collect(),
            capacity: category.capacity().unwrap_or(category.stock.live()),
            free: category.stock.free,
            locked: category.stock.locked,
            sold: category.stock.sold,
            largest_group: category.largest_party(),
            waiting: category.waiting.iter().sum(),
            by_name_only: category.by_name_only.then_some(true),
        }
    }
}

//! Seasons, their orders, cards, renewals and holders.

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{CategoryId, OrderId, SeasonId, ShowId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::prices::PriceClosed;
use crate::shows::{SaleClosed, StatusView};

/// Dates of one organiser whose seats are sold together.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Season)]
#[serde(rename_all = "camelCase")]
pub struct SeasonView {
    #[schema(value_type = EntityId)]
    pub id: SeasonId,
    pub version: u64,
    #[schema(value_type = EntityId)]
    pub organiser_id: UserId,
    pub name: String,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// Absent while it is on sale.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub closed: Option<SaleClosed>,
    /// `true`: a coming date has an active waiting room, so the season is not sold online.
    pub waiting_room: bool,
    /// Present while only renewals are sold online.
    pub renewals_until: Option<Rfc3339>,
    /// The first coming date. Its seats, categories and questions stand for the season's.
    #[schema(value_type = Option<EntityId>)]
    pub first_show_id: Option<ShowId>,
    /// The highest number of seats in one order.
    pub seats_max: u32,
    /// Whether one of its prices needs a code.
    pub accepts_codes: bool,
    /// `true`: an order is live or paid, so its dates cannot change.
    pub in_use: bool,
    /// Those of `dates`.
    #[schema(value_type = Vec<EntityId>)]
    pub show_ids: Vec<ShowId>,
    /// By their start. Only staff get drafts.
    pub dates: Vec<SeasonDateView>,
    /// Those that need a code are listed only for staff, and with that `code`.
    pub prices: Vec<SeasonPriceView>,
    pub renews: Option<RenewsView>,
}

#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = SeasonDate)]
#[serde(rename_all = "camelCase")]
pub struct SeasonDateView {
    #[schema(value_type = EntityId)]
    pub show_id: ShowId,
    pub name: String,
    pub venue: String,
    pub starts_at: Rfc3339,
    pub time_zone: Option<String>,
    pub status: StatusView,
    /// `true` if it has not begun and is not cancelled. An order has only such dates.
    pub coming: bool,
}

#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = SeasonPrice)]
#[serde(rename_all = "camelCase")]
pub struct SeasonPriceView {
    pub category: String,
    /// The category on the first coming date.
    #[schema(value_type = Option<EntityId>)]
    pub category_id: Option<CategoryId>,
    pub seated: bool,
    /// For standing places: the fewest that are free on a coming date.
    pub free: Option<u32>,
    pub name: String,
    /// The price of one seat on all dates.
    pub total: Price,
    /// What a buyer pays now: the shares of the coming dates.
    pub price: Price,
    pub from: Option<Rfc3339>,
    pub until: Option<Rfc3339>,
    /// The maximum number of seats that are locked or sold at it.
    pub limit: Option<u32>,
    /// The number of seats that the limit still allows.
    pub left: Option<u32>,
    /// For staff: the number of seats that are locked or sold at it.
    pub sold: Option<u32>,
    pub needs_code: bool,
    /// Only staff see the code.
    pub code: Option<String>,
    /// Absent while the caller, as a buyer, can lock it.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub closed: Option<PriceClosed>,
}

/// Who may renew their seats before others can buy them. It has one of the two ids.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Renews)]
#[serde(rename_all = "camelCase")]
pub struct RenewsView {
    /// The holders of this earlier season.
    #[schema(value_type = Option<EntityId>)]
    pub season_id: Option<SeasonId>,
    /// The buyers of this date's imported orders.
    #[schema(value_type = Option<EntityId>)]
    pub show_id: Option<ShowId>,
    pub until: Rfc3339,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SeasonName {
    #[schema(value_type = EntityId)]
    pub id: SeasonId,
    pub name: String,
}

/// The season of an order. The order has a line for each seat on the first date, then for each on the second, and so on.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = OrderSeason)]
pub struct OrderSeasonView {
    #[schema(value_type = EntityId)]
    pub id: SeasonId,
    pub name: String,
    /// The number of the order's dates.
    pub dates: u32,
    pub seats: Vec<OrderSeatView>,
}

/// A seat or a standing place of a season order.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = OrderSeat)]
#[serde(rename_all = "camelCase")]
pub struct OrderSeatView {
    /// Counted from 1.
    pub number: u32,
    pub category: String,
    pub price_name: String,
    /// Its section, row and seat. Empty for a standing place.
    pub place: String,
    /// The sum of its lines.
    pub price: Price,
    /// Its ticket on each date.
    #[schema(value_type = Vec<EntityId>)]
    pub ticket_ids: Vec<TicketId>,
    /// Those of its sold tickets that are for coming dates, and not refunded.
    #[schema(value_type = Vec<EntityId>)]
    pub coming: Vec<TicketId>,
    /// What a refund of `coming` pays.
    pub refundable: Price,
    /// `true`: its coming dates were refunded, so it cannot be renewed.
    pub given_up: bool,
}

/// The season of a line of a booking.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = SeasonLine)]
pub struct SeasonLineView {
    pub name: String,
    /// The number of its seat in the order.
    pub seat: u32,
}

/// The card of a season's seat, which opens the gates of all its dates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = SeasonCard)]
#[serde(rename_all = "camelCase")]
pub struct CardView {
    #[schema(value_type = EntityId)]
    pub season_id: SeasonId,
    pub season_name: String,
    /// The number of its seat in the order.
    pub seat: u32,
    /// The text of its barcode or QR code: 32 hex digits.
    pub number: String,
}

/// A season in which an order can be renewed.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Renewal)]
#[serde(rename_all = "camelCase")]
pub struct RenewalView {
    #[schema(value_type = EntityId)]
    pub season_id: SeasonId,
    pub name: String,
    pub until: Rfc3339,
    pub seats: Vec<RenewalSeatView>,
}

#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = RenewalSeat)]
#[serde(rename_all = "camelCase")]
pub struct RenewalSeatView {
    /// Empty for a standing place.
    pub place: String,
    /// The earlier category and price.
    pub category: String,
    pub price_name: Option<String>,
    /// The same seat on the new season's first coming date.
    #[schema(value_type = Option<EntityId>)]
    pub ticket_id: Option<TicketId>,
    /// Its category there. Both are absent if the new season does not sell the seat, or it is `taken`.
    #[schema(value_type = Option<EntityId>)]
    pub category_id: Option<CategoryId>,
    #[serde(flatten)]
    pub renewal: RenewalState,
}

/// What has become of a seat that its holder may renew. A season's own holders have neither.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RenewalState {
    /// The live or paid order that renews it.
    #[schema(value_type = Option<EntityId>)]
    pub renewed_by: Option<OrderId>,
    /// `true`: it cannot be renewed, because somebody else has it on a coming date.
    #[serde(default)]
    pub taken: bool,
}

/// A seat with the buyer who has paid for it.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = SeasonHolder)]
#[serde(rename_all = "camelCase")]
pub struct HolderView {
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    /// A date under which staff find the order.
    #[schema(value_type = EntityId)]
    pub show_id: ShowId,
    pub name: Option<String>,
    pub email: Option<String>,
    pub section: Option<String>,
    pub row: Option<String>,
    pub seat: Option<String>,
    pub category: String,
    pub price_name: Option<String>,
    #[serde(flatten)]
    pub renewal: RenewalState,
}

/// The season to whose holders a message goes.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = SeasonNotice)]
#[serde(rename_all = "camelCase")]
pub struct SeasonNoticeView {
    #[schema(value_type = EntityId)]
    pub id: SeasonId,
    pub name: String,
    /// Present if the message invites earlier holders to renew.
    pub renew_until: Option<Rfc3339>,
}

//! The request bodies of a season, and of the seats of its orders.

use holdfast_ledger::command::{NewSeason, NewSeasonPrice, SeasonOrder, SeasonPlace};
use holdfast_ledger::entities::{Holders, PriceRules, Renews};
use holdfast_ledger::id::{OrderId, SeasonId};
use holdfast_ledger::limits::{
    CAPACITY_MAX, CATEGORY_NAME_CHARS_MAX, ORDER_TICKETS_MAX, PRICE_NAME_CHARS_MAX, SEASON_DATES_MAX,
    SEASON_NAME_CHARS_MAX, SEASON_PRICES_MAX,
};
use holdfast_ledger::secret::Secret;

use crate::routes::price_codes::read_code;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, request};
use crate::wire::shapes::{Amount, EntityId, Time};

const AN_AMOUNT: &str = "Must be an amount such as 10.50";

request! {
    /// A whole season.
    #[schema(as = NewSeason)]
    #[serde(rename_all = "camelCase")]
    pub struct SeasonBody<'a> {
        /// Up to 60 characters.
        name: Required<String>,
        /// Up to 32 organised shows of one organiser and one currency. They may be drafts.
        show_ids: Required<Vec<EntityId>>,
        /// Up to 64. A price keeps its count of seats while it keeps its category and its name.
        prices: Required<Vec<PriceBody>>,
        renews: Option<RenewsBody>,
    }
    READ_ONLY = [
        "acceptsCodes", "closed", "currency", "dates", "firstShowId", "id", "inUse", "organiserId", "renewalsUntil",
        "seatsMax", "version", "waitingRoom",
    ];
}

request! {
    #[schema(as = NewSeasonPrice)]
    #[serde(rename_all = "camelCase")]
    struct PriceBody<'a> {
        /// The name of a category of each coming date.
        category: Required<String>,
        /// Such as "Adult"; up to 30 characters.
        name: Required<String>,
        /// The price of one seat on all dates. Each date gets an equal share, and the first also the remainder.
        total: Required<Amount>,
        /// It can be locked from then on.
        from: Option<Time>,
        /// It can be locked before then.
        until: Option<Time>,
        /// The maximum number of seats that are locked or sold at it.
        #[schema(maximum = 1_000_000)]
        limit: Option<u32>,
        /// Only buyers who give this code see the price or get it.
        code: Option<String>,
    }
    READ_ONLY = ["categoryId", "closed", "free", "left", "needsCode", "price", "seated", "sold"];
}

request! {
    /// Who may renew their seats first: give `seasonId` or `showId`.
    #[schema(as = NewRenews)]
    #[serde(rename_all = "camelCase")]
    struct RenewsBody<'a> {
        /// The holders of this earlier season.
        season_id: Option<EntityId>,
        /// The buyers of this earlier date's imported orders.
        show_id: Option<EntityId>,
        /// Before then, the season's dates sell nothing online but renewals.
        until: Required<Time>,
    }
}

request! {
    /// Seats at one price: give `ticketId` or `categoryId`, both of the season's first coming date.
    #[schema(as = SeasonSeat)]
    #[serde(rename_all = "camelCase")]
    pub struct SeatBody<'a> {
        ticket_id: Option<EntityId>,
        /// A standing category.
        category_id: Option<EntityId>,
        /// With `categoryId`. By default 1.
        #[schema(minimum = 1, maximum = 100)]
        quantity: Option<u32>,
        /// The name of one of the season's prices for that category.
        price_name: Required<String>,
    }
}

impl SeasonBody<'_> {
    pub fn read(&self) -> Result<Box<NewSeason>, ApiError> {
        let mut errors = FieldErrors::default();
        let name = errors.line(self.name, "name", SEASON_NAME_CHARS_MAX);
        let dates =
            errors.require(fields::ids(self.show_ids, SEASON_DATES_MAX), "showIds", "Must be 1 to 32 ids of shows");
        let prices = errors.require(fields::array(self.prices, SEASON_PRICES_MAX), "prices", "Must be 1 to 64 prices");
        let prices = prices.into_iter().flatten().enumerate();
        let prices = prices.filter_map(|(at, raw)| errors.element("prices", at, raw, price)).collect();
        let renews = self.renews.and_then(|raw| errors.object("renews", raw, renews));
        errors.settle(name.zip(dates).map(|(name, dates)| Box::new(NewSeason { name, dates, prices, renews })))
    }
}

fn price(body: PriceBody, errors: &mut FieldErrors) -> Option<NewSeasonPrice> {
    let category = errors.line(body.category, "category", CATEGORY_NAME_CHARS_MAX);
    let name = errors.line(body.name, "name", PRICE_NAME_CHARS_MAX);
    let total = errors.require(fields::decimal(body.total), "total", AN_AMOUNT);
    let rules = PriceRules {
        from_ms: errors.time_ms(body.from, "from", None),
        until_ms: errors.time_ms(body.until, "until", None),
        limit: body.limit.and_then(|_| errors.number(body.limit, "limit", 0..=CAPACITY_MAX)),
        code: read_code(body.code, errors).map(Secret),
        ..PriceRules::default()
    };
    Some(NewSeasonPrice { category: category?, name: name?, total: total?, rules })
}

fn renews(body: RenewsBody, errors: &mut FieldErrors) -> Option<Renews> {
    let holders = match (body.season_id, body.show_id) {
        (season, None) => fields::id(season).map(Holders::OfSeason),
        (None, show) => fields::id(show).map(Holders::OfDate),
        _ => None,
    };
    let holders = errors.require(holders, "seasonId", "Give either the id of a season, or showId");
    let until = errors.require(body.until, "until", "Say when the renewal ends");
    Some(Renews { until_ms: errors.time_ms(until, "until", None)?, holders: holders? })
}

fn seats(body: SeatBody, errors: &mut FieldErrors) -> Option<Vec<(SeasonPlace, String)>> {
    let place = match (body.ticket_id, body.category_id.or(body.quantity)) {
        (seat, None) => fields::id(seat).map(SeasonPlace::Seat),
        (None, _) => fields::id(body.category_id).map(SeasonPlace::Standing),
        _ => None,
    };
    let place = errors.require(place, "ticketId", "Give either the id of a seat, or categoryId");
    let quantity =
        body.quantity.map_or(Some(1), |_| errors.number(body.quantity, "quantity", 1..=ORDER_TICKETS_MAX as u32));
    let price_name = errors.line(body.price_name, "priceName", PRICE_NAME_CHARS_MAX);
    Some(vec![(place?, price_name?); quantity? as usize])
}

/// Reads the members `seats` and `total`, and draws the seed of the cards.
pub fn season_order(
    season: SeasonId,
    [wanted, total]: [Raw<'_>; 2],
    renews: Option<OrderId>,
    errors: &mut FieldErrors,
) -> Box<SeasonOrder> {
    let wanted = fields::array(wanted, ORDER_TICKETS_MAX).filter(|wanted| !wanted.is_empty());
    let wanted = errors.require(wanted, "seats", "Must be 1 to 100 seats").into_iter().flatten().enumerate();
    // One more than any order can have, so that the ledger names this season's limit.
    let all: Vec<_> = wanted.filter_map(|(at, raw)| errors.element("seats", at, raw, seats)).flatten().collect();
    let seats = all.into_iter().take(ORDER_TICKETS_MAX + 1).collect();
    let total = errors.optional(total, fields::decimal, "total", AN_AMOUNT);
    Box::new(SeasonOrder { season, seats, total, renews, seed: Secret(rand::random()) })
}

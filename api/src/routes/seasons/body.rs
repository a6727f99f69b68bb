//! The request bodies of a season, and of the seats of its orders.

use holdfast_ledger::command::{NewSeason, NewSeasonPrice, SeasonOrder, SeasonPlace};
use holdfast_ledger::entities::{Holders, PriceRules, Renews, Season};
use holdfast_ledger::id::{OrderId, SeasonId};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{
    CAPACITY_MAX, CATEGORY_NAME_CHARS_MAX, ORDER_TICKETS_MAX, PRICE_NAME_CHARS_MAX, SEASON_DATES_MAX,
    SEASON_NAME_CHARS_MAX, SEASON_PRICES_MAX,
};
use holdfast_ledger::secret::Secret;

use crate::routes::price_codes::read_code;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, changed, filled, request};
use crate::wire::shapes::{Amount, EntityId, Time};

const AN_AMOUNT: &str = "Must be an amount such as 10.50";

request! {
    /// A new season needs `name`, `showIds` and `prices`. In a change, an omitted member keeps its value.
    #[schema(as = NewSeason)]
    #[serde(rename_all = "camelCase")]
    pub struct SeasonBody<'a> {
        /// Up to 60 characters.
        name: Change<String>,
        /// Up to 32 organised shows of one organiser and one currency. They may be drafts.
        show_ids: Change<Vec<EntityId>>,
        /// Up to 64. A price keeps its rules and its count of seats while it keeps its category and its name.
        prices: Change<Vec<PriceBody>>,
        renews: Change<RenewsBody>,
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
        from: Change<Time>,
        /// It can be locked before then.
        until: Change<Time>,
        /// The maximum number of seats that are locked or sold at it.
        #[schema(maximum = 1_000_000)]
        limit: Change<u32>,
        /// Only buyers who give this code see the price or get it.
        code: Change<String>,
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
    pub fn read(&self, saved: Option<&Season>) -> Result<Box<NewSeason>, ApiError> {
        let mut errors = FieldErrors::default();
        let kept = |raw: Raw| saved.filter(|_| raw.is_none());
        let name = kept(self.name).map(|it| it.name.clone());
        let name = name.or_else(|| errors.line(filled(self.name), "name", SEASON_NAME_CHARS_MAX));
        let dates =
            kept(self.show_ids).map(|it| it.dates.clone()).or_else(|| fields::ids(self.show_ids, SEASON_DATES_MAX));
        let dates = errors.require(dates, "showIds", "Must be 1 to 32 ids of shows");
        let mut prices = saved.map(saved_prices).unwrap_or_default();
        if kept(self.prices).is_none() {
            let sent =
                errors.require(fields::array(self.prices, SEASON_PRICES_MAX), "prices", "Must be 1 to 64 prices");
            let read = |(at, raw)| errors.element("prices", at, raw, |body, errors| price(body, &prices, errors));
            prices = sent.into_iter().flatten().enumerate().filter_map(read).collect();
        }
        let renews = changed(self.renews, |raw| errors.object("renews", raw?, renews));
        let renews = renews.unwrap_or(saved.and_then(|it| it.renews));
        errors.settle(name.zip(dates).map(|(name, dates)| Box::new(NewSeason { name, dates, prices, renews })))
    }
}

fn saved_prices(season: &Season) -> Vec<NewSeasonPrice> {
    let prices = season.prices.iter().map(|price| NewSeasonPrice {
        category: season.categories[price.category].name.clone(),
        name: price.name.clone(),
        total: season.currency.display(price.total_minor),
        rules: price.rules.clone(),
    });
    prices.collect()
}

fn price(body: PriceBody, saved: &[NewSeasonPrice], errors: &mut FieldErrors) -> Option<NewSeasonPrice> {
    let category = errors.line(body.category, "category", CATEGORY_NAME_CHARS_MAX);
    let name = errors.line(body.name, "name", PRICE_NAME_CHARS_MAX);
    let total = errors.require(fields::decimal(body.total), "total", AN_AMOUNT);
    let is_same =
        |sent: &Option<String>, saved: &str| sent.as_deref().is_some_and(|it| normalised(it) == normalised(saved));
    let saved = saved.iter().find(|it| is_same(&category, &it.category) && is_same(&name, &it.name));
    let old = saved.map(|it| it.rules.clone()).unwrap_or_default();
    let rules = PriceRules {
        from_ms: changed(body.from, |raw| errors.time_ms(raw, "from", None)).unwrap_or(old.from_ms),
        until_ms: changed(body.until, |raw| errors.time_ms(raw, "until", None)).unwrap_or(old.until_ms),
        limit: changed(body.limit, |raw| errors.number(Some(raw?), "limit", 0..=CAPACITY_MAX)).unwrap_or(old.limit),
        code: changed(body.code, |raw| read_code(raw, errors).map(Secret)).unwrap_or(old.code),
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
    let all: Vec<_> = wanted.filter_map(|(at, raw)| errors.element("seats", at, raw, seats)).flatten().collect();
    // One more than any order can have, so that the ledger names this season's limit.
    let seats = all.into_iter().take(ORDER_TICKETS_MAX + 1).collect();
    let total = errors.optional(total, fields::decimal, "total", AN_AMOUNT);
    Box::new(SeasonOrder { season, seats, total, renews, seed: Secret(rand::random()) })
}

//! The request body of an order for specific tickets.

use holdfast_intake::price;
use holdfast_ledger::command::{Command, Seen, Wanted, WantedSeat};
use holdfast_ledger::compat::{OrderItems, OrderRequest};
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_ledger::money::Decimal;
use serde_json::value::RawValue;

use crate::routes::price_codes::read_code;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, request};
use crate::wire::shapes::{Amount, EntityId};

/// The original application's message.
const BAD_TICKET_ID: &str = "TicketId must be provided";

request! {
    /// The tickets to order: either `ticketId` with the price or version that the buyer saw, or a list of such objects in
    /// `tickets`.
    #[schema(as = NewOrder, example = json!({"ticketId": "000000000000000100000000", "max_price": 20}))]
    pub struct PlaceBody<'a> {
        #[serde(rename = "ticketId")]
        ticket_id: Option<EntityId>,
        price: Option<Amount>,
        #[serde(alias = "maxPrice")]
        max_price: Option<Amount>,
        version: Option<u64>,
        /// One of the named prices of the seat's category, in an organised show.
        #[serde(rename = "priceName")]
        price_name: Option<String>,
        tickets: Option<Vec<PlaceLine>> as Option<Vec<&'a RawValue>>,
        /// The code of a discount, or of the named prices that need one.
        code: Option<String>,
        /// `true`: the order replaces the caller's unpaid ones for the same production, which stay if it is rejected. An order
        /// whose payment is in progress stays too.
        replace: Option<bool>,
        /// `false`: an order whose total is 0 stays locked until `POST /api/payments` confirms it.
        confirm: Option<bool>,
    }
}

request! {
    #[schema(as = NewOrderLine)]
    pub struct PlaceLine<'a> {
        #[serde(rename = "ticketId")]
        ticket_id: Required<EntityId>,
        price: Option<Amount>,
        #[serde(alias = "maxPrice")]
        max_price: Option<Amount>,
        version: Option<u64>,
        /// One of the named prices of the seat's category, in an organised show.
        #[serde(rename = "priceName")]
        price_name: Option<String>,
    }
}

impl PlaceLine<'_> {
    /// Parses one element of `tickets`.
    fn read(line: &RawValue) -> Result<PlaceLine<'_>, ApiError> {
        let unknown = fields::unknown_members::<PlaceLine>(line.get().as_bytes());
        if !unknown.is_empty() {
            return Err(unknown.into_error());
        }
        let malformed = |_| ApiError::bad_field("tickets", "invalid", "Each ticket must be an object with a ticketId");
        serde_json::from_str(line.get()).map_err(malformed)
    }

    fn wanted(&self, errors: &mut FieldErrors) -> Option<WantedSeat> {
        let ticket = errors.require(fields::id(self.ticket_id), "ticketId", BAD_TICKET_ID);
        let seen = self.seen(errors);
        let price_name = errors.optional(self.price_name, fields::text, "priceName", "Must be a string");
        Some(WantedSeat { wanted: Wanted { ticket: ticket?, seen: seen? }, price_name: price_name.map(String::from) })
    }

    fn seen(&self, errors: &mut FieldErrors) -> Option<Seen> {
        match (self.price, self.max_price, self.version) {
            (None, None, None) => Some(Seen::Nothing),
            (Some(_), None, None) => seen_price(self.price, "price", errors).map(Seen::Price),
            (None, Some(_), None) => seen_price(self.max_price, "max_price", errors).map(Seen::PriceMax),
            (None, None, Some(_)) => {
                let version = fields::unsigned(self.version);
                errors.require(version, "version", "Must be a ticket's version").map(Seen::Version)
            }
            _ => {
                errors.add("price", "ambiguous", "Give one of price, max_price and version");
                None
            }
        }
    }
}

/// A command that locks tickets.
pub struct Placing {
    pub command: Command,
    /// Whether a free order is completed at once.
    pub confirms: bool,
}

/// The members that orders by seat and by quantity share.
pub struct OrderOptions {
    pub code: Option<String>,
    pub replaces: bool,
    pub confirms: bool,
}

impl OrderOptions {
    pub fn read([code, replace, confirm]: [Raw<'_>; 3], errors: &mut FieldErrors) -> OrderOptions {
        OrderOptions {
            code: read_code(code, errors),
            replaces: errors.flag(replace, "replace"),
            confirms: confirm.is_none() || errors.flag(confirm, "confirm"),
        }
    }

    pub fn placing(self, items: OrderItems<'_>) -> Placing {
        let replaces = self.replaces;
        let command = match (items, self.code.as_deref()) {
            // A discount is for seats without a named price too.
            (OrderItems::Seats(seats), Some(code)) if !replaces => {
                Command::PlaceCodedSeats { seats: seats.into_owned(), code: code.into() }
            }
            (items, code) => OrderRequest { items, code, replaces, has_standard_prices: false }.into_command(),
        };
        Placing { command, confirms: self.confirms }
    }
}

/// Parses the price that the buyer saw: a number, or a string in an everyday notation such as `45,50`.
pub fn seen_price(raw: Raw, field: &'static str, errors: &mut FieldErrors) -> Option<Decimal> {
    if let Some(price) = fields::decimal(raw) {
        return Some(price);
    }
    match fields::text(raw).map(|text| price::amount(&text)) {
        Some(Ok(price)) => return Some(price),
        Some(Err(unread)) if unread.code != "invalid" => errors.add(field, unread.code, unread.message),
        _ => errors.add(field, "invalid", "Must be an amount such as 20.00"),
    }
    None
}

impl<'a> PlaceBody<'a> {
    pub fn placing(self) -> Result<Placing, ApiError> {
        let mut errors = FieldErrors::default();
        let options = OrderOptions::read([self.code, self.replace, self.confirm], &mut errors);
        Ok(options.placing(OrderItems::Seats(self.wanted(errors)?.into())))
    }

    fn wanted(self, mut errors: FieldErrors) -> Result<Vec<WantedSeat>, ApiError> {
        let PlaceBody { ticket_id, price, max_price, version, price_name, tickets, .. } = self;
        let Some(lines) = tickets else {
            let line = PlaceLine { ticket_id, price, max_price, version, price_name };
            let wanted = line.wanted(&mut errors);
            return errors.settle(wanted.map(|wanted| vec![wanted]));
        };
        if [ticket_id, price, max_price, version, price_name].iter().any(Option::is_some) {
            errors.add("tickets", "ambiguous", "Give either ticketId or tickets");
        }
        wanted_seats(&lines, errors)
    }
}

/// Reads the elements of `tickets`. Fails with these errors and the earlier ones.
pub fn wanted_seats(lines: &[&RawValue], mut errors: FieldErrors) -> Result<Vec<WantedSeat>, ApiError> {
    if !(1..=ORDER_TICKETS_MAX).contains(&lines.len()) {
        errors.add("tickets", "invalid", format!("Give 1 to {ORDER_TICKETS_MAX} tickets"));
    }
    let lines = lines.iter().copied().take(ORDER_TICKETS_MAX).map(PlaceLine::read).collect::<Result<Vec<_>, _>>()?;
    let wanted: Option<Vec<WantedSeat>> = lines.iter().map(|line| line.wanted(&mut errors)).collect();
    errors.settle(wanted)
}

//! The price of each seat that a buyer has ticked on the map of an organised show.

use holdfast_language::t;
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use serde_json::{Value, json};

use super::groups::lines_of;
use super::kinds::Kind;
use crate::client::api::encoded;
use crate::ui::form::{Form, FormState};
use crate::ui::views::{SeatExt, Show, Ticket};
use crate::ui::visit::Visit;

/// Starts the name of the field with the price of a seat, and is followed by its ticket.
pub const PRICE: &str = "price-";

/// A price that a seat can have.
#[derive(Clone)]
pub struct SeatPrice {
    /// The amount, `=`, and the name of the price, which is empty for the standard one.
    pub value: String,
    /// `Reduced, £24.00`
    pub label: String,
    pub minor: u64,
    pub is_chosen: bool,
}

/// A line under "Your seats".
pub struct ChosenLine {
    pub ticket_id: String,
    pub place: String,
    pub prices: Vec<SeatPrice>,
}

/// The choices of price on a seat map.
#[derive(Default)]
pub struct SeatPrices {
    /// The prices of each seated category that has more to choose than its standard price.
    pub categories: Vec<(String, Vec<SeatPrice>)>,
    /// The ticked seats of those categories. The page's script adds the others.
    pub lines: Vec<ChosenLine>,
}

impl SeatPrices {
    pub fn of(show: &Show) -> SeatPrices {
        let mut categories = Vec::new();
        for category in show.categories.iter().filter(|category| category.seated) {
            let kinds = Kind::of_seat(show, category);
            let suggested = Kind::suggested(&kinds).map(|kind| &kind.field);
            let price = |kind: &Kind| SeatPrice {
                value: format!("{}={}", kind.plain, kind.name),
                label: format!("{}, {}", if kind.name.is_empty() { t!("standard") } else { &kind.name }, kind.price),
                minor: kind.minor,
                is_chosen: Some(&kind.field) == suggested,
            };
            if kinds.iter().any(|kind| kind.is_open() && !kind.name.is_empty()) {
                categories.push((category.id.clone(), kinds.iter().filter(|kind| kind.is_open()).map(price).collect()));
            }
        }
        SeatPrices { categories, lines: Vec::new() }
    }

    /// Adds a line for each ticked seat whose category has a choice. A price that was `sent` stays chosen.
    pub async fn list(&mut self, visit: &Visit, ticked: &[String], sent: &FormState) {
        if self.categories.is_empty() {
            return;
        }
        for ticket_id in ticked.iter().take(ORDER_TICKETS_MAX) {
            let path = format!("/api/tickets/{}?consistency=stale", encoded(ticket_id));
            // The order reports a ticket that cannot be read.
            let Ok(ticket) = visit.api.get(path).uncounted().json::<Ticket>().await else { continue };
            let category = self.categories.iter().find(|(id, _)| Some(id) == ticket.category_id.as_ref());
            let Some((_, prices)) = category else { continue };
            let (mut prices, sent) = (prices.clone(), sent.value(&format!("{PRICE}{ticket_id}")));
            if prices.iter().any(|price| price.value == sent) {
                prices.iter_mut().for_each(|price| price.is_chosen = price.value == sent);
            }
            self.lines.push(ChosenLine { ticket_id: ticket_id.clone(), place: ticket.seat.place(), prices });
        }
    }
}

/// Returns whether the form has ticked a seat without naming its price, as a page without JavaScript does.
pub fn lacks_price(form: &Form, seats: &str) -> bool {
    lines_of(seats).iter().any(|(ticket, _)| form.get(&format!("{PRICE}{ticket}")).is_empty())
}

/// Returns the `tickets` of an order: each seat at its chosen price, or else at the one on the map.
pub fn order_lines(form: &Form, seats: &str) -> Vec<Value> {
    let line = |(ticket, shown): (&str, &str)| {
        let (price, name) = form.get(&format!("{PRICE}{ticket}")).split_once('=').unwrap_or((shown, ""));
        json!({ "ticketId": ticket, "price": price, "priceName": (!name.is_empty()).then_some(name) })
    };
    lines_of(seats).into_iter().map(line).collect()
}

//! The price of each seat that a buyer has ticked on the map of an organised show.

use std::collections::BTreeMap;

use holdfast_language::t;
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use serde_json::{Value, json};

use super::groups::lines_of;
use super::kinds::{Kind, party_max, steps_note};
use crate::client::api::encoded;
use crate::ui::form::{Form, FormState};
use crate::ui::steps::{self, STEPS, Steps};
use crate::ui::views::{Show, Ticket};
use crate::ui::visit::Visit;

/// Starts the name of the field with the price of a seat, and is followed by its ticket.
pub const PRICE: &str = "price-";

/// A price that a seat can have.
#[derive(Clone)]
pub struct SeatPrice {
    /// The amount, `=`, and the name of the price, which is empty for the current one.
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

/// A seated category whose next seat has a named price.
pub struct SeatSteps {
    pub steps: Steps,
    /// The [amounts](steps::amounts) of its next seats.
    pub amounts: String,
    /// Empty unless a party can pass the limit of that price.
    pub note: String,
}

/// The choices of price on a seat map.
#[derive(Default)]
pub struct SeatPrices {
    /// The prices of each seated category that has more to choose than its current price.
    pub categories: Vec<(String, Vec<SeatPrice>)>,
    /// The ticked seats of those categories. The page's script adds the others.
    pub lines: Vec<ChosenLine>,
    pub steps: Vec<SeatSteps>,
}

impl SeatPrices {
    pub fn of(show: &Show) -> SeatPrices {
        let (mut categories, mut all_steps) = (Vec::new(), Vec::new());
        for category in show.categories().iter().filter(|category| category.seated) {
            let current = category.current_prices().next();
            if let Some(steps) = Steps::of(show, category) {
                let can_end = current.and_then(|it| it.left).is_some_and(|left| (left as usize) < party_max(show));
                let note =
                    if can_end { format!("{}: {}", category.name, steps_note(show, category)) } else { String::new() };
                all_steps.push(SeatSteps { steps, amounts: steps::amounts(show, category), note });
            }
            let current_name = current.and_then(|it| it.name.as_deref()).unwrap_or(t!("standard"));
            let kinds = Kind::of(show, category);
            let suggested = Kind::suggested(&kinds).map(|kind| &kind.field);
            let amount = |kind: &Kind| match kind.discounted.as_str() {
                "" => kind.price.clone(),
                price => t!("event-price-instead-of", price, before = kind.price.as_str()),
            };
            let price = |kind: &Kind| SeatPrice {
                value: format!("{}={}", kind.plain, kind.name),
                label: format!("{}, {}", if kind.name.is_empty() { current_name } else { &kind.name }, amount(kind)),
                minor: kind.minor,
                is_chosen: Some(&kind.field) == suggested,
            };
            if kinds.iter().any(|kind| kind.is_open() && !kind.name.is_empty()) {
                categories
                    .push((category.id.to_string(), kinds.iter().filter(|kind| kind.is_open()).map(price).collect()));
            }
        }
        SeatPrices { categories, lines: Vec::new(), steps: all_steps }
    }

    /// Adds a line for each ticked seat whose category has a choice. A price that was `sent` stays chosen.
    pub async fn list(&mut self, visit: &Visit, ticked: &[String], sent: &FormState) {
        if self.categories.is_empty() {
            return;
        }
        for ticket_id in ticked.iter().take(ORDER_TICKETS_MAX) {
            let Some(ticket) = read_ticket(visit, ticket_id).await else { continue };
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

/// Returns `None` for a ticket that cannot be read, which the order then reports.
async fn read_ticket(visit: &Visit, id: &str) -> Option<Ticket> {
    visit.api.get(format!("/api/tickets/{}", encoded(id))).uncounted().json().await.ok()
}

/// Returns the `tickets` of an order: each seat at its chosen price, or else at the current one that the page has shown.
/// The second value tells whether some have a later step.
pub async fn order_lines(visit: &Visit, form: &Form, seats: &str) -> (Vec<Value>, bool) {
    let has_steps = form.fields().iter().any(|(name, _)| name.starts_with(STEPS));
    let (mut lines, mut passes_limit) = (Vec::new(), false);
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for (ticket, shown) in lines_of(seats) {
        let (price, name) = form.get(&format!("{PRICE}{ticket}")).split_once('=').unwrap_or((shown, ""));
        let mut line = json!({ "ticketId": ticket, "price": price, "priceName": (!name.is_empty()).then_some(name) });
        let is_current = has_steps && name.is_empty() && lines.len() < ORDER_TICKETS_MAX;
        if is_current && let Some(category) = read_ticket(visit, ticket).await.and_then(|ticket| ticket.category_id) {
            let count = counts.entry(category.clone()).or_default();
            *count += 1;
            let mut steps = steps::shown(form, &category, *count);
            passes_limit |= steps.len() > 1;
            if let Some((step, _)) = steps.pop() {
                line = json!({ "ticketId": ticket, "price": step.price, "priceName": step.name });
            }
        }
        lines.push(line);
    }
    (lines, passes_limit)
}

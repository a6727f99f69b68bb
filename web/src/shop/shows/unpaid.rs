//! The buyer's unpaid orders that a new choice replaces. Their tickets of the same show are theirs to choose again. An
//! order with other tickets is released only if the buyer agrees.

use holdfast_language::t;

use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::views::{Line, Order, Show};
use crate::ui::visit::Visit;

/// The checkbox by which a buyer releases an order.
const RELEASES: &str = "releases";

fn replaceable(visit: &Visit) -> impl Iterator<Item = &Order> {
    visit.reminders.unpaid.iter().filter(|order| !order.from_waiting_list && !order.hold)
}

/// Returns whether an order has nothing but tickets that the show's own page offers.
fn is_from(order: &Order, show: &str) -> bool {
    let is_offered = |line: &Line| !line.resale && line.seat.show_id.is_some_and(|id| id.to_string() == show);
    order.season.is_none() && order.tickets.iter().all(is_offered)
}

/// Returns the tickets of a show that the visitor holds, and can choose again.
pub fn lines<'a>(visit: &'a Visit, show: &str) -> Vec<&'a Line> {
    replaceable(visit).filter(|order| is_from(order, show)).flat_map(|order| &order.tickets).collect()
}

/// Counts the visitor's own tickets as free.
pub fn free_own(visit: &Visit, show: &mut Show) {
    let lines = lines(visit, &show.id.to_string());
    for category in show.categories.iter_mut().flatten() {
        let own = lines.iter().filter(|line| line.category.category_id == Some(category.id)).count() as u32;
        let largest = category.largest_group;
        category.largest_group = if category.seated { largest.max(own) } else { largest + own };
        category.free += own;
        category.locked = category.locked.saturating_sub(own);
        if !category.is_add_on() {
            show.free += own;
            show.locked = show.locked.saturating_sub(own);
        }
    }
}

/// An order for another date, or from a resale.
pub struct Released {
    pub id: String,
    /// `Hamlet · 2 tickets · Fri 7 Feb 2031, 19:30`
    pub name: String,
}

/// Returns the other orders that an order for this show would cancel.
pub async fn released(visit: &Visit, show: &str) -> Result<Vec<Released>, PageError> {
    let mut found = Vec::new();
    let others: Vec<&Order> = replaceable(visit).filter(|order| !is_from(order, show)).collect();
    for order in others {
        let Some(other) = order.tickets.first().and_then(|line| line.seat.show_id) else { continue };

        let other = other.to_string();
        if other == show || is_same_production(visit, show, &other).await? {
            let starts = order.when().map(|when| when.local).unwrap_or_default();
            found.push(Released { id: order.id.to_string(), name: format!("{} · {starts}", order.title()) });
        }
    }
    Ok(found)
}

async fn is_same_production(visit: &Visit, one: &str, other: &str) -> Result<bool, PageError> {
    let production = visit.api.show(one).await?.production_id;
    Ok(production.is_some() && production == visit.api.show(other).await?.production_id)
}

/// Checks that the buyer has agreed to release each of those orders.
pub async fn check_released(visit: &Visit, show: &str, form: &Form) -> Result<(), PageError> {
    let agreed = form.form_state();
    match released(visit, show).await?.iter().all(|order| agreed.has(RELEASES, &order.id)) {
        true => Ok(()),
        false => Err(PageError::bad("holds_other_order", t!("event-pay-or-release-other"))),
    }
}

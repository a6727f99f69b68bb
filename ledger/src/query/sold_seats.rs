//! Queries about the sold seats of an organised show: those that are kept back, and the one that staff have typed.

use super::pages::{Cursor, List, Page, id_at_end, page, step_between};
use super::tickets::ticket_required;
use crate::entities::{Holding, Order, SectionNames, Ticket};
use crate::id::{OrderId, ShowId, TicketId, UserId};
use crate::identity::{digest, labels, normalised};
use crate::limits::LABEL_CHARS_MAX;
use crate::show_times::CURRENT_MS;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

/// Words that people put before a row or a seat.
const FILLERS: [&str; 6] = ["row", "seat", "reihe", "platz", "fila", "asiento"];
/// The most orders that one typed seat finds. Without its section, it may be in every one.
const ORDERS_MAX: usize = 20;
/// The longest label of a seat that the search of the whole shop finds.
const TYPED_SEAT_CHARS_MAX: usize = 4;

/// Returns the sold seats that are kept back, in the order of the plan.
pub fn kept_sold_seats<S: Read>(
    state: &State<S>,
    show: ShowId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(TicketId, Ticket)>, StoreError> {
    let list = List { table: Table::KeptSoldSeats, prefix: show.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = TicketId(id_at_end(list.table, key)?);
        Ok(Some((id, ticket_required(state, id)?)))
    })
}

/// Returns the section, the row and the seat of each reading of `C12`, `Stalls C 12` or `row C, seat 12`.
fn readings(typed: &str) -> Vec<[String; 3]> {
    if typed.len() > 4 * LABEL_CHARS_MAX {
        return Vec::new();
    }
    let typed = normalised(typed);
    let words: Vec<&str> = typed.split([' ', ',', '/']).filter(|it| !it.is_empty() && !FILLERS.contains(it)).collect();
    let Some((last, before)) = words.split_last() else { return Vec::new() };
    let Some(digits) = last.find(|character: char| character.is_ascii_digit()) else { return Vec::new() };
    let mut readings = Vec::new();
    if digits > 0 {
        readings.push([before.join(" "), last[..digits].trim_end_matches('-').into(), last[digits..].into()]);
    }
    if let Some((row, section)) = before.split_last() {
        readings.push([section.join(" "), row.to_string(), last.to_string()]);
        readings.push([before.join(" "), String::new(), last.to_string()]);
    }
    readings
}

/// A search, read as a seat.
pub(super) struct TypedSeat(Vec<[String; 3]>);

impl TypedSeat {
    /// A longer label than [`TYPED_SEAT_CHARS_MAX`] is taken for a part of an id or an address, which have indexes.
    pub fn new(typed: &str) -> TypedSeat {
        let is_short = |[_, _, seat]: &[String; 3]| seat.chars().count() <= TYPED_SEAT_CHARS_MAX;
        TypedSeat(readings(typed).into_iter().filter(is_short).collect())
    }

    pub fn may_be_seat(&self) -> bool {
        !self.0.is_empty()
    }

    /// Returns whether [`orders_at_seat`] finds an order by this ticket, which may also be a loose one.
    pub fn is_sold_to(&self, id: OrderId, ticket: &Ticket) -> bool {
        let [section, row, seat] = labels(&ticket.details);
        let fits = |[part, typed_row, typed_seat]: &[String; 3]| {
            normalised(seat) == normalised(typed_seat)
                && normalised(row) == normalised(typed_row)
                && normalised(section).contains(part.as_str())
        };
        matches!(ticket.holding, Holding::Sold { order } if order == id) && self.0.iter().any(fits)
    }
}

/// Returns the orders that have bought a seat as staff type it. Its section may be shortened or left out.
pub fn orders_at_seat<S: Read>(state: &State<S>, show: ShowId, typed: &str) -> Result<Vec<OrderId>, StoreError> {
    let readings = readings(typed);
    if readings.is_empty() {
        return Ok(Vec::new());
    }
    let SectionNames(sections) = state.row(Table::SectionNames, show.as_bytes())?.unwrap_or_default();
    let mut orders = Vec::new();
    for [part, row, seat] in &readings {
        for section in sections.iter().filter(|section| normalised(section).contains(part.as_str())) {
            for ticket in state.tickets_at_seat(show, &digest(&[section, row, seat]), 2)? {
                match ticket_required(state, ticket)?.holding {
                    Holding::Sold { order } if !orders.contains(&order) => orders.push(order),
                    _ => {}
                }
            }
        }
    }
    orders.truncate(ORDERS_MAX);
    Ok(orders)
}

/// Returns a step of [`orders_at_seat`] on an organiser's dates: the current ones by their start, and then the past ones,
/// the latest first. `limit` counts the dates. It is empty at once for a text that is no seat.
pub fn orders_at_seat_of_organiser<S: Read>(
    state: &State<S>,
    (organiser, typed): (UserId, &str),
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    if typed.contains('@') || readings(typed).is_empty() {
        return Ok(Page { rows: Vec::new(), next: None });
    }
    let (prefix, end) = (&organiser.as_bytes()[..], prefix_end(organiser.as_bytes()));
    let today = keys::show_of_seller(organiser, state.meta().now_ms.saturating_sub(CURRENT_MS), ShowId::default());
    let is_past = after.is_some_and(|after| *after.key() <= today[..]);
    let (order, bounds) = match is_past {
        true => (Direction::Descending, (prefix, Some(&today[..]))),
        false => (Direction::Ascending, (&today[..], end.as_deref())),
    };
    let list = List { table: Table::ShowsBySeller, prefix, order };
    let Page { rows, next } = step_between(state, &list, bounds, after, limit, |key| {
        let mut orders = Vec::new();
        for id in orders_at_seat(state, ShowId(id_at_end(list.table, key)?), typed)? {
            orders.extend(super::show_orders::order_of_show(state, organiser, id)?.map(|order| (id, order)));
        }
        Ok(Some(orders).filter(|orders| !orders.is_empty()))
    })?;
    Ok(Page { rows: rows.concat(), next: next.or_else(|| (!is_past).then(|| Cursor::at(&today))) })
}

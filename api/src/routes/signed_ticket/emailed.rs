//! The codes that the notifications service puts into emails. It fetches them when it renders one, so no event contains
//! a code.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_intake::display;
use holdfast_ledger::command::Service;
use holdfast_ledger::id::{OrderId, ShowId, TicketId, UserId};
use holdfast_ledger::limits::{GUEST_ORDERS_MAX, ORDER_TICKETS_MAX};
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::{self, HeldTicket};
use holdfast_ledger::show_times::CURRENT_MS;
use holdfast_ledger::storage::store::StoreError;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{Completion, code};
use crate::app::{App, Ledger};
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, PathText, QueryOf, ReadQuery};
use crate::model::seat::SeatView;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::{Amount, CurrencyCode, EntityId};

/// The number of a user's newest orders in which their other tickets are looked for.
const OTHER_ORDERS_MAX: usize = 50;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct TicketsQuery {
    /// At most 100 ids of tickets, separated by commas.
    pub ids: Option<String>,
    /// `true`: in place of `ids`, up to 100 tickets of the user's newest orders whose events are not over.
    pub upcoming: Option<bool>,
    /// `true`: up to 100 other tickets that the user holds for the same organised shows follow.
    pub others: Option<bool>,
}

fn upcoming_tickets(state: &Ledger, user: UserId) -> Result<Vec<TicketId>, StoreError> {
    let now_ms = state.meta().now_ms;
    let orders = query::tickets_held(state, user, now_ms, None, GUEST_ORDERS_MAX as usize)?.rows;
    let is_upcoming = |HeldTicket { ticket, .. }: &&HeldTicket| {
        ticket.details.starts_ms.is_none_or(|at_ms| now_ms < at_ms + CURRENT_MS) || Some(now_ms) < ticket.lasts_until_ms
    };
    let upcoming = orders.iter().flat_map(|order| &order.tickets).filter(is_upcoming);
    Ok(upcoming.map(|held| held.code.ticket).take(ORDER_TICKETS_MAX).collect())
}

/// What identifies a ticket's entry in a calendar.
#[derive(Clone, Serialize, ToSchema)]
#[schema(as = CalendarKey)]
pub struct CalendarKey {
    /// Stays the same when the show moves.
    pub id: String,
    /// Increases when the show moves.
    pub sequence: u64,
}

impl CalendarKey {
    /// For the tickets of an organised show, which never move to another show. It is the key of the show's own entry.
    pub fn of_show(show: &str, version: u64) -> CalendarKey {
        CalendarKey { id: display::calendar_id_of_show(show), sequence: version }
    }

    /// For a loose ticket, which has its own date.
    pub fn of_ticket(order: &str, ticket: &str, version: u64) -> CalendarKey {
        CalendarKey { id: display::calendar_id_of_ticket(order, ticket), sequence: version }
    }
}

/// A ticket with its valid code.
#[derive(Serialize, ToSchema)]
#[schema(as = EmailedTicket)]
#[serde(rename_all = "camelCase")]
struct PassView<'a> {
    #[schema(value_type = EntityId)]
    ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    title: &'a str,
    /// The price paid. Absent if the ticket was received.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Amount>)]
    price: Option<Price>,
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
    #[serde(flatten)]
    seat: SeatView<'a>,
    /// The ticket's own name, if its show asks for one.
    #[serde(skip_serializing_if = "Option::is_none")]
    holder_name: Option<&'a str>,
    /// The string that is verified at the door.
    code: String,
    calendar: &'a CalendarKey,
}

struct Pass {
    held: HeldTicket,
    completion: Completion,
    calendar: CalendarKey,
    /// `None` for a loose ticket.
    organised_show: Option<ShowId>,
}

/// Returns the user's further tickets for the organised shows of `passes`, oldest order first.
fn other_tickets(state: &Ledger, user: UserId, passes: &[Pass]) -> Result<Vec<TicketId>, StoreError> {
    let shows: BTreeSet<ShowId> = passes.iter().filter_map(|pass| pass.organised_show).collect();
    if shows.is_empty() {
        return Ok(Vec::new());
    }
    let orders = query::tickets_held(state, user, state.meta().now_ms, None, OTHER_ORDERS_MAX)?.rows;
    let held = orders.iter().rev().flat_map(|order| &order.tickets);
    let of_shows = held.filter(|held| held.ticket.show.is_some_and(|show| shows.contains(&show)));
    let others = of_shows.map(|held| held.code.ticket).filter(|id| passes.iter().all(|it| it.held.code.ticket != *id));
    Ok(others.take(ORDER_TICKETS_MAX).collect())
}

impl Pass {
    fn read_all(state: &Ledger, user: UserId, tickets: &[TicketId]) -> Result<Vec<Pass>, StoreError> {
        tickets.iter().filter_map(|id| Pass::read(state, user, *id).transpose()).collect()
    }

    /// Returns a ticket if the user holds it, and its code is neither void nor suspended by a resale.
    fn read(state: &Ledger, user: UserId, ticket: TicketId) -> Result<Option<Pass>, StoreError> {
        let held = query::held_ticket(state, user, ticket, state.meta().now_ms)?;
        let Some(held) = held.filter(|held| held.no_code().is_none()) else { return Ok(None) };
        let Some(order) = query::order(state, held.code.order)? else { return Ok(None) };
        let show = held.ticket.show.map(|id| query::show(state, id)).transpose()?.flatten();
        let organised = held.ticket.show.zip(show.filter(|show| show.organiser.is_some()));
        let calendar = match &organised {
            Some((id, show)) => CalendarKey::of_show(&id.to_string(), show.version),
            None => CalendarKey::of_ticket(&held.code.order.to_string(), &ticket.to_string(), held.ticket.version),
        };
        let completion = Completion::read(state, held.code.order, &order)?;
        Ok(Some(Pass { completion, held, calendar, organised_show: organised.map(|(id, _)| id) }))
    }

    fn view(&self, app: &App) -> PassView<'_> {
        let Pass { held, completion, calendar, .. } = self;
        PassView {
            ticket_id: held.code.ticket,
            order_id: held.code.order,
            title: &held.ticket.title,
            price: held.paid_minor.map(|minor| Price::new(minor, held.ticket.currency)),
            currency: held.ticket.currency,
            seat: SeatView::new(&held.ticket),
            holder_name: held.questions.name.as_deref(),
            code: code(app, held.code).unwrap_or_else(|| completion.token(app, held)),
            calendar,
        }
    }
}

/// `GET /api/services/users/:id/tickets?ids=`: returns those of the given tickets for which the user currently has a
/// valid code, with the codes.
#[utoipa::path(
    get, path = "/api/services/users/{id}/tickets", tag = "services", security(("service" = [])),
    params(TicketsQuery, ReadQuery),
    responses((status = 200, description = "The tickets, in the order of `ids`", body = Vec<PassView>))
)]
pub async fn emailed(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    QueryOf(TicketsQuery { ids, upcoming, others }): QueryOf<TicketsQuery>,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let user: UserId = path_id(&id, "id")?;
    let ids = ids.iter().flat_map(|ids| ids.split_terminator(','));
    let ids: Vec<TicketId> = ids.map(|id| path_id(id, "ids")).collect::<Result<_, _>>()?;
    if ids.len() > ORDER_TICKETS_MAX {
        return Err(ApiError::bad_field("ids", "invalid", "At most 100 tickets can be named"));
    }
    let read = |state: &Ledger| {
        let ids = if upcoming == Some(true) { upcoming_tickets(state, user)? } else { ids.clone() };
        let mut passes = Pass::read_all(state, user, &ids)?;
        if others == Some(true) {
            passes.extend(Pass::read_all(state, user, &other_tickets(state, user, &passes)?)?);
        }
        Ok(passes)
    };
    let seen = app.read(freshness, read).await?;
    Ok(json(StatusCode::OK, &seen.value.iter().map(|pass| pass.view(&app)).collect::<Vec<_>>(), seen.index))
}

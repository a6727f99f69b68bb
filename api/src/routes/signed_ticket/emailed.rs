//! The codes that the notifications service puts into emails. It fetches them when it renders one, so no event contains
//! a code.

use std::borrow::Cow;
use std::collections::BTreeSet;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_ledger::command::Service;
use holdfast_ledger::id::{ShowId, TicketId, UserId};
use holdfast_ledger::limits::{GUEST_ORDERS_MAX, ORDER_TICKETS_MAX};
use holdfast_ledger::query::{self, HeldTicket, HeldTickets, LastShow, OrderRows};
use holdfast_ledger::show_times::CURRENT_MS;
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::validity::Code;
use holdfast_model::passes::{CalendarKey, PassView};
use holdfast_model::seat::SeatView;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use super::code;
use crate::app::{App, Ledger};
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, PathText, QueryOf, ReadQuery};
use crate::routes::seasons::in_orders::card_view;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// The number of a user's newest orders in which their upcoming and other tickets are looked for.
const NEWEST_ORDERS_MAX: usize = GUEST_ORDERS_MAX as usize;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(super) struct TicketsQuery {
    /// At most 100 ids of tickets, separated by commas.
    ids: Option<String>,
    /// `true`: in place of `ids`, up to 100 tickets of the user's newest orders whose events are not over.
    upcoming: Option<bool>,
    /// `true`: up to 100 other tickets that the user holds for the same organised shows follow.
    others: Option<bool>,
}

fn upcoming_tickets(orders: &[HeldTickets], now_ms: u64) -> Vec<TicketId> {
    let is_upcoming = |HeldTicket { ticket, .. }: &&HeldTicket| {
        ticket.details.starts_ms.is_none_or(|at_ms| now_ms < at_ms + CURRENT_MS) || Some(now_ms) < ticket.lasts_until_ms
    };
    let upcoming = orders.iter().flat_map(|order| &order.tickets).filter(is_upcoming);
    upcoming.map(|held| held.code.ticket).take(ORDER_TICKETS_MAX).collect()
}

fn has_organised_ticket(state: &Ledger, tickets: &[TicketId]) -> Result<bool, StoreError> {
    for id in tickets {
        if query::ticket(state, *id)?.is_some_and(|ticket| ticket.allocation.is_some()) {
            return Ok(true);
        }
    }
    Ok(false)
}

pub struct Pass {
    held: HeldTicket,
    calendar: CalendarKey,
    /// `None` for a loose ticket.
    organised_show: Option<ShowId>,
}

/// Returns the further tickets in `orders` for the organised shows of `passes`, oldest order first.
fn other_tickets(orders: &[HeldTickets], passes: &[Pass]) -> Vec<TicketId> {
    let shows: BTreeSet<ShowId> = passes.iter().filter_map(|pass| pass.organised_show).collect();
    let held = orders.iter().rev().flat_map(|order| &order.tickets);
    let of_shows = held.filter(|held| held.ticket.show.is_some_and(|show| shows.contains(&show)));
    let others = of_shows.map(|held| held.code.ticket).filter(|id| passes.iter().all(|it| it.held.code.ticket != *id));
    others.take(ORDER_TICKETS_MAX).collect()
}

impl Pass {
    /// Returns what [`emailed`] returns for an order's payer and tickets, with `others`.
    pub fn of_order(state: &Ledger, rows: &OrderRows) -> Result<Vec<Pass>, StoreError> {
        let (user, now_ms) = (rows.order.user, state.meta().now_ms);
        let guest = query::user(state, user)?.and_then(|payer| payer.guest);
        let may_have_others = guest.is_none_or(|guest| guest.orders + guest.received > 1);
        let known = match may_have_others && rows.tickets.values().any(|ticket| ticket.allocation.is_some()) {
            true => query::tickets_held_by_payer(state, rows, now_ms, NEWEST_ORDERS_MAX)?.rows,
            false => vec![query::held_in(state, user, rows, now_ms)?],
        };
        let ids: Vec<_> = rows.order.lines.iter().map(|line| line.ticket).collect();
        Pass::with_others(state, rows.last_show(), user, &ids, &known)
    }

    /// Like [`Pass::read_all`]. The other tickets in `known` for the same organised shows follow.
    fn with_others(
        state: &Ledger,
        mut shows: LastShow,
        user: UserId,
        ids: &[TicketId],
        known: &[HeldTickets],
    ) -> Result<Vec<Pass>, StoreError> {
        let mut passes = Pass::read_all(state, &mut shows, user, ids, known)?;
        passes.extend(Pass::read_all(state, &mut shows, user, &other_tickets(known, &passes), known)?);
        Ok(passes)
    }

    /// Returns the tickets that the user holds, and whose codes are neither void nor suspended by a resale. Those in
    /// `known` are not read again.
    fn read_all(
        state: &Ledger,
        shows: &mut LastShow,
        user: UserId,
        ids: &[TicketId],
        known: &[HeldTickets],
    ) -> Result<Vec<Pass>, StoreError> {
        let mut passes = Vec::new();
        for id in ids {
            let mut tickets = known.iter().flat_map(|order| &order.tickets);
            let held = match tickets.find(|held| held.code.ticket == *id) {
                Some(held) => Some(held.clone()),
                None => query::held_ticket(state, user, *id, state.meta().now_ms)?,
            };
            passes.extend(held.map(|held| Pass::read(state, shows, held)).transpose()?);
        }
        passes.retain(|pass| pass.held.no_code().is_none());
        Ok(passes)
    }

    fn read(state: &Ledger, shows: &mut LastShow, held: HeldTicket) -> Result<Pass, StoreError> {
        let Code { ticket, order: order_id, .. } = held.code;
        let organised_show = held.ticket.show.filter(|_| held.ticket.allocation.is_some());
        let calendar = match organised_show {
            Some(id) => CalendarKey::of_show(&id.to_string(), shows.required(state, id)?.version),
            None => CalendarKey::of_ticket(&order_id.to_string(), &ticket.to_string(), held.ticket.version),
        };
        Ok(Pass { held, calendar, organised_show })
    }

    pub fn view(&self, app: &App) -> PassView<'_> {
        let Pass { held, calendar, .. } = self;
        PassView {
            ticket_id: held.code.ticket,
            order_id: held.code.order,
            title: Cow::from(&held.ticket.title),
            price: held.paid_minor.map(|minor| Price::new(minor, held.ticket.currency)),
            currency: held.ticket.currency,
            seat: SeatView::new(&held.ticket),
            holder_name: held.questions.name.as_deref().map(Cow::from),
            lacks_answers: held.questions.lacks_answers,
            code: code(app, held.code),
            calendar: calendar.clone(),
            card: card_view(held),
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
pub(super) async fn emailed(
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
        let now_ms = state.meta().now_ms;
        let newest = match upcoming == Some(true) || (others == Some(true) && has_organised_ticket(state, &ids)?) {
            true => query::tickets_held(state, user, now_ms, None, NEWEST_ORDERS_MAX)?.rows,
            false => Vec::new(),
        };
        let ids = if upcoming == Some(true) { upcoming_tickets(&newest, now_ms) } else { ids.clone() };
        match others == Some(true) {
            true => Pass::with_others(state, LastShow::default(), user, &ids, &newest),
            false => Pass::read_all(state, &mut LastShow::default(), user, &ids, &newest),
        }
    };
    let seen = app.read(freshness, read).await?;
    Ok(json(StatusCode::OK, &seen.value.iter().map(|pass| pass.view(&app)).collect::<Vec<_>>(), seen.index))
}

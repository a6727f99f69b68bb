//! The streams of one ticket and of one order.

use std::time::Duration;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::{Change, Order, Payment, Refund};
use holdfast_ledger::id::{Id, OrderId, TicketId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;

use super::availability::{__path_availability, availability};
use super::frame::Frame;
use super::waiting::{__path_waiting, waiting};
use super::{OrderReader, Reader, ResumeQuery, Trigger, Watched, respond, rows_of_ticket, spread_rest};
use crate::app::{App, Ledger};
use crate::extract::PathText;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::session::Caller;
use crate::routes::order_details::OrderDetails;
use crate::routes::orders::owned;
use crate::routes::orders::view::order_view;
use crate::routes::shows::visible_ticket;
use crate::routes::tickets::Views;
use crate::routes::tickets::view::held_until;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::shapes::Problem;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(availability), Need::Read, Load::Stream)
        .route(routes!(of_ticket), Need::Read, Load::Stream)
        .route(routes!(of_order), Need::Read, Load::Exempt)
        .original()
        .route(routes!(waiting), Need::Read, Load::Exempt)
}

/// `GET /api/tickets/:id/events`: streams the changes of a ticket, as server-sent events. The data of a `ticket` event
/// is the response to `GET /api/tickets/:id`. Its id is a log index, from which a broken stream resumes.
#[utoipa::path(
    get, path = "/api/tickets/{id}/events", tag = "tickets", params(ResumeQuery),
    responses(
        (status = 200, description = "An event stream", body = String, content_type = "text/event-stream"),
        (status = 503, description = "Too many streams, or the node is unavailable", body = Problem),
    )
)]
async fn of_ticket(State(app): State<App>, PathText(id): PathText, reader: Reader) -> Result<Response, ApiError> {
    let id: TicketId = path_id(&id, "id")?;
    let caller = reader.caller;
    let find = |state: &Ledger| {
        let Some(ticket) = visible_ticket(state, id, caller.as_ref())? else { return Ok(None) };
        Ok(Some(query::change(state, id.0, ticket.version)?.map(|change| (ticket.version, change.index))))
    };
    let seen = reader.read(&app, find).await?;
    let last = seen.value.ok_or_else(|| ApiError::not_found("ticket_not_found").log_index(seen.index))?;
    let known = known_version(last, reader.resumes_within(seen.index));
    Ok(respond(app, reader, TicketWatched { id, caller, known, sent: None, rows: vec![id.0] }))
}

/// `GET /api/orders/:orderId/events`: streams the changes of one of the caller's orders, as server-sent events. The
/// data of an `order` event is the response to `GET /api/orders/:orderId`. An event with an unchanged version means
/// that the order's last payment has changed: it needs a 3-D Secure challenge, or a refund is in progress.
#[utoipa::path(
    get, path = "/api/orders/{id}/events", tag = "orders", security(("session" = [])), params(ResumeQuery),
    responses(
        (status = 200, description = "An event stream", body = String, content_type = "text/event-stream"),
        (status = 503, description = "Too many streams, or the node is unavailable", body = Problem),
    )
)]
async fn of_order(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    OrderReader(reader): OrderReader,
) -> Result<Response, ApiError> {
    let id: OrderId = path_id(&id, "orderId")?;
    let find = |state: &Ledger| {
        let order = query::order(state, id)?;
        let changed_at = match &order {
            Some(order) => changed_at(state, id, order)?,
            None => None,
        };
        Ok((order, changed_at))
    };
    let seen = reader.read(&app, find).await?;
    let (order, changed_at) = seen.value;
    let order = owned(order, &caller, seen.index)?;
    let known = known_version(changed_at.map(|index| (order.version, index)), reader.resumes_within(seen.index));
    Ok(respond(app, reader, OrderWatched { id, known, sent: None, rows: vec![id.0] }))
}

/// Returns the log index of the last change of an order and of its last payment; `None` if it is no longer retained.
fn changed_at(state: &Ledger, id: OrderId, order: &Order) -> Result<Option<u64>, StoreError> {
    let index = |id: Id, version, in_row: &[Change]| match in_row.last() {
        Some(change) => Ok(Some(change.index)),
        None => query::change(state, id, version).map(|change| change.map(|change| change.index)),
    };
    let Some(of_order) = index(id.0, order.version, &order.last_changes)? else { return Ok(None) };
    let (Some(payment_id), Some(payment)) = (order.payments.last(), last_payment(state, order)?) else {
        return Ok(Some(of_order));
    };
    Ok(index(payment_id.0, payment.version, &payment.last_changes)?.map(|of_payment| of_payment.max(of_order)))
}

fn last_payment(state: &Ledger, order: &Order) -> Result<Option<Payment>, StoreError> {
    match order.payments.last() {
        Some(id) => query::payment(state, *id),
        None => Ok(None),
    }
}

/// Returns the version that the client already has: the current one if it has not changed since `resumes_at`, else
/// `None`.
fn known_version(last: Option<(u64, u64)>, resumes_at: Option<u64>) -> Option<u64> {
    let (version, changed_at) = last?;
    resumes_at.is_some_and(|index| changed_at <= index).then_some(version)
}

struct TicketWatched {
    id: TicketId,
    caller: Option<Caller>,
    /// The version that the reader has seen before the stream began.
    known: Option<u64>,
    sent: Option<TicketSent>,
    rows: Vec<Id>,
}

/// The values of a ticket that were sent last: its version, and those that change without a new one.
#[derive(Clone, Copy, PartialEq, Eq)]
struct TicketSent {
    version: u64,
    waiting: u32,
    held_until_ms: Option<u64>,
}

impl Watched for TicketWatched {
    fn trigger(&self) -> Trigger {
        Trigger::Rows(self.rows.clone())
    }

    fn rest(&self, app: &App) -> Duration {
        spread_rest(app)
    }

    fn poll(&mut self, app: &App, state: &Ledger) -> Result<Vec<Frame>, StoreError> {
        let Some(ticket) = visible_ticket(state, self.id, self.caller.as_ref())? else { return Ok(Vec::new()) };
        self.rows = rows_of_ticket(self.id, &ticket).collect();
        let held_until_ms = query::held_until_ms(state, &ticket)?;
        let now = TicketSent { version: ticket.version, waiting: ticket.waiting, held_until_ms };
        let before = self.sent.replace(now);
        if before == Some(now) || self.known.take() == Some(ticket.version) {
            return Ok(Vec::new());
        }
        let time = app.time_of(state);
        let view = held_until(Views::new(state.meta().version, time.now_ms).of(self.id, &ticket), held_until_ms, time);
        Ok(vec![Frame::new("ticket", Some(state.meta().index), &view)])
    }
}

struct OrderWatched {
    id: OrderId,
    /// The version that the reader has seen before the stream began.
    known: Option<u64>,
    sent: Option<OrderSent>,
    rows: Vec<Id>,
}

/// The values of an order that were sent last: its version, and what its last payment changes without a new one.
#[derive(PartialEq, Eq)]
struct OrderSent {
    version: u64,
    /// The URL of the 3-D Secure challenge.
    action_url: Option<String>,
    refund: Option<Refund>,
}

impl Watched for OrderWatched {
    fn trigger(&self) -> Trigger {
        Trigger::Rows(self.rows.clone())
    }

    fn poll(&mut self, app: &App, state: &Ledger) -> Result<Vec<Frame>, StoreError> {
        let Some(order) = query::order(state, self.id)? else { return Ok(Vec::new()) };
        let rows = [self.id.0, order.user.0].into_iter().chain(order.payments.last().map(|payment| payment.0));
        self.rows = rows.collect();
        let (action_url, refund) =
            last_payment(state, &order)?.map_or((None, None), |payment| (payment.action_url, payment.refund));
        let now = Some(OrderSent { version: order.version, action_url, refund });
        if self.sent == now || self.known.take() == Some(order.version) {
            self.sent = now;
            return Ok(Vec::new());
        }
        self.sent = now;
        let time = app.time_of(state);
        let details = OrderDetails::read(state, &[(self.id, &order)])?;
        let view = order_view(self.id, &order, time, state.meta().policy.lock_extensions_max, &details);
        Ok(vec![Frame::new("order", Some(state.meta().index), &view)])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn streams_do_not_repeat_a_change() {
        assert_eq!(known_version(Some((3, 100)), Some(100)), Some(3));
        assert_eq!(known_version(Some((3, 100)), Some(99)), None);
        assert_eq!(known_version(Some((3, 100)), None), None);
        assert_eq!(known_version(None, Some(500)), None, "a change that is no longer kept is told again");
    }
}

//! The tickets that a user holds, with their codes. The payer of a transferred ticket gets none. Staff get
//! those of the orders that they issue, to print them.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::order_number::order_number;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{Change, Holding, OrderStatus};
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::query::{self, Cursor, HeldTicket, HeldTickets, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::validity::{Code, Void};
use holdfast_model::held::{HeldState, HeldView, ResaleView};
use holdfast_model::line_category::LineCategory;
use holdfast_model::seat::SeatView;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use super::{Completion, code, is_paid};
use crate::app::{App, Ledger};
use crate::extract::holder::Holder;
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PageQuery, PathText, QueryOf, ReadQuery};
use crate::routes::line_category::read_line_category;
use crate::routes::orders::owned;
use crate::routes::seasons::in_orders::card_view;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::Problem;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(super) struct SignaturesQuery {
    /// `false`: leaves out `token` and `code`, whose signatures cost more than the rest of the response.
    signed: Option<bool>,
}

impl SignaturesQuery {
    fn is_signed(&self) -> bool {
        self.signed != Some(false)
    }
}

fn held_view<'a>(
    app: &App,
    held: &'a HeldTicket,
    category: LineCategory,
    completion: Completion,
    is_signed: bool,
) -> HeldView<'a> {
    let (Code { ticket, order, issue }, currency) = (held.code, held.ticket.currency);
    let has_code = held.no_code().is_none();
    let address = |kind| has_code.then(|| format!("/api/orders/{order}/tickets/{ticket}.{kind}"));
    HeldView {
        ticket_id: ticket,
        order_id: order,
        order_number: order_number(&order.to_string()),
        title: Cow::from(&held.ticket.title),
        price: held.paid_minor.map(|minor| Price::new(minor, currency)),
        currency,
        seat: SeatView::new(&held.ticket),
        category,
        holder_name: held.questions.name.as_deref().map(Cow::from),
        answered: held.questions.is_asked.then_some(!held.questions.lacks_answers),
        state: match held {
            HeldTicket { admission: Some(_), .. } => HeldState::Admitted,
            HeldTicket { resale: Some(_), .. } => HeldState::Listed,
            HeldTicket { transfer: Some(_), .. } => HeldState::Offered,
            _ => HeldState::Valid,
        },
        received: held.paid_minor.is_none(),
        issue,
        admitted_at: held.admission.as_ref().map(|admission| rfc3339(admission.admitted_ms)),
        token: (has_code && is_signed).then(|| completion.token(app, held)),
        code: (has_code && is_signed).then(|| code(app, held.code)),
        qr: address("svg"),
        file: address("jws"),
        card: card_view(held),
        transfer_id: held.transfer,
        resale: held.resale.as_ref().map(|(resale, listing)| ResaleView {
            listing_id: resale.listing,
            price: Price::new(resale.price_minor, currency),
            locked: listing.holding != Holding::Free,
            ending: resale.ending.is_some(),
            expires_at: rfc3339(resale.ends_ms),
        }),
        cannot_send: held.cannot_send.map(|obstacle| obstacle.code().into()),
        cannot_resell: held.resale_terms.err().map(|obstacle| obstacle.code().into()),
        resale_price_max: held.resale_terms.ok().map(|terms| Price::new(terms.price_max_minor, currency)),
    }
}

/// The caller's tickets of one order.
pub struct HeldOrder {
    pub held: HeldTickets,
    pub(super) completion: Completion,
    /// One for each ticket.
    categories: Vec<LineCategory>,
}

impl HeldOrder {
    pub fn read(state: &Ledger, held: HeldTickets) -> Result<HeldOrder, StoreError> {
        let history = query::order_history(state, held.order, &held.row)?;
        HeldOrder::with_history(state, held, &history)
    }

    /// Like [`HeldOrder::read`], for a caller who has the order's history.
    pub fn with_history(state: &Ledger, held: HeldTickets, history: &[(u64, Change)]) -> Result<HeldOrder, StoreError> {
        let category = |it: &HeldTicket| read_line_category(state, &held.row, it.code.ticket, &it.ticket);
        let categories = held.tickets.iter().map(category).collect::<Result<_, _>>()?;
        Ok(HeldOrder { completion: Completion::of(&held.row, history), categories, held })
    }

    /// Returns the tickets of an order that `holder` holds, and the log index that was read. The caller has checked who
    /// asks.
    pub async fn of_holder(app: &App, holder: UserId, id: OrderId) -> Result<(HeldOrder, u64), ApiError> {
        let find = |state: &Ledger| {
            let held = query::held_of_order(state, holder, id, state.meta().now_ms)?;
            held.map(|held| HeldOrder::read(state, held)).transpose()
        };
        let seen = app.read(Consistency::Stale, find).await?;
        Ok((seen.value.ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?, seen.index))
    }

    pub fn views<'a>(&'a self, app: &'a App, is_signed: bool) -> impl Iterator<Item = HeldView<'a>> {
        let tickets = self.held.tickets.iter().zip(&self.categories);
        tickets.map(move |(held, category)| held_view(app, held, category.clone(), self.completion, is_signed))
    }
}

/// Returns the tickets of an order that the caller holds, and the log index that was read. If they hold none, they must
/// be the order's payer, and it must not be fully refunded.
pub(super) async fn held_of_order(
    app: &App,
    caller: &Caller,
    id: OrderId,
    freshness: Consistency,
) -> Result<(HeldOrder, u64), ApiError> {
    let find = |state: &Ledger| {
        let Some(held) = query::held_of_order(state, caller.signed_in.user, id, state.meta().now_ms)? else {
            return Ok(None);
        };
        let mut is_refunded = held.tickets.is_empty();
        for line in held.row.lines.iter().filter(|_| held.tickets.is_empty()) {
            let code = Code { ticket: line.ticket, order: id, issue: 0 };
            is_refunded &= query::validity(state, code)? == Err(Void::Refunded);
        }
        Ok(Some((HeldOrder::read(state, held)?, is_refunded)))
    };
    let seen = app.read(freshness, find).await?;
    if seen.value.as_ref().is_none_or(|(order, _)| order.held.tickets.is_empty()) {
        owned(seen.value.as_ref().map(|(order, _)| order.held.row.clone()), caller, seen.index)?;
    }
    let (order, is_refunded) = seen.value.expect("an unknown order is not owned");
    let conflict = |code, message| ApiError::conflict(code, message).member("orderId", &id).log_index(seen.index);
    if !is_paid(&order.held.row) {
        return Err(conflict("order_not_complete", "The order is not complete; its tickets come when it is"));
    }
    if is_refunded || order.held.row.status == OrderStatus::Refunded {
        return Err(conflict("order_refunded", "The order was refunded; its tickets are void"));
    }
    Ok((order, seen.index))
}

/// `GET /api/orders/:orderId/tickets`: returns the signed tickets of a complete order that the caller holds. Its payer
/// does not get those that they have transferred or resold.
#[utoipa::path(
    get, path = "/api/orders/{id}/tickets", tag = "orders", security(("session" = [])),
    params(SignaturesQuery, ReadQuery),
    responses(
        (status = 200, description = "A signed ticket for each ticket that the caller holds", body = Vec<HeldView>),
        (status = 409, description = "The order is not complete, or was refunded", body = Problem),
    )
)]
pub(super) async fn of_order(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    QueryOf(query): QueryOf<SignaturesQuery>,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let (order, index) = held_of_order(&app, &caller, path_id(&id, "orderId")?, freshness).await?;
    Ok(json(StatusCode::OK, &order.views(&app, query.is_signed()).collect::<Vec<_>>(), index))
}

/// `GET /api/users/me/tickets`: returns the signed tickets that the caller has bought or received and still holds, the
/// newest order first. `limit` counts orders. Refunded tickets and those of cancelled shows are left out.
#[utoipa::path(
    get, path = "/api/users/me/tickets", tag = "orders", security(("session" = [])),
    params(SignaturesQuery, PageQuery),
    responses((status = 200, description = "The tickets of a page of orders", body = Vec<HeldView>))
)]
pub(super) async fn held(
    State(app): State<App>,
    caller: Caller,
    QueryOf(query): QueryOf<SignaturesQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let list = |user, after: Option<&Cursor>| query::tickets_held(state, user, state.meta().now_ms, after, limit);
        let one = |user, order| -> Result<_, StoreError> {
            Ok(query::held_of_order(state, user, order, state.meta().now_ms)?.filter(|held| !held.tickets.is_empty()))
        };
        let Page { rows, next } =
            query::of_session(state, caller.signed_in, (after, limit), |held: &HeldTickets| held.order, list, one)?;
        Ok(Page { rows: rows.into_iter().map(|held| HeldOrder::read(state, held)).collect::<Result<_, _>>()?, next })
    };
    let seen = listing.read(&app, find).await?;
    let rows = seen.value.rows.iter().flat_map(|order| order.views(&app, query.is_signed())).collect();
    Ok(listing.respond_with_page(&Page { rows, next: seen.value.next.clone() }, seen.index, |view| view))
}

/// `GET /api/users/me/tickets/:id`: returns one ticket that the caller holds. Returns 404 for any other.
#[utoipa::path(
    get, path = "/api/users/me/tickets/{id}", tag = "orders", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The ticket", body = HeldView))
)]
pub(super) async fn held_ticket(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: TicketId = path_id(&id, "id")?;
    let find = |state: &Ledger| {
        let Some(held) = query::held_ticket(state, caller.signed_in.user, id, state.meta().now_ms)? else {
            return Ok(None);
        };
        let Some(order) = query::order(state, held.code.order)? else { return Ok(None) };
        let category = read_line_category(state, &order, id, &held.ticket)?;
        Ok(Some((Completion::read(state, held.code.order, &order)?, category, held)))
    };
    let seen = app.read(freshness, find).await?;
    let (completion, category, held) =
        seen.value.ok_or_else(|| ApiError::not_found("ticket_not_found").log_index(seen.index))?;
    Ok(json(StatusCode::OK, &held_view(&app, &held, category, completion, true), seen.index))
}

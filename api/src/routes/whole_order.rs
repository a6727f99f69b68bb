//! An order with all its parts in one read, so that they cannot contradict each other.

use std::sync::Arc;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::card_amounts;
use holdfast_ledger::entities::{CancelReason, Order, OrderStatus, Payment, PaymentMethod, PaymentStatus, TaxRate};
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_ledger::query::{self, OrderRows};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::bank_transfers::{BankOfferView, PaymentRequestView};
use holdfast_model::bookings::ReceiptView;
use holdfast_model::questions::AnswerView;
use holdfast_model::seasons::RenewalView;
use holdfast_model::tickets::ChangeView;
use holdfast_model::whole_order::{OrderEmail, WholeOrder};
use http::StatusCode;

use super::bank_view::read_payment_request;
use super::order_details::OrderDetails;
use super::order_email::read_order_email;
use super::orders::owned;
use super::orders::view::order_view;
use super::payments::{payers_payment_view, payment_view};
use super::seasons::in_orders::read_renewals;
use super::shows::Detailed;
use super::signed_ticket::HeldOrder;
use super::{answers, history, payments, receipts};
use crate::app::{App, Ledger};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PathText, ReadQuery};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// The orders of a buyer among which an open payment is sought.
const RECENT_ORDERS: usize = 8;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default().route(routes!(whole_order), Need::Read, Load::Exempt)
}

/// `GET /api/orders/:id/whole`: returns one of the caller's orders with its show, payment, tickets, history, receipts,
/// address, questions and ways to pay.
#[utoipa::path(
    get, path = "/api/orders/{id}/whole", tag = "orders", security(("session" = [])),
    params(ReadQuery),
    responses((status = 200, description = "The order and its parts", body = WholeOrder))
)]
async fn whole_order(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "orderId")?;
    let find = |state: &Ledger| {
        query::order(state, id)?.map(|order| Ok((Parts::read(&app, state, &caller, id, &order)?, order))).transpose()
    };
    let seen = app.read(freshness, find).await?;
    let (parts, order) = seen.value.unzip();
    let (order, parts) = (owned(order, &caller, seen.index)?, parts.expect("an owned order has been read"));
    let whole = WholeOrder {
        order: order_view(id, &order, seen.time, seen.extensions_max, &parts.details),
        show: parts.show.as_ref().map(|show| show.view(None)),
        payment: parts.payment.as_ref().map(|(id, it)| payers_payment_view(*id, it, &order, parts.attempts_left)),
        late_payments: parts.late_payments.iter().map(|(id, it)| payment_view(*id, it, &order)).collect(),
        awaits_lost_payment: parts.awaits_lost_payment,
        tickets: parts.held.iter().flat_map(|held| held.views(&app, false)).collect(),
        history: parts.history,
        receipts: parts.receipts,
        email: parts.email,
        payment_methods: parts.methods.iter().map(|method| method.name().into()).collect(),
        bank_offer: parts.bank_offer,
        payment_request: parts.payment_request,
        card_amount: card_amounts::to_stripe(order.currency, order.total_minor()).unwrap_or(order.total_minor()),
        answers: parts.answers,
        renewals: parts.renewals,
        pending_order_id: parts.pending_order,
        includes_tax: order.terms.iter().any(|terms| terms.tax_rate != TaxRate::ZERO),
    };
    Ok(json(StatusCode::OK, &whole, seen.index))
}

struct Parts {
    details: OrderDetails,
    show: Option<Detailed>,
    payment: Option<(PaymentId, Payment)>,
    late_payments: Vec<(PaymentId, Payment)>,
    awaits_lost_payment: bool,
    attempts_left: u32,
    held: Option<HeldOrder>,
    history: Vec<ChangeView>,
    receipts: Vec<ReceiptView>,
    email: OrderEmail,
    methods: Vec<PaymentMethod>,
    bank_offer: Option<BankOfferView>,
    payment_request: Option<PaymentRequestView>,
    answers: Vec<AnswerView>,
    pending_order: Option<OrderId>,
    renewals: Vec<RenewalView>,
}

impl Parts {
    fn read(app: &App, state: &Ledger, caller: &Caller, id: OrderId, order: &Order) -> Result<Parts, StoreError> {
        let rows = OrderRows::read(state, id, order)?;
        let history = query::order_history(state, id, order)?;
        let held = match order.status {
            OrderStatus::Complete => Some(query::held_in(state, caller.signed_in.user, &rows, state.meta().now_ms)?),
            _ => None,
        };
        let show = match order.season().map(|season| season.dates[0]).or_else(|| rows.only_show()) {
            Some(id) => Detailed::of(app, state, (id, Arc::unwrap_or_clone(rows.show(state, id)?)), Some(caller))?,
            None => None,
        };
        Ok(Parts {
            bank_offer: show
                .as_ref()
                .filter(|_| order.season().is_none())
                .map_or(Ok(None), |show| show.bank_offer(state, order))?,
            payment_request: read_payment_request(state, id, order)?,
            show,
            pending_order: pending_order(state, order)?.filter(|_| !caller.is_by_link()),
            payment: order.payments.last().copied().zip(rows.last_payment.clone()),
            late_payments: late_payments(state, &rows)?,
            awaits_lost_payment: !order.is_sold() && has_charge_in_transit(state, id)?,
            attempts_left: payments::attempts_left(order, &state.meta().policy),
            held: held.map(|held| HeldOrder::with_history(state, held, &history)).transpose()?,
            history: history.iter().map(history::view).collect(),
            receipts: receipts::all(state, &rows)?,
            email: read_order_email(state, caller, id)?,
            renewals: read_renewals(state, (id, order), app.time_of(state).now_ms)?,
            methods: query::methods_of_order(state, order)?,
            answers: answers::views(state, &rows, Some(order.user), app.time_of(state).now_ms)?,
            details: OrderDetails::of_rows(state, rows)?,
        })
    }
}

fn late_payments(state: &Ledger, rows: &OrderRows) -> Result<Vec<(PaymentId, Payment)>, StoreError> {
    let mut late = Vec::new();
    for id in rows.order.all_payments() {
        late.extend(rows.payment(state, id)?.filter(|it| it.tagged.late_money.is_some()).map(|it| (id, it)));
    }
    Ok(late)
}

/// Returns whether a bank is processing a payment for the order that a restore has lost.
fn has_charge_in_transit(state: &Ledger, order: OrderId) -> Result<bool, StoreError> {
    let is_restored = order.0.lineage() < state.meta().lineage;
    Ok(is_restored && query::watched_lost_charges(state)?.iter().any(|it| it.order == order && it.is_in_transit()))
}

/// Returns an expired order that late money may still complete, if its buyer is about to pay for `order`.
fn pending_order(state: &Ledger, order: &Order) -> Result<Option<OrderId>, StoreError> {
    // Few buyers have let a lock expire since their last purchase, and their own row tells.
    if order.status != OrderStatus::Created || query::user(state, order.user)?.is_none_or(|it| it.expiries_in_row == 0)
    {
        return Ok(None);
    }
    for (id, other) in query::orders_of_user(state, order.user, None, RECENT_ORDERS)?.rows {
        if other.status != OrderStatus::Cancelled(CancelReason::Expired) {
            continue;
        }
        let last = other.payments.last().map_or(Ok(None), |last| query::payment(state, *last))?;
        if last.is_some_and(|it| it.status == PaymentStatus::Requested) || has_charge_in_transit(state, id)? {
            return Ok(Some(id));
        }
    }
    Ok(None)
}

//! Verification of a signed ticket at the door. It needs no authentication and changes nothing.
//!
//! It accepts the ticket as a JWS and as a [code](crate::app::ticket_code), either bare or inside the URL of a QR code.
//! So QR codes that were printed before codes existed stay valid.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::{NodeKey, Order};
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::validity::{Code, Void};
use holdfast_model::seat::SeatView;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{Claims, Completion};
use crate::app::ticket_code::TicketCode;
use crate::app::token::Purpose;
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::{QueryOf, session};
use crate::routes::admission;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, request};
use crate::wire::headers::json;
use crate::wire::shapes::EntityId;

/// Why a signed ticket is rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = TicketRejection)]
#[serde(rename_all = "snake_case")]
pub enum Rejection {
    /// The string is not a signed ticket.
    Malformed,
    /// No node of this cluster has signed it.
    Forged,
    /// No order of this ledger belongs to it.
    UnknownOrder,
    /// Its order is not paid, or staff have ended it because its money never arrived.
    NotComplete,
    Refunded,
    /// The holder was already admitted.
    Admitted,
    /// Its show is cancelled.
    Cancelled,
    /// A newer code has replaced it.
    Transferred,
    /// It is listed for resale.
    Listed,
    Resold,
    /// The buyer has got another ticket for it.
    Exchanged,
    /// At a door: it is for another show.
    OtherShow,
    /// At a door: another seller has sold it.
    OtherSeller,
    /// At a door: the gate does not admit its category, or it is an add-on and the gate names no category.
    OtherGate,
    /// At a door: its show is not today, or it is for other days of the show, and `anyDay` was not sent.
    OtherDay,
    /// At a door: its entry is more than ten minutes ahead or over, and `anyDay` was not sent.
    OtherTime,
    /// At a door: the scan is a retry of one that was undone.
    Undone,
    /// The ledger was restored, and does not have the key that it names. The holder gets a new code by opening the
    /// ticket again.
    UnknownKey,
    /// In an upload: the link is replaced, and the scan is from after that, or from more than a day before the doors
    /// open. The ticket stays unused.
    GateReplaced,
}

impl From<Void> for Rejection {
    fn from(void: Void) -> Rejection {
        match void {
            Void::NotFound => Rejection::UnknownOrder,
            Void::NotSold(_) => Rejection::NotComplete,
            Void::Refunded => Rejection::Refunded,
            Void::ShowCancelled => Rejection::Cancelled,
            Void::Transferred => Rejection::Transferred,
            Void::Listed => Rejection::Listed,
            Void::Exchanged => Rejection::Exchanged,
            Void::Resold => Rejection::Resold,
        }
    }
}

impl Rejection {
    /// Tells a ticket whose money never arrived from a refunded one. The ledger ends both with a refund.
    pub fn for_ticket(self, state: &Ledger, ticket: TicketId, id: OrderId) -> Result<Rejection, StoreError> {
        let order = if self == Rejection::Refunded { query::order(state, id)? } else { None };
        let Some(order) = order else { return Ok(self) };
        let refunds = query::refunds_of_order(state, id, &order)?;
        let is_unpaid = refunds.iter().any(|(_, it)| it.tagged.unpaid.is_some() && it.amount_of(ticket).is_some());
        Ok(if is_unpaid { Rejection::NotComplete } else { self })
    }

    /// Returns what the refusal of an admission says about the ticket; `None` if it is about the scanner.
    pub fn of(refusal: &Refusal) -> Option<Rejection> {
        Some(match refusal.code() {
            "already_admitted" => Rejection::Admitted,
            "other_show" => Rejection::OtherShow,
            "other_gate" => Rejection::OtherGate,
            "not_owner" => Rejection::OtherSeller,
            "scan_undone" => Rejection::Undone,
            "ticket_not_found" | "order_not_found" => Rejection::UnknownOrder,
            "order_expired" | "order_cancelled" | "payment_in_progress" => Rejection::NotComplete,
            "order_refunded" => Rejection::Refunded,
            "show_cancelled" => Rejection::Cancelled,
            "ticket_transferred" => Rejection::Transferred,
            "ticket_listed" => Rejection::Listed,
            "ticket_exchanged" => Rejection::Exchanged,
            "ticket_resold" => Rejection::Resold,
            _ => return None,
        })
    }
}

/// The result of verifying a ticket.
#[serde_with::skip_serializing_none]
#[derive(Serialize, ToSchema)]
#[schema(as = TicketCheck)]
#[serde(rename_all = "camelCase")]
struct VerificationView<'a> {
    valid: bool,
    /// The reason why it is not valid.
    reason: Option<Rejection>,
    #[schema(value_type = Option<EntityId>)]
    order_id: Option<OrderId>,
    #[schema(value_type = Option<EntityId>)]
    ticket_id: Option<TicketId>,
    /// The code's issue, which increases with each transfer. An admission must include it.
    issue: Option<u32>,
    title: Option<&'a str>,
    #[serde(flatten)]
    seat: SeatView<'a>,
    /// The log index of the entry that completed the order.
    completed_at_index: Option<u64>,
    /// When the holder was admitted, if they were.
    admitted_at: Option<Rfc3339>,
    /// The gate that admitted the holder, if it has a name.
    gate: Option<&'a str>,
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct VerifyQuery {
    /// The signed ticket, its short form, or the text of its QR code.
    token: Option<String>,
}

request! {
    /// A signed ticket to check.
    struct VerifyBody<'a> {
        /// The signed ticket, its short form, or the text of its QR code.
        token: Required<String>,
    }
}

/// The error for a request without a ticket. It must not look like the response for an invalid ticket.
const NO_TOKEN: &str = "Send the signed ticket as token";

/// `GET /api/tickets/verify`: verifies a signed ticket. It is valid if a node of this cluster has signed it, its order
/// is complete, and nobody was admitted with it yet. After a refund or a lost dispute it is not valid. The check does
/// not use the ticket up.
#[utoipa::path(
    get, path = "/api/tickets/verify", tag = "tickets", params(VerifyQuery),
    responses((status = 200, description = "The result of the check", body = VerificationView))
)]
pub async fn verify(State(app): State<App>, QueryOf(query): QueryOf<VerifyQuery>) -> Result<Response, ApiError> {
    let token = query.token.ok_or_else(|| ApiError::bad_field("token", "invalid", NO_TOKEN))?;
    check(&app, token.trim()).await
}

/// `POST /api/tickets/verify`: verifies a signed ticket that is sent in the body. This keeps the ticket out of access
/// logs.
#[utoipa::path(
    post, path = "/api/tickets/verify", tag = "tickets", request_body = VerifyBody,
    responses((status = 200, description = "The result of the check", body = VerificationView))
)]
pub async fn verify_sent(State(app): State<App>, body: JsonBody) -> Result<Response, ApiError> {
    let token = {
        let body: VerifyBody = body.parse()?;
        let mut errors = FieldErrors::default();
        let token = errors.require(fields::text(body.token), "token", NO_TOKEN);
        errors.settle(token.map(|token| token.trim().to_string()))?
    };
    check(&app, &token).await
}

/// Returns the signed ticket in a scanned string. A QR code holds a URL with the ticket in `token`.
fn scanned(text: &str) -> &str {
    let token = text.rsplit_once("token=").map_or(text, |(_, token)| token);
    token.split(['&', '#']).next().unwrap_or_default().trim()
}

/// The ticket that a valid signature identifies.
struct Signed {
    order: OrderId,
    ticket: TicketId,
    issue: u32,
    /// The buyer and the log index of the completion. A code does not contain them.
    rest: Option<(UserId, u64)>,
}

impl From<Claims> for Signed {
    fn from(claims: Claims) -> Signed {
        Signed {
            order: claims.order,
            ticket: claims.ticket,
            issue: claims.issue,
            rest: Some((claims.sub, claims.index)),
        }
    }
}

impl From<TicketCode> for Signed {
    fn from(code: TicketCode) -> Signed {
        Signed { order: code.order, ticket: code.ticket, issue: code.issue, rest: None }
    }
}

/// Returns the ticket that a token or a code names, or why it names none.
async fn signed(app: &App, token: &str) -> Result<Result<Signed, Rejection>, ApiError> {
    if let Some(code) = TicketCode::read(token) {
        if is_ours(app, &code).await? {
            return Ok(Ok(code.into()));
        }
        return unverified(app, |key_id| code.names(key_id)).await.map(Err);
    }
    let Some(named) = app.tokens.key_id(token) else { return Ok(Err(Rejection::Malformed)) };
    match session::read_token::<Claims>(app, Purpose::Ticket, token).await? {
        Some(claims) => Ok(Ok(claims.into())),
        None => unverified(app, |key_id| key_id == named).await.map(Err),
    }
}

/// Returns why no key has verified a ticket. A restore loses the keys that were made after its backup.
async fn unverified(app: &App, names: impl Fn(&str) -> bool + Send + Sync) -> Result<Rejection, ApiError> {
    let may_be_lost = |state: &Ledger| {
        Ok(state.meta().lineage > 0 && !query::node_keys(state)?.iter().any(|(key_id, _)| names(key_id)))
    };
    Ok(if app.read(Consistency::Stale, may_be_lost).await?.value { Rejection::UnknownKey } else { Rejection::Forged })
}

/// Returns what a scanned code claims, without checking its signature. Nobody may be admitted by that alone.
pub fn claimed_code(text: &str) -> Option<Code> {
    TicketCode::read(scanned(text)).map(|code| code.code())
}

/// Returns what a scanned string signs, or why it is not a ticket of this cluster. The code may be void by now.
pub async fn signed_code(app: &App, text: &str) -> Result<Result<Code, Rejection>, ApiError> {
    Ok(signed(app, scanned(text)).await?.map(|Signed { ticket, order, issue, .. }| Code { ticket, order, issue }))
}

/// Returns whether a node of this cluster has signed a code.
async fn is_ours(app: &App, code: &TicketCode) -> Result<bool, ApiError> {
    let named = |state: &Ledger| {
        let keys = query::node_keys(state)?.into_iter();
        Ok(keys.filter(|(key_id, _)| code.names(key_id)).map(|(_, key)| key).collect::<Vec<NodeKey>>())
    };
    let mut keys = app.read(Consistency::Stale, named).await?.value;
    if keys.is_empty() {
        // The key of a node that has just joined may not be replicated to this node yet.
        keys = app.read(Consistency::Linearizable, named).await?.value;
    }
    Ok(keys.iter().any(|key| code.is_signed_by(&key.public_key, &app.settings.issuer)))
}

async fn check(app: &App, text: &str) -> Result<Response, ApiError> {
    let signed = match signed(app, scanned(text)).await? {
        Ok(signed) => signed,
        Err(reason) => return Ok(not_good(app.node.status().applied_index, reason, None)),
    };
    let now_ms = app.now_ms();
    let find = |state: &Ledger| {
        let admission = query::admission_at(state, signed.ticket, now_ms)?;
        // A guest who joins an account is erased, and the account has their orders.
        let signed_for = signed.rest.map(|(buyer, _)| query::user(state, buyer)).transpose()?.flatten();
        let has_moved = signed_for.is_some_and(|buyer| buyer.erased);
        let is_buyers = |order: &Order| has_moved || signed.rest.is_none_or(|(buyer, _)| buyer == order.user);
        let code = Code { ticket: signed.ticket, order: signed.order, issue: signed.issue };
        let order = query::order(state, signed.order)?.filter(|order| code.issue > 0 || is_buyers(order));
        let completion = order.map(|order| Completion::read(state, signed.order, &order)).transpose()?;
        let void = query::validity(state, code)?.err().map(Rejection::from);
        let reason = void.map(|reason| reason.for_ticket(state, code.ticket, code.order)).transpose()?;
        Ok((completion.zip(query::ticket(state, signed.ticket)?), reason, admission))
    };
    let seen = app.read(Consistency::Linearizable, find).await?;
    let (found, reason, admission) = seen.value;
    // The order may be missing from a restored ledger.
    let Some((completion, ticket)) = &found else {
        return Ok(not_good(seen.index, Rejection::UnknownOrder, Some(&signed)));
    };
    if let Some(reason) = reason {
        return Ok(not_good(seen.index, reason, Some(&signed)));
    }
    // After a refund, the same ticket may belong to another order.
    let admission = admission.filter(|admission| admission.order == signed.order);
    let view = VerificationView {
        valid: admission.is_none(),
        reason: admission.is_some().then_some(Rejection::Admitted),
        order_id: Some(signed.order),
        ticket_id: Some(signed.ticket),
        issue: Some(signed.issue),
        title: Some(&ticket.title),
        seat: SeatView::new(ticket),
        completed_at_index: Some(signed.rest.map_or(completion.index, |(_, index)| index)),
        admitted_at: admission.as_ref().map(|admission| rfc3339(admission.admitted_ms)),
        gate: admission.as_ref().and_then(admission::gate),
    };
    Ok(json(StatusCode::OK, &view, seen.index))
}

fn not_good(index: u64, reason: Rejection, signed: Option<&Signed>) -> Response {
    let view = VerificationView {
        valid: false,
        reason: Some(reason),
        order_id: signed.map(|signed| signed.order),
        ticket_id: signed.map(|signed| signed.ticket),
        issue: signed.map(|signed| signed.issue),
        title: None,
        seat: SeatView::default(),
        completed_at_index: None,
        admitted_at: None,
        gate: None,
    };
    json(StatusCode::OK, &view, index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scanned_code_holds_the_ticket() {
        for text in ["a.b.c", "https://x.example/verify?token=a.b.c", " http://x/verify?x=1&token=a.b.c&y=2#z "] {
            assert_eq!(scanned(text), "a.b.c", "{text}");
        }
        assert_eq!(scanned("https://x.example/"), "https://x.example/");
    }
}

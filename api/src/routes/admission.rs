//! Admissions at the door. A ticket is valid once: a second admission is rejected with the time and the gate of the
//! first.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{Command, Scanner};
use holdfast_ledger::entities::{Admission, Ticket};
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::limits::GATE_CHARS_MAX;
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::validity::Code;
use holdfast_model::days::DaysView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::session::Caller;
use crate::extract::{PathText, idempotency};
use crate::routes::charge_back::is_charged_back;
use crate::wire::error::code_groups::ENDED_ORDERS;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(admit), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["admission_not_found already_admitted order_not_found other_day other_gate other_time"])
        .errors(&["sent_by_seller show_cancelled"])
        .errors(&["ticket_exchanged ticket_listed ticket_resold ticket_transferred", ENDED_ORDERS])
        .original()
        .route(routes!(undo), Need::Sell, Load::Exempt)
        .errors(&["not_admitted too_many_undos"])
        .original()
}

request! {
    /// The ticket's order, and the gate.
    #[schema(as = NewAdmission)]
    struct AdmitBody<'a> {
        /// The order id in the signed ticket.
        #[serde(rename = "orderId")]
        order_id: Required<EntityId>,
        /// The name of the gate, up to 40 characters. A later check of the ticket shows it.
        gate: Option<String>,
        /// The issue in the signed ticket. Without it, a transferred ticket is rejected.
        issue: Option<u32>,
        /// Admits a day ticket on a day that it does not name, or that of a slot at another time.
        #[serde(rename = "anyDay")]
        any_day: Option<bool>,
    }
}

impl AdmitBody<'_> {
    fn read(&self) -> Result<(OrderId, u32, String, bool), ApiError> {
        let mut errors = FieldErrors::default();
        let order = errors.require(fields::id(self.order_id), "orderId", "Send the order of the ticket");
        let gate = errors.optional(self.gate, fields::text, "gate", "Must be a string");
        let gate = gate.map(|gate| tidy(&gate)).unwrap_or_default();
        if gate.chars().count() > GATE_CHARS_MAX {
            errors.add("gate", "too_long", format!("Use at most {GATE_CHARS_MAX} characters"));
        }
        let issue = self.issue.and_then(|_| errors.number(self.issue, "issue", 0..=u32::MAX));
        let any_day = errors.flag(self.any_day, "anyDay");
        errors.settle(order.map(|order| (order, issue.unwrap_or(0), gate, any_day)))
    }
}

/// The admission of a ticket's holder.
#[derive(Serialize, ToSchema)]
#[schema(as = Admission)]
#[serde(rename_all = "camelCase")]
struct AdmissionView<'a> {
    #[schema(value_type = EntityId)]
    ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    admitted_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    gate: Option<&'a str>,
}

/// Returns whether a code is valid, and has not admitted anybody on the day of `now_ms`.
pub fn would_admit(state: &Ledger, code: Code, now_ms: u64) -> Result<bool, StoreError> {
    Ok(query::validity(state, code)?.is_ok() && query::admission_at(state, code.ticket, now_ms)?.is_none())
}

/// Returns whether a ticket is for a slot that does not admit at `now_ms`.
pub fn is_for_other_time(ticket: &Ticket, now_ms: u64) -> bool {
    ticket.slot.is_some() && DaysView::of(ticket).entry.is_some_and(|entry| !entry.admits(now_ms))
}

/// Returns the error for a code that would admit on a day or at a time that its ticket does not name.
fn untimely(state: &Ledger, code: Code, now_ms: u64) -> Result<Option<ApiError>, StoreError> {
    let Some(ticket) = query::ticket(state, code.ticket)? else { return Ok(None) };
    let show = ticket.show.filter(|_| ticket.tagged.days.is_some()).map_or(Ok(None), |id| query::show(state, id))?;
    let error = if show.is_some_and(|show| !show.is_among_days(ticket.tagged.days, now_ms)) {
        ApiError::conflict("other_day", "This ticket is for another day")
    } else if is_for_other_time(&ticket, now_ms) {
        ApiError::conflict("other_time", "This ticket is for another time")
    } else {
        return Ok(None);
    };
    Ok(would_admit(state, code, now_ms)?.then_some(error))
}

/// Rejects a ticket whose order was charged back, or that is for another day or time. The ledger itself rejects refunded
/// orders and unauthorised callers.
async fn check(app: &App, caller: &Caller, code: Code, any_day: bool) -> Result<(), ApiError> {
    let (user, Code { ticket, order, .. }, now_ms) = (caller.signed_in.user, code, app.now_ms());
    let find = |state: &Ledger| {
        let seller = query::ticket(state, ticket)?.map(|ticket| ticket.seller);
        let is_seller = seller.map_or(Ok(false), |seller| {
            query::may(state, caller.principal(), seller, holdfast_ledger::entities::Permission::Door)
        })?;
        let may_admit = is_seller || query::user(state, user)?.is_some_and(|user| user.roles.operator_admin);
        let Some(order) = query::order(state, order)?.filter(|_| may_admit) else { return Ok((false, None)) };
        Ok((is_charged_back(state, &order)?, if any_day { None } else { untimely(state, code, now_ms)? }))
    };
    let seen = app.read(Consistency::Linearizable, find).await?;
    match seen.value {
        (true, _) => Err(refused(&Refusal::OrderRefunded { order }, seen.now_ms).log_index(seen.index)),
        (_, Some(error)) => Err(error.log_index(seen.index)),
        _ => Ok(()),
    }
}

/// Returns the name of the gate, if it was given.
pub fn gate(admission: &Admission) -> Option<&str> {
    Some(admission.gate.as_str()).filter(|gate| !gate.is_empty())
}

/// `POST /api/tickets/:id/admit` `{orderId, issue, gate}`: records the admission of a sold ticket's holder. For the
/// ticket's seller and operators. Verify the signed ticket first.
#[utoipa::path(
    post, path = "/api/tickets/{id}/admit", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    request_body = AdmitBody,
    responses(
        (status = 201, description = "The holder is admitted", body = AdmissionView),
        (status = 409, description = "Already admitted (see `admittedAt`), or refunded", body = Problem),
    )
)]
async fn admit(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let ticket = path_id(&id, "id")?;
    let (order, issue, gate_name, any_day) = body.parse_known::<AdmitBody>()?.read()?;
    check(&app, &caller, Code { ticket, order, issue }, any_day).await?;
    let command = match issue {
        // Stored idempotency keys have the hash of this command.
        0 => Command::AdmitTicket { ticket, order, gate: gate_name },
        _ => {
            let scanner = Scanner::Account { show: None, gate: gate_name };
            Command::AdmitIssue { scanner, code: Code { ticket, order, issue }, scan: None }
        }
    };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let seen = app.read_own(done.index, |state| query::admission(state, ticket)).await?;
    // The admission is missing if a refund removed it right afterwards.
    let admission = seen.value.ok_or_else(|| ApiError::not_found("admission_not_found").log_index(seen.index))?;
    let view = AdmissionView {
        ticket_id: ticket,
        order_id: admission.order,
        admitted_at: rfc3339(admission.admitted_ms),
        gate: gate(&admission),
    };
    Ok(marked(json(StatusCode::CREATED, &view, seen.index), done.replayed))
}

/// `DELETE /api/tickets/:id/admit`: undoes an admission, so that the ticket is valid again. For the ticket's seller and
/// operators. The audit log records it.
#[utoipa::path(
    delete, path = "/api/tickets/{id}/admit", tag = "tickets", security(("session" = [])), params(IdempotencyParam),
    responses(
        (status = 204, description = "The ticket can be used again"),
        (status = 409, description = "The ticket is not used, or was undone too often", body = Problem),
    )
)]
async fn undo(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let scanner = Scanner::Account { show: None, gate: String::new() };
    let command = Command::UndoAdmission { scanner, ticket: path_id(&id, "id")?, scan: None };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.index), done.replayed))
}

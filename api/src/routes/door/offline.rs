//! Offline scans, and the conflicts that their upload reveals.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::order_number::order_number;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::command::{Command, OfflineScan};
use holdfast_ledger::entities::{Conflict, Ticket};
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::limits::SCANS_PER_UPLOAD_MAX;
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::seat::SeatView;
use http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

use super::scans::{listed_code, scan_id};
use super::staff::Credentials;
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::paging::Paging;
use crate::extract::{PageQuery, PathText};
use crate::routes::signed_ticket::check::Rejection;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, request};
use crate::wire::headers::json;
use crate::wire::shapes::{EntityId, Time};

request! {
    /// Offline scans that admitted somebody.
    #[schema(as = ScanUpload)]
    pub struct UploadBody<'a> {
        /// Up to 100, in the order in which they were made.
        scans: Required<Vec<OfflineScanBody>>,
    }
}

request! {
    /// A scan of a code that was on the door's list.
    #[schema(as = OfflineScan)]
    #[serde(rename_all = "camelCase")]
    struct OfflineScanBody<'a> {
        /// If the scan was sent online and got no response, the id that it had then.
        scan_id: Required<String>,
        ticket_id: Required<EntityId>,
        order_id: Required<EntityId>,
        issue: Option<u32>,
        scanned_at: Required<Time>,
    }
}

fn read_scan(sent: OfflineScanBody, errors: &mut FieldErrors) -> Option<OfflineScan> {
    let id = scan_id(errors, sent.scan_id);
    let code = listed_code(errors, [sent.ticket_id, sent.order_id, sent.issue]);
    let scanned_ms = errors.require(fields::time_ms(sent.scanned_at), "scannedAt", "Must be an RFC 3339 time");
    Some(OfflineScan { id: id?, code: code?, scanned_ms: scanned_ms? })
}

impl UploadBody<'_> {
    fn read(&self) -> Result<Vec<OfflineScan>, ApiError> {
        let rows = fields::array(self.scans, SCANS_PER_UPLOAD_MAX);
        let message = || format!("Must be a list of at most {SCANS_PER_UPLOAD_MAX} scans");
        let rows = rows.ok_or_else(|| ApiError::bad_field("scans", "invalid", message()))?;
        let mut errors = FieldErrors::default();
        let scans: Vec<_> =
            rows.into_iter().enumerate().map(|(at, raw)| errors.element("scans", at, raw, read_scan)).collect();
        errors.settle(scans.into_iter().collect())
    }
}

/// The result of an uploaded scan.
#[derive(Serialize, ToSchema)]
#[schema(as = UploadedScan)]
struct UploadedView {
    /// Why the holder should not have been admitted. Absent if the scan was recorded as their admission.
    #[serde(skip_serializing_if = "Option::is_none")]
    conflict: Option<Rejection>,
}

fn reason_of(state: &Ledger, refusal: &Refusal, ticket: TicketId, order: OrderId) -> Result<Rejection, StoreError> {
    match refusal {
        Refusal::GateRevoked => Ok(Rejection::GateReplaced),
        _ => Rejection::of(refusal).unwrap_or(Rejection::UnknownOrder).for_ticket(state, ticket, order),
    }
}

/// `POST /api/shows/:id/scans/offline`: records the admissions that a gate made offline. A scan that would have been
/// rejected becomes a conflict. A repeated upload changes nothing. For the seller or a gate, also with a
/// replaced link.
#[utoipa::path(
    post, path = "/api/shows/{id}/scans/offline", tag = "door", security(("session" = []), ("gate" = [])),
    request_body = UploadBody,
    responses((status = 200, description = "One result for each scan, in their order", body = Vec<UploadedView>))
)]
pub async fn upload(
    State(app): State<App>,
    credentials: Credentials,
    PathText(id): PathText,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let scans = body.parse_known::<UploadBody>()?.read()?;
    let staff = credentials.check_or_replaced(&app, &id).await?;
    let command = Command::UploadScans { scanner: staff.scanner(), scans: scans.clone() };
    let done = app.propose(staff.actor, None, command).await??;
    let Reply::Conflicts(conflicts) = &done.reply else { unreachable!("an upload replies with its conflicts") };
    let read = |state: &Ledger| {
        let mut views = Vec::new();
        for (refusal, OfflineScan { code, .. }) in conflicts.iter().zip(&scans) {
            let conflict = refusal.as_ref().map(|it| reason_of(state, it, code.ticket, code.order)).transpose()?;
            views.push(UploadedView { conflict });
        }
        Ok(views)
    };
    Ok(json(StatusCode::OK, &app.read_own(done.index, read).await?.value, done.index))
}

/// An offline admission that would have been rejected online.
#[serde_with::skip_serializing_none]
#[derive(Serialize, ToSchema)]
#[schema(as = DoorConflict)]
#[serde(rename_all = "camelCase")]
struct ConflictView<'a> {
    #[schema(value_type = EntityId)]
    ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    order_number: String,
    title: Option<&'a str>,
    #[serde(flatten)]
    seat: SeatView<'a>,
    /// `admitted` for a double entry.
    reason: Rejection,
    /// The name of the gate that admitted them. Empty for the seller.
    gate: &'a str,
    scanned_at: Rfc3339,
    /// For a double entry: the time and the gate of the recorded admission.
    admitted_at: Option<Rfc3339>,
    admitted_gate: Option<&'a str>,
}

impl<'a> ConflictView<'a> {
    fn new((id, conflict, ticket, reason): &'a (TicketId, Conflict, Option<Ticket>, Rejection)) -> ConflictView<'a> {
        let admission = match &conflict.refusal {
            Refusal::AlreadyAdmitted { admitted_ms, gate, .. } => Some((rfc3339(*admitted_ms), gate.as_str())),
            _ => None,
        };
        let (admitted_at, admitted_gate) = admission.unzip();
        ConflictView {
            ticket_id: *id,
            order_id: conflict.order,
            order_number: order_number(&conflict.order.to_string()),
            title: ticket.as_ref().map(|ticket| ticket.title.as_str()),
            seat: ticket.as_ref().map(SeatView::new).unwrap_or_default(),
            reason: *reason,
            gate: &conflict.gate,
            scanned_at: rfc3339(conflict.scanned_ms),
            admitted_at,
            admitted_gate,
        }
    }
}

/// `GET /api/shows/:id/conflicts`: returns the double entries and other conflicts of offline scans at all gates of the
/// door, the latest scan first. For the seller or a gate.
#[utoipa::path(
    get, path = "/api/shows/{id}/conflicts", tag = "door", security(("session" = []), ("gate" = [])), params(PageQuery),
    responses((status = 200, description = "A page of conflicts", body = Vec<ConflictView>))
)]
pub async fn conflicts(
    State(app): State<App>,
    credentials: Credentials,
    PathText(id): PathText,
    listing: Paging,
) -> Result<Response, ApiError> {
    let door = credentials.check(&app, &id).await?.door;
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let (page, mut rows) = (query::conflicts(state, door, after, limit)?, Vec::new());
        for (id, conflict) in page.rows {
            let ticket = query::ticket(state, id)?.filter(|ticket| ticket.seller == door.seller);
            let reason = reason_of(state, &conflict.refusal, id, conflict.order)?;
            rows.push((id, conflict, ticket, reason));
        }
        Ok(Page { rows, next: page.next })
    };
    Ok(listing.respond(&listing.read(&app, find).await?, ConflictView::new))
}

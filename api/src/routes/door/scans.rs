//! Scans at a door, and their undo.
//!
//! A rejected ticket is not an error: the response is 200, with the reason. The scanner gives each scan an id, so that
//! the ledger can tell a retry from a second entry.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Ticket;
use holdfast_ledger::id::TicketId;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::validity::Code;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;
use xxhash_rust::xxh3::xxh3_64;

use super::staff::{Credentials, Staff};
use super::view::{DoorTicket, DoorTickets};
use super::{barcodes, entry_window};
use crate::app::{App, Ledger};
use crate::extract::PathText;
use crate::extract::body::JsonBody;
use crate::routes::admission::{is_for_other_time, would_admit};
use crate::routes::signed_ticket::check::{self, Rejection};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, request};
use crate::wire::headers::{json, no_content};
use crate::wire::shapes::{EntityId, Problem};

/// The length of a scan's id, in characters.
const SCAN_ID_CHARACTERS_MAX: usize = 64;

/// Reads the id of a scan. The ledger stores its hash, and compares it only with the last scan of the same ticket.
pub fn scan_id(errors: &mut FieldErrors, raw: Raw<'_>) -> Option<u64> {
    errors.line(raw, "scanId", SCAN_ID_CHARACTERS_MAX).map(|id| xxh3_64(id.as_bytes()))
}

/// Reads `ticketId`, `orderId` and `issue`, which is 0 if it is left out.
pub fn listed_code(errors: &mut FieldErrors, [ticket, order, issue]: [Raw<'_>; 3]) -> Option<Code> {
    let ticket = errors.require(fields::id(ticket), "ticketId", "Must be the id of a ticket");
    let order = errors.require(fields::id(order), "orderId", "Must be the id of its order");
    let issue = issue.map_or(Some(0), |_| errors.number(issue, "issue", 0..=u32::MAX));
    Some(Code { ticket: ticket?, order: order?, issue: issue? })
}

request! {
    /// A scanned code, or a ticket that staff have looked up.
    #[schema(as = NewScan)]
    #[serde(rename_all = "camelCase")]
    pub struct ScanBody<'a> {
        /// A random text of up to 64 characters: new for each scan, and the same in its retries.
        scan_id: Required<String>,
        /// The text of the QR code, the code, the signed ticket, or the barcode of an imported ticket.
        code: Option<String>,
        /// With `orderId` and `issue`, in place of `code`: a row of the guest list.
        ticket_id: Option<EntityId>,
        order_id: Option<EntityId>,
        issue: Option<u32>,
        /// Admits the holder although the show, or the ticket, is for another day or time.
        any_day: Option<bool>,
    }
}

enum Shown {
    Text(String),
    Listed(Code),
}

impl ScanBody<'_> {
    /// Returns what was shown, the scan's id, and `anyDay`.
    fn read(&self) -> Result<(Shown, u64, bool), ApiError> {
        let mut errors = FieldErrors::default();
        let shown = if self.code.is_none() && self.ticket_id.is_some() {
            listed_code(&mut errors, [self.ticket_id, self.order_id, self.issue]).map(Shown::Listed)
        } else {
            if self.ticket_id.or(self.order_id).or(self.issue).is_some() {
                errors.add("code", "ambiguous", "Send either code, or ticketId with orderId");
            }
            let text = errors.require(fields::text(self.code), "code", "Send the text of the code");
            text.map(|text| Shown::Text(text.into_owned()))
        };
        let (id, any_day) = (scan_id(&mut errors, self.scan_id), errors.flag(self.any_day, "anyDay"));
        errors.settle(shown.zip(id).map(|(shown, id)| (shown, id, any_day)))
    }
}

/// The result of a scan.
#[serde_with::skip_serializing_none]
#[derive(Serialize, ToSchema)]
#[schema(as = ScanResult)]
#[serde(rename_all = "camelCase")]
struct ScanView {
    /// Whether this scan has admitted the holder. Only then show green.
    admitted: bool,
    reason: Option<Rejection>,
    /// Absent if the text names no ticket.
    ticket: Option<DoorTicket>,
    /// The name of the ticket's event, which may be another than the door's.
    event_name: Option<String>,
    /// The start of that event, or of the ticket's entry.
    starts_at: Option<Rfc3339>,
    /// The number of admitted tickets, after the scan.
    admitted_count: u32,
    /// The number of sold tickets.
    expected_count: u32,
}

fn view(state: &Ledger, staff: &Staff, code: Option<Code>, reason: Option<Rejection>) -> Result<ScanView, StoreError> {
    let (counts, expected_count) = staff.counts(state)?;
    let (admitted, admitted_count) = (reason.is_none(), counts.admitted);
    let mut view =
        ScanView { admitted, reason, ticket: None, event_name: None, starts_at: None, admitted_count, expected_count };
    if let Some(code) = code
        && let Some(ticket) = query::ticket(state, code.ticket)?
    {
        view.reason = reason.map(|reason| reason.for_ticket(state, code.ticket, code.order)).transpose()?;
        let starts_ms = ticket.slot.as_ref().map(|(_, span)| span.start).or(ticket.details.starts_ms);
        (view.event_name, view.starts_at) = (ticket.details.event_name.clone(), starts_ms.map(rfc3339));
        // The ids are public, so only the ticket's seller learns when its holder came in.
        let admission = query::admission(state, code.ticket)?.filter(|_| ticket.seller == staff.door.seller);
        let mut tickets = DoorTickets::new(state);
        view.ticket = Some(match query::guest_at_door(state, staff.door, code.ticket)?.filter(|it| it.code == code) {
            Some(guest) => tickets.of_guest(guest)?,
            None => tickets.of(code, ticket, admission.as_ref())?,
        });
    }
    Ok(view)
}

/// Returns the rejection of a scan that would admit a ticket for another day or time.
fn untimely(state: &Ledger, staff: &Staff, code: Code, now_ms: u64) -> Result<Option<Rejection>, StoreError> {
    let is_doors = |it: &Ticket| (it.show, it.seller) == (Some(staff.door.show), staff.door.seller) && staff.takes(it);
    let Some(ticket) = query::ticket(state, code.ticket)?.filter(is_doors) else { return Ok(None) };
    let is_today =
        entry_window::of_show(&staff.show).contains(&now_ms) && staff.show.is_among_days(ticket.tagged.days, now_ms);
    let reason = match is_today {
        false => Rejection::OtherDay,
        true if is_for_other_time(&ticket, now_ms) => Rejection::OtherTime,
        true => return Ok(None),
    };
    Ok(would_admit(state, code, now_ms)?.then_some(reason))
}

/// Admits the holder of a code. Returns the rejection, if any, and the log index at which the result can be read.
async fn admit(
    app: &App,
    staff: &Staff,
    code: Code,
    scan: u64,
    any_day: bool,
) -> Result<(Option<Rejection>, u64), ApiError> {
    let now_ms = app.now_ms();
    let has_parts = staff.show.day_count() > 1 || staff.show.is_timed();
    if !any_day && (has_parts || !entry_window::of_show(&staff.show).contains(&now_ms)) {
        let seen = app.read(Consistency::Stale, |state| untimely(state, staff, code, now_ms)).await?;
        if seen.value.is_some() {
            return Ok((seen.value, seen.index));
        }
    }
    let command = Command::AdmitIssue { scanner: staff.scanner(), code, scan: Some(scan) };
    match app.propose(staff.actor.clone(), None, command).await? {
        Ok(done) => Ok((None, done.index)),
        Err(rejected) => match Rejection::of(&rejected.refusal) {
            Some(reason) => Ok((Some(reason), rejected.decided_at)),
            None => Err(rejected.into()),
        },
    }
}

/// `POST /api/shows/:id/scans`: admits the holder of a ticket of this door, once. A rejected ticket is not used up. A
/// retry with the same `scanId` at the same gate is admitted again. For the seller or a gate.
#[utoipa::path(
    post, path = "/api/shows/{id}/scans", tag = "door", security(("session" = []), ("gate" = [])),
    request_body = ScanBody,
    responses((status = 200, description = "Whether the holder was admitted, or why not", body = ScanView))
)]
pub async fn scan(
    State(app): State<App>,
    credentials: Credentials,
    PathText(id): PathText,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (shown, scan, any_day) = body.parse_known::<ScanBody>()?.read()?;
    let staff = credentials.check(&app, &id).await?;
    let code = match &shown {
        Shown::Text(text) => match check::signed_code(&app, text).await? {
            Err(reason) => barcodes::code_of(&app, &staff, text).await?.ok_or(reason),
            signed => signed,
        },
        Shown::Listed(code) => Ok(*code),
    };
    // Staff need the order of a code with a lost key, to look its holder up.
    let named = match (&shown, code) {
        (Shown::Text(text), Err(Rejection::UnknownKey)) => check::claimed_code(text),
        _ => code.ok(),
    };
    let (reason, index) = match code {
        Ok(code) => admit(&app, &staff, code, scan, any_day).await?,
        Err(reason) => (Some(reason), 0),
    };
    let seen = app.read_own(index, |state| view(state, &staff, named, reason)).await?;
    Ok(json(StatusCode::OK, &seen.value, seen.index))
}

request! {
    /// The admission to undo.
    #[schema(as = ScanUndo)]
    #[serde(rename_all = "camelCase")]
    pub struct UndoBody<'a> {
        ticket_id: Required<EntityId>,
        /// Undoes only the admission by this scan, so that a retry cannot undo a later one.
        scan_id: Option<String>,
    }
}

impl UndoBody<'_> {
    fn read(&self) -> Result<(TicketId, Option<u64>), ApiError> {
        let mut errors = FieldErrors::default();
        let ticket = errors.require(fields::id(self.ticket_id), "ticketId", "Must be the id of a ticket");
        let scan = self.scan_id.and_then(|_| scan_id(&mut errors, self.scan_id));
        Ok((errors.settle(ticket)?, scan))
    }
}

/// `POST /api/shows/:id/scans/undo`: undoes a ticket's latest admission, and leaves those of other days. The audit log
/// records it. For the seller or a gate.
#[utoipa::path(
    post, path = "/api/shows/{id}/scans/undo", tag = "door", security(("session" = []), ("gate" = [])),
    request_body = UndoBody,
    responses(
        (status = 204, description = "The ticket can be scanned again"),
        (status = 409, description = "The ticket is not used, or was undone too often", body = Problem),
    )
)]
pub async fn undo(
    State(app): State<App>,
    credentials: Credentials,
    PathText(id): PathText,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (ticket, scan) = body.parse_known::<UndoBody>()?.read()?;
    let staff = credentials.check_or_replaced(&app, &id).await?;
    let command = Command::UndoAdmission { scanner: staff.scanner(), ticket, scan };
    Ok(no_content(app.propose(staff.actor, None, command).await??.index))
}

//! Reads for door staff: the counts, the list for offline scanning, and the guest list.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::order_number::order_id;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::Show;
use holdfast_ledger::id::{OrderId, ShowId, TicketId, UserId};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::EMAIL_BYTES_MAX;
use holdfast_ledger::query::{self, Cursor, DoorGuest, GuestSearch, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::validity::Code;
use holdfast_model::days::DayView;
use holdfast_model::gates::DayAdmission;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::entry_window;
use super::masking::masked;
use super::staff::{Credentials, Staff};
use super::view::{DoorTicket, DoorTickets};
use crate::app::signing_key::base64url_encode;
use crate::app::steps::Reach;
use crate::app::{App, Ledger, Reading};
use crate::extract::paging::{LONG_PAGE_ROWS_MAX, LongListing, Paging};
use crate::extract::{PageQuery, PathText, QueryOf};
use crate::routes::shows::days::all_day_views;
use crate::routes::signed_ticket::check::Rejection;
use crate::wire::error::ApiError;
use crate::wire::headers::json;
use crate::wire::shapes::EntityId;

/// The maximum number of guest list pages that one request reads. It covers the seats of the largest show.
const PAGES_MAX: usize = 100;
/// The minimum length of a gate's search string.
const LOOKUP_CHARACTERS_MIN: usize = 3;
/// The maximum number of holders that a gate's search finds.
const LOOKUP_HOLDERS_MAX: usize = 20;

/// The door of a show, with what a gate needs to scan offline.
#[derive(Serialize, ToSchema)]
#[schema(as = Door)]
#[serde(rename_all = "camelCase")]
struct DoorView<'a> {
    #[schema(value_type = EntityId)]
    show_id: ShowId,
    name: &'a str,
    venue: &'a str,
    starts_at: Rfc3339,
    /// The IANA name of the venue's time zone, or `UTC`.
    time_zone: String,
    cancelled: bool,
    /// The name of the gate whose token was sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    gate: Option<&'a str>,
    /// The number of admitted tickets, without add-ons. A gate with `categoryIds` counts its own admissions.
    admitted: u32,
    /// The number of sold tickets, without add-ons. A gate with `categoryIds` counts those categories.
    expected: u32,
    /// The number of conflicts of offline scans.
    conflicts: u32,
    /// The node's time, with which a gate corrects its clock.
    now: Rfc3339,
    /// Before this time and after `admitsUntil`, a scan needs `anyDay`.
    admits_from: Rfc3339,
    admits_until: Rfc3339,
    /// The days of a show that lasts more than 24 hours. Outside its `days`, the scan of a ticket needs `anyDay`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    day_times: Vec<DayView>,
    /// The issuer that codes are signed for.
    issuer: &'a str,
    /// The keys that have signed codes, retired ones included.
    keys: Vec<CodeKey>,
}

/// A key that signs the codes of tickets.
#[derive(Serialize, ToSchema)]
struct CodeKey {
    kid: String,
    /// The Ed25519 public key, in base64url.
    x: String,
}

/// `GET /api/shows/:id/door`: returns the admission counts, and what a gate needs to verify codes offline. For the
/// seller or a gate.
#[utoipa::path(
    get, path = "/api/shows/{id}/door", tag = "door", security(("session" = []), ("gate" = [])),
    responses((status = 200, description = "The door", body = DoorView))
)]
pub async fn door(
    State(app): State<App>,
    credentials: Credentials,
    PathText(id): PathText,
) -> Result<Response, ApiError> {
    let staff = credentials.check(&app, &id).await?;
    let read = |state: &Ledger| Ok((staff.counts(state)?, query::node_keys(state)?));
    let seen = app.read(Consistency::Stale, read).await?;
    let (((counts, expected), keys), details) = (seen.value, &staff.show.details);
    let window = entry_window::of_show(&staff.show);
    let view = DoorView {
        show_id: staff.door.show,
        name: &details.name,
        venue: &details.venue,
        starts_at: rfc3339(details.starts_ms),
        time_zone: entry_window::zone_of(details).name().into(),
        cancelled: staff.show.is_cancelled(),
        gate: staff.gate.as_ref().map(|(_, gate)| gate.name.as_str()),
        admitted: counts.admitted,
        expected,
        conflicts: counts.conflicts,
        now: rfc3339(app.now_ms()),
        admits_from: rfc3339(*window.start()),
        admits_until: rfc3339(*window.end()),
        day_times: all_day_views(&staff.show),
        issuer: &app.settings.issuer,
        keys: keys.into_iter().map(|(kid, key)| CodeKey { kid, x: base64url_encode(&key.public_key) }).collect(),
    };
    Ok(json(StatusCode::OK, &view, seen.index))
}

/// Reads a guest list until the response is full.
async fn collect<T: Send>(
    app: &App,
    listing: &Paging,
    paging: &PageQuery,
    find: impl Fn(&Ledger, Option<&Cursor>, usize) -> Result<Page<T>, StoreError> + Send + Sync,
) -> Result<Reading<Page<T>>, ApiError> {
    let rows_max = if paging.limit.is_some() { listing.limit } else { LONG_PAGE_ROWS_MAX };
    app.search(Consistency::Stale, Reach { after: listing.after.as_ref(), rows_max, pages_max: PAGES_MAX }, find).await
}

/// `GET /api/shows/:id/door-list`: returns the ticket, order and issue of every valid code, for scanning offline. It
/// has the names in orders, and no addresses. Without `limit`, a page has up to 1,000 rows. For the seller or a gate.
#[utoipa::path(
    get, path = "/api/shows/{id}/door-list", tag = "door", security(("session" = []), ("gate" = [])), params(PageQuery),
    responses((status = 200, description = "A page of the list", body = Vec<DoorTicket>))
)]
pub async fn door_list(
    State(app): State<App>,
    credentials: Credentials,
    PathText(id): PathText,
    QueryOf(paging): QueryOf<PageQuery>,
    LongListing(listing): LongListing,
) -> Result<Response, ApiError> {
    let staff = credentials.check(&app, &id).await?;
    let all = GuestSearch::new(staff.door, "");
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let Page { rows, next } = query::guests(state, &all, after, limit)?;
        let valid = rows.into_iter().filter(|guest| guest.void.is_none() && staff.takes(&guest.ticket));
        let mut tickets = DoorTickets::new(state);
        Ok(Page { rows: valid.map(|guest| tickets.of_guest(guest)).collect::<Result<Vec<_>, _>>()?, next })
    };
    Ok(listing.respond(&collect(&app, &listing, &paging, find).await?, |row| row))
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct GuestsQuery {
    /// An order's number or external id, a seat such as `C12`, or parts of the holder's name and email address.
    /// A part within a word of a name is only sure to be found if no holder's word begins so, and no address has it.
    /// A gate must send at least 3 characters, and finds an address only by the whole of it.
    q: Option<String>,
    /// Lists the add-ons, and no other tickets.
    #[serde(rename = "addOns")]
    add_ons: Option<bool>,
}

/// A sold ticket and its holder.
#[serde_with::skip_serializing_none]
#[derive(Serialize, ToSchema)]
#[schema(as = DoorGuest)]
struct GuestView {
    #[serde(skip)]
    holder: UserId,
    #[serde(flatten)]
    ticket: DoorTicket,
    /// The holder's email address. Absent if their account is erased, and empty if the box office took none.
    /// A gate gets it masked, as `a•••@e•••.com`.
    email: Option<String>,
    /// Why the ticket admits nobody at the moment, apart from an earlier admission.
    reason: Option<Rejection>,
    /// For staff who may list the organiser's discounts: the code with which the ticket was bought. Absent after a resale.
    #[serde(rename = "discountCode")]
    discount_code: Option<String>,
    /// In a show of several days: the admissions of all days, the oldest first. `admittedAt` is only that of today.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    admissions: Vec<DayAdmission>,
}

fn admissions(state: &Ledger, show: &Show, ticket: TicketId) -> Result<Vec<DayAdmission>, StoreError> {
    let days = if show.day_count() > 1 { query::admitted_days(state, ticket)? } else { Vec::new() };
    let views = days.into_iter().map(|it| DayAdmission {
        day: show.day_number(it.admitted_ms),
        admitted_at: rfc3339(it.admitted_ms),
        gate: Some(it.gate).filter(|gate| !gate.is_empty()),
    });
    Ok(views.collect())
}

/// Describes those of the guests that these staff list. With `add_ons`, that is only add-ons, of which an account has all.
fn guest_views(
    state: &Ledger,
    staff: &Staff,
    add_ons: bool,
    guests: Vec<DoorGuest>,
) -> Result<Vec<GuestView>, StoreError> {
    let mut tickets = DoorTickets::new(state).with_all_answers(staff.finds_orders);
    let view = |guest: DoorGuest| {
        let code = guest.ticket.tagged.discount.filter(|_| staff.sees_codes && !guest.ticket.is_resold());
        let Code { ticket, order, .. } = guest.code;
        Ok(GuestView {
            admissions: admissions(state, &staff.show, ticket)?,
            discount_code: code.map_or(Ok(None), |code| query::code_text(state, code))?,
            holder: guest.holder,
            email: query::personal(state, guest.holder)?
                .map(|personal| if staff.gate.is_some() { masked(&personal.email) } else { personal.email }),
            reason: guest.void.map(|void| Rejection::from(void).for_ticket(state, ticket, order)).transpose()?,
            ticket: tickets.of_guest(guest)?,
        })
    };
    let is_listed = |guest: &DoorGuest| match add_ons {
        true => guest.ticket.is_add_on() && (staff.gate.is_none() || staff.takes(&guest.ticket)),
        false => staff.takes(&guest.ticket),
    };
    guests.into_iter().filter(is_listed).map(view).collect()
}

/// Returns the order that a search string names. Many names parse as an order number, but contain no digit.
pub fn named_order(search: &str) -> Option<OrderId> {
    let number = Some(search.trim_start_matches('#')).filter(|text| text.contains(|c: char| c.is_ascii_digit()))?;
    number.parse().ok().or_else(|| order_id(number)?.parse().ok())
}

/// Returns the guests of the orders that a search names exactly: by their number, their external id or a seat.
fn of_named_orders(state: &Ledger, staff: &Staff, search: &str) -> Result<Vec<DoorGuest>, StoreError> {
    let door = staff.door;
    let by_external_id = query::orders_by_external_id(state, door.show, search, None, LOOKUP_HOLDERS_MAX)?.rows;
    let mut orders = BTreeSet::from_iter(named_order(search));
    orders.extend(by_external_id.into_iter().map(|(id, _)| id).chain(query::orders_at_seat(state, door.show, search)?));
    let mut guests = Vec::new();
    for order in orders {
        guests.extend(query::guests_of_order(state, door, order)?);
    }
    Ok(guests)
}

/// `GET /api/shows/:id/guests`: returns the sold tickets with their holders, those of one holder together. Without
/// `limit`, a page has up to 1,000 rows. For the seller. A gate can only search, and finds up to 20 holders,
/// without a next page.
#[utoipa::path(
    get, path = "/api/shows/{id}/guests", tag = "door", security(("session" = []), ("gate" = [])),
    params(GuestsQuery, PageQuery),
    responses((status = 200, description = "A page of the guests", body = Vec<GuestView>))
)]
pub async fn guests(
    State(app): State<App>,
    credentials: Credentials,
    PathText(id): PathText,
    QueryOf(asked): QueryOf<GuestsQuery>,
    QueryOf(paging): QueryOf<PageQuery>,
    LongListing(listing): LongListing,
) -> Result<Response, ApiError> {
    let staff = credentials.check(&app, &id).await?;
    let (door, search) = (staff.door, asked.q.as_deref().unwrap_or_default().trim());
    if search.len() > EMAIL_BYTES_MAX {
        return Err(ApiError::bad_field("q", "too_long", format!("Use at most {EMAIL_BYTES_MAX} characters")));
    }
    if staff.gate.is_some()
        && normalised(search).chars().filter(|c| c.is_alphanumeric()).count() < LOOKUP_CHARACTERS_MIN
    {
        let message = format!(
            "Type at least {LOOKUP_CHARACTERS_MIN} characters of the name, or the whole address or order number"
        );
        return Err(ApiError::bad_field("q", "invalid", message));
    }
    let add_ons = asked.add_ons == Some(true);
    if !search.is_empty() {
        let named = |state: &Ledger| {
            let rows = guest_views(state, &staff, add_ons, of_named_orders(state, &staff, search)?)?;
            Ok(Page { rows, next: None })
        };
        let seen = app.read(Consistency::Stale, named).await?;
        if !seen.value.rows.is_empty() {
            return Ok(listing.respond(&seen, |row| row));
        }
    }
    // An address is stored with its domain in Punycode.
    let address = holdfast_intake::email::read(search).unwrap_or_else(|_| search.to_string());
    let mut lookup = match staff.gate {
        Some(_) => GuestSearch::of_gate(door, search, &address),
        None => GuestSearch::new(door, search),
    };
    if !search.is_empty() {
        app.read_in_steps(PAGES_MAX, &mut |state: &Ledger| lookup.prepare(state)).await?;
    }
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let Page { rows, next } = query::guests(state, &lookup, after, limit)?;
        Ok(Page { rows: guest_views(state, &staff, add_ons, rows)?, next })
    };
    if staff.gate.is_some() && listing.after.is_some() {
        return Err(ApiError::bad_field("cursor", "invalid", "A gate's search has no next page"));
    }
    let mut seen = collect(&app, &listing, &paging, find).await?;
    if staff.gate.is_some() {
        let Page { rows, next } = &mut seen.value;
        let shown =
            rows.chunk_by(|one, other| one.holder == other.holder).take(LOOKUP_HOLDERS_MAX).map(<[_]>::len).sum();
        rows.truncate(shown);
        *next = None;
    }
    Ok(listing.respond(&seen, |row| row))
}

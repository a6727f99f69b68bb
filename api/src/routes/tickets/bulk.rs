//! Bulk requests: many tickets are created, only validated, or updated to match the request.
//!
//! An existing ticket is found by its external id. Members that the request omits are not compared.

use axum::extract::State;
use axum::response::Response;
use futures_util::{StreamExt, stream};
use holdfast_events::wire::convert;
use holdfast_events::wire::types::TicketStatus;
use holdfast_ledger::entities::{Permission, Split, Ticket, Timing};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::limits::{BULK_TICKETS_MAX, LISTING_TICKETS_MAX};
use holdfast_ledger::outcome::{ListingRefusal, Refusal, Reply};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::listings::SplitName;
use holdfast_model::statuses;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use utoipa::{IntoParams, ToSchema};

use super::body::{NewListing, TicketBody};
use super::known::Wanted;
use super::timing::outdated_sale_end;
use super::view::Views;
use super::{chargeable, creation};
use crate::app::{App, Ledger};
use crate::extract::body::{BULK_BODY_BYTES_MAX, JsonBody};
use crate::extract::session::Caller;
use crate::extract::{Limited, QueryOf, acting};
use crate::wire::error::{ApiError, FieldError, field_error};
use crate::wire::fields::{FieldErrors, unknown_members};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{EntityId, IdempotencyParam};

/// A body counts as at least one ticket per this many bytes.
const BYTES_PER_ROW: usize = 512;
/// The number of ticket updates that are in flight at the same time.
const EDITS_AT_ONCE: usize = 32;

/// The result for one ticket of a bulk request.
#[derive(Serialize, ToSchema)]
#[schema(as = BulkLine)]
#[serde(untagged)]
enum Line {
    Created {
        #[schema(value_type = EntityId)]
        id: TicketId,
        /// `false`: a ticket with this external id already existed.
        created: bool,
        /// The members in which the existing ticket differed from the request.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        changes: Vec<&'static str>,
        /// `true`: the ticket was changed to match the request.
        #[serde(skip_serializing_if = "Option::is_none")]
        updated: Option<bool>,
        /// The status of the existing ticket.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<statuses::TicketStatus>)]
        status: Option<TicketStatus>,
        /// `true`: nobody can buy it. Its sale has ended, or its event has begun.
        #[serde(rename = "saleEnded", skip_serializing_if = "Option::is_none")]
        sale_ended: Option<bool>,
    },
    Refused {
        errors: Vec<FieldError>,
    },
    /// The ticket was only validated, and is valid.
    Good {
        checked: bool,
        /// The id of the existing ticket with the same external id.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<EntityId>)]
        id: Option<TicketId>,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        changes: Vec<&'static str>,
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<statuses::TicketStatus>)]
        status: Option<TicketStatus>,
        #[serde(rename = "saleEnded", skip_serializing_if = "Option::is_none")]
        sale_ended: Option<bool>,
    },
}

/// Whether the request updates existing tickets, and whether it is a dry run. Other parameters are rejected, because a
/// misspelt `check` would create the tickets.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct BulkQuery {
    /// `true`: returns the result that each line would have, and changes nothing.
    check: Option<bool>,
    /// `true`: updates existing tickets to match the request. They are found by their external id.
    update: Option<bool>,
    /// Another value than `any` makes one listing of up to eight tickets, which sells only in such quantities. Its
    /// tickets are created all or none, so one that is rejected fails the request.
    split: Option<SplitName>,
}

/// `POST /api/tickets/bulk`: creates many tickets. The body is an array, and each ticket gets its own result, in the
/// same order.
#[utoipa::path(
    post, path = "/api/tickets/bulk", tag = "tickets", security(("session" = [])), params(IdempotencyParam, BulkQuery),
    request_body = Vec<TicketBody>,
    responses((status = 200, description = "A result for each ticket, in the same order", body = Vec<Line>))
)]
pub async fn create_many(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    headers: HeaderMap,
    QueryOf(query): QueryOf<BulkQuery>,
    body: JsonBody<BULK_BODY_BYTES_MAX>,
) -> Result<Response, ApiError> {
    let Some(rows) = body.parse_array(BULK_TICKETS_MAX)? else {
        let message = format!("At most {BULK_TICKETS_MAX} tickets at once");
        return Err(ApiError::bad_field("tickets", "too_many_tickets", message));
    };
    limited.bulk_rows(&app, &caller, rows.len().max(body.bytes().len() / BYTES_PER_ROW)).await?;
    let read: Vec<Result<NewListing, FieldErrors>> =
        rows.iter().map(|row| listing_of(row).and_then(|listing| chargeable::new_listing(&app, listing))).collect();
    let good: Vec<NewListing> = read.iter().filter_map(|listing| listing.as_ref().ok().cloned()).collect();
    let split = Split::from(query.split.unwrap_or_default());
    if split != Split::Any && query.update == Some(true) {
        return Err(ApiError::bad_field("split", "invalid", "An update changes single tickets, and makes no listing"));
    }
    if split != Split::Any && query.check != Some(true) && good.len() < rows.len() {
        return Err(errors_of_all(read));
    }
    let BulkResults { lines, index, replayed } = if query.check == Some(true) {
        checked(&app, &caller, &good).await?
    } else if good.is_empty() && !rows.is_empty() {
        // There is nothing to propose, but each line still gets its result.
        BulkResults { lines: Vec::new(), index: app.node.status().applied_index, replayed: false }
    } else {
        created(&app, &caller, &headers, good, (split, query.update == Some(true))).await?
    };
    let mut lines = lines.into_iter();
    let lines = read.into_iter().map(|listing| match listing {
        Err(field_errors) => Line::Refused { errors: field_errors.into_vec() },
        Ok(_) => lines.next().expect("every good ticket has a result"),
    });
    Ok(marked(json(StatusCode::OK, &lines.collect::<Vec<_>>(), index), replayed))
}

/// Returns the errors of all tickets as one, with fields such as `[2].price`.
fn errors_of_all(read: Vec<Result<NewListing, FieldErrors>>) -> ApiError {
    let mut all = Vec::new();
    for (at, errors) in
        read.into_iter().enumerate().filter_map(|(at, it)| Some((at, it.err()?))).take(LISTING_TICKETS_MAX)
    {
        all.extend(errors.into_vec().into_iter().map(|error| {
            let field = error.field.as_ref().map_or(format!("[{at}]"), |field| format!("[{at}].{field}"));
            FieldError { field: Some(field.into()), ..error }
        }));
    }
    ApiError::new(StatusCode::BAD_REQUEST, all)
}

/// The results of all valid tickets.
struct BulkResults {
    lines: Vec<Line>,
    /// Log index of the newest state that they show.
    index: u64,
    replayed: bool,
}

fn listing_of(row: &RawValue) -> Result<NewListing, FieldErrors> {
    let body = row.get().starts_with('{').then(|| serde_json::from_str::<TicketBody>(row.get()).ok()).flatten();
    let body =
        body.ok_or_else(|| FieldErrors::one(FieldError::new("malformed_json", "A ticket must be a JSON object")))?;
    let unknown = unknown_members::<TicketBody>(row.get().as_bytes());
    if unknown.is_empty() { body.new_listing() } else { Err(unknown) }
}

/// Returns the result that each ticket would have.
async fn checked(app: &App, caller: &Caller, good: &[NewListing]) -> Result<BulkResults, ApiError> {
    let seller = acting::workplace(app, caller, Permission::Shows, Consistency::Linearizable).await?;
    let find = |state: &Ledger| -> Result<Vec<_>, StoreError> {
        let face_values = state.face_values()?;
        let known = |listing: &NewListing| match &listing.new.external_id {
            Some(external_id) => query::ticket_by_external_id(state, seller, external_id),
            None => Ok(None),
        };
        let with_seat = |listing: &NewListing| -> Result<_, StoreError> {
            let (details, currency) = (&listing.new.details, listing.new.currency);
            let price_minor = listing.new.price.to_minor(currency).unwrap_or_default();
            let of_listing = face_values.check(price_minor, listing.remarks.face_value_minor, currency).err();
            let merged = query::merge_target(state, details)?.map(|into| ListingRefusal::ShowMerged { into });
            let refusal = match (state.may_sell(seller)?, state.organised_rival(details)?) {
                (false, _) => Some(Refusal::Organiser(holdfast_ledger::outcome::OrganiserRefusal::SellerNotApproved)),
                (_, Some(show)) => Some(Refusal::ShowIsOrganised { show }),
                _ if of_listing.is_some() || merged.is_some() => of_listing.or(merged).map(Refusal::from),
                _ => query::ticket_at_seat(state, details)?
                    .map(|(other, ticket)| Refusal::SeatTaken { ticket: (ticket.seller == seller).then_some(other) }),
            };
            Ok((known(listing)?, refusal))
        };
        good.iter().map(with_seat).collect()
    };
    let seen = app.read(Consistency::Linearizable, find).await?;
    let views = Views::now(app).await;
    let lines = good.iter().zip(seen.value).map(|(listing, found)| match found {
        (None, Some(refusal)) => Line::Refused { errors: vec![field_error(&refusal)] },
        (None, None) => {
            let sale_ended = would_have_ended(&views, listing);
            Line::Good { checked: true, id: None, changes: Vec::new(), status: None, sale_ended }
        }
        (Some((id, ticket)), _) => {
            let status = Some(convert::ticket_status(ticket.holding, ticket.withdrawn).0);
            let sale_ended = views.has_ended(&ticket).then_some(true);
            let changes = Wanted::new(listing, &ticket).changes(&ticket);
            Line::Good { checked: true, id: Some(id), changes, status, sale_ended }
        }
    });
    Ok(BulkResults { lines: lines.collect(), index: seen.index, replayed: false })
}

fn would_have_ended(views: &Views, listing: &NewListing) -> Option<bool> {
    let timing = listing.timing.applied(&Timing::default(), false);
    views.would_have_ended(&listing.new.details, &timing).then_some(true)
}

/// Creates the new tickets, and compares or updates the existing ones.
async fn created(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    good: Vec<NewListing>,
    (split, is_update): (Split, bool),
) -> Result<BulkResults, ApiError> {
    let done = creation::many(app, caller, headers, &good, split).await?;
    let Reply::Tickets(results) = done.reply else { unreachable!("a bulk creation replies line by line") };
    let is_known = results.iter().any(|result| matches!(result, Ok((_, false))));
    let find = |state: &Ledger| -> Result<Vec<_>, StoreError> {
        let known = |result: &Result<(TicketId, bool), _>| match result {
            Ok((id, false)) => query::ticket(state, *id),
            _ => Ok(None),
        };
        results.iter().map(known).collect()
    };
    let (known, index) = match is_known {
        true => {
            let seen = app.read_own(done.index, find).await?;
            (seen.value, seen.index)
        }
        false => (vec![None; results.len()], done.decided_at),
    };
    let update = Update { app, caller, views: Views::now(app).await, is_wanted: is_update };
    let lines = good.into_iter().zip(results).zip(known).map(|((listing, result), known)| async move {
        match (result, known) {
            (Err(refusal), _) => (Line::Refused { errors: vec![field_error(&refusal)] }, 0),
            (Ok((id, created)), None) => {
                let sale_ended = would_have_ended(&update.views, &listing);
                (Line::Created { id, created, changes: Vec::new(), updated: None, status: None, sale_ended }, 0)
            }
            (Ok((id, _)), Some(ticket)) => update.line(id, &listing, &ticket).await,
        }
    });
    // Collected first: a stream of a closure's futures is bound to one lifetime.
    let lines: Vec<_> = lines.collect();
    let lines: Vec<(Line, u64)> = stream::iter(lines).buffered(EDITS_AT_ONCE).collect().await;
    let index = lines.iter().map(|(_, changed_at)| *changed_at).fold(index, u64::max);
    let lines = lines.into_iter().map(|(line, _)| line).collect();
    Ok(BulkResults { lines, index, replayed: done.replayed })
}

/// Produces the results for tickets that already existed.
#[derive(Clone, Copy)]
struct Update<'a> {
    app: &'a App,
    caller: &'a Caller,
    views: Views,
    /// They are changed to match the request.
    is_wanted: bool,
}

impl Update<'_> {
    /// Updates an existing ticket if the request asks for it. Returns the line's result, and the log index of the
    /// change.
    async fn line(&self, id: TicketId, listing: &NewListing, ticket: &Ticket) -> (Line, u64) {
        let wanted = Wanted::new(listing, ticket);
        let changes = wanted.changes(ticket);
        let status = Some(convert::ticket_status(ticket.holding, ticket.withdrawn).0);
        let sale_ended = self.views.has_ended(ticket).then_some(true);
        if changes.is_empty() || !self.is_wanted {
            return (Line::Created { id, created: false, changes, updated: None, status, sale_ended }, 0);
        }
        if listing.new.currency != ticket.currency {
            let message = "A ticket keeps its currency. Take it off sale and sell it under another id";
            return (Line::Refused { errors: vec![FieldError::on("currency", "currency_differs", message)] }, 0);
        }
        if let Some(field_error) = outdated_sale_end(&ticket.details, &wanted.details, &wanted.timing) {
            return (Line::Refused { errors: vec![field_error] }, 0);
        }
        let sale_ended = self.views.would_have_ended(&wanted.details, &wanted.timing).then_some(true);
        let command = wanted.command(id, ticket);
        match self.app.propose(self.caller.actor(), None, command).await {
            Ok(Ok(done)) => {
                (Line::Created { id, created: false, changes, updated: Some(true), status, sale_ended }, done.index)
            }
            Ok(Err(rejected)) => (Line::Refused { errors: vec![field_error(&rejected.refusal)] }, 0),
            Err(unavailable) => (Line::Refused { errors: vec![unavailable.first().clone()] }, 0),
        }
    }
}

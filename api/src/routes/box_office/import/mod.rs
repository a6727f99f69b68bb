//! Tickets that were sold elsewhere, from a file. Requires cluster version 9.
//!
//! Each request checks the whole file against the production, and then issues a bounded part of what is missing. The
//! ledger knows each imported ticket, so a client repeats the same request, on any node, until nothing is left.

mod batches;
mod body;
mod compare;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_intake::moment::Zone;
use holdfast_intake::sales::{Date, Run, Sale};
use holdfast_ledger::command::{Command, Import};
use holdfast_ledger::entities::{Permission, Show, ShowStatus};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::outcome::{Closed, Refusal, Reply};
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::IntoParams;

use self::body::ImportBody;
use self::compare::{Changes, NewTicket, compare};
use super::view::permitted;
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, QueryOf, address_quota, precondition};
use crate::model::imports::{ImportProgress, ImportedDate, ImportedLine};
use crate::routes::shows::plan::faults;
use crate::routes::shows::plan::source::PLAN_BODY_BYTES_MAX;
use crate::versions;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::{IfMatchParam, Problem};

/// The maximum number of tickets that one request issues or voids.
const STEP_TICKETS: usize = 10_000;
/// Comparing this many tickets counts as one issued ticket against the account's rate limit.
const COMPARED_PER_ROW: usize = 100;
/// The most dates of a production that a file can name.
const DATES_MAX: usize = 2_000;
/// The number of tickets that a preview lists.
const SAMPLE_TICKETS: usize = 10;

/// Other parameters are rejected, because a misspelt `check` would issue the tickets.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct ImportQuery {
    /// `true`: returns how the file is interpreted and what it would change, and changes nothing.
    check: Option<bool>,
}

/// `POST /api/shows/:id/issue/file`: issues the tickets of a list that were sold elsewhere, for this show or the dates
/// of its production that the list names. Their barcodes admit at the door. A repeated file adds only what is new, and
/// voids what it has cancelled. A file with an error changes nothing. One request handles up to 10,000 tickets: repeat it
/// while `left` is above 0. For the show's staff. Requires cluster version 9.
#[utoipa::path(
    post, path = "/api/shows/{id}/issue/file", tag = "box office", security(("session" = [])),
    params(ImportQuery, IfMatchParam), request_body = ImportBody,
    responses(
        (status = 200, description = "The progress of the import", body = ImportProgress),
        (status = 409, description = "A date does not accept it, or a buyer has taken a place meanwhile", body = Problem),
    )
)]
pub async fn import_sales(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    QueryOf(query): QueryOf<ImportQuery>,
    headers: HeaderMap,
    body: JsonBody<PLAN_BODY_BYTES_MAX>,
) -> Result<Response, ApiError> {
    let (id, user, is_check) = (path_id(&id, "id")?, Some(caller.signed_in.user), query.check == Some(true));
    let request = app.file_workers.run(user, move || body.parse_known::<ImportBody>()?.read()).await??;
    let show = permitted(&app, &caller, id, Permission::Issue).await?;
    precondition::check_untagged(&headers)?;
    versions::require_imports(app.cluster_version()).map_err(|refusal| refused(&refusal, 0))?;
    limited.bulk_rows(&app, &caller, 0).await?;
    let (dates, run, index) = read_run(&app, id, show).await?;
    let (notify, assigns_seats) = (request.notify, request.assigns_seats);
    let mut list = app.file_workers.run(user, move || request.read(&run)).await??;

    let (compared, mut by_date) = (list.sales.len(), vec![Vec::<Sale>::new(); dates.len()]);
    list.sales.drain(..).for_each(|sale| by_date[sale.date].push(sale));
    let mut all = Vec::new();
    for ((id, show), sales) in dates.iter().zip(by_date).filter(|(_, sales)| !sales.is_empty()) {
        let mut changes = compare(&app, (*id, show), sales, assigns_seats).await?;
        list.faults.append(&mut changes.faults);
        all.push((*id, show, changes));
    }
    limited.bulk_rows(&app, &caller, compared / COMPARED_PER_ROW).await?;
    list.faults.sort_by_key(|fault| fault.line);
    faults::check(&list.faults, list.unread.as_deref())?;
    check_dates(&app, &caller, &all, notify).await?;

    let columns = list.columns.into_iter().map(|(field, header)| (field.name().to_string(), header)).collect();
    let mut progress = ImportProgress { columns, ..describe(&all, list.notes, is_check) };
    if is_check {
        return Ok(json(StatusCode::OK, &progress, index));
    }
    limited.bulk_rows(&app, &caller, progress.left.min(STEP_TICKETS)).await?;
    let changes: Vec<_> = all.into_iter().map(|(id, _, changes)| (id, changes)).collect();
    let step = app.file_workers.run(user, move || first_step(changes, notify)).await?;
    let issued_at = issue(&app, &caller, limited, step, &mut progress).await?;
    Ok(json(StatusCode::OK, &progress, index.max(issued_at)))
}

fn zone_of(show: &Show) -> Zone {
    show.details.zone.as_deref().and_then(|name| Zone::read(name).ok()).unwrap_or_else(Zone::utc)
}

/// Returns a show and the other dates of its production that take tickets, as a list is read for them, and the log index.
async fn read_run(app: &App, id: ShowId, show: Show) -> Result<(Vec<(ShowId, Show)>, Run, u64), ApiError> {
    if show.is_cancelled() {
        return Err(refused(&Refusal::NotOnSale { show: id, reason: Closed::Cancelled }, 0));
    }
    let (mut dates, mut after, mut index) = (vec![(id, show.clone())], None, 0);
    for _ in 0..DATES_MAX / PAGE_ROWS_MAX {
        let read = |state: &Ledger| query::dates_of_production(state, &show, 0, after.as_ref(), PAGE_ROWS_MAX);
        let seen = app.read(Consistency::Stale, read).await?;
        let takes =
            |(other, date): &(ShowId, Show)| *other != id && !date.is_cancelled() && date.currency == show.currency;
        dates.extend(seen.value.rows.into_iter().filter(takes));
        (after, index) = (seen.value.next, seen.index);
        if after.is_none() {
            break;
        }
    }
    dates.sort_by_key(|(_, date)| date.details.starts_ms);
    let run = Run {
        name: show.details.name,
        currency: show.currency,
        dates: dates.iter().map(|(_, date)| Date { starts_ms: date.details.starts_ms, zone: zone_of(date) }).collect(),
        own: dates.iter().position(|(other, _)| *other == id).unwrap_or_default(),
    };
    Ok((dates, run, index))
}

/// The changes of each date that a list names.
type DateChanges<'a> = [(ShowId, &'a Show, Changes)];

/// Rejects what the ledger would reject only after the earlier dates had their tickets.
async fn check_dates(app: &App, caller: &Caller, all: &DateChanges<'_>, notify: bool) -> Result<(), ApiError> {
    if let Some((id, ..)) = all.iter().find(|(.., changes)| !changes.voided.is_empty()) {
        permitted(app, caller, *id, Permission::Refunds).await?;
    }
    match all.iter().find(|(_, show, changes)| notify && show.status == ShowStatus::Draft && !changes.new.is_empty()) {
        Some(_) => Err(ApiError::conflict(
            "show_not_published",
            "Buyers cannot open the tickets of a draft. Import without emails, or publish all dates first",
        )),
        None => Ok(()),
    }
}

fn describe(all: &DateChanges<'_>, mut notes: Vec<String>, is_check: bool) -> ImportProgress {
    let date = |(id, show, changes): &(ShowId, &Show, Changes)| ImportedDate {
        show_id: *id,
        starts_at: rfc3339(show.details.starts_ms),
        starts: zone_of(show)
            .show(show.details.starts_ms)
            .map(|it| format!("{}, {}", it.day, it.clock))
            .unwrap_or_default(),
        new: changes.new.len(),
        known: changes.known,
        cancelled: changes.voided.len(),
        total: Price::new(changes.new.iter().map(|ticket| ticket.sale.price_minor).sum(), show.currency),
    };
    let dates: Vec<ImportedDate> = all.iter().map(date).collect();
    if let Some(line) = all.iter().flat_map(|(.., changes)| &changes.refunded).min() {
        notes.push(format!("Tickets that were refunded or voided here stay void, as that of line {line}"));
    }
    let new = all.iter().flat_map(|(_, show, changes)| changes.new.iter().map(|ticket| (ticket, show.currency)));
    let mut new: Vec<_> = new.filter(|_| is_check).collect();
    new.sort_by_key(|(ticket, _)| ticket.sale.line);
    let sample = new.into_iter().take(SAMPLE_TICKETS).map(|(NewTicket { sale, place, .. }, currency)| ImportedLine {
        line: sale.line,
        order: sale.order.clone().unwrap_or_default(),
        barcode: sale.barcode.clone().unwrap_or_default(),
        name: sale.name.clone(),
        place: place.clone(),
        price: Price::new(sale.price_minor, currency),
    });
    ImportProgress {
        known: dates.iter().map(|date| date.known).sum(),
        added: 0,
        voided: 0,
        left: dates.iter().map(|date| date.new + date.cancelled).sum(),
        dates,
        columns: Default::default(),
        notes,
        sample: sample.collect(),
    }
}

/// Returns the first commands' arguments, with at most [`STEP_TICKETS`] tickets.
fn first_step(all: Vec<(ShowId, Changes)>, notify: bool) -> Vec<(ShowId, Import)> {
    let batches =
        all.into_iter().flat_map(|(id, changes)| batches::of(changes, notify).into_iter().map(move |it| (id, it)));
    let mut tickets = 0;
    let step = batches.take_while(|(_, import)| {
        tickets += batches::size(import);
        tickets <= STEP_TICKETS
    });
    step.collect()
}

/// Proposes the commands one after the other, and returns the log index of the last one.
async fn issue(
    app: &App,
    caller: &Caller,
    limited: Limited,
    step: Vec<(ShowId, Import)>,
    progress: &mut ImportProgress,
) -> Result<u64, ApiError> {
    let mut index = 0;
    for (show, import) in step {
        for _ in 0..import.orders.iter().filter(|order| import.notify && order.email.is_some()).count() {
            address_quota::take_email(app, limited).await?;
        }
        let (size, voided) = (batches::size(&import), import.voided.len());
        let command = Command::ImportOrders { show, import: Box::new(import), tagged: Default::default() };
        let done = app.propose(caller.actor(), None, command).await?.map_err(|refusal| {
            let error = ApiError::from(refusal);
            // Older routes return 400 for a seat that is taken.
            if error.status() == StatusCode::BAD_REQUEST { error.with_status(StatusCode::CONFLICT) } else { error }
        })?;
        let Reply::Seats { added, .. } = done.reply else { unreachable!("an import replies with numbers") };
        progress.added += added as usize;
        progress.voided += voided;
        progress.left -= size;
        index = done.index;
    }
    Ok(index)
}

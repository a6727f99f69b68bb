//! Tickets that were sold elsewhere, from a file.
//!
//! Each request checks the whole file against the production, and then issues a bounded part of what is missing. The
//! ledger knows each imported ticket, so a client repeats the same request, on any node, until nothing is left.

mod batches;
mod body;
mod compare;
mod dates;
mod doubles;
mod doubts;
pub mod earlier;
mod places;
mod proof;
mod remarks;
mod stock;
mod undo;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_intake::file::columns::Column;
use holdfast_intake::sales::{DateSales, Doubt, Field, Run, Topic};
use holdfast_ledger::command::{Command, ImportFields};
use holdfast_ledger::entities::{Permission, Show, ShowStatus};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::outcome::Reply;
use holdfast_model::imports::{ImportDoubt, ImportProgress, ImportSums, ImportedDate, ImportedLine};
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::IntoParams;

use self::batches::Batch;
use self::body::{ImportBody, ImportRequest};
use self::compare::{Changes, NewTicket, compare};
use self::remarks::Remarks;
use super::view::permitted;
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, QueryOf, address_quota, precondition};
use crate::routes::shows::plan::faults;
use crate::routes::shows::plan::source::PLAN_BODY_BYTES_MAX;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::{IfMatchParam, Problem};

/// The maximum number of tickets that one request issues or voids.
const STEP_TICKETS: usize = 10_000;
/// Comparing this many tickets counts as one issued ticket against the account's rate limit.
const COMPARED_PER_ROW: usize = 100;
/// The number of tickets that a preview lists.
const SAMPLE_TICKETS: usize = 10;
/// The most doubts in a response.
const DOUBTS_MAX: usize = 50;
/// The faults of lines that were read correctly.
const CONFLICTS: [&str; 3] = ["seat_taken", "category_full", "moved"];
const KEEPS_BARCODE: &str = "This ticket was imported before without this barcode, so printed tickets will not admit until \
    you undo that import";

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
/// while `left` is above 0. With `undo`, it takes the file's tickets back in the same way. With `expectedTickets` or
/// `sampleBarcode`, it imports nothing unless they fit. Nor does it while a doubt is unanswered. For the show's staff.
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
    let permission = if request.is_undo { Permission::Refunds } else { Permission::Issue };
    let show = permitted(&app, &caller, id, permission).await?;
    precondition::check_untagged(&headers)?;
    limited.bulk_rows(&app, &caller, 0).await?;
    let (dates, run, index) = dates::read_run(&app, id, show).await?;
    let (mut progress, mut step) = if request.is_undo {
        let files = move || match request.import {
            Some(file) => (file, None),
            None => (request.file(false), Some(request.file(true))),
        };
        let files = app.file_workers.run(user, files).await?;
        let (progress, batches) = undo::plan(&app, &dates, id, files).await?;
        limited.bulk_rows(&app, &caller, (progress.known + progress.left) / COMPARED_PER_ROW).await?;
        (progress, batches)
    } else {
        plan(&app, (&caller, limited), (&dates, run), request, is_check).await?
    };
    if is_check {
        return Ok(json(StatusCode::OK, &progress, index));
    }
    limited.bulk_rows(&app, &caller, progress.left.min(STEP_TICKETS)).await?;
    let mut tickets = 0;
    step.retain(|batch| {
        tickets += batch.size;
        tickets <= STEP_TICKETS
    });
    let done_at = propose(&app, &caller, limited, step, &mut progress).await?;
    Ok(json(StatusCode::OK, &progress, index.max(done_at)))
}

/// Reads a list and compares it with its dates. Returns what it changes, and the commands for that unless `is_check`.
async fn plan(
    app: &App,
    (caller, limited): (&Caller, Limited),
    (dates, run): (&[(ShowId, Show)], Run),
    mut request: ImportRequest,
    is_check: bool,
) -> Result<(ImportProgress, Vec<Batch>), ApiError> {
    let user = Some(caller.signed_in.user);
    let (notify, assigns_seats, source) = (request.notify, request.assigns_seats, request.source.clone());
    let despite_renewal = request.despite_renewal.take();
    let may_be_imported = dates::have_sales(app, dates).await?;
    request.options.may_be_imported = may_be_imported;
    let (expected, confirmed) = (request.options.expected_tickets, request.options.confirmed.clone());
    let barcode = request.options.sample_barcode.clone();
    let read = move || {
        let list = request.read(&run)?;
        let has_dates = list.columns.iter().any(|(field, _)| field.is(Field::Shared(Column::StartsAt)));
        Ok::<_, ApiError>((list, [has_dates, !has_dates].map(|has_dates| request.file(has_dates))))
    };
    let (mut list, files) = app.file_workers.run(user, read).await??;

    let (compared, is_other_sheet) = (list.sales.len(), list.is_other_sheet);
    let none = |_| DateSales { is_other_sheet, source: source.clone(), assigns_seats, ..DateSales::default() };
    let mut by_date: Vec<DateSales> = dates.iter().map(none).collect();
    list.sales.drain(..).for_each(|sale| by_date[sale.date].sales.push(sale));
    list.other_reading.drain(..).for_each(|sale| by_date[sale.date].other_reading.push(sale));
    for (reading, sales) in list.usual_readings.drain(..).enumerate() {
        by_date.iter_mut().for_each(|date| date.usual_readings.push(Vec::new()));
        sales.into_iter().for_each(|sale| by_date[sale.date].usual_readings[reading].push(sale));
    }
    let mut all = Vec::new();
    let is_named = |date: &DateSales| !date.sales.is_empty() || (is_other_sheet && !date.other_reading.is_empty());
    for ((id, show), sales) in dates.iter().zip(by_date).filter(|(_, date)| is_named(date)) {
        let mut changes = compare(app, (*id, show), sales, &mut list.place_columns).await?;
        list.doubts.append(&mut changes.doubts);
        list.faults.append(&mut changes.faults);
        all.push((*id, show, changes));
    }
    limited.bulk_rows(app, caller, compared / COMPARED_PER_ROW).await?;
    list.faults.sort_by_key(|fault| fault.line);
    let add_ons: usize = all.iter().map(|(.., changes)| changes.add_ons).sum();
    let tickets = list.faults.is_empty().then(|| all.iter().map(|(.., changes)| changes.tickets()).sum());
    let admits = |line: &u64| all.iter().all(|(.., changes)| !changes.lines_without_barcodes.contains(line));
    let sample = list.sample.map(|found| Some(found?).filter(admits).ok_or_else(|| KEEPS_BARCODE.to_string()));
    let proof = proof::of((tickets, add_ons), expected, list.explanations, sample);
    if may_be_imported && list.faults.is_empty() && !confirmed.contains(&Topic::New) {
        let doubles = doubles::doubt(app, &all, files).await?;
        list.doubts.splice(..0, doubles);
    }
    // Each date can have the same doubt. The expected number settles those about it, also if it differs.
    let (mut open, is_idle) =
        (Vec::<Doubt>::new(), list.faults.is_empty() && all.iter().all(|(.., it)| it.left() == 0));
    for doubt in list.doubts.into_iter().filter(|doubt| !confirmed.contains(&doubt.topic)).take(DOUBTS_MAX) {
        if !list.warnings.contains(&doubt.text) {
            list.warnings.push(doubt.text.clone());
            let is_settled = is_idle || (doubt.topic == Topic::Count && expected.is_some());
            open.extend((!is_settled).then_some(doubt));
        }
    }
    let doubts: Vec<ImportDoubt> = open.iter().map(doubts::view).collect();
    let explained = |error: ApiError| {
        let error = if doubts.is_empty() { error } else { error.member("doubts", &doubts) };
        proof.iter().fold(error, |error, proof| error.member("proof", proof))
    };
    // The unread columns help only if one of them may mend the fault, and no doubt names it.
    let is_misread = doubts.is_empty() && list.faults.first().is_some_and(|it| !CONFLICTS.contains(&it.code.as_str()));
    faults::check(&list.faults, list.unread.as_deref().filter(|_| is_misread)).map_err(explained)?;
    if !is_check {
        proof.as_ref().map_or(Ok(()), proof::check).and_then(|()| doubts::check(&open)).map_err(explained)?;
    }
    list.warnings.splice(..0, proof.iter().flat_map(|proof| proof.errors()).cloned());
    check_dates(app, caller, &all, notify).await?;

    let columns = list.columns.into_iter().map(|(field, header)| (field.name().to_string(), header)).collect();
    let mut progress = ImportProgress { columns, proof, doubts, ..describe(&all, list.notes, list.warnings) };
    if is_check {
        (progress.sample, progress.scanned) = samples(&all, barcode.as_deref());
    }
    let [file, _] = files;
    let changes: Vec<_> = all.into_iter().filter(|_| !is_check).map(|(id, _, changes)| (id, changes)).collect();
    let fields = ImportFields { file: Some(file), despite_renewal, ..ImportFields::default() };
    let commands =
        move || changes.into_iter().flat_map(|(id, changes)| batches::of(id, changes, notify, &fields)).collect();
    Ok((progress, app.file_workers.run(user, commands).await?))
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

fn describe(all: &DateChanges<'_>, notes: Vec<String>, mut warnings: Vec<String>) -> ImportProgress {
    let date = |(id, show, changes): &(ShowId, &Show, Changes)| ImportedDate {
        new: changes.new.len(),
        known: changes.known,
        cancelled: changes.voided.len(),
        total: Price::new(changes.new.iter().map(|ticket| ticket.sale.price_minor).sum(), show.currency),
        barcodes: changes.barcodes.len(),
        prices: changes.prices.len(),
        sums: Some(ImportSums {
            tickets: changes.tickets(),
            add_ons: changes.add_ons,
            orders: changes.orders,
            paid: Price::new(changes.paid_minor, show.currency),
            free_after: changes.free_after,
        }),
        ..dates::unchanged(*id, show)
    };
    let dates: Vec<ImportedDate> = all.iter().map(date).collect();
    let mut remarks = Remarks::default();
    all.iter().for_each(|(.., changes)| remarks.merge(&changes.remarks));
    // That of the first date that has one stands for the others.
    warnings.extend(all.iter().find_map(|(.., changes)| changes.warning.clone()));
    warnings.extend(remarks.warnings());
    ImportProgress {
        known: dates.iter().map(|date| date.known).sum(),
        left: all.iter().map(|(.., changes)| changes.left()).sum(),
        dates,
        notes: warnings.iter().cloned().chain(remarks.notes()).chain(notes).collect(),
        warnings,
        ..ImportProgress::default()
    }
}

/// Returns the first new tickets as they would be stored, and the one with a barcode.
fn samples(all: &DateChanges<'_>, barcode: Option<&str>) -> (Vec<ImportedLine>, Option<ImportedLine>) {
    let mut new: Vec<(&NewTicket, ShowId, &Show)> = Vec::new();
    for (id, show, changes) in all {
        new.extend(changes.new.iter().map(|ticket| (ticket, *id, *show)));
    }
    new.sort_by_key(|(ticket, ..)| ticket.sale.line);
    let line = |(NewTicket { sale, place, .. }, id, show): &(&NewTicket, ShowId, &Show)| ImportedLine {
        line: sale.line,
        order: sale.order.clone().unwrap_or_default(),
        barcode: sale.barcode.clone().unwrap_or_default(),
        name: sale.name.clone(),
        starts: dates::unchanged(*id, show).starts,
        place: place.clone(),
        price: Price::new(sale.price_minor, show.currency),
    };
    let scanned = new.iter().find(|(ticket, ..)| barcode.is_some() && ticket.sale.barcode.as_deref() == barcode);
    (new.iter().take(SAMPLE_TICKETS).map(line).collect(), scanned.map(line))
}

/// Proposes the commands one after the other, and returns the log index of the last one.
async fn propose(
    app: &App,
    caller: &Caller,
    limited: Limited,
    step: Vec<Batch>,
    progress: &mut ImportProgress,
) -> Result<u64, ApiError> {
    let mut index = 0;
    for Batch { command, size, emails } in step {
        if let Command::ImportOrders { show, .. } = &command {
            let limited = address_quota::of_box_office(app, caller, limited, *show).await?;
            for _ in 0..emails {
                address_quota::take_email(app, limited).await?;
            }
        }
        let cancelled = match &command {
            Command::ImportOrders { import, .. } => Some(import.voided.len()),
            _ => None,
        };
        let done = app.propose(caller.actor(), None, command).await?.map_err(|refusal| {
            let error = ApiError::from(refusal);
            // Older routes return 400 for a seat that is taken.
            if error.status() == StatusCode::BAD_REQUEST { error.with_status(StatusCode::CONFLICT) } else { error }
        })?;
        let Reply::Seats { added: changed, .. } = done.reply else { unreachable!("an import replies with numbers") };
        progress.added += if cancelled.is_some() { changed as usize } else { 0 };
        progress.voided += cancelled.unwrap_or(changed as usize);
        progress.left -= size;
        index = done.index;
    }
    Ok(index)
}

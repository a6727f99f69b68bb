//! Seating plans from files, or from another show.
//!
//! Each request validates the whole plan against the show, and then adds a bounded part of what is missing. The show
//! itself records the progress, so a client repeats the same request, on any node and at any time, until nothing is
//! left.

pub mod faults;
pub mod source;
pub(super) mod stock;

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::plan::{Changes, Plan, ShowCategory, Stock};
use holdfast_ledger::command::{
    Command, Dates, NewCategory, NewSegment, PlannedSegment, PricedCategory, SegmentPoints,
};
use holdfast_ledger::entities::Placement;
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_model::plans::{CategorySeats, PreviewSegment, Progress, RowSeats};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::IntoParams;

use self::faults::{check, field_errors};
use self::source::{PLAN_BODY_BYTES_MAX, PlanBody, Source};
use self::stock::{ShowStock, number_of};
use super::seats::{add_seats, place_seats};
use super::visibility::own_show;
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, QueryOf, precondition};
use crate::routes::organisers::views::organiser_locale;
use crate::routes::tickets::chargeable;
use crate::wire::error::{ApiError, FieldError};
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::IfMatchParam;

/// The maximum number of seats that one request adds.
const STEP_SEATS: usize = 10_000;
/// Comparing this many seats counts as one added seat against the account's rate limit.
const COMPARED_PER_ROW: usize = 100;

/// Other parameters are rejected, because a misspelt `check` would add the seats.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct PlanQuery {
    /// `true`: returns how the plan is interpreted and what it would add, and changes nothing.
    check: Option<bool>,
}

/// `POST /api/shows/:id/plan`: adds the seats of a plan file, or copies the categories and seats of another show. A
/// plan with coordinates also corrects the positions of the seats that the show has. A plan with an error changes
/// nothing. One request adds up to 10,000 seats: repeat it while `left` is above 0.
#[utoipa::path(
    post, path = "/api/shows/{id}/plan", tag = "shows", security(("session" = [])), params(PlanQuery, IfMatchParam),
    request_body = PlanBody,
    responses((status = 200, description = "The progress of the import", body = Progress))
)]
pub async fn import(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    QueryOf(query): QueryOf<PlanQuery>,
    headers: HeaderMap,
    body: JsonBody<PLAN_BODY_BYTES_MAX>,
) -> Result<Response, ApiError> {
    let (id, user, is_check) = (path_id(&id, "id")?, Some(caller.signed_in.user), query.check == Some(true));
    let request = app.file_workers.run(user, move || body.parse_known::<PlanBody>()?.read()).await??;
    let show = own_show(&app, &caller, id).await?;
    precondition::check_untagged(&headers)?;
    limited.bulk_rows(&app, &caller, 0).await?;
    let mut target = ShowStock::read(&app, id, &show).await?;
    let mut source = None;
    let plan = match request.source {
        Source::File(file) => app.file_workers.run(user, move || file.read(show.currency)).await??,
        Source::Show(other) => {
            let mut theirs = ShowStock::read(&app, other, &own_show(&app, &caller, other).await?).await?;
            theirs.mark_kept(&app, other).await?;
            source = Some(other);
            target.adopt(theirs, request.is_other_event)?
        }
    };
    if !is_check && !request.confirm_numbering {
        check(&plan.questions, None)?;
    }
    let compared = plan.seats() + target.seats();
    let ShowStock { stock, existing, copied, index, .. } = target;
    let ids: Vec<CategoryId> = existing.into_iter().map(|(id, _)| id).collect();
    let (own, may_create, is_file) = (ids.len(), request.create_categories, copied.is_none());
    // A category without a name gets one in the organiser's language.
    let locale = app.read(Consistency::Stale, |state| organiser_locale(state, &show)).await?.value;
    let compare = locale.bind(move || compare(plan, &stock, own, may_create, (is_check, is_file)));
    let (changes, moved, mut progress) = app.file_workers.run(user, compare).await??;
    check_chargeable(&app, &changes.categories[own..], show.currency)?;
    let step = if is_check { 0 } else { progress.left.min(STEP_SEATS) };
    limited.bulk_rows(&app, &caller, step + compared / COMPARED_PER_ROW).await?;
    if is_check {
        return Ok(json(StatusCode::OK, &progress, index));
    }
    let priced = changes.categories[own..].iter().map(|category| NewCategory {
        name: category.name.clone(),
        price: show.currency.display(category.price_minor),
        prices: Vec::new(),
        capacity: None,
        by_name_only: holdfast_model::display::names_wheelchair_spaces(&category.name),
    });
    let priced = priced.map(|new| PricedCategory { tax_rate: show.tax_rate(), ..PricedCategory::plain(new) });
    let (ids, created_at) = add_categories(&app, &caller, id, ids, copied.unwrap_or_else(|| priced.collect())).await?;
    let placed_at = place_seats(&app, &caller, limited, id, moved).await?;
    let pictured_at = copy_venue_picture(&app, &caller, source, id).await?;
    let added = add_seats(&app, &caller, id, first_step(changes, &ids)).await?;
    progress.added = (added.added + added.existing) as usize;
    progress.left -= progress.added;
    Ok(json(StatusCode::OK, &progress, index.max(created_at).max(placed_at).max(pictured_at).max(added.index)))
}

/// Gives a show without a picture of its venue that of the show that it copies. Returns the log index, or 0.
async fn copy_venue_picture(app: &App, caller: &Caller, from: Option<ShowId>, show: ShowId) -> Result<u64, ApiError> {
    let Some(from) = from else { return Ok(0) };
    let both = app
        .read(Consistency::Stale, |state| Ok((query::venue_picture(state, from)?, query::venue_picture(state, show)?)));
    let (picture @ Some(_), None) = both.await?.value else { return Ok(0) };
    Ok(app.propose(caller.actor(), None, Command::PutVenuePicture { show, picture }).await??.index)
}

/// Returns what a plan adds to a show, and the positions that it corrects. The first `own` categories of the stock exist.
fn compare(
    plan: Plan,
    stock: &Stock,
    own: usize,
    may_create: bool,
    (is_check, is_file): (bool, bool),
) -> Result<(Changes, Vec<SegmentPoints>, Progress), ApiError> {
    let rows = is_check.then(|| plan.rows().map(|row| RowSeats { place: row.place, seats: row.seats }).collect());
    let text = (is_check && is_file).then(|| plan.to_json(stock.currency));
    let changes = Changes::of(plan.segments, stock, may_create);
    check(&changes.faults, plan.unread.as_deref())?;
    let mut seats = vec![0; changes.categories.len()];
    for (category, segment) in &changes.segments {
        seats[*category] += segment.seats.len();
    }
    let categories = changes.categories.iter().zip(seats).enumerate().map(|(at, (category, seats))| CategorySeats {
        name: category.name.clone(),
        price: stock.currency.display(category.price_minor).to_string(),
        seats,
        new: at >= own,
    });
    let progress = Progress {
        known: changes.known_seats,
        added: 0,
        left: changes.seats(),
        categories: categories.filter(|category| category.new || category.seats > 0).collect(),
        questions: field_errors(&plan.questions).map(|question| question.message.into_owned()).collect(),
        moved: changes.moved_seats(),
        notes: plan.notes.into_iter().chain(changes.notes.iter().cloned()).collect(),
        rows,
        text,
        map: is_check.then(|| changes.result(stock).into_iter().map(PreviewSegment::from).collect()),
    };
    let moved = changes.moved.iter();
    let moved =
        moved.map(|(at, points)| SegmentPoints { number: number_of(&stock.segments[*at]), points: points.clone() });
    let moved = moved.collect();
    Ok((changes, moved, progress))
}

/// Rejects new categories whose price no card can be charged.
fn check_chargeable(app: &App, categories: &[ShowCategory], currency: Currency) -> Result<(), ApiError> {
    for ShowCategory { name, price_minor, .. } in categories.iter().filter(|category| category.price_minor > 0) {
        if let Some(field_error) = chargeable::field_error(app, currency.display(*price_minor), currency) {
            let field_error = FieldError::new(field_error.code, format!("Category “{name}”: {}", field_error.message));
            return Err(ApiError::new(StatusCode::BAD_REQUEST, vec![field_error]));
        }
    }
    Ok(())
}

/// Creates categories, and returns their ids after `ids`, with the log index of the last one.
async fn add_categories(
    app: &App,
    caller: &Caller,
    show: ShowId,
    mut ids: Vec<CategoryId>,
    categories: Vec<PricedCategory>,
) -> Result<(Vec<CategoryId>, u64), ApiError> {
    let mut index = 0;
    for new in categories {
        let done =
            app.propose(caller.actor(), None, new.command(show, None, Dates::One, app.cluster_version())).await??;
        let Reply::Category { category, .. } = done.reply else {
            unreachable!("a command on a category replies with its id")
        };
        ids.push(category);
        index = done.index;
    }
    Ok((ids, index))
}

/// Returns the first missing segments, with at most [`STEP_SEATS`] seats.
fn first_step(changes: Changes, ids: &[CategoryId]) -> Vec<PlannedSegment> {
    let mut seats = 0;
    let step = changes.segments.into_iter().take_while(|(_, segment)| {
        seats += segment.seats.len();
        seats <= STEP_SEATS
    });
    let segments = step.map(|(category, segment)| PlannedSegment {
        segment: NewSegment {
            category: ids[category],
            section: segment.section,
            row: segment.row,
            seats: segment.seats,
            rank: segment.offer.rank,
            best: segment.best,
        },
        placement: Placement { points: segment.points, middle: segment.middle },
        kept: segment.kept,
    });
    segments.collect()
}

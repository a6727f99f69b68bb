//! Adds seats to the plan of an organised show, and corrects their positions.
//!
//! A request is validated as a whole, and then proposed in commands of up to 1,000 seats. The ledger skips segments
//! that the show already has, so an interrupted request can simply be retried.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{Command, NewSegment, PlannedSegment, SegmentPoints};
use holdfast_ledger::entities::Placement;
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{
    BULK_TICKETS_MAX, LABEL_CHARS_MAX, SEATS_PER_SHOW_MAX, SECTIONS_PER_SHOW_MAX, SEGMENT_SEATS_MAX,
};
use holdfast_ledger::outcome::{Bound, Refusal, Reply};
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Serialize;
use serde_json::value::RawValue;
use utoipa::ToSchema;

use super::visibility::own_show;
use crate::app::App;
use crate::extract::body::{BODY_BYTES_MAX, BULK_BODY_BYTES_MAX, JsonBody};
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, precondition};
use crate::wire::error::{ApiError, FieldError, refused};
use crate::wire::fields::{self, FieldErrors, Raw, path_id, request};
use crate::wire::headers::json;
use crate::wire::shapes::{EntityId, IfMatchParam, Problem};

request! {
    /// Segments of a seating plan.
    #[schema(as = NewSeats)]
    pub struct SeatsBody<'a> {
        segments: Required<Vec<SegmentBody>>,
    }
}

request! {
    /// Physically adjacent seats of one row. An aisle or a gap ends a segment.
    #[schema(as = NewSegment)]
    #[serde(rename_all = "camelCase")]
    struct SegmentBody<'a> {
        /// A seated category of the show.
        category_id: Required<EntityId>,
        section: Option<String>,
        row: Option<String>,
        /// 1 to 128 labels, in physical order.
        seats: Required<Vec<String>>,
        /// The lowest rank is the best. By default, earlier segments are better.
        rank: Option<u32>,
        /// The index in `seats` of the best seat. By default, the middle.
        best: Option<u32>,
    }
}

impl SegmentBody<'_> {
    /// `seated`: the categories that a segment may name.
    fn read(&self, seated: &[CategoryId], errors: &mut FieldErrors) -> Option<NewSegment> {
        let category = fields::id(self.category_id).filter(|id| seated.contains(id));
        let category = errors.require(category, "categoryId", "Must be a seated category of this show");
        let mut label = |raw: Raw<'_>, field| {
            let label = errors.optional(raw, fields::scalar, field, "Must be a string").map(|label| tidy(&label));
            label.inspect(|label| errors.check_length(label, field, LABEL_CHARS_MAX)).unwrap_or_default()
        };
        let (section, row) = (label(self.section, "section"), label(self.row, "row"));
        let sent = fields::array(self.seats, SEGMENT_SEATS_MAX).unwrap_or_default();
        let seats: Vec<String> = sent.into_iter().map(|seat| label(Some(seat), "seats")).collect();
        if seats.is_empty() || seats.iter().any(String::is_empty) {
            errors.add("seats", "invalid", format!("A segment has 1 to {SEGMENT_SEATS_MAX} seats, each with a label"));
        }
        let rank = self.rank.and_then(|_| errors.number(self.rank, "rank", 0..=u32::MAX - 1));
        let last = seats.len().saturating_sub(1) as u32;
        let best = self.best.and_then(|_| errors.number(self.best, "best", 0..=last));
        Some(NewSegment { category: category?, section, row, seats, rank, best })
    }
}

/// Reads the segments of a request. The error names the first invalid one.
fn segments_of(body: &JsonBody<BULK_BODY_BYTES_MAX>, seated: &[CategoryId]) -> Result<Vec<NewSegment>, ApiError> {
    let too_many =
        || ApiError::bad_field("segments", "invalid", format!("Send segments with 1 to {SEATS_PER_SHOW_MAX} seats"));
    let sent = fields::array(body.parse_known::<SeatsBody>()?.segments, SEATS_PER_SHOW_MAX as usize);
    let (mut segments, mut named) = (Vec::new(), BTreeSet::new());
    for (at, sent) in
        sent.filter(|sent: &Vec<&RawValue>| !sent.is_empty()).ok_or_else(too_many)?.into_iter().enumerate()
    {
        let mut errors = FieldErrors::default();
        let segment = errors.element("segments", at, sent, |it: SegmentBody, errors| it.read(seated, errors));
        let segment = errors.settle(segment)?;
        let NewSegment { section, row, seats, .. } = &segment;
        let place = (normalised(section), normalised(row));
        if let Some(seat) = seats.iter().find(|seat| !named.insert((place.clone(), normalised(seat)))) {
            let message = format!("The request has section “{section}”, row “{row}”, seat “{seat}” twice").into();
            let twice = FieldError { message, field: Some(format!("segments[{at}].seats").into()), code: "seat_taken" };
            return Err(FieldErrors::one(twice).into_error());
        }
        if named.len() > SEATS_PER_SHOW_MAX as usize {
            return Err(too_many());
        }
        segments.push(segment);
    }
    Ok(segments)
}

/// The result of adding seats.
#[derive(Default, Serialize, ToSchema)]
#[schema(as = AddedSeats)]
pub struct Added {
    pub added: u32,
    /// Seats of segments that the show already had.
    pub existing: u32,
    /// The log index of the last command.
    #[serde(skip)]
    pub index: u64,
}

/// Splits segments into those of one command each. `seats` returns the size of one.
fn in_commands<T>(segments: Vec<T>, seats: impl Fn(&T) -> usize) -> Vec<Vec<T>> {
    let (mut commands, mut size) = (Vec::<Vec<T>>::new(), 0);
    for segment in segments {
        size += seats(&segment);
        match commands.last_mut().filter(|_| size <= BULK_TICKETS_MAX) {
            Some(command) => command.push(segment),
            None => {
                size = seats(&segment);
                commands.push(vec![segment]);
            }
        }
    }
    commands
}

/// Gives segments new points, in as many commands as they need. Returns the log index of the last, or 0.
pub async fn place_seats(
    app: &App,
    caller: &Caller,
    limited: Limited,
    show: ShowId,
    segments: Vec<SegmentPoints>,
) -> Result<u64, ApiError> {
    let mut index = 0;
    for segments in in_commands(segments, |segment| segment.points.len().max(1)) {
        limited.bulk_rows(app, caller, segments.len()).await?;
        index = app.propose(caller.actor(), None, Command::PlaceSeats { show, segments }).await??.index;
    }
    Ok(index)
}

/// Returns the command that adds segments.
fn addition(show: ShowId, segments: Vec<PlannedSegment>) -> Command {
    if segments.iter().any(|it| it.kept != 0 || it.placement != Placement::default()) {
        return Command::AddPlannedSeats { show, segments };
    }
    Command::AddSeats { show, segments: segments.into_iter().map(|planned| planned.segment).collect() }
}

/// Adds segments in as many commands as they need. An error has the number of seats that were `added` before it.
pub async fn add_seats(
    app: &App,
    caller: &Caller,
    show: ShowId,
    segments: Vec<PlannedSegment>,
) -> Result<Added, ApiError> {
    let (mut total, mut sent) = (Added::default(), 0);
    for segments in in_commands(segments, |planned| planned.segment.seats.len()) {
        let count = segments.len() as u32;
        let decided = app.propose(caller.actor(), None, addition(show, segments)).await;
        let done = decided.and_then(|decided| {
            decided.map_err(|mut rejected| {
                if let Refusal::InvalidSegment { at, .. } = &mut rejected.refusal {
                    *at += sent;
                }
                rejected.into()
            })
        });
        let done = done.map_err(|error| error.member("added", &total.added))?;
        let Reply::Seats { added, existing } = done.reply else { unreachable!("adding seats replies with counts") };
        total = Added { added: total.added + added, existing: total.existing + existing, index: done.index };
        sent += count;
    }
    Ok(total)
}

/// `POST /api/shows/:id/seats`: adds segments to the seating plan. Segments that the show already has are skipped, so
/// the request is safe to retry. Seats are added 1,000 at a time; an error has the number that were `added` before it.
#[utoipa::path(
    post, path = "/api/shows/{id}/seats", tag = "shows", security(("session" = [])), params(IfMatchParam),
    request_body = SeatsBody,
    responses(
        (status = 200, description = "The show has the seats", body = Added),
        (status = 409, description = "The show has one of the seats in another segment", body = Problem),
    )
)]
pub async fn add(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody<BULK_BODY_BYTES_MAX>,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let is_small = body.bytes().len() <= BODY_BYTES_MAX;
    if is_small {
        body.parse_known::<SeatsBody>()?;
    }
    let show = own_show(&app, &caller, id).await?;
    precondition::check_untagged(&headers)?;
    limited.bulk_rows(&app, &caller, 0).await?;
    let categories = app.read(Consistency::Stale, |state| query::categories(state, &show)).await?.value;
    let seated = categories.into_iter().filter(|(_, category)| category.capacity().is_none());
    let seated: Vec<CategoryId> = seated.map(|(id, _)| id).collect();
    let segments = match is_small {
        true => segments_of(&body, &seated)?,
        false => app.file_workers.run(Some(caller.signed_in.user), move || segments_of(&body, &seated)).await??,
    };
    limited.bulk_rows(&app, &caller, segments.iter().map(|segment| segment.seats.len()).sum()).await?;
    // The ledger would reject only the command that crosses the limit, after the earlier ones.
    let sections = app.sections.of(&app.node, id, show.segments).await?;
    let mut names: BTreeSet<&str> = sections.names().into_iter().collect();
    let known = names.len();
    names.extend(segments.iter().map(|segment| segment.section.as_str()));
    if names.len() > known.max(SECTIONS_PER_SHOW_MAX) {
        return Err(refused(&Refusal::TooMany { what: Bound::Sections, max: SECTIONS_PER_SHOW_MAX as u32 }, 0));
    }
    let added = add_seats(&app, &caller, id, segments.into_iter().map(PlannedSegment::from).collect()).await?;
    Ok(json(StatusCode::OK, &added, added.index))
}

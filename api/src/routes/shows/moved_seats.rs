//! Moves rows or a section of a seating plan to another category.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::id::CategoryId;
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::BULK_TICKETS_MAX;
use holdfast_ledger::outcome::Reply;
use holdfast_model::shows::MovedSeats;
use http::{HeaderMap, StatusCode};

use super::plan::stock::{ShowStock, number_of};
use super::visibility::own_show;
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, path_id, request};
use crate::wire::headers::json;
use crate::wire::shapes::{EntityId, IfMatchParam};

/// The most seats that one request moves.
const SEATS_MAX: usize = 10_000;

request! {
    /// Seats, and their new category.
    #[schema(as = SeatMove)]
    #[serde(rename_all = "camelCase")]
    pub struct SeatMoveBody<'a> {
        /// A seated category of the show.
        category_id: Required<EntityId>,
        /// Empty for the seats without a section.
        section: Required<String>,
        /// Without it, all rows of the section.
        rows: Option<Vec<String>>,
    }
}

impl SeatMoveBody<'_> {
    /// Returns the category, and the section and rows in the form in which they are compared.
    fn read(&self) -> Result<(CategoryId, String, Option<BTreeSet<String>>), ApiError> {
        let mut errors = FieldErrors::default();
        let category = errors.require(fields::id(self.category_id), "categoryId", "Must be the id of a category");
        let section = errors.require(fields::text(self.section), "section", "Must be a string");
        let labels = |raw: Raw<'_>| serde_json::from_str::<Vec<String>>(raw?.get()).ok();
        let rows = errors.optional(self.rows, labels, "rows", "Must be an array of strings");
        let (category, section) = errors.settle(category.zip(section))?;
        Ok((category, normalised(&section), rows.map(|rows| rows.iter().map(|row| normalised(row)).collect())))
    }
}

/// `POST /api/shows/:id/seats/move`: moves up to 10,000 seats to another category, by row or by section. Locked and
/// sold tickets keep their price and title. It may be repeated.
#[utoipa::path(
    post, path = "/api/shows/{id}/seats/move", tag = "shows", security(("session" = [])), params(IfMatchParam),
    request_body = SeatMoveBody, responses((status = 200, description = "The numbers of seats", body = MovedSeats))
)]
pub async fn move_seats(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (category, section, rows) = body.parse_known::<SeatMoveBody>()?.read()?;
    let show = path_id(&id, "id")?;
    let own = own_show(&app, &caller, show).await?;
    precondition::check_untagged(&headers)?;
    let mut segments = ShowStock::read(&app, show, &own).await?.stock.segments;
    segments.retain(|it| {
        normalised(&it.section) == section && rows.as_ref().is_none_or(|rows| rows.contains(&normalised(&it.row)))
    });
    let Some(longest) = segments.iter().map(|segment| segment.seats.len()).max() else {
        return Err(ApiError::bad_field("rows", "invalid", "This section has no such rows"));
    };
    let seats = segments.iter().map(|segment| segment.seats.len()).sum();
    if seats > SEATS_MAX {
        return Err(ApiError::bad_field(
            "rows",
            "invalid",
            "These are more than 10,000 seats. Move fewer rows at once",
        ));
    }
    limited.bulk_rows(&app, &caller, seats).await?;
    let (mut moved, mut index) = (0, 0);
    for some in segments.chunks(BULK_TICKETS_MAX / longest) {
        let command = Command::MoveSeats {
            show,
            category,
            segments: some.iter().map(number_of).collect(),
            tagged: Default::default(),
        };
        let done = app.propose(caller.actor(), None, command).await??;
        let Reply::Seats { added, existing } = done.reply else { unreachable!("moving seats replies with numbers") };
        (moved, index) = (moved + added + existing, done.index);
    }
    Ok(json(StatusCode::OK, &MovedSeats { moved, stayed: seats as u32 - moved }, index))
}

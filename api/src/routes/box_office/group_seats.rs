//! The seats that staff would issue to a group of any size. Nothing is locked.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::{Permission, SegmentSeats};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::limits::{ORDER_TICKETS_MAX, PAGE_ROWS_MAX};
use holdfast_ledger::query::{self, Page};
use holdfast_model::seat_maps::SeatOffer;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use super::view::permitted;
use crate::app::{App, Ledger};
use crate::extract::session::Caller;
use crate::extract::{PathText, QueryOf};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::{EntityId, Problem};

/// The most pages of a show's segments that are searched.
const PAGES_MAX: usize = 50;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct GroupQuery {
    /// A seated category.
    #[param(value_type = EntityId)]
    category_id: Option<String>,
    #[param(value_type = u32, minimum = 1, maximum = 100)]
    quantity: Option<String>,
}

/// `GET /api/shows/:id/box-office/seats`: returns seats for a group, to issue by their ids. They are the best adjacent
/// ones, or else in the fewest neighbouring rows of one section. For staff who may issue.
#[utoipa::path(
    get, path = "/api/shows/{id}/box-office/seats", tag = "box office", security(("session" = [])), params(GroupQuery),
    responses(
        (status = 200, description = "The seats, row by row", body = Vec<SeatOffer>),
        (status = 409, description = "No section has that many free seats", body = Problem),
    )
)]
pub async fn group_seats(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    QueryOf(query): QueryOf<GroupQuery>,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let show = permitted(&app, &caller, id, Permission::Issue).await?;
    let category: CategoryId = path_id(query.category_id.as_deref().unwrap_or_default(), "categoryId")?;
    let quantity = query.quantity.and_then(|text| text.trim().parse().ok());
    let quantity: usize = quantity.filter(|quantity| (1..=ORDER_TICKETS_MAX).contains(quantity)).ok_or_else(|| {
        ApiError::bad_field("quantity", "invalid", format!("quantity must be 1 to {ORDER_TICKETS_MAX}"))
    })?;
    if !show.categories.contains(&category) {
        return Err(ApiError::not_found("category_not_found"));
    }
    let adjacent = |state: &Ledger| {
        query::category(state, category)?
            .map_or(Ok(None), |row| query::best_seats(state, category, &row, quantity as u32))
    };
    let seen = app.read(Consistency::Stale, adjacent).await?;
    let rows = match seen.value {
        Some(adjacent) => vec![adjacent],
        None => in_rows(&app, id, category, quantity).await?,
    };
    let rows: Vec<_> = rows.into_iter().map(|row| (category, row)).collect();
    Ok(json(StatusCode::OK, &rows.iter().map(SeatOffer::new).collect::<Vec<_>>(), seen.index))
}

async fn in_rows(
    app: &App,
    show: ShowId,
    category: CategoryId,
    quantity: usize,
) -> Result<Vec<SegmentSeats>, ApiError> {
    let (mut segments, mut after) = (Vec::new(), None);
    for _ in 0..PAGES_MAX {
        let read = |state: &Ledger| query::segments(state, show, Some(category), after.as_ref(), PAGE_ROWS_MAX);
        let Page { rows, next } = app.read(Consistency::Stale, read).await?.value;
        segments.extend(rows);
        after = next;
        if after.is_none() {
            break;
        }
    }
    let message = "No section has that many free seats in this category; sell them in parts";
    query::group_seats(&segments, quantity).ok_or_else(|| ApiError::conflict("no_adjacent_seats", message))
}

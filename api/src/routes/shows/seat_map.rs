//! The seating plan of an organised show, with the seats that are free.

use std::collections::BTreeMap;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::{Permission, Show};
use holdfast_ledger::id::{CategoryId, ShowId, TicketId};
use holdfast_ledger::query::{self, Cursor, Page, SegmentView};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::seat_maps::PositionView;
use holdfast_raft::node::Consistency;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::visibility::{found, visible};
use crate::app::{App, Ledger, Reading};
use crate::extract::paging::Paging;
use crate::extract::session::Identity;
use crate::extract::{PageQuery, PathText, QueryOf};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::shapes::EntityId;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct SeatsQuery {
    /// Only this section: one of the show's `sections`.
    section: Option<String>,
    /// Only this category.
    category_id: Option<String>,
}

/// Physically adjacent seats of one row. An aisle or a gap ends a segment.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Segment<'a> {
    /// The segment's number, from 0, in plan order.
    number: u32,
    section: &'a str,
    row: &'a str,
    #[schema(value_type = EntityId)]
    category_id: CategoryId,
    /// The lowest rank is the best.
    rank: u32,
    /// In physical order.
    seats: Vec<PlanSeat<'a>>,
}

#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct PlanSeat<'a> {
    label: &'a str,
    /// The id with which `POST /api/orders` locks the seat.
    #[schema(value_type = EntityId)]
    ticket_id: TicketId,
    free: bool,
    /// `true`: it is free, but its holder can still renew it in a season. Only staff who may issue tickets get this.
    #[serde(skip_serializing_if = "Option::is_none")]
    renewable: Option<bool>,
    /// Absent for a seat that is drawn by its label.
    #[serde(skip_serializing_if = "Option::is_none")]
    position: Option<PositionView>,
}

impl<'a> Segment<'a> {
    fn new(row: &'a SegmentView, renewable: u128) -> Segment<'a> {
        let seats = row.seats.seats.iter().enumerate().map(|(position, (label, ticket))| PlanSeat {
            label,
            ticket_id: *ticket,
            free: row.segment.free >> position & 1 == 1,
            renewable: (renewable >> position & 1 == 1).then_some(true),
            position: row.seats.placement.points.get(position).copied().map(PositionView::from),
        });
        Segment {
            number: row.number,
            section: &row.seats.section,
            row: &row.seats.row,
            category_id: row.segment.category,
            rank: row.segment.rank,
            seats: seats.collect(),
        }
    }
}

/// `GET /api/shows/:id/seats`: returns the segments of the seating plan, in its order and in pages.
#[utoipa::path(
    get, path = "/api/shows/{id}/seats", tag = "shows", security((), ("session" = [])), params(SeatsQuery, PageQuery),
    responses((status = 200, description = "A page of segments", body = Vec<Segment>))
)]
pub async fn list(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    QueryOf(query): QueryOf<SeatsQuery>,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    let id: ShowId = path_id(&id, "id")?;
    let show = found(listing.read_first(&app, |state| visible(state, id, identity.caller())).await?)?.value;
    let seen = read_page(&app, &listing, (id, show.segments), query).await?;
    respond(&app, &listing, &identity, &[&show], &seen).await
}

/// Responds with a page of segments, whose seats are sold for these dates of one organiser.
pub async fn respond(
    app: &App,
    listing: &Paging,
    identity: &Identity,
    dates: &[&Show],
    seen: &Reading<Page<SegmentView>>,
) -> Result<Response, ApiError> {
    let renewing = dates.iter().find(|date| date.seasons().iter().any(|season| season.renews.is_some()));
    let mut renewable = BTreeMap::new();
    if let Some((caller, organiser)) = identity.caller().zip(renewing.and_then(|date| date.organiser)) {
        let may_issue = |state: &Ledger| query::may(state, caller.principal(), organiser, Permission::Issue);
        let rows = if app.node.read(Consistency::Stale, may_issue).await? { &seen.value.rows[..] } else { &[] };
        // One read per segment, so that none delays applying entries.
        for row in rows {
            let read = |state: &Ledger| query::renewable_seats(state, dates, row, app.time_of(state).now_ms);
            renewable.insert(row.number, app.node.read(Consistency::Stale, read).await?);
            tokio::task::yield_now().await;
        }
    }
    Ok(listing.respond(seen, |row| Segment::new(row, renewable.get(&row.number).copied().unwrap_or(0))))
}

/// Reads the requested page of a show that has this number of segments.
pub async fn read_page(
    app: &App,
    listing: &Paging,
    (id, segments): (ShowId, u32),
    query: SeatsQuery,
) -> Result<Reading<Page<SegmentView>>, ApiError> {
    let category = query.category_id.map(|id| path_id(&id, "categoryId")).transpose()?;
    let Some(section) = query.section else {
        return listing.read(app, |state, after, limit| query::segments(state, id, category, after, limit)).await;
    };
    let sections = app.sections.of(&app.node, id, segments).await?;
    let numbers = sections.segments(&section);
    let mut seen = listing.read(app, |state, after, limit| page_of(state, id, numbers, after, limit)).await?;
    seen.value.rows.retain(|row| category.is_none_or(|category| category == row.segment.category));
    Ok(seen)
}

/// Returns a page of the segments with these numbers. Its cursor is the last number.
fn page_of(
    state: &Ledger,
    show: ShowId,
    numbers: &[u32],
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<SegmentView>, StoreError> {
    let after = after.map(|cursor| u32::from_str_radix(&cursor.to_string(), 16).unwrap_or(u32::MAX));
    let rest = &numbers[numbers.partition_point(|number| Some(*number) <= after)..];
    let rows = rest.iter().take(limit).filter_map(|number| query::segment(state, show, *number).transpose());
    let next =
        (rest.len() > limit).then(|| format!("{:08x}", rest[limit - 1]).parse().expect("a cursor is hex digits"));
    Ok(Page { rows: rows.collect::<Result<_, _>>()?, next })
}

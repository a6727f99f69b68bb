//! The sections of a seating plan with their numbers of free seats, for the overview of a seat map.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::Segment;
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use serde::Serialize;
use utoipa::ToSchema;

use super::visibility::{found, visible};
use crate::app::{App, Ledger};
use crate::extract::paging::Paging;
use crate::extract::session::Identity;
use crate::extract::{PageQuery, PathText};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::shapes::EntityId;

/// A page ends with the section in which it has read this many segments.
const SEGMENTS_PER_PAGE: usize = 5_000;

/// A section of the seating plan.
#[derive(Serialize, ToSchema)]
#[schema(as = Section)]
pub struct SectionStock<'a> {
    /// Empty for the seats without a section.
    name: &'a str,
    /// In the order of the plan.
    categories: Vec<CategoryStock>,
}

/// The seats of one category in a section.
#[derive(Serialize, ToSchema)]
#[schema(as = SectionCategory)]
struct CategoryStock {
    #[schema(value_type = EntityId)]
    id: CategoryId,
    free: u32,
}

impl SectionStock<'_> {
    fn add(&mut self, segment: Segment) {
        let free = segment.free.count_ones();
        match self.categories.iter_mut().find(|category| category.id == segment.category) {
            Some(category) => category.free += free,
            None => self.categories.push(CategoryStock { id: segment.category, free }),
        }
    }
}

/// `GET /api/shows/:id/sections`: returns the sections of the seating plan, in its order and in pages, with their free
/// seats. A page may be short, and still have a next one.
#[utoipa::path(
    get, path = "/api/shows/{id}/sections", tag = "shows", security((), ("session" = [])), params(PageQuery),
    responses((status = 200, description = "A page of sections", body = Vec<SectionStock>))
)]
pub async fn list(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    let id: ShowId = path_id(&id, "id")?;
    let seen = found(listing.read_first(&app, |state| visible(state, id, identity.caller())).await?)?;
    respond(&app, &listing, (id, seen.value.segments), seen.index, |_, _| Ok(())).await
}

/// Responds with a page of a show that has this number of segments. `narrow` may take free seats from the segments.
pub async fn respond(
    app: &App,
    listing: &Paging,
    (id, segments): (ShowId, u32),
    log_index: u64,
    mut narrow: impl FnMut(&Ledger, &mut [(u32, Segment)]) -> Result<(), StoreError> + Send,
) -> Result<Response, ApiError> {
    let sections = app.sections.of(&app.node, id, segments).await?;
    let names = sections.names();
    // The cursor is the number of sections on earlier pages.
    let first =
        listing.after.as_ref().map_or(0, |cursor| usize::from_str_radix(&cursor.to_string(), 16).unwrap_or(usize::MAX));
    let (mut rows, mut read) = (Vec::new(), 0);
    for name in names.iter().skip(first).take(listing.limit) {
        let mut section = SectionStock { name, categories: Vec::new() };
        // One read per chunk, so that a long read does not delay applying entries.
        for numbers in sections.segments(name).chunks(PAGE_ROWS_MAX) {
            let segments = app.node.read(Consistency::Stale, |state| {
                let stock = |number: &u32| query::segment_stock(state, id, *number).map(|it| Some(*number).zip(it));
                let mut segments =
                    numbers.iter().filter_map(|it| stock(it).transpose()).collect::<Result<Vec<_>, _>>()?;
                narrow(state, &mut segments).map(|()| segments)
            });
            segments.await?.into_iter().for_each(|(_, segment)| section.add(segment));
            read += numbers.len();
            tokio::task::yield_now().await;
        }
        rows.push(section);
        if read >= SEGMENTS_PER_PAGE {
            break;
        }
    }
    let end = first + rows.len();
    let next = (end < names.len()).then(|| format!("{end:08x}").parse().expect("a cursor is hex digits"));
    Ok(listing.respond_with_page(&Page { rows, next }, log_index, |section| section))
}

//! The drawing of a venue, apart from its seats.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_intake::plan::layout::Layout;
use holdfast_intake::plan::{Front, Segment, outlines};
use holdfast_ledger::entities::Point;
use holdfast_ledger::entities::SegmentSeats;
use holdfast_ledger::id::{CategoryId, TicketId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::labels::seats_label;

/// A point of a plan, from its top left corner. Adjacent seats are about 100 apart, and the front is at the top.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[schema(as = PlanPosition)]
pub struct PositionView {
    pub x: i32,
    pub y: i32,
}

impl From<Point> for PositionView {
    fn from(Point { x, y }: Point) -> PositionView {
        PositionView { x, y }
    }
}

impl From<PositionView> for Point {
    fn from(PositionView { x, y }: PositionView) -> Point {
        Point { x, y }
    }
}

/// The shape and the picture of a show's venue.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = VenueMap)]
#[serde(rename_all = "camelCase")]
pub struct MapView {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<VenuePictureView>,
    /// Empty unless all seats have positions in one plane.
    pub outlines: Vec<OutlineView>,
    /// Whether the seats lie around the front, as in an arena.
    pub surrounds_front: bool,
}

/// The organiser's picture of the venue, a JPEG file.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = VenuePicture)]
pub struct VenuePictureView {
    pub path: String,
    pub width: u32,
    pub height: u32,
}

/// The convex outline around the seats of a section.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = SectionOutline)]
pub struct OutlineView {
    pub section: String,
    pub corners: Vec<PositionView>,
}

impl MapView {
    /// Returns the shape of a venue with these segments, without a picture.
    pub fn of(segments: &[Segment]) -> MapView {
        if !segments.iter().all(Segment::has_points) || !Layout::of(segments).is_true_shape {
            return MapView::default();
        }
        let view = |(section, corners): (String, Vec<Point>)| OutlineView {
            section,
            corners: corners.into_iter().map(PositionView::from).collect(),
        };
        MapView {
            picture: None,
            outlines: outlines(segments).into_iter().map(view).collect(),
            surrounds_front: Front::of_rows(segments) == Some(Front::Middle),
        }
    }
}

/// Free seats in one row and category.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SeatOffer<'a> {
    #[schema(value_type = EntityId)]
    pub category_id: CategoryId,
    pub section: Cow<'a, str>,
    pub row: Cow<'a, str>,
    /// The labels, in physical order.
    pub seats: Vec<Cow<'a, str>>,
    #[schema(value_type = Vec<EntityId>)]
    pub ticket_ids: Vec<TicketId>,
}

impl<'a> SeatOffer<'a> {
    pub fn new((category_id, best): &'a (CategoryId, SegmentSeats)) -> SeatOffer<'a> {
        let (seats, ticket_ids) = best.seats.iter().map(|(label, ticket)| (Cow::from(label), *ticket)).unzip();
        SeatOffer {
            category_id: *category_id,
            section: Cow::from(&best.section),
            row: Cow::from(&best.row),
            seats,
            ticket_ids,
        }
    }

    /// Names its seats, in a section of this name.
    pub fn label(&self, section: &str) -> String {
        seats_label(section, &self.row, &self.seats.iter().map(AsRef::as_ref).collect::<Vec<_>>())
    }
}

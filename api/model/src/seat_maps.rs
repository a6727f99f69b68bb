//! The drawing of a venue, apart from its seats.

use holdfast_intake::plan::layout::Layout;
use holdfast_intake::plan::{Front, Segment, outlines};
use holdfast_ledger::entities::Point;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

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

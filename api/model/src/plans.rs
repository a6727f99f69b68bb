//! The result of adding a seating plan to a show.

use holdfast_intake::plan::{Offer, Segment};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::seat_maps::PositionView;

/// The progress of a plan import.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PlanProgress)]
pub struct Progress {
    /// Seats of the plan that the show had before this request.
    pub known: usize,
    /// Seats that this request has added.
    pub added: usize,
    /// Seats that are still missing. Repeat the request until this is 0.
    pub left: usize,
    /// Seats of the show whose positions the plan corrects.
    pub moved: usize,
    /// The categories of the missing seats.
    pub categories: Vec<CategorySeats>,
    /// Parts of the file with several readings. They need `confirmNumbering`, or `numbering`, `front` or `seatCounts`.
    pub questions: Vec<String>,
    /// Assumptions of the parser that a person should review.
    pub notes: Vec<String>,
    /// With `check`: the seats of each row.
    pub rows: Option<Vec<RowSeats>>,
    /// With `check` of a file: the plan as it was parsed, in a short form that can be sent as `text`.
    pub text: Option<String>,
    /// With `check`: all segments that the show would have.
    pub map: Option<Vec<PreviewSegment>>,
}

/// Adjacent seats in the preview of a plan.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PlanSegment)]
pub struct PreviewSegment {
    pub section: String,
    pub row: String,
    /// The name of its category.
    pub category: String,
    pub seats: Vec<String>,
    /// One for each seat. Empty if the segment is drawn by its labels.
    pub positions: Vec<PositionView>,
    /// The indexes of the seats that the plan keeps back.
    pub kept: Vec<u32>,
}

impl From<Segment> for PreviewSegment {
    fn from(segment: Segment) -> PreviewSegment {
        PreviewSegment {
            kept: (0..segment.seats.len()).filter(|at| segment.is_kept(*at)).map(|at| at as u32).collect(),
            positions: segment.points.into_iter().map(Into::into).collect(),
            section: segment.section,
            row: segment.row,
            category: segment.offer.category.unwrap_or_default(),
            seats: segment.seats,
        }
    }
}

impl From<PreviewSegment> for Segment {
    fn from(view: PreviewSegment) -> Segment {
        Segment {
            section: view.section,
            row: view.row,
            seats: view.seats,
            offer: Offer { category: Some(view.category), ..Offer::default() },
            points: view.positions.into_iter().map(Into::into).collect(),
            kept: view.kept.iter().fold(0, |kept, at| kept | 1_u128.checked_shl(*at).unwrap_or(0)),
            ..Segment::default()
        }
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PlanCategory)]
pub struct CategorySeats {
    pub name: String,
    /// In the show's currency, such as `40.00`.
    pub price: String,
    pub seats: usize,
    /// Whether the plan adds the category to the show.
    pub new: bool,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PlanRow)]
pub struct RowSeats {
    /// Such as `Stalls, row A`.
    pub place: String,
    /// In physical order, with `|` between seats that are not sold as neighbours. Long stretches are abridged.
    pub seats: String,
}

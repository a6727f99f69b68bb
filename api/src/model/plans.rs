//! The result of adding a seating plan to a show.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The progress of a plan import.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PlanProgress)]
pub struct Progress {
    /// Seats of the plan that the show had before this request.
    pub known: usize,
    /// Seats that this request has added.
    pub added: usize,
    /// Seats that are still missing. Repeat the request until this is 0.
    pub left: usize,
    /// The categories of the missing seats.
    pub categories: Vec<CategorySeats>,
    /// Rows whose numbering needs `confirmNumbering` or `numbering`.
    pub questions: Vec<String>,
    /// Assumptions of the parser that a person should review.
    pub notes: Vec<String>,
    /// With `check`: the seats of each row.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rows: Option<Vec<RowSeats>>,
    /// With `check` of a file: the plan as it was parsed, in a short form that can be sent as `text`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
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

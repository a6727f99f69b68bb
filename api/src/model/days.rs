//! The days of a show, and those on which a ticket admits.

use holdfast_events::wire::time::Rfc3339;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// One day of a show. A new day begins at 05:00 at the venue.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Day)]
#[serde(rename_all = "camelCase")]
pub struct DayView {
    /// The day on which the show starts is 1.
    pub number: u32,
    /// Its date at the venue, such as `2031-07-05`.
    pub date: String,
    pub starts_at: Rfc3339,
    /// Absent if the show has no end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<Rfc3339>,
}

/// The days on which a ticket admits.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = Days)]
#[serde(rename_all = "camelCase")]
pub struct DaysView {
    /// The numbers of the show's days on which it admits. Absent for all days, and empty for an add-on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub days: Option<Vec<u32>>,
    /// The dates and times of those days.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub day_times: Vec<DayView>,
}

impl DaysView {
    pub fn is_add_on(&self) -> bool {
        self.days.as_ref().is_some_and(Vec::is_empty)
    }
}

//! "Apply to all coming dates": the choice that every form about one date of a production offers.

use holdfast_intake::moment;

use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// The name of the checkbox, and of the API's parameter.
pub const FIELD: &str = "allDates";
/// Pages of 100 dates that are read.
const PAGES_MAX: usize = 20;

/// Returns the other dates of a show's production that start at `from_ms` or later, the soonest first.
pub async fn other_dates(visit: &Visit, show: &Show, from_ms: u64) -> Result<Vec<Show>, PageError> {
    let (path, from) = (format!("/api{}/dates", show.path()), moment::rfc3339(from_ms).unwrap_or_default());
    let (mut dates, _) = visit.api.rows::<Show>(&path, &[("from", &from)], PAGES_MAX).await?;
    dates.retain(|date| date.id != show.id);
    Ok(dates)
}

/// Returns the other dates that have neither begun nor been cancelled.
pub async fn coming_dates(visit: &Visit, show: &Show) -> Result<Vec<Show>, PageError> {
    let mut dates = other_dates(visit, show, visit.now_ms()).await?;
    dates.retain(|date| !date.is_cancelled());
    Ok(dates)
}

/// Returns whether a form asks for all coming dates.
pub fn is_chosen<const MAX: usize>(form: &Form<MAX>) -> bool {
    !form.get(FIELD).is_empty()
}

/// Returns the query that passes a form's choice on to the API.
pub fn query<const MAX: usize>(form: &Form<MAX>) -> &'static str {
    if is_chosen(form) { "?allDates=true" } else { "" }
}

/// The checkbox of a form.
#[derive(Default)]
pub struct AllDates {
    /// The number of other dates that it concerns. At 0, the form has no checkbox.
    pub others: usize,
    pub is_ticked: bool,
}

impl AllDates {
    /// Returns the checkbox as it was in the form that was `sent`. In a new form it is ticked while nothing is on sale.
    pub async fn read(visit: &Visit, show: &Show, sent: Option<&Form>) -> Result<AllDates, PageError> {
        let dates = coming_dates(visit, show).await?;
        let is_ticked = sent.map_or_else(|| show.is_draft() && dates.iter().all(Show::is_draft), is_chosen);
        Ok(AllDates { others: dates.len(), is_ticked })
    }

    /// `This one and 5 others`
    pub fn label(&self) -> String {
        format!("This one and {} other{}", self.others, if self.others == 1 { "" } else { "s" })
    }
}

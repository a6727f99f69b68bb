//! "Apply to all coming dates": the choice that every form about one date of a production offers.

use holdfast_intake::moment;

use crate::client::error::PageError;
use crate::client::rows::{Rows, WHOLE_ROWS_MAX};
use crate::ui::form::Form;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// The name of the checkbox, and of the API's parameter.
pub const FIELD: &str = "allDates";
/// The dates that a page about one of them reads.
const NEXT_MAX: usize = 20;

async fn dates(visit: &Visit, show: &Show, from_ms: u64, limit: usize) -> Result<Rows<Show>, PageError> {
    let (path, from) = (format!("/api{}/dates", show.path()), moment::rfc3339(from_ms).unwrap_or_default());
    let mut dates = visit.api.rows::<Show>(&path, &[("from", &from)], "", limit).await?;
    let (Rows::Whole(rows) | Rows::Cut { rows, .. }) = &mut dates;
    rows.retain(|date| date.id != show.id);
    Ok(dates)
}

/// Returns the other dates of a show's production that start at `from_ms` or later, the soonest first.
pub async fn other_dates(visit: &Visit, show: &Show, from_ms: u64) -> Result<Vec<Show>, PageError> {
    dates(visit, show, from_ms, WHOLE_ROWS_MAX).await?.whole()
}

/// Returns the first few of [`other_dates`].
pub async fn next_dates(visit: &Visit, show: &Show, from_ms: u64) -> Result<Rows<Show>, PageError> {
    dates(visit, show, from_ms, NEXT_MAX).await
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
pub struct AllDates {
    /// The number of other dates that it concerns. `None`: too many to count.
    others: Option<usize>,
    pub is_ticked: bool,
}

impl AllDates {
    /// Returns the checkbox as it was in the form that was `sent`. In a new form it is ticked while nothing is on sale.
    pub async fn read(visit: &Visit, show: &Show, sent: Option<&Form>) -> Result<AllDates, PageError> {
        let mut is_cut = false;
        let mut dates = next_dates(visit, show, visit.now_ms()).await?.noting(&mut is_cut);
        dates.retain(|date| !date.is_cancelled());
        let is_ticked = match sent {
            Some(form) => is_chosen(form),
            None if !show.is_draft() || !dates.iter().all(Show::is_draft) => false,
            None => !is_cut || coming_dates(visit, show).await?.iter().all(Show::is_draft),
        };
        Ok(AllDates { others: (!is_cut).then_some(dates.len()), is_ticked })
    }

    /// Returns whether the form has the checkbox.
    pub fn has_others(&self) -> bool {
        self.others != Some(0)
    }

    /// `This one and 5 others`
    pub fn label(&self) -> String {
        match self.others {
            None => "This one and all others".into(),
            Some(1) => "This one and 1 other".into(),
            Some(others) => format!("This one and {others} others"),
        }
    }
}

//! One page of a production's dates for its staff, from a day that they can choose.

use holdfast_intake::moment;
use http::Uri;

use crate::client::api::{parameter, query};
use crate::client::error::PageError;
use crate::ui::day::Day;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

pub struct DateList {
    /// The soonest first, with drafts and cancelled ones.
    pub dates: Vec<Show>,
    /// The value of the field with the first day. May be empty.
    pub from: String,
    /// The query of the next page.
    pub next: Option<String>,
    /// The production may have other dates.
    pub is_part: bool,
}

impl DateList {
    /// Reads at most `limit` dates that start at `earliest_ms` or later, at the position in the page's query. `day`
    /// applies if that has none.
    pub async fn read(
        visit: &Visit,
        show: &Show,
        (earliest_ms, day): (u64, Option<Day>),
        limit: usize,
    ) -> Result<DateList, PageError> {
        let uri: Uri = visit.path.parse().unwrap_or_default();
        let (day, cursor) = (Day::read(&parameter(&uri, "from")).or(day), parameter(&uri, "cursor"));
        let from_ms = day.map_or(0, |day| day.at(0, &show.as_seat().zone())).max(earliest_ms);
        let (from, start) = (day.map(Day::field).unwrap_or_default(), moment::rfc3339(from_ms).unwrap_or_default());
        let (path, mut next) = (format!("/api{}/dates", show.path()), None);
        let rows = visit.api.rows::<Show>(&path, &[("from", &start)], &cursor, limit).await?;
        let dates = rows.paged(&mut next, |cursor| query(&[("from", from.as_str()), ("cursor", cursor)]));
        Ok(DateList { dates, is_part: next.is_some() || day.is_some() || !cursor.is_empty(), from, next })
    }
}

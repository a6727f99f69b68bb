//! Reads the API's lists: a part, whose reader has to say where it was cut, or everything.

use serde::de::DeserializeOwned;

use super::api::{Api, query};
use super::error::PageError;

/// The most rows of one response.
const RESPONSE_ROWS_MAX: usize = 100;
/// Further requests for one read, since a filter can leave responses short.
const SHORT_RESPONSES_MAX: usize = 10;
/// The most rows of a list that is needed whole: as many as a show has seats.
pub const WHOLE_ROWS_MAX: usize = holdfast_ledger::limits::SEATS_PER_SHOW_MAX as usize;

/// Rows of a list. Each way to get at them deals with the rest of the list.
#[must_use]
pub enum Rows<T> {
    /// The list ends with these.
    Whole(Vec<T>),
    /// More may follow, from the cursor `next` on.
    Cut { rows: Vec<T>, next: String },
}

impl<T> Rows<T> {
    /// Returns the rows, or an error if the list was cut.
    pub fn whole(self) -> Result<Vec<T>, PageError> {
        match self {
            Rows::Whole(rows) => Ok(rows),
            Rows::Cut { .. } => Err(PageError::conflict("too_many", "This list is too long to be read at once")),
        }
    }

    /// Returns the rows, and sets `is_cut` if more may follow.
    pub fn noting(self, is_cut: &mut bool) -> Vec<T> {
        *is_cut |= matches!(self, Rows::Cut { .. });
        let (Rows::Whole(rows) | Rows::Cut { rows, .. }) = self;
        rows
    }

    /// Returns the rows, and sets `next_page` to the `link` for the cursor of the following ones.
    pub fn paged(self, next_page: &mut Option<String>, link: impl FnOnce(&str) -> String) -> Vec<T> {
        let (rows, next) = match self {
            Rows::Whole(rows) => (rows, None),
            Rows::Cut { rows, next } => (rows, Some(link(&next))),
        };
        *next_page = next;
        rows
    }

    /// `12`, or `more than 100`. Empty if there is no row.
    pub fn counted(&self) -> String {
        match self {
            Rows::Whole(rows) | Rows::Cut { rows, .. } if rows.is_empty() => String::new(),
            Rows::Whole(rows) => rows.len().to_string(),
            Rows::Cut { rows, .. } => format!("more than {}", rows.len()),
        }
    }
}

impl Api {
    /// Reads at most `limit` rows of a list. The empty `cursor` is its start.
    pub async fn rows<T: DeserializeOwned>(
        &self,
        path: &str,
        pairs: &[(&str, &str)],
        cursor: &str,
        limit: usize,
    ) -> Result<Rows<T>, PageError> {
        let (mut rows, mut next) = (Vec::new(), cursor.to_string());
        for _ in 0..limit.div_ceil(RESPONSE_ROWS_MAX) + SHORT_RESPONSES_MAX {
            let left = (limit - rows.len()).min(RESPONSE_ROWS_MAX).to_string();
            let asked = query(&[pairs, &[("limit", left.as_str()), ("cursor", next.as_str())]].concat());
            let response = self.get(format!("{path}{asked}")).uncounted().send().await?;
            rows.extend(response.json::<Vec<T>>()?);
            let Some(cursor) = response.next_cursor() else { return Ok(Rows::Whole(rows)) };
            next = cursor;
            if rows.len() >= limit {
                break;
            }
        }
        Ok(Rows::Cut { rows, next })
    }

    /// Reads a whole list, or fails.
    pub async fn all_rows<T: DeserializeOwned>(&self, path: &str, pairs: &[(&str, &str)]) -> Result<Vec<T>, PageError> {
        self.rows(path, pairs, "", WHOLE_ROWS_MAX).await?.whole()
    }
}

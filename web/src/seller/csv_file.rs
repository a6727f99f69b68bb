//! Streams a list of the API as a file for spreadsheets (RFC 4180). It holds one page at a time, so the file may have
//! any length.

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use futures_util::{StreamExt, stream};
use http::header;
use serde::de::DeserializeOwned;

use crate::client::api::{Api, query};
use crate::client::error::PageError;

/// Excel needs the byte order mark to read a file as UTF-8.
const BYTE_ORDER_MARK: &str = "\u{feff}";

/// The content of a file.
pub trait CsvRows: Send + 'static {
    type Item: DeserializeOwned;
    const COLUMNS: &'static [&'static str];

    /// Returns the rows for one item of the list. Users' text has to pass `guard_formula`.
    fn rows(&mut self, item: &Self::Item) -> Vec<Vec<String>>;
}

/// A list of the API.
pub struct List {
    pub path: String,
    /// The parameters of its query.
    pub filter: Vec<(&'static str, String)>,
}

/// Returns the lines of some items. The first ones of a file follow its header.
pub fn lines<R: CsvRows>(rows: &mut R, items: &[R::Item], is_first: bool) -> Result<Vec<u8>, csv::Error> {
    let mut bytes = Vec::from(if is_first { BYTE_ORDER_MARK } else { "" });
    let mut builder = csv::WriterBuilder::new();
    // Spreadsheets in many locales split unquoted cells at semicolons. The writer quotes cells that contain the comment
    // character.
    builder.terminator(csv::Terminator::CRLF).comment(Some(b';'));
    let mut writer = builder.from_writer(&mut bytes);
    if is_first {
        writer.write_record(R::COLUMNS)?;
    }
    for row in items.iter().flat_map(|item| rows.rows(item)) {
        writer.write_record(row)?;
    }
    writer.flush()?;
    drop(writer);
    Ok(bytes)
}

struct Download<R> {
    api: Api,
    list: List,
    rows: R,
}

impl<R: CsvRows> Download<R> {
    /// Returns the lines of the page at `cursor`, and the cursor of the next one.
    async fn page(&mut self, cursor: &str) -> Result<(Vec<u8>, Option<String>), PageError> {
        let mut pairs = vec![("limit", "100"), ("cursor", cursor)];
        for (name, value) in &self.list.filter {
            pairs.push((*name, value.as_str()));
        }
        let path = format!("{}{}", self.list.path, query(&pairs));
        let response = self.api.get(path).uncounted().send().await?;
        let lines = lines(&mut self.rows, &response.json::<Vec<R::Item>>()?, cursor.is_empty());
        Ok((lines.map_err(|_| PageError::ours())?, response.next_cursor()))
    }
}

/// Responds with the file. If a later page cannot be read, the response is aborted, and the browser reports a failed
/// download.
pub async fn download<R: CsvRows>(
    api: &Api,
    list: List,
    rows: R,
    disposition: &'static str,
) -> Result<Response, PageError> {
    let mut download = Download { api: api.clone(), list, rows };
    let (first, next) = download.page("").await?;
    // The rest is read after the page has ended, from a state that is at least as new.
    download.api = api.local();
    let rest = stream::try_unfold((download, next), |(mut download, cursor)| async move {
        let Some(cursor) = cursor else { return Ok(None) };
        let page = download.page(&cursor).await;
        let (lines, next) = page.map_err(|error| std::io::Error::other(error.message().to_string()))?;
        Ok::<_, std::io::Error>(Some((lines, (download, next))))
    });
    let headers = [(header::CONTENT_TYPE, "text/csv; charset=utf-8"), (header::CONTENT_DISPOSITION, disposition)];
    Ok((headers, Body::from_stream(stream::iter([Ok(first)]).chain(rest))).into_response())
}

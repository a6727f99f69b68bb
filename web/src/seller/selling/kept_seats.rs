//! Reads the seats of a show that are kept back.

use serde::de::DeserializeOwned;

use crate::client::error::PageError;
use crate::client::rows::Rows;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// Returns the kept seats, the unsold ones first. Each kind has at most `limit`.
pub async fn read<T: DeserializeOwned>(visit: &Visit, show: &Show, limit: usize) -> Result<Rows<T>, PageError> {
    let path = format!("/api{}/tickets", show.path());
    let mut seats = match visit.api.rows(&path, &[("status", "withdrawn")], "", limit).await? {
        Rows::Whole(unsold) => unsold,
        cut => return Ok(cut),
    };
    let mut sold = visit.api.rows(&path, &[("status", "kept_sold")], "", limit).await?;
    let (Rows::Whole(rows) | Rows::Cut { rows, .. }) = &mut sold;
    seats.append(rows);
    *rows = seats;
    Ok(sold)
}

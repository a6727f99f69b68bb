//! Reads the seats of a show that are kept back.

use serde::de::DeserializeOwned;

use crate::client::error::PageError;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// Returns the kept seats, the unsold ones first, and whether those are all. Each kind has at most `pages` of 100.
pub async fn read<T: DeserializeOwned>(visit: &Visit, show: &Show, pages: usize) -> Result<(Vec<T>, bool), PageError> {
    let path = format!("/api{}/tickets", show.path());
    let (mut seats, is_whole) = visit.api.rows::<T>(&path, &[("status", "withdrawn")], pages).await?;
    let (sold, has_all_sold) = visit.api.rows::<T>(&path, &[("status", "kept_sold")], pages).await?;
    seats.extend(sold);
    Ok((seats, is_whole && has_all_sold))
}

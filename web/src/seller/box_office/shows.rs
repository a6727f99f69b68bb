//! Reads the shows for which the box office works.

use crate::client::error::PageError;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

pub async fn read_show(visit: &Visit, id: &str) -> Result<Show, PageError> {
    visit.signed_in()?;
    let show = visit.api.show(id).await?;
    visit.work_for(show.organiser_id);
    Ok(show)
}

/// The number of shows that are read at the same time, so that they share the leader's confirmation.
pub const SHOWS_AT_ONCE: usize = 25;

/// Returns the organiser's published shows, the coming ones first, and whether those are all.
pub async fn published(visit: &Visit, with_past: bool) -> Result<(Vec<Show>, bool), PageError> {
    visit.signed_in()?;
    let (mut shows, is_whole) = crate::seller::selling::listed::own_shows(visit, with_past).await?;
    shows.retain(|show| show.is_organised() && !show.is_draft());
    Ok((shows, is_whole))
}

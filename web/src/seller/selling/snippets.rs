//! The snippets with which an organiser's own site shows dates and prices, each with a preview.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;

use super::all_dates::other_dates;
use super::show::own;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::Show;
use crate::ui::visit::Visit;

#[derive(Template)]
#[template(path = "sell_snippets.html")]
struct SnippetsPage {
    chrome: Chrome,
    show: Show,
    /// The page of a published date, if there is one. A draft has no public list of dates, and may be deleted.
    public_date: Option<String>,
}

impl SnippetsPage {
    /// Returns the id, the heading and the linked page of each snippet. Only an organiser with a profile has a page.
    fn snippets(&self) -> Vec<(&'static str, &'static str, String)> {
        let organiser = self.show.organiser_id.filter(|_| self.show.seller.is_some());
        let mut snippets = vec![
            ("prices", "This date, with its prices", self.show.path()),
            (
                "dates",
                "All dates of this event",
                format!("{}/dates", self.public_date.clone().unwrap_or(self.show.path())),
            ),
        ];
        snippets.extend(organiser.map(|id| ("events", "All your events", format!("/organisers/{id}"))));
        snippets
    }
}

/// `GET /sell/shows/{id}/embed`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let others = if show.is_draft() { other_dates(&visit, &show, 0).await? } else { Vec::new() };
    let public_date = others.iter().chain([&show]).find(|date| !date.is_draft()).map(Show::path);
    ok(&SnippetsPage { chrome: Chrome::new(&visit, "sell"), show, public_date })
}

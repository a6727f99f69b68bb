//! The shows that an embedded link stands for, as a visitor without a cookie sees them.

use bytes::Bytes;
use holdfast_language::{Locale, t};
use holdfast_ledger::id::{ShowId, UserId};
use http::StatusCode;
use serde_json::json;

use super::rows::Row;
use crate::client::api::Api;
use crate::client::error::PageError;
use crate::shop::shows::dates;
use crate::ui::locale::page_tag;
use crate::ui::script_texts::PerLanguage;
use crate::ui::state::Pages;
use crate::ui::views::{Show, ShowList};

/// The most dates in a listing. The link leads to the others.
const DATES_MAX: &str = "50";

/// The page to which an embedded link leads.
#[derive(Debug, Clone, Copy)]
pub enum Subject {
    Show(ShowId),
    Dates(ShowId),
    Organiser(UserId),
}

impl Subject {
    pub fn of_page(path: &str) -> Option<Subject> {
        match path.trim_end_matches('/').split('/').collect::<Vec<_>>()[..] {
            ["shows", id] => id.parse().ok().map(Subject::Show),
            ["shows", id, "dates"] => id.parse().ok().map(Subject::Dates),
            ["organisers", id] => id.parse().ok().map(Subject::Organiser),
            _ => None,
        }
    }

    async fn shows(self, api: &Api, now_ms: u64) -> Result<Vec<Show>, PageError> {
        match self {
            Subject::Show(id) => Ok(vec![api.show(id).await?]),
            Subject::Dates(id) => {
                let show = api.show(id).await?;
                let response = api.get(dates::path(&show, now_ms, DATES_MAX, "")).send().await?;
                dates::listed(&show, now_ms, &response)
            }
            Subject::Organiser(id) => {
                // The list alone would be empty for an organiser who has no page.
                api.get(format!("/api/organisers/{id}")).send().await?;
                let list = ShowList::read(api, &[("organiser", &id.to_string()), ("limit", DATES_MAX)]).await?;
                Ok(list.shows)
            }
        }
    }
}

pub struct Listing {
    subject: Subject,
    shows: Vec<Show>,
    /// The shop's first language, for a site in a language that has no catalogue.
    pub default_locale: Locale,
    responses: PerLanguage<Bytes>,
}

impl Listing {
    /// Returns `None` if the subject has no page. `api` has no session.
    pub async fn read(pages: &Pages, api: &Api, subject: Subject) -> Result<Option<Listing>, PageError> {
        let shows = match subject.shows(api, pages.app.now_ms()).await {
            Err(error) if error.status == StatusCode::NOT_FOUND => return Ok(None),
            shows => shows?.into_iter().map(Show::without_long_texts).collect(),
        };
        let default_locale =
            Locale::of(crate::ui::brand::current(pages).await.languages().first().map_or("en", String::as_str));
        Ok(Some(Listing { subject, shows, default_locale, responses: PerLanguage::new() }))
    }

    /// Returns the response in the current language. `note` stands in place of an empty list.
    pub fn json(&self) -> Bytes {
        let response = || {
            let shows = self.shows.iter();
            let (rows, note): (Vec<Row>, &str) = match self.subject {
                Subject::Show(_) => (shows.flat_map(Row::of_show_and_prices).collect(), ""),
                Subject::Dates(_) => {
                    (shows.map(|show| Row::of_date(show, &self.shows)).collect(), t!("event-there-no-further-dates"))
                }
                Subject::Organiser(_) => (shows.map(Row::of_show).collect(), t!("organiser-no-coming-events")),
            };
            let note = if rows.is_empty() { note } else { "" };
            json!({ "language": page_tag(), "rows": rows, "note": note }).to_string().into()
        };
        self.responses.current(response).clone()
    }
}

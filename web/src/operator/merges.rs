//! The preview of a merge of two open shows, and its confirmation.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::id::ShowId;
use holdfast_model::listings::{MergePreviewView, MergeProgressView, StayingTicket};
use http::{StatusCode, Uri};
use serde_json::json;
use xxhash_rust::xxh3::xxh3_64;

use super::desk::{OperatorLayout, done};
use super::open_shows;
use crate::client::api::{encoded, parameter};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::Form;
use crate::ui::shown::NOTHING_DONE;
use crate::ui::views::{Show, Ticket};
use crate::ui::visit::Visit;
use crate::ui::when::{Moment, MomentExt};

#[derive(Template)]
#[template(path = "operator_merge.html")]
struct MergePage {
    chrome: Chrome,
    desk: OperatorLayout,
    show: Show,
    into: Show,
    /// Of the show, and of its target.
    buyers: (u32, u32),
    /// Unsent tickets, each with its deadline after the merge.
    deadlines: Vec<(Ticket, Moment)>,
    staying: Vec<(Ticket, Option<String>)>,
    is_partial: bool,
}

impl MergePage {
    /// `into` is the target's id, or the address of one of its pages.
    async fn read(visit: &Visit, id: &str, uri: &Uri, into: &str) -> Result<MergePage, PageError> {
        let (chrome, desk) = OperatorLayout::new(visit, "overview", uri)?;
        let unknown = || PageError::bad("invalid", "Paste the address of the other event’s page");
        let into: ShowId = into.split(['/', '?', '#']).find_map(|part| part.trim().parse().ok()).ok_or_else(unknown)?;
        let path = format!("/api/operator/shows/{}/merge?into={into}", encoded(id));
        let found: MergePreviewView<'static> = match visit.api.get(path).json().await {
            Err(error) if error.code() == "show_not_found" => return Err(unknown()),
            found => found?,
        };
        Ok(MergePage {
            chrome,
            desk,
            show: found.show,
            into: found.into,
            buyers: (found.buyers, found.into_buyers),
            deadlines: found.deadlines.into_iter().map(|close| (close.ticket.into(), close.send_by)).collect(),
            staying: staying(found.staying),
            is_partial: found.partial,
        })
    }

    /// Returns the number of buyers whose tickets move, and a hash of the warnings. The operator confirms both.
    fn shown(&self) -> String {
        let close = self.deadlines.iter().map(|(ticket, _)| ticket.id.as_str());
        let staying = self.staying.iter().map(|(ticket, _)| ticket.id.as_str());
        format!("{}-{:016x}", self.buyers.0, xxh3_64(close.chain(["/"]).chain(staying).collect::<String>().as_bytes()))
    }
}

/// Returns the tickets that stay behind, each with the id of the target's ticket for its seat, if there is one.
pub fn staying(tickets: Vec<StayingTicket<'static>>) -> Vec<(Ticket, Option<String>)> {
    tickets.into_iter().map(|stays| (stays.ticket.into(), stays.other_ticket_id.map(|id| id.to_string()))).collect()
}

/// `GET /operator/shows/{id}/merge?into=`
pub async fn preview(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    match MergePage::read(&visit, &id, &uri, &parameter(&uri, "into")).await {
        Ok(shown) => ok(&shown),
        Err(error) => open_shows::respond(&visit, &id, &uri, Some(error)).await,
    }
}

/// `POST /operator/shows/{id}/merge`: begins the merge if its warnings are those that were shown, or continues it.
pub async fn merge(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    let mut now = match MergePage::read(&visit, &id, &uri, form.get("into")).await {
        Ok(now) => now,
        Err(error) => return open_shows::respond(&visit, &id, &uri, Some(error)).await,
    };
    if now.show.merged_into_id.is_none() && form.get("shown") != now.shown() {
        now.desk.alert = NOTHING_DONE.into();
        return page(StatusCode::CONFLICT, &now);
    }
    let path = format!("/operator{}", now.show.path());
    match visit.api.post(format!("/api{path}/merge"), json!({ "into": now.into.id })).json::<MergeProgressView>().await
    {
        Ok(progress) => done(&path, if progress.tickets_left == 0 && progress.done { "merged" } else { "merging" }),
        Err(error) => open_shows::respond(&visit, &id, &uri, Some(error)).await,
    }
}

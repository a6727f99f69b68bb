//! The URL of a show, which outlives a move and a sell-out.

use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_ledger::id::ShowId;
use http::Uri;

use super::code::BuyersShow;
use super::open::{self, OpenShow, PageQuery};
use super::organised;
use crate::client::error::PageError;
use crate::ui::chrome::ok;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};

/// Moves of an open show's tickets that one request follows.
const MOVES_MAX: usize = 8;

/// `GET /shows/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let Query(asked) = Query::<PageQuery>::try_from_uri(&uri).unwrap_or_default();
    let read = BuyersShow::read(&visit, &id).await?;
    if read.show.is_organised() {
        return ok(&organised::page_of(&visit, read, asked.tickets).await);
    }
    let BuyersShow { show, .. } = read;
    if let Some(successor) = successor(&visit, &show).await? {
        return Ok(go(&format!("{}?moved=true", successor.path())));
    }
    ok(&open::page_of(&visit, OpenShow::of_show(&visit, &show).await?, &asked))
}

fn leads_to(show: &Show) -> Option<ShowId> {
    show.merged_into_id.or(show.successor_id.filter(|_| show.is_deserted()))
}

/// Returns the show that has the tickets of a deserted or merged one now.
async fn successor(visit: &Visit, show: &Show) -> Result<Option<Show>, PageError> {
    let (mut next, is_merged) = (leads_to(show), show.merged_into_id.is_some());
    for _ in 0..MOVES_MAX {
        let Some(id) = next else { break };
        let show = visit.api.show(id).await?;
        next = leads_to(&show);
        if next.is_none() && (is_merged || !show.is_deserted()) {
            return Ok(Some(show));
        }
    }
    Ok(None)
}

//! The operator's page about an open show: its pictures, the shows that it may duplicate, and its merge.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::listings::MergePreviewView;
use holdfast_model::seat_maps::MapView;
use http::{StatusCode, Uri};

use super::desk::{OperatorLayout, done};
use super::merges;
use crate::client::api::{ApiResponse, encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::Form;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::upload::{PictureForm, picked};
use crate::ui::views::{Show, Ticket};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/operator/shows/{id}", Load::Exempt, show)
        .form("/operator/shows/{id}", "/picture", Load::Exempt, set_picture)
        .form("/operator/shows/{id}", "/remove-picture", Load::Exempt, remove_picture)
        .form("/operator/shows/{id}", "/lift", Load::Exempt, lift)
        .page("/operator/shows/{id}/merge", Load::Exempt, merges::preview)
        .form("/operator/shows/{id}/merge", "", Load::Exempt, merges::merge)
}

#[derive(Template)]
#[template(path = "operator_show.html")]
struct ShowPage {
    chrome: Chrome,
    desk: OperatorLayout,
    show: Show,
    venue: MapView,
    /// Open shows that may be the same event.
    similar: Vec<Show>,
    /// The show into which it is merged.
    target: Option<Show>,
    /// Its tickets whose seats the target has too, each with the id of the target's ticket.
    staying: Vec<(Ticket, Option<String>)>,
}

impl ShowPage {
    /// Returns the number of its tickets that are on sale, held or sold.
    fn tickets(&self) -> u64 {
        self.show.counts().all().0
    }

    fn has_tickets_to_move(&self) -> bool {
        self.tickets() > 0 && self.staying.is_empty()
    }
}

/// Responds with the page, and the reason why an action has failed.
pub async fn respond(visit: &Visit, id: &str, uri: &Uri, error: Option<PageError>) -> Result<Response, PageError> {
    let (chrome, mut desk) = OperatorLayout::new(visit, "overview", uri)?;
    let status = match error {
        Some(error) if !error.is_correctable() => return Err(error),
        Some(error) => {
            desk.alert(&error);
            error.status
        }
        None => StatusCode::OK,
    };
    let show = visit.api.show(id).await?;
    if show.is_organised() || !visit.is_raised {
        return Err(PageError::no_page());
    }
    let venue = visit.api.get(format!("/api{}/map", show.path())).uncounted().json().await?;
    let (mut similar, mut target, mut staying) = (Vec::<Show>::new(), None, Vec::new());
    if let Some(into) = show.merged_into_id {
        target = Some(visit.api.show_uncounted(into).await?);
        // There is no preview once either show has begun.
        let preview = visit.api.get(format!("/api/operator{}/merge?into={into}", show.path())).uncounted();
        if let Ok(preview) = preview.json::<MergePreviewView<'static>>().await {
            staying = merges::staying(preview.staying);
        }
    } else {
        let asked = query(&[("name", &show.name), ("venue", show.venue()), ("startsAt", show.starts_at.iso())]);
        similar = visit.api.get(format!("/api/shows/similar{asked}")).uncounted().json().await?;
        similar.retain(|other| other.id != show.id && !other.is_organised());
    }
    page(status, &ShowPage { chrome, desk, show, venue, similar, target, staying })
}

/// `GET /operator/shows/{id}`
async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    respond(&visit, &id, &uri, None).await
}

async fn settled(
    visit: &Visit,
    (id, uri): (&str, &Uri),
    result: Result<ApiResponse, PageError>,
    what: &str,
) -> Result<Response, PageError> {
    match result {
        Ok(_) => done(&format!("/operator/shows/{}", encoded(id)), what),
        Err(error) => respond(visit, id, uri, Some(error)).await,
    }
}

/// Returns the API's path of the venue's picture if `venue` is not empty, and else that of the show's.
fn picture_path(id: &str, venue: &str) -> String {
    format!("/api/shows/{}{}/picture", encoded(id), if venue.is_empty() { "" } else { "/map" })
}

/// `POST /operator/shows/{id}/picture`
async fn set_picture(visit: Visit, Path(id): Path<String>, uri: Uri, form: PictureForm) -> Result<Response, PageError> {
    OperatorLayout::new(&visit, "overview", &uri)?;
    let result = match picked(&form) {
        Some(file) => visit.api.put_file(picture_path(&id, form.get("venue")), file).send().await,
        None => Err(PageError::bad("required", "Choose a picture first")),
    };
    settled(&visit, (&id, &uri), result, "saved").await
}

/// `POST /operator/shows/{id}/remove-picture`
async fn remove_picture(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    OperatorLayout::new(&visit, "overview", &uri)?;
    settled(&visit, (&id, &uri), visit.api.delete(picture_path(&id, form.get("venue"))).send().await, "saved").await
}

/// `POST /operator/shows/{id}/lift`
async fn lift(visit: Visit, Path(id): Path<String>, uri: Uri, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let lifted = visit.api.delete(format!("/api/operator/shows/{}/merge", encoded(&id))).send().await;
    settled(&visit, (&id, &uri), lifted, "lifted").await
}

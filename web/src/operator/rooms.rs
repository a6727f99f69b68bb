//! The active waiting rooms, and the ceiling of their common pace.

use askama::Template;
use axum::response::Response;
use holdfast_model::operator::rooms::{CeilingView, SourceName};
use http::Uri;
use serde_json::json;

use super::desk::{ListQuery, OperatorLayout, ROWS, done};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::shop::room::view::Room;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::money::Grouped;
use crate::ui::visit::Visit;

const CEILING: &str = "/api/operator/room-ceiling";
const FIELD: &str = "passesPerSecond";

type Ceiling = CeilingView;

#[derive(Template)]
#[template(path = "operator_rooms.html")]
struct RoomsPage {
    chrome: Chrome,
    desk: OperatorLayout,
    rooms: Vec<Room>,
    /// The cursor of further rooms.
    next: Option<String>,
    ceiling: Ceiling,
    form_state: FormState,
}

impl RoomsPage {
    async fn read(visit: &Visit, uri: &Uri) -> Result<RoomsPage, PageError> {
        let (chrome, desk) = OperatorLayout::new(visit, "rooms", uri)?;
        let asked = query(&[("limit", ROWS), ("cursor", &ListQuery::of(uri).cursor)]);
        let listed = visit.api.get(format!("/api/operator/rooms{asked}")).send().await?;
        let ceiling: Ceiling = visit.api.get(CEILING).json().await?;
        let own =
            if ceiling.source == SourceName::Operator { ceiling.passes_per_second.to_string() } else { String::new() };
        let form_state = FormState::of(&[(FIELD, &own)]);
        Ok(RoomsPage { chrome, desk, rooms: listed.json()?, next: listed.next_cursor(), ceiling, form_state })
    }
}

/// `GET /operator/rooms`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    ok(&RoomsPage::read(&visit, &uri).await?)
}

/// `POST /operator/rooms/ceiling`
pub async fn set_ceiling(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let request = match form.get(FIELD).trim() {
        "" => visit.api.delete(CEILING),
        // The API names the bounds when it rejects 0.
        typed => visit.api.put(CEILING, json!({ FIELD: typed.parse::<u32>().unwrap_or(0) })),
    };
    match request.send().await {
        Ok(_) => done("/operator/rooms", "saved"),
        Err(error) if error.is_correctable() => {
            page(error.status, &RoomsPage { form_state: form.refused(&error), ..RoomsPage::read(&visit, &uri).await? })
        }
        Err(error) => Err(error),
    }
}

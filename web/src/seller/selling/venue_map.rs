//! The organiser's page about the seat map: the picture of the venue, and the positions of the seats.

use askama::Template;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_intake::plan::layout::{Bounds, Layout};
use holdfast_intake::text::guard_formula;
use holdfast_ledger::entities::Point;
use holdfast_model::seat_maps::MapView;
use http::{Uri, header};
use serde_json::json;

use super::show::own;
use crate::client::api::{ApiResponse, encoded};
use crate::client::error::PageError;
use crate::seller::import::off_thread;
use crate::shop::shows::plan::Segment;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::Form;
use crate::ui::refusal_message::refusal_message;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::upload::{PictureForm, picked};
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/sell/shows/{id}/map", Load::Exempt, show)
        .page("/sell/shows/{id}/map/positions.csv", Load::Exempt, positions)
        .form("/sell/shows/{id}/map", "/picture", Load::Exempt, set_picture)
        .form("/sell/shows/{id}/map", "/remove-picture", Load::Exempt, remove_picture)
        .form("/sell/shows/{id}/map", "/remove-positions", Load::Exempt, remove_positions)
        .form("/sell/shows/{id}/map", "/all-dates", Load::Exempt, apply)
}

#[derive(Template)]
#[template(path = "sell_map.html")]
struct MapPage {
    chrome: Chrome,
    show: Show,
    venue: MapView,
    notice: &'static str,
    alert: String,
}

fn api_path(id: &str, rest: &str) -> String {
    format!("/api/shows/{}/map{rest}", encoded(id))
}

async fn read(visit: &Visit, id: &str, notice: &'static str, alert: String) -> Result<MapPage, PageError> {
    let (show, venue) = (own(visit, id).await?, visit.api.get(api_path(id, "")).uncounted().json().await?);
    Ok(MapPage { chrome: Chrome::new(visit, "sell"), show, venue, notice, alert })
}

/// `GET /sell/shows/{id}/map`
async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let notice = match uri.query() {
        Some("done=saved") => "The map is saved for this date.",
        Some("done=applied") => "All coming dates have this map.",
        _ => "",
    };
    ok(&read(&visit, &id, notice, String::new()).await?)
}

async fn settled(
    visit: &Visit,
    id: &str,
    result: Result<ApiResponse, PageError>,
    done: &str,
) -> Result<Response, PageError> {
    match result {
        Ok(_) => Ok(go(&format!("/sell/shows/{}/map?done={done}", encoded(id)))),
        Err(error) if error.is_correctable() => {
            page(error.status, &read(visit, id, "", refusal_message(&error)).await?)
        }
        Err(error) => Err(error),
    }
}

/// `POST /sell/shows/{id}/map/picture`
async fn set_picture(visit: Visit, Path(id): Path<String>, form: PictureForm) -> Result<Response, PageError> {
    visit.signed_in()?;
    let result = match picked(&form) {
        Some(file) => visit.api.put_file(api_path(&id, "/picture"), file).send().await,
        None => Err(PageError::bad("required", "Choose a picture first")),
    };
    settled(&visit, &id, result, "saved").await
}

/// `POST /sell/shows/{id}/map/remove-picture`
async fn remove_picture(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    settled(&visit, &id, visit.api.delete(api_path(&id, "/picture")).send().await, "saved").await
}

/// `POST /sell/shows/{id}/map/remove-positions`
async fn remove_positions(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    settled(&visit, &id, visit.api.delete(api_path(&id, "/positions")).send().await, "saved").await
}

/// `POST /sell/shows/{id}/map/all-dates`
async fn apply(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    settled(&visit, &id, visit.api.post(api_path(&id, "/all-dates"), json!({})).send().await, "applied").await
}

/// `GET /sell/shows/{id}/map/positions.csv`: returns every seat where it is drawn, as a plan that can be imported.
async fn positions(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let path = format!("/api{}/seats", show.path());
    let segments = visit.api.all_rows::<Segment>(&path, &[]).await?;
    let file = off_thread(&visit.pages, &visit, move || file_of(&show, &segments)).await?;
    let headers = [
        (header::CONTENT_TYPE, "text/csv; charset=utf-8"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"positions.csv\""),
    ];
    Ok((headers, file.ok_or_else(PageError::ours)?).into_response())
}

fn file_of(show: &Show, segments: &[Segment]) -> Option<Vec<u8>> {
    let lines = Layout::of(&segments.iter().map(Segment::outline).collect::<Vec<_>>()).lines;
    let corner = Bounds::of_lines(&lines).min;
    let in_seats = |units: i32| (f64::from(units) / f64::from(Point::SEAT)).to_string();
    // An empty cell would continue the one above it.
    let cell = |text: &str| if text.is_empty() { "n/a".to_string() } else { guard_formula(text).into_owned() };
    // Spreadsheets recognise UTF-8 by its byte order mark.
    let mut table = csv::Writer::from_writer("\u{feff}".as_bytes().to_vec());
    table.write_record(["section", "row", "seat", "category", "x", "y"]).ok()?;
    for (at, points) in lines.into_iter().flatten() {
        let Segment { section, row, category_id, seats } = &segments[at];
        let category = show.category(category_id);
        let category = category.map_or("", |category| &*category.name);
        for (seat, point) in seats.iter().zip(points) {
            let (x, y) = (in_seats(point.x - corner.x), in_seats(point.y - corner.y));
            table.write_record([cell(section), cell(row), cell(&seat.label), cell(category), x, y]).ok()?;
        }
    }
    table.into_inner().ok()
}

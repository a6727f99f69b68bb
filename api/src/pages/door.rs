//! The tickets of an order as one file for the phone. It opens at the door without a network, because all that it shows
//! is in it.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::{HeaderValue, header};

use super::api::encoded;
use super::chrome::ok;
use super::error::PageError;
use super::views::{Bought, order_number};
use super::visit::Visit;

/// A ticket and its code, an SVG image.
struct Pass {
    ticket: Bought,
    code: String,
}

#[derive(Template)]
#[template(path = "door.html")]
struct DoorFile {
    number: String,
    passes: Vec<Pass>,
}

/// `GET /orders/{id}/door.html`
pub async fn save(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    visit.buyer()?;
    let bought: Vec<Bought> = visit.api.get(format!("/api/orders/{}/tickets", encoded(&id))).json().await?;
    let mut passes = Vec::with_capacity(bought.len());
    for ticket in bought {
        let image = visit.api.get(ticket.qr.as_str()).uncounted().send().await?;
        passes.push(Pass { code: inline(&String::from_utf8_lossy(image.bytes())), ticket });
    }
    let number = order_number(&id);
    let name = HeaderValue::try_from(format!("attachment; filename=\"tickets-{number}.html\""));
    let mut response = ok(&DoorFile { number, passes })?;
    response.headers_mut().insert(header::CONTENT_DISPOSITION, name.map_err(|_| PageError::no_page())?);
    Ok(response)
}

/// Returns an image without the lines that only a separate file has.
fn inline(svg: &str) -> String {
    svg.find("<svg").map_or("", |start| &svg[start..]).to_string()
}

//! Best available in Holdfast: a show with standing tickets or with a seated hall.

use std::net::SocketAddr;

use hyper::header::HeaderValue;
use serde_json::{Value, json};

use crate::Outcome;
use crate::http::{Http, body_text, prepare, success};
use crate::work::{PRICE, ROW_SEATS, Work};

/// Rows of one section, which is one request.
const SECTION_ROWS: usize = 20;

/// Puts a show with `count` tickets on sale, and returns its id.
pub async fn publish(address: SocketAddr, organiser: &HeaderValue, work: Work, count: usize) -> Outcome<String> {
    let mut http = Http::open(address).await?;
    let mut post = async |path: &str, body: Value| -> Outcome<String> {
        let reply = prepare(&mut http, path, Some(organiser), |_| body_text(&body)).await?;
        Ok(success(path, &reply)?["id"].as_str().unwrap_or_default().to_string())
    };
    let show = json!({
        "name": format!("Bench {}", rand::random::<u32>()), "venue": "Hall", "timeZone": "UTC",
        "startsAt": "2099-06-01T19:00:00Z", "currency": "USD",
    });
    let id = post("/api/shows", show).await?;
    let mut category = json!({ "name": "Tickets", "price": PRICE });
    if work.is_standing() {
        category["capacity"] = count.into();
    }
    let category = post(&format!("/api/shows/{id}/categories"), category).await?;
    if work == Work::Adjacent {
        let seats: Vec<String> = (1..=ROW_SEATS).map(|seat| seat.to_string()).collect();
        let row = |number: usize| {
            let (section, row) = ((number / SECTION_ROWS + 1).to_string(), (number % SECTION_ROWS + 1).to_string());
            json!({ "categoryId": category, "section": section, "row": row, "seats": seats })
        };
        for section in (0..count / ROW_SEATS).map(row).collect::<Vec<_>>().chunks(SECTION_ROWS) {
            post(&format!("/api/shows/{id}/seats"), json!({ "segments": section })).await?;
        }
    }
    post(&format!("/api/shows/{id}/publish"), Value::Null).await?;
    Ok(id)
}

/// Returns the path and the body of an order.
pub fn order(show: &str, work: Work) -> (String, String) {
    let quantity = if work == Work::Adjacent { 2 } else { 1 };
    (format!("/api/shows/{show}/orders"), format!(r#"{{"quantity":{quantity},"maxPrice":{PRICE}}}"#))
}

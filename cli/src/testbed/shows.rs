//! Plain shows for drills, an organiser who puts them on sale, and guests who buy the best available tickets.

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_events::wire::time::rfc3339;
use reqwest::Method;
use serde_json::{Value, json};

use crate::client::{Account, ApiRequest, Client};
use crate::failure::Failure;

const DAY_MS: u64 = 86_400_000;
/// The time of day at which sample shows start, in UTC.
const EVENING_MS: u64 = 19 * 3_600_000;

/// A show to put on sale.
#[derive(Debug, Clone, Copy)]
pub struct SampleShow {
    pub name: &'static str,
    pub venue: &'static str,
    pub days_ahead: u64,
    /// Names, prices and stock.
    pub categories: &'static [(&'static str, &'static str, Stock)],
}

/// The stock of a category.
#[derive(Debug, Clone, Copy)]
pub enum Stock {
    /// At most 26 rows.
    Seated {
        rows: u8,
        seats: u32,
    },
    Standing(u32),
}

/// A play with numbered seats.
pub const SEATED: SampleShow = SampleShow {
    name: "The Tempest",
    venue: "Harbour Theatre",
    days_ahead: 14,
    categories: &[
        ("Stalls", "48.00", Stock::Seated { rows: 12, seats: 24 }),
        ("Balcony", "29.50", Stock::Seated { rows: 5, seats: 20 }),
    ],
};

/// A concert without seats.
pub const STANDING: SampleShow = SampleShow {
    name: "Northern Lights Live",
    venue: "The Old Depot",
    days_ahead: 21,
    categories: &[("Standing", "35.00", Stock::Standing(800))],
};

impl SampleShow {
    /// Creates and publishes the show, and returns its id.
    pub async fn publish(&self, client: &Client, organiser: &Account) -> Result<String, Failure> {
        let now_ms = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64;
        let starts = rfc3339((now_ms / DAY_MS + self.days_ahead) * DAY_MS + EVENING_MS);
        let show = json!({ "name": self.name, "venue": self.venue, "timeZone": "Europe/London", "startsAt": starts, "currency": "USD" });
        let id = id_of(&post(client, organiser, "/api/shows", Some(show)).await?);
        for (name, price, stock) in self.categories {
            let mut category = json!({ "name": name, "price": price });
            if let Stock::Standing(capacity) = stock {
                category["capacity"] = json!(capacity);
            }
            let category = post(client, organiser, &format!("/api/shows/{id}/categories"), Some(category)).await?;
            if let Stock::Seated { rows, seats } = *stock {
                let labels: Vec<String> = (1..=seats).map(|seat| seat.to_string()).collect();
                let segment = |row: u8| json!({ "categoryId": category["id"], "section": name, "row": char::from(b'A' + row), "seats": labels });
                let segments = json!({ "segments": (0..rows).map(segment).collect::<Vec<_>>() });
                post(client, organiser, &format!("/api/shows/{id}/seats"), Some(segments)).await?;
            }
        }
        post(client, organiser, &format!("/api/shows/{id}/publish"), None).await?;
        Ok(id)
    }
}

/// Lets a new guest lock the best `quantity` tickets of a show and pay for them. Returns the order as it was locked.
pub async fn buy_as_guest(client: &Client, show: &str, email: &str, quantity: u32) -> Result<Value, Failure> {
    let guest = client.guest(email, rand::random_range(0..client.nodes())).await?;
    let order =
        post(client, &guest, &format!("/api/shows/{show}/orders"), Some(json!({ "quantity": quantity }))).await?;
    let payment = json!({ "orderId": order["id"], "token": "tok_visa", "email": email });
    post(client, &guest, "/api/payments", Some(payment)).await?;
    Ok(order)
}

/// Returns the number of sold tickets of a show.
pub async fn sold(client: &Client, show: &str) -> Result<u64, Failure> {
    let show = client.send(ApiRequest::get(format!("/api/shows/{show}"))).await?.expect(200, "the show")?;
    Ok(show["categories"].as_array().into_iter().flatten().filter_map(|category| category["sold"].as_u64()).sum())
}

/// Sends a request under a new idempotency key, and returns the body of its successful response.
pub async fn post(client: &Client, by: &Account, path: &str, body: Option<Value>) -> Result<Value, Failure> {
    let request = body.map_or_else(|| ApiRequest::new(Method::POST, path), |body| ApiRequest::post(path, body));
    let request = request.by(by).key(rand::random::<u128>().to_string()).at(rand::random_range(0..client.nodes()));
    let reply = client.send(request).await?;
    match reply.status {
        200..300 => Ok(reply.body),
        _ => Err(Failure::failed(format!("{path}: {}", reply.complaint()))),
    }
}

/// Returns the id in a response.
pub fn id_of(entity: &Value) -> String {
    entity["id"].as_str().unwrap_or_default().to_string()
}

//! The show that goes on sale.

use reqwest::Method;
use serde_json::{Value, json};

use super::site::Site;
use crate::client::{Account, ApiRequest};
use crate::failure::Failure;
use crate::testbed::sale::Seller;
use crate::testbed::shows::{id_of, post};

const ROW_SEATS: u32 = 50;
const SECTION_SEATS: u32 = 1_000;

/// A published show.
pub struct Stadium {
    pub id: String,
    pub organiser: Account,
}

impl Stadium {
    /// Closes the waiting room. Those who gave up would otherwise keep a share of the pace from the next on-sale.
    pub async fn close_room(&self, site: &Site) -> Result<(), Failure> {
        let close = ApiRequest::new(Method::DELETE, format!("/api/shows/{}/room", self.id)).by(&self.organiser);
        site.client.send(close).await?.expect(204, "closing the waiting room").map(drop)
    }
}

/// Creates and publishes a show with a seated and a standing category. It has a new organiser,
/// because a session ends after a quarter of an hour.
pub async fn publish(site: &Site, seats: u32, standing: u32, has_room: bool) -> Result<Stadium, Failure> {
    publish_in_sections(site, seats, SECTION_SEATS, standing, has_room).await
}

/// Publishes a show that has only seats, and these further `details`.
pub async fn publish_with(site: &Site, seats: u32, details: Value) -> Result<Stadium, Failure> {
    create(site, seats, SECTION_SEATS, 0, details).await
}

/// Like [`publish`], with so many seats in a section. Sections are numbered from 1.
pub async fn publish_in_sections(
    site: &Site,
    seats: u32,
    section_seats: u32,
    standing: u32,
    has_room: bool,
) -> Result<Stadium, Failure> {
    let stadium = create(site, seats, section_seats, standing, json!({})).await?;
    if has_room {
        let room = ApiRequest::put(format!("/api/shows/{}/room", stadium.id), json!({ "mode": "anonymous" }));
        site.client.send(room.by(&stadium.organiser)).await?.expect(200, "the waiting room")?;
    }
    Ok(stadium)
}

async fn create(
    site: &Site,
    seats: u32,
    section_seats: u32,
    standing: u32,
    mut show: Value,
) -> Result<Stadium, Failure> {
    let name = format!("{:08x}", rand::random::<u32>());
    let organiser = Seller::sign_up(&site.client, &format!("{name}@holdfast.example"), "bench-password").await?;
    let profile =
        json!({ "name": "Stadium Events", "address": "1 Stadium Road\nSpringfield", "taxNumber": "US-123456" });
    let saved = site.client.send(ApiRequest::put("/api/organisers/me", profile).by(&organiser.account)).await?;
    // With a profile, each purchase has a receipt.
    saved.expect(200, "the organiser's profile")?;
    let send = async |path: String, body: Option<Value>| post(&site.client, &organiser.account, &path, body).await;
    show["name"] = format!("Tour {name}").into();
    for (field, value) in
        [("venue", "Stadium"), ("timeZone", "UTC"), ("startsAt", "2099-06-01T19:00:00Z"), ("currency", "USD")]
    {
        show[field] = value.into();
    }
    let id = id_of(&send("/api/shows".into(), Some(show)).await?);
    let categories = format!("/api/shows/{id}/categories");
    if seats > 0 {
        let category = id_of(&send(categories.clone(), Some(json!({ "name": "Seats", "price": "80.00" }))).await?);
        let section_rows = section_seats / ROW_SEATS;
        let rows = (0..seats.div_ceil(ROW_SEATS)).map(|number| row(&category, number, seats, section_rows));
        for section in rows.collect::<Vec<Value>>().chunks(section_rows as usize) {
            send(format!("/api/shows/{id}/seats"), Some(json!({ "segments": section }))).await?;
        }
    }
    if standing > 0 {
        send(categories, Some(json!({ "name": "Standing", "price": "50.00", "capacity": standing }))).await?;
    }
    send(format!("/api/shows/{id}/publish"), None).await?;
    Ok(Stadium { id, organiser: organiser.account })
}

/// Returns row `number` of a stadium with `seats` in all.
fn row(category: &str, number: u32, seats: u32, section_rows: u32) -> Value {
    let labels: Vec<String> = (1..=ROW_SEATS.min(seats - number * ROW_SEATS)).map(|seat| seat.to_string()).collect();
    let (section, row) = ((number / section_rows + 1).to_string(), (number % section_rows + 1).to_string());
    json!({ "categoryId": category, "section": section, "row": row, "seats": labels })
}

//! Creates the drafts of a form, and gives each its picture and tickets.
//!
//! Every step is idempotent, so an interrupted form continues where it stopped. A draft whose tickets are rejected is
//! deleted again.

use holdfast_api::for_pages::IDEMPOTENCY_REPLAYED;
use holdfast_model::plans::Progress;
use serde_json::{Value, json};

use crate::client::api::Api;
use crate::client::error::PageError;
use crate::seller::selling::details::Details;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// Everything that a form asks for.
#[derive(Default)]
pub struct Drafts {
    /// The details of each date.
    pub dates: Vec<Details>,
    pub picture: Option<Vec<u8>>,
    /// Bodies of `POST /api/shows/{id}/categories`.
    pub categories: Vec<Value>,
    /// The body of `POST /api/shows/{id}/plan`.
    pub plan: Option<Value>,
    /// The body of `PUT /api/shows/{id}/room`.
    pub room: Option<Value>,
}

type PlanProgress = Progress;

impl Drafts {
    /// Creates them all under the form's key. `created` gets the ids of the drafts that exist, also after an error.
    pub async fn create(&self, api: &Api, key: &str, created: &mut Vec<String>) -> Result<(), PageError> {
        let mut production = self.dates.first().map(|first| first.0["productionId"].clone()).unwrap_or_default();
        for (number, Details(body)) in self.dates.iter().enumerate() {
            let key = if key.is_empty() { String::new() } else { format!("{key}-{number}") };
            let mut body = body.clone();
            body["productionId"] = production;
            let response = api.post("/api/shows", body).once(&key).uncounted().send().await?;
            let show: Show = response.json()?;
            production = json!(show.production_id);
            let stocked = self.stock(api, &show).await;
            // A draft of an earlier attempt may have been worked on since.
            if stocked.as_ref().is_err_and(PageError::is_correctable)
                && !response.headers.contains_key(IDEMPOTENCY_REPLAYED)
            {
                api.delete(format!("/api{}", show.path())).uncounted().send().await?;
            } else {
                created.push(show.id.to_string());
            }
            stocked?;
        }
        Ok(())
    }

    pub async fn stock(&self, api: &Api, show: &Show) -> Result<(), PageError> {
        let path = format!("/api{}", show.path());
        if let Some(picture) = self.picture.as_ref().filter(|_| show.picture.is_none()) {
            api.put_file(format!("{path}/picture"), picture.clone()).uncounted().send().await?;
        }
        for category in &self.categories {
            api.post(format!("{path}/categories"), category.clone()).uncounted().send().await?;
        }
        if let Some(plan) = &self.plan {
            while api.post(format!("{path}/plan"), plan.clone()).uncounted().json::<PlanProgress>().await?.left > 0 {}
        }
        if let Some(room) = &self.room {
            api.put(format!("{path}/room"), room.clone()).uncounted().send().await?;
        }
        Ok(())
    }
}

/// Returns the body that gives another date the waiting room of this one.
pub async fn room_of(visit: &Visit, show: &Show) -> Result<Value, PageError> {
    let room: Value = visit.api.get(format!("/api{}/room", show.path())).json().await?;
    Ok(json!({ "mode": room["mode"], "accountsCreatedBefore": room["accountsCreatedBefore"] }))
}

/// The most seats that one form adds, in all its dates. An account may add as many in a minute.
const SEATS_MAX: usize = 100_000;

pub fn check_seats(seats: usize, dates: usize) -> Result<(), PageError> {
    if dates == 1 || seats * dates <= SEATS_MAX {
        return Ok(());
    }
    let message =
        "One form adds at most 100,000 seats in all its dates. Enter fewer dates, and add the others afterwards.";
    Err(PageError::bad("too_many_seats", message))
}

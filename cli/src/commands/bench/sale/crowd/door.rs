//! The door of another show, whose staff search for guests by name on a gate's page.

use std::time::Duration;

use futures_util::future::join_all;
use futures_util::{StreamExt, TryStreamExt, stream};
use hyper::StatusCode;
use serde_json::json;
use tokio::time::{Instant, sleep_until};

use super::shop::Shop;
use crate::commands::bench::sale::browser::{Browser, Step, html};
use crate::commands::bench::sale::buyer::{Exit, HOLDER_TIMEOUT, expect};
use crate::commands::bench::sale::site::Site;
use crate::commands::bench::sale::stadium;
use crate::failure::Failure;
use crate::testbed::shows::post;

pub const SEARCHES_PER_S: u32 = 2;
const ISSUES_IN_FLIGHT: usize = 32;

pub struct Door {
    /// The path of the gate's page.
    gate: String,
    guests: u32,
}

impl Door {
    /// Publishes a show, and issues a ticket to each of so many named guests.
    pub async fn prepare(site: &Site, guests: u32) -> Result<Door, Failure> {
        let show = stadium::publish(site, 0, guests, false).await?;
        let issue_path = format!("/api/shows/{}/issue", show.id);
        let issue = async |guest: u32| {
            let order = json!({ "quantity": 1, "method": "cash", "name": format!("Anna Guest{guest:06}") });
            post(&site.client, &show.organiser, &issue_path, Some(order)).await.map(drop)
        };
        stream::iter(0..guests).map(issue).buffer_unordered(ISSUES_IN_FLIGHT).try_collect::<()>().await?;
        let gates = format!("/api/shows/{}/gates", show.id);
        let gate = post(&site.client, &show.organiser, &gates, Some(json!({ "name": "North" }))).await?;
        Ok(Door { gate: format!("/gates/{}/{}", show.id, gate["token"].as_str().unwrap_or_default()), guests })
    }

    /// Lets staff search for `duration`, even if earlier searches still wait. Each comes from a new address, so that a
    /// slow build gets as many as a fast one.
    pub async fn search(&self, shop: &Shop, duration: Duration) {
        let start = Instant::now();
        let search = async |number: u32| {
            sleep_until(start + Duration::from_secs(1) * number / SEARCHES_PER_S).await;
            let found = self.find(shop.visitors.browser(number), rand::random_range(0..self.guests)).await;
            shop.counter.lock().searches.add(found);
        };
        join_all((0..(duration.as_secs_f64() * f64::from(SEARCHES_PER_S)).ceil() as u32).map(search)).await;
    }

    async fn find(&self, mut browser: Browser, guest: u32) -> Result<(), Exit> {
        let path = format!("{}?q=guest{guest:06}", self.gate);
        let response = browser.get(Step::Page, Instant::now() + HOLDER_TIMEOUT, &path).await;
        // The page repeats the search, but only a result has the first name.
        match html(&expect(Step::Page, response, StatusCode::OK)?).contains(&format!("Anna Guest{guest:06}")) {
            true => Ok(()),
            false => Err(Exit::Failed("a page without the guest".into())),
        }
    }
}

//! What the crowd comes for: a stadium with one contested section, and a loose ticket on the front page.

use holdfast_measure::http::Response;
use hyper::StatusCode;
use hyper::header::CONTENT_ENCODING;
use serde_json::json;
use tokio::time::Instant;

use super::counts::Counter;
use super::visitors::Visitors;
use crate::client::ApiRequest;
use crate::commands::bench::prepare::{PRICE, TIMEOUT};
use crate::commands::bench::sale::args::SaleArgs;
use crate::commands::bench::sale::browser::{Step, header};
use crate::commands::bench::sale::buyer::expect;
use crate::commands::bench::sale::loser::seats_of;
use crate::commands::bench::sale::site::Site;
use crate::commands::bench::sale::stadium;
use crate::failure::Failure;
use crate::testbed::sale::Seller;

const SECTION_SEATS: u32 = 500;
/// The contested seats are a fifth of their section, so a loser is offered others nearby.
const CONTESTED_PART: usize = 5;
const CONTESTED_MIN: usize = 2;

pub struct Shop {
    /// The id of the stadium's show.
    pub show: String,
    /// The path of the contested section's seat map.
    pub map: String,
    /// The seats that are locked before the sale, and that losers want. Each is `TICKET=PRICE`, as in the map's form.
    pub contested: Vec<String>,
    pub visitors: Visitors,
    pub counter: Counter,
    seller: Seller,
    loose_ticket: String,
}

impl Shop {
    pub async fn prepare(site: &Site, args: &SaleArgs) -> Result<Shop, Failure> {
        let seller = Seller::sign_up(&site.client, "loose@holdfast.example", "bench-password").await?;
        let loose = json!({ "title": "A loose ticket", "price": PRICE, "externalId": "loose" });
        let loose_ticket = seller.create(&[loose]).await?.concat();
        let show = stadium::publish_in_sections(site, args.seats, SECTION_SEATS, args.standing, false).await?.id;
        // Winners get the best seats, so they reach the last whole section last.
        let map = format!("/shows/{show}/seats?section={}", (args.seats / SECTION_SEATS).max(1));
        let visitors = Visitors::of(site);
        if !open(&visitors, &format!("/api/shows/{show}")).await?.headers.contains_key("ratelimit") {
            return Err(Failure::failed("the rate limits do not apply to the visitors"));
        }
        let page = open(&visitors, &map).await?;
        if header(&page, CONTENT_ENCODING) != "gzip" {
            return Err(Failure::failed("the seat map is not compressed"));
        }
        let mut contested = seats_of(&page);
        if contested.len() < CONTESTED_MIN {
            return Err(Failure::failed("the seat map has no seats"));
        }
        contested.truncate(CONTESTED_MIN.max(contested.len() / CONTESTED_PART));
        Ok(Shop { show, map, contested, visitors, counter: Counter::default(), seller, loose_ticket })
    }

    /// Changes the loose ticket, which the front page's stream reports.
    pub async fn rename_loose_ticket(&self, site: &Site, title: &str) -> Result<(), Failure> {
        let edit =
            ApiRequest::put(format!("/api/tickets/{}", self.loose_ticket), json!({ "title": title, "price": PRICE }));
        site.client.send(edit.by(&self.seller.account)).await?.expect(200, "renaming the loose ticket").map(drop)
    }
}

async fn open(visitors: &Visitors, path: &str) -> Result<Response, Failure> {
    let response = visitors.browser(0).get(Step::Page, Instant::now() + TIMEOUT, path).await;
    expect(Step::Page, response, StatusCode::OK).map_err(|exit| Failure::failed(format!("{path}: {exit:?}")))
}

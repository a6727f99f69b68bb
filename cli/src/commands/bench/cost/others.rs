//! The work besides a lock and a plain purchase: the other rows of the comparison with PostgreSQL, a loser on the pages,
//! and a purchase with more features, which shows whether a gain is general.

use std::sync::Arc;
use std::time::Duration;

use hyper::StatusCode;
use serde_json::{Value, json};
use tokio::time::Instant;

use super::meter::{Counts, Meter};
use crate::client::ApiRequest;
use crate::commands::bench::prepare::{create_tickets, sign_up_users};
use crate::commands::bench::sale::browser::Step;
use crate::commands::bench::sale::buyer::{Buyer, Exit, HOLDER_TIMEOUT, PARTY, expect};
use crate::commands::bench::sale::loser::{lose, seats_of};
use crate::commands::bench::sale::site::Site;
use crate::commands::bench::sale::stadium::{self, Stadium};
use crate::failure::Failure;
use crate::testbed::shows::{id_of, post};

/// The time for one piece of work with its events. It is several times what Callgrind needs.
const REQUEST_INTERVAL: Duration = Duration::from_millis(150);
const LOSER_INTERVAL: Duration = Duration::from_millis(300);
const PURCHASE_INTERVAL: Duration = Duration::from_secs(3);
/// The pieces before the measured ones.
const WARM_UP: u32 = 2;
/// The seats on a loser's map, as in an on-sale with a crowd.
const MAP_SEATS: u32 = 500;
const LARGE_PARTY: u32 = 6;
const CODE: &str = "VEREIN20";

/// Returns the cost of one piece of each kind, with its title.
pub async fn measure(site: &Site, meter: &mut Meter<'_>, count: u32) -> Result<Vec<(&'static str, Counts)>, Failure> {
    say_aside!("counting {count} pieces of each other kind …");
    let mut work = Work { site, meter, count };
    Ok(vec![
        ("contested ticket", work.contested_ticket().await?),
        ("hold and confirm", work.hold_and_confirm().await?),
        ("loser on the pages", work.loser().await?),
        // Each of their locks causes work three minutes later, so these come last.
        ("six seats in German", work.large_purchase().await?),
        ("two adjacent seats", work.adjacent_seats().await?),
    ])
}

struct Work<'a, 'site> {
    site: &'a Site,
    meter: &'a mut Meter<'site>,
    count: u32,
}

fn failed(exit: Exit) -> Failure {
    Failure::failed(format!("a visitor: {exit:?}"))
}

impl Work<'_, '_> {
    fn pieces(&self) -> u32 {
        WARM_UP + self.count
    }

    /// Returns the cost of one `piece`, which gets its number.
    async fn each(
        &mut self,
        name: &str,
        interval: Duration,
        piece: impl AsyncFn(usize) -> Result<(), Failure>,
    ) -> Result<Counts, Failure> {
        let pieces = async |first: u32, count: u32| {
            let mut turns = tokio::time::interval(interval);
            for number in first..first + count {
                turns.tick().await;
                piece(number as usize).await?;
            }
            Ok(())
        };
        self.meter.measure("warm-up", WARM_UP, pieces(0, WARM_UP)).await?;
        self.meter.measure(name, self.count, pieces(WARM_UP, self.count)).await
    }

    async fn contested_ticket(&mut self) -> Result<Counts, Failure> {
        let client = &self.site.client;
        let ticket = create_tickets(client, 1, "contested").await?.remove(0);
        let users = sign_up_users(client, 2, "contested").await?;
        let order = |user: usize| ApiRequest::post("/api/orders", json!({ "ticketId": ticket })).by(&users[user]);
        client.send(order(0)).await?.expect(201, "the winner's lock")?;
        let lose = async |_: usize| match client.send(order(1)).await? {
            reply if reply.code() == "ticket_reserved" => Ok(()),
            reply => Err(Failure::failed(format!("a loser's lock: {}", reply.complaint()))),
        };
        self.each("contested", REQUEST_INTERVAL, lose).await
    }

    async fn adjacent_seats(&mut self) -> Result<Counts, Failure> {
        let (client, seats) = (&self.site.client, self.pieces() * PARTY);
        let show = stadium::publish_with(self.site, seats, json!({ "ticketsPerBuyerMax": seats })).await?;
        let user = sign_up_users(client, 1, "adjacent").await?.remove(0);
        let lock = async |_: usize| {
            let order = ApiRequest::post(format!("/api/shows/{}/orders", show.id), json!({ "quantity": PARTY }));
            client.send(order.by(&user)).await?.expect(201, "adjacent seats").map(drop)
        };
        self.each("adjacent", REQUEST_INTERVAL, lock).await
    }

    async fn hold_and_confirm(&mut self) -> Result<Counts, Failure> {
        let site = self.site;
        let Stadium { id, organiser } = stadium::publish(site, self.pieces(), 0, false).await?;
        let path = format!("/api/shows/{id}/issue");
        let issue = async |body: Value| post(&site.client, &organiser, &path, Some(body)).await;
        let sell = async |_: usize| {
            let hold = issue(json!({ "quantity": 1, "hold": true })).await?;
            issue(json!({ "orderId": id_of(&hold), "method": "external" })).await.map(drop)
        };
        self.each("hold", REQUEST_INTERVAL, sell).await
    }

    async fn loser(&mut self) -> Result<Counts, Failure> {
        let site = self.site;
        let map = format!("/shows/{}/seats", stadium::publish(site, MAP_SEATS, 0, false).await?.id);
        let page = site.browser(0).get(Step::Page, Instant::now() + HOLDER_TIMEOUT, &map).await;
        let mut seats = seats_of(&expect(Step::Page, page, StatusCode::OK).map_err(failed)?);
        seats.truncate(PARTY as usize);
        let winner = sign_up_users(&site.client, 1, "winner").await?.remove(0);
        for seat in &seats {
            post(&site.client, &winner, "/api/orders", Some(json!({ "ticketId": seat.split('=').next() }))).await?;
        }
        let visit = async |number: usize| {
            let mut browser = site.browser(number);
            browser.accepts_gzip = true;
            lose(browser, map.clone(), seats.clone()).await.map_err(failed)
        };
        self.each("loser", LOSER_INTERVAL, visit).await
    }

    /// Each ticket has a name and a discount.
    async fn large_purchase(&mut self) -> Result<Counts, Failure> {
        let site = self.site;
        let operator = sign_up_users(&site.client, 1, "operator").await?.remove(0);
        let token = json!({ "token": site.operator_token().await? });
        let claim = ApiRequest::post("/api/users/claim-operator", token);
        site.client.send(claim.by(&operator)).await?.expect(200, "the operator's token")?;
        let languages = ApiRequest::put("/api/operator/branding", json!({ "languages": ["en", "de"] }));
        site.client.send(languages.by(&operator)).await?.expect(200, "the shop's languages")?;
        let details = json!({ "questions": [{ "kind": "name", "per": "ticket", "required": true }] });
        // The ends of rows are too short for a party.
        let show = stadium::publish_with(site, 2 * self.pieces() * LARGE_PARTY, details).await?;
        let discount = json!({ "name": "Verein", "percent": 20, "codes": [CODE] });
        post(&site.client, &show.organiser, "/api/organisers/me/discounts", Some(discount)).await?;
        let buy = async |number: usize| {
            let now = Instant::now();
            let mut buyer = Buyer::new(site.browser(number), &show.id, number, now + HOLDER_TIMEOUT, Arc::default());
            buyer.party = LARGE_PARTY;
            buyer.code = Some(CODE);
            buyer.browser.language = Some("de");
            let order = buyer.visit(now).await.result.map_err(failed)?;
            site.wait_for_emails(std::iter::once(order.as_str())).await
        };
        self.each("large", PURCHASE_INTERVAL, buy).await
    }
}

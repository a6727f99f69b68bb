//! The rows that all nodes read for one lock through the API, without viewers and with viewers of the front page.

use std::time::Duration;

use serde::Serialize;
use serde_json::{Value, json};
use tokio::time::{interval, sleep};

use super::shop::Shop;
use super::viewers::Viewers;
use crate::client::ApiRequest;
use crate::commands::bench::prepare::TIMEOUT;
use crate::commands::bench::sale::site::Site;
use crate::failure::Failure;
use crate::operator_client::Operators;

/// The time that streams and services get for the last lock. A node with many streams polls them every 0.4 s.
const SETTLING: Duration = Duration::from_secs(1);

#[derive(Debug, Default, Serialize)]
pub struct RowsPerLock {
    pub viewers: u32,
    pub with_viewers: f64,
    pub without_viewers: f64,
}

/// Locks the shop's contested seats at `per_s`: one half without viewers, and the other with them.
pub async fn measure(site: &Site, shop: &Shop, viewers: u32, per_s: f64) -> Result<RowsPerLock, Failure> {
    say_aside!("counting the rows of a lock, without viewers and with {viewers} …");
    let (first, second) = shop.contested.split_at(shop.contested.len() / 2);
    let without_viewers = count(site, first, per_s).await?;
    let watching = Viewers::arrive(shop, viewers, 0).await;
    let with_viewers = count(site, second, per_s).await?;
    watching.leave(site, shop).await?;
    Ok(RowsPerLock { viewers, with_viewers, without_viewers })
}

/// Lets a new guest lock each seat, and returns the rows for one of them.
async fn count(site: &Site, seats: &[String], per_s: f64) -> Result<f64, Failure> {
    let mut orders = Vec::new();
    for (number, seat) in seats.iter().enumerate() {
        let ticket = seat.split('=').next().unwrap_or_default();
        orders.push((ticket, site.client.guest(&format!("holder-{ticket}@holdfast.example"), number).await?));
    }
    site.wait_until_idle().await;
    let before = rows_read(site).await?;
    let mut turns = interval(Duration::from_secs_f64(per_s.recip()));
    for (number, (ticket, guest)) in orders.iter().enumerate() {
        turns.tick().await;
        let order = ApiRequest::post("/api/orders", json!({ "ticketId": ticket })).by(guest).at(number);
        site.client.send(order).await?.expect(201, "a lock")?;
    }
    sleep(SETTLING).await;
    Ok((rows_read(site).await? - before) as f64 / seats.len() as f64)
}

/// Returns the rows that all nodes have read by key so far.
async fn rows_read(site: &Site) -> Result<u64, Failure> {
    let operators = Operators::started_here(&site.operators(), TIMEOUT)?;
    let mut sum = 0;
    for address in &operators.addresses {
        let tables: Vec<(Value, [u64; 2])> = operators.request_at(address, "/debug/rows", None::<&Value>).await?;
        sum += tables.iter().map(|(_, [read, _])| read).sum::<u64>();
    }
    Ok(sum)
}

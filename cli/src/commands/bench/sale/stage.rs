//! The stages of a purchase, and buyers who all take one stage before any takes the next.

use std::sync::Arc;
use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt, stream};
use serde::Serialize;
use tokio::time::{Instant, sleep_until};

use super::buyer::{Buyer, Exit};
use super::site::Site;
use crate::failure::Failure;

/// The timeout of the first two stages.
const TIMEOUT: Duration = Duration::from_secs(600);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    Page,
    Lock,
    Checkout,
    Payment,
    Tickets,
}

impl Stage {
    pub const ALL: [Stage; 5] = [Stage::Page, Stage::Lock, Stage::Checkout, Stage::Payment, Stage::Tickets];

    pub fn title(self) -> &'static str {
        match self {
            Stage::Page => "show's page",
            Stage::Lock => "guest and lock",
            Stage::Checkout => "checkout page",
            Stage::Payment => "payment and email",
            Stage::Tickets => "page with the tickets",
        }
    }

    async fn take(self, buyer: &mut Buyer) -> Result<(), Exit> {
        match self {
            Stage::Page => buyer.open_show().await,
            Stage::Lock => buyer.lock().await,
            Stage::Checkout => buyer.open_checkout().await,
            // An open stream costs by the second, so it ends before other buyers take their turns.
            Stage::Payment => buyer.pay().await.inspect(|()| buyer.live.abort_all()),
            Stage::Tickets => buyer.open_tickets().await,
        }
    }
}

pub struct Crowd<'a> {
    site: &'a Site,
    buyers: Vec<Buyer>,
    in_flight: usize,
}

impl<'a> Crowd<'a> {
    /// Returns `count` buyers of `show`, of whom `in_flight` act at the same time.
    pub fn new(site: &'a Site, show: &str, count: u32, in_flight: usize) -> Crowd<'a> {
        let buyer = |number| Buyer::new(site.browser(number), show, number, Instant::now() + TIMEOUT, Arc::default());
        Crowd { site, buyers: (0..count as usize).map(buyer).collect(), in_flight }
    }

    /// Lets all buyers take a stage, with at least `interval` between their starts. A payment ends with its email.
    pub async fn take(&mut self, stage: Stage, interval: Duration) -> Result<(), Failure> {
        self.act(stage, interval).await?;
        if stage == Stage::Payment { self.wait_for_emails().await } else { Ok(()) }
    }

    /// Like [`Crowd::take`], without the emails.
    pub async fn act(&mut self, stage: Stage, interval: Duration) -> Result<(), Failure> {
        let begun = Instant::now();
        let steps = stream::iter(self.buyers.iter_mut().zip(0..)).map(|(buyer, number)| async move {
            sleep_until(begun + interval * number).await;
            stage.take(buyer).await
        });
        let steps = steps.buffer_unordered(self.in_flight);
        steps.try_collect::<()>().await.map_err(|exit| Failure::failed(format!("{}: {exit:?}", stage.title())))
    }

    pub async fn wait_for_emails(&self) -> Result<(), Failure> {
        self.site.wait_for_emails(self.buyers.iter().map(|buyer| buyer.order.as_str())).await
    }
}

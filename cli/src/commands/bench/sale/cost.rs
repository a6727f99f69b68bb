//! The CPU time of one buyer, by stage and process.
//!
//! All buyers take one stage before any takes the next, and the processes become idle in between. So a stage includes
//! the events and emails that it causes.

use std::sync::Arc;
use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt, stream};
use serde::Serialize;
use tokio::time::Instant;

use super::args::SaleArgs;
use super::buyer::{Buyer, Exit, PARTY};
use super::site::{CpuUs, Site};
use super::stadium;
use crate::failure::Failure;

/// Buyers for each second of `--seconds`, and their maximum.
const BUYERS_PER_SECOND: u32 = 10;
const BUYERS_MAX: u32 = 600;
const BUYERS_IN_FLIGHT: usize = 32;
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

#[derive(Serialize)]
pub struct StageCost {
    pub stage: Stage,
    pub cpu_us: CpuUs,
}

impl Stage {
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
            Stage::Payment => buyer.pay().await,
            Stage::Tickets => buyer.open_tickets().await,
        }
    }
}

pub async fn measure(site: &Site, args: &SaleArgs) -> Result<Vec<StageCost>, Failure> {
    let count = ((args.seats + args.standing) / PARTY / 2).min(args.seconds * BUYERS_PER_SECOND).min(BUYERS_MAX);
    say_aside!("measuring the CPU time of {count} buyers, stage by stage …");
    let show = stadium::publish(site, args.seats, args.standing, false).await?.id;
    site.wait_until_idle().await;
    let buyer = |number| Buyer::new(site.browser(number), &show, number, Instant::now() + TIMEOUT, Arc::default());
    let mut buyers: Vec<Buyer> = (0..count as usize).map(buyer).collect();
    let mut costs = Vec::new();
    for stage in [Stage::Page, Stage::Lock, Stage::Checkout, Stage::Payment, Stage::Tickets] {
        let before = site.cpu_us();
        let steps = stream::iter(&mut buyers).map(|buyer| stage.take(buyer)).buffer_unordered(BUYERS_IN_FLIGHT);
        steps.try_collect::<()>().await.map_err(|exit| Failure::failed(format!("{}: {exit:?}", stage.title())))?;
        if let Some(mailbox) = site.mailbox.as_ref().filter(|_| stage == Stage::Payment) {
            let orders: Vec<&str> = buyers.iter().map(|buyer| buyer.order.as_str()).collect();
            if mailbox.confirmations(&orders).await.contains(&None) {
                return Err(Failure::failed("a buyer has paid and got no email"));
            }
        }
        site.wait_until_idle().await;
        costs.push(StageCost { stage, cpu_us: site.cpu_us().since(&before, count.into()) });
    }
    Ok(costs)
}

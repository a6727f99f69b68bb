//! The throughput of emails that have waited for a stalled mail server.

use std::time::Duration;

use tokio::time::Instant;

use super::args::SaleArgs;
use super::on_sale::CLOSED_LOOP_BUYERS;
use super::site::Site;
use super::stadium;
use super::stage::{Crowd, Stage};
use crate::failure::Failure;

/// Returns the emails per second until the last buyer has theirs; `None` without a mail server.
pub async fn measure(site: &Site, args: &SaleArgs) -> Result<Option<f64>, Failure> {
    let Some(mailbox) = &site.mailbox else { return Ok(None) };
    say_aside!("selling to {} buyers while the mail server stalls …", args.sample());
    let show = stadium::publish(site, args.seats, args.standing, false).await?.id;
    let (stalled, mut crowd) = (mailbox.stall().await, Crowd::new(site, &show, args.sample(), CLOSED_LOOP_BUYERS));
    for stage in Stage::ALL {
        crowd.act(stage, Duration::ZERO).await?;
    }
    let (before, begun) = (mailbox.emails(), Instant::now());
    drop(stalled);
    crowd.wait_for_emails().await?;
    Ok(Some((mailbox.emails() - before) as f64 / begun.elapsed().as_secs_f64()))
}

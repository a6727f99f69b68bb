//! The second part of the demonstration: guests buy the best available tickets of a seated and a standing show.

use std::time::{Duration, Instant};

use futures_util::future::try_join_all;

use super::{PASSWORD, SELLER, SETTLE_TIMEOUT};
use crate::client::Client;
use crate::failure::Failure;
use crate::testbed::shows::{self, SEATED, STANDING};

/// The guests who buy at the same moment, for each show.
const GUESTS: u64 = 10;
/// The tickets that each guest buys.
const PARTY: u32 = 2;

/// Puts both shows on sale, and lets guests buy. Fails if a guest is rejected, or the sold count differs. Returns a line
/// for each show.
pub async fn sell(client: &Client) -> Result<Vec<String>, Failure> {
    let organiser = client.account(SELLER, PASSWORD, 0).await?;
    let mut lines = Vec::new();
    for (kind, sample) in [("seated", SEATED), ("standing", STANDING)] {
        let show = sample.publish(client, &organiser).await?;
        let emails: Vec<String> = (0..GUESTS).map(|guest| format!("guest-{kind}-{guest}@demo.example")).collect();
        try_join_all(emails.iter().map(|email| shows::buy_as_guest(client, &show, email, PARTY))).await?;
        let sold = wait_until_sold(client, &show, GUESTS * u64::from(PARTY)).await?;
        lines.push(format!(
            "{} ({kind}): {GUESTS} guests bought at once, none was rejected, {sold} tickets are sold.",
            sample.name
        ));
    }
    Ok(lines)
}

/// Waits for payments that took longer than their requests.
async fn wait_until_sold(client: &Client, show: &str, paid: u64) -> Result<u64, Failure> {
    let started = Instant::now();
    loop {
        match shows::sold(client, show).await? {
            sold if sold == paid => return Ok(sold),
            sold if sold > paid || started.elapsed() > SETTLE_TIMEOUT => {
                return Err(Failure::failed(format!("show {show}: {paid} tickets were paid, and {sold} are sold")));
            }
            _ => tokio::time::sleep(Duration::from_millis(100)).await,
        }
    }
}

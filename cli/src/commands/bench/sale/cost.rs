//! The CPU time of one buyer, by stage and process.
//!
//! The processes become idle between two stages. So a stage includes the events and emails that it causes.

use serde::Serialize;

use super::args::SaleArgs;
use super::site::{CpuUs, Site};
use super::stadium;
use super::stage::{Crowd, Stage};
use crate::failure::Failure;

const BUYERS_IN_FLIGHT: usize = 32;

#[derive(Serialize)]
pub struct StageCost {
    pub stage: Stage,
    pub cpu_us: CpuUs,
}

pub async fn measure(site: &Site, args: &SaleArgs) -> Result<Vec<StageCost>, Failure> {
    let count = args.sample();
    say_aside!("measuring the CPU time of {count} buyers, stage by stage …");
    let show = stadium::publish(site, args.seats, args.standing, false).await?.id;
    site.wait_until_idle().await;
    let mut crowd = Crowd::new(site, &show, count, BUYERS_IN_FLIGHT);
    let mut costs = Vec::new();
    for stage in Stage::ALL {
        let before = site.cpu_us();
        crowd.take(stage, std::time::Duration::ZERO).await?;
        site.wait_until_idle().await;
        costs.push(StageCost { stage, cpu_us: site.cpu_us().since(&before, count.into()) });
    }
    Ok(costs)
}

//! `holdfast bench cost`: what one lock and one purchase cost, in counts that do not depend on the machine's speed.
//!
//! One node and both services run under Callgrind. Buyers take their turns one at a time and at fixed intervals, because
//! the size of a batch would depend on the machine. So the counts leave out what batches save, and what followers cost.
//! Further tables have [`others`], and the work of the [`kernel`] for three nodes.

mod callgrind;
mod kernel;
mod meter;
mod others;
mod report;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, value_parser};
use holdfast_ledger::limits::LOCKS_PER_USER_MAX;
use holdfast_measure::page::Page;
use holdfast_services::payments::sandbox_server::conditions::Conditions;
use serde_json::json;

use super::prepare::{create_tickets, in_temp_dir, sign_up_users};
use super::sale::buyer::PARTY;
use super::sale::site::{IDLE_TIMEOUT_MAX, Site, SitePlan};
use super::sale::stadium;
use super::sale::stage::{Crowd, Stage};
use crate::client::ApiRequest;
use crate::failure::Failure;
use crate::testbed::policy::PolicyChange;
use crate::testbed::tools;
use callgrind::Callgrind;
use meter::Meter;
use report::Report;

/// The locks and the buyers before the measured ones. They fill the caches.
const WARM_UP: u32 = 6;
/// So many locks are measured for each buyer, because one costs little.
const LOCKS_PER_BUYER: u32 = 5;
/// So many times as many buyers are measured without Callgrind.
const KERNEL_BUYERS_FACTOR: u32 = 10;
/// The time for one lock with its events. It is several times what Callgrind needs, like those of the stages.
const LOCK_INTERVAL: Duration = Duration::from_millis(80);

fn interval(stage: Stage) -> Duration {
    Duration::from_millis(if stage == Stage::Payment { 700 } else { 150 })
}

/// Count the instructions, allocations, bytes, rows and requests of a lock, a purchase and a loser (needs Valgrind, strace and cc)
#[derive(Debug, Args)]
pub struct CostArgs {
    /// The program to measure, such as the last release [default: this one]
    #[arg(long, value_name = "FILE")]
    holdfast: Option<PathBuf>,
    /// Buyers, one after the other
    #[arg(long, default_value_t = 30, value_name = "N", value_parser = value_parser!(u32).range(1..=150))]
    buyers: u32,
    /// Count only the work of the kernel, which needs no Valgrind
    #[arg(long, conflicts_with_all = ["profiles", "write"])]
    kernel_only: bool,
    /// Count only bytes, rows and requests, which a debug build gives as well, and which need no tools
    #[arg(long, conflicts_with_all = ["kernel_only", "profiles", "write"])]
    rows_only: bool,
    /// Keep the profile of each stage and process in this directory, for callgrind_annotate
    #[arg(long, value_name = "DIR")]
    profiles: Option<PathBuf>,
    /// Put the table between the markers of this page
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

pub async fn run(args: CostArgs) -> Result<(), Failure> {
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast bench cost")).transpose()?;
    if let Some(dir) = &args.profiles {
        std::fs::create_dir_all(dir).map_err(|error| Failure::usage(format!("{}: {error}", dir.display())))?;
    }
    let mut report = Report::default();
    let ended = in_temp_dir(async |dir: &Path| measure(&args, dir, &mut report).await).await;
    // A release without shows has locks, and no purchase of this kind.
    let counted = if report.lock.0.is_empty() { String::new() } else { report.markdown() + "\n" };
    let tables = counted + &report.kernel;
    if !tables.is_empty() {
        say!("{}", tables.trim_end());
    }
    ended?;
    page.map_or(Ok(()), |page| Ok(page.put(&tables)?))
}

async fn measure(args: &CostArgs, dir: &Path, report: &mut Report) -> Result<(), Failure> {
    let own = std::env::current_exe().map_err(|error| Failure::cannot_start(format!("this program: {error}")))?;
    let broker = tools::find("nats-server", &own)?;
    let plan = SitePlan {
        program: args.holdfast.clone().unwrap_or(own),
        nodes: 3,
        trusts_proxy: false,
        broker: Some(broker),
        conditions: Conditions { has_latency: true, ..Conditions::LIVE },
        payments: 1,
        idle_timeout: IDLE_TIMEOUT_MAX,
    };
    if !args.kernel_only {
        on_one_node(args, plan.clone(), dir, report).await?;
    }
    if !args.rows_only {
        let site = Site::start(plan, &dir.join("kernel")).await?;
        report.kernel = kernel::measure(&site, args.buyers * KERNEL_BUYERS_FACTOR, dir).await?;
    }
    Ok(())
}

async fn on_one_node(args: &CostArgs, plan: SitePlan, dir: &Path, report: &mut Report) -> Result<(), Failure> {
    let callgrind = if args.rows_only { None } else { Some(Callgrind::prepare(&plan.program, dir).await?) };
    let plan = SitePlan {
        program: callgrind.as_ref().map_or_else(|| plan.program.clone(), Callgrind::launcher),
        nodes: 1,
        conditions: Conditions::default(),
        idle_timeout: Duration::ZERO,
        ..plan
    };
    say_aside!("starting a node and the services …");
    {
        let site = Site::start(plan.clone(), dir).await?;
        let mut meter = Meter::calibrate(&site, callgrind.as_ref(), args.profiles.clone()).await?;
        report.idle = meter.idle().clone();
        measure_locks(&site, &mut meter, args.buyers * LOCKS_PER_BUYER, report).await?;
        measure_purchases(&site, &mut meter, args.buyers, report).await?;
    }
    // In the same shop, the reminders of those locks would fall due during the other work.
    let site = Site::start(plan, &dir.join("others")).await?;
    let mut meter = Meter::calibrate(&site, callgrind.as_ref(), args.profiles.clone()).await?;
    PolicyChange::raise_locks(&site.operator(), LOCKS_PER_USER_MAX).await?;
    report.others = others::measure(&site, &mut meter, args.buyers).await?;
    Ok(())
}

async fn measure_locks(site: &Site, meter: &mut Meter<'_>, count: u32, report: &mut Report) -> Result<(), Failure> {
    say_aside!("counting {count} locks …");
    let tickets = create_tickets(&site.client, u64::from(WARM_UP + count), "cost").await?;
    let user = sign_up_users(&site.client, 1, "cost").await?.remove(0);
    let limit = PolicyChange::raise_locks(&site.operator(), LOCKS_PER_USER_MAX).await?;
    let lock = async |tickets: &[String]| {
        let mut turns = tokio::time::interval(LOCK_INTERVAL);
        for ticket in tickets {
            turns.tick().await;
            let order = ApiRequest::post("/api/orders", json!({ "ticketId": ticket })).by(&user);
            site.client.send(order).await?.expect(201, "a lock")?;
        }
        Ok(())
    };
    let (first, others) = tickets.split_at(WARM_UP as usize);
    meter.measure("warm-up", WARM_UP, lock(first)).await?;
    report.lock = meter.measure("api-lock", count, lock(others)).await?;
    limit.undo().await
}

async fn measure_purchases(site: &Site, meter: &mut Meter<'_>, count: u32, report: &mut Report) -> Result<(), Failure> {
    say_aside!("counting {count} purchases, stage by stage …");
    let tickets = (WARM_UP + count) * PARTY;
    let show = stadium::publish(site, tickets, tickets, false).await?.id;
    let mut first = Crowd::new(site, &show, WARM_UP, 1);
    let warm_up = async {
        for stage in Stage::ALL {
            first.take(stage, interval(stage)).await?;
        }
        Ok(())
    };
    meter.measure("warm-up", WARM_UP, warm_up).await?;
    let mut crowd = Crowd::new(site, &show, count, 1);
    for stage in Stage::ALL {
        let counts = meter.measure(&format!("{stage:?}"), count, crowd.take(stage, interval(stage))).await?;
        report.stages.push((stage.title(), counts));
    }
    Ok(())
}

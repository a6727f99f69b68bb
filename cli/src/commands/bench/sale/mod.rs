//! `holdfast bench sale`: the on-sale of a stadium, with every process of a real deployment ([`site`]).
//!
//! [Buyers](buyer) use the shop's pages from the first request to their email. A run has three parts, each with a new
//! show:
//!
//! 1. The CPU time of one buyer, by stage and process ([`cost`]), and the throughput of a [`backlog`] of emails.
//! 2. A few buyers at a time buy until nothing is left. Their throughput is the capacity.
//! 3. For each load, buyers arrive at that multiple of the capacity, even if earlier ones still wait ([`on_sale`]).
//!
//! With `--crowd`, it measures the cost of a [`crowd`] instead.
//!
//! The benchmark shares the machine with the processes. It reports its own CPU time, and how late it let buyers arrive.

mod args;
mod backlog;
pub(super) mod browser;
pub(super) mod buyer;
mod chart;
mod cost;
mod crowd;
pub(super) mod loser;
mod mailbox;
mod on_sale;
mod pool;
mod provider;
pub(super) mod report;
mod room;
pub(super) mod site;
pub(super) mod stadium;
pub(super) mod stage;
mod tally;

pub use args::SaleArgs;

use std::path::Path;

use super::prepare::in_temp_dir;
use crate::failure::Failure;
use holdfast_measure::page::Page;
use report::Report;
use site::{Site, SitePlan};

pub async fn run(args: SaleArgs) -> Result<(), Failure> {
    if args.crowd {
        return crowd::run(args).await;
    }
    let (section, _) = args.section();
    let page = args.write.as_deref().map(|path| Page::open(path, section)).transpose()?;
    let mut report = Report::default();
    let ended = in_temp_dir(async |dir: &Path| measure(&args, dir, page.as_ref(), &mut report).await).await;
    // Each part takes minutes. Its results are shown even if the next one fails.
    if !report.is_empty() {
        match args.json {
            true => say!("{}", report.json()),
            false => say!("{}", report.markdown(&args).trim_end()),
        }
    }
    ended?;
    page.map_or(Ok(()), |page| write(&page, &args, &report, ""))
}

async fn measure(args: &SaleArgs, dir: &Path, page: Option<&Page>, report: &mut Report) -> Result<(), Failure> {
    let plan = SitePlan::of(args)?;
    report.version = plan.version().await?;
    let site = Site::start(plan, dir).await?;
    report.has_services = site.mailbox.is_some();
    report.possible = args.conditions().payments_per_s().filter(|_| report.has_services);
    if let Some(capacity) = args.capacity {
        report.capacity = capacity.into();
    } else {
        report.costs = cost::measure(&site, args).await?;
        if !args.instant {
            report.backlog_per_s = backlog::measure(&site, args).await?;
        }
        let (tally, capacity) = on_sale::sell_out(&site, args).await?;
        (report.sell_out, report.capacity) = (Some(tally), capacity);
    }
    for load in args.loads() {
        report.loads.push(on_sale::under_load(&site, args, *load, report.capacity).await?);
        if let Some(Err(failure)) = page.map(|page| write(page, args, report, "\nThe run is incomplete.\n")) {
            say_aside!("the page is not up to date: {failure}");
        }
    }
    Ok(())
}

fn write(page: &Page, args: &SaleArgs, report: &Report, remark: &str) -> Result<(), Failure> {
    let chart = page.put_chart(args.section().1, chart::TITLE, &chart::sales(&report.loads))?;
    Ok(page.put(&(report.markdown(args) + &chart + remark))?)
}

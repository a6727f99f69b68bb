//! `holdfast bench sale --crowd`: what visitors who only look or lose cost those who buy.
//!
//! The [`rows`] of a lock are counted first, while nothing else happens. Then [`winners`] buy without a break, and the
//! crowd comes and goes in [`phases`]: [`viewers`], [`losers`] and the staff at a [`door`]. The phases alternate, so
//! that a change of the machine's speed affects all alike.

mod counts;
mod door;
mod losers;
mod phases;
mod report;
mod rows;
mod shop;
mod viewers;
mod visitors;
mod winners;

use std::path::Path;
use std::time::Duration;

use holdfast_measure::page::Page;
use tokio::time::sleep;

use super::args::SaleArgs;
use super::site::{Site, SitePlan};
use crate::commands::bench::prepare::in_temp_dir;
use crate::failure::Failure;
use door::Door;
use phases::{Phase, Phases};
use report::Report;
use shop::Shop;
use viewers::Viewers;
use winners::Winners;

const SECTION: &str = "holdfast bench sale with a crowd";
/// A longer run could outlast the locks of the seats that losers want.
const SECONDS_MAX: u32 = 240;
/// The time until the first winners have paid.
const WARM_UP: Duration = Duration::from_secs(4);
/// The time that the nodes get to notice that the viewers have left.
const SETTLING: Duration = Duration::from_secs(1);
/// A phase with a part of the crowd is this many times shorter than one with all of it.
const SHORTER: u32 = 5;

pub async fn run(args: SaleArgs) -> Result<(), Failure> {
    if args.seconds > SECONDS_MAX {
        return Err(Failure::usage(format!("--seconds: at most {SECONDS_MAX} with --crowd")));
    }
    let rate = args.capacity.map(f64::from).or(args.conditions().payments_per_s().map(|rate| rate.floor().max(1.0)));
    let rate = rate.ok_or_else(|| Failure::usage("--crowd needs --capacity if the provider has no limit"))?;
    let page = args.write.as_deref().map(|path| Page::open(path, SECTION)).transpose()?;
    let measure_and_print = async |dir: &Path| {
        let report = measure(&args, rate, dir).await?;
        // The figures of a run that fails show where the nodes were overloaded.
        match args.json {
            true => say!("{}", report.json()),
            false => say!("{}", report.markdown(&args).trim_end()),
        }
        report.check().map(|()| report)
    };
    let report = in_temp_dir(measure_and_print).await?;
    page.map_or(Ok(()), |page| Ok(page.put(&report.markdown(&args))?))
}

/// `rate`: winners per second.
async fn measure(args: &SaleArgs, rate: f64, dir: &Path) -> Result<Report, Failure> {
    let site = Site::start(SitePlan::of(args)?, dir).await?;
    say_aside!("preparing the stadium, and a door with {} guests …", args.guests);
    let door = Door::prepare(&site, args.guests).await?;
    let shop = Shop::prepare(&site, args).await?;
    let at_front = args.viewers / 2;
    let rows = rows::measure(&site, &shop, at_front, rate).await?;

    let winners = Winners::start(&site, &shop.show, rate)?;
    let mut phases = Phases::new(&site);
    let long = args.duration() / args.rounds;
    let losers_per_s = rate * f64::from(args.losers);
    sleep(WARM_UP.min(long)).await;
    for round in 1..=args.rounds {
        say_aside!("round {round} of {} …", args.rounds);
        phases.record(Phase::NoCrowd, sleep(long)).await;
        phases.record(Phase::Losers, losers::compete(&shop, losers_per_s, long / SHORTER)).await;
        let viewers = phases.record(Phase::Arrival, Viewers::arrive(&shop, at_front, args.viewers - at_front)).await;
        // The wait for the last responses is not part of the phase, because it would add locks without a crowd.
        let crowded = phases.record(Phase::Crowd, sleep(long));
        tokio::join!(crowded, losers::compete(&shop, losers_per_s, long), door.search(&shop, long));
        phases.record(Phase::Viewers, sleep(long / SHORTER)).await;
        viewers.leave(&site, &shop).await?;
        sleep(SETTLING).await;
    }
    let sales = winners.finish(&site).await?;
    let crowd = shop.counter.lock().clone();
    Ok(Report {
        rate,
        viewers: args.viewers,
        viewer_arrivals: args.viewers * args.rounds,
        losers_alone: losers::count(losers_per_s, long / SHORTER) * args.rounds,
        phases: phases.sum(&sales.locks),
        rows,
        sales,
        crowd,
    })
}

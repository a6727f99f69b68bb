//! `holdfast-bench drill`: how the time of a backup's drill grows with the ledger.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, value_parser};
use holdfast_measure::page::Page;
use serde_json::Value;

use crate::Outcome;
use crate::load::Turn;
use crate::machine::{WorkDir, output_of, processors, whole_path};
use crate::report::cells::grouped;
use crate::systems::CLIENTS;
use crate::systems::holdfast::HoldfastCluster;
use crate::work::Work;

/// The larger ledger has this many times the purchases of the smaller one.
const GROWTH: usize = 10;
/// The timeout for the purchases of the smaller ledger.
const SALE_TIMEOUT: Duration = Duration::from_secs(600);

/// Measure the drill of a backup, for a ledger and for one with ten times its purchases
#[derive(Debug, Args)]
pub struct DrillArgs {
    /// The program `holdfast`
    #[arg(long, value_name = "FILE")]
    holdfast: PathBuf,
    /// Purchases in the smaller ledger
    #[arg(long, default_value_t = 25_000, value_name = "N", value_parser = value_parser!(u32).range(10..=100_000))]
    purchases: u32,
    /// Directory for the data, on a disk; it is removed afterwards
    #[arg(long, default_value = "/var/tmp", value_name = "DIR")]
    dir: PathBuf,
    /// Put the table between the markers of this page
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

pub async fn run(mut args: DrillArgs) -> Outcome<()> {
    args.holdfast = whole_path("--holdfast", &args.holdfast)?;
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast-bench drill")).transpose()?;
    let dir = WorkDir::make(&args.dir)?;
    let table = dir.keep_logs_of(measure(&args, dir.path())).await?;
    println!("{table}");
    page.map_or(Ok(()), |page| Ok(page.put(&table)?))
}

async fn measure(args: &DrillArgs, dir: &Path) -> Outcome<String> {
    let mut cluster = HoldfastCluster::start(&args.holdfast, &dir.join("node"), 1).await?;
    let (operator, scratch) = (cluster.operator(0).to_string(), dir.display().to_string());
    let pieces = args.purchases as usize;
    let turn = Turn { work: Work::Purchase, clients: CLIENTS, pieces, duration: SALE_TIMEOUT, rate: None };
    let (mut purchases, mut backups) = (0, Vec::new());
    for sale in 1..=GROWTH {
        eprintln!("sale {sale} of {GROWTH} …");
        purchases += cluster.turn(&turn).await?.done;
        if sale == 1 || sale == GROWTH {
            let store = dir.join(format!("store-{sale}")).display().to_string();
            output_of(&args.holdfast, &["backup", "create", "--to", &store, "--operator", &operator])?;
            backups.push((purchases, store));
        }
    }
    // The node's compactions would slow the drills down.
    drop(cluster);
    let (mut rows, mut first_s) = (String::new(), None);
    for (purchases, store) in backups {
        let drilled =
            output_of(&args.holdfast, &["backup", "drill", "--from", &store, "--scratch", &scratch, "--json"])?;
        let seconds = serde_json::from_str::<Value>(&drilled)?["seconds"].as_f64().ok_or("a drill without a time")?;
        let ratio = seconds / *first_s.get_or_insert(seconds);
        rows += &format!("| {} | {seconds:.1} s | {ratio:.1} |\n", grouped(purchases as f64));
    }
    let ((cpus, model), version) = (processors(), output_of(&args.holdfast, &["--version"])?);
    Ok(format!(
        "Measured with {version} on {cpus} CPUs ({model}).\n\n| purchases | drill | relative time |\n|---|---|---|\n{rows}"
    ))
}

//! `holdfast backup drill`: checks that a backup and the log archive after it can be restored.

use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::time::Instant;

use clap::Args;
use serde_json::json;

use super::TargetArgs;
use crate::backup::catalog::time;
use crate::backup::drill::drill;
use crate::backup::marks;
use crate::backup::plan::Plan;
use crate::backup::restore::Unpacked;
use crate::backup::store::now_ms;
use crate::failure::{Exit, Failure};

/// A drill that has restored its backup.
struct Drilled {
    name: String,
    unpacked: Unpacked,
    seconds: f64,
}

#[derive(Debug, Args)]
pub struct DrillArgs {
    /// Directory for the drill's temporary files [default: the system's]
    #[arg(long, value_name = "DIR")]
    scratch: Option<PathBuf>,
    /// Write the result as metrics in Prometheus's text format
    #[arg(long, value_name = "FILE")]
    metrics: Option<PathBuf>,
    /// Do not record the result in the store
    #[arg(long)]
    no_record: bool,
    #[command(flatten)]
    pub target: TargetArgs,
}

pub async fn run(args: &DrillArgs) -> Result<(), Failure> {
    let drilled = drill_and_record(args).await;
    if let Some(path) = &args.metrics {
        let to_failure =
            |error: std::io::Error| Failure::cannot_start(format!("--metrics {}: {error}", path.display()));
        let is_new = !path.exists();
        std::fs::write(path, metrics_text(drilled.as_ref().ok())).map_err(to_failure)?;
        if is_new {
            // An exporter reads it as another user.
            std::fs::set_permissions(path, PermissionsExt::from_mode(0o644)).map_err(to_failure)?;
        }
    }
    let Drilled { name, unpacked, seconds } = drilled?;
    let (state, entries) = (unpacked.founded.held, unpacked.entries);
    let (state_hash, time) = (format!("{:032x}", state.state_hash), time(state.now_ms));
    if args.target.from.store.json {
        let drilled = json!({
            "backup": name, "state_hash": state_hash, "seconds": seconds, "holds": true, "time": time,
            "index": state.index, "replayed_entries": entries, "replay_seconds": unpacked.replay_time.as_secs_f64(),
        });
        say!("{drilled}");
        return Ok(());
    }
    say!("backup {name} can be restored: hash {state_hash} and all invariants hold ({seconds:.1} s)");
    if entries > 0 {
        say!("That includes {entries} entries of the log archive, up to {time}.");
    }
    Ok(())
}

async fn drill_and_record(args: &DrillArgs) -> Result<Drilled, Failure> {
    let began = Instant::now();
    let store = args.target.from.open().await?;
    let plan = Plan::make(&store, args.target.wanted()).await?;
    let result = drill(&store, &plan, args.scratch.clone().unwrap_or_else(std::env::temp_dir)).await;
    let (name, seconds) = (plan.name, began.elapsed().as_secs_f64());
    // Other failures are about this machine, and say nothing about the backup.
    let is_verdict = result.as_ref().err().is_none_or(|failure| failure.exit == Exit::Damaged);
    if is_verdict
        && !args.no_record
        && let Err(failure) = marks::record_drill(&store, &name, result.is_ok()).await
    {
        tracing::warn!(%failure, "the result of the drill is not recorded");
    }
    result.map(|unpacked| Drilled { name, unpacked, seconds })
}

fn metrics_text(drilled: Option<&Drilled>) -> String {
    let now_s = now_ms() / 1_000;
    let (holds, seconds) = drilled.map_or((0, 0.0), |drilled| (1, drilled.seconds));
    format!(
        "# TYPE holdfast_backup_drill_holds gauge\nholdfast_backup_drill_holds {holds}\n\
         # TYPE holdfast_backup_drill_seconds gauge\nholdfast_backup_drill_seconds {seconds}\n\
         # TYPE holdfast_backup_drill_timestamp_seconds gauge\nholdfast_backup_drill_timestamp_seconds {now_s}\n"
    )
}

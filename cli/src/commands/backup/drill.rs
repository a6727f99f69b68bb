//! `holdfast backup drill`: checks that a backup can be restored.

use super::FromArgs;
use crate::backup::drill::*;
use crate::backup::store::Store;
use crate::failure::Failure;
use clap::Args;
use serde_json::json;
use std::path::PathBuf;
use std::time::{SystemTime, UNIX_EPOCH};

#[derive(Debug, Args)]
pub struct DrillArgs {
    /// Folder for the drill's temporary files [default: the system's]
    #[arg(long, value_name = "DIR")]
    scratch: Option<PathBuf>,
    /// Write the result as metrics in Prometheus's text format
    #[arg(long, value_name = "FILE")]
    metrics: Option<PathBuf>,
    #[command(flatten)]
    pub from: FromArgs,
}

pub async fn run(args: &DrillArgs) -> Result<(), Failure> {
    let store = Store::open(&args.from.store.from, false)?;
    let scratch = args.scratch.clone().unwrap_or_else(std::env::temp_dir);
    let drilled = drill(&store, args.from.backup.as_deref(), scratch).await;
    if let Some(path) = &args.metrics {
        let complain = |error: std::io::Error| Failure::cannot_start(format!("--metrics {}: {error}", path.display()));
        std::fs::write(path, metrics_text(drilled.as_ref().ok())).map_err(complain)?;
    }
    let drilled = drilled?;
    match args.from.store.json {
        true => say!(
            "{}",
            json!({ "backup": drilled.name, "state_hash": drilled.state_hash, "seconds": drilled.seconds, "holds": true })
        ),
        false => say!(
            "backup {} can be restored: hash {} and all invariants hold ({:.1} s)",
            drilled.name,
            drilled.state_hash,
            drilled.seconds
        ),
    }
    Ok(())
}

fn metrics_text(drilled: Option<&Drilled>) -> String {
    let now_s = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs());
    let (holds, seconds) = drilled.map_or((0, 0.0), |drilled| (1, drilled.seconds));
    format!(
        "# TYPE holdfast_backup_drill_holds gauge\nholdfast_backup_drill_holds {holds}\n\
         # TYPE holdfast_backup_drill_seconds gauge\nholdfast_backup_drill_seconds {seconds}\n\
         # TYPE holdfast_backup_drill_timestamp_seconds gauge\nholdfast_backup_drill_timestamp_seconds {now_s}\n"
    )
}

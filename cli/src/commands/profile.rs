//! `holdfast profile`: shows where a running node spends its time.
//!
//! The node samples its own stacks for a while, on request of its operator listener. The command writes the result
//! unchanged, for any tool that reads pprof's profiles, and shows the busiest functions. An idle node has hardly any
//! samples, because they are taken by CPU time, not by the clock.
//!
//! It does not profile memory, which needs a special allocator, and it does not draw: `go tool pprof` and speedscope
//! do.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use comfy_table::{CellAlignment, Table, presets};
use prost::Message;

use crate::node::pprof::{Profile, SECONDS_MAX};

use crate::failure::Failure;
use crate::operator_client::{Addresses, OperatorArgs, Operators};

/// Number of functions that are shown.
const SHOWN: usize = 20;
/// Time that the response may take beyond the profile itself.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// Profile the node at the first address, and show its busiest functions
#[derive(Debug, Args)]
pub struct ProfileArgs {
    #[command(flatten)]
    at: Addresses,
    /// Length of the profile
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=SECONDS_MAX))]
    seconds: u64,
    /// File for the whole profile, for `go tool pprof` and others
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

pub async fn run(args: ProfileArgs) -> Result<(), Failure> {
    let reach = OperatorArgs { at: args.at, json: false };
    let wait = Duration::from_secs(args.seconds) + RESPONSE_TIMEOUT;
    let operators = Operators::with_timeout(&reach, wait)?;
    let path = format!("/debug/profile?seconds={}", args.seconds);
    let response = operators.bytes_at(&operators.addresses[0], &path).await?;
    let profile = Profile::decode(response.clone())
        .map_err(|error| Failure::unreachable(format!("--operator: not a profile: {error}")))?;
    say!("{}", table(&profile));
    if let Some(out) = &args.out {
        let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--out {}: {error}", out.display()));
        std::fs::write(out, &response).map_err(to_failure)?;
        say!("The whole profile is in {}.", out.display());
    }
    Ok(())
}

fn table(profile: &Profile) -> Table {
    let all: i64 = profile.sample.iter().filter_map(|sample| sample.value.first()).sum();
    let share = |count: u64| format!("{:.1} %", count as f64 * 100.0 / all.max(1) as f64);
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED).set_header(["itself", "with calls", "function"]);
    for (name, own, with_calls) in profile.functions().into_iter().take(SHOWN) {
        table.add_row([share(own), share(with_calls), name]);
    }
    for column in 0..2 {
        if let Some(column) = table.column_mut(column) {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
    table
}

//! `holdfast version`: the build, and the cluster versions that it supports.

use clap::Args;
use holdfast_ledger::next::NEXT;
use holdfast_raft::version::Build;
use serde_json::json;

use crate::versions::known;

/// Show the build, and the cluster versions that it supports
#[derive(Debug, Args)]
pub struct VersionArgs {
    /// Print one JSON object
    #[arg(long)]
    json: bool,
}

/// Runs `holdfast version`. It shows whether a build can act as a version that it does not know yet. Such a build is
/// only for tests, and must not be shipped.
pub fn show(args: &VersionArgs) {
    let Build { name, versions } = Build::of(known());
    let plays = NEXT.map(|next| next.versions.max);
    if args.json {
        return say!("{}", json!({ "build": name, "versions": versions, "plays": plays, "tzdb": jiff_tzdb::VERSION }));
    }
    say!("holdfast {name} knows {versions} of clusters");
    say!("Its time zone rules are those of release {}.", jiff_tzdb::VERSION);
    if let Some(next) = plays {
        say!("This build is for tests: HOLDFAST_NEXT_VERSION makes it act as version {next}.");
    }
}

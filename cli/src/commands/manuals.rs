//! `holdfast completions` and `holdfast man`: the files that packages install with the binary.

use std::path::PathBuf;

use clap::{Args, Command};
use clap_complete::Shell;

use crate::failure::Failure;

/// Print the completions of a shell
#[derive(Debug, Args)]
pub struct CompletionsArgs {
    #[arg(value_enum, value_name = "SHELL")]
    shell: Shell,
}

/// Write a manual page for each command
#[derive(Debug, Args)]
pub struct ManArgs {
    /// Directory for the pages; created if missing
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
}

pub fn complete(args: &CompletionsArgs, mut program: Command) {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut program, "holdfast", &mut script);
    say!("{}", String::from_utf8_lossy(&script).trim_end());
}

pub fn write_pages(args: &ManArgs, program: Command) -> Result<(), Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--out {}: {error}", args.out.display()));
    std::fs::create_dir_all(&args.out).map_err(to_failure)?;
    clap_mangen::generate_to(program, &args.out).map_err(to_failure)
}

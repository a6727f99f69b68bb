//! A seeded mutation fuzzer for Holdfast's own parsers, on the stable toolchain.
//!
//! Each target runs in a child process under limits on memory and CPU time, and writes every input to a file before it
//! parses it. If the child panics or exceeds a limit, that file is the finding.

mod mutate;
mod targets;
mod watchdog;
mod worker;

use std::path::PathBuf;
use std::process::{Command, ExitCode};
use std::{env, io};

use clap::Parser;
use clap::builder::PossibleValuesParser;

use crate::targets::{TARGETS, Target};

/// Feed mutated inputs to Holdfast's parsers; exits with 1 if one panics or exceeds a limit
#[derive(Parser)]
struct Args {
    /// Targets to run [default: all]
    #[arg(long, value_delimiter = ',', value_parser = PossibleValuesParser::new(TARGETS.map(|target| target.name)))]
    target: Vec<String>,
    /// CPU time for each target
    #[arg(long, default_value_t = 60)]
    seconds: u64,
    /// Stop each target after this many inputs
    #[arg(long, default_value_t = u64::MAX, hide_default_value = true)]
    inputs: u64,
    /// The same seed gives the same inputs
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Limit on the heap of a target's process, in MiB
    #[arg(long, default_value_t = 256)]
    memory_mb: u64,
    /// Limit on the CPU time of one input
    #[arg(long, default_value_t = 10)]
    input_seconds: u64,
    /// Directory for the inputs that fail
    #[arg(long, default_value = "target/fuzz")]
    out: PathBuf,
    /// Run only this input, such as a finding
    #[arg(long, value_name = "FILE", requires = "target")]
    replay: Option<PathBuf>,
    /// Set in the child process
    #[arg(long, hide = true)]
    worker: Option<String>,
}

impl Args {
    /// Returns the file with the input that a target is parsing.
    fn input_file(&self, target: &Target) -> PathBuf {
        self.replay.clone().unwrap_or_else(|| self.out.join(format!("{}-{}.input", target.name, self.seed)))
    }
}

fn main() -> io::Result<ExitCode> {
    let args = Args::parse();
    if let Some(target) = TARGETS.iter().find(|target| args.worker.as_deref() == Some(target.name)) {
        return worker::run(target, &args).map(|()| ExitCode::SUCCESS);
    }
    println!("{}", worker::HEADER);
    let mut code = ExitCode::SUCCESS;
    for target in
        TARGETS.iter().filter(|target| args.target.is_empty() || args.target.iter().any(|name| name == target.name))
    {
        let status =
            Command::new(env::current_exe()?).args(env::args_os().skip(1)).args(["--worker", target.name]).status()?;
        if !status.success() {
            let (name, file) = (target.name, args.input_file(target));
            println!("{name} FAILED ({status}); repeat it with --target {name} --replay {}", file.display());
            code = ExitCode::FAILURE;
        }
    }
    Ok(code)
}

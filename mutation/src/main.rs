//! `make mutants`: the share of mechanical mutations that the simulator's seeds catch, and the branches that no seed
//! takes.
//!
//! `copy` writes the sources with all mutations compiled in and switched off. The Makefile builds the simulator from
//! that copy. `score` runs it, in one process for each seed and mutation.

mod copy;
mod report;
mod rewrite;
mod runs;
mod score;
mod site;
#[cfg(test)]
mod switches;

use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{fs, thread};

use pico_args::Arguments;

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

const USAGE: &str = "\
usage: holdfast-mutation copy DIR
       holdfast-mutation score DIR SIMULATOR [OPTIONS]

copy   writes the clone in the current directory to DIR/source, with all mutations
score  runs the SIMULATOR that was built from DIR/source; a second call continues the first

  --sample N       number of mutations, of those that a seed reaches [100]
  --sample-seed N  seed of the sample [1]
  --seeds N        run the seeds from 0 to N - 1 [200]
  --tries N        run a mutation on at most N of the seeds that reach it [all]
  --only PREFIX    sample only mutations whose FILE:LINE begins like this
  --jobs N         runs at a time [the number of cores]";

enum Task {
    Copy { dir: PathBuf },
    Score { dir: PathBuf, simulator: PathBuf, plan: score::Plan },
}

fn main() -> ExitCode {
    let task = match parse(Arguments::from_env()) {
        Ok(task) => task,
        Err(error) => {
            eprintln!("holdfast-mutation: {error}\n\n{USAGE}");
            return ExitCode::from(2);
        }
    };
    let done = match task {
        Task::Copy { dir } => copy::copy(Path::new("."), &dir),
        Task::Score { dir, simulator, plan } => measure(&dir, &simulator, &plan),
    };
    done.inspect_err(|error| eprintln!("holdfast-mutation: {error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

fn parse(mut arguments: Arguments) -> Result<Task> {
    let task = match arguments.subcommand()?.as_deref() {
        Some("copy") => Task::Copy { dir: arguments.free_from_str()? },
        Some("score") => {
            let plan = score::Plan {
                sample: arguments.opt_value_from_str("--sample")?.unwrap_or(100),
                sample_seed: arguments.opt_value_from_str("--sample-seed")?.unwrap_or(1),
                seeds: arguments.opt_value_from_str("--seeds")?.unwrap_or(200),
                tries: arguments.opt_value_from_str("--tries")?.unwrap_or(usize::MAX),
                only: arguments.opt_value_from_str("--only")?.unwrap_or_default(),
                jobs: arguments.opt_value_from_str("--jobs")?.unwrap_or(thread::available_parallelism()?),
            };
            Task::Score { dir: arguments.free_from_str()?, simulator: arguments.free_from_str()?, plan }
        }
        _ => return Err("expected `copy` or `score`".into()),
    };
    match arguments.finish().first() {
        Some(unknown) => Err(format!("unexpected argument {}", unknown.display()).into()),
        None => Ok(task),
    }
}

/// Runs the seeds and the sample, prints the tables, and writes the list of branches that no seed took.
fn measure(dir: &Path, simulator: &Path, plan: &score::Plan) -> Result<()> {
    let sites = read(&dir.join(copy::SITES))?.lines().map(str::parse).collect::<Result<Vec<site::Site>>>()?;
    let runs = runs::Runs::open(dir, simulator)?;
    let baseline = score::Baseline::of(plan, &|seed| runs.unchanged(seed))?;
    let untaken = dir.join("untaken.md");
    write(&untaken, report::untaken(&sites, &baseline).as_bytes())?;
    println!("{}", report::coverage(&sites, &baseline));
    println!("The branches that no seed took, by file: {}\n", untaken.display());
    let verdicts = score::judge_sample(&sites, &baseline, plan, &|mutation, run| runs.mutated(mutation, run))?;
    print!("{}", report::score(&verdicts, plan));
    Ok(())
}

fn read(file: &Path) -> Result<String> {
    fs::read_to_string(file).map_err(|error| format!("{}: {error}", file.display()).into())
}

/// Writes a file and its directories. A file that has this content already keeps its time, so cargo does not rebuild it.
fn write(file: &Path, content: &[u8]) -> Result<()> {
    if fs::read(file).is_ok_and(|known| known == content) {
        return Ok(());
    }
    let written = file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(file, content));
    written.map_err(|error| format!("{}: {error}", file.display()).into())
}

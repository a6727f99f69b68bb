//! `make mutants` and `make mutants-ledger`: the share of mechanical mutations that the simulator's seeds or the
//! ledger's tests catch, and the branches that none of them takes.
//!
//! `copy` writes the sources with all mutations compiled in and switched off. The Makefile builds the programs from
//! that copy. They run in one process for each [case](cases) and mutation.

mod cases;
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
use std::{fs, iter, thread};

use cases::Cases;
use pico_args::Arguments;

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

const USAGE: &str = "\
usage: holdfast-mutation copy DIR
       holdfast-mutation score DIR SIMULATOR [OPTIONS]
       holdfast-mutation tests DIR PROGRAM... [OPTIONS]

copy   writes the clone in the current directory to DIR/source, with all mutations
score  runs the SIMULATOR that was built from DIR/source; a second call continues the first
tests  does the same with the ledger's test PROGRAMs

  --sample N       number of mutations [100]
  --sample-seed N  seed of the sample [1]
  --seeds N        run the seeds from 0 to N - 1 [200]
  --tries N        run a mutation on at most N of the seeds or tests that reach it [all]
  --only PREFIX    sample only mutations whose FILE:LINE begins like this
  --jobs N         runs at a time [the number of cores]";

enum Task {
    Copy { dir: PathBuf },
    Score { dir: PathBuf, plan: score::Plan },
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
        Task::Score { dir, plan } => measure(&dir, &plan),
    };
    done.inspect_err(|error| eprintln!("holdfast-mutation: {error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

fn parse(mut arguments: Arguments) -> Result<Task> {
    let task = match arguments.subcommand()?.as_deref() {
        Some("copy") => Task::Copy { dir: arguments.free_from_str()? },
        Some(task @ ("score" | "tests")) => {
            let count = arguments.opt_value_from_str("--seeds")?.unwrap_or(200);
            let dir = arguments.free_from_str()?;
            let plan = score::Plan {
                sample: arguments.opt_value_from_str("--sample")?.unwrap_or(100),
                sample_seed: arguments.opt_value_from_str("--sample-seed")?.unwrap_or(1),
                tries: arguments.opt_value_from_str("--tries")?.unwrap_or(usize::MAX),
                only: arguments.opt_value_from_str("--only")?.unwrap_or_default(),
                jobs: arguments.opt_value_from_str("--jobs")?.unwrap_or(thread::available_parallelism()?),
                cases: match task {
                    "score" => Cases::Seeds { simulator: arguments.free_from_str()?, count },
                    _ => Cases::tests_of(&iter::from_fn(|| arguments.free_from_str().ok()).collect::<Vec<_>>())?,
                },
            };
            Task::Score { dir, plan }
        }
        _ => return Err("expected `copy`, `score` or `tests`".into()),
    };
    match arguments.finish().first() {
        Some(unknown) => Err(format!("unexpected argument {}", unknown.display()).into()),
        None => Ok(task),
    }
}

/// Runs the cases and the sample, prints the tables, and writes the list of branches that no case took.
fn measure(dir: &Path, plan: &score::Plan) -> Result<()> {
    let mut sites = read(&dir.join(copy::SITES))?.lines().map(str::parse).collect::<Result<Vec<site::Site>>>()?;
    sites.retain(|site| plan.cases.cover(&site.file));
    let runs = runs::Runs::open(dir, &plan.cases)?;
    let baseline = score::Baseline::of(plan, &|case| runs.unchanged(case))?;
    let untaken = dir.join("untaken.md");
    write(&untaken, report::untaken(&sites, &baseline).as_bytes())?;
    println!("{}", report::coverage(&sites, &baseline));
    println!("The branches that no case took, by file: {}\n", untaken.display());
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

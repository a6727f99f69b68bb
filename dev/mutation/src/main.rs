//! `make mutants-safety`: removes each step of the safety arguments, and requires that a seed or a test fails.
//!
//! `copy` writes the sources with all mutations compiled in and switched off. The Makefile builds the programs from
//! that copy. They run in one process for each [case](cases) and mutation.

mod cases;
mod copy;
mod report;
mod rewrite;
mod runs;
mod site;
mod steps;
#[cfg(test)]
mod switches;
mod verdicts;

use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{fs, thread};

use cases::Case;
use pico_args::Arguments;

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

const USAGE: &str = "\
usage: holdfast-mutation copy DIR
       holdfast-mutation steps DIR [OPTIONS] [PROGRAM...]

copy   writes the clone in the current directory to DIR/source, with all mutations
       of the code that seeds test
steps  removes each step in safety.txt, and fails unless a seed or a test of the
       PROGRAMs notices it; all are built from DIR/source, and a second call
       continues the first

  --simulator FILE  the program that runs the seeds
  --seeds N         run the seeds from 0 to N - 1 [200]
  --tries N         run a mutation on at most N of the seeds that reach it [all]
  --only PREFIX     only the steps whose FILE:LINE begins like this
  --jobs N          runs at a time [the number of cores]";

enum Task {
    Copy { dir: PathBuf },
    Steps { dir: PathBuf, plan: verdicts::Plan },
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
        Task::Steps { dir, plan } => remove_steps(&dir, &plan),
    };
    done.inspect_err(|error| eprintln!("holdfast-mutation: {error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

fn parse(mut arguments: Arguments) -> Result<Task> {
    let task = match arguments.subcommand()?.as_deref() {
        Some("copy") => Task::Copy { dir: arguments.free_from_str()? },
        Some("steps") => parse_plan(&mut arguments).map(|(dir, plan)| Task::Steps { dir, plan })?,
        _ => return Err("expected `copy` or `steps`".into()),
    };
    match arguments.finish().first() {
        Some(unknown) => Err(format!("unexpected argument {}", unknown.display()).into()),
        None => Ok(task),
    }
}

fn parse_plan(arguments: &mut Arguments) -> Result<(PathBuf, verdicts::Plan)> {
    let simulator: Option<PathBuf> = arguments.opt_value_from_str("--simulator")?;
    let seeds = 0..arguments.opt_value_from_str("--seeds")?.unwrap_or(200);
    let mut plan = verdicts::Plan {
        tries: arguments.opt_value_from_str("--tries")?.unwrap_or(usize::MAX),
        only: arguments.opt_value_from_str("--only")?.unwrap_or_default(),
        jobs: arguments.opt_value_from_str("--jobs")?.unwrap_or(thread::available_parallelism()?),
        cases: seeds.filter_map(|seed| Some(Case::Seed { simulator: simulator.clone()?, seed })).collect(),
    };
    let dir: PathBuf = arguments.free_from_str()?;
    while let Some(program) = arguments.opt_free_from_str::<PathBuf>()? {
        plan.cases.extend(cases::tests_of(&program)?);
    }
    Ok((dir, plan))
}

/// Removes each step of the safety arguments, and prints which case fails then.
fn remove_steps(dir: &Path, plan: &verdicts::Plan) -> Result<()> {
    let (sites, runs) = (sites(dir)?, runs::Runs::open(dir, &plan.cases)?);
    let mut steps = steps::find(steps::STEPS, &sites)?;
    steps.retain(|(site, _)| site.place().starts_with(&plan.only));
    let baseline = verdicts::Baseline::of(plan, &|case| runs.unchanged(case))?;
    println!("{}", report::baseline(&baseline));
    let removals = steps.iter().map(|(site, _)| *site).collect();
    let verdicts = verdicts::judge_all(removals, &baseline, plan, &|mutation, run| runs.mutated(mutation, run))?;
    print!("{}", report::steps(&steps, &verdicts, &plan.cases));
    match verdicts.iter().filter(|(_, verdict)| verdict.caught_by().is_none()).count() {
        0 => Ok(()),
        survivors => Err(format!("nothing fails without {survivors} of the steps").into()),
    }
}

fn sites(dir: &Path) -> Result<Vec<site::Site>> {
    read(&dir.join(copy::SITES))?.lines().map(str::parse).collect()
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

//! Removes code, and finds out whether a seed or a test fails. `make mutants-safety` removes each step of the safety
//! arguments, and `make mutants-sample` a random sample of all steps.
//!
//! `copy` writes the sources with all mutations compiled in and switched off. The Makefile builds the programs from
//! that copy. They run in one process for each [case](cases) and mutation.

mod cases;
mod copy;
mod report;
mod rewrite;
mod runs;
mod sample;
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
use site::Site;
use verdicts::{Baseline, Plan, Verdict};

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

const USAGE: &str = "\
usage: holdfast-mutation copy DIR
       holdfast-mutation steps DIR [OPTIONS] [CRATE PROGRAM]...
       holdfast-mutation sample DIR --seed N --size N [OPTIONS] [CRATE PROGRAM]...

copy    writes the clone in the current directory to DIR/source, with a switch for
        each removal
steps   removes each step in safety.txt, and fails unless a seed or a test notices it
sample  draws --size removals at random by --seed, and prints what notices them

Each PROGRAM has tests, and runs in the directory CRATE. All programs are built from
DIR/source. A second call continues the first.

                    [the default of steps, and that of sample]
  --simulator FILE  the program that runs the seeds
  --scenarios DIR   schedules that count as tests
  --seeds N         run the seeds from 0 to N - 1 [200, 600]
  --tries N         run a removal on at most N of the seeds that reach it [all, 30]
  --walks N         run the walk's seeds from 0 to N - 1 [0, 100]
  --walk-tries N    run a removal on at most N of those that reach it [10]
  --tests-cpu S     begin no further test of a removal after S CPU seconds [all, 40]
  --only PREFIX     only removals whose FILE:LINE begins like this; can be repeated
  --jobs N          runs at a time [the number of cores]";

enum Task {
    Copy { dir: PathBuf },
    Steps { dir: PathBuf, plan: Plan },
    Sample { dir: PathBuf, plan: Plan, seed: u64, size: usize },
}

/// The defaults of the options with these names.
struct Defaults {
    seeds: u64,
    tries: usize,
    walks: u64,
    tests_cpu_s: f64,
}

const FOR_STEPS: Defaults = Defaults { seeds: 200, tries: usize::MAX, walks: 0, tests_cpu_s: f64::INFINITY };
const FOR_SAMPLES: Defaults = Defaults { seeds: 600, tries: 30, walks: 100, tests_cpu_s: 40.0 };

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
        Task::Sample { dir, plan, seed, size } => remove_sample(&dir, &plan, seed, size),
    };
    done.inspect_err(|error| eprintln!("holdfast-mutation: {error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

fn parse(mut arguments: Arguments) -> Result<Task> {
    let task = match arguments.subcommand()?.as_deref() {
        Some("copy") => Task::Copy { dir: arguments.free_from_str()? },
        Some("steps") => parse_plan(&mut arguments, FOR_STEPS).map(|(dir, plan)| Task::Steps { dir, plan })?,
        Some("sample") => {
            let (seed, size) = (arguments.value_from_str("--seed")?, arguments.value_from_str("--size")?);
            parse_plan(&mut arguments, FOR_SAMPLES).map(|(dir, plan)| Task::Sample { dir, plan, seed, size })?
        }
        _ => return Err("expected `copy`, `steps` or `sample`".into()),
    };
    match arguments.finish().first() {
        Some(unknown) => Err(format!("unexpected argument {}", unknown.display()).into()),
        None => Ok(task),
    }
}

fn parse_plan(arguments: &mut Arguments, defaults: Defaults) -> Result<(PathBuf, Plan)> {
    let simulator: Option<PathBuf> = arguments.opt_value_from_str("--simulator")?;
    let scenarios: Option<PathBuf> = arguments.opt_value_from_str("--scenarios")?;
    let seeds = 0..arguments.opt_value_from_str("--seeds")?.unwrap_or(defaults.seeds);
    let walks = arguments.opt_value_from_str("--walks")?.unwrap_or(defaults.walks);
    let mut plan = Plan {
        tries: arguments.opt_value_from_str("--tries")?.unwrap_or(defaults.tries),
        walk_tries: arguments.opt_value_from_str("--walk-tries")?.unwrap_or(10),
        tests_cpu_s: arguments.opt_value_from_str("--tests-cpu")?.unwrap_or(defaults.tests_cpu_s),
        only: arguments.values_from_str("--only")?,
        jobs: arguments.opt_value_from_str("--jobs")?.unwrap_or(thread::available_parallelism()?),
        cases: seeds.filter_map(|seed| Some(Case::seed(simulator.as_ref()?, seed))).collect(),
    };
    if let Some(scenarios) = scenarios {
        plan.cases.extend(cases::scenarios(&simulator.ok_or("--scenarios needs --simulator")?, &scenarios)?);
    }
    let dir = std::path::absolute(arguments.free_from_str::<PathBuf>()?)?;
    while let Some(package) = arguments.opt_free_from_str::<PathBuf>()? {
        plan.cases.extend(cases::tests_of(&arguments.free_from_str::<PathBuf>()?, &package, walks)?);
    }
    Ok((dir, plan))
}

/// Removes each step of the safety arguments, and prints which case fails then.
fn remove_steps(dir: &Path, plan: &Plan) -> Result<()> {
    let sites = sites(dir)?;
    let mut steps = steps::find(steps::STEPS, &sites)?;
    steps.retain(|(site, _)| plan.covers(site));
    let (_, verdicts) = remove(dir, plan, steps.iter().map(|(site, _)| *site).collect())?;
    print!("{}", report::steps(&steps, &verdicts, &plan.cases));
    match verdicts.iter().filter(|(_, verdict)| verdict.caught.is_none()).count() {
        0 => Ok(()),
        survivors => Err(format!("nothing fails without {survivors} of the steps").into()),
    }
}

/// Draws a sample, and prints what notices its removals. Lists all sites that no seed reaches in `dir`.
fn remove_sample(dir: &Path, plan: &Plan, seed: u64, size: usize) -> Result<()> {
    let all = sites(dir)?;
    let equivalent = steps::find(sample::EQUIVALENT, &all)?.iter().map(|(site, why)| (site.number, *why)).collect();
    let sites: Vec<&Site> = all.iter().filter(|site| plan.covers(site)).collect();
    let drawn = sample::draw(&sites, seed, size);
    println!("Sample {seed} has {} of {} possible removals.", drawn.len(), sites.len());
    let (baseline, verdicts) = remove(dir, plan, drawn)?;
    let sample = report::Sample { plan, baseline: &baseline, sites: &sites, verdicts: &verdicts, equivalent };
    print!("{}", sample.report());
    let unreached: String = sample.unreached().iter().map(|site| format!("{site}\n")).collect();
    write(&dir.join("unreached.tsv"), unreached.as_bytes())
}

/// Runs all cases without a mutation, and then each removal.
fn remove<'a>(dir: &Path, plan: &Plan, removals: Vec<&'a Site>) -> Result<(Baseline, Vec<(&'a Site, Verdict)>)> {
    let runs = runs::Runs::open(dir, &plan.cases)?;
    let baseline = Baseline::of(plan, &|case| runs.unchanged(case))?;
    println!("{}", report::baseline(&baseline, &plan.cases));
    let verdicts = verdicts::judge_all(removals, &baseline, plan, &|mutation, run| runs.mutated(mutation, run))?;
    Ok((baseline, verdicts))
}

fn sites(dir: &Path) -> Result<Vec<Site>> {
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

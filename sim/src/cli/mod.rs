//! The command line of the simulator.
//!
//! | exit code | meaning |
//! |---|---|
//! | 0 | all runs passed |
//! | 1 | the command failed, or a check of a swarm had nothing to judge |
//! | 2 | the command was not understood |
//! | 10 | a crash |
//! | 11 | liveness: something did not happen in time |
//! | 12 | safety: a promise was broken |
//! | 13 | two runs of one schedule differed |
//!
//! With several failures, the worst one counts.

mod coverage;
mod mutants;
mod places;
mod pool;
mod sensitivity;
mod shrink;
mod swarm;
mod swarm_log;
mod sweep;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::{LazyLock, OnceLock};
use std::time::Duration;

use clap::{Args, Parser, Subcommand};
use holdfast_ledger::planted::Bug;

use crate::clients::export::{Format, export};
use crate::finding::Class;
use crate::panics;
use crate::report::Report;
use crate::run::run_with;
use crate::schedule::from_seed::{Size, WorldKind, from_seed};
use crate::schedule::{NODES_MAX, Planted, Schedule};
use crate::setup::plant_divergence;
use crate::trace::first_difference;
use crate::view;
use crate::workload::Workloads;
use swarm_log::{CODE, SwarmLog};
use sweep::Setting;

/// The number of seeds of a swarm, unless a flag limits it.
const SWARM_SEEDS: u64 = 100;
/// The release, and the hash of this program.
static VERSION: LazyLock<String> = LazyLock::new(|| format!("{} (code {})", env!("CARGO_PKG_VERSION"), *CODE));
/// Makes the further workloads of each run of this program.
static WORKLOADS: OnceLock<fn() -> Workloads> = OnceLock::new();

/// Runs the simulated cluster.
#[derive(Parser)]
#[command(name = "sim", version = VERSION.as_str(), max_term_width = 100)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Runs one seed.
    Run {
        #[arg(long)]
        seed: u64,
        #[command(flatten)]
        size: SizeArgs,
        #[command(flatten)]
        output: Output,
    },
    /// Runs a schedule file, or the scenario with this name.
    Replay {
        file: PathBuf,
        #[command(flatten)]
        changes: Changes,
        #[command(flatten)]
        output: Output,
    },
    /// Runs a schedule for each value of one setting, and writes the figures as CSV and as a chart.
    Sweep(sweep::Sweep),
    /// Runs many seeds, several at a time, and groups failures by class.
    Swarm {
        /// Run this schedule under each seed; default: the schedule that the seed expands to.
        file: Option<PathBuf>,
        /// Replace a value of each schedule.
        #[arg(long, value_name = "PATH=VALUE")]
        set: Vec<Setting>,
        /// Print the figures of each run as a line of JSON, in place of the summary.
        #[arg(long)]
        json: bool,
        /// Number of seeds; default: 100, unless --cpu-max is given.
        #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
        seeds: Option<u64>,
        /// CPU time after which no further seed begins. Second runs do not count.
        #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
        cpu_max: Option<u64>,
        /// The first seed.
        #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u64).range(..u64::MAX))]
        from: u64,
        #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=256))]
        jobs: u32,
        /// Run one of this many seeds twice, and compare the runs.
        #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..))]
        again_every: u64,
        /// The log of all swarms so far.
        #[arg(long, alias = "book", value_name = "FILE", default_value_os_t = places::swarm_log(!workloads().is_empty()))]
        log: PathBuf,
        /// Where to write the schedules of runs that fail.
        #[arg(long, value_name = "DIR")]
        failures: Option<PathBuf>,
        #[command(flatten)]
        size: SizeArgs,
    },
    /// Plants bugs on many seeds, and prints which check catches each, after how much CPU time.
    Mutants(mutants::Search),
    /// Looks for planted bugs again without each family of faults, to show which families the checks need.
    Sensitivity {
        /// Only these bugs, by name; default: all.
        #[arg(long = "only", alias = "bug", value_name = "BUG")]
        bugs: Vec<String>,
        /// Number of seeds for each bug and family.
        #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=100_000))]
        seeds: u64,
        #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=256))]
        jobs: u32,
        #[command(flatten)]
        size: SizeArgs,
    },
    /// Counts the different situations in which faults strike nodes, and after how many seeds each was reached.
    Coverage {
        #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u64).range(1..=1_000_000))]
        seeds: u64,
        #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=256))]
        jobs: u32,
        #[command(flatten)]
        size: SizeArgs,
    },
    /// Removes and shortens faults as long as the run still fails in the same way.
    Shrink {
        file: PathBuf,
        #[command(flatten)]
        changes: Changes,
        /// Where to write the smaller schedule; default: next to the file, with `.shrunk.toml`.
        #[arg(long)]
        out: Option<PathBuf>,
        /// Maximum number of smaller schedules to try.
        #[arg(long, default_value_t = 400)]
        runs_max: u32,
        /// Make every run different on purpose, to show that this is noticed.
        #[arg(long, hide = true)]
        unlike: bool,
    },
    /// Draws one run as an HTML page: nodes, messages, faults, leaders, log positions and client calls.
    View {
        file: PathBuf,
        /// Where to write the page; default: next to the file, with `.html`.
        #[arg(long)]
        out: Option<PathBuf>,
    },
    /// Writes the history of a run's client calls for other checkers, such as Jepsen's.
    Export {
        file: PathBuf,
        #[arg(long, value_enum, default_value = "jsonl")]
        format: ExportFormat,
        /// Where to write it; default: next to the file, with the format's ending.
        #[arg(long)]
        out: Option<PathBuf>,
    },
    /// Prints the schedule of a seed, as a file.
    Expand {
        #[arg(long)]
        seed: u64,
        #[command(flatten)]
        size: SizeArgs,
    },
    /// Lists the named scenarios: schedule files, each with its story.
    List {
        #[arg(long, default_value_os_t = places::scenarios())]
        folder: PathBuf,
    },
}

/// The formats of a history.
#[derive(Clone, Copy, clap::ValueEnum)]
enum ExportFormat {
    /// One JSON object a line.
    Jsonl,
    /// EDN, as in Jepsen's histories.
    Edn,
}

#[derive(Args, Clone, Copy)]
struct SizeArgs {
    /// What the seeds run; default: each seed draws its own.
    #[arg(long, value_enum)]
    world: Option<WorldKind>,
    /// Duration of the faults, in virtual seconds; default: that of the seed's world.
    #[arg(long, value_parser = clap::value_parser!(u64).range(3..=86_400))]
    seconds: Option<u64>,
    /// Number of nodes; default: each seed draws its own.
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=i64::from(NODES_MAX)))]
    nodes: Option<u32>,
}

impl SizeArgs {
    fn size(self) -> Size {
        Size { world: self.world, nodes: self.nodes.unwrap_or(0), duration_ms: self.seconds.unwrap_or(0) * 1_000 }
    }
}

/// Values that replace those of a schedule file.
#[derive(Args)]
struct Changes {
    /// Use this seed instead of the file's.
    #[arg(long)]
    seed: Option<u64>,
    /// Plant this bug; `mutants --list` prints the names.
    #[arg(long, value_name = "BUG", value_parser = |name: &str| Planted::try_from(name.to_string()))]
    plant: Option<Planted>,
    /// Replace a value, such as `cluster.heartbeat_ms=50` or `faults.0.for_ms=800`.
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<Setting>,
}

impl Changes {
    fn read(&self, file: &Path) -> Result<Schedule, String> {
        let schedule = sweep::apply(&self.set, read(file)?)?;
        Ok(Schedule { seed: self.seed.unwrap_or(schedule.seed), planted: self.plant.or(schedule.planted), ..schedule })
    }
}

#[derive(Args, Clone)]
struct Output {
    /// Write every event, with its virtual time in nanoseconds, to this file.
    #[arg(long)]
    trace: Option<PathBuf>,
    /// Write every client call to this file, as JSON lines.
    #[arg(long)]
    history: Option<PathBuf>,
    /// Print what nodes and services log. RUST_LOG selects it, such as `warn,holdfast_services=debug`.
    #[arg(long)]
    logs: bool,
    /// Print the verdict, the latencies and the time without a leader as JSON.
    #[arg(long)]
    json: bool,
    /// Run the schedule twice, and compare the runs.
    #[arg(long)]
    twice: bool,
    /// Make every run different on purpose, to show that a comparison notices.
    #[arg(long, hide = true)]
    unlike: bool,
}

/// Runs the command line. Each run gets `workloads` in addition to the one of its schedule.
pub fn main(workloads: fn() -> Workloads) -> ExitCode {
    WORKLOADS.get_or_init(|| workloads);
    let cli = Cli::parse();
    panics::capture();
    let done = match cli.command {
        Command::Run { seed, size, output } => once(&from_seed(seed, size.size()), &output),
        Command::Replay { file, changes, output } => changes.read(&file).and_then(|schedule| {
            let class = once(&schedule, &output)?;
            if !output.json {
                compare_transcript(&schedule, &transcript_of(&file))?;
            }
            Ok(class)
        }),
        Command::Sweep(sweep) => sweep.run(),
        Command::Swarm { file, set, json, seeds, cpu_max, from, jobs, again_every, log, failures, size } => {
            file.as_deref().map(read).transpose().and_then(|schedule| {
                let seeds = seeds.unwrap_or(if cpu_max.is_some() { u64::MAX } else { SWARM_SEEDS });
                let (size, seeds) = (size.size(), from..from.saturating_add(seeds));
                let cpu_max = cpu_max.map_or(Duration::MAX, Duration::from_secs);
                let plan = swarm::Plan { schedule, set, json, seeds, cpu_max, jobs, again_every, size, failures };
                let opened = plan.has_plain_seeds().then(|| SwarmLog::open(&log, size)).transpose();
                swarm::swarm(&plan, opened.map_err(|error| format!("{}: {error}", log.display()))?)
            })
        }
        Command::Mutants(search) => search.run(),
        Command::Sensitivity { bugs, seeds, jobs, size } => named(&bugs).map(|bugs| {
            sensitivity::compare(&sensitivity::Comparison { bugs, seeds, jobs, size: size.size() });
            Class::Passed
        }),
        Command::Coverage { seeds, jobs, size } => Ok(coverage::coverage(seeds, jobs, size.size())),
        Command::Shrink { file, changes, out, runs_max, unlike } => changes.read(&file).and_then(|schedule| {
            let out = out.unwrap_or_else(|| file.with_extension("shrunk.toml"));
            if unlike {
                plant_divergence();
            }
            shrink::shrink(&schedule, &out, runs_max)
        }),
        Command::View { file, out } => write_view(&file, out),
        Command::Export { file, format, out } => write_calls(&file, format, out),
        Command::Expand { seed, size } => {
            print!("{}", from_seed(seed, size.size()).to_text());
            Ok(Class::Passed)
        }
        Command::List { folder } => list(&folder),
    };
    match done {
        Ok(class) => ExitCode::from(class.exit_code()),
        Err(message) => {
            eprintln!("sim: {message}");
            ExitCode::from(1)
        }
    }
}

/// Runs a schedule with the workloads of this program.
fn run(schedule: &Schedule, keeps_lines: bool) -> Report {
    run_with(schedule, workloads(), keeps_lines)
}

fn workloads() -> Workloads {
    WORKLOADS.get().map(|make| make()).unwrap_or_default()
}

fn print_json(schedule: &Schedule, report: &Report) {
    println!("{}", serde_json::to_string(&report.figures(schedule.seed)).expect("figures have a JSON form"));
}

/// Runs a schedule file, and writes a page that shows the run.
fn write_view(file: &Path, out: Option<PathBuf>) -> Result<Class, String> {
    let schedule = read(file)?;
    let out = out.unwrap_or_else(|| file.with_extension("html"));
    let report = run(&schedule, true);
    write(&out, &view::page(&schedule, &report))?;
    describe(&schedule, &report);
    println!("written: {}", out.display());
    Ok(report.class)
}

/// Runs a schedule file, and writes the calls of its clients.
fn write_calls(file: &Path, format: ExportFormat, out: Option<PathBuf>) -> Result<Class, String> {
    let schedule = read(file)?;
    let (format, ending) = match format {
        ExportFormat::Jsonl => (Format::JsonLines, "jsonl"),
        ExportFormat::Edn => (Format::Edn, "edn"),
    };
    let out = out.unwrap_or_else(|| file.with_extension(ending));
    let report = run(&schedule, false);
    write(&out, &export(&report.calls, format))?;
    describe(&schedule, &report);
    println!("written: {} ({} calls)", out.display(), report.calls.len());
    Ok(report.class)
}

/// Returns the bugs with these names, or all if there are none.
fn named(names: &[String]) -> Result<Vec<Bug>, String> {
    if names.is_empty() {
        return Ok(Bug::ALL.to_vec());
    }
    names.iter().map(|name| Planted::try_from(name.clone()).map(|planted| planted.0)).collect()
}

/// Reads a schedule file, or else the scenario with this name.
fn read(file: &Path) -> Result<Schedule, String> {
    let name = file.display();
    let scenario = places::scenarios().join(format!("{name}.toml"));
    let file = if file.is_relative() && !file.exists() && scenario.exists() { &scenario } else { file };
    let text = fs::read_to_string(file).map_err(|error| format!("{name}: {error}"))?;
    Schedule::parse(&text).map_err(|invalid| format!("{name}: {invalid}"))
}

fn write(file: &Path, content: &str) -> Result<(), String> {
    fs::write(file, content).map_err(|error| format!("{}: {error}", file.display()))
}

/// Runs a schedule once, or twice to compare, and prints the results.
fn once(schedule: &Schedule, output: &Output) -> Result<Class, String> {
    if output.unlike {
        plant_divergence();
    }
    if output.logs {
        madsim::runtime::init_logger();
    }
    let report = run(schedule, output.trace.is_some());
    match output.json {
        true => print_json(schedule, &report),
        false => describe(schedule, &report),
    }
    if let Some(file) = &output.trace {
        write(file, &(report.trace.lines.join("\n") + "\n"))?;
    }
    if let Some(file) = &output.history {
        let line = |call| serde_json::to_string(call).expect("a call has a JSON form") + "\n";
        write(file, &report.calls.iter().map(line).collect::<String>())?;
    }
    if output.twice && run(schedule, false).trace.hash != report.trace.hash {
        explain_divergence(schedule);
        return Ok(Class::Divergence);
    }
    Ok(report.class)
}

/// Returns the path of a schedule's transcript, next to it.
fn transcript_of(schedule: &Path) -> PathBuf {
    schedule.with_extension("transcript.txt")
}

/// Compares a run with the transcript next to its schedule, if there is one.
fn compare_transcript(schedule: &Schedule, file: &Path) -> Result<(), String> {
    let Ok(known) = fs::read_to_string(file) else { return Ok(()) };
    let now = view::transcript(&view::scene(schedule, &run(schedule, true)));
    let differs = known.lines().zip(now.lines()).position(|(known, now)| known != now);
    let (lines, lines_now) = (known.lines().count(), now.lines().count());
    match differs.or((lines != lines_now).then_some(lines.min(lines_now))) {
        None => println!("transcript: as in {}", file.display()),
        Some(at) => println!(
            "transcript: line {} of {} was\n  {}\n  {}",
            at + 1,
            file.display(),
            known.lines().nth(at).unwrap_or("(the end)"),
            now.lines().nth(at).unwrap_or("(the end)")
        ),
    }
    Ok(())
}

/// Prints the identity and the results of a run.
fn describe(schedule: &Schedule, report: &Report) {
    println!("seed: {}", schedule.seed);
    println!("commit: {} (code {})", commit(), *CODE);
    println!(
        "schedule: {:016x} ({} nodes, {} ms, {} faults)",
        schedule.hash(),
        schedule.nodes,
        schedule.duration_ms,
        schedule.faults.len()
    );
    println!("trace-hash: {:016x} ({} events)", report.trace.hash, report.trace.events);
    let speed = report.virtual_time.as_secs_f64() / report.wall_time.as_secs_f64().max(1e-9);
    println!("speed: {speed:.1} virtual seconds a second ({:.1} s)", report.wall_time.as_secs_f64());
    let recovery = report.recovery.map_or("none".into(), |recovery| format!("{:.3} s", recovery.as_secs_f64()));
    println!(
        "calls: {}, purchases: {}, entries: {}, leaders: {}, recovery: {recovery}",
        report.calls.len(),
        report.purchases,
        report.entries,
        report.leaders
    );
    let (tickets, undecided) = report.searched;
    println!("second checker: {tickets} tickets, {undecided} undecided");
    println!("cpu: {:.1} s", report.cpu_time.as_secs_f64());
    if let Some(worst) = report.findings.first() {
        println!("noticed by: {}", worst.source());
    }
    println!("verdict: {}", report.class.name());
    report.findings.iter().for_each(|finding| println!("  {finding}"));
}

/// Runs the schedule twice more with all lines, and prints the first difference.
fn explain_divergence(schedule: &Schedule) {
    let (one, other) = (run(schedule, true).trace, run(schedule, true).trace);
    match first_difference(&one, &other) {
        Some((at, one, other)) => {
            println!("divergence at event {at}:\n  {}\n  {}", one.unwrap_or("(the end)"), other.unwrap_or("(the end)"));
        }
        None => println!("divergence: not in two further runs"),
    }
}

/// Returns the checked-out commit of this build, if git knows it.
fn commit() -> String {
    let git = |arguments: &[&str]| {
        let output =
            std::process::Command::new("git").current_dir(places::checkout()?).args(arguments).output().ok()?;
        output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_string())
    };
    let Some(commit) = git(&["rev-parse", "--short=12", "HEAD"]) else { return "unknown".into() };
    let changed = git(&["status", "--porcelain", "--untracked-files=no"]).is_some_and(|changes| !changes.is_empty());
    if changed { format!("{commit} with changes") } else { commit }
}

fn list(dir: &Path) -> Result<Class, String> {
    let mut files: Vec<PathBuf> = fs::read_dir(dir)
        .map_err(|error| format!("{}: {error}", dir.display()))?
        .filter_map(|entry| Some(entry.ok()?.path()))
        .filter(|path| path.extension().is_some_and(|extension| extension == "toml"))
        .collect();
    files.sort();
    for file in &files {
        let schedule = read(file)?;
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        println!("{name:<40} {}", schedule.story);
    }
    Ok(Class::Passed)
}

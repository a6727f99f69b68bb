//! The command line of Holdfast: one binary that runs nodes, operates them, and demonstrates them.
//!
//! `main` is this library's [`run`]. `commands/` has one file or directory for each command, `node/` is the server, and
//! `data_dir/` and `backup/` are what both store.
//!
//! This crate decides nothing. The rules are in the ledger, replication is in `raft`, and the API gives access to both.

#![cfg(not(madsim))]

#[macro_use]
mod out;

mod addresses;
mod backup;
pub mod client;
pub mod commands;
mod data_dir;
mod environment;
pub mod failure;
mod fonts;
mod hex;
mod languages;
mod log_queue;
pub mod node;
mod operator_client;
mod stop;
mod terminal;
pub mod testbed;
pub mod tls;
mod versions;

// The reader of manifests, for the fuzzer.
pub use backup::manifest;

use std::collections::BTreeSet;
use std::io::IsTerminal;
use std::process::ExitCode;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand, ValueEnum};
use tracing_subscriber::Layer;
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use commands::setup::variables::{Needs, supply};
use commands::{
    audit, backup as backups, bench, certs, cluster, demo, dev, doctor, events, health, import, keys, log, manuals,
    notifications, payments, profile, serve, setup, top, verify, version,
};
use data_dir::ownership;
use environment::Origins;
use failure::{Exit, Failure};
use log_queue::LogQueue;
use node::traces;
use testbed::guard;

/// Timeout for the last log lines when the process exits.
const LOG_DRAIN_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(2);

/// Timeout for storage that is still closing when a command has ended.
const CLOSE_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(5);

/// A distributed ledger for tickets: each is sold exactly once.
#[derive(Debug, Parser)]
#[command(name = "holdfast", version, max_term_width = 110)]
struct CommandLine {
    #[command(subcommand)]
    command: Command,
    /// Format of log lines on standard error; HOLDFAST_LOG selects the lines
    #[arg(long, global = true, env = "HOLDFAST_LOG_FORMAT", value_enum, default_value = "text", value_name = "FORMAT")]
    log_format: LogFormat,
    /// Collector for traces (OpenTelemetry over HTTP), such as http://127.0.0.1:4318
    #[arg(long, global = true, env = "HOLDFAST_OTLP", value_name = "URL")]
    otlp: Option<String>,
    #[command(flatten)]
    tls: tls::TlsArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum LogFormat {
    /// Human-readable
    Text,
    /// One JSON object in each line
    Json,
}

#[derive(Debug, Subcommand)]
enum Command {
    Dev(dev::DevArgs),
    Setup(setup::SetupArgs),
    Serve(serve::ServeArgs),
    Payments(payments::PaymentsArgs),
    Notifications(notifications::NotificationsArgs),
    Import(import::ImportArgs),
    Demo(demo::DemoArgs),
    #[command(subcommand)]
    Cluster(cluster::ClusterCommand),
    #[command(subcommand)]
    Audit(audit::AuditCommand),
    #[command(subcommand)]
    Backup(backups::BackupCommand),
    #[command(subcommand)]
    Bench(bench::BenchCommand),
    Verify(verify::VerifyArgs),
    #[command(subcommand)]
    Keys(keys::KeysCommand),
    #[command(subcommand)]
    Log(log::LogCommand),
    #[command(hide = true)]
    Guard(guard::GuardArgs),
    #[command(subcommand)]
    Events(events::EventsCommand),
    #[command(subcommand)]
    Certs(certs::CertsCommand),
    #[command(subcommand)]
    Room(commands::room::RoomCommand),
    Top(top::TopArgs),
    Profile(profile::ProfileArgs),
    Version(version::VersionArgs),
    Doctor(doctor::DoctorArgs),
    Health(health::HealthArgs),
    #[command(hide = true)]
    Completions(manuals::CompletionsArgs),
    #[command(hide = true)]
    Man(manuals::ManArgs),
}

impl Command {
    /// Returns which settings of a shop on this machine the command gets without variables.
    fn needs(&self) -> Option<Needs> {
        match self {
            Command::Backup(backups::BackupCommand::Worker) => None,
            Command::Cluster(_) | Command::Audit(_) | Command::Backup(_) | Command::Keys(_) => Some(Needs::Operator),
            Command::Events(_) | Command::Verify(_) | Command::Top(_) | Command::Profile(_) => Some(Needs::Operator),
            Command::Doctor(_) => Some(Needs::Node),
            Command::Payments(args) if args.reconciles() => Some(Needs::Payments),
            _ => None,
        }
    }
}

/// Returns whether the binary accepts these arguments; `args` begins with the command. Tests check the commands in
/// `deploy/` with it.
pub fn understands(args: &[String]) -> Result<(), String> {
    let line = std::iter::once("holdfast").chain(args.iter().map(String::as_str));
    match CommandLine::try_parse_from(line) {
        Ok(_) => Ok(()),
        Err(shown) if !shown.use_stderr() => Ok(()),
        Err(error) => Err(error.to_string()),
    }
}

/// Returns the names of all variables that some command reads.
pub fn variables() -> BTreeSet<String> {
    fn add(command: &clap::Command, names: &mut BTreeSet<String>) {
        names.extend(command.get_arguments().filter_map(|arg| Some(arg.get_env()?.to_string_lossy().into_owned())));
        command.get_subcommands().for_each(|command| add(command, names));
    }
    let mut names = BTreeSet::from(["HOLDFAST_LOG".to_string()]);
    add(&CommandLine::command(), &mut names);
    names
}

/// Runs the command that the process's arguments name.
pub fn run() -> ExitCode {
    let definition = environment::ignore_empty(CommandLine::command());
    let origins = Origins::of(&definition);
    let parsed = definition.try_get_matches().and_then(|matches| CommandLine::from_arg_matches(&matches));
    let CommandLine { command, log_format, otlp, tls } = match parsed {
        Ok(line) => line,
        Err(error) => return reject(&error, &origins),
    };
    if let Some(Err(failure)) = command.needs().map(supply) {
        return report(failure, log_format);
    }
    // These write files for other users, and none with buyers' data unless they set its mode.
    if !matches!(
        command,
        Command::Setup(_) | Command::Certs(_) | Command::Man(_) | Command::Bench(_) | Command::Profile(_)
    ) {
        data_dir::privacy::restrict_new_files();
    }
    tls::give(tls);
    out::IS_JSON.store(log_format == LogFormat::Json, std::sync::atomic::Ordering::Relaxed);
    let log = match LogQueue::start(std::io::stderr()) {
        Ok(log) => log,
        Err(error) => return report(no_threads(error), log_format),
    };
    let result = execute(command, log_format, otlp.as_deref(), &log);
    match (log.drain(LOG_DRAIN_TIMEOUT), result) {
        (_, Ok(())) => ExitCode::SUCCESS,
        (true, Err(failure)) if matches!(failure.exit, Exit::Usage | Exit::CannotStart) => {
            report(Failure { message: origins.explain(&failure.message), ..failure }, log_format)
        }
        (true, Err(failure)) => report(failure, log_format),
        // If nobody reads standard error, writing the message would block the exit.
        (false, Err(failure)) => failure.exit.into(),
    }
}

/// Prints the help, or why the arguments are wrong.
fn reject(error: &clap::Error, origins: &Origins) -> ExitCode {
    let explained = origins.explain(&error.to_string());
    if !error.use_stderr() || explained == error.to_string() {
        error.exit();
    }
    say_aside!("{}", explained.trim_end());
    Exit::Usage.into()
}

fn no_threads(error: std::io::Error) -> Failure {
    Failure::cannot_start(format!("threads: {error}"))
}

/// Sets up logging, tracing and the runtime, and runs a command on them.
fn execute(command: Command, log_format: LogFormat, otlp: Option<&str>, log: &LogQueue) -> Result<(), Failure> {
    let (spans, exporter) = traces::endpoint(otlp).map(|url| traces::open(&url)).transpose()?.unzip();
    install(log_format, log.clone(), spans);
    // A service mostly waits. With more threads, each of its messages would wake another one.
    let mut runtime = match command {
        Command::Payments(_) | Command::Notifications(_) => tokio::runtime::Builder::new_current_thread(),
        _ => tokio::runtime::Builder::new_multi_thread(),
    };
    let runtime = runtime.enable_all().build().map_err(no_threads)?;
    let result = runtime.block_on(async {
        if let Some(exporter) = exporter {
            tokio::spawn(exporter.run());
        }
        if matches!(command, Command::Serve(_) | Command::Payments(_) | Command::Notifications(_)) {
            stop::survive_hangups();
        }
        match command {
            Command::Dev(args) => dev::run(args).await,
            Command::Setup(args) => setup::run(args).await,
            Command::Serve(args) => serve::run(args).await,
            Command::Payments(args) => payments::run(args).await,
            Command::Notifications(args) => notifications::run(args).await,
            Command::Import(args) => import::run(args).await,
            Command::Demo(args) => demo::run(args).await,
            Command::Cluster(command) => cluster::run(command).await,
            Command::Audit(command) => audit::run(command).await,
            Command::Backup(command) => backups::run(command).await,
            Command::Bench(command) => bench::run(command).await,
            Command::Verify(args) => verify::run(args).await,
            Command::Keys(command) => keys::run(command).await,
            Command::Log(command) => log::run(command).await,
            Command::Guard(args) => guard::run(args).await,
            Command::Events(command) => events::run(command).await,
            Command::Certs(command) => certs::run(command).await,
            Command::Room(command) => commands::room::run(command).await,
            Command::Top(args) => top::run(args).await,
            Command::Profile(args) => profile::run(args).await,
            Command::Version(args) => {
                version::show(&args);
                Ok(())
            }
            Command::Doctor(args) => doctor::run(args).await,
            Command::Health(args) => health::run(args).await,
            Command::Completions(args) => {
                manuals::complete(&args, CommandLine::command());
                Ok(())
            }
            Command::Man(args) => manuals::write_pages(&args, CommandLine::command()),
        }
    });
    // Storage that is still closing gets some time, because the exit would destroy its mutexes. Other tasks are not
    // waited for.
    runtime.shutdown_timeout(CLOSE_TIMEOUT);
    node::replication_runtime::shut_down(CLOSE_TIMEOUT);
    ownership::hand_over();
    result
}

/// Installs the global parts of a process: the TLS provider and the log.
fn install(log_format: LogFormat, queue: LogQueue, spans: Option<traces::SpanLayer>) {
    // If this function is called a second time, the first provider stays.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    // NATS's client logs every failed attempt. The relay and the consumers report the same once.
    let filter = tracing_subscriber::EnvFilter::try_from_env("HOLDFAST_LOG")
        .unwrap_or_else(|_| tracing_subscriber::EnvFilter::new("error,async_nats=off,holdfast=info"));
    let colours = std::io::stderr().is_terminal();
    let log = tracing_subscriber::fmt::layer().with_ansi(colours).with_writer(move || queue.clone());
    let log = match log_format {
        LogFormat::Text => log.boxed(),
        LogFormat::Json => log.json().flatten_event(true).boxed(),
    };
    let spans = spans.map(|spans| spans.with_filter(Targets::new().with_target(traces::TARGET, LevelFilter::TRACE)));
    let _ = tracing_subscriber::registry().with(log.with_filter(filter)).with(spans).try_init();
}

/// Prints the last line, with the reason for the exit, in the log's format.
fn report(failure: Failure, log_format: LogFormat) -> ExitCode {
    match log_format {
        LogFormat::Text => say_aside!("holdfast: {failure}"),
        LogFormat::Json => say_aside!("{}", failure.json()),
    }
    failure.exit.into()
}

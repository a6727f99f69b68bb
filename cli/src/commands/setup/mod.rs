//! `holdfast setup`: sets up one or three machines with Debian, from one file.
//!
//! `render` makes all configuration, and `apply` makes a machine run with it. The other commands record which machines
//! there are, and then apply. Each can be killed anywhere, and run again.
//!
//! It deliberately adds no daemon and no remote login: an operator carries a file from machine to machine.

mod apply;
mod brokers;
mod certificates;
mod changes;
mod checks;
mod files;
mod former;
mod found;
mod host;
mod invitation;
mod machines;
mod members;
mod nginx;
mod paths;
pub mod public_certificate;
mod questions;
mod render;
mod reopen;
mod resize;
mod restore;
mod shop_file;
mod state;
mod undo;
mod update;
pub mod variables;

use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};

use crate::backup::plan::parse_until;
use crate::failure::Failure;
use machines::Machines;
use shop_file::ShopFile;
use state::{Run, Task};

/// Set up this machine for a shop, or apply a change of /etc/holdfast/shop.toml
///
/// It configures and starts a node, a broker, both services and nginx. On a new machine it asks for the settings. If it
/// is interrupted, run it again.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub struct SetupArgs {
    #[command(subcommand)]
    command: Option<SetupCommand>,
    /// File with the settings, which becomes /etc/holdfast/shop.toml
    #[arg(long, value_name = "FILE")]
    from: Option<PathBuf>,
    /// Make a new shop without asking
    #[arg(long)]
    new: bool,
    /// Make a shop of one machine from the backups of a lost one
    #[arg(long, conflicts_with = "new")]
    restore: bool,
    /// Restore up to this time or log index, as in `holdfast backup restore`
    #[arg(long, requires = "restore", value_parser = until, value_name = "TIME|INDEX")]
    until: Option<String>,
    /// Cluster to restore, by its id or the beginning of it; required if the store has several
    #[arg(long, requires = "restore", value_name = "ID")]
    cluster: Option<String>,
    /// Directory of the authority that has issued the shop's certificates, if this machine lacks it
    #[arg(long, conflicts_with_all = ["new", "restore"], value_name = "DIR")]
    authority: Option<PathBuf>,
    /// Only write the configuration below this directory, which must have no other; needs neither root nor a network
    #[arg(long, requires = "from", conflicts_with_all = ["new", "restore", "authority"], value_name = "DIR")]
    out: Option<PathBuf>,
    /// With --out: the private addresses of three machines, beginning with the one to write for
    #[arg(long, requires = "out", value_delimiter = ',', value_name = "ADDRESS")]
    machines: Vec<Ipv4Addr>,
    /// Answer all questions with yes, except whether to make a new shop
    #[arg(long, global = true)]
    yes: bool,
}

#[derive(Debug, Subcommand)]
enum SetupCommand {
    /// Write the file `invitation` for new machines; nothing that runs is changed
    Invite(invitation::InviteArgs),
    /// Start all parts on a new machine, and delete its invitation
    Join {
        /// The file that `holdfast setup invite` has written
        #[arg(value_name = "FILE")]
        invitation: PathBuf,
    },
    /// Make the machines that were invited here members of the shop
    Admit(EmptyingArgs),
    /// Remove the other machines, and go on with this one
    Alone(EmptyingArgs),
    /// Go back to the ledger that a restore or `join` has moved aside, with its keys and settings
    Undo,
    /// Return to the ledger that `undo` has moved aside, also if that `undo` is unfinished
    Redo,
    /// Renew the certificates that are due; a timer runs this
    Renew,
}

#[derive(Debug, Args)]
struct EmptyingArgs {
    /// Empty the broker although it is down, or has dead letters or waiting events that the ledger no longer has
    #[arg(long)]
    abandon_events: bool,
}

fn until(typed: &str) -> Result<String, String> {
    parse_until(typed).map(|_| typed.to_string()).map_err(|error| error.to_string())
}

pub async fn run(args: SetupArgs) -> Result<(), Failure> {
    if let (Some(out), Some(from)) = (&args.out, &args.from) {
        let machines = match args.machines.split_first() {
            Some((me, others)) => Machines::three(*me, others, paths::BROKER_DATA.into())?,
            None => Machines::lone(paths::BROKER_DATA.into()),
        };
        machines.exposure().inspect(|warning| say_aside!("WARNING: {warning}."));
        return files::write_below(out, ShopFile::read(from)?, &machines);
    }
    let run = &mut Run::start(args.yes).await?;
    files::check_none_is_hand_written(run)?;
    match &args.command {
        None => set_up(run, &args).await,
        Some(SetupCommand::Invite(invited)) => invitation::invite(run, invited).await,
        Some(SetupCommand::Join { invitation }) => invitation::join(run, invitation).await,
        Some(SetupCommand::Admit(how)) => resize::admit(run, how.abandon_events).await,
        Some(SetupCommand::Alone(how)) => resize::alone(run, how.abandon_events).await,
        Some(SetupCommand::Undo) => undo::undo(run, false).await,
        Some(SetupCommand::Redo) => undo::undo(run, true).await,
        Some(SetupCommand::Renew) => update::renew(run).await,
    }
}

/// Reads the file of `--from`, or else this machine's.
fn settings(from: Option<&Path>) -> Result<Option<ShopFile>, Failure> {
    let own = host::exists(paths::SHOP_FILE).then(|| ShopFile::read(Path::new(paths::SHOP_FILE)));
    let file = match from {
        Some(path) => ShopFile::read(path)?.with_password(own.and_then(Result::ok).as_ref().map(|own| &own.shop)),
        None => match own {
            Some(own) => own?.with_password(None),
            None => return Ok(None),
        },
    };
    file.map(Some)
}

/// Does what this machine needs, by what it has been so far.
async fn set_up(run: &mut Run, args: &SetupArgs) -> Result<(), Failure> {
    let file = settings(args.from.as_deref())?;
    let needed = |file: Option<ShopFile>| {
        file.ok_or_else(|| Failure::usage(format!("--from: there is no {}, so name your copy", paths::SHOP_FILE)))
    };
    if args.restore {
        let flags = restore::Flags { until: args.until.as_deref(), cluster: args.cluster.as_deref() };
        if run.state.task == Some(Task::Restore) || !found::shop_runs(run).await {
            return restore::restore(run, &needed(file)?, flags).await;
        }
        let remedy = "To replace its ledger by a backup, first run `systemctl stop holdfast` on all its machines";
        let is_repeated = run.state.restoring.as_ref().is_none_or(|done| done.is_meant(&done.store, flags, true));
        if !run.state.is_restored || !is_repeated {
            return Err(host::refused(format!("this machine is part of a shop that runs. {remedy}")));
        }
        say!("This shop was restored already. {remedy}.");
        undo::announce(run);
    }
    let is_known = run.state.machines.is_some();
    if let Some(authority) = &args.authority {
        run.machines()?;
        certificates::bring_back(authority)?;
    }
    match run.state.task {
        Some(Task::Found) => found::new_shop(run, &needed(file)?, true).await,
        Some(Task::Adopt) => reopen::adopt(run, &needed(file)?).await,
        None if is_known && certificates::are_of_another_cluster() => reopen::adopt(run, &needed(file)?).await,
        _ if is_known => update::update(run, &needed(file)?).await,
        _ if host::member()?.is_none() => found::new_shop(run, &or_asked(file, true)?, args.new).await,
        _ if args.new => Err(host::refused(format!("--new: {} holds a ledger already", paths::DATA))),
        _ => reopen::adopt(run, &or_asked(file, false)?).await,
    }
}

fn or_asked(file: Option<ShopFile>, is_new: bool) -> Result<ShopFile, Failure> {
    file.map_or_else(|| questions::ask_for_settings(is_new), Ok)?.with_password(None)
}

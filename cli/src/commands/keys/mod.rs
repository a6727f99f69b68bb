//! `holdfast keys`: lists and rotates the signing keys of nodes through an operator listener.

mod list;

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::{Value, json};

use crate::commands::service;
use crate::failure::{Exit, Failure};
use crate::node::keys::views::KeysView;
use crate::operator_client::{OperatorArgs, Operators};
use crate::terminal::Consent;

/// Timeout for a response of the operator listener, which waits for a change with --now.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

/// The keys that nodes sign sessions and tickets with, and those of the services
#[derive(Debug, Subcommand)]
pub enum KeysCommand {
    /// Show the keys of all nodes and services, and which belong to no member; name every member in --operator
    List(ListArgs),
    /// Replace the signing key of one node: the first reachable address
    ///
    /// The next key is published first and signs a little later. The old key stays published until none of its sessions
    /// can be refreshed any more, and then is retired. Tickets that it has signed stay valid.
    Rotate(RotateArgs),
    /// Reject all that a node's or a service's key has signed; a node's users must sign in again
    ///
    /// Use this for a key that may have leaked. Another node that still signs with it makes a new
    /// one. A service that still uses it stops working until it gets a new one from `keys service`.
    Retire(RetireArgs),
    /// Create a service's key and register its public key, or register that of an existing one
    Service(ServiceArgs),
}

#[derive(Debug, Args)]
pub struct ListArgs {
    #[command(flatten)]
    reach: OperatorArgs,
}

#[derive(Debug, Args)]
pub struct RotateArgs {
    #[command(flatten)]
    reach: OperatorArgs,
    /// Sign with the next key and retire the old one at once; users with a token of it must sign in again
    #[arg(long)]
    now: bool,
    #[command(flatten)]
    consent: Consent,
}

#[derive(Debug, Args)]
pub struct RetireArgs {
    /// Id of the key, as `holdfast keys list` shows it
    #[arg(value_name = "KEY_ID", allow_hyphen_values = true)]
    key_id: String,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    reach: OperatorArgs,
}

#[derive(Debug, Args)]
pub struct ServiceArgs {
    /// payments or notifications
    #[arg(value_parser = ["payments", "notifications"], value_name = "SERVICE")]
    service: String,
    /// Private key file; if missing, it is created, readable only by its owner
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    #[command(flatten)]
    reach: OperatorArgs,
}

pub async fn run(command: KeysCommand) -> Result<(), Failure> {
    let (json, done) = match command {
        KeysCommand::List(args) => (args.reach.json, list::run(&args.reach).await),
        KeysCommand::Rotate(args) => (args.reach.json, rotate(&args).await),
        KeysCommand::Retire(args) => (args.reach.json, retire(&args).await),
        KeysCommand::Service(args) => (args.reach.json, register(&args).await),
    };
    done.inspect_err(|problem| {
        if json {
            say!("{}", problem.json());
        }
    })
}

async fn rotate(args: &RotateArgs) -> Result<(), Failure> {
    if args.now {
        args.consent.ask(args.reach.json, "This signs the node's users out, also guests in the checkout. Go on?")?;
    }
    let (address, view) = request(&args.reach, "/keys/rotate", json!({ "now": args.now })).await?;
    match &view.next {
        _ if args.reach.json => say!("{}", json!(view)),
        Some(next) => say!("{} is published and signs in {} s at {address}", next.key_id, next.signs_in_s),
        None => say!("{} signs from now on at {address}", view.signing),
    }
    Ok(())
}

async fn retire(args: &RetireArgs) -> Result<(), Failure> {
    if args.consent.is_needed(args.reach.json)
        && let Some(loss) = list::loss(&args.reach, &args.key_id).await?
    {
        args.consent.ask(false, &format!("{loss} Retire it for good?"))?;
    }
    let (_, view) = request(&args.reach, "/keys/retire", json!({ "key_id": args.key_id })).await?;
    match args.reach.json {
        true => say!("{}", json!(view)),
        false => say!("{} is retired", args.key_id),
    }
    Ok(())
}

async fn register(args: &ServiceArgs) -> Result<(), Failure> {
    let operators = Operators::at(&args.reach.at.operator, RESPONSE_TIMEOUT)?;
    let was_there = args.key.exists();
    let registered = service::register(&args.service, &args.key, &operators).await;
    let key_id = registered.inspect_err(|failure| {
        // A key that may be registered stays, so that another attempt registers the same one.
        if !was_there && failure.exit != Exit::Unknown {
            let _ = std::fs::remove_file(&args.key);
        }
    })?;
    match args.reach.json {
        true => say!("{}", json!({ "service": args.service, "key_id": key_id })),
        false => say!("{} may act with the key {key_id}", args.service),
    }
    Ok(())
}

/// Posts `body` to the first reachable node. Returns its address as well.
async fn request(reach: &OperatorArgs, path: &str, body: Value) -> Result<(String, KeysView), Failure> {
    let operators = Operators::at(&reach.at.operator, RESPONSE_TIMEOUT)?;
    let (address, view) = operators.request_first(path, Some(&body)).await?;
    Ok((address.to_string(), view))
}

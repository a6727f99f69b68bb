//! `holdfast dev`: one node with everything in one process, for trials and development.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;

use clap::Args;

use crate::addresses::{self, LISTEN, ListenAddress};
use crate::failure::Failure;
use crate::node;
use crate::node::event_broker::EventBroker;
use crate::node::notifications::MAIL;
use crate::node::settings::{Resolved, Settings};

/// Run a single node; no other program is needed, data stays in the folder
#[derive(Debug, Args)]
pub struct DevArgs {
    /// Address that clients use; 0.0.0.0:3000 to allow other machines
    #[arg(long, env = "HOLDFAST_HTTP", default_value = "127.0.0.1:3000", value_name = "ADDR")]
    pub http: ListenAddress,
    /// Folder of the data; created if missing
    #[arg(long, env = "HOLDFAST_DATA", default_value = "holdfast-data", value_name = "DIR")]
    pub data: PathBuf,
    /// Address that operators use [default: any free port]
    #[arg(long, env = LISTEN, value_name = "ADDR")]
    pub operator: Option<ListenAddress>,
}

/// Runs a node that is a whole cluster. It begins the cluster in a new folder, and continues it in an old one.
pub async fn run(args: DevArgs) -> Result<(), Failure> {
    let any_port = ListenAddress::from(SocketAddr::from((Ipv4Addr::LOCALHOST, 0)));
    let http = args.http.resolve("--http")?;
    let settings = Settings {
        data: Some(args.data),
        operator: Some(args.operator.or_else(addresses::free_by_old_variable).unwrap_or(any_port.clone())),
        peer: Some(any_port),
        bootstrap: Some(true),
        voters_target: Some(1),
        ..Settings::default()
    };
    let settings = Resolved { http, bus: EventBroker::Inside, ..settings.resolve()? };
    let mail = settings.data.join(MAIL);
    node::run(settings, false, |addresses| {
        say!("Holdfast is ready: {}", addresses.url);
        say!("Mails: {}", mail.display());
        say!("Operators: http://{}  ·  Ctrl-C stops it, the data stays.", addresses.operator);
    })
    .await
}

//! `holdfast serve`: one node of a cluster.

use std::path::PathBuf;

use clap::Args;

use crate::addresses;
use crate::failure::Failure;
use crate::node;
use crate::node::settings::Settings;
use crate::tls::{self, TlsArgs};

/// Run one node of a cluster
///
/// Every flag can also be set by a variable HOLDFAST_* or in the TOML file of --config, under the flag's name without
/// the leading dashes. A flag overrides a variable, and a variable overrides the file.
#[derive(Debug, Args)]
pub struct ServeArgs {
    /// TOML file with the same settings
    #[arg(long, env = "HOLDFAST_CONFIG", value_name = "FILE")]
    pub config: Option<PathBuf>,
    #[command(flatten)]
    pub settings: Settings,
    /// Stop when standard input is closed, so that the node does not outlive its parent
    #[arg(long, hide = true)]
    pub stop_with_stdin: bool,
}

impl ServeArgs {
    /// Combines flags, variables and the file.
    pub fn settings(self) -> Result<Settings, Failure> {
        let file = self.config.as_deref().map(Settings::read).transpose()?.unwrap_or_default();
        let TlsArgs { tls_cert, tls_key, tls_ca } = tls::given();
        Ok(Settings { tls_cert, tls_key, tls_ca, ..self.settings }.over(file))
    }
}

pub async fn run(args: ServeArgs) -> Result<(), Failure> {
    let stop_with_stdin = args.stop_with_stdin;
    let given = args.settings()?;
    let has_listener = given.operator.is_some();
    let settings = given.resolve()?;
    if !has_listener {
        addresses::check_commands_find(settings.operator)?;
    }
    let scheme = if settings.tls.is_some() { "https" } else { "http" };
    node::run(settings, stop_with_stdin, |addresses, _| {
        announce!("ready: {}  operator: {scheme}://{}", addresses.url, addresses.operator);
    })
    .await
}

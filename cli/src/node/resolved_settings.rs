//! The settings of a node after their defaults are filled in, and the checks on them.

use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::time::Duration;

use clap::ValueEnum;
use holdfast_api::server::CertificateFiles;
use holdfast_api::{PasswordCost, RateLimits, TrustedProxies};
use holdfast_ledger::entities::ShopSettings;
use holdfast_raft::caches::CacheBudget;
use holdfast_raft::transport::tls::TlsFiles;
use holdfast_raft::types::Intent;
use serde::Deserialize;

use crate::failure::Failure;
use crate::node::backups::Schedule;
use crate::node::event_broker::EventBroker;
use crate::node::timing::Timing;

/// Maximum number of addresses in `--join`.
pub const JOIN_ADDRESSES_MAX: usize = 16;

/// Where payments are processed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Payments {
    /// In the node's process, with the sandbox provider: no money moves
    Beside,
    /// Elsewhere, by `holdfast payments`
    Elsewhere,
    /// Elsewhere, with Stripe: a price that Stripe cannot charge is rejected when a ticket is put on sale
    Stripe,
    /// Nowhere: new payments are rejected, and the checkout offers no cards
    None,
}

/// The settings of one node, complete and checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Resolved {
    pub data: PathBuf,
    pub http: SocketAddr,
    pub peer: SocketAddr,
    pub operator: SocketAddr,
    /// The host of `--operator`, if that is a name.
    pub operator_name: Option<String>,
    pub metrics: Option<SocketAddr>,
    pub http_advertise: Option<String>,
    pub peer_advertise: Option<String>,
    /// The certificate for clients. `None`: no TLS at the public listener.
    pub http_tls: Option<CertificateFiles>,
    pub trusted_proxies: TrustedProxies,
    pub rate_limits: RateLimits,
    /// Time that a client's connection may be idle.
    pub idle_timeout: Duration,
    /// How long the node keeps serving after it fails readiness, before it stops or is removed.
    pub drain: Duration,
    pub caches: CacheBudget,
    /// The flags that apply in place of the shop's settings.
    pub shop: ShopSettings,
    /// Files and directories with further fonts for PDFs.
    pub fonts: Vec<PathBuf>,
    /// The directory with the operator's catalogues.
    pub languages: Option<PathBuf>,
    pub bootstrap: bool,
    pub join: Vec<String>,
    pub join_token: Option<String>,
    pub require_join_token: bool,
    /// The role that it asks for when it joins.
    pub intent: Intent,
    pub voters_target: u32,
    /// Whether a lone node follows its clock however far that steps forward.
    pub follows_every_clock_step: bool,
    pub timing: Timing,
    pub password_cost: PasswordCost,
    pub payments: Payments,
    /// Whether `payments` is `Beside` only by default, which lasts while the shop is local.
    pub has_default_sandbox: bool,
    pub bus: EventBroker,
    /// The certificate between nodes and on the operator listener. `None`: no TLS there.
    pub tls: Option<TlsFiles>,
    pub backups: Option<Schedule>,
    /// The URL of the script of the provider's card form.
    pub card_script: String,
    /// The certificate with which a proxy serves the shop. `None`: it is not watched.
    pub proxy_cert: Option<PathBuf>,
    /// `None`: `holdfast setup` has not made this node.
    pub digest_file: Option<PathBuf>,
}

impl Resolved {
    /// Compares the settings with their bounds and with each other.
    pub fn check(&self, insecure: bool) -> Result<(), Failure> {
        for (flag, address) in [("--peer", self.peer), ("--operator", self.operator)] {
            if !address.ip().is_loopback() && self.tls.is_none() && !insecure {
                return Err(Failure::usage(format!(
                    "{flag} {address}: not a loopback address, and this listener is not encrypted: use --tls-cert, --tls-key and --tls-ca, or --insecure if the network is trusted"
                )));
            }
        }
        for (flag, listens, advertised) in [
            ("--http-advertise", self.http, &self.http_advertise),
            ("--peer-advertise", self.peer, &self.peer_advertise),
        ] {
            match advertised {
                Some(text) => host_and_port(flag, text)?,
                None if listens.ip().is_unspecified() => {
                    return Err(Failure::usage(format!(
                        "{flag}: needed, as {listens} is not an address others can reach"
                    )));
                }
                None => {}
            }
        }
        if self.bootstrap && !self.join.is_empty() {
            return Err(Failure::usage("--bootstrap and --join: only one of them may be given"));
        }
        if self.join.len() > JOIN_ADDRESSES_MAX {
            return Err(Failure::usage(format!("--join: more than {JOIN_ADDRESSES_MAX} addresses")));
        }
        self.join.iter().try_for_each(|address| host_and_port("--join", address))?;
        // clap checks flags and variables, but these values may come from the file.
        within("--voters-target", self.voters_target, 1..=9)?;
        within("--cache-mib", self.caches.0, 8..=1 << 16)?;
        within("--password-memory-kib", self.password_cost.memory_kib, 8..=1 << 20)?;
        within("--password-passes", self.password_cost.passes, 1..=100)
    }
}

fn within(flag: &str, value: u32, range: RangeInclusive<u32>) -> Result<(), Failure> {
    match range.contains(&value) {
        true => Ok(()),
        false => Err(Failure::usage(format!("{flag} {value}: not in {}..={}", range.start(), range.end()))),
    }
}

/// Rejects a string that is not `host:port`.
pub fn host_and_port(flag: &str, text: &str) -> Result<(), Failure> {
    let port = text.rsplit_once(':').filter(|(host, _)| !host.is_empty()).map(|(_, port)| port.parse::<u16>());
    match port {
        Some(Ok(1..)) => Ok(()),
        _ => Err(Failure::usage(format!("{flag} {text}: not HOST:PORT"))),
    }
}

//! `--tls-cert`, `--tls-key` and `--tls-ca`: the identity of this process for nodes and operator listeners. All
//! commands accept them.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;

use clap::Args;
use holdfast_raft::disk;
use holdfast_raft::identity::Identity;
use holdfast_raft::transport::tls::{Tls, TlsFiles};

use crate::data_dir::offline;
use crate::failure::Failure;

/// The connect timeout. A partitioned machine does not respond, so the next address is tried after it.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The files that were named.
#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub struct TlsArgs {
    /// Certificate (PEM) of this process for connections inside the cluster; see `holdfast certs`
    #[arg(long, global = true, env = "HOLDFAST_TLS_CERT", value_name = "FILE", help_heading = "TLS")]
    pub tls_cert: Option<PathBuf>,
    /// The certificate's key
    #[arg(long, global = true, env = "HOLDFAST_TLS_KEY", value_name = "FILE", help_heading = "TLS")]
    pub tls_key: Option<PathBuf>,
    /// CA certificates for verifying peers
    #[arg(long, global = true, env = "HOLDFAST_TLS_CA", value_name = "FILE", help_heading = "TLS")]
    pub tls_ca: Option<PathBuf>,
}

/// The files that the command line named. They belong to the process, as the TLS provider does.
static GIVEN: OnceLock<TlsArgs> = OnceLock::new();

/// Stores the files that the command line named, once.
pub fn give(args: TlsArgs) {
    let _ = GIVEN.set(args);
}

/// Returns the files that the command line named.
pub fn given() -> TlsArgs {
    GIVEN.get().cloned().unwrap_or_default()
}

impl TlsArgs {
    /// Returns the files, if they are named: all three or none.
    pub fn files(self) -> Result<Option<TlsFiles>, Failure> {
        match (self.tls_cert, self.tls_key, self.tls_ca) {
            (None, None, None) => Ok(None),
            (Some(cert), Some(key), Some(ca)) => Ok(Some(TlsFiles { cert, key, ca })),
            _ => Err(Failure::usage("--tls-cert, --tls-key, --tls-ca: all three are needed, or none of them")),
        }
    }
}

/// Reads the files.
pub fn load(files: TlsFiles) -> Result<Tls, Failure> {
    Tls::load(files).map_err(|error| Failure::cannot_start(format!("--tls-*: {error}")))
}

/// A client of operator listeners, and its URL prefix.
pub struct OperatorClient {
    pub http: reqwest::Client,
    pub scheme: &'static str,
}

/// Makes a client with this identity; `None` speaks without TLS.
pub fn client(tls: Option<&Tls>, timeout: Duration) -> Result<OperatorClient, Failure> {
    let builder = reqwest::Client::builder().timeout(timeout).connect_timeout(CONNECT_TIMEOUT).no_proxy();
    let (builder, scheme) = match tls {
        Some(tls) => (builder.tls_backend_preconfigured(tls.client_config()), "https"),
        None => (builder.tls_certs_only([]), "http"),
    };
    let http = builder.build().map_err(|error| Failure::cannot_start(format!("HTTP client: {error}")))?;
    Ok(OperatorClient { http, scheme })
}

/// Loads the identity that the command line named.
pub fn own() -> Result<Option<Tls>, Failure> {
    given().files()?.map(load).transpose()
}

/// Makes a [`client`] with the identity that the command line named.
pub fn own_client(timeout: Duration) -> Result<OperatorClient, Failure> {
    client(own()?.as_ref(), timeout)
}

/// Rejects a certificate that belongs to another node than the directory, because no peer would accept this node with
/// it.
pub fn check(tls: &Tls, data: &Path) -> Result<(), Failure> {
    let to_failure = |error: std::io::Error| offline::unreadable(data, &error);
    let identity = Identity::open(&disk::FsDisk::open(data).map_err(to_failure)?).map_err(to_failure)?;
    let (principal, instance) = (tls.principal(), identity.instance);
    let found = match identity.member_id {
        Some(member_id) if member_id.cluster_id != principal.cluster_id => {
            format!(
                "belongs to cluster {:032x}. For a cluster that exists already, create the CA with `holdfast certs \
                 init --authority DIRECTORY --data {}`, and issue the certificates again",
                member_id.cluster_id,
                data.display()
            )
        }
        Some(member_id) if !principal.may_be(member_id.node_id, instance) => {
            format!("is node {} with instance {instance:032x}", member_id.node_id)
        }
        _ => return Ok(()),
    };
    Err(Failure::usage(format!("--tls-cert: is for {principal}, but --data {} {found}", data.display())))
}

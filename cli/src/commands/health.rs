//! `holdfast health`: the health check for containers, whose image has no other binary.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use clap::Args;

use crate::addresses::ListenAddress;
use crate::failure::{Exit, Failure};

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// Where a node listens if nothing else is set.
const USUAL: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 3000);

/// Check whether the node or service on this machine is ready for requests
///
/// The exit code is 0 if it is ready, 1 if it is not, and 4 if nothing responds.
#[derive(Debug, Args)]
pub struct HealthArgs {
    /// Address for clients of the node, as in `holdfast serve` [default: 127.0.0.1:3000]
    #[arg(long, env = "HOLDFAST_HTTP", value_name = "ADDR")]
    http: Option<ListenAddress>,
    /// Address of a service, as in `holdfast payments` and `holdfast notifications`
    #[arg(long, env = "HOLDFAST_LISTEN", value_name = "ADDR")]
    listen: Option<ListenAddress>,
    /// The node speaks HTTPS there
    #[arg(long)]
    https: bool,
    /// Check liveness only; succeeds while the node waits to join a cluster
    #[arg(long)]
    live: bool,
}

pub async fn run(args: HealthArgs) -> Result<(), Failure> {
    let address = match (args.http, args.listen) {
        (Some(http), _) => http.resolve("--http")?,
        (None, Some(listen)) => listen.resolve("--listen")?,
        (None, None) => USUAL,
    };
    let is_https = args.https || std::env::var_os("HOLDFAST_HTTP_TLS_CERT").is_some();
    let scheme = if is_https { "https" } else { "http" };
    let path = if args.live { "livez" } else { "readyz" };
    let url = format!("{scheme}://{}/{path}", crate::node::reachable(address));
    let http = reqwest::Client::builder()
        .timeout(RESPONSE_TIMEOUT)
        .no_proxy()
        .tls_certs_only([])
        // The certificate is for the public name, and nothing secret is sent.
        .tls_danger_accept_invalid_certs(true)
        .build()
        .map_err(|error| Failure::cannot_start(format!("HTTP client: {error}")))?;
    let response = http.get(&url).send().await.map_err(|_| Failure::no_response(format!("{url}: no response")))?;
    let status = response.status();
    let text = response.text().await.unwrap_or_default();
    match status.is_success() {
        true => say!("{}", text.trim()),
        false => return Err(Failure::new(Exit::Failed, format!("{url}: {status}: {text}"))),
    }
    Ok(())
}

//! The payment provider of a deployment in namespaces. It is the sandbox, with Stripe's host name and port, and a
//! certificate that the containers trust.

use std::net::Ipv4Addr;
use std::path::Path;

use holdfast_measure::process::Guarded;
use holdfast_services::payments::sandbox_server::ChargeView;

use super::front::{Front, trusted_pair};
use crate::support::{WAIT, http, program};

/// The host that `holdfast payments` calls by default.
pub const NAME: &str = "api.stripe.com";

pub struct Provider {
    url: String,
    _process: Guarded,
    _front: Front,
}

impl Provider {
    /// Starts the provider at an address of this machine, and puts its certificate into the directory `trust`.
    pub async fn start(address: Ipv4Addr, trust: &Path, dir: &Path) -> Provider {
        let args = ["payments", "sandbox", "--listen", "127.0.0.1:0"];
        let mut process = Guarded::start(&program(), &program(), args, &[], &dir.join("bank")).expect("it starts");
        let ready = process.wait_for_line("ready: ", WAIT).await.expect("the bank is ready");
        let url = ready.trim_start_matches("ready:").trim().to_string();
        let behind = url.trim_start_matches("http://");
        let front = Front::start("bank", &trusted_pair(NAME, trust), address, behind, dir).await;
        Provider { url, _process: process, _front: front }
    }

    pub async fn charges(&self) -> Vec<ChargeView> {
        let http = http(WAIT);
        let response = http.get(format!("{}/sandbox/charges", self.url)).send().await.expect("a response");
        response.json().await.expect("the book")
    }
}

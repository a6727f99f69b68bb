//! The payment provider of an on-sale: the sandbox behind Stripe's API, as a process of this program.

use std::path::Path;
use std::time::Duration;

use holdfast_measure::process::Guarded;
use holdfast_services::payments::sandbox_server::conditions::{ChargeRequest, Conditions, RequestCounts};
use tokio::time::{Instant, sleep_until};

use crate::client::{ApiRequest, Client};
use crate::commands::bench::prepare::TIMEOUT;
use crate::failure::Failure;

pub struct Provider {
    pub process: Guarded,
    /// The flags with which a payments service uses it.
    pub flags: Vec<String>,
    conditions: Conditions,
    client: Client,
}

impl Provider {
    pub async fn start(conditions: Conditions, dir: &Path) -> Result<Provider, Failure> {
        let cannot_start = |error: std::io::Error| Failure::cannot_start(format!("{}: {error}", dir.display()));
        let (program, key) = (std::env::current_exe().map_err(cannot_start)?, dir.join("provider.key"));
        let (is_live, rate) = (conditions.in_progress.is_some(), conditions.rate.unwrap_or(0).to_string());
        let secret = if is_live { "sk_live_bench" } else { "sk_test_bench" };
        std::fs::create_dir_all(dir).and_then(|()| std::fs::write(&key, secret)).map_err(cannot_start)?;
        let mut args = vec!["payments", "sandbox", "--listen", "127.0.0.1:0"];
        args.extend(conditions.has_latency.then_some("--latency"));
        if is_live {
            args.push("--live-limits");
        } else if conditions.rate.is_some() {
            args.extend(["--rate-limit", &rate]);
        }
        let mut process = Guarded::start(&program, &program, args, &[], &dir.join("provider.log"))?;
        let ready = process.wait_for_line("ready: ", TIMEOUT).await?;
        let (url, key) = (ready.rsplit(' ').next().unwrap_or_default(), key.display().to_string());
        let mut flags = vec!["--provider", "stripe", "--stripe-url", url, "--stripe-key-file", &key];
        if !is_live {
            flags.extend(["--provider-account-rate", &rate]);
        }
        let (flags, client) =
            (flags.into_iter().map(str::to_string).collect(), Client::new(&[url.to_string()], TIMEOUT)?);
        Ok(Provider { process, flags, conditions, client })
    }

    /// Returns the time that the provider itself takes to authorise an order's payment.
    pub fn latency(&self, order: &str) -> Duration {
        match self.conditions.has_latency {
            true => ChargeRequest::Create.latency(order) + ChargeRequest::Confirm.latency(order),
            false => Duration::ZERO,
        }
    }

    pub async fn counts(&self) -> Result<RequestCounts, Failure> {
        let counts =
            self.client.send(ApiRequest::get("/sandbox/requests")).await?.expect(200, "the provider's counts")?;
        serde_json::from_value(counts).map_err(|error| Failure::failed(format!("the provider's counts: {error}")))
    }

    /// Returns the captures per second between two times.
    pub async fn capture_rate(&self, from: Instant, until: Instant) -> Result<f64, Failure> {
        sleep_until(from).await;
        let (before, begun) = (self.counts().await?, Instant::now());
        sleep_until(until).await;
        Ok((self.counts().await?.captures - before.captures) as f64 / begun.elapsed().as_secs_f64())
    }
}

//! Starts everything that the demonstration needs, and reads the result when the sale is over.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use holdfast_measure::process::Guarded;
use holdfast_services::payments::sandbox_server::ChargeView;

use super::{OPERATOR, PASSWORD, SELLER};
use crate::failure::Failure;
use crate::testbed::cluster::Plan;
use crate::testbed::deployment::{Deployment, DeploymentPlan};
use crate::testbed::stream_audit::{self, Scan};
use crate::testbed::tools;

/// The timeout for the sandbox provider to start.
const READY_TIMEOUT: Duration = Duration::from_secs(30);
/// Interval between two checks whether everything has arrived.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The sandbox provider requires a key, and accepts any.
const BANK_KEY: &str = "sk_test_demo";

/// All parts of the demonstration. Dropping it ends all of them.
pub struct Demo {
    pub deployment: Deployment,
    bank: Guarded,
    bank_url: String,
    mail: PathBuf,
    http: reqwest::Client,
}

/// The state outside the nodes, once it no longer changes.
pub struct Settled {
    pub charges: Vec<ChargeView>,
    pub scan: Scan,
    /// The number of emails, by their files.
    pub mails: u64,
    /// The number of emails that should have been sent and were not.
    pub mails_missing: u64,
}

impl Demo {
    pub async fn start(plan: Plan) -> Result<Demo, Failure> {
        let dir = plan.dir.clone();
        let to_failure = |error: std::io::Error| Failure::cannot_start(format!("{}: {error}", dir.display()));
        std::fs::create_dir_all(&dir).map_err(to_failure)?;
        let args = ["payments", "sandbox", "--listen", "127.0.0.1:0"];
        let mut bank = Guarded::start(&plan.program, &plan.program, args, &[], &dir.join("bank.log"))?;
        let ready = bank.wait_for_line("ready: ", READY_TIMEOUT).await?;
        let bank_url = ready.trim_start_matches("ready:").trim().to_string();
        let key = dir.join("bank.key");
        std::fs::write(&key, BANK_KEY).map_err(to_failure)?;
        let mail = dir.join("mail");
        let told = |flag: &str, path: &Path| [flag.to_string(), path.display().to_string()];
        let mut provider: Vec<String> = ["--provider", "stripe", "--stripe-url"].map(str::to_string).to_vec();
        provider.push(bank_url.clone());
        provider.extend(told("--stripe-key-file", &key));
        provider.extend(["--provider-rate", "0"].map(str::to_string));
        let deployment = Deployment::start(DeploymentPlan {
            broker: tools::find("nats-server", &plan.program)?,
            nodes: plan,
            payments: (1, provider),
            notifications: (1, told("--outbox", &mail).to_vec()),
        })
        .await?;
        let http = reqwest::Client::builder()
            .timeout(Duration::from_secs(10))
            .tls_certs_only([])
            .no_proxy()
            .build()
            .map_err(|error| Failure::cannot_start(format!("HTTP client: {error}")))?;
        Ok(Demo { deployment, bank, bank_url, mail, http })
    }

    /// Waits until every authorisation is captured or voided, the stream has every event, and the emails are sent.
    /// After `time_limit` it returns the state so far.
    pub async fn wait_until_idle(&self, time_limit: Duration) -> Result<Settled, Failure> {
        let started = Instant::now();
        let mut last = None;
        loop {
            let settled = self.poll().await?;
            let held = settled.charges.iter().filter(|charge| charge.held).count();
            let captured = settled.charges.iter().filter(|charge| charge.captured).count();
            // Two equal checks mean that nothing is in flight any more.
            let now = (settled.scan.events, captured, settled.mails);
            let still = last == Some(now) && held == 0 && settled.mails_missing == 0;
            if still || started.elapsed() > time_limit {
                return Ok(settled);
            }
            last = Some(now);
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn poll(&self) -> Result<Settled, Failure> {
        let url = format!("{}/sandbox/charges", self.bank_url);
        let to_failure = |error: reqwest::Error| Failure::unreachable(format!("{url}: {error}"));
        let charges = self.http.get(&url).send().await.map_err(to_failure)?.json().await.map_err(to_failure)?;
        let scan = stream_audit::scan(&self.deployment.broker.url()).await?;
        let names = mail_names(&self.mail);
        let sent = |name: &&String| names.iter().any(|sent| sent.contains(name.as_str()));
        let mails_missing = scan.mails_must.iter().filter(|name| !sent(name)).count() as u64;
        Ok(Settled { charges, scan, mails: names.len() as u64, mails_missing })
    }

    /// Prints the addresses that can be opened, and the accounts for them.
    pub fn print_urls(&self) {
        let urls = self.deployment.cluster.urls();
        say!("\nLook at it:   {}   (any of {})", urls[0], urls.join("  "));
        say!("A seller:     {SELLER}  password {PASSWORD}   {}/sell", urls[0]);
        say!("An operator:  {OPERATOR}  password {PASSWORD}   {}/operator", urls[0]);
        say!("Emails:       {}", self.mail.display());
        say!("Everything stays up until Ctrl-C.");
    }

    /// Ends everything gracefully. Blocks.
    pub fn stop(self) {
        let Demo { mut deployment, bank, .. } = self;
        deployment.stop();
        // The sandbox provider has no data to lose.
        bank.kill();
    }
}

/// Returns the names of the emails in a directory.
fn mail_names(dir: &Path) -> BTreeSet<String> {
    let entries = std::fs::read_dir(dir).into_iter().flatten().flatten();
    let names = entries.map(|entry| entry.file_name().to_string_lossy().into_owned());
    names.filter(|name| name.ends_with(".eml")).collect()
}

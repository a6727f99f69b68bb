//! The flags that select the payment provider and its credentials.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use clap::{Args, ValueEnum};
use holdfast_api::StageFacts;
use holdfast_ledger::entities::Provider;
use holdfast_services::payments::provider::{PaymentProvider, ProviderError};
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::stripe::{ACCOUNT_RATE, STRIPE_URL, Stripe};
use tokio::time::timeout;

use crate::commands::stand_in::StandIn;
use crate::failure::Failure;

/// The timeout for verifying the key with Stripe.
const CHECK_WAIT: Duration = Duration::from_secs(5);
/// The maximum size of a secret's file, in bytes.
const SECRET_BYTES_MAX: u64 = 1_024;

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum ProviderName {
    /// The built-in sandbox provider, in this process: no money moves
    Sandbox,
    /// Stripe, or a server with its API at --stripe-url
    Stripe,
}

#[derive(Debug, Args)]
pub struct ProviderArgs {
    /// The payment provider [default: sandbox while the shop is local]
    #[arg(long, env = "HOLDFAST_PROVIDER", value_enum, value_name = "NAME")]
    pub provider: Option<ProviderName>,
    /// URL of Stripe's API
    #[arg(long, env = "HOLDFAST_STRIPE_URL", default_value = STRIPE_URL, value_name = "URL")]
    pub stripe_url: String,
    /// File with the secret key for it; or the variable HOLDFAST_STRIPE_KEY with the key itself
    #[arg(long, env = "HOLDFAST_STRIPE_KEY_FILE", value_name = "FILE")]
    pub stripe_key_file: Option<PathBuf>,
    /// The nodes' publishable key: with it, the service checks at its start that both keys are of one mode, test or
    /// live
    #[arg(long, env = "HOLDFAST_STRIPE_PUBLISHABLE_KEY", value_name = "pk_…")]
    pub stripe_publishable_key: Option<String>,
    /// URL at which buyers reach the pages, such as https://tickets.example. They return there after a 3-D Secure
    /// challenge [default: the first URL of --api; with a live key only if it is https://]
    #[arg(long, env = "HOLDFAST_PUBLIC_URL", value_name = "URL")]
    pub public_url: Option<String>,
    /// Requests per second that Stripe accepts from the account at each endpoint. The instances that are alive divide
    /// them equally; 0: no limit
    #[arg(long, env = "HOLDFAST_PROVIDER_ACCOUNT_RATE", default_value_t = ACCOUNT_RATE, value_name = "N")]
    pub provider_account_rate: usize,
    /// Maximum requests per second from this instance to each Stripe endpoint, in place of its part of the account's
    /// rate; 0: no limit
    #[arg(long, env = "HOLDFAST_PROVIDER_RATE", value_name = "N")]
    pub provider_rate: Option<usize>,
}

/// A configured provider.
pub struct Opened {
    pub provider: Arc<dyn PaymentProvider>,
    /// Set if the provider is the built-in sandbox.
    pub sandbox: Option<Arc<Sandbox>>,
    /// Set if the provider is Stripe.
    pub stripe: Option<Arc<Stripe>>,
}

impl ProviderArgs {
    /// Opens the provider. `node` is the 3-D Secure return URL if no public URL is given.
    ///
    /// # Errors
    /// Fails if the settings are invalid.
    pub fn open(&self, node: Option<&str>) -> Result<Opened, Failure> {
        let key = || secret("--stripe-key-file", self.stripe_key_file.as_ref(), "HOLDFAST_STRIPE_KEY");
        if self.provider.is_none() {
            let has_key = key()?.is_some() || self.stripe_publishable_key.as_ref().is_some_and(|key| !key.is_empty());
            // The mode of the key makes no difference here.
            let provider = if has_key { Provider::StripeTest } else { Provider::Sandbox };
            let public_url = self.public_url.as_deref();
            StandIn::Sandbox.check(StageFacts { provider, public_url, ..StageFacts::default() })?;
        }
        if self.provider != Some(ProviderName::Stripe) {
            let sandbox = Arc::new(Sandbox::default());
            return Ok(Opened { provider: sandbox.clone(), sandbox: Some(sandbox), stripe: None });
        }
        let key = key()?.ok_or_else(|| Failure::usage("--stripe-key-file: the secret key is needed"))?;
        let stripe = Stripe::new(&self.stripe_url, &key);
        let stripe = stripe.map_err(|error| Failure::usage(format!("--provider stripe: {error}")))?;
        if let Some(key) = self.stripe_publishable_key.as_deref().filter(|key| !key.is_empty()) {
            let checked = stripe.check_publishable(key);
            checked.map_err(|error| Failure::usage(format!("--stripe-publishable-key: {error}")))?;
        }
        // Stripe rejects http:// for several URLs in live mode. If it did so for this one, nobody could pay.
        let node = node.filter(|url| !stripe.is_live() || url.starts_with("https://"));
        let stripe = match self.public_url.as_deref().or(node) {
            Some(url) => stripe.returning_to(url).map_err(|error| Failure::usage(format!("--public-url: {error}")))?,
            None => stripe,
        };
        let stripe = Arc::new(match self.provider_rate {
            Some(rate) => stripe.at_most(rate),
            None => stripe.sharing(self.provider_account_rate),
        });
        Ok(Opened { provider: stripe.clone(), sandbox: None, stripe: Some(stripe) })
    }
}

impl Opened {
    /// Checks that Stripe accepts the key and lets the account charge. Warns of settings that would keep buyers from
    /// paying.
    ///
    /// # Errors
    /// Fails if Stripe rejects the key. If Stripe is unavailable, the service starts anyway.
    pub async fn check(&self, public_url: Option<&str>) -> Result<(), Failure> {
        let Some(stripe) = &self.stripe else { return Ok(()) };
        match public_url {
            None => match stripe.return_url() {
                Some(url) => tracing::warn!("--public-url is missing: buyers return from 3-D Secure to {url}"),
                None => {
                    tracing::warn!("--public-url is missing: cards that require a 3-D Secure challenge are declined")
                }
            },
            Some(url) if stripe.is_live() && !url.starts_with("https://") => {
                tracing::warn!("--public-url {url}: buyers return from 3-D Secure without https://");
            }
            Some(_) => {}
        }
        match timeout(CHECK_WAIT, stripe.check()).await {
            Ok(Ok(())) => {
                tracing::info!(live = stripe.is_live(), "Stripe accepts the key");
                // Test mode charges before the account is activated.
                if stripe.is_live() && timeout(CHECK_WAIT, stripe.may_charge()).await == Ok(Some(false)) {
                    tracing::warn!("Stripe does not let this account charge cards: its dashboard says what is missing");
                }
            }
            Ok(Err(ProviderError::Fault(why))) => {
                return Err(Failure::cannot_start(format!("--stripe-key-file: {why}")));
            }
            Ok(Err(why)) => tracing::warn!(%why, "cannot verify the key with Stripe yet"),
            Err(_) => tracing::warn!("Stripe does not respond yet"),
        }
        Ok(())
    }
}

/// Reads a secret from a file, or from a variable whose value no help text shows.
pub fn secret(flag: &str, file: Option<&PathBuf>, variable: &str) -> Result<Option<String>, Failure> {
    let Some(path) = file else { return Ok(std::env::var(variable).ok().filter(|secret| !secret.is_empty())) };
    let to_failure = |error: &dyn std::fmt::Display| Failure::usage(format!("{flag} {}: {error}", path.display()));
    let length = std::fs::metadata(path).map_err(|error| to_failure(&error))?.len();
    if length > SECRET_BYTES_MAX {
        return Err(to_failure(&format!("longer than {SECRET_BYTES_MAX} bytes")));
    }
    let text = std::fs::read_to_string(path).map_err(|error| to_failure(&error))?;
    Ok(Some(text.trim().to_string()))
}

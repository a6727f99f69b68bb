//! The stage of a shop, which decides whether the defaults of a trial still apply.
//!
//! It follows from a node's flags, the shop's settings and its payment provider, so it can change while a node runs.

use std::net::IpAddr;

use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::Provider;
use http::Uri;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{App, Ledger};
use crate::wire::error::ApiError;

/// How far a shop has come from its first trial.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// Only this machine reaches it. It gets the sandbox and the directory for emails without naming them.
    Local,
    Test,
    /// Its tickets cost real money.
    Live,
}

/// The facts that decide a stage.
#[derive(Debug, Clone, Copy, Default)]
pub struct StageFacts<'a> {
    pub listens_beyond_loopback: bool,
    pub public_url: Option<&'a str>,
    /// The provider of the most real key that is known.
    pub provider: Provider,
    /// Whether customers pay in another system.
    pub has_unseen_payments: bool,
}

impl Stage {
    pub fn of(facts: StageFacts) -> Stage {
        let is_public = facts.public_url.is_some_and(|url| !is_loopback_url(url));
        match facts.provider {
            Provider::StripeLive => Stage::Live,
            _ if is_public && facts.has_unseen_payments => Stage::Live,
            Provider::Sandbox if !is_public && !facts.listens_beyond_loopback => Stage::Local,
            _ => Stage::Test,
        }
    }
}

fn is_loopback_url(url: &str) -> bool {
    let Some(host) = url.parse::<Uri>().ok().and_then(|url| url.host().map(str::to_ascii_lowercase)) else {
        return false;
    };
    match host.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(address) => address.to_canonical().is_loopback(),
        // RFC 6761, section 6.3
        Err(_) => host == "localhost" || host.ends_with(".localhost"),
    }
}

impl App {
    /// Returns the stage of the shop, as this node sees it. It reads the state, so a query must not call it.
    pub fn stage(&self) -> Stage {
        let shop = self.shop();
        let of_form = match &shop.card_form {
            None => Provider::Sandbox,
            Some(form) if form.key().starts_with("pk_live_") => Provider::StripeLive,
            Some(_) => Provider::StripeTest,
        };
        let recorded = self.node.read_now(Ledger::deployment).map(|it| it.provider).unwrap_or_default();
        Stage::of(StageFacts {
            listens_beyond_loopback: self.settings.listens_beyond_loopback,
            public_url: shop.has_public_url.then_some(&shop.public_url),
            provider: recorded.max(of_form),
            has_unseen_payments: !self.settings.takes_payments,
        })
    }

    /// Returns whether this node accepts new payments. A query must not call it.
    pub fn takes_payments(&self) -> bool {
        self.settings.takes_payments && !self.has_outgrown_sandbox()
    }

    /// Returns whether payments would go to a sandbox that nobody has named, although the shop is not local.
    pub(crate) fn has_outgrown_sandbox(&self) -> bool {
        let has_service = |state: &Ledger| Ok(!state.deployment()?.uses_sandbox_within_nodes());
        self.settings.has_default_sandbox && self.stage() != Stage::Local && self.node.read_now(has_service) != Ok(true)
    }

    /// Lets only approved accounts sell, if the shop is new and its operator has not chosen.
    pub(crate) async fn require_approved_sellers(&self) -> Result<(), ApiError> {
        if self.node.read_now(Ledger::is_choice_of_sellers_open) == Ok(true) {
            self.propose(Actor::System, None, Command::RequireApprovedSellers { tagged: Default::default() }).await??;
            tracing::info!("the shop is live, so only approved accounts sell; /operator/sellers changes that");
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stage_follows_from_the_addresses_and_the_payments() {
        let local = StageFacts::default();
        let public = StageFacts { public_url: Some("https://tickets.example"), ..local };
        for (facts, stage) in [
            (local, Stage::Local),
            (StageFacts { has_unseen_payments: true, ..local }, Stage::Local),
            (StageFacts { listens_beyond_loopback: true, ..local }, Stage::Test),
            (StageFacts { provider: Provider::StripeTest, ..local }, Stage::Test),
            (public, Stage::Test),
            (StageFacts { provider: Provider::StripeLive, ..local }, Stage::Live),
            (StageFacts { has_unseen_payments: true, ..public }, Stage::Live),
        ] {
            assert_eq!(Stage::of(facts), stage, "{facts:?}");
        }
    }

    #[test]
    fn only_the_names_and_addresses_of_loopback_are_local() {
        for url in ["http://localhost:3001", "https://Shop.Localhost", "http://127.0.0.2/shop", "http://[::1]:3000"] {
            assert!(is_loopback_url(url), "{url}");
        }
        for url in ["https://localhost.example", "http://127.0.0.1.example", "http://10.0.0.1", "https://bühne.example"]
        {
            assert!(!is_loopback_url(url), "{url}");
        }
    }
}

//! Finds out whether this node shows buyers something else than the shop's settings and its payment provider require.

use std::time::Duration;

use futures_util::future::join;
use holdfast_ledger::entities::{Provider, ShopSetting};
use holdfast_raft::node::ProblemKind;

use crate::app::shop::REFRESH_INTERVAL;
use crate::app::stage::Stage;
use crate::app::{App, Ledger};

/// Time for which a difference may last, because an operator changes the flag and the setting one after the other.
const CHANGE_MAX: Duration = Duration::from_secs(10);

impl App {
    /// Follows the ledger's settings and the shop's stage until it is dropped.
    pub async fn follow_shop(self) {
        join(self.follow_settings(), self.follow_stage()).await;
    }

    async fn follow_stage(&self) {
        loop {
            if self.stage() == Stage::Live {
                // Without a quorum, the next round retries.
                let _ = self.require_approved_sellers().await;
            }
            tokio::time::sleep(REFRESH_INTERVAL).await;
        }
    }

    /// Also reports a node that shows buyers something else.
    async fn follow_settings(&self) {
        loop {
            self.refresh_shop();
            let message = wrong_checkout(self).or_else(|| no_provider(self)).or_else(|| differing_flags(self));
            self.observe(ProblemKind::SettingsDiffer, CHANGE_MAX, message);
            tokio::time::sleep(REFRESH_INTERVAL).await;
        }
    }
}

fn no_provider(app: &App) -> Option<String> {
    app.has_outgrown_sandbox().then(|| {
        format!(
            "Nobody can pay by card at node {}, because only a local shop gets the sandbox by default. Set up Stripe, or \
             restart the node with --payments none. To let test cards buy tickets, pass --payments beside.",
            app.node.status().node_id
        )
    })
}

fn differing_flags(app: &App) -> Option<String> {
    let flags: Vec<String> = app.differing_flags().iter().map(|flag| format!("--{flag}")).collect();
    (!flags.is_empty()).then(|| {
        format!(
            "Node {} does not show what the shop's settings say, because it was started with {}. Restart it without \
             that, or change the settings at /operator/settings.",
            app.node.status().node_id,
            flags.join(" and ")
        )
    })
}

/// A shop that is still being tested may sell through the API alone, and needs no card form.
fn wrong_checkout(app: &App) -> Option<String> {
    let provider = app.node.read_now(Ledger::deployment).ok()?.provider;
    let shown = match &app.shop().card_form {
        _ if provider != Provider::StripeLive => return None,
        None => "test cards",
        Some(form) if form.key().starts_with("pk_test_") => "a card form in test mode",
        Some(_) => return None,
    };
    let remedy = match app.settings.flags.get(ShopSetting::PublishableKey) {
        None => "Enter the live publishable key at /operator/settings.",
        Some(_) => "Give it the live key in --stripe-publishable-key.",
    };
    let node = app.node.status().node_id;
    Some(format!(
        "The shop takes real payments, but the checkout at node {node} shows {shown}, so nobody can pay there. {remedy}"
    ))
}

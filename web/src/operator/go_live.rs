//! The go-live checklist: what a shop needs before it sells to the public, and the remedy for each line.

use askama::Template;
use axum::response::Response;
use holdfast_model::operator::go_live::{GoLiveView, ProviderWebhooksView};
use holdfast_model::organisers::SellersName;
use http::Uri;
use serde_json::json;

use super::cluster::Cluster;
use super::desk::{OperatorLayout, done};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::form::Form;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// The fewest voters with which a cluster survives the loss of one.
const VOTERS_MIN: usize = 3;

/// One line of the checklist.
pub struct Check {
    /// The id of its section on the page of remedies.
    pub id: &'static str,
    pub name: &'static str,
    pub is_ready: bool,
    pub state: String,
}

impl Check {
    fn new(id: &'static str, name: &'static str, (is_ready, state): (bool, String)) -> Check {
        Check { id, name, is_ready, state }
    }

    /// Returns the page with its remedy.
    pub fn path(&self) -> String {
        if self.id == "sellers" { "/operator/sellers".into() } else { format!("/operator/go-live#{}", self.id) }
    }
}

fn sellers(facts: &GoLiveView) -> (bool, String) {
    let state = match (facts.sellers, &*facts.provider) {
        (SellersName::Approved, _) if facts.nobody_approved => {
            return (false, "Only approved accounts, and none is approved. Approve yours to sell.".into());
        }
        (SellersName::Approved, _) => "Only approved accounts.",
        _ if facts.pays_out => "Anybody with an account, and they are paid out.",
        _ if facts.payments_off => "Anybody with an account.",
        (_, "sandbox") => "Anybody with an account.",
        // The ledger learns of a live key only with its first charge, which is too late for this warning.
        _ => "Anybody with an account. Payouts are off: all money goes to your Stripe account.",
    };
    (facts.sellers == SellersName::Approved || facts.pays_out, state.into())
}

fn provider(facts: &GoLiveView) -> (bool, String) {
    match &*facts.provider {
        _ if facts.payments_off => (true, "None. Customers pay by bank transfer, or in another system.".into()),
        "stripe_live" => (true, "Stripe, with a live key.".into()),
        "stripe_test" => (false, "Stripe. It has made no charge with a live key yet.".into()),
        _ => (false, "The sandbox. Nobody is charged.".into()),
    }
}

fn webhooks(seen: &ProviderWebhooksView) -> (bool, String) {
    let last = match &seen.last_valid_at {
        Some(time) => format!("The last valid one came on {}.", time.full()),
        None => "No valid one has come since the payments service was started.".into(),
    };
    match seen.rejected_since {
        0 => (true, last),
        count => (false, format!("{last} Rejected since then for a wrong signature: {count}.")),
    }
}

fn mail_server(facts: &GoLiveView) -> (bool, String) {
    let Some(test) = &facts.test_email else { return (false, "No test email was sent yet.".into()) };
    let (time, failure) = (test.requested_at.full(), test.failure.as_deref().unwrap_or_default());
    match &*test.status {
        "accepted" => (true, format!("It accepted the test email of {time}.")),
        "stored" => (false, format!("There is none. The test email of {time} was written to a directory.")),
        "failed" => (false, format!("The test email of {time} failed: {failure}")),
        _ => (false, format!("The test email of {time} waits for the notifications service.")),
    }
}

fn links(facts: &GoLiveView) -> (bool, String) {
    let name = |setting: &String| match setting.as_str() {
        "help-address" => "an address for help",
        "terms-url" => "terms",
        _ => "a privacy notice",
    };
    let missing: Vec<&str> = facts.missing_links.iter().map(name).collect();
    match missing.is_empty() {
        true => (true, "Every page links to help, terms and a privacy notice.".into()),
        false => (false, format!("Missing: {}.", missing.join(", "))),
    }
}

fn receipts(facts: &GoLiveView) -> (bool, String) {
    match facts.organisers_without_profile {
        0 => (true, "No organiser with events lacks a profile.".into()),
        count => (false, format!("Organisers without a profile, whose buyers get no receipts: {count}.")),
    }
}

fn backups(facts: &GoLiveView) -> (bool, String) {
    let Some(backups) = &facts.backups else { return (false, "None are scheduled.".into()) };
    match &backups.last_at {
        None => (false, "They are scheduled, but this node has not seen one yet.".into()),
        Some(last) if backups.recent => (true, format!("The last one is from {}.", last.full())),
        Some(last) => (false, format!("They are overdue. The last one is from {}.", last.full())),
    }
}

fn nodes(cluster: &Cluster) -> (bool, String) {
    let voters = || cluster.members.iter().filter(|member| member.voter);
    let (all, live) = (voters().count(), voters().filter(|member| member.live == Some(true)).count());
    match all {
        1 => (false, "One. Sales stop while it is down.".into()),
        _ if all < VOTERS_MIN => (false, "Two. Sales stop while either is down.".into()),
        _ if live < all => (false, format!("{live} of {all} respond.")),
        _ => (true, format!("{all}. Sales continue if one fails.")),
    }
}

/// Returns the checklist; empty if its facts cannot be read.
pub async fn checks(visit: &Visit, cluster: &Cluster) -> Vec<Check> {
    let facts = visit.api.local().get("/api/operator/go-live").uncounted().json::<GoLiveView>().await;
    let Ok(facts) = facts else { return Vec::new() };
    let mut checks = vec![
        Check::new("sellers", "Who may sell", sellers(&facts)),
        Check::new("provider", "Payments", provider(&facts)),
        Check::new("mail", "Mail server", mail_server(&facts)),
        Check::new("links", "Legal links", links(&facts)),
        Check::new("receipts", "Receipts", receipts(&facts)),
        Check::new("backups", "Backups", backups(&facts)),
        Check::new("nodes", "Nodes", nodes(cluster)),
    ];
    checks.extend(facts.provider_webhooks.map(|seen| Check::new("webhooks", "Stripe’s webhooks", webhooks(&seen))));
    checks
}

#[derive(Template)]
#[template(path = "operator_go_live.html")]
struct RemediesPage {
    chrome: Chrome,
    desk: OperatorLayout,
    checks: Vec<Check>,
}

/// `GET /operator/go-live`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "overview", &uri)?;
    let cluster: Cluster = visit.api.get("/api/operator/cluster").json().await?;
    ok(&RemediesPage { chrome, desk, checks: checks(&visit, &cluster).await })
}

/// `POST /operator/go-live/test-email`
pub async fn send_test_email(visit: Visit, _: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    visit.api.post("/api/operator/test-email", json!({})).send().await?;
    done("/operator", "test")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn facts(members: serde_json::Value) -> GoLiveView {
        let mut facts = json!({"sellers": "anybody", "provider": "sandbox", "missingLinks": []});
        facts.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
        serde_json::from_str(&facts.to_string()).unwrap()
    }

    #[test]
    fn an_open_shop_with_stripe_is_warned_about_payouts() {
        assert!(sellers(&facts(json!({"provider": "stripe_live"}))).1.contains("Payouts are off"));
        assert!(sellers(&facts(json!({"provider": "stripe_test"}))).1.contains("Payouts are off"));
        assert!(!sellers(&facts(json!({}))).1.contains("Payouts are off"));
        assert!(sellers(&facts(json!({"provider": "stripe_live", "sellers": "approved"}))).0);
        assert!(!sellers(&facts(json!({"sellers": "approved", "nobodyApproved": true}))).0);
    }

    #[test]
    fn a_shop_without_payments_needs_no_provider() {
        assert!(!provider(&facts(json!({}))).0);
        assert!(provider(&facts(json!({"paymentsOff": true}))).0);
    }

    #[test]
    fn rejected_webhooks_are_to_do_until_a_valid_one_comes() {
        let line = |seen| webhooks(&facts(json!({"providerWebhooks": seen})).provider_webhooks.unwrap());
        let (is_ready, state) = line(json!({"rejectedSince": 477}));
        assert!(!is_ready && state.contains("No valid one") && state.contains("477"), "{state}");
        let (is_ready, state) = line(json!({"lastValidAt": "2026-01-01T00:00:00.000Z", "rejectedSince": 0}));
        assert!(is_ready && state.contains("2026"), "{state}");
    }

    #[test]
    fn a_setting_alone_is_not_ready() {
        let time = "2026-01-01T00:00:00.000Z";
        for (status, is_ready) in [("waiting", false), ("stored", false), ("failed", false), ("accepted", true)] {
            assert_eq!(mail_server(&facts(json!({"testEmail": {"requestedAt": time, "status": status}}))).0, is_ready);
        }
        assert!(!backups(&facts(json!({"backups": {"recent": false}}))).0);
        assert!(!backups(&facts(json!({"backups": {"recent": false, "lastAt": time}}))).0);
        assert!(backups(&facts(json!({"backups": {"recent": true, "lastAt": time}}))).0);
    }
}

//! The operators' pages: the state of the cluster, live locks, users, payments that need an operator, and the audit of
//! operators' actions.
//!
//! An operator who may only read sees the same pages without the forms. The interface refuses what they must not do,
//! even if a page shows a form for it.

mod cluster;
mod health;
mod lost_charges;
mod orders;
mod payments;
mod users;
mod webhooks;

use axum::Router;
use axum::extract::Query;
use axum::response::Response;
use axum::routing::{get, post};
use http::Uri;
use serde::Deserialize;

use super::chrome::Chrome;
use super::error::PageError;
use super::state::Pages;
use super::visit::{Viewer, Visit, go};

/// Rows of one page.
const ROWS: &str = "50";

pub fn routes() -> Router<Pages> {
    Router::new()
        .route("/operator", get(cluster::show))
        .route("/operator/locks", get(orders::locks))
        .route("/operator/orders", get(orders::search))
        .route("/operator/orders/{id}", get(orders::show))
        .route("/operator/orders/{id}/release", post(orders::release))
        .route("/operator/orders/{id}/refund", post(orders::refund))
        .route("/operator/orders/{id}/refuse-refund", post(orders::refuse_refund))
        .route("/operator/refunds", get(orders::refund_requests))
        .route("/operator/users", get(users::search))
        .route("/operator/users/{id}", get(users::show))
        .route("/operator/users/{id}/ban", post(users::ban))
        .route("/operator/users/{id}/unban", post(users::unban))
        .route("/operator/users/{id}/roles", post(users::roles))
        .route("/operator/users/{id}/email", post(users::correct_email))
        .route("/operator/payments", get(payments::show))
        .route("/operator/payments/{id}/capture", post(payments::capture))
        .route("/operator/payments/lost/{charge}/{decision}", post(payments::settle_lost))
        .route("/operator/outbox", get(health::outbox))
        .route("/operator/invariants", get(health::invariants).post(health::check))
        .route("/operator/audit", get(health::audit))
        .route("/operator/webhooks", get(webhooks::show).post(webhooks::add))
        .route("/operator/webhooks/{id}/enable", post(webhooks::enable))
        .route("/operator/webhooks/{id}/resend", post(webhooks::resend))
        .route("/operator/webhooks/{id}/secret", post(webhooks::replace_secret))
        .route("/operator/webhooks/{id}/remove", post(webhooks::remove))
}

/// The data that all pages of operators share.
struct Desk {
    /// Which of the pages this is.
    tab: &'static str,
    /// The visitor may act, not only read.
    is_admin: bool,
    /// The reason why the last action failed, or its result.
    alert: String,
    notice: &'static str,
}

impl Desk {
    /// Fails for callers who are no operators: they are sent to sign in, or refused.
    fn new(visit: &Visit, tab: &'static str, uri: &Uri) -> Result<(Chrome, Desk), PageError> {
        let viewer = visit.signed_in()?;
        if !viewer.is_operator() {
            return Err(PageError::forbidden());
        }
        let asked = Asked::of(uri);
        let notice = match asked.done.as_str() {
            "claimed" => "This account now runs the service.",
            "released" => "The lock is released.",
            "refund" => "The refund is under way.",
            "refused" => "The request is refused. The buyer reads your reason at the order.",
            "capture" => "The money is asked for again.",
            "keep" => "The money is kept.",
            "banned" => "The account is banned.",
            "unbanned" => "The account is no longer banned.",
            "roles" => "The roles are set.",
            "email" => "The address is corrected. The user can now ask for a new password with it.",
            "check" => "The check has started.",
            "removed" => "The webhook is removed.",
            _ => "",
        };
        let is_admin = visit.viewer.as_ref().is_some_and(Viewer::is_admin);
        let desk = Desk { tab, is_admin, alert: String::new(), notice };
        Ok((Chrome::new(visit, "operator"), desk))
    }

    fn is(&self, tab: &str) -> bool {
        self.tab == tab
    }

    /// Shows why an action failed.
    fn alert(&mut self, error: &PageError) {
        self.alert = error.message().to_string();
    }
}

/// The parameters of links between these pages.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Asked {
    q: String,
    status: String,
    cursor: String,
    /// Continues a search inside of addresses.
    inside: String,
    done: String,
}

impl Asked {
    fn of(uri: &Uri) -> Asked {
        Query::<Asked>::try_from_uri(uri).map(|Query(asked)| asked).unwrap_or_default()
    }

    fn has_status(&self, status: &str) -> bool {
        self.status == status
    }
}

/// Onwards after something was done.
fn done(path: &str, what: &str) -> Result<Response, PageError> {
    Ok(go(&format!("{path}?done={what}")))
}

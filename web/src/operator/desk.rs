//! What all pages of operators share: the check of the role, the tabs, and the parameters of their links.

use axum::extract::Query;
use axum::response::Response;
use http::Uri;
use serde::Deserialize;

use crate::client::error::PageError;
use crate::ui::chrome::Chrome;
use crate::ui::visit::{Viewer, Visit, go};

/// Rows of one page.
pub const ROWS: &str = "50";

/// A page: its name in [`OperatorLayout::tab`], its label and its path.
type Entry = (&'static str, &'static str, &'static str);

/// The tabs with their pages. A tab leads to its first page.
const TABS: [(&str, &[Entry]); 4] = [
    ("Overview", &[("overview", "Overview", "/operator")]),
    (
        "Orders",
        &[
            ("orders", "All orders", "/operator/orders"),
            ("locks", "Held now", "/operator/locks"),
            ("refunds", "Refund requests", "/operator/refunds"),
            ("payments", "Payments", "/operator/payments"),
            ("rooms", "Waiting rooms", "/operator/rooms"),
        ],
    ),
    (
        "People",
        &[
            ("users", "People", "/operator/users"),
            ("sellers", "Who may sell", "/operator/sellers"),
            ("payouts", "Payouts", "/operator/payouts"),
        ],
    ),
    (
        "System",
        &[
            ("cluster", "Cluster", "/operator/system"),
            ("settings", "Shop settings", "/operator/settings"),
            ("payment-methods", "Ways to pay", "/operator/payment-methods"),
            ("branding", "Name and logo", "/operator/branding"),
            ("webhooks", "Webhooks", "/operator/webhooks"),
            ("outbox", "Outbox", "/operator/outbox"),
            ("invariants", "Invariants", "/operator/invariants"),
            ("audit", "Audit log", "/operator/audit"),
        ],
    ),
];

/// A link of the navigation.
pub struct Tab {
    pub name: &'static str,
    pub path: &'static str,
    pub is_current: bool,
}

/// The data that all pages of operators share.
pub struct OperatorLayout {
    /// Which of the pages this is.
    pub tab: &'static str,
    /// The visitor may act, not only read.
    pub is_admin: bool,
    /// The reason why the last action failed, or its result.
    pub alert: String,
    pub notice: &'static str,
}

impl OperatorLayout {
    /// Fails for callers who are not operators: they are sent to sign in, or rejected.
    pub fn new(visit: &Visit, tab: &'static str, uri: &Uri) -> Result<(Chrome, OperatorLayout), PageError> {
        let viewer = visit.signed_in()?;
        if !viewer.is_operator() {
            return Err(PageError::forbidden());
        }
        let asked = ListQuery::of(uri);
        let notice = match asked.done.as_str() {
            "claimed" => "This account now runs the service.",
            "refund" => "The refund is in progress.",
            "capture" => "The capture is being retried.",
            "resume" => "The show is on sale again.",
            "keep" => "The money is kept.",
            "banned" => "The account is banned.",
            "unbanned" => "The account is no longer banned.",
            "roles" => "The roles are set.",
            "email-tickets" => "The address is corrected. If the user has tickets, they are on their way to it.",
            "tickets" => "The tickets are on their way.",
            "erased" => "The guest's address is erased.",
            "approved" => "The account is approved.",
            "transfers-allowed" => "The organiser may take bank transfers, once they have entered their bank account.",
            "transfers-forbidden" => {
                "The organiser takes no new bank transfers, and waiting orders no longer show the account."
            }
            "unapproved" => "The approval has ended. What is on sale stays on sale.",
            "test" => "The test email is requested. Its result appears in the checklist.",
            "check" => "The check has started.",
            "payout" => "The payout is recorded. Make the bank transfer now.",
            "refunds-approved" => "The refunds are approved, and on their way to the buyers.",
            "transfer" => "The transfer is requested.",
            "saved" => "Your changes are saved.",
            "removed" => "The webhook is removed.",
            "withdraw" => "The seller is told. A ticket that a buyer holds goes off sale when its lock ends.",
            "allow" => "The seller is told, and can put the tickets on sale again.",
            "merged" => "The events are merged, and the buyers of the tickets that have moved are told.",
            "merging" => "The merge is not finished, because tickets are left in this event.",
            "lifted" => "The event has its own page again, and takes tickets.",
            _ => "",
        };
        let is_admin = visit.viewer.as_ref().is_some_and(Viewer::is_admin);
        let desk = OperatorLayout { tab, is_admin, alert: String::new(), notice };
        Ok((Chrome::new(visit, "operator"), desk))
    }

    pub fn is(&self, tab: &str) -> bool {
        self.tab == tab
    }

    pub fn tabs(&self) -> Vec<Tab> {
        TABS.iter().map(|(name, pages)| Tab { name, path: pages[0].2, is_current: self.is_among(pages) }).collect()
    }

    /// Returns the pages of the current tab, if it has several.
    pub fn sub_tabs(&self) -> Vec<Tab> {
        let pages = TABS.iter().map(|(_, pages)| *pages).find(|pages| pages.len() > 1 && self.is_among(pages));
        pages.unwrap_or_default().iter().map(|(tab, name, path)| Tab { name, path, is_current: self.is(tab) }).collect()
    }

    fn is_among(&self, pages: &[Entry]) -> bool {
        pages.iter().any(|(tab, ..)| self.is(tab))
    }

    /// Shows why an action failed.
    pub fn alert(&mut self, error: &PageError) {
        self.alert = error.message().to_string();
    }
}

/// The parameters of links between these pages.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct ListQuery {
    pub q: String,
    pub status: String,
    pub cursor: String,
    pub done: String,
}

impl ListQuery {
    pub fn of(uri: &Uri) -> ListQuery {
        Query::<ListQuery>::try_from_uri(uri).map(|Query(asked)| asked).unwrap_or_default()
    }

    pub fn has_status(&self, status: &str) -> bool {
        self.status == status
    }
}

/// Redirects after a successful action.
pub fn done(path: &str, what: &str) -> Result<Response, PageError> {
    Ok(go(&format!("{path}?done={what}")))
}

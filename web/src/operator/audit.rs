//! The audit log, with addresses, order numbers and plain verbs in place of ids.

use askama::Template;
use axum::response::Response;
use holdfast_events::order_number::order_number;
use holdfast_model::operator::accounts::role_names;
use holdfast_model::operator::audit::AuditView;
use http::Uri;

use super::desk::{ListQuery, OperatorLayout, ROWS};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::AmountExt;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// The actions whose names do not say what was done.
const VERBS: [(&str, &str); 64] = [
    ("adjust_balance", "Adjusted a balance"),
    ("admit_ticket", "Let a holder in"),
    ("allow_tickets", "Allowed tickets again"),
    ("approve_refunds", "Approved waiting refunds"),
    ("ban_user", "Banned"),
    ("cancel_show", "Cancelled the event"),
    ("change_show", "Changed the event"),
    ("claim_operator", "Became the first operator"),
    ("close_room", "Closed the waiting room"),
    ("correct_email", "Corrected the address"),
    ("correct_place", "Corrected a place"),
    ("correct_receipts", "Corrected the receipts"),
    ("disable_webhook", "Disabled a webhook"),
    ("enable_webhook", "Enabled a webhook"),
    ("erase_user", "Erased"),
    ("exchange_tickets", "Exchanged tickets"),
    ("invite_staff", "Invited staff"),
    ("join_staff", "Joined the staff"),
    ("lift_merge", "Lifted the redirect of a merged event"),
    ("mark_sent", "Marked tickets as sent"),
    ("merge_shows", "Merged a duplicate event"),
    ("message_buyers", "Wrote to the buyers"),
    ("move_show", "Moved the event"),
    ("put_profile", "Changed the profile"),
    ("put_room", "Set up the waiting room"),
    ("put_webhook", "Saved a webhook"),
    ("raise_lineage", "Restored the ledger"),
    ("raise_version", "Raised the cluster’s version"),
    ("record_bank_money", "Recorded a bank transfer"),
    ("record_manual_refund", "Recorded a refund as paid"),
    ("record_payout", "Recorded a payout"),
    ("record_unpaid", "Ended an unpaid order"),
    ("refuse_refund", "Refused a refund"),
    ("register_service_key", "Registered a service’s key"),
    ("release_lock", "Released held tickets"),
    ("remove_staff", "Removed staff"),
    ("remove_webhook", "Removed a webhook"),
    ("rename_show", "Corrected the event’s name"),
    ("request_payout", "Requested a payout"),
    ("request_refund", "Refunded"),
    ("resend_tickets", "Sent the tickets again"),
    ("resume_sale", "Resumed the sale"),
    ("retire_node_key", "Retired a node’s key"),
    ("retry_capture", "Retried a charge"),
    ("revoke_service_key", "Revoked a service’s key"),
    ("set_bank_account", "Changed the bank account"),
    ("set_bootstrap_token", "Set the first operator’s token"),
    ("set_branding", "Changed the name, logo or colour"),
    ("set_deployment", "Changed the provider or broker"),
    ("set_face_values", "Changed the rule for face values"),
    ("set_organiser", "Set the organiser’s rights"),
    ("set_payout_policy", "Changed the rules of payouts"),
    ("set_picture", "Changed a picture"),
    ("set_policy", "Changed the rules of the sale"),
    ("set_roles", "Set the roles"),
    ("set_room_ceiling", "Set the ceiling of waiting rooms"),
    ("set_shop_settings", "Changed the shop’s settings"),
    ("set_show_policy", "Changed who may sell"),
    ("settle_lost_charge", "Settled a lost charge"),
    ("settle_overpayment", "Settled an overpayment"),
    ("unban_user", "Lifted the ban"),
    ("withdraw_tickets", "Withdrew tickets"),
    ("undo_admission", "Undid a scan"),
    ("withdraw_claim", "Withdrew a refund"),
];

/// The actor or the subject of a row.
#[derive(Debug, PartialEq, Eq)]
struct Party {
    name: String,
    /// `None` if it has no page.
    path: Option<String>,
}

impl Party {
    fn named(name: impl Into<String>) -> Party {
        Party { name: name.into(), path: None }
    }

    fn user(id: &str, email: Option<&str>) -> Party {
        Party { name: email.unwrap_or("A user without an address").into(), path: Some(format!("/operator/users/{id}")) }
    }
}

fn short(hash: &str) -> &str {
    hash.get(..12).unwrap_or(hash)
}

fn who(row: &AuditView) -> Party {
    let Some(actor) = row.actor.as_deref() else { return Party::named("The cluster") };
    match actor.split_once(':') {
        None => Party::user(actor, row.actor_email.as_deref()),
        Some(("certificate", hash)) => Party::named(format!("Certificate {}", short(hash))),
        Some(("gate", _)) => Party::named("A gate"),
        Some((_, name)) => Party::named(format!("The {name} service")),
    }
}

fn what(row: &AuditView) -> String {
    if let Some((_, verb)) = VERBS.iter().find(|(action, _)| *action == row.action) {
        return verb.to_string();
    }
    let mut words = row.action.replace('_', " ").replace(':', ": ");
    if let Some(first) = words.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    words
}

/// Describes what the action has set or refunded.
fn outcome(row: &AuditView) -> Option<String> {
    let values = row.values.as_ref()?;
    let parts = [
        values.roles.as_deref().map(role_names),
        values.approved.map(|is_approved| if is_approved { "Approved" } else { "Not approved" }.into()),
        values.shows_max.map(|max| format!("limit of events: {max}")),
        values.bank_transfers.filter(|may| *may).map(|_| "may take bank transfers".into()),
        values.amount.zip(values.currency).map(|(amount, currency)| amount.shown(currency.code())),
    ];
    Some(parts.into_iter().flatten().collect::<Vec<String>>().join(", "))
}

fn whom(row: &AuditView) -> Party {
    let (id, name) = (row.subject.as_str(), row.subject_name.as_deref());
    let page = |name: &str, list: &str| Party { name: name.into(), path: Some(format!("{list}/{id}")) };
    match &*row.subject_kind {
        "cluster" => Party::named("The shop"),
        "user" => Party::user(id, name),
        "order" => page(&format!("Order {}", order_number(id)), "/operator/orders"),
        "show" if row.action == "merge_shows" => page(name.unwrap_or("An event"), "/operator/shows"),
        "show" => name.map_or_else(|| Party::named("A deleted draft"), |name| page(name, "/shows")),
        "ticket" => page(name.unwrap_or("A ticket"), "/tickets"),
        kind => Party::named(format!("{kind} {id}")),
    }
}

#[derive(Template)]
#[template(path = "operator_audit.html")]
struct AuditPage {
    chrome: Chrome,
    desk: OperatorLayout,
    rows: Vec<AuditView>,
    next: Option<String>,
}

/// `GET /operator/audit`: newest first.
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "audit", &uri)?;
    let cursor = ListQuery::of(&uri).cursor;
    let response =
        visit.api.get(format!("/api/operator/audit{}", query(&[("limit", ROWS), ("cursor", &cursor)]))).send().await?;
    let next = response.next_cursor().map(|cursor| format!("/operator/audit{}", query(&[("cursor", &cursor)])));
    ok(&AuditPage { chrome, desk, rows: response.json()?, next })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    fn row(actor: &str, action: &str) -> AuditView {
        sample::response(json!({
            "seq": 1, "time": "2026-01-01T00:00:00.000Z", "actor": actor, "action": action, "subject": "u", "hash": "00",
        }))
    }

    #[test]
    fn only_users_have_a_page_to_lead_to() {
        assert_eq!(who(&row("u-1", "ban_user")).path.as_deref(), Some("/operator/users/u-1"));
        assert_eq!(who(&row("service:payments", "ban_user")), Party::named("The payments service"));
        let certificate = format!("certificate:{}", "ab".repeat(32));
        assert_eq!(who(&row(&certificate, "ban_user")), Party::named("Certificate abababababab"));
    }

    #[test]
    fn every_action_is_written_in_words() {
        assert_eq!(what(&row("u-1", "request_refund")), "Refunded");
        assert_eq!(what(&row("u-1", "add_member:asked")), "Add member: asked");
    }
}

//! The operators' audit log. It is a hash chain, so a changed or missing row is detected.

use axum::extract::State;
use axum::response::Response;
use data_encoding::HEXLOWER;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Service;
use holdfast_ledger::entities::{AuditAction, AuditActor, AuditRow, AuditSubject};
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::operator::audit::{AuditValues, AuditView};

use super::users::role_names;
use crate::app::{App, Ledger};
use crate::extract::PageQuery;
use crate::extract::paging::Paging;
use crate::extract::roles::OperatorReader;
use crate::wire::error::ApiError;

fn values(action: AuditAction) -> Option<AuditValues> {
    let none = AuditValues::default();
    Some(match action {
        AuditAction::RolesSet(roles) => AuditValues { roles: Some(role_names(roles)), ..none },
        AuditAction::OrganiserSet { approved, shows_max, bank_transfers } => {
            AuditValues { approved: Some(approved), shows_max, bank_transfers: Some(bank_transfers), ..none }
        }
        AuditAction::Refunded(minor, currency) | AuditAction::Repaid(minor, currency) => {
            AuditValues { amount: Some(Price::new(minor, currency)), currency: Some(currency), ..none }
        }
        AuditAction::MergeShows(into) => AuditValues { into_show_id: Some(into), ..none },
        _ => return None,
    })
}

fn read_audit_row(state: &Ledger, seq: u64, row: &AuditRow) -> Result<AuditView, StoreError> {
    let email = |user| Ok::<_, StoreError>(query::personal(state, user)?.map(|personal| personal.email));
    let actor_email = if let AuditActor::User(user) = row.actor { email(user)? } else { None };
    let subject_name = match row.subject {
        AuditSubject::User(user) => email(user)?.filter(|email| !email.is_empty()),
        AuditSubject::Show(show) => query::show(state, show)?.map(|show| show.details.name),
        AuditSubject::Ticket(ticket) => query::ticket(state, ticket)?.map(|ticket| ticket.title),
        _ => None,
    };
    let (subject_kind, subject) = match &row.subject {
        AuditSubject::Cluster => ("cluster", String::new()),
        AuditSubject::User(user) => ("user", user.to_string()),
        AuditSubject::Order(order) => ("order", order.to_string()),
        AuditSubject::Ticket(ticket) => ("ticket", ticket.to_string()),
        AuditSubject::Webhook(webhook) => ("webhook", webhook.to_string()),
        AuditSubject::Key(key_id) => ("key", key_id.clone()),
        AuditSubject::Node(node) => ("node", node.to_string()),
        AuditSubject::Show(show) => ("show", show.to_string()),
    };
    Ok(AuditView {
        seq,
        actor_email,
        subject_name,
        values: values(row.action),
        log_index: row.index,
        time: rfc3339(row.time_ms),
        actor: match row.actor {
            AuditActor::Cluster => None,
            AuditActor::User(user) => Some(user.to_string()),
            AuditActor::Gate(gate) => Some(format!("gate:{gate}")),
            AuditActor::Service(Service::Payments) => Some("service:payments".into()),
            AuditActor::Service(Service::Notifications) => Some("service:notifications".into()),
            AuditActor::Certificate(hash) => Some(format!("certificate:{}", HEXLOWER.encode(&hash))),
        },
        action: row.action.name().into(),
        subject_kind: subject_kind.into(),
        subject,
        hash: HEXLOWER.encode(&row.hash),
        previous_hash: HEXLOWER.encode(&row.previous_hash),
    })
}

/// `GET /api/operator/audit`: returns the audit log, newest first.
#[utoipa::path(
    get, path = "/api/operator/audit", tag = "operators", security(("session" = ["operator-read"])), params(PageQuery),
    responses((status = 200, description = "A page of the audit log", body = Vec<AuditView>))
)]
pub async fn list(State(app): State<App>, _: OperatorReader, listing: Paging) -> Result<Response, ApiError> {
    let read = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        let Page { rows, next } = query::audit(state, after, limit)?;
        let rows = rows.iter().map(|(seq, row)| read_audit_row(state, *seq, row));
        Ok(Page { rows: rows.collect::<Result<Vec<_>, StoreError>>()?, next })
    };
    Ok(listing.respond(&listing.read(&app, read).await?, |row| row))
}

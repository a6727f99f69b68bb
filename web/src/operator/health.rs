//! Pages for operators when something is wrong: the outbox, the invariants, and the audit log.

use askama::Template;
use axum::response::Response;
use holdfast_api::model::operator::audit::{AuditView, ChecksView};
use holdfast_api::model::operator::events::{EventsView, OutboxView, RelayView};
use http::Uri;
use serde_json::json;

use super::desk::{ListQuery, OperatorLayout, ROWS, done};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::Form;
use crate::ui::money::Grouped;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

pub type Outbox = OutboxView;

pub trait OutboxExt {
    /// Returns whether the broker has been unavailable for so long that an operator must act.
    fn is_behind(&self) -> bool;
    /// Explains the number of waiting events.
    fn words(&self) -> &'static str;
    fn tone(&self) -> &'static str;
}

impl OutboxExt for Outbox {
    fn is_behind(&self) -> bool {
        self.waiting >= self.soft_max
    }

    fn words(&self) -> &'static str {
        match self.waiting {
            waiting if waiting >= self.hard_max => "Full: no new locks are taken until the broker takes events again.",
            waiting if waiting >= self.soft_max => {
                "The broker has been unavailable for a long time. New locks stop at the hard limit."
            }
            _ => "That is within the limits.",
        }
    }

    fn tone(&self) -> &'static str {
        match self.waiting {
            waiting if waiting >= self.hard_max => "bad",
            waiting if waiting >= self.soft_max => "wait",
            _ => "good",
        }
    }
}

type Events = EventsView;

type Relay = RelayView;

trait RelayExt {
    /// Returns the phase in words, and its colour.
    fn words(&self) -> (&'static str, &'static str);
}

impl RelayExt for Relay {
    fn words(&self) -> (&'static str, &'static str) {
        match &*self.phase {
            "following" => ("Another node leads and relays.", "off"),
            "opening" => ("It is reading the stream's last event.", "wait"),
            "relaying" => ("It relays.", "good"),
            "retrying" => ("It is retrying automatically.", "wait"),
            _ => ("It has stopped and needs an operator.", "bad"),
        }
    }
}

#[derive(Template)]
#[template(path = "operator_outbox.html")]
struct OutboxPage {
    chrome: Chrome,
    desk: OperatorLayout,
    outbox: Outbox,
    events: Events,
}

/// `GET /operator/outbox`: returns the progress of the events, and their consumers.
pub async fn outbox(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "outbox", &uri)?;
    let outbox = visit.api.get("/api/operator/outbox").json().await?;
    let events = visit.api.get("/api/operator/events").json().await?;
    ok(&OutboxPage { chrome, desk, outbox, events })
}

type Invariants = ChecksView;

#[derive(Template)]
#[template(path = "operator_invariants.html")]
struct InvariantsPage {
    chrome: Chrome,
    desk: OperatorLayout,
    invariants: Invariants,
}

/// `GET /operator/invariants`
pub async fn invariants(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "invariants", &uri)?;
    let invariants = visit.api.get("/api/operator/invariants").json().await?;
    ok(&InvariantsPage { chrome, desk, invariants })
}

/// `POST /operator/invariants`: a full scan, while the node keeps serving.
pub async fn check(visit: Visit, uri: Uri, _: Form) -> Result<Response, PageError> {
    let (chrome, mut desk) = OperatorLayout::new(&visit, "invariants", &uri)?;
    match visit.api.post("/api/operator/invariants", json!({})).send().await {
        Ok(_) => done("/operator/invariants", "check"),
        Err(error) if error.code() != "rate_limited" && error.status.as_u16() == 429 || error.is_correctable() => {
            desk.alert(&error);
            let invariants = visit.api.get("/api/operator/invariants").json().await?;
            page(error.status, &InvariantsPage { chrome, desk, invariants })
        }
        Err(error) => Err(error),
    }
}

type AuditRow = AuditView;

/// The actor of a row, as it is shown.
enum Actor<'a> {
    Cluster,
    User(&'a str),
    Service(&'a str),
    Certificate { hash: &'a str, short: &'a str },
}

trait AuditRowExt {
    fn who(&self) -> Actor<'_>;
    fn short_hash(&self) -> &str;
}

impl AuditRowExt for AuditRow {
    fn who(&self) -> Actor<'_> {
        let Some(actor) = self.actor.as_deref() else { return Actor::Cluster };
        match actor.split_once(':') {
            None => Actor::User(actor),
            Some(("certificate", hash)) => Actor::Certificate { hash, short: short(hash) },
            Some((_, name)) => Actor::Service(name),
        }
    }

    fn short_hash(&self) -> &str {
        short(&self.hash)
    }
}

fn short(hash: &str) -> &str {
    hash.get(..12).unwrap_or(hash)
}

#[derive(Template)]
#[template(path = "operator_audit.html")]
struct AuditPage {
    chrome: Chrome,
    desk: OperatorLayout,
    rows: Vec<AuditRow>,
    next: Option<String>,
}

/// `GET /operator/audit`: newest first.
pub async fn audit(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "audit", &uri)?;
    let cursor = ListQuery::of(&uri).cursor;
    let response =
        visit.api.get(format!("/api/operator/audit{}", query(&[("limit", ROWS), ("cursor", &cursor)]))).send().await?;
    let next = response.next_cursor().map(|cursor| format!("/operator/audit{}", query(&[("cursor", &cursor)])));
    ok(&AuditPage { chrome, desk, rows: response.json()?, next })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ui::views::sample;

    #[test]
    fn only_users_have_a_page_to_lead_to() {
        let shown = |actor: &str| {
            let row = json!({
                "seq": 1, "time": "2026-01-01T00:00:00.000Z", "actor": actor, "action": "ban", "subject": "u", "hash": "00",
            });
            let row: AuditRow = sample::response(row);
            match row.who() {
                Actor::Cluster => "cluster".into(),
                Actor::User(id) => format!("user {id}"),
                Actor::Service(name) => format!("service {name}"),
                Actor::Certificate { short, .. } => format!("certificate {short}"),
            }
        };
        assert_eq!(shown("u-1"), "user u-1");
        assert_eq!(shown("service:payments"), "service payments");
        assert_eq!(shown(&format!("certificate:{}", "ab".repeat(32))), "certificate abababababab");
    }
}

//! Pages for operators when something is wrong: the outbox and the invariants.

use askama::Template;
use axum::response::Response;
use holdfast_api::cluster_views::events::{EventsView, OutboxView, RelayView};
use holdfast_model::operator::audit::ChecksView;
use http::Uri;
use serde_json::json;

use super::desk::{OperatorLayout, done};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::Form;
use crate::ui::money::Grouped;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

pub type Outbox = OutboxView;

type Events = EventsView;

/// Explains the number of waiting events, and returns its colour.
fn outbox_state(outbox: &Outbox) -> (&'static str, &'static str) {
    match outbox.waiting {
        waiting if waiting >= outbox.hard_max => {
            ("Full: no new locks are taken until the broker takes events again.", "bad")
        }
        waiting if waiting >= outbox.soft_max => {
            ("The broker has been unavailable for a long time. New locks stop at the hard limit.", "wait")
        }
        _ => ("That is within the limits.", "good"),
    }
}

/// Returns the phase in words, and its colour.
fn relay_state(relay: &RelayView) -> (&'static str, &'static str) {
    match &*relay.phase {
        "following" => ("Another node leads and relays.", "off"),
        "opening" => ("It is reading the stream's last event.", "wait"),
        "relaying" => ("It relays.", "good"),
        "retrying" => ("It is retrying automatically.", "wait"),
        _ => ("It has stopped and needs an operator.", "bad"),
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

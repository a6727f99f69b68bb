//! The removal of a member of staff, with the gates whose links they may know.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_model::gates::ComingGate;
use holdfast_model::organisers::StaffView;
use serde_json::json;

use super::staff::{PATH, ended};
use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::form::Form;
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

#[derive(Template)]
#[template(path = "sell_staff_removal.html")]
struct RemovalPage {
    chrome: Chrome,
    member: StaffView,
    /// Empty for an invitation.
    gates: Vec<ComingGate>,
}

/// Returns all working gates of coming shows, the next show first.
pub(super) async fn coming_gates(visit: &Visit) -> Result<Vec<ComingGate>, PageError> {
    let mut gates = Vec::<ComingGate>::new();
    let mut next = Some(String::new());
    while let Some(cursor) = next {
        let path = format!("/api/organisers/me/gates{}", query(&[("cursor", &cursor)]));
        let response = visit.api.get(path).uncounted().send().await?;
        gates.extend(response.json::<Vec<ComingGate>>()?);
        next = response.next_cursor();
    }
    gates.sort_by(|one, other| (one.starts_at.as_str(), one.id).cmp(&(other.starts_at.as_str(), other.id)));
    Ok(gates)
}

/// `GET /sell/staff/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    visit.signed_in()?;
    let staff: Vec<StaffView> = visit.api.get(PATH).json().await?;
    let member = staff.into_iter().find(|member| member.id.to_string() == id);
    let Some(member) = member.filter(|_| visit.may_here(Permission::Staff)) else {
        return Ok(go(&visit.named("/sell/staff")));
    };
    let gates = if member.user_id.is_some() { coming_gates(&visit).await? } else { Vec::new() };
    ok(&RemovalPage { chrome: Chrome::new(&visit, back_office::SETTINGS), member, gates })
}

/// `POST /sell/staff/{id}/remove`
pub async fn remove(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    ended(visit.api.delete(format!("{PATH}/{}", encoded(&id))).send().await)?;
    if form.get("replace").is_empty() {
        return Ok(go(&visit.named("/sell/staff?done=removed")));
    }
    // Only from now on can the member neither add a gate nor read a new link.
    let gates = coming_gates(&visit).await?;
    for gate in &gates {
        replace(&visit, gate).await?;
    }
    Ok(go(&visit.named(if gates.is_empty() { "/sell/staff?done=removed" } else { "/sell/staff?done=replaced" })))
}

/// Replaces a gate's link. At a door that can have no further gate, it revokes the link.
async fn replace(visit: &Visit, gate: &ComingGate) -> Result<(), PageError> {
    let path = format!("/api/shows/{}/gates/{}", gate.show_id, gate.id);
    match visit.api.post(format!("{path}/replace"), json!({})).uncounted().send().await {
        Err(error) if error.code() == "too_many_gates" => visit.api.delete(path).uncounted().send().await.map(drop),
        Err(error) if error.code() == "gate_revoked" => Ok(()),
        sent => sent.map(drop),
    }
}

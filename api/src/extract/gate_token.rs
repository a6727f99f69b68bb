//! The token in a gate's link: the gate's id, followed by its secret.

use aws_lc_rs::constant_time::verify_slices_are_equal;
use axum::extract::MatchedPath;
use data_encoding::HEXLOWER;
use holdfast_ledger::entities::Gate;
use holdfast_ledger::id::{GateId, ID_BYTES};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use http::HeaderName;
use http::request::Parts;

use crate::app::Ledger;

pub const GATE_TOKEN: HeaderName = HeaderName::from_static("gate-token");

/// Returns the token in a gate's link.
pub fn token(id: GateId, gate: &Gate) -> String {
    format!("{id}{}", HEXLOWER.encode(&gate.secret.0))
}

/// Returns the token in a request's header, or in the address of a gate's page.
pub fn of(parts: &Parts) -> Option<&str> {
    if let Some(token) = parts.headers.get(GATE_TOKEN) {
        return token.to_str().ok().map(str::trim);
    }
    let at = parts.extensions.get::<MatchedPath>()?.as_str().split('/').position(|part| part == "{token}")?;
    parts.uri.path().split('/').nth(at)
}

/// Returns the gate of a token, also if it is revoked.
pub fn find(state: &Ledger, text: &str) -> Result<Option<(GateId, Gate)>, StoreError> {
    let Some(id) = text.get(..2 * ID_BYTES).and_then(|id| id.parse().ok()) else { return Ok(None) };
    let is_meant = |gate: &Gate| verify_slices_are_equal(token(id, gate).as_bytes(), text.as_bytes()).is_ok();
    Ok(query::gate(state, id)?.filter(is_meant).map(|gate| (id, gate)))
}

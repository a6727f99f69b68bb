//! Queries about public signing keys, webhooks, and the progress of consumers.

use super::pages::id_at_end;
use crate::entities::{ConsumerId, NodeKey, Progress, ProgressRow, Service, ServiceKey, Webhook};
use crate::id::WebhookId;
use crate::limits::{NODE_KEYS_MAX, ORGANISER_WEBHOOKS_MAX, SERVICE_KEYS_MAX, WEBHOOKS_MAX};
use crate::state::State;
use crate::storage::forms::Versioned;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

pub fn service_key<S: Read>(state: &State<S>, key_id: &str) -> Result<Option<ServiceKey>, StoreError> {
    state.row(Table::ServiceKeys, key_id.as_bytes())
}

/// Returns all public signing keys of services, by key id: at most [`SERVICE_KEYS_MAX`].
pub fn service_keys<S: Read>(state: &State<S>) -> Result<Vec<(String, ServiceKey)>, StoreError> {
    all(state, Table::ServiceKeys, SERVICE_KEYS_MAX, |key| {
        String::from_utf8(key.to_vec()).map_err(|error| corrupt(Table::ServiceKeys, key, error))
    })
}

/// Returns a node's public signing key.
pub fn node_key<S: Read>(state: &State<S>, key_id: &str) -> Result<Option<NodeKey>, StoreError> {
    state.row(Table::NodeKeys, key_id.as_bytes())
}

/// Returns all public signing keys of nodes, by key id: at most [`NODE_KEYS_MAX`].
pub fn node_keys<S: Read>(state: &State<S>) -> Result<Vec<(String, NodeKey)>, StoreError> {
    all(state, Table::NodeKeys, NODE_KEYS_MAX, |key| {
        String::from_utf8(key.to_vec()).map_err(|error| corrupt(Table::NodeKeys, key, error))
    })
}

/// Returns all addresses to which events are posted, those of operators and those of organisers.
pub fn webhooks<S: Read>(state: &State<S>) -> Result<Vec<(WebhookId, Webhook)>, StoreError> {
    let max = WEBHOOKS_MAX + ORGANISER_WEBHOOKS_MAX;
    all(state, Table::Webhooks, max, |key| id_at_end(Table::Webhooks, key).map(WebhookId))
}

/// Returns how far the consumers are done in the current lineage.
pub fn progress<S: Read>(state: &State<S>) -> Result<Vec<(ConsumerId, Progress)>, StoreError> {
    let rows: Vec<((), ProgressRow)> = all(state, Table::Progress, usize::MAX, |_| Ok(()))?;
    let current = rows.into_iter().filter(|(_, row)| row.lineage == state.meta.lineage);
    Ok(current.map(|(_, row)| (row.consumer, row.progress)).collect())
}

/// Returns the progress of the consumers that have not reported since a restore. Their next report replaces it.
pub fn earlier_progress<S: Read>(state: &State<S>) -> Result<Vec<(ConsumerId, Progress)>, StoreError> {
    let rows: Vec<((), ProgressRow)> = all(state, Table::Progress, usize::MAX, |_| Ok(()))?;
    let earlier = rows.into_iter().filter(|(_, row)| row.lineage < state.meta.lineage);
    Ok(earlier.map(|(_, row)| (row.consumer, row.progress)).collect())
}

/// Returns the names by which charges and transfers belong to this shop. New ones get the first, which never changes.
///
/// A shop from before version 12 has no id, and goes by the ids of all its keys for payments. The oldest one is in
/// every backup that has any.
pub fn shop_names<S: Read>(state: &State<S>) -> Result<Vec<String>, StoreError> {
    let deployment = state.deployment()?;
    if deployment.founded_ms > 0 {
        return Ok(vec![format!("shop-{}", deployment.founded_ms)]);
    }
    let registered = service_keys(state)?.into_iter().filter(|(_, key)| key.service == Service::Payments);
    let mut keys = deployment.revoked_payment_keys;
    keys.extend(registered.map(|(id, key)| (id, key.registered_ms)));
    keys.sort_by_key(|(_, registered_ms)| *registered_ms);
    Ok(keys.into_iter().map(|(id, _)| id).collect())
}

/// Returns all rows of a small table.
fn all<S: Read, K, T: Versioned>(
    state: &State<S>,
    table: Table,
    max: usize,
    id: impl Fn(&[u8]) -> Result<K, StoreError>,
) -> Result<Vec<(K, T)>, StoreError> {
    let rows = state.store().range(table, &[], None, Direction::Ascending, max)?;
    rows.iter().map(|(key, row)| Ok((id(key)?, decode(table, key, row)?))).collect()
}

//! Queries about public signing keys, webhooks, and the progress of consumers.

use super::pages::id_at_end;
use crate::entities::{ConsumerId, NodeKey, Progress, ProgressRow, ServiceKey, Webhook};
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

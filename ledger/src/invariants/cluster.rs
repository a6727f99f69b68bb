//! Checks the cluster's own rows: the bootstrap token, the keys of services and nodes, and webhooks.

use super::Scan;
use crate::entities::{Bootstrap, NodeKey, ServiceKey, User, Webhook};
use crate::limits::{NODE_KEYS_MAX, PUBLIC_KEY_BYTES, SERVICE_KEYS_MAX, TOKEN_HASH_BYTES, WEBHOOKS_MAX};
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    /// Checks that the first operator is a user, and that there is at most one token for that role, and one forced.
    pub(super) fn check_bootstrap(&mut self, key: &[u8], bootstrap: &Bootstrap) -> Result<(), StoreError> {
        let is_forced = key == Bootstrap::FORCED_KEY && bootstrap.claimed_by.is_none();
        let well_formed = (key.is_empty() || is_forced) && bootstrap.token_hash.len() == TOKEN_HASH_BYTES;
        self.holds(well_formed, || corrupt(Table::Bootstrap, key, "not the bootstrap token").to_string());
        match bootstrap.claimed_by {
            Some(user) => self.state.row_required::<User>(Table::Users, user.as_bytes()).map(drop),
            None => Ok(()),
        }
    }

    pub(super) fn check_service_key(&mut self, key: &[u8], service_key: &ServiceKey) -> Result<(), StoreError> {
        let well_formed = service_key.public_key.len() == PUBLIC_KEY_BYTES && std::str::from_utf8(key).is_ok();
        self.holds(well_formed, || corrupt(Table::ServiceKeys, key, "not a public key").to_string());
        let count = self.count(Table::ServiceKeys, &[])?;
        self.holds(count <= SERVICE_KEYS_MAX as u64, || format!("{count} keys of services"));
        Ok(())
    }

    pub(super) fn check_webhook(&mut self, key: &[u8], webhook: &Webhook) -> Result<(), StoreError> {
        let id = self.id(Table::Webhooks, key, 0)?;
        let in_order = webhook.created_ms <= webhook.updated_ms && webhook.updated_ms <= self.state.meta().now_ms;
        self.holds(in_order, || format!("webhook {id} is from the future"));
        let count = self.count(Table::Webhooks, &[])?;
        self.holds(count <= (WEBHOOKS_MAX + crate::limits::ORGANISER_WEBHOOKS_MAX) as u64, || {
            format!("{count} webhooks")
        });
        Ok(())
    }

    pub(super) fn check_node_key(&mut self, key: &[u8], node_key: &NodeKey) -> Result<(), StoreError> {
        let well_formed = node_key.public_key.len() == PUBLIC_KEY_BYTES && std::str::from_utf8(key).is_ok();
        self.holds(well_formed, || corrupt(Table::NodeKeys, key, "not a public key").to_string());
        let count = self.count(Table::NodeKeys, &[])?;
        self.holds(count <= NODE_KEYS_MAX as u64, || format!("{count} signing keys"));
        Ok(())
    }
}

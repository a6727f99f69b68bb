//! Finds the sellers by which the events of an organiser's webhook are limited to their own sales.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use holdfast_events::consumer::HandlerError;
use holdfast_ledger::id::{Id, UserId};

use crate::client::Signed;

/// The maximum number of cached sellers. The oldest ids are dropped first.
const CACHED_MAX: usize = 100_000;

/// The sellers of tickets and shows, which never change. All webhooks share the cache.
#[derive(Clone, Default)]
pub(super) struct Sellers(Arc<Mutex<BTreeMap<Id, UserId>>>);

impl Sellers {
    /// Returns those of the tickets or shows that belong to `organiser`.
    pub(super) async fn own(&self, api: &Signed, organiser: UserId, ids: Vec<Id>) -> Result<Vec<Id>, HandlerError> {
        let mut known: BTreeMap<Id, UserId> = {
            let cache = self.0.lock().expect("no panic while the cache is held");
            ids.iter().filter_map(|id| Some((*id, *cache.get(id)?))).collect()
        };
        let missing: Vec<String> = ids.iter().filter(|id| !known.contains_key(id)).map(Id::to_string).collect();
        if !missing.is_empty() {
            let path = format!("/api/services/sellers?ids={}", missing.join(","));
            let read = api.get::<BTreeMap<Id, UserId>>(&path).await;
            known.extend(read.map_err(|error| HandlerError::Unavailable(error.to_string()))?);
            let mut cache = self.0.lock().expect("no panic while the cache is held");
            cache.extend(known.clone());
            while cache.len() > CACHED_MAX {
                cache.pop_first();
            }
        }
        Ok(ids.into_iter().filter(|id| known.get(id) == Some(&organiser)).collect())
    }
}

//! Queries about the guests of an address. Before version 7 of the cluster they find none.

use crate::entities::User;
use crate::id::UserId;
use crate::limits::GUESTS_PER_ADDRESS_MAX;
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// Returns the guests who have bought or received tickets with an address and are not banned, the newest first.
pub fn guests_with_purchases<S: Read>(state: &State<S>, address: &str) -> Result<Vec<UserId>, StoreError> {
    let mut guests = Vec::new();
    for id in state.guests_at(address)? {
        if !state.row_required::<User>(Table::Users, id.as_bytes())?.banned && state.has_purchases(id)? {
            guests.push(id);
        }
    }
    Ok(guests)
}

/// Returns the user who has a guest's purchases now: the guest, unless they have joined another user.
pub fn successor<S: Read>(state: &State<S>, mut user: UserId) -> Result<UserId, StoreError> {
    for _ in 0..GUESTS_PER_ADDRESS_MAX {
        let Some(next) = state.row(Table::GuestsJoined, user.as_bytes())? else { break };
        user = next;
    }
    Ok(user)
}

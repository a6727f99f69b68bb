//! The seller for whom a caller reads: themselves, or an organiser on whose staff they are.

use holdfast_ledger::entities::{Permission, Principal};
use holdfast_ledger::id::{ShowId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;

use crate::app::{App, Ledger};
use crate::extract::session::Caller;
use crate::wire::error::{ApiError, refused};

/// Returns the organiser for whom the caller works, or 403 if their role there lacks the permission.
pub async fn workplace(
    app: &App,
    caller: &Caller,
    permission: Permission,
    freshness: Consistency,
) -> Result<UserId, ApiError> {
    permitted(app, caller, permission, freshness, query::workplace).await
}

/// Returns the seller for whom the caller works in a show, or 403 if their role there lacks the permission.
pub async fn seller_in(
    app: &App,
    caller: &Caller,
    show: ShowId,
    permission: Permission,
    freshness: Consistency,
) -> Result<UserId, ApiError> {
    permitted(app, caller, permission, freshness, |state, principal| {
        Ok(query::door_of_user(state, principal, show)?.seller)
    })
    .await
}

async fn permitted(
    app: &App,
    caller: &Caller,
    permission: Permission,
    freshness: Consistency,
    seller: impl Fn(&Ledger, Principal) -> Result<UserId, StoreError> + Send + Sync,
) -> Result<UserId, ApiError> {
    let principal = caller.principal();
    // Most users are on no staff. Their stale reads need no leader.
    let works_alone = |state: &Ledger| {
        Ok(query::memberships(state, principal.user)?.is_empty()
            && query::workplace(state, principal)? == principal.user)
    };
    if app.read(freshness, works_alone).await?.value {
        return Ok(principal.user);
    }
    // Only a linearizable read is sure to see a removal.
    let read = |state: &Ledger| {
        let seller = seller(state, principal)?;
        Ok(query::permit(state, principal, seller, permission)?.map(|()| seller))
    };
    let seen = app.read(Consistency::Linearizable, read).await?;
    seen.value.map_err(|refusal| refused(&refusal, seen.now_ms).log_index(seen.index))
}

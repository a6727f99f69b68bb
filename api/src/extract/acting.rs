//! The seller for whom a caller reads: themselves, or an organiser on whose staff they are.

use holdfast_ledger::entities::Permission;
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
    permitted(app, caller, permission, freshness, |state, user| Ok(query::door_of_user(state, user, show)?.seller))
        .await
}

async fn permitted(
    app: &App,
    caller: &Caller,
    permission: Permission,
    freshness: Consistency,
    seller: impl Fn(&Ledger, UserId) -> Result<UserId, StoreError> + Send + Sync,
) -> Result<UserId, ApiError> {
    let user = caller.signed_in.user;
    // Most users are on no staff. Their stale reads need no leader.
    if app.read(freshness, |state| query::memberships(state, user)).await?.value.is_empty() {
        return Ok(user);
    }
    // Only a linearizable read is sure to see a removal.
    let read = |state: &Ledger| {
        let seller = seller(state, user)?;
        Ok(query::permit(state, user, seller, permission)?.map(|()| seller))
    };
    let seen = app.read(Consistency::Linearizable, read).await?;
    seen.value.map_err(|refusal| refused(&refusal, seen.now_ms).log_index(seen.index))
}

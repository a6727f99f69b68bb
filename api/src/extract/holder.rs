//! A guest's session also opens the orders and transfers for which it has given other addresses. Each of those belongs
//! to a guest of its own, as whom the session then acts. So do the orders that emailed links have opened for it.

use axum::extract::{FromRequestParts, RawPathParams};
use holdfast_ledger::id::Id;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::request::Parts;

use super::session::Caller;
use crate::app::{App, Ledger};
use crate::wire::error::ApiError;

/// The caller of a route whose path begins with an order, payment, ticket or transfer of theirs.
pub struct Holder(pub Caller);

impl FromRequestParts<App> for Holder {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Holder, ApiError> {
        let caller = Caller::from_request_parts(parts, app).await?;
        let path = RawPathParams::from_request_parts(parts, app).await.ok();
        of(app, caller, path.and_then(|path| path.iter().next()?.1.parse().ok())).await.map(Holder)
    }
}

/// Returns the caller as the guest who has an entity, if their session opens it. Otherwise they stay who they are.
pub async fn of(app: &App, caller: Caller, entity: Option<Id>) -> Result<Caller, ApiError> {
    find(app, caller, entity, true).await
}

/// Like [`of`], but not by an order's link: a friend who has opened one can still accept a ticket of that order.
pub async fn of_own(app: &App, caller: Caller, entity: Id) -> Result<Caller, ApiError> {
    find(app, caller, Some(entity), false).await
}

async fn find(app: &App, caller: Caller, entity: Option<Id>, by_links: bool) -> Result<Caller, ApiError> {
    let user = app.read(Consistency::Stale, |state| query::user(state, caller.signed_in.user)).await?.value;
    // A second order may just have got its address through another node.
    let has_several = user.is_some_and(|user| {
        !user.companions().is_empty()
            || !user.linked().is_empty()
            || user.guest.is_some_and(|guest| guest.orders + guest.received > 1)
    });
    let Some(entity) = entity.filter(|_| has_several) else { return Ok(caller) };
    let find = |state: &Ledger| {
        let holders = query::holders(state, caller.signed_in)?;
        let own = query::owners(state, entity)?.into_iter().find(|owner| holders.contains(owner));
        Ok(match own {
            None if by_links => query::linked_session(state, caller.signed_in, entity)?.map(|it| caller.by_link(it)),
            own => own.map(|holder| caller.as_holder(holder)),
        })
    };
    let freshness = if app.node.status().leader.is_some() { Consistency::Linearizable } else { Consistency::Stale };
    Ok(app.read(freshness, find).await?.value.unwrap_or(caller))
}

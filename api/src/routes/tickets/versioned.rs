//! Requests that have a newer command since cluster version 2: the time zone of a venue, and corrections of a sold
//! ticket.
//!
//! A cluster at version 1 gets the older command, which lacks some members of the request. The identity of a request
//! consists of the older command and of these members. So a retry is recognised even if the version was raised in
//! between.

use holdfast_ledger::command::Command;
use holdfast_ledger::storage::codec;
use holdfast_raft::node::Consistency;
use http::HeaderMap;

use crate::app::{App, Done, Ledger, RefusedCommand};
use crate::extract::session::Caller;
use crate::extract::{idempotency, precondition};
use crate::versions;
use crate::wire::error::ApiError;

/// A request's command for each cluster version.
pub(super) struct Versioned {
    /// For every cluster.
    pub first: Command,
    /// For version 2 and later. `None` if `first` carries the whole request.
    pub second: Option<Command>,
    /// Members of the request that `first` does not carry, encoded.
    pub extra_identity: Vec<u8>,
}

impl Versioned {
    /// Proposes the newest command that the cluster supports. Requests with the same key are executed once.
    pub async fn once(
        self,
        app: &App,
        caller: &Caller,
        headers: &HeaderMap,
    ) -> Result<Result<Done, RefusedCommand>, ApiError> {
        let Versioned { first, second, extra_identity } = self;
        // No older command can stand in for one with tagged fields.
        if let Some(tagged) = second.as_ref().filter(|command| versions::is_tagged(command)) {
            return idempotency::once(app, caller, headers, tagged.clone()).await;
        }
        let request = [&codec::encode(&first)[..], &extra_identity].concat();
        let key = idempotency::key(headers, &request)?;
        precondition::check(app, caller, headers, key.as_ref(), &first).await?;
        let is_second = second.is_some() && is_second(app).await?;
        let command = second.filter(|_| is_second).unwrap_or(first);
        app.propose(caller.actor(), key, command).await
    }
}

/// Returns whether the cluster has reached version 2. If this node's state says no, the leader is consulted.
pub(super) async fn is_second(app: &App) -> Result<bool, ApiError> {
    let is_second = |state: &Ledger| Ok(versions::has_ticket_timing(state.meta().version));
    let is_here = app.read(Consistency::Stale, is_second).await?.value;
    Ok(is_here || app.read(Consistency::Linearizable, is_second).await?.value)
}

//! `ClaimOperator`: makes the holder of the bootstrap token, or of a forced one, an operator. By a user.
//!
//! The user's roles change, so the epoch rises and their other sessions end. The calling session continues under the
//! new epoch.
//!
//! Stories: "the first operator is appointed once", "the cluster appoints another administrator".

use crate::entities::{Bootstrap, Roles};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::event::EventType;
use crate::id::UserId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

/// The lifetime of a forced token, in milliseconds.
const FORCED_TOKEN_TTL_MS: u64 = 3_600_000;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, token_hash: &[u8]) -> Decided {
    let (id, session) = caller.session()?;
    use_token(entry, id, token_hash)?;
    if entry.has(Feature::LastAdministrator) {
        entry.list_administrator(id, true)?;
    }
    let mut user = entry.user_required(id)?;
    entry.close_other_sessions(id, &mut user, session)?;
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| {
        user.roles = Roles { operator_read: true, operator_admin: true, ..user.roles };
        user.epoch += 1;
    })?;
    Ok(Reply::SignedIn { user: id, session, epoch: user.epoch })
}

fn use_token<S: Write>(entry: &mut Entry<S>, user: UserId, token_hash: &[u8]) -> Result<(), Stop> {
    let forced: Option<Bootstrap> = entry.state.row(Table::Bootstrap, Bootstrap::FORCED_KEY)?;
    let forced = forced.filter(|it| entry.now_ms() < it.set_ms.saturating_add(FORCED_TOKEN_TTL_MS));
    if forced.as_ref().is_some_and(|it| it.token_hash == token_hash) {
        return Ok(entry.state.remove(Table::Bootstrap, Bootstrap::FORCED_KEY)?);
    }
    let first: Bootstrap = entry.state.row(Table::Bootstrap, &[])?.ok_or(Refusal::BootstrapRefused)?;
    if first.claimed_by.is_some() && forced.is_none() {
        return Err(Refusal::BootstrapClaimed.into());
    }
    if first.claimed_by.is_some() || first.token_hash != token_hash {
        return Err(Refusal::BootstrapRefused.into());
    }
    Ok(entry.state.put(Table::Bootstrap, &[], &Bootstrap { claimed_by: Some(user), ..first })?)
}

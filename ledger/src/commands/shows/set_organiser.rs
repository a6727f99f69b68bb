//! `SetOrganiser`: approves an account as an organiser or ends that, and sets its own limit of shows. By an operator or
//! the cluster. Since version 6 of the cluster. Existing shows stay on sale.
//!
//! Story: "operators decide who organises".

use crate::entities::Organiser;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::UserId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: UserId,
    approved: bool,
    shows_max: Option<u32>,
) -> Decided {
    caller.operator()?;
    entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::UserNotFound)?;
    entry.check_account(id)?;
    let before: Organiser = entry.state.row(Table::Organisers, id.as_bytes())?.unwrap_or_default();
    let after = Organiser { approved, shows_max, ..before };
    if after == before {
        return unchanged();
    }
    entry.state.put(Table::Organisers, id.as_bytes(), &after)?;
    Ok(Reply::Done)
}

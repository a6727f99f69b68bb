//! `SetOrganiser`: approves an account as an organiser or ends that, and sets its own limit of shows. By an operator or
//! the cluster. Since version 6 of the cluster. Existing shows stay on sale.
//!
//! Since version 11, `SetTaggedOrganiser` also gives or withdraws the permission to take bank transfers. Orders that await
//! one stay, and staff can still confirm them.
//!
//! Story: "operators decide who organises".

use crate::command::OrganiserFields;
use crate::entities::{BankAccess, Organiser};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::UserId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: UserId,
    (approved, shows_max): (bool, Option<u32>),
    tagged: &OrganiserFields,
) -> Decided {
    caller.operator()?;
    entry.user(id)?.filter(|user| !user.erased).ok_or(Refusal::UserNotFound)?;
    entry.check_account(id)?;
    let before: Organiser = entry.state.row(Table::Organisers, id.as_bytes())?.unwrap_or_default();
    let after = Organiser { approved, shows_max, ..before };
    let access = entry.state.bank_access(id)?;
    let permission = tagged.bank_transfers.filter(|is_permitted| *is_permitted != access.is_permitted);
    if after == before && permission.is_none() {
        return unchanged();
    }
    if let Some(is_permitted) = permission {
        entry.put_bank_access(id, &BankAccess { is_permitted, ..access })?;
    }
    entry.state.put(Table::Organisers, id.as_bytes(), &after)?;
    Ok(Reply::Done)
}

//! `SetBankAccount`: sets or removes the account to which an organiser's buyers transfer. By the owner, in a session.
//! Since version 11 of the cluster.
//!
//! Whoever sets the account gets the money. So neither staff nor an API key can, the owner is notified of each change,
//! and an operator must have given the permission. Removing the account needs none.
//!
//! Story: "an organiser takes bank transfers".

use crate::check_digits::is_iban;
use crate::entities::{BankAccess, BankAccount, Permission};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::News;
use crate::limits::{ACCOUNT_HOLDER_CHARS_MAX, TEXT_CHARS_MAX};
use crate::outcome::{BankField, BankRefusal, Reply};
use crate::storage::store::Write;
use crate::validate::{is_name, is_text};

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, account: Option<&BankAccount>) -> Decided {
    caller.session()?;
    let organiser = entry.workplace(caller, Permission::Staff)?;
    let before = entry.state.bank_access(organiser)?;
    if let Some(account) = account {
        entry.check_bank_permission(organiser)?;
        check(account)?;
    }
    if before.account.as_ref() == account {
        return unchanged();
    }
    entry.put_bank_access(organiser, &BankAccess { account: account.cloned(), ..before })?;
    entry.notify(organiser, News::BankAccountChanged)?;
    Ok(Reply::Organiser { organiser })
}

fn check(account: &BankAccount) -> Result<(), BankRefusal> {
    let checks = [
        (is_name(&account.holder, ACCOUNT_HOLDER_CHARS_MAX), BankField::Holder),
        (is_iban(&account.iban), BankField::Iban),
        (is_text(&account.note, TEXT_CHARS_MAX), BankField::Note),
    ];
    checks.into_iter().find(|(holds, _)| !holds).map_or(Ok(()), |(_, field)| Err(BankRefusal::Invalid(field)))
}

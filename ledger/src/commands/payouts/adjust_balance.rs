//! `AdjustBalance`: adds to what is due to a seller, or takes from it. By an operator. The seller reads the reason.
//!
//! Story: "a debt is settled by the next sale".

use crate::entities::{StatementKind, StatementSource};
use crate::entry::{Caller, Decided, Entry};
use crate::id::UserId;
use crate::limits::PAYOUT_MINOR_MAX;
use crate::money::Currency;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::required_line;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (seller, currency): (UserId, Currency),
    amount_minor: i64,
    reason: &str,
) -> Decided {
    let (key, reason) = (entry.named_balance(caller, seller, currency)?, required_line(reason)?);
    if !(1..=PAYOUT_MINOR_MAX).contains(&amount_minor.unsigned_abs()) {
        return Err(Refusal::Invalid { field: Field::Amount }.into());
    }
    entry.add_statement_row(key, StatementKind::Adjustment, amount_minor, StatementSource::Adjustment(reason))?;
    entry.change_balance(key, |balance| balance.due_minor += amount_minor)?;
    Ok(Reply::Done)
}

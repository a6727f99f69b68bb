//! `SetSalesSummary`: chooses one summary a day in place of an email for each sale, or goes back. By a user with an
//! account. Since version 6 of the cluster.
//!
//! A summary ends a day after its first sale. Going back ends it at once, so no sale goes unreported.
//!
//! Story: "a seller chooses a daily summary".

use crate::entities::SummaryChoice;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::Reply;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, daily: bool) -> Decided {
    let seller = caller.user()?;
    entry.check_account(seller)?;
    match (entry.state.row::<SummaryChoice>(Table::SummaryChoices, seller.as_bytes())?, daily) {
        (Some(_), true) | (None, false) => return unchanged(),
        (None, true) => {
            let choice = SummaryChoice { since_ms: entry.now_ms(), open: None };
            entry.state.insert(Table::SummaryChoices, seller.as_bytes(), &choice)?;
        }
        (Some(mut choice), false) => {
            entry.close_summary(seller, &mut choice)?;
            entry.state.remove(Table::SummaryChoices, seller.as_bytes())?;
        }
    }
    Ok(Reply::Done)
}

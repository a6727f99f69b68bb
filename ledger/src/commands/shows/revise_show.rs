//! `ReviseShow` and `MoveShow`: replace the details of a show. By its organiser. Since version 6 of the cluster.
//!
//! Both are `ChangeShow` for one date that keeps its address and its length. `MoveShow` has the terms of a move.
//!
//! Stories: "a moved show tells its buyers", "a later change supersedes a move", "a postponement clears the admissions",
//! "a listing ends with the resale of its show".

use super::change_show;
use crate::command::{DateDetails, MoveTerms, ShowChange};
use crate::entities::ShowDetails;
use crate::entry::{Caller, Decided, Entry};
use crate::id::ShowId;
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    details: &ShowDetails,
    version: Option<u64>,
    terms: Option<MoveTerms>,
) -> Decided {
    let (was_ms, mut extras) = entry.show(id)?.map(|it| (it.details.starts_ms, it.extras.clone())).unwrap_or_default();
    extras.ends_ms = extras.ends_ms.map(|ends_ms| details.starts_ms.saturating_add(ends_ms - was_ms));
    let date = DateDetails { details: details.clone(), extras, production: None };
    let change = ShowChange { date, is_other_event: false, terms };
    change_show::run(entry, caller, (id, version), (&change, &Default::default()), false)
}

//! `NoteOperation`: records an operation on the cluster itself, such as a change of its members. By the cluster.
//!
//! The ledger does not know the members. The only effect is the row in the audit.
//!
//! Story: "actions of operators are audited".

use crate::entry::{Caller, Decided};
use crate::outcome::Reply;

pub(crate) fn run(caller: &Caller) -> Decided {
    caller.system()?;
    Ok(Reply::Done)
}

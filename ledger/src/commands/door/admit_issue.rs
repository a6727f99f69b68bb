//! `AdmitIssue`: records that the holder of a code was let in. By a gate, the ticket's seller, an operator or the
//! cluster. Since version 6 of the cluster.
//!
//! - The ticket must belong to the scanner's door, and the code must be its [valid](crate::validity) one.
//! - A ticket counts once. The rejection of a second scan has the time and the gate of the first.
//! - A scan with the id and the gate of the one that admitted the holder is its retry, and succeeds again. After an undo
//!   it is rejected, so that a late retry cannot use the ticket.
//!
//! Story: "a gate admits the tickets of its door".

use crate::command::Scanner;
use crate::entry::{Caller, Decided, Entry};
use crate::storage::store::Write;
use crate::validity::Code;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    scanner: &Scanner,
    code: Code,
    scan: Option<u64>,
) -> Decided {
    let checkpoint = entry.checkpoint(caller, scanner)?;
    entry.admit(&checkpoint, code, scan, entry.now_ms())
}

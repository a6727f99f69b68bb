//! `SetFaceValues`: makes the face value of loose tickets optional, required, or their highest price. By an operator.
//! Since version 12 of the cluster.
//!
//! The rule applies when a ticket is listed or relisted, and when its price or face value changes. Tickets that are on
//! sale stay on sale.
//!
//! Story: "an operator requires face values".

use crate::entities::FaceValues;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::outcome::Reply;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, rule: FaceValues) -> Decided {
    caller.operator()?;
    if entry.state.face_values()? == rule {
        return unchanged();
    }
    entry.state.put(Table::FaceValues, &[], &rule)?;
    Ok(Reply::Done)
}

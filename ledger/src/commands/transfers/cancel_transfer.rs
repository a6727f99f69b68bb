//! `CancelTransfer`: takes an open transfer back, so that its link no longer works. By its sender. Since version 6 of
//! the cluster.
//!
//! Story: "a ticket is given to a friend".

use crate::entities::{OfferEnd, TransferStatus};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::TransferId;
use crate::outcome::{Refusal, Reply, TransferRefusal};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TransferId) -> Decided {
    let user = caller.user()?;
    let transfer = entry.transfer_seen(id)?.ok_or(Refusal::Transfer(TransferRefusal::NotFound))?;
    match transfer.status {
        _ if transfer.sender != user => Err(Refusal::NotOwner.into()),
        TransferStatus::Accepted { .. } => Err(Refusal::Transfer(TransferRefusal::Used).into()),
        TransferStatus::Cancelled(_) => unchanged(),
        TransferStatus::Offered => {
            entry.cancel_transfer(id, OfferEnd::Withdrawn)?;
            Ok(Reply::Transfer { transfer: id })
        }
    }
}

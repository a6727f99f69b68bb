//! The refusals about listings, face values and merged shows. Since version 12 of the cluster.

use serde::{Deserialize, Serialize};

use crate::id::{OrderId, ShowId, TicketId};
use crate::listing::{RemarksChange, TicketChange};
use crate::money::Currency;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ListingRefusal {
    /// An order can take only one of these quantities from the listing of `ticket`.
    SplitNotAllowed {
        ticket: TicketId,
        quantities: Vec<u32>,
    },
    /// The ticket was listed together with others, so nobody waits for it alone.
    NoLine {
        ticket: TicketId,
    },
    /// Like `TicketChanged`, if a note or a face value is among the changes.
    Changed {
        order: OrderId,
        currency: Currency,
        changes: Vec<TicketChange>,
        remarks: Vec<RemarksChange>,
    },
    FaceValueRequired,
    AboveFaceValue {
        face_minor: u64,
        currency: Currency,
    },
    /// An operator has withdrawn the ticket.
    Barred {
        ticket: TicketId,
    },
    ShowMerged {
        into: ShowId,
    },
    ShowBegun {
        show: ShowId,
    },
    Invalid(ListingField),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ListingField {
    Note,
    FaceValue,
    /// The rule of a ticket that was listed alone.
    Split,
    /// The number of a new listing's tickets.
    Size {
        max: u32,
    },
    /// The tickets of a new listing, which differ in their event, currency or delivery.
    Tickets,
    /// The external ids of a new listing, of which only some are new.
    ExternalIds,
    Reason,
    /// The show into which another is merged.
    Target,
}

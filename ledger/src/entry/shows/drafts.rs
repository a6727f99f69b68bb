//! A draft exists only for its organiser's staff. Since version 7 of the cluster, no refusal tells anybody else of it.

use crate::command::{Command, Target};
use crate::entities::{Permission, Principal, ShowStatus};
use crate::entry::{Caller, Entry};
use crate::id::ShowId;
use crate::outcome::{Closed, Refusal, Settled};
use crate::storage::store::{StoreError, Write};

/// Returns the entity that a command names, also if `If-Match` does not refer to it.
fn named_by(command: &Command) -> Target {
    match command {
        Command::PutRoom { show, .. }
        | Command::CloseRoom { show }
        | Command::CreateGate { show, .. }
        | Command::CreateTaggedGate { show, .. }
        | Command::ImportOrders { show, .. }
        | Command::UndoImport { show, .. }
        | Command::RefundShowOrder { show, .. }
        | Command::RecordRepaid { show, .. }
        | Command::RelistRefunded { show, .. }
        | Command::CorrectBuyerEmail { show, .. }
        | Command::ResendOrder { show, .. } => Target::Show(*show),
        Command::EditTicket { ticket, .. }
        | Command::ReviseTicket { ticket, .. }
        | Command::ReviseTaggedTicket { ticket, .. }
        | Command::UndoAdmission { ticket, .. } => Target::Ticket(*ticket),
        _ => command.properties().target,
    }
}

impl<S: Write> Entry<'_, S> {
    /// Replaces a refusal that is about somebody else's draft with the one for a missing show or ticket.
    pub fn hide_draft(&mut self, caller: &Caller, command: &Command, settled: Settled) -> Result<Settled, StoreError> {
        let (Err(refusal), true) = (&settled, self.has_productions()) else { return Ok(settled) };
        let (show, missing) = match (refusal, command) {
            (Refusal::NotOnSale { show, reason: Closed::Draft }, _) => (Some(*show), Refusal::ShowNotFound),
            (Refusal::ManagedByShow { ticket, show }, _) => (Some(*show), Refusal::TicketNotFound { ticket: *ticket }),
            (Refusal::NotOwner | Refusal::PlaceNotFound | Refusal::Transfer(_), _) => match named_by(command) {
                Target::Show(show) => (Some(show), Refusal::ShowNotFound),
                Target::Ticket(ticket) => {
                    (self.ticket(ticket)?.and_then(|it| it.show), Refusal::TicketNotFound { ticket })
                }
                _ => return Ok(settled),
            },
            _ => return Ok(settled),
        };
        let is_hidden = show.map_or(Ok(false), |show| self.is_others_draft(caller, show))?;
        Ok(if is_hidden { Err(missing) } else { settled })
    }

    fn is_others_draft(&mut self, caller: &Caller, id: ShowId) -> Result<bool, StoreError> {
        let draft = self.show(id)?.filter(|show| show.status == ShowStatus::Draft);
        Ok(match (draft.and_then(|show| show.organiser), caller) {
            (Some(organiser), Caller::User { id, workplace, .. }) => {
                self.state.permit(Principal { user: *id, workplace: *workplace }, organiser, Permission::View)?.is_err()
            }
            (Some(_), Caller::Anonymous) => true,
            _ => false,
        })
    }
}

//! Recognises the commands of an approved organiser's box office, whose idempotency keys count against no account.
//! Since version 10 of the cluster.

use crate::command::{Claims, Command};
use crate::entities::Permission;
use crate::entry::{Caller, Entry, settle};
use crate::id::ShowId;
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Returns whether a command is one of the box office, by staff of an organiser whom an operator has approved.
    pub fn is_of_approved_box_office(&mut self, caller: &Caller, command: &Command) -> Result<bool, StoreError> {
        if !self.has(Feature::ApprovedKeys) {
            return Ok(false);
        }
        let Some(show) = self.box_office_show(command)? else { return Ok(false) };
        let Some(organiser) = self.show(show)?.and_then(|show| show.organiser) else { return Ok(false) };
        let is_staff = settle(self.permit(caller, organiser, Permission::Issue))?.is_ok();
        // The audit follows the command's own check.
        self.acts_as_staff = false;
        Ok(is_staff && self.state.is_approved(organiser)?)
    }

    fn box_office_show(&self, command: &Command) -> Result<Option<ShowId>, StoreError> {
        Ok(match command {
            Command::IssueTickets(issue) => Some(issue.show),
            Command::IssueOrHold { order, .. } => Some(order.show),
            Command::IssueSeason { order, .. } => self.season(order.season)?.map(|season| season.dates[0]),
            Command::ConfirmHold { confirmation, .. } => Some(confirmation.show),
            Command::RefundShowOrder { show, .. }
            | Command::RecordRepaid { show, .. }
            | Command::RecordBankMoney { show, .. }
            | Command::RecordUnpaid { show, .. }
            | Command::WithdrawClaim { claims: Claims::OfBoxOffice(show), .. }
            | Command::RelistRefunded { show, .. }
            | Command::ExchangeTickets { show, .. }
            | Command::CorrectBuyerEmail { show, .. }
            | Command::ResendOrder { show, .. } => Some(*show),
            Command::ExtendHold { order, .. }
            | Command::ReleaseHold { order, .. }
            | Command::RequestBankTransfer { order, .. }
            | Command::CorrectReceipts { order, .. }
            | Command::SetBuyerName { order, .. }
            | Command::SetAnswers { order, .. } => self.order(*order)?.and_then(|order| order.shows.first().copied()),
            Command::RefundSale { order, .. } => self.order_on_all_dates(*order)?.map(|order| order.shows[0]),
            Command::Expecting { action, .. } => self.box_office_show(&action.command())?,
            _ => None,
        })
    }
}

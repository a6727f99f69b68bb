//! The values in the audit's rows. They come from the state after a command, and so say what it has really done.
//!
//! Stories: "actions of operators are audited", "operators decide who organises", "a failed refund is paid in another way".

use crate::command::{AuditedEntity, Command};
use crate::entities::{AuditAction, AuditSubject, Organiser, RefundChannel, RefundStatus};
use crate::entry::Entry;
use crate::id::OrderId;
use crate::money::Currency;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Returns the sum whose growth is a command's amount in the audit, in minor units. Read it before the command.
    pub fn audited_sum(&self, command: &Command) -> Result<u64, StoreError> {
        let Some((action, AuditedEntity::Named(AuditSubject::Order(order)))) = command.properties().audit else {
            return Ok(0);
        };
        Ok(self.refund_sum(action, order)?.map_or(0, |(sum_minor, _)| sum_minor))
    }

    /// Returns the sum of an order's refunds that `action` adds to. `None` for an action that has no amount.
    fn refund_sum(&self, action: AuditAction, id: OrderId) -> Result<Option<(u64, Currency)>, StoreError> {
        let counts: fn(RefundStatus) -> bool = match action {
            _ if !self.has(Feature::AuditValues) => return Ok(None),
            AuditAction::RequestRefund => |status| status != RefundStatus::Failed,
            AuditAction::RecordManualRefund => |status| status == RefundStatus::Done,
            _ => return Ok(None),
        };
        let Some(order) = self.order(id)? else { return Ok(None) };
        let refunds = self.state.refunds_of(id, &order)?.into_iter().map(|(_, refund)| refund);
        let counted = refunds.filter(|refund| counts(refund.status) && refund.channel != RefundChannel::Dispute);
        Ok(Some((counted.map(|refund| refund.amount_minor()).sum(), order.currency)))
    }

    /// Returns an action with its values, if it has any. `before_minor` is the [`Entry::audited_sum`] of its command.
    pub(super) fn with_values(
        &mut self,
        action: AuditAction,
        subject: &AuditSubject,
        before_minor: u64,
    ) -> Result<AuditAction, StoreError> {
        Ok(match (action, subject) {
            _ if !self.has(Feature::AuditValues) => action,
            (AuditAction::SetRoles, AuditSubject::User(user)) => {
                AuditAction::RolesSet(self.user_required(*user)?.roles)
            }
            (AuditAction::SetOrganiser, AuditSubject::User(user)) => {
                let row: Organiser = self.state.row(Table::Organisers, user.as_bytes())?.unwrap_or_default();
                let bank_transfers = self.state.bank_access(*user)?.is_permitted;
                AuditAction::OrganiserSet { approved: row.approved, shows_max: row.shows_max, bank_transfers }
            }
            (_, AuditSubject::Order(order)) => {
                let grown = self.refund_sum(action, *order)?.filter(|(sum_minor, _)| *sum_minor > before_minor);
                grown.map_or(action, |(sum_minor, currency)| match action {
                    AuditAction::RequestRefund => AuditAction::Refunded(sum_minor - before_minor, currency),
                    _ => AuditAction::Repaid(sum_minor - before_minor, currency),
                })
            }
            _ => action,
        })
    }
}

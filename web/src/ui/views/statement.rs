//! The rows of a statement, as sellers and operators read them.

use holdfast_ledger::entities::StatementKind;
use holdfast_model::payouts::StatementRowView;

pub trait StatementRowExt {
    fn label(&self) -> &'static str;
    /// Returns the event, the payout's reference or the adjustment's reason.
    fn subject(&self) -> &str;
}

impl StatementRowExt for StatementRowView {
    fn label(&self) -> &'static str {
        match self.kind {
            StatementKind::Sale => "Sale",
            StatementKind::Fee if self.amount.is_negative => "Fee",
            StatementKind::Fee => "Fee returned",
            StatementKind::Refund => "Refund",
            StatementKind::Chargeback => "Chargeback",
            StatementKind::Reversal => "Refund or chargeback reversed",
            StatementKind::Payout => "Payout",
            StatementKind::PayoutReversal => "Payout reversed",
            StatementKind::Adjustment => "Adjustment",
        }
    }

    fn subject(&self) -> &str {
        self.event.as_deref().or(self.note.as_deref()).unwrap_or_default()
    }
}

//! Actions on money or tickets, with what their caller expects to be at stake.

use serde::{Deserialize, Serialize};

use super::{ApprovalFields, BankMoneyFields, Claims, Command, RefundPart};
use crate::id::{OrderId, RefundId, ShowId, TicketId, UserId};
use crate::money::{Currency, Decimal};
use crate::storage::tagged::{NoFields, tagged_fields};
use crate::version::Feature;

tagged_fields! {
    /// The tickets and the money that a caller saw before an action. An absent field is not compared.
    pub struct Expected {
        1 => amount: Decimal, since Feature::Expectations.since();
        /// In any order.
        2 => tickets: Vec<TicketId>, since Feature::Expectations.since();
        3 => ticket_count: u32, since Feature::Expectations.since();
    }
}

macro_rules! money_actions {
    ($($name:ident { $($field:ident: $type:ty),+ },)+) => {
        /// The commands that compare an [`Expected`]. Variants are stored by their position. It is a type of its own, so
        /// that no command can contain another one to any depth.
        #[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
        pub enum MoneyAction {
            $($name { $($field: $type),+ },)+
        }

        impl MoneyAction {
            /// Returns the command of the same name.
            pub fn command(&self) -> Command {
                match self.clone() {
                    $(MoneyAction::$name { $($field),+ } => Command::$name { $($field),+ },)+
                }
            }

            /// Returns `None` for a command that compares nothing.
            pub fn of(command: Command) -> Option<MoneyAction> {
                match command {
                    $(Command::$name { $($field),+ } => Some(MoneyAction::$name { $($field),+ }),)+
                    _ => None,
                }
            }
        }
    };
}

money_actions! {
    AnswerRefundRequest { order: OrderId, grant: bool, reason: String },
    RefuseRefund { order: OrderId, reason: String },
    RefundLines { order: OrderId, part: RefundPart },
    RefundShowOrder { show: ShowId, order: OrderId, part: RefundPart },
    RefundSale { order: OrderId, part: RefundPart, tagged: NoFields },
    RecordUnpaid { show: ShowId, order: OrderId, tagged: NoFields },
    RecordRepaid { show: ShowId, order: OrderId },
    RecordManualRefund { order: OrderId, refund: RefundId },
    WithdrawClaim { order: OrderId, claims: Claims, reason: String, tagged: NoFields },
    RecordBankMoney { show: ShowId, order: OrderId, amount: Decimal, tagged: BankMoneyFields },
    RecordPayout { seller: UserId, currency: Currency, amount_minor: u64, reference: String, tagged: NoFields },
    RequestPayout { seller: UserId, currency: Currency, tagged: NoFields },
    ApproveRefunds { seller: UserId, tagged: ApprovalFields },
    CancelShow { show: ShowId, message: String },
}

impl MoneyAction {
    /// Returns the command that does this only if its stake is as expected. If nothing is expected, that is the plain
    /// command, which older clusters accept too.
    pub fn expecting(self, expected: Expected) -> Command {
        if expected == Expected::default() {
            return self.command();
        }
        Command::Expecting { action: Box::new(self), expected }
    }
}

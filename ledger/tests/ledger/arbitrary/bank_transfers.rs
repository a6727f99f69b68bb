//! Generates the commands about bank transfers.

use holdfast_ledger::command::{BankRequest, Command, Expected, MoneyAction, OrganiserFields};
use holdfast_ledger::entities::BankAccount;
use holdfast_ledger::id::{Id, ShowId};
use proptest::collection::vec;
use proptest::prelude::*;

use super::{SHOW_INDEX, decimal, id, maybe, name, number, order, small, text, ticket, user};

pub fn commands() -> BoxedStrategy<Command> {
    let show = prop_oneof![4 => Just(Id::mint(0, SHOW_INDEX, 0)), 1 => id()].prop_map(ShowId);
    let permit = (user(), maybe(any::<bool>())).prop_map(|(user, bank_transfers)| Command::SetTaggedOrganiser {
        user,
        approved: true,
        shows_max: None,
        tagged: OrganiserFields { bank_transfers },
    });
    let iban = prop_oneof![Just("DE89370400440532013000".to_string()), text()];
    let account = (name(), iban, text()).prop_map(|(holder, iban, note)| Box::new(BankAccount { holder, iban, note }));
    let set = maybe(account).prop_map(|account| Command::SetBankAccount { account, tagged: Default::default() });
    let request = (order(), name(), maybe(text()), maybe(number())).prop_map(|(order, name, email, pay_by_ms)| {
        let request = Box::new(BankRequest { name, answers: Vec::new(), email, pay_by_ms });
        Command::RequestBankTransfer { order, request, tagged: Default::default() }
    });
    let record = (show, order(), decimal()).prop_map(|(show, order, amount)| Command::RecordBankMoney {
        show,
        order,
        amount,
        tagged: Default::default(),
    });
    let expected = (maybe(decimal()), maybe(vec(ticket(), 0..3)), maybe(small()))
        .prop_map(|(amount, tickets, ticket_count)| Expected { amount, tickets, ticket_count });
    let expecting = (order(), any::<bool>(), expected).prop_map(|(order, grant, expected)| {
        let action = Box::new(MoneyAction::AnswerRefundRequest { order, grant, reason: String::new() });
        Command::Expecting { action, expected }
    });
    prop_oneof![permit.boxed(), set.boxed(), request.boxed(), record.boxed(), expecting.boxed()].boxed()
}

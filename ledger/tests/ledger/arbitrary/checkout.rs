//! Generates the commands about ways to pay, questions and replaced orders.

use holdfast_ledger::command::{Command, NewAnswer, OrderChoice, Party, Preference, Wanted, WantedSeat};
use holdfast_ledger::entities::{LateMoney, PaymentMethod, Question, QuestionKind, QuestionScope, TICKED};
use holdfast_ledger::id::{Id, ShowId};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

use super::{SHOW_INDEX, maybe, name, order, payment, secret, seen, small, text, ticket};

pub fn questions() -> BoxedStrategy<Vec<Question>> {
    let kind = select(vec![QuestionKind::Name, QuestionKind::Text, QuestionKind::Choice, QuestionKind::Tick]);
    let scope = select(vec![QuestionScope::Order, QuestionScope::Ticket]);
    let question = (name(), name(), kind, scope, any::<bool>()).prop_map(|(id, label, kind, scope, is_required)| {
        let options = if kind == QuestionKind::Choice { vec!["0".into(), "1".into()] } else { Vec::new() };
        Question { id, label, kind, scope, is_required, options, ..Question::implied() }
    });
    vec(question, 0..3).boxed()
}

fn answers() -> BoxedStrategy<Vec<NewAnswer>> {
    let value = secret(prop_oneof![Just(TICKED.to_string()), name()]);
    let answer =
        (name(), maybe(ticket()), value).prop_map(|(question, ticket, value)| NewAnswer { question, ticket, value });
    vec(answer, 0..3).boxed()
}

fn choice() -> BoxedStrategy<OrderChoice> {
    let seat =
        (ticket(), seen()).prop_map(|(ticket, seen)| WantedSeat { wanted: Wanted { ticket, seen }, price_name: None });
    let party = small().prop_map(|quantity| Party {
        show: ShowId(Id::mint(0, SHOW_INDEX, 0)),
        quantity,
        preference: Preference::Best,
        price_max: None,
        price_names: Vec::new(),
    });
    let (seats, parties) = (vec(seat, 0..3).boxed(), vec(party, 0..3).boxed());
    let mixed = (seats.clone(), parties.clone()).prop_map(|(seats, parties)| OrderChoice::Mixed(seats, parties));
    prop_oneof![seats.prop_map(OrderChoice::Seats), parties.prop_map(OrderChoice::Parties), mixed].boxed()
}

pub fn commands() -> BoxedStrategy<Command> {
    let tagged = Default::default;
    let methods = maybe(vec(select(vec![PaymentMethod::Card, PaymentMethod::Ideal]), 0..3));
    let late = maybe(text()).prop_map(|failure| failure.map_or(LateMoney::Refunded, LateMoney::Kept));
    prop_oneof![
        (methods, maybe(maybe(small()))).prop_map(move |(methods, days_ahead_max)| Command::SetPaymentMethods {
            methods,
            days_ahead_max,
            tagged: tagged()
        }),
        payment().prop_map(move |payment| Command::AbandonPayment { payment, tagged: tagged() }),
        payment().prop_map(move |payment| Command::RecordLateMoney {
            payment,
            late: LateMoney::Refunding,
            tagged: tagged()
        }),
        (name(), maybe((order(), any::<u64>(), super::currency())))
            .prop_map(move |(intent_id, found)| Command::RecordChargeInTransit { intent_id, found, tagged: tagged() }),
        (payment(), late).prop_map(move |(payment, late)| Command::RecordLateMoney { payment, late, tagged: tagged() }),
        payment().prop_map(move |payment| Command::RetryUnfundedRefund { payment, tagged: tagged() }),
        (order(), answers()).prop_map(move |(order, answers)| Command::SetAnswers { order, answers, tagged: tagged() }),
        order().prop_map(move |order| Command::CorrectReceipts { order, tagged: tagged() }),
        (order(), answers()).prop_map(|(order, answers)| Command::ConfirmAnsweredOrder {
            order,
            answers,
            tagged: Default::default()
        }),
        (choice(), maybe(secret(name()))).prop_map(move |(choice, code)| Command::ReplaceOrder {
            choice,
            code,
            tagged: tagged()
        }),
        (choice(), maybe(secret(name())), any::<bool>()).prop_map(move |(choice, code, replaces)| {
            Command::PlaceAtStandardPrices { choice, code, replaces, tagged: tagged() }
        }),
    ]
    .boxed()
}

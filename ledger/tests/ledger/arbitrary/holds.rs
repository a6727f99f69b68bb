//! Generates holds, their confirmations and their releases, mostly for the show of a [`crate::shows::Shop`].

use holdfast_ledger::command::{Command, Confirmation, IssueFields, IssueItem, IssueStock, StaffOrder};
use holdfast_ledger::entities::IssueMethod;
use holdfast_ledger::id::{CategoryId, Id, ShowId};
use proptest::collection::vec;
use proptest::option::weighted;
use proptest::prelude::*;

use super::{SHOW_INDEX, decimal, id, maybe, name, number, order, text, ticket};

pub fn commands() -> BoxedStrategy<Command> {
    let show = || prop_oneof![4 => Just(Id::mint(0, SHOW_INDEX, 0)), 1 => id()].prop_map(ShowId);
    let method = || prop::sample::select(IssueMethod::ALL.to_vec());
    let buyer = || (name(), weighted(0.3, text()), maybe(name()).prop_map(|external_id| IssueFields { external_id }));
    let stock = prop_oneof![
        3 => weighted(0.2, id().prop_map(CategoryId)).prop_map(IssueStock::Best),
        1 => ticket().prop_map(IssueStock::Seat),
    ];
    let item = (stock, weighted(0.2, name()), weighted(0.2, decimal()))
        .prop_map(|(stock, price_name, price_seen)| IssueItem { stock, price_name, price_seen });
    let hold = (show(), vec(item, 0..3), maybe(method()), buyer()).prop_map(|(show, items, method, buyer)| {
        let (name, email, tagged) = buyer;
        Command::IssueOrHold { order: Box::new(StaffOrder { show, items, method, name, email }), tagged }
    });
    let confirm = (show(), order(), method(), buyer()).prop_map(|(show, order, method, (name, email, tagged))| {
        Command::ConfirmHold { confirmation: Box::new(Confirmation { show, order, method, name, email }), tagged }
    });
    let release = (order(), maybe(number())).prop_map(|(order, version)| Command::ReleaseHold {
        order,
        version,
        tagged: Default::default(),
    });
    prop_oneof![hold.boxed(), confirm.boxed(), release.boxed()].boxed()
}

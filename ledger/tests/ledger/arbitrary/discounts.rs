//! Generates discounts and their changes.

use holdfast_ledger::command::{Command, DiscountChange};
use holdfast_ledger::entities::{Discount, Reduction};
use holdfast_ledger::id::{DiscountId, ProductionId};
use proptest::collection::vec;
use proptest::option::weighted;
use proptest::prelude::*;

use super::{currency, id, maybe, name, number, secret, small};

pub fn commands() -> BoxedStrategy<Command> {
    let reduction = prop_oneof![
        prop_oneof![small(), 1..=Reduction::WHOLE].prop_map(|thousandths| Reduction::Percent { thousandths }),
        (number(), currency()).prop_map(|(minor, currency)| Reduction::Amount { minor, currency }),
    ];
    let production = weighted(0.2, id().prop_map(ProductionId));
    let discount = (name(), reduction, maybe(small()), maybe(number()), production, vec(name(), 0..2)).prop_map(
        |(name, reduction, limit, until_ms, production, categories)| {
            Box::new(Discount { name, reduction, limit, until_ms, production, categories, tagged: Default::default() })
        },
    );
    let create = (discount, vec(secret(name()), 0..3)).prop_map(|(discount, codes)| Command::CreateDiscount {
        discount,
        codes,
        tagged: Default::default(),
    });
    let change = (id(), maybe(maybe(small())), maybe(maybe(number()))).prop_map(|(id, limit, until_ms)| {
        let change = DiscountChange { limit, until_ms };
        Command::ChangeDiscount { discount: DiscountId(id), change, tagged: Default::default() }
    });
    prop_oneof![create.boxed(), change.boxed()].boxed()
}

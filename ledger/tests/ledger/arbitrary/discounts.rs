//! Generates discounts and their changes.

use holdfast_ledger::command::{CodeChange, Command, DiscountChange, DiscountFields};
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
    ]
    .boxed();
    let production = weighted(0.2, id().prop_map(ProductionId)).boxed();
    let codes = || vec(secret(name()), 0..3);
    let codes_change = prop_oneof![codes().prop_map(CodeChange::Add), codes().prop_map(CodeChange::End)];
    let terms = (maybe(name()), maybe(reduction.clone()), maybe(production.clone()), maybe(vec(name(), 0..2)));
    let tagged = (terms, maybe(codes_change)).prop_map(|((name, reduction, production, categories), codes)| {
        DiscountFields { name, reduction, production, categories, codes }
    });
    let discount = (name(), reduction, maybe(small()), maybe(number()), production, vec(name(), 0..2)).prop_map(
        |(name, reduction, limit, until_ms, production, categories)| {
            Box::new(Discount { name, reduction, limit, until_ms, production, categories, tagged: Default::default() })
        },
    );
    let create = (discount, codes()).prop_map(|(discount, codes)| Command::CreateDiscount {
        discount,
        codes,
        tagged: Default::default(),
    });
    let change = (id(), maybe(maybe(small())), maybe(maybe(number())), maybe(tagged)).prop_map(
        |(id, limit, until_ms, tagged)| {
            let change = DiscountChange { limit, until_ms };
            Command::ChangeDiscount { discount: DiscountId(id), change, tagged: tagged.unwrap_or_default() }
        },
    );
    prop_oneof![create.boxed(), change.boxed()].boxed()
}

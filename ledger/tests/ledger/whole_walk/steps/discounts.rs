//! Organisers create and change discounts. The steps that place orders then use their codes.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{CodeChange, DiscountChange, DiscountFields};
use holdfast_ledger::entities::{Discount, DiscountCode, OrderStatus, Reduction};
use holdfast_ledger::id::{DiscountId, UserId};
use holdfast_ledger::secret::Secret;
use holdfast_ledger::storage::tables::Table;

use super::super::plan::{Sent, Topic, opening, step};
use super::super::world::{HOUR_MS, World};
use super::sale::{CODE, jump};
use super::{none, only_if};

pub const DISCOUNTS: Topic = Topic {
    name: "discounts",
    steps: &[
        opening("CreateDiscount", 2, create),
        step("ChangeDiscount", 2, |w| {
            let key = w.key(Table::Discounts)?;
            let until_ms = w.any([None, None, Some(w.now_ms()), Some(w.now_ms() + HOUR_MS)]);
            let change = DiscountChange { limit: w.maybe(limit(w)), until_ms: w.maybe(until_ms) };
            let discount = DiscountId(key.last());
            Some((w.staff(UserId(key.first()))?, ChangeDiscount { discount, change, tagged: none() }))
        }),
        step("ChangeDiscount", 2, correct),
        step("ChangeDiscount", 1, change_codes),
        // A payment comes late, and another buyer may have taken its code.
        step("Tick", 2, |w| {
            let (_, order) =
                w.order(|it| it.status == OrderStatus::AwaitingPayment && it.tagged.discounts.is_some())?;
            jump(w, order.deadline_ms)
        }),
    ],
};

/// Mostly returns the code of a discount. Without discounts, it rolls no dice.
pub fn code(w: &World) -> Option<Secret> {
    let codes = w.rows::<DiscountCode>(Table::DiscountCodes);
    only_if(!codes.is_empty() && !w.one_in(4))?;
    w.among(codes).map(|(_, row)| row.code)
}

fn limit(w: &World) -> Option<u32> {
    w.any([None, Some(1), Some(2), Some(3), Some(6)])
}

fn reduction(w: &World) -> Reduction {
    let percent = Reduction::Percent { thousandths: w.any([12_500, 33_333, 50_000, 99_000, 100_000]) };
    let amount = Reduction::Amount { minor: w.any([7, 500, 2_500]), currency: w.currency };
    w.any([percent, percent, amount])
}

fn categories(w: &World) -> Vec<String> {
    Vec::from_iter(w.one_in(4).then(|| "Stalls".into()))
}

fn codes(w: &World) -> Vec<Secret> {
    (0..w.any([1, 2])).map(|_| w.any([CODE, "A", "B", "C", "D", "E"]).into()).collect()
}

/// Lets an organiser's staff change some of the fields that came with version 11.
fn change(w: &World, tagged: DiscountFields) -> Sent {
    let key = w.key(Table::Discounts)?;
    let (discount, change) = (DiscountId(key.last()), DiscountChange::default());
    Some((w.staff(UserId(key.first()))?, ChangeDiscount { discount, change, tagged }))
}

fn correct(w: &World) -> Sent {
    let production = w.show(|_| true)?.1.production().filter(|_| w.one_in(2));
    let tagged = DiscountFields {
        name: w.maybe(w.any(["Friends", "Members"]).into()),
        reduction: w.maybe(reduction(w)),
        production: w.maybe(production),
        categories: w.maybe(categories(w)),
        codes: None,
    };
    change(w, tagged)
}

fn change_codes(w: &World) -> Sent {
    let codes = if w.one_in(3) { CodeChange::End(vec![code(w)?]) } else { CodeChange::Add(codes(w)) };
    change(w, DiscountFields { codes: Some(codes), ..DiscountFields::default() })
}

fn create(w: &World) -> Sent {
    only_if(w.raw_rows(Table::Discounts).len() < 3)?;
    let (staff, _, show) = w.own_show(|_| true)?;
    let discount = Box::new(Discount {
        name: "Friends".into(),
        reduction: reduction(w),
        limit: limit(w),
        until_ms: None,
        production: show.production().filter(|_| w.one_in(2)),
        categories: categories(w),
        tagged: none(),
    });
    Some((staff, CreateDiscount { discount, codes: codes(w), tagged: none() }))
}

//! Discounts with as many codes as an organiser may have.

use holdfast_ledger::command::{Actor, CodeChange, Command, DiscountFields};
use holdfast_ledger::entities::{Discount, Reduction};
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::{CODES_PER_DISCOUNT_MAX, CODES_PER_ORGANISER_MAX, DISCOUNTS_PER_ORGANISER_MAX};
use holdfast_ledger::outcome::{Bound, DiscountRefusal, Refusal, Reply};
use holdfast_ledger::state::State;
use holdfast_ledger::storage::codec;
use holdfast_ledger::storage::store::Write;
use holdfast_ledger::storage::tables::Table;

use super::Shop;

fn half_price(numbers: std::ops::Range<usize>) -> Command {
    let discount = Box::new(Discount {
        name: "Half".into(),
        reduction: Reduction::Percent { thousandths: 50_000 },
        limit: Some(2),
        until_ms: None,
        production: None,
        categories: Vec::new(),
        tagged: Default::default(),
    });
    let codes = numbers.map(|number| format!("CODE{number}").into()).collect();
    Command::CreateDiscount { discount, codes, tagged: Default::default() }
}

/// Returns the number of rows that an order with a code reads.
fn rows_of_order(shop: &Shop, buyer: &Actor) -> usize {
    let command = Command::PlaceParties { parties: vec![shop.party(shop.standing, 2)], code: Some("code0".into()) };
    let (order, [read, _]) = shop.rows_of_lock(buyer, command);
    assert_eq!(order.total_minor(), 2_000);
    read
}

#[test]
fn an_order_reads_as_many_rows_with_all_codes_as_with_one() {
    let mut shop = Shop::with_show(8, 100);
    let (seller, buyer) = (shop.seller.clone(), shop.sign_up("buyer"));
    shop.sell(half_price(0..1));
    let with_one = rows_of_order(&shop, &buyer);

    let too_long = half_price(1..CODES_PER_DISCOUNT_MAX + 2);
    assert_eq!(shop.ask(&seller, too_long), Err(DiscountRefusal::InvalidCodes.into()));
    for first in (1..CODES_PER_ORGANISER_MAX).step_by(CODES_PER_DISCOUNT_MAX) {
        shop.sell(half_price(first..CODES_PER_ORGANISER_MAX.min(first + CODES_PER_DISCOUNT_MAX)));
    }
    assert_eq!(rows_of_order(&shop, &buyer), with_one);

    let one_more = half_price(CODES_PER_ORGANISER_MAX..CODES_PER_ORGANISER_MAX + 1);
    let max = CODES_PER_ORGANISER_MAX as u32;
    assert_eq!(shop.ask(&seller, one_more), Err(Refusal::TooMany { what: Bound::DiscountCodes, max }));
    shop.check();
}

/// Opens a shop whose seller is approved and has one code.
fn approved_at(version: u8) -> (Shop, UserId) {
    let mut shop = Shop::at(version);
    let Reply::Discount { organiser, .. } = shop.sell(half_price(0..1)) else { panic!("no discount") };
    shop.must(&Actor::System, Command::SetOrganiser { user: organiser, approved: true, shows_max: None });
    (shop, organiser)
}

#[test]
fn an_approval_allows_a_million_codes_from_version_11() {
    for (version, max) in [(10, 20_000), (11, 1_000_000)] {
        let (mut shop, organiser) = approved_at(version);
        // Only the count is written, because so many rows would take long.
        let mut store = shop.state.store().clone();
        let count: u32 = max - 1;
        store.put(Table::DiscountCodeCounts, organiser.as_bytes(), codec::encode(&count)).unwrap();
        shop.state = State::open(store).unwrap();
        shop.sell(half_price(1..2));
        let refusal = Refusal::TooMany { what: Bound::DiscountCodes, max };
        assert_eq!(shop.ask(&shop.seller.clone(), half_price(2..3)), Err(refusal));
    }
}

#[test]
fn an_approved_organiser_has_a_bounded_number_of_discounts() {
    let (mut shop, _) = approved_at(11);
    let numbers: Vec<usize> = (1..DISCOUNTS_PER_ORGANISER_MAX).collect();
    for chunk in numbers.chunks(500) {
        // Ten discounts have two codes, so that the last ones are created after the count has begun.
        let codes = |number: usize| 2 * number..2 * number + if number <= 10 { 2 } else { 1 };
        let commands = chunk.iter().map(|number| (shop.seller.clone(), half_price(codes(*number)))).collect();
        assert!(shop.apply(commands).iter().all(Result::is_ok));
    }
    let refusal = Refusal::TooMany { what: Bound::Discounts, max: DISCOUNTS_PER_ORGANISER_MAX as u32 };
    assert_eq!(shop.ask(&shop.seller.clone(), half_price(1..2)), Err(refusal));
    shop.check();
}

#[test]
fn added_codes_count_against_the_bounds_of_their_discount_and_their_organiser() {
    let mut shop = Shop::at(11);
    let Reply::Discount { organiser, discount } = shop.sell(half_price(0..1)) else { panic!("no discount") };
    let seller = shop.seller.clone();
    let add = |numbers: std::ops::Range<usize>| {
        let codes = Some(CodeChange::Add(numbers.map(|number| format!("MORE{number}").into()).collect()));
        let tagged = DiscountFields { codes, ..DiscountFields::default() };
        Command::ChangeDiscount { discount, change: Default::default(), tagged }
    };
    assert_eq!(shop.ask(&seller, add(0..CODES_PER_DISCOUNT_MAX)), Err(DiscountRefusal::InvalidCodes.into()));
    for first in (1..CODES_PER_ORGANISER_MAX).step_by(CODES_PER_DISCOUNT_MAX) {
        shop.sell(half_price(first..CODES_PER_ORGANISER_MAX.min(first + CODES_PER_DISCOUNT_MAX)));
    }
    let refusal = Refusal::TooMany { what: Bound::DiscountCodes, max: CODES_PER_ORGANISER_MAX as u32 };
    assert_eq!(shop.ask(&seller, add(0..1)), Err(refusal));
    shop.must(&Actor::System, Command::SetOrganiser { user: organiser, approved: true, shows_max: None });
    shop.sell(add(1..CODES_PER_DISCOUNT_MAX));
    shop.check();
}

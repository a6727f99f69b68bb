//! Random walks: requests of a few people and a bank to a ledger, with a clock that moves.
//!
//! A walk is data, so that a failure shrinks. Its steps consist of requests that name people and things by small
//! numbers. A [`Walker`] turns each into a real command with the ids that the ledger has created so far, so that most
//! of them make sense.

use holdfast_ledger::entities::{Dispute, Policy, Split};
use holdfast_ledger::version::{FIRST, Feature, Version, Versions};
use proptest::collection::vec;
use proptest::prelude::*;

mod walker;

pub use walker::Walker;

/// Noon of 1 January 2026, UTC.
pub const NOON_MS: u64 = 1_767_268_800_000;

/// One entry of a walk.
#[derive(Debug, Clone)]
pub struct Step {
    /// The movement of the leader's clock before the entry, in milliseconds.
    pub clock_ms: i64,
    pub asks: Vec<Ask>,
}

/// A request in a walk. Numbers name the people in order of sign-up, and the things counting back from the newest.
/// Without `by`, the owner of the thing asks.
#[derive(Debug, Clone)]
pub enum Ask {
    SignUp {
        address: u8,
    },
    SignIn {
        user: u8,
        stale: bool,
    },
    SignOut {
        user: u8,
    },
    Ban {
        user: u8,
    },
    Unban {
        user: u8,
    },
    Erase {
        user: u8,
    },
    Account {
        user: u8,
        does: Does,
    },
    /// Requests an email for a lost password.
    Forgot {
        user: u8,
    },
    /// An email has arrived. With `reset`, the user sets a new password.
    Mail {
        request: u8,
        reset: bool,
    },
    Sell {
        user: u8,
        price: u8,
        euro: bool,
        sale_ends: bool,
        external: Option<u8>,
    },
    Edit {
        by: Option<u8>,
        ticket: u8,
        price: u8,
        version: Option<u8>,
    },
    Schedule {
        by: Option<u8>,
        ticket: u8,
        price: Option<u8>,
    },
    Withdraw {
        by: Option<u8>,
        ticket: u8,
    },
    Order {
        user: u8,
        tickets: Vec<u8>,
        seen: See,
        key: Option<u8>,
    },
    Cancel {
        by: Option<u8>,
        order: u8,
        version: Option<u8>,
        key: Option<u8>,
    },
    Extend {
        by: Option<u8>,
        order: u8,
    },
    Pay {
        by: Option<u8>,
        order: u8,
        key: Option<u8>,
    },
    Bank {
        payment: u8,
        says: Says,
    },
    Refund {
        order: u8,
    },
    /// Joins the line for one of the tickets that were locked last.
    Join {
        user: u8,
        locked: u8,
    },
    /// Leaves a line. Without `by`, the owner of the place does.
    Leave {
        by: Option<u8>,
        place: u8,
    },
    /// Orders the ticket of the user's own place.
    Take {
        place: u8,
    },
    /// An operator ends a lock.
    Release {
        order: u8,
    },
    Watch {
        user: u8,
        ticket: u8,
        watch: bool,
    },
    /// Repeats the last request that had a key.
    Again,
    Tick,

    // Since version 2 of the cluster.
    Revise {
        by: Option<u8>,
        ticket: u8,
        title: Option<u8>,
        price: Option<u8>,
        version: Option<u8>,
    },
    Relist {
        by: Option<u8>,
        ticket: u8,
        price: Option<u8>,
    },

    // Since version 3 of the cluster.
    /// A buyer asks for their money back.
    MoneyBack {
        by: Option<u8>,
        order: u8,
    },
    /// An operator rejects a buyer's request.
    RefuseRefund {
        order: u8,
    },
    /// The first ticket of an order is shown at the door.
    Admit {
        by: Option<u8>,
        order: u8,
    },

    // Since version 12 of the cluster.
    Together {
        user: u8,
        count: u8,
        split: Split,
    },
    ChangeListing {
        by: Option<u8>,
        ticket: u8,
        split: Option<Split>,
        on_sale: Option<bool>,
    },
    /// An operator withdraws a ticket, or allows it again.
    Bar {
        ticket: u8,
        with_listing: bool,
        barred: bool,
    },
}

/// The state that a buyer saw.
#[derive(Debug, Clone, Copy)]
pub enum See {
    Nothing,
    Price(u8),
    PriceMax(u8),
    Version(u8),
}

/// An action of a user on their own account.
#[derive(Debug, Clone, Copy)]
pub enum Does {
    Refresh,
    Email(u8),
    Password,
    Verify,
}

/// A result of the provider about a payment.
#[derive(Debug, Clone, Copy)]
pub enum Says {
    Intent(u8),
    Authorized {
        stale: bool,
    },
    Declined,
    Captured,
    CaptureFailed,
    Voided,
    Refunded,

    // Since version 2 of the cluster.
    RefundPending,
    RefundFailed,
    /// The sum of the refunds at the provider so far, in steps of 5 units of the currency.
    RefundedOutside(u8),
    Disputed(Dispute),
    AuthorizationCancelled,
    /// The service requests a failed capture again.
    Retry,
}

/// Generates a walk of at most `steps_max` entries in a cluster at version 1. The first puts a few tickets on sale.
pub fn walk(steps_max: usize) -> impl Strategy<Value = Vec<Step>> {
    walk_at(FIRST, steps_max)
}

/// Generates a version of the cluster, and a walk with the requests that it knows.
pub fn versioned_walk(steps_max: usize) -> impl Strategy<Value = (Version, Vec<Step>)> {
    (FIRST..=Versions::SHIPPED.max).prop_flat_map(move |version| (Just(version), walk_at(version, steps_max)))
}

/// Generates a walk at the first or at the newest version, which are equally likely.
pub fn first_or_newest_walk(steps_max: usize) -> impl Strategy<Value = (Version, Vec<Step>)> {
    prop_oneof![Just(FIRST), Just(Versions::SHIPPED.max)]
        .prop_flat_map(move |version| (Just(version), walk_at(version, steps_max)))
}

/// Generates a walk with the requests that a cluster at `version` knows.
pub fn walk_at(version: Version, steps_max: usize) -> impl Strategy<Value = Vec<Step>> {
    let ask = match version {
        FIRST => ask().boxed(),
        2 => prop_oneof![4 => ask().boxed(), 1 => asks_since_version_2()].boxed(),
        _ => prop_oneof![8 => ask().boxed(), 2 => asks_since_version_2(), 2 => asks_since_version_3()].boxed(),
    };
    let has_listings = version >= Feature::Listings.since();
    let ask = if has_listings { prop_oneof![6 => ask, 1 => asks_of_listings()].boxed() } else { ask };
    let sell = |user| Ask::Sell { user, price: 1, euro: false, sale_ends: false, external: None };
    let first = Step { clock_ms: 0, asks: [0, 0, 1, 1, 2].map(sell).to_vec() };
    vec(step(ask), 0..steps_max).prop_map(move |steps| std::iter::once(first.clone()).chain(steps).collect())
}

/// Returns the same walk without waiting lines.
pub fn without_lines(steps: &[Step]) -> Vec<Step> {
    let waits = |ask: &Ask| matches!(ask, Ask::Join { .. });
    let asks = |step: &Step| step.asks.iter().filter(|ask| !waits(ask)).cloned().collect();
    steps.iter().map(|step| Step { clock_ms: step.clock_ms, asks: asks(step) }).collect()
}

/// Returns the same walk without refunds and disputes.
pub fn without_money_back(steps: &[Step]) -> Vec<Step> {
    use Says::{Disputed, RefundFailed, RefundPending, Refunded, RefundedOutside};
    let returns_money = |ask: &Ask| match ask {
        Ask::Bank { says, .. } => {
            matches!(says, Refunded | RefundPending | RefundFailed | RefundedOutside(_) | Disputed(_))
        }
        _ => matches!(ask, Ask::Refund { .. }),
    };
    let asks = |step: &Step| step.asks.iter().filter(|ask| !returns_money(ask)).cloned().collect();
    steps.iter().map(|step| Step { clock_ms: step.clock_ms, asks: asks(step) }).collect()
}

/// Generates policies with bounds so low that short walks reach them.
pub fn policy() -> impl Strategy<Value = Policy> {
    (1u32..3, 0u32..3, 1u32..6, 1u32..4, 1u32..5, 1u32..4, (1u32..4, 1u32..3)).prop_map(
        |(attempts, extensions, locks, tickets, expiries, sessions, (line, places))| Policy {
            payment_attempts_max: attempts,
            lock_extensions_max: extensions,
            locks_per_user_max: locks,
            tickets_per_order_max: tickets,
            cooldown_after_expiries: expiries,
            sessions_per_user_max: sessions,
            line_places_per_ticket_max: line,
            line_places_per_user_max: places,
            ..Policy::default()
        },
    )
}

fn step(ask: BoxedStrategy<Ask>) -> impl Strategy<Value = Step> {
    const MINUTE_MS: i64 = 60_000;
    let clock_ms = prop_oneof![
        20 => Just(0),
        10 => 1..MINUTE_MS,
        5 => MINUTE_MS..6 * MINUTE_MS,
        2 => Just(15 * MINUTE_MS - 1),
        2 => Just(15 * MINUTE_MS),
        1 => Just(25 * 60 * MINUTE_MS),
        1 => -20 * MINUTE_MS..0,
    ];
    let asks = prop_oneof![6 => vec(ask.clone(), 1), 1 => vec(ask, 2..6)];
    (clock_ms, asks).prop_map(|(clock_ms, asks)| Step { clock_ms, asks })
}

fn ask() -> impl Strategy<Value = Ask> {
    prop_oneof![14 => asks_of_users(), 25 => asks_of_sellers(), 100 => asks_of_buyers(), 60 => asks_of_payments()]
}

fn user() -> impl Strategy<Value = u8> {
    0u8..5
}

/// Mostly returns `None`, for the owner.
fn by() -> impl Strategy<Value = Option<u8>> {
    prop::option::weighted(0.1, user())
}

/// Mostly returns one of the newest.
fn thing() -> impl Strategy<Value = u8> {
    prop_oneof![3 => 0u8..3, 1 => 0u8..12]
}

fn price() -> impl Strategy<Value = u8> {
    1u8..4
}

fn key() -> impl Strategy<Value = Option<u8>> {
    prop::option::weighted(0.15, 0u8..3)
}

fn version() -> impl Strategy<Value = Option<u8>> {
    prop::option::weighted(0.15, 0u8..6)
}

fn asks_of_users() -> impl Strategy<Value = Ask> {
    let rarely = || prop::bool::weighted(0.2);
    let does = prop_oneof![
        1 => Just(Does::Refresh),
        2 => (0u8..4).prop_map(Does::Email),
        1 => Just(Does::Password),
        3 => Just(Does::Verify),
    ];
    prop_oneof![
        1 => (0u8..4).prop_map(|address| Ask::SignUp { address }),
        8 => (user(), rarely()).prop_map(|(user, stale)| Ask::SignIn { user, stale }),
        1 => user().prop_map(|user| Ask::SignOut { user }),
        3 => user().prop_map(|user| Ask::Ban { user }),
        5 => user().prop_map(|user| Ask::Unban { user }),
        1 => user().prop_map(|user| Ask::Erase { user }),
        5 => (user(), does).prop_map(|(user, does)| Ask::Account { user, does }),
        3 => user().prop_map(|user| Ask::Forgot { user }),
        4 => (0u8..3, any::<bool>()).prop_map(|(request, reset)| Ask::Mail { request, reset }),
    ]
}

fn asks_of_sellers() -> impl Strategy<Value = Ask> {
    let rarely = || prop::bool::weighted(0.05);
    let external = prop::option::weighted(0.3, 0u8..3);
    let maybe_price = prop::option::weighted(0.8, price());
    prop_oneof![
        10 => (user(), price(), rarely(), rarely(), external)
            .prop_map(|(user, price, euro, sale_ends, external)| Ask::Sell { user, price, euro, sale_ends, external }),
        6 => (by(), thing(), price(), version())
            .prop_map(|(by, ticket, price, version)| Ask::Edit { by, ticket, price, version }),
        6 => (by(), thing(), maybe_price).prop_map(|(by, ticket, price)| Ask::Schedule { by, ticket, price }),
        1 => (by(), thing()).prop_map(|(by, ticket)| Ask::Withdraw { by, ticket }),
    ]
}

fn asks_of_buyers() -> impl Strategy<Value = Ask> {
    let tickets = prop_oneof![
        6 => vec(thing(), 1),
        3 => (0u8..6, 1u8..3).prop_map(|(first, step)| vec![first, first + step]),
        1 => vec(thing(), 0..4),
    ];
    let see = prop_oneof![
        6 => Just(See::Nothing),
        2 => price().prop_map(See::Price),
        1 => price().prop_map(See::PriceMax),
        1 => (0u8..8).prop_map(See::Version),
    ];
    prop_oneof![
        16 => (user(), tickets, see, key())
            .prop_map(|(user, tickets, seen, key)| Ask::Order { user, tickets, seen, key }),
        3 => (by(), thing(), version(), key())
            .prop_map(|(by, order, version, key)| Ask::Cancel { by, order, version, key }),
        3 => (by(), thing()).prop_map(|(by, order)| Ask::Extend { by, order }),
        10 => (by(), thing(), key()).prop_map(|(by, order, key)| Ask::Pay { by, order, key }),
        12 => (user(), thing()).prop_map(|(user, locked)| Ask::Join { user, locked }),
        2 => (by(), thing()).prop_map(|(by, place)| Ask::Leave { by, place }),
        5 => thing().prop_map(|place| Ask::Take { place }),
        3 => (user(), thing(), prop::bool::weighted(0.7)).prop_map(|(user, ticket, watch)| Ask::Watch { user, ticket, watch }),
        2 => Just(Ask::Again),
    ]
}

fn asks_of_payments() -> impl Strategy<Value = Ask> {
    let says = prop_oneof![
        2 => (0u8..2).prop_map(Says::Intent),
        10 => prop::bool::weighted(0.05).prop_map(|stale| Says::Authorized { stale }),
        3 => Just(Says::Declined),
        6 => Just(Says::Captured),
        1 => Just(Says::CaptureFailed),
        3 => Just(Says::Voided),
        2 => Just(Says::Refunded),
    ];
    prop_oneof![
        16 => (thing(), says).prop_map(|(payment, says)| Ask::Bank { payment, says }),
        2 => thing().prop_map(|order| Ask::Refund { order }),
        1 => thing().prop_map(|order| Ask::Release { order }),
        2 => Just(Ask::Tick),
    ]
}

/// Generates requests that need version 2 of the cluster, and others that lead to them.
fn asks_since_version_2() -> BoxedStrategy<Ask> {
    let maybe_price = || prop::option::weighted(0.5, price());
    let dispute = prop_oneof![Just(Dispute::Opened), Just(Dispute::Won), Just(Dispute::Lost)];
    let says = prop_oneof![
        3 => Just(Says::Captured),
        3 => Just(Says::Refunded),
        2 => Just(Says::RefundPending),
        2 => Just(Says::RefundFailed),
        4 => (1u8..7).prop_map(Says::RefundedOutside),
        1 => dispute.prop_map(Says::Disputed),
        1 => Just(Says::AuthorizationCancelled),
        1 => Just(Says::Retry),
    ];
    prop_oneof![
        6 => (thing(), says).prop_map(|(payment, says)| Ask::Bank { payment, says }),
        2 => thing().prop_map(|order| Ask::Refund { order }),
        2 => (by(), thing(), prop::option::of(0u8..2), maybe_price(), version())
            .prop_map(|(by, ticket, title, price, version)| Ask::Revise { by, ticket, title, price, version }),
        1 => (by(), thing()).prop_map(|(by, ticket)| Ask::Withdraw { by, ticket }),
        3 => (by(), thing(), maybe_price()).prop_map(|(by, ticket, price)| Ask::Relist { by, ticket, price }),
    ]
    .boxed()
}

/// Generates requests that need version 3 of the cluster.
fn asks_since_version_3() -> BoxedStrategy<Ask> {
    prop_oneof![
        3 => (by(), thing()).prop_map(|(by, order)| Ask::MoneyBack { by, order }),
        2 => thing().prop_map(|order| Ask::RefuseRefund { order }),
        3 => (by(), thing()).prop_map(|(by, order)| Ask::Admit { by, order }),
    ]
    .boxed()
}

/// Generates requests that need version 12 of the cluster.
fn asks_of_listings() -> BoxedStrategy<Ask> {
    let split = || prop::sample::select(&[Split::Any, Split::NoSingle, Split::Whole][..]);
    prop_oneof![
        3 => (user(), 2u8..4, split()).prop_map(|(user, count, split)| Ask::Together { user, count, split }),
        3 => (by(), thing(), prop::option::weighted(0.3, split()), any::<Option<bool>>())
            .prop_map(|(by, ticket, split, on_sale)| Ask::ChangeListing { by, ticket, split, on_sale }),
        2 => (thing(), any::<bool>(), any::<bool>())
            .prop_map(|(ticket, with_listing, barred)| Ask::Bar { ticket, with_listing, barred }),
    ]
    .boxed()
}

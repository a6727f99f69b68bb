//! The ways to pay that the sandbox provider offers.

use holdfast_language::t;

pub struct TestCard {
    pub token: &'static str,
    pub name: &'static str,
    pub does: &'static str,
}

pub fn test_cards() -> Vec<TestCard> {
    let cards = [
        ("tok_visa", "Visa •••• 4242", t!("pays")),
        ("tok_chargeDeclined", "Visa •••• 0002", t!("is-declined")),
        ("tok_chargeDeclinedInsufficientFunds", "Visa •••• 9995", t!("order-too-little-money-on")),
        ("tok_3ds", "Visa •••• 3155", t!("order-asks-confirm-at-bank")),
        ("tok_slow", "Visa •••• 0077", t!("order-pays-but-bank-takes")),
        ("tok_bank", t!("order-online-banking"), t!("order-leads-to-bank-pays-at-once")),
    ];
    cards.into_iter().map(|(token, name, does)| TestCard { token, name, does }).collect()
}

//! Formats amounts and counts for display.

use std::borrow::Borrow;
use std::collections::BTreeMap;

use holdfast_intake::price::Price;
use holdfast_language::t;
use holdfast_language::{Locale, Numbers};
use holdfast_ledger::money::Currency;
pub use holdfast_model::counts::{Count, Grouped};
use holdfast_model::display;

/// An amount as the API writes it: a JSON number with no more decimals than it needs.
pub type Amount = holdfast_events::wire::Price;

/// The pages' wording of a type that `holdfast_events` owns.
pub trait AmountExt: Borrow<Amount> {
    /// Formats the amount with its currency: `$1,250.00`, `5,000 JPY`.
    fn shown(&self, currency: &str) -> String {
        shown(&self.plain(currency), currency)
    }

    /// Returns the exact price, or `None` if this is not a valid amount in the currency.
    fn exact(&self, currency: &str) -> Option<Price> {
        Some(Price { minor: self.minor_in(currency)?, currency: currency.parse().ok()? })
    }

    /// Returns the amount in the currency's minor units, or `None` if this is not a valid amount in the currency.
    fn minor_in(&self, currency: &str) -> Option<u64> {
        self.borrow().minor(currency.parse().ok()?)
    }

    /// Formats the amount for a form's field, with the currency's decimals and nothing else: `1250.00`.
    fn plain(&self, currency: &str) -> String {
        self.minor_in(currency).map_or_else(|| self.borrow().to_string(), |minor| digits(minor, currency))
    }
}

impl AmountExt for Amount {}

/// Formats an amount in the currency's smallest unit, in full: `$1,250.00`.
pub fn of_minor(minor: u64, currency: &str) -> String {
    shown(&digits(minor, currency), currency)
}

/// Formats a price like [`of_minor`], and 0 as `Free`.
pub fn price(minor: u64, currency: &str) -> String {
    if minor == 0 { t!("free").into() } else { of_minor(minor, currency) }
}

/// Tells the pages' script how to write a sum: the currency around `#`, the separators of groups and decimals, the
/// number of decimals, and the number of digits from which they are grouped, as in `$#|,|.|2|4`.
pub fn pattern(currency: &str) -> String {
    let Numbers { group, decimal, grouped_from } = Locale::current().numbers;
    let decimals = digits(0, currency).split_once('.').map_or(0, |(_, decimals)| decimals.len());
    format!("{}|{group}|{decimal}|{decimals}|{grouped_from}", shown("#", currency))
}

/// Formats the lowest and the highest amount of each currency, in its smallest unit: `€5.00 and $20.00 to $62.00`.
pub fn ranges<'a>(amounts: impl Iterator<Item = (&'a str, u64)>) -> String {
    let mut bounds: BTreeMap<&str, (u64, u64)> = BTreeMap::new();
    for (currency, minor) in amounts {
        let (lowest, highest) = bounds.entry(currency).or_insert((minor, minor));
        (*lowest, *highest) = ((*lowest).min(minor), (*highest).max(minor));
    }
    let mut shown = Vec::with_capacity(bounds.len());
    for (currency, (lowest, highest)) in bounds {
        let (lowest, highest) = (of_minor(lowest, currency), of_minor(highest, currency));
        shown.push(if lowest == highest { lowest } else { t!("page-lowest-to-highest", lowest, highest) });
    }
    display::list(shown)
}

/// Formats an amount in the currency's smallest unit, as its digits alone: `1250.00`.
pub fn digits(minor: u64, currency: &str) -> String {
    let digits = currency.parse::<Currency>().map(|currency| currency.display(minor).to_string());
    digits.unwrap_or_else(|_| minor.to_string())
}

/// Digits with their currency and in groups: `$1,250.00`, `5,000 JPY`.
pub fn shown(digits: &str, currency: &str) -> String {
    display::money(digits, currency)
}

/// Formats an amount of a balance, which may be negative.
pub fn signed(amount: &holdfast_model::payouts::SignedAmount, currency: &Currency) -> String {
    format!("{}{}", if amount.is_negative { "−" } else { "" }, amount.size.shown(currency.code()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_have_their_currencys_decimals_and_groups() {
        let shown = |json: &str, currency: &str| serde_json::from_str::<Amount>(json).unwrap().shown(currency);
        assert_eq!(shown("20", "USD"), "$20.00");
        assert_eq!(shown("1234567.5", "EUR"), "€1,234,567.50");
        assert_eq!(shown("5000", "JPY"), "5,000\u{a0}JPY");
        assert_eq!(shown("0.05", "GBP"), "£0.05");
        assert_eq!(of_minor(125_000, "USD"), "$1,250.00");
        assert_eq!([Count(0), Count(999), Count(5_000_000)].map(|count| count.to_string()), ["0", "999", "5,000,000"]);
    }
}

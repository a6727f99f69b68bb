//! Amounts and rates as people read them.

use holdfast_events::wire::Price;
use holdfast_language::{Locale, t};
use holdfast_ledger::money::Currency;

use crate::display;

/// Formats an amount with its currency: `$1,250.00`, `5,000 JPY`. One with more decimals than its currency keeps them.
pub fn money(amount: Price, currency: Currency) -> String {
    let digits = amount.minor(currency).map_or_else(|| amount.to_string(), |minor| currency.display(minor).to_string());
    display::money(&digits, currency.code())
}

/// Like [`money`], but `Free` for 0.
pub fn price(amount: Price, currency: Currency) -> String {
    if amount.minor(currency) == Some(0) { t!("free").into() } else { money(amount, currency) }
}

/// Formats a rate in percent as the reader writes numbers: `7,7 %`.
pub fn percent(rate: &str) -> String {
    format!("{}\u{a0}%", rate.replace('.', &Locale::current().numbers.decimal.to_string()))
}

/// Formats an amount in the currency's smallest unit: `$1,250.00`.
pub fn of_minor(minor: u64, currency: Currency) -> String {
    display::money(&currency.display(minor).to_string(), currency.code())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_written_for_people() {
        assert_eq!(money(Price::new(2000, Currency::USD), Currency::USD), "$20.00");
        assert_eq!(money(Price::new(123_456_750, Currency::USD), Currency::USD), "$1,234,567.50");
        assert_eq!(price(Price::new(0, Currency::USD), Currency::USD), "Free");
        let yen = "JPY".parse().expect("a currency");
        assert_eq!(money(Price::new(5_000, yen), yen), "5,000\u{a0}JPY");
    }
}

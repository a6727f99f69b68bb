//! Stripe's units of money, and the amounts that it can charge.
//!
//! Stripe's units are the minor units of ISO 4217 for most currencies, and different ones for a few. All code that
//! sends an amount to Stripe, or reads one from it, converts here. The payments service, the card form and the check of
//! a new price do so.
//!
//! Sources: <https://docs.stripe.com/currencies#special-cases> and `#minimum-and-maximum-charge-amounts`.

use std::fmt;

use crate::money::Currency;

/// Currencies of ISO 4217 that Stripe does not charge. Its list contradicts itself about the units of UGX, so nothing
/// new is sold in that currency.
const NOT_CHARGED: &[&str] =
    &["CUP", "ERN", "IQD", "IRR", "KPW", "LYD", "MRU", "SDG", "SSP", "STN", "SYP", "TMT", "UGX", "VED", "VES", "ZWG"];
/// Currencies without decimals that Stripe counts in hundredths, of which there may only be whole units.
const IN_HUNDREDTHS: &[&str] = &["ISK", "UGX"];
/// Currencies with two decimals that Stripe counts in whole units.
const IN_WHOLES: &[&str] = &["MGA"];
/// The smallest charges, in Stripe's units. Other currencies have no minimum.
const MINIMUMS: &[(&str, u64)] = &[
    ("USD", 50),
    ("AED", 200),
    ("ARS", 50),
    ("AUD", 50),
    ("BRL", 50),
    ("CAD", 50),
    ("CHF", 50),
    ("COP", 50),
    ("CZK", 1_500),
    ("DKK", 250),
    ("EUR", 50),
    ("GBP", 30),
    ("HKD", 400),
    ("HUF", 17_500),
    ("IDR", 50),
    ("ILS", 50),
    ("INR", 50),
    ("JPY", 50),
    ("KRW", 50),
    ("MXN", 1_000),
    ("MYR", 200),
    ("NOK", 300),
    ("NZD", 50),
    ("PHP", 50),
    ("PLN", 200),
    ("RON", 200),
    ("RUB", 50),
    ("SEK", 300),
    ("SGD", 50),
    ("THB", 1_000),
    ("ZAR", 50),
];
/// The largest charge, in Stripe's units.
const MAXIMUM: u64 = 999_999_999_999;

/// The reason why Stripe cannot charge an amount.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NotChargeable {
    Currency(Currency),
    /// The amount must be a multiple of this many minor units.
    Fraction(Currency, u64),
    /// The minimum, in minor units.
    BelowMinimum(Currency, u64),
    /// The maximum, in minor units.
    AboveMaximum(Currency, u64),
}

impl NotChargeable {
    /// Returns the stable code of the reason.
    pub fn code(&self) -> &'static str {
        match self {
            NotChargeable::Currency(_) => "currency_not_charged",
            NotChargeable::Fraction(..) => "price_not_charged",
            NotChargeable::BelowMinimum(..) => "price_too_small",
            NotChargeable::AboveMaximum(..) => "too_large",
        }
    }
}

impl fmt::Display for NotChargeable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let amount = |currency: Currency, minor: u64| {
            let (scale, decimals) = (10u64.pow(currency.decimals().into()), usize::from(currency.decimals()));
            match decimals {
                0 => format!("{minor} {currency}"),
                _ => format!("{}.{:0decimals$} {currency}", minor / scale, minor % scale),
            }
        };
        match *self {
            NotChargeable::Currency(currency) => write!(f, "Cards cannot be charged in {currency}"),
            NotChargeable::Fraction(currency, step) => {
                write!(f, "Cards are charged in steps of {}", amount(currency, step))
            }
            NotChargeable::BelowMinimum(currency, minimum) => {
                write!(f, "Cards are charged {} or more", amount(currency, minimum))
            }
            NotChargeable::AboveMaximum(currency, maximum) => {
                write!(f, "Cards are charged {} at most", amount(currency, maximum))
            }
        }
    }
}

/// The conversion of minor units into Stripe's units of a currency: `minor * up / down`.
struct Scale {
    up: u64,
    down: u64,
    /// The amount in minor units must be a multiple of this.
    step: u64,
}

fn scale(currency: Currency) -> Scale {
    let code = currency.code();
    if IN_HUNDREDTHS.contains(&code) {
        Scale { up: 100, down: 1, step: 1 }
    } else if IN_WHOLES.contains(&code) {
        Scale { up: 1, down: 100, step: 100 }
    } else if currency.decimals() == 3 {
        Scale { up: 1, down: 1, step: 10 }
    } else {
        Scale { up: 1, down: 1, step: 1 }
    }
}

/// Converts an amount in minor units to Stripe's units. Returns `None` if Stripe has no such amount, such as a
/// hundredth of an ariary.
pub fn to_stripe(currency: Currency, minor: u64) -> Option<u64> {
    let Scale { up, down, .. } = scale(currency);
    minor.is_multiple_of(down).then(|| minor.saturating_mul(up) / down)
}

/// Returns the number of minor units of which every charge and every refund is a multiple.
pub fn step(currency: Currency) -> u64 {
    scale(currency).step
}

/// Checks that Stripe charges an amount in minor units.
///
/// # Errors
/// Returns the reason why Stripe would reject it.
pub fn check(currency: Currency, minor: u64) -> Result<(), NotChargeable> {
    if NOT_CHARGED.contains(&currency.code()) {
        return Err(NotChargeable::Currency(currency));
    }
    let Scale { up, down, step } = scale(currency);
    if !minor.is_multiple_of(step) {
        return Err(NotChargeable::Fraction(currency, step));
    }
    let minimum = MINIMUMS.iter().find_map(|(code, minimum)| (*code == currency.code()).then_some(*minimum));
    let minimum = minimum.unwrap_or(1);
    let units = minor.saturating_mul(up) / down;
    if units < minimum {
        return Err(NotChargeable::BelowMinimum(currency, (minimum * down).div_ceil(up)));
    }
    if units > MAXIMUM {
        return Err(NotChargeable::AboveMaximum(currency, MAXIMUM.saturating_mul(down) / up));
    }
    Ok(())
}

/// Converts an amount in Stripe's units to minor units. Returns `None` if the currency has no such amount, such as a
/// hundredth of a króna.
pub fn from_stripe(currency: Currency, units: u64) -> Option<u64> {
    let Scale { up, down, .. } = scale(currency);
    units.is_multiple_of(up).then(|| (units / up).saturating_mul(down))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn currency(code: &str) -> Currency {
        code.parse().expect("a currency")
    }

    #[test]
    fn amounts_convert_to_stripes_units_and_back() {
        for (code, minor, units) in [
            ("USD", 1_999, 1_999),
            ("JPY", 500, 500),
            ("ISK", 5_000, 500_000),
            ("MGA", 500_000, 5_000),
            ("KWD", 5_120, 5_120),
            ("HUF", 17_500, 17_500),
        ] {
            assert_eq!(to_stripe(currency(code), minor), Some(units), "{code}");
            assert_eq!(from_stripe(currency(code), units), Some(minor), "{code}");
            assert_eq!(check(currency(code), minor), Ok(()), "{code}");
        }
        assert_eq!(to_stripe(currency("MGA"), 550), None);
        assert_eq!(to_stripe(currency("UGX"), 5_000), Some(500_000), "tickets sold earlier can be refunded");
        assert_eq!(from_stripe(currency("ISK"), 150), None);
    }

    #[test]
    fn prices_that_stripe_rejects_have_a_reason() {
        for (code, minor, reason) in [
            ("KWD", 5_125, "Cards are charged in steps of 0.010 KWD"),
            ("MGA", 550, "Cards are charged in steps of 1.00 MGA"),
            ("USD", 49, "Cards are charged 0.50 USD or more"),
            ("JPY", 49, "Cards are charged 50 JPY or more"),
            ("VES", 5_000, "Cards cannot be charged in VES"),
            ("UGX", 5_000, "Cards cannot be charged in UGX"),
            ("ISK", 10_000_000_000, "Cards are charged 9999999999 ISK at most"),
        ] {
            let refused = check(currency(code), minor).expect_err(code);
            assert_eq!(refused.to_string(), reason);
        }
    }
}

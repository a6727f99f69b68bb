//! Recognises currencies by their code, symbol or name.

use holdfast_ledger::money::Currency;

use crate::text::tidy;
use crate::{ParseError, digits};

/// Symbols and names, in lower case, with the codes that each can mean. A code is read without this list.
const NAMES: &[(&str, &str)] = &[
    ("$", "USD CAD AUD NZD HKD SGD MXN ARS CLP COP"),
    ("dollar", "USD CAD AUD NZD HKD SGD"),
    ("dollars", "USD CAD AUD NZD HKD SGD"),
    ("us dollar", "USD"),
    ("us dollars", "USD"),
    ("us-dollar", "USD"),
    ("us$", "USD"),
    ("c$", "CAD"),
    ("ca$", "CAD"),
    ("a$", "AUD"),
    ("au$", "AUD"),
    ("nz$", "NZD"),
    ("hk$", "HKD"),
    ("s$", "SGD"),
    ("mx$", "MXN"),
    ("r$", "BRL"),
    ("€", "EUR"),
    ("euro", "EUR"),
    ("euros", "EUR"),
    ("£", "GBP"),
    ("pound", "GBP"),
    ("pounds", "GBP"),
    ("pfund", "GBP"),
    ("fr", "CHF"),
    ("fr.", "CHF"),
    ("sfr", "CHF"),
    ("sfr.", "CHF"),
    ("franken", "CHF"),
    ("¥", "JPY CNY"),
    ("￥", "JPY CNY"),
    ("円", "JPY"),
    ("yen", "JPY"),
    ("元", "CNY"),
    ("kr", "SEK NOK DKK ISK"),
    ("kr.", "SEK NOK DKK ISK"),
    ("zł", "PLN"),
    ("zl", "PLN"),
    ("kč", "CZK"),
    ("kc", "CZK"),
    ("ft", "HUF"),
    ("lei", "RON"),
    ("₹", "INR"),
    ("₩", "KRW"),
    ("₺", "TRY"),
    ("tl", "TRY"),
    ("lira", "TRY"),
    ("₴", "UAH"),
    ("₪", "ILS"),
    ("฿", "THB"),
    ("₫", "VND"),
    ("₱", "PHP"),
];

/// Codes that are ordinary words next to a price, unless they are in upper case: `45 all`.
const WORDS: [&str; 3] = ["all", "cup", "top"];

/// Returns the currencies that a string can mean, the most common one first. Empty if it names no currency.
pub fn candidates(text: &str) -> Vec<Currency> {
    let text = digits::ascii(&tidy(text));
    let name = text.to_lowercase();
    if WORDS.contains(&name.as_str()) && text != name.to_uppercase() {
        return Vec::new();
    }
    let found = named(&name);
    // `USD $`, `US $` and `$US` combine a symbol with a country or a code.
    let code = name.trim_matches(['$', ' ']);
    if !found.is_empty() || !name.contains('$') || code.is_empty() {
        return found;
    }
    let (sign, dollars) = (named(&format!("{code}$")), named("$"));
    let codes = if sign.is_empty() { named(code) } else { sign };
    codes.into_iter().filter(|currency| dollars.contains(currency)).collect()
}

/// Returns the currencies with this code, symbol or name, in lower case.
fn named(name: &str) -> Vec<Currency> {
    if let Ok(currency) = name.to_uppercase().parse() {
        return vec![currency];
    }
    let codes = NAMES.iter().find(|(known, _)| *known == name).map_or("", |(_, codes)| codes);
    codes.split_whitespace().filter_map(|code| code.parse().ok()).collect()
}

/// Codes that a column can also have for people, cities and teams, such as Madrid or the Los Angeles Kings.
const OTHER_NAMES: [&str; 4] = ["BOB", "LAK", "MAD", "RON"];

/// Returns whether a string is the code or the symbol of a currency, and can mean nothing else: `EUR`, `€`.
pub(crate) fn is_code_or_sign(text: &str) -> bool {
    let text = text.trim();
    let is_sign = !text.contains(char::is_alphanumeric);
    let is_other = || OTHER_NAMES.contains(&text) || WORDS.contains(&text.to_lowercase().as_str());
    if is_sign { !candidates(text).is_empty() } else { text.parse::<Currency>().is_ok() && !is_other() }
}

/// Reads a currency that is named alone in a field or a cell.
pub fn read(text: &str) -> Result<Currency, ParseError> {
    match candidates(text)[..] {
        [currency] => Ok(currency),
        [] => Err(ParseError::invalid(format!("“{}” is no currency. Use a code such as USD or EUR", tidy(text)))),
        [first, second, ..] => {
            let text = tidy(text);
            Err(ParseError::ambiguous(format!(
                "“{text}” can be {first}, {second} or others. Use a code such as {first}"
            )))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn currencies_by_code_sign_and_name() {
        for (text, code) in
            [("eur", "EUR"), (" € ", "EUR"), ("Fr.", "CHF"), ("US$", "USD"), ("円", "JPY"), ("ＵＳＤ", "USD")]
        {
            assert_eq!(read(text).unwrap().code(), code, "{text}");
        }
        for (text, code) in [
            ("USD $", "USD"),
            ("US $", "USD"),
            ("$US", "USD"),
            ("CAD$", "CAD"),
            ("TL", "TRY"),
            ("all", ""),
            ("ALL", "ALL"),
        ] {
            assert_eq!(read(text).map_or(String::new(), |currency| currency.to_string()), code, "{text}");
        }
        for other in ["", "$$", "EUR $", "all $", "Top"] {
            assert!(candidates(other).is_empty(), "{other}");
        }
        assert!(["EUR", " € ", "$", "AED"].into_iter().all(is_code_or_sign));
        assert!(!["", "eur", "FR", "ALL", "TOP", "Fr.", "MAD", "-"].into_iter().any(is_code_or_sign));
        assert_eq!(read("$").unwrap_err().code, "ambiguous");
        assert_eq!(read("XXX").unwrap_err().code, "invalid");
        let codes = NAMES.iter().flat_map(|(_, codes)| codes.split_whitespace());
        assert!(codes.into_iter().all(|code| code.parse::<Currency>().is_ok()));
    }
}

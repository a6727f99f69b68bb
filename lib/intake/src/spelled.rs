//! A price spelled out, so that a misplaced comma is seen: `forty-five euros and fifty cents`.

use crate::price::Price;

const SMALL: [&str; 20] = [
    "zero",
    "one",
    "two",
    "three",
    "four",
    "five",
    "six",
    "seven",
    "eight",
    "nine",
    "ten",
    "eleven",
    "twelve",
    "thirteen",
    "fourteen",
    "fifteen",
    "sixteen",
    "seventeen",
    "eighteen",
    "nineteen",
];
const TENS: [&str; 10] = ["", "", "twenty", "thirty", "forty", "fifty", "sixty", "seventy", "eighty", "ninety"];
const POWERS: [(u64, &str); 3] = [(1_000_000_000, "billion"), (1_000_000, "million"), (1_000, "thousand")];

/// Code, one unit, several units, one and several of its hundredths.
const UNITS: [(&str, [&str; 4]); 8] = [
    ("USD", ["dollar", "dollars", "cent", "cents"]),
    ("EUR", ["euro", "euros", "cent", "cents"]),
    ("GBP", ["pound", "pounds", "penny", "pence"]),
    ("CHF", ["Swiss franc", "Swiss francs", "centime", "centimes"]),
    ("CAD", ["Canadian dollar", "Canadian dollars", "cent", "cents"]),
    ("AUD", ["Australian dollar", "Australian dollars", "cent", "cents"]),
    ("SEK", ["Swedish krona", "Swedish kronor", "öre", "öre"]),
    ("JPY", ["yen", "yen", "", ""]),
];

/// Formats the price in words. Rarer currencies are named by their code, and their decimals remain digits: `five MXN
/// and 50/100`.
pub fn price(price: Price) -> String {
    let scale = 10u64.pow(u32::from(price.currency.decimals()));
    let (whole, rest) = (price.minor / scale, price.minor % scale);
    let Some((_, units)) = UNITS.iter().find(|(code, _)| *code == price.currency.code()) else {
        let fraction = if rest == 0 { String::new() } else { format!(" and {rest}/{scale}") };
        return format!("{} {}{fraction}", number(whole), price.currency);
    };
    let counted = |count: u64, one: usize| format!("{} {}", number(count), units[one + usize::from(count != 1)]);
    match (whole, rest) {
        (_, 0) => counted(whole, 0),
        (0, _) => counted(rest, 2),
        _ => format!("{} and {}", counted(whole, 0), counted(rest, 2)),
    }
}

fn number(count: u64) -> String {
    if let Some((power, name)) = POWERS.iter().find(|(power, _)| count >= *power) {
        let (most, rest) = (count / power, count % power);
        let most = format!("{} {name}", number(most));
        return if rest == 0 { most } else { format!("{most} {}", number(rest)) };
    }
    let place = |value: u64| usize::try_from(value).expect("less than a thousand");
    match count {
        0..20 => SMALL[place(count)].to_string(),
        20..100 if count.is_multiple_of(10) => TENS[place(count / 10)].to_string(),
        20..100 => format!("{}-{}", TENS[place(count / 10)], SMALL[place(count % 10)]),
        _ if count.is_multiple_of(100) => format!("{} hundred", SMALL[place(count / 100)]),
        _ => format!("{} hundred {}", SMALL[place(count / 100)], number(count % 100)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prices_in_words() {
        for (minor, code, words) in [
            (4_550, "EUR", "forty-five euros and fifty cents"),
            (455_000, "EUR", "four thousand five hundred fifty euros"),
            (101, "USD", "one dollar and one cent"),
            (99, "GBP", "ninety-nine pence"),
            (12_000, "JPY", "twelve thousand yen"),
            (550, "MXN", "five MXN and 50/100"),
            (10_000_000_000, "USD", "one hundred million dollars"),
        ] {
            assert_eq!(price(Price { minor, currency: code.parse().unwrap() }), words);
        }
    }
}

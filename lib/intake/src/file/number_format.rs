//! Excel's number formats (ECMA-376, part 1, 18.8.31), as far as they change what a cell means: the currency of a
//! price, and the letters and zeros around a seat's number. The workbook library reads dates.

use holdfast_ledger::money::Currency;

use super::sheet::{Cell, Formatted};
use crate::currency;

/// Currencies of the countries that share a symbol (`$`, `¥`, `kr`), with the country's code and its Windows language
/// identifiers (MS-LCID).
const LOCALES: &[(&str, &str, &[u32])] = &[
    ("USD", "US", &[0x409, 0x540a]),
    ("CAD", "CA", &[0x1009, 0xc0c]),
    ("AUD", "AU", &[0xc09]),
    ("NZD", "NZ", &[0x1409, 0x481]),
    ("HKD", "HK", &[0xc04, 0x3c09]),
    ("SGD", "SG", &[0x1004, 0x4809]),
    ("MXN", "MX", &[0x80a]),
    ("ARS", "AR", &[0x2c0a]),
    ("CLP", "CL", &[0x340a]),
    ("COP", "CO", &[0x240a]),
    ("JPY", "JP", &[0x411]),
    ("CNY", "CN", &[0x804]),
    ("SEK", "SE", &[0x41d]),
    ("NOK", "NO", &[0x414, 0x814]),
    ("DKK", "DK", &[0x406]),
    ("ISK", "IS", &[0x40f]),
];

/// One section of a format: the one for positive numbers, or the one for texts.
#[derive(Debug, Default)]
struct Section {
    /// The literal texts before and after the value.
    before: String,
    after: String,
    /// The placeholders of the value without thousands separators, such as `#0.00`; `G` for General and `@` for a text.
    pattern: String,
    /// The literals without a bare `$`, which stands for the currency of each reader's country.
    unit: String,
    /// The currency that a locale determines: `[$$-80A]`.
    currency: Option<Currency>,
    /// The locale ties the symbol to a country that is not in [`LOCALES`].
    has_unknown_locale: bool,
    /// It has conditions, fractions, exponents, scaling, or literals among its digits.
    is_unsupported: bool,
}

#[derive(Debug, Default)]
pub(super) struct NumberFormat {
    /// `None` for General.
    number: Option<Section>,
    text: Option<Section>,
}

impl NumberFormat {
    pub fn parse(code: &str) -> NumberFormat {
        let mut sections = sections(code);
        let text = sections.pop_if(|last| last.pattern == "@").filter(|text| !text.is_plain());
        let number = sections.into_iter().next().filter(|first| !(first.pattern == "G" && first.is_plain()));
        NumberFormat { number: number.filter(|_| !code.is_empty()), text }
    }

    /// Returns a cell as this format displays it.
    pub fn apply(&self, cell: Cell) -> Cell {
        match (cell, &self.number, &self.text) {
            (Cell::Text(text), _, Some(section)) if !text.trim().is_empty() => {
                Cell::Text(format!("{}{text}{}", section.before, section.after))
            }
            (Cell::Number(number), Some(section), _) => Cell::Formatted(Box::new(section.format(number))),
            (cell, ..) => cell,
        }
    }
}

impl Section {
    fn is_plain(&self) -> bool {
        self.before.trim().is_empty() && self.after.trim().is_empty() && !self.is_unsupported
    }

    fn push_literal(&mut self, text: &str) {
        self.side().push_str(text);
        self.unit.push_str(text);
    }

    fn side(&mut self) -> &mut String {
        if self.pattern.is_empty() { &mut self.before } else { &mut self.after }
    }

    fn push_placeholder(&mut self, placeholder: char) {
        self.is_unsupported |= !self.after.is_empty();
        if self.pattern.is_empty() {
            self.unit.push(' ');
        }
        self.pattern.push(placeholder);
    }

    /// Reads the content of brackets: a currency with its locale, a condition, or a colour.
    fn push_bracket(&mut self, content: &str) {
        let Some(named) = content.strip_prefix('$') else {
            self.is_unsupported |= content.starts_with(['<', '>', '=']);
            return;
        };
        let (sign, locale) = named.split_once('-').unwrap_or((named, ""));
        self.push_literal(sign);
        let candidates = currency::candidates(sign);
        if candidates.len() > 1 && !locale.is_empty() {
            self.currency = currency_of_locale(locale).filter(|currency| candidates.contains(currency));
            self.has_unknown_locale = self.currency.is_none();
        }
    }

    fn format(&self, number: String) -> Formatted {
        let digits = self.digits(&number).filter(|_| !self.is_unsupported);
        let is_exact = digits.as_ref().is_some_and(|digits| digits.parse::<f64>().ok() == number.parse().ok());
        let displayed = digits.map(|digits| format!("{}{digits}{}", self.before, self.after));
        let unit = self.currency.map_or_else(|| self.unit.trim().to_string(), |currency| currency.to_string());
        Formatted { number, displayed, is_exact, unit, is_foreign: self.has_unknown_locale }
    }

    /// Returns a number rounded and padded as the pattern asks.
    fn digits(&self, number: &str) -> Option<String> {
        if self.pattern == "G" || number.contains(['E', '-']) {
            return Some(number.to_string());
        }
        if self.pattern.is_empty() {
            return None;
        }
        let (whole, fraction) = self.pattern.split_once('.').unwrap_or((&self.pattern, ""));
        let scale = 10_f64.powi(i32::try_from(fraction.len()).ok()?);
        // Excel rounds halves away from zero.
        let rounded = format!("{:.*}", fraction.len(), (number.parse::<f64>().ok()? * scale).round() / scale);
        let (integer, decimals) = rounded.split_once('.').unwrap_or((&rounded, ""));
        let (width, decimals_min) = (whole.matches('0').count(), fraction.matches('0').count());
        let decimals = format!("{:0<decimals_min$}", decimals.trim_end_matches('0'));
        let point = if decimals.is_empty() { "" } else { "." };
        Some(format!("{integer:0>width$}{point}{decimals}"))
    }
}

fn sections(code: &str) -> Vec<Section> {
    let is_digit = |character: &char| "0#?".contains(*character);
    let (mut all, mut section) = (Vec::new(), Section::default());
    let mut rest = code.chars().peekable();
    while let Some(character) = rest.next() {
        match character {
            ';' => all.push(std::mem::take(&mut section)),
            '"' => section.push_literal(&rest.by_ref().take_while(|next| *next != '"').collect::<String>()),
            '[' => section.push_bracket(&rest.by_ref().take_while(|next| *next != ']').collect::<String>()),
            '\\' => section.push_literal(&rest.next().map(String::from).unwrap_or_default()),
            // Padding: the width of the next character, or that character up to the edge of the cell.
            '_' | '*' => drop(rest.next()),
            '0' | '#' | '?' | '@' => section.push_placeholder(character),
            '.' if section.after.is_empty() && rest.peek().is_some_and(is_digit) => section.push_placeholder('.'),
            // Between digits a comma groups thousands. After them it divides by a thousand.
            ',' if !section.pattern.is_empty() && section.after.is_empty() => {
                section.is_unsupported |= !rest.peek().is_some_and(is_digit);
            }
            'G' | 'g' if rest.clone().take(6).collect::<String>().eq_ignore_ascii_case("eneral") => {
                rest.nth(5);
                section.push_placeholder('G');
            }
            '$' => section.side().push('$'),
            _ => {
                section.is_unsupported |= character == '%';
                section.push_literal(character.encode_utf8(&mut [0; 4]));
            }
        }
    }
    all.push(section);
    all
}

/// Returns the currency of a locale, which is a hexadecimal identifier (`80A`) or a language tag (`es-MX`).
fn currency_of_locale(locale: &str) -> Option<Currency> {
    // The upper bytes choose the calendar and the digits.
    let id = u32::from_str_radix(locale, 16).ok().map(|id| id & 0xffff);
    let country = locale.rsplit_once('-').map(|(_, country)| country);
    let is_meant =
        |(_, code, ids): &&(&str, &str, &[u32])| country == Some(code) || id.is_some_and(|id| ids.contains(&id));
    LOCALES.iter().find(is_meant)?.0.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn formatted(code: &str, number: &str) -> Formatted {
        match NumberFormat::parse(code).apply(Cell::Number(number.into())) {
            Cell::Formatted(formatted) => *formatted,
            other => panic!("{code}: {other:?}"),
        }
    }

    #[test]
    fn a_format_names_its_currency() {
        for (code, unit) in [
            ("#,##0.00\\ \"€\"", "€"),
            ("_-* #,##0.00\\ [$€-407]_-", "€"),
            ("[$CHF-807]\\ 0.00", "CHF"),
            ("\\C\\H\\F\\ #,##0.00", "CHF"),
            ("#,##0.00 €;[Red]-#,##0.00 €", "€"),
            ("\"$\"#,##0.00", "$"),
            ("[$$-80A]#,##0.00", "MXN"),
            ("[$$-es-MX]#,##0.00", "MXN"),
            ("#,##0.00\\ [$kr.-406]", "DKK"),
            ("¥#,##0", "¥"),
            ("_($* #,##0.00_)", ""),
            ("[$-409]0.00 \"each\"", "each"),
            ("0.00%", "%"),
        ] {
            assert_eq!(formatted(code, "5").unit, unit, "{code}");
        }
    }

    #[test]
    fn numbers_are_displayed_as_in_excel() {
        for (code, number, displayed) in [
            ("\"A-\"0", "12", Some("A-12")),
            ("000", "7", Some("007")),
            ("0\\a", "7", Some("7a")),
            ("\"Box \"General", "7", Some("Box 7")),
            ("0.0#", "2.5", Some("2.5")),
            ("0", "2.5", Some("3")),
            ("#,##0", "1200", Some("1200")),
            ("00\\-00", "1203", None),
            ("0,", "12000", None),
            ("# ?/?", "1.5", None),
            ("0.00E+00", "12", None),
            ("[<10]\"A\"0;\"B\"0", "12", None),
            (";;;", "12", None),
        ] {
            assert_eq!(formatted(code, number).displayed.as_deref(), displayed, "{code}");
        }
        for plain in ["General", "@", ""] {
            assert_eq!(NumberFormat::parse(plain).apply(Cell::Number("5".into())), Cell::Number("5".into()));
        }
        assert_eq!(NumberFormat::parse("\"Box \"@").apply(Cell::Text("A".into())), Cell::Text("Box A".into()));
    }
}

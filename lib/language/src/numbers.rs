//! Numbers, with the separators of CLDR.

use fluent_bundle::FluentValue;
use icu_decimal::DecimalFormatter;
use icu_decimal::input::Decimal;

/// How a language writes numbers. Scripts get these values, so that they write sums as the server does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Numbers {
    /// Separates groups of three digits.
    pub group: char,
    pub decimal: char,
    /// The number of digits from which there are groups.
    pub grouped_from: usize,
}

impl Numbers {
    /// Returns the conventions of a language tag, or the English ones for an unknown tag.
    pub fn of(tag: &str) -> Numbers {
        let of_cldr = || {
            let locale = icu_locale_core::Locale::try_from_str(&format!("{tag}-u-nu-latn")).ok()?;
            let formatter = DecimalFormatter::try_new(locale.into(), Default::default()).ok()?;
            let separators = |tenths: u32| {
                let mut number = Decimal::from(tenths);
                number.multiply_pow10(-1);
                formatter.format(&number).to_string().chars().filter(|it| !it.is_numeric()).collect::<Vec<_>>()
            };
            let [group, decimal] = separators(123_456)[..] else { return None };
            Some(Numbers { group, decimal, grouped_from: if separators(12_345).len() == 2 { 4 } else { 5 } })
        };
        of_cldr().unwrap_or(Numbers { group: ',', decimal: '.', grouped_from: 4 })
    }

    /// Formats digits such as `1250.00`.
    pub fn format(self, digits: &str) -> String {
        let whole = digits.find('.').unwrap_or(digits.len());
        let mut text = String::with_capacity(digits.len() + 8);
        for (at, digit) in digits.char_indices() {
            if whole >= self.grouped_from && (1..whole).contains(&at) && (whole - at).is_multiple_of(3) {
                text.push(self.group);
            }
            text.push(if at == whole { self.decimal } else { digit });
        }
        text
    }
}

/// Leaves a mark in the place of a number. The caller has the number as it is written, and Fluent needs only its value.
pub(crate) fn format_value<M>(value: &FluentValue, _: &M) -> Option<String> {
    matches!(value, FluentValue::Number(number) if !number.options.use_grouping).then(|| COUNT_MARK.into())
}

/// A noncharacter of Unicode, which no catalogue has.
pub(crate) const COUNT_MARK: char = '\u{fdd0}';

//! Sequential labels: `7`, `A12`, `12L`, `C`.

/// The maximum number of digits in a seat number. Longer numbers are ids.
const DIGITS_MAX: usize = 6;

/// A label as a position in a series.
#[derive(Debug, Clone, Copy)]
pub(super) struct Counted<'a> {
    pub series: Series<'a>,
    /// The number, or the letter's code.
    pub number: u32,
    /// The digits of a number with leading zeros, else 0.
    width: usize,
}

/// What the labels of one series have in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Series<'a> {
    prefix: &'a str,
    suffix: &'a str,
    /// `Some` for letters: whether they are capitals.
    capitals: Option<bool>,
}

impl<'a> Counted<'a> {
    /// Places a label in its series by its last number, or else by its last letter.
    pub fn of(label: &'a str) -> Option<Counted<'a>> {
        Counted::by_number(label).or_else(|| Counted::by_letter(label))
    }

    pub fn by_number(label: &'a str) -> Option<Counted<'a>> {
        let end = label.rfind(|character: char| character.is_ascii_digit())? + 1;
        let prefix = label[..end].trim_end_matches(|character: char| character.is_ascii_digit());
        let digits = Some(&label[prefix.len()..end]).filter(|digits| digits.len() <= DIGITS_MAX)?;
        let width = if digits.starts_with('0') { digits.len() } else { 0 };
        let series = Series { prefix, suffix: &label[end..], capitals: None };
        Some(Counted { series, number: digits.parse().ok()?, width })
    }

    /// Places `C`, `AC` or `12C` in its series. Longer words are names.
    pub fn by_letter(label: &'a str) -> Option<Counted<'a>> {
        let letter = label.chars().next_back().filter(char::is_ascii_alphabetic)?;
        let prefix = &label[..label.len() - 1];
        let series = Series { prefix, suffix: "", capitals: Some(letter.is_ascii_uppercase()) };
        let is_short = prefix.len() <= 1 || prefix.bytes().all(|byte| byte.is_ascii_digit());
        is_short.then_some(Counted { series, number: u32::from(letter), width: 0 })
    }

    /// Returns the labels from this one to `last`, upwards or downwards.
    pub fn through(self, last: Counted<'a>) -> impl Iterator<Item = String> {
        let (Series { prefix, suffix, capitals }, width) = (self.series, self.width.max(last.width));
        (0..=self.number.abs_diff(last.number)).map(move |step| {
            let number = if self.number <= last.number { self.number + step } else { self.number - step };
            match capitals.and(char::from_u32(number)) {
                Some(letter) => format!("{prefix}{letter}"),
                None => format!("{prefix}{number:0width$}{suffix}"),
            }
        })
    }
}

/// Returns the numbers of labels, if they are all of one series.
pub(super) fn numbers<'a>(labels: impl Iterator<Item = &'a str> + Clone) -> Option<Vec<u32>> {
    let by = |count: fn(&'a str) -> Option<Counted<'a>>| {
        let series = count(labels.clone().next()?)?.series;
        let number = |label| count(label).filter(|counted| counted.series == series).map(|counted| counted.number);
        labels.clone().map(number).collect::<Option<Vec<u32>>>()
    };
    by(Counted::by_number).or_else(|| by(Counted::by_letter))
}

pub(super) fn is_one_series<'a>(labels: impl Iterator<Item = &'a str> + Clone) -> bool {
    numbers(labels).is_some()
}

/// Returns whether labels count up by one.
pub(super) fn is_consecutive(labels: &[impl AsRef<str>]) -> bool {
    numbers(labels.iter().map(AsRef::as_ref)).is_some_and(|all| all.windows(2).all(|pair| pair[0] + 1 == pair[1]))
}

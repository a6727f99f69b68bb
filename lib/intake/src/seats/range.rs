//! Lists and ranges of labels.

use holdfast_ledger::limits::TEXT_CHARS_MAX;

use super::label::{self, Counted};
use super::numbering::Numbering;
use crate::ParseError;

/// The maximum number of seats or rows that one cell may name.
pub const LINE_SEATS_MAX: usize = 1_000;

/// Marks and words between the ends of a range.
const THROUGH: [&str; 10] = ["-", "–", "—", "..", "…", " to ", " thru ", " through ", " bis ", " à "];

/// Marks of one item at which it is split, to see whether it is a range.
const MARKS_MAX: usize = 8;

/// Words before or after a range, in lower case. A longer phrase comes before its own end.
const STYLES: &[(&str, Style)] = &[
    ("from the centre with aisle", Style::Numbered(Numbering::OddEven)),
    ("from the center with aisle", Style::Numbered(Numbering::OddEven)),
    ("from the centre", Style::Numbered(Numbering::Centre)),
    ("from the center", Style::Numbered(Numbering::Centre)),
    ("von der mitte", Style::Numbered(Numbering::Centre)),
    ("odd", Style::Odd),
    ("ungerade", Style::Odd),
    ("impairs", Style::Odd),
    ("impares", Style::Odd),
    ("even", Style::Even),
    ("gerade", Style::Even),
    ("pairs", Style::Even),
    ("pares", Style::Even),
];

/// How the seats of a range are numbered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Style {
    Odd,
    Even,
    Numbered(Numbering),
}

impl Style {
    /// Reads a cell of the column `numbering`.
    pub fn read(text: &str) -> Result<Style, ParseError> {
        let named = STYLES.iter().find(|(words, _)| words.eq_ignore_ascii_case(text));
        named.map_or_else(|| text.parse().map(Style::Numbered), |(_, style)| Ok(*style))
    }

    /// Returns whether a range of this style has a seat.
    pub fn includes(self, label: &str) -> bool {
        let is_odd = Counted::by_number(label).map(|counted| counted.number % 2 == 1);
        match self {
            Style::Odd => is_odd != Some(false),
            Style::Even => is_odd != Some(true),
            Style::Numbered(_) => true,
        }
    }
}

/// The seats between two aisles, as they are listed.
#[derive(Debug)]
pub(crate) struct Block {
    pub labels: Vec<String>,
    pub style: Option<Style>,
}

/// Reads a list of seats and ranges, in which `|` is an aisle. `default` is the style of ranges that name none.
pub(crate) fn blocks(text: &str, default: Option<Style>) -> Result<Vec<Block>, ParseError> {
    let (mut blocks, mut count) = (Vec::new(), 0);
    for between_aisles in text.split('|') {
        let mut block = Block { labels: Vec::new(), style: default };
        for (item, named) in items(between_aisles) {
            let (labels, style) = (expand(item)?, named.or(default));
            let is_range = labels.len() > 1;
            count += labels.len();
            check_count(text, count)?;
            let before = block.labels.len();
            block.labels.extend(
                labels.into_iter().filter(|label| !is_range || style.is_none_or(|style| style.includes(label))),
            );
            if block.labels.len() == before {
                return Err(ParseError::invalid(format!("“{item}” has no such seats")));
            }
            block.style = named.or(block.style);
        }
        blocks.extend(Some(block).filter(|block| !block.labels.is_empty()));
    }
    Ok(blocks)
}

/// Reads a list of rows and ranges: `A–H, J–M`.
pub fn rows(text: &str) -> Result<Vec<String>, ParseError> {
    let mut rows = Vec::new();
    for item in text.split([',', ';']).map(str::trim).filter(|item| !item.is_empty()) {
        rows.extend(range(item)?.unwrap_or_else(|| vec![item.to_string()]));
        check_count(text, rows.len())?;
    }
    Ok(rows)
}

/// Returns the labels from `first` to `last`, or `None` if the two are not of one series.
pub(crate) fn span(first: &str, last: &str) -> Result<Option<Vec<String>>, ParseError> {
    let numbers = Counted::by_number(first).zip(Counted::by_number(last));
    let letters = Counted::by_letter(first).zip(Counted::by_letter(last));
    let ends = [numbers, letters].into_iter().flatten().find(|(from, to)| from.series == to.series);
    let Some((from, to)) = ends.filter(|_| first.len() <= TEXT_CHARS_MAX) else { return Ok(None) };
    check_count(&format!("{first}–{last}"), from.number.abs_diff(to.number) as usize + 1)?;
    Ok(Some(from.through(to).collect()))
}

fn check_count(text: &str, count: usize) -> Result<(), ParseError> {
    if count <= LINE_SEATS_MAX {
        return Ok(());
    }
    Err(ParseError::too_large(format!("“{text}” is more than {LINE_SEATS_MAX}, which is the limit of one line")))
}

/// Splits a list into its items, each with the style that it names. A style after a comma belongs to the item before.
fn items(text: &str) -> Vec<(&str, Option<Style>)> {
    let mut items: Vec<(&str, Option<Style>)> = Vec::new();
    let parts =
        text.split([',', ';', '&', '+']).flat_map(|part| part.split(" and ")).flat_map(|part| part.split(" und "));
    for part in parts.map(str::trim).filter(|part| !part.is_empty()) {
        match (without_style(part), items.last_mut()) {
            (("", style), Some(last)) => last.1 = style,
            (("", _), None) => items.push((part, None)),
            (item, _) => items.push(item),
        }
    }
    items
}

fn without_style(item: &str) -> (&str, Option<Style>) {
    let bare = item.trim_end_matches(')');
    for (words, style) in STYLES {
        let is_named = |text: &str| text.eq_ignore_ascii_case(words);
        let behind = bare.len().checked_sub(words.len()).and_then(|at| bare.split_at_checked(at));
        if let Some((rest, _)) = behind.filter(|(rest, end)| is_named(end) && !rest.ends_with(char::is_alphabetic)) {
            return (rest.trim_end_matches([' ', '(']), Some(*style));
        }
        if let Some((_, rest)) =
            item.split_at_checked(words.len()).filter(|(start, rest)| is_named(start) && rest.starts_with(' '))
        {
            return (rest.trim_start(), Some(*style));
        }
    }
    (item, None)
}

/// Returns the labels of an item: a range, labels between blanks or slashes, or one label.
fn expand(item: &str) -> Result<Vec<String>, ParseError> {
    if let Some(labels) = range(item)? {
        return Ok(labels);
    }
    let (words, slashed): (Vec<&str>, Vec<&str>) = (item.split(' ').collect(), item.split('/').collect());
    if words.len() > 1 && words.iter().all(|word| word.starts_with(|first: char| first.is_ascii_digit())) {
        let mut labels = Vec::new();
        for word in words {
            labels.extend(range(word)?.unwrap_or_else(|| vec![word.to_string()]));
            check_count(item, labels.len())?;
        }
        return Ok(labels);
    }
    let labels = if label::is_one_series(words.iter().copied()) && words.len() > 1 {
        words
    } else if label::is_consecutive(&slashed) {
        slashed
    } else {
        vec![item]
    };
    Ok(labels.into_iter().map(str::to_string).collect())
}

/// Returns the labels of a range, or `None` if the string is not a range: `A-12`.
fn range(item: &str) -> Result<Option<Vec<String>>, ParseError> {
    if item.len() > 2 * TEXT_CHARS_MAX {
        return Ok(None);
    }
    let marks = THROUGH.iter().flat_map(|mark| item.match_indices(mark)).take(MARKS_MAX);
    let ends: Vec<(&str, &str)> = marks.map(|(at, mark)| (item[..at].trim(), item[at + mark.len()..].trim())).collect();
    for (first, last) in &ends {
        if let Some(labels) = span(first, last)? {
            return Ok(Some(labels));
        }
    }
    let has_number = |end: &str| end.ends_with(|last: char| last.is_ascii_digit());
    let is_letters = |end: &str| (1..=2).contains(&end.len()) && end.bytes().all(|byte| byte.is_ascii_alphabetic());
    // Blanks separate the items of a list such as `1-4 7`.
    let is_list =
        item.contains(' ') && item.split(' ').all(|word| word.starts_with(|first: char| first.is_ascii_digit()));
    let is_unclear = match ends[..] {
        [] => false,
        // `1-25 aisle` is a range with a word that is not understood.
        [(first, last)] if has_number(first) => !is_list && last.split(' ').any(has_number),
        [(first, last)] => is_letters(first) && is_letters(last),
        _ => label::is_consecutive(&item.split('-').collect::<Vec<_>>()),
    };
    if is_unclear {
        return Err(ParseError::ambiguous(format!(
            "“{item}” can be one name or a range. Write both ends of a range alike, as in A1–A12, or list them with commas"
        )));
    }
    Ok(None)
}

//! The order of rows and seats in a venue, as their labels suggest it. Labels that say nothing keep their listed order.

use std::collections::HashMap;

use holdfast_ledger::identity::normalised;

use super::label::{self, Counted};

/// The series of a row's label.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Series {
    /// `A` or `AA`.
    Letters,
    /// `12` or `12a`, after this prefix.
    Numbers(String),
    /// A name such as `Front`, which is a series of its own.
    Name(usize),
}

/// Returns the value of a Roman numeral below 40, in lower case.
fn roman(name: &str) -> Option<i64> {
    const UNITS: [&str; 10] = ["", "i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix"];
    let units = name.trim_start_matches('x');
    let value = 10 * (name.len() - units.len()) + UNITS.iter().position(|known| *known == units)?;
    (1..40).contains(&value).then_some(value as i64)
}

/// Returns the indexes of a section's rows from the front to the back, and whether the labels alone decide that.
pub(crate) fn rows_in_order(rows: &[&str]) -> (Vec<usize>, bool) {
    let names: Vec<String> = rows.iter().map(|row| normalised(row)).collect();
    let is_roman = names.iter().all(|name| roman(name).is_some());
    // Double letters continue the alphabet if it is used up. Otherwise they are rows that were added at the front.
    let reaches_end = names.iter().any(|name| name == "y" || name == "z");
    let place = |at: usize| {
        let name = names[at].strip_prefix("row ").unwrap_or(&names[at]);
        let digits = name.trim_start_matches(|character: char| !character.is_ascii_digit());
        let suffix = digits.trim_start_matches(|character: char| character.is_ascii_digit());
        let length = name.chars().count();
        let is_letters = name.chars().all(char::is_alphabetic)
            && (length == 1 || length == 2 || (length == 3 && name.chars().all(|letter| name.starts_with(letter))));
        match digits[..digits.len() - suffix.len()].parse::<i64>() {
            _ if is_roman => (Series::Letters, roman(name).unwrap_or_default(), ""),
            Ok(number) => (Series::Numbers(name[..name.len() - digits.len()].to_string()), number, suffix),
            Err(_) if is_letters => (Series::Letters, if reaches_end { length as i64 } else { -(length as i64) }, name),
            Err(_) => (Series::Name(at), 0, ""),
        }
    };
    let (mut firsts, mut keys) = (HashMap::new(), Vec::new());
    for at in 0..rows.len() {
        let (series, number, rest) = place(at);
        keys.push((*firsts.entry(series).or_insert(at), number, rest, at));
    }
    keys.sort_unstable();
    (keys.into_iter().map(|(.., at)| at).collect(), firsts.len() == 1)
}

/// Returns the segments of a row from left to right: the index of each, and whether its last seat is on the left.
pub(crate) fn segments_in_order(segments: &[&[String]]) -> Vec<(usize, bool)> {
    if segments.len() == 1 {
        return vec![(0, false)];
    }
    let Some(all) = label::numbers(segments.iter().flat_map(|seats| seats.iter()).map(String::as_str)) else {
        return by_series(segments);
    };
    let mut rest = all.into_iter();
    let numbers: Vec<Vec<u32>> = segments.iter().map(|seats| rest.by_ref().take(seats.len()).collect()).collect();
    let has = |parity: u32| numbers.iter().flatten().any(|number| number % 2 == parity);
    let alternates = numbers.iter().any(|seats| seats.windows(2).any(|pair| pair[0].abs_diff(pair[1]) == 2));
    // Odd seats lie on one side of the centre and even ones on the other. A block with both is in the middle.
    let is_from_centre = alternates && has(0) && has(1);
    let position = |seats: &[u32], number: u32| {
        let side = |parity: u32| seats.iter().all(|seat| seat % 2 == parity);
        let is_counted = seats.windows(2).all(|pair| pair[0].abs_diff(pair[1]) == 1);
        let number = i64::from(number);
        match is_from_centre {
            true if side(1) => (-1, -number),
            true if side(0) => (1, number),
            true if !is_counted && number % 2 == 1 => (0, -number),
            _ => (0, number),
        }
    };
    let ends = |seats: &Vec<u32>| [seats.first(), seats.last()].map(|end| end.map(|end| position(seats, *end)));
    let ends: Vec<_> = numbers.iter().map(ends).collect();
    let is_mirrored = ends.iter().any(|[first, last]| first > last) && ends.iter().all(|[first, last]| first >= last);
    let mut order: Vec<(usize, bool)> = ends.iter().map(|[first, last]| first > last).enumerate().collect();
    order.sort_by_key(|(at, _)| ends[*at][0].min(ends[*at][1]));
    // A row that is listed from its other end keeps its direction.
    if is_mirrored {
        order = order.into_iter().rev().map(|(at, _)| (at, false)).collect();
    }
    order
}

/// Orders the segments of a row with labels of several series, such as `W1 W2` and `1 2 3`.
fn by_series(segments: &[&[String]]) -> Vec<(usize, bool)> {
    let (mut firsts, mut keys) = (std::collections::BTreeMap::new(), Vec::new());
    for (at, seats) in segments.iter().enumerate() {
        keys.push(match seats.first().and_then(|label| Counted::by_number(label)) {
            Some(counted) => (*firsts.entry(counted.series).or_insert(at), counted.number, at),
            None => (at, 0, at),
        });
    }
    keys.sort_unstable();
    keys.into_iter().map(|(.., at)| (at, false)).collect()
}

//! Which seats of a row are neighbours. Labels alone do not always say: 1 and 3 are neighbours on the odd side of a
//! theatre, and have a seat between them in a stadium.

use std::str::FromStr;

use super::label;
use crate::ParseError;

/// How the seats of a row are numbered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Numbering {
    /// `1 2 3 4`. A missing number is a gap.
    Consecutive,
    /// `5 3 1 | 2 4 6`: odd seats are neighbours, and so are even ones.
    OddEven,
    /// `5 3 1 2 4 6`.
    Centre,
    /// Seats are neighbours in the order of the file, whatever their labels.
    Listed,
}

impl Numbering {
    pub const ALL: [Numbering; 4] = [Numbering::Consecutive, Numbering::OddEven, Numbering::Centre, Numbering::Listed];

    pub fn name(self) -> &'static str {
        match self {
            Numbering::Consecutive => "consecutive",
            Numbering::OddEven => "odd-even",
            Numbering::Centre => "centre",
            Numbering::Listed => "listed",
        }
    }
}

impl FromStr for Numbering {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Numbering, ParseError> {
        let name = text.trim().to_lowercase().replace([' ', '_', '/'], "-").replace("center", "centre");
        Numbering::ALL.into_iter().find(|numbering| numbering.name() == name).ok_or_else(|| {
            ParseError::invalid(format!("“{text}” is no numbering. Use consecutive, odd-even, centre or listed"))
        })
    }
}

/// The numbering that labels suggest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reading {
    Certain(Numbering),
    /// The labels allow other readings, so a person must confirm this one.
    Likely(Numbering),
}

/// Returns the numbering that labels suggest in the order of the file.
pub(crate) fn reading(labels: &[&str]) -> Reading {
    let Some(numbers) = label::numbers(labels.iter().copied()) else {
        return if labels.len() > 1 { Reading::Likely(Numbering::Listed) } else { Reading::Certain(Numbering::Listed) };
    };
    let steps = |size: u32| numbers.windows(2).filter(|pair| pair[0].abs_diff(pair[1]) == size).count();
    if is_monotonic(&numbers) {
        let alternates = steps(2) > 0 && steps(1) == 0;
        return if alternates { Reading::Likely(Numbering::OddEven) } else { Reading::Certain(Numbering::Consecutive) };
    }
    let outwards: Vec<i64> = numbers.iter().map(|number| from_centre(*number)).collect();
    if is_monotonic(&outwards) {
        return Reading::Certain(Numbering::Centre);
    }
    Reading::Likely(if steps(2) > steps(1) { Numbering::OddEven } else { Numbering::Consecutive })
}

/// Returns the stretches of neighbours, each as positions in `labels` in physical order. Non-sequential labels are
/// neighbours only where the numbering is [`Numbering::Listed`].
pub(crate) fn arrange(labels: &[&str], numbering: Numbering) -> Vec<Vec<usize>> {
    let mut order: Vec<usize> = (0..labels.len()).collect();
    if numbering == Numbering::Listed {
        return vec![order];
    }
    let seats: Vec<_> = match label::numbers(labels.iter().copied()) {
        Some(numbers) => numbers.into_iter().map(|number| Some((None, number))).collect(),
        None => {
            labels.iter().map(|label| label::Counted::of(label).map(|seat| (Some(seat.series), seat.number))).collect()
        }
    };
    let position = |number: u32| match numbering {
        Numbering::Centre => (0, from_centre(number)),
        Numbering::OddEven => (1 - number % 2, i64::from(number)),
        _ => (0, i64::from(number)),
    };
    let keys: Vec<_> = seats.iter().map(|seat| seat.map(|(series, number)| (series, position(number)))).collect();
    // A row that is listed from its other end keeps its direction.
    if !is_monotonic(&keys) {
        order.sort_by_key(|at| keys[*at]);
    }
    let are_neighbours = |left: &usize, right: &usize| {
        let (Some((series, left)), Some((other, right))) = (seats[*left], seats[*right]) else { return false };
        let (low, step) = (left.min(right), left.abs_diff(right));
        series == other
            && match numbering {
                Numbering::Centre => step == 2 || (step == 1 && low % 100 == 1),
                Numbering::OddEven => step == 2,
                _ => step == 1,
            }
    };
    order.chunk_by(are_neighbours).map(<[usize]>::to_vec).collect()
}

/// Returns the position of a seat in a row with odd numbers on one side of the centre and even ones on the other.
fn from_centre(number: u32) -> i64 {
    if number % 2 == 1 { -i64::from(number) } else { i64::from(number) }
}

fn is_monotonic<T: PartialOrd>(items: &[T]) -> bool {
    items.is_sorted() || items.iter().rev().is_sorted()
}

//! The days of a show, and those on which a ticket admits. Since version 11 of the cluster.
//!
//! Days are numbered from the start of the show, so they follow a move of the whole show.

use serde::{Deserialize, Serialize};

use crate::limits::DAYS_MAX;

/// A set of a show's days, which count from 1. A category without any day is an *add-on*, such as a workshop.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Days(u32);

const _: () = assert!(DAYS_MAX == u32::BITS, "each day has a bit");

impl Days {
    pub const NONE: Days = Days(0);
    pub const ALL: Days = Days(u32::MAX);

    /// Returns `None` if a number is not between 1 and [`DAYS_MAX`].
    pub fn of(numbers: impl IntoIterator<Item = u32>) -> Option<Days> {
        numbers.into_iter().try_fold(Days::NONE, |days, number| Some(Days(days.0 | bit(number)?)))
    }

    pub fn contains(self, number: u32) -> bool {
        bit(number).is_some_and(|bit| self.0 & bit != 0)
    }

    /// Returns the numbers in ascending order.
    pub fn numbers(self) -> impl Iterator<Item = u32> {
        (1..=self.last()).filter(move |number| self.contains(*number))
    }

    /// Returns the highest number, or 0 if there is none.
    pub fn last(self) -> u32 {
        u32::BITS - self.0.leading_zeros()
    }

    pub fn count(self) -> u32 {
        self.0.count_ones()
    }

    /// Returns the same dates in a show whose first day is `later` days later. `None` if one has no number there.
    pub(crate) fn counted_from(self, later: i64) -> Option<Days> {
        Days::of(self.numbers().map(|number| u32::try_from(i64::from(number) - later).unwrap_or(0)))
    }

    pub fn overlap(self, other: Days) -> bool {
        self.0 & other.0 != 0
    }
}

fn bit(number: u32) -> Option<u32> {
    1_u32.checked_shl(number.checked_sub(1)?)
}

/// The times of one day of a show, in milliseconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DaySpan {
    pub number: u32,
    /// A time whose date at the venue names the day. Nights belong to the day before.
    pub date_ms: u64,
    /// Not before the start of the show.
    pub starts_ms: u64,
    /// Not after the end of the show. `None` if that has no end.
    pub ends_ms: Option<u64>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_are_a_set_of_bounded_numbers() {
        let days = Days::of([3, DAYS_MAX, 1, 3]).expect("valid days");
        assert_eq!((Vec::from_iter(days.numbers()), days.last(), days.count()), (vec![1, 3, DAYS_MAX], DAYS_MAX, 3));
        assert_eq!([Days::of([0]), Days::of([DAYS_MAX + 1]), Days::of([])], [None, None, Some(Days::NONE)]);
    }
}

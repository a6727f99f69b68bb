//! Counts as people read them.

use std::fmt;

use holdfast_language::{Locale, t};
use serde::Deserialize;

/// A count that is displayed with digit grouping, unlike an identifier.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub struct Count(pub u64);

pub trait Grouped {
    /// Returns the number as a [`Count`], for display.
    fn grouped(&self) -> Count;
}

impl Grouped for u64 {
    fn grouped(&self) -> Count {
        Count(*self)
    }
}

impl Grouped for u32 {
    fn grouped(&self) -> Count {
        Count((*self).into())
    }
}

impl Grouped for usize {
    fn grouped(&self) -> Count {
        Count(*self as u64)
    }
}

impl fmt::Display for Count {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Locale::current().numbers.format(&self.0.to_string()))
    }
}

/// `1 person`, `2 people`
pub fn people(count: Count) -> String {
    format!("{count} {}", if count.0 == 1 { "person" } else { "people" })
}

/// Numbers of tickets by status.
#[derive(Debug, Clone, Copy, Default)]
pub struct Counts {
    pub free: Count,
    pub locked: Count,
    pub sold: Count,
    pub withdrawn: Count,
}

impl Counts {
    pub(crate) fn of(free: u32, locked: u32, sold: u32) -> Counts {
        Counts { free: free.grouped(), locked: locked.grouped(), sold: sold.grouped(), withdrawn: Count(0) }
    }

    pub fn all(&self) -> Count {
        Count(self.free.0 + self.locked.0 + self.sold.0 + self.withdrawn.0)
    }

    /// `3 of 10 sold, 1 held`
    pub fn label(&self) -> String {
        let sold = format!("{} of {} sold", self.sold, self.all());
        if self.locked == Count(0) { sold } else { format!("{sold}, {} held", self.locked) }
    }

    /// Returns whether at most a tenth is free.
    pub fn is_scarce(&self) -> bool {
        self.free.0 * 10 <= self.all().0
    }

    /// Returns why nothing can be bought, if nothing is free.
    pub fn shortage(&self) -> Option<&'static str> {
        match (self.free.0, self.locked.0, self.sold.0) {
            (0, 0, 0) => Some(t!("event-no-tickets-on-sale")),
            (0, 0, _) => Some(t!("sold-out")),
            (0, ..) => Some(t!("event-sold-out-for-now")),
            _ => None,
        }
    }
}

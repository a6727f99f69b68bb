//! The columns of a list with the values of its valid lines, as all doubts see them.

use std::collections::HashSet;

use crate::file::Row;
use crate::sales::fields::{Edition, Field};
use crate::sales::header::Header;
use crate::sales::sale::{Options, Run};
use crate::sales::selection::value;
use crate::text::{clipped, tidy};

/// The longest state, and the longest value that a doubt quotes, in characters.
pub(super) const VALUE_CHARS_MAX: usize = 40;
/// The number of lines that show what kind of values a column has.
pub(super) const TRIED_LINES: usize = 200;
/// The most columns that are pointed out for one reason.
pub(super) const COLUMNS_MAX: usize = 8;

/// A line that gives tickets, or would without its faults, with their number.
pub type ValidLine<'a> = (&'a Row, usize);

/// A list as it is read.
pub struct Listed<'a> {
    pub header: &'a Header,
    pub lines: &'a [ValidLine<'a>],
    pub run: &'a Run,
    pub options: &'a Options,
}

#[derive(Clone, Copy)]
pub(super) struct Values<'a> {
    pub name: &'a str,
    pub at: usize,
    pub field: Option<Field>,
    pub lines: &'a [ValidLine<'a>],
}

pub fn quoted(text: &str) -> String {
    format!("“{}”", tidy(&clipped(text, VALUE_CHARS_MAX)))
}

pub(super) fn titles<'a>(columns: impl Iterator<Item = Values<'a>>) -> String {
    columns.map(|column| column.title()).collect::<Vec<_>>().join(", ")
}

impl<'a> Listed<'a> {
    pub(super) fn columns(&self) -> impl Iterator<Item = Values<'a>> + use<'a> {
        let lines = self.lines;
        self.header.0.iter().enumerate().map(move |(at, (name, field))| Values { name, at, field: *field, lines })
    }

    /// Returns the columns that are not read, unless the user has left out what their headers say.
    pub(super) fn unread(&self) -> impl Iterator<Item = Values<'a>> + use<'a> {
        let chosen = &self.options.columns;
        self.columns().filter(move |column| {
            let is_declined = |(field, name): &(Field, String)| {
                name.is_empty() && Field::meanings(column.name, Edition::Current).iter().any(|it| it.field == *field)
            };
            column.field.is_none() && !chosen.iter().any(is_declined)
        })
    }

    /// Returns whether no column is read as a field of a family.
    pub(super) fn lacks(&self, family: Field) -> bool {
        self.header.fields().all(|(field, _)| !field.family().is(family))
    }

    /// Returns whether the user has named a column for a field of a family.
    pub(super) fn is_named(&self, family: Field) -> bool {
        self.options.columns.iter().any(|(field, name)| field.family().is(family) && !name.is_empty())
    }

    /// Returns a line's value of a field, which may be empty.
    pub(super) fn value(&self, row: &'a Row, field: Field) -> &'a str {
        self.header.at(field).map_or("", |at| value(row, at))
    }

    /// Returns the choice to read a column as a field.
    pub(super) fn choice(&self, field: Field, column: &Values) -> (Field, String) {
        (field, self.header.reference(column.at))
    }
}

impl<'a> Values<'a> {
    pub fn title(&self) -> String {
        if self.name.is_empty() { format!("number {}", self.at + 1) } else { quoted(self.name) }
    }

    /// Returns each line with its value, which may be empty.
    pub fn all(&self) -> impl Iterator<Item = (&'a ValidLine<'a>, &'a str)> + use<'a> {
        let at = self.at;
        self.lines.iter().map(move |line| (line, value(line.0, at)))
    }

    pub fn filled(&self) -> impl Iterator<Item = (&'a ValidLine<'a>, &'a str)> + use<'a> {
        self.all().filter(|(_, text)| !text.is_empty())
    }

    /// Returns the first values.
    pub fn tried(&self) -> Vec<&'a str> {
        self.filled().take(TRIED_LINES).map(|(_, text)| text).collect()
    }

    /// Returns the last word of the header, in lower case.
    pub fn last_word(&self) -> String {
        self.name.rsplit(|character: char| !character.is_alphanumeric()).next().unwrap_or_default().to_lowercase()
    }
}

pub(super) fn distinct<T: std::hash::Hash + Eq>(values: impl IntoIterator<Item = T>) -> usize {
    values.into_iter().collect::<HashSet<T>>().len()
}

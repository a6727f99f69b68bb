//! The parts of the form that repeat: dates, kinds of standing tickets, and blocks of seats.

use crate::ui::form::{Form, FormState};

/// The most lines of one part.
const LINES_MAX: usize = 31;

/// A part of the form. The fields of its line `n` are these names followed by `n`.
pub struct Lines<const N: usize> {
    /// The value of the button that adds a line.
    name: &'static str,
    fields: [&'static str; N],
    /// The number of lines of an empty form.
    shown: usize,
    /// The number of lines that its button adds.
    added: usize,
}

/// The dates after the first.
pub const DATES: Lines<1> = Lines { name: "dates", fields: ["date"], shown: 1, added: 5 };
pub const KINDS: Lines<3> = Lines { name: "kinds", fields: ["kind", "kindPrice", "quantity"], shown: 1, added: 1 };
pub const BLOCKS: Lines<4> =
    Lines { name: "blocks", fields: ["section", "rows", "seats", "seatPrice"], shown: 2, added: 1 };

impl<const N: usize> Lines<N> {
    pub fn all(&self) -> impl Iterator<Item = [String; N]> {
        (0..LINES_MAX).map(|line| self.fields.map(|field| format!("{field}{line}")))
    }

    pub fn field_names(&self) -> impl Iterator<Item = String> {
        self.all().flatten()
    }

    /// Returns the fields of the lines in which something was typed.
    pub fn filled(&self, form: &Form) -> Vec<[String; N]> {
        self.all().filter(|line| line.iter().any(|field| !form.get(field).is_empty())).collect()
    }

    /// Returns the fields of the lines to show: those that the form had, and more if its button was pressed.
    pub fn shown(&self, form_state: &FormState) -> Vec<[String; N]> {
        let sent = self.all().take_while(|line| form_state.all(&line[0]).next().is_some()).count();
        self.all().take(sent.max(self.shown) + if form_state.is("more", self.name) { self.added } else { 0 }).collect()
    }

    pub fn has_room(&self, form_state: &FormState) -> bool {
        self.shown(form_state).len() < LINES_MAX
    }
}

//! The answers to a show's questions. Since version 9 of the cluster.
//!
//! They are personal data, and may be about health. So their row is under their user, and no event has them. The new
//! holder of a transferred ticket has a row of their own for its order.

use serde::{Deserialize, Serialize};

use crate::id::ShowId;
use crate::storage::tagged::NoFields;

/// The value of a tick.
pub const TICKED: &str = "yes";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The question's id.
    pub question: String,
    /// The position of its ticket in the order, which an exchange keeps. `None` for an answer of the whole order.
    pub line: Option<u32>,
    /// Never empty.
    pub value: String,
    pub is_name: bool,
    pub time_ms: u64,
    /// For a tick, the position of its label in [`Answers::wordings`].
    pub wording: Option<u32>,
}

/// What one user has answered in one order.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answers {
    pub given: Vec<Answer>,
    /// The labels that were ticked, as they read at that time.
    pub wordings: Vec<String>,
    /// The shows in which its names are indexed.
    pub shows: Vec<ShowId>,
    pub tagged: NoFields,
}

impl Answers {
    pub fn get(&self, question: &str, line: Option<u32>) -> Option<&Answer> {
        self.given.iter().find(|answer| answer.question == question && answer.line == line)
    }

    /// Returns the label that a tick had when it was given.
    pub fn wording_of(&self, answer: &Answer) -> Option<&str> {
        self.wordings.get(answer.wording? as usize).map(String::as_str)
    }

    pub fn names(&self) -> impl Iterator<Item = &Answer> {
        self.given.iter().filter(|answer| answer.is_name)
    }

    /// Returns the name of a line's ticket. Several parts, such as a first and a last name, are joined.
    pub fn name_of(&self, line: u32) -> Option<String> {
        let parts = self.names().filter(|answer| answer.line == Some(line));
        parts.map(|answer| answer.value.clone()).reduce(|first, next| format!("{first} {next}"))
    }

    /// Replaces an answer in its place, or removes it if its value is empty. `label` is that of a tick.
    pub(crate) fn set(&mut self, mut answer: Answer, label: Option<&str>) {
        answer.wording = label.map(|label| intern(&mut self.wordings, label));
        match self.given.iter().position(|it| it.question == answer.question && it.line == answer.line) {
            Some(at) => self.given[at] = answer,
            None => self.given.push(answer),
        }
    }

    /// Drops the removed answers, and the wordings that no answer has.
    pub(crate) fn compact(&mut self) {
        self.given.retain(|answer| !answer.value.is_empty());
        let earlier = std::mem::take(&mut self.wordings);
        for at in self.given.iter_mut().filter_map(|answer| answer.wording.as_mut()) {
            *at = intern(&mut self.wordings, &earlier[*at as usize]);
        }
    }

    pub(crate) fn value_bytes(&self) -> usize {
        self.given.iter().map(|answer| answer.value.len()).sum()
    }
}

/// Returns the position of a text, which is added if it is missing.
fn intern(texts: &mut Vec<String>, text: &str) -> u32 {
    let at = texts.iter().position(|known| known == text).unwrap_or_else(|| {
        texts.push(text.into());
        texts.len() - 1
    });
    at as u32
}

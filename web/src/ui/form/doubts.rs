//! Questions about values that are allowed, but probably a slip. A form that is sent again with them is accepted.

use xxhash_rust::xxh3::xxh3_64;

use super::{Form, FormState};
use crate::client::error::{FieldError, PageError};

/// The hidden field with the hashes of the questions that the visitor has read.
const ASKED: &str = "asked";
const DOUBT: &str = "doubtful";

fn hash_of(error: &FieldError) -> String {
    format!("{:016x}", xxh3_64(format!("{}\0{}", error.field, error.message).as_bytes()))
}

impl<const MAX: usize> Form<MAX> {
    /// Rejects the form with those questions that it has not asked yet. Each is a field and a message.
    pub fn ask(&self, doubts: impl IntoIterator<Item = (String, String)>) -> Result<(), PageError> {
        let errors = doubts.into_iter().map(|(field, message)| PageError::field(&field, DOUBT, &message));
        let new: Vec<_> = errors.filter(|it| !self.get(ASKED).contains(&hash_of(&it.field_errors[0]))).collect();
        if new.is_empty() { Ok(()) } else { Err(PageError::together(new)) }
    }
}

impl FormState {
    /// Returns the value of the hidden field: the earlier questions, and those that the page shows.
    pub fn asked(&self) -> String {
        let shown = self.field_errors.iter().filter(|error| error.code == DOUBT).map(hash_of);
        self.all(ASKED).map(String::from).chain(shown).collect::<Vec<_>>().join(" ")
    }
}

//! The note and the face value of a loose ticket, as clients send them.

use holdfast_intake::text::tidy;
use holdfast_ledger::limits::TICKET_NOTE_CHARS_MAX;
use holdfast_ledger::money::Currency;

use super::price;
use crate::wire::fields::{self, FieldErrors, Raw, changed};

/// Reads a change of the note. A blank one removes it, like `null`.
pub fn note(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<Option<String>> {
    changed(raw, |raw| {
        let note = tidy(&errors.optional(raw, fields::text, "note", "Must be a string")?);
        errors.check_length(&note, "note", TICKET_NOTE_CHARS_MAX);
        Some(note).filter(|note| !note.is_empty())
    })
}

/// Reads a change of the face value, in minor units. Without a currency the request is rejected for another reason.
pub fn face_value_minor(raw: Raw<'_>, currency: Option<Currency>, errors: &mut FieldErrors) -> Option<Option<u64>> {
    changed(raw, |raw| {
        let mut of_price = FieldErrors::default();
        let amount = price::read(Some(raw?), currency, "The face value must be greater than 0", &mut of_price);
        for error in of_price.into_vec() {
            errors.add("faceValue", error.code, error.message);
        }
        amount?.to_minor(currency?).ok()
    })
}

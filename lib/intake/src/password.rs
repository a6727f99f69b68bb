//! Passwords. One keyboard types "ü" as one character, another as "u" and two dots.

use icu_normalizer::DecomposingNormalizerBorrowed;

use crate::text::nfc;

/// Returns the form in which a password is stored: trimmed, and in Unicode NFC (RFC 8265, 4.2).
pub fn stored(typed: &str) -> String {
    nfc(typed.trim())
}

/// Returns the forms in which a password may have been stored, each once. The typed one comes first, because passwords
/// that are older than [`stored`] were not normalised.
pub fn accepted(typed: &str) -> Vec<String> {
    let typed = typed.trim();
    let mut forms = vec![typed.to_string()];
    for form in [nfc(typed), DecomposingNormalizerBorrowed::new_nfd().normalize(typed).into_owned()] {
        if !forms.contains(&form) {
            forms.push(form);
        }
    }
    forms
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_keyboards_type_one_password() {
        assert_eq!(stored("Zu\u{308}rich 2026 "), stored("Z\u{fc}rich 2026"));
        assert!(accepted("Z\u{fc}rich").contains(&"Zu\u{308}rich".to_string()));
        assert!(accepted("Zu\u{308}rich").contains(&"Z\u{fc}rich".to_string()));
        assert_eq!(accepted("correct horse"), ["correct horse"]);
    }
}

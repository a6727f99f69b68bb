//! Detects mojibake: text that was decoded with the wrong encoding and saved that way.
//!
//! Spreadsheets assume a legacy encoding for a UTF-8 CSV file, unless it begins with a byte order mark. So `Björk`
//! becomes `BjÃ¶rk` on Windows, and `Bj√∂rk` on a Mac.

use encoding_rs::{MACINTOSH, WINDOWS_1252};

use crate::ParseError;

/// The number of non-Western-European letters that indicate garbled text. Fewer can be a coincidence: `Spaß…` has the
/// bytes of one.
const LETTERS_MIN: usize = 3;

/// Rejects garbled text, and text that has lost characters.
pub(super) fn check(text: &str) -> Result<(), ParseError> {
    let message = match original(text) {
        Some(original) => format!(
            "“{text}” is “{original}” in a wrong encoding. Import the original file, or open it in the spreadsheet as \
             UTF-8"
        ),
        None if text.contains(char::REPLACEMENT_CHARACTER) => {
            format!("“{text}” has lost a letter. Import the original file, or type it again")
        }
        None => return Ok(()),
    };
    Err(ParseError { code: "encoding", message })
}

/// Returns the original of a garbled string, if this is one.
fn original(text: &str) -> Option<String> {
    if text.is_ascii() {
        return None;
    }
    [WINDOWS_1252, MACINTOSH].into_iter().find_map(|wrong| {
        let (bytes, _, has_others) = wrong.encode(text);
        let original = String::from_utf8(bytes.into_owned()).ok().filter(|_| !has_others)?;
        let is_western = |letter: char| matches!(letter, '\u{a0}'..='\u{ff}' | '\u{2010}'..='\u{20ac}');
        // Latin, Greek and Cyrillic, then Chinese, Japanese and Korean.
        let is_other = |letter: &char| matches!(letter, '\u{100}'..='\u{45f}' | '\u{3000}'..='\u{d7a3}');
        let is_text = original.contains(is_western) || original.chars().filter(is_other).count() >= LETTERS_MIN;
        is_text.then_some(original)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn garbled_texts_are_recognised() {
        for (garbled, text) in [
            ("BjÃ¶rk", "Björk"),
            ("GroÃŸe Oper", "Große Oper"),
            ("Donâ€™t", "Don’t"),
            ("M√∂tley Cr√ºe", "Mötley Crüe"),
            ("ÐŸÑ€Ð¸Ð²ÐµÑ‚", "Привет"),
        ] {
            assert_eq!(original(garbled).as_deref(), Some(text), "{garbled}");
        }
    }

    #[test]
    fn other_texts_are_whole() {
        for text in [
            "Björk",
            "Viel Spaß…",
            "MENÜ–KARTE",
            "L’école",
            "HEJ DÅ…",
            "“SÃO PAULO”",
            "«État»",
            "Привет",
            "東京",
            "Škoda™",
            "Gala",
        ] {
            assert_eq!(check(text), Ok(()), "{text}");
        }
        assert_eq!(check("Bj\u{fffd}rk").unwrap_err().code, "encoding");
    }
}

//! Names, titles and other short strings, in any script.

use std::borrow::Cow;

use icu_normalizer::ComposingNormalizerBorrowed;

/// Returns the form in which a string is stored and compared: Unicode NFC, with one space between words. Formatting
/// characters are removed. A string without visible characters becomes empty.
pub fn tidy(text: &str) -> String {
    if text.split(' ').all(|word| !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_graphic())) {
        return text.to_string();
    }
    let seen: String = text.chars().filter(|character| !is_hidden(*character)).map(blank).collect();
    let words = seen.split_whitespace().map(without_idle_joiners).filter(|word| !word.is_empty());
    nfc(&words.collect::<Vec<_>>().join(" "))
}

/// Removes the joiners of a word that have nothing to join: those at its ends, and those next to ASCII or punctuation.
/// So a list or a range can be split without leaving one at the end of a name.
fn without_idle_joiners(word: &str) -> String {
    let can_join = |character: char| !character.is_ascii() && !('\u{2010}'..='\u{2027}').contains(&character);
    let (mut kept, mut joiners) = (String::with_capacity(word.len()), String::new());
    for character in word.chars() {
        if is_joiner(character) {
            joiners.push(character);
            continue;
        }
        if can_join(character) && kept.ends_with(can_join) {
            kept.push_str(&joiners);
        }
        joiners.clear();
        kept.push(character);
    }
    kept
}

/// Returns the string in Unicode NFC, in which accents are composed with their letter.
pub fn nfc(text: &str) -> String {
    ComposingNormalizerBorrowed::new_nfc().normalize(text).into_owned()
}

/// Returns a string that is safe to print on a terminal: control and bidirectional characters are escaped as `\u{1b}`.
pub fn printable(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for character in text.chars() {
        if character.is_control() || is_hidden(character) {
            shown.extend(character.escape_unicode());
        } else {
            shown.push(character);
        }
    }
    shown
}

/// Returns at most `chars_max` characters of a string, and `…` if it has more.
pub fn clipped(text: &str, chars_max: usize) -> String {
    text.char_indices().nth(chars_max).map_or_else(|| text.to_string(), |(end, _)| format!("{}…", &text[..end]))
}

/// Returns a text as a CSV cell that no spreadsheet evaluates: with an apostrophe before `=`, `+`, `-` or `@`. The
/// import removes the apostrophe again.
pub fn guard_formula(text: &str) -> Cow<'_, str> {
    if is_like_formula(text) { Cow::Owned(format!("'{text}")) } else { Cow::Borrowed(text) }
}

/// Reverses [`guard_formula`].
pub fn unguard_formula(text: &str) -> &str {
    text.strip_prefix('\'').filter(|rest| is_like_formula(rest)).unwrap_or(text)
}

/// Leading apostrophes are skipped, so that a text which looks guarded gets its own guard and is read back unchanged.
fn is_like_formula(text: &str) -> bool {
    text.trim_start_matches('\'').starts_with(['=', '+', '-', '@', '\t', '\r'])
}

/// Returns whether a character is invisible: a control character other than whitespace, a bidirectional mark, or a
/// zero-width character that no script needs.
fn is_hidden(character: char) -> bool {
    (character.is_control() && !character.is_whitespace())
        || matches!(character, '\u{ad}' | '\u{61c}' | '\u{180e}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}' | '\u{feff}' | '\u{fff9}'..='\u{fffb}' | '\u{e0001}')
}

fn blank(character: char) -> char {
    if character.is_whitespace() { ' ' } else { character }
}

/// Joiners and variation selectors: Persian, Indian scripts and emoji need them between characters, never alone.
fn is_joiner(character: char) -> bool {
    matches!(
        character,
        '\u{200c}' | '\u{200d}' | '\u{34f}' | '\u{115f}' | '\u{1160}' | '\u{3164}' | '\u{ffa0}' | '\u{2800}'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hidden_characters_are_left_out() {
        assert_eq!(tidy("\u{202e}Row 4\0"), "Row 4");
        assert_eq!(tidy(" Row\u{a0}\t4 \n"), "Row 4");
        for nothing in ["", " ", "\u{200b}", "\0", "\u{200d}\u{3164}", "\u{2066}\u{2069}"] {
            assert_eq!(tidy(nothing), "", "{nothing:?}");
        }
    }

    #[test]
    fn a_joiner_does_not_hide_a_range() {
        assert_eq!(tidy("A\u{200d}–C\u{200d}, É\u{200c};F"), "A–C, É;F");
    }

    #[test]
    fn a_terminal_gets_no_control_characters() {
        assert_eq!(printable("\u{1b}[2Ja\n\u{9b}\u{202e}é"), "\\u{1b}[2Ja\\u{a}\\u{9b}\\u{202e}é");
    }

    #[test]
    fn every_script_keeps_its_letters() {
        for name in ["Beyoncé", "東京ドーム公演", "نمایش\u{200c}ها", "क्\u{200d}ष", "👩\u{200d}🎤 live", "O’Hara"]
        {
            assert_eq!(tidy(name), name);
        }
        assert_eq!(tidy("Zu\u{308}rich"), "Zürich");
    }
}

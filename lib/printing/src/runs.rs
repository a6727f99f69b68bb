//! Splits a text into runs, each of one script and one font.
//!
//! Letters that join or stack need one font, so a font is chosen for all letters of a script that follow each other. A
//! character that no font has becomes [`MISSING`].

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Mutex;

use unicode_script::{Script, UnicodeScript};
use unicode_segmentation::UnicodeSegmentation;

use crate::fonts::{Fonts, Preference, Typeface};
use crate::shaping::Shaped;

/// Printed in place of a character that no font has.
pub(crate) const MISSING: char = '□';

/// The scripts whose lack has been logged.
static REPORTED: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());

/// A part of a text that is shaped as a whole.
pub(crate) struct Run {
    pub range: Range<usize>,
    pub typeface: &'static Typeface,
}

/// A text in which every character has a font.
#[derive(Default)]
pub(crate) struct Runs {
    pub text: String,
    /// In reading order.
    pub runs: Vec<Run>,
    /// A character was replaced by [`MISSING`].
    pub lacks_glyphs: bool,
}

impl Runs {
    pub fn new(text: &str, fonts: &Fonts, is_bold: bool) -> Runs {
        let (mut runs, preference) = (Runs::default(), Preference { is_bold, region: region(text) });
        for part in by_script(text) {
            let letters: Vec<char> = part.chars().filter(|character| script_of(*character).is_some()).collect();
            let (of_letters, first_run) = (fonts.with_all(&letters, preference), runs.runs.len());
            let has_all = |typeface: &&Typeface| !part.is_empty() && part.chars().all(|it| typeface.has(it));
            if let Some(typeface) = of_letters.filter(has_all) {
                runs.push(part, typeface, first_run);
                continue;
            }
            for grapheme in part.graphemes(true) {
                let drawn: Vec<char> = grapheme.chars().filter(|character| !is_invisible(*character)).collect();
                let whole = of_letters.filter(|typeface| drawn.iter().all(|character| typeface.has(*character)));
                if let Some(typeface) = whole.or_else(|| fonts.with_all(&drawn, preference)) {
                    runs.push(grapheme, typeface, first_run);
                    continue;
                }
                for character in drawn {
                    let found = fonts.with_all(&[character], preference).map(|typeface| (character, typeface));
                    let (shown, typeface) = found.unwrap_or_else(|| {
                        report(character);
                        runs.lacks_glyphs = true;
                        (MISSING, Typeface::standard(is_bold))
                    });
                    runs.push(shown.encode_utf8(&mut [0; 4]), typeface, first_run);
                }
            }
        }
        runs
    }

    /// Appends text. It continues the last run if that has its font, and is not before `first_run`.
    fn push(&mut self, text: &str, typeface: &'static Typeface, first_run: usize) {
        let start = self.text.len();
        self.text.push_str(text);
        match self.runs[first_run..].last_mut().filter(|run| std::ptr::eq(run.typeface, typeface)) {
            Some(run) => run.range.end = self.text.len(),
            None => self.runs.push(Run { range: start..self.text.len(), typeface }),
        }
    }

    /// Shapes a range of one direction, and returns its parts from left to right.
    pub fn shape(&self, range: Range<usize>, is_rtl: bool) -> Vec<Shaped> {
        let within = |run: &Run| (run.typeface, run.range.start.max(range.start)..run.range.end.min(range.end));
        let parts = self.runs.iter().map(within).filter(|(_, part)| !part.is_empty());
        let shape = |(typeface, part): (&'static Typeface, Range<usize>)| {
            let is_latin = self.text[part.clone()].chars().filter_map(script_of).all(|script| script == Script::Latin);
            match is_latin && !is_rtl {
                true => Shaped::latin(typeface, &self.text, part),
                false => Shaped::new(typeface, &self.text, part, is_rtl),
            }
        };
        let mut shaped: Vec<_> = parts.map(shape).collect();
        if is_rtl {
            shaped.reverse();
        }
        shaped
    }
}

/// Returns `None` for characters that several scripts share, such as digits, punctuation and accents.
fn script_of(character: char) -> Option<Script> {
    if character.is_ascii() {
        return character.is_ascii_alphabetic().then_some(Script::Latin);
    }
    let script = character.script();
    (![Script::Common, Script::Inherited, Script::Unknown].contains(&script)).then_some(script)
}

/// Splits a text where its script changes. Shared characters stay with the letters before them.
fn by_script(text: &str) -> Vec<&str> {
    let (mut parts, mut start, mut current) = (Vec::new(), 0, None);
    for (at, script) in text.char_indices().filter_map(|(at, character)| Some((at, script_of(character)?))) {
        if current.replace(script).is_some_and(|before| before != script) {
            parts.push(&text[start..at]);
            start = at;
        }
    }
    parts.push(&text[start..]);
    parts
}

/// Guesses the regional forms of a text's Han characters from its other scripts.
fn region(text: &str) -> &'static str {
    let of_script = |character: char| match character.script() {
        Script::Hiragana | Script::Katakana => Some("JP"),
        Script::Hangul => Some("KR"),
        _ => None,
    };
    text.chars().filter(|character| !character.is_ascii()).find_map(of_script).unwrap_or("SC")
}

/// Returns whether a character only affects its neighbours: their joining, direction or variant. It needs no glyph.
fn is_invisible(character: char) -> bool {
    matches!(character, '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{180b}'..='\u{180e}' | '\u{200b}'..='\u{200f}'
        | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}'
        | '\u{e0000}'..='\u{e0fff}')
}

/// Logs the first character of each script that no font has.
fn report(character: char) {
    let script = character.script().full_name();
    if REPORTED.lock().expect("nothing panics while it holds the scripts").insert(script) {
        let code = u32::from(character);
        tracing::warn!(
            "no font has U+{code:04X} (script {script}), so PDFs show {MISSING}: install a font or name one with \
             --fonts, and restart"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_split_where_its_script_changes() {
        assert_eq!(by_script("1. Akt: 冬の · אב بب!"), ["1. Akt: ", "冬", "の · ", "אב ", "بب!"]);
        assert_eq!(["冬の音", "音 가", "音乐"].map(region), ["JP", "KR", "SC"]);
    }

    #[test]
    fn characters_that_no_font_has_are_marked_and_reported() {
        let runs = Runs::new("東京 Live", &Fonts::built_in(), true);
        assert_eq!((runs.text.as_str(), runs.lacks_glyphs), ("□□ Live", true));
        assert!(!Runs::new("Dvořák Чайка Ωδή ♥\u{fe0f} می\u{200c}رود", &Fonts::built_in(), true).lacks_glyphs);
    }
}

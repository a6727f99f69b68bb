//! Formats a message as text or as HTML.
//!
//! Fluent gets a mark in the place of each value, and the values are put in last. So neither a catalogue nor a user's
//! text can become markup: the only tags are those that the caller names.

use std::fmt::{self, Display};

use crate::catalogue::Entry;
use crate::locale::Locale;
use crate::numbers::COUNT_MARK;

fn entry(id: &str) -> &'static Entry {
    Locale::current().entry(id).unwrap_or_else(|| panic!("the English catalogue lacks {id}"))
}

/// Returns a message without variables in the current language.
pub fn text(id: &str) -> &'static str {
    entry(id).text()
}

/// Like [`text`], for a message that need not exist.
pub fn find(id: &str) -> Option<&'static str> {
    Locale::current().entry(id).map(Entry::text)
}

pub fn message(id: &'static str) -> Message {
    Message { id, count: None, values: Vec::new(), tags: Vec::new() }
}

/// A message with its variables.
#[derive(Debug, Clone)]
pub struct Message {
    id: &'static str,
    /// The number that selects the plural form, and how it is written.
    count: Option<(u64, String)>,
    values: Vec<Value>,
    tags: Vec<(&'static str, String)>,
}

#[derive(Debug, Clone)]
struct Value {
    name: &'static str,
    text: String,
    is_html: bool,
}

impl Message {
    /// Sets a variable. `count` is a whole number, and all others are text.
    pub fn with(self, name: &'static str, value: impl Display) -> Message {
        self.with_text(name, value.to_string())
    }

    fn with_text(mut self, name: &'static str, mut text: String) -> Message {
        if name == "count" {
            text.retain(|character| character.is_ascii_digit());
            return self.with_count(text.parse().unwrap_or_default(), Locale::current().numbers.format(&text));
        }
        self.values.push(Value { name, text, is_html: false });
        self
    }

    /// Sets `count`, and the text that stands for it.
    pub fn with_count(self, count: u64, text: String) -> Message {
        Message { count: Some((count, text)), ..self }
    }

    /// Sets a variable to markup.
    pub fn html(mut self, name: &'static str, html: impl Display) -> Message {
        self.values.push(Value { name, text: html.to_string(), is_html: true });
        self
    }

    /// Puts the words between `<name>` and `</name>` into the element with this start tag.
    pub fn tag(mut self, name: &'static str, start: impl Display) -> Message {
        self.tags.push((name, start.to_string()));
        self
    }

    fn with_marks(&self) -> std::borrow::Cow<'static, str> {
        let count = self.count.as_ref().map(|(count, _)| *count);
        entry(self.id).with_marks(count, self.values.iter().map(|value| value.name))
    }

    fn filled(&self, mut marked: &str, is_html: bool) -> String {
        let mut text = String::with_capacity(marked.len() + 32);
        // The length of the text after the latest value, which may bring the full stop of its sentence.
        let mut value_end = 0;
        let mark_start = COUNT_MARK.encode_utf8(&mut [0; 4]).as_bytes()[0];
        while let Some(at) = marked.bytes().position(|byte| byte == b'.' || byte == mark_start) {
            let mut rest = marked[at..].chars();
            let character = rest.next().expect("a character begins here");
            text.push_str(&marked[..at]);
            marked = rest.as_str();
            if character == '.' && ends_with_full_stop(&text, std::mem::take(&mut value_end)) {
                continue;
            }
            match (character as usize).wrapping_sub(COUNT_MARK as usize) {
                0 => text.push_str(self.count.as_ref().map_or("", |(_, written)| written)),
                mark => match self.values.get(mark - 1) {
                    Some(value) => {
                        match is_html && !value.is_html {
                            true => text.push_str(&escaped(&value.text)),
                            false => text.push_str(&value.text),
                        }
                        value_end = text.len();
                    }
                    None => text.push(character),
                },
            }
        }
        text + marked
    }

    pub fn to_text(&self) -> String {
        self.filled(&self.with_marks(), false)
    }

    pub fn to_html(&self) -> String {
        let mut html = escaped(&self.with_marks());
        for (name, start) in &self.tags {
            let Some((before, rest)) = html.split_once(&format!("&#60;{name}&#62;")) else { continue };
            let Some((words, after)) = rest.split_once(&format!("&#60;/{name}&#62;")) else { continue };
            let element = start.split(['<', ' ', '>']).nth(1).expect("a start tag names its element");
            html = format!("{before}{start}{words}</{element}>{after}");
        }
        self.filled(&html, true)
    }
}

impl Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.to_text())
    }
}

/// Returns whether a text ends with a full stop within its first `length` bytes, apart from closing tags.
fn ends_with_full_stop(mut text: &str, length: usize) -> bool {
    while let Some((words, _)) = text.strip_suffix('>').and_then(|open| open.rsplit_once("</")) {
        text = words;
    }
    text.len() <= length && text.ends_with('.')
}

/// Returns the full stop for a sentence that ends with `words`. It is empty after a name such as `Example e.V.`.
pub fn full_stop(words: &str) -> &'static str {
    if words.ends_with('.') { "" } else { "." }
}

/// Returns `words` with one full stop at their end.
pub fn sentence(words: impl Display) -> String {
    let words = words.to_string();
    format!("{words}{}", full_stop(&words))
}

fn escaped(text: &str) -> String {
    let mut html = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '<' | '>' | '&' | '"' | '\'' => html += &format!("&#{};", u32::from(character)),
            _ => html.push(character),
        }
    }
    html
}

//! All messages and formats of one language, merged from its files.

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::OnceLock;

use fluent_bundle::FluentArgs;
use fluent_syntax::ast::{Pattern, PatternElement};
use foldhash::fast::FixedState;

use crate::dates::{self, DateFormat, DateStyle, LocalTime};
use crate::file::{Bundle, File};
use crate::numbers::Numbers;

pub(crate) struct Entry {
    bundle: &'static Bundle,
    pattern: &'static Pattern<&'static str>,
    without_variables: OnceLock<Cow<'static, str>>,
}

impl Entry {
    pub fn text(&'static self) -> &'static str {
        match self.pattern.elements[..] {
            [PatternElement::TextElement { value }] => value,
            _ => self.without_variables.get_or_init(|| self.format(&FluentArgs::new())),
        }
    }

    pub fn format(&self, variables: &FluentArgs) -> Cow<'static, str> {
        self.bundle.format_pattern(self.pattern, Some(variables), &mut Vec::new())
    }
}

pub(crate) struct Catalogue {
    pub tag: &'static str,
    pub numbers: Numbers,
    entries: HashMap<&'static str, Entry, FixedState>,
    dates: [OnceLock<Option<DateFormat>>; DateStyle::COUNT],
}

impl Catalogue {
    /// Merges files, of which later ones take precedence. A language takes neither its name nor its dates from `fallback`.
    pub fn new(tag: &'static str, fallback: &[&File], own: &[&File]) -> Catalogue {
        let mut entries = HashMap::default();
        for (files, is_own) in [(fallback, false), (own, true)] {
            for file in files {
                let taken = file
                    .messages
                    .iter()
                    .filter(|(id, _)| is_own || !(id.starts_with(dates::PREFIX) || *id == "language-name"));
                entries.extend(taken.map(|&(id, pattern)| {
                    (id, Entry { bundle: file.bundle, pattern, without_variables: OnceLock::new() })
                }));
            }
        }
        Catalogue { tag, numbers: Numbers::of(tag), entries, dates: Default::default() }
    }

    pub fn entry(&self, id: &str) -> Option<&Entry> {
        self.entries.get(id)
    }

    pub fn date(&'static self, style: DateStyle, time: LocalTime) -> String {
        let format = self.dates[style as usize]
            .get_or_init(|| DateFormat::new(self.tag, style, self.entry(style.id()).map(Entry::text)));
        format.as_ref().and_then(|format| format.format(time)).unwrap_or_default()
    }
}

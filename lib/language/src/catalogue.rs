//! All messages and formats of one language, merged from its files.

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::{OnceLock, RwLock};

use fluent_bundle::FluentArgs;
use fluent_bundle::types::{FluentNumber, FluentNumberOptions};
use fluent_syntax::ast::{Pattern, PatternElement};
use foldhash::fast::FixedState;

use crate::dates::{self, DateFormat, DateStyle, LocalTime};
use crate::file::{Bundle, File};
use crate::numbers::Numbers;

/// The marks of the variables other than `count`, which follow its own.
const MARKS: [&str; 5] = ["\u{fdd1}", "\u{fdd2}", "\u{fdd3}", "\u{fdd4}", "\u{fdd5}"];
/// A message keeps its forms up to this count. So their number is bounded.
const KEPT_COUNT_MAX: u64 = 10;

/// A message with marks, for one count and one order of its variables.
struct Form {
    count: Option<u64>,
    names: Vec<&'static str>,
    marked: &'static str,
}

pub(crate) struct Entry {
    bundle: &'static Bundle,
    pattern: &'static Pattern<&'static str>,
    forms: RwLock<Vec<Form>>,
}

impl Entry {
    pub fn text(&'static self) -> &'static str {
        match self.pattern.elements[..] {
            [PatternElement::TextElement { value }] => value,
            _ => self.kept(None, std::iter::empty()),
        }
    }

    /// Returns the message with a mark in the place of each variable.
    pub fn with_marks(
        &self,
        count: Option<u64>,
        names: impl Iterator<Item = &'static str> + Clone,
    ) -> Cow<'static, str> {
        if count <= Some(KEPT_COUNT_MAX) { self.kept(count, names).into() } else { self.format(count, names) }
    }

    fn kept(&self, count: Option<u64>, names: impl Iterator<Item = &'static str> + Clone) -> &'static str {
        const POISONED: &str = "no panic while the forms are locked";
        let is_wanted = |form: &&Form| form.count == count && form.names.iter().copied().eq(names.clone());
        let found = self.forms.read().expect(POISONED).iter().find(is_wanted).map(|form| form.marked);
        found.unwrap_or_else(|| {
            let marked: &str = self.format(count, names.clone()).into_owned().leak();
            self.forms.write().expect(POISONED).push(Form { count, names: names.collect(), marked });
            marked
        })
    }

    fn format(&self, count: Option<u64>, names: impl Iterator<Item = &'static str>) -> Cow<'static, str> {
        let mut variables: FluentArgs = names.zip(MARKS).collect();
        if let Some(count) = count {
            let options = FluentNumberOptions { use_grouping: false, ..Default::default() };
            variables.set("count", FluentNumber::new(count as f64, options));
        }
        self.bundle.format_pattern(self.pattern, Some(&variables), &mut Vec::new())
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
                entries.extend(
                    taken.map(|&(id, pattern)| (id, Entry { bundle: file.bundle, pattern, forms: RwLock::default() })),
                );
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

//! The messages that scripts need, as `assets/texts.js` reads them.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use holdfast_language::{Locale, message};

/// Numbers that cover the plural forms of CLDR's languages.
const COUNTS: [u64; 9] = [0, 1, 2, 3, 5, 6, 11, 21, 100];

/// A value that is made once for each language.
pub struct PerLanguage<T>(OnceLock<BTreeMap<&'static str, OnceLock<T>>>);

impl<T> PerLanguage<T> {
    pub const fn new() -> PerLanguage<T> {
        PerLanguage(OnceLock::new())
    }

    pub fn current(&self, make: impl FnOnce() -> T) -> &T {
        let all = self.0.get_or_init(|| Locale::tags().map(|tag| (tag, OnceLock::new())).collect());
        all[Locale::current().tag()].get_or_init(make)
    }
}

/// Returns the JSON of all messages that these scripts name. Each has its text by count, and Fluent leaves the other
/// variables as `{$name}`.
pub fn json(scripts: impl Iterator<Item = &'static str>) -> String {
    let calls = scripts.flat_map(|script| script.match_indices("t(\"").map(|(at, _)| script.split_at(at)));
    let ids = calls
        .filter(|(before, _)| !before.ends_with(char::is_alphanumeric))
        .filter_map(|(_, call)| call.split('"').nth(1));
    let forms = |id| {
        let mut forms =
            BTreeMap::from(COUNTS.map(|count| (count, message(id).with_count(count, "{$count}".into()).to_text())));
        if forms.values().all(|text| *text == forms[&0]) {
            forms.retain(|count, _| *count == 0);
        }
        (id, forms)
    };
    serde_json::to_string(&ids.map(forms).collect::<BTreeMap<_, _>>()).expect("texts have a JSON form")
}

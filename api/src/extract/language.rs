//! Language tags in requests.

use holdfast_language::Locale;
use holdfast_ledger::entities::Language;
use http::{HeaderMap, header};

/// Returns the language of `Content-Language`, in which the caller wants their emails. Any other value is ignored.
pub fn of_request(headers: &HeaderMap) -> Option<Language> {
    Language::parse(headers.get(header::CONTENT_LANGUAGE)?.to_str().ok()?)
}

/// Reads the tag of a language for which this node has a catalogue.
pub fn installed(tag: &str) -> Option<Language> {
    Language::parse(tag).filter(|language| Locale::find(language.as_str()).is_some())
}

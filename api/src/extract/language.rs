//! Language tags in requests.

use holdfast_language::Locale;
use holdfast_ledger::entities::Language;
use http::{HeaderMap, header};

use crate::app::App;
use crate::versions;

/// Returns the language of `Content-Language`, in which the caller wants their emails. Any other value is ignored.
pub fn of_request(app: &App, headers: &HeaderMap) -> Option<Language> {
    let language = Language::parse(headers.get(header::CONTENT_LANGUAGE)?.to_str().ok()?);
    language.filter(|_| versions::has_languages(app.cluster_version()))
}

/// Reads the tag of a language for which this node has a catalogue.
pub fn installed(tag: &str) -> Option<Language> {
    Language::parse(tag).filter(|language| Locale::find(language.as_str()).is_some())
}

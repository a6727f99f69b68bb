//! Chooses a page's language: by the visitor's cookie, by `Accept-Language`, or else the shop's default.
//!
//! An English page writes dates and numbers as the browser's first language does, and any other page as its own.

use cookie::time::Duration;
use holdfast_api::app::bounded_cache::BoundedCache;
use holdfast_api::for_pages::cookies;
use holdfast_language::{Locale, Numbers};
use http::{HeaderMap, HeaderValue, header};

/// The cookie with the language that a visitor has picked.
const COOKIE: &str = "language";
/// The parameter of a link that picks one.
const PARAMETER: &str = "lang=";
const ACCEPTED_MAX: usize = 20;
const TAG_BYTES_MAX: usize = 35;
/// Regions in which people write `Feb 14` and `7:10 pm`.
const MONTH_FIRST: [&str; 4] = ["ca", "ph", "pr", "us"];
/// Regions in which people write `14 Feb` and `7:10 pm`.
const TWELVE_HOURS: [&str; 6] = ["au", "in", "my", "nz", "pk", "sg"];

/// The conventions for numbers by browsers' tags.
pub struct NumbersCache(BoundedCache<Numbers>);

impl Default for NumbersCache {
    fn default() -> NumbersCache {
        NumbersCache(BoundedCache::new(256))
    }
}

fn language_of(tag: &str) -> &str {
    tag.split('-').next().unwrap_or_default()
}

/// Returns the tags that a request accepts in lower case, the preferred one first (RFC 9110, section 12.5.4).
fn accepted(headers: &HeaderMap) -> Vec<String> {
    let Some(list) = headers.get(header::ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok()) else {
        return Vec::new();
    };
    let weighted = list.split(',').take(ACCEPTED_MAX).filter_map(|item| {
        let (tag, weight) = item.split_once(';').unwrap_or((item, "q=1"));
        let weight: f32 = weight.trim().strip_prefix("q=")?.parse().ok()?;
        (weight > 0.0 && tag.len() <= TAG_BYTES_MAX).then(|| (weight, tag.trim().to_ascii_lowercase()))
    });
    let mut weighted: Vec<_> = weighted.collect();
    weighted.sort_by(|one, other| other.0.total_cmp(&one.0));
    weighted.into_iter().map(|(_, tag)| tag).collect()
}

/// Returns the one of the `offered` languages that the request gets, and its locale.
pub fn choose<'a>(headers: &HeaderMap, offered: &'a [String], cache: &NumbersCache) -> (Option<&'a str>, Locale) {
    let accepted = accepted(headers);
    let exact = |wanted: &str| offered.iter().find(|tag| tag.eq_ignore_ascii_case(wanted));
    let similar = |wanted: &str| offered.iter().find(|tag| language_of(tag) == language_of(wanted));
    let by_browser = || accepted.iter().find_map(|wanted| exact(wanted).or_else(|| similar(wanted)));
    let chosen =
        cookies::get(headers, COOKIE).and_then(exact).or_else(by_browser).or(offered.first()).map(String::as_str);
    let mut locale = Locale::of(chosen.unwrap_or("en"));
    let Some(first) = accepted.first() else { return (chosen, locale) };
    if locale.tag() == "en" {
        let region = first.split('-').skip(1).find(|part| part.len() == 2).unwrap_or_default();
        if language_of(first) != "fr" && MONTH_FIRST.contains(&region) {
            locale = Locale::of("en-US");
        } else if TWELVE_HOURS.contains(&region) {
            locale = Locale::of("en-AU");
        }
    }
    if locale.is_english() || language_of(first) == locale.tag() {
        locale.numbers = cache.0.get(first).unwrap_or_else(|| {
            let numbers = Numbers::of(first);
            cache.0.insert(first, numbers);
            numbers
        });
    }
    (chosen, locale)
}

/// Returns the page's `lang`, by which its script also formats times.
pub fn page_tag() -> &'static str {
    match Locale::current().tag() {
        "en" => "en-GB",
        tag => tag,
    }
}

/// A link that shows a page, and all later ones, in another language.
pub struct LanguageLink<'a> {
    pub tag: &'a str,
    pub name: &'static str,
    pub href: String,
    pub is_current: bool,
}

impl<'a> LanguageLink<'a> {
    pub fn new(page: &str, tag: &'a str, current: &str) -> LanguageLink<'a> {
        let href = format!("{page}{}{PARAMETER}{tag}", if page.contains('?') { '&' } else { '?' });
        LanguageLink { tag, name: Locale::of(tag).name(), href, is_current: tag == current }
    }
}

/// If a URL is such a link, returns its page and the cookie to set.
pub fn picked(url: &str, offered: &[String]) -> Option<(String, HeaderValue)> {
    let (path, query) = url.split_once('?')?;
    let (picks, others): (Vec<&str>, Vec<&str>) = query.split('&').partition(|pair| pair.starts_with(PARAMETER));
    let pick = picks.last()?.strip_prefix(PARAMETER)?;
    let tag = offered.iter().find(|tag| *tag == pick)?;
    let page = if others.is_empty() { path.into() } else { format!("{path}?{}", others.join("&")) };
    Some((page, cookies::to_header(cookies::build(COOKIE, tag).max_age(Duration::days(365)))?))
}

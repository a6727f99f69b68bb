//! The catalogues fit each other and the code.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use holdfast_language::{
    BUILT_IN, DateStyle, Directory, LocalTime, Locale, message, sentence, t, variables_by_message,
};

const EVENING: LocalTime = LocalTime { year: 2035, month: 2, day: 3, hour: 19, minute: 30 };

fn workspace(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)
}

fn sources(path: &Path) -> String {
    match fs::read_dir(path) {
        Ok(_) if path.ends_with("vendor") || path.ends_with("node_modules") => String::new(),
        Ok(entries) => entries.map(|entry| sources(&entry.unwrap().path())).collect(),
        Err(_) => fs::read_to_string(path).unwrap_or_default(),
    }
}

#[test]
fn german_and_spanish_have_each_message_once_with_its_variables() {
    assert_eq!(Directory::read(&workspace("lib/language/catalogues")).errors, [""; 0]);
    let english = variables_by_message(BUILT_IN[0].1);
    for (tag, source) in &BUILT_IN[..3] {
        let own = variables_by_message(source);
        let differing: Vec<_> = english.keys().filter(|id| own.get(*id) != english.get(*id)).collect();
        assert!(differing.is_empty(), "{tag}: {differing:?}");
        assert_eq!(source.lines().filter(|line| line.starts_with(char::is_alphabetic)).count(), english.len(), "{tag}");
    }
}

#[test]
fn no_message_is_missing_or_unused() {
    let directories = "lib/language/src lib/intake/src lib/printing/src services/src services/templates \
        api/model/src web/src web/templates web/assets";
    let mut code: String = directories.split(' ').map(|directory| sources(&workspace(directory))).collect();
    code = code.lines().map(str::trim).collect();
    let (english, errors) = (variables_by_message(BUILT_IN[0].1), sources(&workspace("docs/reference/ROUTES.md")));
    let literals: BTreeSet<&str> = code.split('"').collect();
    let is_used = |id: &str| match id.split('-').collect::<Vec<_>>()[..] {
        ["error" | "refusal", code, ..] => errors.contains(&format!("| `{code}` |")),
        _ => literals.contains(id),
    };
    assert_eq!(Vec::from_iter(english.keys().copied().filter(|id| !is_used(id))), [""; 0], "unused");

    let calls = ["t!(\"", "t(\"", "message(\"", "holdfast_language::text(\""]
        .into_iter()
        .flat_map(|call| code.match_indices(call));
    let calls = calls.filter(|(at, _)| !code[..*at].ends_with(|it: char| it.is_alphanumeric() || "._".contains(it)));
    let named: BTreeSet<&str> = calls.filter_map(|(at, _)| code[at..].split('"').nth(1)).collect();
    assert!(named.len() > english.len() / 2);
    assert_eq!(Vec::from_iter(named.into_iter().filter(|id| !english.contains_key(id))), [""; 0], "missing");
}

#[test]
fn a_value_that_ends_with_a_full_stop_gets_no_second_one() {
    let sold_by = |name| message("order-sold-by-name").with("name", name).tag("name", "<bdi>").to_html();
    assert_eq!(sold_by("Example e.V."), "Sold by <bdi>Example e.V.</bdi>");
    assert_eq!(sold_by("Example"), "Sold by <bdi>Example</bdi>.");
    assert_eq!(t!("email-it-was-at-place", place = "Main St."), "It was at Main St.");
    assert_eq!(t!("email-on-at", start = "3 Feb.", place = "Barn"), "It was on 3 Feb., at Barn.");
    assert_eq!(message("email-it-was-at-place").html("place", "<b>St.</b>").to_html(), "It was at <b>St.</b>");
    assert_eq!([sentence("Only in Mezz."), sentence("Only in Stalls")], ["Only in Mezz.", "Only in Stalls."]);
}

#[test]
fn dates_numbers_and_plurals_follow_the_language() {
    let written = |tag| {
        let locale = Locale::of(tag);
        let [date, clock] = [DateStyle::Full, DateStyle::Clock].map(|style| locale.date(style, EVENING));
        let price = locale.with(|| t!("money", symbol = "€", number = locale.numbers.format("1240.00")));
        let [one, many] = [1, 12_000].map(|count| locale.with(|| t!("count-tickets", count)));
        format!("{date}, {clock} | {price} | {one} | {many}").replace('\u{a0}', " ")
    };
    assert_eq!(written("en"), "Sat 3 Feb 2035, 19:30 | €1,240.00 | 1 ticket | 12,000 tickets");
    assert_eq!(written("en-US"), "Sat, Feb 3, 2035, 7:30 pm | €1,240.00 | 1 ticket | 12,000 tickets");
    assert_eq!(written("de-AT"), "Sa., 3. Feb. 2035, 19:30 Uhr | 1.240,00 € | 1 Ticket | 12.000 Tickets");
    assert_eq!(written("es"), "sáb, 3 feb 2035, 19:30 | 1240,00 € | 1 entrada | 12.000 entradas");
}

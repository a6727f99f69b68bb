//! Checks that the pages name only pages, headings and rows that exist.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// The tests of the HTTP interface carry the number of a row in `COMPATIBILITY.md`.
const NUMBERED: &str = "api/tests/api";

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Returns the paths of the manual's pages, and of those next to the code.
pub fn pages() -> Vec<PathBuf> {
    let manual = ["docs", "docs/selling", "docs/operating", "docs/api", "docs/reference", "deploy", "."];
    let internals = ["docs/internals", "api/tests", "dev", "dev/bench", "ledger", "raft", "sim"];
    let files = manual.into_iter().chain(internals).flat_map(|dir| fs::read_dir(root().join(dir)).expect(dir));
    files.flatten().map(|file| file.path()).filter(|path| path.extension().is_some_and(|it| it == "md")).collect()
}

/// Returns the text of all sources below a directory.
fn sources(dir: &Path) -> String {
    let mut text = String::new();
    for entry in fs::read_dir(dir).expect("a directory").flatten() {
        let path = entry.path();
        if path.is_dir() {
            text += &sources(&path);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            text += &fs::read_to_string(path).expect("a source");
        }
    }
    text
}

/// Returns the names of all functions in some sources.
fn functions(code: &str) -> BTreeSet<&str> {
    let names = code.split("fn ").skip(1);
    names.filter_map(|rest| rest.split(|it: char| !it.is_alphanumeric() && it != '_').next()).collect()
}

/// Returns the anchors of a page's headings, as GitHub makes them.
fn anchors(page: &str) -> impl Iterator<Item = String> {
    let headings = page.split("\n```").step_by(2).flat_map(str::lines).filter(|line| line.starts_with('#'));
    headings.map(|heading| {
        let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        title.chars().filter(|it| it.is_alphanumeric() || "-_".contains(*it)).collect()
    })
}

/// Returns the rows that a test is named after: `t15_t16_…` stands for T15 and T16.
fn rows_of(test: &str) -> impl Iterator<Item = String> {
    let is_row = |part: &&str| {
        let digits = part.strip_prefix(|first: char| "atopxdr".contains(first));
        digits.is_some_and(|digits| !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit()))
    };
    test.split('_').take_while(is_row).map(str::to_uppercase)
}

#[test]
fn numbered_tests_have_a_row_in_the_compatibility_page() {
    let page = fs::read_to_string(root().join("api/tests/COMPATIBILITY.md")).expect("api/tests/COMPATIBILITY.md");
    let code = sources(&root().join(NUMBERED));
    let mut numbered = 0;
    for test in functions(&code) {
        for row in rows_of(test) {
            assert!(page.contains(&format!("\n| {row} |")), "{test}: api/tests/COMPATIBILITY.md has no row {row}");
            numbered += 1;
        }
    }
    assert!(numbered > 90, "only {numbered} tests have a number");
}

#[test]
fn links_between_documents_lead_somewhere() {
    for path in pages() {
        let name = path.display();
        let (dir, text) = (path.parent().expect("a directory"), fs::read_to_string(&path).expect("a readable page"));
        let links = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for link in links.filter(|link| !link.contains(':')) {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() { path.clone() } else { dir.join(file) };
            assert!(target.exists(), "{name} links to {link}, which does not exist");
            let has_heading = || anchors(&fs::read_to_string(&target).expect("a page")).any(|it| it == anchor);
            assert!(anchor.is_empty() || has_heading(), "{name} links to {link}, which is no heading");
        }
    }
}

//! A hash of the simulated code. Results of seeds add up as long as it stays the same.
//!
//! The build script computes it from the sources that decide how a run goes, not from the program. So another profile,
//! another directory or a change of the output keeps it. Comments, paths, imports of our own items, and tests at the
//! end of a file do not count either. So moving a file or rewording it starts no new count.
//!
//! Dependencies are not read. The lock file and the compiler's version represent them.

use std::path::Path;

use xxhash_rust::xxh3::Xxh3;

/// Directories of the sources, from the workspace's root.
pub const DIRECTORIES: [&str; 7] =
    ["ledger/src", "raft/src", "events/src", "events/relay/src", "api/src", "services/src", "sim/src"];
/// Manifests that count, besides that of each crate.
pub const MANIFESTS: [&str; 2] = ["Cargo.toml", "Cargo.lock"];
/// Sources that start runs or show their results, and decide nothing.
const AROUND: [&str; 5] =
    ["sim/src/cli/", "sim/src/view/", "sim/src/main.rs", "sim/src/clients/export.rs", "sim/src/code_hash.rs"];

/// Returns whether the file at `path`, from the workspace's root, decides how a run goes.
pub fn decides(path: &str) -> bool {
    let is_test = path.ends_with("/tests.rs") || path.contains("/tests/");
    path.ends_with(".rs") && !is_test && !AROUND.iter().any(|around| path.starts_with(around))
}

/// Returns a source without the tests that end it.
pub fn without_tests(text: &str) -> &str {
    let begins = ["\n#[cfg(test)]\nmod tests {", "\n#[cfg(all(test, not(madsim)))]\nmod tests {"];
    let Some((code, tests)) = begins.iter().find_map(|begin| text.split_once(begin)) else { return text };
    // The tests are cut off only if no code follows them.
    if tests.trim_end().ends_with("\n}") && tests.matches("\n}\n").count() == 1 { code } else { text }
}

/// Returns the lines of a source that are code: no comments, no lists of modules, no imports of this workspace's items.
///
/// Other imports count: with `std::time::Instant` instead of the simulator's, the same lines run differently.
fn code_lines(text: &str) -> impl Iterator<Item = &str> {
    let mut in_import = false;
    text.lines().filter(move |line| {
        let line = line.trim_start();
        if line.is_empty() || line.starts_with("//") {
            return false;
        }
        let is_place = in_import || names_a_place(line);
        in_import = is_place && !line.ends_with(';');
        !is_place
    })
}

/// Returns whether a line begins an item that only names the location of other items.
fn names_a_place(line: &str) -> bool {
    let item = match line.strip_prefix("pub") {
        Some(rest) => rest.split_once(' ').map_or(rest, |(_, item)| item),
        None => line,
    };
    let own = ["use crate::", "use super::", "use self::", "use holdfast_"];
    (item.starts_with("mod ") && item.ends_with(';')) || own.iter().any(|own| item.starts_with(own))
}

/// Returns the lock file without this workspace's own packages, whose manifests name their dependencies.
pub fn without_own(lock: &str) -> String {
    let packages = lock.split("\n[[package]]\n");
    packages.filter(|package| !package.starts_with("name = ") || package.contains("\nsource = ")).collect()
}

/// Hashes the sources, each a path and its text, with the compiler's version. Their order does not matter.
pub fn hash(sources: &[(String, String)], compiler: &str) -> u64 {
    let mut texts: Vec<String> = sources.iter().map(|(path, text)| counted(path, text)).collect();
    texts.sort_unstable();
    let mut hasher = Xxh3::new();
    for text in std::iter::once(compiler).chain(texts.iter().map(String::as_str)) {
        hasher.update(&(text.len() as u64).to_le_bytes());
        hasher.update(text.as_bytes());
    }
    hasher.digest()
}

/// Returns the part of a file that counts.
fn counted(path: &str, text: &str) -> String {
    match Path::new(path).extension().and_then(|kind| kind.to_str()) {
        Some("rs") => code_lines(without_tests(text)).flat_map(|line| [line, "\n"]).collect(),
        Some("lock") => without_own(text),
        _ => text.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sources(texts: [(&str, &str); 2]) -> Vec<(String, String)> {
        texts.map(|(path, text)| (path.to_string(), text.to_string())).to_vec()
    }

    #[test]
    fn changed_code_changes_the_hash() {
        let code = [("ledger/src/state.rs", "fn apply() {}\n"), ("Cargo.lock", "version = 4\n")];
        let known = hash(&sources(code), "rustc 1");
        assert_eq!(hash(&sources([code[1], code[0]]), "rustc 1"), known, "the order does not count");
        assert_ne!(hash(&sources(code), "rustc 2"), known);
        for other in ["", "fn apply() { }\n", "fn apply() {}\nfn more() {}\n", "use std::fs;\nfn apply() {}\n"] {
            assert_ne!(hash(&sources([(code[0].0, other), code[1]]), "rustc 1"), known, "{other:?}");
        }
        assert_ne!(hash(&sources([code[0], (code[1].0, "version = 5\n")]), "rustc 1"), known);
    }

    #[test]
    fn moved_and_reworded_code_keeps_the_hash() {
        let hash = |path: &str, text: &str| hash(&sources([(path, text), ("Cargo.toml", "")]), "");
        let known = hash("raft/src/reads.rs", "fn read() {\n    wait();\n}\n");
        let reworded = "//! Reads.\n\n/// Reads.\nfn read() {\n    // Not before the leader answers.\n    wait();\n}\n";
        assert_eq!(hash("raft/src/reads.rs", reworded), known);
        let moved = "pub mod other;\npub(crate) use crate::{\n    A,\n    B,\n};\nuse holdfast_ledger::State;\n";
        assert_eq!(hash("raft/src/node/reads.rs", &format!("{moved}fn read() {{\n    wait();\n}}\n")), known);
        let inline_module = "mod other {\n}\n";
        assert_ne!(hash("raft/src/reads.rs", &format!("{inline_module}fn read() {{\n    wait();\n}}\n")), known);
    }

    #[test]
    fn only_tests_at_the_end_of_a_file_are_skipped() {
        let hash = |text: &str| hash(&sources([("raft/src/reads.rs", text), ("Cargo.toml", "")]), "");
        let tests = |body: &str| format!("fn read() {{}}\n\n#[cfg(test)]\nmod tests {{\n{body}}}\n");
        assert_eq!(hash(&tests("    fn one() {\n    }\n")), hash(&tests("")));
        let more = |body: &str| tests(body) + "\nfn more() {\n}\n";
        assert_ne!(hash(&more("    fn one() {}\n")), hash(&more("")));
    }

    #[test]
    fn dependencies_of_our_own_packages_count_once() {
        let hash = |lock: &str| hash(&sources([("Cargo.lock", lock), ("Cargo.toml", "")]), "");
        let lock = |own: &str, other: &str| {
            let own = format!("[[package]]\nname = \"own\"\nversion = \"0.1.0\"\ndependencies = [\n \"{own}\",\n]\n");
            let other = format!("[[package]]\nname = \"other\"\nversion = \"{other}\"\nsource = \"a registry\"\n");
            format!("version = 4\n\n{own}\n{other}")
        };
        assert_eq!(hash(&lock("one", "1.0.0")), hash(&lock("two", "1.0.0")));
        assert_ne!(hash(&lock("one", "1.0.0")), hash(&lock("one", "1.0.1")));
    }

    #[test]
    fn output_and_tests_decide_nothing() {
        for path in ["ledger/src/state.rs", "sim/src/run.rs", "sim/src/checks/mod.rs", "api/src/tickets/mod.rs"] {
            assert!(decides(path), "{path}");
        }
        for path in ["sim/src/cli/swarm.rs", "sim/src/view/page.html", "sim/src/main.rs", "ledger/src/sweep/tests.rs"] {
            assert!(!decides(path), "{path}");
        }
    }
}

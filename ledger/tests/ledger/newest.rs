//! Runs every story again in a cluster at a later version than its own, because new shops begin at the newest.
//!
//! The story's last `version` line names that version instead, so a story about an upgrade goes straight to it.
//! A story without such a line gets one at its top.
//!
//! The transcript at the newest version equals the story's own, except for the lines in `stories/newest/NAME.diff`.
//! Such a file begins with a comment that says why the difference is intended. `UPDATE_GOLDENFILES=1` rewrites the rest.

use std::error::Error;
use std::path::{Path, PathBuf};

use goldenscript::{Command, Context, Runner};
use holdfast_ledger::storage::store::MemoryStore;
use holdfast_ledger::version::{Version, Versions};
use similar::TextDiff;

use crate::story::Story;
use crate::transcripts::{assert_hashes, chosen, name_of};

/// The versions that were the newest of a release, since stories run at the newest. Each has a file of hashes.
const RELEASED: [Version; 3] = [9, 10, 11];

/// The stories that run only at their own version, with the reason.
const OPT_OUTS: [(&str, &str); 4] = [
    ("commands_of_version_2_need_version_2", "it shows what a cluster at version 1 rejects"),
    ("commands_of_version_3_need_version_3", "it shows what a cluster at version 2 rejects"),
    ("the_state_keeps_its_format", "it prints the hashes of states at versions 1 and 5"),
    ("the_version_is_raised_once_and_audited", "it is about the order of its raises"),
];

fn directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/ledger/stories/newest")
}

/// Returns the version to which a line of a story raises the cluster.
fn raise_in(line: &str) -> Option<Version> {
    line.trim_matches(['(', ')']).strip_prefix("version ")?.parse().ok()
}

/// Returns the story at `path` for a cluster at `version`. `None` if it opts out, or reaches that version by itself.
fn script_at(path: &Path, version: Version) -> Option<String> {
    if OPT_OUTS.iter().any(|(name, _)| *name == name_of(path)) {
        return None;
    }
    let written = std::fs::read_to_string(path).expect("a story");
    let mut lines: Vec<String> = written.lines().map(String::from).collect();
    match lines.iter_mut().rev().find_map(|line| Some((raise_in(line)?, line))) {
        Some((own, _)) if own >= version => return None,
        Some((own, line)) => *line = line.replace(&own.to_string(), &version.to_string()),
        None => lines.insert(0, format!("(version {version})\n---\nok\n")),
    }
    Some(lines.join("\n") + "\n")
}

/// A story that goes on after a line about an entity that a later version has not created, such as a rejected payment.
struct Lenient(Story<MemoryStore>);

impl Runner for Lenient {
    type Command = Command;

    fn run(&mut self, line: &Command, context: &Context) -> Result<String, Box<dyn Error>> {
        match self.0.run(line, context) {
            Err(error) if error.to_string().starts_with("nothing here is called") => Ok(error.to_string()),
            result => result,
        }
    }

    fn end_script(&mut self) -> Result<(), Box<dyn Error>> {
        self.0.end_script()
    }
}

/// Runs a script, and returns its transcript and the hash of all its states.
fn run(script: &str) -> Result<(String, u128), String> {
    let mut story = Lenient(Story::new(MemoryStore::default()));
    let transcript = goldenscript::generate(&mut story, script).map_err(|error| error.to_string())?;
    Ok((transcript, story.0.states_hash()))
}

/// Returns the lines that differ, without line numbers, so that an edit elsewhere in the story changes nothing.
fn difference(own: &str, newest: &str) -> String {
    let diff = TextDiff::from_lines(own, newest);
    let mut unified = diff.unified_diff();
    let lines = |hunk: String| hunk.split_once('\n').map_or(String::new(), |(_, lines)| format!("@@\n{lines}"));
    unified.context_radius(0).iter_hunks().map(|hunk| lines(hunk.to_string())).collect()
}

/// Compares a story at the newest version with its own transcript and its intended difference.
fn check_at_newest(path: &Path) -> Result<(), String> {
    let found = match script_at(path, Versions::SHIPPED.max) {
        Some(script) => difference(&script, &run(&script)?.0),
        None => String::new(),
    };
    let file = directory().join(format!("{}.diff", name_of(path)));
    let known = std::fs::read_to_string(&file).unwrap_or_default();
    let (reason, intended) = known.split_at(known.find("@@\n").unwrap_or(known.len()));
    if found != intended {
        if std::env::var_os("UPDATE_GOLDENFILES").is_none() {
            return Err(format!("its difference is\n{found}but the intended one is\n{intended}"));
        }
        let updated = match found.as_str() {
            "" => std::fs::remove_file(&file),
            _ => std::fs::write(&file, format!("{reason}{found}")),
        };
        updated.expect("a writable file");
    }
    if !found.is_empty() && !reason.starts_with("# ") {
        return Err(format!("{} must begin with a comment that gives the reason", file.display()));
    }
    Ok(())
}

#[test]
fn stories_differ_at_the_newest_version_only_as_intended() {
    let failure = |path: &PathBuf| check_at_newest(path).err().map(|error| format!("{}: {error}", name_of(path)));
    let failures: Vec<String> = chosen().iter().filter_map(failure).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Shops run at these versions, so a later build must decide every story there as the release did.
#[test]
fn stories_keep_their_hashes_at_released_versions() {
    for version in RELEASED {
        assert_hashes(&format!("story_hashes_at_{version}.txt"), |path| {
            let script = script_at(path, version)?;
            Some(run(&script).unwrap_or_else(|error| panic!("{} at version {version}: {error}", name_of(path))).1)
        });
    }
}

#[test]
fn every_difference_and_opt_out_has_its_story() {
    let files = std::fs::read_dir(directory()).expect("a directory").map(|file| file.expect("a file").path());
    for name in files.map(|path| name_of(&path)).chain(OPT_OUTS.iter().map(|(name, _)| name.to_string())) {
        assert!(directory().with_file_name(format!("{name}.txt")).exists(), "no story is called {name}");
    }
}

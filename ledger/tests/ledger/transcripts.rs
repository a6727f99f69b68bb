//! Runs the stories on the store in memory. See [`crate::story`] for their form and for how to regenerate them.

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

use holdfast_ledger::storage::store::MemoryStore;

use crate::assert_golden;
use crate::hash_store::HashStore;
use crate::story::{Story, replay, stories};

/// Returns all stories, or only the one that `STORY` names.
pub fn chosen() -> Vec<PathBuf> {
    let Some(name) = std::env::var_os("STORY") else { return all() };
    let story = all().into_iter().find(|path| path.file_stem() == Some(&name));
    vec![story.unwrap_or_else(|| panic!("no story is called {}", name.display()))]
}

pub fn name_of(story: &Path) -> String {
    story.file_stem().expect("a name").to_string_lossy().into()
}

fn all() -> Vec<PathBuf> {
    let directory = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/ledger/stories"));
    let stories = stories(directory).expect("the folder of the stories");
    assert!(stories.len() >= 40, "only {} stories found", stories.len());
    stories
}

/// Every story has the transcript in its file. All are run, also after one that differs.
#[test]
fn stories_have_their_transcripts() {
    let differs = |path: &PathBuf| {
        let mut story = Story::new(MemoryStore::default());
        match catch_unwind(AssertUnwindSafe(|| goldenscript::run(&mut story, path))) {
            Ok(told) => told.inspect_err(|error| eprintln!("{}: {error}", path.display())).is_err(),
            Err(_) => true,
        }
    };
    let differ: Vec<_> = chosen().into_iter().filter(differs).collect();
    assert!(differ.is_empty(), "these stories differ: {differ:#?}");
}

/// The stories have the same transcripts on another kind of store, and write the rows that they have always written.
/// Two builds in one cluster must write the same bytes, so the hash of a story changes only with that story.
#[test]
fn stories_write_the_same_rows_on_another_store() {
    assert_hashes("story_hashes.txt", |path| {
        Some(replay(path, HashStore::default()).unwrap_or_else(|differs| panic!("{differs}")))
    });
}

/// Asserts that a golden file has the `hash` of each chosen story, and no line for a story without one.
pub fn assert_hashes(file: &str, hash: impl Fn(&Path) -> Option<u128>) {
    let chosen = chosen();
    assert_golden(file, |known| {
        let line = |path: &PathBuf| {
            let name = name_of(path) + " ";
            if !chosen.contains(path) {
                return known.lines().find(|line| line.starts_with(&name)).map(|line| format!("{line}\n"));
            }
            hash(path).map(|hash| format!("{name}{hash:032x}\n"))
        };
        all().iter().filter_map(line).collect()
    });
}

/// Every command's file names its stories, and these exist.
#[test]
fn commands_name_their_stories() {
    let sources = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/src"));
    let told: BTreeSet<String> = all().iter().map(|path| name_of(path).replace('_', " ")).collect();
    let mut paths = vec![sources.join("commands"), sources.join("compat/refunds")];
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(std::fs::read_dir(path).expect("a directory").map(|file| file.expect("a file").path()));
            continue;
        }
        let text = std::fs::read_to_string(&path).expect("a source");
        let head: String = text.lines().take_while(|line| line.starts_with("//!")).map(|line| &line[3..]).collect();
        let Some((_, named)) = head.split_once("Story:").or_else(|| head.split_once("Stories:")) else {
            assert!(path.ends_with("mod.rs"), "{} names no story", path.display());
            continue;
        };
        for name in named.split('"').skip(1).step_by(2) {
            assert!(told.contains(name), "{}: no story is called {name:?}", path.display());
        }
    }
}

/// A transcript that differs is reported, so the tests above can fail.
#[test]
fn a_changed_story_is_noticed() {
    let path = all().into_iter().find(|path| path.ends_with("two_buyers_one_ticket.txt")).expect("that story");
    let told = std::fs::read_to_string(&path).expect("a story");
    let changed = told.replace("carol: refused: ticket_reserved", "carol: ok");
    assert_ne!(told, changed);
    let directory = std::env::temp_dir().join(format!("holdfast-stories-{}", std::process::id()));
    std::fs::create_dir_all(&directory).expect("a directory");
    let copy = directory.join("changed.txt");
    std::fs::write(&copy, changed).expect("a file");
    let differs = replay(&copy, MemoryStore::default());
    std::fs::remove_dir_all(&directory).expect("the folder goes");
    assert!(differs.is_err_and(|differs| differs.contains("ticket_reserved")), "the first line that differs is named");
}

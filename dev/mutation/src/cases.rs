//! The cases that may catch a mutation: the simulator's seeds, and tests.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, iter};

use xxhash_rust::xxh3::xxh3_64;

use crate::Result;

/// The ledger's stories, from the root of the sources.
const STORIES: &str = "ledger/tests/ledger/stories";
/// The beginnings of the names of the tests that run all stories, or the one that `STORY` names.
const STORY_TESTS: [&str; 2] = ["transcripts::stories_", "newest::stories_"];

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Case {
    Seed { simulator: PathBuf, seed: u64 },
    Test { program: PathBuf, name: String, story: Option<PathBuf> },
}

/// Lists the tests of a program. Each story in `source` is a case, so a mutation runs only those that reach it.
pub fn tests_of(program: &Path, source: &Path) -> Result<Vec<Case>> {
    let paths = fs::read_dir(source.join(STORIES))?.flatten().map(|file| file.path());
    let mut stories: Vec<_> = paths.filter(|path| path.is_file()).map(Some).collect();
    stories.sort();
    let listed = Command::new(program).arg("--list").output();
    let listed = String::from_utf8(listed.map_err(|error| format!("{}: {error}", program.display()))?.stdout)?;
    let mut tests = Vec::new();
    for name in listed.lines().filter_map(|line| line.strip_suffix(": test")) {
        let runs_stories = STORY_TESTS.iter().any(|tests| name.starts_with(tests));
        let stories = if runs_stories { stories.clone() } else { vec![None] };
        tests.extend(stories.into_iter().map(|story| Case::Test { program: program.into(), name: name.into(), story }));
    }
    Ok(tests)
}

/// Returns for each case a key that changes with all that decides its result: its command, program and story.
pub fn keys(cases: &[Case]) -> Result<Vec<u64>> {
    let files: BTreeSet<&PathBuf> = cases.iter().flat_map(Case::files).collect();
    let mut hashes = BTreeMap::new();
    for file in files {
        hashes.insert(file, xxh3_64(&fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?));
    }
    let key = |case: &Case| {
        let contents: Vec<u64> = case.files().map(|file| hashes[file]).collect();
        xxh3_64(format!("{:?} {contents:?}", case.command()).as_bytes())
    };
    Ok(cases.iter().map(key).collect())
}

impl Case {
    pub fn is_seed(&self) -> bool {
        matches!(self, Case::Seed { .. })
    }

    /// Returns the command that runs it, as the arguments of `env`.
    pub fn command(&self) -> Vec<OsString> {
        match self {
            Case::Seed { simulator, seed } => {
                vec![simulator.into(), "run".into(), "--seed".into(), seed.to_string().into()]
            }
            Case::Test { program, name, story } => {
                let story = story.iter().map(|story| format!("STORY={}", stem(story)).into());
                story.chain([program.into(), "--exact".into(), name.into()]).collect()
            }
        }
    }

    pub fn name(&self) -> String {
        match self {
            Case::Seed { seed, .. } => format!("seed {seed}"),
            Case::Test { name, story, .. } => format!("`{}`", story.as_deref().map_or(name.clone(), stem)),
        }
    }

    fn files(&self) -> impl Iterator<Item = &PathBuf> {
        match self {
            Case::Seed { simulator, .. } => iter::once(simulator).chain(&None),
            Case::Test { program, story, .. } => iter::once(program).chain(story),
        }
    }
}

fn stem(file: &Path) -> String {
    file.file_stem().unwrap_or_default().to_string_lossy().into()
}

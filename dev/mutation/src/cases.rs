//! The cases that may notice a mutation: the simulator's seeds, the seeds of the ledger's walk, and tests.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use xxhash_rust::xxh3::xxh3_64;

use crate::Result;

/// The test that runs the story which `STORY` names, and the directory of the stories in its crate.
const STORY_TEST: &str = "transcripts::stories_have_their_transcripts";
const STORIES: &str = "tests/ledger/stories";
/// The test that walks the seeds which `WALK_FIRST` and `WALK_SEEDS` name.
const WALK_TEST: &str = "whole_walk::many_seeds_pass_and_every_command_is_accepted";

/// The kinds of cases, in the order in which a mutation meets them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    Seeds,
    Walk,
    /// Tests, stories and scenarios.
    Tests,
}

impl Stage {
    pub const ALL: [Stage; 3] = [Stage::Seeds, Stage::Walk, Stage::Tests];
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Case {
    pub stage: Stage,
    pub name: String,
    /// Whether the program is the simulator, which prints its trace's hash and the check that failed.
    pub is_simulated: bool,
    pub program: PathBuf,
    pub arguments: Vec<String>,
    pub variables: Vec<(&'static str, String)>,
    /// The directory in which it runs.
    pub dir: PathBuf,
    /// The story or the scenario that it reads.
    input: Option<PathBuf>,
}

impl Case {
    pub fn seed(simulator: &Path, seed: u64) -> Case {
        Case {
            stage: Stage::Seeds,
            name: format!("seed {seed}"),
            is_simulated: true,
            program: simulator.into(),
            arguments: vec!["run".into(), "--seed".into(), seed.to_string()],
            variables: Vec::new(),
            dir: ".".into(),
            input: None,
        }
    }

    fn test(program: &Path, dir: &Path, name: &str) -> Case {
        Case {
            stage: Stage::Tests,
            name: format!("`{name}`"),
            is_simulated: false,
            program: program.into(),
            arguments: vec!["--exact".into(), name.into()],
            variables: Vec::new(),
            dir: dir.into(),
            input: None,
        }
    }
}

/// Lists the scenarios in `dir`.
pub fn scenarios(simulator: &Path, dir: &Path) -> Result<Vec<Case>> {
    let scenario = |(name, file): (String, PathBuf)| Case {
        stage: Stage::Tests,
        name: format!("scenario `{name}`"),
        arguments: vec!["replay".into(), file.display().to_string()],
        input: Some(file),
        ..Case::seed(simulator, 0)
    };
    Ok(files(dir, "toml")?.into_iter().map(scenario).collect())
}

/// Lists the tests of a program whose crate is in `dir`. Each story is a case, and so is each of `walks` seeds.
pub fn tests_of(program: &Path, dir: &Path, walks: u64) -> Result<Vec<Case>> {
    let list = |arguments: &[&str]| -> Result<BTreeSet<String>> {
        let listed = Command::new(program).arg("--list").args(arguments).output();
        let listed = listed.map_err(|error| format!("{}: {error}", program.display()))?;
        if !listed.status.success() {
            return Err(format!("{}: {}", program.display(), String::from_utf8_lossy(&listed.stderr)).into());
        }
        let text = String::from_utf8(listed.stdout)?;
        Ok(text.lines().filter_map(|line| line.strip_suffix(": test")).map(String::from).collect())
    };
    let (ignored, mut cases) = (list(&["--ignored"])?, Vec::new());
    for name in list(&[])? {
        let test = Case::test(program, dir, &name);
        match name.as_str() {
            STORY_TEST => cases.extend(files(&dir.join(STORIES), "txt")?.into_iter().map(|(story, file)| Case {
                name: format!("story `{story}`"),
                variables: vec![("STORY", story)],
                input: Some(file),
                ..test.clone()
            })),
            WALK_TEST => cases.extend((0..walks).map(|seed| Case {
                stage: Stage::Walk,
                name: format!("walk {seed}"),
                arguments: vec!["--ignored".into(), "--exact".into(), name.clone()],
                variables: vec![("WALK_FIRST", seed.to_string()), ("WALK_SEEDS", "1".into())],
                ..test.clone()
            })),
            _ if ignored.contains(&name) => {}
            _ => cases.push(test),
        }
    }
    Ok(cases)
}

/// Returns the files in `dir` that have this extension, by their names without it.
fn files(dir: &Path, extension: &str) -> Result<BTreeMap<String, PathBuf>> {
    let paths = fs::read_dir(dir).map_err(|error| format!("{}: {error}", dir.display()))?.flatten().map(|it| it.path());
    let named = |path: PathBuf| Some((path.file_stem()?.to_string_lossy().into(), path));
    Ok(paths.filter(|path| path.extension().is_some_and(|it| it == extension)).filter_map(named).collect())
}

/// Returns for each case a key that changes with all that decides its result: its command, program and input.
pub fn keys(cases: &[Case]) -> Result<Vec<u64>> {
    let files: BTreeSet<&PathBuf> = cases.iter().flat_map(|case| case.input.iter().chain([&case.program])).collect();
    let mut hashes = BTreeMap::new();
    for file in files {
        hashes.insert(file, xxh3_64(&fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?));
    }
    let key = |case: &Case| {
        let contents = (hashes[&case.program], case.input.as_ref().map(|file| hashes[file]));
        xxh3_64(format!("{:?} {:?} {contents:?}", case.arguments, case.variables).as_bytes())
    };
    Ok(cases.iter().map(key).collect())
}

//! The cases that may catch a mutation: the simulator's seeds, or the ledger's own tests. Both are numbered from 0.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::Result;

pub enum Cases {
    Seeds {
        simulator: PathBuf,
        count: u64,
    },
    /// Each test's program and name.
    Tests(Vec<(PathBuf, String)>),
}

impl Cases {
    /// Lists the tests of these programs.
    pub fn tests_of(programs: &[PathBuf]) -> Result<Cases> {
        let mut tests = Vec::new();
        for program in programs {
            let listed = Command::new(program).arg("--list").output();
            let listed = String::from_utf8(listed.map_err(|error| format!("{}: {error}", program.display()))?.stdout)?;
            let names = listed.lines().filter_map(|line| line.strip_suffix(": test"));
            tests.extend(names.map(|name| (program.clone(), name.to_string())));
        }
        Ok(Cases::Tests(tests))
    }

    pub fn are_tests(&self) -> bool {
        matches!(self, Cases::Tests(_))
    }

    pub fn count(&self) -> u64 {
        match self {
            Cases::Seeds { count, .. } => *count,
            Cases::Tests(tests) => tests.len() as u64,
        }
    }

    /// Returns whether these cases have to catch the mutations of a file.
    pub fn cover(&self, file: &str) -> bool {
        file.starts_with("ledger/") == self.are_tests()
    }

    /// Returns the program and the arguments that run a case.
    pub fn command(&self, case: u64) -> (&Path, Vec<String>) {
        match self {
            Cases::Seeds { simulator, .. } => (simulator, vec!["run".into(), "--seed".into(), case.to_string()]),
            Cases::Tests(tests) => (&tests[case as usize].0, vec!["--exact".into(), self.name(case)]),
        }
    }

    pub fn name(&self, case: u64) -> String {
        match self {
            Cases::Seeds { .. } => format!("seed {case}"),
            Cases::Tests(tests) => tests[case as usize].1.clone(),
        }
    }

    /// Returns a hash of all that decides the results: the programs, and the files in `stories` that tests read.
    pub fn hash(&self, stories: &Path) -> Result<u64> {
        let mut files: Vec<PathBuf> = (0..self.count()).map(|case| self.command(case).0.into()).collect();
        if self.are_tests() {
            files.extend(fs::read_dir(stories)?.flatten().map(|entry| entry.path()));
        }
        files.sort();
        files.dedup();
        files.iter().try_fold(0, |hash, file| {
            Ok(xxh3_64_with_seed(&fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?, hash))
        })
    }
}

//! The cases that may catch a mutation: the simulator's seeds, and tests.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use xxhash_rust::xxh3::xxh3_64;

use crate::Result;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Case {
    Seed { simulator: PathBuf, seed: u64 },
    Test { program: PathBuf, name: String },
}

/// Lists the tests of a program.
pub fn tests_of(program: &Path) -> Result<Vec<Case>> {
    let listed = Command::new(program).arg("--list").output();
    let listed = String::from_utf8(listed.map_err(|error| format!("{}: {error}", program.display()))?.stdout)?;
    let names = listed.lines().filter_map(|line| line.strip_suffix(": test"));
    Ok(names.map(|name| Case::Test { program: program.into(), name: name.into() }).collect())
}

/// Returns for each case a key that changes with all that decides its result: its command and its program.
pub fn keys(cases: &[Case]) -> Result<Vec<u64>> {
    let files: BTreeSet<&PathBuf> = cases.iter().map(Case::program).collect();
    let mut hashes = BTreeMap::new();
    for file in files {
        hashes.insert(file, xxh3_64(&fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?));
    }
    let key = |case: &Case| xxh3_64(format!("{:?} {}", case.command(), hashes[case.program()]).as_bytes());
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
            Case::Test { program, name } => vec![program.into(), "--exact".into(), name.into()],
        }
    }

    pub fn name(&self) -> String {
        match self {
            Case::Seed { seed, .. } => format!("seed {seed}"),
            Case::Test { name, .. } => format!("`{name}`"),
        }
    }

    fn program(&self) -> &PathBuf {
        match self {
            Case::Seed { simulator: program, .. } | Case::Test { program, .. } => program,
        }
    }
}

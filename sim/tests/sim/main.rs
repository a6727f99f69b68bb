//! The simulator's own tests, which are whole runs. They are one binary, because each binary links the whole cluster.

#![cfg(madsim)]

mod command;
#[allow(dead_code, reason = "its `main` runs only as a program")]
#[path = "../../examples/lost_update.rs"]
mod example;
mod families;
mod long;
mod manual;
mod outside;
mod planted;
mod reliability;
mod scenarios;
mod selects;
mod smoke;
mod swarm;
mod workloads;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

/// Runs the simulator's binary.
fn sim(arguments: &[&str]) -> Output {
    sim_in(Path::new("."), arguments)
}

fn sim_in(directory: &Path, arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_sim")).current_dir(directory).args(arguments).output().expect("the command starts")
}

fn printed(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Creates an empty directory for one test.
fn directory(name: &str) -> PathBuf {
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&directory);
    fs::create_dir_all(&directory).expect("a directory");
    directory
}

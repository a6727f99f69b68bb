//! The simulator's own tests, which are whole runs. They are one binary, because each binary links the whole cluster.

#![cfg(madsim)]

mod command;
mod families;
mod long;
mod manual;
mod planted;
mod reliability;
mod scenarios;
mod selects;
mod smoke;
mod swarm;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use holdfast_sim::schedule::Schedule;
use holdfast_sim::schedule::from_seed::Size;

/// Returns an ordinary run without faults.
fn plain(seed: u64, size: Size) -> Schedule {
    Schedule { nodes: size.nodes, ..Schedule::plain(seed, size.duration_ms) }
}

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

//! The short form of `holdfast-bench drill`: it works, and has both ledgers. Speed is never tested.

use std::path::Path;
use std::process::Command;

#[test]
fn both_ledgers_are_drilled() {
    let bench = Path::new(env!("CARGO_BIN_EXE_holdfast-bench"));
    let mut command = Command::new(bench);
    command.args(["drill", "--purchases", "10", "--holdfast"]).arg(bench.with_file_name("holdfast"));
    let output = command.output().expect("it starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let table = String::from_utf8_lossy(&output.stdout);
    assert!(table.contains("\n| 10 | ") && table.contains("\n| 100 | "), "{table}");
}

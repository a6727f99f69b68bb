//! The short form of `holdfast-bench archive`: it works, and has all its figures. Speed is never tested.

use std::path::Path;
use std::process::Command;

#[test]
fn the_table_has_all_its_figures() {
    let bench = Path::new(env!("CARGO_BIN_EXE_holdfast-bench"));
    let holdfast = bench.with_file_name("holdfast");
    assert!(holdfast.exists(), "{} is missing: build the whole workspace", holdfast.display());
    let mut command = Command::new(bench);
    command.args(["archive", "--rounds", "1", "--seconds", "1", "--holdfast"]).arg(&holdfast);
    let output = command.output().expect("it starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let table = String::from_utf8_lossy(&output.stdout);
    let rows = ["| cost in throughput", "| replay of", "| acknowledged writes"].map(|row| table.matches(row).count());
    assert!(rows == [1, 6, 1] && !table.contains("NaN") && !table.contains("inf"), "{table}");
}

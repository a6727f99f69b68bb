//! The short form of `holdfast-bench greedy`: it works, and has all its figures. Speed is never tested.

use std::path::Path;
use std::process::Command;

#[test]
fn buyers_buy_while_the_greedy_address_is_served() {
    let bench = Path::new(env!("CARGO_BIN_EXE_holdfast-bench"));
    let holdfast = bench.with_file_name("holdfast");
    assert!(holdfast.exists(), "{} is missing: build the whole workspace", holdfast.display());
    let mut command = Command::new(bench);
    command.args(["greedy", "--rounds", "1", "--seconds", "2", "--holdfast"]).arg(&holdfast);
    let output = command.output().expect("it starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let table = String::from_utf8_lossy(&output.stdout);
    assert!(["| loss | ", "| failed purchases | 0 |", " × 200"].iter().all(|part| table.contains(part)), "{table}");
}

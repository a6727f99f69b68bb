//! The short form of `holdfast-bench orders`: it works, and has all its figures. Speed is never tested.

use std::path::Path;
use std::process::Command;

#[test]
fn both_prices_every_search_and_the_door_are_measured() {
    let bench = Path::new(env!("CARGO_BIN_EXE_holdfast-bench"));
    let holdfast = bench.with_file_name("holdfast");
    assert!(holdfast.exists(), "{} is missing: build the whole workspace", holdfast.display());
    let mut command = Command::new(bench);
    command.args(["orders", "--orders", "500", "--holdfast"]).arg(&holdfast);
    let output = command.output().expect("it starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tables = String::from_utf8_lossy(&output.stdout);
    assert_eq!((tables.matches(" µs |").count(), tables.matches(" ms |").count()), (4, 8), "{tables}");
}

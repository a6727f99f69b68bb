//! The short form of `holdfast-bench stadium`: both copies equal the ledger after two failovers. Speed is never tested.

use std::path::{Path, PathBuf};
use std::process::Command;

#[test]
fn a_server_sells_out_and_stays_in_step_through_two_failovers() {
    let bench = Path::new(env!("CARGO_BIN_EXE_holdfast-bench"));
    let told = std::env::var_os("HOLDFAST_TOOLS").map(PathBuf::from);
    let tools = told.into_iter().chain(bench.ancestors().map(|dir| dir.join("tools")));
    let broker = tools.map(|dir| dir.join("nats-server")).find(|file| file.exists()).expect("the test tools");
    let mut command = Command::new(bench);
    command.args(["stadium", "--seats", "600", "--holdfast"]).arg(bench.with_file_name("holdfast"));
    let output = command.arg("--nats-server").arg(broker).output().expect("it starts");
    let log = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && log.matches("the leader is killed").count() == 2, "{log}");
    assert!(String::from_utf8_lossy(&output.stdout).contains("\n| 600 | "));
}

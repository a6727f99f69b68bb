//! The binary on the CPU types of virtual machines, which QEMU emulates.

#![cfg(target_arch = "x86_64")]

use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

use holdfast_cli::testbed::cluster::{Cluster, Plan};

use crate::backups::sell;
use crate::support::{TestDir, assert_verified, plan, program, skip, text};

/// Proxmox's default type, `x86-64-v2-AES`. It has neither PCLMULQDQ nor AVX.
const V2_AES: &str = "qemu64,+aes,+popcnt,+pni,+sse4.1,+sse4.2,+ssse3";

/// Writes a script that runs the binary, after the words of `emulator`.
fn write_script(script: &Path, emulator: &str) {
    std::fs::write(script, format!("#!/bin/sh\nexec {emulator} '{}' \"$@\"\n", program().display())).expect("written");
    std::fs::set_permissions(script, PermissionsExt::from_mode(0o755)).expect("executable");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_takes_writes_without_pclmulqdq() {
    let dir = TestDir::new();
    let script = dir.path().join("holdfast");
    // Emulation is too slow for the timeouts of a cluster that forms.
    write_script(&script, "");
    let mut cluster = Cluster::start(Plan { program: script.clone(), ..plan(dir.path(), 1) }).await.expect("it starts");
    cluster.kill(0);
    write_script(&script, &format!("qemu-x86_64 -cpu {V2_AES}"));
    // Recovery writes table files, whose long blocks are checksummed in another way than short records.
    cluster.restart(0).expect("it starts");
    sell(&cluster, "seller").await;
    cluster.kill(0);
    assert_verified(&cluster.members[0].data);
}

#[test]
fn the_binary_names_the_lack_of_sse_4_2() {
    if option_env!("ROCKSDB_LIB_DIR").is_none() {
        return skip("this build does not use the RocksDB of `make`");
    }
    let output = Command::new("qemu-x86_64").args(["-cpu", "qemu64"]).arg(program()).arg("version").output();
    let output = output.expect("QEMU is installed");
    assert!(output.status.code() == Some(3) && text(&output.stderr).contains("lacks SSE 4.2"), "{output:?}");
}

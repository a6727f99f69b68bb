//! The binary on the CPU types of virtual machines, which QEMU emulates.

#![cfg(target_arch = "x86_64")]

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use holdfast_cli::testbed::cluster::{Cluster, Plan};

use crate::backups::sell;
use crate::support::{assert_verified, plan, program, skip, text};

/// Proxmox's default type, `x86-64-v2-AES`. It has neither PCLMULQDQ nor AVX.
const V2_AES: &str = "qemu64,+aes,+popcnt,+pni,+sse4.1,+sse4.2,+ssse3";

/// Returns a script that runs the binary on this CPU.
fn emulated(dir: &Path, cpu: &str) -> PathBuf {
    let script = dir.join("holdfast");
    let content = format!("#!/bin/sh\nexec qemu-x86_64 -cpu {cpu} '{}' \"$@\"\n", program().display());
    std::fs::write(&script, content).expect("written");
    std::fs::set_permissions(&script, PermissionsExt::from_mode(0o755)).expect("executable");
    script
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_takes_writes_without_pclmulqdq() {
    let dir = tempfile::tempdir().expect("a directory");
    let plan = Plan { program: emulated(dir.path(), V2_AES), ..plan(dir.path(), 1) };
    let mut cluster = Cluster::start(plan).await.expect("it starts");
    sell(&cluster, "seller").await;
    // Stopping writes table files, whose long blocks are checksummed in another way than short records.
    assert_eq!(cluster.stop(0).expect("it stops"), Some(0));
    assert_verified(&cluster.members[0].data);
}

#[test]
fn a_node_names_the_lack_of_sse_4_2() {
    if option_env!("ROCKSDB_LIB_DIR").is_none() {
        return skip("this build does not use the RocksDB of `make`");
    }
    let dir = tempfile::tempdir().expect("a directory");
    let mut serve = Command::new(emulated(dir.path(), "qemu64"));
    serve.args(["serve", "--bootstrap", "--stop-with-stdin", "--data"]).arg(dir.path().join("data"));
    serve.args(["--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--operator", "127.0.0.1:0"]);
    let mut child = serve.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("it starts");
    let _open = child.stdin.take();
    let output = child.wait_with_output().expect("it ends");
    assert!(output.status.code() == Some(3) && text(&output.stderr).contains("lacks SSE 4.2"), "{output:?}");
}

//! Runs a test again as the first process of new namespaces.
//!
//! When that process ends, the kernel removes everything else with it: processes, mounts, network and files, which are
//! in memory.

use std::path::Path;
use std::process::{Command, Stdio};

use crate::support::text;

/// Tells the second run that it is the one inside.
const INSIDE: &str = "TEST_IS_INSIDE_NAMESPACES";
/// The directory for everything that the test writes. It is in memory, and in the mount namespace of the test alone.
const FOLDER: &str = "/run";
/// Longer than a run inside takes on a busy machine.
const LIMIT_S: &str = "900";
const UNSHARE: [&str; 7] = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
/// Everything that the tests need of the machine, tried in namespaces that end at once.
const TRY: &str = "mount -t tmpfs tmpfs /run && ip link add pods type bridge && ip netns add pod \
    && ip link add one type veth peer name eth0 netns pod && ip -n pod rule add ipproto tcp dport 1-2 blackhole \
    && setpriv --no-new-privs true";

/// Returns the directory for the test's files, in the run inside. The run outside starts that one, checks its result,
/// and gets `None`.
pub fn directory(test: &str) -> Option<&'static Path> {
    if std::env::var_os(INSIDE).is_none() {
        run(test);
        return None;
    }
    assert!(Command::new("mount").args(["-t", "tmpfs", "tmpfs", FOLDER]).status().expect("mount").success());
    Some(Path::new(FOLDER))
}

/// Runs a test of this program in new namespaces, where the machine allows that.
fn run(test: &str) {
    match Command::new(UNSHARE[0]).args(&UNSHARE[1..]).args(["sh", "-c", TRY]).output() {
        Ok(tried) if tried.status.success() => {}
        Ok(tried) => {
            return crate::support::skip(&format!("namespaces are not allowed here: {}", text(&tried.stderr).trim()));
        }
        Err(error) => return crate::support::skip(&format!("no namespaces without unshare: {error}")),
    }
    // Each link of this chain ends with the one before it. `unshare` ignores SIGTERM.
    let ended = Command::new("setpriv")
        .args(["--pdeathsig", "KILL", "timeout", "--signal=KILL", LIMIT_S, "setpriv", "--pdeathsig", "KILL"])
        .args(UNSHARE)
        .arg(std::env::current_exe().expect("this program"))
        .args(["--exact", test, "--nocapture"])
        .env(INSIDE, "yes")
        .stdin(Stdio::null())
        .output()
        .expect("setpriv");
    let output = format!("{}{}", text(&ended.stdout), text(&ended.stderr));
    assert!(ended.status.success() && output.contains("1 passed"), "{}: {output}", ended.status);
}

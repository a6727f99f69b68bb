//! Real processes join, vote, transfer leadership and leave, by the commands of `holdfast cluster`.

mod bad_input;
mod degraded;
mod places;
mod preference;
mod problems;
mod quorum;
mod removal;
mod scaling;
mod second_process;
mod tokens;
mod twins;
mod unfinished;

use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use holdfast_cli::testbed::cluster::Cluster;
use serde_json::Value;

use crate::support::{WAIT, holdfast, http, text, until};

/// Runs `holdfast cluster … --json` against the node at `index`. Returns the exit code and the output.
pub fn ask(cluster: &Cluster, index: usize, args: &[&str]) -> (i32, Value) {
    let operator = cluster.members[index].operator.to_string();
    let output = holdfast(&[&["cluster"], args, &["--json", "--operator", &operator]].concat());
    let printed = text(&output.stdout);
    let json = serde_json::from_str(&printed)
        .unwrap_or_else(|error| panic!("{args:?}: {error}: {printed}{}", text(&output.stderr)));
    (output.status.code().unwrap_or(-1), json)
}

/// Runs [`ask`], which must succeed.
pub fn done(cluster: &Cluster, index: usize, args: &[&str]) -> Value {
    let (code, json) = ask(cluster, index, args);
    assert_eq!(code, 0, "{args:?}: {json}");
    json
}

/// Runs [`ask`], which the cluster must reject with this code.
pub fn refused(cluster: &Cluster, index: usize, args: &[&str], code: &str) {
    let (exit, json) = ask(cluster, index, args);
    assert_eq!((exit, json["error"]["code"].as_str()), (7, Some(code)), "{args:?}: {json}");
}

/// Returns the id of the node at `index`.
pub async fn id(cluster: &Cluster, index: usize) -> u64 {
    cluster.status().await[index].as_ref().expect("it answers").node_id
}

/// Returns how many members vote, as the leader knows them.
pub fn voters(cluster: &Cluster, index: usize) -> usize {
    done(cluster, index, &["status"])["before"]["voters"].as_array().expect("voters").len()
}

/// Waits until `count` members vote.
pub async fn wait_for_voters(cluster: &Cluster, index: usize, count: usize) {
    let reached = |all: &[Option<holdfast_cli::node::operator::StatusView>]| {
        all[index].as_ref().is_some_and(|status| status.members.iter().filter(|member| member.voter).count() == count)
    };
    cluster.wait_for("so many vote", reached).await.expect("so many vote");
}

/// Returns the status of `/readyz` at the operator listener of the node at `index`.
async fn readyz(cluster: &Cluster, index: usize) -> u16 {
    let url = format!("http://{}/readyz", cluster.members[index].operator);
    http(WAIT).get(url).send().await.expect("a response").status().as_u16()
}

/// Returns whether the output of `cluster status` has this problem.
fn has_problem(status: &Value, node_id: u64, kind: &str) -> bool {
    status["problems"].as_array().is_some_and(|all| all.iter().any(|it| it["node_id"] == node_id && it["kind"] == kind))
}

/// Delays every sync of a node, until it is dropped.
struct SlowSyncs(Child);

impl SlowSyncs {
    fn of(cluster: &Cluster, index: usize, delay: Duration) -> SlowSyncs {
        let pid = cluster.members[index].pid().expect("it runs");
        let mut strace = Command::new("strace");
        strace.args(["-f", "-qq", "-o", "/dev/null", "-p", &pid.to_string(), "-e", "trace=fsync,fdatasync"]);
        strace.args(["-e", &format!("inject=fsync,fdatasync:delay_enter={}ms", delay.as_millis())]);
        let slow = SlowSyncs(strace.stdin(Stdio::null()).spawn().expect("strace is installed"));
        let is_traced = |thread: std::fs::DirEntry| {
            !std::fs::read_to_string(thread.path().join("status")).is_ok_and(|it| it.contains("TracerPid:\t0\n"))
        };
        let started = Instant::now();
        while !std::fs::read_dir(format!("/proc/{pid}/task")).expect("its threads").flatten().all(is_traced) {
            assert!(started.elapsed() < WAIT, "strace does not attach");
            std::thread::sleep(Duration::from_millis(10));
        }
        slow
    }
}

impl Drop for SlowSyncs {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn log(cluster: &Cluster, index: usize) -> String {
    std::fs::read_to_string(&cluster.members[index].log).expect("its log")
}

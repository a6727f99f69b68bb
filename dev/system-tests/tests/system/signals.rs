//! How a node handles signals, and a log that nobody reads.

use std::process::{Command, Stdio};

use holdfast_cli::testbed::cluster::Cluster;
use holdfast_measure::ports::free_port;
use rustix::process::{Pid, Signal, kill_process};

use crate::support::{TestDir, WAIT, cluster, http, plan, program, until};

pub fn send(pid: u32, signal: Signal) {
    kill_process(Pid::from_raw(pid as i32).expect("a process id"), signal).expect("the process exists");
}

async fn status(url: &str) -> Option<u16> {
    http(WAIT).get(url).send().await.ok().map(|response| response.status().as_u16())
}

#[tokio::test(flavor = "multi_thread")]
async fn sighup_does_not_stop_a_node() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 1).await;
    send(cluster.members[0].pid().expect("it runs"), Signal::HUP);
    let log = cluster.members[0].log.clone();
    until("it logs the signal", async || std::fs::read_to_string(&log).expect("its log").contains("SIGHUP")).await;
    assert_eq!(cluster.stop(0).expect("it stops"), Some(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn after_sigterm_a_node_is_not_ready_and_serves_until_it_has_drained() {
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 1);
    plan.flags.extend(["--drain-s", "600"].map(String::from));
    let mut cluster = Cluster::start(plan).await.expect("the cluster forms");
    let (url, pid) = (cluster.urls().remove(0), cluster.members[0].pid().expect("it runs"));
    until("it serves", async || status(&format!("{url}/readyz")).await == Some(200)).await;

    send(pid, Signal::TERM);
    until("it is not ready", async || status(&format!("{url}/readyz")).await == Some(503)).await;
    assert_eq!(status(&format!("{url}/api/tickets")).await, Some(200));
    // A second signal ends the wait.
    send(pid, Signal::TERM);
    assert_eq!(cluster.stop(0).expect("it stops"), Some(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_log_nobody_reads_serves_and_stops() {
    let dir = TestDir::new();
    let [public, metrics] =
        [free_port(), free_port()].map(|port| port.expect("a port").local_addr().expect("its address"));
    let mut node = tokio::process::Command::from(Command::new(program()))
        .args(["serve", "--bootstrap", "--peer", "127.0.0.1:0", "--operator", "127.0.0.1:0"])
        .args(["--http", &public.to_string(), "--metrics", &metrics.to_string(), "--data"])
        .arg(dir.path())
        .env("HOLDFAST_LOG", "trace")
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .expect("it starts");
    until("lines are dropped", async || {
        status(&format!("http://{public}/api/tickets")).await;
        let Ok(response) = http(WAIT).get(format!("http://{metrics}/metrics")).send().await else { return false };
        let text = response.text().await.expect("its metrics");
        text.lines()
            .any(|line| line.strip_prefix("holdfast_log_lines_dropped_total ").is_some_and(|count| count != "0"))
    })
    .await;
    until("it serves", async || status(&format!("http://{public}/api/tickets")).await == Some(200)).await;
    let _unread = node.stderr.take();
    send(node.id().expect("it runs"), Signal::TERM);
    let ended = tokio::time::timeout(WAIT, node.wait()).await.expect("it stops").expect("its exit code");
    assert_eq!(ended.code(), Some(0));
}

//! The nodes of the production manifest as processes on loopback: one `cluster init` forms a cluster from them.

use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use holdfast_measure::ports::free_port;

use super::{containers, documents, rendered, words};
use crate::support::{TestDir, WAIT, holdfast, program, text};
use crate::tls::Authority;

/// A node with the manifest's arguments. Its directory and addresses are this machine's, and there is no broker.
struct Pod {
    args: Vec<String>,
    http: String,
    operator: String,
    child: Option<Child>,
}

impl Pod {
    fn plan(args: &[String], dir: &Path, number: usize, authority: &Authority) -> Pod {
        let free = || {
            let listener = free_port().expect("a free port");
            listener.local_addr().expect("its address").to_string()
        };
        let (http, peer, operator, metrics) = (free(), free(), free(), free());
        let data = dir.join(format!("pod-{number}"));
        let own = |arg: &String| {
            let (flag, _) = arg.split_once('=').unwrap_or((arg, ""));
            match flag {
                "--data" => format!("--data={}", data.display()),
                "--http" | "--http-advertise" => format!("{flag}={http}"),
                "--peer" | "--peer-advertise" => format!("{flag}={peer}"),
                "--operator" => format!("{flag}={operator}"),
                "--metrics" => format!("{flag}={metrics}"),
                "--tls-cert" => format!("{flag}={}", authority.path("node.pem")),
                "--tls-key" => format!("{flag}={}", authority.path("node-key.pem")),
                "--tls-ca" => format!("{flag}={}", authority.path("ca.pem")),
                _ => arg.clone(),
            }
        };
        let mut args: Vec<String> = args.iter().map(own).collect();
        args.extend(["--password-memory-kib=8", "--password-passes=1", "--stop-with-stdin"].map(str::to_string));
        Pod { args, http, operator, child: None }
    }

    fn start(&mut self) {
        let mut command = Command::new(program());
        command.args(&self.args).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        self.child = Some(command.spawn().expect("the program starts"));
    }

    fn stop(&mut self) {
        let mut child = self.child.take().expect("it runs");
        drop(child.stdin.take());
        assert!(child.wait().expect("it ends").success());
    }

    /// Waits until a probe's path returns a status.
    async fn wait_for(&self, path: &str, status: u16) {
        let started = Instant::now();
        loop {
            let response = reqwest::get(format!("http://{}{path}", self.http)).await;
            if response.is_ok_and(|response| response.status() == status) {
                return;
            }
            assert!(started.elapsed() < WAIT, "{path} of {} becomes {status}", self.http);
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }
}

impl Drop for Pod {
    fn drop(&mut self) {
        if let Some(child) = &mut self.child {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn manifest_nodes_form_one_cluster_and_survive_restarts() {
    let dir = TestDir::new();
    let authority = Authority::new(dir.path());
    let containers = containers(&documents(&rendered("production")));
    let (_, node) = containers.iter().find(|(name, _)| name == "holdfast").expect("the nodes");
    let args = words(&node["args"]);
    let mut pods: Vec<Pod> = (0..3).map(|number| Pod::plan(&args, dir.path(), number, &authority)).collect();
    for pod in &mut pods {
        pod.start();
        pod.wait_for("/livez", 200).await;
        pod.wait_for("/readyz", 503).await;
    }
    let operators: Vec<&str> = pods.iter().map(|pod| pod.operator.as_str()).collect();
    let operators = operators.join(",");
    let certified = authority.flags("operator.pem");
    let cluster = |command: &str| {
        let mut args = vec!["cluster", command, "--json", "--operator", &operators];
        args.extend(certified.iter().map(String::as_str));
        holdfast(&args)
    };
    let begun = cluster("init");
    assert_eq!(begun.status.code(), Some(0), "{}{}", text(&begun.stdout), text(&begun.stderr));
    for pod in &pods {
        pod.wait_for("/readyz", 200).await;
    }
    let again = cluster("init");
    assert_eq!(again.status.code(), Some(7), "a second cluster is not begun: {}", text(&again.stdout));

    pods[0].stop();
    pods[1].wait_for("/readyz", 200).await;
    pods[0].start();
    pods[0].wait_for("/readyz", 200).await;
    assert_eq!(cluster("status").status.code(), Some(0));
    pods.iter_mut().for_each(Pod::stop);
}

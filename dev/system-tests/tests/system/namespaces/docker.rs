//! The guide for Docker in namespaces: the containers of the image and of `compose.yaml`, with their commands,
//! variables and volumes.
//!
//! As `docker compose` does, the fake starts no service before those that it depends on. The one that makes the
//! certificates must succeed first.
//!
//! It deliberately builds no image. The directories that the image has for its volumes are read from the `Dockerfile`.

use std::collections::BTreeMap;
use std::fs;
use std::net::TcpStream;
use std::os::unix::fs::chown;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use holdfast_cli::testbed::tools;
use holdfast_measure::wait::until;
use serde_json::{Value, json};

use super::deployed::commands;
use super::inside;
use super::network::Network;
use super::pod::{Mount, Plan, Pod};
use crate::deployment::{deploy, documents, is_ours};
use crate::support::{WAIT, http, program, text};

/// The user of the image, who owns its directories.
const USER: u32 = 65_532;
/// The time in seconds that Docker gives a container to stop, unless its service names another.
const GRACE_S: u64 = 10;
/// Commands of the guide.
const UP: &str = "docker compose -f deploy/compose.yaml up --detach";
const INIT: &str = "docker compose -f deploy/compose.yaml run --rm operator cluster init";
const STATUS: &str = "docker compose -f deploy/compose.yaml run --rm operator cluster status";

struct Docker {
    network: Network,
    directory: PathBuf,
    services: Value,
    running: BTreeMap<String, Pod>,
    started: u32,
}

impl Docker {
    fn new(directory: &Path) -> Docker {
        let services = documents(&deploy().join("compose.yaml")).remove(0)["services"].take();
        let network = Network::new(directory);
        Docker { network, directory: directory.to_path_buf(), services, running: BTreeMap::new(), started: 0 }
    }

    /// Starts a container with this command.
    fn start(&mut self, name: &str, service: &Value, command: &[&str]) -> Pod {
        let volumes = service["volumes"].as_array().into_iter().flatten().filter_map(Value::as_str);
        let mut mounts = vec![self.mount("tmp", "/tmp")];
        mounts.extend(volumes.filter_map(|volume| volume.split_once(':')).map(|(from, at)| self.mount(from, at)));
        let nats = || (tools::find("nats-server", &program()).expect("the test tools"), "/usr/local/bin/nats-server");
        let program = if is_ours(&service["image"]) { (program(), "/usr/local/bin/holdfast") } else { nats() };
        let variables = service["environment"].as_object().into_iter().flatten();
        let identity = json!({ "runAsUser": USER, "runAsGroup": USER, "fsGroup": USER });
        let grace = service["stop_grace_period"].as_str().and_then(|grace| grace.strip_suffix('s'));
        let grace_s = grace.map_or(GRACE_S, |seconds| seconds.parse().expect("seconds"));
        let plan = Plan {
            name: name.into(),
            labels: json!({}),
            container: json!({}),
            spec: json!({ "securityContext": identity, "terminationGracePeriodSeconds": grace_s }),
            program,
            args: command.iter().map(ToString::to_string).collect(),
            variables: variables.map(|(name, value)| (name.clone(), value.as_str().expect("text").into())).collect(),
            mounts,
            secrets: Vec::new(),
        };
        let address = self.network.attach(name);
        self.network.name(name, address);
        self.started += 1;
        let directory = self.directory.join(format!("container-{}", self.started));
        Pod::start(plan, address, &directory, &self.network.names)
    }

    /// Makes a volume. It gets the owner of the image's directory, which a test of the `Dockerfile` checks.
    fn mount(&self, volume: &str, at: &str) -> Mount {
        let from = self.directory.join("volumes").join(volume);
        fs::create_dir_all(&from).expect("a directory");
        chown(&from, Some(USER), Some(USER)).expect("its owner");
        Mount { from, at: at.into(), read_only: false }
    }

    /// Runs a service of `compose.yaml` to its end. Returns its exit code and its output.
    fn run(&mut self, name: &str, command: &[&str]) -> (Option<i32>, String) {
        let service = self.services[name].clone();
        let container = self.start(name, &service, command);
        let log = container.log.clone();
        let code = container.ended();
        self.network.detach(name);
        (code, text(&fs::read(log).expect("its output")))
    }

    /// Checks that everything runs that a service depends on. Services that have to complete run once more.
    fn start_dependencies(&mut self, service: &Value) {
        for (name, on) in service["depends_on"].as_object().into_iter().flatten() {
            match on["condition"].as_str() {
                Some("service_started") => assert!(self.running.contains_key(name), "{name} was not started"),
                Some("service_completed_successfully") => {
                    let first = self.services[name].clone();
                    self.start_dependencies(&first);
                    let (code, output) = self.run(name, &command(&first));
                    assert_eq!(code, Some(0), "{name}: {output}");
                }
                other => panic!("not known here: {other:?}"),
            }
        }
    }

    /// Starts a service of `compose.yaml`, and waits until it listens and its health check succeeds.
    async fn up(&mut self, name: &str, port: u16) {
        let service = self.services[name].clone();
        self.start_dependencies(&service);
        let container = self.start(name, &service, &command(&service));
        self.running.insert(name.into(), container);
        self.wait_until_healthy(name, port, is_ours(&service["image"])).await;
    }

    async fn wait_until_healthy(&self, name: &str, port: u16, has_check: bool) {
        let container = &self.running[name];
        let started = Instant::now();
        let check = ["/usr/local/bin/holdfast", "health", "--live"];
        while TcpStream::connect((container.address, port)).is_err()
            || (has_check && !container.exec(&check).status.success())
        {
            let log = fs::read(&container.log).map(|log| text(&log)).unwrap_or_default();
            assert!(started.elapsed() < WAIT, "{name} is healthy: {log}");
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    }

    /// Runs a line of the guide.
    async fn follow(&mut self, line: &str) {
        let words: Vec<&str> = line.split_whitespace().collect();
        match words[..] {
            // The program of the tests takes the place of the image's.
            ["docker", "build", ..] => {}
            ["docker", "exec", "shop", ref command @ ..] => {
                let shop = &self.running["shop"];
                until("it is ready", async || shop.exec(&["holdfast", "health"]).status.success()).await;
                let output = shop.exec(command);
                assert!(output.status.success(), "{line}: {}", text(&output.stderr));
            }
            ["docker", "compose", "-f", "deploy/compose.yaml", "stop", node] => {
                self.wait_for_voters().await;
                self.running.remove(node).expect("it runs").stop().await;
                self.network.detach(node);
                // The guide stops a node only when its data is corrupt.
                fs::remove_dir_all(self.mount(node, "/data").from.join("log")).expect("lost");
            }
            ["docker", "compose", "-f", "deploy/compose.yaml", "start", node] => self.up(node, 3000).await,
            ["docker", "compose", "-f", _, "run", "--rm", "--volume", volume, "operator", ref command @ ..] => {
                let (before, volume) =
                    (self.services.clone(), volume.strip_prefix("holdfast_").expect("of this project"));
                self.services["operator"]["volumes"].as_array_mut().expect("volumes").push(volume.into());
                let (code, output) = self.run("operator", command);
                assert_eq!(code, Some(0), "{line}: {output}");
                self.services = before;
            }
            ["docker", "run", "--detach", "--name", "shop", "--publish", "3000:3000", ref rest @ .., "holdfast"] => {
                let volumes: Vec<_> = rest.iter().filter(|word| **word != "--volume").collect();
                let image = fs::read_to_string(deploy().join("Dockerfile")).expect("the Dockerfile");
                let command = image.lines().find_map(|line| line.strip_prefix("CMD ")).expect("its command");
                let command: Vec<String> = serde_json::from_str(command).expect("a list of words");
                let command: Vec<&str> = command.iter().map(String::as_str).collect();
                let container = self.start("shop", &json!({ "image": "holdfast", "volumes": volumes }), &command);
                self.running.insert("shop".into(), container);
                self.wait_until_healthy("shop", 3000, true).await;
            }
            ["docker", "compose", "-f", "deploy/compose.yaml", "up", "--detach"] => {
                for (name, port) in [("nats", 4222), ("node-1", 3000), ("node-2", 3000), ("node-3", 3000)] {
                    self.up(name, port).await;
                }
            }
            ["docker", "compose", "-f", "deploy/compose.yaml", "run", "--rm", "operator", ref command @ ..] => {
                let service = self.services["operator"].clone();
                self.start_dependencies(&service);
                let (code, output) = self.run("operator", command);
                assert_eq!(code, Some(0), "{line}: {output}");
            }
            _ => panic!("not known here: {line}"),
        }
    }

    /// Stops all containers, and keeps their volumes.
    async fn stop(&mut self) {
        let running = std::mem::take(&mut self.running);
        let names: Vec<String> = running.keys().cloned().collect();
        join_all(running.into_values().map(Pod::stop)).await;
        names.iter().for_each(|name| self.network.detach(name));
    }

    /// Waits until an operator sees that one of the three nodes may fail.
    async fn wait_for_voters(&mut self) {
        let started = Instant::now();
        loop {
            let (_, output) = self.run("operator", &["cluster", "status", "--json"]);
            if output.contains("\"faults_tolerated_now\":1") {
                return;
            }
            assert!(started.elapsed() < WAIT, "all three vote: {output}");
            // Each container takes one of the network's 254 addresses.
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    }
}

/// Returns the command of a service.
fn command(service: &Value) -> Vec<&str> {
    service["command"].as_array().expect("words").iter().filter_map(Value::as_str).collect()
}

/// Takes TLS from a service, which earlier versions of `compose.yaml` did not have.
fn without_tls(service: &mut Value) {
    service["depends_on"] = json!({});
    if let Some(variables) = service["environment"].as_object_mut() {
        let tls: Vec<String> = variables.keys().filter(|name| name.starts_with("HOLDFAST_TLS_")).cloned().collect();
        tls.iter().for_each(|name| drop(variables.remove(name)));
        variables.insert("HOLDFAST_INSECURE".into(), "true".into());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_guide_for_docker_makes_a_node_and_a_cluster() {
    let test = "namespaces::docker::the_guide_for_docker_makes_a_node_and_a_cluster";
    let Some(directory) = inside::directory(test) else { return };
    let mut docker = Docker::new(directory);
    for block in commands("## Docker") {
        for line in block.lines() {
            docker.follow(line).await;
        }
    }
    docker.wait_for_voters().await;
    let without_tls = format!("http://{}:5000/livez", docker.running["node-1"].address);
    assert!(http(WAIT).get(without_tls).send().await.is_err(), "operators need TLS");
    // Docker starts the services again until they have their keys.
    docker.up("payments", 6000).await;
    docker.up("notifications", 6000).await;
    for service in ["payments", "notifications"] {
        let started = Instant::now();
        while !docker.running[service].exec(&["/usr/local/bin/holdfast", "health"]).status.success() {
            assert!(started.elapsed() < WAIT, "{service} reaches the cluster and the broker");
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_of_compose_without_tls_continues_with_it() {
    let test = "namespaces::docker::a_cluster_of_compose_without_tls_continues_with_it";
    let Some(directory) = inside::directory(test) else { return };
    let mut docker = Docker::new(directory);
    let services = docker.services.clone();
    docker.services.as_object_mut().expect("services").values_mut().for_each(without_tls);
    docker.follow(UP).await;
    docker.follow(INIT).await;
    docker.wait_for_voters().await;
    docker.stop().await;

    docker.services = services;
    docker.follow(UP).await;
    docker.wait_for_voters().await;
    docker.follow(STATUS).await;
}

//! A container as a process, in separate namespaces, with a root that has the program and the volumes of the manifest.
//!
//! As the manifest demands, the root is read-only, and the process is not root and cannot become it. As in a container,
//! it is the first process of its namespace.

use std::fs::{self, File};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tokio::task::JoinHandle;

use crate::support::WAIT;

/// The values that Kubernetes uses for a probe without them.
const PERIOD_S: u64 = 10;
const FAILURES: u64 = 3;
const TIMEOUT_S: u64 = 1;
const GRACE_S: u64 = 30;
/// Where programs are in an image.
const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// Makes the root and becomes the program. Arguments: root, names, user, group, supplementary group; then a directory,
/// its place and `ro` or `rw` for each mount; `--`; the program and its arguments. The program's own file is a mount,
/// too.
const CONTAINER: &str = r#"
set -e
root=$1 names=$2 user=$3 group=$4 extra=$5
shift 5
mount -t tmpfs -o mode=0755 tmpfs "$root"
for folder in /lib /lib64 /usr/lib /usr/lib64; do
  if [ -d "$folder" ]; then mkdir -p "$root$folder"; mount --bind -o ro "$folder" "$root$folder"; fi
done
mkdir -p "$root/proc" "$root/dev" "$root/names" "$root/etc" "$root/tmp"
mount -t proc proc "$root/proc"
for device in null zero random urandom; do : >"$root/dev/$device"; mount --bind "/dev/$device" "$root/dev/$device"; done
mount --bind -o ro "$names" "$root/names"
ln -s /names/hosts "$root/etc/hosts"
echo 'hosts: files' >"$root/etc/nsswitch.conf"
echo 'multi on' >"$root/etc/host.conf"
while [ "$1" != -- ]; do
  if [ -d "$1" ]; then mkdir -p "$root$2"; else mkdir -p "$root${2%/*}"; : >"$root$2"; fi
  mount --bind -o "$3" "$1" "$root$2"
  shift 3
done
shift
mount -o remount,ro "$root"
exec setpriv --no-new-privs chroot --userspec="$user:$group" --groups="$extra" "$root" "$@"
"#;

/// A directory or a file that is mounted into a container.
pub struct Mount {
    pub from: PathBuf,
    pub at: String,
    pub read_only: bool,
}

/// A pod, with everything filled in that the manifest refers to.
pub struct Plan {
    pub name: String,
    pub labels: Value,
    /// The container's part of the manifest.
    pub container: Value,
    /// The pod's part of it.
    pub spec: Value,
    /// The program on this machine, and where the image has it.
    pub program: (PathBuf, &'static str),
    pub args: Vec<String>,
    pub variables: Vec<(String, String)>,
    pub mounts: Vec<Mount>,
    /// The secrets that are mounted, each with its directory.
    pub secrets: Vec<(String, PathBuf)>,
}

/// A pod that was started. Dropping it kills it.
pub struct Pod {
    pub plan: Plan,
    pub address: Ipv4Addr,
    /// The result of its readiness probe.
    pub ready: Arc<AtomicBool>,
    pub log: PathBuf,
    watch: JoinHandle<()>,
    child: Child,
}

impl Pod {
    /// Starts the container in the namespace that has the pod's name. Its root and its log are kept in `dir`.
    pub fn start(plan: Plan, address: Ipv4Addr, dir: &Path, names: &Path) -> Pod {
        let root = dir.join("root");
        fs::create_dir_all(&root).expect("a directory");
        let log = dir.join("log");
        let file = File::options().create(true).append(true).open(&log).expect("a log");
        let security = &plan.spec["securityContext"];
        let number = |field: &str| security[field].as_u64().expect("a number").to_string();
        let mut command = Command::new("ip");
        command
            .args(["netns", "exec", &plan.name, "unshare", "--mount", "--pid", "--fork", "--kill-child"])
            .args(["sh", "-c", CONTAINER, "container"])
            .args([&root, names])
            .args([number("runAsUser"), number("runAsGroup"), number("fsGroup")]);
        let (program, at) = &plan.program;
        command.arg(program).args([at, "ro"]);
        for mount in &plan.mounts {
            command.arg(&mount.from).args([mount.at.as_str(), if mount.read_only { "ro" } else { "rw" }]);
        }
        // This mount is the last, because a volume such as `/tmp` would hide a library below it.
        command.args(crate::support::prebuilt_libraries().into_iter().flat_map(|dir| [dir, dir, "ro"]));
        command.args(["--", at]).args(&plan.args);
        command.env_clear().env("PATH", PATH);
        command.envs(plan.variables.iter().map(|(name, value)| (name, value)));
        let out = file.try_clone().expect("a handle");
        let child = command.stdin(Stdio::null()).stdout(out).stderr(file).spawn().expect("ip starts");
        let ready = Arc::new(AtomicBool::new(false));
        let watch = tokio::spawn(watch(plan.container.clone(), address, ready.clone()));
        Pod { plan, address, ready, log, watch, child }
    }

    /// Runs a command in the container and waits for its end. The container may still be starting.
    pub fn exec(&self, words: &[&str]) -> Output {
        let started = Instant::now();
        while !self.is_confined() {
            assert!(started.elapsed() < WAIT, "{} starts", self.plan.name);
            std::thread::sleep(Duration::from_millis(20));
        }
        let first = self.first_process().expect("it runs").as_raw_nonzero().to_string();
        let security = &self.plan.spec["securityContext"];
        let number = |field: &str| security[field].as_u64().expect("a number").to_string();
        let mut command = Command::new("nsenter");
        command
            .args(["--target", &first, "--mount", "--net", "--pid", "--root", "--wd"])
            .args(["--setuid", &number("runAsUser"), "--setgid", &number("runAsGroup"), "--"])
            .args(words)
            .env_clear()
            .env("PATH", PATH)
            .envs(self.plan.variables.iter().map(|(name, value)| (name, value)));
        command.stdin(Stdio::null()).output().expect("nsenter starts")
    }

    /// Waits until the container ends by itself, and returns its exit code.
    pub fn ended(mut self) -> Option<i32> {
        self.child.wait().expect("its end").code()
    }

    /// Returns whether a probe of the manifest succeeds now.
    pub async fn passes(&self, probe: &str) -> bool {
        passes(&self.plan.container, probe, self.address).await
    }

    pub fn has_exited(&self) -> bool {
        fs::read_to_string(format!("/proc/{}/stat", self.child.id())).is_ok_and(|stat| stat.contains(") Z "))
    }

    pub fn is_ready(&self) -> bool {
        self.ready.load(Ordering::Relaxed)
    }

    /// Returns whether the container is as its security context demands: not root, unable to become it, and on a
    /// read-only root.
    pub fn is_confined(&self) -> bool {
        let Some(first) = self.first_process().map(Pid::as_raw_nonzero) else { return false };
        let status = fs::read_to_string(format!("/proc/{first}/status")).expect("it runs");
        let user = &self.plan.spec["securityContext"]["runAsUser"];
        let mounts = fs::read_to_string(format!("/proc/{first}/mounts")).expect("it runs");
        status.contains(&format!("\nUid:\t{user}\t{user}\t{user}\t{user}\n"))
            && ["\nCapPrm:\t0000000000000000\n", "\nNoNewPrivs:\t1\n"].iter().all(|line| status.contains(line))
            && mounts.lines().any(|line| line.starts_with("tmpfs / tmpfs ro,"))
    }

    /// Ends the pod as the manifest demands: the hook before its end, SIGTERM, and time to stop. Returns its exit code.
    pub async fn stop(mut self) -> Option<i32> {
        if self.has_exited() {
            return self.ended();
        }
        // Services leave it out from here on, even if its probe still succeeds.
        self.watch.abort();
        self.ready.store(false, Ordering::Relaxed);
        let before = &self.plan.container["lifecycle"]["preStop"];
        if !before.is_null() {
            let seconds = before["sleep"]["seconds"].as_u64().expect("nothing but waiting is known here");
            tokio::time::sleep(Duration::from_secs(seconds)).await;
        }
        kill_process(self.first_process().expect("it runs"), Signal::TERM).expect("it runs");
        let grace = Duration::from_secs(self.plan.spec["terminationGracePeriodSeconds"].as_u64().unwrap_or(GRACE_S));
        let started = Instant::now();
        while started.elapsed() < grace {
            if let Some(status) = self.child.try_wait().expect("its state") {
                return status.code();
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        panic!("{} does not end within {grace:?}", self.plan.name);
    }

    /// Returns the first process of the container, by its id in this namespace; `None` while it is starting.
    fn first_process(&self) -> Option<Pid> {
        let parent = self.child.id();
        let children = fs::read_to_string(format!("/proc/{parent}/task/{parent}/children")).expect("it runs");
        children.trim().parse().ok().and_then(Pid::from_raw)
    }
}

impl Drop for Pod {
    fn drop(&mut self) {
        self.watch.abort();
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Returns a port of a container by its number or its name.
pub fn port(container: &Value, port: &Value) -> u16 {
    let named = |it: &&Value| it["name"] == *port;
    let ports = container["ports"].as_array().expect("ports");
    let number = port.as_u64().or_else(|| ports.iter().find(named)?["containerPort"].as_u64());
    number.and_then(|number| u16::try_from(number).ok()).expect("a port of this container")
}

async fn passes(container: &Value, probe: &str, address: Ipv4Addr) -> bool {
    let probe = &container[probe];
    // A container without this probe always passes it.
    let Some(path) = probe["httpGet"]["path"].as_str() else { return true };
    let url = format!("http://{address}:{}{path}", port(container, &probe["httpGet"]["port"]));
    let timeout = Duration::from_secs(probe["timeoutSeconds"].as_u64().unwrap_or(TIMEOUT_S));
    let http = crate::support::http(timeout);
    http.get(url).send().await.is_ok_and(|response| response.status().is_success())
}

/// Runs the readiness probe by the manifest's intervals and thresholds. Never returns.
async fn watch(container: Value, address: Ipv4Addr, ready: Arc<AtomicBool>) {
    let probe = &container["readinessProbe"];
    let failures_max = probe["failureThreshold"].as_u64().unwrap_or(FAILURES);
    let period = Duration::from_secs(probe["periodSeconds"].as_u64().unwrap_or(PERIOD_S));
    let mut failures = 0;
    loop {
        failures = if passes(&container, "readinessProbe", address).await { 0 } else { failures + 1 };
        if failures == 0 || failures >= failures_max {
            ready.store(failures == 0, Ordering::Relaxed);
        }
        tokio::time::sleep(period).await;
    }
}

//! Real NATS servers on loopback, ended with the test.

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use holdfast_events::broker::SharedBroker;
use holdfast_events::nats::Nats;

/// The versions that must work: a recent one, and Debian's.
pub const VERSIONS: [&str; 2] = ["nats-server", "nats-server-2.9.10"];

/// One server with its own directory. Ended and removed when dropped.
pub struct Server {
    program: PathBuf,
    directory: tempfile::TempDir,
    child: Option<Child>,
    port: u16,
    /// The flags of a member of a cluster.
    flags: Vec<String>,
}

/// Returns the directory in which setup has installed the programs for tests.
fn tools() -> PathBuf {
    let beside = || Some(std::env::current_exe().ok()?.ancestors().nth(3)?.join("tools"));
    std::env::var_os("HOLDFAST_TOOLS").map(PathBuf::from).or_else(beside).expect("a place for tools")
}

/// Returns the binary of this version, or `None` if setup has not installed it; `make test` has.
fn installed(version: &str) -> Option<PathBuf> {
    let program = tools().join(version);
    if !program.exists() {
        eprintln!("not tested: {} is not there; deploy/setup.sh brings it", program.display());
        return None;
    }
    Some(program)
}

/// Returns free ports below the ephemeral range, so that no outgoing connection takes one first.
fn free_ports() -> [u16; 3] {
    let free = || loop {
        if let Ok(listener) = TcpListener::bind(("127.0.0.1", rand::random_range(10_000..32_000_u16))) {
            break listener;
        }
    };
    // All are held until all are found, so that they differ.
    let listeners = [free(), free(), free()];
    listeners.map(|listener| listener.local_addr().expect("an address").port())
}

/// Starts three servers that form a cluster, and waits until it is ready.
pub async fn cluster() -> Option<Vec<Server>> {
    let program = installed(VERSIONS[0])?;
    let ports = free_ports();
    let routes = ports.map(|port| format!("nats://127.0.0.1:{port}"));
    let member = |route: &String| {
        let flags = [
            ["--name".to_string(), route.replace("nats://127.0.0.1:", "server-")],
            ["--cluster_name".to_string(), "test".to_string()],
            ["--cluster".to_string(), route.clone()],
            ["--routes".to_string(), routes.join(",")],
        ];
        Server::launched(program.clone(), flags.concat())
    };
    let mut servers: Vec<Server> = routes.iter().map(member).collect();
    for server in &mut servers {
        server.port = server.chosen_port().await;
    }
    for server in &servers {
        server.answers().await;
    }
    Some(servers)
}

impl Server {
    /// Starts a server and waits until it is ready. Returns `None` if its binary is not installed.
    pub async fn start(version: &str) -> Option<Server> {
        let mut server = Server::launched(installed(version)?, Vec::new());
        server.port = server.chosen_port().await;
        server.answers().await;
        Some(server)
    }

    fn launched(program: PathBuf, flags: Vec<String>) -> Server {
        let directory = tempfile::tempdir().expect("a directory");
        let mut server = Server { program, directory, child: None, port: 0, flags };
        server.launch();
        server
    }

    /// Starts the process, and does not wait for it.
    pub fn launch(&mut self) {
        let port = if self.port == 0 { "-1".to_string() } else { self.port.to_string() };
        let directory = self.directory.path();
        let mut command = Command::new(&self.program);
        command.args(["-a", "127.0.0.1", "-p", &port, "-js"]);
        command.arg("-sd").arg(directory.join("store")).arg("--ports_file_dir").arg(directory).args(&self.flags);
        self.child = Some(command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the server starts"));
    }

    /// Returns the port that the server has written to a file named after its process.
    async fn chosen_port(&self) -> u16 {
        for _ in 0..600 {
            let files = std::fs::read_dir(self.directory.path()).expect("a directory").flatten();
            let ports = files.map(|file| file.path()).find(|path| path.extension().is_some_and(|end| end == "ports"));
            let text = ports.and_then(|path| std::fs::read_to_string(path).ok()).unwrap_or_default();
            let url = text.split('"').find(|part| part.starts_with("nats://")).unwrap_or_default();
            if let Some(Ok(port)) = url.rsplit(':').next().map(str::parse) {
                return port;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("the server has not written its port");
    }

    async fn answers(&self) {
        for _ in 0..600 {
            if let Ok(connection) = self.broker().connect().await
                && connection.streams().await.is_ok()
            {
                return;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("the server does not respond");
    }

    pub fn url(&self) -> String {
        format!("nats://127.0.0.1:{}", self.port)
    }

    pub fn broker(&self) -> SharedBroker {
        Arc::new(Nats::new(&[self.url()], None).expect("an address"))
    }

    /// Kills the server with SIGKILL.
    pub fn kill(&mut self) {
        if let Some(mut child) = self.child.take() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Stops the server gracefully, so that it notifies its cluster, and waits for it to exit.
    pub fn stop(&mut self) {
        if let Some(mut child) = self.child.take() {
            let asked = Command::new("sh").args(["-c", "kill $0", &child.id().to_string()]).status();
            assert!(asked.expect("a shell").success(), "it runs");
            child.wait().expect("it ends");
        }
    }

    /// Starts the server again at the same port, with the content of its directory.
    pub async fn start_again(&mut self) {
        self.launch();
        self.answers().await;
    }

    pub fn store(&self) -> PathBuf {
        self.directory.path().join("store")
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Copies all files from `from` to `to`, which is created again.
pub fn copy_directory(from: &Path, to: &Path) {
    let _ = std::fs::remove_dir_all(to);
    std::fs::create_dir_all(to).expect("a directory");
    for entry in std::fs::read_dir(from).expect("a directory").flatten() {
        let target = to.join(entry.file_name());
        match entry.path().is_dir() {
            true => copy_directory(&entry.path(), &target),
            false => drop(std::fs::copy(entry.path(), target).expect("a copy")),
        }
    }
}

//! Real NATS servers on loopback, ended with the test.

use std::fs::File;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use holdfast_events::broker::SharedBroker;
use holdfast_events::nats::Nats;
use holdfast_measure::ports::free_addresses;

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
    let in_target = || Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("tools");
    std::env::var_os("HOLDFAST_TOOLS").map_or_else(in_target, PathBuf::from)
}

/// Returns the binary of this version, or `None` if setup has not installed it.
fn installed(version: &str) -> Option<PathBuf> {
    let program = tools().join(version);
    if !program.exists() {
        eprintln!("not tested: {} is not there; dev/scripts/setup.sh brings it", program.display());
        return None;
    }
    Some(program)
}

/// Starts three servers that form a cluster, and waits until it is ready.
pub async fn cluster() -> Option<Vec<Server>> {
    let listeners = free_addresses::<3>().expect("free ports");
    cluster_with_routes(listeners, [listeners; 3], listeners).await
}

/// Does the same with servers that each dial their own `routes`, and tell the others to dial an `advertised` address.
pub async fn cluster_with_routes(
    listeners: [SocketAddr; 3],
    routes: [[SocketAddr; 3]; 3],
    advertised: [SocketAddr; 3],
) -> Option<Vec<Server>> {
    cluster_of(VERSIONS[0], listeners, routes, advertised).await
}

pub async fn cluster_of(
    version: &str,
    listeners: [SocketAddr; 3],
    routes: [[SocketAddr; 3]; 3],
    advertised: [SocketAddr; 3],
) -> Option<Vec<Server>> {
    let program = installed(version)?;
    let member = |at: usize| {
        let flags = [
            ["--name".to_string(), format!("server-{at}")],
            ["--cluster_name".to_string(), "test".to_string()],
            ["--cluster".to_string(), format!("nats://{}", listeners[at])],
            ["--cluster_advertise".to_string(), advertised[at].to_string()],
            ["--routes".to_string(), routes[at].map(|address| format!("nats://{address}")).join(",")],
        ];
        Server::launched(program.clone(), flags.concat())
    };
    let servers: Vec<Server> = (0..3).map(member).collect();
    for server in &servers {
        server.wait_until_ready().await;
    }
    Some(servers)
}

impl Server {
    /// Starts a server and waits until it is ready. Returns `None` if its binary is not installed.
    pub async fn start(version: &str) -> Option<Server> {
        let server = Server::launched(installed(version)?, Vec::new());
        server.wait_until_ready().await;
        Some(server)
    }

    /// Starts a server that requires TLS, with a self-signed certificate for `name`. Returns that certificate's file too.
    pub fn with_tls(name: &str) -> Option<(Server, PathBuf)> {
        let mut server = Server::launched(installed(VERSIONS[0])?, Vec::new());
        server.kill();
        let signed = rcgen::generate_simple_self_signed([name.to_string()]).expect("a certificate");
        let [cert, key] = ["cert.pem", "key.pem"].map(|file| server.directory.path().join(file));
        std::fs::write(&cert, signed.cert.pem()).expect("written");
        std::fs::write(&key, signed.signing_key.serialize_pem()).expect("written");
        server.flags =
            vec!["--tls".into(), format!("--tlscert={}", cert.display()), format!("--tlskey={}", key.display())];
        server.launch();
        Some((server, cert))
    }

    fn launched(program: PathBuf, flags: Vec<String>) -> Server {
        let directory = tempfile::tempdir().expect("a directory");
        // A server that chooses its own port never reports it if its listeners take more than five seconds to open.
        let [address] = free_addresses().expect("a free port");
        let mut server = Server { program, directory, child: None, port: address.port(), flags };
        server.launch();
        server
    }

    /// Starts the process, and does not wait for it.
    pub fn launch(&mut self) {
        let mut command = Command::new(&self.program);
        command.args(["-a", "127.0.0.1", "-p", &self.port.to_string(), "-js"]);
        command.arg("-sd").arg(self.store()).args(&self.flags);
        let log = File::create(self.log()).expect("a log");
        self.child = Some(command.stdout(Stdio::null()).stderr(log).spawn().expect("the server starts"));
    }

    fn log(&self) -> PathBuf {
        self.directory.path().join("log")
    }

    async fn wait_until_ready(&self) {
        for _ in 0..600 {
            if let Ok(connection) = self.broker().connect().await
                && connection.streams().await.is_ok()
            {
                return;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("the server does not respond:\n{}", std::fs::read_to_string(self.log()).expect("its log"));
    }

    pub fn address(&self) -> SocketAddr {
        ([127, 0, 0, 1], self.port).into()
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
        self.wait_until_ready().await;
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

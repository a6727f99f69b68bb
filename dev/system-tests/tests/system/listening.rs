//! Tests of a node's listeners: their addresses, the load that they bear, and the messages for the person who started
//! the node.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::net::UnixDatagram;
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::{Duration, Instant};

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;
use serde_json::json;

use crate::support::{TIMEOUT, TestDir, WAIT, holdfast, holdfast_with, http, plan, program, text};
use crate::tls::Authority;

/// A process that ends with the test.
struct Running {
    child: Child,
    printed: BufReader<ChildStdout>,
}

impl Running {
    fn start(command: &mut Command) -> Running {
        let mut child = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("the program starts");
        let printed = BufReader::new(child.stdout.take().expect("piped"));
        Running { child, printed }
    }

    /// Waits for a line that begins with `begin`, and returns the rest of it.
    fn says(&mut self, begin: &str) -> String {
        loop {
            let mut line = String::new();
            assert_ne!(self.printed.read_line(&mut line).expect("a line"), 0, "it ended without {begin:?}");
            if let Some(rest) = line.strip_prefix(begin) {
                return rest.trim().to_string();
            }
        }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn dev(data: &Path, http: &str) -> Command {
    let mut command = Command::new(program());
    command.args(["dev", "--http", http, "--data"]).arg(data);
    command
}

fn free_port() -> u16 {
    let listener = holdfast_measure::ports::free_port().expect("a port");
    listener.local_addr().expect("its address").port()
}

#[test]
fn dev_listens_on_the_typed_address() {
    let dir = TestDir::new();
    for (number, typed) in ["localhost:PORT", ":PORT", "PORT", "0.0.0.0:PORT"].iter().enumerate() {
        let port = free_port().to_string();
        let mut node = Running::start(&mut dev(&dir.path().join(number.to_string()), &typed.replace("PORT", &port)));
        assert_eq!(node.says("Holdfast is ready: "), format!("http://127.0.0.1:{port}"), "{typed}");
        let health = holdfast(&["health", "--http", &port]);
        assert!(health.status.success(), "{typed}: {}", text(&health.stderr));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_few_files_accepts_writes_despite_idle_connections() {
    let dir = TestDir::new();
    let mut command = Command::new("sh");
    command.args(["-c", "ulimit -n 256; exec \"$0\" \"$@\""]).arg(program());
    command.args(["dev", "--http", "127.0.0.1:0", "--data"]).arg(dir.path());
    let mut node = Running::start(&mut command);
    let url = node.says("Holdfast is ready: ");
    let address = url.trim_start_matches("http://").to_string();
    let idle: Vec<TcpStream> = (0..400).map(|_| TcpStream::connect(&address).expect("a connection")).collect();
    let client = Client::new(&[url], TIMEOUT).expect("a client");
    let seller = client.account("seller@test.example", "password", 0).await.expect("an account");
    // The log's watermark is written once a second.
    for number in 0..4 {
        let ticket =
            ApiRequest::post("/api/tickets", json!({ "title": format!("Seat {number}"), "price": 5 })).by(&seller);
        client.send(ticket).await.expect("a response").expect(201, "a ticket").expect("a ticket");
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    assert!(node.child.try_wait().expect("its state").is_none(), "the node has ended");
    drop(idle);
}

#[test]
fn the_address_to_ask_is_not_the_address_to_listen_on() {
    let dir = TestDir::new();
    let (any, data) = ("127.0.0.1:0", dir.path().join("node"));
    let listen = ["serve", "--bootstrap", "--http", any, "--peer", any, "--operator", any, "--data"];
    let mut node = Running::start(Command::new(program()).args(listen).arg(&data));
    let ready = node.says("ready: ");
    let operator = ready.rsplit_once("http://").expect("its operators' address").1;
    let gone = format!("127.0.0.1:{}", free_port());
    let list = format!("{gone},{operator}");
    let ask = [("HOLDFAST_OPERATOR", list.as_str())];
    for command in [&["keys", "list"][..], &["events", "status"], &["cluster", "status"]] {
        let response = holdfast_with(command, &ask);
        assert!(response.status.success(), "{command:?}: {}", text(&response.stderr));
    }
    for variable in [list.as_str(), operator] {
        let mut command = dev(&dir.path().join(format!("dev-{}", variable.len())), any);
        Running::start(command.env("HOLDFAST_OPERATOR", variable)).says("Holdfast is ready: ");
    }
    let other = dir.path().join("other");
    let serve = ["serve", "--bootstrap", "--http", any, "--peer", any, "--data", other.to_str().expect("UTF-8")];
    let rejected = holdfast_with(&serve, &[("HOLDFAST_OPERATOR", &gone)]);
    assert_eq!(rejected.status.code(), Some(2));
    assert!(text(&rejected.stderr).contains("set HOLDFAST_OPERATOR_LISTEN"), "{}", text(&rejected.stderr));
}

#[test]
fn systemd_hears_of_start_and_stop() {
    let dir = TestDir::new();
    let path = dir.path().join("notify");
    let socket = UnixDatagram::bind(&path).expect("a socket");
    socket.set_read_timeout(Some(WAIT)).expect("a time-out");
    let hears = |wanted: &str| {
        let mut heard = [0; 1_024];
        loop {
            let length = socket.recv(&mut heard).unwrap_or_else(|error| panic!("{wanted}: {error}"));
            if String::from_utf8_lossy(&heard[..length]).contains(wanted) {
                return;
            }
        }
    };
    let mut command = Command::new(program());
    let any = "127.0.0.1:0";
    command.args(["serve", "--stop-with-stdin", "--http", any, "--peer", any, "--operator", any, "--data"]);
    command.arg(dir.path().join("waiting")).env("NOTIFY_SOCKET", &path).stdin(Stdio::piped());
    let waiting = Running::start(&mut command);
    hears("READY=1");
    drop(waiting);
    let mut node = Running::start(dev(&dir.path().join("node"), any).env("NOTIFY_SOCKET", &path));
    hears("STATUS=serving");
    let pid = rustix::process::Pid::from_raw(node.child.id() as i32).expect("a process id");
    rustix::process::kill_process(pid, rustix::process::Signal::TERM).expect("it runs");
    hears("STOPPING=1");
    assert!(node.child.wait().expect("it ends").success());
}

#[test]
fn health_distinguishes_waiting_from_serving() {
    let dir = TestDir::new();
    let http = format!("127.0.0.1:{}", free_port());
    let away = holdfast(&["health", "--http", &http]);
    assert_eq!(away.status.code(), Some(4), "{}", text(&away.stderr));
    let any = "127.0.0.1:0";
    let mut command = Command::new(program());
    command.args(["serve", "--http", &http, "--peer", any, "--operator", any, "--data"]).arg(dir.path());
    let _waiting = Running::start(&mut command);
    let started = Instant::now();
    while !holdfast(&["health", "--live", "--http", &http]).status.success() {
        assert!(started.elapsed() < WAIT, "it does not live");
        std::thread::sleep(Duration::from_millis(100));
    }
    assert_eq!(holdfast(&["health", "--http", &http]).status.code(), Some(1));
}

#[tokio::test(flavor = "multi_thread")]
async fn clients_get_https_and_http2_with_a_certificate_that_is_renewed() {
    let dir = TestDir::new();
    let (cert, key) = (dir.path().join("cert.pem"), dir.path().join("key.pem"));
    let issue = |name: &str| {
        let made = rcgen::generate_simple_self_signed([name.to_string()]).expect("a certificate");
        std::fs::write(&key, made.signing_key.serialize_pem()).expect("written");
        std::fs::write(&cert, made.cert.pem()).expect("written");
    };
    issue("first.example");
    let mut plan = plan(&dir.path().join("nodes"), 1);
    let told = |flag: &str, path: &Path| [flag.to_string(), path.display().to_string()];
    plan.flags.extend([told("--http-tls-cert", &cert), told("--http-tls-key", &key)].concat());
    let cluster = Cluster::start(plan).await.expect("the cluster forms");
    let http = cluster.members[0].http;
    let ask = |name: &str| {
        let mut curl = Command::new("curl");
        curl.args(["--silent", "--show-error", "--cacert"]).arg(&cert);
        curl.args(["--write-out", "%{http_version}", "--output", "/dev/null"]);
        curl.args(["--resolve", &format!("{name}:{}:127.0.0.1", http.port())]);
        let asked = curl.arg(format!("https://{name}:{}/livez", http.port())).output().expect("curl runs");
        (asked.status.success(), text(&asked.stdout))
    };
    assert_eq!(ask("first.example"), (true, "2".to_string()));
    let health = holdfast(&["health", "--https", "--http", &http.to_string()]);
    assert!(health.status.success(), "{}", text(&health.stderr));
    let metrics = format!("http://{}/metrics", cluster.members[0].operator);
    let shown = self::http(WAIT).get(metrics).send().await.expect("a response").text().await.expect("text");
    let ends = shown.lines().find_map(|line| line.strip_prefix("holdfast_http_certificate_not_after_seconds "));
    assert!(ends.is_some_and(|at| at != "0"), "no alert would come before the certificate ends: {ends:?}");
    issue("second.example");
    let started = Instant::now();
    while !ask("second.example").0 {
        assert!(started.elapsed() < WAIT, "the old certificate is still shown");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn metrics_need_no_certificate() {
    let dir = TestDir::new();
    let authority = Authority::new(dir.path());
    let (any, metrics) = ("127.0.0.1:0", format!("127.0.0.1:{}", free_port()));
    let mut command = Command::new(program());
    command.args(["serve", "--bootstrap", "--http", any, "--peer", any, "--operator", any, "--metrics", &metrics]);
    command.args(authority.flags("node.pem")).arg("--data").arg(dir.path().join("node"));
    let mut node = Running::start(&mut command);
    node.says("ready: ");
    let http = http(WAIT);
    let page =
        http.get(format!("http://{metrics}/metrics")).send().await.expect("a response").text().await.expect("text");
    for name in ["holdfast_ready 1", "holdfast_open_files ", "holdfast_open_files_max "] {
        assert!(page.contains(name), "{name} is missing: {page}");
    }
    let policy = http.get(format!("http://{metrics}/cluster/policy")).send().await.expect("a response");
    assert_eq!(policy.status(), 404, "nothing else is there");
}

#[test]
fn the_doctor_names_obstacles() {
    let dir = TestDir::new();
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
    let taken = taken.local_addr().expect("its address").to_string();
    let data = dir.path().join("node");
    let (data, any) = (data.to_str().expect("text"), "127.0.0.1:0");
    let doctor = |more: &[&str]| {
        let usual = ["doctor", "--json", "--data", data, "--peer", any, "--operator", any];
        let output = holdfast(&[&usual[..], more].concat());
        let printed: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
        let bad = printed["checks"].as_array().expect("checks").iter().filter(|check| check["state"] == "bad");
        let bad: Vec<String> = bad.map(|check| check["check"].as_str().expect("a name").to_string()).collect();
        (output.status.code(), bad)
    };
    let only = |name: &str| vec![name.to_string()];
    assert_eq!(doctor(&["--http", any]), (Some(0), vec![]));
    assert_eq!(doctor(&["--http", &taken]), (Some(3), only("--http")));
    assert_eq!(doctor(&["--http", "192.0.2.1:3000"]), (Some(3), only("--http")));
    assert_eq!(doctor(&["--http", any, "--voters-target", "4", "--public-url", "here"]), (Some(2), only("settings")));
    assert_eq!(doctor(&["--http", any, "--join", &format!("127.0.0.1:{}", free_port())]), (Some(4), only("--join")));
    assert!(!Path::new(data).exists(), "the doctor only looks");
    std::fs::create_dir(data).expect("a directory");
    std::fs::File::create(Path::new(data).join("signing-key")).expect("a file").write_all(b"short").expect("written");
    assert_eq!(doctor(&["--http", any]), (Some(6), only("signing key")));
}

#[test]
fn packages_get_completions_and_manual_pages() {
    let dir = TestDir::new();
    for shell in ["bash", "zsh", "fish"] {
        let script = holdfast(&["completions", shell]);
        assert!(script.status.success() && text(&script.stdout).contains("cluster"), "{shell}");
    }
    let pages = dir.path().join("man1");
    assert!(holdfast(&["man", "--out", pages.to_str().expect("text")]).status.success());
    let page = std::fs::read_to_string(pages.join("holdfast-serve.1")).expect("a page for each command");
    assert!(page.contains("trusted"), "{page}");
}

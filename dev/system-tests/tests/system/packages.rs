//! Tests `make package`: the packed program runs from an empty root, and a buyer buys a ticket there.

use std::fs::Permissions;
use std::io::{BufRead, BufReader};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use holdfast_cli::client::{ApiRequest, Client};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use crate::deployment::deploy;
use crate::support::{TIMEOUT, TestDir, program, text};

fn run(command: &mut Command) -> String {
    let output = command.output().expect("it starts");
    assert!(output.status.success(), "{command:?}: {}{}", text(&output.stdout), text(&output.stderr));
    text(&output.stdout)
}

/// Runs `make package PGO=0` with files in `dir`, and returns the packages. A fake cargo gives it the program of the
/// tests, and `true` as the simulator, because other builds would take many minutes.
pub fn make_packages(dir: &Path) -> Vec<PathBuf> {
    let (programs, built) = (dir.join("programs"), dir.join("built"));
    let compile = format!(
        r#"#!/bin/sh
case "$*" in
'build --release --locked -p holdfast') install -D '{}' "$CARGO_TARGET_DIR/release/holdfast" ;;
'build --profile sim --locked -p holdfast-sim') install -D /bin/true "$CARGO_TARGET_DIR/sim/sim" ;;
*) exit 1 ;;
esac
"#,
        program().display()
    );
    std::fs::create_dir(&programs).expect("a directory");
    std::fs::write(programs.join("cargo"), compile).expect("written");
    std::fs::set_permissions(programs.join("cargo"), Permissions::from_mode(0o755)).expect("its mode");
    // The manual's tools would be downloaded again for this target directory, so one page stands in for the site.
    std::fs::create_dir_all(built.join("manual")).expect("a directory");
    std::fs::write(built.join("manual/index.html"), "The manual").expect("written");
    let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap_or_default());
    let mut make = Command::new("make");
    // The compiler's tools are not needed, so their target counts as made.
    make.args(["--silent", "--old-file=setup-release", "--old-file=manual", "package", "PGO=0"]);
    make.current_dir(deploy().join(".."));
    make.env("PATH", path).env("CARGO_TARGET_DIR", &built);
    // The best compression of this large program would take most of a test's time.
    make.env("DPKG_DEB_COMPRESSOR_LEVEL", "1");
    // These tests may have been started by make.
    make.env_remove("MAKEFLAGS").env_remove("MAKELEVEL");
    let packages: Vec<PathBuf> = run(&mut make).lines().map(PathBuf::from).collect();
    assert!(!packages.is_empty() && packages.iter().all(|package| package.is_file()), "{packages:?}");
    packages
}

/// Returns the command of the unit, with its directories below `root` and the settings of a cluster with one node.
fn command_of_unit(root: &Path) -> Command {
    let unit = std::fs::read_to_string(root.join("usr/lib/systemd/system/holdfast.service")).expect("the unit");
    let line = unit.lines().find_map(|line| line.strip_prefix("ExecStart=")).expect("its command");
    assert!(line.starts_with("/usr/bin/holdfast serve "), "{line}");
    let addresses = ["http", "peer", "operator"].map(|name| format!("{name} = '127.0.0.1:0'\n")).concat();
    let data = root.join("var/lib/holdfast");
    let settings = format!("data = '{}'\nbootstrap = true\n{addresses}", data.display());
    std::fs::write(root.join("etc/holdfast/node.toml"), settings).expect("written");
    let mut words = line.split(' ').map(|word| match word.strip_prefix('/') {
        Some(path) => root.join(path),
        None => PathBuf::from(word),
    });
    let mut command = Command::new(words.next().expect("a program"));
    command.args(words);
    command
}

fn first_line(node: &mut Child) -> String {
    BufReader::new(node.stdout.as_mut().expect("piped")).lines().next().expect("a line").expect("text")
}

/// Starts the node of `root` as its unit does and uses it: signs up, sells, locks and pays.
async fn buy_a_ticket(root: &Path) {
    let mut command = command_of_unit(root);
    let mut node = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("the installed program starts");
    let line = first_line(&mut node);
    let url = line.split("ready: ").nth(1).and_then(|rest| rest.split_whitespace().next());
    let url = url.unwrap_or_else(|| panic!("no URL in {line:?}")).to_string();
    let client = Client::new(&[url], TIMEOUT).expect("a client");
    let seller = client.account("ann@example.com", "password", 0).await.expect("an account");
    let buyer = client.account("bob@example.com", "password", 1).await.expect("an account");
    let ticket =
        client.send(ApiRequest::post("/api/tickets", json!({ "title": "Row 4", "price": "46.19" })).by(&seller)).await;
    let ticket = ticket.expect("a response").body["id"].clone();
    let order =
        client.send(ApiRequest::post("/api/orders", json!({ "ticketId": ticket, "price": "46.19" })).by(&buyer)).await;
    let order = order.expect("a response").body["id"].clone();
    let body = json!({ "token": "tok_visa", "orderId": order });
    let paid = client.send(ApiRequest::post("/api/payments", body).by(&buyer)).await.expect("a response");
    assert_eq!(paid.status, 201, "{}", paid.body);
    kill_process(Pid::from_raw(node.id() as i32).expect("a process id"), Signal::TERM).expect("it runs");
    assert_eq!(node.wait().expect("it ends").code(), Some(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ticket_is_bought_from_each_package() {
    let dir = TestDir::new();
    for (number, package) in make_packages(dir.path()).iter().enumerate() {
        let root = dir.path().join(format!("root-{number}"));
        std::fs::create_dir(&root).expect("an empty root");
        if package.extension().is_some_and(|kind| kind == "deb") {
            run(Command::new("dpkg-deb").arg("--extract").arg(package).arg(&root));
        } else {
            run(Command::new("tar").args(["--strip-components=1", "-xzf"]).arg(package).arg("-C").arg(&root));
        }
        for file in [
            "usr/share/doc/holdfast/deploy/systemd/node.toml",
            "usr/bin/holdfast-sim",
            "usr/share/holdfast/scenarios/all-lose-their-power.toml",
            "usr/share/doc/holdfast/manual/index.html",
            "usr/share/man/man1/holdfast.1.gz",
            "usr/share/bash-completion/completions/holdfast",
        ] {
            assert!(root.join(file).exists(), "{}: no {file}", package.display());
        }
        buy_a_ticket(&root).await;
    }
}

#[test]
fn addresses_are_taken_as_people_type_them() {
    let dir = TestDir::new();
    for (number, typed) in ["localhost:0", ":0", "0", "0.0.0.0:0"].into_iter().enumerate() {
        let mut node = Command::new(program())
            .args(["dev", "--http", typed, "--data"])
            .arg(dir.path().join(number.to_string()))
            // This is the list of addresses for other commands.
            .env("HOLDFAST_OPERATOR", "127.0.0.1:5001,127.0.0.1:5002,127.0.0.1:5003")
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("the program starts");
        let line = first_line(&mut node);
        assert!(line.starts_with("Holdfast is ready: "), "--http {typed}: {line}");
        kill_process(Pid::from_raw(node.id() as i32).expect("a process id"), Signal::TERM).expect("it runs");
        assert_eq!(node.wait().expect("it ends").code(), Some(0));
    }
}

//! Wrong flags are rejected in one line that names them, with the right exit code.

use std::net::TcpListener;

use crate::support::{TestDir, cluster, holdfast, holdfast_with, text};

/// Runs a command that must fail with `code` and one line that contains all of `words`.
fn refused(args: &[&str], code: i32, words: &[&str]) {
    let output = holdfast(args);
    let printed = text(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{args:?}: {printed}");
    assert!(words.iter().all(|word| printed.contains(word)), "{args:?}: {printed}");
    assert!(!printed.contains("panicked"), "{args:?}: {printed}");
    // clap adds a hint. Our own errors are one line.
    assert!(
        printed.lines().count() == 1 || printed.contains("Usage:") || printed.contains("--help"),
        "{args:?}: {printed}"
    );
}

#[test]
fn a_wrong_flag_is_named() {
    let dir = TestDir::new();
    let data = dir.path().join("node");
    let data = data.to_str().expect("a path of text");
    refused(&["serve"], 2, &["--data"]);
    refused(&["serve", "--data", data, "--http", "nowhere"], 2, &["--http"]);
    refused(&["serve", "--data", data, "--voters-target", "0"], 2, &["--voters-target"]);
    refused(&["serve", "--data", data, "--peer", "192.0.2.1:1"], 2, &["--peer", "--insecure"]);
    refused(&["serve", "--data", data, "--operator", "0.0.0.0:0"], 2, &["--operator", "--insecure"]);
    refused(&["serve", "--data", data, "--bootstrap", "--join", "127.0.0.1:1"], 2, &["--bootstrap", "--join"]);
    refused(&["serve", "--data", data, "--join", "here"], 2, &["--join", "HOST:PORT"]);
    refused(&["serve", "--data", data, "--bootstrap", "--nonsense"], 2, &["--nonsense"]);
    refused(&["serve", "--data", data, "--bootstrap", "--nats", "not a server"], 2, &["--nats", "NATS server"]);
    refused(&["bench", "lock", "--url", "https://127.0.0.1:1"], 2, &["--url"]);
    refused(&["import", "no-such-file.csv", "--url", "http://127.0.0.1:1"], 2, &["no-such-file.csv"]);
    refused(&["import", "no-such-file.csv", "--url", "ftp://here"], 2, &["--url"]);
    refused(&["verify", "--data", data], 3, &["--data", "no such directory"]);
    let outbox = dir.path().join("mail");
    let service =
        ["notifications", "--api", "http://127.0.0.1:1", "--outbox", outbox.to_str().expect("text"), "--nats"];
    refused(&[&service[..5], &["--key", data]].concat(), 2, &["--nats"]);
    refused(&[&service[..], &["nats://127.0.0.1:1", "--key", data]].concat(), 2, &["--key", "holdfast keys service"]);
    refused(&[&service[..], &["nats://127.0.0.1:1", "--key", data, "--from", "nobody"]].concat(), 2, &["--from"]);
    refused(&["events", "tail"], 2, &["--nats"]);
    refused(&["events", "tail", "--nats", "not a server"], 2, &["--nats", "not the address of a NATS server"]);
    refused(&["events", "dead", "list", "--nats", "nats://127.0.0.1:1"], 4, &["--nats", "the broker is unavailable"]);
    refused(&["events", "status", "--operator", "127.0.0.1:1"], 4, &["--operator"]);
    refused(&["nonsense"], 2, &["nonsense"]);
    assert!(dir.path().read_dir().expect("a directory").next().is_none(), "a refused command leaves nothing behind");
}

#[test]
fn a_refusal_by_the_machine_names_the_flag() {
    let dir = TestDir::new();
    let data = dir.path().join("node");
    let data = data.to_str().expect("a path of text");
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
    let taken = taken.local_addr().expect("its address").to_string();
    let free = "127.0.0.1:0";
    refused(&["dev", "--data", data, "--http", &taken], 3, &["--http", &taken]);
    assert!(!std::path::Path::new(data).exists(), "a node that cannot start leaves no folder behind");
    let serve = ["serve", "--data", data, "--bootstrap", "--http", free];
    refused(&[&serve[..], &["--peer", &taken, "--operator", free]].concat(), 3, &["--peer", &taken]);
    refused(&[&serve[..], &["--peer", free, "--operator", &taken]].concat(), 3, &["--operator", &taken]);
    refused(&["dev", "--data", "/dev/null/node", "--http", free], 3, &["--data", "/dev/null/node"]);
}

#[test]
fn file_variables_and_flags_have_the_same_settings() {
    let dir = TestDir::new();
    let config = dir.path().join("holdfast.toml");
    let path = config.to_str().expect("a path of text");
    std::fs::write(&config, "data = '/tmp'\nvoter-target = 3\n").expect("written");
    refused(&["serve", "--config", path], 2, &["--config", "line 2", "voter-target"]);
    std::fs::write(&config, "data = '/tmp'\nhttp = true\n").expect("written");
    refused(&["serve", "--config", path], 2, &["--config", "line 2"]);
    std::fs::write(&config, "peer = '192.0.2.1:1'\n").expect("written");
    refused(&["serve", "--config", path, "--data", "/tmp"], 2, &["--peer 192.0.2.1:1"]);
    // The flag wins over the file, and the file applies to the rest.
    refused(&["serve", "--config", path, "--data", "/tmp", "--peer", "192.0.2.9:1"], 2, &["--peer 192.0.2.9:1"]);
    let output = holdfast_with(&["serve", "--config", path, "--data", "/tmp"], &[("HOLDFAST_PEER", "192.0.2.5:1")]);
    assert!(text(&output.stderr).contains("--peer 192.0.2.5:1"), "{}", text(&output.stderr));
    let output = holdfast_with(&["serve", "--data", "/tmp"], &[("HOLDFAST_VOTERS_TARGET", "many")]);
    assert_eq!(output.status.code(), Some(2));
    assert!(text(&output.stderr).contains("HOLDFAST_VOTERS_TARGET"), "{}", text(&output.stderr));

    let dev = ["dev", "--data", "/dev/null/node", "--http", "127.0.0.1:0"];
    let harmless = ["HOLDFAST_PUBLIC_URL", "HOLDFAST_SAMPLE_SHOWS", "HOLDFAST_LOG_FORMAT"].map(|name| (name, ""));
    assert_eq!(holdfast_with(&dev, &harmless).stderr, holdfast(&dev).stderr, "empty means unset");
    for variable in [("HOLDFAST_TLS_CERT", ""), ("HOLDFAST_PAYMENTS", ""), ("HOLDFAST_PUBLIC_URL", "nowhere")] {
        let output = holdfast_with(&["serve", "--data", "/dev/null/node"], &[variable]);
        assert_eq!(output.status.code(), Some(2), "{variable:?}");
        assert!(text(&output.stderr).contains(variable.0), "{}", text(&output.stderr));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_directory_in_use_is_rejected() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let data = cluster.members[0].data.to_str().expect("a path of text");
    refused(&["verify", "--data", data], 3, &["--data", "another process"]);
    refused(&["log", "show", "--data", data], 3, &["--data", "another process"]);
    refused(&["dev", "--data", data, "--http", "127.0.0.1:0"], 3, &["--data", "another process"]);
}

#[test]
fn the_version_names_the_release_of_the_time_zone_rules() {
    let version: serde_json::Value = serde_json::from_slice(&holdfast(&["version", "--json"]).stdout).expect("JSON");
    let release = version["tzdb"].as_str().expect("a release");
    assert!(release[..4].parse::<u16>().is_ok_and(|year| year >= 2025), "{release}");
    assert!(text(&holdfast(&["version"]).stdout).contains(release));
}

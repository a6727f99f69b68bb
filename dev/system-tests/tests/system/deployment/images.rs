//! The image and `compose.yaml`. No test builds or starts them: that needs Docker and a network.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpListener;
use std::path::Path;

use holdfast_cli::variables;
use serde_json::Value;

use super::{assert_understood, deploy, documents, words};
use crate::support::{holdfast_with, text};

fn read(path: impl AsRef<Path>) -> String {
    fs::read_to_string(deploy().join(path)).expect("a readable file")
}

#[test]
fn the_build_gets_every_crate() {
    let manifest: toml::Table = read("../Cargo.toml").parse().expect("TOML");
    let sent = read("../.dockerignore");
    for member in manifest["workspace"]["members"].as_array().expect("members") {
        let member = member.as_str().expect("a directory");
        assert!(sent.lines().any(|line| line == format!("!{member}")), ".dockerignore leaves {member} out");
    }
}

#[test]
fn compose_uses_flags_and_variables_that_exist() {
    let compose = documents(&deploy().join("compose.yaml")).remove(0);
    let services = compose["services"].as_object().expect("services");
    let ours: Vec<_> = services.iter().filter(|(_, service)| service["image"] == "holdfast").collect();
    assert_eq!(ours.len(), 7);
    let known = variables();
    for (name, service) in &ours {
        assert_understood(name, &words(&service["command"]));
        for variable in service["environment"].as_object().into_iter().flat_map(|variables| variables.keys()) {
            assert!(known.contains(variable), "{name}: no {variable}");
        }
    }
    let built = ours.iter().filter(|(_, service)| service["build"].is_object()).count();
    assert_eq!(built, 1, "the image is built once");
    let pulled = ours.iter().filter(|(_, service)| service["pull_policy"] != "never").count();
    assert_eq!(pulled, built, "no registry is asked for it");
}

/// `docker compose` rejects a file that names others.
#[test]
fn services_name_volumes_and_services_that_exist() {
    let compose = documents(&deploy().join("compose.yaml")).remove(0);
    let [services, volumes] = ["services", "volumes"].map(|part| compose[part].as_object().expect("names"));
    for (name, service) in services {
        for mount in service["volumes"].as_array().into_iter().flatten().filter_map(Value::as_str) {
            let (volume, _) = mount.split_once(':').expect("a volume and its place");
            assert!(volumes.contains_key(volume), "{name}: no volume {volume}");
        }
        for first in service["depends_on"].as_object().into_iter().flat_map(|first| first.keys()) {
            assert!(services.contains_key(first), "{name}: no service {first}");
        }
    }
}

/// A new volume has the owner of the image's directory. Without one it is root's, and the program is not root.
#[test]
fn the_image_has_a_directory_for_each_volume() {
    let image = read("Dockerfile");
    let compose = documents(&deploy().join("compose.yaml")).remove(0);
    let services = compose["services"].as_object().expect("services").values();
    let mut directories = Vec::new();
    for service in services.filter(|service| service["image"] == "holdfast") {
        let volumes = service["volumes"].as_array().into_iter().flatten().filter_map(Value::as_str);
        directories.extend(volumes.filter_map(|volume| volume.split(':').nth(1)));
    }
    assert!(directories.contains(&"/data") && directories.contains(&"/keys"), "{directories:?}");
    for dir in directories {
        let owned = format!("COPY --from=build --chown=65532:65532 {dir} {dir}\n");
        assert!(image.contains(&owned), "the image has no folder {dir} of its own user");
    }
    assert!(image.contains("\nUSER 65532:65532\n") && image.contains("\"health\", \"--live\"]"), "{image}");
}

/// Nodes and services have the same image, and so the same health check.
#[test]
fn the_health_check_finds_the_address_in_variables() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("its address").to_string();
    std::thread::spawn(move || {
        for client in listener.incoming() {
            let mut client = client.expect("a connection");
            assert!(client.read(&mut [0; 1_024]).is_ok_and(|bytes| bytes > 0));
            let response = b"HTTP/1.1 200 OK\r\ncontent-length: 2\r\nconnection: close\r\n\r\nok";
            client.write_all(response).expect("it listens");
        }
    });
    for variable in ["HOLDFAST_HTTP", "HOLDFAST_LISTEN"] {
        let health = holdfast_with(&["health", "--live"], &[(variable, &address)]);
        assert!(health.status.success(), "{variable}: {}", text(&health.stderr));
    }
}

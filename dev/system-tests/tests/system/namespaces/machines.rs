//! The operators' manual on machines: each node in its own network, and TLS between all of them.

use std::fs;
use std::net::Ipv4Addr;
use std::os::unix::fs::PermissionsExt;

use super::deployed::commands;
use super::inside;
use super::network::Network;
use crate::operating::{manual, run, script, with_addresses};
use crate::support::program;

/// The data directories of the manual, each on the machine that its ports end with: 3001 is on the first.
const MACHINES: [&str; 6] = ["node-1", "node-2", "node-3", "node-4", "node-5", "restored-1"];
/// Runs the commands that stand outside the manual's blocks.
const SENTENCES: &str = include_str!("sentences.sh");
/// Starts the program for the manual. Nodes run on their machines with the certificate of nodes. Other commands are an
/// operator's.
const PROGRAM: &str = r#"#!/bin/sh
data='' last=''
for word; do
    [ "$last" = --data ] && data=$word
    last=$word
done
role=operator
case $1 in
serve | doctor)
    role=node
    set -- ip netns exec "$data" "$PROGRAM" "$@"
    ;;
*) set -- "$PROGRAM" "$@" ;;
esac
export HOLDFAST_TLS_CERT="$role.pem" HOLDFAST_TLS_KEY="$role-key.pem" HOLDFAST_TLS_CA=ca.pem
exec "$@"
"#;

/// Returns the address for a port of the manual. Nodes that move, such as to port 4101, get another address.
fn address(port: &str) -> String {
    let digit = |at: usize| port.as_bytes()[at] - b'0';
    format!("{}:{port}", Ipv4Addr::new(10, 77, 1 + digit(1), digit(3)))
}

#[test]
fn the_operators_manual_works_on_machines_with_tls() {
    let test = "namespaces::machines::the_operators_manual_works_on_machines_with_tls";
    let Some(directory) = inside::directory(test) else { return };
    let mut network = Network::new(directory);
    for (number, machine) in (1..).zip(MACHINES) {
        assert_eq!(network.attach(machine), Ipv4Addr::new(10, 77, 1, number));
        network.add_address(machine, Ipv4Addr::new(10, 77, 2, number));
    }
    let (desk, programs) = (directory.join("desk"), directory.join("programs"));
    fs::create_dir(&desk).expect("a directory");
    fs::create_dir(&programs).expect("a directory");
    let wrapper = programs.join("holdfast");
    fs::write(&wrapper, PROGRAM).expect("written");
    fs::set_permissions(&wrapper, fs::Permissions::from_mode(0o755)).expect("its mode");

    // The certificates come from the other manual, which also replaces their CA under the running cluster.
    let [issue, replace] = <[String; 2]>::try_from(commands("## Certificates")).expect("two blocks");
    let manual = with_addresses(&script(&manual()), address);
    let (before, after) = manual.split_once("echo '## Clocks' >&2\n").expect("a section in the middle");
    let sentences = with_addresses(SENTENCES, address);
    let whole = format!("{issue}cp authority/ca.pem ca.pem\n{before}{replace}{sentences}{after}");
    let program = program().display().to_string();
    run(&whole, &desk, &programs, &[("PROGRAM", &program)]);
}

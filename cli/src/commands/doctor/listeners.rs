//! Checks whether the listen addresses are free, and whether advertised names resolve.

use std::io::ErrorKind;
use std::net::{SocketAddr, TcpListener, ToSocketAddrs};

use super::finding::Finding;
use crate::failure::Exit;
use crate::node::settings::Resolved;

pub fn check(settings: &Resolved, runs: bool) -> Vec<Finding> {
    let listeners = [
        ("--http", Some(settings.http)),
        ("--peer", Some(settings.peer)),
        ("--operator", Some(settings.operator)),
        ("--metrics", settings.metrics),
    ];
    let names = [("--http-advertise", &settings.http_advertise), ("--peer-advertise", &settings.peer_advertise)];
    let mut findings: Vec<Finding> =
        listeners.into_iter().filter_map(|(flag, address)| Some(listener(flag, address?, runs))).collect();
    findings.extend(names.into_iter().filter_map(|(flag, name)| Some(advertised(flag, name.as_deref()?))));
    findings
}

fn listener(flag: &'static str, address: SocketAddr, runs: bool) -> Finding {
    let Err(error) = TcpListener::bind(address) else { return Finding::good(flag, format!("{address} is free")) };
    if runs && error.kind() == ErrorKind::AddrInUse {
        return Finding::good(flag, format!("{address}: the running node listens there"));
    }
    let mend = match error.kind() {
        ErrorKind::AddrInUse => {
            format!(
                "stop the process that listens there (ss -ltnp sport = :{}), or choose another port",
                address.port()
            )
        }
        ErrorKind::AddrNotAvailable => {
            "name an address of this machine (ip addr), or 0.0.0.0 for all of them".to_string()
        }
        ErrorKind::PermissionDenied => "choose a port above 1023, or give the binary CAP_NET_BIND_SERVICE".to_string(),
        _ => "choose another address".to_string(),
    };
    Finding::bad(flag, Exit::CannotStart, format!("{address}: {error}"), mend)
}

/// Resolves an advertised name. If this machine cannot, the other nodes most likely cannot either.
fn advertised(flag: &'static str, name: &str) -> Finding {
    match name.to_socket_addrs().map(|mut found| found.next()) {
        Ok(Some(_)) => Finding::good(flag, name),
        Ok(None) => Finding::warning(flag, format!("{name}: this name has no address"), "add it to the DNS"),
        Err(error) => Finding::warning(flag, format!("{name}: {error}"), "add it to the DNS, or name an address"),
    }
}

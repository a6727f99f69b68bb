//! Addresses to listen on, as people type them: `127.0.0.1:3000`, `localhost:3000`, `:3000` or `3000`.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, ToSocketAddrs};
use std::str::FromStr;

use serde::Deserialize;

use crate::failure::Failure;

/// The variable with which commands find a cluster.
const ASK: &str = "HOLDFAST_OPERATOR";
pub const LISTEN: &str = "HOLDFAST_OPERATOR_LISTEN";

/// An address to listen on. Without a host it is loopback.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct ListenAddress {
    host: Host,
    port: u16,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Host {
    Address(IpAddr),
    Name(String),
}

impl TryFrom<String> for ListenAddress {
    type Error = String;

    fn try_from(text: String) -> Result<ListenAddress, String> {
        text.parse()
    }
}

impl From<SocketAddr> for ListenAddress {
    fn from(address: SocketAddr) -> ListenAddress {
        ListenAddress { host: Host::Address(address.ip()), port: address.port() }
    }
}

impl FromStr for ListenAddress {
    type Err = String;

    fn from_str(text: &str) -> Result<ListenAddress, String> {
        let typed = text.trim();
        let typed = typed.split_once("://").map_or(typed, |(_, rest)| rest).trim_end_matches('/');
        if let Ok(address) = SocketAddr::from_str(typed) {
            return Ok(address.into());
        }
        let (host, port) = typed.rsplit_once(':').unwrap_or(("", typed));
        let port =
            port.parse().map_err(|_| "not an address such as 127.0.0.1:3000, localhost:3000 or 3000".to_string())?;
        let is_name = |byte: u8| byte.is_ascii_alphanumeric() || b"-._".contains(&byte);
        let host = match host {
            "" | "localhost" => Host::Address(Ipv4Addr::LOCALHOST.into()),
            name if name.bytes().all(is_name) => Host::Name(name.to_string()),
            other => return Err(format!("{other}: not the name of a host")),
        };
        Ok(ListenAddress { host, port })
    }
}

impl fmt::Display for ListenAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.host {
            Host::Address(address) => write!(f, "{}", SocketAddr::from((*address, self.port))),
            Host::Name(name) => write!(f, "{name}:{}", self.port),
        }
    }
}

impl ListenAddress {
    /// Resolves the host name. Prefers the first IPv4 address, which clients without IPv6 can reach too.
    pub fn resolve(&self, flag: &str) -> Result<SocketAddr, Failure> {
        let name = match &self.host {
            Host::Address(address) => return Ok((*address, self.port).into()),
            Host::Name(name) => name,
        };
        let to_failure = |reason: &dyn fmt::Display| Failure::cannot_start(format!("{flag} {self}: {reason}"));
        let found = (name.as_str(), self.port).to_socket_addrs().map_err(|error| to_failure(&error))?;
        let found: Vec<SocketAddr> = found.collect();
        let best = found.iter().find(|address| address.is_ipv4()).or(found.first());
        best.copied().ok_or_else(|| to_failure(&"this name has no address"))
    }

    /// Returns the name and port that others can use, if a name was typed. It stays right when the address changes.
    pub fn name(&self) -> Option<String> {
        match &self.host {
            Host::Name(_) if self.port != 0 => Some(self.to_string()),
            _ => None,
        }
    }
}

/// Fails if [`ASK`] is one address of this machine, at which commands would look for a node that listens elsewhere.
pub fn check_commands_find(listener: SocketAddr) -> Result<(), Failure> {
    let asked = std::env::var(ASK).ok().and_then(|typed| typed.parse::<ListenAddress>().ok()?.resolve(ASK).ok());
    match asked.filter(|asked| *asked != listener && TcpListener::bind((asked.ip(), 0)).is_ok()) {
        Some(asked) => Err(Failure::usage(format!("{ASK} is only for commands: to listen at {asked}, set {LISTEN}"))),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typed_addresses_are_understood() {
        for (typed, wanted) in [
            ("127.0.0.1:3000", "127.0.0.1:3000"),
            ("0.0.0.0:3000", "0.0.0.0:3000"),
            ("[::1]:3000", "[::1]:3000"),
            ("localhost:3000", "127.0.0.1:3000"),
            (":3000", "127.0.0.1:3000"),
            ("3000", "127.0.0.1:3000"),
            ("http://localhost:3000/", "127.0.0.1:3000"),
            ("node-1.example:4000", "node-1.example:4000"),
        ] {
            assert_eq!(typed.parse::<ListenAddress>().expect(typed).to_string(), wanted);
        }
        for typed in ["", "localhost", "1.2.3.4", "a:70000", "a b:3000", "::1", "127.0.0.1:5001,127.0.0.1:5002"] {
            assert!(typed.parse::<ListenAddress>().is_err(), "{typed}");
        }
    }

    #[test]
    fn a_typed_name_is_advertised() {
        let name = |typed: &str| typed.parse::<ListenAddress>().unwrap().name();
        assert_eq!(name("node-1.example:4000").as_deref(), Some("node-1.example:4000"));
        assert_eq!((name("node-1.example:0"), name("localhost:4000"), name("4000")), (None, None, None));
        let nowhere = "nowhere.invalid:1".parse::<ListenAddress>().unwrap().resolve("--peer").unwrap_err();
        assert!(nowhere.message.starts_with("--peer nowhere.invalid:1: "), "{nowhere}");
    }
}

//! Determines the client address of a request that came through a proxy.
//!
//! A proxy forwards the client's address in `Forwarded` (RFC 7239) or `X-Forwarded-For`. Anybody can send these
//! headers, so they are honoured only from an address that the operator trusts. Each proxy appends the address of its
//! peer, so the client is the last address in the list that is not a trusted proxy.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::str::FromStr;

use http::header::FORWARDED;
use http::{HeaderMap, HeaderName};
use ipnet::IpNet;

use crate::app::once_a_minute::OnceAMinute;

pub const FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
const FORWARDED_HOST: HeaderName = HeaderName::from_static("x-forwarded-host");
const FORWARDED_PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");
const REAL_IP: HeaderName = HeaderName::from_static("x-real-ip");
/// Maximum number of addresses in one header that are read.
const HOPS_MAX: usize = 32;
/// Stands for all visitors whose address a trusted proxy does not forward unambiguously, so that they share one budget.
/// The proxy's own address would exempt them from all limits if the proxy is on this machine.
const UNNAMED: IpAddr = IpAddr::V4(Ipv4Addr::UNSPECIFIED);
/// Stands for all visitors behind a proxy on this machine that is not trusted, for the same reason.
const BEHIND_LOCAL_PROXY: IpAddr = IpAddr::V6(Ipv6Addr::UNSPECIFIED);

/// Rate-limits the log line about a limit that many clients share.
static SHARED_LIMIT: OnceAMinute = OnceAMinute::new();

/// Addresses that are trusted to forward the client's address.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TrustedProxies(Vec<IpNet>);

/// An entry of the list that is neither an address nor a network.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NoNetwork(String);

impl fmt::Display for NoNetwork {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: not an address or a network, such as 10.0.0.7 or 10.0.0.0/8", self.0)
    }
}

impl TrustedProxies {
    /// Reads addresses (`10.0.0.7`) and networks (`10.0.0.0/8`).
    pub fn parse(texts: &[String]) -> Result<TrustedProxies, NoNetwork> {
        let network = |text: &String| {
            let address = IpAddr::from_str(text.trim()).map(IpNet::from);
            address.or_else(|_| IpNet::from_str(text.trim())).map_err(|_| NoNetwork(text.clone()))
        };
        Ok(TrustedProxies(texts.iter().map(network).collect::<Result<_, _>>()?))
    }

    pub fn contains(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.0.iter().any(|network| network.contains(&address))
    }

    /// Returns the visitor's address for a request that came from `peer`.
    pub fn visitor(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        if !self.contains(peer) {
            let is_local_proxy = peer.to_canonical().is_loopback() && is_forwarded(headers);
            return if is_local_proxy { BEHIND_LOCAL_PROXY } else { peer };
        }
        let standard = headers.contains_key(FORWARDED).then(|| self.last_unknown(forwarded(headers)));
        let usual = headers.contains_key(FORWARDED_FOR).then(|| self.last_unknown(forwarded_for(headers)));
        match (standard, usual) {
            // Most proxies write one of the two headers and pass the other on as the visitor sent it.
            (Some(standard), Some(usual)) if standard != usual => UNNAMED,
            (standard, usual) => standard.or(usual).unwrap_or(peer),
        }
    }

    /// Returns the host that the visitor requested, if a trusted proxy names it.
    pub fn host<'a>(&self, peer: IpAddr, headers: &'a HeaderMap) -> Option<&'a str> {
        if !self.contains(peer) {
            return None;
        }
        let named = headers.get(FORWARDED_HOST).and_then(|host| host.to_str().ok());
        let named = named.and_then(|hosts| hosts.split(',').next_back()).map(str::trim);
        named.or_else(|| {
            let last = texts(headers, FORWARDED).next_back()?.split(',').next_back()?;
            parameter(last, "host")
        })
    }

    /// Logs the remedy if `peer` has reached a limit that many visitors share. `now_s`: seconds since the Unix epoch.
    pub fn report_limit(&self, peer: IpAddr, headers: &HeaderMap, now_s: u64) {
        let is_unnamed = peer == UNNAMED;
        let is_shared = is_unnamed || self.is_unknown_proxy(peer, headers);
        if is_shared && SHARED_LIMIT.is_due(now_s) {
            if is_unnamed {
                tracing::warn!(
                    "clients whose address a trusted proxy does not forward have reached their shared rate limit; \
                     make the proxy write X-Forwarded-For, and strip any Forwarded header that it does not write itself"
                );
            } else {
                let peer = if peer == BEHIND_LOCAL_PROXY { Ipv4Addr::LOCALHOST.into() } else { peer };
                tracing::warn!(
                    %peer,
                    "an address that forwards requests has reached a rate limit; if it is your proxy, \
                     add it to --trusted-proxies, so that each client has its own limits"
                );
            }
        }
    }

    /// Returns whether `peer` forwards requests, but is not a trusted proxy.
    fn is_unknown_proxy(&self, peer: IpAddr, headers: &HeaderMap) -> bool {
        let mut named = forwarded_for(headers).chain(forwarded(headers)).flatten();
        // A page sends its own requests as the visitor, with the headers that name them.
        let is_visitor = peer == UNNAMED || named.any(|address| address == peer.to_canonical());
        is_forwarded(headers) && !self.contains(peer) && !is_visitor
    }

    /// Returns the last of `hops` that is not trusted. An unparsable one ends the search, because the entries before it
    /// may be forged.
    fn last_unknown(&self, hops: impl DoubleEndedIterator<Item = Option<IpAddr>>) -> IpAddr {
        let mut last = UNNAMED;
        for hop in hops.rev().take(HOPS_MAX) {
            let Some(address) = hop else { return UNNAMED };
            last = address;
            if !self.contains(address) {
                break;
            }
        }
        last
    }
}

/// Returns whether a proxy has forwarded this request, as far as its headers show.
fn is_forwarded(headers: &HeaderMap) -> bool {
    [FORWARDED, FORWARDED_FOR, FORWARDED_HOST, FORWARDED_PROTO, REAL_IP].iter().any(|name| headers.contains_key(name))
}

fn texts(headers: &HeaderMap, name: HeaderName) -> impl DoubleEndedIterator<Item = &str> {
    headers.get_all(name).iter().filter_map(|value| value.to_str().ok())
}

fn forwarded_for(headers: &HeaderMap) -> impl DoubleEndedIterator<Item = Option<IpAddr>> {
    texts(headers, FORWARDED_FOR).flat_map(|line| line.split(',')).map(address)
}

fn forwarded(headers: &HeaderMap) -> impl DoubleEndedIterator<Item = Option<IpAddr>> {
    texts(headers, FORWARDED).flat_map(|line| line.split(',')).map(|hop| address(parameter(hop, "for")?))
}

/// Returns the value of `name` in one element of `Forwarded`, such as `for="[2001:db8::1]:4711";proto=https`.
fn parameter<'a>(element: &'a str, name: &str) -> Option<&'a str> {
    let mut pairs = element.split(';').filter_map(|pair| pair.trim().split_once('='));
    let (_, value) = pairs.find(|(key, _)| key.eq_ignore_ascii_case(name))?;
    Some(value.trim_matches('"'))
}

/// Reads an address with or without a port; IPv6 addresses may be in brackets.
fn address(text: &str) -> Option<IpAddr> {
    let text = text.trim();
    let bare = text.strip_circumfix('[', ']').unwrap_or(text);
    let with_port = || SocketAddr::from_str(text).map(|address| address.ip());
    IpAddr::from_str(bare).or_else(|_| with_port()).ok().map(|address| address.to_canonical())
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;

    use super::*;

    fn visitor(peer: &str, headers: &[(HeaderName, &'static str)]) -> String {
        let trusted = TrustedProxies::parse(&["127.0.0.1".into(), "10.0.0.0/8".into(), "::1".into()]).unwrap();
        let headers = headers.iter().map(|(name, value)| (name.clone(), HeaderValue::from_static(value)));
        trusted.visitor(peer.parse().unwrap(), &HeaderMap::from_iter(headers)).to_string()
    }

    #[test]
    fn the_visitor_is_the_last_address_that_no_trusted_proxy_has() {
        for (value, wanted) in [
            ("198.51.100.7", "198.51.100.7"),
            ("6.6.6.6, 198.51.100.7", "198.51.100.7"),
            ("198.51.100.7, 10.1.2.3", "198.51.100.7"),
            ("198.51.100.7:4711", "198.51.100.7"),
            ("10.1.2.3", "10.1.2.3"),
            ("198.51.100.7, unknown", "0.0.0.0"),
            ("unknown, 127.0.0.1", "0.0.0.0"),
            ("127.0.0.1", "127.0.0.1"),
            ("2001:db8::1", "2001:db8::1"),
            ("[2001:db8::1]:443", "2001:db8::1"),
            ("", "0.0.0.0"),
        ] {
            assert_eq!(visitor("127.0.0.1", &[(FORWARDED_FOR, value)]), wanted, "{value}");
        }
        for (value, wanted) in [
            ("for=198.51.100.7;proto=https;by=10.0.0.1", "198.51.100.7"),
            ("For=\"[2001:db8::1]:4711\"", "2001:db8::1"),
            ("for=6.6.6.6, for=198.51.100.7", "198.51.100.7"),
            ("for=_hidden", "0.0.0.0"),
        ] {
            assert_eq!(visitor("127.0.0.1", &[(FORWARDED, value)]), wanted, "{value}");
        }
    }

    #[test]
    fn only_trusted_proxies_may_name_a_visitor() {
        assert_eq!(visitor("198.51.100.7", &[(FORWARDED_FOR, "6.6.6.6")]), "198.51.100.7");
        assert_eq!(
            visitor("::ffff:10.0.0.1", &[(FORWARDED_FOR, "6.6.6.6")]),
            "6.6.6.6",
            "the proxy's address is mapped"
        );
        let both = [(FORWARDED, "for=6.6.6.6"), (FORWARDED_FOR, "198.51.100.7")];
        assert_eq!(visitor("127.0.0.1", &both), "0.0.0.0", "one of them is the visitor's own");
        assert_eq!(visitor("127.0.0.1", &[]), "127.0.0.1", "a program on this machine");
    }

    #[test]
    fn an_unknown_proxy_is_told_from_a_visitor() {
        let trusted = TrustedProxies::parse(&["10.0.0.0/8".into()]).unwrap();
        let headers = HeaderMap::from_iter([(FORWARDED_FOR, HeaderValue::from_static("198.51.100.7, 10.1.2.3"))]);
        let is_unknown = |peer: &str, headers: &HeaderMap| trusted.is_unknown_proxy(peer.parse().unwrap(), headers);
        assert!(is_unknown("172.31.0.9", &headers) && is_unknown("::ffff:172.31.0.9", &headers));
        for known in ["10.0.0.1", "198.51.100.7", "::ffff:198.51.100.7", "0.0.0.0"] {
            assert!(!is_unknown(known, &headers), "{known}");
        }
        assert!(!is_unknown("172.31.0.9", &HeaderMap::new()), "it speaks for itself");
    }

    #[test]
    fn the_host_is_the_one_requested_from_the_proxy() {
        let trusted = TrustedProxies::parse(&["127.0.0.1".into()]).unwrap();
        let named = |name: HeaderName, value| {
            let headers = HeaderMap::from_iter([(name, HeaderValue::from_static(value))]);
            trusted.host("127.0.0.1".parse().unwrap(), &headers).map(str::to_string)
        };
        assert_eq!(named(FORWARDED_HOST, "tickets.example").as_deref(), Some("tickets.example"));
        assert_eq!(
            named(FORWARDED, "for=1.2.3.4;host=\"tickets.example:8443\"").as_deref(),
            Some("tickets.example:8443")
        );
        assert_eq!(named(http::header::HOST, "tickets.example"), None);
        assert!(TrustedProxies::parse(&["proxy.example".into()]).is_err());
    }
}

//! Checks whether the cluster that the node is to join is reachable, and whether the clocks agree.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use super::finding::Finding;
use crate::failure::Exit;
use crate::node::settings::Resolved;
use crate::tls;

const JOIN: &str = "--join";
const CLOCK: &str = "clock";
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// The clock cannot be earlier than this build: 1 January 2026, in seconds since the Unix epoch.
const BUILT_AFTER_S: u64 = 1_767_225_600;
/// The maximum clock skew, in seconds. The header `Date` has whole seconds, and the response takes time.
const DIFFERENCE_MAX_S: u64 = 2;
const SET_CLOCK: &str = "synchronise the clock with NTP: timedatectl set-ntp true, or run chrony";

pub async fn check(settings: &Resolved) -> Vec<Finding> {
    let now_s = now_s();
    if now_s < BUILT_AFTER_S {
        return vec![Finding::bad(CLOCK, Exit::CannotStart, "it is years behind", SET_CLOCK)];
    }
    let mut findings = Vec::new();
    let (mut responder, mut apart) = (None, None);
    // The node's own certificate, which may be named in its configuration file.
    let tls = settings.tls.clone().map(tls::load).transpose();
    if let Ok(client) = tls.and_then(|tls| tls::client(tls.as_ref(), RESPONSE_TIMEOUT)) {
        for address in &settings.join {
            let url = format!("{}://{address}/livez", client.scheme);
            let Ok(response) = client.http.get(url).send().await else { continue };
            responder = responder.or(Some(address));
            let date = response.headers().get("date").and_then(|date| date.to_str().ok());
            let theirs = date.and_then(|date| httpdate::parse_http_date(date).ok());
            let theirs_s = theirs.and_then(|date| date.duration_since(UNIX_EPOCH).ok()).map(|since| since.as_secs());
            apart = apart.max(theirs_s.map(|theirs_s| theirs_s.abs_diff(self::now_s())));
        }
    }
    if !settings.join.is_empty() {
        findings.push(match responder {
            Some(address) => Finding::good(JOIN, format!("{address} responds")),
            None => Finding::bad(
                JOIN,
                Exit::Unreachable,
                format!("no response from {}", settings.join.join(", ")),
                "give the operator addresses of running members, and allow traffic to them",
            ),
        });
    }
    findings.push(match apart {
        Some(apart_s) if apart_s > DIFFERENCE_MAX_S => {
            Finding::warning(CLOCK, format!("{apart_s} seconds apart from the cluster's"), SET_CLOCK)
        }
        Some(_) => Finding::good(CLOCK, "the same as the cluster's"),
        None => Finding::good(CLOCK, "plausible"),
    });
    findings
}

fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}

//! Measures the round trip to the other nodes, and compares it with the heartbeat, which is also its timeout.
//!
//! A running node measures over its own connections to the members, and reports their problems too. For one that is
//! still to join, the round trip to the `--join` addresses is measured.

use std::time::{Duration, Instant};

use holdfast_raft::node::Health;
use serde_json::Value;

use super::finding::Finding;
use crate::failure::Exit;
use crate::node::operator::HealthView;
use crate::node::reachable;
use crate::node::settings::Resolved;
use crate::operator_client::Operators;
use crate::tls;

const CHECK: &str = "round trip";
const TIMEOUT: Duration = Duration::from_secs(5);
/// The minimum of this many round trips is used. The first includes connection setup, and any may hit a busy node.
const SAMPLES: usize = 3;

pub async fn check(settings: &Resolved, runs: bool) -> Vec<Finding> {
    let tls = settings.tls.clone().map(tls::load).transpose();
    let Ok(client) = tls.and_then(|tls| tls::client(tls.as_ref(), TIMEOUT)) else { return Vec::new() };
    let operators = Operators::over(client, &settings.join);
    let (round_trips, mut findings) = match runs {
        true => of_running_node(&operators, &reachable(settings.operator).to_string()).await,
        false => (to_join_addresses(&operators).await, Vec::new()),
    };
    let longest = round_trips.into_iter().max_by_key(|(_, ms)| *ms);
    findings.extend(longest.map(|(to, ms)| judge(&to, ms, settings.timing.heartbeat_ms)));
    findings
}

async fn of_running_node(operators: &Operators, address: &str) -> (Vec<(String, u64)>, Vec<Finding>) {
    let mut health = Health::default();
    for _ in 0..SAMPLES {
        let Ok(sample) = operators.request_at::<HealthView>(address, "/cluster/health?all", None::<&Value>).await
        else {
            break;
        };
        let sample = Health::from(sample);
        for (id, ms) in sample.round_trip_ms {
            health.round_trip_ms.entry(id).and_modify(|shortest| *shortest = ms.min(*shortest)).or_insert(ms);
        }
        health.problems = sample.problems;
    }
    let problems = health.problems.iter().map(|problem| {
        let found = format!("node {}: {}", problem.node_id, problem.message);
        Finding::warning("cluster", found, "see that node's log")
    });
    (health.round_trip_ms.iter().map(|(id, ms)| (format!("node {id}"), *ms)).collect(), problems.collect())
}

/// Times a request that any node responds to at once. Whether it accepts this certificate does not matter.
async fn to_join_addresses(operators: &Operators) -> Vec<(String, u64)> {
    let mut round_trips = Vec::new();
    for address in &operators.addresses {
        let mut samples = Vec::new();
        while samples.len() < SAMPLES {
            let sent = Instant::now();
            if operators.bytes_at(address, "/livez").await.is_err_and(|failure| failure.exit != Exit::Refused) {
                break;
            }
            samples.push(sent.elapsed().as_millis() as u64);
        }
        round_trips.extend(samples.into_iter().min().map(|ms| (address.clone(), ms)));
    }
    round_trips
}

/// Judges the longest round trip. A quarter of the heartbeat should be left for the follower's disk.
fn judge(to: &str, round_trip_ms: u64, heartbeat_ms: u64) -> Finding {
    let found = format!("{round_trip_ms} ms to {to}, the longest; the heartbeat is {heartbeat_ms} ms");
    let fix = format!("set --heartbeat-ms {} on all nodes", (round_trip_ms * 2).next_multiple_of(50));
    match round_trip_ms {
        ms if ms >= heartbeat_ms => Finding::bad(CHECK, Exit::Unreachable, found, fix),
        ms if ms * 4 > heartbeat_ms * 3 => Finding::warning(CHECK, found, fix),
        _ => Finding::good(CHECK, found),
    }
}

#[cfg(test)]
mod tests {
    use super::super::finding::State;
    use super::*;

    #[test]
    fn a_round_trip_must_fit_into_the_heartbeat() {
        assert_eq!([150, 200, 260].map(|ms| judge("node 2", ms, 250).state), [State::Good, State::Warning, State::Bad]);
        assert_eq!(judge("node 2", 260, 250).mend, "set --heartbeat-ms 550 on all nodes");
    }
}

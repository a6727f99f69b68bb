//! The brokers of the machines: their names, their replicas, and what emptying them would lose.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_events::broker::{Broker, BrokerError, Connection, ConsumerState, ledger_stream};
use holdfast_events::dead;
use holdfast_events::nats::Nats;
use holdfast_relay::check::RowPage;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::host::{self, refused};
use super::machines::{self, Machines};
use super::shop_file::Shop;
use super::{members, render};
use crate::failure::Failure;
use crate::tls;

const TIMEOUT: Duration = Duration::from_secs(5);
const GREETING_BYTES_MAX: u64 = 1 << 16;
/// The time for consumers to finish events, and for a new broker to copy all streams, in seconds.
const CONSUMERS_WAIT_S: u64 = 15;
const REPLICAS_WAIT_S: u64 = 600;
/// The time within which a copy has usually ended, in seconds.
const REPLICAS_USUAL_S: u64 = 60;
/// The time within which a broker tries its routes again.
const ROUTES_WAIT: Duration = Duration::from_secs(35);

/// The notifications service records in the ledger within this time that it has finished an event.
const REPORT_WAIT: Duration = Duration::from_secs(10);
/// The longest wait for the consumers to rest. Sales pause meanwhile.
const REST_WAIT_MAX: Duration = Duration::from_secs(40);
/// This consumer finishes an event minutes after its order, so it never rests within that wait.
const DELAYED_CONSUMER: &str = "notifications-locks";
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Returns the name of the broker at an address.
pub async fn name_at(address: Ipv4Addr) -> Result<String, Failure> {
    greeting_at(address, "server_name").await
}

/// Fails if the broker at an address is too old for a cluster, which would take no events once it begins empty.
pub async fn check_may_cluster(address: Ipv4Addr) -> Result<(), Failure> {
    let version = greeting_at(address, "version").await?;
    match is_too_old(&version) {
        true => Err(refused(format!(
            "the broker at {address} is NATS {version}, and three machines need 2.10 or later, which Debian 13 has"
        ))),
        false => Ok(()),
    }
}

fn is_too_old(version: &str) -> bool {
    version.split('.').map_while(|number| number.parse::<u32>().ok()).lt([2, 10])
}

/// Returns a field of the greeting that a broker sends before any login.
async fn greeting_at(address: Ipv4Addr, field: &str) -> Result<String, Failure> {
    let greeting = async {
        let stream = TcpStream::connect((address, machines::BROKER)).await.ok()?;
        let mut line = String::new();
        BufReader::new(stream.take(GREETING_BYTES_MAX)).read_line(&mut line).await.ok()?;
        let info: Value = serde_json::from_str(line.strip_prefix("INFO ")?).ok()?;
        info[field].as_str().map(String::from)
    };
    let text = tokio::time::timeout(TIMEOUT, greeting).await.ok().flatten();
    text.ok_or_else(|| Failure::unreachable(format!("no broker responds at {address}:{}", machines::BROKER)))
}

/// Fails unless the new machines can connect to a lone one. Their brokers keep trying its port for routes, at which
/// nothing listens yet.
pub async fn check_reached_from(me: Ipv4Addr, newcomers: &[Ipv4Addr]) -> Result<(), Failure> {
    let listener = TcpListener::bind((me, machines::ROUTES)).await;
    let listener = listener.map_err(host::failed(format!("{me}:{}", machines::ROUTES)))?;
    let mut missing: BTreeSet<IpAddr> = newcomers.iter().copied().map(IpAddr::from).collect();
    let all_arrive = async {
        while !missing.is_empty()
            && let Ok((_, from)) = listener.accept().await
        {
            missing.remove(&from.ip());
        }
    };
    let _ = tokio::time::timeout(ROUTES_WAIT, all_arrive).await;
    missing.first().map_or(Ok(()), |address| {
        Err(Failure::unreachable(format!(
            "no connection from {address} arrives at {me}:{}. Let this machine's firewall accept the TCP ports {} from \
             the others",
            machines::ROUTES,
            machines::PRIVATE_PORTS
        )))
    })
}

fn unavailable(error: BrokerError) -> Failure {
    Failure::unreachable(error)
}

async fn connect(shop: &Shop, machines: &Machines) -> Result<Arc<dyn Connection>, Failure> {
    Nats::new(&render::nats_urls(shop, machines), None).map_err(unavailable)?.connect().await.map_err(unavailable)
}

/// Fails if the brokers have work that the ledger could not publish again.
pub async fn check_may_empty(shop: &Shop, machines: &Machines) -> Result<(), Failure> {
    let check = async || {
        let connection = connect(shop, machines).await?;
        let letters: u64 = dead::counts(&*connection).await.map_err(unavailable)?.values().sum();
        if letters > 0 {
            return Err(refused(format!("it has {letters} dead letters: see `holdfast events dead list`")));
        }
        let outbox: RowPage = members::get(machines.me, "/events/rows?after=0").await?;
        let consumers = connection.consumers(&ledger_stream(outbox.lineage)).await.map_err(unavailable)?;
        match consumers.iter().find(|consumer| waits_before(consumer, outbox.first)) {
            Some(it) => Err(refused(format!("events that only it has still wait for the consumer {}", it.name))),
            None => Ok(()),
        }
    };
    host::until(CONSUMERS_WAIT_S, check).await.map_err(|failure| {
        let remedy = "Deal with that first, or give its events up with --abandon-events";
        Failure::new(failure.exit, format!("the broker has to begin empty, but {failure}. {remedy}"))
    })
}

/// Returns whether a consumer may have work left among the events before `first`.
fn waits_before(consumer: &ConsumerState, first: u64) -> bool {
    consumer.pending + consumer.ack_pending > 0 && consumer.ack_floor + 1 < first
}

/// Waits until no consumer has finished an event for so long that the ledger knows of all. Brokers that do not respond
/// deliver nothing, so they end the wait.
pub async fn wait_for_rest(shop: &Shop, machines: &Machines) {
    let wait = async {
        let connection = connect(shop, machines).await.ok()?;
        let outbox: RowPage = members::get(machines.me, "/events/rows?after=0").await.ok()?;
        let (mut known, mut since) = (BTreeSet::new(), Instant::now());
        while since.elapsed() < REPORT_WAIT {
            let mut consumers = connection.consumers(&ledger_stream(outbox.lineage)).await.ok()?;
            consumers.retain(|consumer| consumer.name != DELAYED_CONSUMER);
            let work: BTreeSet<_> =
                consumers.into_iter().map(|it| (it.name, it.ack_floor, it.ack_pending, it.pending)).collect();
            if known != work {
                (known, since) = (work, Instant::now());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Some(())
    };
    let _ = tokio::time::timeout(REST_WAIT_MAX, wait).await;
}

/// Waits until each stream has an up-to-date replica on all three machines.
pub async fn wait_for_replicas(shop: &Shop, machines: &Machines) -> Result<(), Failure> {
    let http = tls::client(None, TIMEOUT)?.http;
    let url = format!("http://127.0.0.1:{}/jsz?accounts=true&streams=true&config=true", machines::BROKER_MONITOR);
    let check = async || {
        let connection = connect(shop, machines).await?;
        let outbox: RowPage = members::get(machines.me, "/events/rows?after=0").await?;
        let mut streams = connection.streams().await.map_err(unavailable)?;
        streams.push(ledger_stream(outbox.lineage));
        let report = async { http.get(&url).send().await?.json::<Value>().await };
        let report = report.await.map_err(Failure::unreachable)?;
        for stream in &streams {
            // A stream that was made before the third broker came has one replica.
            connection.spread(stream).await.map_err(unavailable)?;
            let down = connection.servers_down(stream).await.map_err(unavailable)?;
            if replicas(&report, stream) < Some(3) || !down.is_empty() {
                let remedy = format!("allow ports {} and {} between the machines", machines::BROKER, machines::ROUTES);
                return Err(Failure::unreachable(format!("the stream {stream} lacks a replica: {remedy}")));
            }
        }
        Ok(())
    };
    if host::until(REPLICAS_USUAL_S, &check).await.is_ok() {
        return Ok(());
    }
    // NATS 2.10.27 can elect the leader of a new cluster without counting the third server, until that one restarts.
    say!("  A stream still lacks a replica. Run `systemctl restart nats-server` on one new machine after the other.");
    host::until(REPLICAS_WAIT_S, check).await
}

/// Returns the number of a stream's replicas, if the broker that has made this report holds one.
fn replicas(report: &Value, stream: &str) -> Option<u64> {
    let accounts = report["account_details"].as_array()?.iter();
    let mut streams = accounts.filter_map(|account| account["stream_detail"].as_array()).flatten();
    streams.find(|detail| detail["name"] == stream)?["config"]["num_replicas"].as_u64()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn three_machines_need_nats_2_10() {
        assert_eq!(["2.9.10", "2.10.0", "2.15.1-RC.1", "3.0.0"].map(is_too_old), [true, false, false, false]);
    }

    #[test]
    fn only_unfinished_events_before_the_outbox_would_be_lost() {
        let consumer = |ack_floor, pending, ack_pending| ConsumerState {
            name: String::new(),
            pending,
            ack_pending,
            redelivered: 0,
            delivered: ack_floor + ack_pending,
            ack_floor,
        };
        assert!(waits_before(&consumer(8, 1, 0), 10) && waits_before(&consumer(8, 0, 1), 10));
        assert!(!waits_before(&consumer(9, 5, 1), 10) && !waits_before(&consumer(3, 0, 0), 10));
    }
}

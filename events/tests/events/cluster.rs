//! The relay on a cluster of three NATS servers, of which one is down.

use std::sync::Arc;
use std::time::Duration;

use holdfast_events::broker::{SharedBroker, ledger_stream};
use holdfast_events::nats::Nats;
use holdfast_measure::wait::until;
use holdfast_relay::publisher::Settings;

use super::servers::{Server, VERSIONS, cluster};
use super::support::{Ledger, is_complete, quick, relay};

/// Returns whether the ledger's stream has three replicas, and all of them are up to date.
pub async fn has_three_copies(server: &Server) -> bool {
    let Ok(client) = async_nats::connect(server.url()).await else { return false };
    let Ok(stream) = async_nats::jetstream::new(client).get_stream(ledger_stream(0)).await else { return false };
    let info = stream.cached_info();
    let others = info.cluster.as_ref().map(|cluster| &cluster.replicas[..]).unwrap_or_default();
    info.config.num_replicas == 3 && others.len() == 2 && others.iter().all(|other| other.current && !other.offline)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn events_continue_while_one_of_three_servers_is_down() {
    let Some(mut servers) = cluster().await else { return };
    let urls: Vec<String> = servers.iter().map(Server::url).collect();
    let broker: SharedBroker = Arc::new(Nats::new(&urls, None).expect("addresses"));
    // The stream is created while a server is missing, so it cannot have three replicas yet.
    servers[2].stop();
    let ledger = Ledger::new(1);
    ledger.emit_tickets(100);
    let relay = relay(&ledger, &broker, Settings { ack_timeout: Duration::from_secs(2), ..quick() });
    relay.has_published(100).await;

    servers[2].start_again().await;
    until("the stream has three copies", || has_three_copies(&servers[0])).await;
    let count_down = async || Some(broker.connect().await.ok()?.servers_down(&ledger_stream(0)).await.ok()?.len());
    until("no server counts as down", async || count_down().await == Some(0)).await;
    // The relay uses the first server that responds, which is this one.
    servers[0].kill();
    ledger.emit_tickets(100);
    relay.has_published(200).await;
    until("one server counts as down", async || count_down().await == Some(1)).await;
    is_complete(&ledger, &broker).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn a_server_that_is_cut_off_from_its_cluster_is_skipped() {
    let Some(mut servers) = cluster().await else { return };
    let Some(healthy) = Server::start(VERSIONS[0]).await else { return };
    servers.truncate(1);
    let cut_off = servers[0].broker();
    // After a restart it has no leader, and accepts connections all the same.
    servers[0].kill();
    servers[0].launch();
    until("it accepts connections", async || cut_off.connect().await.is_ok()).await;
    let broker: SharedBroker = Arc::new(Nats::new(&[servers[0].url(), healthy.url()], None).expect("addresses"));
    let ledger = Ledger::new(1);
    ledger.emit_tickets(10);
    relay(&ledger, &broker, Settings { ack_timeout: Duration::from_secs(1), ..quick() }).has_published(10).await;
    is_complete(&ledger, &healthy.broker()).await;
}

/// NATS 2.10 and 2.11 would drop the retries of rejected publishes as duplicates if they had message ids.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn events_continue_when_the_stream_changes_its_leader() {
    let Some(servers) = cluster().await else { return };
    let urls: Vec<String> = servers.iter().map(Server::url).collect();
    let broker: SharedBroker = Arc::new(Nats::new(&urls, None).expect("addresses"));
    let ledger = Ledger::new(1);
    let relay = relay(&ledger, &broker, Settings { ack_timeout: Duration::from_secs(2), ..quick() });
    relay.has_published(0).await;
    until("the stream has three copies", || has_three_copies(&servers[0])).await;
    let client = async_nats::connect(servers[0].url()).await.expect("a server");
    ledger.emit_tickets(1_000);
    relay.has_published(1).await;
    let step_down = format!("$JS.API.STREAM.LEADER.STEPDOWN.{}", ledger_stream(0));
    client.request(step_down, "".into()).await.expect("the leader steps down");
    relay.has_published(1_000).await;
    is_complete(&ledger, &broker).await;
    let stored = broker.connect().await.expect("a connection").message(&ledger_stream(0), 1).await;
    assert_eq!(stored.expect("a response").expect("a message").message.header("Nats-Msg-Id"), None);
}

//! The relay and the consumers on real NATS servers that are killed, wiped and restored.

use std::sync::Arc;
use std::time::Duration;

use holdfast_events::broker::{Broker, BrokerError, Message, SharedBroker, StreamSettings, StreamState, ledger_stream};
use holdfast_events::nats::Nats;
use holdfast_measure::ports::free_addresses;
use holdfast_measure::wait::until;
use holdfast_relay::publisher::{Phase, Settings};

use super::servers::{Server, VERSIONS, cluster_of, copy_directory};
use super::support::{Ledger, is_complete, quick, relay};

fn patient() -> Settings {
    Settings { window_max: 256, ack_timeout: Duration::from_secs(2), ..quick() }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn each_event_is_published_once_through_broker_kills() {
    for version in VERSIONS {
        let Some(mut server) = Server::start(version).await else { continue };
        let (ledger, broker) = (Ledger::new(1), server.broker());
        let relays = [relay(&ledger, &broker, patient()), relay(&ledger, &broker, patient())];
        for _ in 0..3 {
            ledger.emit_tickets(1_000);
            let half = ledger.last() - 500;
            until("some are published", async || relays.iter().any(|relay| relay.relay.status().published >= half))
                .await;
            server.kill();
            ledger.emit_tickets(100);
            server.start_again().await;
        }
        for relay in &relays {
            relay.has_published(3_300).await;
        }
        is_complete(&ledger, &broker).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn a_wiped_or_restored_broker_is_filled_again() {
    for version in VERSIONS {
        let Some(mut server) = Server::start(version).await else { continue };
        let (ledger, broker) = (Ledger::new(1), server.broker());
        let relay = relay(&ledger, &broker, patient());
        ledger.emit_tickets(500);
        relay.has_published(500).await;
        is_complete(&ledger, &broker).await;

        server.kill();
        let copy = server.store().with_extension("copy");
        copy_directory(&server.store(), &copy);
        server.start_again().await;
        ledger.emit_tickets(500);
        relay.has_published(1_000).await;

        server.kill();
        copy_directory(&copy, &server.store());
        server.start_again().await;
        ledger.emit_tickets(10);
        relay.has_published(1_010).await;
        is_complete(&ledger, &broker).await;

        server.kill();
        std::fs::remove_dir_all(server.store()).expect("the store");
        server.start_again().await;
        ledger.emit_tickets(10);
        relay.has_published(1_020).await;
        is_complete(&ledger, &broker).await;

        server.kill();
        std::fs::remove_dir_all(server.store()).expect("the store");
        ledger.trim(300);
        server.start_again().await;
        ledger.emit_tickets(10);
        relay.has_published(1_030).await;
        is_complete(&ledger, &broker).await;
        let state = broker.connect().await.unwrap().state(&ledger_stream(0)).await.unwrap().expect("created again");
        assert_eq!(state.first, 300, "{version}: numbers do not change");

        drop(relay);
        server.kill();
        server.start_again().await;
        is_complete(&ledger, &broker).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn a_stream_whose_creation_was_interrupted_is_finished() {
    for version in VERSIONS {
        let Some(server) = Server::start(version).await else { continue };
        let jetstream = async_nats::jetstream::new(async_nats::connect(server.url()).await.expect("a server"));
        let config = async_nats::jetstream::stream::Config {
            name: ledger_stream(0),
            subjects: vec!["ledger.v1.>".into()],
            deny_delete: true,
            max_bytes: 1,
            ..Default::default()
        };
        let stream = jetstream.create_stream(config).await.expect("a stream");
        let connection = server.broker().connect().await.expect("a connection");
        let state = connection.ensure(&StreamSettings::ledger(0, 300)).await;
        assert_eq!(state, Ok(StreamState { first: 300, last: 299 }), "{version}");
        let message = Message { subject: "ledger.v1.test".into(), headers: Vec::new(), body: "hello".into() };
        assert_eq!(connection.publish(&ledger_stream(0), message, Some(299)).await.expect("sent").await, Ok(300));
        assert!(stream.purge().await.is_err(), "{version}: purges are denied from now on");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn only_a_cluster_of_the_old_version_cannot_begin_a_stream_late() {
    for version in VERSIONS {
        let listeners = free_addresses::<3>().expect("free ports");
        let Some(servers) = cluster_of(version, listeners, [listeners; 3], listeners).await else { continue };
        let connection = servers[0].broker().connect().await.expect("a connection");
        let expected = match connection.flaw() {
            Some(flaw) => Err(BrokerError::Misconfigured(flaw.into())),
            None => Ok(StreamState { first: 300, last: 299 }),
        };
        assert_eq!(expected.is_ok(), version == VERSIONS[0]);
        until(version, async || connection.ensure(&StreamSettings::ledger(0, 300)).await == expected).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_address_is_one_log_line_with_retries() {
    let ledger = Ledger::new(1);
    ledger.emit_tickets(5);
    let nowhere: SharedBroker = Arc::new(Nats::new(&["nats://127.0.0.1:1".into()], None).expect("an address"));
    let relay = relay(&ledger, &nowhere, patient());
    until("it has tried twice", async || relay.relay.status().errors >= 2).await;
    let status = relay.relay.status();
    let trouble = status.trouble.expect("a reason");
    assert_eq!(status.phase, Phase::Retrying);
    assert!(trouble.starts_with("the broker is unavailable") && !trouble.contains('\n'), "{trouble}");
    for bad in [vec![], vec!["not a server at all".to_string()]] {
        assert!(Nats::new(&bad, None).is_err(), "{bad:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn a_stream_with_unsafe_settings_is_rejected() {
    let Some(server) = Server::start(VERSIONS[0]).await else { return };
    let client = async_nats::connect(server.url()).await.expect("a server");
    let config = async_nats::jetstream::stream::Config {
        name: ledger_stream(0),
        subjects: vec!["ledger.v1.>".into()],
        max_bytes: 100_000,
        ..Default::default()
    };
    async_nats::jetstream::new(client).create_stream(config).await.expect("a foreign stream");
    let ledger = Ledger::new(1);
    ledger.emit_tickets(5);
    let relay = relay(&ledger, &server.broker(), patient());
    until("the error names the problem", async || relay.relay.status().trouble.is_some()).await;
    let trouble = relay.relay.status().trouble.expect("a reason");
    assert_eq!(trouble, "stream LEDGER_V1_0000: max_bytes is 100000, and must be unlimited");
}

/// The events behind the stray message's place are in flight already, and the broker accepts them.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn a_stray_message_stops_the_relay_until_the_stream_is_removed() {
    let Some(server) = Server::start(VERSIONS[0]).await else { return };
    let (ledger, broker, stream) = (Ledger::new(1), server.broker(), ledger_stream(0));
    ledger.emit_tickets(2);
    let relay = relay(&ledger, &broker, Settings { stream_poll_interval: Duration::from_secs(3_600), ..patient() });
    relay.has_published(2).await;
    let connection = broker.connect().await.expect("a connection");
    let stray = Message { subject: "ledger.v1.test".into(), headers: Vec::new(), body: "hello".into() };
    assert_eq!(connection.publish(&stream, stray, None).await.expect("sent").await, Ok(3));
    ledger.emit_tickets(20);
    until("the relay names the message and the way out", async || {
        let status = relay.relay.status();
        let trouble = status.trouble.unwrap_or_default();
        status.phase == Phase::Stopped
            && trouble.contains("message 3 of LEDGER_V1_0000 is not event 3")
            && trouble.contains("`nats stream rm LEDGER_V1_0000`")
    })
    .await;

    assert_eq!(connection.remove(&stream).await, Ok(true));
    relay.has_published(22).await;
    is_complete(&ledger, &broker).await;
}

/// Like a broker whose disk is full, this one responds to everything and stores nothing.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn a_failure_stays_visible_until_an_event_is_stored() {
    let Some(server) = Server::start(VERSIONS[0]).await else { return };
    let (ledger, broker) = (Ledger::new(1), server.broker());
    let relay = relay(&ledger, &broker, patient());
    relay.has_published(0).await;
    let jetstream = async_nats::jetstream::new(async_nats::connect(server.url()).await.expect("a server"));
    let config = jetstream.get_stream(ledger_stream(0)).await.expect("the stream").cached_info().config.clone();
    let full = async_nats::jetstream::stream::Config { max_message_size: 1, ..config.clone() };
    jetstream.update_stream(full).await.expect("a limit");
    ledger.emit_tickets(5);
    until("a publish fails", async || relay.relay.status().phase == Phase::Retrying).await;
    let errors = relay.relay.status().errors;
    while relay.relay.status().errors < errors + 10 {
        let status = relay.relay.status();
        assert_eq!((status.phase, status.trouble.is_some(), status.published), (Phase::Retrying, true, 0));
        tokio::time::sleep(Duration::from_micros(200)).await;
    }

    jetstream.update_stream(config).await.expect("no limit");
    relay.has_published(5).await;
    assert_eq!(relay.relay.status().trouble, None);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs nats-server: make test-long SUITE=payments"]
async fn an_address_behind_a_name_needs_a_certificate_for_that_name_unless_there_is_no_tls() {
    // Nothing listens at the URL itself, so only the addresses behind its name can succeed.
    let connect = async |server: &Server, ca: Option<&std::path::Path>| {
        let nats = Nats::new(&["nats://localhost:1".into()], None).expect("an address");
        let connection = nats.trusting(ca).resolving_to(vec![server.address(); 2]).connect().await;
        connection.map(drop).map_err(|error| error.to_string())
    };
    let Some((ours, ca)) = Server::with_tls("localhost") else { return };
    until("its name is accepted", async || connect(&ours, Some(&ca)).await.is_ok()).await;
    assert!(connect(&ours, None).await.unwrap_err().contains("set the CA file"));
    let (other, other_ca) = Server::with_tls("other").expect("it is installed");
    let is_rejected = |error: String| error.contains("set the CA file");
    until("another name is rejected", async || connect(&other, Some(&other_ca)).await.is_err_and(is_rejected)).await;
    let plain = Server::start(VERSIONS[0]).await.expect("it is installed");
    assert_eq!(connect(&plain, None).await, Ok(()));
    assert!(connect(&plain, Some(&ca)).await.unwrap_err().contains("offers no TLS"));
}

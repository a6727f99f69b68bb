//! Each machine's relay, with a witness between it and both the outbox and the broker.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::broker::{
    Acknowledged, Broker, BrokerError, Connection, ConsumerState, Message, Pull, PullSettings, Stored, StreamSettings,
    StreamState,
};
use holdfast_raft::node::{Node, Unavailable};
use holdfast_relay::outbox::{NodeOutbox, Outbox, OutboxStats, Rows};
use holdfast_relay::publisher::{self, Relay};
use tokio::time::{Instant, sleep_until};

use super::archive::peek;
use super::broker::SimBroker;
use super::clocks::elapsed;
use super::environment::Environment;
use super::relay_state::{Publishing, RelayWitness};
use crate::checks::relay::Applied;

/// The interval at which a leader claims the outbox for its broker, or acknowledges it without one.
pub(super) const OWNER_INTERVAL: Duration = Duration::from_millis(100);

/// Takes care of a machine's events until it dies.
pub(super) async fn run(env: Arc<Environment>, number: u32, node: Node) {
    loop {
        let publishing = *env.broker.publishing.lock();
        tokio::select! {
            biased;
            () = env.broker.publishing_changed.notified() => {}
            () = publish(&env, number, &node, publishing) => {}
        }
    }
}

async fn publish(env: &Environment, number: u32, node: &Node, publishing: Publishing) {
    let outbox = NodeOutbox::new(node.clone());
    let Publishing::Relay { settings, claims } = publishing else {
        return publisher::acknowledge_alone(outbox, OWNER_INTERVAL).await;
    };
    let witness = Arc::new(RelayWitness::default());
    witness.conduct.lock().settings = settings;
    let witnessed = WitnessedOutbox { node: node.clone(), outbox: outbox.clone(), witness: witness.clone() };
    let broker = WitnessedBroker { broker: env.broker.clone(), witness: witness.clone() };
    let relay = Relay::new(witnessed, Arc::new(broker), settings);
    witness.watch.get_or_init(|| relay.watch());
    env.relays.lock().insert(number, witness);
    let claim = async {
        if claims {
            publisher::claim_outbox(outbox, relay.watch(), OWNER_INTERVAL).await;
        }
    };
    futures_util::future::join(relay.run(), claim).await;
}

struct WitnessedOutbox {
    node: Node,
    outbox: NodeOutbox,
    witness: Arc<RelayWitness>,
}

impl Outbox for WitnessedOutbox {
    /// A relay asks this before each attempt, and at each tick of its timer.
    fn leads(&self) -> bool {
        let announced = self.node.status().applied_index;
        let applied = peek(&self.node, |state| {
            let meta = state.meta();
            Ok((meta.index <= announced).then_some(Applied { last: meta.event_seq, acked: meta.outbox_acked }))
        });
        self.witness.conduct.lock().wakes(elapsed(), self.witness.status().published, applied.flatten());
        let leads = self.outbox.leads();
        self.witness.conduct.lock().learns_role(leads);
        leads
    }

    fn cluster(&self) -> String {
        self.outbox.cluster()
    }

    async fn stats(&self) -> Result<OutboxStats, Unavailable> {
        let stats = self.outbox.stats().await?;
        self.witness.conduct.lock().reads_progress(stats.acked, stats.losses);
        Ok(stats)
    }

    async fn rows(&self, after: u64, limit: usize) -> Result<Rows, Unavailable> {
        self.outbox.rows(after, limit).await
    }

    async fn applied_beyond(&self, index: u64) {
        self.outbox.applied_beyond(index).await;
    }

    async fn acknowledge(&self, upto: u64, losses: u32) -> Result<(), Unavailable> {
        self.witness.conduct.lock().reports(elapsed(), upto, losses);
        let result = self.outbox.acknowledge(upto, losses).await;
        self.witness.conduct.lock().has_reported(upto, result.is_ok());
        result
    }
}

#[derive(Clone)]
struct WitnessedBroker {
    broker: Arc<SimBroker>,
    witness: Arc<RelayWitness>,
}

type Response<'a, T> = BoxFuture<'a, Result<T, BrokerError>>;

impl Broker for WitnessedBroker {
    fn connect(&self) -> Response<'_, Arc<dyn Connection>> {
        async {
            let connection = self.broker.broker().connect().await?;
            self.witness.conduct.lock().connects(elapsed(), self.witness.status().phase);
            Ok(Arc::new(WitnessedConnection(connection, self.clone())) as Arc<dyn Connection>)
        }
        .boxed()
    }
}

struct WitnessedConnection(Arc<dyn Connection>, WitnessedBroker);

impl Drop for WitnessedConnection {
    fn drop(&mut self) {
        // The tasks that are left after a run are dropped outside its time.
        if madsim::time::TimeHandle::try_current().is_some() {
            self.1.witness.conduct.lock().disconnects(elapsed());
        }
    }
}

impl Connection for WitnessedConnection {
    fn publish<'a>(&'a self, stream: &'a str, message: Message, last: Option<u64>) -> Response<'a, Acknowledged> {
        async move {
            let WitnessedBroker { broker, witness } = self.1.clone();
            let stored = self.0.publish(stream, message, last).await?;
            let earlier = witness.conduct.lock().publishes(witness.status().phase);
            let due = broker.response_time().map(|time| Instant::now() + time);
            let acknowledged = async move {
                if let Some(due) = due {
                    sleep_until(due).await;
                }
                let result = stored.await;
                witness.conduct.lock().gets_response(earlier, result.is_ok());
                result
            };
            Ok(acknowledged.boxed())
        }
        .boxed()
    }

    fn state<'a>(&'a self, stream: &'a str) -> Response<'a, Option<StreamState>> {
        self.1.witness.polls.fetch_add(1, Ordering::Relaxed);
        self.0.state(stream)
    }

    fn spread<'a>(&'a self, stream: &'a str) -> Response<'a, ()> {
        self.1.witness.spreads.fetch_add(1, Ordering::Relaxed);
        self.0.spread(stream)
    }

    fn streams(&self) -> Response<'_, Vec<String>> {
        self.0.streams()
    }

    fn ensure<'a>(&'a self, settings: &'a StreamSettings) -> Response<'a, StreamState> {
        self.0.ensure(settings)
    }

    fn messages_max(&self) -> u64 {
        self.0.messages_max()
    }

    fn remove<'a>(&'a self, stream: &'a str) -> Response<'a, bool> {
        self.0.remove(stream)
    }

    fn message<'a>(&'a self, stream: &'a str, seq: u64) -> Response<'a, Option<Stored>> {
        self.0.message(stream, seq)
    }

    fn pull<'a>(&'a self, stream: &'a str, settings: PullSettings) -> Response<'a, Box<dyn Pull>> {
        self.0.pull(stream, settings)
    }

    fn delete<'a>(&'a self, stream: &'a str, seq: u64) -> Response<'a, bool> {
        self.0.delete(stream, seq)
    }

    fn forget<'a>(&'a self, stream: &'a str, durable: &'a str) -> Response<'a, bool> {
        self.0.forget(stream, durable)
    }

    fn consumers<'a>(&'a self, stream: &'a str) -> Response<'a, Vec<ConsumerState>> {
        self.0.consumers(stream)
    }

    fn held<'a>(&'a self, stream: &'a str, filter: &'a str) -> Response<'a, BTreeMap<String, u64>> {
        self.0.held(stream, filter)
    }
}

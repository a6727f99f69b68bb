//! The ledger's record decides which events are skipped.

use holdfast_events::broker::DEAD_STREAM;
use holdfast_ledger::command::Command;
use holdfast_services::payments::sandbox::Sandbox;
use tokio::time::sleep;

use super::*;
use crate::payments::world::{World, usual};

/// Longer than two reports of the progress take.
const REPORTS: Duration = Duration::from_secs(20);

async fn emails_with(cluster: &str, lineage: u16, done: Value) -> usize {
    let routes = Routes::with_buyer("Hamlet");
    let view =
        json!({ "cluster": cluster, "lineage": lineage, "consumers": [["Emails", { "done": done, "emails": [] }]] });
    routes.set("GET /api/services/progress", 200, view);
    let (post, mut running) = started(&routes).await;
    running.publish(&Event { seq: 5, ..confirmed() }).await;
    running.has_handled_all().await;
    running.end().await;
    post.names().len()
}

#[tokio::test]
async fn only_a_finished_event_of_the_same_ledger_is_skipped() {
    assert_eq!(emails_with("c1", 0, json!([[1, 9]])).await, 0);
    assert_eq!(emails_with("c1", 0, json!([[1, 4], [6, 9]])).await, 1, "it still waited");
    assert_eq!(emails_with("c1", 1, json!([[1, 9]])).await, 1, "a restore has issued its number again");
    assert_eq!(emails_with("c2", 0, json!([[1, 9]])).await, 1);
}

#[tokio::test(start_paused = true)]
async fn an_event_that_the_stream_has_lost_at_its_beginning_does_not_count_as_done() {
    let routes = Routes::with_buyer("Hamlet");
    routes.set(
        "GET /api/services/progress",
        200,
        json!({ "cluster": "c1", "lineage": 0, "consumers": [], "earlier": [] }),
    );
    let (post, mut running) = started(&routes).await;
    let events = [confirmed(), Event { seq: 2, ..refunded() }];
    // Nothing yields to the service before the loss.
    running.publish(&events[0]).await;
    running.broker.lose_beginning(&ledger_stream(0));
    running.publish(&events[1]).await;
    sleep(REPORTS).await;
    assert!(post.texts("confirmed").is_empty());

    running.broker.restore(Running::new_broker().await.image());
    running.published = 0;
    for event in &events {
        running.publish(event).await;
    }
    running.has_handled_all().await;
    assert_eq!(post.texts("confirmed").len(), 1);
}

/// A mail server that can be down.
#[derive(Default)]
struct MailServer {
    is_down: Mutex<bool>,
    sent: SentEmails,
}

impl EmailTransport for MailServer {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        match *self.is_down.lock().unwrap() {
            true => std::future::ready(Err(DeliveryError::Later("it is down".into()))).boxed(),
            false => self.sent.deliver(email),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_restored_ledger_sends_the_emails_that_waited_once_and_no_others() {
    let world = World::new(usual()).await;
    let key = || ServiceKey::from_seed(Service::Notifications, &[1; 32]);
    world.as_system(key().register()).await;
    let api = || Signed::new(Arc::new(world.api()), key(), "holdfast", holdfast_testkit::clock::wall());
    world.start(Arc::new(Sandbox::default()));
    let sell = async || {
        let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
        buyer.settled(&payment, "captured").await;
        order
    };
    sell().await;
    let last = world.node.read_now(|state| Ok(state.meta().event_seq)).unwrap();
    let report = json!({ "lineage": 0, "consumers": [["Emails", { "done": [[1, last]], "emails": [] }]] });
    api().post::<Value>("/api/services/progress", &report).await.unwrap();
    let waiting = sell().await;
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;

    let (broker, post) = (Memory::new(1, 10_000), Arc::new(MailServer::default()));
    let empty_broker = async || {
        broker.wipe();
        broker.connect().await.unwrap().ensure(&StreamSettings::ledger(1, 1_000)).await.unwrap();
    };
    let serve = async || {
        let sender = "tickets@example.org".parse().unwrap();
        let settings = Settings { public_url: world.url.clone(), sender, allow_private: false };
        let service = Notifications::new(api(), Arc::new(broker.clone()), post.clone(), SentLog::memory(100), settings);
        let (_stop, stopped) = watch::channel(false);
        tokio::time::timeout(3 * REPORTS, service.run(stopped)).await.expect_err("it runs until it is stopped");
    };
    empty_broker().await;
    *post.is_down.lock().unwrap() = true;
    let mishap = async {
        sleep(REPORTS).await;
        empty_broker().await;
        *post.is_down.lock().unwrap() = false;
    };
    tokio::join!(serve(), serve(), mishap);
    empty_broker().await;
    serve().await;
    let confirmed = || post.sent.names().into_iter().filter(|name| name.starts_with("confirmed")).collect::<Vec<_>>();
    assert!(confirmed().len() == 1 && confirmed()[0].contains(&waiting), "{:?}", confirmed());

    // An instance crashes between its acknowledgement and its report.
    sell().await;
    world.as_system(Command::RaiseLineage { lineage: 2 }).await;
    let is_acknowledged = async {
        while confirmed().len() < 2 || broker.unacknowledged(DEAD_STREAM, "notifications") > 0 {
            sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::select! {
        () = serve() => panic!("the email that waited was not sent"),
        () = is_acknowledged => {}
    }
    serve().await;
    empty_broker().await;
    serve().await;
    assert_eq!(confirmed().len(), 2, "{:?}", confirmed());
}

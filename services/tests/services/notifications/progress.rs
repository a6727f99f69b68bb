//! The ledger's record decides which events are skipped.

use holdfast_events::broker::DEAD_STREAM;
use holdfast_events::dead;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Progress;
use holdfast_ledger::limits::PROGRESS_ITEMS_MAX;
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
    let routes = recording(json!({}));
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

const PATH: &str = "/api/services/progress";
const CONSUMERS: [&str; 3] = ["Emails", "LockEmails", "Notices"];

/// Returns the routes of a ledger whose record is empty, apart from these members.
fn recording(members: Value) -> Routes {
    let routes = Routes::with_buyer("Hamlet");
    routes.set(format!("GET {PATH}"), 200, json!({ "cluster": "c1", "lineage": 0, "consumers": [], "earlier": [] }));
    routes.change(format!("GET {PATH}"), members);
    routes.set(format!("POST {PATH}"), 200, json!({}));
    routes
}

fn numbered(seq: u64) -> Event {
    Event { seq, version: seq, ..expired() }
}

/// Returns the bodies of the reports since the last call.
fn reports(routes: &Routes) -> Vec<Value> {
    let reports = routes.posted(PATH).into_iter().map(|(_, body)| body).collect();
    routes.1.lock().unwrap().clear();
    reports
}

/// Returns the events that reports name as done, for each of the [`CONSUMERS`].
fn done(reports: &[Value]) -> [Vec<(u64, u64)>; 3] {
    CONSUMERS.map(|name| {
        let mut all = Progress::default();
        let rows = reports.iter().flat_map(|report| report["consumers"].as_array().expect("a list"));
        rows.filter(|row| row[0] == name).for_each(|row| all.merge(&serde_json::from_value(row[1].clone()).unwrap()));
        all.done
    })
}

#[tokio::test(start_paused = true)]
async fn finished_events_are_reported_until_the_ledger_has_decided() {
    for (status, is_repeated) in [(200, false), (400, false), (500, true)] {
        let routes = recording(json!({}));
        routes.set(format!("POST {PATH}"), status, json!({ "errors": [] }));
        let (_, mut running) = started(&routes).await;
        for seq in 1..=20 {
            running.publish(&numbered(seq)).await;
        }
        sleep(REPORTS / 2).await;
        assert!(routes.asked().iter().filter(|call| call.ends_with(PATH)).count() <= 4, "the record is cached");
        assert_eq!(done(&reports(&routes)), [[(1, 20)]; 3], "also those that a filter leaves out");
        sleep(REPORTS).await;
        assert_eq!(!reports(&routes).is_empty(), is_repeated, "{status}");

        routes.set(format!("POST {PATH}"), 200, json!({}));
        running.publish(&numbered(21)).await;
        running.has_handled_all().await;
        running.end().await;
        assert_eq!(done(&reports(&routes))[0], [(if is_repeated { 1 } else { 21 }, 21)], "the last report");
    }
}

#[tokio::test(start_paused = true)]
async fn the_events_of_another_ledger_are_not_reported() {
    for other in [json!({ "cluster": "c2" }), json!({ "lineage": 1, "earlier": null })] {
        let routes = recording(other.clone());
        let (post, mut running) = started(&routes).await;
        running.publish(&numbered(1)).await;
        sleep(REPORTS).await;
        assert_eq!(post.names().len(), 1);
        assert!(done(&reports(&routes)).iter().all(Vec::is_empty), "{other}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_floor_covers_the_events_before_the_stream_only_if_the_ledger_cannot_tell() {
    let earlier = json!([["Emails", { "done": [[1, 2]], "emails": [] }]]);
    for (earlier, expected) in [(earlier, vec![(1, 2), (5, 5)]), (Value::Null, vec![(1, 5)])] {
        let (routes, broker) = (recording(json!({ "earlier": earlier })), Memory::new(1, 10));
        broker.connect().await.unwrap().ensure(&StreamSettings::ledger(0, 5)).await.unwrap();
        let mut running = Running::beside(broker, &routes, Arc::new(SentEmails::default()), SentLog::memory(9), false);
        sleep(REPORTS).await;
        running.published = 4;
        running.publish(&numbered(5)).await;
        sleep(REPORTS).await;
        assert_eq!(done(&reports(&routes))[0], expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_long_record_is_reported_in_parts() {
    let runs = Vec::from_iter((0..PROGRESS_ITEMS_MAX as u64).map(|run| (2 * run + 1, 2 * run + 1)));
    let routes = recording(json!({ "earlier": CONSUMERS.map(|name| json!([name, { "done": runs, "emails": [] }])) }));
    let _service = started(&routes).await;
    sleep(REPORTS / 2).await;
    let reports = reports(&routes);
    assert!(reports.len() == 2 && done(&reports).iter().all(|done| *done == runs), "{}", reports.len());
}

#[tokio::test(start_paused = true)]
async fn emails_wait_only_for_the_first_read_of_the_record() {
    for status in [503, SILENT] {
        let (routes, path) = (recording(json!({})), format!("GET {PATH}"));
        let set_status = |status| routes.0.lock().unwrap().get_mut(&path).expect("a route").0 = status;
        set_status(503);
        let (post, mut running) = started(&routes).await;
        running.publish(&numbered(1)).await;
        sleep(REPORTS).await;
        assert_eq!(post.names(), [""; 0]);
        set_status(200);
        sleep(REPORTS).await;
        set_status(status);
        running.publish(&numbered(2)).await;
        sleep(Duration::from_secs(3)).await;
        running.publish(&numbered(3)).await;
        sleep(Duration::from_secs(3)).await;
        assert_eq!(post.names().len(), 3, "{status}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_record_is_read_again_and_a_restore_replaces_it() {
    let routes = recording(json!({}));
    let (post, mut running) = started(&routes).await;
    sleep(REPORTS).await;
    routes.change(format!("GET {PATH}"), json!({ "consumers": [["Emails", { "done": [[1, 2]], "emails": [] }]] }));
    sleep(REPORTS).await;
    running.publish(&numbered(1)).await;
    running.has_handled_all().await;
    assert_eq!(post.names(), [""; 0], "another instance has sent it");

    let connection = running.broker.connect().await.unwrap();
    connection.ensure(&StreamSettings::dead()).await.unwrap();
    dead::redo(&*connection, "notifications", wire::publish(&numbered(1), "c1").into()).await.unwrap();
    until("an operator's replay is sent all the same", async || post.names().len() == 1).await;

    routes.change(format!("GET {PATH}"), json!({ "lineage": 1, "consumers": [] }));
    sleep(REPORTS).await;
    running.publish(&Event { lineage: 1, ..numbered(2) }).await;
    until("a new event under an old number is sent", async || post.names().len() == 2).await;
}

#[tokio::test(start_paused = true)]
async fn another_instance_sends_only_the_email_of_an_event_that_has_waited() {
    let routes = recording(json!({}));
    let contact = json!({ "email": "seller@example.org", "verified": true, "banned": false, "erased": false });
    routes.set(format!("GET /api/services/users/{}/contact", seller()), 200, contact);
    let error = Mutex::new(Some(DeliveryError::Later("it is busy".into())));
    let post = Arc::new(MailServer { error, concerns: "sale.", ..MailServer::default() });
    let mut running = Running::start(&routes, post.clone(), SentLog::memory(9), false).await;
    running.publish(&confirmed()).await;
    sleep(REPORTS / 2).await;
    running.end().await;
    let record = reports(&routes).remove(0)["consumers"].take();
    for (lineage, expected) in [(0, 1), (1, 2)] {
        // The event of a later lineage is another one, whatever its number.
        routes.change(format!("GET {PATH}"), json!({ "consumers": record }));
        let sent = super::transfers::sent(&routes, &[Event { lineage, ..confirmed() }]).await.names();
        assert!(sent.len() == expected && sent.iter().any(|name| name.starts_with("sale.")), "{sent:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn each_restore_replays_exactly_the_unfinished_events_from_before_it() {
    let finished = |runs| json!([["Emails", { "done": runs, "emails": [] }]]);
    let routes = recording(json!({ "consumers": finished(json!([[1, 1], [3, 6]])) }));
    let event = |seq| wire::structured(&Event { lineage: u16::from(seq > 8), ..numbered(seq) }, "c1");
    routes.set("GET /api/events", 200, json!({ "events": Vec::from_iter((1..=9).map(event)) }));
    let pages = || routes.asked().iter().filter(|call| *call == "GET /api/events").count();
    let (broker, post) = (Running::new_broker().await, SentEmails::default());
    let _instances =
        [(); 2].map(|()| Running::beside(broker.clone(), &routes, Arc::new(post.clone()), SentLog::memory(9), false));
    sleep(REPORTS).await;
    assert_eq!(pages(), 0, "nothing was restored");
    for (lineage, runs, replayed) in [(1, json!([[1, 1], [3, 6]]), 3), (2, json!([[1, 8]]), 4)] {
        routes.change(format!("GET {PATH}"), json!({ "lineage": lineage, "consumers": finished(runs) }));
        sleep(3 * REPORTS).await;
        let mut names = post.names();
        names.sort();
        assert_eq!(names, [2, 7, 8, 9].map(|seq| format!("expired.{}.{seq}", order()))[..replayed]);
        assert_eq!(broker.messages(DEAD_STREAM).len(), replayed, "one instance's, for the one consumer");
        let [emails, locks, _] = done(&reports(&routes));
        assert_eq!((emails.last().map(|run| run.1), locks), (Some(7 + lineage), vec![(1, 7 + lineage)]));
        sleep(REPORTS).await;
        assert_eq!(pages(), 0, "the outbox is read once");
    }
}

#[tokio::test(start_paused = true)]
async fn an_outbox_that_rejects_the_replay_is_read_again_every_five_seconds() {
    let routes = recording(json!({ "lineage": 1, "consumers": [["Emails", { "done": [[1, 1]], "emails": [] }]] }));
    routes.set("GET /api/events", 410, json!({ "errors": [] }));
    let (post, _running) = started(&routes).await;
    sleep(REPORTS).await;
    let pages = routes.asked().iter().filter(|call| *call == "GET /api/events").count();
    assert!((2..=4 * CONSUMERS.len()).contains(&pages), "{pages}");
    routes.set("GET /api/events", 200, json!({ "events": [wire::structured(&numbered(2), "c1")] }));
    sleep(REPORTS).await;
    assert_eq!(post.names(), [format!("expired.{}.2", order())]);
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
    *post.error.lock().unwrap() = Some(DeliveryError::Later("it is down".into()));
    let mishap = async {
        sleep(REPORTS).await;
        empty_broker().await;
        *post.error.lock().unwrap() = None;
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

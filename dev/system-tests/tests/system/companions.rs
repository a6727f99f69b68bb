//! Tests of the other programs that the demonstration and the fault tests start: they end when they should, and behave
//! as documented.

use std::process::{Command, Stdio};

use holdfast_cli::testbed::nats_server::NatsServer;
use holdfast_cli::testbed::tools;
use rustix::process::{Pid, test_kill_process};
use serde_json::Value;

use crate::support::stripe::{Moment, Step, Stripe};
use crate::support::{TestDir, WAIT, http, old_broker, program};

#[test]
fn a_guarded_program_does_not_outlive_its_parent() {
    let mut guard = Command::new(program())
        .args(["guard", "--", "sleep", "600"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let mut line = String::new();
    let stdout = guard.stdout.take().expect("piped");
    std::io::BufRead::read_line(&mut std::io::BufReader::new(stdout), &mut line).expect("a line");
    let pid = line.trim().parse().ok().and_then(Pid::from_raw).expect("a process id");
    assert!(test_kill_process(pid).is_ok());
    // The end of the parent closes this pipe, however it ends.
    drop(guard.stdin.take());
    guard.wait().expect("it ends");
    assert!(test_kill_process(pid).is_err());
}

#[tokio::test(flavor = "multi_thread")]
async fn both_brokers_are_killed_and_come_back() {
    for name in [Some("nats-server"), old_broker()].into_iter().flatten() {
        let dir = TestDir::new();
        let server = tools::find(name, &program()).expect("the test tools");
        let mut broker = NatsServer::start(&program(), &server, dir.path()).await.expect(name);
        broker.kill();
        broker.restart().await.expect(name);
        broker.stop();
        broker.save_to(&dir.path().join("copy")).expect("a copy");
        broker.wipe().expect("wiped");
        broker.restore_from(&dir.path().join("copy")).expect("restored");
        broker.restart().await.expect(name);
    }
}

/// Sends one request like a worker.
async fn ask(stripe: &Stripe, path: &str, key: &str, form: &[(&str, &str)]) -> Result<(u16, Value), reqwest::Error> {
    let request = http(WAIT).post(format!("{}/v1/{path}", stripe.url)).bearer_auth("sk_test_holdfast").form(form);
    let response = request.header("idempotency-key", key).send().await?;
    Ok((response.status().as_u16(), response.json().await?))
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stripe_stand_in_keeps_keys_and_cancellations() {
    let dir = TestDir::new();
    let stripe = Stripe::start(dir.path()).await;
    let form =
        [("amount", "2000"), ("currency", "usd"), ("capture_method", "manual"), ("payment_method", "pm_card_visa")];
    // The response is lost after the request took effect. A retry with the same key gets it, and a different request
    // with that key does not.
    let trap = stripe.trap(Step::Create, Moment::Done);
    let lost = tokio::spawn(async move { trap.await.expect("a request").drop_answer() });
    assert!(ask(&stripe, "payment_intents", "order:1:create", &form).await.is_err());
    lost.await.expect("caught");
    let (status, intent) = ask(&stripe, "payment_intents", "order:1:create", &form).await.expect("a response");
    assert_eq!(status, 200, "{intent}");
    let (status, _) = ask(&stripe, "payment_intents", "order:1:create", &form[..2]).await.expect("a response");
    assert_eq!(status, 400);
    let id = intent["id"].as_str().expect("an id");
    let step = |step: &str| (format!("payment_intents/{id}/{step}"), format!("order:1:{step}"));
    for (name, status) in [("confirm", 200), ("cancel", 200), ("capture", 400)] {
        let (path, key) = step(name);
        assert_eq!(ask(&stripe, &path, &key, &[]).await.expect("a response").0, status, "{name}");
    }
    let intents = stripe.intents().await;
    assert_eq!(intents.len(), 1, "{intents:?}");
    let only = &intents[0];
    assert_eq!((only.order.as_str(), only.status.as_str(), only.captures), ("order", "canceled", 0));
    assert_eq!(only.amount_minor, 2_000);
}

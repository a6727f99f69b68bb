//! The emails to operators about the shop's problems.

use super::*;

#[tokio::test(start_paused = true)]
async fn each_operator_is_told_once_of_a_lasting_problem_and_once_of_its_end() {
    let (routes, sent) = (Routes::with_buyer("Floor"), SentEmails::default());
    let key = ServiceKey::from_seed(Service::Notifications, &[1; 32]);
    let api = Signed::new(Arc::new(routes.clone()), key, "holdfast", Arc::new(|| TIME_MS));
    let sender = "tickets@example.org".parse().unwrap();
    let settings = Settings { public_url: "https://tickets.example.org".into(), sender, allow_private: false };
    let post = Arc::new(MailServer { sent: sent.clone(), ..MailServer::default() });
    let service = Notifications::new(api, Arc::new(Memory::new(1, 1)), post.clone(), SentLog::memory(10), settings);
    tokio::spawn(async move { service.alert_operators().await });
    let emails_after = async |seconds, status, kinds: &[&str]| {
        let problems: Vec<_> = kinds.iter().map(|kind| json!({ "kind": kind, "message": "Nobody can pay." })).collect();
        let list = json!({ "problems": problems, "recipients": ["ann@example.org", "bob@example.org"] });
        routes.set("GET /api/services/problems", status, list);
        tokio::time::sleep(Duration::from_secs(seconds)).await;
        sent.names().len()
    };
    assert_eq!(emails_after(270, 200, &["payments_down"]).await, 0);
    assert_eq!(emails_after(600, 200, &["mail_fails"]).await, 0);
    assert_eq!(emails_after(330, 200, &["payments_down"]).await, 2);
    assert_eq!(emails_after(600, 503, &[]).await, 2, "the node is down");
    assert_eq!(emails_after(50, 200, &[]).await, 2, "it has not found the problem again yet");
    assert_eq!(emails_after(3_600, 200, &["payments_down"]).await, 2);
    assert_eq!(emails_after(120, 200, &[]).await, 4);
    assert_eq!(emails_after(3_600, 200, &[]).await, 4);
    let text = |at: usize| String::from_utf8_lossy(sent.0.lock().unwrap()[at].bytes()).into_owned();
    assert!(["To: ann@", "Subject: Your shop has a problem", "Nobody can pay."].iter().all(|it| text(0).contains(it)));
    assert!(["To: bob@", "Subject: A problem of your shop has ended"].iter().all(|it| text(3).contains(it)));

    assert_eq!(emails_after(3_600, 200, &["member_down", "not_serving"]).await, 6, "one outage");
    assert_eq!(emails_after(600, 200, &[]).await, 8);
    assert_eq!(emails_after(600, 200, &["member_down"]).await, 10);
    assert_eq!(emails_after(600, 200, &["member_down", "not_serving"]).await, 12, "it has become worse");

    let fail = |error: Option<DeliveryError>| *post.error.lock().unwrap() = error;
    fail(Some(DeliveryError::Later("it is busy".into())));
    assert_eq!(emails_after(600, 200, &["disk_full"]).await, 12);
    fail(None);
    assert_eq!(emails_after(30, 200, &["disk_full"]).await, 18, "two ends and a beginning have waited");
    fail(Some(DeliveryError::Never("no such user".into())));
    assert_eq!(emails_after(600, 200, &["payments_down"]).await, 18);
    fail(None);
    assert_eq!(emails_after(600, 200, &["payments_down"]).await, 18, "a rejected email is not repeated");

    let list = json!({ "problems": [], "recipients": ["ann@example.org"] });
    routes.set("GET /api/services/problems", 200, list);
    tokio::time::sleep(Duration::from_secs(600)).await;
    assert_eq!(emails_after(600, 200, &[]).await, 19, "somebody who was no operator meanwhile hears of no end");
    assert_eq!(emails_after(270, 200, &["payments_down"]).await, 19, "it has to last again");
    assert_eq!(emails_after(600, 200, &[]).await, 19);
    assert_eq!(emails_after(330, 200, &["member_down", "payments_down"]).await, 23, "two problems");
}

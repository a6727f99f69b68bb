//! The emails to all payers and holders of a show.

use holdfast_ledger::entities::{JobKind, Recipient};
use holdfast_ledger::id::{JobId, ShowId};

use super::*;

fn job_path(job: u32) -> String {
    format!("GET /api/services/shows/{}/jobs/{}", id(20), id(job))
}

/// Describes a job whose show is on this day of April 2031.
pub(super) fn announce(routes: &Routes, job: u32, day: u32, message: &str) {
    let starts_at = format!("2031-04-{day:02}T19:00:00.000Z");
    let show = json!({
        "superseded": false, "message": message, "name": "Quartet", "venue": "Wigmore Hall", "timeZone": "UTC",
        "startsAt": starts_at, "refundsEndAt": "2031-03-01T12:00:00.000Z",
    });
    routes.set(job_path(job), 200, show);
    routes.change_ticket(json!({ "startsAt": starts_at, "timeZone": "UTC" }));
}

pub(super) fn payer() -> Recipient {
    Recipient { order: Some(order()), is_paid: true, held: 1, tickets: vec![ticket()], refunds: Vec::new() }
}

/// Returns the only notice of a job.
pub(super) fn notice(job: u32, kind: JobKind, recipient: Recipient) -> Event {
    let body = EventBody::Notice { show: ShowId(id(20)), job: JobId(id(job)), kind, user: buyer(), recipient };
    event(EventType::NoticeCreated, id(1_000 + job), 0, body)
}

/// Lets the buyer hold the ticket with a valid code.
fn hold(routes: &Routes) {
    let pass = json!({
        "ticketId": ticket(), "orderId": order(), "title": "Quartet", "startsAt": "2031-04-08T19:00:00.000Z",
        "currency": "USD", "code": "CODE", "calendar": { "id": "entry", "sequence": 3 },
    });
    routes.set(format!("GET /api/services/users/{}/tickets", buyer()), 200, json!([pass]));
}

/// Returns the texts of these emails, with their lines joined.
fn sentences(post: &SentEmails, prefix: &str) -> Vec<String> {
    post.texts(prefix).iter().map(|text| text.replace("\r\n", " ")).collect()
}

#[tokio::test(start_paused = true)]
async fn a_cancellation_names_the_refund_to_a_payer_and_none_to_a_holder() {
    let routes = Routes::with_buyer("Quartet");
    let (post, mut running) = started(&routes).await;
    let owed = Recipient { refunds: vec![(Currency::USD, 125_000)], ..payer() };
    for (job, recipient) in [(30, owed), (31, Recipient { order: None, ..payer() })] {
        announce(&routes, job, 8, "The cellist is ill.");
        running.publish(&notice(job, JobKind::Cancellation, recipient)).await;
        running.has_handled_all().await;
    }
    let [to_payer, to_holder] = &sentences(&post, "show-cancelled.")[..] else { panic!("{:?}", post.names()) };
    for words in ["Subject: Cancelled: Quartet, Tue 8 Apr 2031", "refunding $1,250.00", "The cellist is ill."] {
        assert!(to_payer.contains(words), "{words}: {to_payer}");
    }
    assert!(to_holder.contains("the person who paid") && !to_holder.contains("/orders/"), "{to_holder}");
}

#[tokio::test(start_paused = true)]
async fn the_cancellation_of_loose_tickets_cancels_the_entry_of_their_confirmation() {
    let routes = Routes::with_buyer("Quartet");
    hold(&routes);
    let key = json!({ "id": format!("{} {}", order(), ticket()), "sequence": 3 });
    let passes = format!("GET /api/services/users/{}/tickets", buyer());
    routes.0.lock().unwrap().get_mut(&passes).expect("a route").1[0]["calendar"] = key;
    routes.change_ticket(json!({ "version": 3 }));
    announce(&routes, 30, 8, "");
    let (post, mut running) = started(&routes).await;
    for event in [confirmed(), notice(30, JobKind::Cancellation, payer())] {
        running.publish(&event).await;
        running.has_handled_all().await;
    }
    let files: Vec<String> = post.0.lock().unwrap().iter().map(|email| tickets::text(email, "text/calendar")).collect();
    let uid = files[0].lines().find(|line| line.starts_with("UID:")).expect("a UID");
    assert!(files[0].contains("SEQUENCE:3\r\n"), "{}", files[0]);
    for line in [uid, "METHOD:CANCEL", "SEQUENCE:4"] {
        assert!(files[1].lines().any(|other| other == line), "{line} in {}", files[1]);
    }
}

#[tokio::test(start_paused = true)]
async fn the_newest_email_is_true_after_a_move_back_and_after_a_cancellation() {
    let routes = Routes::with_buyer("Quartet");
    hold(&routes);
    let (post, mut running) = started(&routes).await;
    for (job, day) in [(30, 8), (31, 15), (32, 8)] {
        announce(&routes, job, day, "");
        running.publish(&notice(job, JobKind::Move, payer())).await;
        running.has_handled_all().await;
    }
    let moved = sentences(&post, "show-moved.");
    assert_eq!(moved.iter().map(|text| text.contains("on Tue 8 Apr 2031")).collect::<Vec<_>>(), [true, false, true]);
    assert!(moved[2].contains("before Sat 1 Mar 2031") && moved[2].contains("text/calendar"), "{}", moved[2]);

    // The broker delivers the notice of a move after that of the cancellation which followed it.
    [33, 34].into_iter().for_each(|job| announce(&routes, job, 22, ""));
    routes.change(job_path(33), json!({ "superseded": true }));
    running.publish(&notice(34, JobKind::Cancellation, payer())).await;
    running.publish(&notice(33, JobKind::Move, payer())).await;
    running.has_handled_all().await;
    assert_eq!(post.names()[3..], [format!("show-cancelled.{}.0", id(1_034))]);
}

#[tokio::test(start_paused = true)]
async fn notices_tell_the_holder_of_a_day_ticket_their_own_day() {
    let routes = Routes::with_buyer("Quartet");
    hold(&routes);
    announce(&routes, 30, 8, "");
    let day = json!({ "number": 2, "date": "2031-04-09", "startsAt": "2031-04-09T05:00:00.000Z" });
    routes.change_ticket(json!({ "days": [2], "dayTimes": [day] }));
    let (post, mut running) = started(&routes).await;
    running.publish(&notice(30, JobKind::Move, payer())).await;
    running.has_handled_all().await;
    let text = &sentences(&post, "show-moved.")[0];
    assert!(text.contains("begins on Tue 8 Apr 2031") && text.contains("day tickets are for Wed 9 Apr"), "{text}");

    let facts = json!({ "name": "Quartet", "organiserId": UserId(id(21)), "dayTimes": [day] });
    routes.set(format!("GET /api/shows/{}", id(20)), 200, facts);
    for (job, kind) in [(31, JobKind::Reminder), (32, JobKind::Cancellation)] {
        announce(&routes, job, 8, "");
        running.publish(&notice(job, kind, payer())).await;
        running.has_handled_all().await;
    }
    let text = &sentences(&post, "show-reminder.")[0];
    assert!(text.contains("day tickets are for Wed 9 Apr") && !text.contains("Quartet Tue 8 Apr"), "{text}");
    let files = tickets::calendar_lines(&post.0.lock().unwrap()[2], &["METHOD:", "DTSTART:"]);
    assert_eq!(files, ["METHOD:CANCEL DTSTART:20310408T190000Z", "METHOD:CANCEL DTSTART:20310409T050000Z"]);
}

#[tokio::test(start_paused = true)]
async fn a_reminder_goes_only_to_somebody_who_still_holds_a_ticket() {
    let routes = Routes::with_buyer("Quartet");
    let (post, mut running) = started(&routes).await;
    routes.set(format!("GET /api/services/users/{}/tickets", buyer()), 200, json!([]));
    for job in [30, 31] {
        announce(&routes, job, 8, "");
        running.publish(&notice(job, JobKind::Reminder, Recipient { order: None, ..payer() })).await;
        running.has_handled_all().await;
        hold(&routes);
    }
    assert_eq!(post.names(), [format!("show-reminder.{}.0", id(1_031))]);
    let text = &sentences(&post, "")[0];
    assert!(text.contains("starts on Tue 8 Apr 2031") && text.contains("Open your tickets once"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn messages_use_up_no_allowance_of_other_emails() {
    let routes = Routes::with_buyer("Quartet");
    routes.change(format!("GET /api/services/users/{}/contact", buyer()), json!({ "verified": false }));
    let (post, mut running) = started(&routes).await;
    for (job, kind) in (30..).zip([[JobKind::Message; 6].as_slice(), &[JobKind::Move, JobKind::Cancellation]].concat())
    {
        announce(&routes, job, 8, "Hello");
        running.publish(&notice(job, kind, Recipient { is_paid: false, ..payer() })).await;
    }
    running.has_handled_all().await;
    assert_eq!(["show-message.", "show-moved.", "show-cancelled."].map(|prefix| post.texts(prefix).len()), [5, 1, 1]);
}

/// A mail server that never finishes accepting a notice.
struct StuckOnNotices(SentEmails);

impl EmailTransport for StuckOnNotices {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        if email.name().starts_with("show-") { std::future::pending().boxed() } else { self.0.deliver(email) }
    }
}

#[tokio::test(start_paused = true)]
async fn a_confirmation_does_not_wait_behind_notices() {
    let (routes, post) = (Routes::with_buyer("Quartet"), SentEmails::default());
    let stuck = Arc::new(StuckOnNotices(post.clone()));
    let mut running = Running::start(&routes, stuck, SentLog::memory(1_000), false).await;
    for job in 30..230 {
        announce(&routes, job, 8, "Hello");
        running.publish(&notice(job, JobKind::Message, payer())).await;
    }
    running.publish(&confirmed()).await;
    until("the confirmation is sent", async || post.names().iter().any(|name| name.starts_with("confirmed."))).await;
}

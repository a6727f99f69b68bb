//! The wording of emails, and that each is sent once.

use std::path::Path;
use std::sync::Arc;

use holdfast_events::memory::Faults;
use holdfast_ledger::entities::{RefundReason, RefundStatus};
use holdfast_ledger::event::{EventType, News};
use holdfast_services::notifications::SentLog;
use holdfast_services::notifications::transport::DirectoryTransport;
use serde_json::json;

use super::*;

pub(super) fn link(purpose: &str) -> Value {
    let url = format!("https://tickets.example.org/auth/{purpose}?token=abc");
    json!({ "purpose": purpose, "url": url, "expiresAt": "2023-11-14T23:13:20.000Z" })
}

/// Compares every email with the one in the repository. `UPDATE_GOLDENFILES=1` writes them again.
#[tokio::test(start_paused = true)]
async fn every_email_reads_as_agreed() {
    let routes = Routes::with_buyer("Dodgers @ Giants");
    let contact = json!({ "email": "seller@example.org", "verified": true, "banned": false, "erased": false });
    routes.set(format!("GET /api/services/users/{}/contact", seller()), 200, contact);
    listings::withdrawn(&routes, Some("The venue has no row 4."));
    let dir = tempfile::tempdir().expect("a directory");
    let post = Arc::new(DirectoryTransport::new(dir.path()).expect("a directory"));
    let mut running = Running::start(&routes, post, SentLog::memory(100), false).await;
    let link_path = format!("POST /api/services/users/{}/link", buyer());
    let events = [
        ("locked", locked()),
        ("confirmed", confirmed()),
        // It comes with the confirmation.
        ("sale", confirmed()),
        ("expired", expired()),
        ("unavailable", order_event(EventType::OrderCancelled, 1, OrderStatus::Cancelled(CancelReason::Withdrawn))),
        ("refunded", refunded()),
        ("partly-refunded", order_refunded(3, OrderStatus::Complete, 500)),
        ("sale-refunded", order_refunded(4, OrderStatus::Refunded, 1999)),
        ("refund-failed", refund_failed()),
        ("charged-back", charged_back(8)),
        ("refund-refused", refund_refused(7)),
        ("corrected", corrected(5)),
        ("price-changed", price_changed("Dodgers @ Giants", 4, 4)),
        ("offer", offered()),
        ("listing", listings::news(News::TicketsBarred(ticket()))),
        ("key-created", key_created()),
        ("reset", link_asked_for(EventType::UserResetRequested, 2, 50)),
        ("verification", link_asked_for(EventType::UserVerificationRequested, 3, 51)),
    ];
    let golden = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/services/mails"));
    let mut differ = Vec::new();
    let mail = |name: &str| {
        let files = std::fs::read_dir(dir.path()).expect("the folder").map(|file| file.expect("a file").path());
        let begins = |path: &std::path::PathBuf| {
            let file = path.file_name().and_then(|file| file.to_str()).unwrap_or_default();
            file.starts_with(&format!("{name}.")) && file.ends_with(".eml")
        };
        files.filter(begins).min()
    };
    let expected = events.len();
    for (name, event) in events {
        routes.set(link_path.clone(), 200, link(if name == "reset" { "reset" } else { "verify" }));
        running.publish(&event).await;
        until(name, async || mail(name).is_some()).await;
        let written = std::fs::read_to_string(mail(name).expect("it is there")).expect("a mail");
        let kept = golden.join(format!("{name}.eml"));
        if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
            std::fs::write(&kept, &written).expect("a file");
        }
        if std::fs::read_to_string(&kept).unwrap_or_default() != written {
            differ.push(name);
        }
    }
    assert!(differ.is_empty(), "these mails differ: {differ:?}");
    running.end().await;
    let left = std::fs::read_dir(dir.path()).expect("the folder").count();
    assert_eq!(left, expected, "one file for each mail, and nothing unfinished");
}

/// A seller who moves an event corrects each of its tickets.
#[tokio::test(start_paused = true)]
async fn a_moved_event_is_one_email_for_each_order() {
    let routes = Routes::with_buyer("Dodgers @ Giants");
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    for version in 5..8 {
        running.publish(&corrected(version)).await;
    }
    let ticket_path = format!("GET /api/tickets/{}", ticket());
    until("all are read", async || routes.asked().iter().filter(|asked| **asked == ticket_path).count() >= 3).await;
    running.publish(&expired()).await;
    until("the mail after them", async || post.names().iter().any(|name| name.starts_with("expired."))).await;
    running.end().await;
    let corrections = post.names().iter().filter(|name| name.starts_with("corrected.")).count();
    assert_eq!(corrections, 1, "{:?}", post.names());
}

/// The seller has won the dispute, and gives the money back all the same.
#[tokio::test(start_paused = true)]
async fn a_refund_after_a_dispute_is_mailed_once() {
    let routes = Routes::with_buyer("Floor");
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    for (version, dispute) in [(6, Dispute::Opened), (7, Dispute::Won)] {
        let more = More::Payment { refunded_minor: 1999, refund: None, dispute: Some(dispute), fault: None };
        running.publish(&Event { version, more, ..refunded() }).await;
    }
    until("the mail", async || !post.names().is_empty()).await;
    running.end().await;
    assert_eq!(post.names(), [format!("refunded.{}.7", id(4))]);
}

/// The ledger records an earlier refund of a part again after the refund of the rest has failed.
#[tokio::test(start_paused = true)]
async fn a_failed_refund_is_mailed_once() {
    let routes = Routes::with_buyer("Floor");
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    running.publish(&refund_failed()).await;
    let refund = Some(Refund::Failed { reason: "charge_disputed".into() });
    let more = More::Payment { refunded_minor: 500, refund, dispute: None, fault: None };
    running.publish(&Event { version: 7, more, ..refund_failed() }).await;
    running.publish(&expired()).await;
    until("both mails", async || post.names().len() >= 2).await;
    running.end().await;
    let mut names = post.names();
    names.sort();
    assert_eq!(names, [format!("expired.{}.1", order()), format!("refund-failed.{}.6", id(4))]);
}

/// A payment whose dispute was lost may change again, for example by an older refund that fails.
#[tokio::test(start_paused = true)]
async fn a_lost_dispute_is_mailed_once() {
    let routes = Routes::with_buyer("Floor");
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    running.publish(&charged_back(6)).await;
    running.publish(&charged_back(7)).await;
    let order_path = format!("GET /api/services/orders/{}", order());
    until("both are read", async || routes.asked().iter().filter(|asked| **asked == order_path).count() >= 2).await;
    running.publish(&expired()).await;
    until("the mail after them", async || post.names().len() >= 2).await;
    running.end().await;
    let returned = post.names().iter().filter(|name| name.starts_with("charged-back.")).count();
    assert_eq!(returned, 1, "{:?}", post.names());
}

#[tokio::test(start_paused = true)]
async fn an_expiry_is_not_mailed_once_late_money_has_completed_the_order() {
    let routes = Routes::with_buyer("Floor");
    routes.change(format!("GET /api/services/orders/{}", order()), json!({ "status": "complete" }));
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    running.publish(&expired()).await;
    running.has_handled_all().await;
    running.end().await;
    assert_eq!(post.names(), [""; 0]);
}

/// Each seller of an order learns of their own tickets only.
#[tokio::test(start_paused = true)]
async fn sellers_of_one_order_get_separate_emails() {
    let routes = Routes::with_buyer("Floor");
    let (other_ticket, other_seller) = (TicketId(id(12)), UserId(id(19)));
    let line = |id: TicketId, title: &str| json!({ "id": id, "title": title, "price": 10, "version": 1 });
    let tickets = [line(ticket(), "Floor"), line(other_ticket, "Balcony")];
    let body = json!({ "userId": buyer(), "tickets": tickets, "total": 20, "currency": "USD" });
    routes.set(format!("GET /api/services/orders/{}", order()), 200, body);
    let balcony = json!({ "userId": other_seller, "title": "Balcony", "price": 10, "currency": "USD" });
    routes.set(format!("GET /api/tickets/{other_ticket}"), 200, balcony);
    for user in [seller(), other_seller] {
        let contact = json!({ "email": format!("{user}@example.org"), "banned": false, "erased": false });
        routes.set(format!("GET /api/services/users/{user}/contact"), 200, contact);
    }
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    running.publish(&confirmed()).await;
    until("all three mails", async || post.names().len() >= 3).await;
    running.end().await;
    let emails = post.0.lock().unwrap().clone();
    let sale = |user: UserId| {
        let name = format!("sale.{}.2.{user}", order());
        let email = emails.iter().find(|email| email.name() == name).unwrap_or_else(|| panic!("no mail {name}"));
        String::from_utf8_lossy(email.bytes()).into_owned()
    };
    assert!(sale(seller()).contains("Floor") && !sale(seller()).contains("Balcony"));
    assert!(sale(other_seller).contains("Balcony") && !sale(other_seller).contains("Floor"));
}

/// A ticket's title is text, in the HTML part and in the headers.
#[tokio::test(start_paused = true)]
async fn a_title_is_no_markup_and_no_header() {
    let title = "<script>alert(1)</script>\r\nBcc: all@example.org\r\n\r\n<img>";
    let routes = Routes::with_buyer(title);
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    running.publish(&price_changed(title, 1, 1)).await;
    until("the mail", async || post.names().len() == 1).await;
    let email = post.0.lock().unwrap()[0].clone();
    let text = String::from_utf8(email.bytes().to_vec()).expect("ASCII").replace("=\r\n", "");
    let (headers, body) = text.split_once("\r\n\r\n").expect("headers and body");
    assert!(!headers.lines().any(|line| line.to_lowercase().starts_with("bcc")), "{headers}");
    assert_eq!(email.envelope().to().len(), 1);
    let html = &body[body.find("text/html").expect("an HTML part")..];
    assert!(!html.contains("<script") && !html.contains("<img"), "{html}");
    assert!(html.contains("script&#62;") || html.contains("script&gt;"), "{html}");
    for remote in ["src=", "url(", "@import", "<link"] {
        assert!(!html.contains(remote), "nothing is fetched when a mail is read: {remote}");
    }
    running.end().await;
}

/// The buyer knows that they have asked, and a granted refund has its own email.
#[tokio::test(start_paused = true)]
async fn only_the_refusal_of_a_refund_is_mailed() {
    let routes = Routes::with_buyer("Floor");
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    running.publish(&refund_asked(3, None)).await;
    running.publish(&refund_asked(4, Some(RefundAnswer::Granted))).await;
    running.publish(&refund_refused(5)).await;
    until("the mail", async || !post.names().is_empty()).await;
    running.end().await;
    assert_eq!(post.names(), [format!("refund-refused.{}.5", order())]);
    let email = post.0.lock().unwrap()[0].clone();
    let text = String::from_utf8_lossy(email.bytes()).replace("=\r\n", "");
    assert!(text.contains(REFUSAL), "{text}");
}

#[tokio::test(start_paused = true)]
async fn changes_that_keep_the_price_are_not_mailed() {
    let routes = Routes::with_buyer("Floor");
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    running.publish(&price_changed("Floor", 5, 4)).await;
    running.publish(&locked()).await;
    running.has_handled_all().await;
    assert_eq!(post.names(), [format!("locked.{}.0", order())]);
    running.end().await;
}

/// The service may start long after the nodes, and the mail server may have been down for hours.
#[tokio::test(start_paused = true)]
async fn emails_about_locks_and_offers_that_are_over_are_not_sent() {
    let routes = Routes::with_buyer("Floor");
    let order_path = format!("GET /api/services/orders/{}", order());
    let mut paid = routes.0.lock().unwrap()[&order_path].1.clone();
    paid["status"] = json!("complete");
    routes.set(order_path.clone(), 200, paid);
    let mut over = offered();
    if let EventBody::Place { status, .. } = &mut over.body {
        *status = PlaceStatus::Offered { deadline_ms: TIME_MS };
    }
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    running.publish(&over).await;
    running.publish(&locked()).await;
    until("the order is read", async || routes.asked().contains(&order_path)).await;
    running.publish(&confirmed()).await;
    running.has_handled_all().await;
    running.end().await;
    assert_eq!(post.names(), [format!("confirmed.{}.2", order())]);
}

#[tokio::test(start_paused = true)]
async fn the_customer_of_a_hold_hears_only_of_its_confirmation() {
    let routes = Routes::with_buyer("Floor");
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    for event in [locked(), expired(), confirmed()] {
        let more = More::StaffOrder { is_hold: true, external_id: None, more: Box::new(event.more.clone()) };
        running.publish(&Event { more, ..event }).await;
        running.has_handled_all().await;
    }
    running.end().await;
    assert_eq!(post.names(), [format!("confirmed.{}.2", order())]);
}

/// The broker delivers events twice and in the wrong order.
#[tokio::test(start_paused = true)]
async fn events_that_are_delivered_twice_are_mailed_once() {
    let routes = Routes::with_buyer("Floor");
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(1_000), false).await;
    let faults = Faults { delivery_twice_permille: 500, delivery_reordered_permille: 500, ..Faults::default() };
    running.broker.set_faults(faults);
    for round in 0..20 {
        for mut event in [locked(), expired()] {
            event.seq = round;
            running.publish(&event).await;
        }
    }
    running.publish(&refunded()).await;
    until("all mails", async || post.names().len() >= 3).await;
    // Everything that was published is acknowledged before the end.
    running.end().await;
    let mut names = post.names();
    names.sort();
    let expected = [format!("expired.{}.1", order()), format!("locked.{}.0", order()), format!("refunded.{}.5", id(4))];
    assert_eq!(names, expected);
}

#[tokio::test(start_paused = true)]
async fn emails_from_before_a_restart_are_not_repeated() {
    let routes = Routes::with_buyer("Floor");
    let dir = tempfile::tempdir().expect("a directory");
    let sent = || SentLog::open(&dir.path().join("sent"), 100).expect("a file");
    let first = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(first.clone()), sent(), false).await;
    running.publish(&locked()).await;
    until("the first mail", async || first.names().len() == 1).await;
    running.end().await;
    // A broker that has forgotten what was acknowledged delivers everything again.
    let second = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(second.clone()), sent(), false).await;
    running.publish(&locked()).await;
    running.publish(&expired()).await;
    running.has_handled_all().await;
    running.end().await;
    assert_eq!(second.names(), [format!("expired.{}.1", order())]);
}

#[tokio::test(start_paused = true)]
async fn banned_and_erased_users_get_no_email() {
    for contact in [
        json!({ "email": "a@example.org", "verified": true, "banned": true, "erased": false }),
        json!({ "email": null, "verified": true, "banned": false, "erased": true }),
        json!({ "email": "no address", "verified": true, "banned": false, "erased": false }),
    ] {
        let routes = Routes::with_buyer("Floor");
        let contact_path = format!("GET /api/services/users/{}/contact", buyer());
        routes.set(contact_path.clone(), 200, contact);
        let post = SentEmails::default();
        let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
        running.publish(&locked()).await;
        until("the address is asked for", async || routes.asked().contains(&contact_path)).await;
        let good = json!({ "email": "a@example.org", "verified": true, "banned": false, "erased": false });
        running.publish(&refunded()).await;
        until("the second time", async || routes.asked().iter().filter(|asked| **asked == contact_path).count() == 2)
            .await;
        routes.set(contact_path, 200, good);
        running.publish(&expired()).await;
        until("a mail", async || !post.names().is_empty()).await;
        assert_eq!(post.names(), [format!("expired.{}.1", order())]);
        running.end().await;
    }
}

/// A large email provider may reject its recipients for hours.
#[tokio::test(start_paused = true)]
async fn emails_that_wait_hold_up_no_others() {
    let routes = Routes::with_buyer("Floor");
    let post = SentEmails::default();
    let error = Mutex::new(Some(DeliveryError::Refused("its policy".into())));
    let choosy = Arc::new(MailServer { error, concerns: "expired.", sent: post.clone() });
    let mut running = Running::start(&routes, choosy, SentLog::memory(100), false).await;
    for version in 0..520 {
        // After hours, the next retry is minutes away, and so after the end of this test.
        running.publish(&Event { version, time_ms: TIME_MS - 4 * 3_600_000, ..expired() }).await;
    }
    running.publish(&confirmed()).await;
    until("the other mail", async || !post.names().is_empty()).await;
    running.end().await;
    assert_eq!(post.names(), [format!("confirmed.{}.2", order())]);
}

/// No email is lost while the cluster is unavailable.
#[tokio::test(start_paused = true)]
async fn an_email_waits_for_a_cluster_that_is_away() {
    let routes = Routes::with_buyer("Floor");
    let order_path = format!("GET /api/services/orders/{}", order());
    let response = routes.0.lock().unwrap()[&order_path].1.clone();
    routes.set(order_path.clone(), 503, json!({ "errors": [] }));
    let post = SentEmails::default();
    let mut running = Running::start(&routes, Arc::new(post.clone()), SentLog::memory(100), false).await;
    running.publish(&expired()).await;
    until("it is asked twice", async || routes.asked().iter().filter(|asked| **asked == order_path).count() >= 2).await;
    assert!(post.names().is_empty());
    routes.set(order_path, 200, response);
    until("the mail", async || post.names().len() == 1).await;
    running.end().await;
}

/// A mail server that takes five minutes for each email.
struct Slow(SentEmails);

impl EmailTransport for Slow {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        self.0.deliver(email).then(|result| tokio::time::sleep(Duration::from_secs(300)).map(|()| result)).boxed()
    }
}

#[tokio::test(start_paused = true)]
async fn a_slow_mail_server_gets_each_email_once_and_the_logo_is_read_once() {
    let (routes, post) = (Routes::with_buyer("Floor"), SentEmails::default());
    let logo = json!({ "url": "/api/organisers/1/logo?v=2", "width": 192, "height": 96 });
    routes.change_ticket(json!({ "showId": id(20) }));
    routes.set(format!("GET /api/shows/{}", id(20)), 200, json!({ "seller": { "name": "Forum", "logo": logo } }));
    routes.set("GET /api/organisers/1/logo", 200, json!("the organiser's bytes"));
    let mut running = Running::start(&routes, Arc::new(Slow(post.clone())), SentLog::memory(1_000), false).await;
    for number in 100..240 {
        running.publish(&refunds::refund(number, RefundReason::Amount, RefundStatus::Done, 500)).await;
    }
    tokio::time::sleep(Duration::from_secs(10)).await;
    assert!((64..=128).contains(&post.names().len()), "{} at a time", post.names().len());
    tokio::time::sleep(Duration::from_secs(900)).await;
    assert!(running.is_done() && post.names().len() == 140, "{}", post.names().len());
    let reads = |end| routes.asked().iter().filter(|call| call.ends_with(end)).count();
    assert_eq!([reads("/logo"), reads("/branding")], [1, 1]);
}

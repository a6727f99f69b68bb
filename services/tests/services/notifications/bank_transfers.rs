//! The emails about bank transfers, also when their events come late or twice.

use holdfast_ledger::entities::{BankStep, JobKind, Recipient, RefundChannel, RefundReason, RefundStatus};
use holdfast_ledger::event::News;

use super::notices::{announce, notice};
use super::refunds::refund;
use super::transfers::{only, sent};
use super::*;

const IBAN: &str = "DE89 3704 0044 0532 0130 00";
const PAY_BY: &str = "2023-11-21T22:13:20.000Z";
const PAY_BY_MS: u64 = TIME_MS + 7 * 86_400_000;

fn request_path() -> String {
    format!("GET /api/services/orders/{}/bank-transfer", order())
}

/// Gives the order this status, and a bank transfer with these further members. Only a waiting one has a request.
fn set_order(routes: &Routes, status: &str, mut transfer: Value) {
    (transfer["reference"], transfer["payBy"]) = (json!("RF2900F3K9U4"), json!(PAY_BY));
    let method = ["complete", "refunded"].contains(&status).then_some("external");
    let members = json!({ "status": status, "method": method, "bankTransfer": transfer });
    routes.change(format!("GET /api/services/orders/{}", order()), members);
    let request = json!({
        "orderId": order(), "requestedAt": "2023-11-14T22:13:20.000Z", "expiresAt": "2023-11-24T22:13:20.000Z",
        "bankTransfer": transfer, "customerLines": [{ "value": "Riverside Ltd" }], "currency": "USD",
        "net": 16.80, "tax": 3.19, "gross": 19.99, "rates": [{ "taxRate": "19", "net": 16.80, "tax": 3.19, "gross": 19.99 }],
        "lines": [{
            "ticketId": ticket(), "title": "Gala", "resale": false, "taxRate": "19", "net": 16.80, "tax": 3.19, "gross": 19.99,
        }],
    });
    routes.set(request_path(), if status == "created" { 200 } else { 409 }, request);
}

fn waiting() -> Routes {
    let routes = Routes::with_buyer("Floor");
    let contact = json!({ "email": "seller@example.org", "verified": true, "banned": false, "erased": false });
    routes.set(format!("GET /api/services/users/{}/contact", seller()), 200, contact);
    set_order(&routes, "created", json!({ "account": { "holder": "Chess Club", "iban": IBAN.replace(' ', "") } }));
    routes
}

fn with_transfer(event: Event, pay_by_ms: u64, due_minor: u64, step: Option<BankStep>) -> Event {
    Event { more: More::BankTransfer { pay_by_ms, due_minor, step, more: Box::default() }, ..event }
}

fn step(version: u64, step: BankStep, due_minor: u64) -> Event {
    with_transfer(order_event(EventType::OrderUpdated, version, OrderStatus::Created), PAY_BY_MS, due_minor, Some(step))
}

fn ended(reason: CancelReason) -> Event {
    with_transfer(order_event(EventType::OrderCancelled, 5, OrderStatus::Cancelled(reason)), PAY_BY_MS, 0, None)
}

/// Returns the event of a voided confirmation, whose refund the order then lists.
fn voided(routes: &Routes) -> Event {
    let listed = json!({ "id": id(70), "status": "done", "unpaid": true });
    routes.change(format!("GET /api/services/orders/{}", order()), json!({ "refunds": [listed] }));
    let more = More::Refund { channel: RefundChannel::BoxOffice };
    Event { more, ..refund(70, RefundReason::Operator, RefundStatus::Done, 1_999) }
}

/// Causes each kind of email to the buyer of a bank transfer.
pub(super) async fn each_kind(routes: &Routes) -> [SentEmails; 2] {
    set_order(routes, "created", json!({ "account": { "holder": "Riverside", "iban": IBAN.replace(' ', "") } }));
    let waiting = sent(routes, &reminders()).await;
    set_order(routes, "cancelled", json!({ "repaymentDue": 5, "repaid": 5 }));
    let money = [step(6, BankStep::MoneyRecorded, 500), step(7, BankStep::Repaid, 0)];
    [waiting, sent(routes, &[&money[..], &[ended(CancelReason::Expired), voided(routes)]].concat()).await]
}

fn reminders() -> [Event; 3] {
    [step(1, BankStep::Requested, 0), step(2, BankStep::Rescheduled, 0), step(3, BankStep::Overdue, 0)]
}

#[tokio::test(start_paused = true)]
async fn a_waiting_order_gets_its_request_once_and_no_reminder_of_a_lock() {
    let outdated = with_transfer(step(4, BankStep::Overdue, 0), PAY_BY_MS - 1_000, 0, Some(BankStep::Overdue));
    let emails = sent(&waiting(), &[&[locked(), outdated][..], &reminders(), &reminders()].concat()).await;
    assert_eq!(emails.names().len(), 4, "{:?}", emails.names());
    let parts =
        [IBAN, "RF29 00F3 K9U4", "Tue 21 Nov 2023", "Riverside Ltd", "$3.19", "Payment-request-", "weaker guarantee"];
    for template in ["bank-requested", "bank-rescheduled", "bank-overdue"] {
        only(&emails, template, &parts);
    }
    only(&emails, "bank-overdue", &["held only until Fri 24 Nov 2023"]);
    only(&emails, "bank-sale-overdue", &["To: seller@example.org", "/sell/bank-transfers?q"]);
}

#[tokio::test(start_paused = true)]
async fn no_email_asks_for_money_without_an_account_or_once_the_order_no_longer_waits() {
    let routes = waiting();
    set_order(&routes, "created", json!({}));
    let emails = sent(&routes, &reminders()).await;
    for template in ["bank-requested", "bank-rescheduled", "bank-overdue"] {
        only(&emails, template, &["do not transfer anything"]);
        assert!(!["IBAN", "application/pdf"].iter().any(|part| emails.texts(template)[0].contains(part)));
    }
    set_order(&routes, "complete", json!({}));
    let late = [&reminders()[..], &[ended(CancelReason::Expired), step(6, BankStep::MoneyRecorded, 0), confirmed()]];
    let emails = sent(&routes, &late.concat()).await;
    only(&emails, "", &["has confirmed your bank transfer"]);
}

#[tokio::test(start_paused = true)]
async fn no_email_of_an_ended_transfer_says_that_nothing_was_paid() {
    let routes = waiting();
    set_order(&routes, "cancelled", json!({}));
    let mut texts = Vec::new();
    for reason in [CancelReason::Buyer, CancelReason::Expired, CancelReason::Withdrawn, CancelReason::Operator] {
        let emails = sent(&routes, &[ended(reason)]).await;
        only(&emails, "", &["Order ended"]);
        texts.extend(emails.texts("bank-ended"));
    }
    set_order(&routes, "refunded", json!({}));
    texts.extend(sent(&routes, &[voided(&routes)]).await.texts("bank-voided"));
    assert_eq!(texts.len(), 5);
    for text in texts {
        assert!(
            text.contains("Do not pay for this order") && text.contains("If you have sent money already"),
            "{text}"
        );
        assert!(!["nothing", "charged", "unpaid", "nvoice", "card", IBAN].iter().any(|it| text.contains(it)), "{text}");
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_present_amount_of_recorded_money_is_reported() {
    let routes = waiting();
    let recorded = [step(6, BankStep::MoneyRecorded, 19_900), step(7, BankStep::MoneyRecorded, 1_999)];
    set_order(&routes, "cancelled", json!({ "repaymentDue": 19.99 }));
    only(&sent(&routes, &recorded).await, "", &["has received $19.99"]);
    set_order(&routes, "cancelled", json!({}));
    only(&sent(&routes, &[step(8, BankStep::MoneyRecorded, 0)]).await, "", &["has corrected their record"]);
    set_order(&routes, "cancelled", json!({ "repaid": 19.99 }));
    only(&sent(&routes, &[recorded[1].clone(), step(8, BankStep::Repaid, 0)]).await, "", &["have returned $19.99"]);
}

#[tokio::test(start_paused = true)]
async fn a_move_names_the_deadline_unless_the_order_has_ended() {
    let routes = waiting();
    announce(&routes, 30, 8, "");
    let buyer = Recipient { order: Some(order()), is_paid: true, ..Recipient::default() };
    let moved = [Event { more: More::UnpaidNotice, ..notice(30, JobKind::Move, buyer) }];
    only(&sent(&routes, &moved).await, "show-moved", &["Tue 8 Apr 2031", "due by Tue 21 Nov 2023"]);
    set_order(&routes, "cancelled", json!({}));
    assert_eq!(sent(&routes, &moved).await.names(), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn the_owner_learns_of_a_changed_account() {
    let changed =
        Event { event_type: EventType::UserNotified, more: More::News(News::BankAccountChanged), ..key_created() };
    only(&sent(&waiting(), &[changed]).await, "", &["If that was not you", "/sell/bank-account"]);
}

//! The emails that each event causes in each situation, compared with the transcripts in `situations/`.
//!
//! A transcript begins with its events, a line each. Every line `== name {…}` begins a situation, whose JSON changes
//! the parts of `shop.json`. The first situation lists all emails, and the others change it and list what differs.
//! `UPDATE_GOLDENFILES=1` writes the text below each situation again.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use holdfast_ledger::entities::{Recipient, RefundLine, ResaleStatus, TransferStatus};
use holdfast_ledger::event::{NamedRefund, News};
use serde::de::DeserializeOwned;
use tokio::time::sleep;

use super::*;

const DIRECTORY: &str = "tests/services/situations";

/// The names that stand for ids, after a `$`.
const IDS: [(&str, u32); 13] = [
    ("buyer", 1),
    ("first", 2),
    ("order", 3),
    ("payment", 4),
    ("place", 6),
    ("seller", 9),
    ("second", 12),
    ("rival", 19),
    ("show", 20),
    ("matinee", 21),
    ("job", 30),
    ("entity", 40),
    ("notice", 1_030),
];

/// The part of a shop that each route returns. The routes of lists are in [`routes`].
const ROUTES: [(&str, &str); 18] = [
    ("services/orders/$order", "order"),
    ("services/orders/$order/receipts", "receipts"),
    ("services/orders/$order/bank-transfer", "paymentRequest"),
    ("tickets/$first", "first"),
    ("tickets/$second", "second"),
    ("shows/$show", "show"),
    ("shows/$matinee", "matinee"),
    ("services/shows/$show/jobs/$job", "job"),
    ("services/users/$buyer/contact", "buyer"),
    ("services/users/$seller/contact", "seller"),
    ("services/users/$rival/contact", "rival"),
    ("services/users/$seller/terms", "terms"),
    ("services/users/$rival/terms", "terms"),
    ("services/users/$seller/sales-summary", "summary"),
    ("services/users/$buyer/watches/$first", "watch"),
    ("services/tickets/$first/watchers", "watchers"),
    ("services/transfers/$entity", "invitation"),
    ("branding", "branding"),
];

fn with_ids(text: &str) -> String {
    IDS.iter().fold(text.into(), |text, (name, number)| text.replace(&format!("${name}"), &id(*number).to_string()))
}

fn with_names(text: &str) -> String {
    IDS.iter().fold(text.into(), |text, (name, number)| text.replace(&id(*number).to_string(), &format!("${name}")))
}

/// Applies a JSON merge patch (RFC 7396).
fn patched(mut value: Value, patch: &Value) -> Value {
    let Value::Object(changes) = patch else { return patch.clone() };
    if !value.is_object() {
        value = json!({});
    }
    let members = value.as_object_mut().expect("an object");
    for (name, change) in changes {
        let old = members.remove(name).unwrap_or_default();
        members.extend((!change.is_null()).then(|| (name.clone(), patched(old, change))));
    }
    value
}

/// Returns a shop's routes. Both tickets have the members of `tickets`, and each serves as a line and a pass too.
fn routes(shop: &Value) -> Routes {
    let (mut shop, routes) = (shop.clone(), Routes::default());
    for name in ["first", "second"] {
        shop[name] = patched(shop["tickets"].clone(), &shop[name]);
    }
    let listed = |names: &Value| -> Value {
        let names = names.as_array().into_iter().flatten();
        names.map(|name| shop[name.as_str().expect("a ticket's name")].clone()).collect()
    };
    let (lines, passes, mut listing) = (listed(&shop["ordered"]), listed(&shop["held"]), listed(&shop["listed"]));
    shop["order"]["tickets"] = lines;
    shop["first"] = patched(shop["first"].take(), &shop["firstNow"]);
    for (path, part) in ROUTES.into_iter().filter(|(_, part)| !shop[part].is_null()) {
        let status = shop[part]["httpStatus"].as_u64().unwrap_or(200) as u16;
        routes.set(with_ids(&format!("GET /api/{path}")), status, shop[part].clone());
    }
    listing.as_array_mut().into_iter().flatten().for_each(|it| usual::complete("GET /api/tickets/id", it));
    let listing = json!({ "currency": "USD", "quantities": [1], "tickets": listing });
    routes.set(with_ids("GET /api/tickets/$first/listing"), 200, listing);
    routes.set(with_ids("GET /api/services/users/$buyer/tickets"), 200, passes);
    routes.set(with_ids("POST /api/services/test-emails/$entity"), 200, json!({}));
    routes.set("GET /api/services/webhooks", 200, json!([]));
    routes
}

/// Returns the variant with this name of one of the ledger's enums.
fn named<T: DeserializeOwned>(name: &str) -> T {
    serde_json::from_value(json!(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// Returns the event that a transcript's line describes. The words after a comma are options.
fn event_of(line: &str) -> Event {
    let (kind, options) = line.split_once(", ").unwrap_or((line, ""));
    let has = |option: &str| options.split(' ').any(|it| it == option);
    let value = |name: &str| options.split(' ').find_map(|it| it.strip_prefix(name)?.strip_prefix('='));
    let number = |name: &str| value(name).map(|it| it.parse::<u64>().expect("a number"));
    let (reader, minor) = (if has("seller") { seller() } else { buyer() }, number("minor"));
    let to_user = |event_type| {
        let body = EventBody::User { user: reader, banned: false, erased: false, verified: true, epoch: 0 };
        event(event_type, reader.0, 4, body)
    };
    let tickets = if has("both") { vec![ticket(), TicketId(id(12))] } else { vec![ticket()] };
    let mut event = match Vec::from_iter(kind.split(' '))[..] {
        ["locked"] => locked(),
        ["confirmed"] => confirmed(),
        ["exchanged"] => order_event(EventType::OrderExchanged, 3, OrderStatus::Complete),
        ["cancelled", reason] => order_event(EventType::OrderCancelled, 1, OrderStatus::Cancelled(named(reason))),
        ["bank", step] => {
            let (pay_by_ms, due_minor, step) = (TIME_MS + 7 * 86_400_000, minor.unwrap_or(0), Some(named(step)));
            let more = More::BankTransfer { pay_by_ms, due_minor, step, more: Box::default() };
            Event { more, ..order_event(EventType::OrderUpdated, 3, OrderStatus::Created) }
        }
        ["refund", "asked"] => refund_asked(3, None),
        ["refund", "refused"] => refund_refused(3),
        ["refund", status, reason] => {
            let mut event = refunds::refund(40, named(reason), named(status), 0);
            if let EventBody::Refund { lines, failure, .. } = &mut event.body {
                let line = |ticket| RefundLine { ticket, show: None, amount_minor: minor.unwrap_or(2_000) };
                *lines = tickets.into_iter().map(line).collect();
                *failure = value("failure").map(String::from);
            }
            let event_type = if has("new") { EventType::RefundRequested } else { EventType::RefundUpdated };
            let more = More::Refund { channel: named(value("channel").unwrap_or("Ledger")) };
            Event { event_type, version: u64::from(!has("new")), more, ..event }
        }
        ["order", status] => {
            let event = order_refunded(5, named(status), minor.unwrap_or(0));
            let Some((reason, channel)) = value("reason").zip(value("channel")) else { return event };
            let refund = NamedRefund { id: Default::default(), reason: named(reason), channel: named(channel) };
            Event { more: More::RefundedOrder { refunded_minor: minor.unwrap_or(0), issued: None, refund }, ..event }
        }
        ["payment", now] => {
            let mut event = refunded();
            if let EventBody::Payment { status, failure, .. } = &mut event.body {
                (*status, *failure) = (named(now), value("failure").map(String::from));
            }
            let refund = has("refund-failed").then(|| Refund::Failed { reason: "declined".into() });
            let (refunded_minor, dispute) = (minor.unwrap_or(0), value("dispute").map(named));
            Event { more: More::Payment { refunded_minor, refund, dispute, fault: None }, ..event }
        }
        ["news", kind] => {
            let payout = json!({ "payout": id(40), "amount_minor": 1_900, "currency": "USD" });
            let subject = if kind.starts_with("Tickets") { json!(ticket()) } else { json!(order()) };
            let forms = [json!(kind), json!({ kind: subject }), json!({ kind: payout })];
            let news = forms.into_iter().find_map(|form| serde_json::from_value::<News>(form).ok()).expect(kind);
            Event { more: More::News(news), ..to_user(EventType::UserNotified) }
        }
        ["notice", kind] => {
            let held = number("held").unwrap_or(tickets.len() as u64) as u32;
            let recipient = Recipient {
                order: (!has("holder")).then(order),
                is_paid: !has("free"),
                held,
                tickets: if has("no-tickets") { Vec::new() } else { tickets },
                refunds: Vec::from_iter(minor.map(|minor| (Currency::USD, minor))),
            };
            let more = if has("unpaid") { More::UnpaidNotice } else { More::Nothing };
            Event { more, ..notices::notice(30, named(kind), recipient) }
        }
        ["transfer", "offered"] => transfers::transfer(EventType::TransferOffered, 40, TransferStatus::Offered),
        ["transfer", end] => {
            transfers::transfer(EventType::TransferCancelled, 40, TransferStatus::Cancelled(named(end)))
        }
        ["resale", end] => transfers::resale(EventType::ResaleEnded, 40, ResaleStatus::Ended(named(end))),
        ["resent"] if has("order") => {
            Event { more: More::News(News::OrderResent(order())), ..to_user(EventType::UserTicketsRequested) }
        }
        ["resent"] => to_user(EventType::UserTicketsRequested),
        ["summary"] => to_user(EventType::UserSalesSummarised),
        ["test"] => link_asked_for(EventType::UserTestEmailRequested, 1, 40),
        ["corrected"] => corrected(5),
        ["price"] => price_changed("Hamlet", 5, number("since").unwrap_or(5)),
        ["offer"] => offered(),
        ["left", reason] => listings::left_line(named(reason)),
        _ => panic!("no such event: {line}"),
    };
    match &mut event.body {
        EventBody::Transfer { by_email, .. } => *by_email = !has("by-link"),
        EventBody::Ticket { holding, .. } if has("unsold") => *holding = Holding::Free,
        EventBody::Ticket { holding, .. } if has("locked") => *holding = Holding::Locked { order: order() },
        EventBody::Ticket { price_version, .. } if has("repriced") => *price_version = 5,
        EventBody::Order { deadline_ms, .. } if has("over") => *deadline_ms = TIME_MS,
        _ => {}
    }
    if has("bank") {
        event.more = More::BankTransfer { pay_by_ms: TIME_MS, due_minor: 0, step: None, more: Box::new(event.more) };
    }
    let more = if has("silent") { More::Silent(Box::new(event.more)) } else { event.more };
    Event { more, lineage: u16::from(has("restored")), version: number("version").unwrap_or(event.version), ..event }
}

/// The lines of each email, by its template and its reader, and those of each report to the ledger.
type Effects = BTreeMap<String, Vec<String>>;

/// Returns what a reader sees of an email, apart from its layout.
fn lines_of(email: &Email) -> Vec<String> {
    let whole = String::from_utf8_lossy(email.bytes()).replace("\r\n ", " ");
    let html = tickets::text(email, "text/html");
    let between = |text: &str, before: &str, after: char| {
        Vec::from_iter(text.split(before).skip(1).filter_map(|rest| Some(rest.split_once(after)?.0.to_string())))
    };
    let mut lines = vec![format!("Name: {}", email.name())];
    lines.extend(between(&html, "<title>", '<').iter().map(|subject| format!("Subject: {subject}")));
    let is_shown = |line: &&str| ["Reply-To:", "List-Unsubscribe:"].iter().any(|name| line.starts_with(name));
    lines.extend(whole.lines().filter(is_shown).map(String::from));
    let text = tickets::text(email, "text/plain");
    lines.extend(text.lines().filter(|line| !["", "Holdfast"].contains(line)).map(String::from));
    let files = [between(&html, "src=\"https://", '"'), between(&whole, "filename=\"", '"')].concat();
    lines.extend((!files.is_empty()).then(|| format!("Files: {}", files.join(" "))));
    lines.extend(tickets::calendar_lines(email, &["METHOD:", "SEQUENCE:", "DTSTART:", "SUMMARY:"]));
    lines
}

/// A service that handles one event after another, because each start reads the system's certificates.
struct Worker {
    routes: Routes,
    post: Arc<MailServer>,
    running: Running,
}

impl Worker {
    /// Starts one that remembers this many emails, and has a daily limit of one.
    async fn start(remembered: u64) -> Worker {
        let (routes, post) = (Routes::with_buyer(""), Arc::new(MailServer::default()));
        let (broker, sent) = (Running::new_broker().await, SentLog::memory(remembered));
        let running = Running::configured(broker, &routes, post.clone(), sent, false, |it| it.unconfirmed_per_day(1));
        Worker { routes, post, running }
    }

    async fn handle(&mut self, routes: &Routes, event: &Event) {
        self.routes.0.lock().unwrap().clone_from(&routes.0.lock().unwrap());
        self.running.publish(event).await;
        for pause_ms in [1, 2_500] {
            sleep(Duration::from_millis(if self.running.is_done() { 0 } else { pause_ms })).await;
        }
    }

    /// Returns an event's effects, and its number of reads. With `twice` in the shop, the same happens again.
    async fn effects_of(&mut self, shop: &Value, event: &Event) -> (Effects, usize) {
        let is_twice = shop["twice"] == true;
        if is_twice || !self.running.is_done() {
            self.running.task.abort();
            *self = Worker::start(if is_twice { 100 } else { 1 }).await;
        }
        // Another email makes it forget the last one.
        *self.post.error.lock().unwrap() = None;
        self.handle(&Routes::with_buyer(""), &key_created()).await;
        self.post.sent.0.lock().unwrap().clear();
        self.routes.1.lock().unwrap().clear();
        *self.post.error.lock().unwrap() = match shop["mailServer"].as_str() {
            Some("rejects") => Some(DeliveryError::Never("no such user".into())),
            Some(_) => Some(DeliveryError::Later("busy".into())),
            None => None,
        };
        for version in [event.version, event.version + 100].into_iter().take(1 + usize::from(is_twice)) {
            self.handle(&routes(shop), &Event { version, ..event.clone() }).await;
        }
        let mut effects = Effects::from_iter((!self.running.is_done()).then(|| ("a retry".to_string(), Vec::new())));
        for email in self.post.sent.0.lock().unwrap().iter() {
            let template = email.name().split('.').next().expect("a template");
            let lines = effects.entry(format!("{template} to {}", email.envelope().to()[0])).or_default();
            lines.extend(if lines.is_empty() { lines_of(email) } else { vec!["(sent again)".into()] });
        }
        let reports = self.routes.posted("").into_iter();
        effects.extend(reports.map(|(path, body)| (format!("report {path} {body}"), Vec::new())));
        let is_own = |call: &&String| !call.ends_with("webhooks") && !call.ends_with("progress");
        (effects, self.routes.asked().iter().filter(|call| call.starts_with("GET")).filter(is_own).count())
    }
}

/// Lists what `now` has gained and lost.
fn differences(usual: &Effects, now: &Effects) -> String {
    let mut text = String::new();
    for name in BTreeSet::from_iter(usual.keys().chain(now.keys())) {
        let marked = |mark: &'static str, lines: &[String], others: &[String]| -> String {
            lines.iter().filter(|line| !others.contains(line)).map(|line| format!("    {mark}{line}\n")).collect()
        };
        let _ = match (usual.get(name), now.get(name)) {
            (Some(usual), Some(now)) if usual == now => Ok(()),
            (Some(usual), Some(now)) => {
                write!(text, "  {name}\n{}{}", marked("- ", usual, now), marked("+ ", now, usual))
            }
            (None, Some(now)) => write!(text, "  + {name}\n{}", marked("", now, &[])),
            _ => writeln!(text, "  - {name}"),
        };
    }
    with_names(&text)
}

/// `== name: a b {…}` limits a situation to the events whose lines have one of these words.
async fn reads_as_agreed(name: &str) {
    let read = |name: &str| std::fs::read_to_string(format!("{DIRECTORY}/{name}")).expect(name);
    let parse = |json: &str| serde_json::from_str::<Value>(&with_ids(json)).expect(json);
    let (mut shop, agreed) = (parse(&read("shop.json")), read(&format!("{name}.txt")));
    let events = Vec::from_iter(agreed.lines().take_while(|line| !line.is_empty()));
    let (mut text, mut usual) = (events.join("\n") + "\n", BTreeMap::<&str, Effects>::new());
    let mut worker = Worker::start(1).await;
    for heading in agreed.lines().filter(|line| line.starts_with("== ")) {
        let (title, patch) = heading.split_at(heading.find('{').expect("a change"));
        let (changed, is_first) = (patched(shop.clone(), &parse(patch)), usual.is_empty());
        let words = title.split_once(':').map(|(_, words)| words);
        let is_meant = |line: &&str| words.is_none_or(|words| words.split_whitespace().any(|word| line.contains(word)));
        // Events with the same differences share them.
        let mut groups: Vec<(String, String)> = Vec::new();
        for line in events.iter().copied().filter(is_meant) {
            let (effects, reads) = worker.effects_of(&changed, &event_of(line)).await;
            let found = differences(usual.get(line).unwrap_or(&Effects::new()), &effects);
            match groups.iter_mut().find(|(_, known)| *known == found) {
                _ if is_first => groups.push((format!("{line} ({reads} reads)"), found)),
                Some((lines, _)) => *lines += &format!("\n{line}"),
                None if found.is_empty() => {}
                None => groups.push((line.into(), found)),
            }
            usual.entry(line).or_insert(effects);
        }
        text += &format!("\n{heading}\n");
        text.extend(groups.iter().map(|(lines, found)| format!("{lines}\n{found}")));
        if is_first {
            shop = changed;
        }
    }
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        return std::fs::write(format!("{DIRECTORY}/{name}.txt"), text).expect("a file");
    }
    let differing = text.lines().zip(agreed.lines()).enumerate().find(|(_, (now, agreed))| now != agreed);
    assert!(text == agreed, "{name}.txt differs, first at {differing:?}. UPDATE_GOLDENFILES=1 writes it again");
}

macro_rules! transcripts {
    ($($name:ident),+) => {$(
        #[tokio::test(start_paused = true)]
        async fn $name() {
            reads_as_agreed(stringify!($name)).await;
        }
    )+};
}

transcripts!(orders, refunds, payments, box_office, deliveries, notices, exchanges, listings, holders, limits);

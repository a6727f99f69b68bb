//! Writes the mails of an event: finds their readers and the values that they need, and passes them to the transport.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use holdfast_events::consumer::HandlerError;
use holdfast_events::wire::types::OrderStatus;
use holdfast_events::wire::{Message, Price, Time};
use holdfast_ledger::id::{OrderId, RequestId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use serde::Deserialize;
use serde_json::json;

use super::content::{About, Letter, Line, Purchase, Template};
use super::format::{Details, duration, money};
use super::mime::{Mail, Sender};
use super::occasion::{self, Occasion};
use super::sent_log::{SendState, SentLog};
use super::transport::{DeliveryError, Post};
use super::{RETRY_MAX, found};
use crate::client::Signed;

/// The shortest time between two tries of a mail that waits for an operator.
const REFUSED_PAUSE_MIN: Duration = Duration::from_secs(10);

/// Writes and posts mails.
pub(super) struct Mailer {
    pub(super) api: Signed,
    pub(super) post: Arc<dyn Post>,
    pub(super) sent: SentLog,
    pub(super) public_url: String,
    pub(super) sender: Sender,
}

/// The parts of an order that letters need. Its titles and prices are those of the lock.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct OrderView {
    user_id: UserId,
    status: Option<OrderStatus>,
    tickets: Vec<LineView>,
    total: Price,
    currency: Currency,
    refund_request: Option<RefundRequestView>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct RefundRequestView {
    /// The operator's words to the buyer. `None` if they gave no reason.
    answer_reason: Option<String>,
}

#[derive(Deserialize)]
struct LineView {
    id: TicketId,
    title: String,
    price: Price,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct TicketView {
    /// The seller.
    user_id: UserId,
    price: Price,
    currency: Currency,
    #[serde(flatten)]
    details: Details,
}

#[derive(Deserialize)]
struct ContactView {
    email: Option<String>,
    banned: bool,
    erased: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LinkView {
    purpose: String,
    url: String,
    expires_at: Time,
}

/// An order with the descriptions of its tickets.
struct Order {
    id: OrderId,
    buyer: UserId,
    /// The buyer has paid, or their time is over.
    is_decided: bool,
    currency: Currency,
    total: Price,
    tickets: Vec<Ticket>,
    /// Why the buyer does not get a refund, in the operator's words.
    refusal: Option<String>,
}

/// A ticket of an order.
struct Ticket {
    /// `None` if the ledger does not have the ticket any more, as after a restore.
    seller: Option<UserId>,
    details: Details,
    price: Price,
}

impl Order {
    /// Returns the whole order, for its buyer.
    fn purchase(&self) -> Purchase {
        self.purchase_of(&self.tickets.iter().collect::<Vec<_>>(), money(self.total, self.currency))
    }

    fn purchase_of(&self, tickets: &[&Ticket], total: String) -> Purchase {
        let line = |ticket: &&Ticket| Line { title: ticket.details.whole(), price: money(ticket.price, self.currency) };
        let mut events: Vec<String> = Vec::new();
        for event in tickets.iter().map(|ticket| ticket.details.event_and_day()) {
            if !events.contains(&event) {
                events.push(event);
            }
        }
        let event = match events.as_slice() {
            [] => "your order".to_string(),
            [event] => event.clone(),
            [event, others @ ..] => format!("{event}, and {} more", others.len()),
        };
        Purchase { order: self.id, event, lines: tickets.iter().map(line).collect(), total }
    }

    /// Returns the part of the order that each seller has sold.
    fn sales(&self) -> BTreeMap<UserId, Purchase> {
        let mut sold: BTreeMap<UserId, Vec<&Ticket>> = BTreeMap::new();
        for ticket in &self.tickets {
            if let Some(seller) = ticket.seller {
                sold.entry(seller).or_default().push(ticket);
            }
        }
        let purchase = |tickets: Vec<&Ticket>| {
            let minor = tickets.iter().filter_map(|ticket| ticket.price.minor(self.currency)).sum();
            self.purchase_of(&tickets, money(Price::new(minor, self.currency), self.currency))
        };
        sold.into_iter().map(|(seller, tickets)| (seller, purchase(tickets))).collect()
    }
}

impl Mailer {
    /// Writes a mail to every user that the event concerns.
    pub(super) async fn handle(&self, message: &Message) -> Result<(), HandlerError> {
        let Some(occasion) = occasion::of(message) else { return Ok(()) };
        let envelope = &message.envelope;
        let (entity, version, time_ms) = (envelope.entity, envelope.version, envelope.time_ms);
        let about = About { entity, version, time_ms, site: &self.public_url };
        let span = |until: Time| duration(until.ms.saturating_sub(time_ms));
        match occasion {
            Occasion::Locked { order, until } => {
                // The event may be old, and most buyers pay at once.
                let Some(order) = self.order(order).await?.filter(|order| !order.is_decided) else { return Ok(()) };
                self.send(order.buyer, &Letter::locked(about, order.purchase(), &span(until))).await
            }
            Occasion::Sold { order } => {
                let buyer = self.tell_buyer(order, |purchase, _| Letter::confirmed(about, purchase)).await;
                buyer.and(self.tell_sellers(order, |purchase| Letter::sale(about, purchase)).await)
            }
            Occasion::Expired { order } => self.tell_buyer(order, |purchase, _| Letter::expired(about, purchase)).await,
            Occasion::Refunded { order } => {
                self.tell_buyer(order, |purchase, _| Letter::refunded(about, purchase)).await
            }
            Occasion::PartlyRefunded { order, refunded } => {
                let letter = |purchase, currency| Letter::partly_refunded(about, purchase, &money(refunded, currency));
                self.tell_buyer(order, letter).await
            }
            Occasion::RefundFailed { order } => {
                self.tell_buyer(order, |purchase, _| Letter::refund_failed(about, purchase)).await
            }
            Occasion::ChargedBack { order } => {
                self.tell_buyer(order, |purchase, _| Letter::charged_back(about, purchase)).await
            }
            Occasion::RefundRefused { order } => {
                let Some(order) = self.order(order).await? else { return Ok(()) };
                let letter = Letter::refund_refused(about, order.purchase(), order.refusal.as_deref());
                self.send(order.buyer, &letter).await
            }
            Occasion::SaleRefunded { order } => {
                self.tell_sellers(order, |purchase| Letter::sale_refunded(about, purchase)).await
            }
            Occasion::Corrected { order } => {
                self.tell_buyer(order, |purchase, _| Letter::corrected(about, purchase)).await
            }
            Occasion::PriceChanged { ticket, price } => self.tell_watchers(about, ticket, price).await,
            // The next in line has the offer by now.
            Occasion::Offered { until, .. } if until.ms <= self.api.now_s() * 1_000 => Ok(()),
            Occasion::Offered { ticket, user, until } => {
                let Some(view) = self.ticket(ticket).await? else { return Ok(()) };
                let line = Line { title: view.details.whole(), price: money(view.price, view.currency) };
                let event = view.details.event_and_day();
                self.send(user, &Letter::offer(about, ticket, &event, line, &span(until))).await
            }
            Occasion::Link { user, request } => self.send_link(about, user, request).await,
        }
    }

    async fn tell_buyer(
        &self,
        order: OrderId,
        letter: impl Fn(Purchase, Currency) -> Letter + Send,
    ) -> Result<(), HandlerError> {
        let Some(order) = self.order(order).await? else { return Ok(()) };
        self.send(order.buyer, &letter(order.purchase(), order.currency)).await
    }

    /// Writes to each seller of the order. If one letter fails for now, the event comes again, and those who have
    /// theirs are skipped.
    async fn tell_sellers(
        &self,
        order: OrderId,
        letter: impl Fn(Purchase) -> Letter + Send,
    ) -> Result<(), HandlerError> {
        let Some(order) = self.order(order).await? else { return Ok(()) };
        let sales = order.sales();
        let (is_one, mut told) = (sales.len() == 1, Ok(()));
        for (seller, purchase) in sales {
            let letter = letter(purchase);
            let letter = if is_one { letter } else { letter.with_reader(seller) };
            told = told.and(self.send(seller, &letter).await);
        }
        told
    }

    /// Returns an order with the present descriptions of its tickets; `None` if the ledger does not have it.
    async fn order(&self, id: OrderId) -> Result<Option<Order>, HandlerError> {
        let Some(view) = found(self.api.get::<OrderView>(&format!("/api/services/orders/{id}")).await)? else {
            return Ok(None);
        };
        let OrderView { user_id: buyer, status, tickets: lines, total, currency, refund_request } = view;
        let mut tickets = Vec::with_capacity(lines.len());
        for LineView { id, title, price } in lines {
            let (seller, details) = match self.ticket(id).await? {
                Some(view) => (Some(view.user_id), view.details),
                None => (None, Details { title, ..Details::default() }),
            };
            tickets.push(Ticket { seller, details, price });
        }
        let refusal = refund_request.and_then(|request| request.answer_reason);
        let is_decided = !matches!(status, None | Some(OrderStatus::Created | OrderStatus::AwaitingPayment));
        Ok(Some(Order { id, buyer, is_decided, currency, total, tickets, refusal }))
    }

    async fn ticket(&self, id: TicketId) -> Result<Option<TicketView>, HandlerError> {
        found(self.api.get::<TicketView>(&format!("/api/tickets/{id}")).await)
    }

    /// Writes to each watcher of the ticket. If one letter fails for now, the event comes again, and those who have
    /// theirs are skipped.
    async fn tell_watchers(&self, about: About<'_>, ticket: TicketId, price: Price) -> Result<(), HandlerError> {
        let path = format!("/api/services/tickets/{ticket}/watchers");
        let (mut cursor, mut letter, mut told) = (None::<String>, None::<Letter>, Ok(()));
        loop {
            let page = found(self.api.page::<UserId>(&path, cursor.as_deref()).await)?;
            let Some((watchers, next)) = page else { return Ok(()) };
            // Most tickets have no watchers, so the ticket is looked up only if there is one.
            if letter.is_none() && !watchers.is_empty() {
                let Some(view) = self.ticket(ticket).await? else { return Ok(()) };
                let line = Line { title: view.details.whole(), price: money(price, view.currency) };
                letter = Some(Letter::price_changed(about, ticket, &view.details.event_and_day(), line));
            }
            for watcher in watchers {
                let Some(letter) = letter.clone() else { break };
                told = told.and(self.send(watcher, &letter.with_reader(watcher)).await);
            }
            match next {
                Some(next) => cursor = Some(next),
                None => return told,
            }
        }
    }

    /// Sends a link, which a node signs at this moment. A request that is used or over has none.
    async fn send_link(&self, about: About<'_>, user: UserId, request: RequestId) -> Result<(), HandlerError> {
        let path = format!("/api/services/users/{user}/link");
        let Some(link) = found(self.api.post::<LinkView>(&path, &json!({ "request": request })).await)? else {
            return Ok(());
        };
        let span = duration(link.expires_at.ms.saturating_sub(about.time_ms));
        let letter = match link.purpose.as_str() {
            "reset" => Letter::reset(about, link.url, &span),
            "verify" => Letter::verification(about, link.url, &span),
            other => {
                return Err(HandlerError::Failed(format!("no letter is known for a link of the purpose {other:?}")));
            }
        };
        self.send(user, &letter).await
    }

    /// Posts the letter to its reader, once. Banned and erased users get no mail.
    async fn send(&self, reader: UserId, letter: &Letter) -> Result<(), HandlerError> {
        let sending = match self.sent.begin(&letter.name) {
            SendState::Sent => return Ok(()),
            SendState::Busy => return Err(HandlerError::Away("it is being sent".into())),
            SendState::New(sending) => sending,
        };
        let contact = self.api.get::<ContactView>(&format!("/api/services/users/{reader}/contact")).await;
        let mail = match found(contact)? {
            Some(ContactView { email: Some(email), banned: false, erased: false }) => {
                Mail::write(letter, &self.sender, &email).ok()
            }
            _ => None,
        };
        let Some(mail) = mail else {
            count(letter, "no_reader");
            return Ok(());
        };
        match self.post.deliver(&mail).await {
            Ok(()) => count(letter, "sent"),
            // Another try would get the same answer.
            Err(DeliveryError::Never(why)) => {
                tracing::warn!("mail {}: refused: {why}", letter.name);
                count(letter, "refused");
            }
            Err(DeliveryError::Refused(why)) => {
                count(letter, "waits");
                let waited_ms = (self.api.now_s() * 1_000).saturating_sub(letter.time_ms);
                return Err(HandlerError::Later(refused_pause(waited_ms), why));
            }
            Err(DeliveryError::Later(why)) => {
                count(letter, "later");
                return Err(HandlerError::Away(why));
            }
        }
        sending.done().map_err(|error| HandlerError::Away(error.to_string()))
    }
}

/// Returns the time until a refused mail is tried again, which grows while it waits. The refusal may be about this
/// reader alone, and a server that is asked too often refuses other mails as well.
fn refused_pause(waited_ms: u64) -> Duration {
    Duration::from_millis(waited_ms / 10).clamp(REFUSED_PAUSE_MIN, RETRY_MAX)
}

/// Lets the counters of mails begin at 0, so that the first refused one is an increase.
pub(super) fn begin_counters() {
    for template in Template::ALL {
        for outcome in ["sent", "no_reader", "refused", "waits", "later"] {
            mails(template, outcome).increment(0);
        }
    }
}

fn count(letter: &Letter, outcome: &'static str) {
    mails(letter.template, outcome).increment(1);
}

fn mails(template: Template, outcome: &'static str) -> metrics::Counter {
    metrics::counter!("holdfast_mails_total", "template" => template.name(), "outcome" => outcome)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refused_mails_are_tried_more_rarely_the_longer_they_wait() {
        let minutes = |minutes: u64| refused_pause(minutes * 60_000).as_secs();
        assert_eq!([0, 1, 10, 30, 10_000].map(minutes), [10, 10, 60, 180, 300]);
    }
}

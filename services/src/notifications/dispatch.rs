//! Writes the mails of an event: finds their readers and the values that they need, and passes them to the transport.

use std::time::Duration;

use holdfast_events::consumer::{HandlerError, Received};
use holdfast_events::wire::{Price, Time};
use holdfast_ledger::id::{OrderId, RequestId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use serde::Deserialize;
use serde_json::json;

use super::content::{About, Letter, Line, Purchase};
use super::delivery::Delivery;
use super::format::{duration, money};
use super::found;
use super::occasion::{self, Occasion};
use super::orders::{Order, TicketView};
use crate::client::Signed;

/// The email about a change waits this long, and is left out if another change has followed.
const DEBOUNCE: Duration = Duration::from_secs(2);

/// Writes the emails of events.
pub(super) struct Mailer {
    pub(super) api: Signed,
    pub(super) public_url: String,
    pub(super) delivery: Delivery,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LinkView {
    purpose: String,
    url: String,
    expires_at: Time,
}

/// Postpones the first delivery of an event about a change.
fn debounce(received: &Received) -> Result<(), HandlerError> {
    match received.deliveries {
        1 => Err(HandlerError::Later(DEBOUNCE, "more changes may follow".into())),
        _ => Ok(()),
    }
}

impl Mailer {
    /// Writes a mail to every user that the event concerns.
    pub(super) async fn handle(&self, received: &Received) -> Result<(), HandlerError> {
        let message = &received.message;
        let Some(occasion) = occasion::of(message) else { return Ok(()) };
        let envelope = &message.envelope;
        let (entity, version, time_ms) = (envelope.entity, envelope.version, envelope.time_ms);
        let about = About { entity, version, time_ms, site: &self.public_url };
        let span = |until: Time| duration(until.ms.saturating_sub(time_ms));
        let is_restored = entity.lineage() < envelope.lineage;
        match occasion {
            Occasion::Locked { order, until } => {
                // The event may be old, and most buyers pay at once.
                let Some(order) = Order::read(&self.api, order).await?.filter(|order| !order.is_decided) else {
                    return Ok(());
                };
                self.send(order.buyer, &Letter::locked(about, order.purchase(), &span(until))).await
            }
            Occasion::Sold { order } => {
                let buyer = self.tell_buyer(order, |purchase, _| Letter::confirmed(about, purchase)).await;
                buyer.and(self.tell_sellers(order, |purchase| Letter::sale(about, purchase)).await)
            }
            Occasion::Expired { order } => {
                self.tell_buyer(order, |purchase, _| Letter::expired(about, purchase, is_restored)).await
            }
            Occasion::Unavailable { order } => {
                self.tell_buyer(order, |purchase, _| Letter::unavailable(about, purchase, is_restored)).await
            }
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
                let Some(order) = Order::read(&self.api, order).await? else { return Ok(()) };
                let letter = Letter::refund_refused(about, order.purchase(), order.refusal.as_deref());
                self.send(order.buyer, &letter).await
            }
            Occasion::SaleRefunded { order } => {
                self.tell_sellers(order, |purchase| Letter::sale_refunded(about, purchase)).await
            }
            Occasion::Corrected { order, ticket } => {
                debounce(received)?;
                self.tell_of_correction(about, order, ticket).await
            }
            Occasion::PriceChanged { ticket, price } => self.tell_watchers(received, about, ticket, price).await,
            // The next in line has the offer by now.
            Occasion::Offered { until, .. } if until.ms <= self.api.now_s() * 1_000 => Ok(()),
            Occasion::Offered { ticket, user, until } => {
                let Some(view) = TicketView::read(&self.api, ticket).await? else { return Ok(()) };
                let line = Line { title: view.details.whole(), price: money(view.price, view.currency) };
                let event = view.details.event_and_day();
                self.send(user, &Letter::offer(about, ticket, &event, line, &span(until))).await
            }
            Occasion::KeyCreated { user } => self.send(user, &Letter::key_created(about)).await,
            Occasion::Link { user, request } => self.send_link(about, user, request).await,
        }
    }

    async fn tell_buyer(
        &self,
        order: OrderId,
        letter: impl Fn(Purchase, Currency) -> Letter + Send,
    ) -> Result<(), HandlerError> {
        let Some(order) = Order::read(&self.api, order).await? else { return Ok(()) };
        self.send(order.buyer, &letter(order.purchase(), order.currency)).await
    }

    /// Writes to each seller of the order. If one letter fails for now, the event comes again, and those who have
    /// theirs are skipped.
    async fn tell_sellers(
        &self,
        order: OrderId,
        letter: impl Fn(Purchase) -> Letter + Send,
    ) -> Result<(), HandlerError> {
        let Some(order) = Order::read(&self.api, order).await? else { return Ok(()) };
        let sales = order.sales();
        let (is_one, mut told) = (sales.len() == 1, Ok(()));
        for (seller, purchase) in sales {
            let letter = letter(purchase);
            let letter = if is_one { letter } else { letter.with_reader(seller) };
            told = told.and(self.send(seller, &letter).await);
        }
        told
    }

    /// Tells the buyer the present details of their tickets, unless a later event will.
    async fn tell_of_correction(&self, about: About<'_>, order: OrderId, ticket: TicketId) -> Result<(), HandlerError> {
        let order = Order::read(&self.api, order).await?;
        let Some(order) = order.filter(|order| order.details_version(ticket) <= about.version) else { return Ok(()) };
        self.send(order.buyer, &Letter::corrected(about, order.purchase(), order.revision())).await
    }

    /// Writes to each watcher of the ticket. If one letter fails for now, the event comes again, and those who have
    /// theirs are skipped.
    async fn tell_watchers(
        &self,
        received: &Received,
        about: About<'_>,
        ticket: TicketId,
        price: Price,
    ) -> Result<(), HandlerError> {
        let path = format!("/api/services/tickets/{ticket}/watchers");
        let (mut cursor, mut letter, mut told) = (None::<String>, None::<Letter>, Ok(()));
        loop {
            let page = found(self.api.page::<UserId>(&path, cursor.as_deref()).await)?;
            let Some((watchers, next)) = page else { return Ok(()) };
            // Most tickets have no watchers, so the ticket is looked up only if there is one.
            if letter.is_none() && !watchers.is_empty() {
                debounce(received)?;
                let view = TicketView::read(&self.api, ticket).await?;
                let Some(view) = view.filter(|view| view.price_version <= about.version) else { return Ok(()) };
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

    async fn send(&self, reader: UserId, letter: &Letter) -> Result<(), HandlerError> {
        self.delivery.send(reader, letter).await
    }
}

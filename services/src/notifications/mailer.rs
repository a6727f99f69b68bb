//! The shared helper of all [emails](super::emails): reads orders and tickets, and sends emails.

use std::time::Duration;

use holdfast_events::consumer::{HandlerError, Received};
use holdfast_events::wire::Body;
use holdfast_language::Locale;
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_model::services::ContactView;

use super::brand::Brand;
use super::content::{About, EmailContent, Purchase};
use super::delivery::Delivery;
use super::lookup::found;
use super::orders::{self, Order, read_order};
use super::origin::Origin;
use super::passes::{self, Pass};
use crate::client::Signed;

/// The debounce delay: the email about a change waits this long, and is skipped if another change has followed.
const DEBOUNCE: Duration = Duration::from_secs(2);

/// Postpones the first delivery of an event about a change.
pub(super) fn debounce(received: &Received) -> Result<(), HandlerError> {
    match received.deliveries {
        1 => Err(HandlerError::Later(DEBOUNCE, "more changes may follow".into())),
        _ => Ok(()),
    }
}

/// The parts of an event by which a feature recognises its own.
pub(super) trait Kind {
    fn kind(&self) -> (EventType, &Body);
}

impl Kind for Received {
    fn kind(&self) -> (EventType, &Body) {
        (self.message.envelope.event_type, &self.message.body)
    }
}

/// The URL with which the links in emails begin.
#[derive(Clone)]
pub(super) struct Site {
    pub(super) url: String,
    /// The shop's own setting takes its place.
    pub(super) follows_shop: bool,
}

impl Site {
    pub(super) fn of(&self, brand: &Brand) -> String {
        brand.public_url.as_ref().filter(|_| self.follows_shop).unwrap_or(&self.url).clone()
    }
}

/// Reads what emails need, and sends them.
pub(super) struct Mailer {
    pub(super) api: Signed,
    pub(super) site: Site,
    pub(super) delivery: Delivery,
}

impl Mailer {
    /// Returns the URL of the pages.
    pub(super) async fn site(&self) -> Result<String, HandlerError> {
        match self.site.follows_shop {
            true => Ok(self.site.of(&self.delivery.brand.get(&self.api).await?)),
            false => Ok(self.site.url.clone()),
        }
    }

    pub(super) fn about<'a>(&self, received: &Received, site: &'a str) -> About<'a> {
        let event = &received.message.envelope;
        let origin = Origin { lineage: event.lineage, seq: event.seq, index: event.index };
        About { entity: event.entity, version: event.version, time_ms: event.time_ms, origin, site }
    }

    /// Returns the language that the ledger has for an order or a user, or else the shop's default.
    pub(super) async fn locale(&self, language: &Option<String>) -> Result<Locale, HandlerError> {
        match language {
            Some(tag) => Ok(Locale::of(tag)),
            None => Ok(self.delivery.brand.get(&self.api).await?.locale),
        }
    }

    /// Returns the language of the order, or without one, the language that the user has used last.
    pub(super) async fn locale_of(&self, user: UserId, order: Option<OrderId>) -> Result<Locale, HandlerError> {
        let language = match order {
            Some(id) => read_order(&self.api, id).await?.and_then(|order| order.language),
            None => {
                let contact = self.api.get::<ContactView>(&format!("/api/services/users/{user}/contact")).await;
                found(contact)?.and_then(|contact| contact.language)
            }
        };
        self.locale(&language).await
    }

    /// Returns a mailer that has read all that an order's confirmation needs, in one request. If the node has no such
    /// route, it reads each part when it needs it.
    pub(super) async fn confirming(&self, order: OrderId) -> Result<Mailer, HandlerError> {
        let prefetched = found(self.api.prefetch(&format!("/api/services/orders/{order}/confirmation")).await)?;
        let api = prefetched.unwrap_or_else(|| self.api.clone());
        let delivery = Delivery { api: api.clone(), ..self.delivery.clone() };
        Ok(Mailer { api, site: self.site.clone(), delivery })
    }

    /// Returns an order with the current descriptions of its tickets; `None` if the ledger does not have it.
    pub(super) async fn order(&self, id: OrderId) -> Result<Option<Order>, HandlerError> {
        Order::read(&self.api, id).await
    }

    /// Returns the current descriptions of tickets, without prices; `None` if the ledger has none of them.
    pub(super) async fn tickets(&self, ids: &[TicketId]) -> Result<Option<Purchase>, HandlerError> {
        orders::unpriced(&self.api, ids).await
    }

    /// Returns those of the tickets for which the user has a valid code.
    pub(super) async fn held(&self, user: UserId, tickets: &[TicketId]) -> Result<Vec<TicketId>, HandlerError> {
        let passes = passes::read(&self.api, user, tickets).await?;
        Ok(passes.iter().flatten().map(|pass| pass.ticket_id).collect())
    }

    pub(super) async fn send(&self, reader: UserId, content: &EmailContent) -> Result<(), HandlerError> {
        self.delivery.send(reader, content).await
    }

    /// Sends an email to an address that a user has typed. It always counts towards the daily limit.
    pub(super) async fn send_to_address(&self, address: &str, content: &EmailContent) -> Result<(), HandlerError> {
        self.delivery.send_to_address(address, content).await
    }

    /// Sends an email with the codes, the PDF and the calendar file of those `tickets` that the recipient holds. With
    /// `order`, a seat that they have bought again since is left out.
    pub(super) async fn send_with_tickets(
        &self,
        reader: UserId,
        content: EmailContent,
        tickets: &[TicketId],
        order: Option<OrderId>,
    ) -> Result<(), HandlerError> {
        self.send(reader, &self.with_tickets(reader, content, tickets, order).await?).await
    }

    /// Returns the email that [`Mailer::send_with_tickets`] sends.
    pub(super) async fn with_tickets(
        &self,
        reader: UserId,
        content: EmailContent,
        tickets: &[TicketId],
        order: Option<OrderId>,
    ) -> Result<EmailContent, HandlerError> {
        let Some(held) = passes::read_with_others(&self.api, reader, tickets).await? else { return Ok(content) };
        let is_listed = |pass: &Pass| tickets.contains(&pass.ticket_id) && order.is_none_or(|id| pass.order_id == id);
        let (passes, other_passes) = held.into_iter().partition(is_listed);
        Ok(EmailContent { passes: Some(passes), other_passes, ..content }.with_holders())
    }

    pub(super) async fn tell_buyer(
        &self,
        order: OrderId,
        content: impl Fn(&Order) -> EmailContent + Send,
    ) -> Result<(), HandlerError> {
        let Some(order) = self.order(order).await? else { return Ok(()) };
        let content = self.locale(&order.language).await?.with(|| content(&order));
        self.send(order.user_id, &content).await
    }

    pub(super) async fn tell_sellers(
        &self,
        order: OrderId,
        content: impl Fn(Purchase) -> EmailContent + Send,
    ) -> Result<(), HandlerError> {
        let Some(order) = self.order(order).await? else { return Ok(()) };
        self.tell_sellers_of(&order, move |_, purchase| content(purchase)).await
    }

    /// Writes to each seller of the order. If one email fails temporarily, the event is redelivered, and those who
    /// have theirs are skipped.
    pub(super) async fn tell_sellers_of(
        &self,
        order: &Order,
        content: impl Fn(UserId, Purchase) -> EmailContent + Send,
    ) -> Result<(), HandlerError> {
        let sales = order.sales();
        let (is_one, mut told) = (sales.len() == 1, Ok(()));
        for (seller, purchase) in sales {
            let content = content(seller, purchase);
            let content = if is_one { content } else { content.with_reader(seller) };
            told = told.and(self.send(seller, &content).await);
        }
        told
    }
}

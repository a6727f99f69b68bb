//! Orders and tickets as emails describe them, read from the ledger when an email is written.

use std::collections::BTreeMap;

use holdfast_events::consumer::HandlerError;
use holdfast_events::wire::Price;
use holdfast_events::wire::types::OrderStatus;
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use serde::Deserialize;

use super::content::{Line, Purchase};
use super::format::{Details, money};
use super::found;
use crate::client::Signed;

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
pub(super) struct TicketView {
    /// The seller.
    user_id: UserId,
    pub(super) price: Price,
    pub(super) currency: Currency,
    #[serde(default)]
    pub(super) price_version: u64,
    #[serde(default)]
    details_version: u64,
    #[serde(flatten)]
    pub(super) details: Details,
}

/// An order with the descriptions of its tickets.
pub(super) struct Order {
    id: OrderId,
    pub(super) buyer: UserId,
    /// The buyer has paid, or their time is over.
    pub(super) is_decided: bool,
    pub(super) currency: Currency,
    total: Price,
    tickets: Vec<Ticket>,
    /// Why the buyer does not get a refund, in the operator's words.
    pub(super) refusal: Option<String>,
}

/// A ticket of an order.
struct Ticket {
    id: TicketId,
    details_version: u64,
    /// `None` if the ledger does not have the ticket any more, as after a restore.
    seller: Option<UserId>,
    details: Details,
    price: Price,
}

impl Order {
    /// Returns the whole order, for its buyer.
    pub(super) fn purchase(&self) -> Purchase {
        self.purchase_of(&self.tickets.iter().collect::<Vec<_>>(), self.total)
    }

    fn purchase_of(&self, tickets: &[&Ticket], total: Price) -> Purchase {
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
        let (is_free, total) = (total.minor(self.currency) == Some(0), money(total, self.currency));
        Purchase { order: self.id, event, lines: tickets.iter().map(line).collect(), total, is_free }
    }

    /// Returns the part of the order that each seller has sold.
    pub(super) fn sales(&self) -> BTreeMap<UserId, Purchase> {
        let mut sold: BTreeMap<UserId, Vec<&Ticket>> = BTreeMap::new();
        for ticket in &self.tickets {
            if let Some(seller) = ticket.seller {
                sold.entry(seller).or_default().push(ticket);
            }
        }
        let purchase = |tickets: Vec<&Ticket>| {
            let minor = tickets.iter().filter_map(|ticket| ticket.price.minor(self.currency)).sum();
            self.purchase_of(&tickets, Price::new(minor, self.currency))
        };
        sold.into_iter().map(|(seller, tickets)| (seller, purchase(tickets))).collect()
    }

    /// Returns the version at which the ticket's details were last corrected.
    pub(super) fn details_version(&self, id: TicketId) -> u64 {
        self.tickets.iter().find(|ticket| ticket.id == id).map_or(0, |ticket| ticket.details_version)
    }

    /// Returns a number that rises with every correction of one of the tickets.
    pub(super) fn revision(&self) -> u64 {
        self.tickets.iter().fold(0, |sum, ticket| sum.wrapping_add(ticket.details_version))
    }

    /// Returns an order with the present descriptions of its tickets; `None` if the ledger does not have it.
    pub(super) async fn read(api: &Signed, id: OrderId) -> Result<Option<Order>, HandlerError> {
        let Some(view) = found(api.get::<OrderView>(&format!("/api/services/orders/{id}")).await)? else {
            return Ok(None);
        };
        let OrderView { user_id: buyer, status, tickets: lines, total, currency, refund_request } = view;
        let mut tickets = Vec::with_capacity(lines.len());
        for LineView { id, title, price } in lines {
            let (seller, details_version, details) = match TicketView::read(api, id).await? {
                Some(view) => (Some(view.user_id), view.details_version, view.details),
                None => (None, 0, Details { title, ..Details::default() }),
            };
            tickets.push(Ticket { id, details_version, seller, details, price });
        }
        let refusal = refund_request.and_then(|request| request.answer_reason);
        let is_decided = !matches!(status, None | Some(OrderStatus::Created | OrderStatus::AwaitingPayment));
        Ok(Some(Order { id, buyer, is_decided, currency, total, tickets, refusal }))
    }
}

impl TicketView {
    pub(super) async fn read(api: &Signed, id: TicketId) -> Result<Option<TicketView>, HandlerError> {
        found(api.get::<TicketView>(&format!("/api/tickets/{id}")).await)
    }
}

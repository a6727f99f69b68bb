//! An event as a webhook gets it, and the part of it that concerns one organiser. Their feed has the same.
//!
//! An order can have tickets of several sellers. Each sees only their own lines, and no sum that includes another's.

use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{Id, UserId};
use serde::{Serialize, Serializer};

use super::message::{Body, Message};
use super::types::OrderStatus;
use super::values::{Price, Time};

/// Type, timestamp and data as Standard Webhooks defines them, and the event's position in the ledger.
#[derive(Serialize)]
pub struct WebhookEvent {
    #[serde(rename = "type", serialize_with = "type_name")]
    pub(super) event_type: EventType,
    pub(super) timestamp: Time,
    pub id: String,
    pub(super) subject: Id,
    pub(super) version: u64,
    /// A 64-bit number, hence a string.
    pub(super) seq: String,
    /// Rises with each restore, after which `seq` can repeat.
    pub(super) lineage: u16,
    pub(super) data: Body,
}

fn type_name<S: Serializer>(event_type: &EventType, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(event_type.name())
}

impl From<&Message> for WebhookEvent {
    fn from(Message { envelope, body }: &Message) -> WebhookEvent {
        WebhookEvent {
            event_type: envelope.event_type,
            timestamp: Time { ms: envelope.time_ms },
            id: envelope.id.clone(),
            subject: envelope.entity,
            version: envelope.version,
            seq: envelope.seq.to_string(),
            lineage: envelope.lineage,
            data: body.clone(),
        }
    }
}

impl WebhookEvent {
    /// Returns the tickets or shows whose sellers decide whom the event concerns.
    pub fn goods(&self) -> Vec<Id> {
        match &self.data {
            Body::Category(category) => vec![category.show_id.0],
            Body::Order(order) => order.tickets.iter().map(|line| line.id.0).collect(),
            Body::Refund(refund) => refund.tickets.iter().map(|line| line.id.0).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns the part that concerns `organiser`, or `None` if none does. `own` has theirs among the
    /// [goods](WebhookEvent::goods).
    pub fn part_for(mut self, organiser: UserId, own: &[Id]) -> Option<WebhookEvent> {
        let concerns = match &mut self.data {
            Body::Ticket(ticket) => ticket.user_id == organiser,
            Body::Show(show) => show.user_id == organiser,
            Body::Category(_) => !own.is_empty(),
            Body::Order(order) => {
                let is_shared = own.len() < order.tickets.len();
                order.tickets.retain(|line| own.contains(&line.id.0));
                // Such a change may be about another seller's tickets. Refunds have events of their own.
                let may_be_others = matches!(self.event_type, EventType::OrderUpdated | EventType::OrderRefunded)
                    && order.status == OrderStatus::Complete;
                if is_shared {
                    (order.refunded, order.refund_request) = (None, None);
                }
                !(own.is_empty() || is_shared && may_be_others)
            }
            Body::Refund(refund) => {
                refund.tickets.retain(|line| own.contains(&line.id.0));
                let currency = refund.currency;
                let amount_minor = refund.tickets.iter().filter_map(|line| line.amount.minor(currency)).sum();
                refund.amount = Price::new(amount_minor, currency);
                !own.is_empty()
            }
            _ => false,
        };
        concerns.then_some(self)
    }
}

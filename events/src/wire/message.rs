//! Reads messages: the consumer's side of [`super::publish`].
//!
//! Every delivery becomes a message or a typed error, never a panic. An unknown type differs from a malformed message,
//! because a newer ledger may have more types than an older consumer.

use std::str::FromStr;

use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{Id, OrderId};
use serde::{Deserialize, Serialize};

use super::time::parse_rfc3339;
use super::types::{Category, Entity, Expiration, Order, Payment, Place, Show, Ticket, User, UserRequest};
use super::{by_name, header};

/// The context of an event, from its headers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Envelope {
    /// `{cluster}:{lineage}:{seq}`. It is the same at every delivery.
    pub id: String,
    pub event_type: EventType,
    /// The entity that changed.
    pub entity: Id,
    /// The entity's version after the change.
    pub version: u64,
    pub seq: u64,
    pub lineage: u16,
    /// The log index of the entry that caused it.
    pub index: u64,
    /// Ledger time, in milliseconds since the Unix epoch.
    pub time_ms: u64,
    /// The trace of that entry. Empty if the message has none.
    pub traceparent: String,
}

/// The body of an event, by aggregate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Body {
    Ticket(Ticket),
    Order(Order),
    Expiration(Expiration),
    Payment(Payment),
    Refund(super::types::Refund),
    User(User),
    UserRequest(UserRequest),
    Place(Place),
    Show(Show),
    Category(Category),
    Transfer(super::types::Transfer),
    Resale(super::types::Resale),
    Notice(super::types::Notice),
}

impl Body {
    /// Returns the order of an event that is about an order, its payment or its refund.
    pub fn order(&self) -> Option<OrderId> {
        match self {
            Body::Order(order) => Some(order.id),
            Body::Expiration(expiration) => Some(expiration.order_id),
            Body::Payment(payment) => Some(payment.order_id),
            Body::Refund(refund) => Some(refund.order_id),
            _ => None,
        }
    }
}

/// One event as a consumer sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    pub envelope: Envelope,
    pub body: Body,
}

/// The reason why a message is not a valid ledger event.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Malformed {
    #[error("the header {0} is missing or not readable")]
    Header(&'static str),
    #[error("the type {0:?} is not known here")]
    UnknownType(String),
    #[error("the body does not fit the type: {0}")]
    Body(String),
    #[error("the body refers to {body}, the headers to {headers}")]
    Entity { body: Id, headers: Id },
}

impl Envelope {
    /// Reads the headers. `of` returns a header by its name.
    pub fn read<'a>(of: impl Fn(&str) -> Option<&'a str>) -> Result<Envelope, Malformed> {
        let text = |name: &'static str| of(name).ok_or(Malformed::Header(name));
        let name = text(header::CE_TYPE)?;
        let event_type = by_name(name).ok_or_else(|| Malformed::UnknownType(name.to_string()))?;
        let time_ms = parse_rfc3339(text(header::CE_TIME)?).ok_or(Malformed::Header(header::CE_TIME))?;
        Ok(Envelope {
            id: text(header::CE_ID)?.to_string(),
            event_type,
            entity: parsed(header::CE_SUBJECT, text(header::CE_SUBJECT)?)?,
            version: parsed(header::VERSION, text(header::VERSION)?)?,
            seq: parsed(header::SEQ, text(header::SEQ)?)?,
            lineage: parsed(header::LINEAGE, text(header::LINEAGE)?)?,
            index: parsed(header::LOG_INDEX, text(header::LOG_INDEX)?)?,
            time_ms,
            traceparent: of(header::TRACEPARENT).unwrap_or_default().to_string(),
        })
    }

    /// Returns whether the event is a change of its entity, so that the entity's versions count it.
    /// `expiration:complete` is not: it repeats the version of the `order:cancelled` that it accompanies.
    pub fn is_change(&self) -> bool {
        self.event_type != EventType::ExpirationComplete
    }
}

impl Message {
    /// Reads a message. `of` returns a header by its name.
    pub fn read<'a>(of: impl Fn(&str) -> Option<&'a str>, body: &[u8]) -> Result<Message, Malformed> {
        let envelope = Envelope::read(of)?;
        let body = match envelope.event_type {
            EventType::TicketCreated | EventType::TicketUpdated => Body::Ticket(json(&envelope, body)?),
            EventType::OrderCreated
            | EventType::OrderUpdated
            | EventType::OrderCancelled
            | EventType::OrderCompleted
            | EventType::OrderReinstated
            | EventType::OrderExchanged
            | EventType::OrderRefunded => Body::Order(json(&envelope, body)?),
            EventType::RefundRequested | EventType::RefundUpdated | EventType::RefundRecorded => {
                Body::Refund(json(&envelope, body)?)
            }
            EventType::ExpirationComplete => Body::Expiration(json(&envelope, body)?),
            EventType::PaymentRequested | EventType::PaymentCreated | EventType::PaymentUpdated => {
                Body::Payment(json(&envelope, body)?)
            }
            EventType::UserSalesSummarised => Body::User(json(&envelope, body)?),
            EventType::UserCreated
            | EventType::UserUpdated
            | EventType::UserBanned
            | EventType::UserApiKeyCreated
            | EventType::UserTicketsMoved
            | EventType::UserResaleOffered
            | EventType::UserNotified
            | EventType::UserTicketsRequested => Body::User(json(&envelope, body)?),
            EventType::UserResetRequested
            | EventType::UserVerificationRequested
            | EventType::UserStaffInvited
            | EventType::UserContactRequested
            | EventType::UserTestEmailRequested => Body::UserRequest(json(&envelope, body)?),
            EventType::LineJoined
            | EventType::LineOffered
            | EventType::LineTaken
            | EventType::LineLeft
            | EventType::LinePassed => Body::Place(json(&envelope, body)?),
            EventType::ShowCreated | EventType::ShowUpdated | EventType::ShowMoved => {
                Body::Show(json(&envelope, body)?)
            }
            EventType::ShowCancelled | EventType::ShowDeleted => Body::Show(json(&envelope, body)?),
            EventType::NoticeCreated => Body::Notice(json(&envelope, body)?),
            EventType::CategoryCreated | EventType::CategoryUpdated | EventType::CategoryDeleted => {
                Body::Category(json(&envelope, body)?)
            }
            EventType::TransferOffered
            | EventType::TransferAccepted
            | EventType::TransferCancelled
            | EventType::TransferVoided => Body::Transfer(json(&envelope, body)?),
            EventType::ResaleListed | EventType::ResaleSold | EventType::ResaleEnded => {
                Body::Resale(json(&envelope, body)?)
            }
        };
        Ok(Message { envelope, body })
    }
}

/// Returns the body of a message as this build writes it, without the fields that only other builds know. `None` if it
/// cannot be read.
pub fn rewritten<'a>(of: impl Fn(&str) -> Option<&'a str>, body: &[u8]) -> Option<Vec<u8>> {
    let message = Message::read(of, body).ok()?;
    serde_json::to_vec(&message.body).ok()
}

fn parsed<T: FromStr>(name: &'static str, text: &str) -> Result<T, Malformed> {
    text.parse().map_err(|_| Malformed::Header(name))
}

fn json<T: Entity + for<'de> Deserialize<'de>>(envelope: &Envelope, body: &[u8]) -> Result<T, Malformed> {
    let read: T = serde_json::from_slice(body).map_err(|error| Malformed::Body(error.to_string()))?;
    if read.entity() != envelope.entity {
        return Err(Malformed::Entity { body: read.entity(), headers: envelope.entity });
    }
    Ok(read)
}

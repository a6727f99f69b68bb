//! The rows that a command's response refers to, as the leader has them right after the command.
//!
//! A node that forwards a command may be behind the leader for as long as an election takes. If its disk is full or the
//! leader cannot reach it, it may stay behind for ever. With these rows it responds to its client at once, and its
//! response to a write never depends on a second request. Rows are sent in the encoding of the cluster's version, as
//! they are stored.

use bytes::Bytes;
use holdfast_ledger::State;
use holdfast_ledger::entities::{Order, Payment, Ticket};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::storage::codec::CodecError;
use holdfast_ledger::storage::forms::Versioned;
use holdfast_ledger::storage::store::{Read, StoreError};
use holdfast_ledger::version::Version;
use serde::{Deserialize, Serialize};

/// The entity that a command made or changed, and the state that it was read from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shown {
    /// Log index of the state: the command's own, or a later one.
    pub index: u64,
    /// Ledger time of the state.
    pub now_ms: u64,
    /// How often a lock may be extended, by the state's policy.
    pub extensions_max: u32,
    pub subject: Subject,
}

/// The entity that a reply names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Subject {
    Ticket {
        ticket: Ticket,
        /// When the lock or the offer that holds it ends, in ledger time.
        held_until_ms: Option<u64>,
    },
    Order(Order),
    Payment {
        payment: Box<Payment>,
        order: Order,
    },
}

impl Shown {
    /// Reads the entity that `reply` names; `None` for a reply that needs none.
    pub fn read<S: Read>(state: &State<S>, reply: &Reply) -> Result<Option<Shown>, StoreError> {
        let subject = match reply {
            Reply::Ticket { ticket: id, .. } => match query::ticket(state, *id)? {
                Some(ticket) => {
                    let held_until_ms = query::held_until_ms(state, &ticket)?;
                    Some(Subject::Ticket { ticket, held_until_ms })
                }
                None => None,
            },
            Reply::Order { order: id, .. } => query::order(state, *id)?.map(Subject::Order),
            Reply::Payment { payment: id, order } => {
                let found = query::payment(state, *id)?.zip(query::order(state, *order)?);
                found.map(|(payment, order)| Subject::Payment { payment: Box::new(payment), order })
            }
            _ => None,
        };
        let meta = state.meta();
        let extensions_max = meta.policy.lock_extensions_max;
        Ok(subject.map(|subject| Shown { index: meta.index, now_ms: meta.now_ms, extensions_max, subject }))
    }
}

/// The encoding of [`Shown`] between nodes.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct ShownRecord {
    index: u64,
    now_ms: u64,
    extensions_max: u32,
    held_until_ms: Option<u64>,
    ticket: Option<Bytes>,
    order: Option<Bytes>,
    payment: Option<Bytes>,
}

fn row(value: &impl Versioned, version: Version) -> Option<Bytes> {
    let mut bytes = Vec::with_capacity(256);
    value.write(version, &mut bytes);
    Some(bytes.into())
}

impl ShownRecord {
    /// Encodes the rows for a cluster at `version`.
    pub(crate) fn new(shown: &Shown, version: Version) -> ShownRecord {
        let Shown { index, now_ms, extensions_max, subject } = shown;
        let (index, now_ms, extensions_max) = (*index, *now_ms, *extensions_max);
        let nothing = ShownRecord {
            index,
            now_ms,
            extensions_max,
            held_until_ms: None,
            ticket: None,
            order: None,
            payment: None,
        };
        match subject {
            Subject::Ticket { ticket, held_until_ms } => {
                ShownRecord { ticket: row(ticket, version), held_until_ms: *held_until_ms, ..nothing }
            }
            Subject::Order(order) => ShownRecord { order: row(order, version), ..nothing },
            Subject::Payment { payment, order } => {
                ShownRecord { payment: row(payment.as_ref(), version), order: row(order, version), ..nothing }
            }
        }
    }

    /// Decodes the leader's rows; `None` if one is missing.
    pub(crate) fn read(self) -> Result<Option<Shown>, CodecError> {
        let ShownRecord { index, now_ms, extensions_max, held_until_ms, ticket, order, payment } = self;
        let subject = match (ticket, payment, order) {
            (Some(ticket), _, _) => Subject::Ticket { ticket: Ticket::read(&ticket)?, held_until_ms },
            (None, Some(payment), Some(order)) => {
                Subject::Payment { payment: Box::new(Payment::read(&payment)?), order: Order::read(&order)? }
            }
            (None, None, Some(order)) => Subject::Order(Order::read(&order)?),
            _ => return Ok(None),
        };
        Ok(Some(Shown { index, now_ms, extensions_max, subject }))
    }
}

//! The row that describes the ledger as a whole: its time, version, rules and counters.

use serde::{Deserialize, Serialize};

use crate::entities::{PaymentStatus, Policy, ShowPolicy};
use crate::id::{OrderId, TicketId};
use crate::version::Version;

/// The one row of [`Table::Meta`](crate::storage::tables::Table::Meta).
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Meta {
    /// Ledger time, in milliseconds since the Unix epoch. It never goes back.
    pub now_ms: u64,
    /// The last applied entry.
    pub index: u64,
    pub lineage: u16,
    /// The cluster's version. Rows are written in its form.
    pub version: Version,
    /// The number of the last event.
    pub event_seq: u64,
    /// The number of the last event that the stream has acknowledged, with all before it.
    pub outbox_acked: u64,
    /// How often the stream has lost acknowledged events.
    pub outbox_losses: u32,
    /// The number of the first stored event, or `event_seq + 1` if there is none.
    pub outbox_first: u64,
    /// The number of tickets that live locks hold.
    pub locks_live: u64,
    pub tickets: u64,
    pub tickets_sold: u64,
    pub tickets_withdrawn: u64,
    pub orders: u64,
    pub orders_live: u64,
    pub orders_complete: u64,
    pub users: u64,
    /// The number of live places in lines.
    pub places_live: u64,
    /// The number of lines whose places are being ended.
    pub lines_closing: u64,
    pub payments_open: u64,
    /// The number of payments of each status, in the order of [`PaymentStatus::ALL`].
    pub payments: [u64; PaymentStatus::ALL.len()],
    pub idempotency_records: u64,
    /// The number of the last row of the audit.
    pub audit_seq: u64,
    /// The number of dropped rows of the audit.
    pub audit_dropped: u64,
    /// The hash of its last row, which covers all rows before it.
    pub audit_hash: [u8; 32],
    /// The hash of the last dropped row, which the first stored one follows.
    pub audit_anchor: [u8; 32],
    pub policy: Policy,
    /// The sum of the hashes of all other rows, modulo 2^128.
    pub rows_hash: u128,
    #[serde(skip)]
    pub words: WordIndex,
    /// The number of payments that an operator has to look at.
    #[serde(skip)]
    pub payments_troubled: u64,
    #[serde(skip)]
    pub shows: ShowsMeta,
    /// The last user who is in the index of guests' addresses, while the sweep adds those from before version 7.
    #[serde(skip)]
    pub guests_upto: Option<crate::id::UserId>,
}

/// The rules and counters about shows. Since version 6 of the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowsMeta {
    pub migration: Migration,
    pub policy: ShowPolicy,
    /// The last user whose address is in the index of parts, while the sweep adds those from before version 6.
    pub emails_upto: Option<crate::id::UserId>,
    /// The number of shows, organised and open.
    pub count: u64,
    /// The number of seats with several tickets from before version 6.
    pub duplicate_seats: u64,
    pub refunds: crate::entities::RefundCounts,
    /// The number of unfinished jobs of shows.
    pub jobs_due: u64,
    /// The number of categories whose free stock fits a waiting party.
    pub waiting_due: u64,
}

/// How far the sweep has brought the rows from before version 6 into shows and sales.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Migration {
    /// The cluster is below version 6.
    #[default]
    NotStarted,
    /// Tickets up to this one are in their shows.
    Tickets {
        upto: TicketId,
    },
    /// All tickets are in their shows, and orders up to this one have their sales.
    Orders {
        upto: OrderId,
    },
    Done,
}

/// The form of the words in the search index.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum WordIndex {
    /// In lower case, as in version 1.
    #[default]
    Plain,
    /// Without accents and widths, for tickets up to this one. The sweep rewrites the others, a few in each entry.
    Folding { upto: TicketId },
    /// Without accents and widths.
    Folded,
}

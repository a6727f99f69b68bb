//! The tables of the state, with their keys and rows.
//!
//! Numbers are part of the stored format: never reuse one. Keys consist of fixed-width big-endian parts, so that pages
//! and sweeps can follow the order of bytes.

use serde::{Deserialize, Serialize};

macro_rules! tables {
    ($($(#[$doc:meta])* $name:ident = $number:literal),+ $(,)?) => {
        /// One ordered table of rows.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[repr(u8)]
        pub enum Table {
            $($(#[$doc])* $name = $number),+
        }

        impl Table {
            /// All tables, in the order of their numbers.
            pub const ALL: &'static [Table] = &[$(Table::$name),+];

            pub fn from_number(number: u8) -> Option<Table> {
                Table::ALL.iter().copied().find(|table| *table as u8 == number)
            }
        }
    };
}

tables! {
    /// `()` → [`Meta`](crate::state::Meta): ledger time, counters, policy, next event number. One row.
    Meta = 1,
    /// user → [`User`](crate::entities::User).
    Users = 2,
    /// user → [`Personal`](crate::entities::Personal): all personal data, so that an erasure is one row.
    Personal = 3,
    /// folded email → user. Erased with `Personal`.
    UsersByEmail = 4,
    /// user, session → [`Session`](crate::entities::Session).
    Sessions = 5,
    /// ticket → [`Ticket`](crate::entities::Ticket).
    Tickets = 6,
    /// ticket → `()`, for tickets that can be bought now: neither locked, sold nor withdrawn.
    TicketsAvailable = 7,
    /// seller, ticket → `()`.
    TicketsBySeller = 8,
    /// seller, external id → ticket. Makes an import repeatable.
    TicketsByExternalId = 9,
    /// word, 0, ticket → `()`, for tickets that are not sold or withdrawn: search by word prefixes.
    TicketsByWord = 10,
    /// order → [`Order`](crate::entities::Order).
    Orders = 11,
    /// user, order → `()`.
    OrdersByUser = 12,
    /// deadline, order or place → `()`, for live locks and offers, in the order of their ends.
    Deadlines = 13,
    /// payment → [`Payment`](crate::entities::Payment).
    Payments = 14,
    /// payment → `()`, while a step waits for the payments service.
    PaymentsOpen = 15,
    /// user, key → [`IdempotencyRecord`](crate::entities::IdempotencyRecord).
    Idempotency = 16,
    /// recorded time, user, key → `()`: records in the order in which they are dropped.
    IdempotencyByAge = 17,
    /// entity, version → [`Change`](crate::entities::Change): the history of an entity, without the changes in its row.
    /// See `history.rs`.
    History = 18,
    /// number of the row's last event → [`Event`](crate::event::Event), or several since version 4.
    Outbox = 19,
    /// key id → [`NodeKey`](crate::entities::NodeKey): public halves of the nodes' signing keys.
    NodeKeys = 20,
    /// user, order → `()`, for live locks. Since version 5, the first few are in the user's row instead.
    LocksByUser = 21,
    /// user, request → [`Request`](crate::entities::Request): requested mails.
    Requests = 22,
    /// end, user, request → `()`: requests in the order of their ends.
    RequestsByEnd = 23,
    /// `()` → [`Bootstrap`](crate::entities::Bootstrap). At most one row.
    Bootstrap = 24,
    /// key id → [`ServiceKey`](crate::entities::ServiceKey).
    ServiceKeys = 25,
    /// webhook → [`Webhook`](crate::entities::Webhook).
    Webhooks = 26,
    /// ticket, user → `()`: users who get a message when the price changes.
    Watchers = 27,
    /// user, ticket → `()`.
    WatchesByUser = 28,
    /// place → [`Place`](crate::entities::Place): places in lines for tickets, with those that have ended.
    Places = 29,
    /// ticket, place → `()`, for live places: the line.
    LineByTicket = 30,
    /// user, ticket → place, for live places.
    PlacesByUser = 31,
    /// ticket → `()`, while the places in its line are being ended.
    LinesClosing = 32,
    /// number → [`AuditRow`](crate::entities::AuditRow): actions of operators.
    Audit = 33,
    /// user, key → [`ApiKey`](crate::entities::ApiKey).
    ApiKeys = 34,
    /// payment → `()`, while an operator has to look at it.
    PaymentsTroubled = 35,
    /// user, order → [`RefundRequest`](crate::entities::RefundRequest).
    RefundRequests = 36,
    /// time, order → `()`, for requests for a refund without an answer, oldest first.
    RefundRequestsOpen = 37,
    /// ticket → [`Admission`](crate::entities::Admission), for tickets whose holders were let in.
    Admissions = 38,
    /// `()` → [`Deployment`](crate::entities::Deployment). At most one row.
    Deployment = 70,
    /// provider's id → [`LostCharge`](crate::entities::LostCharge).
    LostCharges = 71,
    /// provider's id → `()`, for lost charges that are not settled.
    LostChargesUnsettled = 72,
    /// `()` → [`Quotas`](crate::entities::Quotas). At most one row.
    Quotas = 73,
    /// user → `()`, for users who were made administrators since version 6.
    Administrators = 74,
    /// seller → the last ticket that was checked, while the locks on a banned or erased seller's tickets are being ended.
    SellersClosing = 75,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_name_tables() {
        assert!(Table::ALL.iter().all(|table| Table::from_number(*table as u8) == Some(*table)));
        assert_eq!(Table::from_number(0), None);
    }
}

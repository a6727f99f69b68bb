//! The evidence of a run: plain data that the checks judge.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use holdfast_events::broker::Message;
use holdfast_ledger::entities::{ChargeAccount, Journal};
use serde_json::Value;

use super::inside::evidence::InsideEvidence;
use super::lineages::{self, EndedLineage, lineage_of_event};
use super::linearizability::Survey;
use super::responses::Exchange;
use super::room_evidence::RoomEvidence;
use crate::clients::export;
use crate::clients::history::{Call, CallResult};
use crate::clients::request::{Place, Request};
use crate::clients::trade::Code;
use crate::schedule::Program;
use crate::world::bank::{ChargeStatus, Line};

/// The final state of one machine.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct End {
    pub number: u32,
    pub index: u64,
    pub hash: u128,
    /// Violations that a full scan of its state found.
    pub violations: Vec<String>,
}

/// The final state of a ticket.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TicketEnd {
    /// The order that has bought it.
    pub sold_to: Option<String>,
    /// The order that has locked it.
    pub locked_by: Option<String>,
    /// The requested seat.
    pub seat: Option<u64>,
    /// The order whose holder was let in with it.
    pub admitted_for: Option<String>,
}

/// The final state of a buyer's request for a refund.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestEnd {
    Open,
    Refused,
    Granted,
}

/// The final state of an order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OrderEnd {
    pub user: String,
    /// Whether the order was paid, and the purchase was acknowledged.
    pub complete: bool,
    /// Whether all money was returned. The tickets then no longer belong to the buyer.
    pub refunded: bool,
    /// Whether the lock is live.
    pub live: bool,
    pub tickets: Vec<String>,
    pub total_minor: u64,
    /// The buyer's request for a refund, if there is one.
    pub refund_request: Option<RequestEnd>,
}

/// The evidence of a run.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Evidence {
    /// The calls, as the final ledger knows them.
    pub calls: Vec<Call>,
    /// The calls that a restore has undone completely.
    pub lost: Vec<Call>,
    /// The orders whose locks rightly outlast the run.
    pub long_locks: BTreeSet<String>,
    /// Lineages that restores have ended.
    pub ended_lineages: Vec<EndedLineage>,
    pub ends: Vec<End>,
    pub tickets: BTreeMap<String, TicketEnd>,
    pub orders: BTreeMap<String, OrderEnd>,
    /// The provider's charges, by intent.
    pub charges: BTreeMap<String, Line>,
    /// The intents that the ledger has reported to operators, because a restore has lost their orders.
    pub reported_charges: BTreeSet<String>,
    /// The charges that the ledger has refunded as late or lost money.
    pub returned_charges: BTreeSet<String>,
    /// What the ledger has of each captured charge at the end, by intent.
    pub books: BTreeMap<String, ChargeEnd>,
    /// The states through which the journal of each payment has gone in each lineage.
    pub journals: Journals,
    pub payouts: super::payout_evidence::PayoutEvidence,
    pub payments: super::requests::PaymentsEvidence,
    pub shows: ShowEvidence,
    pub rooms: RoomEvidence,
    pub venue: VenueEvidence,
    pub inside: InsideEvidence,
    /// The responses to rule breakers.
    pub exchanges: Vec<Exchange>,
    /// The commands of walkers, each with its response.
    pub decisions: Vec<(holdfast_ledger::command::Submitted, holdfast_raft::node::CommandResponse)>,
    /// The codes that the ledger called valid during the run.
    pub probes: Vec<Probe>,
    /// The events of the run, and the results of programs that follow them.
    pub events: EventEvidence,
    /// Whether so many clocks ever had the same error that a majority may have agreed on a wrong time.
    pub clocks_misled: bool,
    /// The most by which ledger time may be behind true time, in milliseconds. `None` unless most clocks were right.
    pub clock_lag_max_ms: Option<u64>,
    /// The most tickets that the policy allows in one order. `None` if it is not known.
    pub order_tickets_max: Option<u32>,
    /// The same for all locks of one user.
    pub user_locks_max: Option<u32>,
    /// The result of the linearizability checker, once it has run.
    pub survey: OnceLock<Survey>,
    /// The names of the successful calls, once they are needed.
    pub call_names: OnceLock<BTreeSet<String>>,
}

impl Evidence {
    pub fn has_walkers(&self) -> bool {
        !self.decisions.is_empty()
    }

    /// Returns the completed calls, with their responses.
    pub fn answered(&self) -> impl Iterator<Item = (&Call, &CallResult)> {
        self.calls.iter().filter_map(|call| Some((call, call.answer.as_ref()?)))
    }

    /// Returns whether the run has an event of this type, or a successful call with this name in the exported history.
    pub(super) fn has(&self, name: &str) -> bool {
        let succeeded = self.answered().filter(|(_, answer)| answer.status < 300);
        match name.contains(':') {
            true => self.events.rows.iter().any(|row| row.kind == name),
            false => self
                .call_names
                .get_or_init(|| succeeded.map(|(call, _)| export::name(&call.request).0).collect())
                .contains(name),
        }
    }

    /// Returns whether a call was rejected with this code.
    pub(super) fn has_code(&self, code: &str) -> bool {
        self.answered().any(|(_, answer)| answer.code.as_deref() == Some(code))
    }

    /// Returns the account of each client.
    pub fn users(&self) -> BTreeMap<u32, &str> {
        let signed_in = self.answered().filter(|(call, answer)| call.request.opens_session() && answer.status < 300);
        signed_in.filter_map(|(call, answer)| Some((call.client, answer.id.as_deref()?))).collect()
    }

    /// Returns whether a restore has undone the entity with this id.
    pub(super) fn is_lost(&self, id: &str) -> bool {
        lineages::is_lost(&self.ended_lineages, id)
    }

    /// Returns the order of a payment that did not succeed while one of its seats or shows was moved. Such a payment is
    /// voided, which ends the order if it was the last attempt.
    pub(super) fn voided_by_a_move<'a>(&self, payment: &'a Call) -> Option<&'a str> {
        let Request::Pay { order, declined: false } = &payment.request else { return None };
        let tickets = &self.orders.get(order)?.tickets;
        let moves_a_seat = |edit: &Call| {
            edit.request.moves().is_some_and(|moved| tickets.iter().any(|ticket| self.shows.is_part_of(ticket, moved)))
                && edit.returned_ns.is_none_or(|at_ns| at_ns > payment.invoked_ns)
                && payment.returned_ns.is_none_or(|at_ns| at_ns > edit.invoked_ns)
        };
        let is_paid = payment.answer.as_ref().is_some_and(|answer| answer.status == 201);
        (!is_paid && self.calls.iter().any(moves_a_seat)).then_some(order.as_str())
    }

    /// Returns the order of a payment with a good token that may have failed at the buyer's bank.
    pub(super) fn failed_at_bank<'a>(&self, payment: &'a Call) -> Option<&'a str> {
        let Request::Pay { order, declined: false } = &payment.request else { return None };
        let mut lines = self.charges.values().filter(|line| line.order == *order);
        lines.any(|line| line.is_redirected && line.standing == ChargeStatus::Declined).then_some(order.as_str())
    }

    /// Returns the accounts that an operator tried to ban.
    pub fn banned(&self) -> BTreeSet<&str> {
        let requests = self.calls.iter().chain(&self.lost).map(|call| &call.request);
        requests
            .filter_map(|request| if let Request::Ban { user } = request { Some(user.as_str()) } else { None })
            .collect()
    }
}

/// An event in the ledger.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Row {
    pub seq: u64,
    /// The index of the entry that emitted it, and its time, in milliseconds of ledger time.
    pub index: u64,
    pub time_ms: u64,
    pub id: String,
    pub kind: String,
    pub entity: String,
    pub version: u64,
    /// The user that the event concerns.
    pub user: String,
    /// The reason of a cancellation, the kind of a notice, `refunded` for a payment or a resale whose money goes back,
    /// `price` if a ticket's price has changed, or `banned` if an account is banned.
    pub detail: String,
    pub subject: Subject,
}

/// The state of an event's entity after the change, as far as the checks need it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub enum Subject {
    #[default]
    Other,
    /// A loose ticket with a seat.
    Listing {
        place: Place,
        is_withdrawn: bool,
    },
    /// Another ticket, while anybody can lock it.
    FreeTicket,
    Order {
        tickets: Vec<String>,
        /// The locked price of each ticket.
        prices_minor: Vec<u64>,
        stage: Stage,
        refunded_minor: u64,
    },
    /// A payment whose money is captured.
    Payment {
        order: String,
        /// Whether it has a refund in progress, or is refunded in full.
        is_refunding: bool,
    },
    Refund(Refund),
    /// An accepted transfer.
    Transfer {
        tickets: Vec<String>,
        /// The new issue of each ticket.
        issues: Vec<u32>,
        recipient: String,
    },
    Resale(Resale),
    /// A show that has moved to this start.
    Move {
        starts_ms: u64,
    },
    /// A cancelled show.
    Cancellation,
    /// A notice to one payer or holder of a show's tickets.
    Notice {
        show: String,
    },
    /// A standing category.
    Category {
        capacity: u32,
    },
}

/// The hold of an order on its tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    Locked,
    Sold,
    Released,
    Refunded,
}

/// A refund with an id.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refund {
    pub order: String,
    pub cause: Cause,
    /// The amount for each ticket, in minor units.
    pub lines: Vec<(String, u64)>,
    pub is_done: bool,
    pub has_failed: bool,
    /// `None` below version 7.
    pub channel: Option<holdfast_ledger::entities::RefundChannel>,
}

impl Refund {
    pub fn amount_minor(&self) -> u64 {
        self.lines.iter().map(|(_, amount_minor)| amount_minor).sum()
    }

    pub fn amount_of(&self, ticket: &str) -> Option<u64> {
        self.lines.iter().find(|(own, _)| own == ticket).map(|(_, amount_minor)| *amount_minor)
    }
}

/// Why money goes back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    /// An operator or the payer has requested it for these tickets.
    Tickets,
    /// An operator has requested an amount, and the tickets stay valid.
    Amount,
    Resale,
    Cancellation,
    /// The provider has reported it.
    Provider,
}

/// The resale of `ticket`, which `order` has bought, as the new ticket `listing`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Resale {
    pub order: String,
    pub ticket: String,
    pub listing: String,
    pub price_minor: u64,
    pub stage: ResaleStage,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ResaleStage {
    Listed,
    Sold,
    Ended,
}

/// The codes of one ticket that the ledger called valid after an entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Probe {
    pub index: u64,
    pub ticket: String,
    pub valid: Vec<Code>,
}

/// The final state of box offices and receipts.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct VenueEvidence {
    /// The orders that staff have issued or confirmed, each with the account that did.
    pub issued: BTreeMap<String, String>,
    /// The orders that began as holds.
    pub holds: BTreeSet<String>,
    pub receipts: Vec<Receipt>,
    /// The seller and the order of each booking without a number.
    pub unnumbered: BTreeSet<(String, String)>,
}

impl VenueEvidence {
    /// Returns whether staff have placed an order.
    pub fn is_of_staff(&self, order: &str) -> bool {
        self.issued.contains_key(order) || self.holds.contains(order)
    }
}

/// A receipt or a credit note.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Receipt {
    pub seller: String,
    pub order: String,
    pub series: String,
    pub number: u64,
    pub is_sale: bool,
}

/// The final state of shows.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ShowEvidence {
    /// The tickets of organised shows.
    pub tickets: BTreeMap<String, ShowTicket>,
    /// The loose tickets with seats.
    pub listings: BTreeMap<String, ListingEnd>,
    /// The listings of resales, each with the ticket that it replaces.
    pub resale_of: BTreeMap<String, String>,
    /// The orders of seasons, each with the number of its seats.
    pub season_seats: BTreeMap<String, usize>,
}

impl ShowEvidence {
    /// Returns the organised show of a ticket.
    pub fn show_of(&self, ticket: &str) -> Option<&str> {
        self.tickets.get(ticket).map(|ticket| ticket.show.as_str())
    }

    /// Returns whether a ticket is for this organised show, or has the seat of this ticket.
    pub fn is_part_of(&self, ticket: &str, show_or_seat: &str) -> bool {
        self.seat_of(ticket) == show_or_seat || self.show_of(ticket) == Some(show_or_seat)
    }

    /// Returns the first ticket of a seat, which names the seat through all its resales.
    pub fn seat_of<'a>(&'a self, ticket: &'a str) -> &'a str {
        self.resale_of.get(ticket).map_or(ticket, |before| self.seat_of(before))
    }
}

/// A ticket of an organised show.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ShowTicket {
    pub show: String,
    pub category: String,
    /// The labels of its row and its seat. `None` for a standing ticket.
    pub seat: Option<(String, String)>,
}

/// The final state of a loose ticket with a seat.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListingEnd {
    pub play: u32,
    pub show: Option<String>,
    pub version: u64,
}

/// All events of a run, and the results of the programs that follow them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct EventEvidence {
    /// Whether everything had come to rest. Otherwise missing events may still be in flight.
    pub at_rest: bool,
    /// The services that did not run.
    pub absent: Vec<Program>,
    /// All events in order, from the outbox and from the archive of its dropped rows.
    pub rows: Vec<Row>,
    /// The events as they were archived during the run.
    pub archived: Vec<Row>,
    /// Events after the backups from which later lineages started, as far as the archive has them.
    pub lost: Vec<Row>,
    /// The current lineage.
    pub lineage: u16,
    /// The ids of the messages in the streams of earlier lineages.
    pub earlier: BTreeSet<String>,
    /// A failed broker may have lost events up to this number before a consumer received them, and nothing stores them
    /// any more.
    pub gone: u64,
    /// The number of the outbox's first event, if it has any.
    pub first_kept: Option<u64>,
    /// The events that a consumer has given up, each with the reason.
    pub dead_letters: Vec<String>,
    /// The stream's messages, each with its number there.
    pub stream: Vec<(u64, HeardEvent)>,
    /// All events that a consumer could receive at any time.
    pub heard: Vec<HeardEvent>,
    pub mails: Vec<SentEmail>,
    /// Addresses by account.
    pub addresses: BTreeMap<String, String>,
    /// The mirror's tickets, and the ledger's.
    pub copy: BTreeMap<String, CopiedTicket>,
    pub tickets: BTreeMap<String, CopiedTicket>,
    /// The lineage of the mirror's tickets.
    pub copy_lineage: u16,
}

impl EventEvidence {
    /// Returns whether every follower must have heard the event. Events of ended lineages may not have been published
    /// in time, and a broker may have lost others for good.
    pub(super) fn is_due(&self, row: &Row) -> bool {
        lineage_of_event(&row.id) == Some(self.lineage) && row.seq > self.gone
    }

    /// Returns whether an event's emails must have been sent. A restored ledger sends those of the events in its outbox.
    pub(super) fn owes_emails(&self, row: &Row) -> bool {
        self.is_due(row) || self.first_kept.is_some_and(|first| row.seq >= first)
    }

    /// Returns whether the archive cannot know the event: its lineage has ended, and it is newer than the last poll.
    pub(super) fn is_unknown(&self, heard: &HeardEvent) -> bool {
        let lineage = lineage_of_event(&heard.id);
        let of = |row: &&Row| lineage_of_event(&row.id) == lineage;
        let known = self.rows.iter().chain(&self.lost).filter(of).map(|row| row.seq).max();
        lineage.is_some_and(|lineage| lineage < self.lineage) && known.is_some_and(|known| heard.seq > known)
    }
}

/// A ticket in a copy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CopiedTicket {
    pub version: u64,
    pub price_minor: u64,
    /// The name on the wire.
    pub status: String,
}

/// An accepted email.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SentEmail {
    pub name: String,
    pub reader: String,
    pub text: String,
}

/// The content of an event's message.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct HeardEvent {
    pub id: String,
    pub seq: u64,
    pub kind: String,
    pub entity: String,
    pub version: u64,
    pub body: String,
}

impl HeardEvent {
    /// Reads the headers of a message.
    pub fn of(message: &Message) -> HeardEvent {
        let text = |name: &str| message.header(name).unwrap_or_default().to_string();
        HeardEvent {
            id: text("ce-id"),
            seq: text("holdfast-seq").parse().unwrap_or(0),
            kind: text("ce-type"),
            entity: text("ce-subject"),
            version: text("holdfast-version").parse().unwrap_or(u64::MAX),
            body: serde_json::from_slice::<Value>(&message.body).map(|body| body.to_string()).unwrap_or_default(),
        }
    }
}

pub type Journals = BTreeMap<(String, u16), Vec<Journal>>;

/// The ledger's last record of a charge.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ChargeEnd {
    pub journal: Option<Journal>,
    pub account: ChargeAccount,
    /// The amounts that operators find in their lists.
    pub listed_owed_minor: u64,
    pub listed_overpaid_minor: u64,
}

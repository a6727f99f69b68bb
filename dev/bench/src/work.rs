//! The work that the systems are measured with.

use clap::ValueEnum;
use serde::Serialize;

/// The price of every ticket, in dollars.
pub const PRICE: i64 = 20;
/// Tickets on a page.
pub const PAGE_TICKETS: usize = 20;
/// The length of a lock, in seconds.
pub const LOCK_S: i64 = 15 * 60;
/// Locks that one buyer holds.
pub const LOCKS_PER_BUYER: usize = 2;
/// Tickets on sale for work that takes none.
const TICKETS_SHOWN: usize = 1_000;

/// Seats in a row of a hall.
pub const ROW_SEATS: usize = 50;
/// Seats of the hall for each second of a turn, and at most. All systems fill the same hall.
const HALL_SEATS_PER_SECOND: f64 = 20_000.0;
const HALL_SEATS_MAX: usize = 200_000;
/// The part of the hall after which a turn ends.
const HALL_FILLED: f64 = 0.9;

/// One kind of work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, ValueEnum)]
#[serde(rename_all = "snake_case")]
pub enum Work {
    /// Locks a free ticket at its price for 15 minutes, and records the order.
    Lock,
    /// The same at fixed times, at half of the highest rate that both three nodes and the replicated PostgreSQL reach.
    HalfRate,
    /// Asks for the one ticket that everybody wants. The first buyer gets it.
    Hot,
    /// Reads one ticket.
    Ticket,
    /// Reads a page of tickets that can be bought.
    Page,
    /// Reads a ticket, locks it and pays for it.
    Purchase,
    /// Holds a standing ticket and confirms it. Each step has an idempotency record and its events.
    Hold,
    /// Locks one standing ticket of a show.
    Standing,
    /// Locks the best two adjacent seats in a hall that is filling up.
    Adjacent,
    /// Sends a request that needs no data.
    Nothing,
}

impl Work {
    pub const ALL: [Work; 10] = [
        Work::Lock,
        Work::HalfRate,
        Work::Hot,
        Work::Ticket,
        Work::Page,
        Work::Purchase,
        Work::Hold,
        Work::Standing,
        Work::Adjacent,
        Work::Nothing,
    ];

    /// The work whose latency is drawn against its throughput.
    pub const CURVES: [Work; 2] = [Work::Lock, Work::Hold];

    /// Returns the heading of its table.
    pub fn title(self) -> &'static str {
        match self {
            Work::Lock => "One lock a request",
            Work::HalfRate => "Locks at half of the highest rate",
            Work::Hot => "One ticket that everybody wants",
            Work::Ticket => "A ticket",
            Work::Page => "A page of 20 tickets",
            Work::Purchase => "A whole purchase",
            Work::Hold => "Hold and confirm",
            Work::Standing => "A standing ticket",
            Work::Adjacent => "Two adjacent seats in a filling hall",
            Work::Nothing => "A request that does nothing",
        }
    }

    /// Returns whether each piece of the work takes a new ticket.
    pub fn takes_tickets(self) -> bool {
        matches!(self, Work::Lock | Work::HalfRate | Work::Purchase) || self.is_best_available()
    }

    /// Returns whether the system chooses the tickets.
    pub fn is_best_available(self) -> bool {
        self.is_standing() || self == Work::Adjacent
    }

    /// Returns whether the tickets are a number, and no seats.
    pub fn is_standing(self) -> bool {
        matches!(self, Work::Hold | Work::Standing)
    }

    /// Returns whether the work locks tickets.
    pub fn locks(self) -> bool {
        self.takes_tickets() || self == Work::Hot
    }

    /// Returns how many new tickets a turn needs.
    pub fn tickets(self, pieces: usize) -> usize {
        match self {
            Work::Lock | Work::HalfRate | Work::Purchase | Work::Hold | Work::Standing => pieces,
            Work::Adjacent => {
                ((2 * pieces) as f64 / HALL_FILLED / ROW_SEATS as f64).round().max(1.0) as usize * ROW_SEATS
            }
            Work::Hot => 1,
            Work::Ticket | Work::Page | Work::Nothing => TICKETS_SHOWN,
        }
    }

    /// Returns how many buyers a turn needs. Reading needs no account, and a hold is its organiser's request.
    pub fn buyers(self, pieces: usize, clients: usize) -> usize {
        match self {
            Work::Lock | Work::HalfRate | Work::Purchase | Work::Standing | Work::Adjacent => {
                pieces.div_ceil(LOCKS_PER_BUYER)
            }
            Work::Hot => clients,
            Work::Ticket | Work::Page | Work::Hold | Work::Nothing => 0,
        }
    }
}

/// Returns the number of pairs that fill the hall of a turn of this length.
pub fn hall_pairs(seconds: f64) -> usize {
    let seats = ((HALL_SEATS_PER_SECOND * seconds) as usize).min(HALL_SEATS_MAX);
    (seats as f64 * HALL_FILLED / 2.0) as usize
}

/// Returns the idempotency keys of a hold and of its confirmation.
pub fn hold_keys() -> [String; 2] {
    [(); 2].map(|()| format!("{:032x}", rand::random::<u128>()))
}

/// Returns the buyer of a piece, of so many.
pub fn buyer(piece: usize, buyers: usize) -> usize {
    piece / LOCKS_PER_BUYER % buyers.max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_turn_fills_nine_tenths_of_its_hall() {
        for (seconds, pairs, seats) in [(0.05, 450, 1_000), (1.5, 13_500, 30_000), (30.0, 90_000, 200_000)] {
            assert_eq!((hall_pairs(seconds), Work::Adjacent.tickets(pairs)), (pairs, seats));
        }
    }

    #[test]
    fn a_buyer_holds_two_locks_at_most() {
        for pieces in [1, 2, 7, 1_000] {
            let buyers = Work::Lock.buyers(pieces, 64);
            let mut locks = vec![0; buyers];
            (0..pieces).for_each(|piece| locks[buyer(piece, buyers)] += 1);
            assert!(locks.iter().all(|locks| (1..=2).contains(locks)), "{pieces}: {locks:?}");
        }
    }
}

//! A sale over HTTP, as clients see it: buyers who race for tickets, a seller who raises prices, and the audit
//! afterwards.
//!
//! `demo`, the replay driver and the crash tests share it. Nothing here looks inside a node: the counts come from
//! responses to clients, and the audit reads the API again.

mod audit;
mod buyer;
mod seller;
mod views;

pub use audit::{Audit, audit};
pub use buyer::{Attempt, Buyer, Purchase};
pub use seller::{Edit, Seller, bulk_results};
pub use views::{Offer, OrderView, PaymentView};

use std::sync::atomic::{AtomicU64, Ordering};

/// Counts of a sale, which all buyers share.
#[derive(Debug, Default)]
pub struct Tally {
    /// Purchases that were acknowledged with 201.
    pub bought: AtomicU64,
    /// Orders rejected because another buyer has the ticket.
    pub lost: AtomicU64,
    /// Orders rejected because the price has changed since the buyer saw it.
    pub price_changed: AtomicU64,
    /// Locks that ended without a purchase: declined, expired or cancelled.
    pub unpaid: AtomicU64,
    /// Lock or payment requests that got a response only after a retry.
    pub resent: AtomicU64,
    /// Price edits that were made.
    pub edits: AtomicU64,
    /// Price edits rejected because the ticket was locked or sold.
    pub edits_refused: AtomicU64,
}

impl Tally {
    pub(crate) fn count(counter: &AtomicU64) {
        counter.fetch_add(1, Ordering::Relaxed);
    }

    pub fn read(counter: &AtomicU64) -> u64 {
        counter.load(Ordering::Relaxed)
    }
}

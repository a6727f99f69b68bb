//! Orders: locks on tickets, and their results.

use serde::{Deserialize, Serialize};

use super::booking::LineTerms;
use super::box_office::Issued;
use super::change::Change;
use super::delivery::{Delivery, DeliveryHold, DeliveryStage};
use super::discount::LineDiscount;
use super::policy::Policy;
use super::price::PriceId;
use super::refund::OrderRefunds;
use super::sale::Sale;
use crate::id::{Id, OrderId, PaymentId, ShowId, TicketId, UserId};
use crate::limits::ORDER_PAYMENTS_MAX;
use crate::listing::TicketChange;
use crate::money::Currency;
use crate::outcome::Refusal;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// The grant of a lock. A result that carries an older grant is stale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Fence {
    /// The log index of the grant.
    pub index: u64,
    /// The ordinal of the order's id within that entry.
    pub ordinal: u32,
}

/// The status of an order. An expired order may be reinstated, and a complete one refunded. All other ends are final.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OrderStatus {
    Created,
    AwaitingPayment,
    Complete,
    Cancelled(CancelReason),
    /// All money was returned, by a refund or by the buyer's bank, and the tickets no longer belong to the buyer. Since
    /// version 2 of the cluster.
    Refunded,
}

impl OrderStatus {
    /// Returns whether the lock is live.
    pub fn holds_tickets(&self) -> bool {
        matches!(self, OrderStatus::Created | OrderStatus::AwaitingPayment)
    }

    /// Returns the refusal of a request that an order in this status does not allow. A live order does so only while it
    /// waits for the bank.
    pub(crate) fn refusal(&self, order: OrderId) -> Refusal {
        match self {
            OrderStatus::Complete => Refusal::OrderComplete { order },
            OrderStatus::Cancelled(CancelReason::Expired) => Refusal::OrderExpired { order },
            OrderStatus::Cancelled(_) => Refusal::OrderCancelled { order },
            OrderStatus::Refunded => Refusal::OrderRefunded { order },
            OrderStatus::Created | OrderStatus::AwaitingPayment => Refusal::PaymentInProgress { order },
        }
    }
}

/// The reason why an order was cancelled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum CancelReason {
    Buyer,
    Expired,
    PaymentFailed,
    Banned,
    Withdrawn,
    Operator,
}

/// One ticket in an order, as it was when it was locked or received in an exchange.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderLine {
    pub ticket: TicketId,
    pub title: String,
    /// The locked price, which the buyer pays.
    pub price_minor: u64,
    /// The ticket's version right after the lock.
    pub ticket_version: u64,
}

/// A purchase: a lock on one or more tickets of one currency, and its result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    pub version: u64,
    pub user: UserId,
    pub status: OrderStatus,
    pub lines: Vec<OrderLine>,
    pub currency: Currency,
    /// The ledger time at which the lock ends.
    pub deadline_ms: u64,
    pub fence: Fence,
    pub created_ms: u64,
    pub extensions: u32,
    /// Whether the lock was extended for its first payment.
    pub grace_given: bool,
    /// In the order of the attempts; at most [`ORDER_PAYMENTS_MAX`].
    pub payments: Vec<PaymentId>,
    /// The money returned so far. A complete order with an amount above 0 was refunded in part.
    #[serde(skip)]
    pub refunded_minor: u64,
    /// The last changes, the oldest first. Since version 5 of the cluster; see `history.rs`.
    #[serde(skip)]
    pub last_changes: Vec<Change>,
    /// The organised shows of the order's tickets. Since version 6 of the cluster, like the fields below.
    #[serde(skip)]
    pub shows: Vec<ShowId>,
    /// Edits of locked tickets that the buyer has not been shown. [`query::unseen_changes`](crate::query::unseen_changes)
    /// adds the moves of shows.
    #[serde(skip)]
    pub unseen: Vec<TicketChange>,
    /// The id of the last [move](super::Move) of a show that the buyer has been shown.
    #[serde(skip)]
    pub move_seen: Option<Id>,
    #[serde(skip)]
    pub refunds: OrderRefunds,
    /// The number of payments that the ledger itself had voided. They use no attempt. Since version 7 of the cluster.
    #[serde(skip)]
    pub attempts_excused: u32,
    /// Present if staff have issued the order, from its completion on. Since version 7 of the cluster, like the next.
    #[serde(skip)]
    pub issued: Option<Issued>,
    /// Seats that go on sale again when their refund has taken them back.
    #[serde(skip)]
    pub relist: Vec<TicketId>,
    /// The named price of each line; `None` for a standard price. Empty for locks from before version 7 of the cluster.
    #[serde(skip)]
    pub price_ids: Vec<Option<PriceId>>,
    /// The terms of each line at the lock. Empty if all its tickets are loose, and for locks from before version 7.
    #[serde(skip)]
    pub terms: Vec<LineTerms>,
    #[serde(skip)]
    pub tagged: OrderFields,
}

tagged_fields! {
    pub struct OrderFields {
        /// Oldest first.
        1 => exchanged: Vec<ExchangedTicket>, since Feature::Exchanges.since();
        /// One for each ticket that its seller sends, from the sale on.
        2 => deliveries: Vec<Delivery>, since Feature::Payouts.since();
        /// The one that its buyer used last while the lock was live.
        3 => language: super::language::Language, since Feature::Languages.since();
        /// Staff have placed it as a hold, which only they confirm or release.
        4 => hold: (), since Feature::Holds.since();
        /// The organiser's own id of the order. It need not be unique.
        5 => external_id: String, since Feature::Holds.since();
        /// The time at which staff have confirmed it, unless they have issued it in one step.
        6 => confirmed_ms: u64, since Feature::Holds.since();
        /// The buyer's declined and voided payments, once staff have confirmed the order. `payments` is then empty.
        7 => failed_payments: Vec<PaymentId>, since Feature::Holds.since();
        8 => delivery_hold: DeliveryHold, since Feature::DeliveryRules.since();
        /// It was sold elsewhere, and is in that system's books: it has no sale, booking, receipt or till here.
        9 => imported: (), since Feature::ImportedOrders.since();
        /// The ids of the questions that were required at the lock. One of a ticket has a bit for each line it concerns.
        10 => required_questions: std::collections::BTreeMap<String, u128>, since Feature::Questions.since();
        /// One for each line. Present if a line has a discount.
        13 => discounts: Vec<Option<LineDiscount>>, since Feature::Discounts.since();
        /// The guest who has placed it, if it got another address and then expired.
        14 => placed_by: UserId, since Feature::LateLimits.since();
        /// The payments that a restore has lost, and whose money goes back. They are no attempts, so none of them can be
        /// taken for the one that has paid. Oldest first, at most [`ORDER_PAYMENTS_MAX`].
        15 => lost_payments: Vec<PaymentId>, since Feature::LostPayments.since();
        16 => bank_transfer: super::bank_transfer::BankTransfer, since Feature::BankTransfers.since();
        /// It was never paid, and its till counts neither it nor its tickets.
        17 => left_till: (), since Feature::UnpaidTills.since();
        /// Like `unseen`, for notes and face values. Never empty.
        20 => unseen_remarks: Vec<crate::listing::RemarksChange>, since Feature::Listings.since();
        21 => season: Box<super::season_order::OrderSeason>, since Feature::Seasons.since();
    }
}

/// A ticket that an order has exchanged for another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExchangedTicket {
    /// The position of its line in the order.
    pub line: u32,
    pub ticket: TicketId,
    /// The issue of its last code, which stays void if the order gets the ticket again.
    pub issue: u32,
    /// Its description on the receipts of the order's first `bookings` bookings.
    pub sale: Sale,
    pub bookings: u32,
}

impl Order {
    pub fn is_hold(&self) -> bool {
        self.tagged.hold.is_some()
    }

    pub fn is_imported(&self) -> bool {
        self.tagged.imported.is_some()
    }

    /// Returns the user against whose limit the tickets of an expired order count, if it is sold after all.
    pub fn late_buyer(&self) -> UserId {
        self.tagged.placed_by.unwrap_or(self.user)
    }

    /// Returns all payments that were begun for the order, the oldest first.
    pub fn attempts(&self) -> &[PaymentId] {
        self.tagged.failed_payments.as_deref().unwrap_or(&self.payments)
    }

    pub fn lost_payments(&self) -> &[PaymentId] {
        self.tagged.lost_payments.as_deref().unwrap_or_default()
    }

    /// Returns its lost payments, and then its attempts.
    pub fn all_payments(&self) -> impl Iterator<Item = PaymentId> {
        self.lost_payments().iter().chain(self.attempts()).copied()
    }

    /// Returns the time at which the money of an issued order entered its till.
    pub fn issued_ms(&self) -> u64 {
        self.tagged.confirmed_ms.unwrap_or(self.created_ms)
    }

    pub fn deliveries(&self) -> &[Delivery] {
        self.tagged.deliveries.as_deref().unwrap_or_default()
    }

    pub fn delivery(&self, ticket: TicketId) -> Option<&Delivery> {
        self.deliveries().iter().find(|it| it.ticket == ticket)
    }

    /// Returns the deliveries of a seller. An operator who has none acts for all sellers.
    pub fn deliveries_for(&self, seller: Option<UserId>, is_operator: bool) -> impl Iterator<Item = &Delivery> {
        let is_for_all = is_operator && self.deliveries().iter().all(|it| Some(it.seller) != seller);
        self.deliveries().iter().filter(move |it| is_for_all || Some(it.seller) == seller)
    }

    /// Returns the deliveries for which the buyer still waits.
    pub fn awaited_deliveries(&self) -> impl Iterator<Item = &Delivery> {
        self.kept_deliveries().filter(|it| it.sent_ms().is_none())
    }

    /// Returns the awaited deliveries, and those that are to be sent again to a corrected address.
    pub fn open_deliveries(&self) -> impl Iterator<Item = &Delivery> {
        self.kept_deliveries().filter(|it| !matches!(it.stage, DeliveryStage::Sent { .. } | DeliveryStage::Stopped))
    }

    /// Returns the deliveries of the tickets that no refund takes back.
    pub(crate) fn kept_deliveries(&self) -> impl Iterator<Item = &Delivery> {
        let is_kept = |ticket| !self.has_returned(ticket) && !self.refunds.refunding.contains(&ticket);
        self.deliveries().iter().filter(move |it| self.status == OrderStatus::Complete && is_kept(it.ticket))
    }

    /// Returns the position of the line that has a ticket now.
    pub fn line_of(&self, ticket: TicketId) -> Option<u32> {
        self.lines.iter().position(|line| line.ticket == ticket).map(|at| at as u32)
    }

    /// Returns the discount of the line at this position.
    pub fn discount_at(&self, at: usize) -> Option<&LineDiscount> {
        self.tagged.discounts.as_ref()?.get(at)?.as_ref()
    }

    /// Returns the discount of the line that has a ticket now.
    pub fn discount_of(&self, ticket: TicketId) -> Option<&LineDiscount> {
        self.tagged.discounts.as_ref()?.get(self.line_of(ticket)? as usize)?.as_ref()
    }

    pub fn exchanged(&self) -> &[ExchangedTicket] {
        self.tagged.exchanged.as_deref().unwrap_or_default()
    }

    /// Returns the position of the first line that has had a ticket, also if that was exchanged since.
    pub fn first_line_of(&self, ticket: TicketId) -> Option<usize> {
        let exchanged = self.exchanged().iter().find(|old| old.ticket == ticket).map(|old| old.line as usize);
        exchanged.or_else(|| self.lines.iter().position(|line| line.ticket == ticket))
    }

    /// Returns the show whose tills have the money of an issued order: the one for which it was issued, or the first of
    /// its season. The money of an imported order is in no till.
    pub fn till_show(&self) -> Option<ShowId> {
        if self.is_imported() {
            return None;
        }
        let of_season = self.season().map(|season| season.dates[0]);
        of_season.or(self.exchanged().first().map_or(self.shows.first().copied(), |first| first.sale.show))
    }

    /// Returns how many more payments may begin.
    pub fn attempts_left(&self, policy: &Policy) -> u32 {
        let max = (policy.payment_attempts_max + self.attempts_excused).min(ORDER_PAYMENTS_MAX as u32);
        max.saturating_sub(self.payments.len() as u32)
    }

    /// Returns whether a refund has taken a ticket back. A complete order keeps at least one of its tickets.
    pub fn has_returned(&self, ticket: TicketId) -> bool {
        self.status == OrderStatus::Refunded || self.refunds.returned.contains(&ticket)
    }

    /// Returns the lines whose tickets no refund has taken back.
    pub fn kept_lines(&self) -> impl Iterator<Item = &OrderLine> {
        self.lines.iter().filter(|line| !self.has_returned(line.ticket))
    }

    /// Returns the price of the order, in minor units. It cannot overflow, because lines and prices are bounded.
    pub fn total_minor(&self) -> u64 {
        self.lines.iter().map(|line| line.price_minor).sum()
    }
}

//! Which code of a ticket is valid, and whether its holder may transfer or resell it.
//!
//! A code signs a ticket, an order and an issue. The signature shows that the code was valid once, and only the ledger
//! knows whether it still is. Commands and queries share these rules, so a page offers exactly what the ledger accepts.

use serde::{Deserialize, Serialize};

use crate::entities::{
    Admission, DaySpan, Dispute, Holding, Offer, Order, OrderStatus, Payment, PaymentStatus, Show, Ticket,
};
use crate::id::{OrderId, TicketId, UserId};
use crate::limits::{OFFERS_PER_TICKET_MAX, RESALE_CHARGE_AGE_MS_MAX};
use crate::outcome::{Obstacle, Refusal};
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::version::{Feature, Version};

/// What a ticket's code signs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Code {
    pub ticket: TicketId,
    pub order: OrderId,
    /// 0 until the first transfer or corrected address, and in all codes from before version 6 of the cluster.
    pub issue: u32,
}

/// Why a code admits nobody.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Void {
    /// The ticket or the order is unknown, or the order has other tickets.
    NotFound,
    /// The order is live or cancelled.
    NotSold(OrderStatus),
    /// The ticket was refunded, or is being refunded.
    Refunded,
    ShowCancelled,
    /// A newer code has replaced it.
    Transferred,
    /// It is suspended while the ticket is listed for resale.
    Listed,
    Resold,
    /// The order has got another ticket for it.
    Exchanged,
}

/// The holder of a valid code, or why it is void. An earlier admission is not considered.
pub type Validity = Result<UserId, Void>;

impl Void {
    /// Returns the reason as clients see it.
    pub fn name(self) -> &'static str {
        match self {
            Void::NotFound | Void::NotSold(_) => "unknown",
            Void::Refunded => "refunded",
            Void::ShowCancelled => "cancelled",
            Void::Transferred => "transferred",
            Void::Listed => "listed",
            Void::Resold => "resold",
            Void::Exchanged => "exchanged",
        }
    }

    /// Returns the refusal of an admission with `code`.
    pub fn refusal(self, code: &Code) -> Refusal {
        match self {
            Void::NotFound => Refusal::TicketNotFound { ticket: code.ticket },
            Void::NotSold(status) => status.refusal(code.order),
            Void::Refunded => Refusal::OrderRefunded { order: code.order },
            _ => Refusal::of_ticket(code.ticket, self.obstacle()),
        }
    }

    fn obstacle(self) -> Obstacle {
        match self {
            Void::NotFound | Void::NotSold(_) => Obstacle::NotHolder,
            Void::Refunded => Obstacle::Refunded,
            Void::ShowCancelled => Obstacle::ShowCancelled,
            Void::Transferred => Obstacle::Transferred,
            Void::Listed => Obstacle::Listed,
            Void::Resold => Obstacle::Resold,
            Void::Exchanged => Obstacle::Exchanged,
        }
    }
}

/// A ticket with an order that a code names, and all other rows on which the rules depend.
#[derive(Debug, Clone)]
pub(crate) struct Purchase {
    pub id: TicketId,
    pub ticket: Ticket,
    pub order_id: OrderId,
    pub order: Order,
    pub show: Option<Show>,
    pub admission: Option<Admission>,
    /// The order's last payment.
    pub payment: Option<Payment>,
    /// Whether a lost dispute voids the code while the order is still complete, as it is after a loss at version 3.
    /// Entries below version 6 admit such a ticket, because released builds do.
    pub counts_lost_dispute: bool,
}

/// The terms on which a ticket may be listed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ResaleTerms {
    /// What is left of the price paid.
    pub price_max_minor: u64,
    /// The ledger time at which an unsold listing expires.
    pub ends_ms: u64,
}

/// Returns the time from which a ticket cannot be transferred: the show's own, or else when the event has begun and
/// the sale has ended. `u64::MAX` for a ticket without such a time.
pub(crate) fn transfers_end_ms(ticket: &Ticket, show: Option<&Show>) -> u64 {
    match (show.filter(|show| show.organiser.is_some()), ticket.details.starts_ms) {
        (Some(show), _) => show.transfers_end_ms(),
        (None, Some(starts_ms)) => starts_ms.max(sale_ends_ms(ticket)),
        (None, None) => u64::MAX,
    }
}

/// Checks that the show allows the resale of a ticket, or the purchase of a listing, at `now_ms`. Returns until when.
pub(crate) fn resale_end_ms(
    ticket: &Ticket,
    show: Option<&Show>,
    now_ms: u64,
    version: Version,
) -> Result<u64, Obstacle> {
    let days = show.zip(ticket.tagged.days).map(|(show, days)| show.day_spans(days));
    let days_end_ms = resale_days_end_ms(&days.unwrap_or_default(), version);
    let ends_ms = transfers_end_ms(ticket, show).min(sale_ends_ms(ticket)).min(days_end_ms.unwrap_or(u64::MAX));
    let slot_end_ms = show.zip(ticket.allocation).and_then(|(show, allocation)| {
        show.slot_of(allocation.category).map(|slot| if slot.is_closed { 0 } else { show.slot_span(slot).end })
    });
    let ends_ms = ends_ms.min(slot_end_ms.unwrap_or(u64::MAX));
    match show {
        Some(show) if show.is_cancelled() => Err(Obstacle::ShowCancelled),
        Some(show) if show.details.resale_forbidden => Err(Obstacle::ResaleForbidden),
        _ if now_ms >= ends_ms => Err(Obstacle::Closed),
        _ => Ok(ends_ms),
    }
}

/// Returns the end of the last of a day ticket's days, which also ends its resale. `None` if that sets no limit.
pub fn resale_days_end_ms(days: &[DaySpan], version: Version) -> Option<u64> {
    days.last().filter(|_| Feature::DayResales.enabled(version))?.ends_ms
}

fn sale_ends_ms(ticket: &Ticket) -> u64 {
    ticket.sale_ends_ms(Feature::Transfers.since()).unwrap_or(u64::MAX)
}

impl Purchase {
    /// Reads the admission and the payment. The caller reads the show, because an entry caches it.
    pub fn read<S: Read>(
        state: &State<S>,
        (id, ticket): (TicketId, Ticket),
        (order_id, order): (OrderId, Order),
        show: Option<Show>,
        counts_lost_dispute: bool,
    ) -> Result<Purchase, StoreError> {
        let (admission, payment) = (state.admission(id)?, state.last_payment(&order)?);
        Ok(Purchase { id, ticket, order_id, order, show, admission, payment, counts_lost_dispute })
    }

    /// Returns the code with the current issue.
    pub fn code(&self) -> Code {
        Code { ticket: self.id, order: self.order_id, issue: self.ticket.custody.issue }
    }

    /// Returns whether a code of this ticket and order with `issue` is valid.
    pub fn validity(&self, issue: u32) -> Validity {
        let Purchase { id, ticket, order, .. } = self;
        let is_sold = ticket.holding == Holding::Sold { order: self.order_id };
        let is_paid = matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded);
        Err(if !is_paid {
            Void::NotSold(order.status)
        } else if order.exchanged().iter().any(|old| old.ticket == *id && issue <= old.issue) {
            Void::Exchanged
        } else if order.status == OrderStatus::Complete && order.lines.iter().all(|line| line.ticket != *id) {
            Void::NotFound
        } else if self.show.as_ref().is_some_and(Show::is_cancelled) {
            Void::ShowCancelled
        } else if ticket.is_resold() && (is_sold || ticket.refunded == Some(self.order_id)) {
            Void::Resold
        } else if !is_sold || self.is_given_back() {
            Void::Refunded
        } else if issue != ticket.custody.issue && !at_work(Bug::OldIssueAdmits) {
            Void::Transferred
        } else if matches!(ticket.custody.offer, Some(Offer::Resale(_))) {
            Void::Listed
        } else {
            return Ok(ticket.holder(order));
        })
    }

    /// Returns whether the payer has the ticket's price back, or is about to get it.
    fn is_given_back(&self) -> bool {
        let is_lost = |payment: &Payment| self.counts_lost_dispute && payment.dispute == Some(Dispute::Lost);
        self.order.is_being_refunded(self.payment.as_ref(), self.id) || self.payment.as_ref().is_some_and(is_lost)
    }

    /// Checks that the ticket can change hands at `now_ms`: its code is valid and unused, and it is not too late.
    pub fn check_transferable(&self, now_ms: u64) -> Result<u64, Obstacle> {
        self.validity(self.ticket.custody.issue).map_err(Void::obstacle)?;
        if self.ticket.is_sent_by_seller() {
            return Err(Obstacle::SentBySeller);
        }
        if self.admission.is_some() {
            return Err(Obstacle::Admitted);
        }
        let ends_ms = transfers_end_ms(&self.ticket, self.show.as_ref());
        if now_ms < ends_ms { Ok(ends_ms) } else { Err(Obstacle::Closed) }
    }

    /// Checks that `user` may offer the ticket at `now_ms`, and returns the time from which they may not.
    pub fn check_offer(&self, user: UserId, now_ms: u64) -> Result<u64, Obstacle> {
        if self.ticket.holder(&self.order) != user {
            return Err(if self.order.user == user { Obstacle::Transferred } else { Obstacle::NotHolder });
        }
        let ends_ms = self.check_transferable(now_ms)?;
        match self.ticket.custody {
            custody if custody.offer.is_some() => Err(Obstacle::Offered),
            custody if custody.offers >= OFFERS_PER_TICKET_MAX => Err(Obstacle::TooManyOffers),
            _ => Ok(ends_ms),
        }
    }

    /// Checks that staff may exchange the ticket: its payer holds a valid and unused code, and disputes nothing.
    pub fn check_exchange(&self) -> Result<(), Obstacle> {
        let (custody, dispute) = (self.ticket.custody, self.payment.as_ref().and_then(|payment| payment.dispute));
        Err(match self.validity(custody.issue) {
            Err(void) => void.obstacle(),
            _ if self.admission.is_some() => Obstacle::Admitted,
            _ if custody.holder.is_some() => Obstacle::Transferred,
            _ if custody.offer.is_some() => Obstacle::Offered,
            _ if dispute == Some(Dispute::Opened) => Obstacle::Disputed,
            // It was bought in a resale, and gets its seat with the capture.
            _ if !self.ticket.is_in_stock() => Obstacle::NotCaptured,
            _ => return Ok(()),
        })
    }

    /// Checks that `user` may list the ticket for resale at `now_ms`. `refundable_minor` is what is left of its price.
    pub fn check_resale<S: Read>(
        &self,
        state: &State<S>,
        user: UserId,
        now_ms: u64,
        refundable_minor: u64,
    ) -> Result<ResaleTerms, Obstacle> {
        self.check_offer(user, now_ms)?;
        let ends_ms = resale_end_ms(&self.ticket, self.show.as_ref(), now_ms, state.meta.version)?;
        if self.order.user != user {
            return Err(Obstacle::Transferred);
        }
        if state.migration_is_due() {
            return Err(Obstacle::Migrating);
        }
        if self.order.issued.is_some() && self.order.total_minor() > 0 {
            return Err(Obstacle::BoxOffice);
        }
        let payment = self.payment.as_ref().ok_or(Obstacle::NothingPaid)?;
        let too_old_ms = payment.created_ms + RESALE_CHARGE_AGE_MS_MAX;
        match refundable_minor {
            _ if matches!(payment.dispute, Some(Dispute::Opened | Dispute::Lost)) => Err(Obstacle::Disputed),
            0 => Err(Obstacle::NothingPaid),
            _ if payment.status != PaymentStatus::Captured => Err(Obstacle::NotCaptured),
            _ if now_ms >= too_old_ms => Err(Obstacle::ChargeTooOld),
            price_max_minor => Ok(ResaleTerms { price_max_minor, ends_ms: ends_ms.min(too_old_ms) }),
        }
    }
}

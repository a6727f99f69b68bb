//! Tickets, and the details of their events.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::slot::Slot;
use super::{Allocation, Change, CodeId, Custody, DaySpan, Days, Offer, Order, PriceId, ResaleOf, StockClass};
use crate::id::{OrderId, PlaceId, ShowId, UserId};
use crate::listing::{Listing, TicketDetails};
use crate::money::Currency;
use crate::storage::tagged::tagged_fields;
use crate::version::{Feature, Version};

/// The order or offer that has a ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Holding {
    Free,
    Locked {
        order: OrderId,
    },
    Sold {
        order: OrderId,
    },
    /// Kept for the next buyer in line. Only they may lock it, until ledger time reaches the deadline.
    Offered {
        place: PlaceId,
        user: UserId,
        deadline_ms: u64,
    },
}

/// The meaning of the times of a ticket's event. Since version 2 of the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timing {
    /// The IANA name of the venue's time zone, such as `Europe/Berlin`. `None` if the seller named none.
    pub zone: Option<String>,
    /// Whether the ticket stays on sale after its event has begun.
    pub sells_after_start: bool,
}

/// A ticket, the unit of sale.
///
/// A ticket of an organised show takes its event name, venue and times from the show, and while it is free its title
/// and price from its category. Queries fill these in; the stored row has the values of its last change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    pub version: u64,
    pub seller: UserId,
    pub title: String,
    pub price_minor: u64,
    pub currency: Currency,
    /// The ticket's version at the last change of its price.
    pub price_version: u64,
    /// The next price. It takes effect at once if the ticket is free, else at release.
    pub price_next_minor: Option<u64>,
    pub holding: Holding,
    pub withdrawn: bool,
    /// Whether the seller withdrew the ticket while it was locked. This takes effect at release. Since version 9 of the
    /// cluster, the seat of an organised show keeps it while it is sold: it is *kept back*, whoever holds it.
    pub withdraw_at_release: bool,
    pub external_id: Option<String>,
    pub details: TicketDetails,
    pub created_ms: u64,
    /// The number of live places in its line. A change of it raises no version.
    pub waiting: u32,
    /// The number of users who watch its price. A change of it raises no version.
    pub watchers: u32,
    /// Whether the line is being closed, because the ticket is no longer for sale. The sweep ends the places, a few at
    /// a time.
    pub closing: bool,
    #[serde(skip)]
    pub timing: Timing,
    /// The time until which its organised show lasts, if that is after the start. Read from the show, and never stored.
    #[serde(skip)]
    pub lasts_until_ms: Option<u64>,
    /// The times of the days that it names. Read from the show, and never stored.
    #[serde(skip)]
    pub day_spans: Vec<DaySpan>,
    /// The slot of its category, with its times. Read from the show, and never stored.
    #[serde(skip)]
    pub slot: Option<(Slot, Range<u64>)>,
    /// Its category, if that is a slot. Read by queries, and never stored.
    #[serde(skip)]
    pub slot_category: Option<Box<super::Category>>,
    /// The ticket's version at the last correction of its details while a buyer had it. 0 if there was none.
    #[serde(skip)]
    pub details_version: u64,
    /// The order whose refund took the ticket back from its buyer, until the ticket is on sale again.
    #[serde(skip)]
    pub refunded: Option<OrderId>,
    /// The last changes, the oldest first. Since version 5 of the cluster; see `history.rs`.
    #[serde(skip)]
    pub last_changes: Vec<Change>,
    /// `None` if the ticket has no event name or no start. Since version 6 of the cluster, like the fields below.
    #[serde(skip)]
    pub show: Option<ShowId>,
    /// Present for the tickets of organised shows. All others are *loose*.
    #[serde(skip)]
    pub allocation: Option<Allocation>,
    /// The ticket's version at the last edit of its show, date or seat. 0 if there was none.
    #[serde(skip)]
    pub identity_version: u64,
    /// Whether its show, date or seat has changed since it was sold, which entitles the buyer to a refund.
    #[serde(skip)]
    pub changed_after_sale: bool,
    /// Who may use the sold ticket, and its transfer or resale.
    #[serde(skip)]
    pub custody: Custody,
    /// Present if a resale has created the ticket. Its seller is that of the reseller's ticket.
    #[serde(skip)]
    pub resale_of: Option<ResaleOf>,
    /// The named price against whose limit the locked or sold ticket counts. Since version 7 of the cluster.
    #[serde(skip)]
    pub price_id: Option<PriceId>,
    #[serde(skip)]
    pub tagged: TicketFields,
    /// The number of locks since the cluster reached the tests' next version.
    #[cfg(feature = "next-version")]
    #[serde(skip)]
    pub locks: u32,
}

tagged_fields! {
    pub struct TicketFields {
        /// Present if somebody else has issued the loose ticket. Its seller sends it, and the buyer gets no code.
        1 => sent_by_seller: (), since Feature::Payouts.since();
        /// The code against whose limit the locked or sold ticket counts. No command has it.
        4 => discount: CodeId, since Feature::Discounts.since();
        /// The days of its category, as of the last time that it was locked or sold. No command has it.
        5 => days: Days, since Feature::DayTickets.since();
        /// Present while its lock waits for a bank transfer. No command has it.
        6 => awaits_transfer: (), since Feature::BankTransfers.since();
        /// Present if it was an add-on with a limit for each buyer when it was last locked or sold. No command has it.
        7 => limited_add_on: (), since Feature::AddOnRules.since();
        /// Such as "Restricted view". Only a loose ticket has it, or one of the next four.
        8 => note: String, since Feature::Listings.since();
        /// The price that its issuer has asked, in minor units.
        9 => face_value_minor: u64, since Feature::Listings.since();
        /// Present if it was listed together with others. No command has it.
        10 => group: Box<super::TicketGroup>, since Feature::Listings.since();
        /// The reason for which an operator has withdrawn it. No command has it.
        11 => barred: String, since Feature::Listings.since();
        /// The show from which a merge has taken it after its sale, if its seller sends it. No command has it.
        12 => merged_from: ShowId, since Feature::Listings.since();
    }
}

impl Ticket {
    /// Returns a free ticket at version 0, without details.
    pub(crate) fn new(seller: UserId, title: String, price_minor: u64, currency: Currency, created_ms: u64) -> Ticket {
        Ticket {
            version: 0,
            seller,
            title,
            price_minor,
            currency,
            price_version: 0,
            price_next_minor: None,
            holding: Holding::Free,
            withdrawn: false,
            withdraw_at_release: false,
            external_id: None,
            details: TicketDetails::default(),
            created_ms,
            waiting: 0,
            watchers: 0,
            closing: false,
            timing: Timing::default(),
            lasts_until_ms: None,
            day_spans: Vec::new(),
            slot: None,
            slot_category: None,
            details_version: 0,
            refunded: None,
            last_changes: Vec::new(),
            show: None,
            allocation: None,
            identity_version: 0,
            changed_after_sale: false,
            custody: Custody::default(),
            resale_of: None,
            price_id: None,
            tagged: TicketFields::default(),
            #[cfg(feature = "next-version")]
            locks: 0,
        }
    }

    pub fn is_sent_by_seller(&self) -> bool {
        self.tagged.sent_by_seller.is_some()
    }

    pub fn listing(&self) -> Listing {
        Listing { title: self.title.clone(), details: self.details.clone(), zone: self.timing.zone.clone() }
    }

    pub fn stock_class(&self) -> StockClass {
        match self.holding {
            Holding::Free if self.withdrawn => StockClass::Withdrawn,
            Holding::Free => StockClass::Free,
            Holding::Locked { .. } | Holding::Offered { .. } => StockClass::Locked,
            Holding::Sold { .. } => StockClass::Sold,
        }
    }

    /// Returns whether the ticket is in the stock of a standing category.
    pub fn is_standing(&self) -> bool {
        self.stock_allocation().is_some_and(|allocation| allocation.seat.is_none())
    }

    /// Returns whether the ticket is a seat in the plan of an organised show.
    pub fn is_planned_seat(&self) -> bool {
        self.stock_allocation().is_some_and(|allocation| allocation.seat.is_some())
    }

    /// Returns whether the organiser keeps the seat back. One that is off sale after a refund is not kept back.
    pub fn is_kept_back(&self) -> bool {
        self.is_planned_seat() && (self.withdraw_at_release || (self.withdrawn && self.refunded.is_none()))
    }

    /// Returns the allocation of a ticket that its category counts and prices.
    pub fn stock_allocation(&self) -> Option<Allocation> {
        self.allocation.filter(|_| self.is_in_stock())
    }

    /// Returns whether the ticket stands for its seat. In a resale, only one of the two tickets does.
    pub fn is_in_stock(&self) -> bool {
        !self.is_listing() && !self.is_resold()
    }

    /// Returns whether the ticket is the listing of a resale that has not been completed.
    pub fn is_listing(&self) -> bool {
        self.resale_of.is_some_and(|of| !of.has_seat)
    }

    /// Returns whether a resale has retired the ticket for good.
    pub fn is_resold(&self) -> bool {
        self.custody.resold_as.is_some()
    }

    /// Returns the order that has bought the ticket, or whose refund has taken it off sale.
    pub fn bought_by(&self) -> Option<OrderId> {
        match self.holding {
            Holding::Sold { order } => Some(order),
            _ => self.refunded,
        }
    }

    /// Returns who may use the ticket that `order` has bought.
    pub fn holder(&self, order: &Order) -> UserId {
        self.holder_for(order.user)
    }

    /// Like [`Ticket::holder`], for the order's payer.
    pub(crate) fn holder_for(&self, payer: UserId) -> UserId {
        self.custody.holder.unwrap_or(payer)
    }

    /// Notes a new transfer or resale, within a change.
    pub(crate) fn open_offer(&mut self, offer: Offer) {
        assert!(self.custody.offer.is_none(), "a ticket has one open offer");
        self.custody.offer = Some(offer);
        self.custody.offers += 1;
    }

    /// Forgets the holder of a ticket that is taken from its buyer, within that change. A ticket without a seat goes
    /// off sale for good. One that a resale has created becomes an ordinary ticket of its seller.
    pub(crate) fn end_custody(&mut self) {
        assert!(self.custody.offer.is_none(), "an offer ends before its ticket is taken back");
        self.withdrawn |= !self.is_in_stock();
        self.custody = Custody { resold_as: self.custody.resold_as, ..Custody::default() };
        self.resale_of = self.resale_of.filter(|of| !of.has_seat);
    }

    /// Returns the time from which no new lock is granted, in a cluster at `version`. The seller's own end of the sale
    /// has priority. Since version 2, the sale otherwise ends when the event begins, unless the seller continues it.
    pub fn sale_ends_ms(&self, version: Version) -> Option<u64> {
        if self.is_sent_by_seller() {
            return self.details.sale_ends_ms.into_iter().chain(self.details.starts_ms).min();
        }
        let at_start = Feature::TicketTiming.enabled(version) && !self.timing.sells_after_start;
        self.details.sale_ends_ms.or(self.details.starts_ms.filter(|_| at_start))
    }

    /// Sets the buyer, title and price of a category's ticket, within a change. A loose ticket has its own. A resold
    /// ticket keeps counting against its buyer's limit, although its price goes back.
    pub(crate) fn allocate(&mut self, buyer: Option<UserId>, title: &str, price_minor: u64) {
        let (Some(allocation), None) = (&mut self.allocation, self.custody.resold_as) else { return };
        allocation.buyer = buyer;
        self.price_id = self.price_id.filter(|_| buyer.is_some());
        self.tagged.discount = self.tagged.discount.filter(|_| buyer.is_some());
        title.clone_into(&mut self.title);
        self.set_price(price_minor);
    }

    /// Sets another price, within a change that has already raised the version. The same price changes nothing.
    pub(crate) fn set_price(&mut self, price_minor: u64) {
        if price_minor != self.price_minor {
            self.price_minor = price_minor;
            self.price_version = self.version;
        }
    }
}

//! Grants locks: the limits that every way to a lock checks, and the new order.

use std::collections::BTreeMap;

use crate::entities::{
    Fence, Holding, LineDiscount, Order, OrderFields, OrderLine, OrderStatus, PlaceStatus, PriceId, Ticket,
};
use crate::entry::orders::discounts::{Quote, check_chargeable};
use crate::entry::shows::why_closed;
use crate::entry::{Decided, Entry, Stop};
use crate::event::EventType;
use crate::id::{CategoryId, OrderId, ShowId, TicketId, UserId};
use crate::outcome::{BankRefusal, Closed, Field, Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

/// A ticket that is about to be locked, with the title and price of its order line.
pub(crate) struct Pick {
    pub id: TicketId,
    pub ticket: Ticket,
    pub title: String,
    pub price_minor: u64,
    /// `None` for a standard price, and below version 7 of the cluster.
    pub price_id: Option<PriceId>,
    pub discount: Option<LineDiscount>,
}

impl Pick {
    /// Takes the price of the line's quote, if that has a discount.
    pub fn take_discount(&mut self, quote: Quote) {
        if quote.discount.is_some() {
            (self.price_minor, self.discount) = (quote.price_minor, quote.discount);
        }
        if let Some(title) = quote.standard_title {
            (self.title, self.price_id) = (title, None);
        }
    }
}

/// Returns how many of these tickets belong to each organised show.
pub(crate) fn count_by_show<'a>(tickets: impl Iterator<Item = &'a Ticket>) -> BTreeMap<ShowId, u32> {
    let mut counts = BTreeMap::new();
    for show in tickets.filter_map(|ticket| ticket.show.filter(|_| ticket.allocation.is_some())) {
        *counts.entry(show).or_default() += 1;
    }
    counts
}

impl<S: Write> Entry<'_, S> {
    /// Returns a ticket with its price: its own, or the named one of its category.
    pub fn pick(&mut self, id: TicketId, ticket: Ticket, price_name: Option<&str>) -> Result<Pick, Stop> {
        let terms = match ticket.stock_allocation() {
            Some(allocation) => self.terms(allocation.category, price_name)?,
            None => price_name.is_none().then(|| (ticket.title.clone(), ticket.price_minor)),
        };
        let (title, price_minor) = terms.ok_or(Refusal::Invalid { field: Field::PriceName })?;
        let price_id = match ticket.stock_allocation().zip(price_name) {
            Some((allocation, name)) if Feature::PriceRules.enabled(self.state.meta.version) => {
                self.category_required(allocation.category)?.named_price(name).map(|price| price.id)
            }
            _ => None,
        };
        Ok(Pick { id, ticket, title, price_minor, price_id, discount: None })
    }

    /// Checks that an organised show is on sale, and that the user is not its organiser.
    pub fn check_on_sale(&mut self, id: ShowId, user: UserId) -> Result<(), Stop> {
        let organiser = self.show(id)?.and_then(|show| show.organiser).ok_or(Refusal::ShowNotFound)?;
        let (stands, now_ms) = (self.user_required(organiser)?.in_good_standing(), self.now_ms());
        if let Some(reason) = why_closed(self.show_required(id)?, stands, now_ms) {
            return Err(Refusal::NotOnSale { show: id, reason }.into());
        }
        if organiser == user { Err(Refusal::OwnShow.into()) } else { Ok(()) }
    }

    /// Checks that a category is neither over nor closed, and that its own sale has not ended.
    pub fn check_days_ahead(&mut self, id: CategoryId) -> Result<(), Stop> {
        let now_ms = self.now_ms();
        let category = self.cached.categories.required(self.state, *id.as_bytes())?;
        let (show, category) = (category.show, category.clone());
        if category.is_closed() {
            return Err(Refusal::SlotClosed.into());
        }
        if self.show_required(show)?.has_stopped_selling(&category, now_ms) {
            return Err(Refusal::NotOnSale { show, reason: Closed::Ended }.into());
        }
        Ok(())
    }

    /// Checks that an organised show allows the user `quantity` more tickets. It is 0 for nothing but add-ons.
    pub fn check_buyer(&mut self, id: ShowId, user: UserId, quantity: u32) -> Result<(), Stop> {
        self.check_buyer_counted_as(id, user, user, quantity)?;
        if quantity == 0 { self.check_ticket_held(id, user) } else { Ok(()) }
    }

    /// Like [`Entry::check_buyer`], for tickets that count against the limit of `counted`. Add-ons need no ticket.
    pub fn check_buyer_counted_as(
        &mut self,
        id: ShowId,
        user: UserId,
        counted: UserId,
        quantity: u32,
    ) -> Result<(), Stop> {
        let show = self.show_required(id)?;
        let (max, verified_only) = (show.tickets_per_buyer_max(), show.details.verified_only);
        let account = self.user_required(user)?;
        if verified_only && (account.guest.is_some() || !account.verified) {
            return Err(Refusal::VerifiedAccountRequired.into());
        }
        let mut held = self.cached.buyers.get(self.state, keys::pair(id.0, counted.0))?.copied().unwrap_or(0);
        if at_work(Bug::LimitIgnoresLocks) {
            held = held.saturating_sub(account.locks_live);
        }
        if quantity > 0 && held + quantity > max { Err(Refusal::BuyerLimit { max, held }.into()) } else { Ok(()) }
    }

    /// Checks the policy's limits for a new lock of `tickets`, and those of a guest.
    pub fn check_limits(&mut self, id: UserId, tickets: u32) -> Result<(), Stop> {
        let user = self.user_required(id)?;
        self.check_guest_order(id, &user)?;
        let policy = &self.state.meta.policy;
        if user.locks_live + tickets > policy.locks_per_user_max {
            return Err(Refusal::TooManyLocks { max: policy.locks_per_user_max }.into());
        }
        if tickets > policy.tickets_per_order_max {
            return Err(Refusal::TooManyTickets { max: policy.tickets_per_order_max }.into());
        }
        self.check_cooldown(id)?;
        if self.state.outbox_waiting() >= self.state.meta.policy.outbox_events_hard_max {
            return Err(Refusal::OutboxFull.into());
        }
        Ok(())
    }

    /// Locks the best tickets for parties in different categories of a show: one for each price name. The caller has
    /// checked the stock and the prices of each.
    pub fn lock_parties(
        &mut self,
        user: UserId,
        show: ShowId,
        parties: &[(CategoryId, Vec<Option<String>>)],
        code: Option<&str>,
        ttl_ms: u64,
    ) -> Decided {
        self.lock_seats_and_parties(user, show, Default::default(), parties, code, ttl_ms)
    }

    /// Like [`Entry::lock_parties`], after chosen seats of the show, each with its quote.
    pub fn lock_seats_and_parties(
        &mut self,
        user: UserId,
        show: ShowId,
        (mut picks, mut quotes): (Vec<Pick>, Vec<Quote>),
        parties: &[(CategoryId, Vec<Option<String>>)],
        code: Option<&str>,
        ttl_ms: u64,
    ) -> Decided {
        let seats = picks.len() as u32;
        let quantities = || parties.iter().map(|(category, prices)| (*category, prices.len() as u32));
        self.check_days(show, quantities(), &[])?;
        let limited = quantities().map(|(id, quantity)| self.limited_of(id, quantity)).sum::<Result<u32, _>>()?;
        self.check_buyer(show, user, seats + limited)?;
        self.check_add_on_limits(user, quantities())?;
        self.check_limits(user, seats + quantities().map(|(_, quantity)| quantity).sum::<u32>())?;
        // Choosing standing tickets can create them, so a code is checked before that.
        for (category, prices) in parties.iter().filter(|_| code.is_some()) {
            for name in prices {
                quotes.push(self.quote(*category, name.clone())?);
            }
        }
        self.apply_code(code, &mut quotes)?;
        check_chargeable(&quotes, self.show_required(show)?.currency)?;
        for (category, prices) in parties {
            for ((id, ticket), name) in self.tickets_to_lock(*category, prices.len() as u32)?.into_iter().zip(prices) {
                picks.push(self.pick(id, ticket, name.as_deref())?);
            }
        }
        picks.iter_mut().zip(quotes).for_each(|(pick, quote)| pick.take_discount(quote));
        Ok(self.lock(user, picks, ttl_ms)?)
    }

    /// Extends a live lock, unless it has had all extensions that the policy allows.
    pub fn extend_lock(&mut self, id: OrderId, mut order: Order) -> Decided {
        if order.awaits_bank_transfer() {
            return Err(BankRefusal::Awaited.into());
        }
        let max = self.state.meta.policy.lock_extensions_max;
        if order.extensions >= max {
            return Err(Refusal::ExtensionsUsedUp { max }.into());
        }
        let extension_ms = self.state.meta.policy.lock_extension_ms;
        self.update_order(id, &mut order, EventType::OrderUpdated, |order| {
            order.deadline_ms += extension_ms;
            order.extensions += 1;
        })?;
        Ok(Reply::Order { order: id, version: order.version })
    }

    /// Creates an order that holds these tickets for `ttl_ms`. The caller has made all checks.
    pub fn lock(&mut self, user: UserId, picks: Vec<Pick>, ttl_ms: u64) -> Result<Reply, StoreError> {
        let required_questions = self.required_questions(picks.iter().map(|pick| &pick.ticket))?;
        let order = self.lock_tagged(user, picks, ttl_ms, OrderFields { required_questions, ..Default::default() })?;
        Ok(Reply::Order { order, version: 0 })
    }

    /// Like [`Entry::lock`], for an order that has tagged fields from its first event on.
    pub fn lock_tagged(
        &mut self,
        user: UserId,
        picks: Vec<Pick>,
        ttl_ms: u64,
        mut tagged: OrderFields,
    ) -> Result<OrderId, StoreError> {
        if picks.iter().any(|pick| pick.discount.is_some()) {
            tagged.discounts = Some(picks.iter().map(|pick| pick.discount.clone()).collect());
        }
        let fence = Fence { index: self.state.meta.index, ordinal: self.next_ordinal() };
        let id = OrderId(self.mint());
        let shows = count_by_show(picks.iter().map(|pick| &pick.ticket));
        shows.iter().try_for_each(|(show, tickets)| self.use_pass(*show, user, *tickets))?;
        let mut terms = self.frozen_terms(&picks)?;
        for (terms, seat) in terms.iter_mut().zip(tagged.season.iter().flat_map(|it| it.seats.iter().cycle())) {
            terms.price_name = Some(seat.price_name.clone());
        }
        let lines = picks.iter().map(|pick| OrderLine {
            ticket: pick.id,
            title: pick.title.clone(),
            price_minor: pick.price_minor,
            ticket_version: self.next_version(pick.id.0, pick.ticket.version),
        });
        let order = Order {
            version: 0,
            user,
            status: OrderStatus::Created,
            lines: lines.collect(),
            currency: picks[0].ticket.currency,
            deadline_ms: self.now_ms() + ttl_ms,
            fence,
            created_ms: self.now_ms(),
            extensions: 0,
            grace_given: false,
            payments: Vec::new(),
            refunded_minor: 0,
            last_changes: Vec::new(),
            shows: shows.into_keys().collect(),
            unseen: Vec::new(),
            move_seen: None,
            refunds: Default::default(),
            attempts_excused: 0,
            issued: None,
            relist: Vec::new(),
            price_ids: picks.iter().map(|pick| pick.price_id).collect(),
            terms,
            tagged,
        };
        self.create_order(id, order)?;
        for Pick { id: ticket, ticket: mut row, title, price_minor, price_id, discount } in picks {
            if let Holding::Offered { place, .. } = row.holding {
                self.end_place(place, &mut row, PlaceStatus::Taken { order: id })?;
            }
            row.count_lock(self.state.meta.version);
            self.update_ticket(ticket, &mut row, Some(id), |row| {
                row.holding = Holding::Locked { order: id };
                row.price_id = price_id;
                row.tagged.discount = discount.map(|discount| discount.code);
                row.allocate(Some(user), &title, price_minor);
            })?;
        }
        Ok(id)
    }
}

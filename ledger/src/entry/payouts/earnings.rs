//! Derives sellers' money from their orders: the rows of statements, and whether each sale is pending or due.

use std::collections::BTreeSet;

use super::{DAY_MS, IndexRows};
use crate::entities::{
    Balance, BalanceKey, Booking, BookingKind, Delivery, Earning, Earnings, EarningsFields, JobKind, Maturity, Order,
    Payment, PayoutPolicy, RefundCause, RefundStatus, SaleClaims, SaleTerms, StatementKind, StatementSource, Ticket,
    TicketAnswer,
};
use crate::entry::Entry;
use crate::id::{OrderId, ShowId, TicketId};
use crate::money::Currency;
use crate::planted::{Bug, at_work};
use crate::show_times::PAYOUT_LENGTH_MS;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// A new, earlier date counts for a payout no sooner than this after the change, so that buyers can object first.
const EARLIER_DATE_MS: u64 = 14 * DAY_MS;

pub(crate) fn index_rows(id: OrderId, earnings: &Earnings) -> IndexRows {
    let of_show = |show: &ShowId| (Table::EarningsByShow, keys::pair(show.0, id.0).to_vec());
    let mut rows: IndexRows = earnings.shows.iter().map(of_show).collect();
    for sale in &earnings.sales {
        if let (Maturity::PendingUntil(due_ms), Some((provider, _))) = (sale.maturity, earnings.captured) {
            let (key, due) = (
                BalanceKey { provider, seller: sale.seller, currency: earnings.currency },
                keys::deadline(due_ms, id.0),
            );
            rows.insert((Table::EarningsByTime, due.to_vec()));
            rows.insert((Table::EarningsByBalance, [&key.bytes()[..], &due].concat()));
        }
    }
    if let (Some(claims), Some((provider, _))) = (&earnings.tagged.claims, earnings.captured) {
        for (sale, claims) in earnings.sales.iter().zip(claims) {
            let key = BalanceKey { provider, seller: sale.seller, currency: earnings.currency }.bytes();
            let waiting = claims.uncovered.iter().map(|refund| [&key[..], &keys::pair(refund.0, id.0)].concat());
            rows.extend(waiting.map(|key| (Table::RefundsUncovered, key)));
        }
    }
    rows
}

/// Returns `None` for money beyond the price, which the operator bears.
fn statement_kind(kind: BookingKind) -> Option<StatementKind> {
    match kind {
        _ if kind.is_overpayment() => None,
        BookingKind::Sale => Some(StatementKind::Sale),
        BookingKind::Refund(RefundCause::Chargeback) => Some(StatementKind::Chargeback),
        BookingKind::Refund(_) => Some(StatementKind::Refund),
        BookingKind::Reversal(_) => Some(StatementKind::Reversal),
    }
}

impl Balance {
    /// Adds a sale with its open refunds, or takes it away if `sign` is -1.
    pub(crate) fn count(&mut self, (sale, claims): (&Earning, &SaleClaims), currency: Currency, sign: i64) {
        let sum = if sale.maturity == Maturity::Due { &mut self.due_minor } else { &mut self.pending_minor };
        *sum += sign * sale.net_minor(currency);
        let add = |sum: Option<i64>, minor: i64| Some(sum.unwrap_or(0) + sign * minor).filter(|sum| *sum != 0);
        self.tagged.reserved_minor = add(self.tagged.reserved_minor, sale.cost_minor(claims.claimed_minor, currency));
        self.tagged.uncovered_minor = add(self.tagged.uncovered_minor, claims.uncovered_minor);
    }
}

impl<S: Write> Entry<'_, S> {
    /// Fixes the terms of an order that has just become complete. Its money counts from the capture on.
    pub fn open_earnings(&mut self, id: OrderId, order: &Order, tickets: &[Ticket]) -> Result<(), StoreError> {
        if !self.state.fronts.has_payouts || order.issued.is_some() {
            return Ok(());
        }
        let (policy, mut sales) = (self.state.payout_control()?.policy, Vec::<Earning>::new());
        for (at, ticket) in tickets.iter().enumerate().filter(|(at, _)| order.lines[*at].price_minor > 0) {
            let Some(terms) = self.sale_terms(ticket, &policy)? else { continue };
            let (seller, ends_ms_min) = (ticket.seller, self.event_ends_ms(ticket)?);
            let has_date = |sale: &Earning| order.season_date_of(sale.lines[0]) == order.season_date_of(at);
            match sales.iter_mut().find(|sale| (sale.seller, sale.terms) == (seller, terms) && has_date(sale)) {
                Some(sale) => {
                    sale.lines.push(at);
                    sale.ends_ms_min = sale.ends_ms_min.max(ends_ms_min);
                }
                None => sales.push(Earning {
                    seller,
                    lines: vec![at],
                    terms,
                    ends_ms_min,
                    left_minor: 0,
                    maturity: Maturity::Held,
                }),
            }
        }
        if sales.is_empty() {
            return Ok(());
        }
        let (currency, shows, tagged) = (order.currency, BTreeSet::new(), EarningsFields::default());
        self.state.insert(
            Table::Earnings,
            id.as_bytes(),
            &Earnings { sales, currency, captured: None, posted: 0, shows, tagged },
        )
    }

    /// Returns `None` for a sale that is part of no balance. A resale has the terms of the first sale.
    fn sale_terms(&mut self, ticket: &Ticket, policy: &PayoutPolicy) -> Result<Option<SaleTerms>, StoreError> {
        let Some(resold) = ticket.resale_of else {
            return Ok((policy.enabled && !policy.own_sellers.contains(&ticket.seller)).then_some(policy.terms));
        };
        let first = self.resale_required(resold.resale)?.order;
        let (order, earnings) =
            (self.order_required(first)?, self.state.row::<Earnings>(Table::Earnings, first.as_bytes())?);
        let has_ticket = |sale: &Earning| sale.lines.iter().any(|at| order.lines[*at].ticket == resold.ticket);
        Ok(earnings.and_then(|it| it.sales.into_iter().find(has_ticket)).map(|sale| sale.terms))
    }

    /// Returns the end of a ticket's show, or 24 hours after its start. 0 without a date.
    fn event_ends_ms(&mut self, ticket: &Ticket) -> Result<u64, StoreError> {
        let ends_ms = match ticket.show {
            Some(show) => self.show_required(show)?.extras.ends_ms,
            None => None,
        };
        Ok(ends_ms.or(ticket.details.starts_ms.map(|starts_ms| starts_ms + PAYOUT_LENGTH_MS)).unwrap_or(0))
    }

    /// Notes that a sold order has changed.
    pub fn touch(&mut self, order: OrderId) {
        if self.state.fronts.has_payouts {
            self.touched.insert(order);
        }
    }

    pub fn review_touched(&mut self) -> Result<(), StoreError> {
        self.touched.clone().into_iter().try_for_each(|order| self.review_deliveries(order))?;
        std::mem::take(&mut self.touched).into_iter().try_for_each(|order| self.review(order))
    }

    fn review(&mut self, id: OrderId) -> Result<(), StoreError> {
        let Some(stored) = self.state.row::<Earnings>(Table::Earnings, id.as_bytes())? else { return Ok(()) };
        let order = self.order_required(id)?;
        let payment = order.payments.last().map_or(Ok(None), |payment| self.payment(*payment))?;
        let Some(payment) = payment.filter(Payment::is_captured) else { return Ok(()) };
        let (provider, captured_ms) = stored.captured.unwrap_or((self.state.deployment()?.provider, self.now_ms()));
        let (bookings, mut shows, mut sales) = (self.state.bookings_of(id)?, BTreeSet::new(), stored.sales.clone());
        let held = self.held_tickets(id, &order, &payment)?;
        let tagged = EarningsFields { claims: self.state.claims_of_sales((id, &order), &stored)? };
        for (position, (sale, was)) in sales.iter_mut().zip(&stored.sales).enumerate() {
            let key = BalanceKey { provider, seller: sale.seller, currency: order.currency };
            let tickets: Vec<TicketId> = sale.lines.iter().map(|at| order.lines[*at].ticket).collect();
            let source = order.season().map_or(StatementSource::Order(id), |season| {
                StatementSource::SeasonDate(id, season.dates[season.date_of(sale.lines[0])])
            });
            for booking in &bookings[stored.posted..] {
                self.post_booking((key, &source), sale, &tickets, booking)?;
            }
            let sent =
                order.deliveries().iter().filter(|it| tickets.contains(&it.ticket)).filter_map(Delivery::sent_ms);
            let sent_ms = sent.fold(captured_ms, u64::max);
            let mut ends_ms = 0;
            let mut is_held = tickets.iter().any(|ticket| held.contains(ticket));
            // A ticket that has gone back may be on sale for another date by now.
            for ticket in tickets.iter().filter(|ticket| !order.has_returned(**ticket)) {
                let ticket = self.ticket_required(*ticket)?;
                ends_ms = ends_ms.max(self.event_ends_ms(&ticket)?);
                is_held |= ticket.show.map_or(Ok(false), |show| self.is_being_cancelled(show))?;
                shows.extend(ticket.show);
            }
            if ends_ms > 0 && self.has(Feature::GuardedBalances) {
                sale.ends_ms_min = sale.ends_ms_min.min(ends_ms.max(self.now_ms() + EARLIER_DATE_MS));
            }
            let from_ms = sent_ms.max(ends_ms).max(sale.ends_ms_min);
            sale.maturity = match from_ms + u64::from(sale.terms.delay_days) * DAY_MS {
                _ if is_held => Maturity::Held,
                due_ms if self.now_ms() < due_ms && sale.left_minor > 0 => Maturity::PendingUntil(due_ms),
                _ => Maturity::Due,
            };
            let claims = tagged.claims.as_ref().map(|claims| claims[position].clone()).unwrap_or_default();
            self.change_balance(key, |balance| {
                balance.count((was, &stored.claims(position)), key.currency, -1);
                balance.count((sale, &claims), key.currency, 1);
            })?;
        }
        let earnings = Earnings {
            sales,
            captured: Some((provider, captured_ms)),
            posted: bookings.len(),
            shows,
            currency: stored.currency,
            tagged,
        };
        self.reindex_payouts(&index_rows(id, &stored), &index_rows(id, &earnings))?;
        self.state.put(Table::Earnings, id.as_bytes(), &earnings)
    }

    /// Adds a sale's part of a booking to the statement, with the change of the fee.
    fn post_booking(
        &mut self,
        (key, source): (BalanceKey, &StatementSource),
        sale: &mut Earning,
        tickets: &[TicketId],
        booking: &Booking,
    ) -> Result<(), StoreError> {
        let Some(kind) = statement_kind(booking.kind) else { return Ok(()) };
        let lines = booking.lines.iter().filter(|line| tickets.contains(&line.ticket));
        let amount_minor = booking.kind.sign() * lines.map(|line| line.gross_minor as i64).sum::<i64>();
        let fee_minor = |left_minor| sale.terms.fee_minor(left_minor, key.currency);
        let fee_change_minor = fee_minor(sale.left_minor) - fee_minor(sale.left_minor + amount_minor);
        sale.left_minor += amount_minor;
        self.add_statement_row(key, kind, amount_minor, source.clone())?;
        self.add_statement_row(key, StatementKind::Fee, fee_change_minor, source.clone())
    }

    /// Returns the tickets that have an open dispute, claim or request for a refund, or that have not been sent.
    fn held_tickets(&self, id: OrderId, order: &Order, payment: &Payment) -> Result<BTreeSet<TicketId>, StoreError> {
        let request = self.state.refund_request(order.user, id)?.filter(|request| request.answer.is_none());
        if payment.has_open_dispute() || request.as_ref().is_some_and(|request| request.tickets.is_empty()) {
            return Ok(order.lines.iter().map(|line| line.ticket).collect());
        }
        let requested = request.into_iter().flat_map(|it| it.tickets).filter(|it| it.answer == TicketAnswer::Open);
        let claims = self.state.refunds_of(id, order)?.into_iter().filter(|(_, it)| it.status != RefundStatus::Done);
        let claimed = claims.flat_map(|(_, claim)| claim.lines).map(|line| line.ticket);
        let unsent = order.awaited_deliveries().filter(|_| !at_work(Bug::PayForUnsentTicket)).map(|it| it.ticket);
        Ok(requested.map(|it| it.ticket).chain(claimed).chain(unsent).collect())
    }

    /// Returns whether a cancellation may still owe refunds: it is running, or a restore has undone it.
    fn is_being_cancelled(&mut self, id: ShowId) -> Result<bool, StoreError> {
        let show = self.show_required(id)?;
        if !show.is_cancelled() {
            return Ok(show.suspended);
        }
        Ok(self
            .state
            .jobs_of(id)?
            .iter()
            .any(|(_, job)| job.kind == JobKind::Cancellation && job.finished_ms.is_none()))
    }
}

//! Checks tickets, orders and payments: holders, prices, and the movement of money.

use super::Scan;
use crate::compat::refund_book::lags_behind;
use crate::entities::{Holding, Order, OrderStatus, Payment, PaymentStatus, PaymentStep, Ticket, User};
use crate::entry::changes::{is_available, is_listed};
use crate::entry::words::title_words;
use crate::id::{OrderId, PaymentId, TicketId};
use crate::money::PRICE_MINOR_MAX;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_ticket(&mut self, key: &[u8], ticket: &Ticket) -> Result<(), StoreError> {
        let id = TicketId(self.id(Table::Tickets, key, 0)?);
        self.counts.tickets += 1;
        self.counts.tickets_withdrawn += u64::from(ticket.withdrawn);
        self.check_versions(id.0, ticket.version, &ticket.last_changes)?;
        self.check_holding(id, ticket)?;
        self.check_line(id, ticket)?;
        self.check_custody(id, ticket)?;
        self.check_listing(id, ticket)?;
        self.check_ticket_in_show(id, ticket)?;
        self.check_ticket_at_door(id, ticket)?;
        let watchers = self.count(Table::Watchers, key)?;
        self.holds(u64::from(ticket.watchers) == watchers, || {
            format!("ticket {id} has {} watchers, a scan {watchers}", ticket.watchers)
        });
        let lowest = u64::from(ticket.allocation.is_none());
        let price_ok =
            (lowest..=PRICE_MINOR_MAX).contains(&ticket.price_minor) && ticket.price_version <= ticket.version;
        self.holds(price_ok, || {
            format!("ticket {id} costs {} since version {}", ticket.price_minor, ticket.price_version)
        });
        self.index(Table::TicketsBySeller, &keys::pair(ticket.seller.0, id.0), &())?;
        if let Some(external_id) = &ticket.external_id {
            self.index(Table::TicketsByExternalId, &keys::text(ticket.seller.0, external_id), &id)?;
        }
        if ticket.allocation.is_none() && self.state.is_indexed(Table::Tickets, key)? {
            if ticket.show.is_none() {
                self.index(Table::TicketsWithoutShow, &keys::pair(ticket.seller.0, id.0), &())?;
            }
            for word in title_words(ticket) {
                let is_known = self.state.store().get(Table::TitleWords, &word)?.is_some();
                self.holds(is_known, || format!("a word of ticket {id} is not among those of titles"));
            }
        }
        if is_available(ticket) {
            self.index(Table::TicketsAvailable, key, &())?;
        }
        if is_listed(ticket) {
            for word in self.state.ticket_words(id, ticket) {
                self.index(Table::TicketsByWord, &keys::word(&word, id.0), &())?;
            }
        }
        Ok(())
    }

    /// Checks that the order that holds a ticket contains it. A ticket names one order, so no two orders hold it.
    fn check_holding(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        self.check_use_of_code(id, ticket)?;
        let (order_id, sold) = match ticket.holding {
            Holding::Free => {
                let put_off = ticket.price_next_minor.is_some() || ticket.withdraw_at_release;
                self.holds(!put_off, || format!("ticket {id} is free and waits for its release"));
                return Ok(());
            }
            Holding::Offered { .. } => return self.check_offer(id, ticket),
            Holding::Locked { order } => (order, false),
            Holding::Sold { order } => (order, true),
        };
        self.counts.tickets_sold += u64::from(sold);
        self.holds(!ticket.withdrawn, || format!("ticket {id} is withdrawn and held"));
        let order: Order = self.state.row_required(Table::Orders, order_id.as_bytes())?;
        let status_fits = if sold { order.status == OrderStatus::Complete } else { order.status.holds_tickets() };
        let line = order.lines.iter().find(|line| line.ticket == id);
        let price_fits = line.is_some_and(|line| line.price_minor == ticket.price_minor);
        self.holds(status_fits && price_fits, || {
            format!("ticket {id} at {} is held by order {order_id}, which is {order:?}", ticket.price_minor)
        });
        Ok(())
    }

    pub(super) fn check_order(&mut self, key: &[u8], order: &Order) -> Result<(), StoreError> {
        let id = OrderId(self.id(Table::Orders, key, 0)?);
        self.check_deliveries(id, order)?;
        let holds = order.status.holds_tickets();
        self.counts.orders += 1;
        self.counts.orders_live += u64::from(holds);
        self.counts.orders_complete += u64::from(order.status == OrderStatus::Complete);
        self.check_versions(id.0, order.version, &order.last_changes)?;
        self.index(Table::OrdersByUser, &keys::pair(order.user.0, id.0), &())?;
        if holds {
            self.counts.locks_live += order.lines.len() as u64;
            let buyer: User = self.state.row_required(Table::Users, order.user.as_bytes())?;
            if !buyer.locks.contains(&id) {
                self.index(Table::LocksByUser, &keys::pair(order.user.0, id.0), &())?;
            }
            self.index(Table::Deadlines, &keys::deadline(order.deadline_ms, id.0), &())?;
        }
        self.check_lines(id, order)?;
        self.check_sales(id, order)?;
        self.check_refunds(id, order)?;
        self.check_order_at_box_office(id, order)?;
        self.check_bank_transfer(id, order)?;
        self.check_season_order(id, order)?;
        self.check_attempts(id, order)
    }

    /// Checks the tickets of an order. A live order holds all of them, a complete one has bought them, and a cancelled
    /// or refunded one has none of them.
    fn check_lines(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        self.check_discounted_lines(id, order);
        self.holds(!order.lines.is_empty(), || format!("order {id} has no tickets"));
        for (at, line) in order.lines.iter().enumerate() {
            let ticket: Ticket = self.state.row_required(Table::Tickets, line.ticket.as_bytes())?;
            let fits = match order.status {
                OrderStatus::Created | OrderStatus::AwaitingPayment => ticket.holding == Holding::Locked { order: id },
                OrderStatus::Complete if order.has_returned(line.ticket) => {
                    ticket.holding != Holding::Sold { order: id }
                }
                OrderStatus::Complete => ticket.holding == Holding::Sold { order: id },
                OrderStatus::Cancelled(_) | OrderStatus::Refunded => {
                    ticket.holding != Holding::Locked { order: id } && ticket.holding != Holding::Sold { order: id }
                }
            };
            let once = order.lines[..at].iter().all(|other| other.ticket != line.ticket);
            let known = line.ticket_version <= ticket.version && order.currency == ticket.currency;
            self.holds(fits && once && known, || {
                format!("order {id} is {:?}, its ticket {} {:?}", order.status, line.ticket, ticket.holding)
            });
        }
        Ok(())
    }

    /// Checks that only the last attempt has money, and only if the order is complete. That of a lost payment goes back.
    fn check_attempts(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        for (at, payment_id) in order.attempts().iter().enumerate() {
            let payment: Payment = self.state.row_required(Table::Payments, payment_id.as_bytes())?;
            let is_last = at + 1 == order.payments.len();
            let ended = matches!(payment.status, PaymentStatus::Declined | PaymentStatus::Voided);
            let fits = match order.status {
                OrderStatus::Complete if is_last => {
                    has_or_gets_money(&payment) || payment.status == PaymentStatus::Refunded
                }
                // A refund may fail after the money had arrived, and a lost dispute leaves the payment captured.
                OrderStatus::Refunded if is_last => {
                    matches!(payment.status, PaymentStatus::Refunded | PaymentStatus::Captured)
                }
                OrderStatus::AwaitingPayment if is_last => !ended && !has_or_gets_money(&payment),
                OrderStatus::Cancelled(_) => !has_or_gets_money(&payment) && payment.status != PaymentStatus::Refunded,
                // After a restore, a lost charge can overtake an attempt, which is then voided.
                _ if !is_last && self.state.meta().lineage > 0 => {
                    !has_or_gets_money(&payment) && payment.status != PaymentStatus::Refunded
                }
                _ => ended,
            };
            let belongs = payment.order == id && payment.attempt as usize == at + 1;
            self.holds(fits && belongs, || format!("order {id} is {:?}, its payment {payment:?}", order.status));
        }
        for payment_id in order.lost_payments() {
            let payment: Payment = self.state.row_required(Table::Payments, payment_id.as_bytes())?;
            let charge = crate::query::lost_charge(self.state, payment.intent_id.as_deref().unwrap_or_default())?;
            let is_late = payment.status == PaymentStatus::Voided && payment.tagged.late_money.is_some();
            let belongs = payment.order == id && payment.attempt == 0 && charge.is_some_and(|it| it.order == id);
            self.holds(is_late && belongs, || format!("order {id} has the lost payment {payment:?}"));
        }
        let paid_for =
            !matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded | OrderStatus::AwaitingPayment);
        self.holds(
            paid_for || order.payments.is_empty() == (order.total_minor() == 0 || order.issued.is_some()),
            || format!("order {id} is {:?} without a payment", order.status),
        );
        Ok(())
    }

    pub(super) fn check_payment(&mut self, key: &[u8], payment: &Payment) -> Result<(), StoreError> {
        let id = PaymentId(self.id(Table::Payments, key, 0)?);
        self.check_versions(id.0, payment.version, &payment.last_changes)?;
        self.counts.payments[payment.status as usize] += 1;
        if payment.next.is_some() {
            self.counts.payments_open += 1;
            self.index(Table::PaymentsOpen, key, &())?;
        }
        if payment.troubled {
            self.counts.payments_troubled += 1;
            self.index(Table::PaymentsTroubled, key, &())?;
        }
        if payment.tagged.late_money == Some(crate::entities::LateMoney::Refunding) {
            let charge = crate::query::lost_charge(self.state, payment.intent_id.as_deref().unwrap_or_default())?;
            self.holds(charge.is_some_and(|it| !it.is_in_transit()), || format!("late money of {id} has no book"));
        }
        let next_fits = match payment.status {
            PaymentStatus::Requested => payment.next == Some(PaymentStep::Authorize),
            PaymentStatus::Authorized => matches!(payment.next, Some(PaymentStep::Capture | PaymentStep::Void)),
            PaymentStatus::Captured => matches!(payment.next, None | Some(PaymentStep::Refund)),
            _ => payment.next.is_none(),
        };
        let token_fits = payment.token.is_some() == (payment.status == PaymentStatus::Requested);
        let has_urls = payment.action_url.is_some() || payment.tagged.return_url.is_some();
        let action_fits = !has_urls || payment.token.is_some();
        self.holds(next_fits && token_fits && action_fits, || {
            format!(
                "payment {id} is {:?}, next {:?}, token kept: {}",
                payment.status,
                payment.next,
                payment.token.is_some()
            )
        });
        let order: Order = self.state.row_required(Table::Orders, payment.order.as_bytes())?;
        let listed =
            order.all_payments().any(|it| it == id) && order.user == payment.user && order.fence == payment.fence;
        let charged = payment.amount_minor == order.total_minor() && payment.currency == order.currency;
        self.holds(listed && charged, || format!("payment {id} is not its order's: {payment:?}, {order:?}"));
        // `refunds.rs` compares the sums of a captured payment.
        let is_captured = matches!(payment.status, PaymentStatus::Captured | PaymentStatus::Refunded);
        let follows = order.refunded_minor == payment.refunded_minor || (is_captured && !lags_behind(&order, payment));
        let agrees = follows || order.payments.last() != Some(&id);
        self.holds(agrees && payment.refunded_minor <= payment.amount_minor, || {
            format!("payment {id} gave {} back, its order {}", payment.refunded_minor, order.refunded_minor)
        });
        Ok(())
    }
}

/// Returns whether the money has moved or is about to.
fn has_or_gets_money(payment: &Payment) -> bool {
    matches!(payment.status, PaymentStatus::Captured | PaymentStatus::CaptureFailed)
        || payment.next == Some(PaymentStep::Capture)
}

//! The JSON representation of an order.

use std::borrow::Cow;

use holdfast_events::wire::time::rfc3339;
use holdfast_events::wire::{Price, convert};
use holdfast_ledger::entities::{Order, OrderStatus};
use holdfast_ledger::id::OrderId;

use crate::app::clock::ReadTime;
use crate::model::bank_transfers::BankTransferView;
use crate::model::line_category::LineCategory;
use crate::model::orders::{LineView, OrderView, SeenTicket};
use crate::model::refunds::TicketRefund;
use crate::model::seat::SeatView;
use crate::routes::admission;
use crate::routes::line_changes::LineChange;
use crate::routes::order_details::{OrderDetails, exchanged_sales};

impl<'a> OrderView<'a> {
    pub fn new(id: OrderId, order: &'a Order, time: ReadTime, extensions_max: u32) -> OrderView<'a> {
        let delivery = |ticket| order.delivery(ticket);
        let is_awaited = |ticket| order.awaited_deliveries().any(|it| it.ticket == ticket);
        let line = |line: &'a holdfast_ledger::entities::OrderLine| LineView {
            id: line.ticket,
            title: Cow::from(&line.title),
            price: Price::new(line.price_minor, order.currency),
            price_before: order.discount_of(line.ticket).map(|it| Price::new(it.price_before_minor, order.currency)),
            discount: order.discount_of(line.ticket).map(|it| Cow::from(&it.name)),
            discount_code: None,
            holder_name: None,
            version: line.ticket_version,
            seat: SeatView::default(),
            category: LineCategory::default(),
            was: None,
            changed_after_sale: false,
            custody: None,
            resale: false,
            refundable_until: None,
            show_cancelled: false,
            refund: TicketRefund::of(order, line.ticket),
            refundable: None,
            admitted_at: None,
            gate: None,
            off_sale: false,
            send_by: delivery(line.ticket).map(|it| rfc3339(it.deadline_ms)),
            sent_at: delivery(line.ticket).and_then(|it| it.sent_ms()).map(rfc3339),
            seller_id: delivery(line.ticket).map(|it| it.seller),
            seller_gone: false,
            delivery_waits_for: order.tagged.delivery_hold.filter(|_| is_awaited(line.ticket)).map(Into::into),
            refused_until: None,
        };
        let tickets: Vec<_> = order.lines.iter().map(line).collect();
        let left_s = if order.status.holds_tickets() { time.seconds_until(order.deadline_ms) } else { 0 };
        OrderView {
            id,
            status: convert::order_status(order.status),
            user_id: order.user,
            expires_at: rfc3339(order.deadline_ms),
            version: order.version,
            ticket: tickets.first().cloned(),
            tickets,
            total: Price::new(order.total_minor(), order.currency),
            other_shows_total: None,
            currency: order.currency,
            refunded: (order.refunded_minor > 0).then(|| Price::new(order.refunded_minor, order.currency)),
            charged_back: false,
            awaits_capture: false,
            withheld_emails: Vec::new(),
            email_rejected: false,
            from_waiting_list: false,
            imported: order.is_imported(),
            exchanged: exchanged(order),
            language: order.tagged.language.map(Into::into),
            refunds: Vec::new(),
            refund_request: None,
            expires_in_seconds: left_s,
            extensions_left: match order.status {
                OrderStatus::Created if left_s > 0 && !order.awaits_bank_transfer() => {
                    extensions_max.saturating_sub(order.extensions)
                }
                _ => 0,
            },
            server_time: rfc3339(time.now_ms),
            reason: match order.status {
                OrderStatus::Cancelled(reason) => Some(reason.into()),
                _ => None,
            },
            payment_id: order.payments.last().copied(),
            may_be_charged: false,
            method: order.issued.map(|issued| issued.method.into()),
            hold: order.is_hold(),
            bank_transfer: BankTransferView::of(id, order),
            external_id: order.tagged.external_id.as_deref().map(Cow::from),
            name: None,
            email: None,
            issued_by: None,
            may_refund: false,
            created_at: rfc3339(order.created_ms),
        }
    }

    /// Adds each ticket's seat, event and admission, and the order's refund request and chargeback.
    pub fn with(mut self, details: &'a OrderDetails) -> OrderView<'a> {
        for line in self.tickets.iter_mut().chain(&mut self.ticket) {
            line.seat = details.seat(line.id);
            line.category = details.categories.get(&(self.id, line.id)).cloned().unwrap_or_default();
            if let Some(title) = details.titles.get(&(self.id, line.id)) {
                line.title = Cow::from(title);
            }
            let named = details.holder_names.get(&(self.id, line.id));
            line.holder_name = named.filter(|(holder, _)| *holder == self.user_id).map(|(_, name)| Cow::from(name));
            line.was = details.unseen(self.id, line.id).map(|seen| SeenTicket {
                title: Cow::from(&seen.title),
                seat: SeatView::of(None, &seen.details, seen.zone.as_deref()),
            });
            line.changed_after_sale = details.is_changed_after_sale(self.id, line.id);
            line.custody = details.custody(self.id, self.user_id, line.id).map(Cow::from);
            line.refused_until = details.refusal_ends_ms.get(&(self.id, line.id)).copied().map(rfc3339);
            line.seller_gone = details.stranded.contains(&(self.id, line.id));
            line.resale = details.is_resale(line.id);
            match details.change(self.id, line.id) {
                Some(LineChange::Cancelled) => line.show_cancelled = true,
                Some(LineChange::Moved { refunds_end_ms }) => {
                    (line.changed_after_sale, line.refundable_until) = (true, Some(rfc3339(refunds_end_ms)));
                }
                None => {}
            }
            let left_minor = details.money_back.get(&self.id).and_then(|back| back.refundable_of(line.id));
            line.refundable = left_minor.map(|minor| Price::new(minor, self.currency));
            let admission = details.admission(self.id, line.id);
            line.admitted_at = admission.map(|admission| rfc3339(admission.admitted_ms));
            line.gate = admission.and_then(admission::gate).map(Cow::from);
        }
        self.refunds = details.money_back.get(&self.id).map(|back| back.refunds.clone()).unwrap_or_default();
        for (old, days) in self.exchanged.iter_mut().zip(details.exchanged_days.get(&self.id).into_iter().flatten()) {
            old.seat.admits = days.clone();
        }
        self.refund_request = details.refund_request(self.id);
        self.from_waiting_list = details.from_waiting_list.contains(&self.id);
        self.name = details.names.get(&self.id).map(Cow::from);
        self.charged_back = details.is_charged_back(self.id);
        if let Some(transfer) = &mut self.bank_transfer {
            transfer.account = details.bank_accounts.get(&self.id).cloned();
        }
        self.may_be_charged = details.may_be_charged.contains(&self.id);
        self
    }
}

fn exchanged(order: &Order) -> Vec<SeenTicket<'_>> {
    exchanged_sales(order)
        .map(|(_, sale)| SeenTicket {
            title: Cow::from(&sale.title),
            seat: SeatView::of(sale.show, &sale.details, sale.zone.as_deref()),
        })
        .collect()
}

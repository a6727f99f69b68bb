//! The JSON representation of an order.

use std::borrow::Cow;

use holdfast_events::wire::time::rfc3339;
use holdfast_events::wire::{Price, convert};
use holdfast_ledger::entities::{Order, OrderStatus, Sale};
use holdfast_ledger::id::OrderId;
use holdfast_model::line_category::LineCategory;
use holdfast_model::listings::RemarksView;
use holdfast_model::orders::{LineView, OrderView};
use holdfast_model::seat::SeatView;
use holdfast_model::seen_ticket::SeenTicket;

use crate::app::clock::ReadTime;
use crate::routes::admission;
use crate::routes::bank_view::bank_transfer_view;
use crate::routes::line_changes::LineChange;
use crate::routes::order_details::{OrderDetails, exchanged_sales};
use crate::routes::refunds::ticket_refund;
use crate::routes::seasons::in_orders::order_season;

pub fn order_view<'a>(
    id: OrderId,
    order: &'a Order,
    time: ReadTime,
    extensions_max: u32,
    details: &'a OrderDetails,
) -> OrderView<'a> {
    let delivery = |ticket| order.delivery(ticket);
    let is_awaited = |ticket| order.awaited_deliveries().any(|it| it.ticket == ticket);
    let amount = |minor| Price::new(minor, order.currency);
    let unseen_remarks = |ticket| {
        order.tagged.unseen_remarks.iter().flatten().find(|it| it.ticket == ticket && order.status.holds_tickets())
    };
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
        note: details.ticket(line.ticket).and_then(|it| it.tagged.note.as_deref()).map(Cow::from),
        face_value: details.ticket(line.ticket).and_then(|it| it.tagged.face_value_minor).map(amount),
        remarks_were: unseen_remarks(line.ticket).map(|it| RemarksView::of(&it.before, order.currency)),
        changed_after_sale: false,
        bought_as: None,
        custody: None,
        resale: false,
        refundable_until: None,
        show_cancelled: false,
        refund: ticket_refund(order, line.ticket),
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
    let view = OrderView {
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
        bank_transfer: bank_transfer_view(id, order),
        external_id: order.tagged.external_id.as_deref().map(Cow::from),
        name: None,
        email: None,
        issued_by: None,
        may_refund: false,
        created_at: rfc3339(order.created_ms),
        season: None,
    };
    let view = with_details(view, details);
    OrderView { season: order_season(order, &view.tickets, time.now_ms), ..view }
}

/// Adds each ticket's seat, event and admission, and the order's refund request and chargeback.
fn with_details<'a>(mut view: OrderView<'a>, details: &'a OrderDetails) -> OrderView<'a> {
    for line in view.tickets.iter_mut().chain(&mut view.ticket) {
        line.seat = details.seat(line.id);
        line.category = details.categories.get(&(view.id, line.id)).cloned().unwrap_or_default();
        if let Some(title) = details.titles.get(&(view.id, line.id)) {
            line.title = Cow::from(title);
        }
        let named = details.holder_names.get(&(view.id, line.id));
        line.holder_name = named.filter(|(holder, _)| *holder == view.user_id).map(|(_, name)| Cow::from(name));
        line.was = details.unseen(view.id, line.id).map(|seen| SeenTicket {
            title: Cow::from(&seen.title),
            seat: SeatView::of(None, &seen.details, seen.zone.as_deref()),
        });
        line.changed_after_sale = details.is_changed_after_sale(view.id, line.id);
        line.bought_as = details.bought_as.get(&(view.id, line.id)).map(as_sold);
        line.custody = details.custody(view.id, view.user_id, line.id).map(Cow::from);
        line.refused_until = details.refusal_ends_ms.get(&(view.id, line.id)).copied().map(rfc3339);
        line.seller_gone = details.stranded.contains(&(view.id, line.id));
        line.resale = details.is_resale(line.id);
        match details.change(view.id, line.id) {
            Some(LineChange::Cancelled) => line.show_cancelled = true,
            Some(LineChange::Moved { refunds_end_ms }) => {
                (line.changed_after_sale, line.refundable_until) = (true, Some(rfc3339(refunds_end_ms)));
            }
            None => {}
        }
        let left_minor = details.money_back.get(&view.id).and_then(|back| back.refundable_of(line.id));
        line.refundable = left_minor.map(|minor| Price::new(minor, view.currency));
        let admission = details.admission(view.id, line.id);
        line.admitted_at = admission.map(|admission| rfc3339(admission.admitted_ms));
        line.gate = admission.and_then(admission::gate).map(Cow::from);
    }
    view.refunds = details.money_back.get(&view.id).map(|back| back.refunds.clone()).unwrap_or_default();
    for (old, days) in view.exchanged.iter_mut().zip(details.exchanged_days.get(&view.id).into_iter().flatten()) {
        old.seat.admits = days.clone();
    }
    view.refund_request = details.refund_request(view.id);
    view.from_waiting_list = details.from_waiting_list.contains(&view.id);
    view.name = details.names.get(&view.id).map(Cow::from);
    view.charged_back = details.is_charged_back(view.id);
    if let Some(transfer) = &mut view.bank_transfer {
        transfer.account = details.bank_accounts.get(&view.id).cloned();
    }
    view.may_be_charged = details.may_be_charged.contains(&view.id);
    view
}

fn exchanged(order: &Order) -> Vec<SeenTicket<'_>> {
    exchanged_sales(order).map(|(_, sale)| as_sold(sale)).collect()
}

fn as_sold(sale: &Sale) -> SeenTicket<'_> {
    SeenTicket { title: Cow::from(&sale.title), seat: SeatView::of(sale.show, &sale.details, sale.zone.as_deref()) }
}

//! Staff issue, hold, import, exchange and refund the orders of their shows.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{
    Actor, Claims, Confirmation, Exchange, ExchangeStock, Import, ImportFields, ImportStock, ImportedOrder,
    ImportedTicket, Issue, IssueFields, IssueItem, IssueStock, LateBarcode, LatePrice, StaffOrder,
};
use holdfast_ledger::entities::{
    CancelReason, Holding, ImportFile, ImportKey, IssueMethod, Language, Order, OrderLine, OrderStatus, Show,
    ShowStatus, Ticket,
};
use holdfast_ledger::id::{OrderId, ShowId, TicketId};
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Feature;

use super::super::plan::{Sent, Step, Topic, step};
use super::super::world::World;
use super::refunds::part;
use super::sale::{DECLINE, jump, price_name};
use super::{discounts, none};

const EXPIRED: OrderStatus = OrderStatus::Cancelled(CancelReason::Expired);

pub const BOX_OFFICE: Topic = Topic {
    name: "box office",
    steps: &[
        step("IssueTickets IssueOrHold", 5, |w| {
            let (staff, order) = staff_order(w, Some(w.any(IssueMethod::ALL)))?;
            let StaffOrder { show, items, method, name, email } = order.clone();
            let issue = IssueTickets(Box::new(Issue { show, items, method: method?, name, email }));
            w.one_of(staff, [issue, IssueOrHold { order: Box::new(order), tagged: fields(w) }])
        }),
        EXCHANGE,
        REFUND,
        step("RelistRefunded", 3, |w| {
            let off_sale = w.ticket(|it: &Ticket| it.refunded.is_some() && !it.is_standing()).map(|it| it.0);
            let wanted = |line: &&OrderLine| off_sale.is_none_or(|seat| seat == line.ticket);
            let (staff, show, order, row) =
                at_counter(w, |it| it.refunds.count > 0 && it.lines.iter().any(|line| wanted(&line)))?;
            let tickets = vec![w.among(row.lines.iter().filter(wanted))?.ticket];
            Some((staff, RelistRefunded { show, order, tickets }))
        }),
        step("RecordRepaid", 3, |w| {
            let (staff, show, order) = repayment_due(w)?;
            Some((staff, RecordRepaid { show, order }))
        }),
        step("WithdrawClaim", 2, |w| {
            let (staff, show, order) = repayment_due(w)?;
            let claims = Claims::OfBoxOffice(show);
            Some((staff, WithdrawClaim { order, claims, reason: "Agreed".into(), tagged: none() }))
        }),
        step("RecordUnpaid", 2, |w| {
            let (staff, show, order, _) =
                at_counter(w, |it| it.issued.is_some_and(|it| it.method == IssueMethod::Invoice))?;
            Some((staff, RecordUnpaid { show, order, tagged: none() }))
        }),
        step("CorrectBuyerEmail", 2, |w| {
            let (staff, show, order, _) = at_counter(w, Order::is_sold)?;
            Some((staff, CorrectBuyerEmail { show, order, email: w.email() }))
        }),
        step("ResendOrder ResendAnyOrder", 1, |w| {
            if w.one_in(2) {
                return w.one_of(w.operator(), [ResendAnyOrder { order: w.order(Order::is_sold)?.0, tagged: none() }]);
            }
            let (staff, show, order, _) = at_counter(w, Order::is_sold)?;
            Some((staff, ResendOrder { show, order }))
        }),
    ],
};

pub const HOLDS_AND_IMPORTS: Topic = Topic {
    name: "holds and imports",
    steps: &[
        step("IssueOrHold", 4, |w| {
            let (staff, order) = staff_order(w, None)?;
            Some((staff, IssueOrHold { order: Box::new(order), tagged: fields(w) }))
        }),
        step("ConfirmHold", 5, |w| {
            let is_late = w.one_in(2);
            let is_open = |it: &Order| if is_late { it.status == EXPIRED } else { it.status.holds_tickets() };
            let (staff, show, order, _) = at_counter(w, is_open)?;
            let (name, email) = buyer(w);
            let confirmation = Box::new(Confirmation { show, order, method: w.any(IssueMethod::ALL), name, email });
            Some((staff, ConfirmHold { confirmation, tagged: external_id(w) }))
        }),
        step("ReleaseHold", 2, |w| {
            let (staff, _, order, row) =
                at_counter(w, |it| it.is_hold() && (it.status.holds_tickets() || it.status == EXPIRED))?;
            Some((staff, ReleaseHold { order, version: w.maybe(row.version), tagged: none() }))
        }),
        step("ExtendHold", 2, |w| {
            let (staff, _, order, _) = at_counter(w, |it| it.is_hold() && it.status.holds_tickets())?;
            Some((staff, ExtendHold { order, tagged: none() }))
        }),
        step("IssueOrHold", 5, replace_hold),
        step("SetBuyerName", 1, |w| {
            let (staff, _, order, _) = at_counter(w, Order::is_hold)?;
            Some((staff, SetBuyerName { order, name: buyer(w).0 }))
        }),
        step("Tick", 2, |w| jump(w, w.order(|it| it.is_hold() && it.status.holds_tickets())?.1.deadline_ms)),
        step("ImportOrders", 3, import),
        step("ImportOrders", 2, |w| {
            let show = ShowId(w.key(Table::ImportedTickets)?.first());
            let late = |_| LatePrice { known: import_key(w, show), price_minor: 1_500 };
            let tagged = ImportFields { prices: Some((0..12).map(late).collect()), ..ImportFields::default() };
            let staff = w.staff(w.show_of(show)?.organiser?).filter(|_| w.has(Feature::LatePrices))?;
            Some((staff, ImportOrders { show, import: Box::default(), tagged }))
        }),
        step("UndoImport", 2, |w| {
            let (staff, show, _) = w.own_show(|_| true)?;
            let keys = (0..8).map(|_| import_key(w, show)).collect();
            Some((staff, UndoImport { show, file: import_file(w), keys, tagged: none() }))
        }),
        step("RefundSale", 2, |w| {
            let (staff, _, order, row) = at_counter(w, |it| it.is_sold() && it.issued.is_some())?;
            Some((staff, RefundSale { order, part: part(w, &row), tagged: none() }))
        }),
        DECLINE,
        EXCHANGE,
        REFUND,
    ],
};

const EXCHANGE: Step = step("ExchangeTickets", 4, |w| {
    let (staff, show, order, row) = at_counter(w, |it| it.status == OrderStatus::Complete)?;
    let production = w.show_of(show)?.production();
    let (to, date) = w.show(|it| it.production() == production && it.status == ShowStatus::Published)?;
    let all = row.kept_lines().map(|line| line.ticket);
    let tickets: Vec<_> = if w.one_in(3) { all.collect() } else { vec![w.among(all)?] };
    let seats: Option<_> = tickets.iter().map(|_| seat(w, to)).collect();
    let best = ExchangeStock::Best(w.category(&date, |it| it.stock.free > 0)?.0);
    let stock = seats.filter(|_| w.one_in(2)).map_or(best, ExchangeStock::Seats);
    Some((staff, ExchangeTickets { show, order, exchange: Exchange { tickets, to, stock }, tagged: none() }))
});

pub const REFUND: Step = step("RefundShowOrder", 3, |w| {
    let (staff, show, order, row) = at_counter(w, |it| it.status == OrderStatus::Complete)?;
    Some((staff, RefundShowOrder { show, order, part: part(w, &row) }))
});

/// Returns an order of an organised show, with that show and its staff.
pub fn at_counter(w: &World, fits: impl Fn(&Order) -> bool) -> Option<(Actor, ShowId, OrderId, Order)> {
    let (id, order) = w.order(|it| !it.shows.is_empty() && fits(it))?;
    let show = *w.among(&order.shows)?;
    Some((w.staff(w.show_of(show)?.organiser?)?, show, id, order))
}

pub fn repayment_due(w: &World) -> Option<(Actor, ShowId, OrderId)> {
    let key = w.key(Table::RepaymentsDue)?;
    let show = ShowId(key.first());
    Some((w.staff(w.show_of(show)?.organiser?)?, show, OrderId(key.last())))
}

/// Returns a seat that is free or kept back.
fn seat(w: &World, show: ShowId) -> Option<TicketId> {
    w.ticket(|it: &Ticket| it.show == Some(show) && it.is_planned_seat() && it.holding == Holding::Free).map(|it| it.0)
}

fn buyer(w: &World) -> (String, Option<String>) {
    (w.maybe(w.name()).unwrap_or_default(), w.maybe(w.email()))
}

fn external_id(w: &World) -> IssueFields {
    IssueFields { external_id: w.maybe(format!("cart-{}", w.below(4))), ..none() }
}

/// Returns the fields of a new order, which often has the code of a discount if there is one.
fn fields(w: &World) -> IssueFields {
    let standard_prices = (w.has(Feature::StandardPrices) && w.one_in(4)).then_some(());
    let language = Language::parse("de").filter(|_| w.has(Feature::HoldChanges) && w.one_in(4));
    IssueFields { code: discounts::code(w), standard_prices, language, ..external_id(w) }
}

/// Replaces a live hold with the best available, or with one of its seats and perhaps another. Without a hold
/// that has an external id, it places one.
fn replace_hold(w: &World) -> Sent {
    let is_basket = |it: &Order| it.is_hold() && it.status.holds_tickets() && it.tagged.external_id.is_some();
    let Some((staff, show, _, old)) = at_counter(w, is_basket) else {
        let (staff, order) = staff_order(w, None)?;
        let tagged = IssueFields { external_id: Some("cart-0".into()), ..fields(w) };
        return Some((staff, IssueOrHold { order: Box::new(order), tagged }));
    };
    let stock = if w.one_in(2) {
        vec![IssueStock::Best(None); w.any([1, 2, 3])]
    } else {
        let other = seat(w, show).filter(|_| w.one_in(2));
        [w.among(&old.lines)?.ticket].into_iter().chain(other).map(IssueStock::Seat).collect()
    };
    let items = stock.into_iter().map(|stock| IssueItem { stock, price_name: None, price_seen: None }).collect();
    let (name, email) = buyer(w);
    let tagged = IssueFields { external_id: old.tagged.external_id, replaces: Some(()), ..fields(w) };
    Some((staff, IssueOrHold { order: Box::new(StaffOrder { show, items, method: None, name, email }), tagged }))
}

pub fn staff_order(w: &World, method: Option<IssueMethod>) -> Option<(Actor, StaffOrder)> {
    let (staff, show, row) = w.own_show(|it: &Show| it.status == ShowStatus::Published)?;
    let (id, category) = w.category(&row, |it| it.stock.free > 0 || w.is_careless)?;
    let item = |stock, price_name| IssueItem { stock, price_name, price_seen: None };
    let items = match seat(w, show).filter(|_| w.one_in(3)) {
        Some(seat) if w.has(Feature::MixedIssues) && w.one_in(2) => {
            vec![item(IssueStock::Seat(seat), None), item(IssueStock::Best(Some(id)), None)]
        }
        Some(seat) => vec![item(IssueStock::Seat(seat), None)],
        None => vec![item(IssueStock::Best(w.maybe(id)), price_name(w, &category)); w.any([1, 2])],
    };
    let (name, email) = buyer(w);
    Some((staff, StaffOrder { show, items, method, name, email }))
}

fn import_key(w: &World, show: ShowId) -> ImportKey {
    if w.one_in(3) {
        ImportKey::Line([w.any([1, 2]); 16])
    } else {
        ImportKey::of_barcode(show, &format!("B{}", w.below(5)))
    }
}

fn import_file(w: &World) -> ImportFile {
    ImportFile([w.any([1, 1, 2]); 16])
}

fn import(w: &World) -> Sent {
    let (staff, show, row) = w.own_show(|_| true)?;
    let key = || import_key(w, show);
    let ticket = |_| {
        let best = ImportStock::Category(w.category(&row, |_| true)?.0);
        let stock = seat(w, show).filter(|_| w.one_in(2)).map_or(best, ImportStock::Seat);
        Some(ImportedTicket { key: key(), stock, price_minor: w.any([0, 2_500, 2_500]) })
    };
    let tickets = (0..w.any([1, 2])).map(ticket).collect::<Option<_>>()?;
    let (name, email) = buyer(w);
    let orders = vec![ImportedOrder { external_id: external_id(w).external_id, name, email, tickets }];
    let import = Box::new(Import { voided: Vec::from_iter(w.one_in(3).then(key)), orders, notify: w.one_in(2) });
    let barcodes = w.maybe(vec![LateBarcode { known: ImportKey::Line([w.any([1, 2]); 16]), barcode: key() }]);
    let late = |_| LatePrice { known: key(), price_minor: w.any([0, 1_500, 1_500]) };
    let prices = w.has(Feature::LatePrices).then(|| (0..6).map(late).collect());
    let file = Some(import_file(w));
    let tagged = if w.has(Feature::ImportFiles) { ImportFields { file, barcodes, prices, ..none() } } else { none() };
    Some((staff, ImportOrders { show, import, tagged }))
}

//! Reads the tickets, orders and charges of one machine's ledger into the evidence.

use holdfast_ledger::State;
use holdfast_ledger::entities::{
    BookingKind, Holding, Journal, LostCharge, LostChargeStatus, OrderStatus, RefundAnswer, RefundRequest, Ticket,
};
use holdfast_ledger::id::{OrderId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::state::StateStore;

use super::queries::{all, captured_payment, long_locks};
use crate::checks::evidence::{
    ChargeEnd, CopiedTicket, Evidence, ListingEnd, OrderEnd, Receipt, RequestEnd, ShowEvidence, ShowTicket, TicketEnd,
    VenueEvidence,
};
use crate::clients::request::Listing;

/// Reads the ledger's record of each captured charge, and what the operators' lists say about it.
pub(super) fn read_books(state: &State<StateStore>, evidence: &mut Evidence) -> Result<(), StoreError> {
    let owed = all(|after| query::refunds_owed(state, after, PAGE_ROWS_MAX))?;
    let troubled = all(|after| query::payments_troubled(state, after, PAGE_ROWS_MAX))?;
    for (intent, line) in evidence.charges.iter().filter(|(_, line)| line.captures > 0) {
        let end = if let Some(payment) = captured_payment(state, intent, &line.order)? {
            let order = query::order(state, payment.order)?.expect("a payment has an order");
            let Some(account) = query::charge_account(state, &payment, &order)? else { continue };
            let owed = owed.iter().filter(|(order, ..)| *order == payment.order);
            let listed = troubled.iter().filter(|(_, it)| *it == payment).filter_map(|(_, it)| it.journal());
            ChargeEnd {
                journal: payment.journal().cloned(),
                account,
                listed_owed_minor: owed.map(|(.., refund)| refund.amount_minor()).sum(),
                listed_overpaid_minor: listed.map(Journal::overpaid_open_minor).sum(),
            }
        } else {
            let Some(lost) = query::lost_charge(state, intent)? else { continue };
            let (journal, account) = (lost.journal().cloned(), lost.account());
            let listed = if lost.status.is_settled() { Default::default() } else { account };
            ChargeEnd {
                journal,
                account,
                listed_owed_minor: listed.owed_minor,
                listed_overpaid_minor: listed.overpaid_minor,
            }
        };
        evidence.books.insert(intent.clone(), end);
    }
    Ok(())
}

/// Returns a ticket as a mirror has to store it.
fn to_copy(ticket: &Ticket) -> CopiedTicket {
    let status = match ticket.holding {
        _ if ticket.withdrawn => "withdrawn",
        Holding::Free => "available",
        Holding::Locked { .. } => "locked",
        Holding::Offered { .. } => "offered",
        Holding::Sold { .. } => "sold",
    };
    CopiedTicket { version: ticket.version, price_minor: ticket.price_minor, status: status.into() }
}

pub(super) fn read_ledger(
    state: &State<StateStore>,
    users: &[UserId],
    evidence: &mut Evidence,
) -> Result<(), StoreError> {
    let text = |order: OrderId| order.to_string();
    let unsettled = all(|after| query::lost_charges_unsettled(state, after, PAGE_ROWS_MAX))?;
    let reported =
        unsettled.into_iter().filter(|(_, charge)| charge.status == LostChargeStatus::Open && !charge.is_in_transit());
    evidence.reported_charges = reported.map(|(intent, _)| intent).collect();
    let lost = all(|after| query::lost_charges(state, after, PAGE_ROWS_MAX))?;
    let is_decided = |charge: &LostCharge| charge.status == LostChargeStatus::Kept || charge.account().manual_minor > 0;
    evidence.reported_charges.extend(lost.iter().filter(|(_, it)| is_decided(it)).map(|(intent, _)| intent.clone()));
    let returned = lost.into_iter().filter(|(_, charge)| charge.status == LostChargeStatus::Refunded);
    evidence.returned_charges = returned.map(|(intent, _)| intent).collect();
    evidence.long_locks = long_locks(state)?;
    // The buyers at the box office are guests whom no client knows.
    let mut users = users.to_vec();
    for (id, order) in
        all(|after| query::orders(state, |it| it.issued.is_some() || it.is_hold(), after, PAGE_ROWS_MAX))?
    {
        evidence.venue.holds.extend(order.is_hold().then(|| text(id)));
        evidence.venue.issued.extend(order.issued.map(|issued| (text(id), issued.staff.to_string())));
        users.push(order.user);
    }
    users.sort_unstable();
    users.dedup();
    for user in &users {
        note_bookings(state, *user, &mut evidence.venue)?;
        for (id, ticket) in all(|after| query::tickets_of_seller(state, *user, after, PAGE_ROWS_MAX))? {
            evidence.events.tickets.insert(id.to_string(), to_copy(&ticket));
            let (sold_to, locked_by) = match ticket.holding {
                Holding::Free => (None, None),
                Holding::Locked { order } => (None, Some(text(order))),
                Holding::Offered { .. } => (None, None),
                Holding::Sold { order } => (Some(text(order)), None),
            };
            note_show(id.to_string(), &ticket, &mut evidence.shows);
            let number = Listing::from_title(&ticket.title).map(|listing| listing.number);
            let seat = number.or_else(|| ticket.details.seat.as_deref()?.parse().ok());
            let admitted_for = query::admission(state, id)?.map(|admission| text(admission.order));
            evidence.tickets.insert(id.to_string(), TicketEnd { sold_to, locked_by, seat, admitted_for });
        }
        for (id, order) in all(|after| query::orders_of_user(state, *user, after, PAGE_ROWS_MAX))? {
            let end = OrderEnd {
                user: user.to_string(),
                complete: matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded),
                refunded: order.status == OrderStatus::Refunded,
                live: order.status.holds_tickets(),
                tickets: order.lines.iter().map(|line| line.ticket.to_string()).collect(),
                total_minor: order.total_minor(),
                refund_request: query::refund_request(state, id, &order)?.map(|request| request_end(&request)),
            };
            evidence.shows.season_seats.extend(order.season().map(|season| (text(id), season.seats.len())));
            evidence.orders.insert(id.to_string(), end);
        }
    }
    Ok(())
}

fn note_bookings(state: &State<StateStore>, seller: UserId, venue: &mut VenueEvidence) -> Result<(), StoreError> {
    for (order, booking) in all(|after| query::bookings_of_seller(state, seller, (0, u64::MAX), after, PAGE_ROWS_MAX))?
    {
        let (seller, order, is_sale) = (seller.to_string(), order.to_string(), booking.kind == BookingKind::Sale);
        match booking.receipt {
            Some(it) => {
                venue.receipts.push(Receipt { seller, order, series: it.series_name(), number: it.number, is_sale })
            }
            // A credit note would exceed its receipt.
            None if booking.kind.is_overpayment() => {}
            None => _ = venue.unnumbered.insert((seller, order)),
        }
    }
    Ok(())
}

fn note_show(id: String, ticket: &Ticket, shows: &mut ShowEvidence) {
    if let Some((show, allocation)) = ticket.show.zip(ticket.allocation) {
        let seat = ticket.details.row.clone().zip(ticket.details.seat.clone());
        shows
            .tickets
            .insert(id, ShowTicket { show: show.to_string(), category: allocation.category.to_string(), seat });
    } else if let Some(listing) = Listing::from_title(&ticket.title).filter(|_| !shows.resale_of.contains_key(&id)) {
        let show = ticket.show.map(|show| show.to_string());
        shows.listings.insert(id, ListingEnd { play: listing.place.play, show, version: ticket.version });
    }
}

fn request_end(request: &RefundRequest) -> RequestEnd {
    match request.answer {
        None => RequestEnd::Open,
        Some(RefundAnswer::Refused { .. }) => RequestEnd::Refused,
        Some(RefundAnswer::Granted) => RequestEnd::Granted,
    }
}

//! `RequestBankTransfer`: lets a lock wait for a bank transfer, until a later deadline. By its buyer, or by staff who may
//! issue. Since version 11 of the cluster.
//!
//! - A buyer passes the checks of a payment, and those in `entities/bank_offer.rs`. No payment may still take money.
//! - Staff send it for a hold with an address. The show needs no terms, and its share and waiting room do not apply.
//! - Staff can set another time to pay, until the start of the show, and correct the address of a hold. The buyer is
//!   notified of both.
//! - Otherwise a repeated command changes nothing. No card pays for the order afterwards, and its lock is not extended.
//!
//! Stories: "a firm pays by bank transfer", "bank transfers keep within their share", "staff ask a school for a transfer".

use crate::command::BankRequest;
use crate::commands::accounts::set_guest_email;
use crate::commands::box_office::correct_buyer_email::is_guest_of_only;
use crate::commands::box_office::issue_tickets::{check_published, checked_buyer};
use crate::email;
use crate::entities::{BankOffer, BankTransfer, Order, OrderStatus, Show};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::{OrderId, ShowId};
use crate::outcome::{BankField, BankObstacle, BankRefusal, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, request: &BankRequest) -> Decided {
    let user = caller.user()?;
    let name = checked_buyer(&request.name, request.email.as_deref(), &Default::default())?;
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    let is_buyer = order.user == user;
    let is_for_staff = request.email.is_some() || request.pay_by_ms.is_some();
    if !is_buyer {
        order = entry.permitted_hold(caller, id)?;
    } else if is_for_staff {
        return Err(Refusal::Forbidden.into());
    }
    let is_repeated = order.bank_transfer().is_some() && !is_for_staff;
    match order.status {
        OrderStatus::Created | OrderStatus::Complete if is_repeated => {
            return Ok(Reply::Order { order: id, version: order.version });
        }
        OrderStatus::Created => {}
        status => return Err(status.refusal(id).into()),
    }
    if order.total_minor() == 0 {
        return Err(Refusal::NothingToPay { order: id }.into());
    }
    let show_id = order.shows.first().filter(|_| order.season().is_none());
    let show_id = *show_id.ok_or(BankRefusal::NotAvailable(BankObstacle::NotOffered))?;
    let show = entry.show_required(show_id)?.clone();
    check_published(entry, show_id, &show)?;
    entry.check_no_open_payment(id, &order)?;
    let transfer = match is_buyer {
        true => of_buyer(entry, (id, &mut order), (show_id, &show), request)?,
        false => of_staff(entry, &order, &show, request)?,
    };
    if !name.is_empty() {
        entry.set_buyer_name(order.user, id, &name)?;
    }
    if order.bank_transfer() != Some(transfer) {
        entry.await_bank_transfer(id, &mut order, transfer, show.details.starts_ms)?;
    }
    Ok(Reply::Order { order: id, version: order.version })
}

fn new_transfer(show: &Show, now_ms: u64, pay_by_ms: u64) -> BankTransfer {
    BankTransfer {
        organiser: show.organiser.expect("the shows of an order are organised"),
        requested_ms: now_ms,
        pay_by_ms,
        addresses: 1,
        is_reminded: false,
        due_minor: 0,
        repaid_minor: 0,
    }
}

/// Checks a buyer's request, and saves its answers.
fn of_buyer<S: Write>(
    entry: &mut Entry<S>,
    (id, order): (OrderId, &mut Order),
    (show_id, show): (ShowId, &Show),
    request: &BankRequest,
) -> Result<BankTransfer, Stop> {
    let access = entry.state.bank_access(show.organiser.unwrap_or_default())?;
    let mut categories = Vec::new();
    for category in show.categories.iter().filter(|_| show.bank_terms().is_some()) {
        categories.push((*category, entry.category_required(*category)?.clone()));
    }
    let offer = BankOffer { id: show_id, show, access: &access, categories: &categories };
    let buyer = entry.user_required(order.user)?;
    let pay_by_ms = offer.for_order(&buyer, &entry.tickets_of(order)?, entry.now_ms());
    let pay_by_ms = pay_by_ms.map_err(BankRefusal::NotAvailable)?;
    let answered = entry.check_complete_answers(id, order, &request.answers)?;
    entry.check_as_seen(id, order)?;
    entry.save_answers(id, order, answered)?;
    Ok(new_transfer(show, entry.now_ms(), pay_by_ms))
}

/// Checks the request of staff, and sets its address.
fn of_staff<S: Write>(
    entry: &mut Entry<S>,
    order: &Order,
    show: &Show,
    request: &BankRequest,
) -> Result<BankTransfer, Stop> {
    let organiser = show.organiser.unwrap_or_default();
    entry.check_bank_permission(organiser)?;
    entry.state.bank_access(organiser)?.account.ok_or(BankRefusal::NotAvailable(BankObstacle::NotOffered))?;
    let (now_ms, starts_ms) = (entry.now_ms(), show.details.starts_ms);
    let before = order.bank_transfer();
    let pay_by_ms = match (request.pay_by_ms, before) {
        (Some(named_ms), _) if now_ms < named_ms && named_ms <= starts_ms => named_ms,
        (Some(_), _) => return Err(BankRefusal::Invalid(BankField::PayBy).into()),
        (None, Some(before)) => before.pay_by_ms,
        (None, None) => {
            let usual_ms = show.bank_terms().unwrap_or_default().pay_by_ms(starts_ms, now_ms);
            usual_ms.ok_or(BankRefusal::NotAvailable(BankObstacle::TooLate))?
        }
    };
    let saved = email::folded(&entry.state.address_of(order.user)?);
    let address = request.email.as_deref().filter(|address| email::folded(address) != saved);
    match address {
        None => entry.check_has_email(order.user)?,
        Some(address) if order.is_hold() && is_guest_of_only(entry, order.user, show.organiser)? => {
            set_guest_email::change(entry, order.user, None, address)?;
        }
        Some(_) => return Err(Refusal::AddressNotCorrectable.into()),
    }
    Ok(before.map_or(new_transfer(show, now_ms, pay_by_ms), |before| BankTransfer {
        pay_by_ms,
        addresses: before.addresses.saturating_add(address.is_some().into()),
        is_reminded: before.is_reminded && pay_by_ms == before.pay_by_ms,
        ..before
    }))
}

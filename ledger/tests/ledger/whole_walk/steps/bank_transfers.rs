//! Orders that are paid by bank transfer: in time, late, twice, with a wrong amount, or never.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{
    self, BankAccountEdit, BankRequest, ChangeFields, Confirmation, IssueFields, OrganiserFields,
};
use holdfast_ledger::entities::{
    BankAccess, BankAccount, BankTerms, CancelReason, IssueMethod, Order, OrderStatus, Show,
};
use holdfast_ledger::id::UserId;
use holdfast_ledger::query;

use super::super::plan::{Sent, Topic, opening, step};
use super::super::world::{DAY_MS, HOUR_MS, World};
use super::box_office::{at_counter, repayment_due, staff_order};
use super::sale::jump;
use super::{accounts, none, only_if, shows, whole};

const IBANS: [&str; 2] = ["DE89370400440532013000", "GB29NWBK60161331926819"];

pub const BANK_TRANSFERS: Topic = Topic {
    name: "bank transfers",
    steps: &[
        opening("SetTaggedOrganiser", 4, |w| permit(w, organiser(w, |it| !it.is_permitted)?, true)),
        opening("SetBankAccount", 4, |w| set_account(w, organiser(w, |it| it.is_permitted && it.account.is_none())?)),
        opening("ChangeTaggedShow", 4, |w| set_terms(w, |it| it.bank_terms().is_none())),
        opening("RequestVerification VerifyEmail", 6, accounts::verify),
        step("SetTaggedOrganiser SetBankAccount ChangeTaggedShow", 1, |w| match w.below(3) {
            0 => permit(w, organiser(w, |_| true)?, false),
            1 => set_account(w, organiser(w, |_| true)?),
            _ => set_terms(w, |_| true),
        }),
        step("Edit", 1, |w| {
            let edit = BankAccountEdit { holder: Some(w.name()), ..none() };
            let owner = w.staff(organiser(w, |it| it.account.is_some())?)?;
            w.one_of(owner, [command::Edit::BankAccount(edit).into_command()])
        }),
        step("RequestBankTransfer", 16, |w| {
            let is_offered = |show| w.show_of(show).is_some_and(|it| it.bank_terms().is_some());
            let is_open =
                |it: &Order| it.status == OrderStatus::Created && !it.waits_for_staff() && it.total_minor() > 0;
            let (order, row) = w.order(|it| is_open(it) && it.shows.iter().copied().any(is_offered))?;
            let request = Box::new(BankRequest { name: w.maybe(w.name()).unwrap_or_default(), ..none() });
            Some((w.actor(row.user)?, RequestBankTransfer { order, request, tagged: none() }))
        }),
        step("IssueOrHold", 1, |w| {
            let (staff, order) = staff_order(w, None)?;
            Some((staff, IssueOrHold { order: Box::new(order), tagged: none() }))
        }),
        step("RequestBankTransfer", 3, |w| {
            let (staff, _, order, _) = at_counter(w, |it| it.waits_for_staff() && it.status.holds_tickets())?;
            let pay_by_ms = w.maybe(w.now_ms() + w.any([HOUR_MS, DAY_MS, 3 * DAY_MS]));
            let request = Box::new(BankRequest { email: w.maybe(w.email()), pay_by_ms, ..none() });
            Some((staff, RequestBankTransfer { order, request, tagged: none() }))
        }),
        step("ConfirmHold", 4, |w| {
            let status = w.any([OrderStatus::Created, OrderStatus::Cancelled(CancelReason::Expired)]);
            let (staff, show, order, row) = at_counter(w, |it| is_transfer(it) && it.status == status)?;
            let method = IssueMethod::External;
            let paid_again = row.bank_transfer().filter(|it| it.repaid_minor > 0 && w.one_in(2)).map(|_| ());
            let total = Some(row.currency.display(row.total_minor() + w.any([0, 0, 0, 10])));
            let confirmation = Box::new(Confirmation { show, order, method, name: none(), email: None });
            Some((staff, ConfirmHold { confirmation, tagged: IssueFields { total, paid_again, ..none() } }))
        }),
        step("ConfirmHold", 8, |w| {
            let (staff, show, order, _) = at_counter(w, |it| it.awaits_bank_transfer() && meets_another_topic(w, it))?;
            let method = IssueMethod::External;
            let confirmation = Box::new(Confirmation { show, order, method, name: none(), email: None });
            Some((staff, ConfirmHold { confirmation, tagged: none() }))
        }),
        step("Tick", 2, |w| {
            let (_, order) = w.order(Order::awaits_bank_transfer)?;
            jump(w, w.any([order.bank_transfer()?.pay_by_ms, order.deadline_ms]))
        }),
        step("BeginPayment ExtendLock CancelOrder", 1, |w| {
            let (order, row) = w.order(Order::awaits_bank_transfer)?;
            only_if(row.awaits_bank_transfer())?;
            let pay = BeginPayment { order, token: "tok_visa".into() };
            w.one_of(w.actor(row.user)?, [pay, ExtendLock { order }, CancelOrder { order, version: None }])
        }),
        step("ReleaseHold RecordUnpaid", 1, |w| {
            let (staff, show, order, row) = at_counter(w, is_transfer)?;
            let release = ReleaseHold { order, version: None, tagged: none() };
            Some((staff, if row.is_sold() { RecordUnpaid { show, order, tagged: none() } } else { release }))
        }),
        step("RecordBankMoney", 3, |w| {
            let has_ended = |it: &Order| matches!(it.status, OrderStatus::Cancelled(_) | OrderStatus::Refunded);
            let (staff, show, order, _) = at_counter(w, |it| is_transfer(it) && has_ended(it))?;
            Some((staff, RecordBankMoney { show, order, amount: whole(w.any([0, 20, 30, 30])), tagged: none() }))
        }),
        step("RecordRepaid", 1, |w| repayment_due(w).map(|(staff, show, order)| (staff, RecordRepaid { show, order }))),
    ],
};

fn is_transfer(order: &Order) -> bool {
    order.bank_transfer().is_some()
}

/// Returns whether an order has a discount or day tickets, or its buyer is from before a restore.
fn meets_another_topic(w: &World, order: &Order) -> bool {
    let has_days = order.lines.iter().any(|line| w.ticket_of(line.ticket).tagged.days.is_some());
    order.tagged.discounts.is_some() || has_days || order.user.0.lineage() < w.state.meta().lineage
}

fn organiser(w: &World, fits: fn(&BankAccess) -> bool) -> Option<UserId> {
    w.show(|show| show.organiser.is_some_and(|it| fits(&w.state.bank_access(it).unwrap())))?.1.organiser
}

fn permit(w: &World, user: UserId, is_permitted: bool) -> Sent {
    let saved = query::organiser(&w.state, user).unwrap();
    let tagged = OrganiserFields { bank_transfers: Some(is_permitted) };
    Some((w.operator(), SetTaggedOrganiser { user, approved: saved.approved, shows_max: saved.shows_max, tagged }))
}

fn set_account(w: &World, organiser: UserId) -> Sent {
    let account = BankAccount { holder: w.name(), iban: w.any(IBANS).into(), note: none() };
    Some((w.staff(organiser)?, SetBankAccount { account: (!w.one_in(8)).then(|| account.into()), tagged: none() }))
}

fn set_terms(w: &World, fits: fn(&Show) -> bool) -> Sent {
    let (staff, show, row) = w.own_show(fits)?;
    let terms = BankTerms { days_to_pay: w.any([1, 1, 2, 7]), percent_max: w.any([25, 50, 50, 100]) };
    let tagged = ChangeFields { bank_transfer: Some((!w.one_in(8)).then_some(terms)), ..none() };
    let change = Box::new(shows::unchanged(&row));
    Some((staff, ChangeTaggedShow { show, version: None, change, all_dates: w.one_in(2), tagged }))
}

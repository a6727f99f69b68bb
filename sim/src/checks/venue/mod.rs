//! Checks of a venue: the rules of its prices and its discount, its box office, its holds, its receipts and its staff.
//! That the box office and the web together never sell a seat twice is part of the check `capacity`.

mod holds;
mod prices;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::entities::RefundChannel;
pub(super) use holds::holds;
pub(super) use prices::{discounts, has_used_up_code, prices};

use super::evidence::{Evidence, Receipt, Stage, Subject};
use super::lineages::index_of;
use crate::clients::history::Call;
use crate::clients::office::Office;
use crate::clients::request::Request;

/// Returns the calls about the venue.
fn calls(calls: &[Call]) -> impl Iterator<Item = (&Call, &Office)> {
    calls
        .iter()
        .filter_map(|call| if let Request::Office(office) = &call.request { Some((call, office)) } else { None })
}

fn has_succeeded(call: &Call) -> bool {
    call.answer.as_ref().is_some_and(|answer| answer.status < 300)
}

/// Checks that every acknowledged sale at the box office is a complete order, and that no call has issued two.
pub fn box_office(evidence: &Evidence) -> Vec<String> {
    let (users, mut wrong) = (evidence.users(), Vec::new());
    let mut requested: BTreeMap<&str, usize> = BTreeMap::new();
    for (call, _) in calls(&evidence.calls).filter(|(_, office)| matches!(office, Office::Issue { .. })) {
        let answer = call.answer.as_ref();
        // A clerk who is removed right after a sale is not shown its order.
        let is_rejected = call.attempts == 1 && answer.is_some_and(|answer| matches!(answer.status, 400 | 409));
        if let Some(clerk) = users.get(&call.client).filter(|_| !is_rejected) {
            *requested.entry(*clerk).or_default() += 1;
        }
        if let Some(order) = answer.filter(|_| has_succeeded(call)).and_then(|answer| answer.id.as_ref())
            && !(evidence.venue.issued.contains_key(order)
                && evidence.orders.get(order).is_some_and(|end| end.complete))
        {
            wrong.push(format!("order {order} was issued, and is not a complete order of the box office"));
        }
    }
    for (order, clerk) in evidence.venue.issued.iter().filter(|(order, _)| !evidence.venue.holds.contains(*order)) {
        match requested.get_mut(clerk.as_str()).filter(|left| **left > 0) {
            Some(left) => *left -= 1,
            None => wrong.push(format!("{clerk} has issued order {order} without a call of its own")),
        }
    }
    wrong
}

/// Checks that the provider pays out nothing that it has not received. It knows no issued order, and the refund of one is
/// done only when staff have recorded that they repaid it.
pub fn payouts(evidence: &Evidence) -> Vec<String> {
    let mut wrong = Vec::new();
    for (intent, line) in &evidence.charges {
        if evidence.venue.issued.contains_key(&line.order) {
            wrong.push(format!("order {} was issued at the box office, and the provider has {intent}", line.order));
        }
    }
    let repaid: BTreeSet<&String> = calls(&evidence.calls)
        .chain(calls(&evidence.lost))
        .filter_map(|(_, office)| match office {
            Office::RefundShowOrder { order, .. } | Office::RecordRepaid { order, .. } => Some(order),
            _ => None,
        })
        .collect();
    for row in &evidence.events.rows {
        let Subject::Refund(refund) = &row.subject else { continue };
        let (id, order) = (&row.entity, &refund.order);
        let problem =
            match (evidence.venue.issued.contains_key(order), refund.channel == Some(RefundChannel::BoxOffice)) {
                _ if refund.amount_minor() == 0 => continue,
                (true, false) => "goes through the provider, which never had the money",
                (false, true) => "is left to the box office, which never had the money",
                (true, true) if refund.is_done && !repaid.contains(order) => "is done, and nobody has repaid it",
                _ => continue,
            };
        wrong.push(format!("refund {id} of order {order} {problem}"));
    }
    wrong
}

/// Checks that each seller's numbers run from 1 without a gap or a repeat in each series, that each paid order of the venue
/// has one receipt and each of its refunds a credit note, and that a number which a buyer has seen stays with their
/// order.
pub fn receipts(evidence: &Evidence) -> Vec<String> {
    let all = &evidence.venue.receipts;
    let mut series: BTreeMap<(&str, &str), Vec<u64>> = BTreeMap::new();
    all.iter().for_each(|it| series.entry((&it.seller, &it.series)).or_default().push(it.number));
    let mut wrong = Vec::new();
    for ((seller, series), mut numbers) in series {
        numbers.sort_unstable();
        if let Some((next, number)) = (1..).zip(numbers).find(|(next, number)| next != number) {
            wrong.push(format!("series {series} of {seller} has the number {number} where {next} is next"));
        }
    }
    for sale in all.iter().filter(|it| it.is_sale) {
        if evidence.venue.unnumbered.contains(&(sale.seller.clone(), sale.order.clone())) {
            wrong.push(format!("order {} has a receipt, and a refund without a credit note", sale.order));
        }
    }
    let shows: BTreeSet<&str> = calls(&evidence.calls)
        .filter_map(
            |(_, office)| if let Office::CreatePricedCategory { show, .. } = office { Some(&**show) } else { None },
        )
        .collect();
    for (order, end) in evidence.orders.iter().filter(|(_, end)| end.complete && end.total_minor > 0) {
        let is_of_venue = |ticket: &String| evidence.shows.show_of(ticket).is_some_and(|show| shows.contains(show));
        let count = all.iter().filter(|it| it.order == *order && it.is_sale).count();
        if end.tickets.iter().any(is_of_venue) && count != 1 {
            wrong.push(format!("order {order} has {count} receipts"));
        }
    }
    for (call, office) in calls(&evidence.calls) {
        let (Office::ReadReceipts { order }, Some(answer)) = (office, &call.answer) else { continue };
        for (series, number) in &answer.receipts {
            let is_it = |it: &Receipt| (&it.order, &it.series, it.number) == (order, series, *number);
            if !all.iter().any(is_it) {
                wrong.push(format!("order {order} had the number {number} of series {series}, and has lost it"));
            }
        }
    }
    wrong
}

/// One time of a clerk on the staff.
struct Term<'a> {
    client: u32,
    /// The index of the invitation.
    from: u64,
    /// The call that has removed it, if the owner got its response.
    removal: Option<&'a Call>,
}

/// Checks that a clerk changes nothing from the log index of their removal on, until they accept another invitation.
pub fn staff(evidence: &Evidence) -> Vec<String> {
    let removal_of = |id: &String| {
        let mut removals = calls(&evidence.calls).filter(|(call, _)| has_succeeded(call));
        let removal = removals.find(|(_, it)| matches!(it, Office::RemoveStaff { invitation } if invitation == id));
        removal.map(|(call, _)| call)
    };
    let mut terms = Vec::new();
    // An acceptance whose response a restore has undone may have been decided before the backup.
    for (call, office) in calls(&evidence.calls).chain(calls(&evidence.lost)) {
        if let Office::AcceptInvitation { invitation, .. } = office {
            let from = index_of(invitation).unwrap_or(0);
            terms.push((call.invoked_ns, Term { client: call.client, from, removal: removal_of(invitation) }));
        }
    }
    let (users, mut wrong) = (evidence.users(), Vec::new());
    for (order, clerk) in &evidence.venue.issued {
        let mut rows =
            evidence.events.rows.iter().filter(|row| row.entity == *order && evidence.venue.holds.contains(order));
        let confirmation = rows.find(|row| matches!(row.subject, Subject::Order { stage: Stage::Sold, .. }));
        let index = confirmation.map(|row| row.index).or(index_of(order)).unwrap_or(0);
        let covers = |term: &Term| {
            let until = term.removal.and_then(|call| call.answer.as_ref()?.log_index).unwrap_or(u64::MAX);
            users.get(&term.client) == Some(&clerk.as_str()) && (term.from..=until).contains(&index)
        };
        if !terms.iter().any(|(_, term)| covers(term)) {
            wrong.push(format!("{clerk} has issued order {order} at index {index}, and was not on the staff"));
        }
    }
    for (call, office) in calls(&evidence.calls).filter(|(call, _)| has_succeeded(call)) {
        let covers = |(accepted_ns, term): &(u64, Term)| {
            let removed_ns = term.removal.and_then(|removal| removal.returned_ns).unwrap_or(u64::MAX);
            term.client == call.client && (*accepted_ns..=removed_ns).contains(&call.invoked_ns)
        };
        let needs_staff = matches!(
            office,
            Office::Hold { .. }
                | Office::ReleaseHold { .. }
                | Office::RefundShowOrder { .. }
                | Office::RecordRepaid { .. }
        );
        if needs_staff && !terms.iter().any(covers) {
            wrong.push(format!("client {} was not on the staff, and has done {office:?}", call.client));
        }
    }
    wrong
}

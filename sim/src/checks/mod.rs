//! The checks: each compares the evidence of a run with one guarantee, and each has a test with evidence that must
//! fail.
//!
//! The evidence consists of the clients' responses, the final state of every machine, and the provider's records. The
//! checks share no code with the ledger, except `invariants`, which reports the ledger's own full scan.
//!
//! Only those of [inside] look into running nodes. The [observer](crate::world::observer) compares states at the same
//! index, the leaders of a term and ledger time during the run.

mod after_sale;
mod answers;
mod charges;
pub mod errands;
mod events;
pub mod evidence;
pub mod inside;
mod journal;
pub mod lineages;
pub mod linearizability;
mod listings;
mod locks;
pub mod payout_evidence;
mod policy;
mod room;
pub mod room_evidence;
mod sales;
mod shows;
#[cfg(test)]
mod tests;
mod time;
mod trading;
mod venue;

use std::collections::BTreeMap;

use evidence::{End, Evidence};

use crate::finding::{Class, Finding};

/// One promise and its check, which returns violations as sentences.
pub struct Check {
    pub name: &'static str,
    /// The class of its findings.
    pub class: Class,
    pub judge: CheckFn,
}

type CheckFn = fn(&Evidence) -> Vec<String>;

impl Check {
    const fn safety(name: &'static str, judge: CheckFn) -> Check {
        Check { name, class: Class::Safety, judge }
    }

    const fn liveness(name: &'static str, judge: CheckFn) -> Check {
        Check { name, class: Class::Liveness, judge }
    }
}

/// All checks.
pub const CHECKS: &[Check] = &[
    Check::safety("invariants", invariants),
    Check::safety("replicas", replicas),
    Check::safety("purchases", sales::purchases),
    Check::safety("sold once", sales::sold_once),
    Check::safety("charges", charges::charges),
    Check::safety("authorisations", inside::authorizations),
    Check::safety("at most once", sales::at_most_once),
    Check::safety("leases", locks::leases),
    Check::safety("lock limits", policy::lock_limits),
    Check::safety("restrictions", policy::restrictions),
    Check::safety("real time", answers::real_time),
    Check::safety("answers", answers::answers),
    Check::safety("503 codes", answers::unavailable),
    Check::safety("refusals", sales::refusals),
    Check::liveness("nothing left open", nothing_left_open),
    Check::safety("releases", sales::releases),
    Check::safety("admissions", trading::codes::admissions),
    Check::safety("refund requests", after_sale::refund_requests),
    Check::safety("offers", locks::offers),
    Check::safety("events", events::events),
    Check::safety("stream", events::stream),
    Check::safety("listeners", events::listeners),
    Check::safety("mails", events::mails),
    Check::safety("mirror", events::mirror),
    Check::safety("bans", events::bans),
    Check::safety("ledger time", time::ledger_time),
    Check::safety("pace", time::pace),
    Check::safety("one order", linearizability::linearizable),
    Check::safety("restores", answers::restores),
    Check::safety("migration", listings::migration),
    Check::safety("seats", listings::seats),
    Check::safety("seen seats", listings::seen_seats),
    Check::safety("capacity", shows::capacity),
    Check::safety("stock", shows::stock),
    Check::safety("best available", shows::best_available),
    Check::safety("buyer limit", shows::buyer_limit),
    Check::safety("guests", shows::guests),
    Check::safety("codes", trading::codes::codes),
    Check::safety("refunds", trading::refunds::refunds),
    Check::safety("balances", trading::balances::balances),
    Check::safety("movements", journal::movements),
    Check::safety("journals", journal::journals),
    Check::safety("debts", journal::debts),
    Check::safety("transfers", |evidence| evidence.payouts.overpaid()),
    Check::safety("deliveries", |evidence| evidence.payouts.unsent()),
    Check::safety("resales", trading::refunds::resales),
    Check::safety("cancellations", trading::cancellations::cancellations),
    Check::safety("prices", venue::prices),
    Check::safety("box office", venue::box_office),
    Check::safety("holds", venue::holds),
    Check::safety("payouts", venue::payouts),
    Check::safety("receipts", venue::receipts),
    Check::safety("staff", venue::staff),
    Check::safety("passes", room::passes),
    Check::safety("frontier", room::frontier),
    Check::safety("ranks", room::ranks),
    Check::safety("lottery", room::lottery),
    Check::liveness("room progress", room::progress),
    Check::safety("read indexes", inside::read_indexes),
    Check::safety("proposals", inside::proposals),
    Check::safety("durability", inside::durability),
    Check::safety("keys", inside::keys),
    Check::safety("lines", inside::lines),
    Check::safety("waiting lists", inside::waiting_lists),
    Check::safety("server errors", errands::server_errors),
    Check::safety("rules", errands::rules),
];

/// Returns the findings of all checks.
pub fn judge(evidence: &Evidence) -> Vec<Finding> {
    let findings = |&Check { name, class, judge }: &Check| {
        judge(evidence).into_iter().map(move |text| Finding { class, check: Some(name), text })
    };
    CHECKS.iter().flat_map(findings).collect()
}

/// Checks that full scans find no violation: of every machine's last state, and of some states during the run, in which
/// locks, payments and jobs are still open.
fn invariants(evidence: &Evidence) -> Vec<String> {
    let of = |end: &End| end.violations.iter().map(|what| format!("n{}: {what}", end.number)).collect::<Vec<_>>();
    let earlier = evidence.inside.violations.iter().map(|(index, what)| format!("at index {index}: {what}"));
    evidence.ends.iter().flat_map(of).chain(earlier).collect()
}

/// Checks that all machines have the same state at the same index.
fn replicas(evidence: &Evidence) -> Vec<String> {
    let mut states: BTreeMap<u64, (u32, u128)> = BTreeMap::new();
    let mut wrong = Vec::new();
    for end in &evidence.ends {
        let (first, hash) = *states.entry(end.index).or_insert((end.number, end.hash));
        if hash != end.hash {
            wrong.push(format!("n{first} and n{} differ at index {}", end.number, end.index));
        }
    }
    wrong
}

/// Checks that after a quiet time every lock has ended and every payment is decided.
fn nothing_left_open(evidence: &Evidence) -> Vec<String> {
    let live = evidence
        .orders
        .iter()
        .filter(|(_, order)| order.live)
        .map(|(id, _)| format!("order {id} still holds its lock"));
    let locked = evidence.tickets.iter().filter(|(_, end)| end.locked_by.is_some());
    live.chain(locked.map(|(id, end)| format!("ticket {id} is still locked by {:?}", end.locked_by))).collect()
}

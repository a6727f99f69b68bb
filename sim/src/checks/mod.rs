//! The checks: each compares the evidence of a run with one guarantee, and each has a test with evidence that must
//! fail.
//!
//! The evidence consists of the clients' responses, the final state of every machine, and the provider's records. The
//! checks share no code with the ledger, except `invariants`, which reports the ledger's own full scan.
//!
//! Only those of [inside] look into running nodes. The [observer](crate::world::observer) compares states at the same
//! index during the run, and `world::consensus` judges each vote, victory and commit.

mod after_sale;
mod answers;
mod charges;
mod events;
pub mod evidence;
pub mod inside;
mod journal;
pub mod lineages;
pub mod linearizability;
mod listings;
mod locks;
pub mod payout_evidence;
mod payouts;
mod policy;
pub mod requests;
pub mod responses;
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

pub use events::relay;
use evidence::{End, Evidence};

use crate::clients::request::Request;
use crate::finding::{Class, Finding};
use crate::schedule::from_seed::WorldKind;

/// One promise and its check, which returns violations as sentences.
pub struct Check {
    pub name: &'static str,
    /// The class of its findings.
    pub class: Class,
    pub judge: CheckFn,
    /// The world whose seeds must give it something to judge. `None` if only a scenario does.
    pub world: Option<WorldKind>,
    /// Returns whether a run gives it something to judge.
    pub applies: fn(&Evidence) -> bool,
    /// Whether it has a model of every request that changes its subject. It then leaves out the runs with walkers.
    pub has_model: bool,
}

type CheckFn = fn(&Evidence) -> Vec<String>;

const fn safety(name: &'static str, judge: CheckFn, world: Option<WorldKind>, applies: fn(&Evidence) -> bool) -> Check {
    Check { name, class: Class::Safety, judge, world, applies, has_model: false }
}

const fn liveness(check: Check) -> Check {
    Check { class: Class::Liveness, ..check }
}

const fn modelled(check: Check) -> Check {
    Check { has_model: true, ..check }
}

const FEATURE: Option<WorldKind> = Some(WorldKind::Feature);
const CLUSTER: Option<WorldKind> = Some(WorldKind::Cluster);
const MONEY: Option<WorldKind> = Some(WorldKind::Money);
const SHOP: Option<WorldKind> = Some(WorldKind::Shop);

/// The checks that are made during a run, and the work that must end after it. Seeds of `cluster` reach all of them.
pub const DURING_THE_RUN: [&str; 18] = [
    "votes",
    "leaders",
    "commits",
    "successors",
    "writes",
    "progress",
    "relay",
    "broker drill",
    "failover",
    "archives",
    "raises",
    "moves",
    "read times",
    "reports",
    "changes",
    "rest",
    "stops",
    "directories",
];

/// All checks after a run.
pub const CHECKS: &[Check] = &[
    safety("invariants", invariants, CLUSTER, |it| !it.ends.is_empty()),
    safety("replicas", replicas, CLUSTER, |it| it.ends.len() > 1),
    safety("purchases", sales::purchases, MONEY, |it| it.has("pay")),
    safety("sold once", sales::sold_once, MONEY, |it| it.has("order:completed")),
    safety("charges", charges::charges, MONEY, |it| !it.charges.is_empty()),
    safety("authorisations", inside::authorizations, MONEY, |it| it.has("order:reinstated")),
    modelled(safety("at most once", sales::at_most_once, CLUSTER, |it| {
        it.answered().any(|(_, answer)| answer.replayed)
    })),
    safety("leases", locks::leases, CLUSTER, |it| it.has("expiration:complete")),
    safety("lock limits", policy::lock_limits, CLUSTER, |it| it.has_code("too_many_locks")),
    safety("restrictions", policy::restrictions, SHOP, |it| it.has("place-best")),
    safety("real time", answers::real_time, CLUSTER, |it| it.has("read-ticket")),
    safety("answers", answers::answers, CLUSTER, |it| it.answered().next().is_some()),
    safety("503 codes", answers::unavailable, CLUSTER, |it| it.answered().any(|(call, _)| call.undone > 0)),
    safety("refusals", sales::refusals, MONEY, |it| it.has_code("ticket_sold")),
    liveness(safety("nothing left open", nothing_left_open, CLUSTER, |it| {
        it.events.at_rest && it.has("order:created")
    })),
    safety("releases", sales::releases, SHOP, |it| it.has("release-lock")),
    modelled(safety("admissions", trading::codes::admissions, SHOP, |it| it.has("admit-ticket") || it.has("scan"))),
    modelled(safety("refund requests", after_sale::refund_requests, SHOP, |it| it.has("ask-refund"))),
    safety("offers", locks::offers, CLUSTER, |it| it.answered().any(|(_, answer)| answer.offered_until_ms.is_some())),
    safety("events", events::events, CLUSTER, |it| !it.events.rows.is_empty()),
    safety("stream", events::stream, CLUSTER, |it| !it.events.stream.is_empty()),
    safety("listeners", events::listeners, CLUSTER, |it| !it.events.heard.is_empty()),
    modelled(safety("mails", events::mails, SHOP, |it| !it.events.mails.is_empty())),
    safety("dead letters", |it| it.events.dead_letters.clone(), SHOP, |it| !it.events.mails.is_empty()),
    modelled(safety("mirror", events::mirror, SHOP, |it| !it.events.copy.is_empty())),
    safety("bans", events::bans, SHOP, |it| it.has("user:banned")),
    safety("ledger time", time::ledger_time, CLUSTER, |it| it.has("order:created")),
    safety("pace", time::pace, CLUSTER, |it| it.clock_lag_max_ms.is_some() && it.has("place-order")),
    safety("one order", linearizability::linearizable, CLUSTER, |it| it.has("change-price") && it.has("place-order")),
    safety("restores", answers::restores, CLUSTER, |it| !it.lost.is_empty()),
    safety("migration", listings::migration, SHOP, |it| !it.shows.listings.is_empty()),
    safety("seats", listings::seats, SHOP, |it| it.has_code("seat_taken")),
    safety("seen seats", listings::seen_seats, SHOP, |it| it.has_code("ticket_changed")),
    modelled(safety("capacity", shows::capacity, SHOP, |it| it.has("set-capacity"))),
    modelled(safety("days", shows::days, FEATURE, shows::has_full_day)),
    modelled(safety("stock", shows::stock, SHOP, |it| it.has("read-show"))),
    safety("best available", shows::best_available, SHOP, |it| it.has("add-seats") && it.has("place-best")),
    safety("buyer limit", shows::buyer_limit, SHOP, |it| it.has_code("buyer_limit")),
    safety("guests", shows::guests, SHOP, |it| it.calls.iter().any(|call| call.request == Request::ClaimGuest)),
    modelled(safety("codes", trading::codes::codes, MONEY, |it| it.has("transfer:accepted"))),
    modelled(safety("refunds", trading::refunds::refunds, MONEY, |it| it.has("refund:requested"))),
    modelled(safety("balances", trading::balances::balances, MONEY, |it| it.has("refund:updated"))),
    safety("movements", journal::movements, MONEY, has_journals_at_rest),
    safety("journals", journal::journals, MONEY, |it| it.journals.values().any(|states| states.len() > 1)),
    safety("debts", journal::debts, MONEY, |it| has_journals_at_rest(it) && it.has("refund:recorded")),
    safety(
        "reconciliation",
        |it| it.payments.audit.clone().unwrap_or_default(),
        MONEY,
        |it| it.payments.audit.is_some(),
    ),
    safety("retries", requests::retries, MONEY, |it| !it.payments.log.is_empty()),
    safety("calm payments", requests::calm_payments, FEATURE, |it| it.payments.is_calm),
    modelled(safety("transfers", payouts::transfers, MONEY, |it| !it.payouts.transfers.is_empty())),
    modelled(safety("deliveries", |it| it.payouts.unsent(), MONEY, |it| !it.payouts.deliveries.is_empty())),
    safety("resales", trading::refunds::resales, MONEY, |it| it.has("resale:sold")),
    modelled(safety("cancellations", trading::cancellations::cancellations, MONEY, |it| it.has("show:cancelled"))),
    modelled(safety("prices", venue::prices, SHOP, |it| it.has("place-parts"))),
    modelled(safety("discounts", venue::discounts, FEATURE, venue::has_used_up_code)),
    modelled(safety("box office", venue::box_office, SHOP, |it| it.has("issue"))),
    modelled(safety("holds", venue::holds, SHOP, |it| it.has("confirm-hold"))),
    modelled(safety("payouts", venue::payouts, SHOP, |it| it.has("issue") && it.has("refund-show-order"))),
    safety("receipts", venue::receipts, SHOP, |it| !it.venue.receipts.is_empty()),
    modelled(safety("staff", venue::staff, SHOP, |it| it.has("remove-staff"))),
    safety("passes", room::passes, SHOP, |it| it.rooms.passes().next().is_some()),
    safety("frontier", room::frontier, SHOP, |it| !it.rooms.statuses.is_empty()),
    safety("ranks", room::ranks, SHOP, |it| !it.rooms.tokens.is_empty()),
    safety("lottery", room::lottery, None, |it| it.rooms.tokens.len() >= room::LOTTERY_TOKENS_MIN),
    liveness(safety("room progress", room::progress, SHOP, |it| !it.rooms.shows.is_empty())),
    safety("read indexes", inside::read_indexes, CLUSTER, |it| !it.inside.reads.is_empty()),
    safety("proposals", inside::proposals, CLUSTER, |it| !it.inside.proposals.is_empty()),
    safety("durability", inside::durability, CLUSTER, |it| !it.inside.claims.is_empty()),
    safety("keys", inside::keys, CLUSTER, |it| it.answered().any(|(_, answer)| answer.replayed)),
    safety("lines", inside::lines, CLUSTER, |it| it.has("line:offered")),
    safety("waiting lists", inside::waiting_lists, SHOP, |it| it.has("join-waiting-list")),
    safety("replacements", inside::replacements, FEATURE, inside::has_rejected_replacement),
    safety("decisions", responses::decisions, FEATURE, Evidence::has_walkers),
    safety("server errors", responses::server_errors, SHOP, |it| !it.exchanges.is_empty()),
    safety("rules", responses::rules, SHOP, |it| it.exchanges.iter().any(|exchange| exchange.is_forbidden)),
];

fn has_journals_at_rest(evidence: &Evidence) -> bool {
    evidence.events.at_rest && evidence.books.values().any(|end| end.journal.is_some())
}

fn checks_of(evidence: &Evidence) -> impl Iterator<Item = &'static Check> {
    CHECKS.iter().filter(|check| !check.has_model || !evidence.has_walkers())
}

/// Returns the checks that have something to judge.
pub fn judged(evidence: &Evidence) -> impl Iterator<Item = &'static str> {
    checks_of(evidence).filter(|check| (check.applies)(evidence)).map(|check| check.name)
}

/// Returns the checks that the seeds of a world must give something to judge.
pub fn required_in(world: WorldKind) -> impl Iterator<Item = &'static str> {
    let during = DURING_THE_RUN.into_iter().filter(move |_| world == WorldKind::Cluster);
    during.chain(CHECKS.iter().filter(move |check| check.world == Some(world)).map(|check| check.name))
}

/// Returns the findings of all checks.
pub fn judge(evidence: &Evidence) -> Vec<Finding> {
    let findings = |&Check { name, class, judge, .. }: &Check| {
        judge(evidence).into_iter().map(move |text| Finding { class, check: Some(name), text })
    };
    checks_of(evidence).flat_map(findings).collect()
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

/// Checks that after a quiet time every lock has ended, unless it is one that lasts for hours.
fn nothing_left_open(evidence: &Evidence) -> Vec<String> {
    let is_overdue = |order: &String| !evidence.long_locks.contains(order);
    let live = evidence
        .orders
        .iter()
        .filter(|(id, order)| order.live && is_overdue(id))
        .map(|(id, _)| format!("order {id} still holds its lock"));
    let locked = evidence.tickets.iter().filter(|(_, end)| end.locked_by.as_ref().is_some_and(is_overdue));
    live.chain(locked.map(|(id, end)| format!("ticket {id} is still locked by {:?}", end.locked_by))).collect()
}

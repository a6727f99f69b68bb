//! The check of the provider's transfers to sellers.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{Evidence, Subject};
use super::lineages::{index_of, lineage_of_index};
use crate::clients::private_sale::FEE_PERCENT;

/// Checks that no seller gets more than the ledger has requested or than their buyers have paid, and that the ledger has
/// booked each transfer.
pub fn transfers(evidence: &Evidence) -> Vec<String> {
    let mut wrong = evidence.payouts.overpaid();
    let mut received: BTreeMap<String, u64> = BTreeMap::new();
    for transfer in &evidence.payouts.transfers {
        *received.entry(transfer.seller.to_string()).or_default() += transfer.amount_minor;
        // A restored ledger pauses payouts, and books the transfers of earlier lineages when they go on.
        let lineage = index_of(&transfer.payout.to_string()).map(lineage_of_index);
        let is_due = evidence.events.at_rest && lineage == Some(evidence.events.lineage.into());
        if is_due && evidence.payouts.booked_minor.get(&transfer.payout) != Some(&transfer.amount_minor) {
            wrong.push(format!("the transfer of payout {} is not booked", transfer.payout));
        }
    }
    // A restore may undo the policy that sets the fee.
    let share_percent = if evidence.ended_lineages.is_empty() { 100 - FEE_PERCENT } else { 100 };
    for (seller, received_minor) in received {
        let earned_minor = paid_for(evidence, &seller) * share_percent / 100;
        if received_minor > earned_minor {
            wrong.push(format!("seller {seller} has got {received_minor}, and has earned {earned_minor}"));
        }
    }
    wrong
}

/// Returns what the provider has taken for a seller's tickets, in any lineage.
fn paid_for(evidence: &Evidence, seller: &str) -> u64 {
    let rows = || evidence.events.rows.iter().chain(&evidence.events.lost);
    let own: BTreeSet<&String> =
        rows().filter(|row| row.kind == "ticket:created" && row.user == seller).map(|row| &row.entity).collect();
    let share_of = |order: &String| {
        rows().filter(|row| row.entity == *order).find_map(|row| {
            let Subject::Order { tickets, prices_minor, .. } = &row.subject else { return None };
            Some(
                tickets
                    .iter()
                    .zip(prices_minor)
                    .filter(|(it, _)| own.contains(it))
                    .map(|(_, price)| price)
                    .sum::<u64>(),
            )
        })
    };
    evidence.charges.values().filter(|line| line.captures > 0).filter_map(|line| share_of(&line.order)).sum()
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::id::{Id, PayoutId, UserId};
    use holdfast_services::payments::payout_provider::NewTransfer;

    use super::*;
    use crate::checks::evidence::{Row, Stage};
    use crate::checks::tests::example::line;
    use crate::world::bank::ChargeStatus;

    /// Returns the findings about a transfer that the ledger has requested, to a seller whose buyer has paid 2,000.
    fn findings(amount_minor: u64, is_booked: bool) -> usize {
        let (payout, seller) = (PayoutId(Id::mint(0, 9, 0)), UserId(Id::mint(0, 1, 0)));
        let mut evidence = Evidence::default();
        let (tickets, prices_minor) = (vec!["t1".into()], vec![2_000]);
        let subject = Subject::Order { tickets, prices_minor, stage: Stage::Sold, refunded_minor: 0 };
        let ticket =
            Row { kind: "ticket:created".into(), entity: "t1".into(), user: seller.to_string(), ..Row::default() };
        evidence.events.rows = vec![ticket, Row { entity: "o1".into(), subject, ..Row::default() }];
        evidence.events.at_rest = true;
        evidence.charges.insert("pi_1".into(), line("o1", ChargeStatus::Captured));
        let currency = "USD".parse().unwrap();
        evidence.payouts.transfers.push(NewTransfer { payout, seller, currency, amount_minor, account: String::new() });
        evidence.payouts.limits_minor.insert(payout, amount_minor);
        evidence.payouts.booked_minor.extend(is_booked.then_some((payout, amount_minor)));
        transfers(&evidence).len()
    }

    #[test]
    fn a_transfer_beyond_the_earnings_or_without_a_booking_is_found() {
        assert_eq!([findings(1_800, true), findings(1_801, true), findings(1_800, false)], [0, 1, 1]);
    }
}

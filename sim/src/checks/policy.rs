//! Checks of the ledger's limits and restrictions: those that are set hold, and no other rejects a request.

use std::collections::BTreeMap;

use super::evidence::{Evidence, Stage, Subject};

/// The rejections by restrictions that no client sets, or by dates that no run reaches.
const UNFOUNDED_CODES: &[&str] = &[
    "account_too_new",
    "charge_too_old",
    "currencies_differ",
    "gate_revoked",
    "organiser_not_approved",
    "resale_forbidden",
    "sale_ended",
    "seller_not_approved",
    "verified_account_required",
];

/// Checks that no buyer locks more tickets than the policy allows, in one order or in all. The seat of a season
/// counts once, whatever the number of its dates. A lock counts for whoever has its order now.
pub fn lock_limits(evidence: &Evidence) -> Vec<String> {
    let mut locks: BTreeMap<&str, (&str, u32)> = BTreeMap::new();
    let mut wrong = Vec::new();
    for row in evidence.events.rows.iter().filter(|row| !evidence.venue.is_of_staff(&row.entity)) {
        let Subject::Order { tickets, stage, .. } = &row.subject else { continue };
        let quantity = evidence.shows.season_seats.get(&row.entity).copied().unwrap_or(tickets.len()) as u32;
        match stage {
            Stage::Locked => locks.insert(&row.entity, (&row.user, quantity)),
            _ => locks.remove(row.entity.as_str()),
        };
        let locked: u32 = locks.values().filter(|(user, _)| *user == row.user).map(|(_, quantity)| quantity).sum();
        if evidence.order_tickets_max.is_some_and(|max| quantity > max)
            || evidence.user_locks_max.is_some_and(|max| locked > max)
        {
            wrong.push(format!("order {} has {quantity} tickets, and its buyer {locked} locks", row.entity));
        }
    }
    wrong
}

/// Checks that nobody is rejected by a restriction that does not apply.
pub fn restrictions(evidence: &Evidence) -> Vec<String> {
    let rejections = evidence.answered().filter_map(|(call, response)| Some((call, response.code.as_deref()?)));
    let unfounded = rejections.filter(|(_, code)| UNFOUNDED_CODES.contains(code) && !evidence.clocks_misled);
    unfounded.map(|(call, code)| format!("{:?} was rejected with {code}", call.request)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::evidence::Row;
    use crate::clients::history::CallResult;
    use crate::clients::request::Request;
    use crate::clients::tests::{answer, call};

    #[test]
    fn locks_beyond_either_limit_are_seen() {
        // An order is its name, after that of its buyer if it has moved to them.
        let findings = |events: &[(&str, usize, Stage)]| {
            let mut evidence = Evidence { order_tickets_max: Some(2), user_locks_max: Some(3), ..Evidence::default() };
            evidence.shows.season_seats = [("season".into(), 2)].into();
            for &(order, quantity, stage) in events {
                let tickets = vec![String::new(); quantity];
                let subject = Subject::Order { tickets, prices_minor: Vec::new(), stage, refunded_minor: 0 };
                let (user, order) = order.split_once(' ').unwrap_or(("", order));
                evidence.events.rows.push(Row { entity: order.into(), user: user.into(), subject, ..Row::default() });
            }
            lock_limits(&evidence).len()
        };
        assert_eq!(findings(&[("a", 2, Stage::Locked), ("a", 2, Stage::Sold), ("b", 2, Stage::Locked)]), 0);
        assert_eq!(findings(&[("a", 2, Stage::Locked), ("b", 2, Stage::Locked)]), 1);
        assert_eq!(findings(&[("a", 2, Stage::Locked), ("ann a", 2, Stage::Locked), ("b", 2, Stage::Locked)]), 0);
        assert_eq!(findings(&[("a", 3, Stage::Locked)]), 1);
        assert_eq!(findings(&[("season", 6, Stage::Locked), ("b", 1, Stage::Locked)]), 0);
        assert_eq!(findings(&[("season", 6, Stage::Locked), ("b", 2, Stage::Locked)]), 1);
    }

    #[test]
    fn a_sale_that_ends_years_early_is_seen() {
        let findings = |code: &str| {
            let request = Request::PlaceOrder { ticket: "t1".into(), price_minor: 500 };
            let response = CallResult { code: Some(code.into()), ..answer(409, 1, "") };
            restrictions(&Evidence { calls: vec![call(1, request, (0, 1), response)], ..Evidence::default() }).len()
        };
        assert_eq!(["ticket_sold", "sale_ended"].map(findings), [0, 1]);
    }
}

//! The scope of an attempt's idempotency keys at the provider. Since version 10 of the cluster.
//!
//! Two shops may share an account at the provider, and have the same ids. So each key contains the id of one of the
//! shop's keys for the payments service. Without a scope, an instance uses the key with which it signs in. Instances
//! overlap while that key is replaced, and would then each pay the same refund.
//!
//! So the ledger stores the scope when an attempt begins, and never changes it midway. It takes the newest key, which
//! a service of an older release most likely uses too. An attempt that has begun before the raise has no scope.

use crate::entities::{OrderRefund, RefundStatus, Service};
use crate::entry::Entry;
use crate::query;
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Returns the scope of an attempt that begins now.
    pub(super) fn key_scope(&self) -> Result<Option<String>, StoreError> {
        if !self.has(Feature::KeyScopes) {
            return Ok(None);
        }
        let keys = query::service_keys(self.state)?.into_iter().filter(|(_, key)| key.service == Service::Payments);
        Ok(keys.max_by_key(|(_, key)| key.registered_ms).map(|(id, _)| id))
    }

    /// Gives a refund its scope if this change begins an attempt. Later attempts keep that scope.
    pub(super) fn scope_refund(
        &self,
        stored: Option<&OrderRefund>,
        refund: &mut OrderRefund,
    ) -> Result<(), StoreError> {
        let has_begun = stored.is_some_and(|it| it.status.is_at_provider() && it.attempt == refund.attempt);
        if refund.status == RefundStatus::Requested && !has_begun && refund.tagged.key_scope.is_none() {
            refund.tagged.key_scope = self.key_scope()?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, ChargeReport, Command, ListedRefund, RefundPart, Rejection, ReportedState};
    use crate::entities::Payment;
    use crate::id::PaymentId;
    use crate::limits::PUBLIC_KEY_BYTES;
    use crate::market::{Market, OPENING_MS};
    use crate::storage::tables::Table;
    use crate::version::Version;

    fn raise(market: &mut Market, to: Version) {
        market.ask(&Actor::System, Command::RaiseVersion { to, certificate: None });
    }

    fn register(market: &mut Market, after_ms: u64, service: Service, key_id: &str) {
        let command =
            Command::RegisterServiceKey { service, key_id: key_id.into(), public_key: vec![1; PUBLIC_KEY_BYTES] };
        market.ask_at(OPENING_MS + after_ms, &Actor::System, None, command).settled.unwrap();
    }

    #[test]
    fn a_payment_keeps_the_newest_key_of_its_start_until_it_ends() {
        let mut market = Market::newest();
        let scope =
            |market: &Market, id: PaymentId| market.row::<Payment>(Table::Payments, id.as_bytes()).tagged.key_scope;
        register(&mut market, 1, Service::Payments, "old");
        register(&mut market, 2, Service::Payments, "new");
        register(&mut market, 3, Service::Notifications, "other");
        let payment = market.begin(&market.buyer.clone(), market.live);
        register(&mut market, 4, Service::Payments, "newest");
        for payment in [payment, market.asked] {
            market.ask(&Actor::System, Command::RecordIntent { payment, intent_id: format!("pi_{payment}") });
        }
        assert_eq!(scope(&market, payment).as_deref(), Some("new"));
        assert_eq!(scope(&market, market.asked), None, "it has begun before the raise");
        market.ask(&Actor::System, Command::RecordDeclined { payment, failure: "lost_card".into() });
        assert_eq!(scope(&market, payment), None);
    }

    #[test]
    fn a_raise_gives_a_refund_its_scope_only_with_its_next_attempt() {
        let mut market = Market::open();
        let (order, payment) = (market.paid, market.charge);
        let current = |market: &Market| {
            let row = query::order(&market.state, order).unwrap().unwrap();
            query::refunds_of_order(&market.state, order, &row).unwrap().remove(0)
        };
        // A refund in the dashboard makes ours shrink, so its row is written again.
        let report = |market: &mut Market, id: &str, rejected: Option<Rejection>| {
            let refund = ListedRefund {
                id: id.into(),
                amount_minor: 100,
                state: ReportedState::Done,
                awaits_balance: false,
                request: None,
                created_s: 0,
                failed_s: 0,
            };
            let report = Box::new(ChargeReport { refunds: vec![refund], rejected, ..ChargeReport::default() });
            let version = market.row::<Payment>(Table::Payments, payment.as_bytes()).version;
            market.ask(&Actor::System, Command::RecordMovements { payment, version, report });
        };
        raise(&mut market, Feature::KeyScopes.since() - 1);
        register(&mut market, 1, Service::Payments, "old");
        market.ask(&Actor::System, Command::RefundLines { order, part: RefundPart::All });
        raise(&mut market, Feature::KeyScopes.since());
        report(&mut market, "re_1", None);
        let (claim, first) = current(&market);
        assert!(first.amount_minor() < market.row::<Payment>(Table::Payments, payment.as_bytes()).amount_minor);
        assert_eq!((first.status, first.attempt, first.tagged.key_scope), (RefundStatus::Requested, 0, None));

        report(&mut market, "re_1", Some(Rejection { claim, attempt: 0, failure: None }));
        register(&mut market, 2, Service::Payments, "new");
        report(&mut market, "re_2", None);
        let (_, second) = current(&market);
        assert_eq!((second.attempt, second.tagged.key_scope.as_deref()), (1, Some("old")));
    }
}

//! Charges in the provider's account that the ledger has not made: those of another shop, and those of a ledger of this
//! shop that its operator has given up.

use holdfast_ledger::id::{Id, OrderId, PaymentId};
use holdfast_services::payments::provider::{Charge, Refund};
use rand::RngExt;

use super::{ChargeStatus, GOOD_TOKEN, Line, SimProvider, SimRefund, buyers, intent_id, now_ns};
use crate::world::outside;

/// The name that the other shop gives its charges.
pub const OTHER_SHOP: &str = "another shop";
/// The lineage of the abandoned ledger. No run has so many restores.
const ABANDONED_LINEAGE: u16 = 1_000;
/// The log index of the strangers' ids. No run has so many entries.
const FAR_INDEX: u64 = 1 << 30;
const AMOUNT_MINOR: u64 = 700;
/// The longest time that a buyer's bank takes for a stranger's charge, in milliseconds.
const BANK_MS_MAX: u64 = 6_000;

impl Line {
    /// Returns a charge with ids that the ledger does not have. `ordinal` tells it from others.
    pub fn strange(ledger: &str, ordinal: u32, standing: ChargeStatus) -> Line {
        let id = Id::mint(if ledger == OTHER_SHOP { 0 } else { ABANDONED_LINEAGE }, FAR_INDEX, ordinal);
        let charge = Charge {
            payment: PaymentId(id),
            order: OrderId(id),
            ledger: ledger.into(),
            amount_minor: AMOUNT_MINOR,
            currency: "USD".parse().expect("a currency"),
            token: GOOD_TOKEN.into(),
            methods: Vec::new(),
            guest_email: None,
        };
        Line { standing, captures: u32::from(standing == ChargeStatus::Captured), ..Line::new(&charge, 0) }
    }

    pub fn is_strange(&self) -> bool {
        self.ledger == OTHER_SHOP || self.payment.0.lineage() == ABANDONED_LINEAGE
    }
}

impl SimProvider {
    /// Adds the strangers that the schedule has, unless the account has charges already.
    pub fn add_strangers(&self, shop: &str) {
        let accounts = &mut *self.accounts();
        if !accounts.lines.is_empty() {
            return;
        }
        let ledgers = [(self.setup.has_abandoned_ledger, shop), (self.setup.has_other_shop, OTHER_SHOP)];
        for (_, ledger) in ledgers.into_iter().filter(|(exists, _)| *exists) {
            use ChargeStatus::{Authorized, Captured, Processing, Refunded};
            for standing in [Captured, Refunded, Processing, Authorized] {
                let (id, ordinal) = (intent_id(accounts.lines.len()), accounts.lines.len() as u32);
                let mut line = Line::strange(ledger, ordinal, standing);
                if standing == Refunded {
                    let state = Refund::Arrived;
                    line.refunds.push(SimRefund { tag: None, amount_minor: AMOUNT_MINOR, at_ns: now_ns(), state });
                    line.captures = 1;
                } else if standing == Processing {
                    let course = vec![(accounts.rng.random_range(1..BANK_MS_MAX), Captured)];
                    accounts.in_flight += 1;
                    outside().spawn(buyers::follow(self.accounts.clone(), self.trace.clone(), id.clone(), course));
                }
                accounts.lines.insert(id, line);
            }
        }
    }
}

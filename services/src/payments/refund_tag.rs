//! The description of a refund in the provider's metadata, from which a restored ledger can make it again.

use std::collections::BTreeMap;

use holdfast_events::wire::name;
use holdfast_events::wire::refunds::RefundReason;
use holdfast_ledger::id::{RefundId, ShowId};

/// Amounts in one value. Each has at most 11 digits, and Stripe stores 500 characters
/// (<https://docs.stripe.com/metadata#data>).
const AMOUNTS_PER_VALUE: usize = 40;
/// Stands for a line of the order that the refund does not concern. An empty value would delete its key.
const NO_AMOUNT: &str = "-";

/// What the ledger knows about one attempt of a refund.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefundTag {
    pub id: RefundId,
    pub attempt: u32,
    pub reason: RefundReason,
    /// One for each line of the order, in minor units.
    pub amounts: Vec<Option<u64>>,
    /// The cancelled show, if the order has had an exchange.
    pub show: Option<ShowId>,
}

impl RefundTag {
    pub fn metadata(&self) -> BTreeMap<String, String> {
        let amount = |minor: &Option<u64>| minor.map_or(NO_AMOUNT.into(), |minor| minor.to_string());
        let values = self.amounts.chunks(AMOUNTS_PER_VALUE).map(|chunk| chunk.iter().map(amount).collect::<Vec<_>>());
        let lines = values.enumerate().map(|(at, amounts)| (format!("lines{at}"), amounts.join(",")));
        let fields =
            [("refund", self.id.to_string()), ("attempt", self.attempt.to_string()), ("reason", name(self.reason))];
        let show = self.show.map(|show| ("show", show.to_string()));
        fields.into_iter().chain(show).map(|(key, value)| (key.to_string(), value)).chain(lines).collect()
    }

    /// Reads the metadata of a refund. Returns `None` for one that was made without the ledger.
    pub fn from_metadata(metadata: &BTreeMap<String, String>) -> Option<RefundTag> {
        let values = (0..).map_while(|at| metadata.get(&format!("lines{at}")));
        Some(RefundTag {
            id: metadata.get("refund")?.parse().ok()?,
            attempt: metadata.get("attempt")?.parse().ok()?,
            reason: serde_json::from_value(metadata.get("reason")?.as_str().into()).ok()?,
            amounts: values.flat_map(|value| value.split(',')).map(|amount| amount.parse().ok()).collect(),
            show: metadata.get("show").and_then(|show| show.parse().ok()),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_ledger::limits::ORDER_TICKETS_MAX;
    use holdfast_ledger::money::PRICE_MINOR_MAX;

    #[test]
    fn the_largest_order_fits_into_stripes_metadata() {
        let amounts = (0..ORDER_TICKETS_MAX).map(|at| (at != 80).then_some(PRICE_MINOR_MAX)).collect();
        let tag = RefundTag {
            id: RefundId::default(),
            attempt: 3,
            reason: RefundReason::Resale,
            amounts,
            show: Some(ShowId::default()),
        };
        assert!(tag.metadata().values().all(|value| (1..=500).contains(&value.len())));
        assert_eq!(RefundTag::from_metadata(&tag.metadata()), Some(tag));
        assert_eq!(RefundTag::from_metadata(&BTreeMap::new()), None);
    }
}

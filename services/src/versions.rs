//! Every way in which the services depend on the cluster's version.

use holdfast_ledger::version::{Feature, Version};

/// Without them, the ledger takes no reports of pending or failed refunds, disputes and faults.
pub fn has_order_refunds(version: Version) -> bool {
    Feature::OrderRefunds.enabled(version)
}

/// Without them, only whole orders are refunded.
pub fn has_line_refunds(version: Version) -> bool {
    Feature::LineRefunds.enabled(version)
}

/// Without it, the ledger stores no provider, reconciliation or lost charge.
pub fn has_deployment(version: Version) -> bool {
    Feature::Deployment.enabled(version)
}

/// Without them, the ledger has only the sum of the refunds that were made at the provider.
pub fn has_refund_records(version: Version) -> bool {
    Feature::RefundRecords.enabled(version)
}

/// Without it, the ledger takes no amounts of our own refunds, and no ids of disputes.
pub fn has_journal(version: Version) -> bool {
    Feature::Journal.enabled(version)
}

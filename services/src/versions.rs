//! Every way in which the services depend on the cluster's version.

use holdfast_events::wire::payments::deployment::Deployment;
use holdfast_events::wire::payments::row::PaymentRow;
use holdfast_ledger::version::{Feature, Version};

/// A response that states the cluster's version.
pub trait Versioned {
    /// Returns 0 if the node that responded is too old to report it.
    fn cluster_version(&self) -> Version;

    /// Returns whether the ledger accepts reports of pending and failed refunds, disputes, faults, and repeated
    /// captures.
    fn takes_reports(&self) -> bool {
        Feature::OrderRefunds.enabled(self.cluster_version())
    }

    /// Returns whether the ledger refunds parts of orders.
    fn takes_line_refunds(&self) -> bool {
        Feature::LineRefunds.enabled(self.cluster_version())
    }

    /// Returns whether the ledger stores the provider, reconciliations and lost charges.
    fn stores_deployment(&self) -> bool {
        Feature::Deployment.enabled(self.cluster_version())
    }

    /// Returns whether the ledger records each refund of the provider, and not only their sum.
    fn has_refund_records(&self) -> bool {
        Feature::RefundRecords.enabled(self.cluster_version())
    }

    /// Returns whether the ledger keeps journals, with the amounts of our own refunds and the ids of disputes.
    fn takes_movements(&self) -> bool {
        Feature::Journal.enabled(self.cluster_version())
    }

    /// Returns whether the ledger compares transfers and their reversals, and knows when a request is no longer due.
    fn compares_transfers(&self) -> bool {
        Feature::GuardedBalances.enabled(self.cluster_version())
    }

    /// Returns whether the ledger records money that has arrived too late for its order.
    fn takes_late_money(&self) -> bool {
        Feature::PaymentMethods.enabled(self.cluster_version())
    }

    /// Returns whether late money is refunded as a lost charge, whose refund can wait for the shop's balance.
    fn refunds_late_money(&self) -> bool {
        Feature::LateRefunds.enabled(self.cluster_version())
    }

    /// Returns whether the ledger remembers lost charges that their banks are still processing.
    fn tracks_charges_in_transit(&self) -> bool {
        Feature::ChargesInTransit.enabled(self.cluster_version())
    }
}

impl Versioned for PaymentRow {
    fn cluster_version(&self) -> Version {
        self.cluster_version
    }
}

impl Versioned for Deployment {
    fn cluster_version(&self) -> Version {
        self.cluster_version
    }
}

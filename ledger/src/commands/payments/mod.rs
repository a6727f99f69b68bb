//! The commands of a payment, from its start to its capture, and of the charges that a restore has lost.

pub(super) mod abandon_payment;
pub(super) mod begin_payment;
pub(super) mod record_action;
pub(super) mod record_authorization_cancelled;
pub(super) mod record_authorized;
pub(super) mod record_capture_failed;
pub(super) mod record_captured;
pub(super) mod record_charge_in_transit;
pub(super) mod record_declined;
pub(super) mod record_fault;
pub(super) mod record_intent;
pub(super) mod record_late_money;
pub(super) mod record_lost_charge;
pub(super) mod record_lost_movements;
pub(super) mod record_payments_elsewhere;
pub(super) mod record_provider_rate;
pub(super) mod record_reconciled;
pub(super) mod record_voided;
pub(super) mod retry_capture;
pub(super) mod set_payment_methods;
pub(super) mod settle_lost_charge;

//! The commands about sellers' balances, payouts and deliveries. Since version 8 of the cluster.

pub(crate) mod adjust_balance;
pub(crate) mod approve_refunds;
pub(crate) mod connect_account;
pub(crate) mod mark_sent;
pub(crate) mod pay_out;
pub(crate) mod record_report;
pub(crate) mod set_policy;

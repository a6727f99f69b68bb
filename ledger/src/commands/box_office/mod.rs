//! The commands by which an organiser's staff issue tickets and help buyers, and the buyer's name.

pub(crate) mod confirm_hold;
pub(super) mod correct_buyer_email;
pub(super) mod correct_receipts;
pub(super) mod exchange_tickets;
mod exchanged_add_ons;
mod exchanged_sets;
pub(super) mod extend_hold;
pub(super) mod import_orders;
pub(super) mod issue_tickets;
pub(super) mod record_repaid;
pub(super) mod record_unpaid;
pub(super) mod refund_show_order;
pub(crate) mod release_hold;
pub(super) mod relist_refunded;
pub(super) mod replace_holds;
pub(super) mod resend_order;
pub(super) mod set_buyer_name;
pub(super) mod undo_import;

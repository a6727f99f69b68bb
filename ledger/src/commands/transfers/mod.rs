//! The commands of transfers and resales.

pub(super) mod accept_transfer;
pub(super) mod cancel_transfer;
pub(super) mod list_resale;
pub(super) mod offer_transfer;
pub(super) mod withdraw_resale;

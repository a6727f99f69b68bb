//! The commands about bank transfers. Staff confirm one with `ConfirmHold`, and end one with `ReleaseHold`.

pub(super) mod record_money;
pub(super) mod request;
pub(super) mod set_account;

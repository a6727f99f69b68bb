//! The pages of accounts.

mod accounts;
mod api_keys;

//! The rules that the commands of accounts share.

mod administrators;
mod closing_sellers;
pub(crate) mod email_index;
pub(crate) mod guests;
mod quotas;
pub(crate) mod requests;
pub(crate) mod sessions;

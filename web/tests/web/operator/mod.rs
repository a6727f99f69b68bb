//! The operators' pages.

mod catalogue;
mod consumers;
mod operating;
mod webhooks;

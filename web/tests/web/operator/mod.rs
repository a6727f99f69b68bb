//! The operators' pages.

mod consumers;
mod operating;
mod webhooks;

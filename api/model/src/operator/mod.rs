//! Responses of the operators' routes.

pub mod accounts;
pub mod audit;
pub mod go_live;
pub mod rooms;
pub mod settings;
pub mod webhooks;

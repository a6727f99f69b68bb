//! Payments: the saga, its providers and its webhooks against a real node and its routes.

mod abandoned;
mod account_events;
mod client;
mod confirmations;
mod credentials;
mod daily_run;
mod deployment;
mod instances;
mod late_money;
mod money_back;
mod monitoring;
mod old_data;
mod ordering;
mod partial_refunds;
mod payouts;
mod provider;
mod restores;
mod saga;
mod season_year;
mod secrets;
mod steps;
mod stopping;
mod stripe;
mod webhooks;
pub mod world;

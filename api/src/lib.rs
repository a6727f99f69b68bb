//! The HTTP API: routes, bodies and status codes, on top of one node of the cluster.
//!
//! A handler validates and authenticates a request, turns it into a command or a query, and responds with the ledger's
//! result. [`router()`] opens no sockets and reads no clock, so the simulator uses the same routes that [`server`]
//! serves on a port. Routes, bodies, messages and status codes are those of the original application (see
//! `api/tests/COMPATIBILITY.md`). The member `code` distinguishes the cases that the original could not.
//!
//! The layers, from the bottom up: `wire` has headers, errors and values, `app` the shared state, and `extract` the
//! parts of a request that handlers need. Above them are `routes`, `services`, `operator` and `openapi`. Each imports
//! only from those before it. The bodies that pages and services read are the crate `holdfast-model`. The HTML pages
//! are the crate `holdfast-web`, which uses [`for_pages`].
//!
//! This crate decides nothing. Whether a ticket is free, a price has changed or a caller may act is decided by the
//! ledger when it applies the command.

pub mod app;
pub mod cluster_views;
mod cors;
mod extract;
pub mod for_pages;
mod middleware;
mod openapi;
mod operator;
mod room_driver;
mod router;
mod routes;
#[cfg(not(madsim))]
pub mod server;
mod services;
mod wire;

pub use app::card_form::{CardForm, STRIPE_SCRIPT};
pub use app::clock::WallClock;
pub use app::limits::{Quota, RateLimits};
pub use app::password::PasswordCost;
pub use app::signing_key::SigningKey;
pub use app::stage::{Stage, StageFacts};
pub use app::visitor::TrustedProxies;
pub use app::{App, Settings};
pub use router::{openapi_document, router, router_with_pages};
pub use routes::health;
pub use routes::users::new_operator_token;
pub use services::stage::{StageReport, StageView};
pub use wire::error::ApiError;

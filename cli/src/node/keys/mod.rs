//! The node's signing key: its rotation, and the routes for it on the operator listener.

mod rotation;
mod routes;
pub mod views;

pub use rotation::{PUBLISHED_WAIT, Rotation};
pub use routes::routes;

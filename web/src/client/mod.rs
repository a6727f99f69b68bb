//! The client through which pages call the API, and its errors.

pub mod api;
pub mod error;
pub mod rows;

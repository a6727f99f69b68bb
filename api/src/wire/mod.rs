//! The wire format of the API: headers, errors and the encoding of values. It does not depend on the application.

pub mod cards;
pub mod colour;
pub mod cookies;
pub mod error;
pub mod fields;
pub mod headers;
pub mod shapes;

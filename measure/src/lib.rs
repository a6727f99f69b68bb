//! The instruments that `holdfast bench` and `holdfast-bench` share. They know nothing of Holdfast.

pub mod disk;
pub mod http;
pub mod page;
pub mod usage;

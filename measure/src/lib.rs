//! The instruments that `holdfast bench`, `holdfast-bench` and the tests share. They know nothing of Holdfast.

pub mod disk;
pub mod http;
pub mod page;
pub mod ports;
pub mod usage;
pub mod wait;

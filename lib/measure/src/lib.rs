//! The instruments that `holdfast bench`, `holdfast-bench` and the tests share. They link nothing of Holdfast.

pub mod disk;
pub mod http;
pub mod member;
pub mod page;
pub mod ports;
pub mod process;
pub mod usage;
pub mod wait;

//! The commands that `holdfast --help` lists, one module each. `nats_args` and `service` hold flags that several share.

pub(crate) mod audit;
pub(crate) mod backup;
pub mod bench;
pub(crate) mod certs;
pub(crate) mod cluster;
pub mod demo;
pub(crate) mod dev;
pub(crate) mod doctor;
pub(crate) mod events;
pub(crate) mod health;
pub mod import;
pub(crate) mod keys;
pub(crate) mod log;
pub(crate) mod manuals;
pub(crate) mod nats_args;
pub(crate) mod notifications;
pub(crate) mod payments;
pub(crate) mod profile;
pub(crate) mod room;
pub(crate) mod serve;
pub(crate) mod service;
pub(crate) mod setup;
mod stand_in;
pub(crate) mod top;
pub(crate) mod verify;
pub(crate) mod version;

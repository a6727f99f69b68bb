//! Tests of the `holdfast` program as a process: its output, and the faults that it survives.

#![cfg(not(madsim))]

mod alerts;
mod backups;
mod balancers;
mod bank;
mod bench;
mod browser;
mod companions;
mod corruption;
mod crash;
mod deployment;
mod documents;
mod events;
mod failover;
mod faults;
mod flags;
mod formats;
mod full_disk;
mod generated_client;
mod import;
mod import_seats;
mod limits;
mod listening;
mod members;
mod mirror;
mod namespaces;
mod network;
mod node;
mod observe;
mod operating;
mod ownership;
mod packages;
mod proxies;
mod refusals;
mod room;
mod rush;
mod services;
mod setup;
mod sign_up;
mod signals;
mod soak;
mod support;
mod tls;
mod traces;
mod upgrade;

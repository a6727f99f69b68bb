//! Tests of the events, from the outbox to the consumers.

#![cfg(not(madsim))]

mod cluster;
mod conformance;
mod consumers;
mod cut_off;
mod nats;
mod payment_steps;
mod relay;
mod retries;
mod servers;
mod support;
mod wire;
mod wire_definitions;

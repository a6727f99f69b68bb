//! The responses that describe the cluster. They are made of the types of replication, so they are not in
//! `holdfast-model`.

pub mod events;
pub mod members;

//! The tests of the ledger as a whole. Tests of one file are in that file.

mod agreement;
mod arbitrary;
mod batching;
mod coverage;
mod events;
mod hash_store;
mod journal;
mod model;
mod raising;
mod refund_walks;
mod replicas;
mod shows;
mod story;
mod ticking;
mod totality;
mod transcripts;
mod walk;

//! Replication: the ledger's entries in one agreed order on several nodes, stored so that nothing acknowledged is lost.
//!
//! openraft decides, and only this crate uses it. The crate adds the parts that openraft leaves to its users. These are
//! the log and the state on a storage engine, snapshots, and the transport between nodes. Everything above works with
//! one handle, [`node::Node`]. The crate knows nothing of HTTP or of the event bus.
//!
//! Each layer turns the errors of the layer below into its own:
//!
//! - **Storage.** An [`EngineError`](engine::EngineError) or an error of the disk becomes a
//!   [`StorageFault`](fault::StorageFault), which stops the node.
//! - **Sessions.** A peer that rejects a connection sends a [`SessionRefusal`](session::SessionRefusal), and one that
//!   cannot serve a request sends a [`PeerFailure`](session::PeerFailure). The other side gets them in an
//!   [`OpenError`](session::OpenError) or a [`RequestError`](session::RequestError).
//! - **Links.** `LinkError` covers both, and timeouts. The network turns it into the errors that openraft expects.
//! - **The node.** Callers get [`Unavailable`](node::Unavailable), which says whether the request may have been carried
//!   out. An unsafe membership change gets a [`ChangeRefusal`](membership_plan::ChangeRefusal). A
//!   [`ManageError`](node::ManageError) is either of them.
//!
//! The ledger's [`Refusal`](holdfast_ledger::outcome::Refusal) is no error here: it is part of an
//! [`CommandResponse`](node::CommandResponse).

#[cfg(madsim)]
pub mod apply_time;
pub mod archive;
pub mod backup;
pub mod caches;
pub mod clock;
pub mod disk;
pub mod engine;
mod entry_timing;
pub mod failpoint;
mod failure_detector;
pub mod fault;
pub mod fitness;
pub mod format;
pub mod identity;
pub mod inspect;
pub mod log_store;
pub mod membership_plan;
mod network;
pub mod new_cluster;
pub mod node;
mod node_ids;
pub mod opaque_arc;
mod proposer;
pub mod raise;
mod reads;
pub mod recovery;
mod response;
pub mod roster;
pub mod runtime;
pub mod session;
pub mod settings;
pub mod shown;
pub mod snapshot;
pub mod spares;
pub mod state;
mod stop;
pub mod storage;
pub mod transport;
pub mod types;
pub mod version;
pub mod witness;

// The decoders of peers' messages, for the fuzzer.
pub use network::message;
pub use proposer::batch;

//! A workload: clients, and the invariant that their work must keep. `sim/examples/` has one.
//!
//! Every run has the workload of its schedule. Further ones run next to it, under the same faults. The simulator's own
//! checks judge their calls too, so they make tickets, orders and refunds only with the typed variants of [`Request`].

use std::sync::Arc;

pub use futures_util::future::BoxFuture;
// The simulator's own versions of these crates. Its `tokio` runs under virtual time.
pub use {rand, serde_json, tokio};

pub use crate::checks::evidence::Evidence;
pub use crate::clients::client::Client;
pub use crate::clients::request::Request;

/// The workloads of one run. They keep its state, so each run needs new ones.
pub type Workloads = Vec<Arc<dyn Workload>>;

/// Its code must take time from this module's [`tokio`] and random numbers from [`Client::rng`], and each `select!` must
/// be `biased`, so that a run repeats.
pub trait Workload: Send + Sync {
    /// Returns the name under which its findings are reported.
    fn name(&self) -> &'static str;

    /// Returns the number of its clients, which is at least 1. Each has its own machine.
    fn clients(&self) -> u32;

    /// Prepares the cluster with the first client, before any fault. `None` fails the run.
    fn setup<'a>(&'a self, client: &'a mut Client) -> BoxFuture<'a, Option<()>>;

    /// Does the work of the client at this position until [`Client::is_closing`].
    fn run(&self, client: Client, position: u32) -> BoxFuture<'_, ()>;

    /// Returns the violations of its invariant, once the cluster has recovered. `client` is a new one.
    fn check<'a>(&'a self, _client: Client, _evidence: &'a Evidence) -> BoxFuture<'a, Vec<String>> {
        Box::pin(async { Vec::new() })
    }
}

//! The services that run alongside the ledger: payments and notifications.
//!
//! They consume its events and call its HTTP routes, and depend on nothing else of it. Each signs its requests with its
//! own key ([`key`]), and reaches the routes through [`client::Api`], over HTTP or in-process. It records its steps
//! with idempotent commands. So any number of instances may run at once, and none holds essential state.
//!
//! Services deliberately decide nothing about tickets or orders. The ledger decides, and a service executes the
//! decision.

pub mod client;
#[cfg(not(madsim))]
pub mod health;
pub mod key;
pub mod notifications;
pub mod payments;

/// Milliseconds since the Unix epoch. A closure, so that the simulator can give each machine its own clock.
pub type WallClock = std::sync::Arc<dyn Fn() -> u64 + Send + Sync>;

/// Returns the system's wall clock.
pub fn system_clock() -> WallClock {
    std::sync::Arc::new(|| {
        let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
        u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
    })
}

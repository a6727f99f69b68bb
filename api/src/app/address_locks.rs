//! The limit on unpaid tickets that guests and unverified accounts hold from one IP address. Such users are free to
//! create, so a per-user limit alone would not bound them.
//!
//! The ledger stores no IP addresses. A node remembers which users have ordered from an address, with an upper bound on
//! the tickets that each holds. When the bounds reach the limit, it reads the true numbers. So paid and released
//! tickets free up the quota immediately, and a crowd behind one address is limited only in what it holds at one time.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_raft::node::{Consistency, Node, Unavailable};
use tokio::time::Instant;

use super::limits::Peer;

/// A user without locks is remembered this long after their last order, which may still be in flight.
const IN_FLIGHT_MAX: Duration = Duration::from_secs(30);
/// An address is forgotten this long after its last order.
const REMEMBERED: Duration = Duration::from_secs(3_600);
/// The minimum number of addresses at which old ones are evicted.
const SWEEP_MIN: usize = 1_024;

type Network = [u8; 8];

/// The users who have ordered through this node, by address.
#[derive(Default)]
pub struct AddressLocks(Mutex<Addresses>);

#[derive(Default)]
struct Addresses {
    holders: BTreeMap<Network, BTreeMap<UserId, Holder>>,
    /// The number of addresses that the last sweep kept.
    kept: usize,
}

struct Holder {
    /// An upper bound of the tickets that the user's finished requests hold.
    held: u32,
    /// The tickets of requests in flight.
    requested: u32,
    ordered_at: Instant,
}

/// The tickets of a request in flight. Once this is dropped, they are treated as held.
pub struct Reservation<'a> {
    locks: &'a AddressLocks,
    network: Network,
    user: UserId,
    tickets: u32,
}

impl AddressLocks {
    /// Counts an order for `tickets`. Returns `None` if the address would hold more than `max`.
    pub async fn reserve(
        &self,
        node: &Node,
        (peer, user): (Peer, UserId),
        tickets: u32,
        max: u32,
    ) -> Result<Option<Reservation<'_>>, Unavailable> {
        let network = peer.network();
        if let Some(reservation) = self.try_reserve(network, user, tickets, max) {
            return Ok(Some(reservation));
        }
        let users: Vec<UserId> =
            self.addresses().holders.get(&network).into_iter().flatten().map(|(id, _)| *id).collect();
        for users in users.chunks(PAGE_ROWS_MAX) {
            // The numbers are stored before another entry is applied, so none overwrites a newer bound.
            node.read(Consistency::Stale, |state| {
                for user in users {
                    self.correct(network, *user, query::user(state, *user)?.map_or(0, |user| user.locks_live));
                }
                Ok(())
            })
            .await?;
        }
        Ok(self.try_reserve(network, user, tickets, max))
    }

    fn try_reserve(&self, network: Network, user: UserId, tickets: u32, max: u32) -> Option<Reservation<'_>> {
        let mut addresses = self.addresses();
        if addresses.holders.len() >= SWEEP_MIN.max(2 * addresses.kept) {
            addresses.holders.retain(|_, users| users.values().any(|holder| holder.ordered_at.elapsed() < REMEMBERED));
            addresses.kept = addresses.holders.len();
        }
        let users = addresses.holders.entry(network).or_default();
        let held: u64 = users.values().map(|holder| u64::from(holder.held) + u64::from(holder.requested)).sum();
        if held + u64::from(tickets) > u64::from(max) {
            return None;
        }
        let holder = users.entry(user).or_insert(Holder { held: 0, requested: 0, ordered_at: Instant::now() });
        (holder.requested, holder.ordered_at) = (holder.requested + tickets, Instant::now());
        Some(Reservation { locks: self, network, user, tickets })
    }

    fn correct(&self, network: Network, user: UserId, held: u32) {
        let mut addresses = self.addresses();
        let Some(users) = addresses.holders.get_mut(&network) else { return };
        let Some(holder) = users.get_mut(&user) else { return };
        holder.held = held;
        if held == 0 && holder.requested == 0 && holder.ordered_at.elapsed() >= IN_FLIGHT_MAX {
            users.remove(&user);
        }
    }

    fn addresses(&self) -> MutexGuard<'_, Addresses> {
        self.0.lock().expect("nothing panics while it holds the addresses")
    }
}

impl Drop for Reservation<'_> {
    fn drop(&mut self) {
        let mut addresses = self.locks.addresses();
        if let Some(holder) = addresses.holders.get_mut(&self.network).and_then(|users| users.get_mut(&self.user)) {
            holder.requested = holder.requested.saturating_sub(self.tickets);
            holder.held = holder.held.saturating_add(self.tickets);
        }
    }
}

//! The limits on the unpaid tickets of one IP address: in all, and of one show. Users are free to create, so a per-user
//! limit alone would not bound them. A place on a waiting list or in a line leads to a lock, so it counts too.
//!
//! The ledger stores no IP addresses. A node remembers which users have ordered from an address, with an upper bound on
//! the tickets that each holds. When the bounds reach a limit, it reads the true numbers. So paid and released tickets
//! free up the quota immediately, and a crowd behind one address is limited only in what it holds at one time.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_ledger::id::{ShowId, UserId};
use holdfast_ledger::query::{self, UnpaidTickets};
use holdfast_raft::node::{Consistency, Node, Unavailable};
use tokio::time::Instant;

use super::limits::Peer;

/// An address is forgotten this long after its last order, or after its last place on a waiting list or in a line.
const LOCKS_REMEMBERED: Duration = Duration::from_secs(3_600);
const PLACES_REMEMBERED: Duration = Duration::from_secs(30 * 24 * 3_600);
/// The minimum number of addresses, and of one address's users, at which old ones are evicted.
const SWEEP_MIN: usize = 1_024;
/// The number of users whose tickets are read at a time, so that applying entries is not delayed.
const USERS_PER_READ: usize = 20;

type Network = [u8; 8];

/// The users who have ordered through this node, by address.
#[derive(Default)]
pub struct AddressLocks(Mutex<Addresses>);

#[derive(Default)]
struct Addresses {
    by_network: BTreeMap<Network, Address>,
    /// The number of addresses that the last sweep kept.
    kept: usize,
}

#[derive(Default)]
struct Address {
    holders: BTreeMap<UserId, Holder>,
    /// The number of users that the last correction kept.
    kept: usize,
}

struct Holder {
    is_verified: bool,
    /// An upper bound of the tickets that the user's finished requests hold or wait for.
    held: Vec<UnpaidTickets>,
    /// The tickets of requests in flight.
    requested: Vec<UnpaidTickets>,
    ordered_at: Instant,
}

/// The tickets that a request would add to an address, and the limits that apply to it.
pub struct Claim {
    pub user: UserId,
    pub is_verified: bool,
    /// One element for each show, with the most tickets that the address may have of it.
    pub tickets: Vec<(UnpaidTickets, Option<u32>)>,
    /// The most tickets of all guests and unverified accounts at the address.
    pub unverified_max: Option<u32>,
}

/// The limit that a claim would exceed, with its size in tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exceeded {
    Unverified(u32),
    /// Places may take only half of that limit. They last for days, and would otherwise stop the neighbours' orders.
    UnverifiedPlaces(u32),
    Show(u32),
}

/// The tickets of a request in flight. Once this is dropped, they are treated as held.
pub struct Reservation<'a> {
    locks: &'a AddressLocks,
    network: Network,
    user: UserId,
    tickets: Vec<UnpaidTickets>,
}

impl AddressLocks {
    /// Counts a claim, unless the address would exceed a limit.
    pub async fn reserve(
        &self,
        node: &Node,
        peer: Peer,
        claim: &Claim,
    ) -> Result<Result<Reservation<'_>, Exceeded>, Unavailable> {
        if let Some(reservation) = self.reserve_at_once(peer, claim) {
            return Ok(Ok(reservation));
        }
        let network = peer.network();
        let users: Vec<UserId> =
            self.addresses().by_network.get(&network).iter().flat_map(|it| it.holders.keys().copied()).collect();
        for users in users.chunks(USERS_PER_READ) {
            // The numbers are stored before another entry is applied, so none overwrites a newer bound.
            node.read(Consistency::Stale, |state| {
                for user in users {
                    self.correct(network, *user, query::unpaid_tickets(state, *user)?);
                }
                Ok(())
            })
            .await?;
        }
        if let Some(address) = self.addresses().by_network.get_mut(&network) {
            address.kept = address.holders.len();
        }
        Ok(self.try_reserve(network, claim))
    }

    /// Counts a claim if it fits without a read of what the address's users still hold.
    pub fn reserve_at_once(&self, peer: Peer, claim: &Claim) -> Option<Reservation<'_>> {
        let is_crowded = self.addresses().by_network.get(&peer.network()).is_some_and(Address::is_crowded);
        if is_crowded { None } else { self.try_reserve(peer.network(), claim).ok() }
    }

    fn try_reserve(&self, network: Network, claim: &Claim) -> Result<Reservation<'_>, Exceeded> {
        let mut addresses = self.addresses();
        if addresses.by_network.len() >= SWEEP_MIN.max(2 * addresses.kept) {
            addresses.by_network.retain(|_, address| address.holders.values().any(Holder::is_remembered));
            addresses.kept = addresses.by_network.len();
        }
        let address = addresses.by_network.entry(network).or_default();
        address.check(claim)?;
        let (is_verified, ordered_at) = (claim.is_verified, Instant::now());
        let new = Holder { is_verified, held: Vec::new(), requested: Vec::new(), ordered_at };
        let holder = address.holders.entry(claim.user).or_insert(new);
        let tickets: Vec<UnpaidTickets> = claim.tickets.iter().map(|(tickets, _)| *tickets).collect();
        (holder.is_verified, holder.ordered_at) = (is_verified, ordered_at);
        holder.requested.extend(&tickets);
        Ok(Reservation { locks: self, network, user: claim.user, tickets })
    }

    fn correct(&self, network: Network, user: UserId, held: Vec<UnpaidTickets>) {
        /// A user without tickets is remembered this long after their last order, which may still be in flight.
        const IN_FLIGHT_MAX: Duration = Duration::from_secs(30);
        let mut addresses = self.addresses();
        let Some(address) = addresses.by_network.get_mut(&network) else { return };
        let Some(holder) = address.holders.get_mut(&user) else { return };
        holder.held = held;
        if holder.tickets().next().is_none() && holder.ordered_at.elapsed() >= IN_FLIGHT_MAX {
            address.holders.remove(&user);
        }
    }

    fn addresses(&self) -> MutexGuard<'_, Addresses> {
        self.0.lock().expect("nothing panics while it holds the addresses")
    }
}

impl Address {
    fn is_crowded(&self) -> bool {
        self.holders.len() >= SWEEP_MIN.max(2 * self.kept)
    }

    fn check(&self, claim: &Claim) -> Result<(), Exceeded> {
        let claimed = || claim.tickets.iter().map(|(tickets, _)| tickets);
        if let Some(max) = claim.unverified_max {
            let unverified = self.holders.values().filter(|holder| !holder.is_verified);
            let all = unverified.flat_map(Holder::tickets).chain(claimed());
            if sum(all.clone()) > u64::from(max) {
                return Err(Exceeded::Unverified(max));
            }
            let max = max.div_ceil(2);
            if claimed().any(|it| it.is_awaited) && sum(all.filter(|it| it.is_awaited)) > u64::from(max) {
                return Err(Exceeded::UnverifiedPlaces(max));
            }
        }
        for (wanted, max) in claim.tickets.iter().filter_map(|(wanted, max)| Some((wanted, (*max)?))) {
            let held = sum(self.holders.values().flat_map(Holder::tickets).filter(|it| it.show == wanted.show));
            // The first order is never too large.
            if held > 0 && held + u64::from(wanted.count) > u64::from(max) {
                return Err(Exceeded::Show(max));
            }
        }
        Ok(())
    }
}

impl Holder {
    fn tickets(&self) -> impl Iterator<Item = &UnpaidTickets> + Clone {
        self.held.iter().chain(&self.requested)
    }

    fn is_remembered(&self) -> bool {
        let waits = self.tickets().any(|tickets| tickets.is_awaited);
        self.ordered_at.elapsed() < if waits { PLACES_REMEMBERED } else { LOCKS_REMEMBERED }
    }
}

impl Claim {
    /// Adds tickets to those of the same show.
    pub fn add(&mut self, show: Option<ShowId>, count: u32, is_awaited: bool) {
        match self.tickets.iter_mut().find(|(tickets, _)| tickets.show == show) {
            Some((tickets, _)) => tickets.count += count,
            None if count > 0 => self.tickets.push((UnpaidTickets { show, count, is_awaited }, None)),
            None => {}
        }
    }
}

fn sum<'a>(tickets: impl Iterator<Item = &'a UnpaidTickets>) -> u64 {
    tickets.map(|tickets| u64::from(tickets.count)).sum()
}

impl Drop for Reservation<'_> {
    fn drop(&mut self) {
        let mut addresses = self.locks.addresses();
        let address = addresses.by_network.get_mut(&self.network);
        let Some(holder) = address.and_then(|address| address.holders.get_mut(&self.user)) else { return };
        for tickets in &self.tickets {
            if let Some(at) = holder.requested.iter().position(|requested| requested == tickets) {
                holder.requested.swap_remove(at);
            }
            let is_alike =
                |held: &&mut UnpaidTickets| (held.show, held.is_awaited) == (tickets.show, tickets.is_awaited);
            match holder.held.iter_mut().find(is_alike) {
                Some(held) => held.count = held.count.saturating_add(tickets.count),
                None => holder.held.push(*tickets),
            }
        }
    }
}

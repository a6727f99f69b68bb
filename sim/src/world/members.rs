//! The current machines of a cluster, and their addresses.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use madsim::runtime::{Handle, NodeHandle};
use parking_lot::Mutex;

const HTTP_PORT: u16 = 3000;

/// Returns the address of machine `number`.
pub fn ip(number: u32) -> IpAddr {
    Ipv4Addr::new(10, 0, 0, u8::try_from(number).expect("few machines")).into()
}

/// Returns an address of machine `number` with a free port, which no peer knows.
pub fn any_port(number: u32) -> String {
    SocketAddr::new(ip(number), 0).to_string()
}

/// Returns the address of machine `number` for clients.
pub fn http_addr(number: u32) -> SocketAddr {
    SocketAddr::new(ip(number), HTTP_PORT)
}

/// The machines that exist now. Some may arrive later, and some may leave. Clones share the same set.
#[derive(Debug, Clone, Default)]
pub struct Members(Arc<Mutex<BTreeSet<u32>>>);

impl Members {
    pub fn new(numbers: impl IntoIterator<Item = u32>) -> Members {
        Members(Arc::new(Mutex::new(numbers.into_iter().collect())))
    }

    pub fn all(&self) -> Vec<u32> {
        self.0.lock().iter().copied().collect()
    }

    pub fn count(&self) -> usize {
        self.0.lock().len()
    }

    pub fn contains(&self, number: u32) -> bool {
        self.0.lock().contains(&number)
    }

    pub fn arrive(&self, number: u32) {
        self.0.lock().insert(number);
    }

    pub fn depart(&self, number: u32) {
        self.0.lock().remove(&number);
    }

    /// Returns the next machine to ask after `than`.
    pub fn next(&self, than: u32) -> u32 {
        let numbers = self.0.lock();
        let next = numbers.range(than + 1..).next().or_else(|| numbers.first());
        *next.expect("a cluster has a machine")
    }
}

/// Returns the operator's machine. It never fails, so it also carries requests that outlive their callers.
pub(super) fn outside() -> NodeHandle {
    Handle::current().get_node("operator").expect("every world has an operator")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_present_machines_are_asked() {
        let members = Members::new([1, 3]);
        assert_eq!((members.next(1), members.next(3)), (3, 1));
        members.arrive(2);
        members.depart(3);
        assert_eq!((members.next(1), members.next(2), members.next(3)), (2, 1, 1));
    }
}

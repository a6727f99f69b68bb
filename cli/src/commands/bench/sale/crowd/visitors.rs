//! Browsers with an address of their own, so that the rate limits apply to each.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use crate::commands::bench::sale::browser::Browser;
use crate::commands::bench::sale::pool::Pool;
use crate::commands::bench::sale::site::Site;

/// The network that RFC 2544 reserves for benchmarks. Its addresses appear only in a header.
const NETWORK: Ipv4Addr = Ipv4Addr::new(198, 18, 0, 0);
const ADDRESSES: u32 = 1 << 17;

static VISITORS_SO_FAR: AtomicU32 = AtomicU32::new(0);

/// Visitors who share their connections to the nodes.
pub struct Visitors(Vec<Arc<Pool>>);

impl Visitors {
    pub fn of(site: &Site) -> Visitors {
        Visitors(site.new_pools())
    }

    /// Returns a browser at a new address. Visitors are spread over the nodes by their number.
    pub fn browser(&self, number: u32) -> Browser {
        let address = NETWORK.to_bits() + VISITORS_SO_FAR.fetch_add(1, Ordering::Relaxed) % ADDRESSES;
        Browser::remote(self.0[number as usize % self.0.len()].clone(), Ipv4Addr::from_bits(address))
    }
}

//! The limits on the number of streams.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::app::limits::Peer;
use crate::wire::error::ApiError;

/// Maximum number of streams in one set of slots.
const STREAMS_MAX: usize = 2_000;
/// Maximum number of those that one address has.
const STREAMS_PER_ADDRESS_MAX: usize = 50;

/// The rate at which streams poll after a change that concerns all of them.
pub const POLLS_PER_S_MAX: u32 = 5_000;

/// The number of open streams.
#[derive(Clone)]
pub struct Slots {
    streams_max: usize,
    taken: Arc<Mutex<TakenSlots>>,
}

#[derive(Default)]
struct TakenSlots {
    streams: usize,
    by_address: BTreeMap<[u8; 8], usize>,
}

/// The slot of one stream, which is free again when this is dropped.
pub struct Slot {
    slots: Slots,
    address: Option<[u8; 8]>,
}

impl Default for Slots {
    fn default() -> Slots {
        Slots { streams_max: STREAMS_MAX, taken: Arc::default() }
    }
}

impl Slots {
    /// Takes a slot. Returns 503 if all are taken, and 429 if this address has too many. `peer` is `None` for clients
    /// without a limit.
    pub fn take(&self, peer: Option<Peer>) -> Result<Slot, ApiError> {
        let address = peer.map(|peer| peer.network());
        let mut taken = self.taken.lock().expect("nothing panics while it holds the slots");
        if taken.streams >= self.streams_max {
            return Err(ApiError::undone(
                "too_many_streams",
                "This node has reached its limit of streams; try another node, or later",
            ));
        }
        if let Some(address) = address {
            let streams = taken.by_address.entry(address).or_default();
            if *streams >= STREAMS_PER_ADDRESS_MAX {
                let error = ApiError::rate_limited(30).member("limit", &"streams");
                let detail = format!("The limit is {STREAMS_PER_ADDRESS_MAX} open streams of one address");
                return Err(error.member("max", &STREAMS_PER_ADDRESS_MAX).detail(detail));
            }
            *streams += 1;
        }
        taken.streams += 1;
        Ok(Slot { slots: self.clone(), address })
    }

    /// Returns the time over which the polls after one change are spread. It may wake every stream, and so many polls at
    /// once would take the CPU from buyers.
    pub fn rest(&self) -> Duration {
        let streams = self.taken.lock().expect("nothing panics while it holds the slots").streams;
        Duration::from_secs(1) * streams as u32 / POLLS_PER_S_MAX
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut taken = self.slots.taken.lock().expect("nothing panics while it holds the slots");
        taken.streams -= 1;
        if let Some(address) = self.address
            && let Some(streams) = taken.by_address.get_mut(&address)
        {
            *streams -= 1;
            if *streams == 0 {
                taken.by_address.remove(&address);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slot_comes_back_when_its_stream_ends() {
        let slots = Slots { streams_max: 2, ..Slots::default() };
        let peer = Some(Peer("10.0.0.1".parse().unwrap()));
        let first = slots.take(peer).unwrap();
        let _second = slots.take(None).unwrap();
        assert_eq!(slots.take(peer).err().unwrap().first().code, "too_many_streams");
        drop(first);
        assert!(slots.taken.lock().unwrap().by_address.is_empty());
        assert!(slots.take(peer).is_ok());
    }

    #[test]
    fn many_streams_look_less_often() {
        let slots = Slots::default();
        let taken: Vec<_> = (0..STREAMS_MAX).map(|_| slots.take(None).unwrap()).collect();
        assert_eq!(slots.rest(), Duration::from_millis(400));
        drop(taken);
        assert_eq!(slots.rest(), Duration::ZERO);
    }

    #[test]
    fn one_address_does_not_take_all_slots() {
        let slots = Slots::default();
        let peer = |text: &str| Some(Peer(text.parse().unwrap()));
        let taken: Vec<_> = (0..STREAMS_PER_ADDRESS_MAX).map(|_| slots.take(peer("10.0.0.1")).unwrap()).collect();
        assert_eq!(slots.take(peer("10.0.0.1")).err().unwrap().first().code, "rate_limited");
        assert!(slots.take(peer("10.0.0.2")).is_ok());
        drop(taken);
        assert_eq!(slots.taken.lock().unwrap().streams, 0);
    }
}

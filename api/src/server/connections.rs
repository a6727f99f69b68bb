//! The open connections of one listener. Their number is limited: if no slot is free, the connection that has been idle
//! longest is evicted. A connection that waits for its client is treated as idle, however the client trickles its
//! bytes. One IP address gets at most a quarter of the slots.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::{Body, HttpBody};
use bytes::Bytes;
use hyper::body::{Frame, Incoming, SizeHint};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep, timeout};

/// A connection that was used within this time is never evicted.
const IDLE_MIN: Duration = Duration::from_secs(1);
/// Interval between two searches for an idle connection while a new one waits.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The minimum share of an address, in connections. A browser opens six.
const SHARE_MIN: usize = 16;
/// The number of its oldest connections among which an address with a full share looks for an idle one.
const REPLACEABLE_MAX: usize = 64;

/// The prefix of an address that belongs to one ISP customer; `None` for addresses without a limit.
pub type Network = Option<[u8; 8]>;

/// The activity of one connection.
pub struct Activity {
    opened: Instant,
    /// The number of requests whose handlers run.
    requests: AtomicUsize,
    /// Those of them that wait for more of their body.
    receiving: AtomicUsize,
    /// Time from `opened` to the last byte sent, or to the last start or end of a request, in milliseconds.
    used_ms: AtomicU64,
    close: Notify,
}

impl Default for Activity {
    fn default() -> Activity {
        Activity {
            opened: Instant::now(),
            requests: AtomicUsize::new(0),
            receiving: AtomicUsize::new(0),
            used_ms: AtomicU64::new(0),
            close: Notify::new(),
        }
    }
}

impl Activity {
    /// Records that the connection is in use.
    pub fn used(&self) {
        self.used_ms.store(self.opened.elapsed().as_millis() as u64, Ordering::Relaxed);
    }

    /// Records that a request is being handled, until the result is dropped.
    pub fn request(self: &Arc<Activity>) -> Handling {
        self.used();
        self.requests.fetch_add(1, Ordering::Relaxed);
        Handling(self.clone())
    }

    /// Returns a request's body, which records when its handler waits for it.
    pub fn body(self: &Arc<Activity>, body: Incoming) -> Body {
        match body.is_end_stream() {
            true => Body::empty(),
            false => Body::new(WatchedBody { body, activity: self.clone(), is_awaited: false }),
        }
    }

    /// Returns how long the connection has been idle; zero while the server works on a request.
    fn idle(&self) -> Duration {
        if self.requests.load(Ordering::Relaxed) > self.receiving.load(Ordering::Relaxed) {
            return Duration::ZERO;
        }
        self.opened.elapsed().saturating_sub(Duration::from_millis(self.used_ms.load(Ordering::Relaxed)))
    }

    /// Resolves when the connection is evicted.
    pub async fn unwanted(&self) {
        loop {
            self.close.notified().await;
            if self.idle() >= IDLE_MIN {
                return;
            }
        }
    }

    /// Resolves once the connection has been idle for `wait`.
    pub async fn idle_for(&self, wait: Duration) {
        loop {
            let idle = self.idle();
            if idle >= wait {
                return;
            }
            sleep(wait - idle).await;
        }
    }
}

/// A request that is being handled.
pub struct Handling(Arc<Activity>);

impl Drop for Handling {
    fn drop(&mut self) {
        self.0.used();
        self.0.requests.fetch_sub(1, Ordering::Relaxed);
    }
}

struct WatchedBody {
    body: Incoming,
    activity: Arc<Activity>,
    is_awaited: bool,
}

impl WatchedBody {
    fn set_awaited(&mut self, is_awaited: bool) {
        if std::mem::replace(&mut self.is_awaited, is_awaited) != is_awaited {
            let receiving = &self.activity.receiving;
            if is_awaited {
                receiving.fetch_add(1, Ordering::Relaxed);
            } else {
                receiving.fetch_sub(1, Ordering::Relaxed);
            }
        }
    }
}

impl HttpBody for WatchedBody {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, hyper::Error>>> {
        let polled = Pin::new(&mut self.body).poll_frame(context);
        self.set_awaited(polled.is_pending());
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

impl Drop for WatchedBody {
    fn drop(&mut self) {
        self.set_awaited(false);
    }
}

/// All connections of a listener.
pub struct Connections {
    places: Arc<Semaphore>,
    /// Maximum number of connections of one address.
    pub share: usize,
    open: Mutex<BTreeMap<Network, BTreeMap<u64, Arc<Activity>>>>,
    opened: AtomicU64,
}

/// The slot of one connection, which is released when this is dropped.
pub struct ConnectionSlot {
    connections: Arc<Connections>,
    network: Network,
    id: u64,
    pub activity: Arc<Activity>,
    _permit: OwnedSemaphorePermit,
}

impl Connections {
    /// Creates a table for at most `max` connections.
    pub fn new(max: usize) -> Arc<Connections> {
        Arc::new(Connections {
            places: Arc::new(Semaphore::new(max)),
            share: (max / 4).max(SHARE_MIN),
            open: Mutex::default(),
            opened: AtomicU64::new(0),
        })
    }

    /// Waits for a slot, and evicts idle connections until there is one. Returns `None` immediately if the address has
    /// used up its share.
    pub async fn place(self: &Arc<Connections>, network: Network) -> Option<ConnectionSlot> {
        if !self.make_room_in_share(network) {
            return None;
        }
        let permit = loop {
            if let Ok(permit) = self.places.clone().try_acquire_owned() {
                break permit;
            }
            self.close_idle();
            if let Ok(permit) = timeout(POLL_INTERVAL, self.places.clone().acquire_owned()).await {
                break permit.expect("the semaphore is never closed");
            }
        };
        let (id, activity) = (self.opened.fetch_add(1, Ordering::Relaxed), Arc::new(Activity::default()));
        self.open().entry(network).or_default().insert(id, activity.clone());
        Some(ConnectionSlot { connections: self.clone(), network, id, activity, _permit: permit })
    }

    /// Returns whether the address may open another connection. With a full share it replaces an idle one of its own.
    fn make_room_in_share(&self, network: Network) -> bool {
        let open = self.open();
        match open.get(&network).filter(|_| network.is_some()) {
            // One more than the share means that the connection replaced last is still closing.
            Some(own) if own.len() >= self.share => {
                close_longest_idle(own.values().take(REPLACEABLE_MAX)) && own.len() == self.share
            }
            _ => true,
        }
    }

    /// Closes the connection that has been idle for longest, if there is one.
    pub fn close_idle(&self) {
        close_longest_idle(self.open().values().flat_map(BTreeMap::values));
    }

    fn open(&self) -> MutexGuard<'_, BTreeMap<Network, BTreeMap<u64, Arc<Activity>>>> {
        self.open.lock().expect("nothing panics while it holds the connections")
    }
}

/// Tells the longest idle of these connections to close. Returns `false` if none is idle.
fn close_longest_idle<'a>(connections: impl Iterator<Item = &'a Arc<Activity>>) -> bool {
    let idle = connections.map(|activity| (activity.idle(), activity)).filter(|(idle, _)| *idle >= IDLE_MIN);
    idle.max_by_key(|(idle, _)| *idle).map(|(_, activity)| activity.close.notify_one()).is_some()
}

impl Drop for ConnectionSlot {
    fn drop(&mut self) {
        let mut open = self.connections.open();
        let own = open.get_mut(&self.network).expect("an open connection is listed");
        own.remove(&self.id);
        if own.is_empty() {
            open.remove(&self.network);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_longest_idle_connection_makes_room() {
        let connections = Connections::new(2);
        let busy = connections.place(None).await.unwrap();
        let handled = busy.activity.request();
        let idle = connections.place(None).await.unwrap();
        let waits = connections.clone();
        let third = tokio::spawn(async move { waits.place(None).await.unwrap() });
        idle.activity.unwanted().await;
        drop(idle);
        let third = third.await.unwrap();
        assert_eq!(busy.activity.idle(), Duration::ZERO);
        drop((handled, busy, third));
        assert!(connections.open().is_empty());
    }

    #[tokio::test]
    async fn busy_connections_are_not_closed() {
        let connections = Connections::new(1);
        let only = connections.place(None).await.unwrap();
        let handled = only.activity.request();
        assert!(timeout(IDLE_MIN * 2, connections.place(None)).await.is_err());
        drop((handled, only));
        assert!(connections.place(None).await.is_some());
    }

    #[tokio::test]
    async fn one_address_has_a_quarter_of_the_places() {
        let connections = Connections::new(100);
        let (greedy, mut busy) = (Some([1; 8]), Vec::new());
        while let Some(place) = connections.place(greedy).await {
            busy.push((place.activity.request(), place));
        }
        assert_eq!(busy.len(), 25);
        assert!(connections.place(Some([2; 8])).await.is_some() && connections.place(None).await.is_some());
        busy.pop();
        assert!(connections.place(greedy).await.is_some());
    }
}

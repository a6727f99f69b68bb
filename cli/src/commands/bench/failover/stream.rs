//! An open-loop stream of writes and reads to one node. It does not wait for earlier responses.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use holdfast_ledger::entities::Policy;
use reqwest::Method;
use serde_json::json;
use tokio::sync::watch;
use tokio::task::{JoinHandle, JoinSet};

use crate::client::{Account, ApiRequest, Client};
use crate::commands::bench::prepare::{TIMEOUT, create_tickets};
use crate::failure::Failure;

/// Writes that are in progress at once; each has its own ticket.
pub const TICKETS: u64 = 512;
/// Reads that are in progress at once.
const READS_MAX: usize = 512;
/// Idempotency keys of one write: the lock's, and the cancellation's.
const KEYS_EACH: u32 = 2;
/// No round begins with a buyer whose session is older: nothing renews it while the stream does not flow.
const BUYER_AGE_MAX: Duration = Duration::from_secs(600);

/// The kind of a completed request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestKind {
    Write,
    Read,
}

/// One response.
#[derive(Debug, Clone, Copy)]
pub struct TimedResponse {
    pub what: RequestKind,
    pub sent: Instant,
    pub answered: Instant,
}

/// The nodes, the account and the tickets of a stream.
#[derive(Clone)]
pub struct Stream {
    client: Client,
    buyer: Arc<Buyer>,
    free: Arc<Mutex<VecDeque<String>>>,
    run: String,
}

/// The account that a stream writes as, and how many keys it has used: the ledger keeps a limited number for each user.
struct Buyer {
    account: Account,
    keys: AtomicU32,
    since: Instant,
}

/// A stream that flows.
pub struct Flowing {
    pub seen: TimedResponses,
    over: watch::Sender<bool>,
    task: JoinHandle<Result<(), Failure>>,
}

/// The responses so far.
#[derive(Clone, Default)]
pub struct TimedResponses(Arc<Mutex<Vec<TimedResponse>>>);

impl TimedResponses {
    fn all(&self) -> MutexGuard<'_, Vec<TimedResponse>> {
        self.0.lock().expect("nothing panics while it holds the responses")
    }

    /// Returns the number of completed requests that were sent after `since`.
    pub fn count(&self, what: RequestKind, since: Instant) -> usize {
        self.all().iter().filter(|response| response.what == what && response.sent >= since).count()
    }

    fn add(&self, what: RequestKind, sent: Instant) {
        self.all().push(TimedResponse { what, sent, answered: Instant::now() });
    }
}

impl Stream {
    /// Prepares a stream to the node at `url`, through `client`, which reaches all nodes.
    pub async fn prepare(client: &Client, url: String, node: usize) -> Result<Stream, Failure> {
        let run = format!("{node}-{:08x}", rand::random::<u32>());
        let buyer = Arc::new(Buyer::sign_up(client, node).await?);
        let tickets = create_tickets(client, TICKETS, &run).await?;
        let client = Client::new(&[url], TIMEOUT)?;
        Ok(Stream { client, buyer, free: Arc::new(Mutex::new(tickets.into())), run })
    }

    /// Continues as another user if half of the idempotency keys are used or the session is old. The rest is enough for
    /// a round.
    pub async fn change_buyer(&mut self, client: &Client) -> Result<(), Failure> {
        if self.buyer.is_worn() { self.renew_buyer(client).await } else { Ok(()) }
    }

    /// Continues as a new user, whose idempotency keys are all unused.
    pub async fn renew_buyer(&mut self, client: &Client) -> Result<(), Failure> {
        self.buyer = Arc::new(Buyer::sign_up(client, 0).await?);
        Ok(())
    }

    /// Returns the time that a read and a write take one after the other, as the median of a few.
    pub async fn time_of_a_turn(&self) -> Result<Duration, Failure> {
        let mut times = [Duration::ZERO; 5];
        for time in &mut times {
            let (began, ticket) =
                (Instant::now(), self.free().pop_front().expect("an idle stream has all its tickets"));
            self.buyer.keys.fetch_add(KEYS_EACH, Ordering::Relaxed);
            self.clone().read(ticket.clone(), TimedResponses::default()).await?;
            self.clone().write(ticket, TimedResponses::default()).await?;
            *time = began.elapsed();
        }
        times.sort_unstable();
        Ok(times[times.len() / 2])
    }

    /// Sends a write and a read at every `interval`.
    pub fn flow(&self, interval: Duration) -> Flowing {
        let (over, ends) = watch::channel(false);
        let seen = TimedResponses::default();
        Flowing { task: tokio::spawn(self.clone().run(interval, seen.clone(), ends)), seen, over }
    }

    fn free(&self) -> MutexGuard<'_, VecDeque<String>> {
        self.free.lock().expect("nothing panics while it holds the tickets")
    }

    /// Asks at a steady pace until `ends` is raised, and waits for the responses then.
    async fn run(self, interval: Duration, seen: TimedResponses, ends: watch::Receiver<bool>) -> Result<(), Failure> {
        let (mut writes, mut reads) = (JoinSet::new(), JoinSet::new());
        let mut pace = tokio::time::interval(interval);
        pace.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        while !*ends.borrow() {
            pace.tick().await;
            let ticket = if self.buyer.has_keys() { self.free().pop_front() } else { None };
            if let Some(ticket) = ticket {
                self.buyer.keys.fetch_add(KEYS_EACH, Ordering::Relaxed);
                if reads.len() < READS_MAX {
                    reads.spawn(self.clone().read(ticket.clone(), seen.clone()));
                }
                writes.spawn(self.clone().write(ticket, seen.clone()));
            }
            while let Some(done) = writes.try_join_next().or_else(|| reads.try_join_next()) {
                done.map_err(|error| Failure::failed(format!("a request's task: {error}")))??;
            }
        }
        for done in writes.join_all().await.into_iter().chain(reads.join_all().await) {
            done?;
        }
        Ok(())
    }

    /// Locks a ticket, and lets it go again.
    async fn write(self, ticket: String, seen: TimedResponses) -> Result<(), Failure> {
        let key = format!("{}-{:016x}", self.run, rand::random::<u64>());
        let sent = Instant::now();
        let lock = ApiRequest::post("/api/orders", json!({ "ticketId": ticket })).key(&key).by(&self.buyer.account);
        let order = self.client.send(lock).await?.expect(201, "lock")?;
        seen.add(RequestKind::Write, sent);
        let order = order["id"].as_str().unwrap_or_default();
        let cancel = ApiRequest::new(Method::DELETE, format!("/api/orders/{order}"))
            .key(format!("{key}-x"))
            .by(&self.buyer.account);
        self.client.send(cancel).await?.expect(204, "cancellation")?;
        self.free().push_back(ticket);
        Ok(())
    }

    async fn read(self, ticket: String, seen: TimedResponses) -> Result<(), Failure> {
        let sent = Instant::now();
        self.client.send(ApiRequest::get(format!("/api/tickets/{ticket}"))).await?.expect(200, "ticket")?;
        seen.add(RequestKind::Read, sent);
        Ok(())
    }
}

impl Buyer {
    async fn sign_up(client: &Client, first_node: usize) -> Result<Buyer, Failure> {
        let email = format!("bench-{:016x}@holdfast.example", rand::random::<u64>());
        let account = client.account(&email, "bench-password", first_node).await?;
        Ok(Buyer { account, keys: AtomicU32::new(0), since: Instant::now() })
    }

    fn keys_left(&self) -> u32 {
        keys_max().saturating_sub(self.keys.load(Ordering::Relaxed))
    }

    fn has_keys(&self) -> bool {
        self.keys_left() >= KEYS_EACH
    }

    fn is_worn(&self) -> bool {
        self.keys_left() < keys_max() / 2 || self.since.elapsed() > BUYER_AGE_MAX
    }
}

/// Keys that the ledger keeps of one user; the nodes are ours and have the policy that they began with.
fn keys_max() -> u32 {
    Policy::default().idempotency_keys_per_user_max
}

impl Flowing {
    /// Ends the stream; all of its responses.
    pub async fn end(mut self) -> Result<Vec<TimedResponse>, Failure> {
        self.over.send_replace(true);
        (&mut self.task).await.map_err(|error| Failure::failed(format!("a stream's task: {error}")))??;
        Ok(std::mem::take(&mut *self.seen.all()))
    }
}

impl Drop for Flowing {
    /// Stops the stream, also if its round failed.
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Returns the time from `at` to the first response to a request that was sent later.
pub fn first_after(seen: &[TimedResponse], what: RequestKind, at: Instant) -> Duration {
    let after = seen.iter().filter(|response| response.what == what && response.sent >= at);
    after.map(|response| response.answered - at).min().unwrap_or_default()
}

/// Returns the longest time between two responses after `at`.
pub fn longest_gap(seen: &[TimedResponse], what: RequestKind, at: Instant) -> Duration {
    let mut answered: Vec<Instant> = seen
        .iter()
        .filter(|response| response.what == what && response.answered >= at)
        .map(|one| one.answered)
        .collect();
    answered.push(at);
    answered.sort();
    answered.windows(2).map(|two| two[1] - two[0]).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_requests_after_the_fault_count() {
        let at = Instant::now() + Duration::from_secs(1);
        let ms = |ms: u64| Duration::from_millis(ms);
        let answer = |sent: Instant, answered: Instant| TimedResponse { what: RequestKind::Write, sent, answered };
        let seen = [answer(at - ms(5), at + ms(3)), answer(at + ms(1), at + ms(40)), answer(at + ms(2), at + ms(100))];
        assert_eq!(first_after(&seen, RequestKind::Write, at), ms(40));
        assert_eq!(longest_gap(&seen, RequestKind::Write, at), ms(60));
        assert_eq!(first_after(&seen, RequestKind::Read, at), ms(0));
    }
}

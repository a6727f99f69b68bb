//! Recently banned users, for services that check tokens by their signature alone and do not query the ledger.
//!
//! A token is valid for its lifetime, whatever happens to its user. So a ban is remembered for exactly one lifetime,
//! because after that no earlier token is left. On a cold start the bans of the last lifetime are replayed from the
//! stream. Until that is done, no token is trusted.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use holdfast_ledger::event::EventType;
use holdfast_ledger::id::UserId;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::broker::{BrokerError, PullSettings, SharedBroker, StartAt, ledger_stream, newest_lineage};
use crate::wire;

/// Maximum number of bans. Beyond it the oldest are forgotten early, and a log line reports it.
const BANS_MAX: usize = 100_000;
/// The number of messages in one fetch.
const BATCH_MAX: usize = 256;
const FETCH_WAIT: Duration = Duration::from_secs(1);
const UNAVAILABLE_BACKOFF: Duration = Duration::from_millis(500);

/// The users banned within the last token lifetime. Clones are the same list.
#[derive(Clone)]
pub struct BannedUsers {
    token_ttl: Duration,
    known: Arc<Mutex<Bans>>,
}

#[derive(Default)]
struct Bans {
    /// The time of each ban, in milliseconds of ledger time.
    banned_ms: BTreeMap<UserId, u64>,
    is_replayed: bool,
}

impl BannedUsers {
    /// Creates the list. `token_ttl` is the lifetime of a token.
    pub fn new(token_ttl: Duration) -> BannedUsers {
        BannedUsers { token_ttl, known: Arc::default() }
    }

    /// Returns whether the user's tokens must be rejected at `now_ms`. This holds for all users until the bans are
    /// replayed.
    pub fn is_banned(&self, user: UserId, now_ms: u64) -> bool {
        let known = self.lock();
        !known.is_replayed || known.banned_ms.get(&user).is_some_and(|banned_ms| now_ms < banned_ms + self.ttl_ms())
    }

    /// Returns whether the bans of the last lifetime have been replayed.
    pub fn is_replayed(&self) -> bool {
        self.lock().is_replayed
    }

    /// Records a ban, and forgets bans whose lifetime had ended by then.
    pub fn record(&self, user: UserId, banned_ms: u64) {
        let ttl_ms = self.ttl_ms();
        let mut known = self.lock();
        known.banned_ms.retain(|_, ms| *ms + ttl_ms > banned_ms);
        let ms = known.banned_ms.entry(user).or_insert(banned_ms);
        *ms = banned_ms.max(*ms);
        if known.banned_ms.len() > BANS_MAX
            && let Some(oldest) = known.banned_ms.iter().min_by_key(|(_, ms)| **ms).map(|(user, _)| *user)
        {
            tracing::error!("more than {BANS_MAX} bans within one token lifetime: the oldest are forgotten");
            known.banned_ms.remove(&oldest);
        }
    }

    fn ttl_ms(&self) -> u64 {
        self.token_ttl.as_millis() as u64
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Bans> {
        self.known.lock().expect("no holder of the bans panics")
    }
}

/// Keeps `users` up to date until `stop` becomes true: first with the events of the last token lifetime, then with new
/// ones.
pub async fn follow(broker: SharedBroker, users: BannedUsers, mut stop: watch::Receiver<bool>) {
    loop {
        tokio::select! {
            biased;
            _ = stop.wait_for(|raised| *raised) => return,
            result = session(&broker, &users) => {
                if let Err(error) = result {
                    tracing::debug!("cannot read bans from the event stream: {error}");
                }
            }
        }
        sleep(UNAVAILABLE_BACKOFF).await;
    }
}

async fn session(broker: &SharedBroker, users: &BannedUsers) -> Result<(), BrokerError> {
    let connection = broker.connect().await?;
    let lineage = newest_lineage(&*connection).await?;
    let Some(lineage) = lineage else {
        // The stream is empty, so there are no bans.
        users.lock().is_replayed = true;
        return Ok(());
    };
    let settings = PullSettings {
        durable: None,
        filter: Some(wire::filter_of(EventType::UserBanned)),
        // A repopulated broker has later timestamps for its events, so the replay may cover more than necessary but
        // never less.
        start: StartAt::Since(users.token_ttl),
        ack_wait: Duration::from_secs(30),
        ack_pending_max: 2 * BATCH_MAX,
    };
    let pull = connection.pull(&ledger_stream(lineage), settings).await?;
    loop {
        let fetched = pull.fetch(BATCH_MAX, FETCH_WAIT).await?;
        if fetched.is_empty() {
            users.lock().is_replayed = true;
            if newest_lineage(&*connection).await? != Some(lineage) {
                return Ok(());
            }
        }
        for delivery in fetched {
            if let Ok(envelope) = wire::Envelope::read(|name| delivery.message.header(name)) {
                users.record(UserId(envelope.entity), envelope.time_ms);
            }
            delivery.ack().await?;
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::id::Id;

    use super::*;

    #[test]
    fn a_ban_is_remembered_for_one_token_lifetime() {
        let users = BannedUsers::new(Duration::from_secs(900));
        let (mallory, alice) = (UserId(Id::mint(0, 1, 0)), UserId(Id::mint(0, 1, 1)));
        assert!(users.is_banned(alice, 0), "no token is trusted before the replay");
        users.lock().is_replayed = true;
        users.record(mallory, 1_000);
        assert!(!users.is_banned(alice, 1_000));
        assert!(users.is_banned(mallory, 900_999));
        assert!(!users.is_banned(mallory, 901_000));
        users.record(alice, 2_000_000);
        assert_eq!(users.lock().banned_ms.len(), 1, "old bans are forgotten");
    }
}

//! Lets only one cluster of a shop sell: a new one takes over from its relatives, once they have proved silent.
//!
//! A cluster has two objects in the store, and each has one kind of writer. Commands write its *notice*: a question, or
//! the cluster that has replaced it. Its nodes read that regularly, and respond to a question by changing the other
//! object. Both are read by name, because a listing may be short. No later write of a replaced cluster voids its notice.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::catalog::Catalog;
use super::given_up;
use super::lineages::Claim;
use super::store::{Store, bucket, now_ms};
use crate::failure::{ErrorCode, Failure};

const CLUSTERS: &str = "clusters";
const NOTICE: &str = ".notice";
const RESPONSE: &str = ".response";
/// The interval at which a node reads its cluster's notice.
pub const POLL_INTERVAL: Duration = Duration::from_secs(3);
/// How long a cluster gets to respond.
const RESPONSE_WAIT: Duration = Duration::from_secs(15);
/// Nodes of release 0.7.0 read no notice. Their leader makes a backup within this time after a restore.
const BACKUP_WAIT: Duration = Duration::from_secs(60);
/// Such a cluster may run if it has written within this time, in milliseconds. That is two of its default intervals.
const LATELY_MS: u64 = 7_200_000;
/// How many successors of a cluster are followed.
const SUCCESSORS_MAX: usize = 32;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Notice {
    /// Asks whether the cluster runs. The number tells it from earlier questions.
    Question(u64),
    ReplacedBy(String),
}

fn path(cluster: &str, kind: &str) -> String {
    format!("{CLUSTERS}/{cluster}{kind}.json")
}

async fn read(store: &Store, cluster: &str, kind: &str) -> Result<Option<Bytes>, Failure> {
    if !bucket::is_bucket(store.name()) {
        // An NFS client may remember for a minute that a file is missing, unless its directory is opened.
        store.list(CLUSTERS).await?;
    }
    store.read(&path(cluster, kind)).await
}

/// Returns a cluster's notice; `None` if it has none that can be decoded.
async fn notice(store: &Store, cluster: &str) -> Result<Option<Notice>, Failure> {
    Ok(read(store, cluster, NOTICE).await?.and_then(|json| serde_json::from_slice(&json).ok()))
}

async fn notify(store: &Store, cluster: &str, notice: &Notice) -> Result<(), Failure> {
    store.put(&path(cluster, NOTICE), serde_json::to_vec(notice).expect("a notice is plain JSON")).await
}

/// Returns the cluster that has replaced this one, if there is one.
pub async fn successor(store: &Store, cluster: &str) -> Result<Option<String>, Failure> {
    Ok(match notice(store, cluster).await? {
        Some(Notice::ReplacedBy(successor)) => Some(successor),
        _ => None,
    })
}

/// Returns a cluster's notice, with the last of its successors. That is the one which sells.
pub async fn current_notice(store: &Store, cluster: &str) -> Result<Option<Notice>, Failure> {
    let mut notice = notice(store, cluster).await?;
    if let Some(Notice::ReplacedBy(last)) = &mut notice {
        for _ in 0..SUCCESSORS_MAX {
            let Ok(Some(next)) = successor(store, last).await else { break };
            *last = next;
        }
    }
    Ok(notice)
}

/// Returns all replaced clusters, with their successors.
pub async fn successors(store: &Store) -> Result<BTreeMap<String, String>, Failure> {
    let mut successors = BTreeMap::new();
    for object in store.list(CLUSTERS).await? {
        if let Some(cluster) = object.name.strip_suffix(NOTICE) {
            successors.extend(successor(store, cluster).await?.map(|successor| (cluster.to_string(), successor)));
        }
    }
    Ok(successors)
}

/// Shows that a cluster runs. A node also does so unasked, because a cluster that never has is not waited for.
pub async fn respond(store: &Store, cluster: &str) -> Result<(), Failure> {
    store.put(&path(cluster, RESPONSE), rand::random::<u64>().to_string().into()).await
}

/// Stops the `others`, and lets `kept` sell. A cluster that is replaced already keeps its successor.
pub async fn record(store: &Store, others: &[&str], kept: &str) -> Result<(), Failure> {
    for other in others.iter().filter(|other| **other != kept) {
        if successor(store, other).await?.is_none() {
            notify(store, other, &Notice::ReplacedBy(kept.into())).await?;
        }
    }
    match successor(store, kept).await? {
        Some(_) => store.remove(&path(kept, NOTICE)).await,
        None => Ok(()),
    }
}

/// Reverses the takeover by a cluster that is removed from the store, and returns the clusters that may sell again.
/// Fails if it still runs.
pub async fn hand_back(store: &Store, catalog: &Catalog, cluster: &str) -> Result<Vec<String>, Failure> {
    let freed: Vec<String> = catalog.predecessors(cluster).map(String::from).collect();
    if freed.is_empty() || successor(store, cluster).await?.is_some() {
        return Ok(Vec::new());
    }
    Silence::confirm(store, catalog, cluster, None, false).await?;
    let newest = freed.iter().flat_map(|earlier| catalog.of(earlier)).max_by_key(|entry| entry.written_ms);
    if let Some(heir) = newest.and_then(|entry| entry.owner.as_deref()) {
        given_up::record(store, &Vec::from_iter(catalog.family(cluster)), heir).await?;
        return Ok(vec![heir.into()]);
    }
    // A predecessor without backups may be long gone, so it stops no other cluster.
    for earlier in &freed {
        record(store, &[], earlier).await?;
    }
    Ok(freed)
}

/// The traces of a cluster in the store, which change only while it runs.
#[derive(Default)]
struct Traces {
    response: Option<Bytes>,
    /// The time of its last backup or segment, in milliseconds since the Unix epoch.
    written_ms: u64,
}

/// The finding that no cluster of a shop runs.
pub struct Silence<'a> {
    store: &'a Store,
    catalog: Catalog,
    /// One cluster of the shop.
    cluster: &'a str,
    /// Those of its clusters that are not asked, because the caller controls them.
    own: Vec<String>,
    /// Those of its clusters that are not replaced, as they were before the question.
    before: BTreeMap<String, Traces>,
    /// Whether a store that cannot record the takeover fails it.
    needs_record: bool,
}

impl<'a> Silence<'a> {
    /// Asks `cluster` and its relatives whether they run, and fails if one does. `claim` is that of the cluster that is
    /// to take over. With `may_be_read_only`, the operator vouches for those that cannot be asked.
    pub async fn confirm(
        store: &'a Store,
        catalog: &Catalog,
        cluster: &'a str,
        claim: Option<&Claim<'_>>,
        may_be_read_only: bool,
    ) -> Result<Silence<'a>, Failure> {
        Silence::new(store, catalog.clone(), cluster).wait(claim, may_be_read_only).await
    }

    /// Fails if a relative of `cluster` runs, apart from `present`. A store that fails stops nothing.
    pub async fn check_others(store: &'a Store, cluster: &'a str, present: Option<String>) -> Result<(), Failure> {
        let own = present.into_iter().chain([cluster.into()]).collect();
        match (Silence { own, ..Silence::new(store, Catalog::default(), cluster) }).wait(None, true).await {
            Err(failure) if failure.code == ErrorCode::StillLive => Err(failure),
            _ => Ok(()),
        }
    }

    fn new(store: &'a Store, catalog: Catalog, cluster: &'a str) -> Silence<'a> {
        Silence { store, catalog, cluster, own: Vec::new(), before: BTreeMap::new(), needs_record: false }
    }

    async fn wait(mut self, claim: Option<&Claim<'_>>, may_be_read_only: bool) -> Result<Silence<'a>, Failure> {
        let wait = self.ask(claim, may_be_read_only).await?;
        if !wait.is_zero() {
            tracing::info!("waiting {} s, in case a server of this shop still runs", wait.as_secs());
        }
        let began = Instant::now();
        while began.elapsed() < wait {
            tokio::time::sleep(POLL_INTERVAL).await;
            self.check().await?;
        }
        Ok(self)
    }

    /// Writes the questions, and returns how long the responses may take.
    async fn ask(&mut self, claim: Option<&Claim<'_>>, may_be_read_only: bool) -> Result<Duration, Failure> {
        let (store, mut wait) = (self.store, Duration::ZERO);
        self.before = self.traces().await?;
        for (cluster, traces) in &self.before {
            let is_recent = now_ms().saturating_sub(traces.written_ms) < LATELY_MS;
            let asked = if traces.response.is_some() {
                wait = wait.max(RESPONSE_WAIT);
                notify(store, cluster, &Notice::Question(rand::random())).await
            } else if let Some(claim) = claim
                && is_recent
                && store.has_segments(cluster).await?
            {
                wait = BACKUP_WAIT;
                claim.announce().await
            } else {
                continue;
            };
            self.needs_record = !may_be_read_only;
            if let Err(failure) = asked
                && !may_be_read_only
            {
                let message = format!(
                    "nothing was done: cluster {cluster} cannot be asked whether it runs: {failure}. Use credentials \
                     that can write to the store. If there are none, make sure that its servers never start again, and \
                     pass --lineage"
                );
                return Err(Failure::new(failure.exit, message));
            }
        }
        Ok(wait)
    }

    async fn traces(&mut self) -> Result<BTreeMap<String, Traces>, Failure> {
        let (store, mut all) = (self.store, BTreeMap::new());
        self.catalog = self.catalog.refreshed(store).await?;
        for cluster in self.catalog.family(self.cluster) {
            if self.own.iter().all(|own| own != cluster) && successor(store, cluster).await?.is_none() {
                let response = read(store, cluster, RESPONSE).await?;
                let written_ms = self.catalog.last_written_ms(store, cluster).await?;
                all.insert(cluster.to_string(), Traces { response, written_ms });
            }
        }
        Ok(all)
    }

    /// Fails if a cluster has left a trace since the question. Returns those that are not replaced.
    async fn check(&mut self) -> Result<Vec<String>, Failure> {
        let (now, none) = (self.traces().await?, Traces::default());
        for (cluster, traces) in &now {
            let before = self.before.get(cluster).unwrap_or(&none);
            if traces.response != before.response || traces.written_ms > before.written_ms {
                let message = format!(
                    "cluster {cluster} of this shop still runs, and two would sell the same tickets. Stop all its nodes, \
                     and run this again"
                );
                return Err(Failure::refused(ErrorCode::StillLive, message));
            }
        }
        Ok(now.into_keys().collect())
    }

    /// Records that `successor` has replaced the shop's other clusters, unless one of them has come back meanwhile.
    pub async fn take_over(mut self, successor: &str) -> Result<(), Failure> {
        let others = self.check().await?;
        match record(self.store, &Vec::from_iter(others.iter().map(String::as_str)), successor).await {
            Err(failure) if !self.needs_record => {
                tracing::warn!(%failure, "the store cannot tell the old servers to stop, so never start them again");
                Ok(())
            }
            recorded => recorded,
        }
    }
}

#[cfg(test)]
mod tests;

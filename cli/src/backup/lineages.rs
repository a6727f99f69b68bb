//! The store's record of restores: which lineages are taken, and which cluster continues which.
//!
//! A backup cannot know whether it was restored before. So a restore claims its lineage in the store before it uses it.
//! Not every store has conditional writes. A claim is therefore written first and read back afterwards: of two
//! concurrent claims of one lineage, at least one sees the other and moves on. Claims are never pruned.

use holdfast_raft::new_cluster::next_lineage;
use serde::{Deserialize, Serialize};

use super::store::{Object, Store};
use crate::failure::{Exit, Failure};

const LINEAGES: &str = "lineages";
/// How often a claim is retried while other restores claim the same lineage.
const ATTEMPTS_MAX: usize = 8;
/// The number of lineages among which one is drawn if it cannot be claimed. There are only 65,535 in all.
const UNCLAIMED_CHOICES: u16 = 1_000;
/// How far `--lineage` may be above the next free one. Lineages are never used again, so a typo must not use them up.
const SKIPPED_MAX: u16 = 5_000;

/// Stands for the new cluster in the record of a restore that is only announced.
pub const ANNOUNCED: &str = "announced";

/// The cluster that a new one continues.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parent {
    pub cluster_id: String,
    pub lineage: u16,
    /// Its newest backup at the time of the restore. A later one shows that it is still running.
    pub newest_backup: Option<String>,
}

/// The record of one restore.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// The new cluster; `None` until the restore has finished.
    pub cluster_id: Option<String>,
    pub parent: Parent,
    /// When the record was written, in milliseconds since the Unix epoch.
    #[serde(skip)]
    pub written_ms: u64,
}

/// Returns the lineage with which the name of a backup or a claim begins.
pub fn lineage_of(name: &str) -> Option<u16> {
    u16::from_str_radix(name.split_once('-')?.0, 16).ok()
}

/// Returns the records of all restores. One that cannot be decoded still keeps its lineage taken.
pub async fn origins(store: &Store) -> Result<Vec<Origin>, Failure> {
    let mut origins = Vec::new();
    for Object { path, written_ms, .. } in store.list(LINEAGES).await? {
        let origin = store.read(&path).await?.and_then(|json| serde_json::from_slice::<Origin>(&json).ok());
        origins.extend(origin.map(|origin| Origin { written_ms, ..origin }));
    }
    Ok(origins)
}

/// Returns the lineage after `current` and all that are `taken`, or the one that the operator wants.
pub fn choose(current: u16, taken: u16, wanted: Option<u16>) -> Result<u16, Failure> {
    let next = next_lineage(current, taken).ok_or_else(|| Failure::cannot_start("all lineages are taken"))?;
    match wanted {
        Some(wanted) if wanted < next => {
            Err(Failure::usage(format!("--lineage {wanted}: it must be at least {next}, as lower ones are taken")))
        }
        Some(wanted) if wanted - next > SKIPPED_MAX => Err(Failure::usage(format!(
            "--lineage {wanted}: it must be at most {}, as there are only 65535 and every later restore needs a higher \
             one. The next free one is {next}",
            next + SKIPPED_MAX
        ))),
        wanted => Ok(wanted.unwrap_or(next)),
    }
}

/// Returns the highest lineage that the store's backups and records have.
async fn highest_taken(store: &Store) -> Result<u16, Failure> {
    let known = [store.manifests().await?, store.list(LINEAGES).await?].concat();
    Ok(known.iter().filter_map(|object| lineage_of(&object.name)).max().unwrap_or(0))
}

/// Fails if a restore from this store would find no lineage after `current`.
pub async fn check_left(store: &Store, current: u16) -> Result<(), Failure> {
    let next = choose(current, highest_taken(store).await?, None);
    next.map(drop).map_err(|failure| Failure::new(Exit::Damaged, format!("no restore is possible: {failure}")))
}

/// A lineage that no other restore from this store gets, if the store could record it.
pub struct Claim<'a> {
    pub lineage: u16,
    store: &'a Store,
    /// `None` if the store cannot be written.
    path: Option<String>,
    parent: Parent,
}

/// Claims a lineage above all in the store. If the store cannot be written, only the operator knows of earlier
/// restores. Unless they name the lineage that is `wanted`, it is drawn at random, so that a repeat is unlikely.
pub async fn claim(store: &Store, parent: Parent, wanted: Option<u16>) -> Result<Claim<'_>, Failure> {
    let mut taken = 0;
    for _ in 0..ATTEMPTS_MAX {
        taken = highest_taken(store).await?.max(taken);
        let lineage = choose(parent.lineage, taken, wanted)?;
        let path = format!("{LINEAGES}/{lineage:04x}-{:016x}.json", rand::random::<u64>());
        let claim = Claim { lineage, store, path: Some(path), parent: parent.clone() };
        if let Err(failure) = claim.write(None).await {
            let drawn = lineage.saturating_add(rand::random_range(0..UNCLAIMED_CHOICES));
            let lineage = wanted.unwrap_or(drawn);
            tracing::warn!(
                %failure,
                "lineage {lineage} could not be claimed in the store. Every restore needs a higher one than those \
                 before it: set it with --lineage"
            );
            return Ok(Claim { lineage, path: None, ..claim });
        }
        let claims = store.list(LINEAGES).await?;
        if claims.iter().filter(|other| lineage_of(&other.name) == Some(lineage)).count() <= 1 {
            return Ok(claim);
        }
        claim.release().await;
        // A random backoff, so that the restores do not collide again.
        tokio::time::sleep(std::time::Duration::from_millis(rand::random_range(0..200))).await;
    }
    Err(Failure::cannot_start(format!("{}: other restores keep claiming the same lineage", store.name())))
}

impl Claim<'_> {
    async fn write(&self, cluster_id: Option<&str>) -> Result<(), Failure> {
        let Some(path) = &self.path else { return Ok(()) };
        let origin = Origin { cluster_id: cluster_id.map(str::to_string), parent: self.parent.clone(), written_ms: 0 };
        self.store.put(path, serde_json::to_vec_pretty(&origin).expect("a record is plain JSON")).await
    }

    /// Shows the restore to the parent before it is made. A running leader of release 0.7.0 then makes a backup.
    pub async fn announce(&self) -> Result<(), Failure> {
        match self.path {
            Some(_) => self.write(Some(ANNOUNCED)).await,
            None => Err(Failure::cannot_start(format!("{} is read-only", self.store.name()))),
        }
    }

    /// Records which cluster has got the lineage. Without that, it never prunes its parent's backups.
    pub async fn complete(self, cluster_id: &str) {
        if let Err(failure) = self.write(Some(cluster_id)).await {
            tracing::warn!(%failure, "the store does not know which cluster the new one continues");
        }
    }

    /// Gives up a lineage that was never used. If that fails, the next restore only skips it.
    pub async fn release(self) {
        if let Some(path) = &self.path {
            let _ = self.store.remove(path).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::fixtures::{A, empty_store, parent};

    #[tokio::test]
    async fn concurrent_restores_get_different_lineages() {
        let (_dir, store) = empty_store().await;
        let claims = futures_util::future::join_all((0..3).map(|_| claim(&store, parent(A, 0, None), None))).await;
        let mut lineages: Vec<u16> = claims.iter().map(|claim| claim.as_ref().unwrap().lineage).collect();
        lineages.sort_unstable();
        lineages.dedup();
        assert_eq!(lineages.len(), 3, "{lineages:?}");
        let taken = claim(&store, parent(A, 0, None), Some(lineages[2])).await.err().unwrap();
        assert_eq!(taken.exit, Exit::Usage, "{taken}");
    }
}

//! The index of a store: the names of its backups, one in each line.
//!
//! A bucket may leave objects out of a listing, and still respond with 200. A prune would take the files of those
//! backups for unneeded, so it also reads the index. Two writers may overwrite each other's change, so the index
//! replaces no listing, and each backup and each prune completes it.

use std::collections::BTreeSet;

use super::Store;
use crate::failure::Failure;

const INDEX: &str = "backups.txt";

impl Store {
    pub async fn index(&self) -> Result<BTreeSet<String>, Failure> {
        let content = self.read(INDEX).await?.unwrap_or_default();
        Ok(String::from_utf8_lossy(&content).lines().map(String::from).collect())
    }

    /// Returns whether the store has an index, even an empty one. Release 0.7.0 writes none.
    pub async fn has_index(&self) -> Result<bool, Failure> {
        Ok(self.read(INDEX).await?.is_some())
    }

    pub async fn change_index(&self, change: impl FnOnce(&mut BTreeSet<String>)) -> Result<(), Failure> {
        let before = self.index().await?;
        let mut names = before.clone();
        change(&mut names);
        if names == before {
            return Ok(());
        }
        self.put(INDEX, names.into_iter().map(|name| name + "\n").collect::<String>().into()).await
    }
}

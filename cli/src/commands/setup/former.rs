//! Checks that a ledger which was moved aside can sell again, before `undo` closes a shop for it.

use std::path::Path;

use futures_util::future::join_all;
use holdfast_raft::archive::{ArchiveStore, Position, Reach};

use super::host::{self, refused};
use super::machines::Machines;
use super::shop_file::{Shop, ShopFile};
use super::state::Former;
use super::{checks, members, paths, reopen};
use crate::backup::archive::Archive;
use crate::backup::catalog::{Catalog, time};
use crate::data_dir::offline;
use crate::failure::Failure;
use crate::node::operator::StatusView;

impl Former {
    /// Returns where the ledger is. An interrupted command may not have moved it yet.
    pub fn directory(&self) -> &str {
        if host::exists(&self.ledger) { &self.ledger } else { paths::DATA }
    }

    pub fn cluster(&self) -> Option<String> {
        host::cluster_in(self.directory())
    }

    /// Returns the copy of one of its files, or else the file itself.
    fn file<'a>(&'a self, path: &'a str) -> &'a str {
        self.copies.get(path).map_or(path, String::as_str)
    }

    pub fn settings(&self) -> Result<Shop, Failure> {
        Ok(ShopFile::read(Path::new(self.file(paths::SHOP_FILE)))?.shop)
    }

    /// Returns whether this machine has become another member of the ledger's own cluster.
    pub fn has_successor(&self) -> bool {
        host::cluster_in(&self.ledger).is_some_and(|cluster| Some(cluster) == host::cluster_in(paths::DATA))
    }

    /// Fails unless the ledger and its files are there, and its node can start and have a quorum. `is_unfinished`: a
    /// command has been interrupted while it replaced this ledger.
    pub async fn check(&self, is_unfinished: bool) -> Result<(), Failure> {
        let directory = if is_unfinished { self.directory() } else { &self.ledger };
        let gone = |what: &str| refused(format!("{what} is gone or unreadable, {ONLY_A_RESTORE}"));
        let member = host::member_in(directory).ok().flatten();
        let member = member.ok_or_else(|| gone(&format!("the ledger in {directory}")))?;
        self.copies.values().find(|copy| !host::exists(copy)).map_or(Ok(()), |copy| Err(gone(copy)))?;
        if !is_unfinished && self.has_successor() {
            return Err(removed(directory));
        }
        match &self.machines {
            Some(machines) if !machines.is_lone() => {
                check_quorum(directory, member.node_id, &self.other_nodes(machines).await?)?;
            }
            Some(_) => {}
            None => reopen::check_is_lone(directory).await?,
        }
        // The node may still run with a ledger that has not been moved.
        if directory == paths::DATA { Ok(()) } else { self.check_data().await }
    }

    /// Returns the state of the other machines' nodes that are still members. Only those of this ledger's cluster accept
    /// its certificate.
    async fn other_nodes(&self, machines: &Machines) -> Result<Vec<StatusView>, Failure> {
        let files = [paths::OPERATOR_CERT, paths::OPERATOR_KEY, paths::CA].map(|path| self.file(path));
        let operators = members::operators_with(files, machines.others())?;
        let nodes = join_all(operators.addresses.iter().map(|address| members::status_of_member(&operators, address)));
        Ok(nodes.await.into_iter().flatten().collect())
    }

    /// Fails if the ledger is corrupt, or if its node would stop because the store has later sales.
    async fn check_data(&self) -> Result<(), Failure> {
        let broken = |why: &dyn std::fmt::Display| {
            refused(format!("the ledger in {} cannot start, {ONLY_A_RESTORE}: {why}", self.ledger))
        };
        let (_held, mut ledger) = offline::open(Path::new(&self.ledger)).await.map_err(|failure| broken(&failure))?;
        ledger.catch_up().await.map_err(|fault| broken(&fault))?;
        // A member of three gets what it lacks from the others.
        if self.machines.as_ref().is_some_and(|machines| !machines.is_lone()) {
            return Ok(());
        }
        let own_end = ledger.end().map_or(0, |end| end.index);
        // A store that does not respond stops no node.
        match self.end_in_store().await {
            Ok(Some(end)) if end.index > own_end => {
                Err(broken(&format!("the store has its sales up to {}, which it lacks", time(end.time_ms))))
            }
            _ => Ok(()),
        }
    }

    /// Returns how far the backups and the log archive of the ledger's cluster reach.
    async fn end_in_store(&self) -> Result<Option<Position>, Failure> {
        let Some(cluster) = self.cluster() else { return Ok(None) };
        let store = checks::open_store(&self.settings()?).await?;
        let catalog = Catalog::read(&store).await?;
        let archive = Archive { store: &store, catalog: &catalog, cluster: &cluster };
        let Some(backup) = archive.newest_backup().await? else { return Ok(None) };
        Ok(Some(Reach::in_store(&archive, backup).await?.end))
    }
}

const ONLY_A_RESTORE: &str = "so only `holdfast setup --restore` helps";

fn removed(directory: &str) -> Failure {
    refused(format!(
        "the ledger in {directory} is that of a node which was removed from its cluster, so it cannot start. Nothing \
         was changed"
    ))
}

/// Fails unless a node is a member in the newest view of the `others`, and would have a quorum with them.
fn check_quorum(directory: &str, node_id: u64, others: &[StatusView]) -> Result<(), Failure> {
    let members = others.iter().max_by_key(|status| status.applied_index).map(|status| status.members.as_slice());
    if members.is_some_and(|members| members.iter().all(|member| member.node_id != node_id)) {
        return Err(removed(directory));
    }
    let voters = Vec::from_iter(members.unwrap_or_default().iter().filter(|member| member.voter));
    let responds = |id: u64| id == node_id || others.iter().any(|status| status.node_id == id);
    if voters.iter().filter(|voter| responds(voter.node_id)).count() > voters.len() / 2 {
        return Ok(());
    }
    Err(refused(format!(
        "the ledger in {directory} is one of three, and too few of the others respond as members of its cluster. Run \
         `systemctl start holdfast` on their machines, and this again. If they are gone, that ledger cannot start"
    )))
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::version::Versions;
    use holdfast_raft::version::Build;
    use serde_json::json;

    use super::*;

    fn status(node_id: u64, applied_index: u64, voters: &[u64]) -> StatusView {
        let member = |id: &u64| json!({ "node_id": id, "peer_addr": "", "http_addr": "", "voter": true });
        let status = json!({
            "node_id": node_id, "cluster_id": "", "leader": null, "term": 1, "last_log_index": applied_index,
            "committed_index": applied_index, "applied_index": applied_index, "ready": false, "version": 11,
            "members": Vec::from_iter(voters.iter().map(member)), "build": Build::of(Versions::SHIPPED),
        });
        serde_json::from_value(status).unwrap()
    }

    #[test]
    fn a_ledger_of_three_needs_a_quorum_that_still_counts_it() {
        let refusal = |others: &[StatusView]| check_quorum("/aside", 1, others).err().map(|failure| failure.message);
        assert_eq!(refusal(&[status(2, 10, &[1, 2, 3])]), None);
        for too_few in [&[][..], &[status(2, 10, &[1, 2, 3, 4, 5])], &[status(3, 10, &[1, 2])]] {
            assert!(refusal(too_few).unwrap().contains("too few"));
        }
        let outdated_and_newest = [status(2, 10, &[1, 2, 3]), status(3, 20, &[2, 3, 4])];
        assert!(refusal(&outdated_and_newest).unwrap().contains("was removed"));
    }
}

//! Brings data of an older release to [`SERVED_MIN`], the oldest version at which a node serves clients.
//!
//! The leader raises the version with a log entry, as for an operator, because the members may have stopped at
//! different entries. It goes no further, so that the last release remains a way back.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::version::{FIRST, SERVED_MIN, Version};
use openraft::type_config::TypeConfigExt;

use super::{Consistency, ManageError, Node, ProblemKind, Unavailable};
use crate::membership_plan::ChangeRefusal;
use crate::raise::{RaiseMessage, RaisePlan};
use crate::types::TypeConfig;
use crate::version::check_peer;

/// The interval at which a waiting node looks at its own state.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The interval between two attempts.
const RETRY_INTERVAL: Duration = Duration::from_millis(500);
/// The interval after a backup has failed, or while an operator has to decide.
const BACKOFF: Duration = Duration::from_secs(5);
/// A reason names this many prices, and counts the others.
const PRICES_NAMED_MAX: usize = 100;

const MIGRATING: &str = "the ledger migrates its earlier sales";

/// What a node that cannot serve does next.
enum Next {
    /// It backs up, and raises the cluster to this version.
    Raise(Version),
    /// It waits for this reason, and tries again after this time.
    Wait(String, Duration),
}

fn retry(reason: impl ToString) -> Next {
    Next::Wait(reason.to_string(), RETRY_INTERVAL)
}

impl Node {
    /// Returns whether this node's own state has a version that is served, and all earlier sales are migrated.
    pub fn is_servable(&self) -> bool {
        let is_migrated =
            || self.read_now(|state| Ok(query::sales_are_recorded(state) && query::bookings_are_complete(state)));
        self.cluster_version() >= SERVED_MIN && is_migrated() == Ok(true)
    }

    /// Resolves once the node [is servable](Node::is_servable), and never earlier. An older cluster is raised for that.
    ///
    /// The raise cannot be undone, so the leader makes it only after `back_up` has succeeded. `waits` gets each new
    /// reason for the delay, as a clause. Only what precedes its first colon or full stop may be shown to the public.
    pub async fn become_servable<F>(&self, back_up: impl Fn() -> F, waits: impl Fn(&str))
    where
        F: Future<Output = Result<(), String>>,
    {
        let servable = async {
            while !self.is_servable() {
                TypeConfig::sleep(POLL_INTERVAL).await;
            }
        };
        let attempts = async {
            // A founder sets the version of its new cluster itself.
            while self.core().is_founding.load(Relaxed) {
                TypeConfig::sleep(POLL_INTERVAL).await;
            }
            let mut last = String::new();
            loop {
                let (reason, pause) = match self.next_step().await {
                    Next::Wait(reason, pause) => (reason, pause),
                    Next::Raise(to) => match back_up().await {
                        Ok(()) => (self.raise_as_leader(to).await, RETRY_INTERVAL),
                        Err(failure) => (format!("the backup before the raise has failed: {failure}"), BACKOFF),
                    },
                };
                if reason != last && !self.is_servable() {
                    waits(&reason);
                    last = reason;
                }
                TypeConfig::sleep(pause).await;
            }
        };
        tokio::select! {
            biased;
            () = servable => {}
            () = attempts => {}
        }
    }

    /// Raises the version, unless this node has stopped leading since its backup. Returns what it waits for then.
    fn raise_as_leader(&self, to: Version) -> BoxFuture<'_, String> {
        Box::pin(async move {
            let from = self.cluster_version();
            tracing::info!(from, to, "raising the cluster's version");
            match self.core().raise_here(RaiseMessage { to: Some(to), make: true, certificate: None }).await {
                Ok(_) => MIGRATING.into(),
                Err(error) => error.to_string(),
            }
        })
    }

    fn next_step(&self) -> BoxFuture<'_, Next> {
        Box::pin(async move {
            if let Some(problem) = self.problems().into_iter().find(|it| it.kind == ProblemKind::RolledBack) {
                return retry(format!("its store has stopped it. {}", problem.message.trim_end_matches('.')));
            }
            self.examine()
                .await
                .unwrap_or_else(|error| retry(self.outdated_member().unwrap_or_else(|| error.to_string())))
        })
    }

    async fn examine(&self) -> Result<Next, ManageError> {
        self.catch_up(Consistency::Linearizable).await?;
        if self.cluster_version() >= SERVED_MIN {
            return Ok(retry(MIGRATING));
        }
        let plan = self.plan_raise(Some(SERVED_MIN)).await?;
        match plan.refusal.clone() {
            Some(ChangeRefusal::NotLive { node_id }) if self.outdated_member().is_none() => {
                return Ok(retry(format!(
                    "node {node_id} does not respond, and the raise to version {SERVED_MIN} needs every member. Start \
                     it, or run `holdfast cluster remove {node_id}`"
                )));
            }
            Some(ChangeRefusal::VersionReached { .. }) => return Ok(retry(MIGRATING)),
            Some(refusal) => return Err(refusal.into()),
            None => {}
        }
        if let Some(prices) = self.possible_concessions().await? {
            let reason = format!(
                "version {SERVED_MIN} would give every buyer some prices that may be concessions: {prices}. Back up, run \
                 `holdfast cluster raise --to {SERVED_MIN}`, and then mark the concessions"
            );
            return Ok(Next::Wait(reason, BACKOFF));
        }
        if !self.core().leads() {
            return Ok(retry(format!(
                "the leader has not raised the cluster to version {SERVED_MIN} yet. If this lasts, see `holdfast \
                 cluster status`, and upgrade all nodes"
            )));
        }
        if !self.core().has_backup_store.load(Relaxed)
            && let Some((node_id, _)) = self.backup_stores().await.into_iter().find(|(_, has_one)| *has_one)
        {
            return Ok(retry(format!(
                "the leader cannot back up before the raise. Give it the backup store of node {node_id}"
            )));
        }
        Ok(Next::Raise(self.target(&plan)?))
    }

    /// Returns the version to raise to. A cluster whose founder has stopped before it served is still a new one.
    fn target(&self, plan: &RaisePlan) -> Result<Version, Unavailable> {
        let is_new = plan.version == FIRST
            && self.read_now(|state| Ok(state.meta().users == 0 && query::node_keys(state)?.is_empty()))?;
        let common = plan.members.iter().filter_map(|member| Some(member.build.as_ref()?.versions.max)).min();
        Ok(common.filter(|_| is_new).unwrap_or(SERVED_MIN))
    }

    /// Describes a member whose build is too old for a session.
    fn outdated_member(&self) -> Option<String> {
        let core = self.core();
        let builds = core.links.builds(core.links.build());
        core.others().iter().find_map(|(id, _)| check_peer(*id, builds.get(id)?, core.versions).err())
    }

    /// Lists the prices that the raise gives to every buyer; `None` if there are none.
    async fn possible_concessions(&self) -> Result<Option<String>, Unavailable> {
        let (mut prices, mut count, mut after) = (Vec::new(), 0, None);
        let agreed_ms = self.agreed_time_ms();
        loop {
            let page = self.read_now(|state| {
                query::possible_concessions(state, agreed_ms.max(state.meta().now_ms), after.as_ref(), PAGE_ROWS_MAX)
            })?;
            count += page.rows.iter().map(Vec::len).sum::<usize>();
            prices.extend(page.rows.into_iter().flatten());
            prices.truncate(PRICES_NAMED_MAX);
            after = page.next;
            if after.is_none() {
                break;
            }
            tokio::task::yield_now().await;
        }
        if count > prices.len() {
            prices.push(format!("and {} more", count - prices.len()));
        }
        Ok((count > 0).then(|| prices.join(", ")))
    }
}

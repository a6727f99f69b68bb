//! All settings of replication, with the values for production. Tests and the simulator lower them.

use std::time::Duration;

use openraft::{Config, ConfigError, SnapshotPolicy};

/// The settings of a node's replication. All nodes of a cluster should have the same.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    /// Interval of a leader's heartbeats, in milliseconds. It is also their timeout, so it must exceed the round trip
    /// between two nodes.
    pub heartbeat_ms: u64,
    /// Range of the random election timeout, in milliseconds. A follower asks for votes after it has heard nothing for
    /// the leader's lease plus this time. The lease is the longer of the two values. So a dead leader is replaced after
    /// one and a half to two times the lease at the latest. The limits of the failure detector derive from the lease.
    pub election_min_ms: u64,
    pub election_max_ms: u64,
    /// Time limit for the next response while appends are in flight, in milliseconds. Longer than a heartbeat, because a
    /// follower with a stalled disk responds late, and sending everything again would not help.
    pub append_timeout_ms: u64,
    /// Time limit for connecting and the handshake, in milliseconds.
    pub connect_timeout_ms: u64,
    /// Number of entries after which a snapshot is made.
    pub snapshot_entries: u64,
    /// Bytes of entries after which a snapshot is made, even if they are fewer than `snapshot_entries`.
    pub snapshot_bytes: u64,
    /// Number of entries that stay in the log although a snapshot has them, for followers that are a little behind.
    pub log_entries_kept: u64,
    /// Number of entries that are purged at once.
    pub purge_batch_entries: u64,
    /// A follower that is more entries behind gets a snapshot.
    pub lag_entries_max: u64,
    /// Time limit for sending and installing a snapshot, in milliseconds.
    pub snapshot_timeout_ms: u64,
    /// Maximum number of entries in one append.
    pub append_entries_max: u64,
    /// Maximum size of the entries in one append, in bytes. A slow link gets less, and a larger entry is sent in pieces.
    pub append_bytes_max: usize,
    /// Maximum number of appends in flight to one follower.
    pub appends_in_flight_max: usize,

    /// Maximum number of proposals that wait at one node. More are rejected as [`Overloaded`]. A quarter is kept for
    /// commands that begin nothing new.
    ///
    /// [`Overloaded`]: crate::node::Unavailable::Overloaded
    pub proposals_queued_max: usize,
    /// Maximum number of batches of proposals in flight from one node.
    pub batches_in_flight_max: usize,
    /// Maximum number of commands, and of bytes, in one entry.
    pub entry_commands_max: usize,
    pub entry_bytes_max: usize,
    /// Time that a request waits for a leader if it certainly had no effect yet, in milliseconds.
    pub leader_wait_ms: u64,
    /// Time after which a proposal's outcome is reported as unknown, in milliseconds.
    pub proposal_timeout_ms: u64,
    /// Time after which an entry counts as slow and is written to the log of slow operations, in milliseconds.
    pub slow_operation_ms: u64,
    /// Maximum number of reads that wait for a read index at one node.
    pub reads_queued_max: usize,
    /// Time limit for a read index, in milliseconds.
    pub read_timeout_ms: u64,

    /// Interval at which voters exchange their wall clocks, in milliseconds.
    pub clock_interval_ms: u64,
    /// Maximum difference between two clocks that agree, in milliseconds.
    pub clock_tolerance_ms: u64,
    /// The largest step forward of its wall clock that a lone voter follows by itself, in milliseconds. `None`: any.
    pub lone_step_ms_max: Option<u64>,
    /// Interval at which the leader checks whether the ledger has something due, in milliseconds. Ticks are at least
    /// this far apart.
    pub tick_interval_ms: u64,
    /// Old rows (idempotency records, acknowledged events) are dropped at least this often, in milliseconds.
    pub cleanup_interval_ms: u64,
    /// Interval at which the leader checks whether a learner can become a voter, in milliseconds.
    pub housekeeping_interval_ms: u64,
    /// Learners become voters while there are fewer voters than this.
    pub voters_target: usize,
    /// Time after which a change of the voters that was left unfinished is resumed, in milliseconds. Until then an
    /// operator may take it back.
    pub unfinished_wait_ms: u64,
    /// A learner has caught up when it is at most this many entries behind.
    pub promotion_lag_entries_max: u64,
    /// Time for which this node fails its readiness check and still serves before it is removed, in milliseconds.
    pub drain_ms: u64,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            heartbeat_ms: 250,
            election_min_ms: 500,
            election_max_ms: 1_000,
            append_timeout_ms: 2_000,
            connect_timeout_ms: 1_000,
            snapshot_entries: 200_000,
            snapshot_bytes: 1 << 30,
            log_entries_kept: 20_000,
            purge_batch_entries: 4_096,
            lag_entries_max: 220_000,
            snapshot_timeout_ms: 600_000,
            append_entries_max: 512,
            append_bytes_max: 4 << 20,
            appends_in_flight_max: 32,
            proposals_queued_max: 16_384,
            batches_in_flight_max: 16,
            entry_commands_max: 1_024,
            entry_bytes_max: 4 << 20,
            leader_wait_ms: 2_500,
            proposal_timeout_ms: 10_000,
            slow_operation_ms: 500,
            reads_queued_max: 16_384,
            read_timeout_ms: 5_000,
            clock_interval_ms: 1_000,
            clock_tolerance_ms: 1_000,
            lone_step_ms_max: Some(3_600_000),
            tick_interval_ms: 100,
            cleanup_interval_ms: 60_000,
            housekeeping_interval_ms: 500,
            voters_target: 3,
            unfinished_wait_ms: 30_000,
            promotion_lag_entries_max: 1_000,
            drain_ms: 0,
        }
    }
}

impl Settings {
    /// Returns the defaults with this heartbeat interval and election timeout. The limits that must outlast an election
    /// or a few round trips grow with them.
    pub fn with_timing(heartbeat_ms: u64, election_ms: u64) -> Settings {
        let usual = Settings::default();
        let scaled = |ms: u64| ms.max(ms * election_ms / usual.election_max_ms);
        Settings {
            heartbeat_ms,
            election_min_ms: election_ms / 2,
            election_max_ms: election_ms,
            append_timeout_ms: scaled(usual.append_timeout_ms),
            connect_timeout_ms: scaled(usual.connect_timeout_ms),
            leader_wait_ms: scaled(usual.leader_wait_ms),
            proposal_timeout_ms: scaled(usual.proposal_timeout_ms),
            read_timeout_ms: scaled(usual.read_timeout_ms),
            ..usual
        }
    }

    /// Returns openraft's configuration. Each deviation from its defaults is explained.
    pub(crate) fn raft_config(&self) -> Result<Config, ConfigError> {
        let lease_and_election_ms = self.election_max_ms * 2;
        Config {
            cluster_name: "holdfast".into(),
            heartbeat_interval: self.heartbeat_ms,
            election_timeout_min: self.election_min_ms,
            election_timeout_max: self.election_max_ms,
            install_snapshot_timeout: self.snapshot_timeout_ms,
            max_payload_entries: self.append_entries_max,
            replication_lag_threshold: self.lag_entries_max,
            snapshot_policy: SnapshotPolicy::LogsSinceLast(self.snapshot_entries),
            max_in_snapshot_log_to_keep: self.log_entries_kept,
            purge_batch_size: self.purge_batch_entries,
            // A restarted leader becomes a follower. `LogStore::save_victory` relies on its never resuming its term.
            enable_leader_restore: Some(false),
            // A node that was cut off comes back without raising everybody's term.
            enable_pre_vote: Some(true),
            // A leader without a quorum falls silent now and then, so that the others can elect.
            quorum_loss_probe_interval: Some(lease_and_election_ms),
            // A log that went back is rejected by the handshake, and never repaired by sending it everything again.
            allow_log_reversion: Some(false),
            ..Config::default()
        }
        .validate()
    }

    pub(crate) fn append_timeout(&self) -> Duration {
        Duration::from_millis(self.append_timeout_ms)
    }

    pub(crate) fn connect_timeout(&self) -> Duration {
        Duration::from_millis(self.connect_timeout_ms)
    }

    pub(crate) fn election_max(&self) -> Duration {
        Duration::from_millis(self.election_max_ms)
    }

    /// Returns the time without an append after which a follower probes its leader. openraft sends heartbeats up to a
    /// fifth of their interval late.
    pub(crate) fn leader_silence(&self) -> Duration {
        Duration::from_millis((self.election_max_ms * 7 / 20).max(self.heartbeat_ms * 13 / 10))
    }

    /// Returns the time that a probe waits for its response on an idle machine with a fast network.
    pub(crate) fn probe_timeout_min(&self) -> Duration {
        self.election_max() / 5
    }

    /// Returns the interval between the pre-votes of a follower that suspects its leader.
    pub(crate) fn pre_vote_interval(&self) -> Duration {
        self.election_max() / 20
    }

    /// Returns the time from which storing a vote counts as slow.
    pub(crate) fn slow_vote(&self) -> Duration {
        self.election_max() / 16
    }

    /// Returns the time without progress after which replication counts as stalled.
    pub(crate) fn stall_wait(&self) -> Duration {
        self.election_max().max(Duration::from_secs(1)) * 5
    }

    pub(crate) fn leader_wait(&self) -> Duration {
        Duration::from_millis(self.leader_wait_ms)
    }

    pub(crate) fn proposal_timeout(&self) -> Duration {
        Duration::from_millis(self.proposal_timeout_ms)
    }

    pub(crate) fn read_timeout(&self) -> Duration {
        Duration::from_millis(self.read_timeout_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_grow_with_the_election_timeout_and_never_shrink() {
        assert_eq!(Settings::with_timing(250, 1_000), Settings::default());
        let (slow, fast) = (Settings::with_timing(1_000, 4_000), Settings::with_timing(50, 200));
        assert_eq!((slow.leader_wait_ms, slow.connect_timeout_ms), (10_000, 4_000));
        assert_eq!((fast.leader_wait_ms, fast.connect_timeout_ms), (2_500, 1_000));
        assert!(slow.raft_config().is_ok() && fast.raft_config().is_ok());
    }

    #[test]
    fn the_defaults_are_valid_and_safe() {
        let config = Settings::default().raft_config().expect("the defaults are valid");
        assert_eq!(config.enable_leader_restore, Some(false));
        assert_eq!(config.enable_pre_vote, Some(true));
        assert_eq!(config.allow_log_reversion, Some(false));
        assert!(config.quorum_loss_probe_interval.is_some());
    }
}

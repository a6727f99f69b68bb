//! All metrics: name, kind, unit, help. `docs/reference/METRICS.md` is generated from this list. Tests compare it with the alert
//! rules, the dashboard and the sources.

use std::fmt::Write as _;

/// How a metric behaves.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Counter,
    Gauge,
    /// Has the series `_bucket`, `_sum` and `_count`.
    Histogram,
}

impl Kind {
    fn name(self) -> &'static str {
        match self {
            Kind::Counter => "counter",
            Kind::Gauge => "gauge",
            Kind::Histogram => "histogram",
        }
    }
}

/// The processes that export a metric.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Of {
    Node,
    /// `holdfast payments` and `holdfast notifications`, and a node that runs them in its own process.
    Service,
}

/// One metric.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Metric {
    pub name: &'static str,
    pub kind: Kind,
    pub of: Of,
    /// The names of its labels. A counter exists from the start for the labels that are known beforehand. Other metrics
    /// with labels exist once they have a value.
    pub labels: &'static [&'static str],
    pub help: &'static str,
}

const fn counter(name: &'static str, help: &'static str) -> Metric {
    Metric { name, kind: Kind::Counter, of: Of::Node, labels: &[], help }
}

const fn gauge(name: &'static str, help: &'static str) -> Metric {
    Metric { name, kind: Kind::Gauge, of: Of::Node, labels: &[], help }
}

const fn histogram(name: &'static str, help: &'static str) -> Metric {
    Metric { name, kind: Kind::Histogram, of: Of::Node, labels: &[], help }
}

impl Metric {
    const fn by(self, labels: &'static [&'static str]) -> Metric {
        Metric { labels, ..self }
    }

    const fn of_services(self) -> Metric {
        Metric { of: Of::Service, ..self }
    }

    /// Returns the unit that the name ends with.
    pub fn unit(&self) -> &'static str {
        let name = self.name.trim_end_matches("_total");
        match () {
            () if name.ends_with("_seconds") => "seconds",
            () if name.ends_with("_bytes") => "bytes",
            () if name.ends_with("_entries") => "entries",
            () => "",
        }
    }
}

/// All metrics.
pub const CATALOGUE: &[Metric] = &[
    gauge("holdfast_build_info", "1, labelled with the build").by(&["version"]),
    gauge("holdfast_start_time_seconds", "When the process started, since the Unix epoch"),
    // Replication.
    gauge("holdfast_ready", "1 if this node can serve requests, else 0"),
    gauge("holdfast_has_leader", "1 if this node has heard of a leader recently, else 0"),
    gauge("holdfast_is_leader", "1 if this node leads, else 0"),
    gauge("holdfast_term", "This node's current Raft term"),
    gauge("holdfast_voters", "Voters of the cluster"),
    gauge("holdfast_members", "Members of the cluster, including learners"),
    gauge("holdfast_last_log_index", "The last entry in this node's log"),
    gauge("holdfast_committed_index", "The last entry that this node knows to be committed"),
    gauge("holdfast_applied_index", "The last entry that this node has applied"),
    gauge("holdfast_snapshot_index", "The last entry that this node's newest snapshot has"),
    gauge("holdfast_purged_index", "The last entry that was purged from this node's log"),
    gauge("holdfast_peer_lag_entries", "Number of entries by which a member is behind; only on the leader")
        .by(&["peer"]),
    histogram("holdfast_peer_round_trip_seconds", "Round-trip time of a small request to another voter").by(&["peer"]),
    counter("holdfast_leader_changes_total", "Leader changes that this node has seen"),
    counter(
        "holdfast_leader_suspicions_total",
        "Times that this node had evidence that its leader is gone: refused or silent",
    )
    .by(&["evidence"]),
    gauge("holdfast_problems", "Current problems that this node has found. docs/operating/PROBLEMS.md lists the kinds")
        .by(&["kind"]),
    gauge("holdfast_fault", "1 if this node stops on a fault of its storage or a broken invariant, else 0"),
    // Proposals and their cost.
    histogram("holdfast_proposal_seconds", "Latency of an entry from the queue to the response; only on the leader"),
    histogram("holdfast_proposal_stage_seconds", "Time of one entry in each stage: queue, append, sync, commit, apply")
        .by(&["stage"]),
    histogram("holdfast_log_sync_seconds", "Latency of a log write, including its sync"),
    histogram("holdfast_apply_seconds", "Time to apply one entry"),
    counter("holdfast_slow_operations_total", "Entries that took longer than the limit for slow operations"),
    counter("holdfast_proposals_failed_total", "Proposals that ended without an outcome from the ledger")
        .by(&["reason"]),
    counter(
        "holdfast_proposal_retries_total",
        "Proposals with an idempotency key that were retried after an unknown outcome",
    ),
    // Clocks.
    gauge("holdfast_clock_agreed", "1 if the voters' clocks agree; else 0, and time follows one monotonic clock"),
    gauge("holdfast_clock_offset_seconds", "How far a voter's clock is ahead of this node's").by(&["peer"]),
    // The ledger, as this node has applied it.
    gauge("holdfast_tickets", "Tickets"),
    gauge("holdfast_tickets_sold", "Tickets that are sold"),
    gauge("holdfast_locks_live", "Tickets that live locks hold"),
    gauge("holdfast_lock_expiry_lag_seconds", "How long the first expired lock has waited for its release"),
    gauge("holdfast_line_places_live", "Places in lines"),
    gauge("holdfast_orders", "Orders"),
    gauge("holdfast_orders_live", "Orders that hold tickets"),
    gauge("holdfast_orders_complete", "Orders that are paid"),
    gauge("holdfast_payments_by_status", "Payments by status, finished ones included").by(&["status"]),
    gauge("holdfast_payments_open", "Payments that are not finished"),
    gauge("holdfast_refunds_by_status", "Refunds by status, finished ones included").by(&["status"]),
    gauge("holdfast_show_jobs_running", "Cancellations, moves, messages and reminders whose jobs are not finished"),
    gauge("holdfast_users", "Accounts"),
    gauge("holdfast_idempotency_records", "Stored responses to requests with idempotency keys"),
    counter("holdfast_commands_total", "Commands of clients: done, refused, or unavailable").by(&["outcome"]),
    counter(
        "holdfast_refusals_total",
        "Refusals of the ledger by code; ticket_reserved and price_changed are lost races",
    )
    .by(&["code"]),
    counter("holdfast_invariant_checks_total", "Full checks of the ledger's invariants on this node"),
    gauge("holdfast_invariants_violated", "Invariants that the last check found broken"),
    gauge("holdfast_visitor_addresses", "Addresses of the last sample of 200 new visitors; 0 before the first sample"),
    counter("holdfast_room_tokens_total", "Tokens of waiting rooms that this node has issued"),
    counter("holdfast_room_passes_total", "Passes of waiting rooms that were issued through this node"),
    gauge("holdfast_room_waiting", "Tokens that open waiting rooms have not called yet; 0 except on the leader"),
    gauge("holdfast_room_pace", "Passes per second that the waiting rooms may issue; 0 if idle, or not on the leader"),
    // Events.
    gauge("holdfast_events_emitted", "The number of the last event"),
    gauge("holdfast_events_acknowledged", "The last event that the stream has acknowledged, with all before it"),
    gauge("holdfast_events_waiting", "Events that the stream does not have yet; only on the leader"),
    counter("holdfast_events_published_total", "Events that the broker has accepted"),
    gauge("holdfast_consumer_waiting", "Events that a consumer has not handled yet; only on the leader")
        .by(&["consumer"]),
    counter("holdfast_relay_errors_total", "Sessions of the relay that ended with an error"),
    gauge("holdfast_relay_failing", "1 while the relay is retrying, stopped, or missing at the leader").by(&["phase"]),
    // HTTP.
    counter("holdfast_http_requests_total", "Requests to the public listener; pages send further requests to the API")
        .by(&["method", "route", "status"]),
    histogram("holdfast_http_request_seconds", "Latency from the request headers to the response headers")
        .by(&["route"]),
    counter(
        "holdfast_connections_closed_for_others_total",
        "Idle connections that were closed because the connection limit was reached",
    ),
    counter("holdfast_log_lines_dropped_total", "Log lines that were dropped because nobody read standard error"),
    gauge("holdfast_open_files", "Files and connections that this process has open"),
    gauge("holdfast_open_files_max", "Files and connections that this process may have open"),
    gauge(
        "holdfast_cache_bytes",
        "Memory of each cache and write buffer of the log and the state; each has a fixed limit",
    )
    .by(&["cache"]),
    counter(
        "holdfast_cache_generations_total",
        "Times that the cache of rows has filled half of its memory, and dropped its older half",
    ),
    gauge("holdfast_disk_free_bytes", "Free space on the disk with the data directory"),
    gauge("holdfast_disk_bytes", "Size of the disk with the data directory"),
    gauge(
        "holdfast_http_certificate_not_after_seconds",
        "Expiry time of the certificate for clients, since the Unix epoch; 0: no TLS",
    ),
    // Backups.
    gauge(
        "holdfast_backup_timestamp_seconds",
        "When the newest backup was made, since the Unix epoch, as this node last saw in the store; 0: not known",
    ),
    gauge("holdfast_backup_seconds", "Duration of this node's last backup, from the snapshot to the last file"),
    gauge(
        "holdfast_backup_running_seconds",
        "Duration so far of this node's backup or other work at the store; 0: none",
    ),
    gauge("holdfast_backup_other_clusters", "Other running clusters that back up to this cluster's store"),
    counter("holdfast_backups_failed_total", "Scheduled backups of this node that failed"),
    gauge(
        "holdfast_backup_drill_holds",
        "1: the last drill restored the same state; 0: it did not; NaN: none recently, or no backups are scheduled",
    ),
    gauge(
        "holdfast_archive_lag_seconds",
        "On the leader: at most how old the oldest write is that a restore would lose; 0: there is none, or no log archive",
    ),
    counter("holdfast_archive_segments_total", "Segments that this node has uploaded to the log archive"),
    counter("holdfast_archive_bytes_total", "Size of the segments that this node has uploaded"),
    // Traces.
    counter("holdfast_spans_dropped_total", "Spans that the collector did not accept in time"),
    // TLS.
    gauge(
        "holdfast_tls_certificate_not_after_seconds",
        "Expiry time of the certificate, since the Unix epoch; 0: no TLS",
    ),
    counter("holdfast_tls_reloads_total", "Certificate reloads: done, failed").by(&["outcome"]),
    // Services.
    gauge("holdfast_service_ready", "1 while this instance of a service passes its readiness check").of_services(),
    counter("holdfast_payments_steps_total", "Calls to the payment provider, by outcome")
        .by(&["step", "outcome"])
        .of_services(),
    counter("holdfast_payments_webhooks_total", "Webhooks from the payment provider").by(&["status"]).of_services(),
    counter("holdfast_payments_unknown_tokens_total", "Card tokens that the provider rejects").of_services(),
    gauge("holdfast_payments_wrong_provider", "1 while the cluster has another provider than this process")
        .of_services(),
    gauge("holdfast_payments_instances", "The instances that divide the payments and the provider's rate limit")
        .of_services(),
    gauge("holdfast_payments_reconciling", "1 while charges are compared with a restored ledger").of_services(),
    gauge("holdfast_payments_lost_charges", "Charges without an order, neither refunded nor kept").of_services(),
    gauge("holdfast_payments_refunds_held", "Refunds that wait for the shop's balance at the provider").of_services(),
    counter("holdfast_mails_total", "Emails, by template and outcome").by(&["template", "outcome"]).of_services(),
    counter("holdfast_webhooks_total", "Outgoing webhook deliveries").by(&["outcome"]).of_services(),
    counter("holdfast_dead_letters_total", "Events that could not be handled and were dead-lettered")
        .by(&["consumer"])
        .of_services(),
];

/// Returns the text of `docs/reference/METRICS.md`.
pub fn document() -> String {
    let mut page = String::from(
        "# Metrics\n\nThe metrics of a node at `/metrics` of its operator listener, and of a service at `/metrics` of `--listen`, as Prometheus text.\n\
         Generated from `cli/src/node/observe/catalogue.rs`. Alerts are in `deploy/prometheus/rules.yaml`, and a dashboard is in `deploy/grafana/`.\n\n\
         Counters begin at 0 for the labels that are known beforehand. A status of a route is counted from its first response on.\n",
    );
    for (of, title) in [(Of::Node, "Nodes"), (Of::Service, "Services")] {
        let _ = writeln!(page, "\n## {title}\n\n| metric | kind | labels | unit | meaning |\n|---|---|---|---|---|");
        for metric in CATALOGUE.iter().filter(|metric| metric.of == of) {
            let labels: Vec<String> = metric.labels.iter().map(|label| format!("`{label}`")).collect();
            let _ = writeln!(
                page,
                "| `{}` | {} | {} | {} | {} |",
                metric.name,
                metric.kind.name(),
                labels.join(", "),
                metric.unit(),
                metric.help
            );
        }
    }
    page
}

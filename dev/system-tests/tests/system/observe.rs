//! Tests of a node's metrics: every metric has its line, every line its metric, and the responses give their reasons.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use holdfast_cli::client::Client;
use holdfast_cli::node::observe::catalogue::{self, CATALOGUE, Kind, Of};
use holdfast_cli::node::pprof::Profile;
use holdfast_cli::testbed::cluster::Cluster;
use prost::Message;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

use crate::members::{done, id};
use crate::support::{Load, TIMEOUT, TestDir, cluster, holdfast_beside, plan, text};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the workspace").to_path_buf()
}

fn files(dir: &Path, extensions: &[&str], found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(dir).expect("a readable directory") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            files(&path, extensions, found);
        } else if path.extension().is_some_and(|extension| extensions.iter().any(|wanted| extension == *wanted)) {
            found.push(path);
        }
    }
}

/// Returns the names in `text` that have our metrics' prefix.
fn names(text: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for (at, _) in text.match_indices("holdfast_") {
        if text[..at].bytes().next_back().is_some_and(|before| before.is_ascii_alphanumeric() || before == b'_') {
            continue;
        }
        let name: String =
            text[at..].chars().take_while(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || *c == '_').collect();
        found.insert(name);
    }
    found
}

/// Returns the metrics that are written with `counter!`, `gauge!` and `histogram!`, with their kind.
fn measured(text: &str) -> BTreeMap<String, Kind> {
    let mut found = BTreeMap::new();
    for (word, kind) in [("counter!(", Kind::Counter), ("gauge!(", Kind::Gauge), ("histogram!(", Kind::Histogram)] {
        for (at, _) in text.match_indices(word) {
            let after = text[at + word.len()..].trim_start();
            if let Some(name) = after.strip_prefix('"').and_then(|rest| rest.split('"').next()) {
                found.insert(name.to_string(), kind);
            }
        }
    }
    found
}

#[test]
fn every_metric_is_in_the_catalogue_and_is_measured() {
    let mut sources = Vec::new();
    for dir in ["raft/src", "events/src", "events/relay/src", "api/src", "services/src", "cli/src"] {
        files(&root().join(dir), &["rs"], &mut sources);
    }
    let mut written = BTreeMap::new();
    for source in sources {
        written.extend(measured(&fs::read_to_string(&source).expect("readable source")));
    }
    let listed: BTreeMap<String, Kind> =
        CATALOGUE.iter().map(|metric| (metric.name.to_string(), metric.kind)).collect();
    assert_eq!(listed.len(), CATALOGUE.len(), "no metric is listed twice");
    assert_eq!(written, listed);
}

#[test]
fn the_metrics_page_is_made_from_the_catalogue() {
    let path = root().join("docs/reference/METRICS.md");
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        fs::write(&path, catalogue::document()).expect("docs/reference/METRICS.md");
    }
    let page = fs::read_to_string(&path).expect("docs/reference/METRICS.md");
    assert_eq!(page, catalogue::document(), "write it again with UPDATE_GOLDENFILES=1");
}

#[test]
fn alerts_and_dashboard_name_metrics_that_exist() {
    let mut known = BTreeSet::new();
    for metric in CATALOGUE {
        known.insert(metric.name.to_string());
        if metric.kind == Kind::Histogram {
            known.extend(["_bucket", "_sum", "_count"].map(|part| format!("{}{part}", metric.name)));
        }
    }
    let mut shown = Vec::new();
    files(&root().join("deploy/prometheus"), &["yaml"], &mut shown);
    files(&root().join("deploy/grafana"), &["json"], &mut shown);
    assert!(shown.len() >= 2, "{shown:?}");
    for file in shown {
        let named = names(&fs::read_to_string(&file).expect("readable"));
        assert!(!named.is_empty(), "{} names no metric", file.display());
        let unknown: Vec<_> = named.difference(&known).collect();
        assert!(unknown.is_empty(), "{}: {unknown:?}", file.display());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_under_load_shows_every_metric_of_its_catalogue() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 3).await;
    cluster.wait_for_voters().await.expect("three voters");
    let load = Load::start(&cluster, 2, 20).await;
    load.wait_for(3).await;
    load.end(&cluster).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    // Signing up with a used address is a refusal by the ledger.
    let client = Client::new(&[format!("http://{}", cluster.members[leader].http)], TIMEOUT).expect("a client");
    client.account("buyer-0@test.example", "password", 0).await.expect("they sign in instead");
    let get = |path: &'static str| {
        let url = format!("http://{}{path}", cluster.members[leader].operator);
        async move { reqwest::get(url).await.expect("a response") }
    };
    // These nodes have no broker, which knows the consumers.
    let wanted = || CATALOGUE.iter().filter(|it| it.of == Of::Node && it.name != "holdfast_consumer_waiting");
    let began = Instant::now();
    let shown = loop {
        let shown = get("/metrics").await.text().await.expect("text");
        // Some metrics are measured only now and then: the round-trip time to a peer is measured with the clocks.
        if wanted().all(|metric| shown.contains(metric.name)) || began.elapsed() > TIMEOUT {
            break shown;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    };
    for metric in wanted() {
        let line = shown.lines().find(|line| line.starts_with(metric.name));
        let line = line.unwrap_or_else(|| panic!("{} is not shown", metric.name));
        for label in metric.labels {
            assert!(line.contains(&format!("{label}=\"")), "{line} has no {label}");
        }
    }
    let value = |name: &str| -> f64 {
        let line = shown.lines().find(|line| line.starts_with(&format!("{name} "))).expect("the metric");
        line.rsplit(' ').next().expect("a number").parse().expect("a number")
    };
    assert_eq!((value("holdfast_is_leader"), value("holdfast_voters"), value("holdfast_fault")), (1.0, 3.0, 0.0));
    assert!(value("holdfast_backup_drill_holds").is_nan(), "no backups are scheduled");
    assert!(value("holdfast_tickets") == 20.0 && value("holdfast_orders_complete") >= 3.0);
    assert!(value("holdfast_log_sync_seconds_count") > 0.0 && value("holdfast_applied_index") > 20.0);

    assert_eq!(get("/livez").await.status(), 200);
    let ready: Value = get("/readyz?verbose").await.json().await.expect("JSON");
    assert_eq!(ready["status"], "ready");
    let checks = ready["checks"].as_array().expect("checks");
    assert!(checks.len() == 7 && checks.iter().all(|check| check["ok"] == true), "{ready}");
    let brief: Value = get("/readyz").await.json().await.expect("JSON");
    assert_eq!(brief, serde_json::json!({ "status": "ready" }));
    let version: Value = get("/version").await.json().await.expect("JSON");
    assert_eq!(version["name"], "holdfast");
}

/// Reads a node's metrics until its gauge of a peer's clock has a value, or has none any more. Returns them.
async fn wait_for_gauge(cluster: &Cluster, node: usize, peer: &str, has_value: bool) -> String {
    let gauge = format!("holdfast_clock_offset_seconds{{peer=\"{peer}\"}} ");
    let began = Instant::now();
    loop {
        let url = format!("http://{}/metrics", cluster.members[node].operator);
        let shown = reqwest::get(url).await.expect("a response").text().await.expect("text");
        let value = shown.lines().find_map(|line| line.strip_prefix(&gauge)?.parse::<f64>().ok());
        if value.is_some_and(|value| value.is_nan() != has_value) {
            return shown;
        }
        assert!(began.elapsed() < TIMEOUT, "{gauge}: {shown}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Returns the value of a counter with these labels, if it is among the metrics `shown`.
pub fn counter(shown: &str, name: &str, labels: &[(&str, &str)]) -> Option<u64> {
    let of_name = shown.lines().filter_map(|line| line.strip_prefix(name)?.strip_prefix('{')?.split_once("} "));
    let has_all = |has: &str| labels.iter().all(|(label, value)| has.contains(&format!("{label}=\"{value}\"")));
    of_name.filter(|(has, _)| has_all(has)).find_map(|(_, value)| value.parse().ok())
}

#[tokio::test(flavor = "multi_thread")]
async fn counters_with_labels_exist_before_their_first_event() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let url = format!("http://{}/metrics", cluster.members[0].operator);
    let shown = reqwest::get(url).await.expect("a response").text().await.expect("text");
    let refusals: Vec<_> =
        holdfast_ledger::refusal_codes::REFUSAL_CODES.iter().map(|(code, _)| code.to_string()).collect();
    let failures = ["no_leader", "unknown", "overloaded", "too_large", "stopping", "version", "removed"];
    for (name, label, values) in [
        ("holdfast_refusals_total", "code", refusals),
        ("holdfast_proposals_failed_total", "reason", failures.map(str::to_string).to_vec()),
        ("holdfast_commands_total", "outcome", ["done", "refused", "unavailable"].map(str::to_string).to_vec()),
        ("holdfast_tls_reloads_total", "outcome", ["done", "failed"].map(str::to_string).to_vec()),
    ] {
        for value in values {
            assert!(counter(&shown, name, &[(label, &value)]).is_some(), "{name} of {value} is missing: {shown}");
        }
    }
    assert_eq!(counter(&shown, "holdfast_proposals_failed_total", &[("reason", "overloaded")]), Some(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn counters_begin_at_zero_and_gauges_of_removed_members_end() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 3).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let removed = id(&cluster, (leader + 1) % 3).await.to_string();
    let shown = wait_for_gauge(&cluster, leader, &removed, true).await;
    assert!(shown.lines().any(|line| line == "holdfast_backups_failed_total 0"), "{shown}");
    done(&cluster, leader, &["remove", &removed]);
    wait_for_gauge(&cluster, leader, &removed, false).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_without_a_quorum_is_alive_and_reports_the_reason() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    cluster.wait_for_voters().await.expect("three voters");
    cluster.kill(1);
    cluster.kill(2);
    let operator = cluster.members[0].operator;
    let started = std::time::Instant::now();
    let lacks = loop {
        let response = reqwest::get(format!("http://{operator}/readyz?verbose")).await.expect("a response");
        if response.status() == 503 {
            break response.json::<Value>().await.expect("JSON");
        }
        assert!(started.elapsed() < crate::support::WAIT, "it stays ready");
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    };
    let failed: Vec<_> =
        lacks["checks"].as_array().expect("checks").iter().filter(|check| check["ok"] == false).collect();
    assert_eq!(failed.len(), 1, "{lacks}");
    assert_eq!(failed[0]["name"], "leader");
    let alive = reqwest::get(format!("http://{operator}/livez")).await.expect("a response");
    assert_eq!(alive.status(), 200);
}

#[tokio::test(flavor = "multi_thread")]
async fn log_lines_can_be_json() {
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 1);
    plan.flags.extend(["--log-format", "json"].map(str::to_string));
    let mut cluster = Cluster::start(plan).await.expect("the cluster forms");
    cluster.operator_token().await.expect("it serves");
    assert_eq!(cluster.stop(0).expect("it stops"), Some(0));
    let log = fs::read_to_string(&cluster.members[0].log).expect("the log");
    let lines: Vec<&str> = log.lines().collect();
    assert!(!lines.is_empty(), "it logs at least that it stops");
    for line in lines {
        let line: Value = serde_json::from_str(line).unwrap_or_else(|error| panic!("{line}: {error}"));
        assert!(line["level"].is_string() && line["message"].is_string() && line["timestamp"].is_string(), "{line}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_busy_node_is_profiled_one_at_a_time() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let load = Load::start(&cluster, 4, 2_000).await;
    load.wait_for(3).await;
    let operator = cluster.members[0].operator.to_string();
    let out = dir.path().join("profile.pb");
    let path = out.to_str().expect("a path of text").to_string();
    let profiled = tokio::spawn({
        let operator = operator.clone();
        async move { holdfast_beside(&["profile", "--operator", &operator, "--seconds", "5", "--out", &path]).await }
    });
    // A second profile is rejected while the first is being taken.
    let url = format!("http://{operator}/debug/profile?seconds=1");
    let began = Instant::now();
    loop {
        let second = reqwest::get(&url).await.expect("a response");
        match second.status().as_u16() {
            409 => break,
            200 => assert!(began.elapsed() < TIMEOUT, "two were taken at once"),
            status => panic!("{status}: {}", second.text().await.unwrap_or_default()),
        }
        if profiled.is_finished() {
            break;
        }
    }
    let output = profiled.await.expect("no panic");
    // Our own request may have come first, and then the command's is rejected.
    let output = match output.status.code() {
        Some(0) => output,
        _ => {
            assert!(text(&output.stderr).contains("already"), "{}", text(&output.stderr));
            holdfast_beside(&[
                "profile",
                "--operator",
                &operator,
                "--seconds",
                "5",
                "--out",
                out.to_str().expect("text"),
            ])
            .await
        }
    };
    assert!(output.status.success(), "{}", text(&output.stderr));
    assert!(text(&output.stdout).contains("function"), "{}", text(&output.stdout));
    let profile = Profile::decode(&fs::read(&out).expect("the profile")[..]).expect("pprof's format");
    assert!(profile.sample.len() > 5 && profile.duration_nanos > 1_000_000_000, "{} samples", profile.sample.len());
    let functions = profile.functions();
    assert!(functions.iter().any(|(name, _, _)| name.contains("holdfast")), "{functions:?}");
    // Threads begin in `std::sys::backtrace::`, which is not the sampler.
    assert!(!functions.iter().any(|(name, own, _)| name.starts_with("backtrace::") && *own > 0), "{functions:?}");
    for bad in ["seconds=0", "seconds=61", "seconds=x", "minutes=1"] {
        let rejected = reqwest::get(format!("http://{operator}/debug/profile?{bad}")).await.expect("a response");
        assert_eq!(rejected.status(), 400, "{bad}");
    }
    load.end(&cluster).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_slow_entry_is_logged_with_the_time_of_each_stage() {
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 3);
    plan.flags.extend(["--log-format", "json"].map(str::to_string));
    let cluster = Cluster::start(plan).await.expect("the cluster forms");
    cluster.wait_for_voters().await.expect("three voters");
    let began = Instant::now();
    let slow: Value = loop {
        let leader = cluster.wait_for_leader().await.expect("a leader");
        let client = Client::new(&[cluster.urls()[leader].clone()], TIMEOUT).expect("a client");
        let others: Vec<Pid> = (0..3).filter(|node| *node != leader).map(|node| pid(&cluster, node)).collect();
        // The halt is shorter than the time for which the leader leads without the others, and longer than the limit
        // for slow operations.
        others.iter().for_each(|pid| kill_process(*pid, Signal::STOP).expect("it runs"));
        let email = format!("slow-{}@test.example", began.elapsed().as_millis());
        let asked = client.account(&email, "password", 0);
        let goes_on = async {
            tokio::time::sleep(Duration::from_millis(700)).await;
            others.iter().for_each(|pid| kill_process(*pid, Signal::CONT).expect("it runs"));
        };
        tokio::join!(asked, goes_on).0.expect("an account");
        let log = fs::read_to_string(&cluster.members[leader].log).expect("the log");
        let lines = log.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let mut slow = lines.filter(|line| line["message"] == "a slow operation");
        // If the others have elected another leader meanwhile, nothing was slow here.
        match slow.find(|line| line["commit_ms"].as_u64() >= Some(300)) {
            Some(line) => break line,
            None => assert!(began.elapsed() < TIMEOUT, "{log}"),
        }
    };
    let of = |name: &str| slow[name].as_u64().unwrap_or_else(|| panic!("{slow} has no {name}"));
    let stages = ["queue_ms", "append_ms", "sync_ms", "commit_ms", "apply_ms"].map(of);
    assert!(slow["level"] == "WARN" && of("total_ms") >= 500 && of("index") > 0, "{slow}");
    assert!(stages.iter().sum::<u64>() <= of("total_ms") + stages.len() as u64, "{slow}");
}

fn pid(cluster: &Cluster, node: usize) -> Pid {
    let pid = cluster.members[node].pid().expect("it runs");
    Pid::from_raw(pid as i32).expect("a pid")
}

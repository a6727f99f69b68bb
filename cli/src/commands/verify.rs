//! `holdfast verify`: checks the integrity of a node's data.
//!
//! The data is opened read-only. That checks the log: every entry's checksum, the chain over them, and the watermark.
//! Then the snapshot's files are read, and the whole state is scanned: its hash is computed again from all rows, and
//! every invariant of the ledger is checked. A running node scans its state itself, up to a certain size, because no
//! log entry is applied meanwhile.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;
use comfy_table::{Table, presets};
use holdfast_ledger::invariants::check_invariants;
use holdfast_raft::inspect::Inspection;
use serde_json::Value;

use crate::data_dir::offline;
use crate::failure::{ErrorCode, Exit, Failure};
use crate::node::operator::ScanView;
use crate::operator_client::{Addresses, OperatorArgs, Operators};

/// Check a stopped node's data, or the state of running ones: state hash and invariants; exit code 1 if one is broken
#[derive(Debug, Args)]
pub struct VerifyArgs {
    /// Data directory of a stopped node
    #[arg(long, env = "HOLDFAST_DATA", value_name = "DIR", required_unless_present = "operator")]
    pub data: Option<PathBuf>,
    /// Operator addresses of running nodes, separated by commas: each scans its own state
    #[arg(long, value_delimiter = ',', conflicts_with = "data", value_name = "ADDR")]
    pub operator: Vec<String>,
}

/// Maximum number of findings that are printed. There may be one for every row.
const FINDINGS_MAX: usize = 50;

pub async fn run(args: VerifyArgs) -> Result<(), Failure> {
    match args.data {
        Some(data) => verify_stopped(&data).await,
        None => verify_running(args.operator).await,
    }
}

/// Makes a node scan its state, and returns its cluster with the result.
async fn scan(operators: &Operators, address: &str) -> Result<(String, ScanView), Failure> {
    let status: Value = operators.request_at(address, "/cluster/status", None::<&Value>).await?;
    let scan = operators.query_at(address, "/verify", &Value::Null).await?;
    let cluster = status["cluster_id"].as_str().unwrap_or_default();
    // With TLS, a cluster that was bootstrapped a second time has the same id.
    let again = if status["second_cluster"] == true { " (bootstrapped again)" } else { "" };
    Ok((format!("{cluster}{again}"), scan))
}

/// Makes every node scan its state, also if another cannot. All must belong to one cluster, and those at the same entry
/// must have the same hash.
async fn verify_running(operators: Vec<String>) -> Result<(), Failure> {
    let operators = Operators::new(&OperatorArgs { at: Addresses { operator: operators }, json: false })?;
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED);
    table.set_header(["node", "up to entry", "state hash", "rows and invariants", "address"]);
    let (mut hashes, mut findings, mut missing) = (BTreeMap::new(), Vec::new(), Vec::new());
    let mut clusters: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for address in &operators.addresses {
        let (cluster, scan) = match scan(&operators, address).await {
            Ok(scanned) => scanned,
            Err(failure) => {
                table.add_row(["–", "–", "–", "NOT CHECKED", address]);
                missing.push(failure);
                continue;
            }
        };
        let holds = if scan.holds { "hold" } else { "DO NOT HOLD" };
        table.add_row([&scan.node_id.to_string(), &scan.index.to_string(), &scan.state_hash, holds, address]);
        findings.extend(scan.findings.iter().map(|finding| format!("node {}: {finding}", scan.node_id)));
        if *hashes.entry((cluster.clone(), scan.index)).or_insert_with(|| scan.state_hash.clone()) != scan.state_hash {
            findings.push(format!("node {} has another state at entry {}", scan.node_id, scan.index));
        }
        clusters.entry(cluster).or_default().push(address);
    }
    say!("{table}");
    findings.iter().for_each(|finding| say_aside!("{finding}"));
    verdict(&clusters, findings.len(), &missing)
}

/// Returns the worst result of a scan of running nodes. `clusters` has the addresses of each cluster's nodes.
fn verdict(clusters: &BTreeMap<String, Vec<&str>>, findings: usize, missing: &[Failure]) -> Result<(), Failure> {
    let mut problems: Vec<Failure> = Vec::new();
    if clusters.len() > 1 {
        let each: Vec<String> = clusters.iter().map(|(id, nodes)| format!("{id} at {}", nodes.join(", "))).collect();
        let message = format!("the nodes belong to {} different clusters: {}", clusters.len(), each.join(" and "));
        problems.push(Failure::coded(Exit::Failed, ErrorCode::OtherCluster, message));
    }
    if findings > 0 {
        problems.push(Failure::failed(format!("{findings} findings, see above")));
    }
    problems.extend_from_slice(missing);
    let messages: Vec<&str> = problems.iter().map(|problem| problem.message.as_str()).collect();
    problems.first().map_or(Ok(()), |worst| Err(Failure { message: messages.join("; "), ..worst.clone() }))
}

async fn verify_stopped(data: &Path) -> Result<(), Failure> {
    let (_data_dir, mut inspection) = offline::open(data).await?;
    offline::check_identity(data)?;
    inspection.verify_snapshot().await.map_err(|fault| offline::failure(data, &fault))?;
    // A killed node has its last changes in its log alone.
    inspection.catch_up().await.map_err(|fault| offline::failure(data, &fault))?;
    // The full scan runs on a thread that may block.
    let (inspection, checked) = tokio::task::spawn_blocking(move || {
        let checked = check_invariants(inspection.state());
        (inspection, checked)
    })
    .await
    .map_err(|error| Failure::failed(format!("the scan: {error}")))?;
    say!("{}", table(&inspection, checked.is_ok()));
    let findings = match checked {
        Ok(()) => return Ok(()),
        Err(findings) => findings,
    };
    for finding in findings.iter().take(FINDINGS_MAX) {
        say_aside!("{finding}");
    }
    Err(Failure::failed(format!("--data {}: {} findings, see above", data.display(), findings.len())))
}

fn table(inspection: &Inspection, holds: bool) -> Table {
    let (bounds, meta) = (inspection.bounds(), inspection.state().meta());
    let number = |value: Option<u64>| value.map_or("–".to_string(), |value| value.to_string());
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED);
    for (name, value) in [
        ("log: first entry", number(bounds.first)),
        ("log: last entry", number(bounds.last)),
        ("log: known to be committed", number(bounds.committed)),
        ("log: checksums and watermark", "hold".to_string()),
        ("snapshot: up to entry", number(inspection.snapshot())),
        ("state: up to entry", inspection.applied().to_string()),
        ("state: hash", format!("{:032x}", inspection.state().state_hash())),
        ("state: ledger time, ms", meta.now_ms.to_string()),
        ("state: tickets (sold)", format!("{} ({})", meta.tickets, meta.tickets_sold)),
        ("state: orders (complete, live)", format!("{} ({}, {})", meta.orders, meta.orders_complete, meta.orders_live)),
        ("state: users", meta.users.to_string()),
        ("state: events", meta.event_seq.to_string()),
        ("state: hash of all rows and invariants", if holds { "hold" } else { "DO NOT HOLD" }.to_string()),
    ] {
        table.add_row([name.to_string(), value]);
    }
    table
}

//! What a purchase and a lock ask of the kernel, with three nodes and all other processes at their normal speed.
//!
//! Buyers arrive at about the rate that Stripe allows, and each client locks without a pause. All work is done twice,
//! because tracing system calls causes context switches. Timers and batches count as they occur.

use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join_all;
use holdfast_ledger::limits::LOCKS_PER_USER_MAX;
use holdfast_measure::usage;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;
use tokio::process::Command;
use tokio::time::{Instant, sleep, sleep_until};

use super::meter::{Counts, Quantity};
use super::report::form;
use crate::client::{Account, ApiRequest};
use crate::commands::bench::prepare::{TIMEOUT, create_tickets, sign_up_users};
use crate::commands::bench::sale::buyer::{Buyer, HOLDER_TIMEOUT, PARTY};
use crate::commands::bench::sale::report::table;
use crate::commands::bench::sale::site::{Role, Site};
use crate::commands::bench::sale::stadium;
use crate::commands::top::scrape::Scraper;
use crate::failure::Failure;
use crate::testbed::policy::PolicyChange;

const BUYERS_PER_SECOND: u32 = 16;
const CLIENTS: u32 = 16;
/// The time that strace gets for attaching to all threads.
const ATTACHING: Duration = Duration::from_millis(500);

/// Returns the table of the counts.
pub async fn measure(site: &Site, buyers: u32, dir: &Path) -> Result<String, Failure> {
    say_aside!("counting the kernel's work for {buyers} purchases …");
    let show = stadium::publish(site, 2 * buyers * PARTY, buyers * PARTY, false).await?.id;
    let purchase = count(site, buyers, dir, async |_| sell(site, &show, buyers).await).await?;

    let locks = CLIENTS * buyers.min(LOCKS_PER_USER_MAX / 2);
    say_aside!("counting it for {locks} locks …");
    PolicyChange::raise_locks(&site.operator(), LOCKS_PER_USER_MAX).await?;
    let users = sign_up_users(&site.client, CLIENTS.into(), "kernel").await?;
    let tickets = create_tickets(&site.client, u64::from(2 * locks), "kernel").await?;
    let halves: Vec<&[String]> = tickets.chunks(locks as usize).collect();
    let lock = count(site, locks, dir, async |round| lock(site, &users, halves[round]).await).await?;

    let header = [
        "three nodes".into(),
        format!("whole purchase, {BUYERS_PER_SECOND} a second"),
        format!("lock, {CLIENTS} clients"),
    ];
    let rows = purchase.into_iter().zip(lock).map(|((title, purchase), (_, lock))| vec![title.into(), purchase, lock]);
    Ok(table(header.into(), rows))
}

/// Returns each title with its count for one of the `pieces` of `work`, which gets the number of its round.
async fn count(
    site: &Site,
    pieces: u32,
    dir: &Path,
    work: impl AsyncFn(usize) -> Result<(), Failure>,
) -> Result<Vec<(&'static str, String)>, Failure> {
    site.wait_until_idle().await;
    let read = || {
        let counts = usage::context_switches().zip(usage::tcp_messages());
        let (switches, messages) = counts.ok_or_else(|| Failure::failed("the kernel's counters cannot be read"))?;
        Ok::<_, Failure>([site.cpu_us().total(), switches, messages])
    };
    let mut scraper = Scraper::new(&site.operators(), TIMEOUT)?;
    let (served_before, before) = (Counts::of_nodes(&mut scraper).await?, read()?);
    work(0).await?;
    let (after, mut served) = (read()?, Counts::of_nodes(&mut scraper).await?);
    served.add(&served_before, -1.0);
    let summary = traced(site, &dir.join("system-calls"), work(1)).await?;
    let rows = [
        ("CPU time, in µs", after[0].saturating_sub(before[0])),
        ("system calls", calls(&summary, &["total"])),
        ("… of these, syncs", calls(&summary, &["fsync", "fdatasync"])),
        ("context switches of the machine", after[1] - before[1]),
        ("messages over TCP", after[2] - before[2]),
    ];
    let requests = [Quantity::Commands, Quantity::ServiceRequests, Quantity::OtherRequests];
    let requests = requests.into_iter().map(|quantity| (form(quantity).0, served.0[&quantity]));
    let rows = rows.into_iter().map(|(title, count)| (title, count as f64)).chain(requests);
    Ok(rows.map(|(title, count)| (title, format!("{:.1}", count / f64::from(pieces)))).collect())
}

/// Lets each user lock their share of the tickets, one after the other.
async fn lock(site: &Site, users: &[Account], tickets: &[String]) -> Result<(), Failure> {
    let client = async |number: usize| {
        for ticket in tickets.iter().skip(number).step_by(users.len()) {
            let order = ApiRequest::post("/api/orders", json!({ "ticketId": ticket })).by(&users[number]).at(number);
            site.client.send(order).await?.expect(201, "a lock")?;
        }
        Ok::<(), Failure>(())
    };
    try_join_all((0..users.len()).map(client)).await.map(drop)
}

async fn sell(site: &Site, show: &str, buyers: u32) -> Result<(), Failure> {
    let begun = Instant::now();
    let buy = async |number: u32| {
        let (due, number) = (begun + Duration::from_secs(1) * number / BUYERS_PER_SECOND, number as usize);
        sleep_until(due).await;
        Buyer::new(site.browser(number), show, number, due + HOLDER_TIMEOUT, Arc::default()).visit(due).await.result
    };
    let orders =
        try_join_all((0..buyers).map(buy)).await.map_err(|exit| Failure::failed(format!("a buyer: {exit:?}")))?;
    site.wait_for_emails(orders.iter().map(String::as_str)).await
}

/// Returns strace's summary of the system calls of all processes during `work`.
async fn traced(site: &Site, file: &Path, work: impl Future<Output = Result<(), Failure>>) -> Result<String, Failure> {
    let failed = |error: std::io::Error| Failure::failed(format!("strace: {error}"));
    let pids = site.pids().iter().filter(|(role, _)| *role != Role::Benchmark).map(|(_, pid)| format!("-p{pid}"));
    let mut command = Command::new("strace");
    command.args(["-f", "-qq", "-c", "-U", "calls,name", "-o"]).arg(file).args(pids).stdin(Stdio::null());
    let mut strace = command.kill_on_drop(true).spawn().map_err(failed)?;
    sleep(ATTACHING).await;
    let running =
        strace.try_wait().map_err(failed)?.map_or(strace.id(), |_| None).and_then(|id| Pid::from_raw(id as i32));
    let pid = running.ok_or_else(|| Failure::failed("strace may not attach: see kernel.yama.ptrace_scope"))?;
    work.await?;
    kill_process(pid, Signal::INT).map_err(|error| failed(error.into()))?;
    strace.wait().await.and_then(|_| std::fs::read_to_string(file)).map_err(failed)
}

fn calls(summary: &str, names: &[&str]) -> u64 {
    let rows = summary.lines().filter_map(|line| line.trim().split_once(' '));
    rows.filter(|(_, name)| names.contains(name)).filter_map(|(count, _)| count.parse::<u64>().ok()).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_are_added_up_by_name() {
        let summary = "    calls syscall\n--------- -------\n  70 futex\n  20 fdatasync\n   3 fsync\n  93 total\n";
        assert_eq!([calls(summary, &["total"]), calls(summary, &["fsync", "fdatasync"])], [93, 23]);
    }
}

//! `make soak`: three nodes under a steady mixed load, with a fault every minute.
//!
//! The first node is only ever paused, never restarted, so a leak shows in its memory and open files. The caches are so
//! small that they fill within minutes, after which its memory has to level off.

use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::shows::{self, SampleShow, Stock};
use rustix::process::Signal;

use crate::signals::send;
use crate::support::{TIMEOUT, TestDir, assert_verified, metric, plan};

const MINUTE: Duration = Duration::from_secs(60);
/// The smallest budget. The cache of rows then fills a generation about every 170 visits.
const CACHE_MIB: &str = "8";
const VISITORS: usize = 4;
/// The time between two visits of one visitor. Each visit is five requests, and buys two tickets.
const VISIT_INTERVAL: Duration = Duration::from_secs(1);
const SHOWS: [SampleShow; 2] = [
    SampleShow {
        name: "Seated",
        venue: "Arena",
        days_ahead: 30,
        categories: &[
            ("East", "50", Stock::Seated { rows: 10, seats: 100 }),
            ("West", "40", Stock::Seated { rows: 10, seats: 100 }),
        ],
    },
    SampleShow {
        name: "Standing",
        venue: "Field",
        days_ahead: 30,
        categories: &[("Field", "30", Stock::Standing(50_000))],
    },
];

/// The first node's use of resources at the end of a minute, and the visits of that minute.
struct Sample {
    memory_mb: u64,
    /// How often the cache of rows has dropped its older half.
    generations: u64,
    open_files: u64,
    median_ms: u64,
}

/// Searches, reads a show, and buys as a guest until `until`. Returns the number of tickets bought.
async fn visit(client: Client, shows: Vec<String>, until: Instant, times: Arc<Mutex<Vec<Duration>>>) -> u64 {
    let (mut bought, mut interval) = (0, tokio::time::interval(VISIT_INTERVAL));
    interval.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    while interval.tick().await.into_std() < until {
        // The seated show gets every twentieth visit, so that it lasts for an hour.
        let (show, began) = (&shows[usize::from(bought % 40 != 0)], Instant::now());
        client
            .send(ApiRequest::get("/api/shows?q=seated"))
            .await
            .expect("a response")
            .expect(200, "a search")
            .expect("shows");
        shows::sold(&client, show).await.expect("the show");
        let email = format!("guest-{}@soak.example", rand::random::<u64>());
        shows::buy_as_guest(&client, show, &email, 2).await.expect("a purchase");
        times.lock().expect("no panic").push(began.elapsed());
        bought += 2;
    }
    bought
}

async fn strike(cluster: &mut Cluster, minute: u32) -> &'static str {
    let other = 1 + (minute as usize / 3) % 2;
    let name = match minute % 3 {
        0 => {
            cluster.kill(other);
            cluster.restart(other).expect("it starts");
            "kill -9"
        }
        1 => {
            let pid = cluster.members[cluster.wait_for_leader().await.expect("a leader")].pid().expect("it runs");
            send(pid, Signal::STOP);
            tokio::time::sleep(Duration::from_secs(4)).await;
            send(pid, Signal::CONT);
            "leader paused"
        }
        _ => {
            assert_eq!(cluster.stop(other).expect("it stops"), Some(0));
            cluster.restart(other).expect("it starts");
            "restart"
        }
    };
    cluster.wait_for_voters().await.expect("all vote again");
    name
}

fn disk_bytes(path: &Path) -> u64 {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.flatten().map(|entry| disk_bytes(&entry.path())).sum(),
        Err(_) => path.metadata().map_or(0, |file| file.len()),
    }
}

async fn sample(cluster: &Cluster, minute: u32, fault: &str, mut times: Vec<Duration>) -> Sample {
    let node = &cluster.members[0];
    let process = format!("/proc/{}", node.pid().expect("it runs"));
    let status = std::fs::read_to_string(format!("{process}/status")).expect("its status");
    let resident = status.lines().find_map(|line| line.strip_prefix("VmRSS:")?.split_whitespace().next()?.parse().ok());
    let memory_mb = resident.map(|kib: u64| kib / 1_024).expect("its memory");
    let caches_mb = metric(cluster, &[0], "holdfast_cache_bytes").await as u64 >> 20;
    assert!(caches_mb > 0, "the node reports its caches");
    let other_mb = memory_mb.saturating_sub(caches_mb);
    let generations = metric(cluster, &[0], "holdfast_cache_generations_total").await as u64;
    let open_files = std::fs::read_dir(format!("{process}/fd")).expect("its files").count() as u64;
    times.sort();
    let [median_ms, p99_ms] = [50, 99].map(|share| times[(times.len() - 1) * share / 100].as_millis() as u64);
    let (disk_mb, visits) = (disk_bytes(&node.data) >> 20, times.len());
    println!(
        "| {minute} | {fault} | {visits} | {median_ms} | {p99_ms} | {memory_mb} | {other_mb} | {generations} | {open_files} | {disk_mb} |"
    );
    Sample { memory_mb, generations, open_files, median_ms }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes half an hour: make soak"]
async fn resources_stay_flat_under_load_and_faults() {
    let minutes: u32 = std::env::var("HOLDFAST_SOAK_MINUTES").map_or(30, |text| text.parse().expect("minutes"));
    assert!((5..=60).contains(&minutes), "a soak takes 5 to 60 minutes");
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), 3);
    plan.flags.extend(["--cache-mib", CACHE_MIB].map(str::to_string));
    let mut cluster = Cluster::start(plan).await.expect("the cluster forms");
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let organiser = client.account("organiser@soak.example", "password", 0).await.expect("an account");
    let mut ids = Vec::new();
    for show in SHOWS {
        ids.push(show.publish(&client, &organiser).await.expect("a show"));
    }
    let (began, times) = (Instant::now(), Arc::new(Mutex::new(Vec::new())));
    let visitor = |_| tokio::spawn(visit(client.clone(), ids.clone(), began + MINUTE * minutes, times.clone()));
    let visitors: Vec<_> = (0..VISITORS).map(visitor).collect();

    println!(
        "| minute | fault | visits | median ms | p99 ms | memory MB | without caches | generations | open files | disk MB |"
    );
    let mut samples = Vec::new();
    for minute in 1..=minutes {
        let fault = strike(&mut cluster, minute).await;
        tokio::time::sleep_until((began + MINUTE * minute).into()).await;
        let times = std::mem::take(&mut *times.lock().expect("no panic"));
        samples.push(sample(&cluster, minute, fault, times).await);
    }
    let mut bought = 0;
    for visitor in visitors {
        bought += visitor.await.expect("no visit failed");
    }
    let mut sold = 0;
    for show in &ids {
        sold += shows::sold(&client, show).await.expect("the show");
    }
    println!("{bought} tickets were paid, and {sold} are sold");
    assert_eq!(sold, bought);

    // The first generation replaces an empty one, so the cache has dropped rows twice after the third. Latency is only
    // reported, because it depends on the machine.
    let warm = samples.iter().position(|it| it.generations >= 3).map_or(&[][..], |first| &samples[first..]);
    assert!(warm.len() >= 2, "the cache has not turned over twice before the last minute");
    let (middle, last) = warm.split_at(warm.len() / 2);
    let most = |samples: &[Sample], of: fn(&Sample) -> u64| samples.iter().map(of).max().expect("a sample");
    println!(
        "highest median with a full cache: {} ms in the first half, {} ms in the second",
        most(middle, |it| it.median_ms),
        most(last, |it| it.median_ms)
    );
    assert!(most(last, |it| it.open_files) <= most(middle, |it| it.open_files) + 20, "open files grow");
    assert!(most(last, |it| it.memory_mb) * 100 <= most(middle, |it| it.memory_mb) * 115, "memory grows");
    cluster.stop_all();
    cluster.members.iter().for_each(|member| assert_verified(&member.data));
}

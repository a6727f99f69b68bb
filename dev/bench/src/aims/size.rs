//! A small ledger compared with a large one: the rate of locks in turns, memory, and a restart.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use holdfast_measure::usage::{Usage, memory_bytes};
use tokio::time::sleep;

use super::{AimsArgs, Rows};
use crate::Outcome;
use crate::load::{Measured, Turn};
use crate::report::cells::grouped;
use crate::report::median;
use crate::systems::CLIENTS;
use crate::systems::holdfast::HoldfastCluster;
use crate::work::Work;

/// Tickets of the small ledger. Each of its turns has a new one, since a turn locks all of them.
const SMALL_TICKETS: usize = 10_000;
/// Tickets that are put on sale between two reports of the progress.
const FILL_TICKETS: usize = 500_000;
/// The time for filling the large ledger. If it is over, the table has the number of tickets that were put on sale.
const FILL_MAX: Duration = Duration::from_secs(660);
/// Tickets that are remembered for each one that will be locked, since the filling may end early.
const SPARE: usize = 4;
/// The longest turn. It usually ends when all of its tickets are locked.
const TURN_MAX: Duration = Duration::from_secs(30);
/// How long a node is left alone before its memory at rest is read.
const REST: Duration = Duration::from_secs(3);
/// How long the nodes may take for deferred work, such as compactions: after the filling, and before a turn.
const FILLED_TIMEOUT: Duration = Duration::from_secs(180);
const TURN_TIMEOUT: Duration = Duration::from_secs(20);
/// CPU time a second that all nodes together use at rest, in microseconds.
const IDLE_US: u64 = 200_000;

pub async fn measure(args: &AimsArgs, dir: &Path, rows: &mut Rows) -> Outcome<()> {
    let (wanted, rounds) = (args.tickets as usize, args.rounds as usize);
    let small = SMALL_TICKETS.min(wanted / 10);
    let data = dir.join("large");
    let mut large = HoldfastCluster::start(&args.holdfast, &data, args.nodes as usize).await?;
    large.put_on_sale(small).await?;
    sleep(REST).await;
    let [now, _] = memory(&large)?;
    rows.add(format!("memory of an idle node with {} tickets", text(small)), megabytes(now));

    let began = Instant::now();
    let (filled, chosen) = fill(&mut large, wanted - small, small * rounds).await?;
    let rate = filled as f64 / began.elapsed().as_secs_f64();
    rows.add("tickets created per second, in bulk".into(), grouped(rate));
    wait_until_idle(&large, FILLED_TIMEOUT).await?;

    let sizes = [small, small + filled];
    let turn = Turn { work: Work::Lock, clients: CLIENTS, pieces: small, duration: TURN_MAX, rate: None };
    let mut turns = [Vec::new(), Vec::new()];
    for round in 0..rounds {
        eprintln!("round {} of {rounds} …", round + 1);
        // The small and the large ledger begin a round by turns.
        for at in [round % 2, (round + 1) % 2] {
            wait_until_idle(&large, TURN_TIMEOUT).await?;
            let measured = if at == 0 {
                let dir = dir.join(format!("small-{round}"));
                HoldfastCluster::start(&args.holdfast, &dir, args.nodes as usize).await?.turn(&turn).await?
            } else {
                let tickets = chosen.iter().skip(round).step_by(rounds).take(small).cloned().collect();
                let stock = large.stock(tickets, &turn).await?;
                large.work(stock, &turn).await?
            };
            turns[at].push(Figures::of(&measured)?);
        }
        compare(sizes, &turns, rows);
    }
    let [_, most] = memory(&large)?;
    rows.add(format!("peak memory of a node with {} tickets", text(sizes[1])), megabytes(most));
    let took_s = large.restart(0).await?.as_secs_f64();
    rows.add("from its start after SIGKILL until that node is ready".into(), format!("{took_s:.1} s"));
    drop(large);
    // The next part needs the space.
    Ok(fs::remove_dir_all(data)?)
}

/// The figures of one turn.
struct Figures {
    per_second: f64,
    p99_ms: f64,
    p999_ms: f64,
}

impl Figures {
    fn of(measured: &Measured) -> Outcome<Figures> {
        let latency_ms = |part: f64| measured.latencies_us.value_at_quantile(part) as f64 / 1_000.0;
        match measured.done {
            0 => Err(format!("no ticket was locked: {:?}", measured.failed).into()),
            done => Ok(Figures {
                per_second: done as f64 / measured.took.as_secs_f64(),
                p99_ms: latency_ms(0.99),
                p999_ms: latency_ms(0.999),
            }),
        }
    }
}

/// Adds the medians of all turns so far: of the small ledger, of the large one, and of their ratios.
fn compare(sizes: [usize; 2], turns: &[Vec<Figures>; 2], rows: &mut Rows) {
    for (size, turns) in sizes.into_iter().zip(turns) {
        let of = |figure: fn(&Figures) -> f64| median(turns.iter().map(figure));
        let (p99, p999) = (of(|turn| turn.p99_ms), of(|turn| turn.p999_ms));
        let figure = format!("{} (p99 {p99:.0} ms, p99.9 {p999:.0} ms)", grouped(of(|turn| turn.per_second)));
        rows.add(format!("locks per second with {} tickets", text(size)), figure);
    }
    let ratio = median(turns[0].iter().zip(&turns[1]).map(|(few, many)| many.per_second / few.per_second));
    rows.add("ratio of these two, by round".into(), format!("{ratio:.2}"));
}

fn text(count: usize) -> String {
    grouped(count as f64)
}

fn megabytes(bytes: u64) -> String {
    format!("{} MB", grouped(bytes as f64 / 1e6))
}

/// Puts up to `count` tickets on sale, as far as time allows. Returns their number, and at least `wanted` of their ids,
/// from all parts of the ledger.
async fn fill(cluster: &mut HoldfastCluster, count: usize, wanted: usize) -> Outcome<(usize, Vec<String>)> {
    let (step, began) = ((count / (SPARE * wanted)).max(1), Instant::now());
    let (mut chosen, mut done) = (Vec::new(), 0);
    while done < count && (began.elapsed() < FILL_MAX || chosen.len() < wanted) {
        let tickets = cluster.put_on_sale(FILL_TICKETS.min(count - done)).await?;
        let numbered = (done..).zip(&tickets);
        chosen.extend(numbered.filter(|(number, _)| number % step == 0).map(|(_, ticket)| ticket.clone()));
        done += tickets.len();
        eprintln!("{} of {} tickets are on sale after {:.0?} …", text(done), text(count), began.elapsed());
    }
    let every = (chosen.len() / wanted).max(1);
    Ok((done, chosen.into_iter().step_by(every).collect()))
}

/// Returns the memory of the largest node in bytes: now, and the most so far.
fn memory(cluster: &HoldfastCluster) -> Outcome<[u64; 2]> {
    let mut largest = [0; 2];
    for pid in cluster.processes() {
        let [now, most] = memory_bytes(pid)?;
        largest = [largest[0].max(now), largest[1].max(most)];
    }
    Ok(largest)
}

/// Waits until the nodes are at rest, but no longer than `patience`.
async fn wait_until_idle(cluster: &HoldfastCluster, patience: Duration) -> Outcome<()> {
    let (processes, started) = (cluster.processes(), Instant::now());
    while started.elapsed() < patience {
        let before = Usage::of(&processes)?;
        sleep(Duration::from_secs(1)).await;
        if Usage::of(&processes)?.since(before).processor_us < IDLE_US {
            return Ok(());
        }
    }
    eprintln!("the nodes are still busy after {patience:?}");
    Ok(())
}

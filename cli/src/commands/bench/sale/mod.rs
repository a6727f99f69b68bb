//! `holdfast bench sale`: an opening minute, with more buyers than the cluster can take.
//!
//! Nodes are started on loopback. First a few buyers come one after the other, as fast as they are served. This
//! measures the capacity of the cluster. Then the sale opens once for each load. Buyers arrive at fixed times (an open
//! loop), even if earlier ones still wait, and each is a separate browser ([`visitor`]). Each time there are tickets
//! for half of the buyers of the load 1. Buyers who arrive one after the other want the same ticket.
//!
//! Buyers who are told to come back later keep to it. They give up when their patience ends ([`visitor::PATIENCE`]).
//! Connections stay open and serve one buyer after the other, as behind a load balancer. So a rejected buyer costs the
//! benchmark and the nodes little.
//!
//! Meanwhile other buyers release tickets that they locked before the opening ([`release`]). This must succeed at any
//! load.
//!
//! A steady trickle of locks and reads shows how long requests take. After the last arrival, it shows when they are as
//! fast again as before the sale.
//!
//! The benchmark shares the machine with the nodes, and reports how late it let buyers arrive.

mod browser;
mod release;
mod report;
mod visitor;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use clap::Args;
use futures_util::future::{join_all, try_join_all};
use hyper::header::HeaderValue;
use tokio::sync::Semaphore;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep, sleep_until};

use super::connection::session_of;
use super::failover::stream::{self, Stream};
use super::http::Target;
use super::page::Page;
use super::prepare::{PATIENCE, create_tickets, in_own_folder, sign_up_users};
use crate::client::Client;
use crate::failure::Failure;
use crate::node::open_files::OpenFiles;
use crate::testbed::cluster::{Cluster, Plan};
use crate::testbed::policy::PolicyChange;
use browser::{Browser, Pool};
use release::Holder;
use report::Part;
use visitor::{End, Streams, Visit, Visitor};

/// The default loads, as multiples of the cluster's capacity.
const LOADS: [u32; 3] = [1, 2, 10];
/// Accounts of the buyers. One account serves many buyers, one after the other.
const ACCOUNTS: u64 = 2_000;
/// Buyers at a time while the cluster's capacity is measured, and tickets for them.
const MEASURING_BUYERS: usize = 64;
const MEASURING_TICKETS: u64 = 20_000;
const MEASURING_MAX: Duration = Duration::from_secs(10);
/// Buyers in progress at a time, most of whom wait until they may come back.
const BUYERS_MAX: usize = 150_000;
/// Connections of all buyers. Each needs at most two, and none while they wait after "not now".
const CONNECTIONS_MAX: u64 = 40_000;
const CONNECTIONS_MIN: u64 = 200;
/// The share of the connections that is kept for buyers who come back after a wait.
const COMING_BACK: usize = 8;
/// The share of the connections that stay open while nobody uses them.
const IDLE: usize = 4;
/// Open files of the benchmark other than its buyers' connections. The trickle may have a thousand requests in flight.
const OTHER_FILES: u64 = 1_500;
/// Interval between two releases during an opening, and their maximum number.
const RELEASE_PACE: Duration = Duration::from_millis(200);
const RELEASES_MAX: u64 = 500;
/// The trickle is looked at in pieces of this length.
const TRICKLE: Duration = Duration::from_secs(1);
/// The length of the measurement without load, in pieces of [`TRICKLE`].
const CALM_PIECES: usize = 3;
/// Requests that take no longer than this always count as usual.
const USUAL_MIN: Duration = Duration::from_millis(50);
/// How long the cluster may take until requests are as fast as usual. The trickle has idempotency keys for somewhat
/// longer.
const AGAIN_MAX: Duration = Duration::from_secs(90);
/// The length of a session, which nothing renews here, and the part of it that the last buyers of an opening need.
const SESSION: Duration = Duration::from_secs(15 * 60);
const LAST_BUYERS: Duration = Duration::from_secs(150);

/// Measure the opening of a sale: buyers arrive at a fixed rate, up to ten times as many as the cluster can take
#[derive(Debug, Args)]
pub struct SaleArgs {
    /// Nodes, started on loopback
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=9))]
    pub nodes: u32,
    /// Time in which buyers arrive, for each load, in seconds
    #[arg(long, default_value_t = 60, value_name = "S", value_parser = clap::value_parser!(u32).range(1..=600))]
    pub seconds: u32,
    /// Loads, as multiples of what the cluster can take, separated by commas [default: 1,2,10]
    #[arg(long, value_delimiter = ',', value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100))]
    pub load: Vec<u32>,
    /// Buyers a second that the cluster can take [default: it is measured]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    pub capacity: Option<u32>,
    /// Print one JSON object
    #[arg(long)]
    pub json: bool,
    /// Put the table between the markers of this page, after each load
    #[arg(long, value_name = "FILE")]
    pub write: Option<PathBuf>,
}

/// The figures of a run so far.
#[derive(Default)]
struct Figures {
    capacity: f64,
    parts: Vec<Part>,
}

pub async fn run(args: SaleArgs) -> Result<(), Failure> {
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast bench sale")).transpose()?;
    let mut found = Figures::default();
    let ended = in_own_folder(async |dir: &Path| measure(&args, dir, page.as_ref(), &mut found).await).await;
    // Each opening takes minutes. Its figures count, even if the next one fails.
    if !found.parts.is_empty() {
        match args.json {
            true => say!("{}", report::json(found.capacity, &found.parts)),
            false => say!("{}", text(&args, &found).trim_end()),
        }
    }
    ended?;
    page.map_or(Ok(()), |page| page.put(&text(&args, &found)))
}

/// Returns the figures with what they were measured with, as Markdown.
fn text(args: &SaleArgs, found: &Figures) -> String {
    let processors = std::thread::available_parallelism().map_or(1, usize::from);
    let (nodes, seconds) = (args.nodes, args.seconds);
    let patience = visitor::PATIENCE.as_secs();
    let head = format!(
        "Nodes: {nodes}. Processors, shared with the buyers: {processors}. Seconds a load: {seconds}. \
         Buyers wait for the page and the ticket for at most {patience} s."
    );
    format!("{head}\n\n{}", report::text(found.capacity, &found.parts))
}

async fn measure(args: &SaleArgs, dir: &Path, page: Option<&Page>, found: &mut Figures) -> Result<(), Failure> {
    let mut site = Site::open(dir, args.nodes as usize).await?;
    found.capacity = match args.capacity {
        Some(capacity) => f64::from(capacity),
        None => site.capacity(MEASURING_MAX.min(Duration::from_secs(args.seconds.into()))).await?,
    };
    let loads = if args.load.is_empty() { &LOADS[..] } else { &args.load };
    for load in loads {
        found.parts.push(site.sell(*load, found.capacity, args.seconds).await?);
        let so_far = format!("{}\nThe run has not come to its end.\n", text(args, found));
        if let Some(Err(failure)) = page.map(|page| page.put(&so_far)) {
            say_aside!("the page is not up to date: {failure}");
        }
    }
    site.cluster.stop_all();
    Ok(())
}

/// The cluster and the people who wait for the opening.
struct Site {
    cluster: Cluster,
    client: Client,
    /// One for each node.
    pools: Vec<Arc<Pool>>,
    sessions: Vec<HeaderValue>,
    signed_up: Instant,
    trickle: Stream,
    /// Requests that take no longer than this are as fast as usual.
    usual: Duration,
    /// Places for the connections of all buyers, and their number.
    places: Arc<Semaphore>,
    places_max: usize,
}

/// The tickets of one opening.
struct Shelf {
    tickets: Vec<String>,
    /// Buyers for each ticket; they arrive one after the other.
    buyers_each: usize,
    /// Makes the idempotency keys of this opening.
    name: String,
    streams: Arc<Streams>,
}

/// An opening in progress.
struct Opening {
    part: Part,
    visiting: JoinSet<(String, Visit)>,
    sold: BTreeSet<String>,
}

impl Opening {
    /// Counts a visit that is over. No ticket is sold twice, whatever the load.
    fn note(&mut self, joined: Result<(String, Visit), JoinError>) -> Result<(), Failure> {
        let (ticket, visit) = joined.map_err(|error| Failure::failed(format!("a buyer's task: {error}")))?;
        let is_bought = matches!(visit.end, End::Bought { .. });
        self.part.add(visit);
        match is_bought && !self.sold.insert(ticket.clone()) {
            true => Err(Failure::failed(format!("ticket {ticket} was sold twice"))),
            false => Ok(()),
        }
    }

    /// Waits for all visits that are still in progress.
    async fn end(&mut self) -> Result<(), Failure> {
        while let Some(joined) = self.visiting.join_next().await {
            self.note(joined)?;
        }
        Ok(())
    }
}

impl Site {
    async fn open(dir: &Path, nodes: usize) -> Result<Site, Failure> {
        let files = OpenFiles::claim().limit;
        let places_max = files.saturating_sub(OTHER_FILES).clamp(CONNECTIONS_MIN, CONNECTIONS_MAX) as usize;
        let program =
            std::env::current_exe().map_err(|error| Failure::cannot_start(format!("own program: {error}")))?;
        let flags = ["--password-memory-kib", "8", "--password-passes", "1"].map(str::to_string).to_vec();
        let cluster = Cluster::start(Plan { program, dir: dir.to_path_buf(), nodes, flags }).await?;
        let urls = cluster.urls();
        let client = Client::new(&urls, PATIENCE)?;
        // The trickle locks many tickets as one account when the cluster is slow.
        PolicyChange::raise_locks_here(&cluster, stream::TICKETS as u32).await?;
        let places = Arc::new(Semaphore::new(places_max));
        let idle_max = places_max / IDLE / nodes;
        let pool = |target| Arc::new(Pool::new(target, places.clone(), idle_max));
        let pools = urls.iter().map(|url| Target::parse(url).map(pool)).collect::<Result<_, _>>()?;
        let trickle = Stream::prepare(&client, urls[0].clone(), 0).await?;
        let (sessions, signed_up) = (Vec::new(), Instant::now());
        let usual = USUAL_MIN;
        let mut site = Site { cluster, client, pools, sessions, signed_up, trickle, usual, places, places_max };
        site.sign_up().await?;
        let mut slowest = Duration::ZERO;
        for _ in 0..CALM_PIECES {
            slowest = slowest.max(site.slowest().await?.0);
        }
        site.usual = USUAL_MIN.max(2 * slowest);
        Ok(site)
    }

    /// Signs the buyers up, as new accounts each time.
    async fn sign_up(&mut self) -> Result<(), Failure> {
        say_aside!("signing up {ACCOUNTS} buyers …");
        self.signed_up = Instant::now();
        let accounts = sign_up_users(&self.client, ACCOUNTS, &format!("{:08x}", rand::random::<u32>())).await?;
        self.sessions = accounts.iter().map(session_of).collect::<Result<_, _>>()?;
        Ok(())
    }

    async fn shelf(&self, tickets: u64, buyers_each: usize) -> Result<Shelf, Failure> {
        let name = format!("{:08x}", rand::random::<u32>());
        let tickets = create_tickets(&self.client, tickets, &name).await?;
        Ok(Shelf { tickets, buyers_each, name, streams: Arc::default() })
    }

    /// Returns the browser of buyer number `number`.
    fn browser(&self, number: usize, key: String) -> Browser {
        let pool = self.pools[number % self.pools.len()].clone();
        Browser::new(pool, self.sessions[number % self.sessions.len()].clone(), key)
    }

    /// Returns buyer number `number` of an opening.
    fn visitor(&self, shelf: &Shelf, number: usize, arrives: Instant) -> Visitor {
        Visitor {
            browser: self.browser(number, format!("{}-{number}", shelf.name)),
            ticket: shelf.tickets[number / shelf.buyers_each % shelf.tickets.len()].clone(),
            arrives,
            streams: shelf.streams.clone(),
        }
    }

    /// Lets buyers lock tickets that they will release during an opening of this length.
    async fn holders(&self, seconds: u32) -> Result<Vec<Holder>, Failure> {
        let count = (1_000 * u64::from(seconds) / RELEASE_PACE.as_millis() as u64).min(RELEASES_MAX);
        let shelf = self.shelf(count, 1).await?;
        let locking = shelf.tickets.iter().enumerate().map(|(number, ticket)| {
            let browser = self.browser(number, format!("{}-{number}", shelf.name));
            Holder::lock(browser, ticket)
        });
        try_join_all(locking).await
    }

    /// Returns how many buyers a second are served when some come one after the other.
    async fn capacity(&self, duration: Duration) -> Result<f64, Failure> {
        say_aside!("measuring how many buyers a second the cluster can take …");
        let shelf = self.shelf(MEASURING_TICKETS, 2).await?;
        let (next, started) = (AtomicUsize::new(0), Instant::now());
        let queues = (0..MEASURING_BUYERS).map(|_| self.queue(&shelf, &next, started + duration));
        match join_all(queues).await.into_iter().sum::<u64>() {
            0 => Err(Failure::failed("not a single buyer was served")),
            served => Ok(served as f64 / started.elapsed().as_secs_f64()),
        }
    }

    /// Lets buyers come one after the other until `until`, or until each ticket had its buyers. Returns how many were
    /// served.
    async fn queue(&self, shelf: &Shelf, next: &AtomicUsize, until: Instant) -> u64 {
        let mut served = 0;
        while Instant::now() < until {
            let number = next.fetch_add(1, Ordering::Relaxed);
            if number >= shelf.tickets.len() * shelf.buyers_each {
                break;
            }
            let visit = self.visitor(shelf, number, Instant::now()).visit().await;
            served += u64::from(matches!(visit.end, End::Bought { .. } | End::Lost));
        }
        served
    }

    /// Opens the sale once, for `load` times as many buyers as the cluster can take.
    async fn sell(&mut self, load: u32, capacity: f64, seconds: u32) -> Result<Part, Failure> {
        let rate = capacity * f64::from(load);
        let buyers = (rate * f64::from(seconds)).ceil() as usize;
        let tickets = (capacity * f64::from(seconds) / 2.0).ceil().max(1.0) as u64;
        let shelf = self.shelf(tickets, buyers.div_ceil(tickets as usize)).await?;
        self.trickle.renew_buyer(&self.client).await?;
        if self.signed_up.elapsed() + Duration::from_secs(seconds.into()) + LAST_BUYERS > SESSION {
            self.sign_up().await?;
        }
        let holders = self.holders(seconds).await?;
        say_aside!("{load} ×: {buyers} buyers in {seconds} s, {tickets} tickets …");

        let opens = Instant::now();
        let mut releasing = JoinSet::new();
        for (number, holder) in holders.into_iter().enumerate() {
            releasing.spawn(holder.release(opens + RELEASE_PACE * number as u32));
        }
        let part = Part::new(load, rate);
        let mut opening = Opening { part, visiting: JoinSet::new(), sold: BTreeSet::new() };
        self.let_in(&shelf, &mut opening, opens, buyers).await?;
        let last = Instant::now();
        let (left, again) = tokio::join!(opening.end(), self.itself_again(last));
        left?;
        let mut part = opening.part;
        releasing.join_all().await.iter().for_each(|release| part.add_release(release));
        part.itself_again = again;
        part.streams = shelf.streams.open.load(Ordering::Relaxed);
        part.streams_refused = shelf.streams.refused.load(Ordering::Relaxed);
        let pids = self.cluster.members.iter().filter_map(|member| member.pid());
        part.node_memory_bytes = pids.filter_map(peak_memory_bytes).max();
        match part.decided() {
            0 => Err(Failure::failed(format!("{load} ×: not a single buyer was served"))),
            _ => Ok(part),
        }
    }

    /// Lets the buyers arrive at fixed times, even if earlier ones still wait.
    async fn let_in(&self, shelf: &Shelf, opening: &mut Opening, opens: Instant, buyers: usize) -> Result<(), Failure> {
        for number in 0..buyers {
            let arrives = opens + Duration::from_secs_f64(number as f64 / opening.part.rate);
            if arrives > Instant::now() {
                sleep_until(arrives).await;
            }
            opening.part.late = opening.part.late.max(arrives.elapsed());
            while let Some(joined) = opening.visiting.try_join_next() {
                opening.note(joined)?;
            }
            let is_full = self.places.available_permits() <= self.places_max / COMING_BACK;
            if is_full || opening.visiting.len() >= BUYERS_MAX {
                opening.part.not_sent += 1;
                continue;
            }
            let visitor = self.visitor(shelf, number, arrives);
            opening.visiting.spawn(async move {
                let ticket = visitor.ticket.clone();
                (ticket, visitor.visit().await)
            });
        }
        Ok(())
    }

    /// Returns the time from `last` until requests take no longer than usual, for a whole piece of the trickle.
    async fn itself_again(&self, last: Instant) -> Option<Duration> {
        let mut again = Duration::ZERO;
        while last.elapsed() < AGAIN_MAX {
            match self.slowest().await {
                Ok((slowest, _)) if slowest <= self.usual => return Some(again),
                Ok((_, answered)) => again = answered.saturating_duration_since(last),
                // A request without a response after a minute counts as the slowest possible.
                Err(_) => again = last.elapsed(),
            }
        }
        None
    }

    /// Lets the trickle flow for a moment. Returns how long its slowest request took, and when the last one that took
    /// longer than usual was answered.
    async fn slowest(&self) -> Result<(Duration, Instant), Failure> {
        let began = Instant::now();
        let flowing = self.trickle.flow();
        sleep(TRICKLE).await;
        let answers = flowing.end().await?;
        let took = |answer: &stream::Answer| answer.answered - answer.sent;
        let slow = answers.iter().filter(|answer| took(answer) > self.usual).map(|answer| answer.answered).max();
        let slowest = answers.iter().map(took).max().ok_or_else(|| Failure::failed("the trickle has run dry"))?;
        Ok((slowest, slow.map_or(began, Instant::from_std)))
    }
}

/// Returns the most memory that a process has had so far.
fn peak_memory_bytes(pid: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let kib =
        status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.trim().strip_suffix(" kB")?.parse::<u64>().ok());
    kib.map(|kib| kib * 1_024)
}

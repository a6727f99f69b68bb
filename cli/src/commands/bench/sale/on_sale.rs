//! One on-sale of a new stadium: in a closed loop until it is sold out, or in an open loop at a fixed arrival rate.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::future::OptionFuture;
use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_services::payments::sandbox_server::conditions::RequestCounts;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep, sleep_until};

use super::args::SaleArgs;
use super::browser::{Rejection, Step, Streams};
use super::buyer::{Buyer, Exit, HOLDER_TIMEOUT, PARTY, TIMEOUT, Visit};
use super::room::Room;
use super::site::{CpuUs, Site};
use super::stadium::{self, Stadium};
use super::tally::Tally;
use crate::failure::Failure;
use crate::testbed::shows::sold;

/// Buyers at a time in the closed loop.
pub const CLOSED_LOOP_BUYERS: usize = 64;
/// The sell-out may take this many times as long as a load.
const SELL_OUT_FACTOR: u32 = 10;
/// Buyers at a time in the open loop, most of whom wait for their retry.
const BUYERS_MAX: usize = 150_000;
/// The interval between two releases during a load, and their maximum number.
const RELEASE_INTERVAL: Duration = Duration::from_millis(200);
const RELEASES_MAX: u32 = 500;
/// A probe is this many requests for the show's page, at this interval.
const PROBE_REQUESTS: u32 = 5;
const PROBE_INTERVAL: Duration = Duration::from_millis(100);
/// A latency up to this is always normal.
const NORMAL_MIN: Duration = Duration::from_millis(50);
const RECOVERY_MAX: Duration = Duration::from_secs(90);

/// Sells a stadium to a few buyers at a time. Returns the capacity too: the purchases per second until the last email.
pub async fn sell_out(site: &Site, args: &SaleArgs) -> Result<(Tally, f64), Failure> {
    say_aside!("selling {} tickets to {CLOSED_LOOP_BUYERS} buyers at a time …", args.seats + args.standing);
    let mut sale = OnSale::prepare(site, args, false).await?;
    sale.begin();
    let deadline = sale.start + SELL_OUT_FACTOR * args.duration();
    for number in 0.. {
        if sale.visits.len() >= CLOSED_LOOP_BUYERS
            && let Some(joined) = sale.visits.join_next().await
        {
            sale.count(joined)?;
        }
        if sale.tally.lost.count() > 0 || Instant::now() > deadline {
            break;
        }
        sale.admit(number, Instant::now(), HOLDER_TIMEOUT);
    }
    sale.tally.duration = sale.start.elapsed();
    sale.tally.rate = (sale.tally.arrived + sale.visits.len() as u64) as f64 / sale.tally.duration.as_secs_f64();
    sale.join_visits().await?;
    sale.count_emails().await;
    let capacity = sale.tally.bought() as f64 / sale.start.elapsed().as_secs_f64();
    Ok((sale.finish(args).await?, capacity))
}

/// Lets buyers arrive at `load` times the capacity, even if earlier ones still wait. Meanwhile other buyers release
/// tickets that they locked before.
pub async fn under_load(site: &Site, args: &SaleArgs, load: u32, capacity: f64) -> Result<Tally, Failure> {
    let rate = capacity * f64::from(load);
    let buyers = (rate * f64::from(args.seconds)).ceil() as usize;
    say_aside!("{load} ×: {buyers} buyers in {} s …", args.seconds);
    let holders = holders(site, args).await?;
    let mut sale = OnSale::prepare(site, args, args.room).await?;
    let show = sale.show.id.clone();
    let normal = NORMAL_MIN.max(2 * probe(site, &show).await);
    sale.tally = Tally { load: Some(load), rate, duration: args.duration(), ..Tally::default() };
    sale.begin();
    let (closes, mut polling) = (sale.start + args.duration(), JoinSet::new());
    // The last arrivals have the time to get through an empty room.
    sale.room = args.room.then(|| Room::watch(site.browser(0), &show, closes + TIMEOUT, &mut polling));
    let releases = (0..).zip(holders).map(|(number, holder)| release(holder, sale.start + RELEASE_INTERVAL * number));
    let releases: JoinSet<_> = releases.collect();
    sale.tally.captures_per_s = sale.arrive_all(buyers).await?;
    let (joined, recovery) = tokio::join!(sale.join_visits(), recovery(site, &show, normal));
    joined?;
    sale.tally.recovery = recovery;
    for (is_released, latency, rejections) in releases.join_all().await {
        sale.tally.released += u64::from(is_released);
        sale.tally.releases.add(latency);
        sale.tally.add_rejections(&rejections);
    }
    sale.count_emails().await;
    if args.room {
        sale.show.close_room(site).await?;
    }
    sale.finish(args).await
}

struct OnSale<'a> {
    site: &'a Site,
    show: Stadium,
    room: Option<Room>,
    start: Instant,
    cpu_before: CpuUs,
    requests_before: RequestCounts,
    streams: Arc<Streams>,
    visits: JoinSet<Visit>,
    tally: Tally,
}

impl<'a> OnSale<'a> {
    async fn prepare(site: &'a Site, args: &SaleArgs, has_room: bool) -> Result<OnSale<'a>, Failure> {
        let show = stadium::publish(site, args.seats, args.standing, has_room).await?;
        site.wait_until_idle().await;
        let (start, cpu_before, streams) = (Instant::now(), CpuUs::default(), Arc::default());
        Ok(OnSale {
            site,
            show,
            room: None,
            requests_before: requests(site).await?,
            start,
            cpu_before,
            streams,
            visits: JoinSet::new(),
            tally: Tally::default(),
        })
    }

    fn begin(&mut self) {
        (self.start, self.cpu_before) = (Instant::now(), self.site.cpu_us());
    }

    fn admit(&mut self, number: usize, arrived: Instant, patience: Duration) {
        let mut buyer =
            Buyer::new(self.site.browser(number), &self.show.id, number, arrived + patience, self.streams.clone());
        let room = self.room.clone();
        self.visits.spawn(async move {
            if let Some(room) = room {
                if let Err(exit) = room.enter(&mut buyer.browser).await {
                    return buyer.leave(arrived, exit);
                }
                buyer.deadline = Instant::now() + patience;
            }
            buyer.visit(arrived).await
        });
    }

    /// Lets all buyers of the open loop arrive. Returns the provider's captures per second after the first third.
    async fn arrive_all(&mut self, buyers: usize) -> Result<Option<f64>, Failure> {
        let (from, until) = (self.start + self.tally.duration / 3, self.start + self.tally.duration);
        let rate = OptionFuture::from(self.site.provider().map(|provider| provider.capture_rate(from, until)));
        let arrivals = async {
            for number in 0..buyers {
                self.arrive(number).await?;
            }
            Ok(())
        };
        let (rate, arrived) = tokio::join!(rate, arrivals);
        arrived.and(rate.transpose())
    }

    /// Lets a buyer of the open loop arrive when they are due.
    async fn arrive(&mut self, number: usize) -> Result<(), Failure> {
        let due = self.start + Duration::from_secs_f64(number as f64 / self.tally.rate);
        if due > Instant::now() {
            sleep_until(due).await;
        }
        self.tally.late = self.tally.late.max(due.elapsed());
        while let Some(joined) = self.visits.try_join_next() {
            self.count(joined)?;
        }
        match self.site.has_connections() && self.visits.len() < BUYERS_MAX {
            true => self.admit(number, due, TIMEOUT),
            false => self.tally.not_sent += 1,
        }
        Ok(())
    }

    fn count(&mut self, joined: Result<Visit, JoinError>) -> Result<(), Failure> {
        let visit = joined.map_err(|error| Failure::failed(format!("a buyer's task: {error}")))?;
        if let (Ok(order), Some(sent), Some(provider)) =
            (&visit.result, visit.timeline.payment_sent, self.site.provider())
        {
            self.tally.beyond_provider.add((visit.ended - sent).saturating_sub(provider.latency(order)));
        }
        self.tally.add(self.start, visit);
        Ok(())
    }

    async fn join_visits(&mut self) -> Result<(), Failure> {
        while let Some(joined) = self.visits.join_next().await {
            self.count(joined)?;
        }
        Ok(())
    }

    async fn count_emails(&mut self) {
        let Some(mailbox) = &self.site.mailbox else { return };
        let orders: Vec<&str> = self.tally.orders.iter().map(|(order, _)| order.as_str()).collect();
        for (arrived, (_, payment_sent)) in mailbox.confirmations(&orders).await.into_iter().zip(&self.tally.orders) {
            if let Some(arrived) = arrived {
                self.tally.email.add(arrived - *payment_sent);
            }
        }
    }

    /// Completes the tally. Fails unless the ledger has sold what the buyers saw, and no more than there is.
    async fn finish(self, args: &SaleArgs) -> Result<Tally, Failure> {
        let OnSale { site, show, requests_before, cpu_before, streams, mut tally, .. } = self;
        let requests = requests(site).await?;
        tally.provider_requests = requests.requests - requests_before.requests;
        tally.provider_rejected = requests.rejected - requests_before.rejected;
        tally.cpu_us = site.cpu_us().since(&cpu_before, tally.bought());
        tally.streams = streams.opened.load(Ordering::Relaxed);
        tally.streams_rejected = streams.rejected.load(Ordering::Relaxed);
        tally.node_memory_bytes = site.node_memory_bytes();
        tally.tickets_sold = sold(&site.client, &show.id).await?;
        let (sold, bought, party) = (tally.tickets_sold, tally.bought(), u64::from(PARTY));
        if bought == 0 {
            return Err(Failure::failed(format!(
                "nobody bought: gave up {:?}, failed {:?}",
                tally.gave_up, tally.failed
            )));
        }
        // A buyer who gave up during the payment may have bought.
        match (bought * party..=(tally.paying * party).min((args.seats + args.standing).into())).contains(&sold) {
            true => Ok(tally),
            false => Err(Failure::failed(format!("{bought} buyers got {PARTY} tickets each, and {sold} are sold"))),
        }
    }
}

async fn requests(site: &Site) -> Result<RequestCounts, Failure> {
    match site.provider() {
        Some(provider) => provider.counts().await,
        None => Ok(RequestCounts::default()),
    }
}

/// Returns buyers who hold tickets of another show, one for each release during a load.
async fn holders(site: &Site, args: &SaleArgs) -> Result<Vec<Buyer>, Failure> {
    let count = (args.duration().div_duration_f64(RELEASE_INTERVAL) as u32).min(RELEASES_MAX);
    let show = stadium::publish(site, 0, count * PARTY, false).await?.id;
    let hold = async |number: usize| {
        let mut buyer =
            Buyer::new(site.browser(number), &show, number, Instant::now() + HOLDER_TIMEOUT, Arc::default());
        buyer.open_show().await?;
        buyer.lock().await?;
        buyer.open_checkout().await?;
        buyer.browser.rejections.clear();
        Ok(buyer)
    };
    let holders = stream::iter(0..count as usize).map(hold).buffered(CLOSED_LOOP_BUYERS).try_collect().await;
    holders.map_err(|exit: Exit| Failure::failed(format!("locking tickets before the on-sale: {exit:?}")))
}

/// Releases a holder's tickets at `due`. Returns whether that succeeded, its latency, and its rejections.
async fn release(mut holder: Buyer, due: Instant) -> (bool, Duration, Vec<Rejection>) {
    sleep_until(due).await;
    (holder.release().await, due.elapsed(), holder.browser.rejections)
}

/// Returns the highest latency of a few requests for the show's page.
async fn probe(site: &Site, show: &str) -> Duration {
    let mut slowest = Duration::ZERO;
    for number in 0..PROBE_REQUESTS {
        let (mut browser, sent) = (site.browser(number as usize), Instant::now());
        let response = browser.get(Step::Page, sent + PROBE_INTERVAL * 10, &format!("/shows/{show}")).await;
        slowest = slowest.max(response.map_or(RECOVERY_MAX, |_| sent.elapsed()));
        sleep(PROBE_INTERVAL).await;
    }
    slowest
}

/// Returns the time until a whole probe is no slower than `normal`.
async fn recovery(site: &Site, show: &str, normal: Duration) -> Option<Duration> {
    let start = Instant::now();
    while start.elapsed() < RECOVERY_MAX {
        let began = start.elapsed();
        if probe(site, show).await <= normal {
            return Some(began);
        }
    }
    None
}

//! Viewers of the front page and of the seat map. They do what `live.js` and `seats.js` do in a browser, with the URLs
//! that the page names.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use holdfast_measure::http::Response;
use http_body_util::BodyExt;
use hyper::StatusCode;
use hyper::body::Incoming;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

use super::counts::Counter;
use super::shop::Shop;
use crate::commands::bench::sale::browser::{Browser, Step, html, is_rejection, quoted_after};
use crate::commands::bench::sale::buyer::{Exit, HOLDER_TIMEOUT, expect};
use crate::commands::bench::sale::site::Site;
use crate::failure::Failure;

/// The interval between two arrivals at each page.
const ARRIVAL_INTERVAL: Duration = Duration::from_millis(4);
/// The scripts' interval between two polls, and their first backoff after a stream has failed. Failures double both.
const POLL_INTERVAL: Duration = Duration::from_secs(3);
const STREAM_BACKOFF: Duration = Duration::from_secs(2);
const BACKOFF_MAX: Duration = Duration::from_secs(60);
/// How long the benchmark waits for all viewers to reach a step, and the interval between two checks.
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(30);
const PROGRESS_INTERVAL: Duration = Duration::from_millis(20);

/// Viewers who have arrived together.
pub struct Viewers {
    stay: Arc<Stay>,
    tasks: JoinSet<()>,
}

/// What these viewers share.
struct Stay {
    counter: Counter,
    /// The title that the loose ticket gets before they leave.
    next_title: String,
    /// Viewers who have their page, and the response to the request for its stream.
    arrived: AtomicU32,
    /// Viewers who have seen the next title, a rejection of their stream, or a valid poll.
    served: AtomicU32,
}

impl Viewers {
    /// Lets so many viewers open each page. They stay until they [leave](Viewers::leave).
    pub async fn arrive(shop: &Shop, at_front: u32, at_map: u32) -> Viewers {
        let stay = Arc::new(Stay {
            counter: shop.counter.clone(),
            next_title: format!("Renamed {:08x}", rand::random::<u32>()),
            arrived: AtomicU32::new(0),
            served: AtomicU32::new(0),
        });
        let viewer = |number| Viewer::new(shop.visitors.browser(number), stay.clone());
        let start = Instant::now();
        let mut tasks = JoinSet::new();
        for number in 0..at_front.max(at_map) {
            sleep_until(start + ARRIVAL_INTERVAL * number).await;
            if number < at_front {
                tasks.spawn(viewer(number).watch_front_page());
            }
            if number < at_map {
                tasks.spawn(viewer(number).watch_map(shop.map.clone()));
            }
        }
        let viewers = Viewers { stay, tasks };
        viewers.wait_for_all(&viewers.stay.arrived).await;
        viewers
    }

    /// Changes the loose ticket, counts the viewers whose page is not kept up to date, and closes all pages.
    pub async fn leave(mut self, site: &Site, shop: &Shop) -> Result<(), Failure> {
        shop.rename_loose_ticket(site, &self.stay.next_title).await?;
        let missing = self.wait_for_all(&self.stay.served).await;
        self.tasks.shutdown().await;
        shop.counter.lock().viewers_unserved += u64::from(missing);
        Ok(())
    }

    /// Waits until `count` includes all viewers, or for a limited time. Returns how many are missing.
    async fn wait_for_all(&self, count: &AtomicU32) -> u32 {
        let deadline = Instant::now() + PROGRESS_TIMEOUT;
        let missing = || self.tasks.len() as u32 - count.load(Ordering::Relaxed);
        while missing() > 0 && Instant::now() < deadline {
            sleep(PROGRESS_INTERVAL).await;
        }
        missing()
    }
}

struct Viewer {
    browser: Browser,
    stay: Arc<Stay>,
    has_arrived: bool,
    is_served: bool,
}

impl Viewer {
    fn new(browser: Browser, stay: Arc<Stay>) -> Viewer {
        Viewer { browser, stay, has_arrived: false, is_served: false }
    }

    /// Follows the front page's stream. After a failure, the script waits, and then requests both again.
    async fn watch_front_page(mut self) {
        let mut backoff = STREAM_BACKOFF;
        while let Some([stream]) = self.open("/", ["data-availability="]).await {
            let opened = self.browser.open_stream(&stream).await;
            self.count_arrived();
            if let Some((_connection, events)) = opened {
                self.stay.counter.lock().streams += 1;
                backoff = STREAM_BACKOFF;
                self.read(events).await;
            } else {
                self.stay.counter.lock().streams_rejected += 1;
                self.count_served();
            }
            sleep(backoff.mul_f64(rand::random_range(0.5..1.0))).await;
            backoff = BACKOFF_MAX.min(2 * backoff);
        }
        self.count_arrived();
    }

    /// Reads a stream until it ends.
    async fn read(&mut self, mut events: Incoming) {
        let mut unread = Vec::new();
        while let Some(Ok(frame)) = events.frame().await {
            unread.extend_from_slice(&frame.into_data().unwrap_or_default());
            if !unread.ends_with(b"\n\n") {
                continue;
            }
            let text = std::str::from_utf8(&unread).unwrap_or_default();
            self.look_for_change(text);
            if text.contains("event: reset") {
                self.open("/", []).await;
            }
            unread.clear();
        }
    }

    async fn watch_map(mut self, path: String) {
        let opened = self.open(&path, ["data-free=", "data-plan="]).await;
        self.count_arrived();
        let Some([url, plan]) = opened else { return };
        let mut delay = POLL_INTERVAL;
        loop {
            sleep(delay.mul_f64(rand::random_range(0.75..1.25))).await;
            let result = check_poll(self.browser.fetch(Instant::now() + BACKOFF_MAX, &url).await, &plan);
            if result.is_ok() {
                delay = POLL_INTERVAL;
                self.count_served();
            } else {
                delay = BACKOFF_MAX.min(2 * delay);
            }
            self.stay.counter.lock().polls.add(result);
        }
    }

    /// Opens a page, and returns the values of these attributes.
    async fn open<const N: usize>(&mut self, path: &str, attributes: [&str; N]) -> Option<[String; N]> {
        let response = self.browser.get(Step::Page, Instant::now() + HOLDER_TIMEOUT, path).await;
        let mut values = [const { String::new() }; N];
        let result = expect(Step::Page, response, StatusCode::OK).and_then(|page| {
            self.look_for_change(html(&page));
            for (value, name) in values.iter_mut().zip(attributes) {
                let found = quoted_after(html(&page), name).ok_or_else(|| Exit::Failed(format!("no {name}")))?;
                *value = found.replace("&#38;", "&").replace("&amp;", "&");
            }
            Ok(())
        });
        let values = result.is_ok().then_some(values);
        self.stay.counter.lock().pages.add(result);
        values
    }

    fn look_for_change(&mut self, text: &str) {
        if !self.is_served && text.contains(&self.stay.next_title) {
            self.stay.counter.lock().changes_seen += 1;
            self.count_served();
        }
    }

    fn count_arrived(&mut self) {
        if !std::mem::replace(&mut self.has_arrived, true) {
            self.stay.arrived.fetch_add(1, Ordering::Relaxed);
        }
    }

    fn count_served(&mut self) {
        if !std::mem::replace(&mut self.is_served, true) {
            self.stay.served.fetch_add(1, Ordering::Relaxed);
        }
    }
}

/// Checks that a response has the seats of the page's plan, and that some of them are taken.
fn check_poll(response: Option<Response>, plan: &str) -> Result<(), Exit> {
    let response = expect(Step::Page, response.filter(|response| !is_rejection(response)), StatusCode::OK)?;
    match html(&response).split_once(' ') {
        Some((polled, free)) if polled == plan && free.contains('0') => Ok(()),
        _ => Err(Exit::Failed("other seats than those of the page".into())),
    }
}

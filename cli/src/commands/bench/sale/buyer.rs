//! One buyer, who uses the shop's pages as a person without an account does: opens the show's page, takes the best two
//! tickets as a new guest, opens the checkout, pays, and sees the tickets. There is no think time between the steps.

use std::sync::Arc;
use std::time::Duration;

use holdfast_measure::http::Response;
use hyper::StatusCode;
use hyper::header::LOCATION;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::browser::{Browser, Rejection, Step, Streams, header, html, quoted_after};

/// Tickets of one buyer, unless they are given another number.
pub const PARTY: u32 = 2;
/// How long a buyer waits for the page and for the lock, from their arrival. If they are told to retry later than that,
/// they give up at once.
pub const TIMEOUT: Duration = Duration::from_secs(15);
/// How long a buyer who holds tickets waits for each further step. They have something to lose.
pub const HOLDER_TIMEOUT: Duration = Duration::from_secs(90);
/// The interval between two reloads of an order whose payment takes longer than its request waits.
const RELOAD_INTERVAL: Duration = Duration::from_secs(1);
/// One buyer in so many prefers the last category, which is standing.
const STANDING_EVERY: usize = 6;

/// Why a visit ended without a purchase.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Exit {
    /// Other buyers hold or have bought all tickets.
    SoldOut,
    GaveUp(Step),
    /// Anything else, by step and status.
    Failed(String),
}

/// When a buyer reached each step.
#[derive(Debug, Clone, Copy, Default)]
pub struct Timeline {
    pub page: Option<Instant>,
    pub locked: Option<Instant>,
    pub payment_sent: Option<Instant>,
}

/// A visit that is over.
pub struct Visit {
    pub arrived: Instant,
    pub ended: Instant,
    pub timeline: Timeline,
    /// The id of the order that was paid for.
    pub result: Result<String, Exit>,
    pub rejections: Vec<Rejection>,
}

pub struct Buyer {
    pub browser: Browser,
    /// The path of the show's page.
    show: String,
    number: usize,
    pub party: u32,
    /// The code of a discount.
    pub code: Option<&'static str>,
    /// The end of their patience for the page and the lock.
    pub deadline: Instant,
    /// The category that they chose on the last page, as the form names it.
    category: String,
    pub order: String,
    /// The fields of the checkout's questions, each with a name.
    answers: String,
    timeline: Timeline,
    streams: Arc<Streams>,
    /// The path of the live stream that the order's page names.
    live_path: Option<String>,
    /// The task that follows it.
    pub live: JoinSet<()>,
}

impl Buyer {
    pub fn new(browser: Browser, show: &str, number: usize, deadline: Instant, streams: Arc<Streams>) -> Buyer {
        Buyer {
            browser,
            show: format!("/shows/{show}"),
            number,
            party: PARTY,
            code: None,
            deadline,
            category: String::new(),
            order: String::new(),
            answers: String::new(),
            timeline: Timeline::default(),
            streams,
            live_path: None,
            live: JoinSet::new(),
        }
    }

    /// Takes all steps. `arrived` is the time at which the buyer was due, even if the benchmark was late.
    pub async fn visit(mut self, arrived: Instant) -> Visit {
        let result = self.buy().await.map(|()| self.order);
        Visit { arrived, ended: Instant::now(), timeline: self.timeline, result, rejections: self.browser.rejections }
    }

    /// Ends a visit before its first step.
    pub fn leave(self, arrived: Instant, exit: Exit) -> Visit {
        let (timeline, rejections) = (self.timeline, self.browser.rejections);
        Visit { arrived, ended: Instant::now(), timeline, result: Err(exit), rejections }
    }

    async fn buy(&mut self) -> Result<(), Exit> {
        self.open_show().await?;
        self.lock().await?;
        self.open_checkout().await?;
        self.pay().await?;
        self.open_tickets().await
    }

    pub async fn open_show(&mut self) -> Result<(), Exit> {
        let path = format!("{}{}", self.show, self.code_field('?'));
        let response = self.browser.get(Step::Page, self.deadline, &path).await;
        let page = expect(Step::Page, response, StatusCode::OK)?;
        self.timeline.page = Some(Instant::now());
        self.choose(&page)
    }

    fn code_field(&self, separator: char) -> String {
        self.code.map(|code| format!("{separator}code={code}")).unwrap_or_default()
    }

    fn choose(&mut self, page: &Response) -> Result<(), Exit> {
        let offers = offers(html(page), self.party);
        if offers.is_empty() {
            return Err(Exit::Failed("a show's page without offers".into()));
        }
        let mut available = offers.into_iter().filter_map(|(value, is_available)| is_available.then_some(value));
        let chosen = if self.number % STANDING_EVERY == 1 { available.next_back() } else { available.next() };
        self.category = chosen.ok_or(Exit::SoldOut)?.to_string();
        Ok(())
    }

    /// Becomes a guest and locks the best tickets of the chosen category, or of another if that one is gone.
    pub async fn lock(&mut self) -> Result<(), Exit> {
        loop {
            let path = format!("{}/best", self.show);
            let fields = format!("tickets={}&category={}{}", self.party, self.category, self.code_field('&'));
            match self.browser.submit(Step::Order, self.deadline, &path, &fields).await {
                Some(page) if page.status == StatusCode::CONFLICT => self.choose(&page)?,
                response => {
                    let response = expect(Step::Order, response, StatusCode::SEE_OTHER)?;
                    let location = header(&response, LOCATION).split('?').next().unwrap_or_default();
                    let order = location.strip_prefix("/orders/");
                    self.order = order.ok_or_else(|| Exit::Failed(format!("a redirect to {location}")))?.to_string();
                    self.timeline.locked = Some(Instant::now());
                    return Ok(());
                }
            }
        }
    }

    pub async fn open_checkout(&mut self) -> Result<(), Exit> {
        let page = self.open_order(Step::Checkout, Instant::now() + HOLDER_TIMEOUT).await?;
        self.live_path = quoted_after(html(&page), "data-live=").map(str::to_string);
        let questions = html(&page).split("name=\"answer.").skip(1).filter_map(|rest| rest.split('"').next());
        self.answers = questions
            .zip('A'..)
            .map(|(id, initial)| format!("&answer.{id}=J%C3%BCrgen+{initial}.+Wei%C3%9F"))
            .collect();
        Ok(())
    }

    /// Opens the live stream of the order's page, and pays.
    pub async fn pay(&mut self) -> Result<(), Exit> {
        if let Some(path) = self.live_path.take() {
            self.live.spawn(self.browser.follow(&path, self.streams.clone()));
        }
        self.timeline.payment_sent = Some(Instant::now());
        let fields = format!("token=tok_visa&email=buyer-{}%40holdfast.example{}", self.order, self.answers);
        self.submit_order_form(Step::Payment, "pay", &fields).await.map(drop)
    }

    /// Reloads the order's page until it shows the tickets.
    pub async fn open_tickets(&mut self) -> Result<(), Exit> {
        let deadline = Instant::now() + HOLDER_TIMEOUT;
        loop {
            let page = self.open_order(Step::Payment, deadline).await?;
            if html(&page).contains("id=\"paid\"") {
                self.live.abort_all();
                return Ok(());
            }
            if Instant::now() + RELOAD_INTERVAL > deadline {
                return Err(Exit::GaveUp(Step::Payment));
            }
            sleep(RELOAD_INTERVAL).await;
        }
    }

    /// Releases the tickets instead of paying. Returns whether that succeeded.
    pub async fn release(&mut self) -> bool {
        self.submit_order_form(Step::Release, "cancel", "").await.is_ok()
    }

    async fn open_order(&mut self, step: Step, deadline: Instant) -> Result<Response, Exit> {
        expect(step, self.browser.get(step, deadline, &format!("/orders/{}", self.order)).await, StatusCode::OK)
    }

    async fn submit_order_form(&mut self, step: Step, action: &str, fields: &str) -> Result<Response, Exit> {
        let (path, deadline) = (format!("/orders/{}/{action}", self.order), Instant::now() + HOLDER_TIMEOUT);
        expect(step, self.browser.submit(step, deadline, &path, fields).await, StatusCode::SEE_OTHER)
    }
}

/// Returns the response if it has this status.
pub fn expect(step: Step, response: Option<Response>, status: StatusCode) -> Result<Response, Exit> {
    match response {
        Some(response) if response.status == status => Ok(response),
        Some(response) => Err(Exit::Failed(format!("{} at {step:?}", response.status.as_u16()))),
        None => Err(Exit::GaveUp(step)),
    }
}

/// Returns the categories of a show's page, each with whether it can be chosen.
fn offers(html: &str, party: u32) -> Vec<(&str, bool)> {
    let offers = html.split("name=\"seen-").skip(1).filter_map(|rest| rest.split("</fieldset>").next());
    let fits = |offer| quoted_after(offer, " max=").and_then(|most| most.parse().ok()) >= Some(party);
    offers.filter_map(|offer| Some((quoted_after(offer, "value=")?, fits(offer)))).collect()
}

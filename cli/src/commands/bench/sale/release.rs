//! Buyers who release their tickets while the sale is open. This must succeed, however many others want to buy.

use std::time::Duration;

use hyper::{Method, StatusCode};
use tokio::time::{Instant, sleep_until};

use super::browser::{Browser, PutOff, Step};
use super::visitor::{PAYING_PATIENCE, order_body};
use crate::failure::Failure;

/// A buyer who has locked a ticket before the opening.
pub struct Holder {
    browser: Browser,
    order: String,
}

/// The result of a release.
#[derive(Debug, Clone)]
pub struct Release {
    pub has_passed: bool,
    pub waited: Duration,
    pub put_off: Vec<PutOff>,
}

impl Holder {
    /// Lets a buyer lock a ticket that nobody else wants.
    pub async fn lock(mut browser: Browser, ticket: &str) -> Result<Holder, Failure> {
        let request = browser.write(Step::Order, Method::POST, "/api/orders", order_body(ticket));
        let locked = browser.ask(Step::Order, Instant::now() + PAYING_PATIENCE, request).await;
        let locked = locked.ok_or_else(|| Failure::failed("locking a ticket before the opening: no answer"))?;
        browser.put_off.clear();
        match locked.id() {
            Some(order) if locked.status == StatusCode::CREATED => Ok(Holder { browser, order }),
            _ => Err(Failure::failed(format!("locking a ticket before the opening: {}", locked.code()))),
        }
    }

    /// Releases the ticket at `due`.
    pub async fn release(mut self, due: Instant) -> Release {
        sleep_until(due).await;
        let path = format!("/api/orders/{}", self.order);
        let request = self.browser.write(Step::Release, Method::DELETE, &path, String::new());
        let answer = self.browser.ask(Step::Release, due + PAYING_PATIENCE, request).await;
        let has_passed = answer.is_some_and(|answer| answer.status == StatusCode::NO_CONTENT);
        Release { has_passed, waited: due.elapsed(), put_off: self.browser.put_off }
    }
}

//! A loser opens the seat map, requests seats that others have locked, and is offered the nearest ones.

use holdfast_measure::http::Response;
use hyper::StatusCode;
use tokio::time::Instant;

use super::browser::{Browser, Step, html, quoted_after};
use super::buyer::{Exit, HOLDER_TIMEOUT, expect};

/// The alert of a lost race, and the beginning of the response in which it is.
const ALERT: &str = "Another buyer was faster";
const ALERT_WITHIN_BYTES: u64 = 24_000;

/// Returns the seats of a map, each as `TICKET=PRICE`.
pub fn seats_of(map: &Response) -> Vec<String> {
    let seats = html(map).split("name=\"seat\" value=\"").skip(1).filter_map(|rest| rest.split('"').next());
    seats.map(str::to_string).collect()
}

/// `map` is the path of the page that has the `seats`.
pub async fn lose(mut browser: Browser, map: String, seats: Vec<String>) -> Result<(), Exit> {
    let deadline = Instant::now() + HOLDER_TIMEOUT;
    let page = expect(Step::Page, browser.get(Step::Page, deadline, &map).await, StatusCode::OK)?;
    browser.inflated_bytes_max = ALERT_WITHIN_BYTES;
    // The page's script adds the plan. Release 0.7.0 ignores it, and responds with a whole page.
    let plan = format!("plan={}", quoted_after(html(&page), "data-plan=").unwrap_or_default());
    let fields = seats.iter().fold(plan, |fields, seat| format!("{fields}&seat={}", seat.replace('=', "%3D")));
    let page = browser.submit(Step::Order, deadline, &map, &fields).await.ok_or(Exit::GaveUp(Step::Order))?;
    match String::from_utf8_lossy(&page.body).contains(ALERT) {
        true => Ok(()),
        false => Err(Exit::Failed(format!("{} without the alert of a lost race", page.status.as_u16()))),
    }
}

//! A loser opens the seat map, requests seats that others have locked, and is offered the nearest ones.

use holdfast_measure::http::Response;
use hyper::StatusCode;
use tokio::time::Instant;

use super::browser::{Browser, Step, html};
use super::buyer::{Exit, HOLDER_TIMEOUT, expect};

/// The alert of a lost race, and the beginning of the response in which it is. Its status is that of any wrong form.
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
    expect(Step::Page, browser.get(Step::Page, deadline, &map).await, StatusCode::OK)?;
    browser.inflated_bytes_max = ALERT_WITHIN_BYTES;
    let fields: Vec<String> = seats.iter().map(|seat| format!("seat={}", seat.replace('=', "%3D"))).collect();
    let response = browser.submit(Step::Order, deadline, &map, &fields.join("&")).await;
    let page = expect(Step::Order, response, StatusCode::BAD_REQUEST)?;
    match String::from_utf8_lossy(&page.body).contains(ALERT) {
        true => Ok(()),
        false => Err(Exit::Failed("another alert than that of a lost race".into())),
    }
}

//! A show's waiting room, as its visitors use it over HTTP: take a token, wait until the frontier has passed its rank,
//! and exchange it for a pass, which also makes the visitor a guest.
//!
//! One task polls the room's status for all visitors, as a CDN would.

use std::time::Duration;

use holdfast_measure::http::Response;
use hyper::StatusCode;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout_at};

use super::browser::{Browser, Step};
use super::buyer::{Exit, HOLDER_TIMEOUT};
use crate::commands::bench::http::error_code;

/// The interval between two polls of the status, and between two attempts to enter a full room.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The room's page polls this often near the front, so visitors do not all learn of their turn at once.
const PAGE_POLL_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Clone, Default)]
struct Status {
    frontier: String,
    is_sold_out: bool,
}

/// A room for its visitors. Clones share the status.
#[derive(Clone)]
pub struct Room {
    path: String,
    status: watch::Receiver<Status>,
    /// When those who still wait give up.
    closes: Instant,
}

impl Room {
    /// Polls the room of a show in a task of `tasks`.
    pub fn watch(mut browser: Browser, show: &str, closes: Instant, tasks: &mut JoinSet<()>) -> Room {
        let (sender, status) = watch::channel(Status::default());
        let room = Room { path: format!("/api/shows/{show}/room"), status, closes };
        let path = room.path.clone();
        tasks.spawn(async move {
            loop {
                let response = browser.get(Step::Room, Instant::now() + POLL_INTERVAL * 5, &path).await;
                let status = response.map(|response| body(&response)).unwrap_or_default();
                if let Some(frontier) = status["frontier"].as_str() {
                    let is_sold_out = status["status"] == "sold_out";
                    sender.send_replace(Status { frontier: frontier.to_string(), is_sold_out });
                }
                sleep(POLL_INTERVAL).await;
            }
        });
        room
    }

    /// Waits for a pass. The browser then has a guest's session.
    pub async fn enter(mut self, browser: &mut Browser) -> Result<(), Exit> {
        let (tokens, passes) = (format!("{}/tokens", self.path), format!("{}/passes", self.path));
        let key = rand::random::<u128>().to_string();
        let joined = browser.post_json(Step::Room, self.closes, &tokens, &key, "").await;
        let joined = created(joined.ok_or(Exit::GaveUp(Step::Room))?)?;
        let rank = joined["rank"].as_str().unwrap_or_default();
        let called = self.status.wait_for(|status| status.is_sold_out || rank < status.frontier.as_str());
        let is_sold_out = timeout_at(self.closes, called).await.ok().and_then(Result::ok).map(|it| it.is_sold_out);
        if is_sold_out.ok_or(Exit::GaveUp(Step::Room))? {
            return Err(Exit::SoldOut);
        }
        sleep(PAGE_POLL_INTERVAL.mul_f64(rand::random())).await;
        let token = json!({ "token": joined["token"] }).to_string();
        while Instant::now() < self.closes {
            // A request is not abandoned when the room closes, because its pass would stay unused.
            let entered = browser.post_json(Step::Room, Instant::now() + HOLDER_TIMEOUT, &passes, &key, &token).await;
            let entered = entered.ok_or(Exit::GaveUp(Step::Room))?;
            if entered.status != StatusCode::CONFLICT
                || !["not_your_turn", "room_full"].contains(&&*error_code(&entered))
            {
                return created(entered).map(drop);
            }
            sleep(POLL_INTERVAL).await;
        }
        Err(Exit::GaveUp(Step::Room))
    }
}

fn created(response: Response) -> Result<Value, Exit> {
    match response.status {
        StatusCode::CREATED => Ok(body(&response)),
        _ if error_code(&response) == "sold_out" => Err(Exit::SoldOut),
        status => Err(Exit::Failed(format!("{} {} at Room", status.as_u16(), error_code(&response)))),
    }
}

fn body(response: &Response) -> Value {
    serde_json::from_slice(&response.body).unwrap_or_default()
}

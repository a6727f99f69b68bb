//! One buyer of an opening: opens the ticket's page, follows the ticket live, tries to buy it, and pays or loses.
//!
//! A buyer needs a connection for each request, until its response is there, and one for the live stream.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use holdfast_events::wire::types::OrderStatus;
use http_body_util::{BodyExt, Full};
use hyper::{Method, Request, StatusCode};
use serde::Deserialize;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::browser::{ASK_AGAIN, Browser, Pool, PutOff, Step};
use crate::commands::bench::http::Answer;
use crate::commands::bench::prepare::PRICE;

/// How long a buyer waits for the page and for the ticket, from their arrival. If the response is to come back later
/// than that, they give up at once.
pub const PATIENCE: Duration = Duration::from_secs(15);
/// How long a buyer who holds a ticket tries to pay for it or to release it. They are more patient, because they have
/// something to lose.
pub const PAYING_PATIENCE: Duration = Duration::from_secs(90);

/// The end of a visit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum End {
    /// The buyer has the ticket and has paid. They held the lock this long after their arrival.
    Bought { locked: Duration },
    /// Another buyer was faster.
    Lost,
    /// Patience ended at this step.
    GaveUp(Step),
    /// Anything else, by status and code.
    Failed(String),
}

/// A visit that is over.
#[derive(Debug, Clone)]
pub struct Visit {
    pub end: End,
    /// From the arrival to the page.
    pub page: Option<Duration>,
    /// From the arrival to the end.
    pub waited: Duration,
    /// Whether the buyer got the ticket, and so had to pay.
    pub has_locked: bool,
    /// Responses that ask for a retry.
    pub put_off: Vec<PutOff>,
}

/// The live streams of all buyers.
#[derive(Debug, Default)]
pub struct Streams {
    pub open: AtomicU64,
    pub refused: AtomicU64,
}

/// A buyer before their visit.
pub struct Visitor {
    pub browser: Browser,
    pub ticket: String,
    /// The time of their arrival, even if the benchmark was late.
    pub arrives: Instant,
    pub streams: Arc<Streams>,
}

impl Visitor {
    pub async fn visit(self) -> Visit {
        let arrived = self.arrives;
        let mut errand = Errand { visitor: self, page: None, has_locked: false };
        let (Ok(end) | Err(end)) = errand.run().await;
        let Errand { visitor, page, has_locked } = errand;
        Visit { end, page, waited: arrived.elapsed(), has_locked, put_off: visitor.browser.put_off }
    }
}

/// A visit in progress.
struct Errand {
    visitor: Visitor,
    page: Option<Duration>,
    has_locked: bool,
}

impl Errand {
    /// Does the steps of the visit. `Err` if it ends early.
    async fn run(&mut self) -> Result<End, End> {
        let ticket = self.visitor.ticket.clone();
        let request = self.visitor.browser.get(&format!("/tickets/{ticket}"));
        let page = self.ask(Step::Page, request).await?;
        if !page.status.is_success() {
            return Err(failed(&page));
        }
        self.page = Some(self.visitor.arrives.elapsed());
        // The stream ends when this is dropped.
        let mut live = JoinSet::new();
        let stream = self.visitor.browser.get(&format!("/api/tickets/{ticket}/events"));
        live.spawn(follow(self.visitor.browser.pool.clone(), stream, self.visitor.streams.clone()));

        let request = self.visitor.browser.write(Step::Order, Method::POST, "/api/orders", order_body(&ticket));
        let locked = self.ask(Step::Order, request).await?;
        let order = match (locked.id(), locked.code().as_str()) {
            (Some(order), _) if locked.status == StatusCode::CREATED => order,
            (_, "ticket_reserved" | "ticket_reserved_by_you" | "ticket_sold") => return Ok(End::Lost),
            _ => return Err(failed(&locked)),
        };
        let bought = End::Bought { locked: self.visitor.arrives.elapsed() };
        self.has_locked = true;
        let body = format!(r#"{{"orderId":"{order}","token":"tok_visa"}}"#);
        let request = self.visitor.browser.write(Step::Payment, Method::POST, "/api/payments", body);
        let paid = self.ask(Step::Payment, request).await?;
        match (paid.status, paid.id()) {
            (StatusCode::CREATED, _) => Ok(bought),
            (StatusCode::ACCEPTED, Some(payment)) => self.wait_for_bank(&payment).await.map(|()| bought),
            _ => Err(failed(&paid)),
        }
    }

    /// Looks at a payment until the order is complete, because the bank takes longer than the request waits.
    async fn wait_for_bank(&mut self, payment: &str) -> Result<(), End> {
        let deadline = Instant::now() + PAYING_PATIENCE;
        while Instant::now() < deadline {
            sleep(ASK_AGAIN).await;
            let request = self.visitor.browser.get(&format!("/api/payments/{payment}"));
            let seen = self.ask(Step::Payment, request).await?;
            match order_status(&seen) {
                Some(OrderStatus::Complete) => return Ok(()),
                Some(OrderStatus::AwaitingPayment) => {}
                _ => return Err(failed(&seen)),
            }
        }
        Err(End::GaveUp(Step::Payment))
    }

    /// Sends a request until the response is not "not now", or patience ends.
    async fn ask(&mut self, step: Step, request: Request<Full<Bytes>>) -> Result<Answer, End> {
        let deadline = match step {
            Step::Page | Step::Order => self.visitor.arrives + PATIENCE,
            Step::Payment | Step::Release => Instant::now() + PAYING_PATIENCE,
        };
        self.visitor.browser.ask(step, deadline, request).await.ok_or(End::GaveUp(step))
    }
}

/// Returns the request to lock a ticket.
pub fn order_body(ticket: &str) -> String {
    format!(r#"{{"ticketId":"{ticket}","price":{PRICE}}}"#)
}

/// Returns the status of the order that a payment is for.
fn order_status(payment: &Answer) -> Option<OrderStatus> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Payment {
        order_status: OrderStatus,
    }
    serde_json::from_slice(&payment.body).ok().map(|payment: Payment| payment.order_status)
}

fn failed(answer: &Answer) -> End {
    End::Failed(format!("{} {}", answer.status.as_u16(), answer.code()))
}

/// Follows a ticket live, until the task is dropped.
async fn follow(pool: Arc<Pool>, request: Request<Full<Bytes>>, streams: Arc<Streams>) {
    let opened = async {
        let mut connection = pool.connect().await?;
        connection.sender.ready().await.map_err(io::Error::other)?;
        let response = connection.sender.send_request(request).await.map_err(io::Error::other)?;
        io::Result::Ok((connection, response))
    };
    match opened.await {
        Ok((_connection, response)) if response.status().is_success() => {
            streams.open.fetch_add(1, Ordering::Relaxed);
            let mut events = response.into_body();
            while let Some(Ok(_)) = events.frame().await {}
        }
        Ok((connection, response)) => {
            streams.refused.fetch_add(1, Ordering::Relaxed);
            if response.into_body().collect().await.is_ok() {
                pool.keep(connection);
            }
        }
        Err(_) => {
            streams.refused.fetch_add(1, Ordering::Relaxed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_status_of_an_order_is_read_from_its_payment() {
        let answer = |body: &'static str| Answer { status: StatusCode::OK, retry_after: None, body: body.into() };
        assert_eq!(order_status(&answer(r#"{"id":"1","orderStatus":"complete"}"#)), Some(OrderStatus::Complete));
        assert_eq!(order_status(&answer(r#"{"orderStatus":"awaiting:payment"}"#)), Some(OrderStatus::AwaitingPayment));
        assert_eq!(order_status(&answer(r#"{"errors":[]}"#)), None);
    }
}

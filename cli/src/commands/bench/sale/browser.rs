//! One browser of an opening. If the response is "not now" (429, or 502 to 504), it waits for `Retry-After` and asks
//! again, with the same idempotency key.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use http_body_util::Full;
use hyper::header::{HeaderName, HeaderValue};
use hyper::{Method, Request, Uri};
use serde::Serialize;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep, timeout_at};

use crate::commands::bench::http::{Answer, Sender, Target, exchange};

/// The wait after a response without `Retry-After`, and between two looks at a payment.
pub const ASK_AGAIN: Duration = Duration::from_secs(1);
/// The wait after a connection was refused or lost. No other wait is shorter.
const RECONNECT_PAUSE: Duration = Duration::from_millis(200);

/// A step of a visit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Step {
    Page,
    Order,
    Payment,
    Release,
}

/// A response with a request to try again later.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PutOff {
    pub step: Step,
    pub status: u16,
    /// How long the response took.
    pub after: Duration,
}

/// The connections to a node. They stay open, and serve one buyer after the other, as those of a load balancer do.
pub struct Pool {
    pub target: Target,
    /// Places for the connections to all nodes.
    places: Arc<Semaphore>,
    /// Open connections that nobody uses, the last used one at the end.
    idle: Mutex<Vec<Connection>>,
    idle_max: usize,
}

/// An open connection, which occupies one of the places.
pub struct Connection {
    pub sender: Sender,
    _place: OwnedSemaphorePermit,
}

impl Pool {
    /// Makes a pool that keeps at most `idle_max` unused connections.
    pub fn new(target: Target, places: Arc<Semaphore>, idle_max: usize) -> Pool {
        Pool { target, places, idle: Mutex::default(), idle_max }
    }

    /// Returns an idle connection, or a new one if there is none.
    pub async fn connect(&self) -> io::Result<Connection> {
        if let Some(connection) = self.reuse() {
            return Ok(connection);
        }
        let place = self.places.clone().acquire_owned().await.map_err(io::Error::other)?;
        Ok(Connection { sender: self.target.connect().await?, _place: place })
    }

    fn reuse(&self) -> Option<Connection> {
        let mut idle = self.idle();
        while let Some(connection) = idle.pop() {
            if !connection.sender.is_closed() {
                return Some(connection);
            }
        }
        None
    }

    /// Keeps a connection for the next buyer. Its last response must be read to the end.
    pub fn keep(&self, connection: Connection) {
        let mut idle = self.idle();
        if idle.len() < self.idle_max {
            idle.push(connection);
        }
    }

    fn idle(&self) -> MutexGuard<'_, Vec<Connection>> {
        self.idle.lock().expect("nothing panics while it holds the connections")
    }
}

pub struct Browser {
    pub pool: Arc<Pool>,
    session: HeaderValue,
    /// Makes the idempotency keys.
    key: String,
    pub put_off: Vec<PutOff>,
}

impl Browser {
    /// Makes a browser with a session. `key` must differ from that of every other browser.
    pub fn new(pool: Arc<Pool>, session: HeaderValue, key: String) -> Browser {
        Browser { pool, session, key, put_off: Vec::new() }
    }

    /// Sends a request until the response is not "not now". Returns `None` if there is none by `deadline`.
    pub async fn ask(&mut self, step: Step, deadline: Instant, request: Request<Full<Bytes>>) -> Option<Answer> {
        loop {
            let asked = Instant::now();
            let tried = timeout_at(deadline, self.try_once(request.clone())).await.ok()?;
            let wait = match tried {
                Ok(answer) if !matches!(answer.status.as_u16(), 429 | 502..=504) => return Some(answer),
                Ok(answer) => {
                    self.put_off.push(PutOff { step, status: answer.status.as_u16(), after: asked.elapsed() });
                    answer.retry_after.unwrap_or(ASK_AGAIN).max(RECONNECT_PAUSE)
                }
                Err(_) => RECONNECT_PAUSE,
            };
            if Instant::now() + wait > deadline {
                return None;
            }
            sleep(wait).await;
        }
    }

    async fn try_once(&self, request: Request<Full<Bytes>>) -> io::Result<Answer> {
        let mut connection = self.pool.connect().await?;
        let answer = exchange(&mut connection.sender, request).await.map_err(io::Error::other)?;
        self.pool.keep(connection);
        Ok(answer)
    }

    pub fn get(&self, path: &str) -> Request<Full<Bytes>> {
        self.request(Method::GET, path, Bytes::new())
    }

    /// Returns a write that can be sent again, because its idempotency key does not change.
    pub fn write(&self, step: Step, method: Method, path: &str, body: String) -> Request<Full<Bytes>> {
        let key = HeaderValue::try_from(format!("\"{}-{step:?}\"", self.key)).expect("digits and letters");
        let mut request = self.request(method, path, body.into());
        request.headers_mut().insert(HeaderName::from_static("idempotency-key"), key);
        request
    }

    fn request(&self, method: Method, path: &str, body: Bytes) -> Request<Full<Bytes>> {
        let uri = Uri::try_from(path).expect("ids are digits and letters");
        self.pool.target.request(method, uri, &self.session, body)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn one_connection_serves_one_buyer_after_the_other() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let target = Target::parse(&format!("http://{}", listener.local_addr().unwrap())).unwrap();
        // A second connection would get no response.
        let serving = tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            let mut request = [0; 4_096];
            for head in ["200 OK", "503 Service Unavailable\r\nretry-after: 0", "200 OK"] {
                assert!(stream.read(&mut request).await.unwrap() > 0, "the connection stays open");
                let answer = format!("HTTP/1.1 {head}\r\ncontent-length: 0\r\n\r\n");
                stream.write_all(answer.as_bytes()).await.unwrap();
            }
        });
        let pool = Arc::new(Pool::new(target, Arc::new(Semaphore::new(8)), 1));
        for put_off in [0, 1] {
            let mut browser = Browser::new(pool.clone(), HeaderValue::from_static("session=1"), "key".into());
            let deadline = Instant::now() + Duration::from_secs(60);
            let answer = browser.ask(Step::Page, deadline, browser.get("/tickets/1")).await.expect("an answer in time");
            assert_eq!((answer.status.as_u16(), browser.put_off.len()), (200, put_off));
        }
        serving.await.unwrap();
    }
}

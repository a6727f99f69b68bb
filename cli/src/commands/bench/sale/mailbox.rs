//! The buyers' mail server: accepts every email over SMTP, and records when the confirmation of each order arrives.

use std::collections::HashMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{RwLock, RwLockWriteGuard};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::failure::Failure;

/// The assumed latency of each reply, and the further time for accepting an email.
pub const ROUND_TRIP: Duration = Duration::from_millis(30);
pub const ACCEPTING: Duration = Duration::from_millis(250);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// If no further email arrives for this long, the others are reported as missing.
const SILENCE_MAX: Duration = Duration::from_secs(90);
const BUFFER_BYTES: usize = 64 << 10;
const HEADERS_BYTES_MAX: usize = 4 << 10;

pub struct Mailbox {
    pub url: String,
    server: Arc<Server>,
    _serving: JoinSet<()>,
}

#[derive(Default)]
struct Server {
    has_latency: bool,
    /// No email is accepted while this is locked for writing.
    running: RwLock<()>,
    arrivals: Mutex<Arrivals>,
}

#[derive(Default)]
struct Arrivals {
    emails: u64,
    bytes: u64,
    /// By the id of the order.
    confirmations: HashMap<String, Instant>,
}

impl Mailbox {
    pub async fn listen(has_latency: bool) -> Result<Mailbox, Failure> {
        let cannot_start = |error: io::Error| Failure::cannot_start(format!("the mail server: {error}"));
        let listener = TcpListener::bind("127.0.0.1:0").await.map_err(cannot_start)?;
        let url = format!("smtp://{}", listener.local_addr().map_err(cannot_start)?);
        let (server, mut serving) = (Arc::new(Server { has_latency, ..Server::default() }), JoinSet::new());
        let shared = server.clone();
        serving.spawn(async move {
            while let Ok((connection, _)) = listener.accept().await {
                tokio::spawn(shared.clone().talk(connection));
            }
        });
        Ok(Mailbox { url, server, _serving: serving })
    }

    /// Keeps all emails waiting until the result is dropped.
    pub async fn stall(&self) -> RwLockWriteGuard<'_, ()> {
        self.server.running.write().await
    }

    /// Returns the number of all accepted emails.
    pub fn emails(&self) -> u64 {
        self.server.arrivals().emails
    }

    /// Returns their size.
    pub fn bytes(&self) -> u64 {
        self.server.arrivals().bytes
    }

    /// Waits for the confirmations of these orders, and returns when each arrived.
    pub async fn confirmations(&self, orders: &[&str]) -> Vec<Option<Instant>> {
        let (mut missing, mut progress) = (orders.to_vec(), Instant::now());
        while !missing.is_empty() && progress.elapsed() < SILENCE_MAX {
            sleep(POLL_INTERVAL).await;
            let (before, arrivals) = (missing.len(), self.server.arrivals());
            missing.retain(|order| !arrivals.confirmations.contains_key(*order));
            if missing.len() < before {
                progress = Instant::now();
            }
        }
        let mut arrivals = self.server.arrivals();
        orders.iter().map(|order| arrivals.confirmations.remove(*order)).collect()
    }
}

impl Server {
    fn arrivals(&self) -> MutexGuard<'_, Arrivals> {
        self.arrivals.lock().expect("nothing panics while it holds the arrivals")
    }

    async fn delay(&self, latency: Duration) {
        if self.has_latency {
            sleep(latency).await;
        }
    }

    async fn reply(&self, connection: &mut BufReader<TcpStream>, reply: &str) -> io::Result<()> {
        self.delay(ROUND_TRIP).await;
        connection.write_all(reply.as_bytes()).await
    }

    async fn talk(self: Arc<Server>, connection: TcpStream) -> io::Result<()> {
        let (mut connection, mut line) = (BufReader::with_capacity(BUFFER_BYTES, connection), String::new());
        self.reply(&mut connection, "220 bench\r\n").await?;
        while connection.read_line(&mut line).await? > 0 {
            if line == "DATA\r\n" {
                self.reply(&mut connection, "354 go on\r\n").await?;
                self.accept(&mut connection).await?;
            }
            self.reply(&mut connection, "250 ok\r\n").await?;
            line.clear();
        }
        Ok(())
    }

    /// Reads an email. The id of a confirmation is `confirmed.ORDER.VERSION@DOMAIN`.
    async fn accept(&self, connection: &mut BufReader<TcpStream>) -> io::Result<()> {
        let mut email = Vec::new();
        while !email.ends_with(b"\r\n.\r\n") {
            if connection.read_until(b'\n', &mut email).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
        drop(self.running.read().await);
        self.delay(ACCEPTING).await;
        let mut arrivals = self.arrivals();
        arrivals.emails += 1;
        arrivals.bytes += email.len() as u64;
        if let Some(order) = String::from_utf8_lossy(&email[..email.len().min(HEADERS_BYTES_MAX)])
            .split_once("<confirmed.")
            .and_then(|(_, rest)| rest.split('.').next())
        {
            arrivals.confirmations.entry(order.to_string()).or_insert_with(Instant::now);
        }
        Ok(())
    }
}

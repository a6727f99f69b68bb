//! The load generator: clients with one request in flight each, the same for all systems.
//!
//! Requests are sent as fast as the responses arrive, or at fixed times. At fixed times, a latency counts from the
//! moment at which the request was due. So the requests that wait while a system stalls count as slow.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use hdrhistogram::Histogram;
use holdfast_measure::usage::{self, Usage};
use tokio::task::JoinSet;

use crate::Outcome;
use crate::work::{LOCKS_PER_BUYER, Work};

/// The highest latency of the histogram, in microseconds.
const LATENCY_US_MAX: u64 = 60_000_000;

/// One turn of a system.
#[derive(Debug, Clone, Copy)]
pub struct Turn {
    pub work: Work,
    /// Connections, each with one request in flight.
    pub clients: usize,
    /// Pieces of the work that are prepared. Each is done once.
    pub pieces: usize,
    pub duration: Duration,
    /// Pieces a second, at fixed times. `None`: as fast as the responses arrive.
    pub rate: Option<f64>,
}

/// The result of a piece of the work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Response {
    Done,
    /// Another buyer was faster.
    Rejected,
    /// Anything else, in words for people.
    Failed(String),
}

/// One client of a system.
pub trait Client: Send + 'static {
    /// Does one piece of the work. An error means that the connection is of no more use, and ends the benchmark.
    fn work(&mut self, piece: usize) -> impl Future<Output = Outcome<Response>> + Send;
}

/// The figures of a turn.
pub struct Measured {
    pub done: u64,
    pub refused: u64,
    pub failed: BTreeMap<String, u64>,
    /// Of pieces that were done or rejected, in microseconds.
    pub latencies_us: Histogram<u64>,
    pub took: Duration,
    /// The system's processes.
    pub system: Usage,
    /// CPU time of the server that has used the most, in microseconds: a leader, or PostgreSQL's primary.
    pub busiest_us: u64,
    /// CPU time of this process, in microseconds.
    pub generator_us: u64,
}

impl Measured {
    fn new() -> Measured {
        Measured {
            done: 0,
            refused: 0,
            failed: BTreeMap::new(),
            latencies_us: Histogram::new_with_max(LATENCY_US_MAX, 3).expect("the bounds are valid"),
            took: Duration::ZERO,
            system: Usage::default(),
            busiest_us: 0,
            generator_us: 0,
        }
    }

    /// Returns the responses per second, including rejections.
    pub fn per_second(&self) -> f64 {
        (self.done + self.refused) as f64 / self.took.as_secs_f64()
    }

    fn count(&mut self, response: Response, latency: Duration) {
        match response {
            Response::Done => self.done += 1,
            Response::Rejected => self.refused += 1,
            Response::Failed(why) => {
                *self.failed.entry(why).or_default() += 1;
                return;
            }
        }
        self.latencies_us.saturating_record(latency.as_micros() as u64);
    }

    fn add(&mut self, part: Measured) {
        self.done += part.done;
        self.refused += part.refused;
        for (why, count) in part.failed {
            *self.failed.entry(why).or_default() += count;
        }
        self.latencies_us.add(part.latencies_us).expect("both have the same bounds");
    }
}

/// The pieces that the clients of a turn take from.
struct Pieces {
    next: AtomicUsize,
    turn: Turn,
    started: Instant,
}

impl Pieces {
    /// Returns the next piece and the time from which its latency counts, when it is due. `None`: the turn is over.
    /// `reserved`: the further pieces of the client's current buyer, who keeps their connection. At fixed times, the
    /// next free client takes each piece.
    async fn next(&self, reserved: &mut Range<usize>) -> Option<(usize, Instant)> {
        if reserved.start == reserved.end {
            let count = if self.turn.rate.is_none() { LOCKS_PER_BUYER } else { 1 };
            let first = self.next.fetch_add(count, Ordering::Relaxed);
            *reserved = first..first + count;
        }
        let piece = reserved.next()?;
        let end = self.started + self.turn.duration;
        if piece >= self.turn.pieces {
            return None;
        }
        let Some(rate) = self.turn.rate else {
            let now = Instant::now();
            // However slow the machine is, something is measured.
            return (now < end || piece == 0).then_some((piece, now));
        };
        let due = self.started + Duration::from_secs_f64(piece as f64 / rate);
        if due >= end {
            return None;
        }
        // All clients were busy: this buyer has waited since then.
        if due <= Instant::now() {
            return Some((piece, due));
        }
        tokio::time::sleep_until(due.into()).await;
        // The timer is no finer than a millisecond. Its delay is not the system's.
        Some((piece, Instant::now()))
    }
}

/// Lets the clients do their work, and measures them and the system's `processes`, of which each is one server.
pub async fn drive<C: Client>(clients: Vec<C>, turn: &Turn, processes: &[u32]) -> Outcome<Measured> {
    let servers = || processes.iter().map(|pid| Usage::of(&[*pid])).collect::<Result<Vec<_>, _>>();
    let before = servers()?;
    let generator_us = usage::own_cpu_us();
    let pieces = Arc::new(Pieces { next: AtomicUsize::new(0), turn: *turn, started: Instant::now() });
    let mut running = JoinSet::new();
    for client in clients {
        running.spawn(run(client, pieces.clone()));
    }
    let (mut measured, mut connected) = (Measured::new(), Vec::new());
    while let Some(joined) = running.join_next().await {
        let (client, part) = joined??;
        measured.add(part);
        connected.push(client);
    }
    measured.took = pieces.started.elapsed();
    measured.generator_us = usage::own_cpu_us().saturating_sub(generator_us);
    for used in servers()?.into_iter().zip(before).map(|(now, before)| now.since(before)) {
        measured.busiest_us = measured.busiest_us.max(used.processor_us);
        measured.system = Usage { processor_us: measured.system.processor_us + used.processor_us, ..used };
    }
    // Not before: a server's process for one connection takes its figures along when that closes.
    drop(connected);
    Ok(measured)
}

async fn run<C: Client>(mut client: C, pieces: Arc<Pieces>) -> Outcome<(C, Measured)> {
    let (mut measured, mut reserved) = (Measured::new(), 0..0);
    while let Some((piece, since)) = pieces.next(&mut reserved).await {
        let response = client.work(piece).await?;
        measured.count(response, since.elapsed());
    }
    Ok((client, measured))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Responds after a fixed time; every third piece is rejected, and the first of all fails.
    struct Fake(Duration);

    impl Client for Fake {
        async fn work(&mut self, piece: usize) -> Outcome<Response> {
            tokio::time::sleep(self.0).await;
            Ok(match piece {
                0 => Response::Failed("503".into()),
                piece if piece % 3 == 0 => Response::Rejected,
                _ => Response::Done,
            })
        }
    }

    fn turn(pieces: usize, rate: Option<f64>) -> Turn {
        Turn { work: Work::Lock, clients: 2, pieces, duration: Duration::from_secs(20), rate }
    }

    fn fakes(latency_ms: u64) -> Vec<Fake> {
        (0..2).map(|_| Fake(Duration::from_millis(latency_ms))).collect()
    }

    #[tokio::test]
    async fn every_piece_is_done_once() {
        let measured = drive(fakes(0), &turn(10, None), &[]).await.unwrap();
        assert_eq!((measured.done, measured.refused), (6, 3));
        assert_eq!(measured.failed, BTreeMap::from([("503".to_string(), 1)]));
        assert_eq!(measured.latencies_us.len(), 9);
    }

    #[tokio::test]
    async fn requests_that_are_late_have_waited_since_they_were_due() {
        // Two clients at 50 ms serve 40 a second, and 400 are due.
        let measured = drive(fakes(50), &turn(20, Some(400.0)), &[]).await.unwrap();
        let slowest = Duration::from_micros(measured.latencies_us.max());
        assert!(slowest >= Duration::from_millis(400), "{slowest:?}");
    }
}

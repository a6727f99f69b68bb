//! Forwards, delays or drops the bytes of one direction.

use std::io;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use super::{End, Flows};

/// Number of bytes that are carried at once.
const CHUNK_BYTES: usize = 16 << 10;
/// Maximum number of chunks in flight in one direction.
const CHUNKS_MAX: usize = 64;

/// The flow of traffic from one end to another.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Flow {
    #[default]
    Open,
    /// Nothing arrives, and neither side is notified, not even of a close: the connection is half-open. Held bytes
    /// arrive when the link heals, because TCP would retransmit them.
    Held,
    /// At most this many bytes per second.
    Slow { bytes_per_s: u32 },
    /// A connection is held at its first longer write, as on a path that drops large packets.
    SmallOnly { bytes_max: usize },
    /// Bytes arrive this late.
    Delayed(Duration),
    /// Bytes are dropped, and the connection is closed.
    Lost,
}

/// Returns the flow between two ends, once it is not held.
pub async fn passable(flows: &mut watch::Receiver<Flows>, ends: (End, End)) -> Flow {
    let flow = |flows: &Flows| flows.get(&ends).copied().unwrap_or_default();
    match flows.wait_for(|flows| flow(flows) != Flow::Held).await {
        Ok(flows) => flow(&flows),
        // The network was dropped, and with it this connection.
        Err(_) => Flow::Lost,
    }
}

/// Forwards bytes until end of stream. An error closes the other direction too.
pub async fn pump(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    ends: (End, End),
    mut flows: watch::Receiver<Flows>,
) -> io::Result<()> {
    let (sent, mut in_flight) = mpsc::channel(CHUNKS_MAX);
    let read = async {
        let mut buffer = vec![0; CHUNK_BYTES];
        loop {
            let length = from.read(&mut buffer).await?;
            if sent.send((Instant::now(), buffer[..length].to_vec())).await.is_err() || length == 0 {
                return Ok(());
            }
        }
    };
    let write = async {
        while let Some((sent_at, chunk)) = in_flight.recv().await {
            match passable(&mut flows, ends).await {
                Flow::Lost => return Err(io::Error::from(io::ErrorKind::ConnectionReset)),
                Flow::Slow { bytes_per_s } => {
                    let seconds = chunk.len() as f64 / f64::from(bytes_per_s.max(1));
                    tokio::time::sleep(Duration::from_secs_f64(seconds)).await;
                }
                Flow::Delayed(delay) => tokio::time::sleep_until(sent_at + delay).await,
                flow @ Flow::SmallOnly { bytes_max } if chunk.len() > bytes_max => {
                    let _ = flows.wait_for(|flows| flows.get(&ends) != Some(&flow)).await;
                }
                Flow::Open | Flow::Held | Flow::SmallOnly { .. } => {}
            }
            if chunk.is_empty() {
                break;
            }
            to.write_all(&chunk).await?;
        }
        to.shutdown().await
    };
    tokio::try_join!(read, write).map(|_| ())
}

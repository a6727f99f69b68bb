//! A write timeout for connections: one is closed if the client does not read the response in time.
//!
//! A client can send a request and never read the response. TCP waits as long as the client's machine acknowledges
//! probes. All that time, the connection and any stream keep their slots. So this limits how long one write may block.
//! Every byte that the client accepts resets the timer.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};

use super::connections::Activity;

/// A stream whose writes wait for at most `wait`.
pub struct BoundedWrite<T> {
    io: T,
    wait: Duration,
    /// Runs while a write waits.
    until: Option<Pin<Box<Sleep>>>,
    /// Records when bytes were sent. Received bytes do not count, so that a slow sender is evicted like an idle one.
    activity: Arc<Activity>,
}

impl<T> BoundedWrite<T> {
    pub fn new(io: T, wait: Duration, activity: Arc<Activity>) -> BoundedWrite<T> {
        BoundedWrite { io, wait, until: None, activity }
    }
}

impl<T: AsyncWrite + Unpin> BoundedWrite<T> {
    /// Polls a write, and fails it if it has waited for too long.
    fn bounded<R>(
        &mut self,
        context: &mut Context<'_>,
        poll: impl FnOnce(Pin<&mut T>, &mut Context<'_>) -> Poll<io::Result<R>>,
    ) -> Poll<io::Result<R>> {
        if let Poll::Ready(done) = poll(Pin::new(&mut self.io), context) {
            self.until = None;
            return Poll::Ready(done);
        }
        let wait = self.wait;
        let until = self.until.get_or_insert_with(|| Box::pin(sleep(wait)));
        ready!(until.as_mut().poll(context));
        Poll::Ready(Err(io::Error::new(io::ErrorKind::TimedOut, "the client stopped reading")))
    }
}

impl<T: AsyncRead + Unpin> AsyncRead for BoundedWrite<T> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_read(context, buffer)
    }
}

impl<T: AsyncWrite + Unpin> AsyncWrite for BoundedWrite<T> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let written = ready!(self.bounded(context, |io, context| io.poll_write(context, bytes)));
        self.activity.used();
        Poll::Ready(written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = ready!(self.bounded(context, |io, context| io.poll_write_vectored(context, slices)));
        self.activity.used();
        Poll::Ready(written)
    }

    fn is_write_vectored(&self) -> bool {
        self.io.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.bounded(context, |io, context| io.poll_flush(context))
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.bounded(context, |io, context| io.poll_shutdown(context))
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};

    use super::*;

    #[tokio::test]
    async fn a_write_that_nobody_takes_ends() {
        let (ours, _theirs) = duplex(16);
        let mut bounded = BoundedWrite::new(ours, Duration::from_millis(20), Arc::default());
        let error = bounded.write_all(&[0; 64]).await.unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::TimedOut);
    }

    #[tokio::test]
    async fn slow_readers_get_everything() {
        let (ours, mut theirs) = duplex(16);
        let mut bounded = BoundedWrite::new(ours, Duration::from_secs(60), Arc::default());
        let writing = async move {
            bounded.write_all(&[7; 4_096]).await.unwrap();
            bounded.shutdown().await.unwrap();
        };
        let mut taken = Vec::new();
        let (_, read) = tokio::join!(writing, theirs.read_to_end(&mut taken));
        assert_eq!((read.unwrap(), taken), (4_096, vec![7; 4_096]));
    }
}

//! A non-blocking queue of log lines for standard error.
//!
//! One thread writes the lines. If it falls behind by [`QUEUED_BYTES_MAX`], because nobody reads the pipe, further lines
//! are dropped and counted.

use std::io::{self, Write};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// The queue's capacity, in bytes.
const QUEUED_BYTES_MAX: usize = 1 << 20;

/// A queue of log lines. Clones share it. Each `write` is one whole line.
#[derive(Clone, Default)]
pub struct LogQueue(Arc<(Mutex<Queued>, Condvar)>);

#[derive(Default)]
struct Queued {
    bytes: Vec<u8>,
    is_writing: bool,
}

impl LogQueue {
    /// Starts the thread that writes to `output`.
    pub fn start(mut output: impl Write + Send + 'static) -> io::Result<LogQueue> {
        let queue = LogQueue::default();
        let writer = queue.clone();
        std::thread::Builder::new().name("log".into()).spawn(move || {
            loop {
                // Single lines stay whole if other processes write to the same pipe. A closed output loses them.
                writer.take().split_inclusive(|byte| *byte == b'\n').for_each(|line| drop(output.write_all(line)));
            }
        })?;
        Ok(queue)
    }

    /// Waits until all lines are written, but no longer than `timeout`. Returns whether they are.
    pub fn drain(&self, timeout: Duration) -> bool {
        let is_busy = |queued: &mut Queued| queued.is_writing || !queued.bytes.is_empty();
        let waited = self.0.1.wait_timeout_while(self.lock(), timeout, is_busy);
        !waited.unwrap_or_else(PoisonError::into_inner).1.timed_out()
    }

    /// Waits for lines, and takes them all.
    fn take(&self) -> Vec<u8> {
        let mut queued = self.lock();
        queued.is_writing = false;
        self.0.1.notify_all();
        queued = self.0.1.wait_while(queued, |queued| queued.bytes.is_empty()).unwrap_or_else(PoisonError::into_inner);
        queued.is_writing = true;
        std::mem::take(&mut queued.bytes)
    }

    fn lock(&self) -> MutexGuard<'_, Queued> {
        self.0.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Write for LogQueue {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let mut queued = self.lock();
        if queued.bytes.len() + line.len() > QUEUED_BYTES_MAX {
            drop(queued);
            metrics::counter!("holdfast_log_lines_dropped_total").increment(1);
        } else {
            queued.bytes.extend_from_slice(line);
            self.0.1.notify_all();
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader};

    use super::*;

    #[test]
    fn lines_are_dropped_whole_while_nobody_reads() {
        let (reader, pipe) = io::pipe().unwrap();
        let mut queue = LogQueue::start(pipe).unwrap();
        let line = format!("{}\n", "x".repeat(999));
        (0..10_000).for_each(|_| queue.write_all(line.as_bytes()).unwrap());
        assert!(!queue.drain(Duration::ZERO));

        let read = std::thread::spawn(|| {
            BufReader::new(reader).lines().map(Result::unwrap).take_while(|line| line != "end").collect::<Vec<_>>()
        });
        assert!(queue.drain(Duration::from_secs(60)));
        queue.write_all(b"end\n").unwrap();
        let lines = read.join().unwrap();
        assert!((1_000..3_000).contains(&lines.len()) && lines.iter().all(|line| line.len() == 999), "{}", lines.len());
    }
}

//! A nats-server on loopback, which `demo` and the fault tests start, kill, pause, wipe and roll back.
//!
//! There are no clusters of brokers. The stream is a cache of the outbox, so one broker shows everything that can
//! happen to it.

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use holdfast_measure::ports::free_addresses;
use holdfast_measure::process::Guarded;
use rustix::process::Signal;

use crate::failure::Failure;

/// Timeout for a broker to become ready. It reads its store first.
const START_TIMEOUT: Duration = Duration::from_secs(30);
/// Interval between two attempts to reach it.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// One broker, running or not. Dropping it kills it.
pub struct NatsServer {
    holdfast: PathBuf,
    program: PathBuf,
    store: PathBuf,
    log: PathBuf,
    address: SocketAddr,
    /// Further flags from the next start on: users, certificates.
    pub flags: Vec<String>,
    running: Option<Guarded>,
}

impl NatsServer {
    /// Starts `program` with its store and its log below `dir`, on a free port.
    pub async fn start(holdfast: &Path, program: &Path, dir: &Path) -> Result<NatsServer, Failure> {
        let to_failure = |error: io::Error| Failure::cannot_start(format!("{}: {error}", dir.display()));
        std::fs::create_dir_all(dir).map_err(to_failure)?;
        // The port is free now. If another program takes it first, the broker reports that.
        let [address] = free_addresses().map_err(to_failure)?;
        let mut broker = NatsServer {
            holdfast: holdfast.to_path_buf(),
            program: program.to_path_buf(),
            store: dir.join("broker"),
            log: dir.join("broker.log"),
            address,
            flags: Vec::new(),
            running: None,
        };
        broker.restart().await?;
        Ok(broker)
    }

    pub fn url(&self) -> String {
        format!("nats://{}", self.address)
    }

    pub fn pid(&self) -> Option<u32> {
        self.running.as_ref().map(Guarded::pid)
    }

    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Starts a stopped broker on its old store, and waits until it accepts connections.
    pub async fn restart(&mut self) -> Result<(), Failure> {
        assert!(self.running.is_none(), "only a stopped broker is started");
        let store = self.store.display().to_string();
        let port = self.address.port().to_string();
        let args = ["--addr", "127.0.0.1", "--port", &port, "--jetstream", "--store_dir", &store];
        let args = args.into_iter().chain(self.flags.iter().map(String::as_str));
        let mut guarded = Guarded::start(&self.holdfast, &self.program, args, &[], &self.log)?;
        let started = Instant::now();
        while tokio::net::TcpStream::connect(self.address).await.is_err() {
            if !guarded.is_running() || started.elapsed() > START_TIMEOUT {
                return Err(Failure::cannot_start(format!("nats-server: see {}", self.log.display())));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        self.running = Some(guarded);
        Ok(())
    }

    /// Ends the broker at once, as `kill -9` does.
    pub fn kill(&mut self) {
        if let Some(running) = self.running.take() {
            running.kill();
        }
    }

    /// Asks the broker to stop, and waits for it. Blocks.
    pub fn stop(&mut self) {
        if let Some(running) = self.running.take() {
            // The broker's exit code does not matter. Its store is as it is.
            let _ = running.stop();
        }
    }

    /// Suspends the broker: connections stay open, but it does not respond.
    pub fn pause(&self) -> io::Result<()> {
        self.running.as_ref().map_or(Ok(()), |running| running.signal(Signal::STOP))
    }

    pub fn resume(&self) -> io::Result<()> {
        self.running.as_ref().map_or(Ok(()), |running| running.signal(Signal::CONT))
    }

    /// Removes all data that a stopped broker has stored.
    pub fn wipe(&self) -> io::Result<()> {
        assert!(self.running.is_none(), "only a stopped broker is wiped");
        if self.store.exists() { std::fs::remove_dir_all(&self.store) } else { Ok(()) }
    }

    /// Copies the data that a stopped broker has stored.
    pub fn save_to(&self, copy: &Path) -> io::Result<()> {
        assert!(self.running.is_none(), "only a stopped broker's store is whole");
        copy_dir(&self.store, copy)
    }

    /// Replaces the data of a stopped broker by a copy.
    pub fn restore_from(&self, copy: &Path) -> io::Result<()> {
        self.wipe()?;
        copy_dir(copy, &self.store)
    }
}

fn copy_dir(from: &Path, to: &Path) -> io::Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy_dir(&entry.path(), &target)?;
        } else {
            std::fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

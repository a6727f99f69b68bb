//! The buyers' mailbox: watches the directory into which the notifications service writes, and records when the
//! confirmation of each order arrives. It removes the files, which would take gigabytes.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// If no further email arrives for this long, the others are reported as missing.
const SILENCE_MAX: Duration = Duration::from_secs(90);

type Arrivals = Mutex<HashMap<String, Instant>>;

pub struct Mailbox {
    /// By the id of the order.
    arrivals: Arc<Arrivals>,
    _watching: JoinSet<()>,
}

impl Mailbox {
    pub fn watch(dir: PathBuf) -> Mailbox {
        let (arrivals, mut watching) = (Arc::<Arrivals>::default(), JoinSet::new());
        let seen = arrivals.clone();
        watching.spawn(async move {
            loop {
                sleep(POLL_INTERVAL).await;
                let (dir, seen) = (dir.clone(), seen.clone());
                // A poll that fails is repeated, and emails that stay away are reported.
                let _ = tokio::task::spawn_blocking(move || collect(&dir, &seen)).await;
            }
        });
        Mailbox { arrivals, _watching: watching }
    }

    /// Waits for the confirmations of these orders, and returns when each arrived.
    pub async fn confirmations(&self, orders: &[&str]) -> Vec<Option<Instant>> {
        let (mut missing, mut progress) = (orders.to_vec(), Instant::now());
        while !missing.is_empty() && progress.elapsed() < SILENCE_MAX {
            sleep(POLL_INTERVAL).await;
            let (before, arrivals) = (missing.len(), lock(&self.arrivals));
            missing.retain(|order| !arrivals.contains_key(*order));
            if missing.len() < before {
                progress = Instant::now();
            }
        }
        let mut arrivals = lock(&self.arrivals);
        orders.iter().map(|order| arrivals.remove(*order)).collect()
    }
}

fn lock(arrivals: &Arrivals) -> MutexGuard<'_, HashMap<String, Instant>> {
    arrivals.lock().expect("nothing panics while it holds the arrivals")
}

/// Takes the emails out of the directory. A confirmation's file is `confirmed.ORDER.VERSION.eml`.
fn collect(dir: &Path, arrivals: &Arrivals) -> std::io::Result<()> {
    for entry in std::fs::read_dir(dir)? {
        let entry = entry?;
        let name = entry.file_name();
        let Some(name) = name.to_str().and_then(|name| name.strip_suffix(".eml")) else { continue };
        if let Some(order) = name.strip_prefix("confirmed.").and_then(|rest| rest.split('.').next()) {
            lock(arrivals).entry(order.to_string()).or_insert_with(Instant::now);
        }
        std::fs::remove_file(entry.path())?;
    }
    Ok(())
}

//! Writes emails as `.eml` files to a directory, for development and tests.
//!
//! Each file is written atomically. It is named after its email, so a resent email overwrites itself.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use futures_util::FutureExt;
use futures_util::future::BoxFuture;

use super::{DeliveryError, EmailTransport};
use crate::notifications::mime::Email;

/// A directory for emails.
pub struct DirectoryTransport {
    place: Arc<Target>,
}

struct Target {
    directory: PathBuf,
    /// A counter, so that two writers in one process never share a temporary file.
    writes: AtomicU64,
}

impl DirectoryTransport {
    /// Opens the directory `directory`, and creates it if it does not exist.
    pub fn new(directory: impl Into<PathBuf>) -> io::Result<DirectoryTransport> {
        let directory = directory.into();
        fs::create_dir_all(&directory)?;
        Ok(DirectoryTransport { place: Arc::new(Target { directory, writes: AtomicU64::new(0) }) })
    }
}

impl Target {
    fn put(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let number = self.writes.fetch_add(1, Ordering::Relaxed);
        let unfinished = self.directory.join(format!(".{name}.{}.{number}", std::process::id()));
        let written = write_synced(&unfinished, bytes)
            .and_then(|()| fs::rename(&unfinished, self.directory.join(format!("{name}.eml"))))
            .and_then(|()| File::open(&self.directory)?.sync_all());
        if written.is_err() {
            // A leftover temporary file is harmless, because its name shows that it is not an email.
            let _ = fs::remove_file(&unfinished);
        }
        written
    }
}

fn write_synced(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let mut file = File::create(path)?;
    file.write_all(bytes)?;
    file.sync_all()
}

impl EmailTransport for DirectoryTransport {
    fn is_mail_server(&self) -> bool {
        false
    }

    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        let (place, email) = (self.place.clone(), email.clone());
        async move {
            let written = tokio::task::spawn_blocking(move || place.put(email.name(), email.bytes())).await;
            match written {
                Ok(Ok(())) => Ok(()),
                Ok(Err(error)) => Err(DeliveryError::Later(format!("the email directory: {error}"))),
                Err(_) => Err(DeliveryError::Later("the email directory: writing was interrupted".into())),
            }
        }
        .boxed()
    }
}

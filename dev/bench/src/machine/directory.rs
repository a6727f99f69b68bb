//! The directory with the data of all systems. Only their logs outlive a run, and only one that failed.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use tokio::signal::unix::{SignalKind, signal};

use super::disk;
use crate::Outcome;

pub struct WorkDir(PathBuf);

impl WorkDir {
    /// Makes a new directory in `dir`, which must be on a disk.
    pub fn make(dir: &Path) -> Outcome<WorkDir> {
        disk::check(dir)?;
        let path = dir.canonicalize()?.join(format!("holdfast-bench-{}", std::process::id()));
        fs::create_dir(&path)?;
        // PostgreSQL may run as another user, and has to reach its directory.
        fs::set_permissions(&path, Permissions::from_mode(0o755))?;
        Ok(WorkDir(path))
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Lets `run` end, or Ctrl-C or SIGTERM end it, and clears up. After a failure the logs stay.
    pub async fn keep_logs_of<T>(&self, run: impl Future<Output = Outcome<T>>) -> Outcome<T> {
        let mut asked_to_end = signal(SignalKind::terminate())?;
        let ended = tokio::select! {
            biased;
            _ = tokio::signal::ctrl_c() => Err("stopped".into()),
            _ = asked_to_end.recv() => Err("stopped".into()),
            ended = run => ended,
        };
        match ended {
            Ok(results) => {
                // Results are worth more than a clean disk.
                if let Err(error) = fs::remove_dir_all(&self.0) {
                    eprintln!("{} is left: {error}", self.0.display());
                }
                Ok(results)
            }
            Err(error) => {
                for entry in fs::read_dir(&self.0)?.flatten().filter(|entry| entry.path().is_dir()) {
                    let _ = fs::remove_dir_all(entry.path());
                }
                Err(format!("{error}. The logs are in {}", self.0.display()).into())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_the_logs_of_a_failure_stay() {
        // The usual directory for temporary files may be in memory, where nothing is measured.
        let dir = tempfile::tempdir_in("/var/tmp").unwrap();
        for fails in [false, true] {
            let directory = WorkDir::make(dir.path()).unwrap();
            fs::create_dir(directory.path().join("data")).unwrap();
            fs::write(directory.path().join("node.log"), "why").unwrap();
            let ends: Outcome<()> = if fails { Err("no leader".into()) } else { Ok(()) };
            let ended = directory.keep_logs_of(std::future::ready(ends)).await;
            assert_eq!(ended.is_err(), fails);
            assert_eq!(directory.path().join("node.log").exists(), fails);
            assert!(!directory.path().join("data").exists());
        }
    }
}

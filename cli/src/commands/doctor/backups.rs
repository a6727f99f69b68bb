//! Checks the store for scheduled backups.

use std::time::Duration;

use super::finding::Finding;
use crate::backup::Store;
use crate::backup::catalog::Catalog;
use crate::backup::store::{bucket, directory};
use crate::failure::{Exit, Failure};
use crate::node::settings::Resolved;

const CHECK: &str = "--backup-to";
const TIMEOUT: Duration = Duration::from_secs(15);

/// Returns a warning at worst, because a node serves without its store.
pub async fn check(settings: &Resolved) -> Option<Finding> {
    let place = &settings.backups.as_ref()?.to;
    Some(match read(place).await {
        Ok((catalog, keeps_versions)) => match catalog.heads().len() {
            0 | 1 if keeps_versions => Finding::warning(
                CHECK,
                format!("{place} keeps versions, so pruning alone removes no erased personal data"),
                "make sure that a lifecycle rule expires noncurrent versions",
            ),
            0 | 1 => Finding::good(CHECK, format!("{place}: {} backups", catalog.entries.len())),
            clusters => Finding::warning(
                CHECK,
                format!("{place} has backups of {clusters} clusters"),
                "give each cluster its own store; `holdfast backup list` shows them",
            ),
        },
        Err(failure) => {
            let remedy = match (bucket::is_bucket(place), failure.exit) {
                (false, _) => "mount its disk, or create the directory",
                (true, Exit::CannotStart) => "create the bucket, or correct its name",
                (true, Exit::Usage) => "correct the variable",
                (true, _) => {
                    "check AWS_ENDPOINT, AWS_REGION, the keys and their permissions; a bucket with Object Lock \
                              needs AWS_CHECKSUM_ALGORITHM=sha256"
                }
            };
            Finding::warning(CHECK, failure.message, remedy)
        }
    })
}

/// Returns the backups, and whether the store keeps versions. A bucket must also take an upload and a removal.
async fn read(place: &str) -> Result<(Catalog, bool), Failure> {
    let store = Store::open_with_timeout(place, false, TIMEOUT).await?;
    if !bucket::is_bucket(place) {
        directory::check_mounted(place)?;
    }
    let catalog = Catalog::read(&store).await?;
    let keeps_versions = bucket::is_bucket(place) && store.probe().await?;
    Ok((catalog, keeps_versions))
}

//! Checks the store for scheduled backups.

use super::Finding;
use crate::backup::Store;
use crate::node::settings::Resolved;

const CHECK: &str = "--backup-to";

pub async fn look(settings: &Resolved) -> Option<Finding> {
    let place = &settings.backups.as_ref()?.to;
    let listed = match Store::open(place, false) {
        Ok(store) => store.names().await,
        Err(failure) => Err(failure),
    };
    Some(match listed {
        Ok(names) => Finding::good(CHECK, format!("{place}: {} backups", names.len())),
        // The node serves even if the store is away.
        Err(failure) => Finding::warning(
            CHECK,
            failure.message,
            "make the folder, or set AWS_ENDPOINT, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for the bucket",
        ),
    })
}

//! Copying a snapshot into a store.

use std::time::Duration;

use super::manifest::Manifest;
use super::marks::{self, Mark, RENEWAL_INTERVAL};
use super::reused_ids;
use super::source::Source;
use super::store::Store;
use crate::failure::{Exit, Failure};

/// How often a store is listed until it shows a new backup, and the interval.
const LISTINGS_MAX: u32 = 5;
const LISTING_INTERVAL: Duration = Duration::from_secs(1);

/// The files that the store did not have yet.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Copied {
    pub files: usize,
    pub bytes: u64,
}

/// A backup that was made.
pub struct Created {
    pub name: String,
    pub manifest: Manifest,
    pub copied: Copied,
}

/// Copies the files that the store does not have, and then the manifest.
///
/// A build without marks may remove files meanwhile, because no manifest names them yet. Those are copied again.
pub async fn copy(source: &Source, store: &Store) -> Result<Created, Failure> {
    let manifest = source.manifest().clone();
    let mut mark = marks::create(store, &manifest).await?;
    let copied = copy_all(source, store, &manifest, &mut mark).await;
    mark.end().await;
    copied.map(|(name, copied)| Created { name, manifest, copied })
}

/// Makes a backup after a failed drill. It may share corrupt files with the failed one, or even have its name.
pub async fn replace(source: &Source, store: &Store) -> Result<Created, Failure> {
    for (number, file) in source.manifest().files.iter().enumerate() {
        match store.read_file(file, |_| Ok(())).await {
            Err(failure) if failure.exit == Exit::Damaged => source.copy(number, file, store).await?,
            read => read?,
        }
    }
    let created = copy(source, store).await?;
    if marks::drills(store).await?.iter().any(|drill| drill.name == created.name) {
        marks::forget_drill(store, &created.name).await?;
    }
    Ok(created)
}

async fn copy_all(
    source: &Source,
    store: &Store,
    manifest: &Manifest,
    mark: &mut Mark<'_>,
) -> Result<(String, Copied), Failure> {
    let mut copied = copy_missing(source, store, manifest, mark).await?;
    reused_ids::detect(store, manifest).await?;
    let name = store.put_manifest(manifest).await?;
    let again = copy_missing(source, store, manifest, mark).await?;
    copied.files += again.files;
    copied.bytes += again.bytes;
    check_listed(store, &name).await?;
    Ok((name, copied))
}

/// Fails unless the store lists a backup, because a restore would not find it. The listing also completes the index.
async fn check_listed(store: &Store, name: &str) -> Result<(), Failure> {
    for _ in 0..LISTINGS_MAX {
        let listed = store.manifests().await?;
        if listed.iter().any(|manifest| manifest.name == name) {
            return store.change_index(|index| index.extend(listed.into_iter().map(|manifest| manifest.name))).await;
        }
        tokio::time::sleep(LISTING_INTERVAL).await;
    }
    Err(Failure::unreachable(format!("{}: the store has accepted backup {name}, but does not list it", store.name())))
}

async fn copy_missing(
    source: &Source,
    store: &Store,
    manifest: &Manifest,
    mark: &mut Mark<'_>,
) -> Result<Copied, Failure> {
    let mut copied = Copied::default();
    for (number, file) in manifest.files.iter().enumerate() {
        mark.renew(RENEWAL_INTERVAL).await?;
        if !store.has(file).await? {
            source.copy(number, file, store).await?;
            copied.files += 1;
            copied.bytes += file.bytes;
        }
    }
    Ok(copied)
}

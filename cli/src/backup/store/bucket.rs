//! A store in a bucket with the S3 protocol: its client, and its errors in one line.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use object_store::aws::{AmazonS3, AmazonS3Builder, AmazonS3ConfigKey};
use object_store::list::{PaginatedListOptions, PaginatedListStore};
use object_store::path::Path;
use object_store::prefix::PrefixStore;
use object_store::{ClientConfigKey, Error, ObjectMeta, ObjectStore, RetryConfig, RetryError};

use crate::failure::Failure;

const SCHEME: &str = "s3://";
/// How often a failed request is retried, and for how long in all.
const RETRIES_MAX: usize = 5;
const RETRY_TIMEOUT: Duration = Duration::from_secs(60);
/// The client's timeout includes the whole body, and would end every long download. The store has its own timeouts.
const CLIENT_TIMEOUT: &str = "30days";
/// The values that `object_store` reads as true.
const TRUE: [&str; 5] = ["1", "true", "on", "yes", "y"];

/// A prefix in a bucket.
#[derive(Debug, Clone)]
pub(super) struct Bucket {
    client: AmazonS3,
    prefix: Path,
}

impl Bucket {
    pub fn objects(&self) -> Arc<dyn ObjectStore> {
        Arc::new(PrefixStore::new(self.client.clone(), self.prefix.clone()))
    }

    /// Lists a directory without the keys that contain `//`, each of which fails a whole page of an ordinary listing.
    /// The delimiter skips those in subdirectories, and the offset the others, because a slash sorts before the digits.
    pub async fn list_regular(&self, directory: &str) -> Result<Vec<ObjectMeta>, Error> {
        let prefix = format!("{}/", Path::from_iter(self.prefix.parts().chain([directory.into()])));
        let (mut objects, mut page_token) = (Vec::new(), None);
        loop {
            let (offset, delimiter) = (Some(format!("{prefix}0")), Some("/".into()));
            let options = PaginatedListOptions { offset, delimiter, page_token, ..Default::default() };
            let page = self.client.list_paginated(Some(&prefix), options).await?;
            objects.extend(page.result.objects.into_iter().filter_map(|object| {
                let location = Path::from_iter(object.location.prefix_match(&self.prefix)?);
                Some(ObjectMeta { location, ..object })
            }));
            page_token = page.page_token.filter(|token| !token.is_empty());
            if page_token.is_none() {
                return Ok(objects);
            }
        }
    }
}

pub fn is_bucket(place: &str) -> bool {
    place.starts_with(SCHEME)
}

/// Splits `s3://bucket/prefix`.
fn parts(place: &str) -> (&str, &str) {
    let path = place.trim_start_matches(SCHEME).trim_end_matches('/');
    path.split_once('/').unwrap_or((path, ""))
}

pub(super) fn from_env(place: &str) -> Result<Bucket, Failure> {
    open(AmazonS3Builder::from_env(), place)
}

/// Opens a bucket with these `AWS_*` variables in place of the process's own.
pub(super) fn from_variables(place: &str, variables: &BTreeMap<String, String>) -> Result<Bucket, Failure> {
    let known = variables.iter().filter_map(|(name, value)| Some((name.to_ascii_lowercase().parse().ok()?, value)));
    open(known.fold(AmazonS3Builder::new(), |server, (key, value)| server.with_config(key, value)), place)
}

/// Opens `s3://bucket/prefix`; `server` has the endpoint and the credentials.
pub(super) fn open(server: AmazonS3Builder, place: &str) -> Result<Bucket, Failure> {
    check_endpoint(&server)?;
    let server = server
        .with_config(AmazonS3ConfigKey::Client(ClientConfigKey::Timeout), CLIENT_TIMEOUT)
        .with_config(AmazonS3ConfigKey::Client(ClientConfigKey::ReadTimeout), CLIENT_TIMEOUT)
        // Otherwise even one object is removed by `POST ?delete`, which some stores do not implement.
        .with_disable_bulk_delete(true)
        .with_retry(RetryConfig { max_retries: RETRIES_MAX, retry_timeout: RETRY_TIMEOUT, ..RetryConfig::default() });
    let client = server.with_url(place).build().map_err(|error| Failure::cannot_start(format!("{place}: {error}")))?;
    Ok(Bucket { client, prefix: parts(place).1.into() })
}

/// Rejects an endpoint for which the client would only report "builder error", or that has no keys. The client would
/// then get the credentials of the machine's role from its cloud, and present them to that endpoint.
fn check_endpoint(server: &AmazonS3Builder) -> Result<(), Failure> {
    let value = |key| server.get_config_value(&key).map(|value| value.to_ascii_lowercase());
    let Some(endpoint) = value(AmazonS3ConfigKey::S3Endpoint).or_else(|| value(AmazonS3ConfigKey::Endpoint)) else {
        return Ok(());
    };
    if value(AmazonS3ConfigKey::AccessKeyId).is_none() && value(AmazonS3ConfigKey::SecretAccessKey).is_none() {
        return Err(Failure::usage("AWS_ENDPOINT needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"));
    }
    let allows_http = value(AmazonS3ConfigKey::Client(ClientConfigKey::AllowHttp));
    match endpoint.split_once("://").map(|(scheme, _)| scheme) {
        Some("https") => Ok(()),
        Some("http") if allows_http.is_some_and(|allows| TRUE.contains(&allows.as_str())) => Ok(()),
        Some("http") => {
            Err(Failure::usage("AWS_ENDPOINT begins with http://: use https://, or set AWS_ALLOW_HTTP=true"))
        }
        _ => Err(Failure::usage("AWS_ENDPOINT must begin with https:// or http://")),
    }
}

/// Returns an element of the XML document that an error quotes.
fn element(error: &Error, name: &str) -> Option<String> {
    let text = error.to_string();
    Some(text.split_once(&format!("<{name}>"))?.1.split_once('<')?.0.to_string())
}

/// Returns whether the error says that the bucket itself does not exist.
pub(super) fn is_missing(error: &Error) -> bool {
    element(error, "Code").as_deref() == Some("NoSuchBucket")
}

/// Shortens a failed request to its cause; `None` for any other error.
pub(super) fn explain(place: &str, error: &Error) -> Option<Failure> {
    if is_missing(error) {
        return Some(Failure::cannot_start(format!("{place}: the bucket {} does not exist", parts(place).0)));
    }
    let causes = || std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source());
    let cause = match element(error, "Code") {
        Some(code) => format!("responds with {code}: {}", element(error, "Message").unwrap_or_default()),
        None => match causes().find_map(|cause| cause.downcast_ref::<RetryError>())?.status() {
            Some(status) => format!("responds with {status}"),
            None => format!("cannot be reached: {}", causes().last()?),
        },
    };
    Some(Failure::unreachable(format!("{place}: the store {cause}")))
}

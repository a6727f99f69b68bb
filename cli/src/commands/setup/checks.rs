//! Tries changed settings at Stripe, the mail server and the store, before anything runs with them.

use std::time::Duration;

use holdfast_services::notifications::transport::DeliveryError;
use holdfast_services::payments::provider::ProviderError;
use tokio::time::timeout;

use super::shop_file::{Shop, digest};
use super::state::{Run, State};
use crate::backup::Store;
use crate::backup::catalog::Catalog;
use crate::backup::store::{bucket, directory};
use crate::failure::{Exit, Failure};

const TIMEOUT: Duration = Duration::from_secs(20);
const STRIPE: &str = "Stripe";
const MAIL: &str = "the mail server";
const STORE: &str = "the store for backups";

/// Returns a digest of the settings for each of the three.
fn digests(shop: &Shop) -> [(&'static str, String); 3] {
    [
        (STRIPE, shop.stripe.as_ref().map(|keys| keys.secret_key.clone()).unwrap_or_default()),
        (MAIL, format!("{} {}", shop.smtp_url(), shop.mail.from)),
        (STORE, format!("{} {:?}", shop.backups.store, shop.bucket_variables())),
    ]
    .map(|(name, settings)| (name, digest(settings.as_bytes())))
}

/// Records settings with which a shop runs already.
pub fn trust(state: &mut State, shop: &Shop) {
    state.checked = digests(shop).map(|(name, digest)| (name.to_string(), digest)).into();
}

/// Checks the settings that have not passed before. With `is_urgent`, an outage of the mail server and a missing
/// permission at Stripe are only reported.
pub async fn changed(run: &mut Run, shop: &Shop, is_urgent: bool) -> Result<(), Failure> {
    for (name, digest) in digests(shop) {
        if run.state.checked.get(name) == Some(&digest) || name == STRIPE && shop.stripe.is_none() {
            continue;
        }
        say!("Checking {name}");
        let checked = match name {
            STRIPE => stripe(shop, is_urgent).await,
            MAIL => mail(shop).await,
            _ => writable_store(shop).await,
        };
        match checked {
            Err(outage) if is_urgent && name == MAIL && outage.exit == Exit::Unreachable => say!("  {outage}"),
            checked => checked?,
        }
        run.state.checked.insert(name.into(), digest);
    }
    run.save()
}

async fn stripe(shop: &Shop, is_urgent: bool) -> Result<(), Failure> {
    let unreachable = |why: &dyn std::fmt::Display| {
        Failure::unreachable(format!("Stripe cannot be asked: {why}. Allow connections to port 443, or try later"))
    };
    let Some(stripe) = shop.stripe()? else { return Ok(()) };
    let missing = async {
        stripe.check().await?;
        stripe.describe_missing_permissions().await
    };
    match timeout(TIMEOUT, missing).await {
        Ok(Ok(None)) => Ok(()),
        Ok(Ok(Some(missing))) => {
            let why = format!(
                "stripe.secret-key: {missing}. Edit its permissions under Developers, API keys in Stripe's dashboard"
            );
            if !is_urgent {
                return Err(Failure::usage(why));
            }
            say!("  {why}");
            Ok(())
        }
        Ok(Err(ProviderError::Fault(why))) => Err(Failure::usage(format!(
            "stripe.secret-key: {why}. Copy the key from Developers, API keys in Stripe's dashboard"
        ))),
        Ok(Err(why)) => Err(unreachable(&why)),
        Err(_) => Err(unreachable(&"no response")),
    }
}

async fn mail(shop: &Shop) -> Result<(), Failure> {
    let unreachable = |why: &str| {
        Failure::unreachable(format!(
            "mail.server: {why}. Check the name; if your provider blocks port 465, use smtp://HOST:587"
        ))
    };
    let (smtp, sender) = shop.smtp()?;
    match timeout(TIMEOUT, smtp.check(&sender)).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(DeliveryError::Later(why) | DeliveryError::Busy(why))) => Err(unreachable(&why)),
        Ok(Err(why)) => Err(Failure::usage(format!("mail: {why}. Correct server, user, password or from"))),
        Err(_) => Err(unreachable("no response")),
    }
}

async fn writable_store(shop: &Shop) -> Result<(), Failure> {
    let store = open_store(shop).await?;
    if store.probe().await.map_err(with_remedy)? {
        say!("  The bucket keeps versions: add a lifecycle rule that expires noncurrent ones.");
    }
    Ok(())
}

pub async fn open_store(shop: &Shop) -> Result<Store, Failure> {
    let place = &shop.backups.store;
    if bucket::is_bucket(place) {
        return Store::open_bucket(place, &shop.bucket_variables(), TIMEOUT).map_err(with_remedy);
    }
    directory::check_mounted(place)?;
    Store::open_with_timeout(place, false, TIMEOUT).await
}

/// Returns the backups in the shop's store.
pub async fn catalog(shop: &Shop) -> Result<Catalog, Failure> {
    Catalog::read(&open_store(shop).await?).await.map_err(with_remedy)
}

fn with_remedy(failure: Failure) -> Failure {
    let remedy = "The store must exist, and its key must be allowed to list, read, write and delete";
    Failure::new(failure.exit, format!("backups: {failure}. {remedy}"))
}

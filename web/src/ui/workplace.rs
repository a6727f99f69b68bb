//! The organiser in a page's address and in its forms, so that two tabs can work for two organisers. Only members of a
//! staff have a choice, so only their pages name one.

use holdfast_ledger::id::UserId;
use http::Uri;

/// The name of the parameter, and of the forms' field.
pub const FIELD: &str = "for";

/// Removes the organiser from an address, so that handlers see only their own parameters.
pub fn take(uri: &mut Uri) -> Option<UserId> {
    let named = |pair: &str| pair.strip_prefix(FIELD)?.strip_prefix('=')?.parse::<UserId>().ok();
    let pairs = uri.query()?.split('&');
    let organiser = pairs.clone().find_map(named)?;
    let others: Vec<&str> = pairs.filter(|pair| named(pair).is_none()).collect();
    *uri = format!("{}?{}", uri.path(), others.join("&")).trim_end_matches('?').parse().ok()?;
    Some(organiser)
}

/// Returns the address of a page for an organiser.
pub fn named(url: &str, organiser: Option<UserId>) -> String {
    let Some(organiser) = organiser else { return url.into() };
    format!("{url}{}{FIELD}={organiser}", if url.contains('?') { '&' } else { '?' })
}

//! Hides the credentials in a webhook's URL from those who read the list of webhooks.

use std::borrow::Cow;
use std::ops::Range;

const MASK: &str = "***";

/// Returns the URL with its password masked. A user name without a password is a token, and is masked instead.
pub fn masked(url: &str) -> Cow<'_, str> {
    match secret(url) {
        Some(secret) => Cow::Owned(format!("{}{MASK}{}", &url[..secret.start], &url[secret.end..])),
        None => Cow::Borrowed(url),
    }
}

/// Returns whether the URL is one that [`masked`] has returned.
pub fn is_masked(url: &str) -> bool {
    secret(url).is_some_and(|secret| &url[secret] == MASK)
}

fn secret(url: &str) -> Option<Range<usize>> {
    let start = url.find("://")? + "://".len();
    let authority = url[start..].split(['/', '?', '#']).next()?;
    let credentials = &authority[..authority.rfind('@')?];
    Some(start + credentials.find(':').map_or(0, |colon| colon + 1)..start + credentials.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_credentials_are_masked() {
        for (url, shown) in [
            ("https://shop:s3:c@ret@a.example:8443/x", "https://shop:***@a.example:8443/x"),
            ("https://token@a.example", "https://***@a.example"),
            ("https://a.example:8443/ann@b.example?c=d@e", "https://a.example:8443/ann@b.example?c=d@e"),
        ] {
            assert_eq!((&*masked(url), is_masked(url), is_masked(shown)), (shown, false, url != shown));
        }
    }
}

//! The provider's own card form on the order's page: Stripe's payment element.
//!
//! The card number goes from the provider's frame to the provider. The page gets a token, which the API accepts. So the
//! page allows that one script and its frames, and no other page does. Without a publishable key the page offers the
//! sandbox's cards.
//!
//! This server sends nothing to the provider for it, and never receives a card number.

use holdfast_ledger::entities::ShopSetting;
use http::HeaderValue;

/// The URL of Stripe's script, in the release of the API that the payments service uses
/// (<https://docs.stripe.com/sdks/stripejs-versioning>).
pub const STRIPE_SCRIPT: &str = "https://js.stripe.com/endive/stripe.js";
/// The other origins that Stripe's script needs: its own frames, those of 3-D Secure, and its API.
const STRIPE_FRAMES: &str = "https://js.stripe.com https://*.js.stripe.com https://hooks.stripe.com";
const STRIPE_INTERFACE: &str = "https://api.stripe.com";
const STRIPE_SCRIPTS: &str = "https://*.js.stripe.com";
/// The origins of Link, Stripe's wallet: <https://docs.stripe.com/security/guide#content-security-policy>.
const LINK: &str = "https://link.com https://*.link.com";

/// A publishable key, and the script that uses it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CardForm {
    key: String,
    script: String,
    origin: String,
}

impl CardForm {
    /// Checks the settings of the form. `key` begins with `pk_`, and `script` is an absolute URL.
    ///
    /// # Errors
    /// An error is one line with the reason.
    pub fn new(key: &str, script: &str) -> Result<CardForm, String> {
        if !ShopSetting::PublishableKey.accepts(key) {
            // The value may be a secret key by mistake, so the message does not repeat it.
            return Err("not a publishable key: one begins with pk_".into());
        }
        let is_bare = |byte: u8| byte.is_ascii_alphanumeric() || b".-:[]".contains(&byte);
        let host = script.strip_prefix("https://").or_else(|| script.strip_prefix("http://"));
        let host =
            host.and_then(|rest| rest.split('/').next()).filter(|host| !host.is_empty() && host.bytes().all(is_bare));
        let scheme = script.split("//").next().unwrap_or_default();
        let origin =
            host.map(|host| format!("{scheme}//{host}")).ok_or_else(|| format!("{script}: not a URL of a script"))?;
        Ok(CardForm { key: key.to_string(), script: script.to_string(), origin })
    }

    /// Returns the key that the page passes to the script.
    pub fn key(&self) -> &str {
        &self.key
    }

    pub fn script(&self) -> &str {
        &self.script
    }

    /// Returns the policy of the page: that of all pages, with the origins that the form needs.
    pub fn policy(&self) -> Policy {
        let origin = &self.origin;
        let text = format!(
            "default-src 'none'; script-src 'self' {origin} {STRIPE_SCRIPTS}; style-src 'self'; \
             img-src 'self' data: https://*.link.com; connect-src 'self' {origin} {STRIPE_INTERFACE} {LINK}; \
             frame-src {origin} {STRIPE_FRAMES} {LINK}; \
             font-src 'self'; \
             form-action 'self'; frame-ancestors 'none'; base-uri 'none'"
        );
        Policy(HeaderValue::from_str(&text).expect("an origin has no other characters"))
    }
}

/// A Content-Security-Policy that replaces the usual one, in a response's extensions.
#[derive(Clone)]
pub struct Policy(pub HeaderValue);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_publishable_key_and_a_scripts_address_are_taken() {
        let form = CardForm::new("pk_test_7", STRIPE_SCRIPT).expect("good");
        let policy = form.policy().0.to_str().expect("text").to_string();
        assert!(policy.contains("script-src 'self' https://js.stripe.com https://*.js.stripe.com;"), "{policy}");
        for (key, script) in [
            ("sk_live_7", STRIPE_SCRIPT),
            ("pk_7; script-src *", STRIPE_SCRIPT),
            ("pk_7", "js.stripe.com"),
            ("pk_7", "https://"),
            ("pk_7", "https://a b/"),
            ("pk_7", "https://a;script-src/"),
        ] {
            let rejected = CardForm::new(key, script).expect_err("refused");
            assert!(!rejected.contains("sk_live"), "{rejected}");
        }
    }
}

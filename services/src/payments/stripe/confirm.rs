//! The confirmation of an intent: <https://docs.stripe.com/api/payment_intents/confirm>.

use tracing::warn;

use super::bodies::IntentBody;
use super::pace::Endpoint;
use super::{Stripe, path_part, with_time};
use crate::payments::provider::{ChargeStatus, Intent, PaymentProvider, ProviderError, is_confirmation_token};

impl Stripe {
    /// Confirms an intent. A buyer chooses `return_url`, so its rejection must not become a fault of the shop.
    pub(super) async fn confirm(
        &self,
        key: &str,
        intent_id: &str,
        token: &str,
        return_url: Option<&str>,
    ) -> Result<Intent, ProviderError> {
        if let Some(url) = return_url {
            // Stripe rejects a key that comes again with other parameters.
            match self.post_confirmation(&format!("{key}:return"), intent_id, &form(("return_url", url), token)).await {
                Err(ProviderError::Fault(why)) if why.contains("(return_url)") => {
                    warn!(intent_id, why, "Stripe rejects the payment's returnUrl, so its buyer returns to the shop");
                }
                confirmed => return confirmed,
            }
        }
        // Keys begin with the order.
        let order = key.split(':').next().unwrap_or_default();
        let back = self.return_url.as_ref().map(|url| format!("{url}/orders/{order}"));
        // A buyer who cannot be shown a challenge learns at once that they need another card.
        let back = back.as_ref().map_or(("error_on_requires_action", "true"), |back| ("return_url", back.as_str()));
        self.post_confirmation(key, intent_id, &form(back, token)).await
    }

    /// Posts a confirmation. If another build has sent its key with other parameters, the intent has the result.
    async fn post_confirmation(
        &self,
        key: &str,
        intent_id: &str,
        form: &[(&str, &str)],
    ) -> Result<Intent, ProviderError> {
        let path = format!("/v1/payment_intents/{}/confirm", path_part(intent_id)?);
        let first = self.post_once(Endpoint::Confirm, &path, key, form).await?;
        if !first.is_key_conflict() {
            return first.read().map(IntentBody::intent);
        }
        let has_other_sender = !first.is_repeated;
        if has_other_sender {
            let intent = self.inspect(intent_id).await?;
            if intent.standing != ChargeStatus::Created {
                return Ok(intent);
            }
        }
        // The key may have a failure for a day. Stripe charges an intent only once, whatever the keys.
        let second = self.post_once(Endpoint::Confirm, &path, &with_time(key), form).await?;
        match second.read() {
            // The other request may still be in progress, and have used the token. The next read of the intent decides.
            Err(error)
                if has_other_sender && (matches!(error, ProviderError::Declined(_)) || second.is_key_conflict()) =>
            {
                Err(ProviderError::Unreachable(format!("another instance confirms the charge ({error})")))
            }
            confirmed => confirmed.map(IntentBody::intent),
        }
    }
}

/// Returns the parameters of a confirmation. `challenge` says what is to happen if the issuer requires one.
///
/// A confirmation token implies `use_stripe_sdk=true` (<https://docs.stripe.com/api/confirmation_tokens/object>). A
/// card's challenge would then have no URL, and only Stripe's script could show it.
fn form<'a>(challenge: (&'a str, &'a str), token: &'a str) -> Vec<(&'a str, &'a str)> {
    let mut form = vec![challenge];
    if is_confirmation_token(token) {
        form.extend([("confirmation_token", token), ("use_stripe_sdk", "false")]);
    }
    form
}

//! Rejections that are not the buyer's fault. They end when the run is healed.

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_services::payments::provider::ProviderError;
use rand::RngExt;

use super::{ChargeStatus, MISSING, PLAIN_STEP, SimProvider, UNEXPECTED};

/// Stripe's codes (<https://docs.stripe.com/error-codes>).
pub(super) const KEY_EXPIRED: &str = "api_key_expired";
pub(super) const BALANCE_TOO_LOW: &str = "balance_insufficient";
const CHARGE_EXPIRED: &str = "charge_expired_for_capture";
const PROCESSING_ERROR: &str = "processing_error";

impl SimProvider {
    /// Draws whether the next request has trouble.
    pub(super) fn has_trouble(&self) -> bool {
        let accounts = &mut *self.accounts();
        self.trouble_percent > 0 && !accounts.is_healed && accounts.rng.random_ratio(self.trouble_percent, 100)
    }

    /// Rejects a capture. The money stays held, or its authorisation has ended.
    pub(super) fn reject_capture(&self, key: &str, intent_id: &str) -> BoxFuture<'_, Result<(), ProviderError>> {
        let intent = intent_id.to_string();
        let step = self.step(key, PLAIN_STEP, move |accounts, asked_ns| {
            let line = accounts.lines.get_mut(&intent).ok_or(MISSING)?;
            if line.standing != ChargeStatus::Authorized {
                return Err(UNEXPECTED.into());
            }
            if accounts.rng.random() {
                return Err(PROCESSING_ERROR.into());
            }
            line.advance(ChargeStatus::Voided);
            (line.asked_ns, line.has_expired) = (asked_ns, true);
            Err(CHARGE_EXPIRED.into())
        });
        step.map(|result| result.map(drop)).boxed()
    }
}

//! Checks against Stripe itself: a key's permissions, and in test mode the requests of a sale, made by the client that
//! makes the real ones.

use holdfast_events::wire::refunds::RefundReason;
use holdfast_ledger::card_amounts;
use holdfast_ledger::entities::PaymentMethod;
use holdfast_ledger::money::Currency;
use http::{Method, StatusCode};
use serde::Deserialize;

use super::pace::Endpoint;
use super::{Stripe, StripeError};
use crate::client::innermost;
use crate::payments::provider::{
    Authorization, Charge, NewRefund, PaymentProvider, ProviderError, Refund, RefundTag, Submission,
};

/// The charges of a check name no ledger of a shop, so `reconcile` leaves them out.
const LEDGER: &str = "payments-check";

/// One step of a check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CheckedStep {
    pub name: &'static str,
    /// What has happened, or why the step has failed, in Stripe's words if it has any.
    pub result: Result<String, String>,
}

#[derive(Deserialize)]
struct TokenBody {
    id: String,
}

struct Check<'a> {
    stripe: &'a Stripe,
    /// Makes the idempotency keys of one check differ from those of others.
    run: u64,
    steps: Vec<CheckedStep>,
}

impl Stripe {
    /// Names what the key may not read or write, as Stripe's dashboard does. `None`: it lacks nothing. No money moves.
    ///
    /// # Errors
    /// Stripe does not respond.
    pub async fn describe_missing_permissions(&self) -> Result<Option<String>, ProviderError> {
        let mut unwritable = Vec::new();
        for (path, permission) in [("/v1/payment_intents", "PaymentIntents"), ("/v1/refunds", "Charges and Refunds")] {
            // Only a restricted key lacks permissions.
            if self.secret_key.starts_with("rk_") && !self.may_post(path).await? {
                unwritable.push(permission);
            }
        }
        let missing = [("read", self.missing_permissions().await?), ("write", unwritable)];
        let missing = missing.into_iter().filter(|(_, names)| !names.is_empty());
        let phrases = missing.map(|(verb, names)| format!("{verb} {}", names.join(", ")));
        Ok(phrases.reduce(|first, next| format!("{first}, nor {next}")).map(|all| format!("the key may not {all}")))
    }

    /// Posts a form without its required parameters, which creates nothing. Stripe checks the permission before the
    /// parameters, so it responds with 403 or with 400. That rejection is expected, and is not logged.
    async fn may_post(&self, path: &str) -> Result<bool, ProviderError> {
        let nothing: [(&str, &str); 0] = [];
        let response = self.request(Method::POST, path).form(&nothing).send().await;
        match response.map_err(|error| ProviderError::Unreachable(innermost(&error)))?.status() {
            status if status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS => {
                Err(ProviderError::Unreachable(format!("status {}", status.as_u16())))
            }
            status => Ok(status != StatusCode::FORBIDDEN),
        }
    }

    /// Checks the key's permissions. Then makes one payment that is captured and refunded in part, one that needs 3-D
    /// Secure, and one with each older kind of token. All but the first are cancelled. Their intents allow `methods`,
    /// and Stripe's test cards pay them.
    ///
    /// # Errors
    /// The key is a live one.
    pub async fn check_payments(
        &self,
        methods: &[PaymentMethod],
        amount_minor: u64,
        currency: Currency,
    ) -> Result<Vec<CheckedStep>, StripeError> {
        if !self.secret_key.starts_with("sk_test_") && !self.secret_key.starts_with("rk_test_") {
            return Err(StripeError(
                "the check makes payments, so it takes only a test key (sk_test_ or rk_test_)".into(),
            ));
        }
        let charge = |token: &str| Charge {
            payment: Default::default(),
            order: Default::default(),
            ledger: LEDGER.into(),
            amount_minor,
            currency,
            token: token.into(),
            methods: methods.to_vec(),
            guest_email: None,
        };
        let mut check = Check { stripe: self, run: rand::random(), steps: Vec::new() };
        check.permissions().await;
        check.sale(&charge("pm_card_visa")).await;
        check.challenge(&charge("pm_card_threeDSecure2Required")).await;
        // API clients may send tokens of these older kinds.
        check.cancellation("payment with a pm_ token", &charge("pm_card_visa")).await;
        check.cancellation("payment with a tok_ token", &charge("tok_visa")).await;
        Ok(check.steps)
    }
}

impl Check<'_> {
    fn key(&self, step: &str) -> String {
        format!("{LEDGER}:{}:{step}", self.run)
    }

    fn take_rejection(&self) -> Option<String> {
        self.stripe.last_rejection.lock().expect("no panic while it is locked").take()
    }

    /// Records a step, and returns its value if it has passed.
    fn record<T>(&mut self, name: &'static str, result: Result<(T, String), ProviderError>) -> Option<T> {
        let said = self.take_rejection();
        let (value, result) = match result {
            Ok((value, done)) => (Some(value), Ok(done)),
            Err(error) => (None, Err(said.unwrap_or_else(|| error.to_string()))),
        };
        self.steps.push(CheckedStep { name, result });
        value
    }

    /// Returns the charge with a confirmation token for its test card, as the checkout's form makes one
    /// (<https://docs.stripe.com/api/confirmation_tokens/test_create>).
    async fn as_from_form(&self, name: &str, charge: &Charge) -> Result<Charge, ProviderError> {
        let key = self.key(&format!("{name}-token"));
        let form = [("payment_method", charge.token.as_str())];
        let made = self.stripe.post(Endpoint::Create, "/v1/test_helpers/confirmation_tokens", &key, &form).await?;
        Ok(Charge { token: made.read::<TokenBody>()?.id, ..charge.clone() })
    }

    /// Returns the id of an intent whose money is held, and the methods that Stripe offers for it.
    async fn hold(&self, name: &str, charge: &Charge) -> Result<(String, Vec<String>), ProviderError> {
        let intent = self.stripe.create(&self.key(&format!("{name}-intent")), charge).await?;
        let key = self.key(&format!("{name}-authorize"));
        match self.stripe.authorize(&key, &intent.id, &charge.token, None).await? {
            Authorization::Held => Ok((intent.id, intent.payment_method_types.unwrap_or_default())),
            other => Err(ProviderError::Refused(format!("the card's money is not held: {other:?}"))),
        }
    }

    async fn permissions(&mut self) {
        let result = match self.stripe.describe_missing_permissions().await {
            Ok(None) => Ok("the key makes payments and refunds, and reads refunds, disputes and events".into()),
            Ok(Some(missing)) => Err(missing),
            Err(error) => Err(error.to_string()),
        };
        // These rejections must not explain a later step.
        self.take_rejection();
        self.steps.push(CheckedStep { name: "permissions", result });
    }

    async fn sale(&mut self, charge: &Charge) -> Option<()> {
        let held = async { self.hold("sale", &self.as_from_form("sale", charge).await?).await }.await;
        let held = held.map(|held| (held.clone(), format!("{} is authorised", held.0)));
        let (id, offered) = self.record("payment", held)?;
        let names = charge.methods.iter().map(|method| method.name());
        let missing: Vec<_> = names.filter(|name| !offered.iter().any(|it| it == name)).collect();
        let result = match missing.is_empty() {
            true => Ok(offered.join(", ")),
            false => Err(format!(
                "Stripe does not offer {}: activate it in the Dashboard, or check with a currency that it takes",
                missing.join(", ")
            )),
        };
        self.steps.push(CheckedStep { name: "methods", result });
        let captured = self.stripe.capture(&self.key("capture"), &id).await;
        self.record("capture", captured.map(|()| ((), "the money is taken".into())))?;
        let refunded = self.refund_half(&id, charge).await;
        self.record("partial refund", refunded.map(|id| ((), format!("{id} returns half of it"))))
    }

    async fn refund_half(&self, intent_id: &str, charge: &Charge) -> Result<String, ProviderError> {
        let step = card_amounts::step(charge.currency);
        let amount_minor = charge.amount_minor / 2 / step * step;
        let amounts = vec![Some(amount_minor)];
        let tag = RefundTag { id: Default::default(), attempt: 0, reason: RefundReason::Amount, amounts, show: None };
        let refund = NewRefund { tag, amount_minor, currency: charge.currency };
        self.stripe.refund_part(&self.key("refund"), intent_id, &refund).await.and_then(|submitted| match submitted {
            Submission::Made(made) => match made.state {
                Refund::Failed(why) => Err(ProviderError::Refused(why)),
                Refund::Arrived | Refund::Pending => Ok(made.id),
            },
            Submission::KeyUsed => Err(ProviderError::Refused("the idempotency key was used before".into())),
        })
    }

    /// Confirms an intent whose card needs 3-D Secure, and returns its id with the result.
    async fn confirm_challenged(&self, charge: &Charge) -> Result<(String, Authorization), ProviderError> {
        let charge = self.as_from_form("challenge", charge).await?;
        let id = self.stripe.create(&self.key("challenge-intent"), &charge).await?.id;
        let confirmed = self.stripe.authorize(&self.key("challenge-authorize"), &id, &charge.token, None).await?;
        Ok((id, confirmed))
    }

    async fn challenge(&mut self, charge: &Charge) -> Option<()> {
        const NAME: &str = "3-D Secure";
        let (id, confirmed) = match self.confirm_challenged(charge).await {
            Ok(confirmed) => confirmed,
            Err(error) => return self.record(NAME, Err(error)),
        };
        let result = match confirmed {
            Authorization::Waits { action_url: Some(_) } => Ok(format!("{id} has the URL of a challenge")),
            _ => Err(format!("{id} has no URL of a challenge, so cards that need one cannot pay")),
        };
        self.steps.push(CheckedStep { name: NAME, result });
        self.cancel(&id).await
    }

    async fn cancellation(&mut self, name: &'static str, charge: &Charge) -> Option<()> {
        let held = self.hold(&charge.token, charge).await.map(|(id, _)| (id.clone(), format!("{id} is authorised")));
        let id = self.record(name, held)?;
        self.cancel(&id).await
    }

    async fn cancel(&mut self, intent_id: &str) -> Option<()> {
        let cancelled = self.stripe.void(&self.key(&format!("void-{intent_id}")), intent_id).await;
        self.record("cancellation", cancelled.map(|()| ((), format!("{intent_id} is cancelled"))))
    }
}

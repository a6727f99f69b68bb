//! Stripe's HTTP API, as far as payments need it: payment intents, and refunds. Every method that can hold money is
//! captured manually.
//!
//! Every post carries its idempotency key, so that a repeat has the first response and no further effect. Stripe also
//! stores failures under a key for a day, and rejects a key with other parameters. Callers read a charge before they
//! repeat a step, so such a response contains nothing new. The step is then requested once more, under a key with the
//! current time. [`confirm`] and partial refunds have stricter rules.
//!
//! The client does not retry, because the saga does so, and knows when no order waits any more. It follows no
//! redirects, and logs only what Stripe says about a rejection.

mod bodies;
mod check;
mod confirm;
mod connect;
mod pace;
mod refunds;
mod response;

use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::card_amounts;
use http::{Method, StatusCode};
use serde::de::DeserializeOwned;
use tracing::{info, warn};

use self::bodies::{AccountBody, DisputeBody, EventBody, IntentBody, ListBody, RefundBody};
use self::pace::{Endpoint, Pace};
use self::response::Response;
use super::account::MONEY_BACK_EVENTS;
use super::payout_provider::PayoutProvider;
use super::provider::{
    Authorization, Charge, ChargeStatus, Dispute, Intent, MoneyBack, MoneyBackEvent, NewRefund, PaymentProvider,
    ProviderError, ProviderKind, ProviderRefund, Refund, Submission, is_confirmation_token,
};
use crate::client::innermost;

pub use check::CheckedStep;

/// Where Stripe is.
pub const STRIPE_URL: &str = "https://api.stripe.com";
/// The version of the API that this client is written for. Without it, the account's own version would count, and that
/// of an old account has other names for statuses (<https://docs.stripe.com/upgrades>).
const API_VERSION: &str = "2026-12-16.endive";
/// The requests a second that Stripe accepts from an account at one endpoint (<https://docs.stripe.com/rate-limits>).
pub const ACCOUNT_RATE: usize = 25;
/// With a key of live mode, all endpoints together may get this many times the requests of one. In test mode they may
/// get only as many as one.
const RATE_ALL_LIVE: usize = 4;
/// The timeout of one request. A slow issuer delays a confirmation.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Charges of one page of a list.
const PAGE: usize = 100;
/// Charges of one response about money that went back.
const MONEY_BACK_MAX: usize = 10_000;
/// Keys of the current time change this often, in seconds. Instances that retry at the same time use the same key.
const KEY_S: u64 = 5;

/// A client of Stripe's API.
pub struct Stripe {
    http: reqwest::Client,
    url: String,
    secret_key: String,
    return_url: Option<String>,
    pace: Pace,
    /// The key may not read disputes, which is logged.
    hides_disputes: AtomicBool,
    is_failing: AtomicBool,
    /// What Stripe has said about the last request that it rejected.
    last_rejection: Mutex<Option<String>>,
}

/// Settings that cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct StripeError(String);

impl Stripe {
    /// Returns a client of the API at `url`: [`STRIPE_URL`], or that of a fake.
    ///
    /// # Errors
    /// A URL or a key that cannot be used. A secret key goes over plain HTTP to loopback only.
    pub fn new(url: &str, secret_key: &str) -> Result<Stripe, StripeError> {
        let parsed = reqwest::Url::parse(url).map_err(|error| StripeError(format!("{url}: {error}")))?;
        let is_loopback = match parsed.host_str() {
            Some("localhost" | "127.0.0.1" | "[::1]") => true,
            Some(_) => false,
            None => return Err(StripeError(format!("{url}: no host"))),
        };
        match parsed.scheme() {
            "https" => {}
            "http" if is_loopback => {}
            _ => return Err(StripeError(format!("{url}: https:// is needed beyond this machine"))),
        }
        if secret_key.is_empty() || !secret_key.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(StripeError("the secret key is empty or not one line of text".into()));
        }
        if secret_key.starts_with("pk_") || secret_key.starts_with("whsec_") {
            return Err(StripeError("not a secret key: one begins with sk_ or rk_".into()));
        }
        let mut builder = reqwest::Client::builder()
            .connect_timeout(CONNECT_TIMEOUT)
            .timeout(REQUEST_TIMEOUT)
            .redirect(reqwest::redirect::Policy::none())
            .no_proxy();
        if parsed.scheme() == "http" {
            // A machine without a certificate store can still talk to a fake.
            builder = builder.tls_certs_only([]);
        }
        let http = builder.build().map_err(|error| StripeError(format!("HTTP client: {}", innermost(&error))))?;
        let url = url.trim_end_matches('/').to_string();
        let (secret_key, hides_disputes) = (secret_key.to_string(), AtomicBool::new(false));
        let stripe = Stripe {
            http,
            url,
            secret_key,
            return_url: None,
            pace: Pace::new(0, 0),
            hides_disputes,
            is_failing: AtomicBool::new(false),
            last_rejection: Mutex::default(),
        };
        Ok(stripe.sharing(ACCOUNT_RATE))
    }

    /// Redirects buyers to `{public_url}/orders/{order}` after a 3-D Secure challenge, unless their payment names
    /// another page. With neither, Stripe declines cards that require one.
    ///
    /// # Errors
    /// An address that Stripe would reject.
    pub fn returning_to(self, public_url: &str) -> Result<Stripe, StripeError> {
        let is_web = reqwest::Url::parse(public_url)
            .is_ok_and(|url| matches!(url.scheme(), "http" | "https") && url.host_str().is_some());
        if !is_web {
            return Err(StripeError(format!("{public_url}: not an address that begins with https://")));
        }
        Ok(Stripe { return_url: Some(public_url.trim_end_matches('/').to_string()), ..self })
    }

    /// Returns where buyers return to after a challenge, if they can.
    pub fn return_url(&self) -> Option<&str> {
        self.return_url.as_deref()
    }

    /// Sends at most `rate` requests a second to each endpoint. 0: as many as there are.
    pub fn at_most(self, rate: usize) -> Stripe {
        let pace = if self.is_live() { Pace::new(rate, rate * RATE_ALL_LIVE).live() } else { Pace::new(rate, rate) };
        Stripe { pace, ..self }
    }

    /// Like [`Stripe::at_most`], for all instances of the service together.
    pub fn sharing(self, rate: usize) -> Stripe {
        let own = self.at_most(rate);
        Stripe { pace: own.pace.shared(), ..own }
    }

    /// Returns whether the key moves money.
    pub fn is_live(&self) -> bool {
        self.secret_key.starts_with("sk_live_") || self.secret_key.starts_with("rk_live_")
    }

    /// Checks that the key of the card form has the mode of the secret key, test or live. Stripe rejects the card's
    /// token otherwise.
    ///
    /// # Errors
    /// The modes differ, or it is no publishable key.
    pub fn check_publishable(&self, key: &str) -> Result<(), StripeError> {
        let mode = |is_live: bool| if is_live { "live" } else { "test" };
        let is_live = key.starts_with("pk_live_");
        if !key.starts_with("pk_") {
            // It may be a secret key by mistake, so the message does not repeat it.
            return Err(StripeError("not a publishable key: one begins with pk_".into()));
        }
        if is_live != self.is_live() {
            let (one, other) = (mode(is_live), mode(self.is_live()));
            return Err(StripeError(format!("a key for {one} mode, and the secret key is for {other} mode")));
        }
        Ok(())
    }

    /// Returns whether Stripe lets the account charge cards. `None`: it does not say, as to a key without the right to
    /// ask.
    pub async fn may_charge(&self) -> Option<bool> {
        self.get::<AccountBody>("/v1/account").await.ok()?.charges_enabled
    }

    /// Lists one charge, to check that Stripe accepts the key.
    ///
    /// # Errors
    /// [`ProviderError::Fault`] if an operator has to correct the configuration.
    pub async fn check(&self) -> Result<(), ProviderError> {
        self.get::<ListBody<serde::de::IgnoredAny>>("/v1/payment_intents?limit=1").await.map(drop)
    }

    /// Returns the permissions that the key lacks, of those that only money going back needs. A sale does not show
    /// that they are missing. The names are those of Stripe's dashboard.
    ///
    /// # Errors
    /// Stripe does not respond.
    pub async fn missing_permissions(&self) -> Result<Vec<&'static str>, ProviderError> {
        let mut missing = Vec::new();
        for (list, permission) in [("refunds", "Charges and Refunds"), ("disputes", "Disputes"), ("events", "Events")] {
            let response = self.send(Endpoint::Read, self.request(Method::GET, &format!("/v1/{list}?limit=1"))).await?;
            if response.status == StatusCode::FORBIDDEN {
                missing.push(permission);
            } else if let Err(error @ ProviderError::Unreachable(_)) = response.read::<serde::de::IgnoredAny>() {
                return Err(error);
            }
        }
        Ok(missing)
    }

    /// Returns whether the last request got no response, a server error, or a rejection of the key.
    pub fn is_failing(&self) -> bool {
        self.is_failing.load(Ordering::Relaxed)
    }

    /// Posts a form. If the idempotency key causes an error, the form is posted once more under another key.
    async fn post(
        &self,
        endpoint: Endpoint,
        path: &str,
        key: &str,
        form: &[(&str, &str)],
    ) -> Result<Response, ProviderError> {
        let response = self.post_once(endpoint, path, key, form).await?;
        if !response.is_key_conflict() {
            return Ok(response);
        }
        self.post_once(endpoint, path, &with_time(key), form).await
    }

    async fn post_once(
        &self,
        endpoint: Endpoint,
        path: &str,
        key: &str,
        form: &[(&str, &str)],
    ) -> Result<Response, ProviderError> {
        self.send(endpoint, self.request(Method::POST, path).header("idempotency-key", key).form(form)).await
    }

    /// Posts a step of an intent that has no parameters.
    async fn step(&self, endpoint: Endpoint, intent_id: &str, step: &str, key: &str) -> Result<Intent, ProviderError> {
        let path = format!("/v1/payment_intents/{}/{step}", path_part(intent_id)?);
        Ok(self.post(endpoint, &path, key, &[]).await?.read::<IntentBody>()?.intent())
    }

    /// Creates an intent. It gets a card's token at once, and a confirmation token only when it is confirmed.
    async fn create(&self, key: &str, charge: &Charge) -> Result<IntentBody, ProviderError> {
        let units = card_amounts::to_stripe(charge.currency, charge.amount_minor);
        let units = units.ok_or_else(|| ProviderError::Fault(bodies::PRICE_INVALID.into()))?;
        let (amount, currency) = (units.to_string(), charge.currency.code().to_ascii_lowercase());
        let (payment, order) = (charge.payment.to_string(), charge.order.to_string());
        let holding = charge.methods.iter().filter(|method| method.can_hold());
        let options: Vec<_> =
            holding.map(|it| format!("payment_method_options[{}][capture_method]", it.name())).collect();
        let mut form = vec![
            ("amount", amount.as_str()),
            ("currency", &currency),
            ("metadata[payment]", &payment),
            ("metadata[order]", &order),
            ("metadata[ledger]", &charge.ledger),
        ];
        form.extend(charge.methods.iter().map(|method| ("allowed_payment_method_types[]", method.name())));
        form.extend(options.iter().map(|option| (option.as_str(), "manual")));
        form.extend(charge.guest_email.as_deref().map(|email| ("metadata[guest_email]", email)));
        // Tokens of the older API are wrapped into a payment method.
        if charge.token.starts_with("tok_") {
            form.push(("payment_method_data[type]", "card"));
            form.push(("payment_method_data[card][token]", &charge.token));
        } else if !is_confirmation_token(&charge.token) {
            form.push(("payment_method", &charge.token));
        }
        self.post(Endpoint::Create, "/v1/payment_intents", key, &form).await?.read()
    }

    async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, ProviderError> {
        self.send(Endpoint::Read, self.request(Method::GET, path)).await?.read()
    }

    fn request(&self, method: Method, path: &str) -> reqwest::RequestBuilder {
        let request = self.http.request(method, format!("{}{path}", self.url));
        request.bearer_auth(&self.secret_key).header("stripe-version", API_VERSION)
    }

    async fn send(&self, endpoint: Endpoint, request: reqwest::RequestBuilder) -> Result<Response, ProviderError> {
        let begun = tokio::time::Instant::now();
        let in_progress = self.pace.enter(endpoint).await;
        let waited = begun.elapsed();
        let unreachable = |error: reqwest::Error| ProviderError::Unreachable(innermost(&error));
        let response = request.send().await;
        super::traced_call::report(
            endpoint,
            response.as_ref().ok().map(|it| it.status().as_u16()),
            waited,
            begun.elapsed(),
        );
        let works =
            response.as_ref().is_ok_and(|it| !it.status().is_server_error() && it.status() != StatusCode::UNAUTHORIZED);
        self.is_failing.store(!works, Ordering::Relaxed);
        let response = response.map_err(unreachable)?;
        let status = response.status();
        let repeated = response.headers().get("idempotent-replayed");
        let is_repeated = repeated.is_some_and(|value| value.as_bytes() == b"true");
        let request_id = response.headers().get("request-id").and_then(|id| id.to_str().ok()).map(String::from);
        let path = response.url().path().to_string();
        let response = Response { status, is_repeated, body: response.bytes().await.map_err(unreachable)? };
        in_progress.finish(response.is_rate_limited());
        if let Some(said) = response.message() {
            let (status, request_id) = (status.as_u16(), request_id.unwrap_or_default());
            match response.is_expected() {
                true => info!(path, status, request_id, said, "Stripe rejects a request"),
                false => warn!(path, status, request_id, said, "Stripe rejects a request"),
            }
            *self.last_rejection.lock().expect("no panic while it is locked") = Some(format!("{said} ({request_id})"));
        }
        Ok(response)
    }

    /// Returns the disputes of a charge. `None` if the key may not read them.
    async fn disputes(&self, intent: &Intent) -> Result<Option<Vec<(String, Dispute)>>, ProviderError> {
        let path = format!("/v1/disputes?limit={PAGE}&payment_intent={}", path_part(&intent.id)?);
        match self.get::<ListBody<DisputeBody>>(&path).await {
            Ok(page) => {
                self.hides_disputes.store(false, Ordering::Relaxed);
                let named =
                    |it: &DisputeBody| Some((it.id.clone()?, it.dispute(&intent.currency, intent.amount_minor)));
                Ok(Some(page.data.iter().filter_map(named).collect()))
            }
            Err(ProviderError::Fault(why)) => {
                if !self.hides_disputes.swap(true, Ordering::Relaxed) {
                    warn!(%why, "Stripe does not show its disputes: they stay open here");
                }
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }
}

impl PaymentProvider for Stripe {
    fn payouts(&self) -> Option<&dyn PayoutProvider> {
        Some(self)
    }

    fn kind(&self) -> ProviderKind {
        if self.is_live() { ProviderKind::StripeLive } else { ProviderKind::StripeTest }
    }

    fn payments_per_s(&self) -> u32 {
        self.pace.payments_per_s()
    }

    fn can_serve_alone(&self) -> bool {
        self.pace.is_shared() && !self.is_failing()
    }

    fn share_rate(&self, instances: usize) {
        self.pace.divide_by(instances);
    }

    fn create_intent<'a>(&'a self, key: &'a str, charge: &'a Charge) -> BoxFuture<'a, Result<String, ProviderError>> {
        async move { Ok(self.create(key, charge).await?.id) }.boxed()
    }

    fn authorize<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        token: &'a str,
        return_url: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Authorization, ProviderError>> {
        async move {
            let intent = self.confirm(key, intent_id, token, return_url).await?;
            match intent.standing {
                ChargeStatus::Held => Ok(Authorization::Held),
                ChargeStatus::Captured => Ok(Authorization::Taken),
                ChargeStatus::Waits | ChargeStatus::Processing => {
                    Ok(Authorization::Waits { action_url: intent.action_url })
                }
                ChargeStatus::Declined => {
                    Err(ProviderError::Declined(intent.failure.unwrap_or_else(|| "declined".into())))
                }
                other => Err(ProviderError::Refused(format!("a confirmed charge is {other:?}"))),
            }
        }
        .boxed()
    }

    fn capture<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        async move {
            match self.step(Endpoint::Capture, intent_id, "capture", key).await?.standing {
                ChargeStatus::Captured | ChargeStatus::Refunded => Ok(()),
                // Some methods take their time: <https://docs.stripe.com/payments/paymentintents/lifecycle>.
                ChargeStatus::Processing => Err(ProviderError::Refused("processing".into())),
                other => Err(ProviderError::Unreachable(format!("a captured charge is {other:?}"))),
            }
        }
        .boxed()
    }

    fn void<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        async move {
            match self.step(Endpoint::Cancel, intent_id, "cancel", key).await?.standing {
                ChargeStatus::Voided => Ok(()),
                other => Err(ProviderError::Unreachable(format!("a cancelled charge is {other:?}"))),
            }
        }
        .boxed()
    }

    fn refund<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<Refund, ProviderError>> {
        async move {
            let response = self.post(Endpoint::Refund, "/v1/refunds", key, &[("payment_intent", intent_id)]).await?;
            match response.read::<RefundBody>() {
                // Stripe repeats its first response, so only the refund itself shows its current state.
                Ok(refund) if response.is_repeated => {
                    let path = format!("/v1/refunds/{}", path_part(&refund.id)?);
                    Ok(self.get::<RefundBody>(&path).await?.refund())
                }
                Ok(refund) => Ok(refund.refund()),
                Err(ProviderError::Refused(code)) if code == "charge_already_refunded" => {
                    let last = self.list_refunds(intent_id).await?.into_iter().next();
                    last.map(RefundBody::refund).ok_or(ProviderError::Refused(code))
                }
                Err(error) => Err(error),
            }
        }
        .boxed()
    }

    fn refund_part<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        refund: &'a NewRefund,
    ) -> BoxFuture<'a, Result<Submission, ProviderError>> {
        self.create_refund(key, intent_id, refund).boxed()
    }

    fn refunds<'a>(
        &'a self,
        intent_id: &'a str,
        currency: &'a str,
    ) -> BoxFuture<'a, Result<Vec<ProviderRefund>, ProviderError>> {
        self.dated_refunds(intent_id, currency).boxed()
    }

    fn inspect<'a>(&'a self, intent_id: &'a str) -> BoxFuture<'a, Result<Intent, ProviderError>> {
        async move {
            let path = format!("/v1/payment_intents/{}?expand[]=latest_charge", path_part(intent_id)?);
            Ok(self.get::<IntentBody>(&path).await?.intent())
        }
        .boxed()
    }

    fn list<'a>(&'a self, after: Option<&'a str>) -> BoxFuture<'a, Result<Vec<Intent>, ProviderError>> {
        async move {
            let mut path = format!("/v1/payment_intents?limit={PAGE}&expand[]=data.latest_charge");
            if let Some(after) = after {
                path.push_str("&starting_after=");
                path.push_str(path_part(after)?);
            }
            Ok(self.get::<ListBody<IntentBody>>(&path).await?.data.into_iter().map(IntentBody::intent).collect())
        }
        .boxed()
    }

    fn money_back<'a>(&'a self, intent: &'a Intent) -> BoxFuture<'a, Result<MoneyBack, ProviderError>> {
        async move {
            let refunds = self.dated_refunds(&intent.id, &intent.currency).await?;
            if !intent.disputed {
                return Ok(MoneyBack::of(intent.amount_minor, refunds, []));
            }
            let listed = self.disputes(intent).await?;
            let are_disputes_hidden = listed.is_none();
            let open = Dispute { status: DisputeStatus::Opened, amount_minor: intent.amount_minor };
            let disputes = listed.filter(|it| !it.is_empty()).unwrap_or_else(|| vec![open.only_of(&intent.id)]);
            Ok(MoneyBack { are_disputes_hidden, ..MoneyBack::of(intent.amount_minor, refunds, disputes) })
        }
        .boxed()
    }

    fn given_back(&self, since_s: u64) -> BoxFuture<'_, Result<Vec<MoneyBackEvent>, ProviderError>> {
        async move {
            let types: String = MONEY_BACK_EVENTS.iter().map(|kind| format!("&types[]={kind}")).collect();
            let (mut found, mut after) = (Vec::new(), String::new());
            loop {
                let path = format!("/v1/events?limit={PAGE}&created[gte]={since_s}{types}{after}");
                let page: ListBody<EventBody> = self.get(&path).await?;
                let Some(last) = page.data.last() else { return Ok(found) };
                after = format!("&starting_after={}", path_part(&last.id)?);
                let is_last = page.has_more != Some(true);
                found.extend(page.data.into_iter().filter_map(EventBody::event));
                if is_last || found.len() >= MONEY_BACK_MAX {
                    return Ok(found);
                }
            }
        }
        .boxed()
    }
}

/// Returns the key under which a step is repeated after its own key has caused an error.
fn with_time(key: &str) -> String {
    let now_s = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    format!("{key}:{}", now_s / KEY_S)
}

/// Returns a provider's id if it can be part of a path.
fn path_part(id: &str) -> Result<&str, ProviderError> {
    let harmless = !id.is_empty() && id.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-'));
    if harmless { Ok(id) } else { Err(ProviderError::Fault("the provider's id of a charge is malformed".into())) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secret_keys_go_over_plain_http_to_this_machine_only() {
        assert!(Stripe::new("http://127.0.0.1:8420", "sk_test_1").is_ok());
        assert!(Stripe::new("http://stripe.example", "sk_test_1").is_err());
        for bad in ["", "sk\n", "pk_test_1"] {
            assert!(Stripe::new("http://127.0.0.1:8420", bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn both_keys_are_of_one_mode() {
        for (secret, publishable, is_right) in [
            ("sk_test_1", "pk_test_1", true),
            ("rk_live_1", "pk_live_1", true),
            ("sk_live_1", "pk_test_1", false),
            ("sk_test_1", "pk_live_1", false),
            ("sk_test_1", "sk_test_1", false),
        ] {
            let checked = Stripe::new(STRIPE_URL, secret).unwrap().check_publishable(publishable);
            assert_eq!(checked.is_ok(), is_right, "{secret} {publishable}");
        }
    }

    #[test]
    fn return_addresses_need_a_scheme() {
        let returning = |url: &str| Stripe::new(STRIPE_URL, "sk_test_1").unwrap().returning_to(url);
        assert!(returning("https://tickets.example").is_ok());
        for bad in ["tickets.example", "tickets.example:443", "ftp://tickets.example", ""] {
            assert!(returning(bad).is_err(), "{bad}");
        }
    }
}

//! Stripe Connect, with separate charges and transfers: <https://docs.stripe.com/connect/separate-charges-and-transfers>

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_ledger::card_amounts;
use holdfast_ledger::command::ReportedTransfer;
use holdfast_ledger::entities::ACCOUNT_RESTRICTED;
use holdfast_ledger::limits::REPORTED_REVERSALS_MAX;
use holdfast_ledger::money::Currency;
use http::Method;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::bodies::{ListBody, PRICE_INVALID};
use super::pace::Endpoint;
use super::{API_VERSION, PAGE, Stripe, path_part};
use crate::payments::payout_provider::{ListedTransfer, NewTransfer, PayoutProvider, TransferFilter, TransferPage};
use crate::payments::provider::ProviderError;

const NEEDS_CARD_PAYMENTS: &str = "capability_not_available_without_other_capability";

#[derive(Deserialize)]
struct CreatedBody {
    id: String,
}

#[derive(Deserialize)]
struct LinkBody {
    url: String,
}

#[derive(Deserialize)]
struct TransferBody {
    id: String,
    amount: u64,
    currency: String,
    destination: Option<String>,
    #[serde(default)]
    created: u64,
    #[serde(default)]
    amount_reversed: u64,
    /// The newest ones.
    reversals: Option<ListBody<ReversalBody>>,
    #[serde(default)]
    metadata: BTreeMap<String, String>,
}

#[derive(Deserialize)]
struct ReversalBody {
    amount: u64,
    created: u64,
}

impl TransferBody {
    /// Returns `None` for a transfer that no balance can have, such as one in an unknown currency.
    fn listed(mut self) -> Option<ListedTransfer> {
        let currency = self.currency.to_ascii_uppercase().parse().ok()?;
        let minor = |units| card_amounts::from_stripe(currency, units);
        let seller = self.metadata.get("seller").and_then(|id| id.parse().ok());
        let payout = self.metadata.get("payout").and_then(|id| id.parse().ok());
        let reversals = self.reversals.into_iter().flat_map(|list| list.data).take(REPORTED_REVERSALS_MAX);
        let transfer = ReportedTransfer {
            id: self.id,
            account: self.destination?,
            currency,
            amount_minor: minor(self.amount)?,
            created_s: self.created,
            reversed_minor: minor(self.amount_reversed)?,
            reversals: reversals.filter_map(|it| Some((it.created, minor(it.amount)?))).collect(),
            request: seller.zip(payout),
        };
        Some(ListedTransfer { transfer, ledger: self.metadata.remove("ledger") })
    }
}

/// Returns whether Stripe does not know the account that a request names. Its two APIs have different codes for that.
fn is_missing(error: &ProviderError) -> bool {
    let (ProviderError::Fault(code) | ProviderError::Refused(code)) = error else { return false };
    matches!(code.split(' ').next(), Some("not_found" | "resource_missing"))
}

/// Returns the page that Stripe opens in place of an expired link. The shop's page of payouts then makes a new one.
fn refresh_url(return_url: &str) -> String {
    format!("{return_url}{}link=expired", if return_url.contains('?') { '&' } else { '?' })
}

impl Stripe {
    /// Sends a GET, or a POST of `body`, below `/v2/core`.
    async fn core<T: DeserializeOwned>(
        &self,
        path: &str,
        key: Option<&str>,
        body: Option<&Value>,
    ) -> Result<T, ProviderError> {
        let url = format!("{}/v2/core/{path}", self.url);
        let mut request = match body {
            Some(body) => self.http.post(url).header("content-type", "application/json").body(body.to_string()),
            None => self.http.get(url),
        };
        if let Some(key) = key {
            request = request.header("idempotency-key", key);
        }
        let request = request.bearer_auth(&self.secret_key).header("stripe-version", API_VERSION);
        self.send(Endpoint::Connect, request).await?.read()
    }

    async fn connected_account(&self, id: &str) -> Result<Value, ProviderError> {
        self.core(&format!("accounts/{}?include[0]=configuration.recipient", path_part(id)?), None, None).await
    }
}

impl PayoutProvider for Stripe {
    /// We know of no bound at Stripe. Nobody has to wait in test mode, which moves no money.
    fn delay_max(&self) -> Duration {
        if self.is_live() { 2 * super::REQUEST_TIMEOUT } else { Duration::ZERO }
    }

    fn create_account<'a>(
        &'a self,
        key: &'a str,
        email: &'a str,
        country: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        Box::pin(async move {
            let requested = json!({ "requested": true });
            let recipient = json!({ "capabilities": { "stripe_balance": { "stripe_transfers": requested } } });
            let collectors = json!({ "fees_collector": "application", "losses_collector": "application" });
            let mut body = json!({
                "contact_email": email,
                "identity": { "country": country.to_ascii_lowercase() },
                "dashboard": "express",
                "defaults": { "responsibilities": collectors },
                "configuration": { "recipient": recipient },
            });
            let mut created = self.core::<CreatedBody>("accounts", Some(key), Some(&body)).await;
            if matches!(&created, Err(ProviderError::Fault(code)) if code.starts_with(NEEDS_CARD_PAYMENTS)) {
                body["configuration"]["merchant"] = json!({ "capabilities": { "card_payments": requested } });
                created = self.core("accounts", Some(&format!("{key}:merchant")), Some(&body)).await;
            }
            Ok(created?.id)
        })
    }

    fn is_ready<'a>(&'a self, account: &'a str) -> BoxFuture<'a, Result<Option<bool>, ProviderError>> {
        Box::pin(async move {
            let account = match self.connected_account(account).await {
                Err(error) if is_missing(&error) => return Ok(None),
                account => account?,
            };
            let transfers =
                &account["configuration"]["recipient"]["capabilities"]["stripe_balance"]["stripe_transfers"];
            Ok((account["closed"] != true).then(|| transfers["status"] == "active"))
        })
    }

    /// The balance lists each currency that the account holds: <https://docs.stripe.com/api/balance/balance_object>
    fn settles_in(&self, currency: Currency) -> BoxFuture<'_, Result<bool, ProviderError>> {
        Box::pin(async move {
            let balance: Value = self.get("/v1/balance").await?;
            let is_wanted = |row: &Value| row["currency"] == currency.code().to_ascii_lowercase();
            Ok(balance["available"].as_array().is_none_or(|rows| rows.iter().any(is_wanted)))
        })
    }

    fn onboarding_link<'a>(
        &'a self,
        account: &'a str,
        return_url: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        Box::pin(async move {
            let flow = json!({ "refresh_url": refresh_url(return_url), "return_url": return_url });
            let use_case = json!({ "type": "account_onboarding", "account_onboarding": flow });
            let body = json!({ "account": account, "use_case": use_case });
            Ok(self.core::<LinkBody>("account_links", None, Some(&body)).await?.url)
        })
    }

    fn transfer<'a>(
        &'a self,
        key: &'a str,
        ledger: &'a str,
        new: &'a NewTransfer,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        Box::pin(async move {
            let units = card_amounts::to_stripe(new.currency, new.amount_minor);
            let form = [
                ("amount", units.ok_or_else(|| ProviderError::Refused(PRICE_INVALID.into()))?.to_string()),
                ("currency", new.currency.code().to_ascii_lowercase()),
                ("destination", new.account.clone()),
                // A service of release 0.4.0 looks for a transfer by its group.
                ("transfer_group", new.payout.to_string()),
                ("metadata[payout]", new.payout.to_string()),
                ("metadata[seller]", new.seller.to_string()),
                ("metadata[ledger]", ledger.into()),
            ];
            // Unlike the step of a charge, this is never repeated under another key.
            let request = self.request(Method::POST, "/v1/transfers").header("idempotency-key", key).form(&form);
            match self.send(Endpoint::Connect, request).await?.read_transfer::<CreatedBody>() {
                // The seller of a deleted account has to enter their details again, like that of a restricted one.
                Err(error @ ProviderError::Refused(_)) if is_missing(&error) => {
                    Err(ProviderError::Refused(ACCOUNT_RESTRICTED.into()))
                }
                created => Ok(created?.id),
            }
        })
    }

    fn transfers<'a>(
        &'a self,
        filter: TransferFilter<'a>,
        after: Option<&'a str>,
    ) -> BoxFuture<'a, Result<TransferPage, ProviderError>> {
        Box::pin(async move {
            let mut path = match filter {
                TransferFilter::Id(id) => {
                    let body: TransferBody = self.get(&format!("/v1/transfers/{}", path_part(id)?)).await?;
                    return Ok(TransferPage { transfers: Vec::from_iter(body.listed()), next: None });
                }
                TransferFilter::Account(id) => format!("/v1/transfers?limit={PAGE}&destination={}", path_part(id)?),
                TransferFilter::Since(since_s) => format!("/v1/transfers?limit={PAGE}&created[gte]={since_s}"),
            };
            if let Some(after) = after {
                path = format!("{path}&starting_after={}", path_part(after)?);
            }
            let listed = self.send(Endpoint::Connect, self.request(Method::GET, &path)).await?.read();
            let page: ListBody<TransferBody> = match listed {
                // A deleted account's transfers are still in the whole list.
                Err(error) if is_missing(&error) && matches!(filter, TransferFilter::Account(_)) => {
                    return self.transfers(TransferFilter::Since(0), after).await;
                }
                listed => listed?,
            };
            let next = page.data.last().filter(|_| page.has_more != Some(false)).map(|last| last.id.clone());
            Ok(TransferPage { transfers: page.data.into_iter().filter_map(TransferBody::listed).collect(), next })
        })
    }
}

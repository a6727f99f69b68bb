//! Stripe Connect, with separate charges and transfers: <https://docs.stripe.com/connect/separate-charges-and-transfers>

use std::collections::BTreeMap;

use futures_util::future::BoxFuture;
use holdfast_ledger::card_amounts;
use http::Method;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::bodies::{ListBody, PRICE_INVALID};
use super::pace::Endpoint;
use super::{PAGE, Stripe, path_part};
use crate::payments::payout_provider::{ListedTransfer, NewTransfer, PayoutProvider, TransferFilter};
use crate::payments::provider::ProviderError;

/// The first version with Accounts v2. Only requests below `/v2` name it.
const ACCOUNTS_VERSION: &str = "2025-12-15.clover";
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
    metadata: BTreeMap<String, String>,
}

impl TransferBody {
    fn origin(&self) -> Option<(String, NewTransfer)> {
        let currency = self.currency.to_ascii_uppercase().parse().ok()?;
        let request = NewTransfer {
            payout: self.metadata.get("payout")?.parse().ok()?,
            seller: self.metadata.get("seller")?.parse().ok()?,
            currency,
            amount_minor: card_amounts::from_stripe(currency, self.amount)?,
            account: self.destination.clone()?,
        };
        Some((self.metadata.get("ledger")?.clone(), request))
    }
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
        let request = request.bearer_auth(&self.secret_key).header("stripe-version", ACCOUNTS_VERSION);
        self.send(Endpoint::Connect, request).await?.read()
    }

    async fn connected_account(&self, id: &str) -> Result<Value, ProviderError> {
        self.core(&format!("accounts/{}?include[0]=configuration.recipient", path_part(id)?), None, None).await
    }
}

impl PayoutProvider for Stripe {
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

    fn is_ready<'a>(&'a self, account: &'a str) -> BoxFuture<'a, Result<bool, ProviderError>> {
        Box::pin(async move {
            let recipient = &self.connected_account(account).await?["configuration"]["recipient"];
            Ok(recipient["capabilities"]["stripe_balance"]["stripe_transfers"]["status"] == "active")
        })
    }

    fn onboarding_link<'a>(
        &'a self,
        account: &'a str,
        return_url: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        Box::pin(async move {
            let applied = &self.connected_account(account).await?["applied_configurations"];
            let flow = json!({ "configurations": applied, "refresh_url": return_url, "return_url": return_url });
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
                // Stripe lists transfers by their group, and not by their metadata.
                ("transfer_group", new.payout.to_string()),
                ("metadata[payout]", new.payout.to_string()),
                ("metadata[seller]", new.seller.to_string()),
                ("metadata[ledger]", ledger.into()),
            ];
            // Unlike the step of a charge, this is never repeated under another key.
            let request = self.request(Method::POST, "/v1/transfers").header("idempotency-key", key).form(&form);
            Ok(self.send(Endpoint::Connect, request).await?.read_transfer::<CreatedBody>()?.id)
        })
    }

    fn transfers<'a>(
        &'a self,
        filter: TransferFilter,
        after: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Vec<ListedTransfer>, ProviderError>> {
        Box::pin(async move {
            let mut path = match filter {
                TransferFilter::Payout(payout) => format!("/v1/transfers?limit={PAGE}&transfer_group={payout}"),
                TransferFilter::Since(since_s) => format!("/v1/transfers?limit={PAGE}&created[gte]={since_s}"),
            };
            if let Some(after) = after {
                path = format!("{path}&starting_after={}", path_part(after)?);
            }
            let page: ListBody<TransferBody> =
                self.send(Endpoint::Connect, self.request(Method::GET, &path)).await?.read()?;
            Ok(page.data.into_iter().map(|body| ListedTransfer { origin: body.origin(), id: body.id }).collect())
        })
    }
}

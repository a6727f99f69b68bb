//! The sandbox's routes for sellers' accounts and transfers.

use std::sync::Arc;

use axum::extract::State;
use axum::routing::{get, post};
use axum::{Form, Json, Router};
use holdfast_ledger::card_amounts;
use http::HeaderMap;
use serde_json::{Value, json};

use super::{ErrorResponse, Fields, field, invalid, key_of, signed_in};
use crate::payments::payout_provider::{ListedTransfer, NewTransfer, PayoutProvider, TransferFilter};
use crate::payments::sandbox::Sandbox;

type Reply = Result<Json<Value>, ErrorResponse>;

pub(super) fn routes() -> Router<Arc<Sandbox>> {
    Router::new()
        .route("/v2/core/accounts", post(create_account))
        .route("/v2/core/accounts/{id}", get(account))
        .route("/v2/core/account_links", post(link))
        .route("/v1/transfers", post(transfer).get(transfers))
}

async fn create_account(State(sandbox): State<Arc<Sandbox>>, headers: HeaderMap, Json(body): Json<Value>) -> Reply {
    signed_in(&headers)?;
    let country = body["identity"]["country"].as_str().ok_or_else(|| invalid("identity_country_required"))?;
    Ok(Json(json!({ "id": sandbox.payouts.create_account(key_of(&headers), "", country).await? })))
}

async fn account(headers: HeaderMap) -> Reply {
    signed_in(&headers)?;
    let recipient = json!({ "capabilities": { "stripe_balance": { "stripe_transfers": { "status": "active" } } } });
    Ok(Json(json!({ "applied_configurations": ["recipient"], "configuration": { "recipient": recipient } })))
}

async fn link(headers: HeaderMap, Json(body): Json<Value>) -> Reply {
    signed_in(&headers)?;
    Ok(Json(json!({ "url": body["use_case"]["account_onboarding"]["return_url"] })))
}

fn requested(form: &Fields) -> Option<(&str, NewTransfer)> {
    let currency = field(form, "currency")?.to_ascii_uppercase().parse().ok()?;
    let request = NewTransfer {
        payout: field(form, "metadata[payout]")?.parse().ok()?,
        seller: field(form, "metadata[seller]")?.parse().ok()?,
        currency,
        amount_minor: card_amounts::from_stripe(currency, field(form, "amount")?.parse().ok()?)?,
        account: field(form, "destination")?.into(),
    };
    Some((field(form, "metadata[ledger]")?, request))
}

async fn transfer(State(sandbox): State<Arc<Sandbox>>, headers: HeaderMap, Form(form): Form<Fields>) -> Reply {
    signed_in(&headers)?;
    let (ledger, request) = requested(&form).ok_or_else(|| invalid("parameter_invalid"))?;
    Ok(Json(json!({ "id": sandbox.payouts.transfer(key_of(&headers), ledger, &request).await? })))
}

async fn transfers(State(sandbox): State<Arc<Sandbox>>, headers: HeaderMap, Form(query): Form<Fields>) -> Reply {
    signed_in(&headers)?;
    let filter = field(&query, "destination").map_or(TransferFilter::Since(0), TransferFilter::Account);
    let view = |listed: &ListedTransfer| {
        let NewTransfer { payout, seller, currency, amount_minor, account } = listed.request()?;
        let metadata = json!({ "payout": payout, "seller": seller, "ledger": listed.ledger });
        let (id, amount) = (&listed.transfer.id, card_amounts::to_stripe(currency, amount_minor));
        Some(json!({ "id": id, "amount": amount, "currency": currency, "destination": account, "metadata": metadata }))
    };
    let page = sandbox.payouts.transfers(filter, field(&query, "starting_after")).await?;
    let data: Vec<_> = page.transfers.iter().filter_map(view).collect();
    Ok(Json(json!({ "data": data, "has_more": page.next.is_some() })))
}

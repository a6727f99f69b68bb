//! The routes for `holdfast setup`: the digest of a machine's `shop.toml`, the settings that it seeds, and whether
//! the shop is live.

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use axum::extract::State;
use axum::extract::rejection::JsonRejection;
use axum::routing::{get, post};
use axum::{Json, Router};
use holdfast_api::App;
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::{Provider, ShopSetting, ShopSettings};
use holdfast_raft::node::{Consistency, Node};
use serde::{Deserialize, Serialize};

use super::members::Rejected;

/// The settings that a shop needs before its first operator can sign in and sell.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Seeds {
    pub public_url: String,
    pub publishable_key: String,
}

pub fn setup_routes(node: Node, api: Arc<OnceLock<App>>, digest_file: Option<PathBuf>) -> Router {
    Router::new()
        .route("/cluster/digest", get(digest).with_state(digest_file))
        .route("/cluster/live", get(is_live).with_state(node.clone()))
        .route("/cluster/seeds", post(seed).with_state((node, api)))
}

/// `GET /cluster/live`: whether the ledger has a live charge, or shows buyers a card form in live mode.
async fn is_live(State(node): State<Node>) -> Result<Json<bool>, Rejected> {
    let (provider, settings) = node.read_now(|state| Ok((state.deployment()?.provider, state.shop_settings()?)))?;
    let has_live_form = settings.get(ShopSetting::PublishableKey).is_some_and(|key| key.starts_with("pk_live_"));
    Ok(Json(provider == Provider::StripeLive || has_live_form))
}

/// `GET /cluster/digest`: `null` without a file. It is read each time, because not every change restarts the node.
async fn digest(State(file): State<Option<PathBuf>>) -> Json<Option<String>> {
    Json(file.and_then(|file| std::fs::read_to_string(file).ok()))
}

/// `POST /cluster/seeds`: fills the settings that were never set, as a node's flags do, and returns those that apply.
async fn seed(
    State((node, api)): State<(Node, Arc<OnceLock<App>>)>,
    body: Result<Json<Seeds>, JsonRejection>,
) -> Result<Json<Seeds>, Rejected> {
    let Json(Seeds { public_url, publishable_key }) = body?;
    let changes =
        ShopSettings([(ShopSetting::PublicUrl, public_url), (ShopSetting::PublishableKey, publishable_key)].into());
    let command = Command::SetShopSettings { changes, tagged: Default::default() };
    let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?;
    if let Err(refusal) = response.outcome.settled {
        return Err(Rejected::malformed(&format!("the ledger rejects this: {}", refusal.code())));
    }
    let stored = node.read(Consistency::Linearizable, |state| state.shop_settings()).await?;
    // The public URL decides the name of the session's cookie, and the owner may sign up at once.
    api.get().inspect(|app| app.refresh_shop());
    let value = |setting| stored.get(setting).unwrap_or_default().to_string();
    Ok(Json(Seeds { public_url: value(ShopSetting::PublicUrl), publishable_key: value(ShopSetting::PublishableKey) }))
}

//! The caller's own account, sessions and keys.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_language::t;
use holdfast_ledger::entities::ApiVersion;
use holdfast_ledger::id::{ApiKeyId, SessionId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = OwnAccount)]
#[serde(rename_all = "camelCase")]
pub struct AccountView<'a> {
    #[schema(value_type = EntityId)]
    pub id: UserId,
    pub email: Cow<'a, str>,
    /// Whether the email address is verified.
    pub verified: bool,
    /// Any of `buyer`, `seller`, `operator-read` and `operator-admin`.
    pub roles: Vec<Cow<'static, str>>,
    pub created_at: Rfc3339,
    pub version: u64,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Session)]
#[serde(rename_all = "camelCase")]
pub struct SessionView {
    #[schema(value_type = EntityId)]
    pub id: SessionId,
    pub created_at: Rfc3339,
    /// When it was last used, to within half of a token's lifetime.
    pub refreshed_at: Rfc3339,
    pub expires_at: Rfc3339,
    /// The client that signed in, such as `Firefox on Linux`; empty if unknown.
    pub device: String,
    /// The session of this request.
    pub current: bool,
}

/// A version of the API.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ApiVersion)]
pub enum VersionName {
    #[serde(rename = "0.3")]
    V0_3,
    #[serde(rename = "0.4")]
    V0_4,
}

holdfast_events::same_variants!(ApiVersion => VersionName: V0_3, V0_4);

/// An API key of the caller.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ApiKey)]
#[serde(rename_all = "camelCase")]
pub struct KeyView<'a> {
    #[schema(value_type = EntityId)]
    pub id: ApiKeyId,
    pub name: Cow<'a, str>,
    /// The only organiser for whom the key acts. A key from before cluster version 8 follows its user's workplace.
    #[schema(value_type = Option<EntityId>)]
    pub organiser_id: Option<UserId>,
    /// Any of `read`, `sell` and `buy`.
    pub scopes: Vec<Cow<'static, str>>,
    pub created_at: Rfc3339,
    /// The version to which the key is pinned. With `0.3`, its requests get 400 until it is unpinned.
    pub api_version: Option<VersionName>,
    /// The token for `Authorization: Bearer`. Only the response that creates the key has it.
    pub token: Option<String>,
}

/// A user's email preferences.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = EmailChoices)]
#[serde(rename_all = "camelCase")]
pub struct ChoicesView {
    /// One summary a day in place of an email for each sale. It is sent 24 hours after its first sale.
    pub daily_sales_summary: bool,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = GuestOrders)]
pub struct GuestOrdersView {
    /// Whether guests have ordered or received tickets with the account's address. Always `false` unless it is verified.
    pub found: bool,
}

impl KeyView<'_> {
    pub fn is_pinned(&self) -> bool {
        self.api_version == Some(VersionName::V0_3)
    }

    /// Describes what the key allows.
    pub fn allows(&self) -> String {
        let has = |scope: &str| self.scopes.iter().any(|own| own == scope);
        let words = scopes().into_iter().filter(|(scope, _)| has(scope)).map(|(_, words)| words);
        words.collect::<Vec<_>>().join(" · ")
    }
}

/// The scopes of an API key, and what each allows.
pub fn scopes() -> [(&'static str, &'static str); 3] {
    [
        ("read", t!("account-see-tickets-orders-sales")),
        ("sell", t!("account-put-tickets-on-sale")),
        ("buy", t!("account-order-tickets-pay-them")),
    ]
}

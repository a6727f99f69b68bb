//! The settings of the shop that buyers see.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The settings that all nodes share.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ShopSettings)]
#[serde(rename_all = "camelCase")]
pub struct ShopSettingsView {
    /// The URL at which buyers reach the shop. Absent: each node's own address.
    pub public_url: Option<String>,
    /// The key of Stripe's card form. Absent: the checkout offers the sandbox's cards.
    pub stripe_publishable_key: Option<String>,
    /// An email address, or the `https://` URL of a page, where buyers reach a person.
    pub help_address: Option<String>,
    pub terms_url: Option<String>,
    pub privacy_url: Option<String>,
    /// Origins of other sites whose scripts may use the API with their visitors' sessions.
    pub cors_origins: Vec<String>,
    /// The flags of the responding node, such as `terms-url`, which apply on that node in place of a setting.
    pub node_flags: Vec<String>,
}

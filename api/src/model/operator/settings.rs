//! The settings of the shop that buyers see.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The settings that all nodes share.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ShopSettings)]
#[serde(rename_all = "camelCase")]
pub struct ShopSettingsView {
    /// The URL at which buyers reach the shop. Absent: each node's own address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_url: Option<String>,
    /// The key of Stripe's card form. Absent: the checkout offers the sandbox's cards.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stripe_publishable_key: Option<String>,
    /// An email address, or the `https://` URL of a page, where buyers reach a person.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub help_address: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub terms_url: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub privacy_url: Option<String>,
    /// Origins of other sites whose scripts may use the API with their visitors' sessions.
    pub cors_origins: Vec<String>,
    /// The flags of the responding node, such as `terms-url`, which apply on that node in place of a setting.
    pub node_flags: Vec<String>,
}

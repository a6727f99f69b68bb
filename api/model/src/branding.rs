//! The shop's name, colour and logo.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::organisers::{LogoView, SellersName};

/// The name of a shop that has not been given one.
pub const DEFAULT_NAME: &str = "Holdfast";

/// The shop's branding.
#[serde_with::skip_serializing_none]
#[derive(Clone, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = Branding)]
#[serde(rename_all = "camelCase")]
pub struct BrandingView {
    pub name: String,
    pub version: u64,
    /// The colour that the operator chose, as `#rrggbb`. Use `accent` for display.
    pub colour: Option<String>,
    pub accent: Option<AccentView>,
    pub logo: Option<LogoView>,
    /// Present if only approved accounts sell in the shop.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub sellers: Option<SellersName>,
    /// The languages that are turned on, the default first. Absent: English.
    pub languages: Option<Vec<String>>,
    /// The page that names the shop's operator. Every footer links to it.
    pub legal_notice_url: Option<String>,
    /// The key for Stripe's card form. Absent if the shop has none, and in the response to a change.
    pub stripe_publishable_key: Option<String>,
    /// The address at which buyers reach the shop, with which links begin. Absent in the response to a change.
    pub public_url: Option<String>,
}

/// The shop's colour, corrected to a contrast of at least 4.5:1.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Accent)]
pub struct AccentView {
    /// For light backgrounds, and under white text.
    pub light: String,
    /// For dark backgrounds, and under black text.
    pub dark: String,
}

impl BrandingView {
    /// Returns the languages that are turned on, the default first. Empty for a shop that is English.
    pub fn languages(&self) -> &[String] {
        self.languages.as_deref().unwrap_or_default()
    }

    /// Returns the path of the stylesheet with the shop's colour. Pages may have no inline style.
    pub fn stylesheet(&self) -> Option<String> {
        let AccentView { light, dark } = self.accent.as_ref()?;
        Some(format!("/brand/{}-{}.css", light.trim_start_matches('#'), dark.trim_start_matches('#')))
    }
}

//! The shop's name, colour and logo. Since version 6 of the cluster.

use serde::{Deserialize, Serialize};

use super::language::Language;
use super::show::Picture;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// How the shop presents itself on pages and in emails.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Branding {
    /// The number of changes so far.
    pub version: u64,
    /// `None`: the product's name.
    pub name: Option<String>,
    /// Red, green and blue, as the operator chose them. `None`: the stylesheet's own accent.
    pub colour: Option<[u8; 3]>,
    pub logo: Option<LogoInfo>,
    #[serde(skip)]
    pub tagged: BrandingFields,
}

tagged_fields! {
    pub struct BrandingFields {
        1 => languages: Vec<Language>, since Feature::Languages.since();
        /// The page that names the shop's operator, as some countries require.
        2 => legal_notice_url: String, since Feature::ShopSettings.since();
    }
}

impl Branding {
    /// Returns the languages that are turned on, the default first. A shop without any is English.
    pub fn languages(&self) -> &[Language] {
        self.tagged.languages.as_deref().unwrap_or_default()
    }
}

/// What a page has to know about the logo without reading it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogoInfo {
    /// The branding's version when the logo was set, or the hash of an organiser's logo.
    pub version: u64,
    /// In pixels, like `height`.
    pub width: u32,
    pub height: u32,
}

/// One change of the branding.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum BrandingChange {
    NameAndColour {
        name: Option<String>,
        colour: Option<[u8; 3]>,
    },
    Logo {
        picture: Picture,
        width: u32,
        height: u32,
    },
    RemoveLogo,
    /// Since version 8 of the cluster.
    WithLanguages {
        name: Option<String>,
        colour: Option<[u8; 3]>,
        languages: Vec<Language>,
    },
    /// Since version 9 of the cluster.
    WithLegalNotice {
        name: Option<String>,
        colour: Option<[u8; 3]>,
        languages: Vec<Language>,
        legal_notice_url: Option<String>,
    },
}

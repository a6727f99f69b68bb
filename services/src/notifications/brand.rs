//! The shop's name, colour and logo, as emails show them. An organiser's logo replaces the shop's.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use holdfast_events::consumer::HandlerError;
use holdfast_language::Locale;
use holdfast_model::branding::BrandingView;
use holdfast_model::organisers::LogoView;

use super::lookup::{found, trouble};
use crate::client::Signed;

/// How long a response is cached, in seconds.
const CACHED_S: u64 = 60;
/// The most logos of organisers that are cached.
const LOGOS_MAX: usize = 256;
/// The pages' accent colour.
const COLOUR: &str = "#4430c4";

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Brand {
    /// The shop's default language.
    pub(super) locale: Locale,
    pub(super) name: String,
    /// `#rrggbb`. White text on it is readable.
    pub(super) colour: String,
    /// With its JPEG file.
    pub(super) logo: Option<(LogoView, Arc<[u8]>)>,
    /// The name for which the logo stands.
    pub(super) logo_name: String,
    /// The URL of the pages. `None` if the node does not report it.
    pub(super) public_url: Option<String>,
}

#[derive(Default)]
pub(super) struct BrandCache(Mutex<Cached>);

#[derive(Default)]
struct Cached {
    /// The last brand that was read, with the time of the request in seconds.
    brand: Option<(u64, Brand)>,
    /// The files of organisers' logos by their URLs, which name a version.
    logos: BTreeMap<String, Arc<[u8]>>,
}

impl BrandCache {
    pub(super) async fn get(&self, api: &Signed) -> Result<Brand, HandlerError> {
        let now_s = api.now_s();
        let cached = self.lock().brand.clone();
        if let Some((_, brand)) = cached.filter(|(read_s, _)| (*read_s..read_s + CACHED_S).contains(&now_s)) {
            return Ok(brand);
        }
        let BrandingView { languages, name, accent, logo, public_url, .. } =
            api.get("/api/branding?consistency=stale").await.map_err(trouble)?;
        let locale = Locale::of(languages.iter().flatten().next().map_or("", String::as_str));
        let logo = match logo {
            Some(logo) => found(api.file(&logo.url).await)?.map(|file| (logo, file[..].into())),
            None => None,
        };
        let brand = Brand {
            locale,
            logo_name: name.clone(),
            name,
            logo,
            public_url,
            colour: accent.map_or(COLOUR.into(), |accent| accent.light),
        };
        self.lock().brand = Some((now_s, brand.clone()));
        Ok(brand)
    }

    /// Returns the shop's brand with an organiser's name and logo, if there are any.
    pub(super) async fn with_logo(&self, api: &Signed, own: Option<(&str, &LogoView)>) -> Result<Brand, HandlerError> {
        let brand = self.get(api).await?;
        let Some((name, logo)) = own else { return Ok(brand) };
        let mut file = self.lock().logos.get(&logo.url).cloned();
        if file.is_none() {
            file = found(api.file(&logo.url).await)?.map(|file| file[..].into());
        }
        let Some(file) = file else { return Ok(brand) };
        let mut cached = self.lock();
        if cached.logos.len() >= LOGOS_MAX {
            cached.logos.pop_first();
        }
        cached.logos.insert(logo.url.clone(), file.clone());
        Ok(Brand { logo: Some((logo.clone(), file)), logo_name: name.into(), ..brand })
    }

    fn lock(&self) -> MutexGuard<'_, Cached> {
        self.0.lock().expect("nothing panics while it holds the brand")
    }
}

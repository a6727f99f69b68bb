//! The names that tickets get if their organiser types none. Buyers read them, so they have the organiser's language.

use holdfast_language::{Locale, t};
use holdfast_model::organisers::ProfileView;

use crate::ui::visit::Visit;

#[derive(Clone, Copy)]
pub struct DefaultNames {
    pub seats: &'static str,
    pub standing: &'static str,
    pub reduced: &'static str,
}

impl DefaultNames {
    /// Returns the names in the profile's language, or else in the shop's default.
    pub async fn read(visit: &Visit) -> DefaultNames {
        let profile = visit.api.get("/api/organisers/me").uncounted().json::<ProfileView>().await;
        let language = profile.ok().and_then(|profile| profile.language);
        let tag = language.as_ref().or(visit.brand.languages().first()).map_or("en", String::as_str);
        Locale::of(tag).with(|| DefaultNames { seats: t!("seats"), standing: t!("standing"), reduced: t!("reduced") })
    }
}

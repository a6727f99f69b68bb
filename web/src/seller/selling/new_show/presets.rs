//! The currency and the time zone that an empty form suggests: those of the last event, or of the browser's country.

use holdfast_intake::moment::{self, Country, Zone};
use holdfast_ledger::money::Currency;
use http::{HeaderMap, header};

use crate::client::api::query;
use crate::client::error::PageError;
use crate::seller::selling::details::USUAL_ZONE;
use crate::ui::form::{Form, FormState};
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// Events that started longer ago than this suggest nothing, in milliseconds.
const RECENT_MS: u64 = 365 * 24 * 3_600_000;
/// The last event is the newest of so many with the latest starts.
const LATEST: &str = "5";

/// Returns the values of an empty form.
pub async fn empty_form(visit: &Visit, headers: &HeaderMap) -> FormState {
    let from = moment::rfc3339(visit.now_ms().saturating_sub(RECENT_MS)).unwrap_or_default();
    let asked = [("seller", "me"), ("from", from.as_str()), ("latestFirst", "true"), ("limit", LATEST)];
    let shows: Vec<Show> = visit.api.get(format!("/api/shows{}", query(&asked))).uncounted().json_or_default().await;
    // Ids are ordered by creation.
    let last = shows.iter().filter(|show| show.is_organised()).max_by_key(|show| show.id);
    let (currency, zone) = match (last, country_of(headers)) {
        (Some(last), _) => (last.currency.code(), last.time_zone.as_deref()),
        // The currency then follows the zone, which is that of the city if the city is known.
        (None, Some(country)) => (if country.zone().is_some() { "" } else { country.currency }, country.zone()),
        (None, None) => ("", None),
    };
    FormState::of(&[("currency", currency), (USUAL_ZONE, zone.unwrap_or_default())])
}

/// Returns the country of the browser's first language. Browsers all over the world send `en-US`, so that names none.
fn country_of(headers: &HeaderMap) -> Option<Country> {
    let tag = headers.get(header::ACCEPT_LANGUAGE)?.to_str().ok()?.split([',', ';']).next()?.trim();
    tag.split('-').skip(1).filter(|region| !region.eq_ignore_ascii_case("US")).find_map(Country::of_region)
}

/// Returns the currency that the form names, or else that of the venue's country.
pub fn currency(form: &Form, zone: &Zone) -> Result<Currency, PageError> {
    let code = match form.get("currency") {
        "" => Country::of_zone(zone.name()).map_or("", |country| country.currency),
        code => code,
    };
    code.to_uppercase().parse().map_err(|_| PageError::field("currency", "invalid", "Choose a currency from the list"))
}

/// Returns the currency that the form for a single ticket suggests.
pub async fn usual_currency(visit: &Visit, headers: &HeaderMap) -> String {
    match empty_form(visit, headers).await.value("currency") {
        "" => country_of(headers).map_or("USD", |country| country.currency).into(),
        code => code.into(),
    }
}

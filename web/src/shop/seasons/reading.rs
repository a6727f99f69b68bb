//! A season as a buyer sees it, with the prices that their code opens.

use holdfast_language::t;
use holdfast_model::prices::PriceClosed;
use holdfast_model::seasons::SeasonView;

use crate::client::api::{encoded, read_or_stale};
use crate::client::error::PageError;
use crate::shop::shows::code::{CODE, Code, given, remember};
use crate::ui::visit::Visit;

/// Reads a season with the visitor's code, and keeps a valid one for the season's page.
pub async fn with_code(visit: &Visit, id: &str) -> Result<(SeasonView, Code), PageError> {
    let (path, given) = (format!("/api/seasons/{}", encoded(id)), given(visit));
    let mut season: SeasonView = read_or_stale(&visit.api, &path, &[(CODE, &given)]).await?.json()?;
    // The organiser's staff get these too, and are to see the buyers' page.
    season.prices.retain(|price| price.closed != Some(PriceClosed::Code));
    let code = match season.prices.iter().any(|price| price.needs_code) {
        _ if given.is_empty() => Code::default(),
        true => Code { valid: given, problem: "" },
        false => Code { valid: String::new(), problem: t!("event-code-not-valid-event") },
    };
    remember(visit, season.path(), &code.valid);
    Ok((season, code))
}

//! No rate limit rejects an approved organiser's confirmation or release of a hold, because its customer may have paid.
//! Only the handler knows whether a request is one of those, so the middleware leaves the rejection to it.

use std::convert::Infallible;

use axum::extract::FromRequestParts;
use http::request::Parts;

use crate::app::App;
use crate::app::limits::Budget;
use crate::wire::error::ApiError;

/// The budget that a request has exceeded, if there is one.
#[derive(Clone, Copy, Default)]
pub struct Overdraft(pub Option<Budget>);

impl Overdraft {
    /// Returns the 429 for a request that ends no hold.
    pub fn check(self) -> Result<(), ApiError> {
        self.0.map_or(Ok(()), |budget| budget.check())
    }
}

impl FromRequestParts<App> for Overdraft {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _app: &App) -> Result<Overdraft, Infallible> {
        Ok(parts.extensions.get().copied().unwrap_or_default())
    }
}

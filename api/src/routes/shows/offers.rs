//! The seats that a party would get in each category. Nothing is locked, so an order may get others.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::SegmentSeats;
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::limits::PARTY_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::seat_maps::SeatOffer;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use super::visibility::{found, visible};
use crate::app::{App, Ledger};
use crate::extract::session::{Caller, Identity};
use crate::extract::{Fresh, Limited, PathText, QueryOf, ReadQuery};
use crate::routes::price_codes::CodeQuery;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

const QUANTITY_DEFAULT: u32 = 2;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct OffersQuery {
    /// The size of the party, 1 to 10. The default is 2.
    #[param(value_type = Option<u32>, minimum = 1, maximum = 10)]
    quantity: Option<String>,
}

impl OffersQuery {
    fn quantity(&self) -> Result<u32, ApiError> {
        let Some(text) = &self.quantity else { return Ok(QUANTITY_DEFAULT) };
        let quantity = text.trim().parse().ok().filter(|quantity| (1..=PARTY_MAX as u32).contains(quantity));
        quantity.ok_or_else(|| ApiError::bad_field("quantity", "invalid", format!("quantity must be 1 to {PARTY_MAX}")))
    }
}

fn best_of_each(
    state: &Ledger,
    id: ShowId,
    reader: Option<&Caller>,
    (quantity, code): (u32, Option<&str>),
) -> Result<Option<Vec<(CategoryId, SegmentSeats)>>, StoreError> {
    let Some(show) = visible(state, id, reader)? else { return Ok(None) };
    let mut offers = Vec::new();
    for (id, category) in query::categories(state, &show)?.into_iter().filter(|(_, it)| it.is_visible(code)) {
        offers.extend(query::best_seats(state, id, &category, quantity)?.map(|best| (id, best)));
    }
    Ok(Some(offers))
}

/// `GET /api/shows/:id/offers`: returns the seats that an order for the best available would get now, in each seated
/// category that fits the party.
#[utoipa::path(
    get, path = "/api/shows/{id}/offers", tag = "shows", security((), ("session" = [])), params(OffersQuery, CodeQuery, ReadQuery),
    responses((status = 200, description = "The offers, in the order of the categories", body = Vec<SeatOffer>))
)]
pub async fn list(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    QueryOf(query): QueryOf<OffersQuery>,
    QueryOf(given): QueryOf<CodeQuery>,
    limited: Limited,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let (id, quantity) = (path_id(&id, "id")?, query.quantity()?);
    let code = given.checked(&app, identity.caller(), limited, id).await?;
    let seen = found(app.read(freshness, |state| best_of_each(state, id, identity.caller(), (quantity, code))).await?)?;
    let offers: Vec<SeatOffer> = seen.value.iter().map(SeatOffer::new).collect();
    Ok(json(StatusCode::OK, &offers, seen.index))
}

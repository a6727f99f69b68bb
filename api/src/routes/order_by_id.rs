//! One order by its id, as its buyer or its box office sees it.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::query;
use holdfast_model::orders::OrderView;
use http::{HeaderMap, StatusCode};

use crate::app::{App, Reading};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::{Fresh, PathText, ReadQuery};
use crate::routes::box_office;
use crate::routes::orders::{owned, respond};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::shapes::IfNoneMatchParam;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default().route(routes!(show), Need::SellOrRead, Load::Exempt).original()
}

/// `GET /api/orders/:orderId`: returns one of the caller's orders. Staff get an order that their box office has issued
/// or held, with the tickets of all its dates. A key needs `sell` for that, and `read` for its user's own orders.
#[utoipa::path(
    get, path = "/api/orders/{id}", tag = "orders", security(("session" = [])), params(ReadQuery, IfNoneMatchParam),
    responses((status = 200, description = "The order", body = OrderView), (status = 304, description = "Not modified"))
)]
pub async fn show(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "orderId")?;
    let seen = app.read(freshness, |state| query::order(state, id)).await?;
    if let Some(order) = &seen.value {
        let reads_own = caller.check_scope(Need::Read);
        let is_buyer = order.user == caller.signed_in.user && reads_own.is_ok();
        if !is_buyer
            && box_office::is_of_box_office(order)
            && let Some(response) = box_office::respond_to_staff(&app, &caller, id, &headers).await?
        {
            return Ok(response);
        }
        reads_own?;
    }
    let order = owned(seen.value, &caller, seen.index)?;
    respond(&app, StatusCode::OK, id, Reading { value: Some(order), ..seen }, Some(&headers)).await
}

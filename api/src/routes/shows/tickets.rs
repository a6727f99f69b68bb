//! The tickets of one show.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::{Permission, StockClass};
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_model::choices;
use holdfast_model::tickets::TicketView;
use serde::Deserialize;
use utoipa::IntoParams;

use super::visibility::{as_seen_by, found, visible};
use crate::app::{App, Ledger};
use crate::extract::paging::LongListing;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, PathText, QueryOf, acting};
use crate::routes::tickets::Views;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::shapes::Problem;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct TicketsQuery {
    /// `available` (default), `locked` (with those offered to the next in line), `sold`, `withdrawn`, or
    /// `kept_sold` for the sold seats that are kept back.
    #[param(value_type = Option<choices::StockStatus>, inline)]
    status: Option<String>,
    /// `me`: only the caller's own. A page may then be short, and still have a next one.
    #[param(value_type = Option<choices::OwnSeller>, inline)]
    seller: Option<String>,
}

/// `GET /api/shows/:id/tickets`: returns the tickets of a show with one status: in an open show the cheapest first, in
/// an organised one in the order of the plan. Free standing tickets have no ids, and are not listed. Without `limit`
/// and `cursor` a page has up to 1,000. A show that was merged into another has available tickets only for `seller=me`.
#[utoipa::path(
    get, path = "/api/shows/{id}/tickets", tag = "shows", security((), ("session" = [])), params(TicketsQuery, PageQuery),
    responses(
        (status = 200, description = "A page of tickets", body = Vec<TicketView>),
        (status = 401, description = "`seller=me`, and nobody is signed in", body = Problem),
        (status = 403, description = "`seller=me`, and the API key does not have the scope `read`", body = Problem),
    )
)]
pub async fn list(
    State(app): State<App>,
    caller: Result<Caller, ApiError>,
    PathText(id): PathText,
    QueryOf(query): QueryOf<TicketsQuery>,
    LongListing(mut listing): LongListing,
) -> Result<Response, ApiError> {
    let (id, reader) = (path_id(&id, "id")?, caller.as_ref().ok().copied());
    let class = match query.status.as_deref() {
        None | Some("available") => StockClass::Free,
        Some("locked") => StockClass::Locked,
        Some("sold" | "kept_sold") => StockClass::Sold,
        Some("withdrawn") => StockClass::Withdrawn,
        Some(_) => {
            return Err(ApiError::bad_field(
                "status",
                "invalid",
                "status must be available, locked, sold, withdrawn or kept_sold",
            ));
        }
    };
    let seller = match query.seller.as_deref() {
        None => None,
        Some("me") => Some(acting::seller_in(&app, &caller?, id, Permission::View, listing.freshness).await?),
        Some(_) => return Err(ApiError::bad_field("seller", "invalid", "seller must be me")),
    };
    let now_ms = found(listing.read_first(&app, |state| visible(state, id, reader.as_ref())).await?)?.now_ms;
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let Page { mut rows, next } = match query.status.as_deref() {
            Some("kept_sold") => query::kept_sold_seats(state, id, after, limit)?,
            _ => query::tickets_of_show(state, id, class, now_ms, after, limit)?,
        };
        rows.retain(|(_, ticket)| seller.is_none_or(|seller| seller == ticket.seller));
        if let Some((_, ticket)) = rows.first().filter(|_| class == StockClass::Free && seller.is_none())
            && query::is_left_behind(state, &mut query::LastShow::default(), ticket)?
        {
            return Ok(Page { rows: Vec::new(), next: None });
        }
        let rows = rows.into_iter().map(|row| Ok((row.0, as_seen_by(state, row, reader.as_ref())?)));
        Ok(Page { rows: rows.collect::<Result<_, _>>()?, next })
    };
    let seen = listing.read_long(&app, find).await?;
    let views = Views::new(seen.version, seen.now_ms).read_by(reader.as_ref());
    Ok(listing.respond(&seen, |(id, ticket)| views.of(*id, ticket)))
}

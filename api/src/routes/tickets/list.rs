//! The list of tickets, with search, filters and pagination.

use axum::extract::{RawQuery, State};
use axum::response::Response;
use holdfast_intake::yes_no;
use holdfast_ledger::entities::{Permission, Ticket};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::query::{self, Cursor, Page, TicketFilter};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::choices;
use holdfast_model::tickets::TicketView;
use serde::Deserialize;
use utoipa::IntoParams;

use super::price::PriceRange;
use super::view::Views;
use crate::app::{App, Ledger};
use crate::extract::paging::LongListing;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, QueryOf, acting};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::shapes::Problem;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct ListQuery {
    /// Prefixes of words on the ticket.
    q: Option<String>,
    /// A seller's id, or `me`: all tickets of the caller, whatever their status. Other filters do not apply to them.
    seller: Option<String>,
    /// The exact name of an event, case-insensitive.
    event: Option<String>,
    /// The minimum price. Without `currency`, it is compared in each ticket's own currency.
    min_price: Option<String>,
    /// The maximum price.
    max_price: Option<String>,
    /// An ISO 4217 code, such as `USD`.
    currency: Option<String>,
    /// `true`: the tickets that buyers hold now, instead of those that can be bought. With `q` or `event` alone.
    #[param(value_type = Option<bool>)]
    held: Option<String>,
    /// `none`: only tickets that belong to no show. A page may then be short, and still have a next one.
    #[param(value_type = Option<choices::NoShow>, inline)]
    show: Option<String>,
}

impl ListQuery {
    fn filter(&self) -> Result<TicketFilter, ApiError> {
        let given = |text: &Option<String>| text.clone().filter(|text| !text.is_empty());
        let seller = given(&self.seller).map(|id| path_id(&id, "seller")).transpose()?;
        let (min, max, currency) = (given(&self.min_price), given(&self.max_price), given(&self.currency));
        let PriceRange { min, max, currency } = PriceRange::read(min.as_deref(), max.as_deref(), currency.as_deref())?;
        let held = given(&self.held).map(|word| yes_no::read(&word)).transpose();
        let held = held.map_err(|unread| ApiError::bad_field("held", "invalid", unread.message))?;
        Ok(TicketFilter {
            seller,
            // The word index finds an event's tickets without a full scan.
            search: given(&self.q).or_else(|| given(&self.event)),
            event_name: given(&self.event),
            price_min: min,
            price_max: max,
            currency,
            held: held.unwrap_or_default(),
        })
    }
}

/// Leaves out the tickets that a merge has left behind. No event announces the end of a merge, so the runs of ended sales
/// must not contain them. The original application's clients order one ticket at a time.
fn buyable(
    state: &Ledger,
    page: Page<(TicketId, Ticket)>,
    is_original: bool,
) -> Result<Page<(TicketId, Ticket)>, StoreError> {
    let (mut rows, mut shows) = (Vec::with_capacity(page.rows.len()), query::LastShow::default());
    for (id, ticket) in page.rows {
        let is_buyable = !query::is_left_behind(state, &mut shows, &ticket)?
            && (!is_original || query::sells_alone(state, id, &ticket)?);
        rows.extend(is_buyable.then_some((id, ticket)));
    }
    Ok(Page { rows, next: page.next })
}

/// `GET /api/tickets`: returns the tickets that can be bought now, except those of organised shows. `seller=me` lists
/// the caller's own, whatever their status. With `limit` or `cursor` the response is one page. Without both it has up
/// to 1,000 tickets, in the order of creation. Without any parameter, it leaves out those that cannot be ordered alone.
#[utoipa::path(
    get, path = "/api/tickets", tag = "tickets", security((), ("session" = [])), params(ListQuery, PageQuery),
    responses(
        (status = 200, description = "The tickets", body = Vec<TicketView>),
        (status = 401, description = "`seller=me`, and nobody is signed in", body = Problem),
        (status = 403, description = "`seller=me`, and the API key does not have the scope `read`", body = Problem),
    )
)]
pub async fn list(
    State(app): State<App>,
    caller: Result<Caller, ApiError>,
    QueryOf(query): QueryOf<ListQuery>,
    RawQuery(parameters): RawQuery,
    LongListing(listing): LongListing,
) -> Result<Response, ApiError> {
    let reader = caller.as_ref().ok().copied();
    let is_showless = match query.show.as_deref() {
        None | Some("") => false,
        Some("none") => true,
        Some(_) => {
            return Err(ApiError::bad_field(
                "show",
                "invalid",
                "show must be none; for a show's tickets use /api/shows/{id}/tickets",
            ));
        }
    };
    let narrowed = |mut page: Page<(TicketId, Ticket)>| {
        page.rows.retain(|(_, ticket)| !is_showless || ticket.show.is_none());
        page
    };
    let seen = if query.seller.as_deref() == Some("me") {
        let seller = acting::workplace(&app, &caller?, Permission::View, listing.freshness).await?;
        let find = |state: &Ledger, after: Option<&Cursor>, limit| match is_showless {
            true => query::tickets_without_show(state, seller, after, limit),
            false => query::tickets_of_seller(state, seller, after, limit),
        };
        listing.read_whole(&app, find).await?
    } else {
        let filter = query.filter()?;
        let is_original = parameters.is_none_or(|text| text.is_empty());
        let find = |state: &Ledger, after: Option<&Cursor>, limit| {
            buyable(state, narrowed(app.ended_sales.available(state, &filter, after, limit)?), is_original)
        };
        listing.read_whole(&app, find).await?
    };
    let views = Views::new(seen.version, seen.now_ms).read_by(reader.as_ref());
    Ok(listing.respond(&seen, |(id, ticket)| views.of(*id, ticket)))
}

//! Lists the holders of a season's seats, and writes to them.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Holders, Permission};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_model::choices::HolderGroup;
use holdfast_model::jobs::JobView;
use holdfast_model::seasons::{HolderView, RenewalState};
use serde::Deserialize;
use utoipa::IntoParams;

use super::access::permitted;
use super::in_orders::parts;
use super::submission::Submission;
use crate::app::{App, Ledger};
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, PathText, QueryOf, idempotency};
use crate::routes::shows::{changes, jobs};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::shapes::IdempotencyParam;

/// A step may read each seat of its orders on every date.
const STEP_ORDERS_MAX: usize = 10;
const GROUPS: &str = "Must be holders or renewals";

/// Returns whether a word names those who may renew, rather than the season's own holders.
fn names_renewals(word: &str) -> Option<bool> {
    HolderGroup::WORDS.contains(&word).then_some(word == "renewals")
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct HoldersQuery {
    /// `renewals`: the earlier seats that may be renewed in this season. By default `holders`: its own paid seats.
    #[param(value_type = Option<HolderGroup>, inline)]
    of: Option<String>,
}

/// `GET /api/seasons/:id/holders`: returns a row for each seat, the oldest order first. `limit` counts orders. For staff
/// who may find orders.
#[utoipa::path(
    get, path = "/api/seasons/{id}/holders", tag = "seasons", security(("session" = [])), params(HoldersQuery, PageQuery),
    responses((status = 200, description = "The seats of a page of orders", body = Vec<HolderView>))
)]
pub async fn holders(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    QueryOf(query): QueryOf<HoldersQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    let (id, of) = (path_id(&id, "id")?, query.of.as_deref().map_or(Some(false), names_renewals));
    let of_renewals = of.ok_or_else(|| ApiError::bad_field("of", "invalid", GROUPS))?;
    let dates = permitted(&app, &caller, id, Permission::FindOrders).await?;
    let group =
        if of_renewals { dates.season.renews.map(|renews| renews.holders) } else { Some(Holders::OfSeason(id)) };
    let find = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        let Some(group) = group else { return Ok(Page { rows: Vec::new(), next: None }) };
        let (page, mut rows) =
            (query::season_holders(state, id, group, after, limit.min(STEP_ORDERS_MAX))?, Vec::new());
        for (order_id, order, seats) in page.rows {
            let buyer = caller.buyer_of(state, order_id, &order)?;
            let mut views = Vec::new();
            for held in seats {
                let taken = of_renewals && query::is_taken_from_holder(state, &dates, &held)?;
                let [section, row, seat] = parts(held.labels);
                views.push(HolderView {
                    order_id,
                    show_id: order.shows[0],
                    name: buyer.name.clone(),
                    email: buyer.email.clone().filter(|email| !email.is_empty()),
                    section,
                    row,
                    seat,
                    category: held.category,
                    price_name: held.price_name,
                    renewal: RenewalState { renewed_by: held.renewed_by, taken },
                });
            }
            rows.push(views);
        }
        Ok(Page { rows, next: page.next })
    };
    let seen = listing.search(&app, find).await?;
    let page = Page { rows: seen.value.rows.concat(), next: seen.value.next };
    Ok(listing.respond_with_page(&page, seen.index, |view| view))
}

request! {
    #[schema(as = SeasonMessage)]
    pub struct MessageBody<'a> {
        /// Up to 2,000 characters, in several lines.
        message: Required<String>,
        /// `renewals`: invites those who can still renew a seat in this season. By default `holders`: its own.
        to: Option<HolderGroup>,
    }
}

/// `POST /api/seasons/:id/messages`: emails each payer once. It counts as a message of the first coming date. For staff
/// who may change shows.
#[utoipa::path(
    post, path = "/api/seasons/{id}/messages", tag = "seasons", security(("session" = [])), params(IdempotencyParam),
    request_body = MessageBody,
    responses((
        status = 202, description = "The job", body = JobView,
        headers(("Location" = String, description = "The jobs of that date")),
    ))
)]
pub async fn message_holders(caller: Caller, request: Submission) -> Result<Response, ApiError> {
    let Submission { app, id, headers, body, .. } = request;
    let (season, sent, mut errors) = (path_id(&id, "id")?, body.parse_known::<MessageBody>()?, FieldErrors::default());
    let message = changes::required_message(sent.message, &mut errors);
    let invites = errors.optional(sent.to, |raw| names_renewals(&fields::text(raw)?), "to", GROUPS) == Some(true);
    let command =
        Command::MessageHolders { season, message: errors.settle(Some(message))?, invites, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let Reply::ShowJob { show, .. } = done.reply else { unreachable!("a message replies with its job") };
    jobs::accepted(&app, show, &done).await
}

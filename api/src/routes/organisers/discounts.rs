//! An organiser's discounts, for staff who may set prices.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{CodeChange, Command, DiscountChange, DiscountFields};
use holdfast_ledger::entities::{Discount, DiscountCode, Permission, Reduction, TaxRate};
use holdfast_ledger::id::{DiscountId, UserId};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::discounts::{CodeView, DiscountView};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::IntoParams;

use super::discount_bodies::{ChangeBody, DiscountBody, EndedCodesBody, NewCodesBody};
use crate::app::steps::Reach;
use crate::app::{App, Done, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::paging::{PAGES_MAX, Paging};
use crate::extract::session::Caller;
use crate::extract::{Fresh, Limited, PageQuery, PathText, QueryOf, ReadQuery, acting, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{json, located, marked};
use crate::wire::shapes::{IdempotencyParam, Problem};

/// A page of the list ends with the discount at which it has this many codes.
const CODES_PER_PAGE: usize = 20_000;

fn view(id: DiscountId, discount: Discount, codes: Vec<DiscountCode>) -> DiscountView {
    let (percent, amount, currency) = match discount.reduction {
        Reduction::Percent { thousandths } => (Some(TaxRate(thousandths).to_string()), None, None),
        Reduction::Amount { minor, currency } => (None, Some(Price::new(minor, currency)), Some(currency)),
    };
    let codes = codes.into_iter().filter(|row| !row.code.is_empty());
    DiscountView {
        id,
        name: discount.name,
        percent,
        amount,
        currency,
        limit: discount.limit,
        until: discount.until_ms.map(rfc3339),
        production_id: discount.production,
        categories: discount.categories,
        codes: codes
            .map(|row| CodeView { code: String::from(&*row.code), taken: row.taken, ended: row.tagged.ended.is_some() })
            .collect(),
    }
}

fn find(state: &Ledger, organiser: UserId, id: DiscountId) -> Result<Option<DiscountView>, StoreError> {
    let Some(discount) = query::discount(state, organiser, id)? else { return Ok(None) };
    Ok(Some(view(id, discount, query::discount_codes(state, id)?)))
}

fn page(
    state: &Ledger,
    organiser: UserId,
    search: &str,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<DiscountView>, StoreError> {
    let Page { rows: discounts, mut next } = query::discounts(state, organiser, search, after, limit)?;
    let mut rows = Vec::new();
    let mut codes_read = 0;
    for (id, discount) in discounts {
        if codes_read >= CODES_PER_PAGE {
            next = query::discounts(state, organiser, search, after, rows.len())?.next;
            break;
        }
        let codes = query::discount_codes(state, id)?;
        codes_read += codes.len();
        rows.push(view(id, discount, codes));
    }
    Ok(Page { rows, next })
}

fn respond(status: StatusCode, seen: Reading<Option<DiscountView>>) -> Result<Response, ApiError> {
    let view = seen.value.ok_or_else(|| ApiError::not_found("discount_not_found").log_index(seen.index))?;
    Ok(json(status, &view, seen.index))
}

/// Returns the organiser whose discounts the caller may see and change.
async fn organiser(app: &App, caller: &Caller, freshness: Consistency) -> Result<UserId, ApiError> {
    acting::workplace(app, caller, Permission::Shows, freshness).await
}

/// Responds with the discount that a command has created or changed.
async fn saved(app: &App, caller: &Caller, status: StatusCode, done: &Done) -> Result<Response, ApiError> {
    let Reply::Discount { organiser, discount } = done.reply else { unreachable!("the reply names the discount") };
    // The ledger replays a command for its key, also to somebody who has left the staff since.
    let read = |state: &Ledger| match query::may(state, caller.principal(), organiser, Permission::Shows)? {
        true => find(state, organiser, discount),
        false => Ok(None),
    };
    let response = marked(respond(status, app.read_own(done.index, read).await?)?, done.replayed);
    Ok(match status {
        StatusCode::CREATED => located(response, &format!("/api/organisers/me/discounts/{discount}")),
        _ => response,
    })
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct DiscountsQuery {
    /// The beginnings of words in a discount's name, or one of its codes.
    q: Option<String>,
    /// `false`: `codes` is empty in each discount.
    codes: Option<bool>,
}

/// `GET /api/organisers/me/discounts`: returns the discounts of the organiser for whom the caller works, the newest
/// first. A page ends early once it has 20,000 codes. That of a search may be short, and still have a next one.
#[utoipa::path(
    get, path = "/api/organisers/me/discounts", tag = "organisers", security(("session" = [])), params(DiscountsQuery, PageQuery),
    responses(
        (status = 200, description = "A page of discounts", body = Vec<DiscountView>),
    )
)]
pub async fn list_discounts(
    State(app): State<App>,
    caller: Caller,
    QueryOf(asked): QueryOf<DiscountsQuery>,
    paging: Paging,
) -> Result<Response, ApiError> {
    let organiser = organiser(&app, &caller, paging.freshness).await?;
    let search = asked.q.as_deref().unwrap_or_default().trim();
    if asked.codes != Some(false) {
        let read = |state: &Ledger, after: Option<&Cursor>, limit| page(state, organiser, search, after, limit);
        return Ok(paging.respond(&paging.read(&app, read).await?, |view| view));
    }
    let reach = Reach { after: paging.after.as_ref(), rows_max: paging.limit, pages_max: PAGES_MAX };
    let read = |state: &Ledger, after: Option<&Cursor>, limit| query::discounts(state, organiser, search, after, limit);
    let seen = app.search(paging.freshness, reach, read).await?;
    Ok(paging.respond(&seen, |(id, discount)| view(*id, discount.clone(), Vec::new())))
}

/// `POST /api/organisers/me/discounts`: creates a discount with its codes. It lowers standard prices and their steps, but
/// no concession, price with a code, resale or offer from a waiting list.
#[utoipa::path(
    post, path = "/api/organisers/me/discounts", tag = "organisers", security(("session" = [])),
    params(IdempotencyParam), request_body = DiscountBody,
    responses(
        (
            status = 201, description = "The discount", body = DiscountView,
            headers(("Location" = String, description = "The discount")),
        ),
        (status = 404, description = "There is no such production", body = Problem),
        (status = 409, description = "The organiser has one of the codes, or would have too many codes or discounts", body = Problem),
    )
)]
pub async fn create_discount(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (discount, codes) = body.parse_known::<DiscountBody>()?.read()?;
    limited.bulk_rows(&app, &caller, codes.len()).await?;
    let command = Command::CreateDiscount { discount: Box::new(discount), codes, tagged: Default::default() };
    let request = idempotency::request_with_body(&headers, &body, |body| [b"discount", body].concat());
    let done = idempotency::once_for(&app, &caller, &headers, &request, command).await??;
    saved(&app, &caller, StatusCode::CREATED, &done).await
}

/// `GET /api/organisers/me/discounts/:id`: returns a discount, with the uses of its codes.
#[utoipa::path(
    get, path = "/api/organisers/me/discounts/{id}", tag = "organisers", security(("session" = [])), params(ReadQuery),
    responses(
        (status = 200, description = "The discount", body = DiscountView),
    )
)]
pub async fn show_discount(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let (id, organiser) = (path_id(&id, "id")?, organiser(&app, &caller, freshness).await?);
    respond(StatusCode::OK, app.read(freshness, |state| find(state, organiser, id)).await?)
}

/// `PATCH /api/organisers/me/discounts/:id`: changes the fields that are sent. Tickets that are locked or sold keep their
/// prices.
#[utoipa::path(
    patch, path = "/api/organisers/me/discounts/{id}", tag = "organisers", security(("session" = [])),
    params(IdempotencyParam), request_body = ChangeBody,
    responses(
        (status = 200, description = "The discount", body = DiscountView),
        (status = 404, description = "There is no such discount or production", body = Problem),
        (status = 409, description = "A code has more tickets than the limit", body = Problem),
    )
)]
pub async fn change_discount(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<ChangeBody, DiscountView>();
    let sent = body.parse_known::<ChangeBody>()?;
    let id = path_id(&id, "id")?;
    let organiser = organiser(&app, &caller, Consistency::Linearizable).await?;
    let seen = app.read(Consistency::Linearizable, |state| query::discount(state, organiser, id)).await?;
    let stored = seen.value.ok_or_else(|| ApiError::not_found("discount_not_found").log_index(seen.index))?;
    let (change, tagged) = sent.read(&stored)?;
    let command = Command::ChangeDiscount { discount: id, change, tagged };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    saved(&app, &caller, StatusCode::OK, &done).await
}

fn change_of_codes(discount: DiscountId, codes: CodeChange) -> Command {
    let tagged = DiscountFields { codes: Some(codes), ..DiscountFields::default() };
    Command::ChangeDiscount { discount, change: DiscountChange::default(), tagged }
}

/// `POST /api/organisers/me/discounts/:id/codes`: adds codes to a discount, all or none.
#[utoipa::path(
    post, path = "/api/organisers/me/discounts/{id}/codes", tag = "organisers", security(("session" = [])),
    params(IdempotencyParam), request_body = NewCodesBody,
    responses(
        (status = 200, description = "The discount", body = DiscountView),
        (status = 409, description = "The organiser has one of the codes, or would have too many", body = Problem),
    )
)]
pub async fn add_discount_codes(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let codes = body.parse_known::<NewCodesBody>()?.read()?;
    let id: DiscountId = path_id(&id, "id")?;
    limited.bulk_rows(&app, &caller, codes.len()).await?;
    let covered = |body: &[u8]| [b"codes", &id.as_bytes()[..], body].concat();
    let request = idempotency::request_with_body(&headers, &body, covered);
    let command = change_of_codes(id, CodeChange::Add(codes));
    let done = idempotency::once_for(&app, &caller, &headers, &request, command).await??;
    saved(&app, &caller, StatusCode::OK, &done).await
}

/// `POST /api/organisers/me/discounts/:id/codes/end`: ends some codes of a discount, all or none. Tickets that are locked
/// or sold keep their prices.
#[utoipa::path(
    post, path = "/api/organisers/me/discounts/{id}/codes/end", tag = "organisers", security(("session" = [])),
    params(IdempotencyParam), request_body = EndedCodesBody,
    responses(
        (status = 200, description = "The discount", body = DiscountView),
    )
)]
pub async fn end_discount_codes(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let codes = body.parse_known::<EndedCodesBody>()?.read()?;
    let command = change_of_codes(path_id(&id, "id")?, CodeChange::End(codes));
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    saved(&app, &caller, StatusCode::OK, &done).await
}

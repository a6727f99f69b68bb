//! An organiser's discounts, for staff who may set prices. Requires cluster version 10.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Command, DiscountChange};
use holdfast_ledger::entities::{Discount, DiscountCode, Permission, Reduction, TaxRate};
use holdfast_ledger::id::{DiscountId, UserId};
use holdfast_ledger::limits::{
    CATEGORIES_PER_SHOW_MAX, CATEGORY_NAME_CHARS_MAX, CODES_PER_DISCOUNT_MAX, DISCOUNT_NAME_CHARS_MAX,
};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::secret::Secret;
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::ToSchema;

use crate::app::{App, Done, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{Fresh, Limited, PageQuery, PathText, ReadQuery, acting, idempotency};
use crate::model::discounts::{CodeView, DiscountView};
use crate::routes::shows::questions::lines;
use crate::versions;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{self, FieldErrors, Members, Raw, changed, path_id};
use crate::wire::headers::{json, located, marked};
use crate::wire::shapes::{Amount, CurrencyCode, EntityId, IdempotencyParam, Problem, Time};

/// The characters of random codes. None is easily taken for another.
const ALPHABET: &[u8] = b"23456789ABCDEFGHJKMNPQRSTUVWXYZ";
/// About 49 bits.
const RANDOM_CODE_CHARS: usize = 10;
/// A page of the list ends with the discount at which it has this many codes.
const CODES_PER_PAGE: usize = 20_000;

/// A discount. Give `percent`, or `amount` with `currency`; and `codes` or `generate`.
#[derive(Deserialize, ToSchema)]
#[schema(as = NewDiscount, example = json!({"name": "Speakers", "percent": 100, "generate": 30, "limit": 1}))]
#[serde(rename_all = "camelCase")]
struct DiscountBody<'a> {
    /// Up to 60 characters. Buyers see it.
    #[serde(borrow)]
    #[schema(value_type = String)]
    name: Raw<'a>,
    /// It comes off each ticket. Above 0 and at most 100, with up to three decimals.
    #[schema(value_type = Option<Amount>)]
    percent: Raw<'a>,
    /// It comes off each ticket, in shows that sell in `currency`.
    #[schema(value_type = Option<Amount>)]
    amount: Raw<'a>,
    #[schema(value_type = Option<CurrencyCode>)]
    currency: Raw<'a>,
    /// 1 to 1,000. Letter case, accents and surrounding spaces are ignored.
    #[schema(value_type = Option<Vec<String>>)]
    codes: Raw<'a>,
    /// The number of random codes.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 1000)]
    generate: Raw<'a>,
    /// The most tickets that are locked or sold with each code, over all dates.
    #[schema(value_type = Option<u32>)]
    limit: Raw<'a>,
    /// Its codes can be used before then.
    #[schema(value_type = Option<Time>)]
    until: Raw<'a>,
    /// Without it, the discount is for all of the organiser's shows.
    #[schema(value_type = Option<EntityId>)]
    production_id: Raw<'a>,
    /// The names of the categories that it is for. Without any, it is for all.
    #[schema(value_type = Option<Vec<String>>)]
    categories: Raw<'a>,
}

impl Members for DiscountBody<'_> {}

/// The new limit or end of a discount. `null` removes one.
#[derive(Deserialize, ToSchema)]
#[schema(as = DiscountChange, example = json!({"limit": 2}))]
struct ChangeBody<'a> {
    #[serde(borrow, default, deserialize_with = "fields::given")]
    #[schema(value_type = Option<u32>)]
    limit: Raw<'a>,
    /// A time that has passed ends the discount.
    #[serde(borrow, default, deserialize_with = "fields::given")]
    #[schema(value_type = Option<Time>)]
    until: Raw<'a>,
}

impl Members for ChangeBody<'_> {}

fn read_limit(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<u32> {
    raw.and_then(|_| errors.number(raw, "limit", 0..=u32::MAX))
}

fn random_code() -> Secret {
    let character = |_| char::from(ALPHABET[rand::random_range(0..ALPHABET.len())]);
    (0..RANDOM_CODE_CHARS).map(character).collect::<String>().as_str().into()
}

impl DiscountBody<'_> {
    fn reduction(&self, errors: &mut FieldErrors) -> Option<Reduction> {
        if self.percent.is_some() == self.amount.is_some() {
            let code = if self.percent.is_some() { "ambiguous" } else { "required" };
            errors.add("percent", code, "Give either a percentage or an amount");
            return None;
        }
        if self.percent.is_some() {
            let rate = fields::scalar(self.percent).and_then(|text| text.parse::<TaxRate>().ok());
            let rate = errors.require(rate, "percent", "Must be a percentage such as 20 or 12.5")?;
            return Some(Reduction::Percent { thousandths: rate.0 });
        }
        let currency = fields::text(self.currency).and_then(|code| code.parse::<Currency>().ok());
        let currency = errors.require(currency, "currency", "Currency must be an ISO 4217 code such as USD")?;
        let minor = fields::decimal(self.amount).and_then(|it| it.to_minor(currency).ok()).filter(|minor| *minor > 0);
        let minor = errors.require(minor, "amount", "Must be an amount above 0, such as 10.50")?;
        Some(Reduction::Amount { minor, currency })
    }

    fn codes(&self, errors: &mut FieldErrors) -> Option<Vec<Secret>> {
        if self.codes.is_some() == self.generate.is_some() {
            let code = if self.codes.is_some() { "ambiguous" } else { "required" };
            errors.add("codes", code, "Give either your own codes or a number of random ones");
            return None;
        }
        if self.generate.is_some() {
            let count = errors.number(self.generate, "generate", 1..=CODES_PER_DISCOUNT_MAX as u32)?;
            return Some((0..count).map(|_| random_code()).collect());
        }
        let sent = fields::array(self.codes, CODES_PER_DISCOUNT_MAX);
        let codes =
            sent.and_then(|all| all.into_iter().map(|raw| Some(fields::text(Some(raw))?.trim().into())).collect());
        errors.require(codes, "codes", "Must be a list of 1 to 1,000 strings")
    }

    fn read(&self) -> Result<(Discount, Vec<Secret>), ApiError> {
        let mut errors = FieldErrors::default();
        let name = errors.line(self.name, "name", DISCOUNT_NAME_CHARS_MAX);
        let (reduction, codes) = (self.reduction(&mut errors), self.codes(&mut errors));
        let read_names = |raw| lines(raw, CATEGORIES_PER_SHOW_MAX, CATEGORY_NAME_CHARS_MAX);
        let categories = errors.optional(self.categories, read_names, "categories", "Must be names of categories");
        let (limit, until_ms) = (read_limit(self.limit, &mut errors), errors.time_ms(self.until, "until", None));
        let production = errors.optional(self.production_id, fields::id, "productionId", "Must be a production's id");
        let ((name, reduction), codes) = errors.settle(name.zip(reduction).zip(codes))?;
        let (categories, tagged) = (categories.unwrap_or_default(), Default::default());
        Ok((Discount { name, reduction, limit, until_ms, production, categories, tagged }, codes))
    }
}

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
        codes: codes.map(|row| CodeView { code: String::from(&*row.code), taken: row.taken }).collect(),
    }
}

fn find(state: &Ledger, organiser: UserId, id: DiscountId) -> Result<Option<DiscountView>, StoreError> {
    let Some(discount) = query::discount(state, organiser, id)? else { return Ok(None) };
    Ok(Some(view(id, discount, query::discount_codes(state, id)?)))
}

fn page(
    state: &Ledger,
    organiser: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<DiscountView>, StoreError> {
    let Page { rows: discounts, mut next } = query::discounts(state, organiser, after, limit)?;
    let mut rows = Vec::new();
    let mut codes_read = 0;
    for (id, discount) in discounts {
        if codes_read >= CODES_PER_PAGE {
            next = query::discounts(state, organiser, after, rows.len())?.next;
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
    let organiser = acting::workplace(app, caller, Permission::Shows, freshness).await?;
    versions::require_discounts(app.cluster_version()).map_err(|refusal| refused(&refusal, 0))?;
    Ok(organiser)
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

/// `GET /api/organisers/me/discounts`: returns the discounts of the organiser for whom the caller works, the newest
/// first. A page ends early once it has 20,000 codes. Requires cluster version 10.
#[utoipa::path(
    get, path = "/api/organisers/me/discounts", tag = "organisers", security(("session" = [])), params(PageQuery),
    responses(
        (status = 200, description = "A page of discounts", body = Vec<DiscountView>),
        (status = 409, description = "The cluster's version is below 10", body = Problem),
    )
)]
pub async fn list_discounts(State(app): State<App>, caller: Caller, paging: Paging) -> Result<Response, ApiError> {
    let organiser = organiser(&app, &caller, paging.freshness).await?;
    let read = |state: &Ledger, after: Option<&Cursor>, limit| page(state, organiser, after, limit);
    Ok(paging.respond(&paging.read(&app, read).await?, |view| view))
}

/// `POST /api/organisers/me/discounts`: creates a discount with its codes. It lowers standard prices and their steps, but
/// no concession, price with a code, resale or offer from a waiting list. Requires cluster version 10.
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
    let request =
        idempotency::request_with_body(&app, &caller, &headers, &body, |body| [b"discount", body].concat()).await?;
    let done = idempotency::once_for(&app, &caller, &headers, &request, command).await??;
    saved(&app, &caller, StatusCode::CREATED, &done).await
}

/// `GET /api/organisers/me/discounts/:id`: returns a discount, with the uses of its codes. Requires cluster version 10.
#[utoipa::path(
    get, path = "/api/organisers/me/discounts/{id}", tag = "organisers", security(("session" = [])), params(ReadQuery),
    responses(
        (status = 200, description = "The discount", body = DiscountView),
        (status = 409, description = "The cluster's version is below 10", body = Problem),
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

/// `PATCH /api/organisers/me/discounts/:id`: changes a discount's limit or end. Locked orders keep their prices.
/// Requires cluster version 10.
#[utoipa::path(
    patch, path = "/api/organisers/me/discounts/{id}", tag = "organisers", security(("session" = [])),
    params(IdempotencyParam), request_body = ChangeBody,
    responses(
        (status = 200, description = "The discount", body = DiscountView),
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
    let (body, mut errors) = (body.without_read_only::<ChangeBody, DiscountView>(), FieldErrors::default());
    let sent = body.parse_known::<ChangeBody>()?;
    let change = DiscountChange {
        limit: changed(sent.limit, |raw| read_limit(raw, &mut errors)),
        until_ms: changed(sent.until, |raw| errors.time_ms(raw, "until", None)),
    };
    let (discount, change) = (path_id(&id, "id")?, errors.settle(Some(change))?);
    let command = Command::ChangeDiscount { discount, change, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    saved(&app, &caller, StatusCode::OK, &done).await
}

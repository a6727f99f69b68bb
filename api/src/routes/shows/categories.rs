//! The categories of an organised show: one stock each, with a standard price and named ones.

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::moment::Zone;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{NewCategory, PriceTerms, PricedCategory};
use holdfast_ledger::entities::{Category, PriceFields, PriceRules, Show, TaxRate};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{CAPACITY_MAX, CATEGORY_NAME_CHARS_MAX, NAMED_PRICES_MAX, PRICE_NAME_CHARS_MAX};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::storage::codec;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use serde_json::value::RawValue;
use utoipa::ToSchema;

use super::body::tax_rate;
use super::productions::AllDatesQuery;
use super::visibility::own_show;
use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::change::{RawObject, keep_omitted, raw};
use crate::extract::session::Caller;
use crate::extract::{PathText, PathTexts, QueryOf, idempotency};
use crate::model::shows::CategoryView;
use crate::routes::price_codes::{Audience, read_code};
use crate::routes::tickets::price_or_free;
use crate::versions;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Members, Raw, path_id};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{Amount, IdempotencyParam, Time};

/// The fields of a category.
#[derive(Deserialize, ToSchema)]
#[schema(as = NewCategory, example = json!({"name": "Standing", "price": 32.5, "capacity": 2000}))]
#[serde(rename_all = "camelCase")]
pub struct CategoryBody<'a> {
    /// Unique in the show; up to 60 characters.
    #[serde(borrow)]
    #[schema(value_type = String)]
    name: Raw<'a>,
    /// The standard price. It may be 0.
    #[schema(value_type = Amount)]
    price: Raw<'a>,
    /// With a capacity the category is standing; without one it is seated. The kind cannot change later.
    #[schema(value_type = Option<u32>, maximum = 1_000_000)]
    capacity: Raw<'a>,
    /// Up to 8 additional prices, which share the category's stock.
    #[serde(borrow, default)]
    #[schema(value_type = Option<Vec<NamedPriceBody>>)]
    prices: Option<Vec<&'a RawValue>>,
    /// `true`: only buyers who name the category get its tickets, as for wheelchair spaces. That is the default for a
    /// name with "wheelchair" or "accessible".
    #[schema(value_type = Option<bool>)]
    by_name_only: Raw<'a>,
    /// The tax that all its prices include, in percent, such as `"7.7"`. The default is the show's rate.
    #[schema(value_type = Option<String>)]
    tax_rate: Raw<'a>,
    /// `true`: the category is hidden, and sells only at its prices with codes.
    #[schema(value_type = Option<bool>)]
    code_only: Raw<'a>,
}

impl Members for CategoryBody<'_> {}

#[derive(Deserialize, ToSchema)]
#[schema(as = NewNamedPrice)]
#[serde(rename_all = "camelCase")]
struct NamedPriceBody<'a> {
    /// Such as "Reduced"; up to 30 characters.
    #[serde(borrow)]
    #[schema(value_type = String)]
    name: Raw<'a>,
    #[schema(value_type = Amount)]
    price: Raw<'a>,
    /// It can be locked from then on. With a code, this may be before the show's sale starts.
    #[schema(value_type = Option<Time>)]
    from: Raw<'a>,
    /// It can be locked before then. A lock keeps its price afterwards.
    #[schema(value_type = Option<Time>)]
    until: Raw<'a>,
    /// `true`: `until` keeps its distance to the show's start, in a move and on other dates. `false`: it is a fixed time.
    /// By default, an end from two days before the start follows it. Requires cluster version 8.
    #[schema(value_type = Option<bool>)]
    follows_start: Raw<'a>,
    /// `true`: a concession, which only a buyer who chooses it gets. Requires cluster version 8.
    #[schema(value_type = Option<bool>)]
    by_name_only: Raw<'a>,
    /// The maximum number of tickets that are locked or sold at it.
    #[schema(value_type = Option<u32>, maximum = 1_000_000)]
    limit: Raw<'a>,
    /// Only buyers who give this code see the price or get it; up to 40 characters. Letter case is ignored.
    #[schema(value_type = Option<String>)]
    code: Raw<'a>,
    /// Renames a price, which keeps its count of tickets. A price with a new name otherwise counts from 0.
    #[schema(value_type = Option<String>)]
    previous_name: Raw<'a>,
}

impl Members for NamedPriceBody<'_> {
    const READ_ONLY: &'static [&'static str] = &["left", "needsCode", "closed"];
}

impl NamedPriceBody<'_> {
    fn terms(&self, zone: Option<&Zone>, errors: &mut FieldErrors) -> PriceTerms {
        let rules = PriceRules {
            from_ms: errors.time_ms(self.from, "from", zone),
            until_ms: errors.time_ms(self.until, "until", zone),
            limit: self.limit.and_then(|_| errors.number(self.limit, "limit", 0..=CAPACITY_MAX)),
            code: new_code(self.code, errors),
            tagged: PriceFields {
                by_name_only: errors.flag(self.by_name_only, "byNameOnly").then_some(()),
                follows_start: self.follows_start.map(|_| errors.flag(self.follows_start, "followsStart")),
            },
        };
        let previous_name =
            self.previous_name.and_then(|_| errors.line(self.previous_name, "previousName", PRICE_NAME_CHARS_MAX));
        PriceTerms { rules, previous_name }
    }
}

/// Reads the code of a price. One that nobody can see or type is rejected, because the price must not become public.
fn new_code(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<String> {
    if fields::text(raw).is_some_and(|code| !code.is_empty() && tidy(&code).is_empty()) {
        errors.add("code", "invalid", "A code needs visible characters; leave it empty for a public price");
    }
    read_code(raw, errors)
}

/// Returns a change of a category with the members that it omits, also those of its named prices.
fn whole(change: &JsonBody, (id, category): (CategoryId, &Category), show: &Show) -> JsonBody {
    let mut saved = Audience::organiser(0).category(id, category, show);
    // Unless the organiser has chosen, this depends on the new end.
    saved
        .prices
        .iter_mut()
        .zip(&category.prices)
        .for_each(|(view, it)| view.follows_start = it.rules.tagged.follows_start);
    // The default depends on the name, and is only for a new category.
    saved.by_name_only.get_or_insert(false);
    let change = change.edited(|change| {
        // A seated category is read with the number of its seats.
        let is_as_read = change.contains_key("seated")
            || change.get("capacity").is_none_or(|it| it.get().parse() == Ok(saved.capacity));
        if saved.seated && is_as_read {
            change.insert("capacity".into(), raw(&()));
        }
        let Some(Ok(mut prices)) = change.get("prices").map(|it| serde_json::from_str::<Vec<RawObject>>(it.get()))
        else {
            return;
        };
        for price in &mut prices {
            let before = ["previousName", "name"].into_iter().find_map(|member| {
                let name = normalised(&fields::text(price.get(member).map(|name| &**name))?);
                saved.prices.iter().find(|it| normalised(&it.name) == name)
            });
            keep_omitted(price, &raw(&before));
        }
        change.insert("prices".into(), raw(&prices));
    });
    change.over::<CategoryBody, _>(&saved)
}

impl CategoryBody<'_> {
    fn read(&self, app: &App, show: &Show, default_rate: TaxRate) -> Result<PricedCategory, ApiError> {
        let (currency, zone) = (show.currency, show.details.zone.as_deref().and_then(|name| Zone::read(name).ok()));
        let mut errors = FieldErrors::default();
        let name = errors.line(self.name, "name", CATEGORY_NAME_CHARS_MAX);
        let price = price_or_free(app, self.price, currency, &mut errors);
        let capacity = self.capacity.and_then(|_| errors.number(self.capacity, "capacity", 0..=CAPACITY_MAX));
        let is_wheelchair = name.as_deref().is_some_and(holdfast_intake::display::names_wheelchair_spaces);
        let by_name_only = self.by_name_only.map_or(is_wheelchair, |_| errors.flag(self.by_name_only, "byNameOnly"));
        let sent = self.prices.as_deref().unwrap_or_default();
        if sent.len() > NAMED_PRICES_MAX {
            errors.add("prices", "invalid", format!("A category has at most {NAMED_PRICES_MAX} named prices"));
        }
        let named = |price: NamedPriceBody, errors: &mut FieldErrors| {
            let name = errors.line(price.name, "name", PRICE_NAME_CHARS_MAX);
            let amount = price_or_free(app, price.price, currency, errors);
            let mut terms = price.terms(zone.as_ref(), errors);
            // An older cluster takes a price as it was read, with the default.
            if !versions::has_price_meanings(app.cluster_version()) {
                let sent = terms.rules.tagged.follows_start.take();
                terms.rules.tagged.follows_start =
                    sent.filter(|_| sent != terms.rules.follows_start(show.details.starts_ms));
            }
            Some((name.zip(amount)?, terms))
        };
        let prices = sent.iter().take(NAMED_PRICES_MAX).enumerate();
        let (prices, terms) = prices.filter_map(|(at, price)| errors.element("prices", at, price, named)).unzip();
        let (tax_rate, code_only) =
            (tax_rate(self.tax_rate, &mut errors).unwrap_or(default_rate), errors.flag(self.code_only, "codeOnly"));
        let (name, price) = errors.settle(name.zip(price))?;
        let new = NewCategory { name, price, prices, capacity, by_name_only };
        Ok(PricedCategory { new, tax_rate, code_only, terms })
    }
}

/// `POST /api/shows/:id/categories`: adds a category. With `capacity` it is standing; otherwise add its seats next.
#[utoipa::path(
    post, path = "/api/shows/{id}/categories", tag = "shows", security(("session" = [])),
    params(AllDatesQuery, IdempotencyParam),
    request_body = CategoryBody, responses((status = 201, description = "The category", body = CategoryView))
)]
pub async fn create(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    QueryOf(query): QueryOf<AllDatesQuery>,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    put(&app, &caller, &headers, (path_id(&id, "id")?, None), body, query.is_set()).await
}

/// `PUT /api/shows/:id/categories/:categoryId`: changes a category. `prices` lists all named prices that stay, and
/// each keeps the members that it omits. Locked and sold tickets keep their price.
#[utoipa::path(
    put, path = "/api/shows/{id}/categories/{categoryId}", tag = "shows", security(("session" = [])),
    params(AllDatesQuery, IdempotencyParam), request_body = CategoryBody,
    responses((status = 200, description = "The changed category", body = CategoryView))
)]
pub async fn change(
    State(app): State<App>,
    caller: Caller,
    PathTexts(id, category): PathTexts,
    QueryOf(query): QueryOf<AllDatesQuery>,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let ids = (path_id(&id, "id")?, Some(path_id(&category, "categoryId")?));
    put(&app, &caller, &headers, ids, body, query.is_set()).await
}

async fn put(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    (show, category): (ShowId, Option<CategoryId>),
    body: JsonBody,
    all_dates: bool,
) -> Result<Response, ApiError> {
    body.check_members::<CategoryBody, CategoryView>()?;
    let own = own_show(app, caller, show).await?;
    let request = codec::encode(&(show, category, all_dates, body.bytes()));
    let body = match category {
        Some(id) => {
            let saved = app.read(Consistency::Stale, |state| query::category(state, id)).await?.value;
            let saved = saved.filter(|it| it.show == show).ok_or_else(|| ApiError::not_found("category_not_found"))?;
            whole(&body, (id, &saved), &own)
        }
        None => body,
    };
    let default_rate = if category.is_none() { own.tax_rate() } else { TaxRate::ZERO };
    let priced = body.parse_known::<CategoryBody>()?.read(app, &own, default_rate)?;
    let command = priced.command(show, category, all_dates, app.cluster_version());
    let done = idempotency::once_for(app, caller, headers, &request, command).await??;
    let (&Reply::Category { category: id, .. }, kept) = done.reply.split_kept() else {
        unreachable!("a command on a category replies with its id")
    };
    let seen = app.read_own(done.index, |state| query::category(state, id)).await?;
    let row = seen.value.ok_or_else(|| ApiError::not_found("category_not_found"))?;
    let status = if category.is_some() { StatusCode::OK } else { StatusCode::CREATED };
    let view = CategoryView { kept_dates: kept.to_vec(), ..Audience::organiser(done.now_ms).category(id, &row, &own) };
    Ok(marked(json(status, &view, seen.index), done.replayed))
}

//! The categories of an organised show: one stock each, with a standard price and named ones.

use axum::extract::State;
use axum::response::Response;
use holdfast_intake::moment::Zone;
use holdfast_intake::text::tidy;
use holdfast_ledger::command::{CategoryEdit, Command, Edit, NewCategory, PriceEdit, PricedCategory};
use holdfast_ledger::entities::{Days, Show, TaxRate};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::limits::{
    CAPACITY_MAX, CATEGORY_NAME_CHARS_MAX, DAYS_MAX, NAMED_PRICES_MAX, PRICE_NAME_CHARS_MAX, SET_SIZES,
};
use holdfast_ledger::money::Decimal;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::secret::Secret;
use holdfast_ledger::storage::codec;
use holdfast_ledger::version::is_raised;
use holdfast_model::shows::CategoryView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};

use super::body::{TICKETS_PER_BUYER_MAX, tax_rate};
use super::productions::AllDatesQuery;
use super::slots::{self, EntryBody};
use super::visibility::own_show;
use crate::app::{App, Done};
use crate::extract::body::JsonBody;
use crate::extract::change::{RawObject, change_schema};
use crate::extract::precondition::if_match;
use crate::extract::session::Caller;
use crate::extract::{PathText, PathTexts, QueryOf, idempotency};
use crate::routes::price_codes::{Audience, read_code};
use crate::routes::tickets::price_or_free;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{self, FieldErrors, Raw, changed, path_id, request};
use crate::wire::headers::{Tag, json, marked};
use crate::wire::shapes::{Amount, IdempotencyParam, Time};

request! {
    /// The fields of a category.
    #[schema(as = NewCategory, example = json!({"name": "Standing", "price": 32.5, "capacity": 2000}))]
    #[serde(rename_all = "camelCase")]
    pub struct CategoryBody<'a> {
        /// Unique in the show; up to 60 characters.
        #[serde(default, deserialize_with = "fields::given")]
        #[schema(required = true)]
        name: Required<String>,
        /// The standard price. It may be 0.
        #[serde(default, deserialize_with = "fields::given")]
        #[schema(required = true)]
        price: Required<Amount>,
        /// With a capacity the category is standing; without one it is seated. The kind cannot change later. A
        /// seated category that is sent back with `seated` keeps the number of its seats.
        #[schema(maximum = 1_000_000)]
        capacity: Change<u32>,
        /// The days of the show on which a standing ticket admits, counted from 1. By default, it admits on all. An empty
        /// list makes the category an add-on, which is sold only with a ticket. The days cannot change while buyers hold
        /// tickets or wait for them.
        days: Change<Vec<u32>>,
        /// Makes a standing category a slot, in a show of one day. It cannot change while buyers hold tickets or wait for them.
        entry: Change<EntryBody>,
        /// `true`: the slot sells nothing, also when its places come back. Its tickets stay valid.
        closed: Change<bool>,
        /// The most of an add-on that one buyer may have locked or bought. By default, the show's limit applies to it.
        #[schema(minimum = 1, maximum = 10_000)]
        tickets_per_buyer_max: Change<u32>,
        /// Ends the sale of an add-on before the show's. It keeps its distance to the start, in a move and on other dates.
        sale_ends_at: Change<Time>,
        /// Up to 8 additional prices, which share the category's stock.
        prices: Change<Vec<NamedPriceBody>>,
        /// `true`: only buyers who name the category get its tickets, as for wheelchair spaces. That is the default for a
        /// name with "wheelchair" or "accessible".
        by_name_only: Change<bool>,
        /// The tax that all its prices include, in percent, such as `"7.7"`. The default is the show's rate.
        tax_rate: Change<String>,
        /// `true`: the category is hidden, and sells only at its prices with codes.
        code_only: Change<bool>,
    }
}

change_schema!(CategoryChange of CategoryBody);

request! {
    #[schema(as = NewNamedPrice)]
    #[serde(rename_all = "camelCase")]
    struct NamedPriceBody<'a> {
        /// Such as "Reduced"; up to 30 characters.
        #[serde(default, deserialize_with = "fields::given")]
        #[schema(required = true)]
        name: Required<String>,
        /// The price of one ticket. A new price needs it, or `setPrice`.
        #[serde(default, deserialize_with = "fields::given")]
        price: Required<Amount>,
        /// Makes it a concession that is sold only for this many tickets at a time, such as a family ticket.
        #[schema(minimum = 2, maximum = 10)]
        set_of: Change<u32>,
        /// The price of a whole set, which must divide evenly. A `price` that changes has priority.
        set_price: Option<Amount>,
        /// It can be locked from then on. With a code, this may be before the show's sale starts.
        from: Change<Time>,
        /// It can be locked before then. A lock keeps its price afterwards.
        until: Change<Time>,
        /// `true`: `until` keeps its distance to the show's start, in a move and on other dates. `false`: it is a fixed time.
        /// By default, an end from two days before the start follows it.
        follows_start: Change<bool>,
        /// The same for `from`. By default, it follows the start from two days before it, unless `until` is fixed. A time that
        /// is said to be fixed is the same on all dates.
        from_follows_start: Change<bool>,
        /// `true`: a concession, which only a buyer who chooses it gets.
        by_name_only: Change<bool>,
        /// The maximum number of tickets that are locked or sold at it.
        #[schema(maximum = 1_000_000)]
        limit: Change<u32>,
        /// Only buyers who give this code see the price or get it; up to 40 characters. Letter case is ignored.
        code: Change<String>,
        /// Renames a price, which keeps its count of tickets. A price with a new name otherwise counts from 0.
        previous_name: Option<String>,
    }
    READ_ONLY = ["left", "needsCode", "closed", "automatic"];
}

/// What the members of a body are read for.
struct Target<'a> {
    app: &'a App,
    show: &'a Show,
    /// The category's present values, or the defaults of a new one.
    saved: &'a PricedCategory,
    is_new: bool,
}

impl NamedPriceBody<'_> {
    fn edit(&self, target: &Target, errors: &mut FieldErrors) -> PriceEdit {
        let Target { app, show, saved, .. } = *target;
        let zone = show.details.zone.as_deref().and_then(|name| Zone::read(name).ok());
        let mut edit = PriceEdit {
            name: changed(self.name, |raw| errors.line(raw, "name", PRICE_NAME_CHARS_MAX)).flatten(),
            previous_name: self
                .previous_name
                .and_then(|raw| errors.line(Some(raw), "previousName", PRICE_NAME_CHARS_MAX)),
            price: changed(self.price, |raw| price_or_free(app, raw, show.currency, errors)).flatten(),
            from_ms: changed(self.from, |raw| errors.time_ms(raw, "from", zone.as_ref())),
            until_ms: changed(self.until, |raw| errors.time_ms(raw, "until", zone.as_ref())),
            follows_start: changed(self.follows_start, |raw| raw.map(|_| errors.flag(raw, "followsStart"))),
            from_follows_start: changed(self.from_follows_start, |raw| {
                raw.map(|_| errors.flag(raw, "fromFollowsStart"))
            }),
            by_name_only: changed(self.by_name_only, |raw| errors.flag(raw, "byNameOnly")),
            limit: changed(self.limit, |raw| raw.and_then(|_| errors.number(raw, "limit", 0..=CAPACITY_MAX))),
            code: changed(self.code, |raw| new_code(raw, errors)),
            set_of: changed(self.set_of, |raw| raw.and_then(|_| errors.number(raw, "setOf", SET_SIZES)))
                .filter(|of| of.is_some() || is_raised(app.cluster_version())),
        };
        let at = edit.position_in(saved);
        if at.is_none() {
            require_name_and_price(self.name, self.price.or(self.set_price), errors);
        }
        let minor = |price: Decimal| price.to_minor(show.currency).ok();
        let keeps_price =
            edit.price.is_none() || edit.price.and_then(minor) == at.and_then(|at| minor(saved.new.prices[at].1));
        // A set that is sent back with `setOf` removed still has its `setPrice`.
        if self.set_price.is_some() && keeps_price && !(edit.set_of == Some(None) && edit.price.is_some()) {
            let of = edit.set_of.unwrap_or(at.and_then(|at| saved.terms[at].rules.tagged.set_of));
            edit.price = self.share_of_set(of, target, errors);
        }
        edit
    }

    /// Returns the price of one ticket of a set `of` this many.
    fn share_of_set(&self, of: Option<u32>, target: &Target, errors: &mut FieldErrors) -> Option<Decimal> {
        let (currency, mut own) = (target.show.currency, FieldErrors::default());
        let total = price_or_free(target.app, self.set_price, currency, &mut own).filter(|_| own.is_empty());
        let message = match (total.and_then(|total| total.to_minor(currency).ok()), of.map(u64::from)) {
            (Some(total), Some(of)) if total.is_multiple_of(of) => return Some(currency.display(total / of)),
            (Some(total), Some(of)) => {
                let [below, above] = [total / of, total / of + 1].map(|share| currency.display(share * of));
                format!("The price must divide evenly among {of} tickets, as {below} and {above} do")
            }
            (Some(_), None) => "Only a set has this price; send setOf".into(),
            (None, _) => "Must be 0, or an amount that cards can be charged".into(),
        };
        errors.add("setPrice", "invalid", message);
        None
    }
}

/// Reports the omitted members of a new category or price.
fn require_name_and_price(name: Raw<'_>, price: Raw<'_>, errors: &mut FieldErrors) {
    errors.require(name, "name", "Must be a non-empty string");
    errors.require(price, "price", "Price must be 0 or more");
}

/// Reads the code of a price. One that nobody can see or type is rejected, because the price must not become public.
fn new_code(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<Secret> {
    if fields::text(raw).is_some_and(|code| !code.is_empty() && tidy(&code).is_empty()) {
        errors.add("code", "invalid", "A code needs visible characters; leave it empty for a public price");
    }
    read_code(raw, errors).map(Secret)
}

impl CategoryBody<'_> {
    fn edit(&self, target: &Target) -> Result<CategoryEdit, ApiError> {
        let Target { app, show, saved, is_new } = *target;
        let mut errors = FieldErrors::default();
        if is_new {
            require_name_and_price(self.name, self.price, &mut errors);
        }
        let name = changed(self.name, |raw| errors.line(raw, "name", CATEGORY_NAME_CHARS_MAX)).flatten();
        let price = changed(self.price, |raw| price_or_free(app, raw, show.currency, &mut errors)).flatten();
        let capacity = changed(self.capacity, |raw| raw.and_then(|_| errors.number(raw, "capacity", 0..=CAPACITY_MAX)));
        let is_wheelchair = holdfast_model::display::names_wheelchair_spaces(name.as_ref().unwrap_or(&saved.new.name));
        let by_name_only =
            changed(self.by_name_only, |raw| raw.map_or(is_wheelchair, |_| errors.flag(raw, "byNameOnly")));
        let prices = changed(self.prices, |raw| named_prices(raw, target, &mut errors));
        let default_rate = if is_new { show.tax_rate() } else { TaxRate::ZERO };
        let tax_rate = changed(self.tax_rate, |raw| tax_rate(raw, &mut errors).unwrap_or(default_rate));
        let code_only = changed(self.code_only, |raw| errors.flag(raw, "codeOnly"));
        let by_name_only = by_name_only.or(is_new.then_some(is_wheelchair));
        let days = changed(self.days, |raw| raw.and_then(|_| days(raw, &mut errors)));
        let rules = self.add_on_rules(target, days.unwrap_or(saved.days) == Some(Days::NONE), &mut errors);
        let slot = changed(self.entry, |raw| {
            errors.object("entry", raw?, |sent: EntryBody, errors| sent.read(saved.slot, errors))
        });
        let is_closed = changed(self.closed, |raw| errors.flag(raw, "closed"));
        // Before the raise, there is nothing to remove.
        let may_remove = is_raised(app.cluster_version());
        errors.settle(Some(CategoryEdit {
            slot: slot.filter(|slot| may_remove || slot.is_some()),
            is_closed: is_closed.filter(|is_closed| may_remove || *is_closed),
            name,
            price,
            capacity,
            by_name_only,
            tax_rate,
            code_only,
            prices,
            days,
            ..rules
        }))
    }

    /// Returns the edit of the members that only an add-on has.
    fn add_on_rules(&self, target: &Target, is_add_on: bool, errors: &mut FieldErrors) -> CategoryEdit {
        let (show, bounds) = (target.show, 1..=TICKETS_PER_BUYER_MAX);
        let zone = show.details.zone.as_deref().and_then(|name| Zone::read(name).ok());
        let max = changed(self.tickets_per_buyer_max, |raw| {
            raw.and_then(|_| errors.number(raw, "ticketsPerBuyerMax", bounds))
        });
        let ends_ms = changed(self.sale_ends_at, |raw| errors.time_ms(raw, "saleEndsAt", zone.as_ref()));
        for (field, is_set) in
            [("ticketsPerBuyerMax", max.flatten().is_some()), ("saleEndsAt", ends_ms.flatten().is_some())]
        {
            if is_set && !is_add_on {
                errors.add(field, "invalid", "Only an add-on has this rule of its own");
            }
        }
        let offset_ms = ends_ms.map(|ms| ms.map(|ms| ms as i64 - show.details.starts_ms as i64));
        // Before the raise, there is nothing to remove.
        let may_remove = is_raised(target.app.cluster_version());
        CategoryEdit {
            per_buyer_max: max.filter(|it| may_remove || it.is_some()),
            sale_end_offset_ms: offset_ms.filter(|it| may_remove || it.is_some()),
            ..CategoryEdit::default()
        }
    }
}

fn days(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<Days> {
    let number = |raw| u32::try_from(fields::unsigned(Some(raw))?).ok();
    let numbers = fields::array(raw, DAYS_MAX as usize).and_then(|sent| sent.into_iter().map(number).collect());
    let days = numbers.and_then(|numbers: Vec<u32>| Days::of(numbers));
    if days.is_none() {
        errors.add("days", "invalid", format!("Must be a list of numbers from 1 to {DAYS_MAX}"));
    }
    days
}

fn named_prices(raw: Raw<'_>, target: &Target, errors: &mut FieldErrors) -> Vec<PriceEdit> {
    let sent = raw.map_or(Some(Vec::new()), |_| fields::array(raw, NAMED_PRICES_MAX)).unwrap_or_else(|| {
        errors.add("prices", "invalid", format!("A category has a list of at most {NAMED_PRICES_MAX} named prices"));
        Vec::new()
    });
    let edit = |price: NamedPriceBody, errors: &mut FieldErrors| Some(price.edit(target, errors));
    sent.into_iter().enumerate().filter_map(|(at, price)| errors.element("prices", at, price, edit)).collect()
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
    let (id, sent) = (path_id(&id, "id")?, body.parse_known::<CategoryBody>()?);
    let show = own_show(&app, &caller, id).await?;
    let price = show.currency.display(0);
    let new = NewCategory { name: String::new(), price, prices: Vec::new(), capacity: None, by_name_only: false };
    let defaults = PricedCategory { tax_rate: show.tax_rate(), ..PricedCategory::plain(new) };
    let edit = sent.edit(&Target { app: &app, show: &show, saved: &defaults, is_new: true })?;
    let priced = edit.applied(defaults).map_err(|refusal| refused(&refusal, 0))?;
    let mut command = priced.command(id, None, query.dates(), app.cluster_version());
    if let Command::PutTaggedCategory { all_dates: true, tagged, .. } = &mut command
        && tagged.slot.is_some()
    {
        tagged.later_starts = slots::later_starts(&app, id, &show).await?;
    }
    let covered = |body: &[u8]| codec::encode(&(id, None::<CategoryId>, query.is_set(), body)).to_vec();
    let request = idempotency::request_with_body(&headers, &body, covered);
    let done = idempotency::once_for(&app, &caller, &headers, &request, command).await??;
    respond(&app, StatusCode::CREATED, &show, &done).await
}

/// `PUT /api/shows/:id/categories/:categoryId`: changes a category. `prices` lists all named prices that stay, and
/// each keeps the members that it omits. Locked and sold tickets keep their price.
#[utoipa::path(
    put, path = "/api/shows/{id}/categories/{categoryId}", tag = "shows", security(("session" = [])),
    params(AllDatesQuery, IdempotencyParam), request_body = CategoryChange,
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
    let (id, category): (ShowId, CategoryId) = (path_id(&id, "id")?, path_id(&category, "categoryId")?);
    let covered = |body: &[u8]| codec::encode(&(id, Some(category), query.is_set(), body)).to_vec();
    let request = idempotency::request_with_body(&headers, &body, covered);
    let is_as_read = body.parse::<RawObject>().is_ok_and(|members| members.contains_key("seated"));
    let body = body.without_read_only::<CategoryBody, CategoryView>();
    let (sent, version) = (body.parse_known::<CategoryBody>()?, if_match(&headers)?);
    let show = own_show(&app, &caller, id).await?;
    let saved = app.read(Consistency::Stale, |state| query::category(state, category)).await?.value;
    let saved = saved.filter(|it| it.show == id).ok_or_else(|| ApiError::not_found("category_not_found"))?;
    let values = PricedCategory::copy_of(&saved, show.currency);
    let mut edit = sent.edit(&Target { app: &app, show: &show, saved: &values, is_new: false })?;
    // A seated category is read with the number of its seats.
    if saved.capacity().is_none() && (is_as_read || edit.capacity == Some(Some(saved.stock.live()))) {
        edit.capacity = None;
    }
    let edit = Edit::Category { show: id, category, version, dates: query.dates(), edit };
    let command = edit.into_command();
    let done = idempotency::once_for(&app, &caller, &headers, &request, command).await??;
    respond(&app, StatusCode::OK, &show, &done).await
}

async fn respond(app: &App, status: StatusCode, show: &Show, done: &Done) -> Result<Response, ApiError> {
    let (&Reply::Category { category: id, .. }, kept) = done.reply.split_kept() else {
        unreachable!("a command on a category replies with its id")
    };
    let seen = app.read_own(done.index, |state| query::category(state, id)).await?;
    let row = seen.value.ok_or_else(|| ApiError::not_found("category_not_found"))?;
    let view = CategoryView { kept_dates: kept.to_vec(), ..Audience::organiser(done.now_ms).category(id, &row, show) };
    let mut response = json(status, &view, seen.index);
    response.headers_mut().insert(header::ETAG, Tag::of(row.version).weak().value());
    Ok(marked(response, done.replayed))
}

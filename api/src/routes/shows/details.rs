//! One show: reading, creating, revising and publishing it.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{BankAccess, BankOffer, Category, Order, OrderStatus, Permission, Show, ShowStatus};
use holdfast_ledger::id::{CategoryId, ShowId};
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::query::{self, KnownCode};
use holdfast_ledger::storage::codec;
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::version::Version;
use holdfast_model::bank_transfers::BankOfferView;
use holdfast_model::discounts::ShowDiscountView;
use holdfast_model::shows::{CategoryView, ShowView};
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use serde_json::value::{RawValue, to_raw_value};
use utoipa::IntoParams;
use xxhash_rust::xxh3::xxh3_64;

use super::body::ShowBody;
use super::days::all_day_views;
use super::productions::{AllDatesQuery, creation, revision};
use super::view::{StockedShow, show_view};
use super::visibility::{found, if_visible, own_show};
use crate::app::{App, Done, Ledger, RefusedCommand};
use crate::extract::body::JsonBody;
use crate::extract::precondition::if_match;
use crate::extract::session::{Caller, Identity};
use crate::extract::{Fresh, Limited, PathText, QueryOf, ReadQuery, idempotency};
use crate::routes::price_codes::{Audience, CodeQuery, discount_in};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{Tag, json, located, marked};
use crate::wire::shapes::{IdempotencyParam, IfNoneMatchParam, Problem};

/// If a production has more dates than this, some of them are taken to be public.
const DATES_CHECKED_MAX: usize = 4;

/// A show with its categories.
pub struct Detailed {
    stocked: StockedShow,
    categories: Vec<(CategoryId, Category)>,
    seller: Option<holdfast_model::organisers::SellerView>,
    is_staff: bool,
    sees_codes: bool,
    has_discounts: bool,
    /// Present if the show has terms for bank transfers.
    bank_access: Option<BankAccess>,
    /// The reader's code, if it is that of a discount.
    known: Option<KnownCode>,
    version: Version,
    now_ms: u64,
}

impl Detailed {
    pub fn read(
        app: &App,
        state: &Ledger,
        id: ShowId,
        reader: Option<&Caller>,
    ) -> Result<Option<Detailed>, StoreError> {
        query::show(state, id)?.map_or(Ok(None), |show| Detailed::of(app, state, (id, show), reader))
    }

    /// Like [`Detailed::read`], for a caller who has the show's row.
    pub fn of(
        app: &App,
        state: &Ledger,
        (id, show): (ShowId, Show),
        reader: Option<&Caller>,
    ) -> Result<Option<Detailed>, StoreError> {
        let Some(show) = if_visible(state, show, reader)? else { return Ok(None) };
        let categories = query::categories(state, &show)?;
        let is_staff = match reader.zip(show.organiser) {
            Some((caller, organiser)) => query::may(state, caller.principal(), organiser, Permission::View)?,
            None => false,
        };
        let now_ms = app.time_of(state).now_ms;
        let seller = crate::routes::organisers::views::seller_of(state, &show)?;
        let sees_codes = is_staff && reader.is_some_and(Caller::sees_codes);
        let availability = match show.organiser {
            Some(_) => query::availability_of_categories(state, &show, &categories, now_ms)?,
            None => query::availability(state, id, &show, now_ms)?,
        };
        Ok(Some(Detailed {
            has_discounts: query::has_discounts(state, &show, now_ms)?,
            known: None,
            version: state.meta().version,
            bank_access: show.bank_terms().and(show.organiser).map(|it| state.bank_access(it)).transpose()?,
            stocked: StockedShow::new(state, id, show, availability)?,
            categories,
            seller,
            is_staff,
            sees_codes,
            now_ms,
        }))
    }

    fn with_code(self, state: &Ledger, code: Option<&str>) -> Result<Detailed, StoreError> {
        let Some(code) = code else { return Ok(self) };
        Ok(Detailed { known: discount_in(state, (&self.stocked.show, &self.categories), code)?, ..self })
    }

    /// Takes the tickets that the buyer's next order replaces out of the counts of prices and of their code.
    fn without_replaced(mut self, state: &Ledger, buyer: Option<&Caller>) -> Result<Detailed, StoreError> {
        let Some(buyer) = buyer else {
            return Ok(self);
        };
        let show = &self.stocked.show;
        let tickets = query::tickets_to_replace(state, buyer.signed_in.user, show)?;
        if tickets.is_empty() {
            return Ok(self);
        }
        for (id, category) in &mut self.categories {
            let own = tickets.iter().filter(|ticket| ticket.allocation.is_some_and(|it| it.category == *id));
            for price in &mut category.prices {
                price.taken -= own.clone().filter(|ticket| ticket.price_id == Some(price.id)).count() as u32;
            }
        }
        if let Some(known) = &mut self.known {
            known.taken -= tickets.iter().filter(|ticket| ticket.tagged.discount == Some(known.id)).count() as u32;
        }
        self.stocked.availability = query::availability_of_categories(state, show, &self.categories, self.now_ms)?;
        Ok(self)
    }

    fn offer(&self) -> Option<BankOffer<'_>> {
        let StockedShow { id, show, .. } = &self.stocked;
        Some(BankOffer { id: *id, show, access: self.bank_access.as_ref()?, categories: &self.categories })
    }

    /// Returns what the buyer of an unpaid order of this show would get for requesting a bank transfer.
    pub fn bank_offer(&self, state: &Ledger, order: &Order) -> Result<Option<BankOfferView>, StoreError> {
        let is_open = order.status == OrderStatus::Created && order.total_minor() > 0 && !order.awaits_bank_transfer();
        let Some(offer) = self.offer().filter(|_| is_open) else { return Ok(None) };
        let pay_by_ms = query::bank_offer_for_order(state, &offer, order, self.now_ms)?;
        Ok(Some(BankOfferView { pay_by: pay_by_ms.ok().map(rfc3339), reason: pay_by_ms.err().map(Into::into) }))
    }

    /// Returns the show as its reader sees it, who has given `code`.
    pub fn view(&self, code: Option<&str>) -> ShowView<'_> {
        let mut view = show_view(&self.stocked);
        view.day_times = all_day_views(&self.stocked.show);
        view.seller.clone_from(&self.seller);
        for question in self.stocked.show.all_questions().iter() {
            match question.is_hidden {
                false => view.questions.push(question.into()),
                true => view.hidden_questions.extend(self.is_staff.then(|| question.into())),
            }
        }
        let Detailed { is_staff, sees_codes, now_ms, .. } = *self;
        view.discount = self.known.as_ref().map(|KnownCode { discount, taken, .. }| ShowDiscountView {
            name: discount.name.clone(),
            left: discount.left(*taken),
            closed: discount.check(*taken, now_ms).err().map(Into::into),
        });
        let open = self.known.as_ref().filter(|known| known.discount.check(known.taken, now_ms).is_ok());
        let audience = Audience { is_staff, sees_codes, code, discount: open.map(|known| &known.discount), now_ms };
        view.accepts_codes = self.categories.iter().flat_map(|(_, row)| &row.prices).any(|it| it.rules.code.is_some());
        view.accepts_codes |= self.has_discounts;
        let seen = self.categories.iter().filter(|(_, row)| audience.sees(row));
        if seen.clone().any(|(_, row)| row.code_only) {
            let (show, all) = (&self.stocked.show, self.categories.iter().map(|(_, row)| row));
            view.free = show.stock_of(all, |row| audience.sees(row) && !show.is_after(row, now_ms)).free;
        }
        let offer = self.offer();
        view.bank_obstacle = offer.as_ref().and_then(|offer| offer.pay_by_ms(now_ms).err()).map(Into::into);
        let categories = seen.map(|(id, row)| CategoryView {
            bank_transfers_left: offer.as_ref().map(|offer| offer.left_in(row)),
            buyer_limit: query::add_on_limit(self.version, &self.stocked.show, row),
            ..audience.category(*id, row, &self.stocked.show)
        });
        view.categories = Some(categories.collect());
        view
    }

    /// Returns whether it may have other dates, and whether it may have resale offers.
    fn related(&self, state: &Ledger) -> Result<(bool, bool), StoreError> {
        let StockedShow { id, show, .. } = &self.stocked;
        let dates = match show.organiser {
            Some(_) => query::dates_of_production(state, show, 0, None, DATES_CHECKED_MAX)?,
            None => query::shows_named(state, &show.details.name, None, None, DATES_CHECKED_MAX)?,
        };
        let has_dates = dates.rows.iter().any(|(other, date)| other != id && date.status != ShowStatus::Draft);
        let offers = query::resale_offers(state, *id, self.now_ms, None, 1)?;
        Ok((has_dates || dates.next.is_some(), !offers.rows.is_empty() || offers.next.is_some()))
    }

    /// Returns a view's JSON and its entity tag. The stock changes without a new version.
    fn tagged(&self, view: &ShowView) -> (Box<RawValue>, Tag) {
        let shown = to_raw_value(view).expect("our views have a JSON form");
        let tag = Tag::of(self.stocked.show.version).with(&[xxh3_64(shown.get().as_bytes())]);
        (shown, tag)
    }
}

#[derive(Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ShowQuery {
    /// Also returns the prices and categories that have this code, or its discount. Wrong codes are limited by address,
    /// unless the caller may list the organiser's codes.
    code: Option<String>,
    /// `true`: returns the prices for an order with `replace`. The caller's unpaid orders that it would replace then count
    /// against no limit of a price or a code.
    replace: Option<bool>,
}

/// `GET /api/shows/:id`: returns one show, with its categories and exact numbers of tickets.
#[utoipa::path(
    get, path = "/api/shows/{id}", tag = "shows", security((), ("session" = [])), params(ShowQuery, ReadQuery, IfNoneMatchParam),
    responses((status = 200, description = "The show", body = ShowView), (status = 304, description = "Not modified"))
)]
pub async fn show(
    State(app): State<App>,
    identity: Identity,
    PathText(id): PathText,
    headers: HeaderMap,
    Fresh(freshness): Fresh,
    limited: Limited,
    QueryOf(given): QueryOf<ShowQuery>,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let query = CodeQuery { code: given.code };
    let code = query.checked(&app, identity.caller(), limited, id).await?;
    let buyer = identity.caller().filter(|_| given.replace == Some(true));
    let find = |state: &Ledger| {
        let Some(detailed) = Detailed::read(&app, state, id, identity.caller())? else { return Ok(None) };
        Ok(Some((detailed.related(state)?, detailed.with_code(state, code)?.without_replaced(state, buyer)?)))
    };
    let seen = found(app.read(freshness, find).await?)?;
    let ((other_dates, resale_offers), detailed) = seen.value;
    let sections = app.sections.of_show(&app.node, id, &detailed.stocked.show).await?;
    let mut view =
        ShowView { other_dates: Some(other_dates), resale_offers: Some(resale_offers), ..detailed.view(code) };
    view.sections = Some(sections.names().into_iter().map(Into::into).collect());
    let (shown, tag) = detailed.tagged(&view);
    if let Some(response) = tag.not_modified(&headers, seen.index) {
        return Ok(response);
    }
    let mut response = json(StatusCode::OK, &shown, seen.index);
    response.headers_mut().insert(header::ETAG, tag.value());
    Ok(response)
}

/// `POST /api/shows`: creates a show as a draft, which only the caller sees. Add categories and seats, then publish it.
#[utoipa::path(
    post, path = "/api/shows", tag = "shows", security(("session" = [])), params(IdempotencyParam),
    request_body = ShowBody,
    responses(
        (
            status = 201, description = "The draft", body = ShowView,
            headers(("Location" = String, description = "The show")),
        ),
        (status = 404, description = "There is no production with this `productionId`", body = Problem),
    )
)]
pub async fn create(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let new = body.parse_known::<ShowBody>()?.new_show()?;
    let command = creation(&app, new);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let Reply::Show { show: id, .. } = done.reply else { unreachable!("creating a show replies with its id") };
    Ok(located(changed(&app, &caller, StatusCode::CREATED, id, &done).await?, &format!("/api/shows/{id}")))
}

/// `PATCH /api/shows/:id`: changes the members that are sent. A new start, venue, city or address moves a published
/// show: its tickets stay valid, and their buyers are notified. With `allDates`, each changed member but the start also
/// changes on the other dates that had the same value. All of them change, or none.
#[utoipa::path(
    patch, path = "/api/shows/{id}", tag = "shows", security(("session" = [])),
    params(AllDatesQuery, IdempotencyParam),
    request_body = ShowBody, responses((status = 200, description = "The changed show", body = ShowView))
)]
pub async fn revise(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    QueryOf(query): QueryOf<AllDatesQuery>,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<ShowBody, ShowView>();
    let (sent, id, expected) = (body.parse_known::<ShowBody>()?, path_id(&id, "id")?, if_match(&headers)?);
    let show = own_show(&app, &caller, id).await?;
    let mut change = sent.change(&show, app.now_ms(), query.is_set())?;
    if let Some(questions) = &mut change.1.questions {
        super::questions::name_categories(&app, &show, questions).await?;
    }
    // The command depends on the show's state, which differs on a retry. So the idempotency key covers the request
    // instead.
    let covered = |body: &[u8]| {
        let mut request = codec::encode(&(id, expected, body)).to_vec();
        request.extend(query.is_set().then_some(1));
        request
    };
    let key = idempotency::key(&headers, &idempotency::request_with_body(&headers, &body, covered))?;
    let command = revision(&app, (id, &show), expected, change, query.is_set()).await?;
    let done = revised(app.propose(caller.actor(), key, command).await?, expected)?;
    changed(&app, &caller, StatusCode::OK, id, &done).await
}

/// Returns the outcome of a command that was built from the show's details. `expected` is the version in `If-Match`.
pub fn revised(outcome: Result<Done, RefusedCommand>, expected: Option<u64>) -> Result<Done, ApiError> {
    match outcome {
        Err(RefusedCommand { refusal: Refusal::VersionMismatch { .. }, decided_at, .. }) if expected.is_none() => {
            let message = "Another request made a change at the same time; send this one again, with a new key";
            Err(ApiError::conflict("concurrent_change", message).log_index(decided_at))
        }
        outcome => Ok(outcome?),
    }
}

/// `POST /api/shows/:id/publish`: lists the show and opens its sale, immediately or at `saleStartsAt`.
#[utoipa::path(
    post, path = "/api/shows/{id}/publish", tag = "shows", security(("session" = [])), params(IdempotencyParam),
    responses(
        (status = 200, description = "The published show", body = ShowView),
        (status = 409, description = "Another show has this name, venue and start", body = Problem),
    )
)]
pub async fn publish(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    own_show(&app, &caller, id).await?;
    let done = idempotency::once(&app, &caller, &headers, Command::PublishShow { show: id }).await??;
    changed(&app, &caller, StatusCode::OK, id, &done).await
}

/// Responds with the show that a command has created or changed.
pub async fn changed(
    app: &App,
    caller: &Caller,
    status: StatusCode,
    id: ShowId,
    done: &Done,
) -> Result<Response, ApiError> {
    let seen = found(app.read_own(done.index, |state| Detailed::read(app, state, id, Some(caller))).await?)?;
    let mut view = seen.value.view(None);
    let (_, tag) = seen.value.tagged(&view);
    view.kept_dates = done.reply.split_kept().1.to_vec();
    let mut response = json(status, &view, seen.index);
    response.headers_mut().insert(header::ETAG, tag.value());
    Ok(marked(response, done.replayed))
}

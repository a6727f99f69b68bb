//! The list of shows, with search, filters and pagination.
//!
//! A search for a word that occurs in some show uses the indexes of names and sections. So does one with a typo. A
//! search for only a date, initials or an organiser scans the shows by start time. One request scans a bounded number of
//! them, and returns a cursor to continue.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::parse_rfc3339;
use holdfast_intake::moment;
use holdfast_ledger::entities::{Permission, Show, ShowDetails};
use holdfast_ledger::id::{ProductionId, ShowId, UserId};
use holdfast_ledger::identity;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, Cursor, Page, SellerFilter, ShowFilter, ShowsWithWord};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::choices;
use holdfast_model::shows::ShowView;
use holdfast_raft::node::Consistency;
use serde::Deserialize;
use utoipa::IntoParams;

use super::matching::{Search, Zones, fits};
use super::view::{StockedShow, show_view};
use crate::app::{App, Ledger};
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, QueryOf, acting};
use crate::routes::tickets::PriceRange;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::shapes::{EntityId, Problem};

/// Maximum number of pages of an index that one request reads.
const PAGES_MAX: usize = 120;
/// The smallest page in a list by production. A page that has more rows than the list needs is read again for its cursor.
const DATES_PASSED_MIN: usize = 32;
/// An organiser's list has the shows that began up to this long ago, if they still last.
const RUNNING_MS_MAX: u64 = 366 * 24 * 60 * 60 * 1_000;

#[derive(Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct ShowsQuery {
    /// Words of the name, the venue or the organiser, with at most one typo each; their initials; parts of the date; or words of the
    /// categories, or of the sections of an open show's tickets.
    pub q: Option<String>,
    /// An exact name, case-insensitive. Returns all its dates and venues, including past ones.
    pub name: Option<String>,
    /// With `name`: only shows that start in this minute.
    pub starts_at: Option<String>,
    /// `me`: the shows that the caller organises or has tickets in, drafts and past ones too.
    #[param(value_type = Option<choices::OwnSeller>, inline)]
    pub seller: Option<String>,
    /// With `seller`: only the dates of this production.
    #[param(value_type = Option<EntityId>)]
    pub production_id: Option<String>,
    /// With `seller`, `true`: the latest start comes first.
    pub latest_first: Option<bool>,
    /// The id of an organiser: only their published shows that are not over.
    #[param(value_type = Option<EntityId>)]
    pub organiser: Option<String>,
    /// The earliest start (inclusive).
    pub from: Option<String>,
    /// The latest start (exclusive).
    pub to: Option<String>,
    /// Leaves out the shows that have ended before this time. One without an end counts by its start.
    pub ends_from: Option<String>,
    /// The minimum `lowestPrice`. Without `currency`, it is compared in each show's own currency.
    pub min_price: Option<String>,
    /// The maximum `lowestPrice`.
    pub max_price: Option<String>,
    /// `true`: `minPrice` and `maxPrice` are met by any free ticket, and not only by the cheapest.
    pub any_price: Option<bool>,
    /// An ISO 4217 code, such as `USD`.
    pub currency: Option<String>,
}

/// An index of shows.
pub enum Source {
    /// Shows that have started and still sell.
    Running,
    Listed(ShowFilter),
    /// Shows that have the searched word only in a section or a category.
    BySection(ShowFilter),
    /// Shows that have one of these words, which are the searched one without its typo.
    Corrected(BTreeSet<String>, ShowFilter),
    Named(String, Option<u64>),
    /// A seller's shows, perhaps only among those that have a searched word.
    OfSeller(UserId, SellerFilter, Option<ShowsWithWord>),
    /// The published shows of an organiser that are not over.
    OfOrganiser(UserId),
}

/// The filter of a request.
pub struct Wanted {
    search: Option<Search>,
    from_ms: Option<u64>,
    to_ms: Option<u64>,
    ends_from_ms: Option<u64>,
    prices: PriceRange,
    any_price: bool,
}

fn given(text: &Option<String>) -> Option<&str> {
    text.as_deref().map(str::trim).filter(|text| !text.is_empty())
}

fn time_ms(text: &Option<String>, field: &'static str) -> Result<Option<u64>, ApiError> {
    let read = |text| parse_rfc3339(text).map_or_else(|| moment::read(text, moment::Expected::default()), Ok);
    given(text).map(read).transpose().map_err(|error| ApiError::bad_field(field, "invalid", error.message))
}

impl ShowsQuery {
    pub fn wanted(&self) -> Result<Wanted, ApiError> {
        Ok(Wanted {
            search: given(&self.q).and_then(Search::new),
            from_ms: time_ms(&self.from, "from")?,
            to_ms: time_ms(&self.to, "to")?,
            ends_from_ms: time_ms(&self.ends_from, "endsFrom")?,
            prices: PriceRange::read(given(&self.min_price), given(&self.max_price), given(&self.currency))?,
            any_price: self.any_price == Some(true),
        })
    }

    /// Returns the seller for whom the caller works, and the wanted period and order of their shows.
    pub async fn of_seller(
        &self,
        app: &App,
        caller: &Caller,
        wanted: &Wanted,
        freshness: Consistency,
    ) -> Result<(UserId, SellerFilter), ApiError> {
        let filter = SellerFilter {
            from_ms: wanted.from_ms.unwrap_or(0),
            to_ms: wanted.to_ms,
            production: None,
            is_latest_first: self.latest_first == Some(true),
        };
        Ok((acting::workplace(app, caller, Permission::View, freshness).await?, filter))
    }

    /// Returns the index of a seller's shows or of a name, if the request asks for one.
    async fn source(
        &self,
        app: &App,
        caller: Result<Caller, ApiError>,
        wanted: &Wanted,
        freshness: Consistency,
    ) -> Result<Option<Source>, ApiError> {
        let production = given(&self.production_id).map(|id| path_id(id, "productionId")).transpose()?;
        let is_latest_first = self.latest_first == Some(true);
        if given(&self.seller).is_none() && (production.is_some() || is_latest_first) {
            return Err(ApiError::bad_field("seller", "required", "productionId and latestFirst need seller"));
        }
        if let Some(id) = given(&self.organiser) {
            return match given(&self.seller).or(given(&self.name)) {
                None => Ok(Some(Source::OfOrganiser(path_id(id, "organiser")?))),
                Some(_) => Err(ApiError::bad_field("organiser", "invalid", "organiser goes without seller and name")),
            };
        }
        match (given(&self.seller), given(&self.name), time_ms(&self.starts_at, "startsAt")?) {
            (None, None, None) => Ok(None),
            (Some("me"), None, None) => {
                let (seller, filter) = self.of_seller(app, &caller?, wanted, freshness).await?;
                let among = if production.is_none() { wanted.candidates(app, seller).await? } else { None };
                Ok(Some(Source::OfSeller(seller, SellerFilter { production, ..filter }, among)))
            }
            (None, Some(name), starts_ms) => Ok(Some(Source::Named(name.to_string(), starts_ms))),
            (None, None, Some(_)) => Err(ApiError::bad_field("startsAt", "invalid", "startsAt needs name")),
            (Some(_), ..) => {
                Err(ApiError::bad_field("seller", "invalid", "seller must be me, without name and startsAt"))
            }
        }
    }
}

impl Wanted {
    /// Returns the indexes of the shows that are not over, in the order in which they are read.
    async fn upcoming(&self, app: &App, now_ms: u64) -> Result<Vec<Source>, ApiError> {
        let (from_ms, running) = (self.from_ms.unwrap_or(now_ms), self.from_ms.is_none());
        let filter = ShowFilter { search: None, from_ms, to_ms: self.to_ms, running };
        let words = self.search.as_ref().map(Search::name_words).unwrap_or_default();
        for word in words.iter().copied() {
            let is_indexed = |state: &Ledger| {
                Ok(!query::show_words(state, word, 1)?.is_empty() || query::is_section_word(state, word)?)
            };
            if app.node.read(Consistency::Stale, is_indexed).await? {
                let filter = ShowFilter { search: Some(word.to_string()), ..filter };
                return Ok(vec![Source::Listed(filter.clone()), Source::BySection(filter)]);
            }
        }
        for word in words {
            let corrected = |state: &Ledger| match query::may_name_organiser(state, word)? {
                true => Ok(None),
                false => query::similar_words(state, word),
            };
            if let Some(similar) = app.node.read(Consistency::Stale, corrected).await? {
                return Ok(vec![Source::Corrected(similar, filter)]);
            }
        }
        Ok(running.then_some(Source::Running).into_iter().chain([Source::Listed(filter)]).collect())
    }

    /// Returns shows among which are all of a seller's that the search finds, if one of its words is rare enough.
    pub async fn candidates(&self, app: &App, seller: UserId) -> Result<Option<ShowsWithWord>, ApiError> {
        for word in self.search.as_ref().map(Search::name_words).unwrap_or_default() {
            let read = |state: &Ledger| {
                let name = query::profile(state, seller)?.map(|profile| profile.details.name).unwrap_or_default();
                let is_own_name = identity::words(&name).iter().any(|name| fits(word, name));
                if is_own_name { Ok(None) } else { query::shows_with_word(state, word) }
            };
            if let Some(shows) = app.node.read(Consistency::Stale, read).await? {
                return Ok(Some(shows));
            }
        }
        Ok(None)
    }

    fn has(&self, state: &Ledger, id: ShowId, show: &Show, zones: &mut Zones) -> Result<bool, StoreError> {
        let starts_ms = show.details.starts_ms;
        if Some(show.extras.ends_ms.unwrap_or(starts_ms)) < self.ends_from_ms
            || self.from_ms.is_some_and(|from_ms| starts_ms < from_ms)
            || self.to_ms.is_some_and(|to_ms| to_ms <= starts_ms)
        {
            return Ok(false);
        }
        let Some(search) = &self.search else { return Ok(true) };
        if search.finds(&show.details, &[], zones) {
            return Ok(true);
        }
        let unnamed = show.organiser.filter(|_| show.details.organiser_name.is_empty());
        if let Some(profile) = unnamed.map_or(Ok(None), |organiser| query::profile(state, organiser))?
            && search.finds(&ShowDetails { organiser_name: profile.details.name, ..show.details.clone() }, &[], zones)
        {
            return Ok(true);
        }
        let mut in_sections = Vec::new();
        for word in search.section_words() {
            if query::has_section(state, id, word)? {
                in_sections.push(word);
            }
        }
        Ok(!in_sections.is_empty() && search.finds(&show.details, &in_sections, zones))
    }

    fn is_filtered(&self) -> bool {
        self.search.is_some() || self.ends_from_ms.is_some() || self.prices != PriceRange::default()
    }
}

/// The position in a list that is read from several indexes. In a cursor, the first byte is the index.
#[derive(Default)]
struct Position {
    source: usize,
    after: Option<Cursor>,
}

impl Position {
    fn of(cursor: &Cursor) -> Position {
        let digits = cursor.to_string();
        let (source, after) = digits.split_at(2);
        Position { source: usize::from_str_radix(source, 16).unwrap_or(usize::MAX), after: after.parse().ok() }
    }

    fn cursor(&self) -> Option<Cursor> {
        let after = self.after.as_ref().map(Cursor::to_string).unwrap_or_default();
        format!("{:02x}{after}", self.source).parse().ok()
    }
}

/// Reads the matching shows page by page.
pub struct Scan<'a> {
    app: &'a App,
    wanted: &'a Wanted,
    pub now_ms: u64,
    zones: Zones,
    /// The productions that have a row already, if each is to have only one.
    pub productions: Option<BTreeSet<ProductionId>>,
}

impl<'a> Scan<'a> {
    /// Makes the list's first read, and also returns its log index.
    pub async fn begin(app: &'a App, wanted: &'a Wanted, listing: &mut Paging) -> Result<(Scan<'a>, u64), ApiError> {
        let seen = listing.read_first(app, |state| Ok(query::shows_are_ready(state))).await?;
        if !seen.value {
            let message = "Existing tickets are still being assigned to their shows";
            return Err(ApiError::conflict("shows_not_ready", message).retry_after(5).log_index(seen.index));
        }
        Ok((Scan { app, wanted, now_ms: seen.now_ms, zones: Zones::default(), productions: None }, seen.index))
    }

    /// Returns the next matching shows of these indexes, at most `limit`.
    pub async fn collect(
        &mut self,
        sources: &[Source],
        after: Option<&Cursor>,
        limit: usize,
    ) -> Result<Page<StockedShow>, ApiError> {
        let app = self.app;
        let (mut rows, mut position) = (Vec::new(), after.map(Position::of).unwrap_or_default());
        // One read per page, so that a long read does not delay applying entries.
        for _ in 0..PAGES_MAX {
            let Some(source) = sources.get(position.source).filter(|_| rows.len() < limit) else { break };
            let (after, left) = (position.after.take(), limit - rows.len());
            let page =
                app.node.read(Consistency::Stale, |state| self.page(state, source, after.as_ref(), left)).await?;
            rows.extend(page.rows);
            position = Position { source: position.source + usize::from(page.next.is_none()), after: page.next };
            tokio::task::yield_now().await;
        }
        Ok(Page { rows, next: position.cursor().filter(|_| position.source < sources.len()) })
    }

    fn rows(&self, state: &Ledger, source: &Source, after: Option<&Cursor>, limit: usize) -> Rows<(ShowId, Show)> {
        match source {
            Source::Running => query::shows_running(state, self.now_ms, after, limit),
            Source::Listed(filter) => query::shows(state, filter, after, limit),
            Source::BySection(filter) => query::shows_by_section(state, filter, after, limit),
            Source::Corrected(words, filter) => query::shows_with_words(state, words, filter, after, limit),
            Source::Named(name, starts_ms) => query::shows_named(state, name, *starts_ms, after, limit),
            Source::OfOrganiser(user) => {
                let from_ms = self.now_ms.saturating_sub(RUNNING_MS_MAX).max(self.wanted.from_ms.unwrap_or(0));
                query::shows_of_seller(state, *user, from_ms, after, limit)
            }
            Source::OfSeller(user, filter, None) => query::filtered_shows_of_seller(state, *user, filter, after, limit),
            Source::OfSeller(user, filter, Some(shows)) => {
                query::shows_of_seller_among(state, (*user, filter), shows, after, limit)
            }
        }
    }

    fn has_price(&self, state: &Ledger, id: ShowId, stocked: &StockedShow) -> Result<bool, StoreError> {
        let (prices, currency) = (&self.wanted.prices, stocked.show.currency);
        let is_lowest = prices.has(stocked.availability.lowest);
        let from_minor = prices.min.and_then(|min| min.to_minor(currency).ok());
        let Some(from_minor) = from_minor.filter(|_| self.wanted.any_price && !is_lowest) else { return Ok(is_lowest) };
        let dearer = query::lowest_price_from(state, (id, &stocked.show), from_minor, self.now_ms)?;
        Ok(prices.has(dearer.map(|minor| (minor, currency))))
    }

    /// Returns at most `limit` matching shows of the next page of an index.
    fn page(&mut self, state: &Ledger, source: &Source, after: Option<&Cursor>, limit: usize) -> Rows<StockedShow> {
        let read = match self.productions {
            Some(_) => limit.max(DATES_PASSED_MIN),
            None if self.wanted.is_filtered() => PAGE_ROWS_MAX,
            None => limit,
        };
        let page = self.rows(state, source, after, read)?;
        let (mut rows, count) = (Vec::new(), page.rows.len());
        for (at, (id, show)) in page.rows.into_iter().enumerate() {
            let is_coming = show.organiser.is_some() && show.is_listed() && self.now_ms < show.lasts_until_ms();
            let is_hidden = matches!(source, Source::OfOrganiser(_)) && !is_coming;
            if is_hidden || !self.wanted.has(state, id, &show, &mut self.zones)? {
                continue;
            }
            if self.productions.as_mut().zip(show.production()).is_some_and(|(known, it)| !known.insert(it)) {
                continue;
            }
            let stocked = match source {
                Source::OfSeller(seller, ..) => StockedShow::of_seller(self.app, state, id, show, *seller)?,
                _ => StockedShow::read(self.app, state, id, show)?,
            };
            if self.has_price(state, id, &stocked)? {
                rows.push(stocked);
            }
            if rows.len() == limit && at + 1 < count {
                // The cursor after this show is that of a page which ends with it.
                return Ok(Page { rows, next: self.rows(state, source, after, at + 1)?.next });
            }
        }
        Ok(Page { rows, next: page.next })
    }
}

type Rows<T> = Result<Page<T>, StoreError>;

/// `GET /api/shows`: returns the published shows that are not over, sold-out ones included, the soonest first. The
/// results of a search are grouped by the word that it matched. A page may be short, and still have a next one.
#[utoipa::path(
    get, path = "/api/shows", tag = "shows", security((), ("session" = [])), params(ShowsQuery, PageQuery),
    responses(
        (status = 200, description = "A page of shows", body = Vec<ShowView>),
        (status = 401, description = "`seller=me`, and nobody is signed in", body = Problem),
        (status = 403, description = "`seller=me`, and the API key does not have the scope `read`", body = Problem),
    )
)]
pub async fn list(
    State(app): State<App>,
    caller: Result<Caller, ApiError>,
    QueryOf(query): QueryOf<ShowsQuery>,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    let wanted = query.wanted()?;
    let named = query.source(&app, caller, &wanted, listing.freshness).await?;
    let (mut scan, index) = Scan::begin(&app, &wanted, &mut listing).await?;
    let sources = match named {
        Some(source) => vec![source],
        None => wanted.upcoming(&app, scan.now_ms).await?,
    };
    let page = scan.collect(&sources, listing.after.as_ref(), listing.limit).await?;
    Ok(listing.respond_with_page(&page, index, show_view))
}

//! The form of a season. It asks for the dates first, because they decide which categories can have a price.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::moment;
use holdfast_ledger::entities::Permission;
use holdfast_ledger::limits::{SEASON_DATES_MAX, SEASON_PRICES_MAX};
use holdfast_model::seasons::SeasonView;
use http::StatusCode;
use serde_json::{Value, json};

use super::holders::own;
use super::rows::{self, Row, read_time, time_in};
use crate::client::error::PageError;
use crate::seller::box_office::renewable::with_seats;
use crate::seller::selling::listed::Periods;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};

/// The coming dates that the form offers at once, and the seasons and past dates that it offers to renew.
const DATES_PER_PAGE: usize = 100;
const SOURCES_MAX: usize = 20;
/// The field of each ticked date, and that of the buttons that only show more of the form.
const DATE: &str = "date";
const MORE: &str = "more";
/// The field with the holders who renew: `seasonId:ID` or `showId:ID`, or empty.
const RENEWS: &str = "renews";
const RENEWS_UNTIL: &str = "renewsUntil";

#[derive(Template)]
#[template(path = "sell_season_form.html")]
struct FormPage {
    chrome: Chrome,
    saved: Option<SeasonView>,
    /// The ticked dates, the earliest first.
    ticked: Vec<Show>,
    others: Vec<Show>,
    /// The cursors of the other dates, and of those after them.
    cursor: String,
    next: Option<String>,
    categories: Vec<String>,
    rows: Vec<Row>,
    /// The value and the label of each choice of holders who renew.
    sources: Vec<(String, String)>,
    form_state: FormState,
    key: String,
}

/// Reads the ticked dates, the earliest first. The API rejects more than a season may have.
async fn ticked(visit: &Visit, form_state: &FormState) -> Result<Vec<Show>, PageError> {
    let mut dates = Vec::new();
    for id in form_state.all(DATE).filter(|id| !id.is_empty()).take(SEASON_DATES_MAX + DATES_PER_PAGE) {
        dates.push(visit.api.show_uncounted(id).await?);
    }
    dates.sort_by_key(|date| date.as_seat().starts_ms());
    Ok(dates)
}

/// Returns the names of the categories that every date has, and that admit.
fn categories(dates: &[Show]) -> Vec<String> {
    let dates = || dates.iter().filter(|date| !date.is_cancelled());
    let first = dates().take(1).flat_map(|date| date.categories()).filter(|category| !category.is_add_on());
    let is_shared = |name: &String| dates().all(|date| date.categories().iter().any(|it| it.name == **name));
    first.map(|category| category.name.to_string()).filter(is_shared).collect()
}

fn values(season: &SeasonView) -> FormState {
    let renews = season.renews.as_ref();
    let source = renews
        .and_then(|it| it.season_id.map(|id| format!("seasonId:{id}")).or(it.show_id.map(|id| format!("showId:{id}"))));
    let mut values = vec![
        ("name".to_string(), season.name.clone()),
        (RENEWS.into(), source.unwrap_or_default()),
        (RENEWS_UNTIL.into(), time_in(&season.venue().zone(), renews.map(|it| it.until))),
    ];
    values.extend(season.dates.iter().map(|date| (DATE.to_string(), date.show_id.to_string())));
    values.extend(Row::all().zip(&season.prices).flat_map(|(row, price)| row.values(season, price)));
    FormState::of_owned(values)
}

impl FormPage {
    async fn read(visit: &Visit, saved: Option<SeasonView>, form_state: FormState) -> Result<FormPage, PageError> {
        let ticked = ticked(visit, &form_state).await?;
        let now = moment::rfc3339(visit.now_ms()).unwrap_or_default();
        let cursor = form_state.value(MORE).strip_prefix("after:").unwrap_or(form_state.value("cursor")).to_string();
        let (filter, mut next) = ([("seller", "me"), ("from", now.as_str())], None);
        let rows = visit.api.rows("/api/shows", &filter, &cursor, DATES_PER_PAGE).await?;
        let mut others: Vec<Show> = rows.paged(&mut next, str::to_string);
        others.retain(|it| it.is_organised() && !it.is_cancelled() && ticked.iter().all(|date| date.id != it.id));
        let mut shown = FormPage {
            chrome: Chrome::new(visit, back_office::EVENTS),
            categories: categories(&ticked),
            saved,
            ticked,
            others,
            cursor,
            next,
            rows: Vec::new(),
            sources: Vec::new(),
            form_state,
            key: fresh_key(),
        };
        if !shown.ticked.is_empty() {
            shown.add_rows();
            shown.add_sources(visit).await?;
        }
        Ok(shown)
    }

    /// Adds the rows that were sent, or in a new form one for each category, and then an empty one.
    fn add_rows(&mut self) {
        let mut named = Vec::from_iter(Row::all().map(|row| self.form_state.value(&row.field("category")).to_string()));
        named.truncate(named.iter().rposition(|name| !name.is_empty()).map_or(0, |last| last + 1));
        if self.saved.is_none() && named.is_empty() {
            for (row, category) in Row::all().zip(&self.categories) {
                self.form_state.prefill(&row.field("category"), category);
                self.form_state.prefill(&row.field("name"), "Adult");
            }
            named.clone_from(&self.categories);
        }
        self.rows = Row::all().take((named.len() + 1).min(SEASON_PRICES_MAX)).collect();
        // A category that the ticked dates lack stays in its row, so that the API can name the date.
        for name in named.into_iter().filter(|name| !name.is_empty()) {
            if !self.categories.contains(&name) {
                self.categories.push(name);
            }
        }
    }

    async fn add_sources(&mut self, visit: &Visit) -> Result<(), PageError> {
        let seasons = visit.api.rows::<SeasonView>("/api/seasons", &[], "", SOURCES_MAX).await?.noting(&mut false);
        let periods = Periods::of(visit);
        let past = visit.api.rows::<Show>("/api/shows", &periods.begun(), "", SOURCES_MAX).await?.noting(&mut false);
        let own = self.saved.as_ref().map(|season| season.id);
        let seasons = seasons.iter().filter(|it| Some(it.id) != own);
        let seasons = seasons.map(|it| (format!("seasonId:{}", it.id), format!("The holders of {}", it.name)));
        let of_date =
            |it: &Show| (format!("showId:{}", it.id), format!("Imported for {}, {}", it.name, it.starts().local));
        self.sources =
            seasons.chain(past.iter().filter(|it| it.is_organised()).chain(&self.others).map(of_date)).collect();
        let chosen = self.form_state.value(RENEWS);
        if !chosen.is_empty() && self.sources.iter().all(|(value, _)| value != chosen) {
            self.sources.insert(0, (chosen.into(), "Those that you have chosen before".into()));
        }
        Ok(())
    }

    fn action(&self) -> String {
        self.saved.as_ref().map_or("/sell/seasons/new".into(), |season| format!("/sell{}/edit", season.path()))
    }

    fn has_fixed_dates(&self) -> bool {
        self.saved.as_ref().is_some_and(|season| season.in_use)
    }

    /// Returns the errors that no field shows.
    fn alerts(&self) -> Vec<&str> {
        let fields = Vec::from_iter(self.rows.iter().flat_map(|row| row.fields()));
        let own = ["name", RENEWS, RENEWS_UNTIL];
        self.form_state.errors_beside(&Vec::from_iter(fields.iter().map(String::as_str).chain(own)))
    }
}

/// Returns the body that saves a form.
async fn body(visit: &Visit, form: &Form, saved: Option<&SeasonView>) -> Result<Value, PageError> {
    let dates = ticked(visit, &form.form_state()).await?;
    let first = dates.first().ok_or_else(|| PageError::bad("required", "Tick at least one date"))?;
    let zone = first.as_seat().zone();
    let price = |row: Row| row.body(form, (first.currency, &zone), saved.and_then(|season| season.prices.get(row.0)));
    let prices = Row::filled(form).map(price).collect::<Result<Vec<_>, _>>()?;
    if prices.is_empty() {
        return Err(PageError::bad("required", "Enter a total for at least one category"));
    }
    let ids = Vec::from_iter(dates.iter().map(|date| date.id));
    let mut body = json!({ "name": form.get("name"), "showIds": ids, "prices": prices, RENEWS: null });
    let until = read_time(form, RENEWS_UNTIL, &zone, saved.and_then(|season| Some(season.renews.as_ref()?.until)))?;
    if let Some((kind, id)) = form.get(RENEWS).split_once(':') {
        let until = until.ok_or_else(|| PageError::field(RENEWS_UNTIL, "required", "Enter the end of the renewal"))?;
        body[RENEWS] = json!({ kind: id, "until": until });
    }
    Ok(body)
}

/// Leads to the saved season, or shows the form with the reason of its rejection.
async fn respond(
    visit: &Visit,
    (form, saved): (&Form, Option<SeasonView>),
    result: Result<SeasonView, PageError>,
) -> Result<Response, PageError> {
    match result {
        Ok(season) => Ok(go(&format!("/sell{}?done=saved", season.path()))),
        Err(error) if error.is_correctable() => {
            let mut error = with_seats(error);
            rows::name_fields(&mut error, form);
            page(error.status, &FormPage::read(visit, saved, form.refused(&error)).await?)
        }
        Err(error) => Err(error),
    }
}

/// `GET /sell/seasons/new`
pub async fn new(visit: Visit) -> Result<Response, PageError> {
    visit.check_sells()?;
    page(StatusCode::OK, &FormPage::read(&visit, None, FormState::default()).await?)
}

/// `POST /sell/seasons/new`
pub async fn create(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.check_sells()?;
    let asks_prices = form.get(MORE) == "prices";
    if !form.get(MORE).is_empty() && !(asks_prices && form.get(DATE).is_empty()) {
        return page(StatusCode::OK, &FormPage::read(&visit, None, form.form_state()).await?);
    }
    let created = match body(&visit, &form, None).await {
        Ok(body) => visit.api.post("/api/seasons", body).once(form.get("key")).json().await,
        Err(error) => Err(error),
    };
    respond(&visit, (&form, None), created).await
}

/// `GET /sell/seasons/{id}/edit`
pub async fn edit(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let season = own(&visit, &id, Permission::Shows).await?;
    let form_state = values(&season);
    page(StatusCode::OK, &FormPage::read(&visit, Some(season), form_state).await?)
}

/// `POST /sell/seasons/{id}/edit`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let season = own(&visit, &id, Permission::Shows).await?;
    if !form.get(MORE).is_empty() {
        return page(StatusCode::OK, &FormPage::read(&visit, Some(season), form.form_state()).await?);
    }
    // Rows are known by their position, so the prices merge only as a whole.
    let prices = Vec::from_iter(Row::all().flat_map(Row::fields));
    let edits = form.edits_with_group(&values(&season), &Vec::from_iter(prices.iter().map(String::as_str)));
    let saved = match body(&visit, &edits.form, Some(&season)).await {
        Ok(body) => edits.send(visit.api.put(format!("/api{}", season.path()), body).matching(season.version)).await,
        Err(error) => Err(error),
    };
    respond(&visit, (&edits.form, Some(season)), saved.and_then(|response| response.json())).await
}

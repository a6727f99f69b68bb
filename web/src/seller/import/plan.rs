//! The seating plan of an organised show: a file, typed lines, or the plan of another show. A file with coordinates
//! also corrects the positions of the seats that the show has.
//!
//! The preview changes nothing. Once it is confirmed, each form adds one step of seats and returns the form for the
//! next one, which the script sends by itself.

use askama::Template;
use axum::extract::{Path, Query, State};
use axum::response::Response;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use holdfast_intake::file::ENCODINGS;
use holdfast_intake::plan::Segment;
use holdfast_model::plans::{CategorySeats, Progress};
use http::{StatusCode, Uri};
use serde::Deserialize;
use serde_json::{Value, json};

use super::off_thread;
use crate::client::api::query;
use crate::client::error::PageError;
use crate::seller::selling::show::own;
use crate::shop::shows::map_preview::MapPreview;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{FILE, Form};
use crate::ui::money::{self, Count};
use crate::ui::state::Pages;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};

/// A posted form, in bytes: it has the largest file in base64.
const FORM_BYTES_MAX: usize = 7 << 20;
/// Rows that the preview lists.
const ROWS_SHOWN: usize = 500;
/// Shows on one page of those whose plan can be copied.
const OTHERS_PER_PAGE: usize = 20;
/// The field with the checked plan, in base64. A form with this field or `copy` adds seats.
const CHECKED: &str = "checked";
/// The columns whose headers the organiser can name.
const COLUMNS: [&str; 5] = ["section", "row", "seat", "category", "price"];
/// The values of the field `numbering`, with their labels.
const NUMBERINGS: [(&str, &str); 5] = [
    ("", "As their labels suggest"),
    ("consecutive", "1 2 3 4, where a missing number is a gap"),
    ("odd-even", "5 3 1, an aisle, 2 4 6"),
    ("centre", "5 3 1 2 4 6, without an aisle"),
    ("listed", "In the order of the file"),
];
/// The values of the fields `front` and `seatCounts`, with their labels.
const FRONTS: [(&str, &str); 6] = [
    ("", "As the file suggests"),
    ("top", "At the top of the file’s drawing"),
    ("bottom", "At the bottom"),
    ("left", "On the left"),
    ("right", "On the right"),
    ("middle", "In the middle, with seats around it"),
];
const SEAT_COUNTS: [(&str, &str); 3] =
    [("", "As the file suggests"), ("true", "Seats 1 to 12"), ("false", "Only seat 12")];

type PlanForm = Form<FORM_BYTES_MAX>;

type Category = CategorySeats;

/// A page of the organiser's other shows, the latest first.
#[derive(Default)]
struct OtherShows {
    shows: Vec<Show>,
    search: String,
    next: Option<String>,
    /// These may not be all, so the page offers a search.
    is_part: bool,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct OthersQuery {
    q: String,
    cursor: String,
    step: String,
}

impl OtherShows {
    async fn read(visit: &Visit, show: &Show, uri: &Uri) -> Result<OtherShows, PageError> {
        let Query(at) = Query::<OthersQuery>::try_from_uri(uri).unwrap_or_default();
        let asked = [("seller", "me"), ("latestFirst", "true"), ("q", at.q.as_str())];
        let link = |cursor: &str| {
            format!("/sell{}/plan{}#copy", show.path(), query(&[("q", &at.q), ("cursor", cursor), ("step", &at.step)]))
        };
        let mut next = None;
        let rows = visit.api.rows::<Show>("/api/shows", &asked, &at.cursor, OTHERS_PER_PAGE).await?;
        let mut shows = rows.paged(&mut next, link);
        shows.retain(|other| other.id != show.id && other.is_organised());
        let is_part = next.is_some() || !at.q.is_empty() || !at.cursor.is_empty();
        Ok(OtherShows { shows, search: at.q, next, is_part })
    }
}

#[derive(Template)]
#[template(path = "import_plan.html")]
struct PlanPage {
    chrome: Chrome,
    show: Show,
    form: PlanForm,
    others: OtherShows,
    faults: Vec<String>,
    preview: Option<Progress>,
    map: Option<MapPreview>,
    /// The seats that the show has of a confirmed plan, and all of its seats.
    progress: Option<(usize, usize)>,
    /// The plan that the next form adds: the name of a field, and its value.
    confirmed: Option<(&'static str, String)>,
}

impl PlanPage {
    /// Returns whether the import is a step of "Create an event".
    fn is_step(&self) -> bool {
        self.form.get("step") == "next" || self.chrome.visit.path.split(['?', '&']).any(|pair| pair == "step=next")
    }

    async fn new(visit: &Visit, id: &str, form: PlanForm) -> Result<PlanPage, PageError> {
        let show = own(visit, id).await?;
        let (chrome, others, faults) = (Chrome::new(visit, "sell"), OtherShows::default(), Vec::new());
        Ok(PlanPage { chrome, show, form, others, faults, preview: None, map: None, progress: None, confirmed: None })
    }

    /// Shows the page with the error of its form, if the organiser can correct it or retry.
    fn rejected(mut self, error: PageError) -> Result<Response, PageError> {
        if matches!(error.status, StatusCode::UNAUTHORIZED | StatusCode::NOT_FOUND) {
            return Err(error);
        }
        self.faults = error.field_errors.into_iter().map(|field_error| field_error.message).collect();
        page(error.status, &self)
    }

    fn path(&self) -> String {
        format!("/api/shows/{}/plan", self.show.id)
    }

    fn price(&self, category: &Category) -> String {
        money::shown(&category.price, self.show.currency.code())
    }

    /// Returns a show's name with its start.
    fn label(&self, show: &Show) -> String {
        format!("{}, {}", show.name, show.starts().local)
    }

    fn count(&self, seats: &usize) -> Count {
        Count(*seats as u64)
    }

    fn has_source(&self) -> bool {
        !self.form.get(FILE).is_empty() || !self.form.get("csv").is_empty()
    }
}

/// `GET /sell/shows/{id}/plan`
pub async fn ask(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let mut shown = PlanPage::new(&visit, &id, PlanForm::default()).await?;
    shown.others = OtherShows::read(&visit, &shown.show, &uri).await?;
    ok(&shown)
}

/// `POST /sell/shows/{id}/plan`: previews a plan, or adds the next seats of a confirmed one.
pub async fn send(
    State(pages): State<Pages>,
    visit: Visit,
    Path(id): Path<String>,
    form: PlanForm,
) -> Result<Response, PageError> {
    let shown = PlanPage::new(&visit, &id, form.clone()).await?;
    match (form.get(CHECKED), form.get("copy")) {
        ("", "") => preview(&pages, &visit, shown).await,
        ("", other) => add(&visit, shown, "copy", json!({ "fromShowId": other })).await,
        (plan, _) => add(&visit, shown, CHECKED, json!({ "base64": plan, "createCategories": true })).await,
    }
}

async fn preview(pages: &Pages, visit: &Visit, mut shown: PlanPage) -> Result<Response, PageError> {
    let form = shown.form.clone();
    let given = |name: &str| Some(form.get(name)).filter(|value| !value.is_empty());
    let mut body = match (given("from"), given(FILE)) {
        (Some(other), _) => json!({ "fromShowId": other }),
        (None, Some(file)) => json!({ "base64": file }),
        (None, None) => json!({ "text": form.raw("csv") }),
    };
    body["createCategories"] = true.into();
    for name in ["numbering", "encoding", "front"] {
        body[name] = given(name).into();
    }
    body["columns"] = COLUMNS.into_iter().filter_map(|name| Some((name, given(&format!("column-{name}"))?))).collect();
    body["seatCounts"] = given("seatCounts").map(|counts| counts == "true").into();
    let response = match visit.api.post(format!("{}?check=true", shown.path()), body).send().await {
        Ok(response) => response,
        Err(error) => return shown.rejected(error),
    };
    let (show, section) = (shown.show.clone(), form.raw("section").to_string());
    let (preview, map, checked) = off_thread(pages, visit, move || {
        let mut preview: Progress = response.json()?;
        let checked = BASE64_URL_SAFE_NO_PAD.encode(preview.text.as_deref().unwrap_or_default());
        let segments: Vec<Segment> = preview.map.take().into_iter().flatten().map(Segment::from).collect();
        let map = MapPreview::of(&segments, &prices(&show, &preview), show.currency.code(), &section);
        Ok::<_, PageError>((preview, map, checked))
    })
    .await??;
    shown.map = Some(map);
    let confirmed = given("from").map_or((CHECKED, checked), |other| ("copy", other.to_string()));
    let adds_something = preview.left + preview.moved > 0 || !preview.categories.is_empty();
    (shown.confirmed, shown.preview) = (adds_something.then_some(confirmed), Some(preview));
    ok(&shown)
}

/// Returns the categories that the show would have, with their prices in minor units.
fn prices(show: &Show, preview: &Progress) -> Vec<(String, u64)> {
    let own =
        show.categories().iter().map(|it| (it.name.to_string(), it.price.minor(show.currency).unwrap_or_default()));
    // A price of the preview has all decimals of its currency.
    let minor = |category: &Category| category.price.replace('.', "").parse().unwrap_or_default();
    own.chain(preview.categories.iter().filter(|it| it.new).map(|it| (it.name.clone(), minor(it)))).collect()
}

/// Adds one step. The page keeps the plan in `field`, for the next step or for another attempt.
async fn add(visit: &Visit, mut shown: PlanPage, field: &'static str, body: Value) -> Result<Response, PageError> {
    shown.confirmed = Some((field, shown.form.get(field).to_string()));
    match visit.api.post(shown.path(), body).json::<Progress>().await {
        Ok(Progress { added: 0, moved: 1.., .. }) => Ok(go(&format!("/sell/shows/{}/map?done=saved", shown.show.id))),
        Ok(Progress { left: 0, .. }) if shown.is_step() => Ok(go(&format!("/sell/shows/{}/prices", shown.show.id))),
        Ok(Progress { left: 0, .. }) => Ok(go(&format!("/sell/shows/{}", shown.show.id))),
        Ok(Progress { known, added, left, .. }) => {
            shown.progress = Some((known + added, known + added + left));
            ok(&shown)
        }
        Err(error) => shown.rejected(error),
    }
}

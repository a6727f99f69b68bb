//! "Add dates" by weekdays: copies of one date, at its time of day. Staff see them first, and untick holidays.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::moment::Zone;
use holdfast_language::DateStyle;
use http::StatusCode;
use serde_json::json;

use super::drafts::{Drafts, check_seats, room_of};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::seller::selling::all_dates::other_dates;
use crate::seller::selling::details::Details;
use crate::seller::selling::edit_show::saved;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::day::{Day, minute_of_day};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

/// The most dates that one form adds.
const DATES_MAX: usize = 200;
const WEEKDAYS: [&str; 7] = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
const WEEKDAY: &str = "weekday";
const FIRST: &str = "firstDay";
const LAST: &str = "lastDay";
/// The checkboxes of the preview.
const DAY: &str = "day";

#[derive(Template)]
#[template(path = "sell_weekdays.html")]
struct WeekdaysPage {
    chrome: Chrome,
    show: Show,
    form_state: FormState,
    /// The days of the preview. Empty before it.
    days: Vec<Day>,
    alert: String,
    key: String,
}

impl WeekdaysPage {
    fn new(visit: &Visit, show: Show, form_state: FormState) -> WeekdaysPage {
        let (chrome, key) = (Chrome::new(visit, "sell"), fresh_key());
        WeekdaysPage { chrome, show, form_state, days: Vec::new(), alert: String::new(), key }
    }

    /// Returns the name of each month, with the value and the name of its days.
    fn months(&self) -> Vec<(String, Vec<(String, String)>)> {
        let named = |day: &Day| (day.field(), day.label(DateStyle::WithoutYear));
        let months = self.days.chunk_by(|one, other| one.month() == other.month());
        months.map(|days| (days[0].label(DateStyle::MonthYear), days.iter().map(named).collect())).collect()
    }

    fn is_ticked(&self, day: &str) -> bool {
        self.alert.is_empty() || self.form_state.has(DAY, day)
    }
}

/// Returns the start that a copy of the show has on a day.
fn start_ms(show: &Show, day: Day, zone: &Zone) -> u64 {
    day.at(minute_of_day(show.starts_at.ms().unwrap_or_default(), zone), zone)
}

fn too_many() -> PageError {
    let message =
        format!("One form adds at most {DATES_MAX} dates. Choose an earlier day, and add the rest afterwards");
    PageError::field(LAST, "too_many", &message)
}

/// Returns the days that the form describes, without those whose start has passed or is that of a date.
async fn proposed(visit: &Visit, show: &Show, form: &Form) -> Result<Vec<Day>, PageError> {
    let day = |field| Day::read(form.get(field)).ok_or_else(|| PageError::field(field, "required", "Enter a day"));
    let (first, last) = (day(FIRST)?, day(LAST)?);
    let (zone, ticked) = (show.as_seat().zone(), form.form_state());
    if !WEEKDAYS.iter().any(|weekday| ticked.has(WEEKDAY, weekday)) {
        return Err(PageError::field(WEEKDAY, "required", "Tick the days of the week"));
    }
    let others = other_dates(visit, show, visit.now_ms()).await?;
    let standing = others.iter().chain([show]).filter(|date| !date.is_cancelled() && date.place() == show.place());
    let taken: Vec<u64> = standing.filter_map(|date| date.starts_at.ms()).collect();
    let is_new = |ms: u64| ms > visit.now_ms() && !taken.contains(&ms);
    let all = first.max(Day::of(visit.now_ms(), &zone)).onwards().take_while(|day| *day <= last);
    let days = all.filter(|day| ticked.has(WEEKDAY, WEEKDAYS[day.weekday()]) && is_new(start_ms(show, *day, &zone)));
    match Vec::from_iter(days.take(DATES_MAX + 1)) {
        days if days.is_empty() => Err(PageError::field(LAST, "invalid", "No new date falls into this period")),
        days if days.len() > DATES_MAX => Err(too_many()),
        days => Ok(days),
    }
}

/// Creates a draft for each ticked day, and adds its id to `created`. Each day has its own key, so the form continues
/// where it stopped, also with other ticks.
async fn create(
    visit: &Visit,
    (show, details): (&Show, &Details),
    form: &Form,
    created: &mut Vec<String>,
) -> Result<(), PageError> {
    let days: Vec<Day> = form.form_state().all(DAY).take(DATES_MAX + 1).filter_map(Day::read).collect();
    match days.len() {
        0 => return Err(PageError::bad("required", "Tick at least one date")),
        1..=DATES_MAX => check_seats(show.seats() as usize, days.len())?,
        _ => return Err(too_many()),
    }
    // A date with timed entry shows its production's picture.
    let picture = match show.picture.as_ref().filter(|_| !show.is_timed()) {
        Some(picture) => Some(visit.api.get(&picture.large).send().await?.bytes().to_vec()),
        None => None,
    };
    let room = if show.waiting_room { Some(room_of(visit, show).await?) } else { None };
    let plan = (!show.categories().is_empty()).then(|| json!({ "fromShowId": show.id }));
    let mut drafts = Drafts { picture, plan, room, ..Drafts::default() };
    let (zone, copy) = (show.as_seat().zone(), details.as_new_date());
    for day in days {
        drafts.dates = vec![copy.on(start_ms(show, day, &zone))];
        let key =
            if form.get("key").is_empty() { String::new() } else { format!("{}-{}", form.get("key"), day.field()) };
        drafts.create(&visit.api, &key, created).await?;
    }
    Ok(())
}

/// `GET /sell/shows/{id}/weekdays`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let (show, _) = saved(&visit, &id).await?;
    let first = Day::of(show.starts_at.ms().unwrap_or_default().max(visit.now_ms()), &show.as_seat().zone()).field();
    let mut values = vec![(FIRST, first.as_str())];
    values.extend(WEEKDAYS.map(|weekday| (WEEKDAY, weekday)));
    ok(&WeekdaysPage::new(&visit, show, FormState::of(&values)))
}

/// `POST /sell/shows/{id}/weekdays`: responds with the preview.
pub async fn preview(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let (show, _) = saved(&visit, &id).await?;
    match proposed(&visit, &show, &form).await {
        Ok(days) => ok(&WeekdaysPage { days, ..WeekdaysPage::new(&visit, show, form.form_state()) }),
        Err(error) if error.is_correctable() => {
            page(error.status, &WeekdaysPage::new(&visit, show, form.refused(&error)))
        }
        Err(error) => Err(error),
    }
}

/// `POST /sell/shows/{id}/weekdays/add`: leads to the page that publishes the drafts.
pub async fn add(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let ((show, details), mut created) = (saved(&visit, &id).await?, Vec::new());
    let result = create(&visit, (&show, &details), &form, &mut created).await;
    match result {
        Ok(()) => {
            let draft = if show.is_draft() { show.id.to_string() } else { created[0].clone() };
            Ok(go(&format!("/sell/shows/{draft}{}", query(&[("step", "review")]))))
        }
        // Copies of a picture or of many seats use up the account's budget for a minute.
        Err(error) if error.is_correctable() || error.status == StatusCode::TOO_MANY_REQUESTS => {
            let alert = format!("Dates saved as drafts so far: {}. {}", created.len(), refusal_message(&error));
            let days = form.get("days").split_whitespace().take(DATES_MAX).filter_map(Day::read).collect();
            let shown = WeekdaysPage::new(&visit, show, form.form_state());
            page(error.status, &WeekdaysPage { days, alert, key: form.get("key").into(), ..shown })
        }
        Err(error) => Err(error),
    }
}

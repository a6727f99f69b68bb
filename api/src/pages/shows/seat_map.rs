//! The seat map of an organised show. Free seats are checkboxes, so it works by keyboard and without JavaScript. A large
//! plan shows its sections first, so that a page has a bounded number of seats.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use http::Uri;
use http::request::Parts;
use serde::Deserialize;

use super::open::lock;
use crate::pages::api::query;
use crate::pages::chrome::{Chrome, ok, page};
use crate::pages::error::PageError;
use crate::pages::form::{Form, fresh_key};
use crate::pages::guest;
use crate::pages::tickets::refusal_words;
use crate::pages::views::Show;
use crate::pages::visit::{Visit, go, sign_in_to};

/// A plan with more seats shows its sections first.
const WHOLE_SEATS_MAX: u64 = 1_000;
/// Segments on one page.
const SEGMENTS: &str = "100";
/// The colours of categories in the stylesheet.
const COLOURS: usize = 5;
/// They tell categories apart without colour. Letters would be taken for rows.
const SYMBOLS: [char; 6] = ['●', '▲', '■', '◆', '★', '▼'];

/// The part of the plan that the visitor looks at.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Part {
    section: Option<String>,
    cursor: String,
}

impl Part {
    /// Returns the query of its section at `cursor`. Seats without a section have the empty name.
    fn query(&self, cursor: &str) -> String {
        let rest = query(&[("section", self.section.as_deref().unwrap_or_default()), ("cursor", cursor)]);
        match self.section.as_deref() {
            Some("") => format!("?section={}", rest.replace('?', "&")),
            _ => rest,
        }
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Segment {
    section: String,
    row: String,
    category_id: String,
    seats: Vec<Seat>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Seat {
    label: String,
    ticket_id: String,
    free: bool,
}

/// A seated category in the legend. Its seats have its colour and its symbol.
#[derive(Clone)]
struct PriceClass {
    id: String,
    name: String,
    price: String,
    /// The price for the form.
    plain: String,
    symbol: char,
    colour: usize,
}

/// Adjacent seats of one price class.
struct Block {
    class: PriceClass,
    seats: Vec<Seat>,
}

struct Row {
    name: String,
    blocks: Vec<Block>,
}

struct Section {
    name: String,
    rows: Vec<Row>,
}

fn price_classes(show: &Show) -> Vec<PriceClass> {
    let seated = show.categories.iter().filter(|category| category.seated).zip(SYMBOLS.into_iter().cycle()).enumerate();
    let classes = seated.map(|(number, (category, symbol))| PriceClass {
        id: category.id.clone(),
        name: category.name.clone(),
        price: show.price(&category.price),
        plain: category.price.plain(&show.currency),
        symbol,
        colour: number % COLOURS,
    });
    classes.collect()
}

/// Returns the element that `is_it`, after appending a new one if there is none.
fn entry<T>(all: &mut Vec<T>, is_it: impl Fn(&T) -> bool, new: impl FnOnce() -> T) -> &mut T {
    let at = all.iter().position(is_it).unwrap_or_else(|| {
        all.push(new());
        all.len() - 1
    });
    &mut all[at]
}

/// Arranges segments by section and row, in the order of the plan.
fn arranged(segments: Vec<Segment>, classes: &[PriceClass]) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    for Segment { section, row, category_id, seats } in segments {
        // The category was added after the show was read.
        let Some(class) = classes.iter().find(|class| class.id == category_id) else { continue };
        let new = || Section { name: section.clone(), rows: Vec::new() };
        let rows = &mut entry(&mut sections, |known| known.name == section, new).rows;
        let row = entry(rows, |known| known.name == row, || Row { name: row.clone(), blocks: Vec::new() });
        row.blocks.push(Block { class: class.clone(), seats });
    }
    sections
}

#[derive(Template)]
#[template(path = "show_seats.html")]
struct SeatMapPage {
    chrome: Chrome,
    show: Show,
    /// The query of this part of the plan.
    here: String,
    /// The visitor chooses a section first.
    by_section: bool,
    sections: Vec<Section>,
    /// The price classes that these sections have.
    classes: Vec<PriceClass>,
    next: Option<String>,
    /// The ids of the tickets that are ticked.
    ticked: Vec<String>,
    alert: String,
    key: String,
}

impl SeatMapPage {
    fn is_ticked(&self, seat: &Seat) -> bool {
        self.ticked.contains(&seat.ticket_id)
    }

    fn section_query(&self, name: &str) -> String {
        Part { section: Some(name.into()), cursor: String::new() }.query("")
    }
}

async fn page_of(visit: &Visit, id: &str, uri: &Uri) -> Result<SeatMapPage, PageError> {
    let Query(part) = Query::<Part>::try_from_uri(uri).unwrap_or_default();
    let (show, paused) = Show::read(&visit.api, id).await?;
    if show.seats() == 0 || part.section.as_ref().is_some_and(|section| !show.sections.contains(section)) {
        return Err(PageError::no_page());
    }
    let by_section = show.seats() > WHOLE_SEATS_MAX && show.sections.len() > 1;
    let (here, mut classes) = (part.query(&part.cursor), price_classes(&show));
    let (mut segments, mut next) = (Vec::<Segment>::new(), None);
    if !by_section || part.section.is_some() {
        let rest = query(&[("limit", SEGMENTS), ("consistency", "stale")]);
        let path = format!("/api/shows/{}/seats{rest}{}", show.id, here.replace('?', "&"));
        let response = visit.api.get(path).uncounted().send().await?;
        (segments, next) = (response.json()?, response.next_cursor().map(|cursor| part.query(&cursor)));
        classes.retain(|class| segments.iter().any(|segment| segment.category_id == class.id));
    }
    Ok(SeatMapPage {
        chrome: Chrome::new(visit, "home").paused(paused),
        show,
        here,
        by_section,
        sections: arranged(segments, &classes),
        classes,
        next,
        ticked: Vec::new(),
        alert: String::new(),
        key: fresh_key(),
    })
}

/// `GET /shows/{id}/seats`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    ok(&page_of(&visit, &id, &uri).await?)
}

/// `POST /shows/{id}/seats`: locks the ticked seats as one order.
pub async fn hold(parts: Parts, visit: Visit, Path(id): Path<String>, form: Form) -> Response {
    let uri = parts.uri.clone();
    guest::if_needed(parts, visit, form, |visit, form| hold_ticked(visit, id, uri, form)).await
}

async fn hold_ticked(visit: Visit, id: String, uri: Uri, form: Form) -> Result<Response, PageError> {
    if visit.is_anonymous() {
        return Ok(go(&sign_in_to(&visit.path)));
    }
    let seats: Vec<String> = form.sheet().all("seat").map(str::to_string).collect();
    let locked = match seats.is_empty() {
        true => Err(PageError::bad("required", "Choose at least one seat")),
        false => lock(&visit, &seats.join(" "), &form.key_for(&["seat"])).await,
    };
    let error = match locked {
        Err(error) if error.is_mendable() => error,
        result => return result,
    };
    let alert = match error.code() {
        "ticket_reserved" | "ticket_sold" => {
            "Another buyer was faster for one of these seats. Nothing is held yet.".into()
        }
        "price_changed" => "A price has changed meanwhile. Nothing is held yet: these are the prices now.".into(),
        _ => refusal_words(&error),
    };
    let ticked = seats.iter().filter_map(|seat| Some(seat.split_once('=')?.0.to_string())).collect();
    page(error.status, &SeatMapPage { ticked, alert, ..page_of(&visit, &id, &uri).await? })
}

//! The second step of "Create an event": standing tickets and seats, for all drafts of the production.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::money::Currency;
use serde_json::json;
use xxhash_rust::xxh3::xxh3_64;

use super::drafts::{Drafts, check_seats};
use super::lines::{BLOCKS, KINDS};
use super::preview::Preview;
use super::stock::Stock;
use crate::client::error::PageError;
use crate::seller::import::off_thread;
use crate::seller::selling::all_dates::coming_dates;
use crate::seller::selling::default_names::DefaultNames;
use crate::seller::selling::details::{self, CAPACITY};
use crate::seller::selling::show::own;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Edits, Form, FormState};
use crate::ui::money::Grouped;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};

#[derive(Template)]
#[template(path = "sell_show_stock.html")]
struct StockPage {
    chrome: Chrome,
    show: Show,
    form_state: FormState,
    preview: Option<Preview>,
    /// The hash of the seats in the preview.
    previewed: String,
    alert: String,
}

impl StockPage {
    fn new(visit: &Visit, show: Show, form_state: FormState) -> StockPage {
        StockPage {
            chrome: Chrome::new(visit, "sell"),
            show,
            form_state,
            preview: None,
            previewed: String::new(),
            alert: String::new(),
        }
    }
}

/// Reads the tickets of a form. Seats that the organiser has not seen yet give their preview and its hash instead.
async fn read(
    visit: &Visit,
    form: &Form,
    currency: Currency,
    dates: usize,
) -> Result<Result<Drafts, (Preview, String)>, PageError> {
    let (typed, names) = (form.clone(), DefaultNames::read(visit).await);
    let Stock { categories, plan } =
        off_thread(&visit.pages, visit, move || Stock::read(&typed, currency, names)).await??;
    check_seats(plan.seats(), dates)?;
    let text = (!plan.segments.is_empty()).then(|| plan.to_json(currency));
    let hash = text.as_ref().map(|text| format!("{:016x}", xxh3_64(text.as_bytes())));
    if let Some(hash) = hash.filter(|hash| hash != form.get("previewed")) {
        return Ok(Err((Preview::of(&plan, currency.code()), hash)));
    }
    let plan = text.map(|text| json!({ "text": text, "createCategories": true }));
    Ok(Ok(Drafts { categories, plan, ..Drafts::default() }))
}

fn saved_form(show: &Show) -> FormState {
    FormState::of(&[(CAPACITY, &show.capacity.map(|capacity| capacity.to_string()).unwrap_or_default())])
}

/// `GET /sell/shows/{id}/stock`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let form_state = saved_form(&show);
    ok(&StockPage::new(&visit, show, form_state))
}

/// `POST /sell/shows/{id}/stock`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let mut shown = StockPage::new(&visit, own(&visit, &id).await?, form.form_state());
    if !form.get("more").is_empty() {
        return ok(&shown);
    }
    let edits = form.edits(&saved_form(&shown.show));
    match add(&visit, &shown.show, &edits).await {
        Ok(None) => Ok(go(&format!("/sell{}/prices", shown.show.path()))),
        Ok(Some((preview, previewed))) => ok(&StockPage { preview: Some(preview), previewed, ..shown }),
        Err(error) if error.is_correctable() => {
            (shown.form_state, shown.alert) = (edits.form.refused(&error), refusal_message(&error));
            page(error.status, &shown)
        }
        Err(error) => Err(error),
    }
}

async fn add(visit: &Visit, show: &Show, edits: &Edits) -> Result<Option<(Preview, String)>, PageError> {
    edits.check()?;
    let form = &edits.form;
    let mut dates = coming_dates(visit, show).await?;
    dates.retain(Show::is_draft);
    dates.insert(0, show.clone());
    let tickets = match read(visit, form, show.currency, dates.len()).await? {
        Ok(tickets) => tickets,
        Err(preview) => return Ok(Some(preview)),
    };
    if tickets.categories.is_empty() && show.categories().is_empty() {
        return Err(PageError::bad("required", "Enter standing tickets or seats, or import a plan"));
    }
    let capacity = details::capacity(form)?;
    for date in &dates {
        if edits.has(CAPACITY) {
            visit.api.patch(format!("/api{}", date.path()), json!({ CAPACITY: capacity })).uncounted().send().await?;
        }
        tickets.stock(&visit.api, date).await?;
    }
    Ok(None)
}

/// Gives a draft's imported plan to the other drafts that have no tickets, as far as one form may add seats.
pub async fn fill_other_drafts(visit: &Visit, show: &Show) -> Result<(), PageError> {
    let copy = Drafts { plan: Some(json!({ "fromShowId": show.id })), ..Drafts::default() };
    let mut empty = coming_dates(visit, show).await?;
    empty.retain(|date| date.is_draft() && date.categories().is_empty() && !show.categories().is_empty());
    for (date, count) in empty.iter().zip(1..) {
        if check_seats(show.seats() as usize, count).is_ok() {
            copy.stock(&visit.api, date).await?;
        }
    }
    Ok(())
}

//! The list of an organiser's seasons, and the page of one with its prices, its holders and the letter to them.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_model::labels::{in_one_line, seat_label};
use holdfast_model::seasons::{HolderView, SeasonView};
use http::Uri;
use serde_json::json;

use super::holders::{self, RENEWALS};
use crate::client::api::{cursor_of, parameter, query};
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::AmountExt;
use crate::ui::refusal_message::refusal_message;
use crate::ui::visit::{Visit, go};

const ROWS_PER_PAGE: usize = 50;

#[derive(Template)]
#[template(path = "sell_seasons.html")]
struct ListPage {
    chrome: Chrome,
    seasons: Vec<SeasonView>,
    next: Option<String>,
}

/// `GET /sell/seasons`
pub async fn list(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    let link = |cursor: &str| visit.named(&format!("/sell/seasons{}", query(&[("cursor", cursor)])));
    let mut next = None;
    let seasons = visit.api.rows("/api/seasons", &[], &cursor_of(&uri), ROWS_PER_PAGE).await?.paged(&mut next, link);
    ok(&ListPage { chrome: Chrome::new(&visit, back_office::EVENTS), seasons, next })
}

#[derive(Template)]
#[template(path = "sell_season.html")]
struct SeasonPage {
    chrome: Chrome,
    season: SeasonView,
    /// The page lists the seats that can be renewed, and not the season's own.
    of_renewals: bool,
    holders: Vec<HolderView>,
    next: Option<String>,
    form_state: FormState,
    notice: &'static str,
    alert: String,
    key: String,
}

/// `North, row A, seat 1 · Main · Adult`
fn seat_of(holder: &HolderView) -> String {
    let place = seat_label(holder.section.as_deref(), holder.row.as_deref(), holder.seat.as_deref());
    in_one_line(&[place, holder.category.clone(), holder.price_name.clone().unwrap_or_default()])
}

impl SeasonPage {
    async fn read(visit: &Visit, season: SeasonView, uri: &Uri) -> Result<SeasonPage, PageError> {
        let (of, limit) = (holders::asked(uri), ROWS_PER_PAGE.to_string());
        let link = |cursor: &str| format!("/sell{}{}#holders", season.path(), query(&[("of", of), ("cursor", cursor)]));
        // The API's limit counts orders, and each has a row for every seat.
        let asked = query(&[("of", of), ("limit", &limit), ("cursor", &cursor_of(uri))]);
        let response = visit.api.get(format!("/api{}/holders{asked}", season.path())).send().await?;
        let next = response.next_cursor().map(|cursor| link(&cursor));
        Ok(SeasonPage {
            chrome: Chrome::new(visit, back_office::EVENTS),
            of_renewals: of == RENEWALS,
            holders: response.json()?,
            next,
            season,
            form_state: FormState::default(),
            notice: "",
            alert: String::new(),
            key: fresh_key(),
        })
    }
}

/// `GET /sell/seasons/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let season = holders::own(&visit, &id, Permission::FindOrders).await?;
    let notice = match parameter(&uri, "done").as_str() {
        "saved" => "The season is saved.",
        "message" => "Your message is on its way.",
        _ => "",
    };
    ok(&SeasonPage { notice, ..SeasonPage::read(&visit, season, &uri).await? })
}

async fn rejected(visit: &Visit, season: SeasonView, form: &Form, error: PageError) -> Result<Response, PageError> {
    if !error.is_correctable() {
        return Err(error);
    }
    let (form_state, alert) = (form.refused(&error), refusal_message(&error));
    page(error.status, &SeasonPage { form_state, alert, ..SeasonPage::read(visit, season, &Uri::default()).await? })
}

/// `POST /sell/seasons/{id}/message`
pub async fn write(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let season = holders::own(&visit, &id, Permission::Shows).await?;
    let (body, key) =
        (json!({ "message": form.get("message"), "to": form.get("to") }), form.key_for(&["message", "to"]));
    match visit.api.post(format!("/api{}/messages", season.path()), body).once(&key).send().await {
        Ok(_) => Ok(go(&format!("/sell{}?done=message", season.path()))),
        Err(error) => rejected(&visit, season, &form, error).await,
    }
}

/// `POST /sell/seasons/{id}/delete`
pub async fn delete(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let season = holders::own(&visit, &id, Permission::Shows).await?;
    match visit.api.delete(format!("/api{}", season.path())).send().await {
        Ok(_) => Ok(go(&visit.named("/sell/seasons"))),
        Err(error) => rejected(&visit, season, &form, error).await,
    }
}

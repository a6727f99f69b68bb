//! The page of a season, on which a buyer chooses once for all its dates.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::{IntoResponse, Response};
use holdfast_ledger::entities::Permission;
use http::Uri;
use http::request::Parts;

use super::picker::{self, CHOSEN, Picker};
use super::reading;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::shows::code::{CODE, Code};
use crate::shop::shows::view::View;
use crate::shop::{guest, placing};
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, fresh_key};
use crate::ui::visit::{Visit, go, sign_in_to};

#[derive(Template)]
#[template(path = "season.html")]
struct SeasonPage {
    chrome: Chrome,
    choice: Picker,
    code: Code,
    is_organiser: bool,
    alert: String,
    key: String,
}

impl SeasonPage {
    async fn read(visit: &Visit, id: &str, view: View) -> Result<SeasonPage, PageError> {
        let (season, code) = reading::with_code(visit, id).await?;
        let (path, is_organiser) = (season.path(), visit.may_for(Some(season.organiser_id), Permission::View));
        let choice = Picker::read(visit, season, path, view).await?;
        let chrome = Chrome::new(visit, "home");
        Ok(SeasonPage { chrome, choice, code, is_organiser, alert: String::new(), key: fresh_key() })
    }
}

/// `GET /seasons/{id}`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let Query(view) = Query::<View>::try_from_uri(&uri).unwrap_or_default();
    ok(&SeasonPage::read(&visit, &id, view).await?)
}

fn path_with(id: &str, view: &View) -> String {
    format!("/seasons/{}{}", encoded(id), view.query_with(&view.choice))
}

/// `POST /seasons/{id}/go`: leads to the part of the map in the query, with the form's choice.
pub async fn go_with_choice(Path(id): Path<String>, uri: Uri, form: Form) -> Response {
    go(&path_with(&id, &picker::view_with(&uri, &form)))
}

async fn rejected(visit: &Visit, id: &str, mut view: View, error: PageError) -> Result<Response, PageError> {
    if !error.is_correctable() {
        return Err(error);
    }
    let alert = picker::reason(&error, &mut view);
    page(error.status, &SeasonPage { alert, ..SeasonPage::read(visit, id, view).await? })
}

/// `POST /seasons/{id}`: locks the chosen seats on every coming date, and leads to the checkout.
pub async fn hold(parts: Parts, visit: Visit, Path(id): Path<String>, form: Form) -> Response {
    let view = picker::view_with(&parts.uri, &form);
    let mut body = match picker::body(&form) {
        Ok(body) => body,
        Err(error) => return rejected(&visit, &id, view, error).await.into_response(),
    };
    guest::if_needed(parts, visit, form, |visit, form| async move {
        if visit.is_anonymous() {
            return Ok(go(&sign_in_to(&path_with(&id, &view))));
        }
        visit.begin_purchase();
        body[CODE] = Some(form.get(CODE)).filter(|code| !code.is_empty()).into();
        let (path, key) = (format!("/api/seasons/{}/orders", encoded(&id)), form.key_for(&CHOSEN));
        match placing::replacing(&visit, &path, body, &key).await {
            Ok(placed) => Ok(placed.lead_on(|_| "")),
            Err(error) => rejected(&visit, &id, view, error).await,
        }
    })
    .await
}

//! The page on which staff exchange tickets of an order. They choose the date first, and then a category or seats.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use http::Uri;
use serde::Deserialize;
use serde_json::json;

use super::order::{Ids, path};
use super::read_show;
use super::seats::Section;
use crate::client::error::PageError;
use crate::seller::selling::all_dates::coming_dates;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Category, Line, Order, OrderExt, OrderRefundsExt, Show};
use crate::ui::visit::{Visit, go};

#[derive(Default, Deserialize)]
#[serde(default)]
struct Target {
    /// The id of the new date. Empty for the order's own.
    to: String,
    /// Without it, the page offers the best seats of each category.
    section: Option<String>,
}

#[derive(Template)]
#[template(path = "box_exchange.html")]
struct ExchangePage {
    chrome: Chrome,
    show: Show,
    order: Order,
    /// The other dates that can be chosen.
    dates: Vec<Show>,
    target: Show,
    section: Option<Section>,
    form_state: FormState,
    key: String,
    alert: String,
}

impl ExchangePage {
    async fn read(visit: &Visit, ids: &Ids, Target { to, section }: Target) -> Result<ExchangePage, PageError> {
        let show = read_show(visit, &ids.0).await?;
        let order = visit.api.get(format!("/api{}", path(ids))).json().await?;
        let mut dates = coming_dates(visit, &show).await?;
        dates.retain(|date| !date.is_draft());
        let target = if dates.iter().any(|date| date.id == to) { read_show(visit, &to).await? } else { show.clone() };
        let section = match section {
            Some(name) => Some(Section::read(&visit.api, &target, &name).await?),
            None => None,
        };
        let (chrome, form_state, key) = (Chrome::new(visit, back_office::ORDERS), FormState::default(), fresh_key());
        Ok(ExchangePage { chrome, show, order, dates, target, section, form_state, key, alert: String::new() })
    }

    /// A new form has all tickets ticked.
    fn is_ticked(&self, line: &Line) -> bool {
        self.alert.is_empty() || self.form_state.has("old", &line.id.to_string())
    }

    fn is_chosen(&self, category: &Category) -> bool {
        self.target.categories.len() == 1 || self.form_state.is("category", &category.id)
    }

    fn is_section(&self, name: &str) -> bool {
        self.section.as_ref().is_some_and(|section| section.name == name)
    }
}

/// `GET /sell/shows/{id}/orders/{order}/exchange`
pub async fn show(visit: Visit, Path(ids): Path<Ids>, uri: Uri) -> Result<Response, PageError> {
    let Query(target) = Query::try_from_uri(&uri).unwrap_or_default();
    ok(&ExchangePage::read(&visit, &ids, target).await?)
}

/// `POST /sell/shows/{id}/orders/{order}/exchange`: leads to the order's page under the new date.
pub async fn save(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    let sent = form.form_state();
    let target = Target { to: form.get("to").into(), section: sent.all("section").next().map(String::from) };
    let seats: Vec<&str> = sent.all("ticket").filter_map(|seat| seat.split(':').next()).collect();
    let to = match target.section {
        Some(_) => json!({ "showId": target.to, "ticketIds": seats }),
        None => json!({ "showId": target.to, "categoryId": sent.all("category").next() }),
    };
    let body = json!({ "ticketIds": Vec::from_iter(sent.all("old")), "to": to });
    let key = form.key_for(&["old", "ticket", "category"]);
    match visit.api.post(format!("/api{}/exchange", path(&ids)), body).once(&key).send().await {
        Ok(_) => Ok(go(&format!("/sell{}?done=exchange", path(&(target.to, ids.1))))),
        Err(error) if error.is_correctable() => {
            let shown = ExchangePage::read(&visit, &ids, target).await?;
            page(error.status, &ExchangePage { form_state: sent, alert: refusal_message(&error), ..shown })
        }
        Err(error) => Err(error),
    }
}

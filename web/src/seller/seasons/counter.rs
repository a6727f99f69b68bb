//! The sale of a season at the box office: with the buyers' map, or as the renewal of an earlier order.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use http::{StatusCode, Uri};

use super::holders::own;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::seller::box_office::renewable::{self, Renewable};
use crate::shop::seasons::picker::{self, Picker};
use crate::shop::seasons::renewal::{self, Renewal};
use crate::shop::shows::view::View;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::views::Order;
use crate::ui::visit::{Visit, go};

/// The field with the earlier order.
const RENEWS: &str = "renews";

#[derive(Template)]
#[template(path = "sell_season_counter.html")]
struct CounterPage {
    chrome: Chrome,
    choice: Picker,
    /// It takes the place of the map.
    renewal: Option<Renewal>,
    renewable: Renewable,
    form_state: FormState,
    alert: String,
    key: String,
}

/// Returns the buyer's details among some fields. They stay when staff go to another part of the map.
fn typed(fields: &[(String, String)]) -> Vec<(String, String)> {
    let is_typed = |name: &str| ["name", "email", RENEWS].contains(&name);
    fields.iter().filter(|(name, value)| is_typed(name) && !value.is_empty()).cloned().collect()
}

impl CounterPage {
    async fn read(
        visit: &Visit,
        id: &str,
        mut view: View,
        sent: &Form,
        fields: &[(String, String)],
    ) -> Result<Self, PageError> {
        let season = own(visit, id, Permission::Issue).await?;
        let form_state = FormState::of_owned(typed(fields));
        let renewal = match form_state.value(RENEWS) {
            "" => None,
            order => Some(Renewal::read(visit, order, &season, sent).await?),
        };
        view.choice.extend(typed(fields));
        let path = format!("/sell{}/box-office", season.path());
        Ok(CounterPage {
            chrome: Chrome::new(visit, back_office::BOX_OFFICE),
            choice: Picker::read(visit, season, path, view).await?,
            renewal,
            renewable: Renewable::default(),
            form_state,
            alert: String::new(),
            key: fresh_key(),
        })
    }
}

/// `GET /sell/seasons/{id}/box-office`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let Query(fields) = Query::<Vec<(String, String)>>::try_from_uri(&uri).unwrap_or_default();
    page(StatusCode::OK, &CounterPage::read(&visit, &id, View::from(fields.clone()), &Form::default(), &fields).await?)
}

/// `POST /sell/seasons/{id}/box-office/go`: leads to the part of the map in the query, with what the form has.
pub async fn go_with_choice(Path(id): Path<String>, uri: Uri, form: Form) -> Response {
    let mut view = picker::view_with(&uri, &form);
    view.choice.extend(typed(form.fields()));
    go(&format!("/sell/seasons/{}/box-office{}", encoded(&id), view.query_with(&view.choice)))
}

async fn issued(visit: &Visit, id: &str, form: &Form) -> Result<Order, PageError> {
    let mut body = if form.get(RENEWS).is_empty() { picker::body(form)? } else { renewal::body(form)? };
    match form.get("method") {
        "" => return Err(PageError::bad("required", "Nothing was issued yet: choose how the buyer pays")),
        "complimentary" => body["total"] = serde_json::Value::Null,
        _ => {}
    }
    for field in ["method", "name", "email", RENEWS].into_iter().filter(|field| !form.get(field).is_empty()) {
        body[field] = form.get(field).into();
    }
    let path = format!("/api/seasons/{}/issue", encoded(id));
    visit.api.post(path, renewable::confirmed(form, body)).once(form.get("key")).json().await
}

/// `POST /sell/seasons/{id}/box-office`: leads to the order's page, which prints the cards.
pub async fn issue(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    match issued(&visit, &id, &form).await {
        Ok(order) => {
            let show = order.tickets.first().and_then(|line| line.seat.show_id).ok_or_else(PageError::ours)?;
            Ok(go(&format!("/sell/shows/{show}/orders/{}?done=season", order.id)))
        }
        Err(error) if error.is_correctable() => {
            let mut view = picker::view_with(&uri, &form);
            let alert = picker::reason(&error, &mut view);
            let shown = CounterPage::read(&visit, &id, view, &form, form.fields()).await?;
            let alert = if shown.renewal.is_some() { renewal::reason(&error) } else { alert };
            let (form_state, renewable) = (form.refused(&error), Renewable::of(&error));
            page(error.status, &CounterPage { form_state, renewable, alert, ..shown })
        }
        Err(error) => Err(error),
    }
}

//! The list of an organiser's discounts, with the form for a new one. Each page begins with those that are valid for a
//! show.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_ledger::identity::normalised;
use holdfast_model::discounts::DiscountView;
use http::Uri;
use serde::Deserialize;

use super::discount;
use super::discount_form::{self, DiscountForm};
use super::show::own;
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::AmountExt;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

const PAGE: &str = "/sell/shows/{id}/discounts";
const OWN_PAGE: &str = "/sell/shows/{id}/discounts/{discount}";
pub const API: &str = "/api/organisers/me/discounts";
const DISCOUNTS_PER_PAGE: usize = 50;

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page(PAGE, Load::Exempt, show)
        .form(PAGE, "", Load::Exempt, create)
        .page(OWN_PAGE, Load::Exempt, discount::show)
        .form(OWN_PAGE, "", Load::Exempt, discount::change)
        .page("/sell/shows/{id}/discounts/{discount}/links.csv", Load::Exempt, discount::file)
}

#[derive(Template)]
#[template(path = "sell_discounts.html")]
struct DiscountsPage {
    chrome: Chrome,
    show: Show,
    /// The discounts of this page that are valid for the show.
    valid: Vec<DiscountView>,
    others: Vec<DiscountView>,
    search: String,
    /// This is a search, or a later page.
    is_further: bool,
    next: Option<String>,
    is_form_open: bool,
    form_state: FormState,
    key: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct DiscountsQuery {
    q: String,
    cursor: String,
}

/// Returns a show of the visitor, and lets the page work for its organiser.
pub async fn own_show(visit: &Visit, id: &str) -> Result<Show, PageError> {
    let show = own(visit, id).await?;
    visit.work_for(show.organiser_id);
    Ok(show)
}

pub fn is_for(discount: &DiscountView, show: &Show) -> bool {
    discount.production_id.is_none_or(|id| Some(id) == show.production_id)
        && discount.currency.is_none_or(|currency| currency == show.currency)
}

pub fn has_ended(discount: &DiscountView, chrome: &Chrome) -> bool {
    discount.until.and_then(|until| until.ms()).is_some_and(|ms| ms <= chrome.visit.now_ms())
}

/// `20 % off`
pub fn reduction(discount: &DiscountView) -> String {
    let off = match (&discount.percent, discount.amount.zip(discount.currency)) {
        (Some(percent), _) => format!("{percent}\u{a0}%"),
        (None, amount) => amount.map(|(amount, currency)| amount.shown(currency.code())).unwrap_or_default(),
    };
    format!("{off} off")
}

/// Leads to a discount's page, whose codes begin at the position `first_code`.
pub fn go_to_saved(show: &Show, discount: &DiscountView, first_code: Option<usize>) -> Response {
    let after = first_code.map(|position| position.to_string()).unwrap_or_default();
    let asked = query(&[("done", "saved"), ("after", after.as_str())]);
    go(&format!("/sell{}/discounts/{}{asked}", show.path(), discount.id))
}

impl DiscountsPage {
    async fn read(visit: &Visit, show: Show, at: DiscountsQuery) -> Result<DiscountsPage, PageError> {
        let asked = [("q", at.q.as_str()), ("codes", "false")];
        let link =
            |cursor: &str| format!("/sell{}/discounts{}", show.path(), query(&[("q", &at.q), ("cursor", cursor)]));
        let mut next = None;
        let discounts = visit.api.rows(API, &asked, &at.cursor, DISCOUNTS_PER_PAGE).await?.paged(&mut next, link);
        let (valid, others): (Vec<DiscountView>, _) = discounts.into_iter().partition(|it| is_for(it, &show));
        let is_further = !at.q.is_empty() || !at.cursor.is_empty();
        Ok(DiscountsPage {
            chrome: Chrome::new(visit, "sell"),
            is_form_open: valid.is_empty() && !is_further,
            show,
            valid,
            others,
            search: at.q,
            is_further,
            next,
            form_state: FormState::default(),
            key: fresh_key(),
        })
    }

    /// Returns the query for a discount's page, which shows the code by which the search has found it.
    fn code_query(&self, discount: &DiscountView) -> String {
        let name = normalised(&discount.name);
        let is_by_name = self.search.split_whitespace().all(|word| name.contains(normalised(word).as_str()));
        if is_by_name { String::new() } else { query(&[("q", self.search.trim())]) }
    }

    fn category_names(&self) -> Vec<&str> {
        discount_form::category_names(&self.show, &[])
    }

    fn alerts(&self) -> Vec<&str> {
        discount_form::alerts(&self.form_state, "")
    }
}

/// `GET /sell/shows/{id}/discounts`
async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let Query(at) = Query::try_from_uri(&uri).unwrap_or_default();
    ok(&DiscountsPage::read(&visit, own_show(&visit, &id).await?, at).await?)
}

/// `POST /sell/shows/{id}/discounts`
async fn create(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = own_show(&visit, &id).await?;
    let sent = DiscountForm { form: &form, id: "" };
    let saved = match sent.new_discount(&show) {
        Ok(body) => visit.api.post(API, body).once(form.get("key")).json().await,
        Err(error) => Err(error),
    };
    match saved {
        Ok(discount) => Ok(go_to_saved(&show, &discount, None)),
        Err(error) if error.is_correctable() => {
            let shown = DiscountsPage::read(&visit, show, DiscountsQuery::default()).await?;
            page(error.status, &DiscountsPage { is_form_open: true, form_state: sent.rejected(error), ..shown })
        }
        Err(error) => Err(error),
    }
}

//! The discounts that are valid for a show: their uses, their links, and the form for a new one.

use askama::Template;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_api::model::discounts::{CodeView, DiscountView};
use holdfast_intake::moment;
use holdfast_intake::text::guard_formula;
use holdfast_ledger::identity::normalised;
use http::{Uri, header};
use serde_json::{Value, json};

use super::category::{price_in, quantity_in};
use super::price_rows::zone_of;
use super::show::own;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::seller::csv_file::{self, CsvRows};
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::{AmountExt, Grouped};
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::time_field;
use crate::ui::views::{Show, in_one_line};
use crate::ui::visit::{Visit, go};
use crate::ui::when::MomentExt;

const PAGE: &str = "/sell/shows/{id}/discounts";
const API: &str = "/api/organisers/me/discounts";
/// Pages of up to 100 discounts.
const PAGES_MAX: usize = 5;
/// The page lists so many codes of a discount. Its file has all.
const CODES_SHOWN_MAX: usize = 50;

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page(PAGE, Load::Exempt, show)
        .form(PAGE, "", Load::Exempt, create)
        .form(PAGE, "/{discount}", Load::Exempt, change)
        .page("/sell/shows/{id}/discounts/{discount}/links.csv", Load::Exempt, file)
}

#[derive(Template)]
#[template(path = "sell_discounts.html")]
struct DiscountsPage {
    chrome: Chrome,
    show: Show,
    discounts: Vec<DiscountView>,
    /// Whether the organiser has no older ones.
    is_whole: bool,
    /// The id of the discount that is open. Empty for the form of a new one.
    open: Option<String>,
    /// The open form, if it was rejected.
    form_state: FormState,
    notice: &'static str,
    key: String,
}

/// Returns a show of the visitor, and lets the page work for its organiser.
async fn own_show(visit: &Visit, id: &str) -> Result<Show, PageError> {
    let show = own(visit, id).await?;
    visit.work_for(show.organiser_id.as_deref().unwrap_or_default());
    Ok(show)
}

fn is_for(discount: &DiscountView, show: &Show) -> bool {
    discount.production_id.is_none_or(|id| Some(id.to_string()) == show.production_id)
        && discount.currency.is_none_or(|currency| currency.code() == show.currency)
}

impl DiscountsPage {
    async fn read(visit: &Visit, show: Show, open: Option<String>) -> Result<DiscountsPage, PageError> {
        let (mut discounts, is_whole) = visit.api.rows::<DiscountView>(API, &[], PAGES_MAX).await?;
        discounts.retain(|discount| is_for(discount, &show));
        let open = open.or(discounts.is_empty().then(String::new));
        let (chrome, form_state) = (Chrome::new(visit, "sell"), FormState::default());
        Ok(DiscountsPage { chrome, show, discounts, is_whole, open, form_state, notice: "", key: fresh_key() })
    }

    fn is_open(&self, id: &str) -> bool {
        self.open.as_deref() == Some(id)
    }

    fn has_ended(&self, discount: &DiscountView) -> bool {
        discount.until.and_then(|until| until.ms()).is_some_and(|ms| ms <= self.chrome.visit.now_ms())
    }

    /// `20 % off · 30 codes · 4 tickets so far`
    fn summary(&self, discount: &DiscountView) -> String {
        let counted =
            |count: u32, what: &str| format!("{} {what}{}", count.grouped(), if count == 1 { "" } else { "s" });
        let off = match (&discount.percent, &discount.amount) {
            (Some(percent), _) => format!("{percent}\u{a0}%"),
            (None, amount) => amount.map(|amount| amount.shown(&self.show.currency)).unwrap_or_default(),
        };
        in_one_line(&[
            format!("{off} off"),
            counted(discount.codes.len() as u32, "code"),
            counted(discount.codes.iter().map(|code| code.taken).sum(), "ticket") + " so far",
        ])
    }

    fn scope(&self, discount: &DiscountView) -> String {
        let events = if discount.production_id.is_some() { "all dates of this event" } else { "all your events" };
        match discount.categories.as_slice() {
            [] => format!("For {events}."),
            names if self.has_category_among(names) => format!("For {events}, only in: {}.", names.join(", ")),
            names => format!("For {events}, only in: {}. This event has no such category.", names.join(", ")),
        }
    }

    fn has_category_among(&self, names: &[String]) -> bool {
        self.show
            .categories
            .iter()
            .any(|category| names.iter().any(|name| normalised(name) == normalised(&category.name)))
    }

    fn link(&self, code: &CodeView) -> String {
        format!("{}?code={}", self.show.path(), encoded(&code.code))
    }

    /// Returns the form of a discount, whose fields end with its id, or of a new one for the empty id.
    fn form_of(&self, id: &str) -> FormState {
        let saved = self.discounts.iter().find(|discount| discount.id.to_string() == id);
        match saved {
            _ if self.is_open(id) && self.form_state.is_refused() => self.form_state.clone(),
            None => FormState::default(),
            Some(saved) => {
                let limit = saved.limit.map(|limit| limit.to_string()).unwrap_or_default();
                let until = saved.until.and_then(|until| zone_of(&self.show).field(until.ms()?)).unwrap_or_default();
                FormState::of(&[(&format!("limit{id}"), &limit), (&format!("until{id}"), &until)])
            }
        }
    }

    fn alerts(&self) -> Vec<&str> {
        let id = self.open.as_deref().unwrap_or_default();
        self.form_state.errors_beside(&[
            "name",
            "off",
            "codes",
            "generate",
            &format!("limit{id}"),
            &format!("until{id}"),
        ])
    }
}

/// Returns `limit` and `until` from the fields that end with `id`.
fn rules(form: &Form, show: &Show, id: &str, saved_ms: Option<u64>) -> Result<Value, PageError> {
    let field = format!("limit{id}");
    let limit = (!form.get(&field).is_empty()).then(|| quantity_in(form, &field)).transpose()?;
    let until = time_field::read(form, &format!("until{id}"), Some(&zone_of(show)), saved_ms)?;
    Ok(json!({ "limit": limit, "until": until.and_then(moment::rfc3339) }))
}

fn typed_codes(form: &Form) -> Vec<&str> {
    form.get("codes").split(['\n', ',', ';']).map(str::trim).filter(|code| !code.is_empty()).collect()
}

fn new_discount(form: &Form, show: &Show) -> Result<Value, PageError> {
    let mut body = rules(form, show, "", None)?;
    body["name"] = form.get("name").into();
    if form.get("unit") == "amount" {
        body["amount"] = price_in(form, "off", show.currency.parse().map_err(|_| PageError::ours())?)?.plain().into();
        body["currency"] = show.currency.as_str().into();
    } else {
        body["percent"] = form.get("off").into();
    }
    body["codes"] = json!(Some(typed_codes(form)).filter(|codes| !codes.is_empty()));
    body["generate"] = json!(Some(form.get("generate")).filter(|count| !count.is_empty()));
    body["productionId"] = json!(show.production_id.as_ref().filter(|_| form.get("everywhere").is_empty()));
    body["categories"] = form.form_state().all("categories").collect();
    Ok(body)
}

/// Leads to the saved discount, or shows the form of the one with `id` again.
async fn respond(
    visit: &Visit,
    show: Show,
    (form, id): (&Form, &str),
    saved: Result<DiscountView, PageError>,
) -> Result<Response, PageError> {
    let mut error = match saved {
        Ok(discount) => return Ok(go(&format!("/sell{}/discounts?saved={}", show.path(), discount.id))),
        Err(error) if error.is_correctable() => error,
        Err(error) => return Err(error),
    };
    for it in &mut error.field_errors {
        let at = it.field.strip_prefix("codes[").and_then(|rest| rest.trim_end_matches(']').parse::<usize>().ok());
        if let Some(code) = at.and_then(|at| typed_codes(form).get(at).copied()) {
            it.message = format!("“{code}”: {}", it.message);
        }
        it.field = match it.field.as_str() {
            "percent" | "amount" => "off".into(),
            field @ ("limit" | "until") => format!("{field}{id}"),
            _ if at.is_some() => "codes".into(),
            field => field.into(),
        };
    }
    let shown = DiscountsPage::read(visit, show, Some(id.into())).await?;
    page(error.status, &DiscountsPage { form_state: form.refused(&error), ..shown })
}

/// `GET /sell/shows/{id}/discounts`
async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let saved = uri.query().and_then(|query| query.strip_prefix("saved=")).map(String::from);
    let notice = if saved.is_some() { "The discount is saved." } else { "" };
    ok(&DiscountsPage { notice, ..DiscountsPage::read(&visit, own_show(&visit, &id).await?, saved).await? })
}

/// `POST /sell/shows/{id}/discounts`
async fn create(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = own_show(&visit, &id).await?;
    let saved = match new_discount(&form, &show) {
        Ok(body) => visit.api.post(API, body).once(form.get("key")).json().await,
        Err(error) => Err(error),
    };
    respond(&visit, show, (&form, ""), saved).await
}

/// `POST /sell/shows/{id}/discounts/{discount}`
async fn change(visit: Visit, Path((show, id)): Path<(String, String)>, form: Form) -> Result<Response, PageError> {
    let (show, path) = (own_show(&visit, &show).await?, format!("{API}/{}", encoded(&id)));
    let discount: DiscountView = visit.api.get(path.clone()).json().await?;
    let body = match form.get("do") {
        // The ledger's clock may be a little behind this node's.
        "end" => Ok(json!({ "until": moment::rfc3339(visit.now_ms().saturating_sub(60_000)) })),
        _ => rules(&form, &show, &id, discount.until.and_then(|until| until.ms())),
    };
    let saved = match body {
        Ok(body) => visit.api.patch(path, body).json().await,
        Err(error) => Err(error),
    };
    respond(&visit, show, (&form, &id), saved).await
}

/// The rows of a discount's file. It has the address of the show's page.
struct Links(String);

impl CsvRows for Links {
    type Item = CodeView;
    const COLUMNS: &'static [&'static str] = &["code", "link", "tickets"];

    fn rows(&mut self, CodeView { code, taken }: &CodeView) -> Vec<Vec<String>> {
        vec![vec![guard_formula(code).into_owned(), format!("{}?code={}", self.0, encoded(code)), taken.to_string()]]
    }
}

/// `GET /sell/shows/{id}/discounts/{discount}/links.csv`
async fn file(visit: Visit, Path((show, id)): Path<(String, String)>) -> Result<Response, PageError> {
    let show = own_show(&visit, &show).await?;
    let discount: DiscountView = visit.api.get(format!("{API}/{}", encoded(&id))).json().await?;
    let mut links = Links(Chrome::new(&visit, "sell").absolute(&show.path()));
    let lines = csv_file::lines(&mut links, &discount.codes, true).map_err(|_| PageError::ours())?;
    let headers = [
        (header::CONTENT_TYPE, "text/csv; charset=utf-8"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"links.csv\""),
    ];
    Ok((headers, lines).into_response())
}

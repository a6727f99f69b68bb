//! An organiser's discounts, beginning with those that are valid for a show: their uses, their links and their forms.

use askama::Template;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use holdfast_intake::moment;
use holdfast_intake::text::guard_formula;
use holdfast_language::sentence;
use holdfast_ledger::identity::normalised;
use holdfast_model::discounts::{CodeView, DiscountView};
use holdfast_model::labels::in_one_line;
use http::{Uri, header};
use serde_json::json;

use super::discount_form::{self, DiscountForm};
use super::show::own;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::seller::csv_file::{self, CsvRows};
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::{AmountExt, Grouped};
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::Show;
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
    visit.work_for(show.organiser_id);
    Ok(show)
}

fn is_for(discount: &DiscountView, show: &Show) -> bool {
    discount.production_id.is_none_or(|id| Some(id) == show.production_id)
        && discount.currency.is_none_or(|currency| currency == show.currency)
}

impl DiscountsPage {
    async fn read(visit: &Visit, show: Show, open: Option<String>) -> Result<DiscountsPage, PageError> {
        let (discounts, is_whole) = visit.api.rows::<DiscountView>(API, &[], PAGES_MAX).await?;
        let open = open.or((!discounts.iter().any(|discount| is_for(discount, &show))).then(String::new));
        let (chrome, form_state) = (Chrome::new(visit, "sell"), FormState::default());
        Ok(DiscountsPage { chrome, show, discounts, is_whole, open, form_state, notice: "", key: fresh_key() })
    }

    /// Returns the discounts that are valid for the show, or the others.
    fn listed(&self, is_valid_here: bool) -> Vec<&DiscountView> {
        self.discounts.iter().filter(|discount| self.is_here(discount) == is_valid_here).collect()
    }

    fn is_here(&self, discount: &DiscountView) -> bool {
        is_for(discount, &self.show)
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
        let off = match (&discount.percent, discount.amount.zip(discount.currency)) {
            (Some(percent), _) => format!("{percent}\u{a0}%"),
            (None, amount) => amount.map(|(amount, currency)| amount.shown(currency.code())).unwrap_or_default(),
        };
        in_one_line(&[
            format!("{off} off"),
            counted(discount.codes.len() as u32, "code"),
            counted(discount.codes.iter().map(|code| code.taken).sum(), "ticket") + " so far",
        ])
    }

    fn scope(&self, discount: &DiscountView) -> String {
        let events = match (discount.production_id, self.other_production(discount)) {
            (None, _) => "all your events",
            (Some(_), None) => "all dates of this event",
            (Some(_), Some(_)) => "another event, or one that you have deleted",
        };
        match discount.categories.as_slice() {
            [] => format!("For {events}."),
            names if self.has_category_among(names) || !self.is_here(discount) => {
                format!("For {events}, only in: {}", sentence(names.join(", ")))
            }
            names => {
                format!("For {events}, only in: {} This event has no such category.", sentence(names.join(", ")))
            }
        }
    }

    /// Returns the id of a discount's production, unless that is the show's.
    fn other_production(&self, discount: &DiscountView) -> Option<String> {
        discount.production_id.filter(|id| Some(*id) != self.show.production_id).map(|id| id.to_string())
    }

    /// Returns the currency of a discount's amount, unless that is the show's.
    fn other_currency(&self, discount: &DiscountView) -> Option<String> {
        discount.currency.filter(|currency| *currency != self.show.currency).map(|currency| currency.to_string())
    }

    /// Returns the names of the show's categories, and the further ones that the discount with `id` lists.
    fn category_names(&self, id: &str) -> Vec<&str> {
        let mut names: Vec<&str> = self.show.categories().iter().map(|category| &*category.name).collect();
        for name in self.saved(id).into_iter().flat_map(|saved| &saved.categories) {
            if !names.contains(&name.as_str()) {
                names.push(name);
            }
        }
        names
    }

    fn saved(&self, id: &str) -> Option<&DiscountView> {
        let id = id.parse().ok()?;
        self.discounts.iter().find(|discount| discount.id == id)
    }

    fn has_category_among(&self, names: &[String]) -> bool {
        self.show
            .categories()
            .iter()
            .any(|category| names.iter().any(|name| normalised(name) == normalised(&category.name)))
    }

    fn link(&self, code: &CodeView) -> String {
        format!("{}?code={}", self.show.path(), encoded(&code.code))
    }

    /// Returns the form of a discount that has the field `first`. The empty id is that of a new discount.
    fn form_of(&self, id: &str, first: &str) -> FormState {
        if self.is_open(id) && self.form_state.all(&format!("{first}{id}")).next().is_some() {
            return self.form_state.clone();
        }
        self.saved(id).map(|saved| discount_form::of_saved(saved, &self.show)).unwrap_or_default()
    }

    fn alerts(&self) -> Vec<&str> {
        let fields = discount_form::FIELDS.map(|name| format!("{name}{}", self.open.as_deref().unwrap_or_default()));
        self.form_state.errors_beside(&fields.each_ref().map(String::as_str))
    }
}

/// Leads to the saved discount, or shows its form again.
async fn respond(
    visit: &Visit,
    show: Show,
    form: DiscountForm<'_>,
    saved: Result<DiscountView, PageError>,
) -> Result<Response, PageError> {
    let error = match saved {
        Ok(discount) => return Ok(go(&format!("/sell{}/discounts?saved={}", show.path(), discount.id))),
        Err(error) if error.is_correctable() => error,
        Err(error) => return Err(error),
    };
    let shown = DiscountsPage::read(visit, show, Some(form.id.into())).await?;
    page(error.status, &DiscountsPage { form_state: form.rejected(error), ..shown })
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
    let sent = DiscountForm { form: &form, id: "" };
    let saved = match sent.new_discount(&show) {
        Ok(body) => visit.api.post(API, body).once(form.get("key")).json().await,
        Err(error) => Err(error),
    };
    respond(&visit, show, sent, saved).await
}

/// `POST /sell/shows/{id}/discounts/{discount}`
async fn change(visit: Visit, Path((show, id)): Path<(String, String)>, form: Form) -> Result<Response, PageError> {
    let (show, path) = (own_show(&visit, &show).await?, format!("{API}/{}", encoded(&id)));
    let discount: DiscountView = visit.api.get(path.clone()).json().await?;
    let edits = discount_form::edits(&form, &discount, &show);
    let sent = DiscountForm { form: if form.get("do").is_empty() { &edits.form } else { &form }, id: &id };
    let key = form.key_for(&["codes", "generate"]);
    let request = match form.get("do") {
        // The ledger's clock may be a little behind this node's.
        "end" => Ok(visit.api.patch(path, json!({ "until": moment::rfc3339(visit.now_ms().saturating_sub(60_000)) }))),
        "add-codes" => Ok(visit.api.post(path + "/codes", sent.codes()).once(&key)),
        "end-codes" => Ok(visit.api.post(path + "/codes/end", sent.codes())),
        _ => sent.change(&show, &discount, &edits).map(|body| visit.api.patch(path, body)),
    };
    let saved = match request {
        Ok(request) => request.json().await,
        Err(error) => Err(error),
    };
    respond(&visit, show, sent, saved).await
}

/// The rows of a discount's file. It has the address of the show's page.
struct Links(String);

impl CsvRows for Links {
    type Item = CodeView;
    const COLUMNS: &'static [&'static str] = &["code", "link", "tickets"];

    fn rows(&mut self, CodeView { code, taken, ended }: &CodeView) -> Vec<Vec<String>> {
        let link = if *ended { String::new() } else { format!("{}?code={}", self.0, encoded(code)) };
        vec![vec![guard_formula(code).into_owned(), link, taken.to_string()]]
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

//! The page of one discount: its codes with their uses and links, and its forms.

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
use super::discounts::{API, go_to_saved, has_ended, is_for, own_show, reduction};
use crate::client::api::{encoded, parameter, query};
use crate::client::error::PageError;
use crate::seller::csv_file::{self, CsvRows};
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::Grouped;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

const CODES_PER_PAGE: usize = 50;

#[derive(Template)]
#[template(path = "sell_discount.html")]
struct DiscountPage {
    chrome: Chrome,
    show: Show,
    discount: DiscountView,
    /// Only the codes that contain this are listed.
    search: String,
    /// The number of those before this page.
    after: usize,
    /// The form that was rejected.
    form_state: FormState,
    notice: &'static str,
    key: String,
}

impl DiscountPage {
    fn new(visit: &Visit, show: Show, discount: DiscountView) -> DiscountPage {
        let (chrome, form_state) = (Chrome::new(visit, "sell"), FormState::default());
        DiscountPage {
            chrome,
            show,
            discount,
            search: String::new(),
            after: 0,
            form_state,
            notice: "",
            key: fresh_key(),
        }
    }

    fn found_codes(&self) -> impl Iterator<Item = &CodeView> {
        let search = normalised(&self.search);
        self.discount.codes.iter().filter(move |code| normalised(&code.code).contains(search.as_str()))
    }

    fn listed_codes(&self) -> Vec<&CodeView> {
        self.found_codes().skip(self.after).take(CODES_PER_PAGE).collect()
    }

    /// Returns whether the page may lack some of the codes.
    fn is_part(&self) -> bool {
        self.discount.codes.len() > CODES_PER_PAGE || !self.search.is_empty() || self.after > 0
    }

    /// Returns the query of the next page of codes.
    fn next(&self) -> Option<String> {
        let end = self.after.saturating_add(CODES_PER_PAGE);
        let after = end.to_string();
        (end < self.found_codes().count()).then(|| query(&[("q", self.search.as_str()), ("after", after.as_str())]))
    }

    fn is_here(&self) -> bool {
        is_for(&self.discount, &self.show)
    }

    fn has_ended(&self) -> bool {
        has_ended(&self.discount, &self.chrome)
    }

    /// `20 % off · 30 codes · 4 tickets so far`
    fn summary(&self) -> String {
        let counted =
            |count: u32, what: &str| format!("{} {what}{}", count.grouped(), if count == 1 { "" } else { "s" });
        let codes = &self.discount.codes;
        in_one_line(&[
            reduction(&self.discount),
            counted(codes.len() as u32, "code"),
            counted(codes.iter().map(|code| code.taken).sum(), "ticket") + " so far",
        ])
    }

    fn scope(&self) -> String {
        let discount = &self.discount;
        let events = match (discount.production_id, self.other_production()) {
            (None, _) => "all your events",
            (Some(_), None) => "all dates of this event",
            (Some(_), Some(_)) => "another event, or one that you have deleted",
        };
        let events = match self.other_currency() {
            Some(currency) => format!("{events} with prices in {currency}"),
            None => events.to_string(),
        };
        match discount.categories.as_slice() {
            [] => format!("For {events}."),
            names if self.has_category_among(names) || !self.is_here() => {
                format!("For {events}, only in: {}", sentence(names.join(", ")))
            }
            names => {
                format!("For {events}, only in: {} This event has no such category.", sentence(names.join(", ")))
            }
        }
    }

    /// Returns the id of the discount's production, unless that is the show's.
    fn other_production(&self) -> Option<String> {
        self.discount.production_id.filter(|id| Some(*id) != self.show.production_id).map(|id| id.to_string())
    }

    /// Returns the currency of the discount's amount, unless that is the show's.
    fn other_currency(&self) -> Option<String> {
        self.discount.currency.filter(|currency| *currency != self.show.currency).map(|currency| currency.to_string())
    }

    /// Returns the names of the show's categories, and the further ones that the discount lists.
    fn category_names(&self) -> Vec<&str> {
        discount_form::category_names(&self.show, &self.discount.categories)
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

    /// Returns the form that has the field `first`.
    fn form_of(&self, first: &str) -> FormState {
        match self.form_state.all(&format!("{first}{}", self.discount.id)).next() {
            Some(_) => self.form_state.clone(),
            None => discount_form::of_saved(&self.discount, &self.show),
        }
    }

    fn alerts(&self) -> Vec<&str> {
        discount_form::alerts(&self.form_state, &self.discount.id.to_string())
    }
}

/// `GET /sell/shows/{id}/discounts/{discount}`
pub async fn show(visit: Visit, Path((show, id)): Path<(String, String)>, uri: Uri) -> Result<Response, PageError> {
    let show = own_show(&visit, &show).await?;
    let discount = visit.api.get(format!("{API}/{}", encoded(&id))).json().await?;
    let search = parameter(&uri, "q").trim().to_string();
    let after: usize = parameter(&uri, "after").parse().unwrap_or_default();
    let notice = if parameter(&uri, "done") == "saved" { "The discount is saved." } else { "" };
    ok(&DiscountPage { search, after, notice, ..DiscountPage::new(&visit, show, discount) })
}

/// `POST /sell/shows/{id}/discounts/{discount}`
pub async fn change(visit: Visit, Path((show, id)): Path<(String, String)>, form: Form) -> Result<Response, PageError> {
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
        Ok(request) => request.json::<DiscountView>().await,
        Err(error) => Err(error),
    };
    match saved {
        Ok(saved) => Ok(go_to_saved(&show, &saved, first_changed(&discount.codes, &saved.codes))),
        Err(error) if error.is_correctable() => {
            let shown = DiscountPage::new(&visit, show, discount);
            page(error.status, &DiscountPage { form_state: sent.rejected(error), ..shown })
        }
        Err(error) => Err(error),
    }
}

/// Returns the position of the first code that was added, ended or revived, if the first page lacks it.
fn first_changed(before: &[CodeView], after: &[CodeView]) -> Option<usize> {
    let same = before.iter().zip(after).take_while(|(was, is)| was.ended == is.ended).count();
    (CODES_PER_PAGE..after.len()).contains(&same).then_some(same)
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
pub async fn file(visit: Visit, Path((show, id)): Path<(String, String)>) -> Result<Response, PageError> {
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

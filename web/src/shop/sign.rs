//! The page on which visitors sign in or up, and the purchase that waits for it.
//!
//! Visitors who press "Buy" before they sign in come to the checkout, not back to the button. Those who press
//! "Join the line" are in line. The form of the sign-in carries the button's form in its body, and that form is
//! submitted as soon as they are signed in. No URL carries a purchase, so a link holds nothing.

use askama::Template;
use axum::response::Response;
use holdfast_language::t;

use crate::client::api::{encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::form::{Form, FormState};
use crate::ui::visit::{Visit, go, safe_next, sign_in_to};

/// The fields of the buttons' forms: the key, and the price that was shown, or several tickets with theirs.
const BUTTON: [&str; 3] = ["key", "price", "seats"];

/// The page whose button was pressed.
pub enum Origin {
    /// The ticket's id.
    Ticket(String),
    /// The id of a held ticket whose line the visitor joins.
    Line(String),
}

/// A purchase, or a place in a line, that waits for the sign-in.
pub struct PendingAction {
    pub origin: Origin,
    /// The button's form.
    pub button: Form,
}

impl PendingAction {
    pub fn new(origin: Origin, form: &Form) -> PendingAction {
        PendingAction { origin, button: form.only(&BUTTON) }
    }

    /// Reads the purchase that the form of a sign-in carries, if there is one.
    pub fn carried(form: &Form) -> Option<PendingAction> {
        let text = |name: &str| form.raw(name).to_string();
        let origin = match ["ticket", "line"].map(|name| form.raw(name)) {
            ["", ""] => return None,
            ["", _] => Origin::Line(text("line")),
            _ => Origin::Ticket(text("ticket")),
        };
        Some(PendingAction::new(origin, form))
    }

    /// Returns the fields that carry it.
    fn fields(&self) -> Vec<(&str, &str)> {
        let mut fields = match &self.origin {
            Origin::Ticket(id) => vec![("ticket", id.as_str())],
            Origin::Line(id) => vec![("line", id.as_str())],
        };
        fields.extend(self.button.fields().iter().map(|(name, value)| (name.as_str(), value.as_str())));
        fields
    }

    /// Returns the button's page, and the action of its form.
    pub fn form(&self) -> (String, &'static str) {
        match &self.origin {
            Origin::Ticket(id) => (format!("/tickets/{}", encoded(id)), "/buy"),
            Origin::Line(id) => (format!("/tickets/{}", encoded(id)), "/join"),
        }
    }

    /// Returns what follows the sign-in, in words.
    fn then(&self) -> &'static str {
        match self.origin {
            Origin::Line(_) => t!("account-then-in-line"),
            Origin::Ticket(_) => t!("account-then-continue-checkout"),
        }
    }
}

#[derive(Template)]
#[template(path = "sign.html")]
pub struct SignPage {
    chrome: Chrome,
    pub form_state: FormState,
    next: String,
    /// The visitor signs up, not in.
    is_new: bool,
    pub notice: &'static str,
    wish: Option<PendingAction>,
}

impl SignPage {
    pub fn new(visit: &Visit, next: &str, is_new: bool, wish: Option<PendingAction>) -> SignPage {
        // The links to these pages at the top would lose the purchase, so a page that carries one has none.
        let here = match &wish {
            Some(_) => "buying",
            None if is_new => "signup",
            None => "signin",
        };
        let (chrome, next) = (Chrome::new(visit, here), safe_next(next).to_string());
        SignPage { chrome, form_state: FormState::default(), next, is_new, notice: "", wish }
    }

    /// Returns the URL of the other one of the two pages, which leads to the same place.
    fn other(&self) -> String {
        let path = if self.is_new { "/auth/signin" } else { "/auth/signup" };
        format!("{path}{}", query(&[("next", if self.next == "/" { "" } else { &self.next })]))
    }

    /// Returns the hidden fields with the purchase.
    fn carried(&self) -> Vec<(&str, &str)> {
        self.wish.as_ref().map(PendingAction::fields).unwrap_or_default()
    }
}

/// Asks the visitor to sign in before a purchase. `next`: the page with its button.
pub fn before(visit: &Visit, next: &str, pending: PendingAction) -> Result<Response, PageError> {
    // A form without a valid token may have been forged by another site.
    if visit.api.is_barred() {
        return Ok(go(&sign_in_to(next)));
    }
    ok(&SignPage::new(visit, next, false, Some(pending)))
}

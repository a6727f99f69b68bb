//! An operator withdraws a loose ticket or its listing, allows it again, and sets the rule for face values.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::Uri;
use serde_json::{Value, json};

use super::desk::{OperatorLayout, done};
use super::sellers;
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::{Listing, Ticket};
use crate::ui::visit::Visit;

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/operator/tickets/{id}", Load::Exempt, show)
        .form("/operator/tickets/{id}", "/withdraw", Load::Exempt, withdraw)
        .form("/operator/tickets/{id}", "/allow", Load::Exempt, allow)
        .form("/operator/sellers", "/face-values", Load::Exempt, set_face_values)
}

#[derive(Template)]
#[template(path = "operator_listing.html")]
struct ListingPage {
    chrome: Chrome,
    desk: OperatorLayout,
    listing: Listing,
    form_state: FormState,
}

impl ListingPage {
    async fn read(visit: &Visit, id: &str, uri: &Uri) -> Result<ListingPage, PageError> {
        let (chrome, desk) = OperatorLayout::new(visit, "overview", uri)?;
        if !visit.is_raised {
            return Err(PageError::no_page());
        }
        Ok(ListingPage {
            chrome,
            desk,
            listing: Listing::read(&visit.api, id).await?,
            form_state: FormState::default(),
        })
    }

    fn can_withdraw(&self, ticket: &Ticket) -> bool {
        !ticket.is_sold() && !ticket.withdrawn_by_operator
    }

    fn can_withdraw_any(&self) -> bool {
        self.listing.tickets.iter().any(|ticket| self.can_withdraw(ticket))
    }

    fn has_withdrawn_any(&self) -> bool {
        self.listing.tickets.iter().any(|ticket| ticket.withdrawn_by_operator && !ticket.is_sold())
    }
}

/// `GET /operator/tickets/{id}`
async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    ok(&ListingPage::read(&visit, &id, &uri).await?)
}

async fn act(
    visit: &Visit,
    id: &str,
    uri: &Uri,
    form: &Form,
    action: &str,
    body: Value,
) -> Result<Response, PageError> {
    visit.signed_in()?;
    let path = format!("/operator/tickets/{}", encoded(id));
    match visit.api.post(format!("/api{path}/{action}"), body).send().await {
        Ok(_) => done(&path, action),
        Err(error) if error.is_correctable() => {
            let mut shown =
                ListingPage { form_state: form.refused(&error), ..ListingPage::read(visit, id, uri).await? };
            if !shown.form_state.errors_beside(&["reason"]).is_empty() {
                shown.desk.alert(&error);
            }
            page(error.status, &shown)
        }
        Err(error) => Err(error),
    }
}

/// `POST /operator/tickets/{id}/withdraw`: withdraws the listing, or with `alone` only the ticket.
async fn withdraw(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    let body = json!({ "reason": form.get("reason"), "wholeListing": form.get("alone").is_empty() });
    act(&visit, &id, &uri, &form, "withdraw", body).await
}

/// `POST /operator/tickets/{id}/allow`
async fn allow(visit: Visit, Path(id): Path<String>, uri: Uri, form: Form) -> Result<Response, PageError> {
    act(&visit, &id, &uri, &form, "allow", json!({ "wholeListing": form.get("alone").is_empty() })).await
}

/// `POST /operator/sellers/face-values`
async fn set_face_values(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let saved = visit.api.put("/api/operator/listing-policy", json!({ "faceValues": form.get("faceValues") }));
    sellers::settled(&visit, &uri, &form, saved.send().await.map(|_| "saved")).await
}

//! A seller's balances, their statement, and their account at the provider.

use askama::Template;
use axum::response::Response;
use holdfast_model::payouts::{
    BalanceView, PayoutAccountStatus, PayoutAccountView, PayoutLinkView, PayoutTermsView, StatementRowView,
};
use http::Uri;
use serde_json::json;

use crate::client::api::{cursor_of, query};
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::money::{self, AmountExt};
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::views::order_number;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

const PAGE: &str = "/sell/payouts";
const ACCOUNT: &str = "/api/sales/payout-account";

pub fn routes() -> PageRoutes {
    PageRoutes::default().page(PAGE, Load::Exempt, show).form(PAGE, "/connect", Load::Exempt, connect)
}

pub async fn terms(visit: &Visit) -> Result<PayoutTermsView, PageError> {
    visit.api.get("/api/sales/terms").uncounted().json().await
}

#[derive(Template)]
#[template(path = "payouts.html")]
struct PayoutsPage {
    chrome: Chrome,
    terms: PayoutTermsView,
    balances: Vec<BalanceView>,
    account: PayoutAccountView,
    rows: Vec<StatementRowView>,
    next: Option<String>,
    form_state: FormState,
    /// The provider's page. The security policy lets no form redirect to another site.
    link: Option<String>,
}

impl PayoutsPage {
    async fn read(visit: &Visit, uri: &Uri) -> Result<PayoutsPage, PageError> {
        visit.signed_in()?;
        let has_returned = uri.query().is_some_and(|query| query.contains("returned=true"));
        let account: PayoutAccountView = visit.api.get(format!("{ACCOUNT}?cached={}", !has_returned)).json().await?;
        let statement = visit
            .api
            .get(format!("/api/sales/statement{}", query(&[("limit", "50"), ("cursor", &cursor_of(uri))])))
            .send()
            .await?;
        Ok(PayoutsPage {
            chrome: Chrome::new(visit, back_office::REPORTS),
            terms: terms(visit).await?,
            balances: visit.api.get("/api/sales/balance").json().await?,
            form_state: FormState::of(&[("country", account.country.as_deref().unwrap_or_default())]),
            account,
            rows: statement.json()?,
            next: statement
                .next_cursor()
                .map(|cursor| visit.named(&format!("{PAGE}{}", query(&[("cursor", &cursor)])))),
            link: None,
        })
    }

    fn number(&self, order: &impl ToString) -> String {
        order_number(&order.to_string()).to_string()
    }
}

/// `GET /sell/payouts`
async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let mut shown = PayoutsPage::read(&visit, &uri).await?;
    // The provider sends a seller here whose link was used or is too old, and expects a new one for them.
    if let Some(country) =
        shown.account.country.as_ref().filter(|_| uri.query().is_some_and(|it| it.contains("link=expired")))
    {
        let link = visit.api.post(ACCOUNT, json!({ "country": country })).json::<PayoutLinkView>().await;
        shown.link = link.ok().map(|link| link.url);
    }
    ok(&shown)
}

/// `POST /sell/payouts/connect`
async fn connect(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    match visit.api.post(ACCOUNT, json!({ "country": form.get("country") })).json::<PayoutLinkView>().await {
        Ok(link) => ok(&PayoutsPage { link: Some(link.url), ..PayoutsPage::read(&visit, &uri).await? }),
        Err(error) if error.is_correctable() => page(
            error.status,
            &PayoutsPage { form_state: form.refused(&error), ..PayoutsPage::read(&visit, &uri).await? },
        ),
        Err(error) => Err(error),
    }
}

//! The page on which a payer takes the seats of their order into a new season.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::seasons::SeasonView;

use super::reading;
use super::renewal::{self, RENEW, Renewal};
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::shop::placing;
use crate::shop::shows::code::{CODE, Code};
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, fresh_key};
use crate::ui::visit::Visit;

/// The ids of the earlier order and of the new season.
type Ids = (String, String);

#[derive(Template)]
#[template(path = "season_renew.html")]
struct RenewPage {
    chrome: Chrome,
    order: String,
    season: SeasonView,
    renewal: Renewal,
    code: Code,
    alert: String,
    key: String,
}

impl RenewPage {
    async fn read(visit: &Visit, (order, season): &Ids, sent: &Form) -> Result<RenewPage, PageError> {
        visit.buyer()?;
        let (season, code) = reading::with_code(visit, season).await?;
        let renewal = Renewal::read(visit, order, &season, sent).await?;
        let (chrome, order) = (Chrome::new(visit, "orders"), encoded(order));
        Ok(RenewPage { chrome, order, season, renewal, code, alert: String::new(), key: fresh_key() })
    }
}

/// `GET /orders/{id}/renewals/{season}`
pub async fn show(visit: Visit, Path(ids): Path<Ids>) -> Result<Response, PageError> {
    ok(&RenewPage::read(&visit, &ids, &Form::default()).await?)
}

async fn place(visit: &Visit, (order, season): &Ids, form: &Form) -> Result<Response, PageError> {
    visit.buyer()?;
    let mut body = renewal::body(form)?;
    body["seasonId"] = season.as_str().into();
    body[CODE] = Some(form.get(CODE)).filter(|code| !code.is_empty()).into();
    let (path, key) = (format!("/api/orders/{}/renewals", encoded(order)), form.key_for(&[RENEW]));
    Ok(placing::replacing(visit, &path, body, &key).await?.lead_on(|_| ""))
}

/// `POST /orders/{id}/renewals/{season}`: locks the seats, and leads to the checkout.
pub async fn hold(visit: Visit, Path(ids): Path<Ids>, form: Form) -> Result<Response, PageError> {
    match place(&visit, &ids, &form).await {
        Err(error) if error.is_correctable() => {
            // Prices may have changed, so the choices begin again.
            let sent = if error.code() == "season_total_changed" { Form::default() } else { form };
            let shown = RenewPage::read(&visit, &ids, &sent).await?;
            page(error.status, &RenewPage { alert: renewal::reason(&error), ..shown })
        }
        result => result,
    }
}

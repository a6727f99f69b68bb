//! The rows of all sellers' statements, for the operator's own accounts.

use askama::Template;
use axum::extract::Query;
use axum::response::Response;
use holdfast_events::wire::time::{parse_rfc3339, rfc3339};
use holdfast_model::payouts::StatementRowView;
use http::Uri;
use serde::Deserialize;

use super::desk::{OperatorLayout, ROWS};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

const PAGE: &str = "/operator/statement";
const ROUTE: &str = "/api/operator/statement";
const DAY_MS: u64 = 86_400_000;

pub fn routes() -> PageRoutes {
    PageRoutes::default().page(PAGE, Load::Exempt, show)
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct StatementQuery {
    seller_id: String,
    kind: String,
    /// The first and the last day, in UTC.
    from: String,
    to: String,
    cursor: String,
}

impl StatementQuery {
    /// Returns the API's address for these rows, with further parameters.
    fn route(&self, more: &[(&str, &str)]) -> String {
        // The API explains a day that is none.
        let start = |day: &str, later_ms: u64| match parse_rfc3339(&format!("{day}T00:00:00Z")) {
            Some(start_ms) => rfc3339(start_ms + later_ms).as_str().to_string(),
            None => day.to_string(),
        };
        let (from, until) = (start(&self.from, 0), start(&self.to, DAY_MS));
        let filter = [("sellerId", self.seller_id.as_str()), ("kind", &self.kind), ("from", &from), ("until", &until)];
        format!("{ROUTE}{}", query(&[&filter[..], more].concat()))
    }

    fn has_kind(&self, kind: &str) -> bool {
        self.kind == kind
    }

    fn page_at(&self, cursor: &str) -> String {
        let StatementQuery { seller_id, kind, from, to, .. } = self;
        let pairs = [("sellerId", seller_id.as_str()), ("kind", kind), ("from", from), ("to", to), ("cursor", cursor)];
        format!("{PAGE}{}", query(&pairs))
    }
}

#[derive(Template)]
#[template(path = "operator_statement.html")]
struct StatementPage {
    chrome: Chrome,
    desk: OperatorLayout,
    asked: StatementQuery,
    rows: Vec<StatementRowView>,
    file: String,
    next: Option<String>,
}

/// `GET /operator/statement`
async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "payouts", &uri)?;
    let asked = Query::<StatementQuery>::try_from_uri(&uri).map(|Query(asked)| asked).unwrap_or_default();
    let listed = visit.api.get(asked.route(&[("limit", ROWS), ("cursor", &asked.cursor)])).send().await?;
    let next = listed.next_cursor().map(|cursor| asked.page_at(&cursor));
    ok(&StatementPage { chrome, desk, rows: listed.json()?, file: asked.route(&[("format", "csv")]), asked, next })
}

//! The holders of a season's seats as a file for spreadsheets.

use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::text::guard_formula;
use holdfast_ledger::entities::Permission;
use holdfast_ledger::id::OrderId;
use holdfast_model::seasons::{HolderView, SeasonView};
use http::Uri;

use crate::client::api::{encoded, parameter};
use crate::client::error::PageError;
use crate::seller::csv_file::{self, CsvRows, List};
use crate::ui::views::order_number;
use crate::ui::visit::Visit;

/// The value of the parameter `of` for the seats that can be renewed in a season.
pub const RENEWALS: &str = "renewals";

/// Reads a season for which the visitor has a permission, and lets the page work for its organiser.
pub async fn own(visit: &Visit, id: &str, permission: Permission) -> Result<SeasonView, PageError> {
    visit.signed_in()?;
    let season: SeasonView = visit.api.get(format!("/api/seasons/{}", encoded(id))).json().await?;
    visit.check(Some(season.organiser_id), permission)?;
    Ok(season)
}

/// Returns which holders a page's query asks for. Empty for the season's own.
pub fn asked(uri: &Uri) -> &'static str {
    if parameter(uri, "of") == RENEWALS { RENEWALS } else { "" }
}

struct Holders;

impl CsvRows for Holders {
    type Item = HolderView;
    const COLUMNS: &'static [&'static str] = &[
        "order",
        "name",
        "email",
        "section",
        "row",
        "seat",
        "category",
        "price",
        "renewed by order",
        "sold to another",
    ];

    fn rows(&mut self, holder: &HolderView) -> Vec<Vec<String>> {
        let number = |order: OrderId| order_number(&order.to_string());
        let given = [&holder.name, &holder.email, &holder.section, &holder.row, &holder.seat].map(Option::as_deref);
        let texts = given.into_iter().chain([Some(holder.category.as_str()), holder.price_name.as_deref()]);
        let texts = texts.map(|text| guard_formula(text.unwrap_or_default()).into_owned());
        let renewed = holder.renewal.renewed_by.map(number).unwrap_or_default();
        let taken = if holder.renewal.taken { "yes" } else { "" }.to_string();
        vec![[number(holder.order_id)].into_iter().chain(texts).chain([renewed, taken]).collect()]
    }
}

/// `GET /sell/seasons/{id}/holders.csv`
pub async fn file(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let season = own(&visit, &id, Permission::FindOrders).await?;
    let list = List { path: format!("/api{}/holders", season.path()), filter: vec![("of", asked(&uri).into())] };
    csv_file::download(&visit.api, list, Holders, "attachment; filename=\"holders.csv\"").await
}

//! The rows of statements, for their seller and for operators, in pages or as one file.

use std::io;

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use futures_util::{StreamExt, stream};
use holdfast_events::wire::name;
use holdfast_events::wire::time::rfc3339;
use holdfast_intake::text::guard_formula;
use holdfast_ledger::entities::{Permission, ShowDetails, StatementKind, StatementSource};
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::query::{Cursor, Page, StatementFilter, StatementLine};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::payouts::{SignedAmount, StatementRowView};
use holdfast_model::times::VenueTime;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, header};
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::app::steps::Reach;
use crate::app::{App, Ledger};
use crate::extract::paging::Paging;
use crate::extract::roles::OperatorReader;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, QueryOf, acting};
use crate::routes::bookings::PeriodQuery;
use crate::wire::error::ApiError;
use crate::wire::shapes::EntityId;

const CSV: &str = "text/csv";
const COLUMNS: &str = "kind,amount,currency,at,orderId,payoutId,event,note";

#[derive(Deserialize, ToSchema, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum StatementFormat {
    Json,
    Csv,
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct StatementQuery {
    /// `csv` returns all rows as one file, like `Accept: text/csv`.
    #[param(inline)]
    format: Option<StatementFormat>,
}

impl StatementQuery {
    fn wants_file(&self, headers: &HeaderMap) -> bool {
        self.format == Some(StatementFormat::Csv) || headers.get(header::ACCEPT).is_some_and(|accept| accept == CSV)
    }
}

/// `GET /api/sales/statement`: returns the changes of the seller's balances, newest first.
#[utoipa::path(
    get, path = "/api/sales/statement", tag = "tickets", security(("session" = [])),
    params(StatementQuery, PageQuery),
    responses(
        (status = 200, description = "A page of rows, or the file", content(
            (Vec<StatementRowView> = "application/json"), (String = "text/csv"),
        )),
    )
)]
pub async fn seller_statement(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    QueryOf(format): QueryOf<StatementQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    let seller = Some(acting::workplace(&app, &caller, Permission::Sales, listing.freshness).await?);
    let rows = Rows { filter: StatementFilter { seller, ..Default::default() }, names_sellers: false };
    if format.wants_file(&headers) {
        return Ok(rows.file(app));
    }
    let seen = listing.search(&app, |state, after, limit| rows.read(state, after, limit)).await?;
    Ok(listing.respond(&seen, |row| row))
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct RowsQuery {
    /// Only the rows of one seller.
    #[param(value_type = Option<EntityId>)]
    seller_id: Option<UserId>,
    /// Only the rows of one kind, such as `payout` or `fee`.
    #[param(value_type = Option<String>)]
    kind: Option<StatementKind>,
}

/// `GET /api/operator/statement`: returns the rows of all sellers' statements, seller by seller, each with the newest
/// first. Amounts have the seller's sign, so a fee is negative. With a filter, a page before the last can be empty.
#[utoipa::path(
    get, path = "/api/operator/statement", tag = "operators", security(("session" = ["operator-read"])),
    params(RowsQuery, PeriodQuery, StatementQuery, PageQuery),
    responses(
        (status = 200, description = "A page of rows, or the file", content(
            (Vec<StatementRowView> = "application/json"), (String = "text/csv"),
        )),
    )
)]
pub async fn all_statements(
    State(app): State<App>,
    _: OperatorReader,
    headers: HeaderMap,
    QueryOf(RowsQuery { seller_id: seller, kind }): QueryOf<RowsQuery>,
    QueryOf(period): QueryOf<PeriodQuery>,
    QueryOf(format): QueryOf<StatementQuery>,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    let rows = Rows { filter: StatementFilter { seller, kind, period_ms: Some(period.read()?) }, names_sellers: true };
    if format.wants_file(&headers) {
        listing.read_first(&app, |_| Ok(())).await?;
        return Ok(rows.file(app));
    }
    let seen = listing.search_long(&app, |state, after, limit| rows.read(state, after, limit)).await?;
    Ok(listing.respond(&seen, |row| row))
}

/// The rows that a request is for.
#[derive(Clone, Copy)]
struct Rows {
    filter: StatementFilter,
    names_sellers: bool,
}

impl Rows {
    fn read(self, state: &Ledger, after: Option<&Cursor>, limit: usize) -> Result<Page<StatementRowView>, StoreError> {
        let page = query::statement(state, self.filter, after, limit)?;
        let rows = page.rows.into_iter().map(|line| self.view(state, line)).collect::<Result<_, _>>()?;
        Ok(Page { rows, next: page.next })
    }

    fn view(self, state: &Ledger, line: StatementLine) -> Result<StatementRowView, StoreError> {
        let StatementLine { seller, row, mut event } = line;
        let (order_id, payout_id, note, payee) = match row.source {
            StatementSource::Order(order) => (Some(order), None, None, None),
            StatementSource::SeasonDate(order, date) => {
                event = query::show(state, date)?.map(|show| name_with_start(&show.details));
                (Some(order), None, None, None)
            }
            StatementSource::Payout(payout, reference) => (None, Some(payout), Some(reference), None),
            StatementSource::Movement { payout, reference, payee } => (None, payout, Some(reference), payee),
            StatementSource::Adjustment(reason) => (None, None, Some(reason), None),
        };
        let email = match payee {
            _ if !self.names_sellers => None,
            None => query::personal(state, seller)?.map(|personal| personal.email),
            payee => payee,
        };
        Ok(StatementRowView {
            kind: row.kind,
            amount: SignedAmount::new(row.amount_minor, row.currency),
            currency: row.currency,
            at: rfc3339(row.at_ms),
            order_id,
            payout_id,
            event,
            note,
            seller_id: self.names_sellers.then_some(seller),
            email,
        })
    }

    fn line(row: StatementRowView) -> String {
        let mut cells = vec![
            name(row.kind).to_string(),
            row.amount.to_string(),
            row.currency.to_string(),
            row.at.as_str().to_string(),
            row.order_id.map(|id| id.to_string()).unwrap_or_default(),
            row.payout_id.map(|id| id.to_string()).unwrap_or_default(),
            quoted(row.event),
            quoted(row.note),
        ];
        if let Some(seller) = row.seller_id {
            cells.extend([seller.to_string(), quoted(row.email)]);
        }
        cells.join(",") + "\r\n"
    }

    /// Streams all rows, page by page.
    fn file(self, app: App) -> Response {
        let pages =
            stream::try_unfold((app, Some(None)), move |(app, next): (App, Option<Option<Cursor>>)| async move {
                let Some(after) = next else { return Ok(None) };
                // A filter can leave a page empty, so that no write to the client would let other tasks run.
                tokio::task::yield_now().await;
                let reach = Reach { after: after.as_ref(), rows_max: PAGE_ROWS_MAX, pages_max: 1 };
                let seen = app.search(Consistency::Stale, reach, |state, after, limit| self.read(state, after, limit));
                let page = seen.await.map_err(|error| io::Error::other(error.first().code))?.value;
                let lines: String = page.rows.into_iter().map(Rows::line).collect();
                io::Result::Ok(Some((lines, (app, page.next.map(Some)))))
            });
        let more = if self.names_sellers { ",sellerId,email" } else { "" };
        let columns = stream::iter([Ok(format!("{COLUMNS}{more}\r\n"))]);
        let headers = [
            (header::CONTENT_TYPE, CSV),
            (header::CONTENT_DISPOSITION, "attachment; filename=\"statement.csv\""),
            (header::CACHE_CONTROL, "private, no-store"),
        ];
        (headers, Body::from_stream(columns.chain(pages))).into_response()
    }
}

/// Names a date of a season, whose other dates may have the same name.
fn name_with_start(ShowDetails { name, zone, starts_ms, .. }: &ShowDetails) -> String {
    format!("{name}, {}", VenueTime::of(&rfc3339(*starts_ms), zone.as_deref()).local)
}

/// Returns the cell for a user's text (RFC 4180), which no spreadsheet takes for a formula.
fn quoted(text: Option<String>) -> String {
    text.map(|text| format!("\"{}\"", guard_formula(&text).replace('"', "\"\""))).unwrap_or_default()
}

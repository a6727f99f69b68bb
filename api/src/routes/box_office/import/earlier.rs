//! The files that a date has tickets of.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{ImportFile, Permission};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::query;
use holdfast_model::imports::EarlierImport;
use holdfast_raft::node::Consistency;
use http::StatusCode;

use super::super::view::permitted;
use crate::app::{App, Ledger};
use crate::extract::PathText;
use crate::extract::session::Caller;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// The most steps of the search for a date's files. Each passes over 100 files.
const STEPS_MAX: usize = 200;

pub fn file_of_id(id: &str) -> Option<ImportFile> {
    let is_hex = id.len() == 32 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
    u128::from_str_radix(id, 16).ok().filter(|_| is_hex).map(|number| ImportFile(number.to_be_bytes()))
}

/// Returns the time of an import, which is that of one of its orders, and the import. `None` if it was undone meanwhile.
async fn read(app: &App, show: ShowId, file: ImportFile) -> Result<Option<(u64, EarlierImport)>, ApiError> {
    let order = |state: &Ledger| {
        let first = query::tickets_of_file(state, show, file, None, 1)?.rows.pop();
        first.map_or(Ok(None), |ticket| query::order(state, ticket.code.order))
    };
    let Some(order) = app.read(Consistency::Stale, order).await?.value else { return Ok(None) };
    let (mut tickets, mut after) = (0, None);
    loop {
        let count = |state: &Ledger| query::count_of_file(state, show, file, after.as_ref());
        let (count, next) = app.read(Consistency::Stale, count).await?.value;
        (tickets, after) = (tickets + count, next);
        if after.is_none() {
            let (id, imported_at) = (format!("{:032x}", u128::from_be_bytes(file.0)), rfc3339(order.created_ms));
            return Ok(Some((order.created_ms, EarlierImport { id, imported_at, tickets })));
        }
        tokio::task::yield_now().await;
    }
}

/// `GET /api/shows/:id/imports`: returns the imports that have created tickets of a show and were not undone, the
/// newest first. For staff who may issue. Imports from before cluster version 10 were not recorded.
#[utoipa::path(
    get, path = "/api/shows/{id}/imports", tag = "box office", security(("session" = [])),
    responses((status = 200, description = "The imports", body = Vec<EarlierImport>))
)]
pub async fn earlier_imports(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
) -> Result<Response, ApiError> {
    let show = path_id(&id, "id")?;
    permitted(&app, &caller, show, Permission::Issue).await?;
    let (mut imports, mut after, mut index) = (Vec::new(), None, 0);
    for _ in 0..STEPS_MAX {
        let seen = app.read(Consistency::Stale, |state| query::files_of_show(state, show, after.as_ref())).await?;
        for file in seen.value.rows {
            imports.extend(read(&app, show, file).await?);
        }
        (after, index) = (seen.value.next, seen.index);
        if after.is_none() {
            break;
        }
        tokio::task::yield_now().await;
    }
    imports.sort_by_key(|(created_ms, _)| std::cmp::Reverse(*created_ms));
    Ok(json(StatusCode::OK, &Vec::from_iter(imports.into_iter().map(|(_, import)| import)), index))
}

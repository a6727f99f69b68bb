//! Files that a buyer downloads: the pool that prints small PDFs, and the PDF of receipts or of a payment request.

use std::sync::LazyLock;

use axum::response::{IntoResponse, Response};
use holdfast_api::app::fair_share::Work;
use holdfast_api::app::worker_pool::{PoolLimits, WorkerPool};
use holdfast_printing::receipt::{self, Receipt};
use http::{HeaderValue, header};

use super::visit::Visit;
use crate::client::error::PageError;

/// A PDF with more lines is made among the large files, so that no buyer waits behind it.
const SMALL_LINES_MAX: usize = 40;

/// A small PDF takes milliseconds, so it does not wait behind an import. One runs at a time, which leaves buyers a core.
pub static PRINTING: LazyLock<WorkerPool> = LazyLock::new(|| {
    let full = "64 PDFs are being made or waiting, which is this node's limit";
    WorkerPool::new(PoolLimits { running_max: 1, queued_max: 64, queued_per_user_max: 2, work: Work::Requests, full })
});

pub fn attachment(mut response: Response, name: &str) -> Result<Response, PageError> {
    let name = HeaderValue::try_from(format!("attachment; filename=\"{name}\"")).map_err(|_| PageError::no_page())?;
    response.headers_mut().insert(header::CONTENT_DISPOSITION, name);
    Ok(response)
}

/// Responds with one PDF of these documents.
pub async fn pdf_of_documents(visit: &Visit, name: &str, documents: Vec<Receipt>) -> Result<Response, PageError> {
    let lines: usize = documents.iter().map(|document| document.lines.len()).sum();
    let workers = if lines <= SMALL_LINES_MAX { &*PRINTING } else { &visit.pages.app.file_workers };
    let print = move || {
        receipt::pdf(&documents).map_err(|error| {
            tracing::error!(%error, "a receipt could not be printed");
            PageError::ours()
        })
    };
    let file = workers.run(visit.buyer()?.id.parse().ok(), print).await.map_err(|error| PageError::from(&error))??;
    attachment(([(header::CONTENT_TYPE, holdfast_printing::pdf::CONTENT_TYPE)], file).into_response(), name)
}

//! The progress of a show's cancellation, moves and messages, and the sums of its refunds.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_model::jobs::{JobView, JobsView, KindView};
use http::Uri;
use serde::Deserialize;

use super::shared::{home, is_own, managed};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::{Order, Show};
use crate::ui::visit::Visit;

const ORDERS_PER_PAGE: usize = 100;

pub type Kind = KindView;

pub type Job = JobView;

pub type Progress = JobsView;

pub async fn read(visit: &Visit, show: &Show) -> Result<Progress, PageError> {
    visit.api.get(format!("/api{}/jobs", show.path())).json().await
}

#[derive(Template)]
#[template(path = "change_progress.html")]
struct ProgressPage {
    chrome: Chrome,
    show: Show,
    home: String,
    is_cancelled: bool,
    progress: Progress,
    /// The box office owes buyers money.
    has_repayments: bool,
    /// The orders whose refund has failed.
    failed: Listed,
    /// The orders whose buyers get no email.
    unreached: Listed,
}

/// A page of a show's orders that have a problem.
#[derive(Default)]
struct Listed {
    orders: Vec<Order>,
    next: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Cursors {
    failed: String,
    unreached: String,
}

impl Listed {
    /// The list's `name` is that of its cursor in the page's query, and of its anchor.
    async fn read(
        visit: &Visit,
        show: &Show,
        problem: &str,
        (name, cursor): (&str, &str),
    ) -> Result<Listed, PageError> {
        let path = format!("/api{}/orders", show.path());
        let rows = visit.api.rows(&path, &[("problem", problem)], cursor, ORDERS_PER_PAGE).await?;
        let mut next = None;
        let orders =
            rows.paged(&mut next, |cursor| format!("/sell{}/changes{}#{name}", show.path(), query(&[(name, cursor)])));
        Ok(Listed { orders, next })
    }
}

/// `GET /sell/shows/{id}/changes`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let Query(at) = Query::<Cursors>::try_from_uri(&uri).unwrap_or_default();
    let show = managed(&visit, &id).await?;
    let (progress, home) = (read(&visit, &show).await?, home(&visit, &show));
    let is_cancelled = show.is_cancelled();
    let due = visit.api.get(format!("/api{}/orders?repayment=due&limit=1", show.path())).uncounted();
    let has_repayments = due.json::<Vec<serde::de::IgnoredAny>>().await.is_ok_and(|orders| !orders.is_empty());
    let (mut failed, mut unreached) = Default::default();
    // Both lists read all orders, so they wait while a job runs, and the page reloads for its progress.
    if is_own(&visit, &show) && !progress.jobs.iter().any(Job::is_running) {
        if progress.has_failures() {
            failed = Listed::read(&visit, &show, "refund_failed", ("failed", &at.failed)).await?;
        }
        if progress.jobs.iter().any(|job| job.kind != Kind::Reminder) {
            unreached = Listed::read(&visit, &show, "no_email", ("unreached", &at.unreached)).await?;
        }
    }
    let chrome = Chrome::new(&visit, "sell");
    ok(&ProgressPage { chrome, show, home, is_cancelled, progress, has_repayments, failed, unreached })
}

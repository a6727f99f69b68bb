//! The progress of a show's cancellation, moves and messages, and the sums of its refunds.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::jobs::{JobView, JobsView, KindView};

use super::shared::{home, is_own, managed};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::{Order, Show};
use crate::ui::visit::Visit;

/// Pages of 100 orders in a list.
const PAGES_MAX: usize = 10;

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

/// The first orders of a show that have a problem.
#[derive(Default)]
struct Listed {
    orders: Vec<Order>,
    /// There may be more.
    is_cut: bool,
}

impl Listed {
    async fn read(visit: &Visit, show: &Show, problem: &str) -> Result<Listed, PageError> {
        let path = format!("/api{}/orders", show.path());
        let (orders, is_whole) = visit.api.rows(&path, &[("problem", problem)], PAGES_MAX).await?;
        Ok(Listed { orders, is_cut: !is_whole })
    }
}

/// `GET /sell/shows/{id}/changes`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = managed(&visit, &id).await?;
    let (progress, home) = (read(&visit, &show).await?, home(&visit, &show));
    let is_cancelled = show.is_cancelled();
    let due = visit.api.get(format!("/api{}/orders?repayment=due&limit=1", show.path())).uncounted();
    let has_repayments = due.json::<Vec<serde::de::IgnoredAny>>().await.is_ok_and(|orders| !orders.is_empty());
    let (mut failed, mut unreached) = Default::default();
    // Both lists read all orders, so they wait while a job runs, and the page reloads for its progress.
    if is_own(&visit, &show) && !progress.jobs.iter().any(Job::is_running) {
        if progress.has_failures() {
            failed = Listed::read(&visit, &show, "refund_failed").await?;
        }
        if progress.jobs.iter().any(|job| job.kind != Kind::Reminder) {
            unreached = Listed::read(&visit, &show, "no_email").await?;
        }
    }
    let chrome = Chrome::new(&visit, "sell");
    ok(&ProgressPage { chrome, show, home, is_cancelled, progress, has_repayments, failed, unreached })
}

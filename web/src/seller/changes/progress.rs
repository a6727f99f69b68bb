//! The progress of a show's cancellation, moves and messages, and the sums of its refunds.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_model::jobs::{JobView, JobsView, KindView, StatusView, SumsView};

use super::shared::{home, is_own, managed, people};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::{Count, Grouped, of_minor};
use crate::ui::views::{Closed, Order, Show};
use crate::ui::visit::Visit;

/// Pages of 100 orders in a list.
const PAGES_MAX: usize = 10;

pub type Kind = KindView;

type Status = StatusView;

pub type Job = JobView;

trait JobExt {
    fn title(&self) -> &'static str;
    fn is_running(&self) -> bool;
    /// Returns the class and the text of its tag.
    fn tag(&self) -> (&'static str, &'static str);
    fn summary(&self) -> String;
}

impl JobExt for Job {
    fn title(&self) -> &'static str {
        match self.kind {
            Kind::Cancellation => "Cancellation",
            Kind::Move => "Move",
            Kind::Message => "Message to buyers",
            Kind::Reminder => "Reminder",
        }
    }

    fn is_running(&self) -> bool {
        self.status == Status::Running
    }

    fn tag(&self) -> (&'static str, &'static str) {
        match self.status {
            Status::Running => ("wait", "In progress"),
            Status::Done => ("good", "Done"),
            Status::Superseded => ("off", "Replaced by a later change"),
        }
    }

    fn summary(&self) -> String {
        match self.status {
            Status::Running if self.notices == 0 => {
                format!("{} of {} tickets", self.tickets_done.grouped(), self.tickets.grouped())
            }
            Status::Running => {
                format!("{} of {}", self.notices.grouped(), people(self.people.grouped()))
            }
            _ if self.notices == 0 => "No emails".into(),
            _ => format!("Concerns {}", people(self.notices.grouped())),
        }
    }
}

/// The refunds of a show in one currency.
type Refunds = SumsView;

trait RefundsExt {
    /// Returns the label, the amount and the number of refunds of each status.
    fn stats(&self) -> [(&'static str, String, Count); 4];
    fn all(&self) -> u64;
}

impl RefundsExt for Refunds {
    fn stats(&self) -> [(&'static str, String, Count); 4] {
        [
            ("Refunded", &self.done),
            ("Still to send", &self.owed),
            ("At the bank", &self.pending),
            ("Failed", &self.failed),
        ]
        .map(|(label, sum)| (label, of_minor(sum.amount_minor, self.currency.code()), sum.refunds.grouped()))
    }

    fn all(&self) -> u64 {
        [&self.owed, &self.pending, &self.done, &self.failed].iter().map(|sum| sum.refunds).sum()
    }
}

pub type Progress = JobsView;

pub trait ProgressExt {
    async fn read(visit: &Visit, show: &Show) -> Result<Progress, PageError>;
    /// Returns whether the figures will change within moments. Refunds that are pending at the provider may take days,
    /// so they do not count.
    fn is_changing(&self) -> bool;
    fn has_failures(&self) -> bool;
}

impl ProgressExt for Progress {
    async fn read(visit: &Visit, show: &Show) -> Result<Progress, PageError> {
        visit.api.get(format!("/api{}/jobs", show.path())).json().await
    }

    fn is_changing(&self) -> bool {
        self.jobs.iter().any(Job::is_running) || self.refunds.iter().any(|sums| sums.owed.refunds > 0)
    }

    fn has_failures(&self) -> bool {
        self.refunds.iter().any(|sums| sums.failed.refunds > 0)
    }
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
    let (progress, home) = (Progress::read(&visit, &show).await?, home(&visit, &show));
    let is_cancelled = show.closed == Some(Closed::Cancelled);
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

//! The progress of a show's cancellation, moves and messages, and the sums of its refunds.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_api::model::jobs::{JobView, JobsView, KindView, StatusView, SumsView};

use super::shared::{home, managed, people};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::{Count, Grouped, of_minor};
use crate::ui::views::{Closed, Show};
use crate::ui::visit::Visit;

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
                format!("Emails queued for {} of {}", self.notices.grouped(), people(self.people.grouped()))
            }
            _ if self.notices == 0 => "No emails".into(),
            _ => format!("Emails queued for {}", people(self.notices.grouped())),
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
}

/// `GET /sell/shows/{id}/changes`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = managed(&visit, &id).await?;
    let (progress, home) = (Progress::read(&visit, &show).await?, home(&visit, &show));
    let is_cancelled = show.closed == Some(Closed::Cancelled);
    let due = visit.api.get(format!("/api{}/orders?repayment=due&limit=1", show.path())).uncounted();
    let has_repayments = due.json::<Vec<serde::de::IgnoredAny>>().await.is_ok_and(|orders| !orders.is_empty());
    ok(&ProgressPage { chrome: Chrome::new(&visit, "sell"), show, home, is_cancelled, progress, has_repayments })
}

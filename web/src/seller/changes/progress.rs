//! The progress of a show's cancellation, moves and messages, and the sums of its refunds.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use serde::Deserialize;

use super::shared::{home, managed, people};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::{Count, of_minor};
use crate::ui::views::{Closed, Show};
use crate::ui::visit::Visit;
use crate::ui::when::Moment;

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    Cancellation,
    Move,
    Message,
    Reminder,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Status {
    Running,
    Done,
    Superseded,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Job {
    pub kind: Kind,
    status: Status,
    #[serde(default)]
    message: String,
    tickets: Count,
    tickets_done: Count,
    people: Count,
    notices: Count,
    created_at: Moment,
}

impl Job {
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

    /// Returns the class and the text of its tag.
    fn tag(&self) -> (&'static str, &'static str) {
        match self.status {
            Status::Running => ("wait", "In progress"),
            Status::Done => ("good", "Done"),
            Status::Superseded => ("off", "Replaced by a later change"),
        }
    }

    fn summary(&self) -> String {
        match self.status {
            Status::Running if self.notices == Count(0) => format!("{} of {} tickets", self.tickets_done, self.tickets),
            Status::Running => format!("Emails queued for {} of {}", self.notices, people(self.people)),
            _ if self.notices == Count(0) => "No emails".into(),
            _ => format!("Emails queued for {}", people(self.notices)),
        }
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Sum {
    refunds: Count,
    amount_minor: u64,
}

/// The refunds of a show in one currency.
#[derive(Deserialize)]
struct Refunds {
    currency: String,
    owed: Sum,
    pending: Sum,
    done: Sum,
    failed: Sum,
}

impl Refunds {
    /// Returns the label, the amount and the number of refunds of each status.
    fn figures(&self) -> [(&'static str, String, Count); 4] {
        [
            ("Refunded", &self.done),
            ("Still to send", &self.owed),
            ("At the bank", &self.pending),
            ("Failed", &self.failed),
        ]
        .map(|(label, sum)| (label, of_minor(sum.amount_minor, &self.currency), sum.refunds))
    }

    fn all(&self) -> u64 {
        [&self.owed, &self.pending, &self.done, &self.failed].iter().map(|sum| sum.refunds.0).sum()
    }
}

#[derive(Deserialize)]
pub struct Progress {
    /// The newest first.
    pub jobs: Vec<Job>,
    refunds: Vec<Refunds>,
}

impl Progress {
    pub async fn read(visit: &Visit, show: &Show) -> Result<Progress, PageError> {
        visit.api.get(format!("/api{}/jobs", show.path())).json().await
    }

    /// Returns whether the figures will change within moments. Refunds that are pending at the provider may take days,
    /// so they do not count.
    fn is_changing(&self) -> bool {
        self.jobs.iter().any(Job::is_running) || self.refunds.iter().any(|sums| sums.owed.refunds.0 > 0)
    }

    fn has_failures(&self) -> bool {
        self.refunds.iter().any(|sums| sums.failed.refunds.0 > 0)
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
}

/// `GET /sell/shows/{id}/changes`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = managed(&visit, &id).await?;
    let (progress, home) = (Progress::read(&visit, &show).await?, home(&visit, &show));
    let is_cancelled = show.closed == Some(Closed::Cancelled);
    ok(&ProgressPage { chrome: Chrome::new(&visit, "sell"), show, home, is_cancelled, progress })
}

//! Changes of a show: what one would affect, and the progress of its jobs.

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{JobId, OrderId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::amounts::of_minor;
use crate::counts::{Count, Grouped, people};

/// A sum of money.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = DryRunSum)]
#[serde(rename_all = "camelCase")]
pub struct Sum {
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub amount: Price,
    pub amount_minor: u64,
}

impl Sum {
    pub fn new(amount_minor: u64, currency: Currency) -> Sum {
        Sum { currency, amount: Price::new(amount_minor, currency), amount_minor }
    }

    /// Returns `$90.00`, or `€20.00 and $90.00`; empty for no sums.
    pub fn label_of(sums: &[Sum]) -> String {
        sums.iter().map(|sum| of_minor(sum.amount_minor, sum.currency)).collect::<Vec<_>>().join(" and ")
    }
}

/// What a cancellation would affect. It is exact if it has `orders`, and otherwise made of totals.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CancelPreview {
    /// The number of paid orders.
    pub orders: Option<usize>,
    /// The number of payers and holders. Each gets one email.
    pub people: Option<usize>,
    /// The number of sold tickets. If exact, without those that are being refunded.
    pub tickets: usize,
    /// The number of tickets that count as sold, which a cancellation can expect.
    pub sold_tickets: u32,
    /// The number of tickets in unpaid orders, which a cancellation ends.
    pub locked_tickets: u32,
    /// If exact, what a cancellation refunds. Otherwise what was paid in this shop and has not gone back, which
    /// includes refunds in progress, and money that was kept for returned tickets.
    pub amounts: Vec<Sum>,
    /// `true`: the show has imported tickets, whose prices are to be repaid too, and are not in `amounts`.
    pub lacks_imports: bool,
}

impl From<DryRun> for CancelPreview {
    fn from(found: DryRun) -> CancelPreview {
        let DryRun { tickets, sold_tickets, locked_tickets, amounts, .. } = found;
        CancelPreview {
            orders: Some(found.orders),
            people: Some(found.people),
            tickets,
            sold_tickets,
            locked_tickets,
            amounts,
            lacks_imports: false,
        }
    }
}

impl CancelPreview {
    pub fn is_exact(&self) -> bool {
        self.orders.is_some()
    }

    pub fn sum(&self) -> String {
        Sum::label_of(&self.amounts)
    }

    pub fn readers(&self) -> Option<String> {
        self.people.map(|count| people(count.grouped()))
    }
}

/// What a cancellation or a move would affect.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DryRun {
    /// The number of paid orders.
    pub orders: usize,
    /// The ids of all those orders.
    #[schema(value_type = Vec<EntityId>)]
    pub order_ids: Vec<OrderId>,
    /// The number of sold tickets that somebody holds.
    pub tickets: usize,
    /// The number of tickets that count as sold, also while they are being refunded. A cancellation can expect it.
    pub sold_tickets: u32,
    /// The number of payers and holders. Each gets one email.
    pub people: usize,
    /// The number of tickets in unpaid orders. A cancellation ends these, and after a move their buyers see the change.
    pub locked_tickets: u32,
    /// What a cancellation refunds, or what payers may reclaim after a move.
    pub amounts: Vec<Sum>,
    /// For a move, the deadline for those refund requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refunds_end_at: Option<Rfc3339>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = JobKind)]
#[serde(rename_all = "snake_case")]
pub enum KindView {
    Cancellation,
    Move,
    Message,
    Reminder,
}

/// `superseded`: a later move or the cancellation came before the job had notified everybody.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = JobStatus)]
#[serde(rename_all = "snake_case")]
pub enum StatusView {
    Running,
    Done,
    Superseded,
}

/// The work that follows a cancellation, a move, a message or a reminder. The refunds of a cancellation continue after
/// its job is done.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Job)]
#[serde(rename_all = "camelCase")]
pub struct JobView {
    #[schema(value_type = EntityId)]
    pub id: JobId,
    pub kind: KindView,
    pub status: StatusView,
    pub message: Option<String>,
    /// The number of sold tickets, and of those that the job has handled.
    pub tickets: u32,
    pub tickets_done: u32,
    /// The number of payers and holders found so far, and of those whose email has been queued.
    pub people: u32,
    pub notices: u32,
    pub created_at: Rfc3339,
    pub finished_at: Option<Rfc3339>,
}

/// A number of refunds, and their amount.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = JobRefundSum)]
#[serde(rename_all = "camelCase")]
pub struct SumView {
    pub refunds: u64,
    pub amount: Price,
    pub amount_minor: u64,
}

/// All refunds of a show in one currency, whatever their reason.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = JobRefundSums)]
pub struct SumsView {
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub owed: SumView,
    pub pending: SumView,
    pub done: SumView,
    pub failed: SumView,
}

/// The progress of a show's changes.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ShowJobs)]
pub struct JobsView {
    /// All jobs, newest first.
    pub jobs: Vec<JobView>,
    pub refunds: Vec<SumsView>,
}

impl JobView {
    pub fn title(&self) -> &'static str {
        match self.kind {
            KindView::Cancellation => "Cancellation",
            KindView::Move => "Move",
            KindView::Message => "Message to buyers",
            KindView::Reminder => "Reminder",
        }
    }

    pub fn is_running(&self) -> bool {
        self.status == StatusView::Running
    }

    /// Returns the class and the text of its tag.
    pub fn tag(&self) -> (&'static str, &'static str) {
        match self.status {
            StatusView::Running => ("wait", "In progress"),
            StatusView::Done => ("good", "Done"),
            StatusView::Superseded => ("off", "Replaced by a later change"),
        }
    }

    pub fn summary(&self) -> String {
        match self.status {
            StatusView::Running if self.notices == 0 => {
                format!("{} of {} tickets", self.tickets_done.grouped(), self.tickets.grouped())
            }
            StatusView::Running => {
                format!("{} of {}", self.notices.grouped(), people(self.people.grouped()))
            }
            _ if self.notices == 0 => "No emails".into(),
            _ => format!("Concerns {}", people(self.notices.grouped())),
        }
    }
}

impl SumsView {
    /// Returns the label, the amount and the number of refunds of each status.
    pub fn stats(&self) -> [(&'static str, String, Count); 4] {
        [
            ("Refunded", &self.done),
            ("Still to send", &self.owed),
            ("At the bank", &self.pending),
            ("Failed", &self.failed),
        ]
        .map(|(label, sum)| (label, of_minor(sum.amount_minor, self.currency), sum.refunds.grouped()))
    }

    pub fn all(&self) -> u64 {
        [&self.owed, &self.pending, &self.done, &self.failed].iter().map(|sum| sum.refunds).sum()
    }
}

impl JobsView {
    /// Returns whether the figures will change within moments. Refunds that are pending at the provider may take days,
    /// so they do not count.
    pub fn is_changing(&self) -> bool {
        self.jobs.iter().any(JobView::is_running) || self.refunds.iter().any(|sums| sums.owed.refunds > 0)
    }

    pub fn has_failures(&self) -> bool {
        self.refunds.iter().any(|sums| sums.failed.refunds > 0)
    }
}

impl DryRun {
    /// `$90.00`, or `€20.00 and $90.00`; empty if no money is concerned.
    pub fn sum(&self) -> String {
        Sum::label_of(&self.amounts)
    }

    pub fn readers(&self) -> String {
        people(self.people.grouped())
    }
}

//! The things that wait for a seller, which their first page lists. The page works without those that cannot be read.

use holdfast_model::deliveries::DeliveriesView;
use holdfast_model::payouts::{BalanceView, PayoutAccountStatus, PayoutAccountView};

use crate::seller::refund_requests;
use crate::ui::money;
use crate::ui::visit::Visit;

/// Orders whose tickets the first page lists. "Sales" has more.
const DELIVERIES_MAX: usize = 3;

pub struct Tasks {
    pub deliveries: Vec<DeliveriesView<'static>>,
    pub has_more_deliveries: bool,
    /// The number of refund requests, in words. Empty if there are none.
    pub requests: String,
    /// Asks for the bank account of a seller who has money to get.
    pub bank_account: Option<String>,
}

impl Tasks {
    pub async fn read(visit: &Visit) -> Tasks {
        let path = "/api/sales/deliveries?limit=20";
        let mut deliveries: Vec<DeliveriesView<'static>> = visit.api.get(path).uncounted().json_or_default().await;
        let has_more_deliveries = deliveries.len() > DELIVERIES_MAX;
        deliveries.truncate(DELIVERIES_MAX);
        let requests = refund_requests::count(visit).await;
        Tasks { deliveries, has_more_deliveries, requests, bank_account: bank_account(visit).await }
    }

    /// Returns whether a task is a link to another page.
    pub fn has_links(&self) -> bool {
        self.has_more_deliveries || !self.requests.is_empty() || self.bank_account.is_some()
    }
}

async fn bank_account(visit: &Visit) -> Option<String> {
    let balances: Vec<BalanceView> = visit.api.get("/api/sales/balance").uncounted().json_or_default().await;
    let due = balances.iter().filter(|it| it.due.is_positive()).map(|it| money::signed(&it.due, &it.currency));
    let due: Vec<String> = due.collect();
    if due.is_empty() && !balances.iter().any(|it| it.pending.is_positive()) {
        return None;
    }
    let account: PayoutAccountView =
        visit.api.get("/api/sales/payout-account?cached=true").uncounted().json().await.ok()?;
    let task = match account.status {
        PayoutAccountStatus::Ready => return None,
        PayoutAccountStatus::Incomplete => "Complete the details of your bank account",
        PayoutAccountStatus::None => "Connect a bank account",
    };
    Some(if due.is_empty() {
        format!("{task} to be paid for your sales")
    } else {
        format!("{task} to be paid {}", due.join(" and "))
    })
}

//! The operator's first page: the shop's problems, today's sales, and what waits for a decision.

use std::collections::BTreeSet;

use askama::Template;
use axum::response::Response;
use holdfast_api::cluster_views::members::SpareView;
use holdfast_model::payouts::{BalanceView, PayoutAccountStatus};
use holdfast_model::services::ProblemView;
use holdfast_model::takings::TakingsView;
use http::Uri;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::cluster::Cluster;
use super::desk::OperatorLayout;
use super::unsent::Unsent;
use crate::client::api::Api;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::money::{Count, Grouped};
use crate::ui::visit::Visit;

/// Payments that need an operator: those in trouble, and those without a result for longer than a buyer may take.
const TROUBLES: [&str; 2] = ["payments?state=troubled&", "payments?openForSeconds=1800&"];
const PAYMENTS: &str = "/operator/payments";
const OWED: &str = "/operator/payments#owed";
/// Rows of a list that are counted.
const COUNTED_MAX: usize = 20;
/// Due balances that are counted.
const DUE_MAX: usize = 500;
/// Rejected tokens from which the shop's setup is the likely cause. A token can also expire.
const REJECTED_TOKENS_MIN: u32 = 3;

/// Something that waits for an operator.
struct Task {
    path: &'static str,
    words: String,
}

#[derive(Template)]
#[template(path = "operator_overview.html")]
struct OverviewPage {
    chrome: Chrome,
    desk: OperatorLayout,
    cluster: Cluster,
    /// Since midnight UTC, by currency. `None` if the cluster has no such figures yet.
    today: Option<Vec<TakingsView>>,
    problems: Vec<ProblemView>,
    spares: Vec<SpareView>,
    tasks: Vec<Task>,
    checks: Vec<super::go_live::Check>,
}

impl OverviewPage {
    /// Returns the page on which an operator deals with a problem, if there is one.
    fn page_of(problem: &ProblemView) -> Option<&'static str> {
        match problem.kind.as_str() {
            "payments_failed" | "payments_wait" => Some(PAYMENTS),
            "refunds_held" => Some(OWED),
            "lost_charges" => Some("/operator/payments#lost"),
            "payouts_stopped" | "refunds_uncovered" => Some("/operator/payouts"),
            "shows_suspended" => Some("/operator/payments#suspended"),
            "broker_fails" | "emails_wait" | "events_lost" => Some("/operator/outbox"),
            "member_down" | "member_flaps" | "voters_missing" | "link_fails" => Some("/operator/system"),
            _ => None,
        }
    }

    fn tickets_today(&self) -> Count {
        Count(self.today.iter().flatten().map(|takings| takings.sales).sum())
    }
}

/// Returns the length of a list's first page, and whether there are more. `list` ends where a parameter can follow.
/// These reads fail only if the node stops.
async fn count(api: &Api, list: &str) -> (usize, bool) {
    let path = format!("/api/operator/{list}limit={COUNTED_MAX}");
    let Ok(response) = api.get(path).uncounted().send().await else { return (0, false) };
    (response.json::<Vec<IgnoredAny>>().unwrap_or_default().len(), response.next_cursor().is_some())
}

/// Describes how many orders buyers want their money back for. `has_more`: there are more than these.
fn requests(count: usize, has_more: bool) -> Option<String> {
    match (count, has_more) {
        (0, _) => None,
        (1, false) => Some("1 buyer asks for their money back.".into()),
        (count, false) => Some(format!("{count} buyers ask for their money back.")),
        (count, true) => Some(format!("More than {count} buyers ask for their money back.")),
    }
}

/// Describes the sellers whose money is due, and who have no account to transfer it to.
async fn payouts_by_hand(api: &Api) -> Option<String> {
    let (asked, mut is_cut) = ([("state", "due")], false);
    let due = api.rows::<BalanceView>("/api/operator/balances", &asked, "", DUE_MAX).await.ok()?.noting(&mut is_cut);
    let by_hand = due.iter().filter(|it| it.due.is_positive() && it.account != Some(PayoutAccountStatus::Ready));
    let sellers = match (by_hand.map(|it| it.seller_id).collect::<BTreeSet<_>>().len(), !is_cut) {
        (0, _) => return None,
        (1, true) => "1 seller".into(),
        (count, true) => format!("{count} sellers"),
        (count, false) => format!("{count} or more sellers"),
    };
    Some(format!("Money is due to {sellers} without a connected account. Pay them by hand."))
}

/// Describes the tokens that Stripe has rejected. Anybody can send such tokens, so they are no problem of `/healthz`.
async fn rejected_tokens(api: &Api) -> Option<String> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Deployment {
        rejected_tokens: u32,
    }
    let Deployment { rejected_tokens } = api.get("/api/operator/deployment").uncounted().json().await.ok()?;
    (rejected_tokens >= REJECTED_TOKENS_MIN).then(|| {
        format!(
            "Stripe has rejected the tokens of {rejected_tokens} payments, and none has succeeded since. Check that the \
             publishable key belongs to the account of the secret key, and that a storefront's card form has the \
             options that the API's manual names."
        )
    })
}

async fn tasks(api: &Api) -> Vec<Task> {
    let (asked, has_more) = count(api, "refund-requests?").await;
    let mut has_trouble = false;
    for trouble in TROUBLES {
        has_trouble |= count(api, trouble).await.0 > 0;
    }
    let is_owed = count(api, "refunds-owed?").await.0 > 0 || count(api, "lost-charges?").await.0 > 0;
    let is_stranded = Unsent::stranded(api).await.is_ok_and(|unsent| !unsent.orders.is_empty());
    let stranded = is_stranded.then(|| "Buyers wait for tickets of a seller who is banned or erased.".into());
    let tasks = [
        ("/operator/settings", rejected_tokens(api).await),
        ("/operator/refunds", requests(asked, has_more)),
        (PAYMENTS, has_trouble.then(|| "Some payments have failed, are disputed or are stuck.".into())),
        (OWED, is_owed.then(|| "Buyers are still owed money.".into())),
        ("/operator/payouts#stranded", stranded),
        ("/operator/payouts?status=due", payouts_by_hand(api).await),
    ];
    tasks.into_iter().filter_map(|(path, words)| Some(Task { path, words: words? })).collect()
}

/// `GET /operator`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "overview", &uri)?;
    let cluster = visit.api.get("/api/operator/cluster").json().await?;
    // This page is needed most while the cluster is unavailable.
    let local = visit.api.local();
    let today = local.get("/api/operator/takings").uncounted().json().await.ok();
    let checks = super::go_live::checks(&visit, &cluster).await;
    let problems = visit.api.get("/api/operator/problems").uncounted().json().await?;
    let spares = visit.api.get("/api/operator/spares").uncounted().json().await?;
    ok(&OverviewPage { chrome, desk, cluster, problems, spares, checks, today, tasks: tasks(&local).await })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waiting_buyers_are_counted() {
        assert_eq!(requests(0, false), None);
        assert_eq!(requests(1, false).unwrap(), "1 buyer asks for their money back.");
        assert_eq!(requests(3, false).unwrap(), "3 buyers ask for their money back.");
        assert_eq!(requests(20, true).unwrap(), "More than 20 buyers ask for their money back.");
    }
}

//! What sellers are owed, the policy for their payouts, and the operator's payouts and adjustments.

use askama::Template;
use axum::response::Response;
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::OWN_SELLERS_MAX;
use holdfast_model::payouts::{BalanceTotalsView, BalanceView, PayoutAccountStatus, PayoutPolicyView, PayoutView};
use http::Uri;
use serde_json::{Value, json};

use super::desk::{ListQuery, OperatorLayout, ROWS, done};
use super::sellers::account_at;
use super::unsent::Unsent;
use super::users::User;
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::{self, AmountExt};
use crate::ui::price;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::shown;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

const PAGE: &str = "/operator/payouts";
const POLICY: &str = "/api/operator/payout-policy";

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page(PAGE, Load::Exempt, show)
        .form(PAGE, "/policy", Load::Exempt, set_policy)
        .form(PAGE, "/pause", Load::Exempt, pause)
        .form(PAGE, "/pay", Load::Exempt, pay)
        .form(PAGE, "/approve", Load::Exempt, approve)
}

#[derive(Template)]
#[template(path = "operator_payouts.html")]
struct PayoutsPage {
    chrome: Chrome,
    desk: OperatorLayout,
    policy: PayoutPolicyView,
    unsent: Vec<Unsent>,
    totals: Vec<BalanceTotalsView>,
    failed: Vec<BalanceView>,
    /// The balances that refunds wait for.
    uncovered: Vec<BalanceView>,
    unknown: Vec<PayoutView>,
    asked: ListQuery,
    balances: Vec<BalanceView>,
    next: Option<String>,
    /// The query of this page of balances, to which a rejected payout returns.
    list_query: String,
    form_state: FormState,
    /// A payout or an adjustment that was rejected.
    sent: FormState,
    key: String,
}

impl PayoutsPage {
    async fn read(visit: &Visit, uri: &Uri) -> Result<PayoutsPage, PageError> {
        let ((chrome, desk), asked) = (OperatorLayout::new(visit, "payouts", uri)?, ListQuery::of(uri));
        let policy: PayoutPolicyView = visit.api.get(POLICY).json().await?;
        let mut own = Vec::new();
        for id in &policy.own_sellers {
            own.extend(visit.api.get(format!("/api/operator/users/{id}")).uncounted().json::<User>().await?.email);
        }
        let (q, status) = (asked.q.trim(), asked.status.as_str());
        let filter = query(&[("limit", ROWS), ("cursor", &asked.cursor), ("state", status), ("part", q)]);
        let listed = visit.api.get(format!("/api/operator/balances{filter}")).send().await?;
        let list_at = |cursor: &str| query(&[("q", q), ("status", status), ("cursor", cursor)]);
        let saved = [
            ("enabled", if policy.enabled { "yes" } else { "" }),
            ("trustsSellers", if policy.refunds_need_cover == Some(false) { "yes" } else { "" }),
            ("feePercent", &policy.fee_percent),
            ("delayDays", &policy.delay_days.to_string()),
            ("ownSellers", &own.join(", ")),
        ];
        let mut unsent = vec![Unsent::stranded(&visit.api).await?];
        if policy.paused {
            unsent.insert(0, Unsent::overdue(&visit.api).await?);
        }
        Ok(PayoutsPage {
            unsent,
            chrome,
            desk,
            form_state: FormState::of(&saved),
            policy,
            totals: visit.api.get("/api/operator/balance-totals").json().await?,
            failed: visit.api.get("/api/operator/balances?state=failed&limit=20").json().await?,
            uncovered: visit.api.get("/api/operator/balances?state=uncovered&limit=20").json().await?,
            unknown: visit.api.get("/api/operator/unknown-transfers").json().await?,
            balances: listed.json()?,
            next: listed.next_cursor().map(|cursor| format!("{PAGE}{}", list_at(&cursor))),
            list_query: list_at(&asked.cursor),
            asked,
            sent: FormState::default(),
            key: fresh_key(),
        })
    }

    /// Returns whether the rejected form is that of a balance.
    fn was_sent(&self, balance: &BalanceView) -> bool {
        let is_seller = balance.seller_id.is_some_and(|seller| self.sent.is("seller", &seller.to_string()));
        is_seller && self.sent.is("currency", balance.currency.code()) && !self.sent.is("do", "")
    }

    /// Returns the field `shown` for the money that is due.
    fn due(&self, balance: &BalanceView) -> String {
        let minor = balance.due.size.minor(balance.currency).filter(|_| balance.due.is_positive());
        shown::amount(minor.unwrap_or_default(), balance.currency)
    }

    /// Returns the field `shown` for the refunds that wait.
    fn waiting(&self, balance: &BalanceView) -> String {
        let minor = balance.refunds_waiting.and_then(|amount| amount.minor(balance.currency));
        shown::amount(minor.unwrap_or_default(), balance.currency)
    }

    fn advice(&self, balance: &BalanceView) -> &'static str {
        match balance.failure.as_deref() {
            _ if balance.requested.is_some() => {
                "The transfer may have been made. It is retried safely, so do not pay it by hand."
            }
            Some("balance_insufficient") => "Add money in this currency to your balance at Stripe, or pay by hand.",
            _ => "Nothing was sent. The next daily run tries again, unless you pay by hand.",
        }
    }
}

/// `GET /operator/payouts`
async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    ok(&PayoutsPage::read(&visit, &uri).await?)
}

/// `POST /operator/payouts/policy`
async fn set_policy(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    let shown = PayoutsPage::read(&visit, &uri).await?;
    let edits = form.edits(&shown.form_state);
    let save = async {
        let mut own = Vec::new();
        for address in
            edits.form.get("ownSellers").split([',', ';', ' ']).filter(|it| !it.is_empty()).take(OWN_SELLERS_MAX + 1)
        {
            let missing = |error: PageError| {
                PageError::field("ownSellers", "invalid", &format!("{address}: {}", error.message()))
            };
            own.push(account_at(&visit, address).await.map_err(missing)?);
        }
        let (enabled, fee, days) = (form.get("enabled") == "yes", form.get("feePercent"), form.get("delayDays"));
        let mut policy =
            edits.of_body(json!({ "enabled": enabled, "feePercent": fee, "delayDays": days, "ownSellers": own }));
        if edits.has("trustsSellers") {
            policy["refundsNeedCover"] = json!(form.get("trustsSellers") != "yes");
        }
        edits.send(visit.api.put(POLICY, policy)).await
    };
    match save.await {
        Err(error) if error.is_correctable() => {
            page(error.status, &PayoutsPage { form_state: edits.form.refused(&error), ..shown })
        }
        saved => saved.and(done(PAGE, "saved")),
    }
}

/// `POST /operator/payouts/pause`. It is a form of its own, so that saving an old page never ends a restore's pause.
async fn pause(visit: Visit, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    visit.api.put(POLICY, json!({ "paused": form.get("paused") == "true" })).send().await?;
    done(PAGE, "saved")
}

/// `POST /operator/payouts/approve`
async fn approve(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let seller: UserId =
        form.get("seller").parse().map_err(|_| PageError::field("seller", "invalid", "There is no such seller"))?;
    let route = format!("/api/operator/balances/{seller}/approve-refunds");
    let body = if visit.is_raised { json!({ "currency": form.get("currency") }) } else { json!({}) };
    let approval = visit.api.post(route, shown::expecting(&visit, &form, body));
    let approved = approval.once(&form.key_for(&["seller", "currency"])).send().await;
    settled(&visit, &uri, &form, approved.map(|_| "refunds-approved")).await
}

/// Leads to the notice of what was done, or shows the page with the reason why it was not.
async fn settled(
    visit: &Visit,
    uri: &Uri,
    form: &Form,
    notice: Result<&str, PageError>,
) -> Result<Response, PageError> {
    match notice {
        Err(error) if error.is_correctable() => {
            let mut again = PayoutsPage { sent: form.form_state(), ..PayoutsPage::read(visit, uri).await? };
            again.desk.alert = match error.code() {
                shown::CHANGED => shown::difference(&error),
                _ => format!("{}. Nothing was recorded.", error.message()),
            };
            page(error.status, &again)
        }
        notice => done(PAGE, notice?),
    }
}

/// Returns the route and the body for the button that was pressed, and the notice of its success.
fn payment(form: &Form) -> Result<(&'static str, Value, &'static str), PageError> {
    let mut body = json!({ "sellerId": form.get("seller"), "currency": form.get("currency") });
    let (route, sign, text, notice) = match form.get("do") {
        "transfer" => {
            body["channel"] = json!("provider");
            return Ok(("payouts", body, "transfer"));
        }
        "credit" => ("adjustments", "", "reason", "saved"),
        "debit" => ("adjustments", "-", "reason", "saved"),
        _ => ("payouts", "", "reference", "payout"),
    };
    let amount = price::amount(form, "price", form.get("currency").parse().map_err(|_| PageError::no_page())?)?;
    if amount.minor == 0 {
        return Err(PageError::field("price", "invalid", "Enter an amount above 0"));
    }
    body["amount"] = json!(format!("{sign}{}", amount.plain()));
    body[text] = json!(form.get("text"));
    Ok((route, body, notice))
}

/// `POST /operator/payouts/pay`
async fn pay(visit: Visit, uri: Uri, form: Form) -> Result<Response, PageError> {
    visit.signed_in()?;
    let send = async {
        let ((route, body, notice), key) =
            (payment(&form)?, form.key_for(&["seller", "currency", "do", "price", "text"]));
        let body = if route == "payouts" { shown::expecting(&visit, &form, body) } else { body };
        visit.api.post(format!("/api/operator/{route}"), body).once(&key).send().await.map(|_| notice)
    };
    settled(&visit, &uri, &form, send.await).await
}

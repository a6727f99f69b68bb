//! The ways in which the shop's buyers can pay.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{PaymentMethod, PaymentMethods};
use holdfast_ledger::query;
use holdfast_model::payments::PaymentMethodsView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};

use crate::app::{App, Reading};
use crate::extract::body::JsonBody;
use crate::extract::idempotency;
use crate::extract::roles::{Operator, OperatorReader};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, changed, request};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::IdempotencyParam;

/// Ten years.
const DAYS_AHEAD_MAX: u32 = 3_650;

fn respond(seen: &Reading<PaymentMethods>) -> Response {
    let methods = seen.value.methods.iter().map(|method| method.name().into()).collect();
    json(StatusCode::OK, &PaymentMethodsView { methods, days_ahead_max: seen.value.days_ahead_max }, seen.index)
}

/// `GET /api/operator/payment-methods`: returns the ways in which buyers can pay.
#[utoipa::path(
    get, path = "/api/operator/payment-methods", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The methods", body = PaymentMethodsView))
)]
pub async fn show_methods(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    Ok(respond(&app.read(Consistency::Linearizable, query::payment_methods).await?))
}

request! {
    /// The values to change. An omitted one stays.
    #[schema(as = PaymentMethodsChange, example = json!({"methods": ["card", "paypal", "ideal"]}))]
    #[serde(rename_all = "camelCase")]
    struct ChangeBody<'a> {
        /// `card`, and any of `paypal`, `klarna`, `revolut_pay`, `satispay` and `mobilepay`, which hold the money as a card
        /// does, and of `ideal`, `bancontact`, `eps`, `p24`, `twint`, `wero`, `bizum` and `mb_way`, which take it at once.
        methods: Option<Vec<String>>,
        /// 150 by default, because most methods refund for only 180 days. `null`: no limit.
        #[schema(maximum = 3_650)]
        days_ahead_max: Change<u32>,
    }
}

fn read_methods(raw: Raw<'_>) -> Result<Vec<PaymentMethod>, String> {
    let names: Vec<_> = PaymentMethod::ALL.iter().map(|method| method.name()).collect();
    let expected = || format!("Must be a list with card, and any of {}", names[1..].join(", "));
    let mut methods = Vec::new();
    for name in fields::array(raw, 2 * names.len()).ok_or_else(expected)? {
        let method = fields::text(Some(name)).and_then(|name| PaymentMethod::named(&name)).ok_or_else(expected)?;
        if !methods.contains(&method) {
            methods.push(method);
        }
    }
    if methods.contains(&PaymentMethod::Card) { Ok(methods) } else { Err(expected()) }
}

/// `PUT /api/operator/payment-methods`: changes the ways in which buyers can pay. A method that takes the money at once
/// can charge a buyer whose tickets are gone, who is then refunded in full.
#[utoipa::path(
    put, path = "/api/operator/payment-methods", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = ChangeBody,
    responses((status = 200, description = "The changed methods", body = PaymentMethodsView))
)]
pub async fn change_methods(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (sent, mut errors) = (body.parse_known::<ChangeBody>()?, FieldErrors::default());
    let methods = sent
        .methods
        .and_then(|_| read_methods(sent.methods).map_err(|message| errors.add("methods", "invalid", message)).ok());
    let days_ahead_max =
        changed(sent.days_ahead_max, |raw| raw.and_then(|_| errors.number(raw, "daysAheadMax", 0..=DAYS_AHEAD_MAX)));
    let command =
        errors.settle(Some(Command::SetPaymentMethods { methods, days_ahead_max, tagged: Default::default() }))?;
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(respond(&app.read_own(done.index, query::payment_methods).await?), done.replayed))
}

//! The documents that an email carries: the receipts and credit notes that the entry of its event has issued, or a
//! payment request.

use holdfast_events::consumer::HandlerError;
use holdfast_language::t;
use holdfast_ledger::id::OrderId;
use holdfast_ledger::money::Currency;
use holdfast_model::amounts::money;
use holdfast_model::bank_transfers::PaymentRequestView;
use holdfast_model::bookings::{IssuerView, RateView, ReceiptKind, ReceiptView};
use holdfast_model::times::ms;

use super::content::EmailContent;
use super::lookup::found;
use crate::client::{RequestError, Signed};

/// Adds a document's first line, its seller and its tax to an email's text.
fn summarise(
    mut content: EmailContent,
    first: (&'static str, String),
    seller: Option<&IssuerView>,
    rates: &[RateView],
    currency: Currency,
) -> EmailContent {
    let mut lines = vec![first];
    if let Some(IssuerView { name, legal_name, address, tax_number, tax_note }) = seller {
        let seller = [if legal_name.is_empty() { name } else { legal_name }, address].map(|text| text.lines());
        let seller: Vec<&str> = seller.into_iter().flatten().filter(|line| !line.is_empty()).collect();
        lines.push((t!("seller"), seller.join(", ")));
        lines.push((t!("tax-number"), tax_number.clone()));
        lines.push((t!("note"), tax_note.clone().unwrap_or_default()));
    }
    for (title, value) in lines.into_iter().filter(|(_, value)| !value.is_empty()) {
        content = content.line(title, value);
    }
    rates.iter().fold(content, |content, rate| {
        let [net, tax] = [rate.net, rate.tax].map(|amount| money(amount, currency));
        let rate = content.locale.numbers.format(&rate.tax_rate);
        content.line(t!("email-net-at-rate", rate), net).line(t!("email-tax-at-rate", rate), tax)
    })
}

/// Returns the documents of an order that were issued at `time_ms`.
pub(super) async fn issued_at(api: &Signed, order: OrderId, time_ms: u64) -> Result<Vec<ReceiptView>, HandlerError> {
    let receipts = found(api.get::<Vec<ReceiptView>>(&format!("/api/services/orders/{order}/receipts")).await)?;
    Ok(receipts.into_iter().flatten().filter(|receipt| ms(receipt.issued_at) == time_ms).collect())
}

/// Returns an order's payment request; `None` unless the order waits for a bank transfer.
pub(super) async fn payment_request(api: &Signed, order: OrderId) -> Result<Option<PaymentRequestView>, HandlerError> {
    match api.get(&format!("/api/services/orders/{order}/bank-transfer")).await {
        Err(RequestError::Refused { status: 409, .. }) => Ok(None),
        response => found(response),
    }
}

/// Adds a payment request to an email.
pub(super) fn with_request(content: EmailContent, request: PaymentRequestView) -> EmailContent {
    let customer = Vec::from_iter(request.customer_lines.iter().map(|line| line.value.as_str())).join(", ");
    let content =
        summarise(content, (t!("customer"), customer), request.seller.as_ref(), &request.rates, request.currency);
    EmailContent { payment_request: Some(request), ..content }
}

/// Adds the documents to an email that reports an order's money.
pub(super) async fn added(api: &Signed, mut content: EmailContent) -> Result<EmailContent, HandlerError> {
    let Some(order) = content.receipts_of else { return Ok(content) };
    let receipts = issued_at(api, order, content.time_ms).await?;
    for ReceiptView { kind, label, seller, rates, currency, .. } in &receipts {
        let title = if *kind == ReceiptKind::CreditNote { t!("credit-note") } else { t!("receipt") };
        content = summarise(content, (title, label.clone()), seller.as_ref(), rates, *currency);
    }
    Ok(EmailContent { receipts, ..content })
}

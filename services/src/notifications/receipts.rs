//! The receipts and credit notes that an email carries: those that the entry of its event has issued. A payment
//! request has the same form.

use holdfast_events::consumer::HandlerError;
use holdfast_events::wire::{Price, Time};
use holdfast_language::t;
use holdfast_ledger::id::OrderId;
use holdfast_ledger::money::Currency;
use serde::Deserialize;

use super::content::EmailContent;
use super::format::{Details, money};
use super::lookup::found;
use super::orders::BankTransfer;
use crate::client::{RequestError, Signed};

/// A receipt, a credit note or a payment request, as the API returns it.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(madsim, allow(dead_code, reason = "the simulator's emails have no attachments"))]
pub(super) struct Receipt {
    #[serde(default)]
    kind: String,
    #[serde(default)]
    language: String,
    #[serde(default)]
    label: String,
    order_id: OrderId,
    #[serde(alias = "requestedAt")]
    issued_at: Time,
    /// Only a payment request has these two.
    pub(super) bank_transfer: Option<BankTransfer>,
    pub(super) expires_at: Option<Time>,
    #[serde(default)]
    seller: Seller,
    #[serde(default)]
    method: String,
    #[serde(default)]
    online: bool,
    #[serde(default)]
    by_bank_transfer: bool,
    #[serde(default)]
    cause: String,
    #[serde(default)]
    corrects: String,
    #[serde(default)]
    cancels: String,
    #[serde(default)]
    customer: String,
    #[serde(default)]
    customer_lines: Vec<CustomerLine>,
    correction: Option<Correction>,
    currency: Currency,
    net: Price,
    tax: Price,
    gross: Price,
    rates: Vec<RateSum>,
    lines: Vec<ReceiptLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[cfg_attr(madsim, allow(dead_code, reason = "the simulator's emails have no attachments"))]
struct CustomerLine {
    label: Option<String>,
    value: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(madsim, allow(dead_code, reason = "the simulator's emails have no attachments"))]
struct Correction {
    corrected_at: Time,
    customer_lines: Vec<CustomerLine>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Seller {
    name: String,
    legal_name: String,
    address: String,
    tax_number: String,
    #[serde(default)]
    tax_note: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
struct RateSum {
    tax_rate: String,
    net: Price,
    tax: Price,
    #[cfg_attr(madsim, allow(dead_code, reason = "the simulator's emails have no attachments"))]
    gross: Price,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
struct ReceiptLine {
    #[serde(flatten)]
    details: Details,
    resale: bool,
    discount: Option<String>,
    tax_rate: String,
    gross: Price,
}

impl Receipt {
    fn is_credit_note(&self) -> bool {
        self.kind == "credit_note"
    }

    /// Adds the document's number, seller and tax to an email's text.
    pub(super) fn summarise(&self, mut content: EmailContent) -> EmailContent {
        let Seller { name, legal_name, address, tax_number, tax_note } = &self.seller;
        let seller = [if legal_name.is_empty() { name } else { legal_name }, address].map(|text| text.lines());
        let seller: Vec<&str> = seller.into_iter().flatten().filter(|line| !line.is_empty()).collect();
        let is_request = self.bank_transfer.is_some();
        let customer = self.customer_lines.iter().filter(|_| is_request).map(|line| line.value.as_str());
        for (title, value) in [
            (if self.is_credit_note() { t!("credit-note") } else { t!("receipt") }, self.label.clone()),
            (t!("customer"), Vec::from_iter(customer).join(", ")),
            (t!("seller"), seller.join(", ")),
            (t!("tax-number"), tax_number.clone()),
            (t!("note"), tax_note.clone()),
        ] {
            content = if value.is_empty() { content } else { content.line(title, value) };
        }
        self.rates.iter().fold(content, |content, rate| {
            let [net, tax] = [rate.net, rate.tax].map(|amount| money(amount, self.currency));
            let rate = content.locale.numbers.format(&rate.tax_rate);
            content.line(t!("email-net-at-rate", rate), net).line(t!("email-tax-at-rate", rate), tax)
        })
    }

    /// Formats the document for its PDF. Its date is in the time zone of its first ticket's venue.
    #[cfg(not(madsim))]
    pub(super) fn printed(&self) -> holdfast_printing::receipt::Receipt {
        holdfast_language::Locale::of(&self.language).with(|| self.in_current_language())
    }

    #[cfg(not(madsim))]
    fn in_current_language(&self) -> holdfast_printing::receipt::Receipt {
        use holdfast_language::Locale;
        use holdfast_printing::bank_transfer::{Account, Instructions};
        use holdfast_printing::receipt;

        let (shown, percent) = (
            |amount: Price| money(amount, self.currency),
            |rate: &str| Locale::current().numbers.format(rate) + "\u{a0}%",
        );
        let line = |ReceiptLine { details, resale, discount, tax_rate, gross }: &ReceiptLine| {
            let resale = resale.then(|| t!("resale").to_string());
            let discount = discount.as_ref().map(|name| t!("discount-name", name));
            // The title of a loose ticket need not name its event.
            let event = details.event_name.clone().filter(|name| !details.title.starts_with(name.as_str()));
            let add_on = details.is_add_on().then(|| t!("add-on-no-admission").to_string());
            let parts = [
                details.when_with_year(),
                event,
                details.venue.clone(),
                Some(details.place()),
                add_on,
                resale,
                discount,
            ];
            let parts: Vec<String> = parts.into_iter().flatten().filter(|part| !part.is_empty()).collect();
            let (title, details) = (details.title.clone(), parts.join(" · "));
            receipt::Line { title, details, rate: percent(tax_rate), gross: shown(*gross) }
        };
        let date = |time: Time| {
            let at_venue = self.lines.first().map(|line| Details { starts_at: Some(time), ..line.details.clone() });
            at_venue.and_then(|it| it.starts_in_full()).unwrap_or_default()
        };
        let customer_lines = |lines: &[CustomerLine]| {
            lines.iter().cloned().map(|CustomerLine { label, value }| receipt::CustomerLine { label, value }).collect()
        };
        let rate = |rate: &RateSum| [percent(&rate.tax_rate), shown(rate.net), shown(rate.tax), shown(rate.gross)];
        let instructions = self.bank_transfer.clone().map(|transfer| Instructions {
            pay_by: date(transfer.pay_by),
            reference: transfer.reference,
            euro_cents: self.gross.minor(self.currency).filter(|_| self.currency.code() == "EUR"),
            account: transfer.account.map(|it| Account { holder: it.holder, iban: it.iban, note: it.note }),
        });
        let Seller { name, legal_name, address, tax_number, tax_note } = self.seller.clone();
        receipt::Receipt {
            locale: Locale::current(),
            is_credit_note: self.is_credit_note(),
            instructions,
            label: self.label.clone(),
            seller: [name, legal_name, address],
            tax_number,
            tax_note,
            has_tax: self.rates.iter().any(|rate| rate.tax_rate != "0"),
            customer: self.customer.clone(),
            customer_lines: customer_lines(&self.customer_lines),
            correction: self.correction.as_ref().map(|it| (date(it.corrected_at), customer_lines(&it.customer_lines))),
            date: date(self.issued_at),
            order_number: holdfast_events::order_number::order_number(&self.order_id.to_string()),
            method: match &self.method {
                _ if self.online => "online".into(),
                _ if self.by_bank_transfer => "bank_transfer".into(),
                method => method.clone(),
            },
            cause: self.cause.clone(),
            corrects: self.corrects.clone(),
            cancels: self.cancels.clone(),
            lines: self.lines.iter().map(line).collect(),
            rates: self.rates.iter().map(rate).collect(),
            total: [self.net, self.tax, self.gross].map(shown),
        }
    }
}

/// Returns the documents of an order that were issued at `time_ms`.
pub(super) async fn issued_at(api: &Signed, order: OrderId, time_ms: u64) -> Result<Vec<Receipt>, HandlerError> {
    let receipts = found(api.get::<Vec<Receipt>>(&format!("/api/services/orders/{order}/receipts")).await)?;
    Ok(receipts.into_iter().flatten().filter(|receipt| receipt.issued_at.ms == time_ms).collect())
}

/// Returns an order's payment request in the current language; `None` unless the order waits for a bank transfer.
pub(super) async fn payment_request(api: &Signed, order: OrderId) -> Result<Option<Receipt>, HandlerError> {
    let request = match api.get::<Receipt>(&format!("/api/services/orders/{order}/bank-transfer")).await {
        Err(RequestError::Refused { status: 409, .. }) => None,
        response => found(response)?,
    };
    Ok(request.map(|request| Receipt { language: holdfast_language::Locale::current().tag().into(), ..request }))
}

/// Adds the documents to an email that reports an order's money.
pub(super) async fn added(api: &Signed, content: EmailContent) -> Result<EmailContent, HandlerError> {
    let Some(order) = content.receipts_of else { return Ok(content) };
    let receipts = issued_at(api, order, content.time_ms).await?;
    let content = receipts.iter().fold(content, |content, receipt| receipt.summarise(content));
    Ok(EmailContent { receipts, ..content })
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_printed_line_names_its_event_once() {
        let line =
            |title: &str| json!({ "title": title, "eventName": "Gala", "resale": false, "taxRate": "0", "gross": 5 });
        let receipt = json!({
            "kind": "receipt", "label": "A-000001", "orderId": "000000000000000100000000", "method": "card",
            "issuedAt": "2031-07-01T00:00:00.000Z", "currency": "USD", "net": 10, "tax": 0, "gross": 10, "rates": [],
            "lines": [line("Seat 1"), line("Gala, Stalls")],
        });
        let receipt: Receipt = serde_json::from_str(&receipt.to_string()).expect("a receipt");
        let details: Vec<String> = receipt.printed().lines.into_iter().map(|line| line.details).collect();
        assert_eq!(details, ["Gala", ""]);
    }

    #[test]
    fn an_emailed_credit_note_has_the_labels_and_the_correction_of_its_customer() {
        let lines = |firm: &str| json!([{"label": "Firm", "value": firm}]);
        let note = json!({
            "kind": "credit_note", "label": "A-000002", "orderId": "000000000000000100000000", "method": "card",
            "issuedAt": "2031-07-01T00:00:00.000Z", "currency": "USD", "net": 5, "tax": 0, "gross": 5, "rates": [],
            "lines": [{"title": "Gala", "resale": false, "taxRate": "0", "gross": 5}],
            "customer": "Amce", "customerLines": lines("Amce"),
            "correction": {"correctedAt": "2031-06-03T12:00:00.000Z", "customerLines": lines("Acme")},
        });
        let printed = serde_json::from_str::<Receipt>(&note.to_string()).expect("a credit note").printed();
        let blocks = printed.customer_blocks();
        let firms = Vec::from_iter(blocks.iter().map(|(_, lines)| lines[0].lead() + &lines[0].value));
        assert_eq!(firms, ["Firm: Amce", "Firm: Acme"]);
        assert!(blocks[1].0.starts_with("Corrected on Tue 3 Jun 2031"), "{}", blocks[1].0);
    }
}

//! The text of receipts, credit notes and payment requests, for their pages and for the PDFs of pages and emails.

use holdfast_events::order_number::order_number;
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::{Price, name};
use holdfast_language::{Locale, t};
use holdfast_ledger::money::Currency;
use holdfast_printing::bank_transfer::{Account, Instructions};
use holdfast_printing::receipt::{CustomerLine, Line, Receipt};

use crate::amounts::{money, of_minor, percent};
use crate::bank_transfers::PaymentRequestView;
use crate::bookings::{BookingLineView, CustomerLineView, IssuerView, MethodView, RateView, ReceiptKind, ReceiptView};
use crate::display::days_with_year;
use crate::labels::in_one_line;
use crate::season_wording::period;

fn customer_lines(lines: &[CustomerLineView]) -> Vec<CustomerLine> {
    lines.iter().map(|line| CustomerLine { label: line.label.clone(), value: line.value.clone() }).collect()
}

fn date(lines: &[BookingLineView], time: &Rfc3339) -> String {
    lines.first().map(|line| line.seat.at_venue(time).text).unwrap_or_default()
}

/// Groups the lines of a season's seat that have one tax rate. Any other line is a group of its own.
fn by_seat(lines: &[BookingLineView]) -> Vec<Vec<&BookingLineView>> {
    let mut groups: Vec<Vec<&BookingLineView>> = Vec::new();
    for line in lines {
        let is_alike = |it: &BookingLineView| it.season == line.season && it.tax_rate == line.tax_rate && !it.resale;
        match groups.iter_mut().find(|group| line.season.is_some() && !line.resale && is_alike(group[0])) {
            Some(group) => group.push(line),
            None => groups.push(vec![line]),
        }
    }
    groups
}

/// Formats several dates of one seat as one line.
fn season_line(lines: &[&BookingLineView], currency: Currency) -> Option<Line> {
    let [first, _, ..] = lines else { return None };
    let kind = [Some(first.season.as_ref()?.name.clone()), first.category.clone(), first.price_name.clone()];
    Some(Line {
        title: Vec::from_iter(kind.into_iter().flatten()).join(", "),
        details: in_one_line(&[period(lines.iter().map(|line| &line.seat)), first.seat.place()]),
        rate: percent(&first.tax_rate),
        gross: of_minor(lines.iter().filter_map(|line| line.gross.minor(currency)).sum(), currency),
    })
}

/// Formats the parts that all documents have. `total` is the net amount, the tax and the gross amount.
fn sale(
    seller: Option<&IssuerView>,
    lines: &[BookingLineView],
    rates: &[RateView],
    total: [&Price; 3],
    currency: Currency,
) -> Receipt {
    let shown = |amount: &Price| money(*amount, currency);
    let line = |line: &BookingLineView| {
        let starts = match &line.seat.admits.day_times[..] {
            [] => line.seat.starts().map(|starts| starts.text).unwrap_or_default(),
            days => days_with_year(days.iter().map(|day| (day.number, day.date.as_str()))),
        };
        let add_on = if line.seat.admits.is_add_on() { t!("add-on-no-admission") } else { "" };
        let resale = if line.resale { t!("resale") } else { "" };
        let discount = line.discount.as_ref().map(|name| t!("discount-name", name)).unwrap_or_default();
        let details = [starts, line.seat.details_beside(&line.title), add_on.into(), resale.into(), discount];
        let details: Vec<String> = details.into_iter().filter(|part| !part.is_empty()).collect();
        let (title, details) = (line.title.clone(), details.join(" · "));
        Line { title, details, rate: percent(&line.tax_rate), gross: shown(&line.gross) }
    };
    let rate = |rate: &RateView| [percent(&rate.tax_rate), shown(&rate.net), shown(&rate.tax), shown(&rate.gross)];
    Receipt {
        locale: Locale::current(),
        is_credit_note: false,
        instructions: None,
        label: String::new(),
        seller: seller.map(|it| [it.name.clone(), it.legal_name.clone(), it.address.clone()]).unwrap_or_default(),
        tax_number: seller.map(|seller| seller.tax_number.clone()).unwrap_or_default(),
        tax_note: seller.and_then(|seller| seller.tax_note.clone()).unwrap_or_default(),
        has_tax: rates.iter().any(|rate| rate.tax_rate != "0"),
        customer: String::new(),
        customer_lines: Vec::new(),
        correction: None,
        date: String::new(),
        order_number: String::new(),
        method: String::new(),
        cause: String::new(),
        corrects: String::new(),
        cancels: String::new(),
        lines: by_seat(lines).iter().map(|all| season_line(all, currency).unwrap_or_else(|| line(all[0]))).collect(),
        rates: rates.iter().map(rate).collect(),
        total: total.map(shown),
    }
}

impl ReceiptView {
    /// Formats a document for its page and its PDF. Its date is in the time zone of its first ticket's venue.
    pub fn printed(&self) -> Receipt {
        Locale::of(self.language.as_deref().unwrap_or_default()).with(|| self.in_current_language())
    }

    /// Like [`Self::printed`], in the visitor's language, for a page that only names the document and its amounts.
    pub fn in_current_language(&self) -> Receipt {
        let correction = self.correction.as_ref();
        Receipt {
            is_credit_note: self.kind == ReceiptKind::CreditNote,
            label: self.label.clone(),
            customer: self.customer.clone().unwrap_or_default(),
            customer_lines: customer_lines(&self.customer_lines),
            correction: correction.map(|it| (date(&self.lines, &it.corrected_at), customer_lines(&it.customer_lines))),
            date: date(&self.lines, &self.issued_at),
            order_number: order_number(&self.order_id.to_string()),
            method: match self.method {
                _ if self.online => "online".into(),
                _ if self.by_bank_transfer => "bank_transfer".into(),
                MethodView::Unknown => String::new(),
                method => name(method),
            },
            cause: self.cause.map(name).unwrap_or_default(),
            corrects: self.corrects.clone().unwrap_or_default(),
            cancels: self.cancels.clone().unwrap_or_default(),
            ..sale(self.seller.as_ref(), &self.lines, &self.rates, [&self.net, &self.tax, &self.gross], self.currency)
        }
    }
}

impl PaymentRequestView {
    /// Formats a payment request for its page and its PDF, in the current language.
    pub fn printed(&self) -> Receipt {
        let transfer = self.bank_transfer.clone();
        let instructions = Instructions {
            pay_by: date(&self.lines, &transfer.pay_by),
            reference: transfer.reference,
            euro_cents: self.gross.minor(self.currency).filter(|_| self.currency.code() == "EUR"),
            account: transfer.account.map(|it| Account {
                holder: it.holder,
                iban: it.iban,
                note: it.note.unwrap_or_default(),
            }),
        };
        Receipt {
            instructions: Some(instructions),
            customer_lines: customer_lines(&self.customer_lines),
            date: date(&self.lines, &self.requested_at),
            order_number: order_number(&self.order_id.to_string()),
            ..sale(self.seller.as_ref(), &self.lines, &self.rates, [&self.net, &self.tax, &self.gross], self.currency)
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// Prints a credit note with these further fields.
    fn printed(fields: Value) -> Receipt {
        let id = "000000000000000100000000";
        let line = |title: &str| {
            json!({
                "ticketId": id, "title": title, "eventName": "Gala", "delivery": "courier", "resale": false,
                "taxRate": "0", "net": 5, "tax": 0, "gross": 5,
            })
        };
        let mut note = json!({
            "kind": "credit_note", "series": "A", "number": 2, "label": "A-000002", "orderId": id, "sellerId": id,
            "issuedAt": "2031-07-01T00:00:00.000Z", "method": "card", "currency": "USD", "net": 10, "tax": 0,
            "gross": 10, "rates": [], "lines": [line("Seat 1"), line("Gala, Stalls")],
        });
        note.as_object_mut().expect("an object").extend(fields.as_object().expect("an object").clone());
        serde_json::from_str::<ReceiptView>(&note.to_string()).expect("a credit note").printed()
    }

    #[test]
    fn a_line_names_its_event_once() {
        let details: Vec<String> = printed(json!({})).lines.into_iter().map(|line| line.details).collect();
        assert_eq!(details, ["Gala", ""]);
    }

    #[test]
    fn a_credit_note_has_the_labels_and_the_correction_of_its_customer() {
        let lines = |firm: &str| json!([{"label": "Firm", "value": firm}]);
        let printed = printed(json!({
            "customer": "Amce", "customerLines": lines("Amce"),
            "correction": {"correctedAt": "2031-06-03T12:00:00.000Z", "customerLines": lines("Acme")},
        }));
        let blocks = printed.customer_blocks();
        let firms = Vec::from_iter(blocks.iter().map(|(_, lines)| lines[0].lead() + &lines[0].value));
        assert_eq!(firms, ["Firm: Amce", "Firm: Acme"]);
        assert!(blocks[1].0.starts_with("Corrected on Tue 3 Jun 2031"), "{}", blocks[1].0);
    }

    #[test]
    fn a_document_of_a_newer_node_is_printed() {
        let printed = printed(json!({"kind": "invoice", "method": "voucher", "cause": "goodwill", "motto": "Enjoy"}));
        assert_eq!((printed.is_credit_note, printed.method.as_str(), printed.cause.as_str()), (false, "", "refund"));
    }
}

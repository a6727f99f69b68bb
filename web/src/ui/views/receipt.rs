//! Receipts, credit notes and payment requests, as the API returns them.

use holdfast_events::wire::name;
use holdfast_intake::display::days_with_year;
use holdfast_language::Locale;
use holdfast_language::t;
use holdfast_ledger::money::Currency;
use holdfast_model::bank_transfers::PaymentRequestView;
use holdfast_model::bookings::{BookingLineView, CustomerLineView, IssuerView, RateView, ReceiptKind, ReceiptView};
use holdfast_printing::bank_transfer::{Account, Instructions};
use holdfast_printing::receipt::{CustomerLine, Line, Receipt};

use super::{SeatExt, order_number};

use crate::ui::money::{Amount, AmountExt};
use crate::ui::when::Moment;

/// Formats a rate in percent as the visitor writes numbers: `7,7 %`.
pub fn percent(rate: &str) -> String {
    format!("{}\u{a0}%", rate.replace('.', &Locale::current().numbers.decimal.to_string()))
}

/// Formats a document for its page and its PDF. Its date is in the time zone of its first ticket's venue.
pub fn printed(view: &ReceiptView) -> Receipt {
    Locale::of(view.language.as_deref().unwrap_or_default()).with(|| in_current_language(view))
}

fn customer_lines(lines: &[CustomerLineView]) -> Vec<CustomerLine> {
    lines.iter().map(|line| CustomerLine { label: line.label.clone(), value: line.value.clone() }).collect()
}

fn date(lines: &[BookingLineView], time: &Moment) -> String {
    lines.first().map(|line| line.seat.at_venue(time).text).unwrap_or_default()
}

/// Formats the parts that all documents have. `total` is the net amount, the tax and the gross amount.
fn sale(
    seller: Option<&IssuerView>,
    lines: &[BookingLineView],
    rates: &[RateView],
    total: [&Amount; 3],
    currency: Currency,
) -> Receipt {
    let shown = |amount: &Amount| amount.shown(currency.code());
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
        lines: lines.iter().map(line).collect(),
        rates: rates.iter().map(rate).collect(),
        total: total.map(shown),
    }
}

/// Like [`printed`], in the visitor's language, for a page that only names the document and its amounts.
pub fn in_current_language(view: &ReceiptView) -> Receipt {
    let correction = view.correction.as_ref();
    Receipt {
        is_credit_note: view.kind == ReceiptKind::CreditNote,
        label: view.label.clone(),
        customer: view.customer.clone().unwrap_or_default(),
        customer_lines: customer_lines(&view.customer_lines),
        correction: correction.map(|it| (date(&view.lines, &it.corrected_at), customer_lines(&it.customer_lines))),
        date: date(&view.lines, &view.issued_at),
        order_number: order_number(&view.order_id.to_string()),
        method: match view.method {
            _ if view.online => "online".into(),
            _ if view.by_bank_transfer => "bank_transfer".into(),
            method => name(method),
        },
        cause: view.cause.map(name).unwrap_or_default(),
        corrects: view.corrects.clone().unwrap_or_default(),
        cancels: view.cancels.clone().unwrap_or_default(),
        ..sale(view.seller.as_ref(), &view.lines, &view.rates, [&view.net, &view.tax, &view.gross], view.currency)
    }
}

/// Formats a payment request for its page and its PDF, in the current language.
pub fn printed_request(view: &PaymentRequestView) -> Receipt {
    let transfer = view.bank_transfer.clone();
    let instructions = Instructions {
        pay_by: date(&view.lines, &transfer.pay_by),
        reference: transfer.reference,
        euro_cents: view.gross.minor(view.currency).filter(|_| view.currency.code() == "EUR"),
        account: transfer.account.map(|it| Account {
            holder: it.holder,
            iban: it.iban,
            note: it.note.unwrap_or_default(),
        }),
    };
    Receipt {
        instructions: Some(instructions),
        customer_lines: customer_lines(&view.customer_lines),
        date: date(&view.lines, &view.requested_at),
        order_number: order_number(&view.order_id.to_string()),
        ..sale(view.seller.as_ref(), &view.lines, &view.rates, [&view.net, &view.tax, &view.gross], view.currency)
    }
}

//! Receipts and credit notes, as the API returns them.

use holdfast_api::model::bookings::{BookingLineView, CustomerLineView, RateView, ReceiptKind, ReceiptView};
use holdfast_events::wire::name;
use holdfast_language::Locale;
use holdfast_language::t;
use holdfast_printing::receipt::{CustomerLine, Line, Receipt};

use super::{SeatExt, order_number};

use crate::ui::money::{Amount, AmountExt};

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

fn in_current_language(view: &ReceiptView) -> Receipt {
    let shown = |amount: &Amount| amount.shown(view.currency.code());
    let line = |line: &BookingLineView| {
        let starts = line.seat.starts().map(|starts| starts.text).unwrap_or_default();
        let resale = if line.resale { t!("resale") } else { "" };
        let discount = line.discount.as_ref().map(|name| t!("discount-name", name)).unwrap_or_default();
        let details = [starts, line.seat.details_beside(&line.title), resale.into(), discount];
        let details: Vec<String> = details.into_iter().filter(|part| !part.is_empty()).collect();
        let (title, details) = (line.title.clone(), details.join(" · "));
        Line { title, details, rate: percent(&line.tax_rate), gross: shown(&line.gross) }
    };
    let rate = |rate: &RateView| [percent(&rate.tax_rate), shown(&rate.net), shown(&rate.tax), shown(&rate.gross)];
    let date = |time| view.lines.first().map(|line| line.seat.at_venue(time).text).unwrap_or_default();
    let seller = view.seller.as_ref();
    Receipt {
        locale: Locale::current(),
        is_credit_note: view.kind == ReceiptKind::CreditNote,
        instructions: None,
        label: view.label.clone(),
        seller: seller.map(|it| [it.name.clone(), it.legal_name.clone(), it.address.clone()]).unwrap_or_default(),
        tax_number: seller.map(|seller| seller.tax_number.clone()).unwrap_or_default(),
        tax_note: seller.and_then(|seller| seller.tax_note.clone()).unwrap_or_default(),
        has_tax: view.rates.iter().any(|rate| rate.tax_rate != "0"),
        customer: view.customer.clone().unwrap_or_default(),
        customer_lines: customer_lines(&view.customer_lines),
        correction: view.correction.as_ref().map(|it| (date(&it.corrected_at), customer_lines(&it.customer_lines))),
        date: date(&view.issued_at),
        order_number: order_number(&view.order_id.to_string()),
        method: if view.online { "online".into() } else { name(view.method) },
        cause: view.cause.map(name).unwrap_or_default(),
        corrects: view.corrects.clone().unwrap_or_default(),
        cancels: view.cancels.clone().unwrap_or_default(),
        lines: view.lines.iter().map(line).collect(),
        rates: view.rates.iter().map(rate).collect(),
        total: [&view.net, &view.tax, &view.gross].map(shown),
    }
}

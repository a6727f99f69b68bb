//! The JSON representations of an order's bank transfer and of its payment request.

use holdfast_events::bank_reference::reference;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{Issuer, Order};
use holdfast_ledger::id::OrderId;
use holdfast_ledger::query::{self, PaymentRequest};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::bank_transfers::{BankTransferView, PaymentRequestView};

use super::receipts::{amounts, customer_lines, rates, read_booking_lines};
use crate::app::Ledger;

/// Returns an order's transfer, without the account.
pub fn bank_transfer_view(id: OrderId, order: &Order) -> Option<BankTransferView> {
    let transfer = order.bank_transfer()?;
    let price = |minor: u64| (minor > 0).then(|| Price::new(minor, order.currency));
    Some(BankTransferView {
        reference: reference(id),
        pay_by: rfc3339(transfer.pay_by_ms),
        account: None,
        repayment_due: price(transfer.due_minor),
        repaid: price(transfer.repaid_minor),
    })
}

/// Returns `None` unless the order awaits a bank transfer.
pub fn read_payment_request(
    state: &Ledger,
    id: OrderId,
    order: &Order,
) -> Result<Option<PaymentRequestView>, StoreError> {
    let found = query::payment_request(state, id, order)?.zip(bank_transfer_view(id, order));
    let Some((PaymentRequest { record, seller, customer }, transfer)) = found else { return Ok(None) };
    let [net, tax, gross] = amounts(record.booking.gross_minor(), record.booking.tax_minor(), order.currency);
    let rates = rates(&record.booking);
    let requested_at = rfc3339(record.booking.booked_ms);
    let lines = read_booking_lines(state, record)?;
    Ok(Some(PaymentRequestView {
        order_id: id,
        requested_at,
        expires_at: rfc3339(order.deadline_ms),
        bank_transfer: BankTransferView { account: query::account_to_pay(state, order)?.map(Into::into), ..transfer },
        seller: seller.map(|profile| Issuer::from(profile).into()),
        customer_lines: customer_lines(customer),
        currency: order.currency,
        net,
        tax,
        gross,
        rates,
        lines,
    }))
}

//! Converts the ledger's refusals to errors. Their codes, statuses and messages are in `ledger/src/refusal_codes.rs`.

use std::borrow::Cow;

use holdfast_ledger::outcome::{
    AnswerRefusal, DiscountRefusal, ListingRefusal, OrganiserRefusal, PayoutRefusal, PriceRefusal, Refusal,
    SegmentFault, TransferRefusal,
};
use http::StatusCode;

use super::members::with_members;
use super::messages::message;
use super::{ApiError, FieldError, invalid};

/// Returns the field of the request that caused a refusal.
fn field(refusal: &Refusal) -> Option<Cow<'static, str>> {
    use Refusal::*;
    Some(match refusal {
        InvalidSegment { at, fault: SegmentFault::SeatTaken { .. } } => format!("segments[{at}].seats").into(),
        CapacityTooLow { .. } => "capacity".into(),
        CategoryExists { .. } => "name".into(),
        ProductionNotFound | OtherOrganisersProduction => "productionId".into(),
        SeatTaken { .. } => "seat".into(),
        EmailRequired | Organiser(OrganiserRefusal::AlreadyStaff) => "email".into(),
        Payout(PayoutRefusal::SellsAfterStart) => "sellsAfterStart".into(),
        Payout(PayoutRefusal::EventFixed) => "eventName".into(),
        Price(PriceRefusal::LimitTooLow { at, .. }) => format!("prices[{at}].limit").into(),
        Discount(DiscountRefusal::CodeExists { at }) => format!("codes[{at}]").into(),
        Discount(DiscountRefusal::LimitTooLow { .. }) => "limit".into(),
        Discount(DiscountRefusal::TotalTooSmall { .. }) => "code".into(),
        Answer(AnswerRefusal::Required { .. }) => "answers".into(),
        Answer(AnswerRefusal::Closed { at }) => format!("answers[{at}].value").into(),
        Transfer(TransferRefusal::PriceTooHigh { .. }) | Listing(ListingRefusal::AboveFaceValue { .. }) => {
            "price".into()
        }
        Listing(ListingRefusal::FaceValueRequired) => "faceValue".into(),
        _ => invalid::field_and_message(refusal)?.0.into(),
    })
}

/// Converts a refusal to a field error, for a response or for one line of a bulk response.
pub fn field_error(refusal: &Refusal) -> FieldError {
    FieldError { message: message(refusal).into(), field: field(refusal), code: refusal.code() }
}

/// Converts a refusal to an error, with the values that the caller needs next: the retry time, the order, both prices.
/// `now_ms` is ledger time.
pub fn refused(refusal: &Refusal, now_ms: u64) -> ApiError {
    let status = StatusCode::from_u16(refusal.status()).expect("the table has statuses of three digits");
    with_members(ApiError::new(status, vec![field_error(refusal)]), refusal, now_ms)
}

/// Converts the refusal of a payment to the original application's message. There, an expired order is a cancelled one.
pub fn payment_refused(refusal: &Refusal, now_ms: u64) -> ApiError {
    match refusal {
        Refusal::OrderCancelled { order } | Refusal::OrderExpired { order } => ApiError::new(
            StatusCode::BAD_REQUEST,
            vec![FieldError::new(refusal.code(), "Cannot pay for an cancelled order")],
        )
        .member("orderId", order),
        _ => refused(refusal, now_ms),
    }
}

//! The statuses, messages and fields of the refusals about discounts.

use std::borrow::Cow;

use holdfast_ledger::outcome::DiscountRefusal;
use http::StatusCode;

pub(super) fn status_and_message(refusal: &DiscountRefusal) -> (StatusCode, &'static str) {
    let (conflict, invalid) = (StatusCode::CONFLICT, StatusCode::BAD_REQUEST);
    match refusal {
        DiscountRefusal::NotFound => (StatusCode::NOT_FOUND, "There is no such discount"),
        DiscountRefusal::InvalidPercent => (invalid, "The percentage must be above 0 and at most 100"),
        DiscountRefusal::InvalidCodes => (invalid, "A discount has 1 to 1,000 codes"),
        DiscountRefusal::InvalidCode { .. } => (invalid, "A code is blank or too long, or has hidden characters"),
        DiscountRefusal::UnknownCode { .. } => (invalid, "The discount has no such code"),
        DiscountRefusal::InvalidUntil => (invalid, "The end is too far ahead"),
        DiscountRefusal::CodeExists { .. } => {
            (conflict, "You already have this code; it is free again if it has ended and no ticket has it")
        }
        DiscountRefusal::LimitTooLow { .. } => (conflict, "The limit is below the tickets held and sold with a code"),
        DiscountRefusal::TotalTooSmall { .. } => {
            (invalid, "With this discount, the total is below the minimum that cards can be charged")
        }
    }
}

pub(super) fn field(refusal: &DiscountRefusal) -> Option<Cow<'static, str>> {
    Some(match refusal {
        DiscountRefusal::NotFound => return None,
        DiscountRefusal::InvalidPercent => "percent".into(),
        DiscountRefusal::InvalidCodes => "codes".into(),
        DiscountRefusal::InvalidCode { at }
        | DiscountRefusal::CodeExists { at }
        | DiscountRefusal::UnknownCode { at } => format!("codes[{at}]").into(),
        DiscountRefusal::InvalidUntil => "until".into(),
        DiscountRefusal::LimitTooLow { .. } => "limit".into(),
        DiscountRefusal::TotalTooSmall { .. } => "code".into(),
    })
}

//! The details of refusals about shows: messages that name a seat or a limit, and the values that a caller needs next.

use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_intake::moment::Zone;
use holdfast_ledger::entities::{Listing, Point};
use holdfast_ledger::limits::{
    BULK_TICKETS_MAX, CAPACITY_MAX, LABEL_CHARS_MAX, NAMED_PRICES_MAX, PARTY_MAX, SEGMENT_SEATS_MAX,
};
use holdfast_ledger::outcome::{Bound, Closed, Field, PriceRefusal, Refusal, SegmentFault};
use http::StatusCode;
use serde_json::{Value, json};

use crate::wire::error::ApiError;

pub(super) fn segment_status_and_message(fault: &SegmentFault) -> (StatusCode, &'static str) {
    match fault {
        SegmentFault::SeatTaken { .. } => (StatusCode::CONFLICT, "A seat is in the plan twice"),
        SegmentFault::Category => (StatusCode::BAD_REQUEST, "The show has no such seated category"),
        SegmentFault::Best => (StatusCode::BAD_REQUEST, "The best seat is not in the segment"),
        SegmentFault::Unknown => (StatusCode::BAD_REQUEST, "The show has no such segment"),
        SegmentFault::Points => (StatusCode::BAD_REQUEST, "A segment needs one position for each of its seats"),
        SegmentFault::Outside { .. } => (StatusCode::BAD_REQUEST, "A position is outside the plan"),
        SegmentFault::Length | SegmentFault::Label => (StatusCode::BAD_REQUEST, "Invalid value"),
    }
}

pub(super) fn segment_field(at: u32, fault: &SegmentFault) -> String {
    let field = match fault {
        SegmentFault::Category => "categoryId",
        SegmentFault::Best => "best",
        SegmentFault::Unknown => "number",
        SegmentFault::Points | SegmentFault::Outside { .. } => "positions",
        SegmentFault::Length | SegmentFault::Label | SegmentFault::SeatTaken { .. } => "seats",
    };
    format!("segments[{at}].{field}")
}

pub(super) fn closed_message(reason: Closed) -> &'static str {
    match reason {
        Closed::Draft => "The show is not published",
        Closed::NotStarted { .. } => "The sale has not started",
        Closed::Ended => "The sale has ended",
        Closed::Organiser => "The show is not on sale",
        Closed::Cancelled => "The show is cancelled",
        Closed::Suspended => "The sale of this show is suspended",
    }
}

/// Returns the message of a refusal that names a value.
pub(super) fn message(refusal: &Refusal) -> Option<String> {
    Some(match refusal {
        Refusal::SeatTaken { ticket: Some(ticket) } => format!("You have already listed this seat, as ticket {ticket}"),
        Refusal::InvalidSegment { fault: SegmentFault::SeatTaken { section, row, seat }, .. } => {
            let labels = [("section", section), ("row", row), ("seat", seat)];
            let named =
                labels.iter().filter(|(_, label)| !label.is_empty()).map(|(kind, label)| format!("{kind} {label}"));
            format!("This seat would be in the plan twice: {}", named.collect::<Vec<_>>().join(", "))
        }
        Refusal::InvalidSegment { fault: SegmentFault::Length, .. } => {
            format!("A segment has 1 to {SEGMENT_SEATS_MAX} seats")
        }
        Refusal::InvalidSegment { fault: SegmentFault::Label, .. } => {
            format!("Every seat needs a label, and labels have at most {LABEL_CHARS_MAX} visible characters")
        }
        Refusal::InvalidSegment { fault: SegmentFault::Outside { seat }, .. } => {
            format!("Seat {seat} is outside the plan: x and y must be from 0 to {}", Point::SIDE)
        }
        Refusal::TooMany { what: Bound::Sections, max } => format!("A show has at most {max} sections"),
        Refusal::TooMany { what: Bound::SharingCategories, max } => {
            format!("At most {max} standing categories can share a capacity")
        }
        Refusal::CapacityTooLow { taken } => {
            format!("The capacity cannot be below the {taken} locked and sold tickets")
        }
        Refusal::Price(PriceRefusal::LimitTooLow { taken, .. }) => {
            format!("The limit cannot be below the {taken} tickets that are locked or sold at this price")
        }
        Refusal::BuyerLimit { max, held } => format!("The limit for this show is {max} per buyer, and you have {held}"),
        Refusal::TooMany { what: Bound::Moves, max } => format!("A show can be moved at most {max} times"),
        Refusal::TooMany { what: Bound::Messages, max } => format!("A show's buyers get at most {max} messages"),
        Refusal::CategoryInUse { locked, sold } if locked + sold > 0 => {
            format!(
                "This category cannot be deleted or get other days: {sold} of its tickets are sold, and {locked} are held"
            )
        }
        Refusal::DateRejects { starts_ms, zone, cause, .. } => {
            let zone = zone.as_deref().and_then(|name| Zone::read(name).ok()).unwrap_or_else(Zone::utc);
            let date = zone.show(*starts_ms).map(|it| format!("{}, {}", it.day, it.clock)).unwrap_or_default();
            let cause = match **cause {
                Refusal::CurrenciesDiffer => "It sells in another currency".into(),
                _ => super::refusals::field_error(cause).message,
            };
            format!("Nothing was changed, because the date on {date} rejects it: {cause}")
        }
        Refusal::Invalid { field } => return rule(*field),
        _ => return None,
    })
}

fn rule(field: Field) -> Option<String> {
    Some(match field {
        Field::Quantity => format!("The quantity must be 1 to {PARTY_MAX}"),
        Field::Segments => format!("One request adds 1 to {BULK_TICKETS_MAX} seats"),
        Field::Capacity => {
            format!("A standing category has a capacity of at most {CAPACITY_MAX}, a seated one has none")
        }
        Field::Prices => {
            format!("A category has at most {NAMED_PRICES_MAX} further prices, each with its own short name")
        }
        Field::PriceName => "Name at most one of the category's prices for each ticket".into(),
        Field::Categories => "Each party of an order needs a category of its own".into(),
        Field::Order => {
            "Only an order with nothing but the organiser's own tickets for this show can be confirmed".into()
        }
        Field::Method => "An order keeps its locked prices, so it cannot become complimentary".into(),
        Field::Doors => "The doors cannot open after the start".into(),
        Field::Move => "A move needs another start, venue or city".into(),
        Field::Days => "Only a standing category can name days, and only days that its show has".into(),
        Field::NamedDay => "A category admits on a day that the show would no longer have".into(),
        Field::FirstDay => "Day tickets count from the first day, and some are sold, locked or waited for. \
            Move the start and the end together, or add days at the end"
            .into(),
        Field::AddOn => "A ticket and an add-on cannot be exchanged for each other".into(),
        Field::GateCategories => "Name one or more of the show's categories, each once".into(),
        Field::Ends => "The end must be after the start".into(),
        Field::RefundsUntil => "Buyers need at least 2 days to ask for a refund, or the time until the start".into(),
        Field::Message => "The message is empty or too long, or has hidden characters".into(),
        Field::SaleStarts => "The sale must start before it ends".into(),
        _ => return None,
    })
}

/// Adds the values of a refusal about shows to its error.
pub(super) fn with_members(error: ApiError, refusal: &Refusal) -> ApiError {
    match refusal {
        Refusal::SeatTaken { ticket: Some(ticket) } => error.member("ticketId", ticket),
        Refusal::ShowIsOrganised { show } | Refusal::ShowExists { show } | Refusal::NotOnSale { show, .. } => {
            error.member("showId", show)
        }
        Refusal::ManagedByShow { ticket, show } => error.member("ticketId", ticket).member("showId", show),
        Refusal::CategoryExists { category } => error.member("categoryId", category),
        Refusal::DateRejects { show, cause, .. } => error.member("showId", show).member("cause", &cause.code()),
        Refusal::CapacityTooLow { taken } => error.member("taken", taken),
        Refusal::AllHeld { largest } => error.member("largest", largest).retry_after(5),
        Refusal::SoldOut { largest } | Refusal::NoAdjacentSeats { largest } => error.member("largest", largest),
        Refusal::AboveMaxPrice { price_minor, currency } => {
            error.member("price", &Price::new(*price_minor, *currency)).member("currency", currency)
        }
        Refusal::BuyerLimit { max, held } => error.member("max", max).member("held", held),
        Refusal::TicketChanged { order, changes } => {
            let changes = changes.iter().map(|change| {
                json!({ "ticketId": change.ticket, "before": listing(&change.before), "after": listing(&change.after) })
            });
            error.member("orderId", order).member("changes", &changes.collect::<Vec<_>>())
        }
        Refusal::NothingToPay { order } | Refusal::PaymentRequired { order } | Refusal::GuestHasOrder { order } => {
            error.member("orderId", order)
        }
        _ => error,
    }
}

/// Returns a ticket's description under the names that a ticket has in responses, without absent fields.
fn listing(listing: &Listing) -> Value {
    let details = &listing.details;
    let fields = [
        ("title", Some(listing.title.clone())),
        ("eventName", details.event_name.clone()),
        ("venue", details.venue.clone()),
        ("section", details.section.clone()),
        ("row", details.row.clone()),
        ("seat", details.seat.clone()),
        ("startsAt", details.starts_ms.map(|ms| rfc3339(ms).as_str().to_string())),
        ("timeZone", listing.zone.clone()),
    ];
    fields.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}

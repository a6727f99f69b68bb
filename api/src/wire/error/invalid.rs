//! The field and the message of each refusal with the code `invalid`.

use holdfast_ledger::entities::Point;
use holdfast_ledger::limits::{
    BULK_TICKETS_MAX, CAPACITY_MAX, LABEL_CHARS_MAX, NAMED_PRICES_MAX, PARTY_MAX, SEGMENT_SEATS_MAX,
};
use holdfast_ledger::outcome::{
    AnswerRefusal, BankField, BankRefusal, DiscountRefusal, Field, ListingField, ListingRefusal, OrganiserRefusal,
    PriceRefusal, ProfileField, Refusal, SeasonField, SeasonRefusal, SegmentFault,
};

/// Returns the name of the invalid field in requests and the rule that it breaks, or `None` for another code.
pub(super) fn field_and_message(refusal: &Refusal) -> Option<(String, String)> {
    use Refusal::*;
    let (field, message) = match refusal {
        Invalid { field } => (field_name(*field), &*rule(*field).unwrap_or_else(|| refusal.message().into())),
        InvalidSegment { at, fault } => return segment_fault(*at, fault),
        StartInPast => ("startsAt", "The new start is in the past"),
        Bank(BankRefusal::Invalid(field)) => bank_field(*field),
        Listing(ListingRefusal::Invalid(field)) => return Some(listing_field(*field)),
        Season(SeasonRefusal::Invalid(field)) => return Some(season_field(*field)),
        Organiser(OrganiserRefusal::InvalidProfile(field)) => profile_field(*field),
        Answer(AnswerRefusal::NotAsked { at }) => (
            &*format!("answers[{at}].questionId"),
            "This order does not ask you this question; one that is asked for each ticket needs a ticketId",
        ),
        Answer(AnswerRefusal::InvalidValue { at }) => (
            &*format!("answers[{at}].value"),
            "Give true for a tick, an option for a choice, or at most 100 characters for a name and 500 for a text",
        ),
        Answer(AnswerRefusal::TooLong) => ("answers", "The answers of one order can have at most 16 KiB together"),
        Discount(DiscountRefusal::InvalidPercent) => ("percent", "The percentage must be above 0 and at most 100"),
        Discount(DiscountRefusal::InvalidCodes) => ("codes", "A discount has 1 to 1,000 codes"),
        Discount(DiscountRefusal::InvalidCode { at }) => {
            (&*format!("codes[{at}]"), "A code is blank or too long, or has hidden characters")
        }
        Discount(DiscountRefusal::UnknownCode { at }) => (&*format!("codes[{at}]"), "The discount has no such code"),
        Discount(DiscountRefusal::InvalidUntil) => ("until", "The end is too far ahead"),
        Price(PriceRefusal::InvalidPeriod { at }) => {
            (&*format!("prices[{at}].until"), "The period must end after it begins")
        }
        Price(PriceRefusal::InvalidCode { at }) => {
            (&*format!("prices[{at}].code"), "The code is blank or too long, or has hidden characters")
        }
        Price(PriceRefusal::MayBeRenamed { at, .. }) => (
            &*format!("prices[{at}].name"),
            "A price with tickets is removed, and this new one would count its limit from 0. \
             Rename that price, or save its removal first. If somebody has just renamed it, begin again",
        ),
        Price(PriceRefusal::InvalidSet { at }) => (&*format!("prices[{at}].setOf"), "A set has 2 to 10 tickets"),
        Price(PriceRefusal::InvalidTaxRate) => ("taxRate", "The tax rate cannot be above 100 %"),
        _ => return None,
    };
    Some((field.into(), message.into()))
}

fn segment_fault(at: u32, fault: &SegmentFault) -> Option<(String, String)> {
    let (field, message) = match fault {
        SegmentFault::Category => ("categoryId", "The show has no such seated category".into()),
        SegmentFault::Best => ("best", "The best seat is not in the segment".into()),
        SegmentFault::Unknown => ("number", "The show has no such segment".into()),
        SegmentFault::Points => ("positions", "A segment needs one position for each of its seats".into()),
        SegmentFault::Outside { seat } => {
            ("positions", format!("Seat {seat} is outside the plan: x and y must be from 0 to {}", Point::SIDE))
        }
        SegmentFault::Length => ("seats", format!("A segment has 1 to {SEGMENT_SEATS_MAX} seats")),
        SegmentFault::Label => {
            ("seats", format!("Every seat needs a label, and labels have at most {LABEL_CHARS_MAX} visible characters"))
        }
        SegmentFault::SeatTaken { .. } => return None,
    };
    Some((format!("segments[{at}].{field}"), message))
}

fn bank_field(field: BankField) -> (&'static str, &'static str) {
    match field {
        BankField::Holder => ("holder", "The holder is a name of up to 70 characters"),
        BankField::Iban => ("iban", "This is no valid IBAN; look for a wrong, missing or swapped character"),
        BankField::Note => ("note", "The note is one line of up to 200 characters"),
        BankField::DaysToPay => ("bankTransfer.daysToPay", "Buyers get 1 to 60 days to pay"),
        BankField::PercentMax => ("bankTransfer.percentMax", "The share is 1 to 100 percent"),
        BankField::PayBy => ("payBy", "The time to pay must be in the future, and not after the show's start"),
    }
}

fn season_field(field: SeasonField) -> (String, String) {
    let (field, message) = match field {
        SeasonField::Name => ("name", "The name is one line of up to 60 characters"),
        SeasonField::Dates => {
            ("showIds", "A season has 1 to 32 different dates of one organiser and one currency, none cancelled")
        }
        SeasonField::Prices => ("prices", "A season has 1 to 64 prices"),
        SeasonField::Category { at } => (
            &*format!("prices[{at}].category"),
            "Each coming date needs a category of this name, seated on all or standing on all, and no add-on",
        ),
        SeasonField::PriceName { at } => {
            (&*format!("prices[{at}].name"), "Each price of a category needs a name of its own")
        }
        SeasonField::Total { at } => (
            &*format!("prices[{at}].total"),
            "The total must be 0, or give each date a share that cards can be charged",
        ),
        SeasonField::Renews => {
            ("renews", "A renewal needs another season or date of this organiser, and an end in the future")
        }
        SeasonField::Seats => ("seats", "Name one or more seats, each once"),
        SeasonField::Seat => ("seat", "The order is no paid season ticket with this seat"),
    };
    (field.into(), message.into())
}

fn listing_field(field: ListingField) -> (String, String) {
    let (field, message) = match field {
        ListingField::Note => ("note", "The note is one line of up to 200 characters"),
        ListingField::FaceValue => ("faceValue", "The face value must be greater than 0"),
        ListingField::Split => ("split", "Only tickets that were listed together have this rule"),
        ListingField::Size { max } => ("split", &*format!("At most {max} tickets can stay together")),
        ListingField::Tickets => ("split", "The tickets of a listing have one event, currency and delivery"),
        ListingField::ExternalIds => ("externalId", "The ids of a listing must differ, and be all new or all known"),
        ListingField::Reason => ("reason", "Give a reason of up to 500 characters"),
        ListingField::Target => ("into", "Name another show, whose tickets have not moved away"),
    };
    (field.into(), message.into())
}

fn profile_field(field: ProfileField) -> (&'static str, &'static str) {
    const ONE_LINE: &str = "Use one line of at most 200 characters";
    const LINK: &str = "Enter a web address, such as https://example.org/terms";
    match field {
        ProfileField::Name => ("name", "Enter the name that buyers read, in one line of at most 200 characters"),
        ProfileField::LegalName => ("legalName", ONE_LINE),
        ProfileField::Address => ("address", "Use at most 500 characters, and no hidden ones"),
        ProfileField::TaxNumber => ("taxNumber", ONE_LINE),
        ProfileField::TaxNote => ("taxNote", ONE_LINE),
        ProfileField::ContactEmail => ("contactEmail", "Enter one email address, such as tickets@example.org"),
        ProfileField::TermsUrl => ("termsUrl", LINK),
        ProfileField::PrivacyUrl => ("privacyUrl", LINK),
    }
}

/// Returns the name of a field in requests.
fn field_name(field: Field) -> &'static str {
    match field {
        Field::Email => "email",
        Field::Password => "password",
        Field::Title => "title",
        Field::Price => "price",
        Field::Currency => "currency",
        Field::ExternalId => "externalId",
        Field::Details => "details",
        Field::SaleEnds => "saleEndsAt",
        Field::Tickets => "tickets",
        Field::Token => "token",
        Field::IdempotencyKey => "Idempotency-Key",
        Field::Policy => "policy",
        Field::PublicKey => "publicKey",
        Field::Lineage => "lineage",
        Field::IntentId => "intentId",
        Field::Failure => "failure",
        Field::Upto => "upto",
        Field::TokenHash => "token",
        Field::Url => "url",
        Field::Secret => "secret",
        Field::Version => "version",
        Field::EventTypes => "eventTypes",
        Field::TimeZone => "timeZone",
        Field::Name => "name",
        Field::Venue => "venue",
        Field::Starts => "startsAt",
        Field::Doors => "doorsAt",
        Field::Street => "address",
        Field::Ends | Field::NamedDay | Field::SlotDays => "endsAt",
        Field::FirstDay | Field::SlotStart | Field::SlotMove => "startsAt",
        Field::Slot => "entry",
        Field::Closed => "closed",
        Field::Days => "days",
        Field::GateCategories => "categoryIds",
        Field::Order => "orderId",
        Field::Method => "method",
        Field::PaymentMethods => "methods",
        Field::Questions => "questions",
        Field::SaleStarts => "saleStartsAt",
        Field::Description => "description",
        Field::RefundRule => "refundRule",
        Field::TicketsPerBuyer => "ticketsPerBuyerMax",
        Field::Picture => "picture",
        Field::Prices => "prices",
        Field::PriceName => "priceNames",
        Field::Capacity => "capacity",
        Field::Segments => "segments",
        Field::Quantity => "quantity",
        Field::Categories | Field::AddOn => "categoryId",
        Field::Amount => "amount",
        Field::Message => "message",
        Field::Move => "startsAt",
        Field::RefundsUntil => "refundsUntil",
    }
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
        Field::Slot => "Only a standing category without days, in a show of one day, has a time of entry. \
            That ends within 24 hours of the start"
            .into(),
        Field::Closed => "Only a category with a time of entry can be closed".into(),
        Field::SlotStart => "Times of entry stay as they are on the same day, and one would be before this start or \
            more than 24 hours after it. To open later, close the early times"
            .into(),
        Field::SlotMove => "On the same day, every ticket keeps its time of entry, so this is no move. \
            Change the start in the details"
            .into(),
        Field::SlotDays => "A show with times of entry lasts at most 24 hours".into(),
        Field::AddOn => "A ticket and an add-on cannot be exchanged for each other".into(),
        Field::GateCategories => "Name one or more of the show's categories, each once".into(),
        Field::Ends => "The end must be after the start".into(),
        Field::RefundsUntil => "Buyers need at least 2 days to ask for a refund, or the time until the start".into(),
        Field::Message => "The message is empty or too long, or has hidden characters".into(),
        Field::SaleStarts => "The sale must start before it ends".into(),
        _ => return None,
    })
}

//! The further fields of a refusal's error: the values that the caller needs next, and the time to retry.

use holdfast_events::wire::Price as Amount;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{Listing, TicketChange};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::outcome::{
    AnswerRefusal, BankObstacle, BankRefusal, Bound, Closed, DiscountRefusal, ListingRefusal, OrganiserRefusal,
    PriceRefusal, Refusal, RoomRefusal, SeasonRefusal, TransferRefusal, Unavailable,
};
use holdfast_model::bank_transfers::BankObstacleName;
use holdfast_model::labels::seats_label;
use holdfast_model::listings::RemarksView;
use holdfast_model::prices::PriceClosed;
use serde::Serialize;
use serde_json::{Value, json};

use super::ApiError;

/// Adds the values of a refusal to its error. `now_ms` is ledger time.
pub(super) fn with_members(error: ApiError, refusal: &Refusal, now_ms: u64) -> ApiError {
    use Refusal::*;
    let until = |error: ApiError, name: &'static str, at_ms: u64| {
        let seconds = at_ms.saturating_sub(now_ms).div_ceil(1_000);
        error.member(name, &rfc3339(at_ms)).retry_after(seconds.max(1))
    };
    match refusal {
        TicketReserved { ticket, deadline_ms } => {
            let error = error.member("ticketId", ticket).member("line", &format!("/api/tickets/{ticket}/line"));
            until(error, "reservedUntil", *deadline_ms)
        }
        TicketReservedByYou { ticket, order } => error.member("ticketId", ticket).member("orderId", order),
        Discount(DiscountRefusal::TotalTooSmall { minimum_minor, currency }) => {
            error.member("minimum", &Amount::new(*minimum_minor, *currency)).member("currency", currency)
        }
        Bank(BankRefusal::NotAvailable(obstacle)) => {
            let error = error.member("reason", &BankObstacleName::from(*obstacle));
            if let BankObstacle::ShareUsed { left } = obstacle { error.member("left", left) } else { error }
        }
        TicketNotFound { ticket }
        | TicketSold { ticket }
        | TicketWithdrawn { ticket }
        | SaleEnded { ticket }
        | SellerBanned { ticket }
        | OwnTicket { ticket }
        | TicketAvailable { ticket }
        | TicketNotWithdrawn { ticket }
        | TicketNotEditable { ticket }
        | AlreadyRefunded { ticket }
        | SeatTaken { ticket: Some(ticket) }
        | Transfer(TransferRefusal::Ticket { ticket, .. } | TransferRefusal::AddOnUnavailable { ticket }) => {
            error.member("ticketId", ticket)
        }
        LineClosed { ticket } => error.member("ticketId", ticket).retry_after(2),
        RefundFailed { refund } => error.member("refundId", refund),
        RefundTooLarge { left_minor, currency } => {
            error.member("refundable", &Amount::new(*left_minor, *currency)).member("currency", currency)
        }
        NotAsExpected { amount, ticket_count } => error
            .member("amount", &amount.map(|(minor, currency)| Amount::new(minor, currency)))
            .member("currency", &amount.map(|(_, currency)| currency))
            .member("ticketCount", ticket_count),
        CounterPriceChanged { price_minor, currency } | AboveMaxPrice { price_minor, currency } => {
            error.member("price", &Amount::new(*price_minor, *currency)).member("currency", currency)
        }
        RefundDeadlinePassed { ticket, ended_ms } => {
            error.member("ticketId", ticket).member("refundsEndAt", &rfc3339(*ended_ms))
        }
        PriceChanged { ticket, seen_minor, price_minor, currency, version } => error
            .member("ticketId", ticket)
            .member("seenPrice", &seen_minor.map(|minor| Amount::new(minor, *currency)))
            .member("price", &Amount::new(*price_minor, *currency))
            .member("currency", currency)
            .member("version", version),
        AlreadyAdmitted { ticket, admitted_ms, gate } => {
            let error = error.member("ticketId", ticket).member("admittedAt", &rfc3339(*admitted_ms));
            if gate.is_empty() { error } else { error.member("gate", gate) }
        }
        CoolingDown { until_ms } => until(error, "retryAt", *until_ms),
        VersionMismatch { version } => error.member("version", version),
        TooMany { what: Bound::Requests, max } | TooManyIdempotencyKeys { max } => {
            error.member("max", max).retry_after(60)
        }
        TooMany { max, .. }
        | TooManyTickets { max }
        | TooManyLocks { max }
        | ExtensionsUsedUp { max }
        | AttemptsUsedUp { max }
        | Organiser(OrganiserRefusal::TooManyStaff { max } | OrganiserRefusal::TooManyOrganisers { max }) => {
            error.member("max", max)
        }
        OrderExpired { order }
        | OrderCancelled { order }
        | OrderComplete { order }
        | OrderRefunded { order }
        | NotRefundable { order }
        | NothingToPay { order }
        | PaymentRequired { order }
        | GuestHasOrder { order }
        | Room(RoomRefusal::PassHasOrder { order }) => error.member("orderId", order),
        PaymentInProgress { order } => error.member("orderId", order).retry_after(2),
        ShowsNotReady => error.retry_after(5),
        OutboxFull => error.retry_after(30),
        NotOnSale { reason: Closed::NotStarted { sale_starts_ms }, show } => {
            until(error.member("showId", show), "saleStartsAt", *sale_starts_ms)
        }
        ShowIsOrganised { show }
        | ShowExists { show }
        | NotOnSale { show, .. }
        | Organiser(OrganiserRefusal::HasSoldShow { show }) => error.member("showId", show),
        ManagedByShow { ticket, show } => error.member("ticketId", ticket).member("showId", show),
        CategoryExists { category } => error.member("categoryId", category),
        DateRejects { show, cause, .. } => error.member("showId", show).member("cause", &cause.code()),
        CapacityTooLow { taken }
        | Discount(DiscountRefusal::LimitTooLow { taken })
        | Price(PriceRefusal::LimitTooLow { taken, .. } | PriceRefusal::MayBeRenamed { taken, .. }) => {
            error.member("taken", taken)
        }
        AllHeld { largest } => error.member("largest", largest).retry_after(5),
        SoldOut { largest } | NoAdjacentSeats { largest } => error.member("largest", largest),
        AddOnLimit { category, max, held } => {
            error.member("categoryId", category).member("max", max).member("held", held)
        }
        BuyerLimit { max, held } => error.member("max", max).member("held", held),
        TicketChanged { order, changes } => {
            error.member("orderId", order).member("changes", &changes.iter().map(Changed::of).collect::<Vec<_>>())
        }
        Listing(ListingRefusal::Changed { order, currency, changes, remarks }) => {
            let changes = changes.iter().map(|change| {
                let mut changed = Changed::of(change);
                if let Some(own) = remarks.iter().find(|it| it.ticket == change.ticket) {
                    changed.before.remarks = Some(RemarksView::of(&own.before, *currency));
                    changed.after.remarks = Some(RemarksView::of(&own.after, *currency));
                }
                changed
            });
            error.member("orderId", order).member("changes", &changes.collect::<Vec<_>>())
        }
        Listing(ListingRefusal::SplitNotAllowed { ticket, quantities }) => {
            error.member("ticketId", ticket).member("quantities", quantities)
        }
        Listing(ListingRefusal::NoLine { ticket } | ListingRefusal::Barred { ticket }) => {
            error.member("ticketId", ticket)
        }
        Listing(ListingRefusal::AboveFaceValue { face_minor, currency }) => {
            error.member("priceMax", &Amount::new(*face_minor, *currency)).member("currency", currency)
        }
        Listing(ListingRefusal::ShowMerged { into: show } | ListingRefusal::ShowBegun { show }) => {
            error.member("showId", show)
        }
        Organiser(OrganiserRefusal::TooManyEmails { max }) => error.member("max", max).retry_after(3_600),
        Answer(AnswerRefusal::Required { missing }) => {
            error.member("missing", &missing.iter().map(missing_answer).collect::<Vec<_>>())
        }
        Transfer(TransferRefusal::PriceTooHigh { max_minor, currency }) => {
            error.member("priceMax", &Amount::new(*max_minor, *currency)).member("currency", currency)
        }
        Room(RoomRefusal::PassRequired { show }) => {
            error.member("showId", show).member("room", &format!("/api/shows/{show}/room"))
        }
        Room(RoomRefusal::NotYourTurn | RoomRefusal::Full) => error.retry_after(2),
        Room(RoomRefusal::AccountTooNew { created_before_ms }) => {
            error.member("accountsCreatedBefore", &rfc3339(*created_before_ms))
        }
        Price(PriceRefusal::IncompleteSet { of }) => error.member("setOf", of),
        Price(PriceRefusal::NotAvailable(reason)) => {
            let error = error.member("reason", &PriceClosed::from(*reason));
            match reason {
                Unavailable::NotStarted { from_ms } => error.member("from", &rfc3339(*from_ms)),
                Unavailable::Limit { left } => error.member("left", left),
                Unavailable::Code | Unavailable::Ended => error,
            }
        }
        Season(refusal) => season_members(error, refusal),
        _ => error,
    }
}

fn season_members(error: ApiError, refusal: &SeasonRefusal) -> ApiError {
    use SeasonRefusal::*;
    match refusal {
        TotalChanged { total_minor, currency } => {
            error.member("total", &Amount::new(*total_minor, *currency)).member("currency", currency)
        }
        SeatNotInSeason { ticket } => error.member("ticketId", ticket),
        RenewalsOnly { until_ms } => error.member("until", &rfc3339(*until_ms)),
        Renewable { seats } | RenewableTaken { seats } => {
            let labels = seats.iter().map(|seat| {
                let [section, row, label] = &seat.labels;
                seats_label(section, row, &[label])
            });
            error
                .member("ticketIds", &Vec::from_iter(seats.iter().map(|seat| seat.ticket)))
                .member("showIds", &Vec::from_iter(seats.iter().map(|seat| seat.show)))
                .member("seats", &Vec::from_iter(labels))
        }
        TooManyTaken { max } | TooManySeasons { max } | TooManyCards { max } => error.member("max", max),
        _ => error,
    }
}

/// Returns an element of the field `missing`.
fn missing_answer((question, ticket): &(String, Option<TicketId>)) -> Value {
    match ticket {
        Some(ticket) => json!({ "questionId": question, "ticketId": ticket }),
        None => json!({ "questionId": question }),
    }
}

/// An element of the field `changes`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Changed<'a> {
    after: Described<'a>,
    before: Described<'a>,
    ticket_id: TicketId,
}

#[derive(Serialize)]
struct Described<'a> {
    #[serde(flatten)]
    listing: Value,
    /// Present if they have changed.
    #[serde(flatten)]
    remarks: Option<RemarksView<'a>>,
}

impl Changed<'_> {
    fn of(change: &TicketChange) -> Changed<'_> {
        let [before, after] =
            [&change.before, &change.after].map(|it| Described { listing: listing(it), remarks: None });
        Changed { after, before, ticket_id: change.ticket }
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

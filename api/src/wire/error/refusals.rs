//! Converts the ledger's refusals to HTTP: each has one status, one code and one message.

use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::limits::ORGANISER_WEBHOOKS_MAX;
use holdfast_ledger::outcome::{
    BankObstacle, BankRefusal, Bound, Closed, DiscountRefusal, Field, PayoutRefusal, Refusal,
};
use http::StatusCode;

use super::{ApiError, FieldError, NOT_AUTHORIZED, NOT_FOUND, show_refusals as shows};

/// Returns the status and message of a refusal. Routes of the original application keep its statuses. These are 400 for
/// its conflicts, 404, and 401 both for a caller who is not signed in and for another user.
fn status_and_message(refusal: &Refusal) -> (StatusCode, &'static str) {
    use Refusal::*;
    match refusal {
        NotSignedIn | Banned | NotOwner => (StatusCode::UNAUTHORIZED, NOT_AUTHORIZED),
        Forbidden => (StatusCode::FORBIDDEN, "Your role does not allow this"),
        TicketNotFound { .. } | OrderNotFound | PaymentNotFound | UserNotFound => (StatusCode::NOT_FOUND, NOT_FOUND),
        KeyNotFound | WebhookNotFound => (StatusCode::NOT_FOUND, NOT_FOUND),
        PlaceNotFound => (StatusCode::NOT_FOUND, "You are not in the line for this ticket"),
        RequestNotFound => (StatusCode::GONE, "This link was used or has expired; request another email"),
        Invalid { .. } => (StatusCode::BAD_REQUEST, "Invalid value"),
        EmailInUse => (StatusCode::BAD_REQUEST, "Email in use"),
        LastAdministrator => {
            (StatusCode::CONFLICT, "This is the last administrator. Give another account that role first")
        }
        BootstrapClaimed => (StatusCode::CONFLICT, "The cluster already has an operator; ask them for the role"),
        BootstrapRefused => (StatusCode::FORBIDDEN, "This is not the bootstrap token"),
        TooMany { what: Bound::Webhooks, max } if *max as usize == ORGANISER_WEBHOOKS_MAX => {
            (StatusCode::CONFLICT, "All of this shop's places for organisers' webhooks are taken; ask its operator")
        }
        TooMany { what, .. } => too_many(*what),
        VersionMismatch { .. } => (StatusCode::PRECONDITION_FAILED, "It has changed since the version in If-Match"),

        TicketReserved { .. } | TicketReservedByYou { .. } | TicketSold { .. } => {
            (StatusCode::BAD_REQUEST, "Ticket is already reserved")
        }
        TicketNotEditable { .. } => (StatusCode::BAD_REQUEST, "Cannot edit a reserved ticket"),
        TicketAvailable { .. } => (StatusCode::CONFLICT, "Nobody has this ticket; you can buy it now"),
        LineClosed { .. } => (StatusCode::CONFLICT, "The line for this ticket is closed; try again in a moment"),
        OwnTicket { .. } => (StatusCode::BAD_REQUEST, "You cannot buy your own ticket"),
        TicketWithdrawn { .. } => (StatusCode::GONE, "Ticket was taken off sale"),
        SaleEnded { .. } => (StatusCode::CONFLICT, "The sale of this ticket has ended"),
        SellerBanned { .. } => (StatusCode::CONFLICT, "Ticket is not for sale"),
        PriceChanged { .. } => (StatusCode::CONFLICT, "The price has changed"),
        CurrenciesDiffer => (StatusCode::BAD_REQUEST, "The tickets of one order must be of one currency"),
        TooManyTickets { .. } => (StatusCode::BAD_REQUEST, "Too many tickets in one order"),
        TooManyLocks { .. } => (StatusCode::CONFLICT, "You hold too many tickets; pay or cancel first"),
        CoolingDown { .. } => (StatusCode::TOO_MANY_REQUESTS, "Too many of your orders expired unpaid; try later"),

        OrderExpired { .. } => (StatusCode::CONFLICT, "The order has expired"),
        OrderCancelled { .. } => (StatusCode::CONFLICT, "The order is cancelled"),
        OrderComplete { .. } => (StatusCode::CONFLICT, "The order is complete"),
        PaymentInProgress { .. } => (StatusCode::CONFLICT, "A payment is in progress; try again when it has finished"),
        ExtensionsUsedUp { .. } => (StatusCode::CONFLICT, "The order cannot be extended again"),
        AttemptsUsedUp { .. } => (StatusCode::CONFLICT, "No further payment can be tried for this order"),
        StaleFence => (StatusCode::CONFLICT, "The result belongs to an earlier lock"),
        PaymentConflict => (StatusCode::CONFLICT, "The payment is in another state"),
        OrderRefunded { .. } => (StatusCode::CONFLICT, "The order was refunded"),
        TicketNotWithdrawn { .. } => (StatusCode::CONFLICT, "The ticket is not off sale"),
        VersionTooLow { .. } => {
            (StatusCode::CONFLICT, "The cluster version does not support this yet: an operator has to raise it")
        }
        NotRefundable { .. } => (StatusCode::CONFLICT, "The order cannot be refunded"),
        RefundAsked => (StatusCode::CONFLICT, "You have already requested this refund; a decision is pending"),
        RefundRefused => (StatusCode::CONFLICT, "You have already requested this refund, and it was refused"),
        RefundNotAsked => (StatusCode::CONFLICT, "The order has no undecided refund request"),
        DisputeOpen => (StatusCode::CONFLICT, "Wait for the dispute's decision, or the buyer may get the money twice"),
        RefundSent => (StatusCode::CONFLICT, "Only a refund that is owed or has failed can be withdrawn"),
        NothingToCorrect => {
            (StatusCode::CONFLICT, "The order has no receipt, or no answer or name that its receipt prints")
        }
        NotOnInvoice => {
            (StatusCode::CONFLICT, "Only an order on invoice, or a confirmed bank transfer, can be ended as not paid")
        }
        RefundsOwed => {
            (StatusCode::CONFLICT, "Your buyers still wait for refunds. Erase the account once they have them")
        }
        RefundNotFailed => (StatusCode::CONFLICT, "Only a refund that has failed can be paid in another way"),
        NotAsExpected { .. } => (StatusCode::CONFLICT, "The tickets or the amount have changed, so nothing was done"),
        CounterPriceChanged { .. } => (StatusCode::CONFLICT, "A price has changed; check the total before you issue"),
        AddressNotCorrectable => (
            StatusCode::CONFLICT,
            "This order was bought with an account, or with tickets of other sellers; only its buyer or an operator can change the address",
        ),
        RefundNotFound => (StatusCode::NOT_FOUND, NOT_FOUND),
        RefundTooLarge { .. } => (StatusCode::CONFLICT, "The amount is more than what is left to refund"),
        AlreadyRefunded { .. } => (StatusCode::CONFLICT, "This ticket was refunded, or is being refunded"),
        RefundFailed { .. } => {
            (StatusCode::CONFLICT, "A refund of this and other tickets has failed; an operator has to retry that one")
        }
        RefundDeadlinePassed { .. } => (StatusCode::CONFLICT, "The show's deadline for refunds has passed"),
        AlreadyAdmitted { .. } => (StatusCode::CONFLICT, "The holder of this ticket was already admitted"),
        GateNotFound => (StatusCode::NOT_FOUND, NOT_FOUND),
        GateRevoked => (StatusCode::FORBIDDEN, "This gate's link was revoked"),
        OtherShow { .. } => (StatusCode::CONFLICT, "This ticket is for another show"),
        OtherGate { .. } => (StatusCode::CONFLICT, "This ticket is for another gate"),
        ScanUndone => (StatusCode::CONFLICT, "This scan was undone"),
        NotAdmitted { .. } => (StatusCode::CONFLICT, "This ticket is not used, or another scan has used it"),

        ShowNotFound | CategoryNotFound => (StatusCode::NOT_FOUND, NOT_FOUND),
        SeatTaken { .. } => (StatusCode::CONFLICT, "This seat of the show already has a ticket"),
        ShowIsOrganised { .. } => {
            (StatusCode::CONFLICT, "This show has an organiser, and only the organiser can list its tickets")
        }
        ShowExists { .. } => (StatusCode::CONFLICT, "Another show with this name, venue and start is already listed"),
        CategoryExists { .. } => (StatusCode::CONFLICT, "The show already has a category of this name"),
        ProductionNotFound => (StatusCode::NOT_FOUND, "There is no production with this id"),
        OtherOrganisersProduction => (StatusCode::FORBIDDEN, "This production belongs to another organiser"),
        StartInPast => (StatusCode::BAD_REQUEST, "The new start is in the past"),
        NotDraft => (StatusCode::CONFLICT, "Only a draft can be deleted; a published show can be cancelled"),
        CategoryInUse { .. } => (StatusCode::CONFLICT, "Buyers hold tickets of this category, or wait for them"),
        DateRejects { .. } => (StatusCode::CONFLICT, "Another date rejects this change"),
        OrganiserNotApproved => (StatusCode::FORBIDDEN, "An operator has to approve you before you can create shows"),
        CapacityTooLow { .. } => (StatusCode::CONFLICT, "The capacity is below the number of locked and sold tickets"),
        InvalidSegment { fault, .. } => shows::segment_status_and_message(fault),
        ManagedByShow { .. } => (StatusCode::CONFLICT, "This ticket is managed through its show and category"),
        NotOnSale { reason, .. } => (StatusCode::CONFLICT, shows::closed_message(*reason)),
        ShowsNotReady => (StatusCode::CONFLICT, "Existing tickets are still being assigned to their shows"),
        OwnShow => (StatusCode::BAD_REQUEST, "You cannot buy tickets for your own show"),
        AllHeld { .. } => (StatusCode::CONFLICT, "Other buyers hold the remaining tickets; some may be released soon"),
        SoldOut { largest: 0 } => (StatusCode::CONFLICT, "Sold out"),
        SoldOut { .. } => (StatusCode::CONFLICT, "Fewer tickets are left than you asked for"),
        NoAdjacentSeats { .. } => (StatusCode::CONFLICT, "That many seats are not free side by side"),
        AboveMaxPrice { .. } => (StatusCode::CONFLICT, "The remaining tickets cost more than your highest price"),
        TicketRequired => (StatusCode::CONFLICT, "An add-on is sold only with a ticket for its show"),
        BuyerLimit { .. } => (StatusCode::CONFLICT, "This would exceed the show's limit of tickets per buyer"),
        StockAvailable => (StatusCode::CONFLICT, "These tickets are available; you can buy them now"),
        TicketChanged { .. } => {
            (StatusCode::CONFLICT, "The show, date or seat has changed; check it, and pay again if you still want it")
        }
        NothingToPay { .. } => (StatusCode::CONFLICT, "The order is free of charge; confirm it without a payment"),
        PaymentRequired { .. } => (StatusCode::CONFLICT, "The order is not free of charge; pay for it"),
        AccountRequired => (StatusCode::FORBIDDEN, "Guests cannot do this; create an account first"),
        VerifiedAccountRequired => (StatusCode::FORBIDDEN, "This needs an account with a confirmed email address"),
        EmailRequired => (StatusCode::BAD_REQUEST, "Give an email address for your tickets"),
        EmailNotProven => (StatusCode::FORBIDDEN, "Open a fresh link from \"Find my tickets\" first"),
        NotAGuest => (StatusCode::CONFLICT, "This is only for guests; an account is changed by its owner"),
        GuestHasOrder { .. } => (StatusCode::CONFLICT, "A guest has one open order at a time; pay or cancel it first"),
        Answer(refusal) => super::answer_refusals::status_and_message(refusal),
        Bank(refusal) => super::bank_refusals::status_and_message(refusal),
        Discount(refusal) => super::discount_refusals::status_and_message(refusal),
        Organiser(refusal) => super::organiser_refusals::status_and_message(refusal),
        Transfer(refusal) => super::transfer_refusals::status_and_message(refusal),
        Room(refusal) => super::room_refusals::status_and_message(refusal),
        Payout(PayoutRefusal::SellsAfterStart) => (StatusCode::BAD_REQUEST, refusal.meaning()),
        Payout(_) => (StatusCode::CONFLICT, refusal.meaning()),
        Refusal::Price(refusal) => super::price_refusals::status_and_message(refusal),

        IdempotencyKeyReused => (StatusCode::UNPROCESSABLE_ENTITY, "This Idempotency-Key was used for another request"),
        TooManyIdempotencyKeys { .. } => (
            StatusCode::TOO_MANY_REQUESTS,
            "Too many live idempotency keys. An operator's approval of an organiser lifts this limit for their box office",
        ),
        OutboxFull => (StatusCode::SERVICE_UNAVAILABLE, "No new orders are taken at the moment"),
        EntryTooLarge => (StatusCode::PAYLOAD_TOO_LARGE, "The request is too large"),
    }
}

/// Returns the status and message for a limit that was reached. The message says what the caller can do.
fn too_many(what: Bound) -> (StatusCode, &'static str) {
    match what {
        Bound::ServiceKeys => (StatusCode::CONFLICT, "There are too many service keys; revoke one first"),
        Bound::Webhooks => (StatusCode::CONFLICT, "There are too many webhooks; remove one first"),
        Bound::Requests => {
            (StatusCode::TOO_MANY_REQUESTS, "Several such emails were sent already; use one of them or try later")
        }
        Bound::Watchers => (StatusCode::CONFLICT, "Too many people watch this ticket"),
        Bound::Refunds => (StatusCode::CONFLICT, "The order has 50 refunds; refund its tickets, or all that is left"),
        Bound::Watches => (StatusCode::CONFLICT, "You watch too many tickets; stop watching one first"),
        Bound::Line => (StatusCode::CONFLICT, "The line for this ticket is full"),
        Bound::ApiKeys => (StatusCode::CONFLICT, "You have too many API keys; revoke one first"),
        Bound::Listings => (
            StatusCode::CONFLICT,
            "You have listed as many tickets as one seller may; an operator can raise tickets_per_seller_max",
        ),
        Bound::Shows => (StatusCode::CONFLICT, "You have reached your limit of shows; an operator can raise it"),
        Bound::Categories => (StatusCode::CONFLICT, "The show has too many categories"),
        Bound::SharingCategories => (StatusCode::CONFLICT, "Too many standing categories would share the capacity"),
        Bound::Seats => (StatusCode::CONFLICT, "The show has too many seats"),
        Bound::Sections => (StatusCode::CONFLICT, "The show has too many sections"),
        Bound::DiscountCodes => {
            (StatusCode::CONFLICT, "You would have too many discount codes; those that have ended count too")
        }
        Bound::Discounts => (StatusCode::CONFLICT, "You have too many discounts; those that have ended count too"),
        Bound::Gates => (StatusCode::CONFLICT, "The show has too many gates"),
        Bound::Undos => (StatusCode::CONFLICT, "The scans of this ticket were undone too often"),
        Bound::Moves => (StatusCode::CONFLICT, "The show was moved too often"),
        Bound::Exchanges => (StatusCode::CONFLICT, "This order has exchanged too many tickets"),
        Bound::HiddenQuestions => (StatusCode::CONFLICT, "Too many questions were removed; change this one instead"),
        Bound::Names => (StatusCode::CONFLICT, "The show was renamed too often"),
        Bound::Dates => (StatusCode::CONFLICT, "The production has too many coming dates to change them at once"),
        Bound::Messages => (StatusCode::CONFLICT, "The buyers of this show have had too many messages"),
        Bound::GuestOrders => (StatusCode::CONFLICT, "You have placed too many orders as a guest; create an account"),
        Bound::Offers => (StatusCode::CONFLICT, "You have too many open transfers and listings; end one first"),
        Bound::Places => (StatusCode::CONFLICT, "You are in too many lines; leave one first"),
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
        Field::Ends | Field::NamedDay => "endsAt",
        Field::FirstDay => "startsAt",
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

/// Converts a refusal to a field error, for a response or for one line of a bulk response.
pub fn field_error(refusal: &Refusal) -> FieldError {
    let field = match refusal {
        Refusal::Invalid { field } => Some(field_name(*field).into()),
        Refusal::InvalidSegment { at, fault } => Some(shows::segment_field(*at, fault).into()),
        Refusal::CapacityTooLow { .. } => Some("capacity".into()),
        Refusal::CategoryExists { .. } => Some("name".into()),
        Refusal::ProductionNotFound | Refusal::OtherOrganisersProduction => Some("productionId".into()),
        Refusal::StartInPast => Some("startsAt".into()),
        Refusal::SeatTaken { .. } => Some("seat".into()),
        Refusal::Payout(PayoutRefusal::SellsAfterStart) => Some("sellsAfterStart".into()),
        Refusal::Payout(PayoutRefusal::EventFixed) => Some("eventName".into()),
        Refusal::Price(refusal) => super::price_refusals::field(refusal).map(Into::into),
        Refusal::Bank(refusal) => super::bank_refusals::field(refusal).map(Into::into),
        Refusal::Discount(refusal) => super::discount_refusals::field(refusal),
        Refusal::EmailRequired => Some("email".into()),
        Refusal::Answer(refusal) => Some(super::answer_refusals::field(refusal).into()),
        Refusal::Organiser(refusal) => super::organiser_refusals::field(refusal).map(Into::into),
        Refusal::Transfer(refusal) => super::transfer_refusals::field(refusal).map(Into::into),
        _ => None,
    };
    let message = shows::message(refusal).unwrap_or_else(|| status_and_message(refusal).1.into());
    FieldError { message: message.into(), field, code: refusal.code() }
}

/// Converts a refusal to an error, with the values that the caller needs next: the retry time, the order, both prices.
/// `now_ms` is ledger time.
pub fn refused(refusal: &Refusal, now_ms: u64) -> ApiError {
    let error = ApiError::new(status_and_message(refusal).0, vec![field_error(refusal)]);
    let until = |error: ApiError, name: &'static str, at_ms: u64| {
        let seconds = at_ms.saturating_sub(now_ms).div_ceil(1_000);
        error.member(name, &rfc3339(at_ms)).retry_after(seconds.max(1))
    };
    match refusal {
        Refusal::TicketReserved { ticket, deadline_ms } => {
            let error = error.member("ticketId", ticket).member("line", &format!("/api/tickets/{ticket}/line"));
            until(error, "reservedUntil", *deadline_ms)
        }
        Refusal::TicketReservedByYou { ticket, order } => error.member("ticketId", ticket).member("orderId", order),
        Refusal::Organiser(refusal) => super::organiser_refusals::with_members(error, refusal),
        Refusal::Answer(holdfast_ledger::outcome::AnswerRefusal::Required { missing }) => {
            error.member("missing", &missing.iter().map(super::answer_refusals::missing).collect::<Vec<_>>())
        }
        Refusal::Transfer(refusal) => super::transfer_refusals::with_members(error, refusal),
        Refusal::Discount(DiscountRefusal::LimitTooLow { taken }) => error.member("taken", taken),
        Refusal::Discount(DiscountRefusal::TotalTooSmall { minimum_minor, currency }) => {
            error.member("minimum", &Price::new(*minimum_minor, *currency)).member("currency", currency)
        }
        Refusal::Bank(BankRefusal::NotAvailable(obstacle)) => {
            let error = error.member("reason", &super::bank_refusals::BankObstacleName::from(*obstacle));
            if let BankObstacle::ShareUsed { left } = obstacle { error.member("left", left) } else { error }
        }
        Refusal::Room(refusal) => super::room_refusals::with_members(error, refusal),
        Refusal::Price(refusal) => super::price_refusals::with_members(error, refusal),
        Refusal::TicketNotFound { ticket }
        | Refusal::TicketSold { ticket }
        | Refusal::TicketWithdrawn { ticket }
        | Refusal::SaleEnded { ticket }
        | Refusal::SellerBanned { ticket }
        | Refusal::OwnTicket { ticket }
        | Refusal::TicketAvailable { ticket }
        | Refusal::TicketNotWithdrawn { ticket }
        | Refusal::TicketNotEditable { ticket } => error.member("ticketId", ticket),
        Refusal::LineClosed { ticket } => error.member("ticketId", ticket).retry_after(2),
        Refusal::AlreadyRefunded { ticket } => error.member("ticketId", ticket),
        Refusal::RefundFailed { refund } => error.member("refundId", refund),
        Refusal::RefundTooLarge { left_minor, currency } => {
            error.member("refundable", &Price::new(*left_minor, *currency)).member("currency", currency)
        }
        Refusal::NotAsExpected { amount, ticket_count } => error
            .member("amount", &amount.map(|(minor, currency)| Price::new(minor, currency)))
            .member("currency", &amount.map(|(_, currency)| currency))
            .member("ticketCount", ticket_count),
        Refusal::CounterPriceChanged { price_minor, currency } => {
            error.member("price", &Price::new(*price_minor, *currency)).member("currency", currency)
        }
        Refusal::RefundDeadlinePassed { ticket, ended_ms } => {
            error.member("ticketId", ticket).member("refundsEndAt", &rfc3339(*ended_ms))
        }
        Refusal::PriceChanged { ticket, seen_minor, price_minor, currency, version } => error
            .member("ticketId", ticket)
            .member("seenPrice", &seen_minor.map(|minor| Price::new(minor, *currency)))
            .member("price", &Price::new(*price_minor, *currency))
            .member("currency", currency)
            .member("version", version),
        Refusal::AlreadyAdmitted { ticket, admitted_ms, gate } => {
            let error = error.member("ticketId", ticket).member("admittedAt", &rfc3339(*admitted_ms));
            if gate.is_empty() { error } else { error.member("gate", gate) }
        }
        Refusal::CoolingDown { until_ms } => until(error, "retryAt", *until_ms),
        Refusal::VersionMismatch { version } => error.member("version", version),
        Refusal::TooMany { what: Bound::Requests, max } | Refusal::TooManyIdempotencyKeys { max } => {
            error.member("max", max).retry_after(60)
        }
        Refusal::TooMany { max, .. }
        | Refusal::TooManyTickets { max }
        | Refusal::TooManyLocks { max }
        | Refusal::ExtensionsUsedUp { max }
        | Refusal::AttemptsUsedUp { max } => error.member("max", max),
        Refusal::OrderExpired { order }
        | Refusal::OrderCancelled { order }
        | Refusal::OrderComplete { order }
        | Refusal::OrderRefunded { order }
        | Refusal::NotRefundable { order } => error.member("orderId", order),
        Refusal::PaymentInProgress { order } => error.member("orderId", order).retry_after(2),
        Refusal::ShowsNotReady => error.retry_after(5),
        Refusal::OutboxFull => error.retry_after(30),
        Refusal::NotOnSale { reason: Closed::NotStarted { sale_starts_ms }, show } => {
            until(error.member("showId", show), "saleStartsAt", *sale_starts_ms)
        }
        _ => shows::with_members(error, refusal),
    }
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

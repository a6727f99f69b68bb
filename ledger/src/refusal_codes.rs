//! The code, HTTP status and message of every refusal. Responses, the OpenAPI document and the metrics derive from this table.
//!
//! The message also describes the code in the manual, unless the row has a second sentence for that. The routes of the
//! original application keep its messages and statuses, such as 400 for a conflict. `api/src/wire/error/` adds a
//! refusal's further fields, and replaces a message that names a value or has several forms.

use crate::id::TicketId;
use crate::outcome::{
    AnswerRefusal, BankRefusal, Bound, Closed, DiscountRefusal, ListingRefusal, Obstacle, OrganiserRefusal,
    PayoutRefusal, PriceRefusal, Refusal, RoomRefusal, SeasonRefusal, SegmentFault, TransferRefusal,
};

macro_rules! refusal_codes {
    ($($refusals:pat => $code:literal, $status:literal, $message:literal $(, $description:literal)?;)+) => {
        /// The code of every refusal, with its description for the manual.
        pub const REFUSAL_CODES: &[(&str, &str)] = &[$(($code, [$($description,)? $message][0]),)+];

        /// The HTTP status of each code.
        pub const REFUSAL_STATUSES: &[(&str, u16)] = &[$(($code, $status),)+];

        impl Refusal {
            /// Returns the stable code for clients.
            pub fn code(&self) -> &'static str {
                use Refusal::*;
                match self {
                    $($refusals => $code,)+
                }
            }

            /// Returns the HTTP status of its code.
            pub fn status(&self) -> u16 {
                use Refusal::*;
                match self {
                    $($refusals => $status,)+
                }
            }

            /// Returns the message of its code.
            pub fn message(&self) -> &'static str {
                use Refusal::*;
                match self {
                    $($refusals => $message,)+
                }
            }
        }
    };
}

impl Obstacle {
    /// Returns the stable code for clients, which is the same for every ticket.
    pub fn code(self) -> &'static str {
        Refusal::of_ticket(TicketId::default(), self).code()
    }

    /// Returns the message of its code.
    pub fn message(self) -> &'static str {
        Refusal::of_ticket(TicketId::default(), self).message()
    }
}

refusal_codes! {
    NotSignedIn => "not_signed_in", 401, "Not authorized", "There is no valid session, API key or service token";
    Banned => "banned", 401, "Not authorized", "The account is banned";
    Forbidden => "forbidden", 403, "Your role does not allow this";
    NotOwner => "not_owner", 401, "Not authorized", "The entity belongs to another user";
    TicketNotFound { .. } => "ticket_not_found", 404, "Not Found", "There is no such ticket";
    OrderNotFound => "order_not_found", 404, "Not Found", "There is no such order";
    PaymentNotFound => "payment_not_found", 404, "Not Found", "There is no such payment";
    UserNotFound => "user_not_found", 404, "Not Found", "There is no such user";
    RequestNotFound => "request_not_found", 410, "This link was used or has expired; request another email";
    KeyNotFound => "key_not_found", 404, "Not Found", "There is no such key";
    WebhookNotFound => "webhook_not_found", 404, "Not Found", "There is no such webhook";
    PlaceNotFound => "place_not_found", 404, "You are not in the line for this ticket";
    EmailInUse => "email_in_use", 400, "Email in use";
    LastAdministrator => "last_administrator", 409,
        "This is the last administrator. Give another account that role first";
    BootstrapClaimed => "bootstrap_claimed", 409, "The cluster already has an operator; ask them for the role";
    BootstrapRefused => "bootstrap_refused", 403, "This is not the bootstrap token";
    TooMany { what: Bound::ServiceKeys, .. } => "too_many_service_keys", 409,
        "There are too many service keys; revoke one first";
    TooMany { what: Bound::Webhooks, .. } => "too_many_webhooks", 409, "There are too many webhooks; remove one first";
    TooMany { what: Bound::Requests, .. } => "too_many_requests", 429,
        "Several such emails were sent already; use one of them or try later";
    TooMany { what: Bound::Watchers, .. } => "too_many_watchers", 409, "Too many people watch this ticket";
    TooMany { what: Bound::Watches, .. } => "too_many_watches", 409,
        "You watch too many tickets; stop watching one first";
    TooMany { what: Bound::Line, .. } => "line_full", 409, "The line for this ticket is full";
    TooMany { what: Bound::Places, .. } => "too_many_places", 409, "You are in too many lines; leave one first";
    TooMany { what: Bound::Refunds, .. } => "too_many_refunds", 409,
        "The order has 50 refunds; refund its tickets, or all that is left";
    TooMany { what: Bound::ApiKeys, .. } => "too_many_api_keys", 409, "You have too many API keys; revoke one first";
    TooMany { what: Bound::Listings, .. } => "too_many_listings", 409,
        "You have listed as many tickets as one seller may; an operator can raise tickets_per_seller_max";
    TooMany { what: Bound::Shows, .. } => "too_many_shows", 409,
        "You have reached your limit of shows; an operator can raise it";
    TooMany { what: Bound::Categories, .. } => "too_many_categories", 409, "The show has too many categories";
    TooMany { what: Bound::Seats, .. } => "too_many_seats", 409, "The show has too many seats";
    TooMany { what: Bound::Sections, .. } => "too_many_sections", 409, "The show would have more than `max` sections";
    TooMany { what: Bound::GuestOrders, .. } => "too_many_guest_orders", 409,
        "You have placed too many orders as a guest; create an account";
    TooMany { what: Bound::Gates, .. } => "too_many_gates", 409, "The show has too many gates";
    TooMany { what: Bound::Undos, .. } => "too_many_undos", 409, "The scans of this ticket were undone too often";
    TooMany { what: Bound::Moves, .. } => "too_many_moves", 409, "The show has reached its limit of moves";
    TooMany { what: Bound::Messages, .. } => "too_many_messages", 409,
        "The show has reached its limit of messages to buyers";
    TooMany { what: Bound::Offers, .. }
    | Transfer(TransferRefusal::Ticket { obstacle: Obstacle::TooManyOffers, .. }) => "too_many_offers", 409,
        "A ticket can be offered 100 times, and you can have 50 open transfers and listings";
    VersionMismatch { .. } => "version_mismatch", 412, "It has changed since the version in If-Match";
    TicketReserved { .. } => "ticket_reserved", 400, "Ticket is already reserved",
        "Another buyer has locked the ticket, until `reservedUntil`";
    TicketReservedByYou { .. } => "ticket_reserved_by_you", 400, "Ticket is already reserved",
        "The caller's order `orderId` has locked the ticket";
    TicketSold { .. } => "ticket_sold", 400, "Ticket is already reserved", "The ticket is sold";
    TicketWithdrawn { .. } => "ticket_withdrawn", 410, "Ticket was taken off sale";
    SaleEnded { .. } | NotOnSale { reason: Closed::Ended, .. } => "sale_ended", 409, "The sale has ended";
    SellerBanned { .. } | NotOnSale { reason: Closed::Organiser, .. } => "seller_banned", 409, "Ticket is not for sale",
        "The seller or organiser is banned or erased";
    OwnTicket { .. } | OwnShow => "own_ticket", 400, "You cannot buy your own ticket",
        "Sellers and organisers cannot buy their own tickets";
    PriceChanged { .. } => "price_changed", 409, "The price has changed",
        "The price is not the one that the buyer saw; see `price`";
    CurrenciesDiffer => "currencies_differ", 400, "The tickets of one order must be of one currency";
    TooManyTickets { .. } => "too_many_tickets", 400, "Too many tickets in one order";
    TooManyLocks { .. } => "too_many_locks", 409, "You hold too many tickets; pay or cancel first";
    CoolingDown { .. } => "cooling_down", 429, "Too many of your orders expired unpaid; try later",
        "The buyer has held tickets for too long without paying; see `retryAt`";
    TicketNotEditable { .. } => "ticket_not_editable", 400, "Cannot edit a reserved ticket", "A buyer has the ticket";
    TicketAvailable { .. } => "ticket_available", 409, "Nobody has this ticket; you can buy it now";
    LineClosed { .. } => "line_closed", 409, "The line for this ticket is closed; try again in a moment";
    OrderExpired { .. } => "order_expired", 409, "The order has expired";
    OrderCancelled { .. } => "order_cancelled", 409, "The order is cancelled";
    OrderComplete { .. } => "order_complete", 409, "The order is complete";
    PaymentInProgress { .. } => "payment_in_progress", 409, "A payment is in progress; try again when it has finished";
    ExtensionsUsedUp { .. } => "extensions_used_up", 409, "The order cannot be extended again";
    AttemptsUsedUp { .. } => "attempts_used_up", 409, "No further payment can be tried for this order";
    StaleFence => "stale_fence", 409, "The result belongs to an earlier lock";
    PaymentConflict => "payment_conflict", 409, "The payment is in another state";
    NotRefundable { .. } => "not_refundable", 409, "The order cannot be refunded",
        "Nothing was charged for the order, or it is being refunded";
    IdempotencyKeyReused => "idempotency_key_reused", 422, "This Idempotency-Key was used for another request";
    TooManyIdempotencyKeys { .. } => "too_many_idempotency_keys", 429,
        "Too many live idempotency keys. An operator's approval of an organiser lifts this limit for their box office";
    OutboxFull => "outbox_full", 503, "No new orders are taken at the moment",
        "No new locks are granted until the broker is back";
    EntryTooLarge => "entry_too_large", 413, "The request is too large", "The log entry has too many commands";
    VersionTooLow { .. } => "version_too_low", 409,
        "The cluster version does not support this yet: an operator has to raise it";
    OrderRefunded { .. } => "order_refunded", 409, "The order was refunded";
    TicketNotWithdrawn { .. } => "ticket_not_withdrawn", 409, "The ticket is not off sale";
    RefundAsked => "refund_asked", 409, "You have already requested this refund; a decision is pending";
    RefundRefused => "refund_refused", 409, "You have already requested this refund, and it was refused";
    RefundNotAsked => "refund_not_asked", 409, "The order has no undecided refund request";
    RefundNotFound => "refund_not_found", 404, "Not Found", "The order has no such refund";
    RefundTooLarge { .. } => "refund_too_large", 409, "The amount is more than what is left to refund",
        "The amount is above what is left of the order; see `refundable`";
    AlreadyRefunded { .. } => "already_refunded", 409, "This ticket was refunded, or is being refunded";
    RefundFailed { .. } => "refund_failed", 409,
        "A refund of this and other tickets has failed; an operator has to retry that one",
        "A failed refund covers these and other tickets; see `refundId`";
    RefundDeadlinePassed { .. } => "refund_deadline_passed", 409, "The show's deadline for refunds has passed",
        "The show accepts no more refund requests; see `refundsEndAt`";
    AlreadyAdmitted { .. } => "already_admitted", 409, "The holder of this ticket was already admitted";
    GateNotFound => "gate_not_found", 404, "Not Found", "There is no such gate, or the token is wrong";
    GateRevoked => "gate_revoked", 403, "This gate's link was revoked",
        "The gate's link was revoked, or its seller is banned";
    OtherShow { .. } => "other_show", 409, "This ticket is for another show";
    OtherGate { .. } => "other_gate", 409, "This ticket is for another gate",
        "The gate does not admit the ticket's category. An add-on needs a gate that names it";
    ScanUndone => "scan_undone", 409, "This scan was undone";
    NotAdmitted { .. } => "not_admitted", 409, "This ticket is not used, or another scan has used it";
    ShowNotFound => "show_not_found", 404, "Not Found", "There is no such show, or it is another user's draft";
    CategoryNotFound => "category_not_found", 404, "Not Found", "The show has no such category";
    SeatTaken { .. } | InvalidSegment { fault: SegmentFault::SeatTaken { .. }, .. } => "seat_taken", 409,
        "This seat of the show already has a ticket", "Another ticket of the show has this seat";
    ShowIsOrganised { .. } => "show_is_organised", 409,
        "This show has an organiser, and only the organiser can list its tickets";
    ShowExists { .. } => "show_exists", 409, "Another show with this name, venue and start is already listed";
    CategoryExists { .. } => "category_exists", 409, "The show already has a category of this name";
    ProductionNotFound => "production_not_found", 404, "There is no production with this id";
    OtherOrganisersProduction => "production_not_yours", 403, "This production belongs to another organiser";
    NotDraft => "show_not_draft", 409, "Only a draft can be deleted; a published show can be cancelled";
    TooMany { what: Bound::Exchanges, .. } => "too_many_exchanges", 409, "This order has exchanged too many tickets";
    TooMany { what: Bound::Names, .. } => "too_many_names", 409, "The show was renamed too often";
    TooMany { what: Bound::Dates, .. } => "too_many_dates", 409,
        "The production has too many coming dates to change them at once";
    TicketRequired => "ticket_required", 409, "An add-on is sold only with a ticket for its show",
        "An add-on needs a ticket of its show, in the same order or already the buyer's";
    TooMany { what: Bound::SharingCategories, .. } => "too_many_standing_categories", 409,
        "A show with a capacity has at most `max` standing categories, apart from add-ons";
    CategoryInUse { .. } => "category_in_use", 409, "Buyers hold tickets of this category, or wait for them";
    DateRejects { .. } => "date_rejects_change", 409,
        "The date `showId` rejects the change with `cause`; no date has changed";
    OrganiserNotApproved => "organiser_not_approved", 403, "An operator has to approve you before you can create shows";
    CapacityTooLow { .. } => "capacity_too_low", 409, "More tickets are locked or sold than the new capacity";
    ManagedByShow { .. } => "managed_by_show", 409, "This ticket is managed through its show and category";
    NotOnSale { reason: Closed::Draft, .. } => "show_not_published", 409, "The show is not published";
    NotOnSale { reason: Closed::NotStarted { .. }, .. } => "sale_not_started", 409, "The sale has not started";
    NotOnSale { reason: Closed::Suspended, .. } => "sale_suspended", 409, "The sale of this show is suspended",
        "The show's sale is suspended after a restore";
    CounterPriceChanged { .. } => "counter_price_changed", 409, "A price has changed; check the total before you issue";
    AddressNotCorrectable => "address_not_correctable", 409,
        "This order was bought with an account, or with tickets of other sellers; only its buyer or an operator can change the address";
    DisputeOpen => "dispute_open", 409, "Wait for the dispute's decision, or the buyer may get the money twice",
        "A disputed payment cannot be paid back in another way";
    RefundSent => "refund_sent", 409, "Only a refund that is owed or has failed can be withdrawn";
    NothingToCorrect => "nothing_to_correct", 409,
        "The order has no receipt, or no answer or name that its receipt prints";
    NotOnInvoice => "not_on_invoice", 409,
        "Only an order on invoice, or a confirmed bank transfer, can be ended as not paid";
    RefundsOwed => "refunds_owed", 409, "Your buyers still wait for refunds. Erase the account once they have them";
    RefundNotFailed => "refund_not_failed", 409, "Only a refund that has failed can be paid in another way";
    NotOnSale { reason: Closed::Cancelled, .. }
    | Transfer(TransferRefusal::Ticket { obstacle: Obstacle::ShowCancelled, .. }) => "show_cancelled", 409,
        "This event is cancelled";
    AllHeld { .. } => "all_held", 409, "Other buyers hold the remaining tickets; some may be released soon";
    SoldOut { .. } => "sold_out", 409, "Fewer tickets are left than you asked for";
    NoAdjacentSeats { .. } => "no_adjacent_seats", 409, "That many seats are not free side by side";
    AboveMaxPrice { .. } => "above_max_price", 409, "The remaining tickets cost more than your highest price";
    BuyerLimit { .. } => "buyer_limit", 409, "The order would exceed the show's limit for one buyer";
    AddOnLimit { .. } => "add_on_limit", 409, "The order would exceed an add-on's limit for one buyer";
    StockAvailable => "stock_available", 409, "These tickets are available; you can buy them now";
    TicketChanged { .. } | Listing(ListingRefusal::Changed { .. }) => "ticket_changed", 409,
        "The show, date or seat has changed; check it, and pay again if you still want it";
    NothingToPay { .. } => "nothing_to_pay", 409, "The order is free of charge; confirm it without a payment";
    PaymentRequired { .. } => "payment_required", 409, "The order is not free of charge; pay for it";
    AccountRequired => "account_required", 403, "Guests cannot do this; create an account first";
    VerifiedAccountRequired => "verified_account_required", 403, "This needs an account with a confirmed email address";
    NotAGuest => "not_a_guest", 409, "This is only for guests; an account is changed by its owner";
    EmailRequired => "email_required", 400, "Give an email address for your tickets",
        "A guest must send `email` with the payment";
    EmailNotProven => "email_not_proven", 403, "Open a fresh link from \"Find my tickets\" first";
    GuestHasOrder { .. } => "guest_has_order", 409, "A guest has one open order at a time; pay or cancel it first",
        "A guest has one live order at a time; see `orderId`";
    ShowsNotReady => "shows_not_ready", 409, "Existing tickets are still being assigned to their shows";
    Transfer(TransferRefusal::NotFound) => "transfer_not_found", 404, "This link is incomplete or unknown";
    Transfer(TransferRefusal::Used) => "transfer_used", 409, "These tickets have already been accepted";
    Transfer(TransferRefusal::Expired) => "transfer_expired", 409,
        "This link has expired; ask the sender for a new one";
    Transfer(TransferRefusal::Cancelled) => "transfer_cancelled", 409,
        "This link was cancelled; ask the sender about it";
    Transfer(TransferRefusal::Own) => "own_transfer", 409, "These are your own tickets; send the link to your friend";
    Transfer(TransferRefusal::ResaleNotFound) => "resale_not_found", 404, "This ticket is not listed for resale";
    Transfer(TransferRefusal::PriceTooHigh { .. }) => "resale_price_too_high", 409,
        "You cannot ask for more than you paid", "The price is above what the reseller has paid; see `priceMax`";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::NotHolder, .. }) => "not_holder", 409,
        "You do not hold this ticket";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Admitted, .. }) => "ticket_admitted", 409,
        "This ticket has already been used";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Offered, .. }) => "ticket_offered", 409,
        "This ticket is being sent to somebody; take it back first";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Listed, .. }) => "ticket_listed", 409,
        "This ticket is listed for resale; withdraw the listing first";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Resold, .. }) => "ticket_resold", 409,
        "This ticket has been resold";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Transferred, .. }) => "ticket_transferred", 409,
        "This ticket was transferred, so its first code is void and it cannot be resold or exchanged";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Refunded, .. }) => "ticket_refunded", 409,
        "This ticket was refunded, or is being refunded";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Closed, .. }) => "transfer_closed", 409,
        "Tickets for this event can no longer be transferred or resold";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::ResaleForbidden, .. }) => "resale_forbidden", 409,
        "The organiser does not allow resale";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::NotCaptured, .. }) => "charge_not_captured", 409,
        "Your payment is still being processed; try again later";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Disputed, .. }) => "charge_disputed", 409,
        "The payment for this ticket is disputed, so it cannot be resold or exchanged";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::ChargeTooOld, .. }) => "charge_too_old", 409,
        "The payment is more than 180 days old, so it cannot be refunded for a resale";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::NothingPaid, .. }) => "nothing_paid", 409,
        "This ticket was free, or its price was refunded, so it cannot be resold";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::BoxOffice, .. }) => "paid_at_box_office", 409,
        "This ticket was paid at the box office, so it cannot be resold";
    Transfer(TransferRefusal::AddOnUnavailable { .. }) => "add_on_unavailable", 409,
        "The new date has no free add-on of the same name. Leave the add-on on its date, or refund it";
    Transfer(TransferRefusal::OtherProduction) => "other_production", 409,
        "Choose a date of the same event, in the same currency",
        "An exchange needs a date of the same production, in the same currency";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Exchanged, .. }) => "ticket_exchanged", 409,
        "This ticket was exchanged for another";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::RefundedInOrder, .. }) => "refunded_in_order", 409,
        "This seat was refunded in the same order; choose other seats";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::SentBySeller, .. }) => "sent_by_seller", 409,
        "The seller sends this ticket, so it cannot be passed on or scanned here";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::IsListing, .. }) => "ticket_is_listing", 409,
        "This ticket is a resale; only its reseller can withdraw it";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Migrating, .. }) => "resale_not_ready", 409,
        "This is not available during an upgrade; try again in a few minutes";
    Room(RoomRefusal::NotFound) => "room_not_found", 404, "This show has no waiting room";
    Room(RoomRefusal::PassRequired { .. }) => "pass_required", 403,
        "This show is sold through a waiting room; join it first";
    Room(RoomRefusal::PassHasOrder { .. }) => "pass_has_order", 409,
        "You have an open order for this show; pay or cancel it first", "The pass already has the live order `orderId`";
    Room(RoomRefusal::NotYourTurn) => "not_your_turn", 409, "It is not your turn yet",
        "The waiting room has not called the token's rank yet";
    Room(RoomRefusal::Full) => "room_full", 409, "It is your turn, but the shop is full; you keep your turn",
        "The rank was called, but the waiting room issues no pass at the moment";
    Room(RoomRefusal::TurnMissed) => "turn_missed", 409, "Your turn is over; join the waiting room again",
        "The rank was called too long ago, or its pass has expired";
    Room(RoomRefusal::RankUsed) => "rank_used", 409, "This place in the waiting room has been used; join it again";
    Room(RoomRefusal::ForeignToken) => "foreign_token", 403,
        "This place in the waiting room belongs to another account";
    Room(RoomRefusal::AccountTooNew { .. }) => "account_too_new", 403,
        "Your account was created too late for this sale";
    Room(RoomRefusal::StaleAdvance) => "stale_advance", 409, "The waiting room has moved on",
        "Another advance of the waiting room came first";
    Organiser(OrganiserRefusal::SellerNotApproved) => "seller_not_approved", 403,
        "Only approved accounts sell in this shop; ask its operator for approval";
    Organiser(OrganiserRefusal::KeyForOther) => "key_for_other_organiser", 403,
        "This API key was created for another organiser";
    Organiser(OrganiserRefusal::NotOnStaff) => "not_on_staff", 403, "You are not on this organiser's staff";
    Organiser(OrganiserRefusal::AddressNotConfirmed) => "address_not_confirmed", 403,
        "Confirm your new address first, with the link that your account sends";
    Organiser(OrganiserRefusal::RoleTooLow) => "role_too_low", 403,
        "Your role on this organiser's staff does not allow this";
    Organiser(OrganiserRefusal::InvitationNotFound) => "invitation_not_found", 404,
        "This invitation was withdrawn, or replaced by a newer one",
        "The organiser has no such invitation or member of staff";
    Organiser(OrganiserRefusal::InvitationExpired) => "invitation_expired", 410,
        "This invitation has expired; ask the organiser for a new one";
    Organiser(OrganiserRefusal::InvitationUsed) => "invitation_used", 410, "This invitation was already used";
    Organiser(OrganiserRefusal::InvitationForOther) => "invitation_for_other", 403,
        "This invitation was sent to another address; sign in with that one";
    Organiser(OrganiserRefusal::AlreadyStaff) => "already_staff", 409, "This account already works for the organiser";
    Organiser(OrganiserRefusal::TooManyStaff { .. }) => "too_many_staff", 409,
        "The staff is full; remove a member or an invitation first";
    Organiser(OrganiserRefusal::TooManyOrganisers { .. }) => "too_many_organisers", 409,
        "You are on the staff of too many organisers; leave one first";
    Organiser(OrganiserRefusal::TooManyEmails { .. }) => "too_many_invitations", 429,
        "Too many invitations and confirmations were sent today; retry tomorrow";
    Organiser(OrganiserRefusal::HasSoldShow { .. }) => "organiser_has_sales", 409,
        "The account has sold tickets for a coming show; cancel the show, or wait until it is over",
        "The account organises the coming show `showId`, which has sold tickets";
    Payout(PayoutRefusal::ExceedsDue) => "payout_exceeds_due", 409,
        "The amount is more than what is due to the seller, or nothing is due";
    Payout(PayoutRefusal::InProgress) => "payout_in_progress", 409, "A transfer to this seller is in progress";
    Payout(PayoutRefusal::Paused) => "payouts_paused", 409,
        "Payouts are paused, or transfers are being compared after a restore";
    Payout(PayoutRefusal::AccountNotReady) => "payout_account_not_ready", 409,
        "The seller has no account that can receive a transfer";
    Payout(PayoutRefusal::Exists) => "payout_exists", 409, "The seller has a payout with this reference";
    Payout(PayoutRefusal::Off) => "payouts_off", 409, "This shop does not pay sellers out";
    Payout(PayoutRefusal::Updating) => "balances_updating", 409,
        "Balances are following the change of a show; retry in a moment";
    Payout(PayoutRefusal::TooManyAccounts) => "too_many_payout_accounts", 409,
        "The country was changed too often; the shop's operator can pay by hand";
    Payout(PayoutRefusal::BalanceOpen) => "balance_open", 409, "The account still has a balance, or a ticket to send";
    Payout(PayoutRefusal::DeliveryMissed) => "delivery_missed", 409,
        "It is too late to send these tickets, because the buyer is refunded";
    Payout(PayoutRefusal::OperatorDecides) => "operator_decides", 409,
        "Only the shop's operator can refuse a refund of a ticket that its seller sends, or of a loose one after its start";
    Payout(PayoutRefusal::EventFixed) => "event_fixed", 409,
        "A sold ticket that its seller sends keeps the name of its event, and needs a start";
    Payout(PayoutRefusal::SellsAfterStart) => "delivery_after_start", 400,
        "A ticket that its seller sends cannot stay on sale after the start";
    Price(PriceRefusal::NotAvailable(_)) => "price_not_available", 409,
        "The price needs another code, is outside its period, or has reached its limit; see `reason`";
    Price(PriceRefusal::IncompleteSet { .. }) => "incomplete_set", 409,
        "The tickets of a set are sold and exchanged together; see `setOf`";
    SlotClosed => "slot_closed", 409, "This time of entry is closed";
    Price(PriceRefusal::LimitTooLow { .. }) | Discount(DiscountRefusal::LimitTooLow { .. }) => "limit_too_low", 409,
        "The limit is below the tickets held and sold with a code",
        "The limit is below the number of tickets that are locked or sold at the price, or with a code";
    Discount(DiscountRefusal::NotFound) => "discount_not_found", 404, "There is no such discount";
    Discount(DiscountRefusal::CodeExists { .. }) => "code_exists", 409,
        "You already have this code; it is free again if it has ended and no ticket has it";
    Discount(DiscountRefusal::TotalTooSmall { .. }) => "price_too_small", 400,
        "With this discount, the total is below the minimum that cards can be charged",
        "The price is below the minimum that cards can be charged";
    TooMany { what: Bound::DiscountCodes, .. } => "too_many_codes", 409,
        "You would have too many discount codes; those that have ended count too";
    TooMany { what: Bound::Discounts, .. } => "too_many_discounts", 409,
        "You have too many discounts; those that have ended count too";
    TooMany { what: Bound::HiddenQuestions, .. } => "too_many_questions", 409,
        "Too many questions were removed; change this one instead";
    Answer(AnswerRefusal::Required { .. }) => "answers_required", 409, "Answer the required questions first",
        "The show's required questions in `missing` have no answer";
    Answer(AnswerRefusal::Closed { .. }) => "answers_closed", 409,
        "Transfers have ended, so only the organiser can change this";
    Bank(BankRefusal::NotPermitted) => "bank_transfers_not_permitted", 403,
        "The shop's operator has not allowed this organiser to take bank transfers";
    Bank(BankRefusal::NotAvailable(_)) => "bank_transfer_not_available", 409,
        "The order cannot be paid by bank transfer; see `reason`";
    Bank(BankRefusal::Awaited) => "awaits_bank_transfer", 409, "An order waits for its bank transfer";
    Bank(BankRefusal::RepaymentDue) => "repayment_due", 409,
        "The money of this order is to be repaid; set that amount to 0 before you confirm it";
    Bank(BankRefusal::Repaid) => "already_repaid", 409,
        "The money of this order was returned; send paidAgain if it has come again";
    Bank(BankRefusal::LargeAmount) => "large_amount", 409,
        "This is over three times the order's total; send largeAmount if it is right";
    Listing(ListingRefusal::SplitNotAllowed { .. }) => "split_not_allowed", 400,
        "The seller does not sell this number of these tickets",
        "The listing of `ticketId` sells only one of the `quantities`";
    Listing(ListingRefusal::NoLine { .. }) => "no_line", 409, "Tickets that are listed together have no line";
    Listing(ListingRefusal::FaceValueRequired) => "face_value_required", 400, "This shop requires the face value";
    Listing(ListingRefusal::AboveFaceValue { .. }) => "above_face_value", 400,
        "In this shop, the price cannot be above the face value";
    Listing(ListingRefusal::Barred { .. }) => "withdrawn_by_operator", 409,
        "The shop's operator has withdrawn this ticket, and has to allow it again first";
    Listing(ListingRefusal::ShowMerged { .. }) => "show_merged", 409, "This event was merged into another",
        "The show was merged into the show `showId`";
    Listing(ListingRefusal::ShowBegun { .. }) => "show_begun", 409, "The show has begun";
    Season(SeasonRefusal::NotFound) => "season_not_found", 404, "There is no such season";
    Season(SeasonRefusal::InUse) => "season_in_use", 409,
        "The season has orders, so its dates are fixed; move or cancel a date, or add a season of one date";
    Season(SeasonRefusal::Over) => "season_over", 409, "All dates of the season have begun or are cancelled";
    Season(SeasonRefusal::RoomActive) => "season_room_active", 409,
        "The season is not on sale while one of its dates has a waiting room";
    Season(SeasonRefusal::TotalChanged { .. }) => "season_total_changed", 409, "The total has changed",
        "A price has changed, or a date has begun or is cancelled; see `total`";
    Season(SeasonRefusal::SeatNotInSeason { .. }) => "seat_not_in_season", 409,
        "The season does not sell this seat on all its dates";
    Season(SeasonRefusal::RenewalsOnly { .. }) => "renewals_only", 409, "For now, only holders can renew their seats",
        "Only renewals are sold before `until`";
    Season(SeasonRefusal::RenewalOver) => "renewal_over", 409, "The time for renewals has ended";
    Season(SeasonRefusal::NotRenewable) => "not_renewable", 409,
        "The order gives no right to one of these seats, or has been renewed for it";
    Season(SeasonRefusal::Renewable { .. }) => "seat_renewable", 409, "The holder of a seat can still renew it",
        "The holders of `ticketIds` can still renew them; send those as `overrideRenewals` to take them";
    Season(SeasonRefusal::RenewableTaken { .. }) => "renewable_seats_taken", 409,
        "Seats of the holders are held or sold, so they could not renew them",
        "The `seats` of holders are locked or sold";
    Season(SeasonRefusal::TooManyTaken { .. }) => "too_many_taken", 409,
        "The dates have sold too many tickets for a renewal to begin";
    Season(SeasonRefusal::TooManySeasons { .. }) => "too_many_seasons", 409, "A date would be in too many seasons";
    Season(SeasonRefusal::TooManyCards { .. }) => "too_many_cards", 409, "This seat has had too many cards";
    Season(SeasonRefusal::HasDate) => "date_in_season", 409, "Remove this date from its season first";
    NotAsExpected { .. } => "not_as_expected", 409, "The tickets or the amount have changed, so nothing was done",
        "The tickets or the amount differ from `expected`; see `amount` and `ticketCount`";
    Invalid { .. } | InvalidSegment { .. } | StartInPast | Bank(BankRefusal::Invalid(_))
    | Listing(ListingRefusal::Invalid(_))
    | Season(SeasonRefusal::Invalid(_))
    | Organiser(OrganiserRefusal::InvalidProfile(_))
    | Answer(AnswerRefusal::NotAsked { .. } | AnswerRefusal::InvalidValue { .. } | AnswerRefusal::TooLong)
    | Discount(DiscountRefusal::InvalidPercent | DiscountRefusal::InvalidCodes | DiscountRefusal::InvalidUntil)
    | Discount(DiscountRefusal::InvalidCode { .. } | DiscountRefusal::UnknownCode { .. })
    | Price(PriceRefusal::InvalidPeriod { .. } | PriceRefusal::InvalidCode { .. } | PriceRefusal::InvalidTaxRate)
    | Price(PriceRefusal::MayBeRenamed { .. } | PriceRefusal::InvalidSet { .. }) => "invalid", 400, "Invalid value",
        "The value of `field` is missing, malformed or out of bounds";
}

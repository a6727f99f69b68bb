//! The results of commands: their effect, or the reason of a refusal.

use serde::{Deserialize, Serialize};

pub use crate::answer_refusal::AnswerRefusal;
pub use crate::bank_refusal::{BankField, BankObstacle, BankRefusal};
pub use crate::discount_refusal::DiscountRefusal;
use crate::id::{
    ApiKeyId, CategoryId, OrderId, PaymentId, PlaceId, RequestId, SessionId, ShowId, TicketId, UserId, WebhookId,
};
use crate::listing::TicketChange;
pub use crate::listing_refusal::{ListingField, ListingRefusal};
use crate::money::Currency;
pub use crate::organiser_refusal::{OrganiserRefusal, ProfileField};
pub use crate::payout_refusal::PayoutRefusal;
pub use crate::price_refusal::{PriceRefusal, Unavailable};
pub use crate::room_refusal::RoomRefusal;
pub use crate::season_refusal::{NamedSeat, SeasonField, SeasonRefusal};
pub use crate::transfer_refusal::{Obstacle, TransferRefusal};

/// The decision about a command.
pub type Settled = Result<Reply, Refusal>;

/// The outcome of one command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    pub settled: Settled,
    /// The log index of the decision. A replayed outcome has that of an earlier entry.
    pub decided_at: u64,
    /// Whether the outcome was recorded for an earlier request with the same key.
    pub replayed: bool,
}

/// The outcomes of one entry, in the order of its commands.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Applied {
    pub index: u64,
    /// Ledger time after the entry.
    pub time_ms: u64,
    pub outcomes: Vec<Outcome>,
    /// The number of events that the entry emitted.
    pub events: u32,
}

/// The effect of a command. It contains only ids: the rest is read at the index of the decision.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    Done,
    /// Nothing had to be changed.
    Unchanged,
    SignedIn {
        user: UserId,
        session: SessionId,
        epoch: u32,
    },
    Ticket {
        ticket: TicketId,
        version: u64,
    },
    /// One result for each requested ticket. `false` if the ticket existed already.
    Tickets(Vec<Result<(TicketId, bool), Refusal>>),
    Order {
        order: OrderId,
        version: u64,
    },
    Payment {
        payment: PaymentId,
        order: OrderId,
    },
    Request {
        user: UserId,
        request: RequestId,
        expires_ms: u64,
    },
    Webhook {
        webhook: WebhookId,
    },
    Place {
        place: PlaceId,
        ticket: TicketId,
        version: u64,
    },
    ApiKey {
        key: ApiKeyId,
    },
    Show {
        show: ShowId,
        version: u64,
    },
    Category {
        category: CategoryId,
        version: u64,
    },
    /// The numbers of seats that were added, and that the show had already.
    Seats {
        added: u32,
        existing: u32,
    },
    Transfer {
        transfer: crate::id::TransferId,
    },
    Refund {
        refund: crate::id::RefundId,
        order: OrderId,
    },
    Gate {
        gate: crate::id::GateId,
    },
    /// For each uploaded scan, the reason why it would have been rejected, if there is one.
    Conflicts(Vec<Option<Refusal>>),
    /// A job has begun. `version` is the show's.
    ShowJob {
        show: ShowId,
        job: crate::id::JobId,
        version: u64,
    },
    Organiser {
        organiser: UserId,
    },
    /// The guest who has an order now. Since version 8 of the cluster.
    Holder {
        user: UserId,
    },
    /// A change of all dates, of which these have kept a value of their own. Since version 8 of the cluster.
    KeptDates {
        reply: Box<Reply>,
        dates: Vec<ShowId>,
    },
    Payout {
        payout: crate::id::PayoutId,
        amount_minor: u64,
    },
    Discount {
        organiser: UserId,
        discount: crate::id::DiscountId,
    },
    Season {
        season: crate::id::SeasonId,
        version: u64,
    },
}

impl Reply {
    pub(crate) fn with_kept(self, dates: Vec<ShowId>) -> Reply {
        if dates.is_empty() { self } else { Reply::KeptDates { reply: Box::new(self), dates } }
    }

    /// Returns the reply for the show that the command has named, and the dates that have kept their own values.
    pub fn split_kept(&self) -> (&Reply, &[ShowId]) {
        if let Reply::KeptDates { reply, dates } = self { (reply, dates) } else { (self, &[]) }
    }
}

/// The field with the invalid input.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Field {
    Email,
    Password,
    Title,
    Price,
    Currency,
    ExternalId,
    Details,
    SaleEnds,
    Tickets,
    Token,
    IdempotencyKey,
    Policy,
    PublicKey,
    Lineage,
    IntentId,
    Failure,
    Upto,
    TokenHash,
    Url,
    Secret,
    EventTypes,
    Version,
    TimeZone,
    Name,
    Venue,
    Starts,
    Doors,
    SaleStarts,
    Description,
    RefundRule,
    TicketsPerBuyer,
    Picture,
    Prices,
    PriceName,
    Capacity,
    Segments,
    Quantity,
    Categories,
    Amount,
    Message,
    RefundsUntil,
    /// The name, venue and start of a show that is to be moved.
    Move,
    /// The street address of a venue.
    Street,
    Ends,
    /// An order that staff confirm.
    Order,
    /// The way in which its buyer has paid.
    Method,
    PaymentMethods,
    Questions,
    /// The days of a category.
    Days,
    /// The length of a show, which a day of one of its categories exceeds.
    NamedDay,
    /// The two sides of an exchange, of which only one is an add-on.
    AddOn,
    /// The categories of a gate.
    GateCategories,
    /// The first day of a show, from which the days of locked or sold tickets count.
    FirstDay,
    /// The time of a category's entry.
    Slot,
    /// The closing of a category that is no slot.
    Closed,
    /// The start of a show, which is after one of its slots or more than a day before.
    SlotStart,
    /// The end of a show with slots, which would last several days.
    SlotDays,
    /// The start of a move, with which every ticket would keep its time.
    SlotMove,
}

/// What is wrong with a segment of a seating plan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SegmentFault {
    /// It has no seats, or more than [`SEGMENT_SEATS_MAX`](crate::limits::SEGMENT_SEATS_MAX).
    Length,
    /// The show has no such category, or it is a standing one.
    Category,
    /// A seat's label is empty, or a label is too long or has hidden characters.
    Label,
    /// The best position is not in the segment.
    Best,
    /// The show, or an earlier part of the request, has this seat.
    SeatTaken { section: String, row: String, seat: String },
    /// The show has no segment of this number.
    Unknown,
    /// It has points, but not one for each seat.
    Points,
    /// The point of this seat is outside the plan.
    Outside { seat: String },
}

/// Why an organised show sells nothing at the moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Closed {
    Draft,
    NotStarted {
        sale_starts_ms: u64,
    },
    Ended,
    /// The organiser is banned or erased.
    Organiser,
    Cancelled,
    /// A restore has undone the show's cancellation, and an operator has to decide.
    Suspended,
}

/// The things whose number is bounded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Bound {
    ServiceKeys,
    Webhooks,
    /// Open requests of one user for one purpose.
    Requests,
    /// Users who watch a ticket.
    Watchers,
    /// Tickets that a user watches.
    Watches,
    /// Places in the line for a ticket.
    Line,
    /// A user's places in lines.
    Places,
    /// A user's API keys.
    ApiKeys,
    /// Tickets that a seller has listed.
    Listings,
    /// An organiser's shows.
    Shows,
    /// A show's categories.
    Categories,
    /// A show's seats.
    Seats,
    /// A guest's orders.
    GuestOrders,
    /// A user's open transfers and resales.
    Offers,
    /// An order's refunds.
    Refunds,
    /// A door's gates.
    Gates,
    /// The undone admissions of a ticket.
    Undos,
    /// A show's moves.
    Moves,
    /// An organiser's messages to the buyers of a show.
    Messages,
    /// A show's sections.
    Sections,
    /// The earlier names of a show.
    Names,
    /// The coming dates that one command changes.
    Dates,
    /// The tickets that one order has exchanged.
    Exchanges,
    /// The removed questions of a show.
    HiddenQuestions,
    /// The codes of an organiser's discounts.
    DiscountCodes,
    /// An organiser's discounts.
    Discounts,
    /// The standing categories of a show with a capacity.
    SharingCategories,
}

/// The reason why a command did nothing. Each has one stable code (see [`Refusal::code`]).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// The caller is not signed in, the session has ended, or its epoch is old.
    NotSignedIn,
    /// The user is banned.
    Banned,
    /// The actor's role does not allow this.
    Forbidden,
    /// The entity belongs to another user.
    NotOwner,
    TicketNotFound {
        ticket: TicketId,
    },
    OrderNotFound,
    PaymentNotFound,
    UserNotFound,
    /// The request is unknown, used or expired.
    RequestNotFound,
    KeyNotFound,
    WebhookNotFound,
    PlaceNotFound,
    /// A value is missing, too long, too large or malformed.
    Invalid {
        field: Field,
    },
    EmailInUse,
    /// The cluster already had its first operator.
    BootstrapClaimed,
    /// The token is wrong.
    BootstrapRefused,
    TooMany {
        what: Bound,
        max: u32,
    },
    /// The entity does not have the version that the caller named.
    VersionMismatch {
        version: u64,
    },

    /// Another user's lock holds the ticket. It ends at `deadline_ms`, unless it is extended.
    TicketReserved {
        ticket: TicketId,
        deadline_ms: u64,
    },
    /// The caller's own order holds the ticket.
    TicketReservedByYou {
        ticket: TicketId,
        order: OrderId,
    },
    TicketSold {
        ticket: TicketId,
    },
    TicketWithdrawn {
        ticket: TicketId,
    },
    /// The ticket's end of sale has passed.
    SaleEnded {
        ticket: TicketId,
    },
    /// The seller is banned.
    SellerBanned {
        ticket: TicketId,
    },
    OwnTicket {
        ticket: TicketId,
    },
    /// The price differs from the one that the buyer saw. `seen_minor` is the price that they named, or `None` if they
    /// named a version of the ticket.
    PriceChanged {
        ticket: TicketId,
        seen_minor: Option<u64>,
        price_minor: u64,
        currency: Currency,
        version: u64,
    },
    CurrenciesDiffer,
    TooManyTickets {
        max: u32,
    },
    TooManyLocks {
        max: u32,
    },
    /// Too many of the user's locks expired unpaid.
    CoolingDown {
        until_ms: u64,
    },
    /// A locked or sold ticket cannot be edited.
    TicketNotEditable {
        ticket: TicketId,
    },
    /// The ticket is free, and needs no line.
    TicketAvailable {
        ticket: TicketId,
    },
    /// The line for the ticket is closing.
    LineClosed {
        ticket: TicketId,
    },

    OrderExpired {
        order: OrderId,
    },
    OrderCancelled {
        order: OrderId,
    },
    OrderComplete {
        order: OrderId,
    },
    /// The order waits for the bank.
    PaymentInProgress {
        order: OrderId,
    },
    ExtensionsUsedUp {
        max: u32,
    },
    AttemptsUsedUp {
        max: u32,
    },
    /// The result belongs to an older grant of the lock.
    StaleFence,
    /// The payment's status does not allow this record.
    PaymentConflict,
    NotRefundable {
        order: OrderId,
    },

    /// The key was used for another request.
    IdempotencyKeyReused,
    TooManyIdempotencyKeys {
        max: u32,
    },
    /// The broker has been away for so long that no new lock is granted.
    OutboxFull,
    /// The entry has more commands than allowed.
    EntryTooLarge,
    /// The cluster's version does not know the command yet. An operator has to raise it.
    VersionTooLow {
        needs: u8,
        version: u8,
    },
    /// All money of the order was returned.
    OrderRefunded {
        order: OrderId,
    },
    /// The ticket is on sale or belongs to a buyer, so it cannot be put on sale again.
    TicketNotWithdrawn {
        ticket: TicketId,
    },
    /// The buyer has asked for the money already, and has no decision yet.
    RefundAsked,
    /// An operator has rejected the buyer's request before.
    RefundRefused,
    /// There is no request for the money of the order that waits for a decision.
    RefundNotAsked,
    /// A holder was admitted with this ticket before.
    AlreadyAdmitted {
        ticket: TicketId,
        admitted_ms: u64,
        gate: String,
    },

    ShowNotFound,
    CategoryNotFound,
    /// Another ticket of the show has this seat. It is named only to its own seller.
    SeatTaken {
        ticket: Option<TicketId>,
    },
    /// A loose ticket has the name, venue and start of an organised show.
    ShowIsOrganised {
        show: ShowId,
    },
    /// Another show with this name, venue and start is published or has tickets.
    ShowExists {
        show: ShowId,
    },
    /// The show has another category of this name.
    CategoryExists {
        category: CategoryId,
    },
    /// The policy requires an operator's approval to organise shows.
    OrganiserNotApproved,
    /// The capacity is below the number of locked and sold tickets.
    CapacityTooLow {
        taken: u32,
    },
    /// `at` counts the request's segments from 0.
    InvalidSegment {
        at: u32,
        fault: SegmentFault,
    },
    /// The ticket's show and category decide this, or the ticket is ordered by quantity.
    ManagedByShow {
        ticket: TicketId,
        show: ShowId,
    },
    NotOnSale {
        show: ShowId,
        reason: Closed,
    },
    /// Organisers cannot buy at their own shows.
    OwnShow,
    /// Live locks, or parties on the waiting list, hold the stock that the party needs. In this refusal and the next
    /// two, `largest` is the largest party that can be seated now.
    AllHeld {
        largest: u32,
    },
    SoldOut {
        largest: u32,
    },
    /// Enough seats are free, but not side by side.
    NoAdjacentSeats {
        largest: u32,
    },
    /// The party can be seated only above its highest price, from `price_minor` on.
    AboveMaxPrice {
        price_minor: u64,
        currency: Currency,
    },
    /// The order would exceed the show's limit for one buyer, who already has `held` tickets.
    BuyerLimit {
        max: u32,
        held: u32,
    },
    /// The category can seat the party, so there is nothing to wait for.
    StockAvailable,
    /// The show, date or seat of locked tickets has changed. The next payment is accepted.
    TicketChanged {
        order: OrderId,
        changes: Vec<TicketChange>,
    },
    /// The order's total is 0: `ConfirmOrder` completes it.
    NothingToPay {
        order: OrderId,
    },
    /// The order's total is not 0.
    PaymentRequired {
        order: OrderId,
    },
    /// Guests cannot do this.
    AccountRequired,
    /// The show, or the guest's claim, needs an account with a verified address.
    VerifiedAccountRequired,
    /// The guest has not given an address yet.
    EmailRequired,
    /// The guest's session was not opened by the emailed link.
    EmailNotProven,
    /// A guest has one live order at a time.
    GuestHasOrder {
        order: OrderId,
    },
    Transfer(TransferRefusal),

    RefundNotFound,
    /// The amount is above what is left of the order's price.
    RefundTooLarge {
        left_minor: u64,
        currency: Currency,
    },
    /// The ticket was refunded, or is being refunded.
    AlreadyRefunded {
        ticket: TicketId,
    },
    /// A failed refund has reserved the money of these and other tickets.
    RefundFailed {
        refund: crate::id::RefundId,
    },
    /// The ticket's show accepts no more requests for a refund.
    RefundDeadlinePassed {
        ticket: TicketId,
        ended_ms: u64,
    },
    GateNotFound,
    /// The gate's link was revoked, or its seller is banned or erased.
    GateRevoked,
    /// The ticket is not for the show at whose door it was scanned.
    OtherShow {
        ticket: TicketId,
    },
    /// The scan is a retry of one that was undone.
    ScanUndone,
    /// The ticket is not used, or another scan than the named one has used it.
    NotAdmitted {
        ticket: TicketId,
    },
    /// Tickets and sales from before version 6 are still being assigned to their shows.
    ShowsNotReady,
    Room(RoomRefusal),
    /// Only a refund that has failed can be paid in another way.
    RefundNotFailed,
    Organiser(OrganiserRefusal),
    /// The buyer has an account, or tickets of other sellers, so an organiser cannot change their address.
    AddressNotCorrectable,
    /// A price differs from the one that the member of staff saw.
    CounterPriceChanged {
        price_minor: u64,
        currency: Currency,
    },
    /// The user has an account.
    NotAGuest,
    Price(PriceRefusal),
    ProductionNotFound,
    OtherOrganisersProduction,
    /// The new start of a published show has passed.
    StartInPast,
    /// Only a draft can be deleted.
    NotDraft,
    /// The category has locked or sold tickets, or parties wait for it.
    CategoryInUse {
        locked: u32,
        sold: u32,
    },
    /// Another date rejects a change that was meant for all, so none has changed.
    DateRejects {
        show: ShowId,
        starts_ms: u64,
        zone: Option<String>,
        cause: Box<Refusal>,
    },
    /// The payer's bank may still take the money back, so they must not be paid in another way.
    DisputeOpen,
    /// The provider has the refund, or may get it at any moment.
    RefundSent,
    NotOnInvoice,
    /// The seller's buyers still wait for money.
    RefundsOwed,
    Payout(PayoutRefusal),
    Answer(AnswerRefusal),
    Discount(DiscountRefusal),
    /// The order has no receipt, or neither an answer nor a name that a receipt prints.
    NothingToCorrect,
    /// The buyer of an add-on has no ticket of its show.
    TicketRequired,
    /// The gate does not admit the ticket's category.
    OtherGate {
        ticket: TicketId,
    },
    Bank(BankRefusal),
    /// The caller saw other tickets or another amount than these. Each is `None` if the action has none.
    NotAsExpected {
        amount: Option<(u64, Currency)>,
        ticket_count: Option<u32>,
    },
    /// The shop would be left without an administrator.
    LastAdministrator,
    /// The order would exceed an add-on's limit for one buyer, who already has `held` of it.
    AddOnLimit {
        category: CategoryId,
        max: u32,
        held: u32,
    },
    Listing(ListingRefusal),
    /// The organiser has closed the slot.
    SlotClosed,
    Season(SeasonRefusal),
}

impl From<ListingRefusal> for Refusal {
    fn from(refusal: ListingRefusal) -> Refusal {
        Refusal::Listing(refusal)
    }
}

impl From<Unavailable> for Refusal {
    fn from(reason: Unavailable) -> Refusal {
        Refusal::Price(PriceRefusal::NotAvailable(reason))
    }
}

impl From<DiscountRefusal> for Refusal {
    fn from(refusal: DiscountRefusal) -> Refusal {
        Refusal::Discount(refusal)
    }
}

impl Refusal {
    /// Returns the refusal of a ticket that cannot be transferred, resold, changed or used.
    pub fn of_ticket(ticket: TicketId, obstacle: Obstacle) -> Refusal {
        Refusal::Transfer(TransferRefusal::Ticket { ticket, obstacle })
    }
}

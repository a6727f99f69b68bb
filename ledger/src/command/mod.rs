//! The commands of the ledger. The rules of each are in a separate file under `commands/`.
//!
//! A command contains a caller's request, and their knowledge at that time. [`State::apply`](crate::State::apply)
//! decides about it. Every value that can be decoded gets an [`Outcome`](crate::outcome::Outcome), whatever it
//! contains.

mod actor;
mod arguments;
mod bank_transfers;
mod box_office;
mod category_edit;
mod details_edit;
mod discounts;
mod door;
mod edits;
mod expected;
mod listings;
mod payments;
mod payouts;
mod prices;
mod productions;
mod properties;
mod refunds;
mod seasons;
mod seat_maps;
mod shows;
mod table;
mod ticket_edit;

use serde::{Deserialize, Serialize};

use crate::entities::{
    ConsumerId, Dispute, Fence, LostChargeStatus, Operation, Policy, Progress, Provider, Quotas, Rank, Roles, RoomMode,
    RoomPace, RoomSecrets, RoomToken, Scopes, ShowDetails, ShowPolicy, Step, TicketDetails, TicketFields, Timing,
    TokenSpan,
};
use crate::event_type::EventType;
use crate::id::{ApiKeyId, CategoryId, OrderId, PaymentId, RequestId, SessionId, ShowId, TicketId, UserId, WebhookId};
use crate::money::{Currency, Decimal};
use crate::secret::Secret;
use crate::storage::tagged::NoFields;
use crate::version::{FIRST, Feature, Version};

pub use crate::entities::Service;
pub use actor::Actor;
pub use arguments::{NewAnswer, NewTicket, Seen, Wanted};
pub use bank_transfers::{BankMoneyFields, BankRequest, OrganiserFields};
pub use box_office::{
    Confirmation, Exchange, ExchangeFields, ExchangeStock, Issue, IssueFields, IssueItem, IssueStock, StaffOrder,
};
pub use box_office::{Import, ImportFields, ImportStock, ImportedOrder, ImportedTicket, LateBarcode, LatePrice};
pub use category_edit::{CategoryEdit, PriceEdit};
pub use details_edit::{DetailsEdit, TimingEdit};
pub use discounts::{CodeChange, DiscountChange, DiscountFields};
pub use door::{OfflineScan, Scanner};
pub use edits::{BankAccountEdit, BrandingEdit, Dates, Edit, EditFields, ProfileEdit, RoomEdit, WebhookEdit};
pub use expected::{Expected, MoneyAction};
pub use listings::{ListingChange, ListingCorrection};
pub use payments::PaymentFields;
pub use payouts::{
    AccountReport, ApprovalFields, PayoutPolicyChange, PayoutPolicyFields, PayoutReport, ReportedTransfer,
};
pub use prices::{CategoryFields, PriceTerms, PricedCategory};
pub use productions::{ChangeFields, DateDetails, MoveTerms, ShowChange};
pub(crate) use properties::AuditedEntity;
pub use properties::{Properties, Target};
pub use refunds::{
    ChargeReport, Claims, ListedDispute, ListedRefund, LostChargeReport, RefundPart, RefundResult, Rejection,
    ReportFields, ReportedRefund, ReportedState,
};
pub use seasons::{NewSeason, NewSeasonPrice, SeasonIssue, SeasonOrder, SeasonPlace};
pub use seat_maps::{PlannedSegment, SegmentPoints};
pub use shows::{NewCategory, NewLogo, NewPicture, NewSegment, OrderChoice, Party, Preference, WantedSeat};
pub use ticket_edit::TicketEdit;

/// One entry of the log: one or more commands, stamped with the leader's time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Batch {
    /// The leader's clock at the proposal, in milliseconds since the Unix epoch. Ledger time is the highest value so
    /// far.
    pub time_ms: u64,
    /// At most [`ENTRY_COMMANDS_MAX`](crate::limits::ENTRY_COMMANDS_MAX).
    pub commands: Vec<Submitted>,
}

/// A command, its caller, and their idempotency key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submitted {
    pub actor: Actor,
    pub idempotency: Option<IdempotencyKey>,
    pub command: Command,
}

impl Submitted {
    /// Returns the lowest cluster version that accepts the command from this actor.
    pub fn needs(&self) -> Version {
        let actor = match self.actor {
            Actor::ApiKey(_) => Feature::ApiKeys.since(),
            Actor::InLanguage { .. } => Feature::Languages.since(),
            Actor::ForOrganiser { .. } => Feature::NamedOrganisers.since(),
            _ => FIRST,
        };
        self.command.properties().needs.max(actor)
    }
}

/// A caller's key for a request, and the hash of the request. Keys are scoped to the user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdempotencyKey {
    /// 1 to 255 bytes.
    pub key: String,
    pub request_hash: u128,
}

/// All commands.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    // Users.
    /// Creates an account and its first session. Actor: anybody.
    SignUp {
        email: String,
        password_hash: Secret,
        /// A description by which the user recognises the session. Truncated if it is too long.
        agent: String,
    },
    /// Opens a session for a user whose password the proposer has checked under `epoch`. Actor: anybody.
    SignIn {
        user: UserId,
        epoch: u32,
        agent: String,
    },
    /// Ends this session or another one. Actor: the user.
    SignOut {
        session: SessionId,
    },
    /// Extends the session to its full lifetime from now. Actor: the user.
    RefreshSession,
    /// Changes the address. The new one is not verified yet. Actor: the user.
    ChangeEmail {
        email: String,
    },
    /// Changes the password, and ends the user's other sessions. This one continues under the new epoch. Actor: the
    /// user.
    ChangePassword {
        password_hash: Secret,
    },
    /// Requests an email for a user who has lost their password. Actor: anybody.
    RequestReset {
        user: UserId,
    },
    /// Sets a new password with an emailed link, which the proposer has checked. Ends all sessions. Actor: anybody.
    ResetPassword {
        user: UserId,
        request: RequestId,
        password_hash: Secret,
    },
    /// Requests an email that verifies the address. Actor: the user.
    RequestVerification,
    /// Verifies the address with an emailed link, which the proposer has checked. Actor: anybody.
    VerifyEmail {
        user: UserId,
        request: RequestId,
    },
    /// Makes the user an operator, once in the lifetime of a cluster. Actor: the user.
    ClaimOperator {
        /// SHA-256 of the token.
        token_hash: Secret<Vec<u8>>,
    },
    /// Sets a user's roles. Actor: operator-admin or the system.
    SetRoles {
        user: UserId,
        roles: Roles,
    },
    /// Ends the user's sessions, releases their locks, cancels their unpaid orders, and voids their authorised
    /// payments. Actor: operator-admin or the system.
    BanUser {
        user: UserId,
    },
    /// Ends a ban. Actor: operator-admin or the system.
    UnbanUser {
        user: UserId,
    },
    /// Erases the personal data. Orders remain. Actor: the user, operator-admin or the system.
    EraseUser {
        user: UserId,
    },

    // Tickets.
    /// Creates a ticket. Actor: a seller.
    CreateTicket(NewTicket),
    /// Creates up to [`BULK_TICKETS_MAX`](crate::limits::BULK_TICKETS_MAX) tickets, each with its own outcome. Actor: a
    /// seller.
    CreateTickets(Vec<NewTicket>),
    /// Superseded by `Edit` in version 9.
    /// Changes a ticket. Rejected if `version` is given and the ticket has another one. `None` as `details` leaves them
    /// unchanged. Actor: the ticket's seller.
    EditTicket {
        ticket: TicketId,
        title: String,
        price: Decimal,
        version: Option<u64>,
        details: Option<TicketDetails>,
    },
    /// Schedules a price. It takes effect at release, or at once if the ticket is free. `None` cancels it. Actor: the
    /// ticket's seller.
    SchedulePrice {
        ticket: TicketId,
        price: Option<Decimal>,
    },
    /// Takes a ticket off sale, or at its release if it is locked. Actor: the ticket's seller.
    WithdrawTicket {
        ticket: TicketId,
    },

    // Orders.
    /// Locks tickets of one currency, all or none. Actor: a user.
    PlaceOrder {
        tickets: Vec<Wanted>,
    },
    /// Cancels an order. Rejected if `version` is given and the order has another one. Actor: the order's user.
    CancelOrder {
        order: OrderId,
        version: Option<u64>,
    },
    /// Extends the lock of an order. Actor: the order's user.
    ExtendLock {
        order: OrderId,
    },
    /// Ends a live lock. Actor: operator-admin or the system.
    ReleaseLock {
        order: OrderId,
    },
    /// Joins the line for a ticket that another user holds. Actor: a user.
    JoinLine {
        ticket: TicketId,
    },
    /// Leaves the line for a ticket. Actor: a user.
    LeaveLine {
        ticket: TicketId,
    },
    /// Requests a message when the ticket's price changes. Actor: a user.
    WatchTicket {
        ticket: TicketId,
    },
    /// Ends the messages about a ticket's price. Actor: a user.
    UnwatchTicket {
        ticket: TicketId,
    },

    // Payments.
    /// Begins an attempt to pay, with the provider's token. Actor: the order's user.
    BeginPayment {
        order: OrderId,
        token: Secret,
    },
    /// Records the provider's id of the attempt, before it is confirmed. Actor: payments or the system, as for all
    /// commands below that name none.
    RecordIntent {
        payment: PaymentId,
        intent_id: String,
    },
    /// Records the page that the buyer has to visit before their bank decides (3-D Secure).
    RecordAction {
        payment: PaymentId,
        url: Secret,
    },
    /// Superseded by `RecordAuthorizedCharge` in version 8.
    /// Records that the provider holds the money. Completes the order, or requests a void.
    RecordAuthorized {
        payment: PaymentId,
        fence: Fence,
    },
    RecordDeclined {
        payment: PaymentId,
        failure: String,
    },
    RecordCaptured {
        payment: PaymentId,
    },
    RecordCaptureFailed {
        payment: PaymentId,
        failure: String,
    },
    RecordVoided {
        payment: PaymentId,
    },
    /// Superseded by `RefundLines` in version 6.
    /// Requests a refund. Actor: operator-admin or the system.
    RequestRefund {
        order: OrderId,
    },
    /// Superseded by `RecordMovements` in version 8.
    RecordRefunded {
        payment: PaymentId,
    },

    // Services and webhooks. Actor: operator-admin or the system.
    /// Publishes the public half of a service's signing key.
    RegisterServiceKey {
        service: Service,
        key_id: String,
        public_key: Vec<u8>,
    },
    RevokeServiceKey {
        key_id: String,
    },
    /// Registers an address for events, or changes one. `None` as `secret` keeps the current one. Without types, it
    /// receives all events.
    PutWebhook {
        webhook: Option<WebhookId>,
        url: Secret,
        secret: Option<Secret>,
        event_types: Vec<EventType>,
    },
    /// Removes a webhook. Actor: also the notifications service, if the receiver is gone.
    RemoveWebhook {
        webhook: WebhookId,
    },
    /// Withdraws the trust in sessions that a node's key has signed.
    RetireNodeKey {
        key_id: String,
    },

    // The cluster. Actor: the system.
    /// Ends due locks and drops old rows, at most `sweep_entries_max` of each kind.
    Tick,
    SetPolicy(Policy),
    /// Publishes the public half of a node's signing key.
    RegisterNodeKey {
        key_id: String,
        public_key: Vec<u8>,
    },
    /// Acknowledges that the stream has all events up to `upto`. Those past retention may be dropped.
    AckOutbox {
        upto: u64,
        /// How often the stream has lost events. If it equals the ledger's number, new events are acknowledged. If it
        /// is one higher, the stream has no events after `upto`, whatever was acknowledged before. With any other
        /// number the command is outdated, and changes nothing.
        losses: u32,
    },
    /// Sets the hash of the one-use token that appoints the first operator.
    SetBootstrapToken {
        /// SHA-256 of the token.
        token_hash: Secret<Vec<u8>>,
    },
    /// Continues a restored or recovered ledger under a higher lineage.
    RaiseLineage {
        lineage: u16,
    },
    /// Adds an operation on the cluster itself, made at a node's operator listener, to the audit. Changes nothing else.
    NoteOperation {
        operation: Operation,
        step: Step,
        /// The member that the operation concerns.
        node: Option<u64>,
        /// SHA-256 of the client's certificate.
        certificate: Option<[u8; 32]>,
    },
    /// Raises the version of the cluster. Actor: operator-admin or the system.
    RaiseVersion {
        to: Version,
        /// SHA-256 of the client's certificate.
        certificate: Option<[u8; 32]>,
    },

    // Since version 2 of the cluster.
    /// Like `CreateTicket`, with the time zone of the venue. Actor: a seller.
    ListTicket {
        new: NewTicket,
        timing: Timing,
    },
    /// Like `CreateTickets`, with time zones. Actor: a seller.
    ListTickets(Vec<(NewTicket, Timing)>),
    /// Superseded by `Edit` in version 9.
    /// Changes the given fields. The price changes only while the ticket is free. The other fields may be corrected
    /// while a buyer has it. Rejected if `version` is given and the ticket has another one. Actor: the ticket's seller.
    ReviseTicket {
        ticket: TicketId,
        title: Option<String>,
        price: Option<Decimal>,
        details: Option<TicketDetails>,
        timing: Option<Timing>,
        version: Option<u64>,
    },
    /// Puts a withdrawn or refunded ticket on sale again. Actor: the ticket's seller.
    RelistTicket {
        ticket: TicketId,
        price: Option<Decimal>,
    },
    /// Superseded by `RecordMovements` in version 8.
    /// Records that the provider has accepted the refund, but the money has not arrived. Actor: payments or the system,
    /// as for the commands up to `RecordFault`.
    RecordRefundPending {
        payment: PaymentId,
    },
    /// Superseded by `RecordMovements` in version 8.
    /// Records that the refund did not arrive, even if it was recorded as complete before.
    RecordRefundFailed {
        payment: PaymentId,
        failure: String,
    },
    /// Superseded by `RecordMovements` in version 8.
    /// Records a refund that was made at the provider, without the ledger. A repeated or older sum changes nothing.
    RecordExternalRefund {
        payment: PaymentId,
        /// The sum of all refunds of the payment so far, in minor units.
        amount_refunded_minor: u64,
    },
    /// Superseded by `RecordMovements` in version 8.
    RecordDispute {
        payment: PaymentId,
        status: Dispute,
    },
    /// Records that the authorisation of a complete order ended at the provider before its capture. Cancels the order.
    RecordAuthorizationCancelled {
        payment: PaymentId,
    },
    /// Records that a fault on our side keeps the service from asking the provider. The payment and its order wait
    /// unchanged.
    RecordFault {
        payment: PaymentId,
        reason: String,
    },
    /// Requests a failed capture again. Actor: operator-admin, payments or the system.
    RetryCapture {
        payment: PaymentId,
    },
    /// Corrects a user's address. Actor: operator-admin or the system.
    CorrectEmail {
        user: UserId,
        email: String,
    },
    /// Creates a key with which a program may act for the user. Actor: the user.
    CreateApiKey {
        name: String,
        scopes: Scopes,
        /// SHA-256 of the token.
        token_hash: Secret<[u8; 32]>,
    },
    /// Revokes an API key. Actor: the user.
    RevokeApiKey {
        key: ApiKeyId,
    },
    /// Stops the events to an address until it is enabled again. Actor: operator-admin, notifications or the system.
    DisableWebhook {
        webhook: WebhookId,
        reason: String,
    },
    /// Enables an address again. Actor: operator-admin or the system.
    EnableWebhook {
        webhook: WebhookId,
    },

    // Since version 3 of the cluster.
    /// Superseded by `AskTicketRefund` in version 6.
    /// Asks for the money of a complete order. Actor: the order's user.
    AskRefund {
        order: OrderId,
        reason: String,
    },
    /// Rejects the buyer's request. Actor: operator-admin or the system.
    RefuseRefund {
        order: OrderId,
        reason: String,
    },
    /// Records that the holder of a ticket was let in. Actor: the ticket's seller, operator-admin or the system.
    AdmitTicket {
        ticket: TicketId,
        order: OrderId,
        gate: String,
    },

    // Since version 6 of the cluster.
    /// Sets the bounds on what one account may add. Actor: the system.
    SetQuotas(Quotas),
    /// Changes the given settings of the cluster. Actor: operator-admin; payments or the system only to raise them.
    SetDeployment {
        provider: Option<Provider>,
        relays_events: Option<bool>,
    },
    /// Records that the ledger of this lineage was compared with the provider. Actor: payments or the system.
    RecordReconciled {
        lineage: u16,
    },
    /// Records money at the provider that a restored ledger does not know. Actor: payments or the system.
    RecordLostCharge {
        intent_id: String,
        order: OrderId,
        amount_minor: u64,
        currency: Currency,
    },
    /// Decides about a lost charge. Actor: operator-admin; payments to record its refund; or the system.
    SettleLostCharge {
        intent_id: String,
        status: LostChargeStatus,
    },
    /// Creates an organised show as a draft. Replies `Show`. Actor: a seller whom the policy allows to organise.
    CreateShow {
        details: Box<ShowDetails>,
        currency: Currency,
    },
    /// Superseded by `ChangeShow` in version 7.
    /// Replaces the details of a show. A new name, venue or start moves a published show, and its buyers are told.
    /// Rejected if `version` is given and the show has another one. Replies `Show`, or `ShowJob` after a move. Actor:
    /// the organiser.
    ReviseShow {
        show: ShowId,
        details: Box<ShowDetails>,
        version: Option<u64>,
    },
    /// Lists a show, and opens its sale. Replies `Show`. Actor: the organiser.
    PublishShow {
        show: ShowId,
    },
    /// Sets or removes a show's picture. Replies `Show`. Actor: the organiser.
    PutPicture {
        show: ShowId,
        picture: Option<NewPicture>,
    },
    /// Superseded by `PutPricedCategory` in version 7.
    /// Creates a category, or changes the given one. Replies `Category`. Actor: the organiser.
    PutCategory {
        show: ShowId,
        category: Option<CategoryId>,
        new: NewCategory,
    },
    /// Adds segments with up to [`BULK_TICKETS_MAX`](crate::limits::BULK_TICKETS_MAX) seats in all, or none of them.
    /// Segments that the show already has are skipped. Replies `Seats`. Actor: the organiser.
    AddSeats {
        show: ShowId,
        segments: Vec<NewSegment>,
    },
    /// Locks the best adjacent seats, or standing tickets. Replies `Order`. Actor: a user.
    PlaceBestOrder(Party),
    /// Like `PlaceOrder`, with a named price for each seat. Actor: a user.
    PlaceSeatOrder {
        seats: Vec<WantedSeat>,
    },
    /// Completes an order whose total is 0, without a payment. Replies `Order`. Actor: the order's user.
    ConfirmOrder {
        order: OrderId,
    },
    /// Joins the waiting list of a category that cannot seat the party. When it can, the ledger places an order for
    /// the user. Replies `Done` or `Unchanged`. Actor: a user with an account.
    JoinWaitingList {
        category: CategoryId,
        quantity: u32,
    },
    /// Leaves a waiting list. Replies `Done`. Actor: a user.
    LeaveWaitingList {
        category: CategoryId,
    },
    /// Creates a guest and their first session. Replies `SignedIn`. Actor: anybody.
    BeginGuest {
        agent: String,
    },
    /// Sets the address to which a guest's tickets are sent. Replies `Done` or `Unchanged`. Actor: the guest.
    SetGuestEmail {
        email: String,
    },
    /// Opens a session for a guest with an emailed link, which the proposer has checked. This session has proved the
    /// address. Replies `SignedIn`. Actor: anybody.
    ResumeGuest {
        user: UserId,
        /// The address to which the link was sent. Rejected if the guest has another one by now.
        email: String,
        agent: String,
    },
    /// With a password, makes the guest an account, and replies `SignedIn`. Without one, moves the guest's purchases
    /// to the verified account of the same address, erases the guest, and replies `Done`. Actor: the guest, in the
    /// session that `ResumeGuest` opened.
    ClaimGuest {
        password_hash: Option<Secret>,
    },
    /// Sets the rules for organisers. Actor: operator-admin or the system.
    SetShowPolicy(ShowPolicy),
    /// Sets the shop's name and colour, or its logo. Actor: operator-admin or the system.
    SetBranding(crate::entities::BrandingChange),
    /// Approves an organiser or ends the approval, and sets their own limit. Actor: operator-admin or the system.
    SetOrganiser {
        user: UserId,
        approved: bool,
        shows_max: Option<u32>,
    },
    /// Offers tickets to the first user who presents the transfer's link. Replies `Transfer`. Actor: their holder.
    OfferTransfer {
        tickets: Vec<TicketId>,
        /// The address to which the link is sent.
        email: Option<String>,
    },
    /// Makes the caller the holder, with the transfer's link, which the proposer has checked. Replies `Transfer` or
    /// `Unchanged`. Actor: a user.
    AcceptTransfer {
        transfer: crate::id::TransferId,
    },
    /// Takes an open transfer back. Replies `Transfer` or `Unchanged`. Actor: its sender.
    CancelTransfer {
        transfer: crate::id::TransferId,
    },
    /// Lists a ticket for resale. Replies `Ticket`, with the listing. Actor: its payer, while they hold it.
    ListResale {
        ticket: TicketId,
        price: Decimal,
    },
    /// Takes a listing off sale, or at its release if it is locked. Replies `Ticket`, with the listing. Actor: the
    /// reseller.
    WithdrawResale {
        /// The reseller's ticket, or the listing.
        ticket: TicketId,
    },
    /// Refunds an order, some of its tickets, or an amount. Replies `Refund`. Actor: operator-admin or the system.
    RefundLines {
        order: OrderId,
        part: RefundPart,
    },
    /// Owes a failed refund again. Replies `Refund`. Actor: operator-admin or the system.
    RetryRefund {
        order: OrderId,
        refund: crate::id::RefundId,
    },
    /// Asks for the money of these tickets, or of all that can be refunded. Replies `Order`. Actor: the order's user.
    AskTicketRefund {
        order: OrderId,
        tickets: Option<Vec<TicketId>>,
        reason: String,
    },
    /// Grants or rejects a request. Replies `Order`. Actor: a seller of its tickets, operator-admin or the system.
    AnswerRefundRequest {
        order: OrderId,
        grant: bool,
        reason: String,
    },
    /// Superseded by `RecordMovements` in version 8.
    /// Records what became of an attempt of a refund. Actor: payments or the system, as for the next two commands.
    RecordRefundResult {
        payment: PaymentId,
        refund: crate::id::RefundId,
        attempt: u32,
        result: RefundResult,
    },
    /// Superseded by `RecordMovements` in version 8.
    /// Records a refund that the provider has, and that a restore has lost.
    RecordLostRefund {
        payment: PaymentId,
        refund: crate::id::RefundId,
        reason: crate::entities::RefundReason,
        /// One for each line of the order, in minor units. `None` for a line that the refund does not concern.
        amounts: Vec<Option<u64>>,
    },
    /// Superseded by `RecordMovements` in version 8.
    /// Sets the sum of the refunds that were made at the provider. Rejected if the payment has another version.
    RecordOutsideRefunds {
        payment: PaymentId,
        version: u64,
        outside_minor: u64,
        /// The provider's code, if one of those refunds has failed.
        failure: Option<String>,
    },
    /// Adds a gate to the caller's door of a show. Replies `Gate`. Actor: the organiser, or a seller in an open show.
    CreateGate {
        show: ShowId,
        name: String,
        secret: crate::entities::GateSecret,
    },
    /// Ends a gate's link. Replies `Done` or `Unchanged`. Actor: the gate's seller.
    RevokeGate {
        show: ShowId,
        gate: crate::id::GateId,
    },
    /// Records that the holder of a code was let in. Replies `Done`, or `Unchanged` to a retry of the same `scan`.
    /// Actor: see [`Scanner`].
    AdmitIssue {
        scanner: Scanner,
        code: crate::validity::Code,
        scan: Option<u64>,
    },
    /// Records scans that were made without a network. Replies `Conflicts`. Actor: see [`Scanner`].
    UploadScans {
        scanner: Scanner,
        scans: Vec<OfflineScan>,
    },
    /// Makes a used ticket unused again. Replies `Done` or `Unchanged`. Actor: see [`Scanner`].
    UndoAdmission {
        scanner: Scanner,
        ticket: TicketId,
        scan: Option<u64>,
    },
    /// Chooses one summary a day in place of an email for each sale, or goes back. Replies `Done` or `Unchanged`.
    /// Actor: a user with an account.
    SetSalesSummary {
        daily: bool,
    },
    /// Superseded by `ChangeShow` in version 7.
    /// Like `ReviseShow`, with the terms of the move. Actor: the organiser.
    MoveShow {
        show: ShowId,
        details: Box<ShowDetails>,
        version: Option<u64>,
        /// Until then, earlier payers are refunded on request. `None`: for 14 days, and at most until the start.
        refunds_end_ms: Option<u64>,
        /// Words to the buyers. May be empty.
        message: String,
    },
    /// Cancels a show for good, and refunds its payers. Replies `ShowJob` or `Unchanged`. Actor: the organiser,
    /// operator-admin or the system.
    CancelShow {
        show: ShowId,
        /// Words to the buyers. May be empty.
        message: String,
    },
    /// Sends a message to all payers and holders of a show. Replies `ShowJob`. Actor: the organiser.
    MessageBuyers {
        show: ShowId,
        message: String,
    },
    /// Activates a show's waiting room, or changes its mode. Replies `Done` or `Unchanged`. Actor: the organiser,
    /// operator-admin or the system, as for the next command.
    PutRoom {
        show: ShowId,
        mode: RoomMode,
        /// Ignored if the show has had a room before.
        secrets: RoomSecrets,
    },
    /// Lets a show be sold without passes again. Replies `Done` or `Unchanged`.
    CloseRoom {
        show: ShowId,
    },
    /// Reports tokens that a node has issued. Actor: the system, as for the next command.
    CountTokens {
        show: ShowId,
        spans: Vec<TokenSpan>,
    },
    /// Calls the ranks from `from` up to, but without, `to`.
    AdvanceRoom {
        show: ShowId,
        from: Rank,
        to: Rank,
        pace: RoomPace,
    },
    /// Exchanges a token, whose signature the proposer has checked, for a pass. Replies `Done` or `Unchanged` to a user,
    /// and `SignedIn` with a guest to anybody else.
    EnterRoom {
        show: ShowId,
        token: RoomToken,
        agent: String,
        /// The hash of an idempotency key, for a caller who has no user to store it under.
        retry: Option<u128>,
    },
    /// Limits the passes of all waiting rooms together; 0 removes that limit. Replies `Done` or `Unchanged`. Actor:
    /// operator-admin or the system.
    SetRoomCeiling {
        passes_per_s: u32,
    },
    /// Records what the provider's rate limit allows; 0 means no limit. Replies `Done` or `Unchanged`. Actor: the
    /// payments service.
    RecordProviderRate {
        payments_per_s: u32,
    },
    /// Records that a node leaves payments to a service. Replies `Done` or `Unchanged`. Actor: the system.
    RecordPaymentsElsewhere,
    /// Requests an email with a user's tickets. Replies `Done`. Actor: anybody.
    RequestTickets {
        user: UserId,
    },
    /// The same without a limit. Replies `Done`. Actor: operator-admin or the system.
    ResendTickets {
        user: UserId,
    },
    /// Moves the purchases of the address's guests to the actor's verified account. Replies `Done` or `Unchanged`.
    CollectGuestOrders,
    /// Superseded by `RecordMovements` in version 8.
    /// Records the refunds of a charge that were made at the provider. Actor: payments or the system, as for the next
    /// command.
    RecordProviderRefunds {
        payment: PaymentId,
        version: u64,
        /// Oldest first.
        refunds: Vec<ReportedRefund>,
        /// The money that lost disputes about a part of the charge have cost. `None` leaves it as it is.
        disputed_minor: Option<u64>,
    },
    /// Superseded by `RecordLostMovements` in version 8.
    /// Records the refunds and the dispute of a lost charge. Replies `Done` or `Unchanged`.
    ReportLostCharge {
        intent_id: String,
        report: Box<LostChargeReport>,
    },
    /// Records that a failed refund was paid in another way. Replies `Refund`. Actor: operator-admin or the system, as
    /// for the next command.
    RecordManualRefund {
        order: OrderId,
        refund: crate::id::RefundId,
    },
    /// Lets a suspended show sell again. Replies `Show` or `Unchanged`.
    ResumeSale {
        show: ShowId,
    },
    /// Sets the bounds on what one visitor may hold and send. Replies `Done` or `Unchanged`. Actor: the system.
    SetVisitorQuotas(crate::entities::VisitorQuotas),
    /// Records that an order's confirmation is not sent. Replies `Done` or `Unchanged`. Actor: the notifications service
    /// or operator-admin.
    RecordEmailWithheld {
        order: OrderId,
    },
    /// Like `PutWebhook`, for the organiser for whom the actor works. Actor: staff who may change shows, as for the next
    /// command.
    PutOrganiserWebhook {
        webhook: Option<WebhookId>,
        url: Secret,
        secret: Option<Secret>,
        event_types: Vec<EventType>,
    },
    RemoveOrganiserWebhook {
        webhook: WebhookId,
    },
    /// Ends a watch with an emailed link, which the proposer has checked. Replies `Done` or `Unchanged`. Actor: anybody.
    UnwatchByLink {
        user: UserId,
        ticket: TicketId,
    },
    /// Erases a user who is still a guest. Replies `Done` or `Unchanged`. Actor: operator-admin or the system.
    EraseGuest {
        user: UserId,
    },
    /// Like `SetShowPolicy`, with the accounts that may sell. Actor: operator-admin or the system.
    SetSellerPolicy {
        policy: ShowPolicy,
        sellers: crate::entities::Sellers,
    },
    /// Replaces the profile of the organiser for whom the actor works. Replies `Organiser` or `Unchanged`. Actor: the
    /// organiser or a manager.
    PutProfile(Box<crate::entities::ProfileDetails>),
    /// Confirms a contact address with an emailed link, which the proposer has checked. Replies `Done`. Actor: anybody.
    ConfirmContact {
        organiser: UserId,
        request: RequestId,
    },
    /// Invites an address to the staff. Replies `Request`, with the invitation. Actor: the organiser.
    InviteStaff {
        email: String,
        role: crate::entities::StaffRole,
    },
    /// Joins a staff with an invitation's token, which the proposer has checked. Replies `Organiser`. Actor: the user
    /// with the invited address.
    AcceptInvitation {
        organiser: UserId,
        invitation: RequestId,
    },
    /// Removes a member of staff, or withdraws an invitation. Replies `Organiser`. Actor: the organiser, or the member.
    RemoveStaff {
        /// `None`: the one for whom the actor works.
        organiser: Option<UserId>,
        invitation: RequestId,
    },
    /// Chooses the organiser for whom the actor works. Replies `Done` or `Unchanged`. Actor: a user.
    ChooseWorkplace {
        organiser: UserId,
    },
    /// Requests a test email to the actor's address. Replies `Request`. Actor: operator-admin.
    RequestTestEmail,
    /// Records what became of a test email. Replies `Done` or `Unchanged`. Actor: notifications.
    RecordTestEmail {
        request: RequestId,
        result: crate::entities::TestEmailResult,
    },
    /// `AddSeats` with positions and kept seats. Replies `Seats`. Actor: the organiser, as for the next two commands.
    AddPlannedSeats {
        show: ShowId,
        segments: Vec<PlannedSegment>,
    },
    /// Corrects where seats are drawn. Replies `Show`.
    PlaceSeats {
        show: ShowId,
        segments: Vec<SegmentPoints>,
    },
    /// Sets or removes the picture of a show's venue. Replies `Show`.
    PutVenuePicture {
        show: ShowId,
        picture: Option<crate::entities::VenuePicture>,
    },
    /// Like `PutCategory`, with the tax rate and the rules of the prices.
    PutPricedCategory {
        show: ShowId,
        category: Option<CategoryId>,
        priced: Box<PricedCategory>,
    },
    /// Like `PlaceBestOrder`, for several categories of one show, and with the buyer's code.
    PlaceParties {
        parties: Vec<Party>,
        code: Option<Secret>,
    },
    /// Like `PlaceSeatOrder`, with the buyer's code.
    PlaceCodedSeats {
        seats: Vec<WantedSeat>,
        code: Secret,
    },
    /// Locks and completes an order without the provider. Replies `Order`. Actor: the show's staff.
    IssueTickets(Box<Issue>),
    /// Sets the name of an order's buyer. Replies `Done` or `Unchanged`. Actor: that buyer.
    SetBuyerName {
        order: OrderId,
        name: String,
    },
    /// Refunds a show's part of an order. Replies `Refund` or `Unchanged`. Actor: the show's staff, as for the next four
    /// commands, which reply `Done` or `Unchanged`.
    RefundShowOrder {
        show: ShowId,
        order: OrderId,
        part: RefundPart,
    },
    /// Records that the box office has repaid all that an issued order is owed.
    RecordRepaid {
        show: ShowId,
        order: OrderId,
    },
    /// Puts refunded seats on sale again, now or when their refund is done.
    RelistRefunded {
        show: ShowId,
        order: OrderId,
        tickets: Vec<TicketId>,
    },
    /// Corrects the address of a guest who has bought the order.
    CorrectBuyerEmail {
        show: ShowId,
        order: OrderId,
        email: String,
    },
    /// Requests an email with their tickets for the order's buyer.
    ResendOrder {
        show: ShowId,
        order: OrderId,
    },
    /// Like `CreateShow`, with a production and further details. Actor: a seller.
    CreateDate {
        date: Box<DateDetails>,
        currency: Currency,
    },
    /// Like `ReviseShow` and `MoveShow`, with further details. Actor: the organiser, as for the next three commands.
    ChangeShow {
        show: ShowId,
        version: Option<u64>,
        change: Box<ShowChange>,
        /// Whether the coming dates of the show's production change too, all or none.
        all_dates: bool,
    },
    /// Like `PutPricedCategory`, for all coming dates of the show's production or for none.
    PutCategoryOnDates {
        show: ShowId,
        category: Option<CategoryId>,
        priced: Box<PricedCategory>,
    },
    /// Deletes a draft. Replies `Show`.
    DeleteShow {
        show: ShowId,
    },
    /// Deletes a category without locked or sold tickets. Replies `Category`.
    DeleteCategory {
        show: ShowId,
        category: CategoryId,
        all_dates: bool,
    },
    /// `RecordIntent` and `RecordAuthorized` in one. Actor: the payments service, as for the next two commands.
    RecordAuthorizedCharge {
        payment: PaymentId,
        fence: Fence,
        intent_id: String,
        tagged: NoFields,
    },
    /// Enters the refunds and disputes of a payment in its journal. Replies `Payment` or `Unchanged`.
    RecordMovements {
        payment: PaymentId,
        /// The payment's version, as it was read before the provider.
        version: u64,
        report: Box<ChargeReport>,
    },
    /// The same for a lost charge. Replies `Done` or `Unchanged`.
    RecordLostMovements {
        intent_id: String,
        /// The charge's order, amount in minor units and currency, if the ledger is to list it in case it is new.
        found: Option<(OrderId, u64, Currency)>,
        report: Box<ChargeReport>,
    },
    /// Ends claims without money. Replies `Done` or `Unchanged`. Actor: see [`Claims`].
    WithdrawClaim {
        order: OrderId,
        claims: Claims,
        reason: String,
        tagged: NoFields,
    },
    /// Ends an order whose invoice was never paid. Replies `Done` or `Unchanged`. Actor: the show's staff.
    RecordUnpaid {
        show: ShowId,
        order: OrderId,
        tagged: NoFields,
    },
    /// Takes an overpaid order off the operators' list. Replies `Done` or `Unchanged`. Actor: operator-admin.
    SettleOverpayment {
        order: OrderId,
        tagged: NoFields,
    },
    /// Like `PutProfile`. Tagged fields that are not set stay as they are.
    PutTaggedProfile {
        details: Box<crate::entities::ProfileDetails>,
        tagged: crate::entities::ProfileFields,
    },
    /// Sets or corrects the address of one order. Replies `Holder` or `Unchanged`. Actor: the guest who has the order.
    SetOrderEmail {
        order: OrderId,
        email: String,
        tagged: NoFields,
    },
    /// Like `AcceptTransfer`, with an address for these tickets alone. Actor: a guest.
    AcceptTransferAt {
        transfer: crate::id::TransferId,
        email: String,
        tagged: NoFields,
    },
    /// Like `CreateDate`, with tagged fields.
    CreateTaggedDate {
        date: Box<DateDetails>,
        currency: Currency,
        tagged: crate::entities::ShowFields,
    },
    /// Like `ChangeShow`, with tagged fields.
    ChangeTaggedShow {
        show: ShowId,
        version: Option<u64>,
        change: Box<ShowChange>,
        all_dates: bool,
        tagged: ChangeFields,
    },
    /// Like `PutPricedCategory` or `PutCategoryOnDates`, with tagged fields for each price.
    PutTaggedCategory {
        show: ShowId,
        category: Option<CategoryId>,
        priced: Box<PricedCategory>,
        prices: Vec<crate::entities::PriceFields>,
        all_dates: bool,
        tagged: CategoryFields,
    },
    /// Moves those of these segments that nobody has a seat in to a category. Replies `Seats`. Actor: the organiser.
    MoveSeats {
        show: ShowId,
        category: CategoryId,
        segments: Vec<u32>,
        tagged: NoFields,
    },
    /// Gives a paid order other tickets, at the same prices. Replies `Order`. Actor: staff who may issue.
    ExchangeTickets {
        show: ShowId,
        order: OrderId,
        exchange: Exchange,
        tagged: ExchangeFields,
    },
    /// Actor: operator-admin or the system, as for the next three.
    SetPayoutPolicy {
        change: PayoutPolicyChange,
        tagged: PayoutPolicyFields,
    },
    /// Records a payout by hand. Replies `Payout`.
    RecordPayout {
        seller: UserId,
        currency: Currency,
        amount_minor: u64,
        reference: String,
        tagged: NoFields,
    },
    /// Requests the transfer of what is due. Replies `Payout`.
    RequestPayout {
        seller: UserId,
        currency: Currency,
        tagged: NoFields,
    },
    AdjustBalance {
        seller: UserId,
        currency: Currency,
        amount_minor: i64,
        reason: String,
        tagged: NoFields,
    },
    /// Requests a link to the provider's onboarding. Actor: a seller's own session.
    ConnectPayoutAccount {
        country: String,
        tagged: NoFields,
    },
    /// Requests a read of the account at the provider. Actor: whoever may read the seller's sales.
    CheckPayoutAccount {
        tagged: NoFields,
    },
    /// Actor: the payments service.
    RecordPayoutReport {
        provider: crate::entities::Provider,
        report: Box<PayoutReport>,
        tagged: NoFields,
    },
    /// Records that a seller has sent their tickets of an order. Replies `Order`. Actor: the seller, or an operator.
    MarkSent {
        order: OrderId,
        tagged: NoFields,
    },
    /// Refunds a seller's loose tickets in an order, or an issued order on all its dates. Actor: the seller, or staff
    /// who may refund.
    RefundSale {
        order: OrderId,
        part: RefundPart,
        tagged: NoFields,
    },
    /// Like `ListTicket`, with tagged fields.
    ListTaggedTicket {
        new: Box<NewTicket>,
        timing: Timing,
        tagged: TicketFields,
    },
    /// Like `ListTickets`, with tagged fields.
    ListTaggedTickets(Vec<(NewTicket, Timing, TicketFields)>),
    /// Superseded by `Edit` in version 9.
    /// Like `ReviseTicket`, and replaces the tagged fields.
    ReviseTaggedTicket {
        ticket: TicketId,
        title: Option<String>,
        price: Option<Decimal>,
        details: Option<Box<TicketDetails>>,
        timing: Option<Timing>,
        version: Option<u64>,
        tagged: TicketFields,
    },
    /// Records the events that consumers have finished. Actor: the notifications service.
    RecordProgress {
        lineage: u16,
        reports: Vec<(ConsumerId, Progress)>,
        tagged: NoFields,
    },
    /// Gives a guest the address that a restore has lost. Actor: the payments service.
    RecordLostAddress {
        order: OrderId,
        email: String,
        tagged: NoFields,
    },
    /// Changes the named settings of the shop. Actor: operator-admin, or the system for a node's flags.
    SetShopSettings {
        changes: crate::entities::ShopSettings,
        tagged: NoFields,
    },
    /// Like `IssueTickets`, with tagged fields. Without a method it only locks the order. Replies `Order`. Actor: the
    /// show's staff, as for the next two commands.
    IssueOrHold {
        order: Box<StaffOrder>,
        tagged: IssueFields,
    },
    /// Completes a hold, or a buyer's own order, without the provider.
    ConfirmHold {
        confirmation: Box<Confirmation>,
        tagged: IssueFields,
    },
    /// Ends a hold for good. Rejected if `version` is given and the order has another one.
    ReleaseHold {
        order: OrderId,
        version: Option<u64>,
        tagged: NoFields,
    },
    /// Changes some fields of an entity. Reply and actor are those of the command that replaces the whole entity.
    Edit {
        edit: Box<Edit>,
        tagged: EditFields,
    },
    /// Sets the version of the API for a key's requests. Replies `Done` or `Unchanged`. Actor: the key's user.
    PinApiKey {
        key: ApiKeyId,
        version: Option<crate::entities::ApiVersion>,
        tagged: NoFields,
    },
    /// Like `BeginPayment`, with tagged fields.
    BeginTaggedPayment {
        order: OrderId,
        token: Secret,
        tagged: PaymentFields,
    },
    /// Lets the refunds go on that wait for a seller's balances. Replies `Done` or `Unchanged`. Actor: operator-admin.
    ApproveRefunds {
        seller: UserId,
        tagged: ApprovalFields,
    },
    /// Gives the next tickets of an open show a later start. Replies `Done`, or `Unchanged` if none is left. Actor:
    /// operator-admin.
    PostponeOpenShow {
        show: ShowId,
        starts_ms: u64,
        tagged: NoFields,
    },
    /// Issues tickets that were sold elsewhere, and voids those that were cancelled there. Replies `Seats` with the
    /// numbers of new and of known tickets. Actor: the show's staff.
    ImportOrders {
        show: ShowId,
        import: Box<Import>,
        tagged: ImportFields,
    },
    /// Like `WithdrawTicket`, and also keeps back a seat that is sold.
    KeepSeat {
        ticket: TicketId,
        tagged: NoFields,
    },
    /// Sets or removes an organiser's logo. Replies `Organiser`. Actor: the organiser or a manager.
    PutOrganiserLogo {
        logo: Option<NewLogo>,
        tagged: NoFields,
    },
    /// Changes the values that are given. Replies `Done` or `Unchanged`. Actor: operator-admin.
    SetPaymentMethods {
        methods: Option<Vec<crate::entities::PaymentMethod>>,
        days_ahead_max: Option<Option<u32>>,
        tagged: NoFields,
    },
    /// Gives up an attempt, to pay in another way. Replies `Payment` or `Unchanged`. Actor: its payer.
    AbandonPayment {
        payment: PaymentId,
        tagged: NoFields,
    },
    /// Ends a payment whose void has found the money taken. Actor: the payments service, as for the next command.
    RecordLateMoney {
        payment: PaymentId,
        late: crate::entities::LateMoney,
        tagged: NoFields,
    },
    /// Queues the payment's refund again that waits for the shop's balance.
    RetryUnfundedRefund {
        payment: PaymentId,
        tagged: NoFields,
    },
    /// Sets or removes some answers of an order. Replies `Done` or `Unchanged`. Actor: its buyer, the holder of one of
    /// its tickets, or the show's staff.
    SetAnswers {
        order: OrderId,
        answers: Vec<NewAnswer>,
        tagged: NoFields,
    },
    /// Like `ConfirmOrder`, and first sets these answers.
    ConfirmAnsweredOrder {
        order: OrderId,
        answers: Vec<NewAnswer>,
        tagged: NoFields,
    },
    /// Places an order, and cancels the buyer's unpaid ones for the same production if that succeeds. Replies `Order`.
    /// Actor: a user.
    ReplaceOrder {
        choice: OrderChoice,
        code: Option<Secret>,
        tagged: NoFields,
    },
    /// Names the nodes that should lead, or none. Replies `Done` or `Unchanged`. Actor: the system.
    PreferLeaders {
        nodes: Vec<u64>,
        tagged: NoFields,
    },
    /// Voids those of these tickets that a file has created and that nobody has used, and forgets their keys. Replies
    /// `Seats` with the numbers of voided and of other tickets. Actor: the show's staff who may refund.
    UndoImport {
        show: ShowId,
        file: crate::entities::ImportFile,
        keys: Vec<crate::entities::ImportKey>,
        tagged: NoFields,
    },
    /// Creates a discount with its codes. Replies `Discount`. Actor: the organiser or a manager, as for the next command.
    CreateDiscount {
        discount: Box<crate::entities::Discount>,
        codes: Vec<Secret>,
        tagged: NoFields,
    },
    /// Changes the values that are given. Replies `Discount`.
    ChangeDiscount {
        discount: crate::id::DiscountId,
        change: DiscountChange,
        tagged: DiscountFields,
    },
    /// Sets the hash of a token that appoints one more administrator within an hour. Actor: the system.
    ForceClaimToken {
        /// SHA-256 of the token.
        token_hash: Secret<Vec<u8>>,
        tagged: NoFields,
    },
    /// Extends a live hold. Replies `Order`. Actor: the show's staff who may issue.
    ExtendHold {
        order: OrderId,
        tagged: NoFields,
    },
    /// Places an order whose tickets have the standard price unless they name another. Replies `Order`. Actor: a user.
    PlaceAtStandardPrices {
        choice: OrderChoice,
        code: Option<Secret>,
        /// Whether it replaces unpaid orders, as `ReplaceOrder` does.
        replaces: bool,
        tagged: NoFields,
    },
    /// Remembers a charge that a restore has lost while its bank is processing it. Actor: the payments service.
    RecordChargeInTransit {
        intent_id: String,
        /// Its order, amount in minor units and currency. `None`: the bank has decided.
        found: Option<(OrderId, u64, Currency)>,
        tagged: NoFields,
    },
    /// Adds the order's present customer to its receipts. Replies `Done` or `Unchanged`. Actor: their seller's staff who
    /// may find orders.
    CorrectReceipts {
        order: OrderId,
        tagged: NoFields,
    },
    /// Like `CreateGate`, with tagged fields.
    CreateTaggedGate {
        show: ShowId,
        name: String,
        secret: crate::entities::GateSecret,
        tagged: crate::entities::GateFields,
    },
    /// Like `SetOrganiser`, with tagged fields.
    SetTaggedOrganiser {
        user: UserId,
        approved: bool,
        shows_max: Option<u32>,
        tagged: OrganiserFields,
    },
    /// Sets or removes the account for bank transfers. Replies `Organiser` or `Unchanged`. Actor: the owner's session.
    SetBankAccount {
        account: Option<Box<crate::entities::BankAccount>>,
        tagged: NoFields,
    },
    /// Lets a lock wait for a bank transfer. Replies `Order`. Actor: its buyer, or the show's staff who may issue.
    RequestBankTransfer {
        order: OrderId,
        request: Box<BankRequest>,
        tagged: NoFields,
    },
    /// Sets the money that has arrived for an ended bank transfer, and goes back. Replies `Order` or `Unchanged`. Actor:
    /// the show's staff who may issue.
    RecordBankMoney {
        show: ShowId,
        order: OrderId,
        amount: Decimal,
        tagged: BankMoneyFields,
    },
    /// Ends a gate's link, and creates a gate like it. Replies `Gate`. Actor: those who may create it.
    ReplaceGate {
        show: ShowId,
        gate: crate::id::GateId,
        secret: crate::entities::GateSecret,
        tagged: NoFields,
    },
    /// Like `RecordEmailWithheld`, for a later email about the order. Replies `Done` or `Unchanged`.
    RecordNewsWithheld {
        order: OrderId,
        news: crate::entities::OrderNews,
        tagged: NoFields,
    },
    /// Opens orders of an address for the holder of an emailed link, which the proposer has checked. Replies `SignedIn`,
    /// with the caller's session if they are a guest. Actor: anybody.
    OpenOrders {
        /// The address to which the link was sent.
        email: String,
        orders: Vec<OrderId>,
        agent: String,
        tagged: NoFields,
    },
    /// Lets only approved accounts sell, if the shop's choice of sellers is open. Replies `Done` or `Unchanged`. Actor:
    /// the system.
    RequireApprovedSellers {
        tagged: NoFields,
    },
    /// Records that the mail server has rejected an email about an order to `user`. Replies `Done` or `Unchanged`.
    /// Actor: the notifications service or operator-admin.
    RecordEmailRejected {
        order: OrderId,
        user: UserId,
        tagged: NoFields,
    },
    /// Does an action on money or tickets, if these are what its caller saw. Replies and actors are those of the action.
    Expecting {
        action: Box<MoneyAction>,
        expected: Expected,
    },
    /// Like `ResendOrder`, for any sold order. Replies `Done`. Actor: operator-admin or the system.
    ResendAnyOrder {
        order: OrderId,
        tagged: NoFields,
    },
    /// Like `ListTaggedTickets`, as one listing, and all or none.
    ListTogether {
        tickets: Vec<(NewTicket, Timing, TicketFields)>,
        split: crate::entities::Split,
        tagged: NoFields,
    },
    /// Changes all tickets of a ticket's listing. Replies `Ticket` or `Unchanged`. Actor: their seller.
    ChangeListing {
        ticket: TicketId,
        change: ListingChange,
    },
    /// Replies `Done` or `Unchanged`. Actor: operator-admin. Both hold for the next four commands too.
    SetFaceValues {
        rule: crate::entities::FaceValues,
        tagged: NoFields,
    },
    /// Takes a loose ticket off sale, so that its seller cannot relist it.
    BarTickets {
        ticket: TicketId,
        /// Whether it also concerns the other tickets of its listing.
        with_listing: bool,
        reason: String,
        tagged: NoFields,
    },
    /// Lets the seller relist such a ticket.
    UnbarTickets {
        ticket: TicketId,
        with_listing: bool,
        tagged: NoFields,
    },
    /// Closes an open show, and moves its next tickets into another.
    MergeShows {
        show: ShowId,
        into: ShowId,
        tagged: NoFields,
    },
    /// Lets a merged show sell again.
    LiftMerge {
        show: ShowId,
        tagged: NoFields,
    },
    /// Creates a season, or replaces all that was said about one. Replies `Season`. Actor: its organiser, like the next.
    PutSeason {
        season: Option<crate::id::SeasonId>,
        version: Option<u64>,
        new: Box<NewSeason>,
        tagged: NoFields,
    },
    /// Replies `Done`.
    DeleteSeason {
        season: crate::id::SeasonId,
        version: Option<u64>,
        tagged: NoFields,
    },
    /// Locks seats on all coming dates of a season. Replies `Order`. Actor: a user.
    PlaceSeasonOrder {
        order: Box<SeasonOrder>,
        /// The code of those prices that need one.
        code: Option<Secret>,
        /// Whether it replaces the buyer's unpaid orders of the season.
        replaces: bool,
        tagged: NoFields,
    },
    /// Sells them without the payment provider. Replies `Order`. Actor: staff who may issue.
    IssueSeason {
        order: Box<SeasonOrder>,
        issue: Box<SeasonIssue>,
        tagged: NoFields,
    },
    /// Replaces the card of a season order's seat. Replies `Order`. Actor: its payer, or staff who may find orders.
    ReplaceCard {
        order: OrderId,
        /// Counts from 0.
        seat: u32,
        tagged: NoFields,
    },
    /// Writes to the payers of a season's seats. Replies `ShowJob`. Actor: its organiser.
    MessageHolders {
        season: crate::id::SeasonId,
        message: String,
        /// Whether it goes to those who can still renew in this season instead.
        invites: bool,
        tagged: NoFields,
    },
    /// The additional command of the tests' next version. Actor: operator-admin or the system.
    #[cfg(feature = "next-version")]
    ForgetLocks {
        ticket: TicketId,
    },
}

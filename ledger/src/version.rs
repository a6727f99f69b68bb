//! Versions: the formats that builds of different age share while they work in one cluster.
//!
//! A version is a small number. A build knows a range of them, [`Versions`]. The cluster has one, which is part of the
//! state, and only an operator's command raises it. Everything that is stored or sent is written in the form of the
//! cluster's version. A build reads the forms of all versions in its range. So all nodes have the same bytes while they
//! are upgraded one by one. A node can go back to its old build until the version is raised.
//!
//! A row is rewritten when it changes, not when the version does. So rows of several forms exist at the same time. The
//! form of a row depends on the cluster's version at that entry, and never on the build's abilities. Otherwise the
//! state hash would differ between builds. A row's first byte is the version that introduced its form. It stays 1 for
//! rows that have not changed since. Commands are only ever added: a command with another meaning is a new one, which
//! [needs](crate::command::Properties::needs) a version. So does a [tagged field](crate::storage::tagged).
//!
//! A version cannot be taken back, because an older build cannot read the newer rows.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::storage::codec::{self, CodecError};

/// A version, counted from [`FIRST`].
pub type Version = u8;

/// The version of an empty state. The founder of a cluster raises it at once to the newest that it knows.
pub const FIRST: Version = 1;

/// The version of the last release. A node raises an older cluster to it before it serves clients.
pub const SERVED_MIN: Version = 11;

/// Returns whether a cluster at `version` has been raised past the last release. Other crates check nothing else.
pub const fn is_raised(version: Version) -> bool {
    version > SERVED_MIN
}

macro_rules! features {
    ($($(#[$doc:meta])* $name:ident = $since:literal,)+) => {
        /// A behaviour or format that a cluster has from some version on.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Feature {
            $($(#[$doc])* $name,)+
        }

        impl Feature {
            /// Returns the version that introduced the feature.
            pub const fn since(self) -> Version {
                match self {
                    $(Feature::$name => $since,)+
                }
            }
        }
    };
}

features! {
    /// Tickets have a time zone, can be corrected and relisted, and go off sale when their event starts.
    TicketTiming = 2,
    /// An order follows the refunds, disputes and faults of its payment.
    OrderRefunds = 2,
    /// Operators correct email addresses, and disable webhooks.
    OperatorCorrections = 2,
    /// Programs act for a user with an API key.
    ApiKeys = 2,
    /// Ticket codes have a short format.
    ShortTicketCodes = 2,
    /// Search words are folded, and follow edits of a ticket.
    FoldedSearchWords = 2,
    /// Titles and details are measured in characters, and contain no hidden ones.
    TextInCharacters = 2,
    /// Rejections that a retry can overcome are not stored under the idempotency key.
    RetryableRefusals = 2,
    /// One sweep ends a bounded number of leases.
    BoundedSweep = 2,
    /// Rows have the fields that the other features of version 2 need.
    ExtendedRows = 2,
    /// Buyers request refunds.
    RefundRequests = 3,
    /// Admissions at the door are recorded.
    DoorAdmissions = 3,
    /// A lost dispute counts as a refund of its order.
    LostDisputeEndsOrder = 4,
    /// Sellers' own ids are measured in characters.
    ExternalIdInCharacters = 4,
    /// A row of the outbox holds several events.
    BatchedOutboxRows = 4,
    /// One sweep ends up to `LEASES_PER_SWEEP_MAX` leases.
    LargerSweep = 4,
    /// `line_closed` is not stored under the idempotency key.
    RetryableLineClosed = 4,
    /// The rows of tickets, orders and payments hold their last changes, and those of users their live locks.
    InlineIndexes = 5,
    /// The payment provider and the use of a broker are decisions of the cluster, and a restored ledger records the
    /// charges that it had lost.
    Deployment = 6,
    /// Time for which tickets were held and not paid counts towards the cool-down, however the hold ended.
    UnpaidTimeCoolsDown = 6,
    /// Operators bound the tickets that one account may list.
    Quotas = 6,
    /// Sellers choose one summary a day in place of an email for each sale.
    SalesSummaries = 6,
    /// Operators set the shop's name, colour and logo.
    Branding = 6,
    /// An index finds users by any part of their address.
    EmailIndex = 6,
    /// Single tickets and amounts are refunded, each refund under its own id.
    LineRefunds = 6,
    /// API keys end at a password reset, and locks at their seller's ban. Without an administrator, the role can be
    /// claimed again.
    RightsEnd = 6,
    /// A node that was started twice is told the other address. This depends on its build, not on the cluster.
    StartedTwiceRejections = 6,
    /// Shows, with their categories, seats and buyers.
    Shows = 6,
    /// Holders transfer tickets, and payers resell them.
    Transfers = 6,
    /// Doors have gates, guest lists and counters, and scans can be uploaded and undone.
    Gates = 6,
    /// Organised shows have waiting rooms.
    WaitingRooms = 6,
    /// A restored ledger issues no version and no issue of a ticket again, and records the time of the restore.
    NumbersAfterRestores = 7,
    /// A node's statement that payments are taken elsewhere holds for the cluster.
    PaymentsElsewhere = 7,
    /// A postponement clears admissions. A listing ends with its ticket's use, and with its show's resale. A transfer
    /// ends a request for a refund. A void that the ledger has requested uses no attempt.
    HoldersAdmitted = 7,
    /// Guests are found by their address, and join whoever proves it. Tickets are sent again.
    GuestAddresses = 7,
    /// Every movement of money back to a payer is a refund, wherever it began.
    RefundRecords = 7,
    /// In a waiting room, an account has one lot, a postponed sale gets a new draw, outages cost no time, and an unused
    /// pass soon stops counting.
    FairRooms = 7,
    /// Sales and refunds are booked with their tax, and get numbered receipts and credit notes.
    Receipts = 7,
    /// Organisers register webhooks for their own sales.
    OrganiserWebhooks = 7,
    /// The link in an email about a price ends the watch without a session.
    UnsubscribeLinks = 7,
    /// Seats have positions, venues a picture, and shows a limit of sections.
    SeatMaps = 7,
    /// An offer from a waiting list lasts longer while its show is far off.
    LongOffers = 7,
    /// Operators bound a visitor's share of a show and their emails. An order records that its email was withheld.
    VisitorQuotas = 7,
    /// Organised shows belong to productions, and have an address and an end. A new name is a correction, and a new city
    /// a move. Drafts and categories can be deleted.
    Productions = 7,
    /// Staff issue tickets without the provider, and look after the orders of their shows. Orders have names.
    BoxOffice = 7,
    /// Organisers have a profile and staff, and operators decide who may sell. A venue may be written with its city.
    /// An organiser with sold tickets for a coming show cannot be erased.
    Organisers = 7,
    /// Categories have a tax rate, and prices a period, a limit and a code. One order by quantity mixes categories.
    PriceRules = 7,
    /// A node takes a long append in pieces. This depends on its build, not on the cluster.
    AppendPieces = 7,
    /// A node reads the problems and refusals about members that drain, stall or have moved. This depends on its build,
    /// not on the cluster.
    WeakMembers = 7,
    /// New and changed commands and rows end with [tagged, optional fields](crate::storage::tagged).
    TaggedFields = 8,
    /// A charge has a journal of its money, claims can be withdrawn, and an order's event names its refund.
    Journal = 8,
    /// One command records an authorisation and its charge.
    AuthorizedCharges = 8,
    /// A profile has a note about tax for its receipts.
    TaxNotes = 8,
    /// A node reads the problems of the whole shop. This depends on its build, not on the cluster.
    ShopProblems = 8,
    /// An address applies to one order or transfer, and every session that has proved an address stays.
    OrderAddresses = 8,
    /// Requests and API keys name their organiser. A new role applies at once, and only an organiser who may sell has
    /// emails sent.
    NamedOrganisers = 8,
    /// A price can be a concession, and its period can follow the start. A show has a tax rate.
    PriceMeanings = 8,
    /// Other dates get only what has changed. A new address is a move, unless it is declared a correction.
    DateChanges = 8,
    /// Staff exchange paid tickets, and move unsold rows to another category.
    Exchanges = 8,
    /// Waiting parties are told of a resale and of a cancellation.
    WaitingNews = 8,
    /// Sellers have balances and are paid out. They send tickets that others have issued, and refund their loose ones.
    Payouts = 8,
    /// Staff correct the name in an order.
    NameCorrections = 8,
    /// The ledger records how far emails and webhooks are done.
    ConsumerProgress = 8,
    /// A shop has languages, and users, orders and receipts remember theirs.
    Languages = 8,
    /// A party that is larger than any order cannot join a waiting list.
    ServableParties = 8,
    /// The ledger has the shop's public URL, publishable key, links and allowed origins.
    ShopSettings = 9,
    /// A node reads the problems that are judged by results. This depends on its build, not on the cluster.
    ResultProblems = 9,
    /// A payment names the page to which its buyer returns after a 3-D Secure challenge.
    ReturnUrls = 9,
    /// Sellers who send tickets themselves are told when a buyer's address is corrected.
    ReaddressedDeliveries = 9,
    /// A guest adds no webhook.
    NoGuestWebhooks = 9,
    /// A ticket without the name of a price gets its category's current one.
    CurrentPrices = 9,
    /// Staff hold tickets, and confirm or release them later. Their orders can have an external id.
    Holds = 9,
    /// The ledger merges a change with the stored entity.
    Edits = 9,
    /// An API key can be pinned to an earlier version of the API, in which a change overwrites all dates.
    ApiVersions = 9,
    /// A delivery waits for the capture and during a dispute, and its seller hears of the sale. A change of a sent
    /// ticket refunds nothing, and only a restore pauses deadlines.
    DeliveryRules = 9,
    /// A refusal for a loose ticket ends when it is sent or its event begins. Money that names no ticket goes to those
    /// of the buyer's request first.
    Complaints = 9,
    /// Operators postpone an open show.
    OpenPostponements = 9,
    /// The provider's refund of an exchanged ticket names the show that was cancelled.
    NamedCancellations = 9,
    /// All transfers to sellers and their reversals are booked, and a balance guards transfers and sellers' refunds.
    GuardedBalances = 9,
    /// Buyers pay in other ways than by card, and can give up an attempt. A refund can wait for the shop's balance.
    PaymentMethods = 9,
    /// Shows have questions, which orders and their tickets answer.
    Questions = 9,
    /// A new order can replace its buyer's unpaid ones.
    ReplacedOrders = 9,
    /// Staff import tickets that were sold elsewhere, with their barcodes.
    ImportedOrders = 9,
    /// Organisers have a logo, and the orders of their box office have their language.
    OrganiserLogos = 9,
    /// A seat stays kept back while it is sold, and changes its category with its segment.
    SoldSeats = 9,
    /// An exchange closes the request for a refund, and leaves a seat that is both old and new alone.
    ExchangeEndings = 9,
    /// A price says whether its beginning follows the start, and a time that is said to be fixed is so on all dates.
    StatedTimes = 9,
    /// A party that is larger than every segment of a category cannot join its waiting list.
    SeatableParties = 9,
    /// Operators name the nodes that should lead.
    PreferredLeaders = 9,
    /// The index of addresses has every second suffix of a new address.
    SparseEmailIndex = 9,
    /// Staff cannot name the order of an erased buyer.
    ErasedNames = 10,
    /// Staff cannot give out a refunded seat of a deleted category.
    DeletedSeats = 10,
    /// A cancellation also refunds an order that has a recovered refund for an earlier one.
    RecoveredCancellations = 10,
    /// The provider's idempotency keys do not depend on the key with which the payments service signs in.
    KeyScopes = 10,
    /// A refund that the provider has paid twice is listed for an operator.
    RepeatedRefunds = 10,
    /// A node tells its leader whether it could serve, and reads the rejection of a voter that lacks the time.
    FitLeaders = 10,
    /// An imported ticket records its file, so that an import can be undone, and can get its barcode later.
    ImportFiles = 10,
    /// Organisers have discounts, whose codes lower the locked prices of an order.
    Discounts = 10,
    /// A receipt keeps its customer, whom a question can ask for, and names no card for a payment online.
    ReceiptCustomers = 10,
    /// The cluster can offer the administrator's role although it has an administrator.
    ForcedClaims = 10,
    /// The idempotency keys of an approved organiser's box office do not count against their account.
    ApprovedKeys = 10,
    /// Staff extend and replace holds, and give them a language and another name. An erasure covers ended holds.
    HoldChanges = 10,
    /// An order can ask for the standard price in place of the current one.
    StandardPrices = 10,
    /// The event of an order names the organised show of each line.
    LineShows = 10,
    /// Late money is refunded as a lost charge, and the refund of a lost charge can wait for the shop's balance.
    LateRefunds = 10,
    /// A lost charge that a bank is still processing is decided once the bank has decided.
    ChargesInTransit = 10,
    /// Late money reinstates no order whose event is over.
    EndedEvents = 10,
    /// Every seller of an order is notified of its dispute.
    DisputeNews = 10,
    /// An expired order with another address still counts against the limit of the guest who has placed it.
    LateLimits = 10,
    /// If a recovered refund of a ticket leaves a part of its price, an operator decides about that part.
    RecoveredRemainders = 10,
    /// A node reads the problems about lost events, the public certificate and replaced machines. This depends on its
    /// build, not on the cluster.
    LossProblems = 11,
    /// Staff refund an issued order on all its dates.
    WholeIssuedRefunds = 11,
    /// An approved organiser may have more codes of discounts.
    ApprovedCodes = 11,
    /// The event of a refund says that it cancels an unpaid invoice, or undoes an import.
    RefundsWithoutMoney = 11,
    /// An issued order has an event when the codes of its tickets are replaced.
    ReplacedCodeEvents = 11,
    /// A change of all dates can say that the start of one date's sale has only followed that date.
    FollowingSales = 11,
    /// The cursor of an organiser's events names its shop.
    ShopCursors = 11,
    /// An idempotency key covers a body regardless of the order of its fields.
    SortedBodies = 11,
    /// A lost charge that goes back gets a payment, through which its buyer learns of the refund.
    LostPayments = 11,
    /// If a dispute that has ended its order is won after all, an operator also decides about the part that it had left.
    DisputeRemainders = 11,
    /// All terms of a discount can be changed, and single codes added and ended.
    DiscountEdits = 11,
    /// A ticket that a code makes free at the standard price uses up no step, such as an early bird.
    FreePasses = 11,
    /// Staff correct the customer on a receipt, and a receipt keeps the labels of its customer's answers.
    ReceiptCorrections = 11,
    /// Standing categories share a capacity, name their days, or are add-ons. Gates can name their categories.
    DayTickets = 11,
    /// Buyers pay by a transfer to the bank account of an organiser.
    BankTransfers = 11,
    /// A change of a show's times keeps the dates of its day tickets, unless the whole show moves.
    KeptDays = 12,
    /// A move to an earlier start shortens the deadlines of bank transfers, and a buyer is not erased while one waits.
    TransfersBeforeStart = 12,
    /// A confirmation needs a buyer's required answers, and its repetition the same values.
    CheckedConfirmations = 12,
    /// A price with tickets is not replaced by a new one with a limit in one change.
    RenamedPrices = 12,
    /// A buyer with many orders keeps the names and answers in those for coming shows.
    KeptNames = 12,
    /// A gate's link can be replaced, and then still uploads its scans.
    ReplacedGates = 12,
    /// A ticket keeps its admission of each day, and a late upload finds a double entry on an earlier one.
    AllAdmissions = 12,
    /// An order records every kind of email that the daily limit has withheld, and that its address was rejected.
    WithheldNews = 12,
    /// The link in an email about an order opens only that order. Sessions that older links have begun end.
    OrderLinks = 12,
    /// A new shop requires approved sellers once it is live, unless its operator has chosen.
    LiveSellers = 12,
    /// A new shop has an id of its own, by which its charges name it.
    ShopIds = 12,
    /// Stored events stay longer while their emails wait, and a restore begins their retention again.
    RestoredEvents = 12,
    /// One order has chosen seats and standing tickets or add-ons.
    MixedChoices = 12,
    /// A party that is larger than a standing category cannot join its waiting list.
    StandingParties = 12,
    /// The audit records the new roles, the rights of an organiser, and the amount of a refund.
    AuditValues = 12,
    /// The last administrator cannot ban or erase their own account, or give up its role.
    LastAdministrator = 12,
    /// An action on money or tickets can name what its caller saw.
    Expectations = 12,
    /// The ledger merges an edit of a bank account, and one of a waiting room's cut-off alone.
    AccountAndRoomEdits = 12,
    /// Staff confirm that returned money has come again, and an amount to return that is far above the total.
    CheckedBankMoney = 12,
    /// A resale ends its reseller's request for a refund.
    ResoldRequests = 12,
    /// The resale of a day ticket ends with its last day.
    DayResales = 12,
    /// An add-on has a limit for each buyer, and its sale can end before the show's.
    AddOnRules = 12,
    /// An exchange for another date takes add-ons along.
    AddOnExchanges = 12,
    /// One order of the box office has named seats, and the best available of other categories.
    MixedIssues = 12,
    /// An order that was never paid leaves its till with its tickets.
    UnpaidTills = 12,
    /// A later list gives an imported ticket its missing price.
    LatePrices = 12,
    /// New addresses share the rows of their domain in the index of addresses.
    SharedDomains = 12,
    /// Loose tickets are listed together, and have a note and a face value. Operators withdraw them, give open shows
    /// pictures, and merge those.
    Listings = 12,
    /// Seasons, with their orders, cards and renewals.
    Seasons = 12,
    /// Tills and names are indexed by organiser and discounts by category, and answers and imports are counted.
    OrganiserIndexes = 12,
    /// A standing category is a slot with a time of entry, and a named price is for a set of tickets.
    TimedEntry = 12,
    /// The event of a new lock says whether it comes from a waiting list.
    LockOrigins = 12,
}

impl Feature {
    /// Returns whether a cluster at `version` has the feature.
    pub(crate) const fn enabled(self, version: Version) -> bool {
        version >= self.since()
    }
}

/// The versions that a build knows, both ends included.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versions {
    pub min: Version,
    pub max: Version,
}

impl Versions {
    /// The versions of this build, as it is shipped.
    pub const SHIPPED: Versions = Versions { min: 1, max: 12 };

    pub fn contains(&self, version: Version) -> bool {
        (self.min..=self.max).contains(&version)
    }

    /// Decodes a value whose first byte is a version: the cluster's for a batch, or the one that a forwarded command
    /// needs. Fails if this build does not know that version.
    pub fn read<T: DeserializeOwned>(&self, bytes: &[u8]) -> Result<T, CodecError> {
        let found = codec::form(bytes)?;
        if !self.contains(found) {
            return Err(CodecError::Version { found });
        }
        codec::decode_as(bytes, found)
    }
}

impl Default for Versions {
    fn default() -> Versions {
        Versions::SHIPPED
    }
}

impl std::fmt::Display for Versions {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Versions { min, max } if min == max => write!(f, "version {min}"),
            Versions { min, max } => write!(f, "versions {min} to {max}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Batch;

    #[test]
    fn a_batch_of_a_newer_version_is_rejected_by_its_first_byte() {
        let batch = Batch { time_ms: 7, commands: Vec::new() };
        let mut bytes = Vec::new();
        let newer = Versions::SHIPPED.max + 1;
        codec::encode_as(&mut bytes, newer, &batch);
        assert_eq!(Versions::SHIPPED.read::<Batch>(&bytes), Err(CodecError::Version { found: newer }));
        assert_eq!(Versions { min: 1, max: newer }.read::<Batch>(&bytes), Ok(batch));
        assert!(matches!(Versions::SHIPPED.read::<Batch>(&[]), Err(CodecError::Malformed(_))));
    }

    #[test]
    fn a_range_formats_its_versions() {
        assert_eq!(Versions { min: 1, max: 1 }.to_string(), "version 1");
        assert_eq!(Versions { min: 1, max: 2 }.to_string(), "versions 1 to 2");
    }
}

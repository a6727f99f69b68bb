//! The tables of the state, with their keys and rows.
//!
//! Numbers are part of the stored format: never reuse one. Keys consist of fixed-width big-endian parts, so that pages
//! and sweeps can follow the order of bytes.

use serde::{Deserialize, Serialize};

macro_rules! tables {
    ($($(#[$doc:meta])* $name:ident = $number:literal),+ $(,)?) => {
        /// One ordered table of rows.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[repr(u8)]
        pub enum Table {
            $($(#[$doc])* $name = $number),+
        }

        impl Table {
            /// All tables, in the order of their numbers.
            pub const ALL: &'static [Table] = &[$(Table::$name),+];

            pub fn from_number(number: u8) -> Option<Table> {
                Table::ALL.iter().copied().find(|table| *table as u8 == number)
            }
        }
    };
}

tables! {
    /// `()` → [`Meta`](crate::state::Meta): ledger time, counters, policy, next event number. One row.
    Meta = 1,
    /// user → [`User`](crate::entities::User).
    Users = 2,
    /// user → [`Personal`](crate::entities::Personal): all personal data, so that an erasure is one row.
    Personal = 3,
    /// folded email → user. Erased with `Personal`.
    UsersByEmail = 4,
    /// user, session → [`Session`](crate::entities::Session).
    Sessions = 5,
    /// ticket → [`Ticket`](crate::entities::Ticket).
    Tickets = 6,
    /// ticket → `()`, for tickets that can be bought now: neither locked, sold nor withdrawn.
    TicketsAvailable = 7,
    /// seller, ticket → `()`.
    TicketsBySeller = 8,
    /// seller, external id → ticket. Makes an import repeatable.
    TicketsByExternalId = 9,
    /// word, 0, ticket → `()`, for tickets that are not sold or withdrawn: search by word prefixes.
    TicketsByWord = 10,
    /// order → [`Order`](crate::entities::Order).
    Orders = 11,
    /// user, order → `()`.
    OrdersByUser = 12,
    /// deadline, order or place → `()`, for live locks and offers, in the order of their ends.
    Deadlines = 13,
    /// payment → [`Payment`](crate::entities::Payment).
    Payments = 14,
    /// payment → `()`, while a step waits for the payments service.
    PaymentsOpen = 15,
    /// user, key → [`IdempotencyRecord`](crate::entities::IdempotencyRecord).
    Idempotency = 16,
    /// recorded time, user, key → `()`: records in the order in which they are dropped.
    IdempotencyByAge = 17,
    /// entity, version → [`Change`](crate::entities::Change): the history of an entity, without the changes in its row.
    /// See `history.rs`.
    History = 18,
    /// number of the row's last event → [`Event`](crate::event::Event), or several since version 4.
    Outbox = 19,
    /// key id → [`NodeKey`](crate::entities::NodeKey): public halves of the nodes' signing keys.
    NodeKeys = 20,
    /// user, order → `()`, for live locks. Since version 5, the first few are in the user's row instead.
    LocksByUser = 21,
    /// user, request → [`Request`](crate::entities::Request): requested emails.
    Requests = 22,
    /// end, user, request → `()`: requests in the order of their ends.
    RequestsByEnd = 23,
    /// `()` → [`Bootstrap`](crate::entities::Bootstrap). At most one row.
    Bootstrap = 24,
    /// key id → [`ServiceKey`](crate::entities::ServiceKey).
    ServiceKeys = 25,
    /// webhook → [`Webhook`](crate::entities::Webhook).
    Webhooks = 26,
    /// ticket, user → `()`: users who get a message when the price changes.
    Watchers = 27,
    /// user, ticket → `()`.
    WatchesByUser = 28,
    /// place → [`Place`](crate::entities::Place): places in lines for tickets, with those that have ended.
    Places = 29,
    /// ticket, place → `()`, for live places: the line.
    LineByTicket = 30,
    /// user, ticket → place, for live places.
    PlacesByUser = 31,
    /// ticket → `()`, while the places in its line are being ended.
    LinesClosing = 32,
    /// number → [`AuditRow`](crate::entities::AuditRow): actions of operators.
    Audit = 33,
    /// user, key → [`ApiKey`](crate::entities::ApiKey).
    ApiKeys = 34,
    /// payment → `()`, while an operator has to look at it.
    PaymentsTroubled = 35,
    /// user, order → [`RefundRequest`](crate::entities::RefundRequest).
    RefundRequests = 36,
    /// time, order → `()`, for requests for a refund without a decision, oldest first.
    RefundRequestsOpen = 37,
    /// ticket → [`Admission`](crate::entities::Admission), for tickets whose holders were let in.
    Admissions = 38,
    /// show → [`Show`](crate::entities::Show).
    Shows = 39,
    /// digest of the name, start minute, digest of the venue, show → `()`, for published shows.
    ShowsByKey = 40,
    /// start, show → `()`, for listed shows.
    ShowsByStart = 41,
    /// word, 0, start, show → `()`, for listed shows.
    ShowsByWord = 42,
    /// end of the sale, show → `()`, for listed shows whose sale ends after their start. Days with slots have a prefix.
    ShowsSellingLate = 43,
    /// seller, start, show → `()`, for organisers, and for sellers with tickets in an open show.
    ShowsBySeller = 44,
    /// show, size → [`Picture`](crate::entities::Picture).
    Pictures = 45,
    /// user → [`Organiser`](crate::entities::Organiser).
    Organisers = 46,
    /// show, stock class, currency, price, seller, end of the sale, ticket → `()`. Tickets of organised shows have 0 as
    /// price and end, and free standing ones are left out. Since version 12, so are their free seats.
    TicketsByShow = 47,
    /// show, seller, end of the sale → [`Stock`](crate::entities::Stock): the tickets of an open show that go off sale
    /// together.
    Lots = 48,
    /// show, digest of the seat, ticket → `()`. Withdrawn loose tickets are left out.
    TicketsBySeat = 49,
    /// show, digest of the seat → `()`, for seats with several tickets from before version 6.
    DuplicateSeats = 50,
    /// category → [`Category`](crate::entities::Category).
    Categories = 51,
    /// show, segment → [`Segment`](crate::entities::Segment).
    Segments = 52,
    /// show, segment → [`SegmentSeats`](crate::entities::SegmentSeats).
    Seats = 53,
    /// category, length class, rank, segment, first position → `()`: the maximal runs of free seats.
    FreeRuns = 54,
    /// category, ticket → `()`, for standing tickets that were minted and released.
    FreeStanding = 55,
    /// show or add-on, user → the number of its tickets that the user has locked or bought.
    Buyers = 56,
    /// user, category → [`WaitingParty`](crate::entities::WaitingParty).
    WaitingByUser = 58,
    /// category, quantity, place → user: the waiting list.
    WaitingLists = 59,
    /// category → `()`, while its free stock fits a waiting party.
    WaitingDue = 60,
    /// end, user → `()`, for guests who have not ordered.
    GuestsByEnd = 61,
    /// seller, order, ticket → [`Sale`](crate::entities::Sale).
    Sales = 62,
    /// seller, order, ticket, number → [`SaleRefund`](crate::entities::SaleRefund).
    SaleRefunds = 63,
    /// show, word → the number of the show's categories with this word in their name, or of its loose tickets with it
    /// in their section. Withdrawn tickets are left out.
    SectionWords = 64,
    /// word, 0, start, show → `()`, for each row of `SectionWords`, also if the show is not listed.
    ShowsBySection = 65,
    /// show → [`VenuePicture`](crate::entities::VenuePicture).
    VenuePictures = 66,
    /// show → [`SectionNames`](crate::entities::SectionNames).
    SectionNames = 67,
    /// `()` → [`Deployment`](crate::entities::Deployment). At most one row.
    Deployment = 70,
    /// provider's id → [`LostCharge`](crate::entities::LostCharge).
    LostCharges = 71,
    /// provider's id → `()`, for lost charges that are not settled.
    LostChargesUnsettled = 72,
    /// `()` → [`Quotas`](crate::entities::Quotas). At most one row.
    Quotas = 73,
    /// `()` → [`VisitorQuotas`](crate::entities::VisitorQuotas). At most one row.
    VisitorQuotas = 76,
    /// sender → [`InvitationCount`](crate::entities::InvitationCount).
    InvitationCounts = 77,
    /// order → `()`, for orders whose confirmation was not sent because of the recipient's daily limit. From
    /// version 12 also order, [`OrderNews`](crate::entities::OrderNews) → `()`, and order, 255, two bytes of an
    /// address's hash → `()` if the mail server has rejected that address.
    EmailsWithheld = 78,
    /// user → `()`, for users who were made administrators since version 6.
    Administrators = 74,
    /// seller → the last ticket that was checked, while the locks on a banned or erased seller's tickets are being ended.
    SellersClosing = 75,
    /// transfer → [`Transfer`](crate::entities::Transfer), with those that have ended.
    Transfers = 90,
    /// resale → [`Resale`](crate::entities::Resale), with those that have ended.
    Resales = 91,
    /// end, transfer or resale → `()`, for those that expire.
    OffersByEnd = 92,
    /// sender or reseller, transfer or resale → `()`, for open ones.
    OffersByUser = 93,
    /// holder, order, ticket → `()`, for sold tickets that were transferred.
    TicketsReceived = 94,
    /// show, price, ticket → `()`, for free listings of resales.
    ResaleOffers = 95,
    /// seller → [`SummaryChoice`](crate::entities::SummaryChoice).
    SummaryChoices = 125,
    /// end, seller → `()`, for open summaries of sales.
    SummariesByEnd = 126,
    /// seller, their version → [`SalesSummary`](crate::entities::SalesSummary): closed summaries.
    SalesSummaries = 127,
    /// order → `()`, for orders that the ledger has placed for a party on a waiting list.
    WaitingListOrders = 128,
    /// `()` → [`Branding`](crate::entities::Branding). At most one row.
    Branding = 130,
    /// `()` → the shop's logo, a [`Picture`](crate::entities::Picture). At most one row.
    Logo = 131,
    /// suffix of the folded email, 0, user → `()`, also for guests. Erased with `Personal`.
    /// Since version 12 of the cluster, the suffixes in a domain have one row: `@` and the domain, 1, user.
    UsersByEmailPart = 132,
    /// suffix of a folded domain, 0, `@` and the domain → `()`, while it has such a row. Since version 12 of the cluster.
    DomainsByPart = 129,
    /// order, refund → [`OrderRefund`](crate::entities::OrderRefund).
    Refunds = 80,
    /// lane, order → `()`, for orders with an owed refund that waits only for its turn.
    RefundQueue = 81,
    /// show, currency → [`RefundSums`](crate::entities::RefundSums).
    RefundSums = 82,
    /// seller, time, order → `()`, for requests for a refund that wait for this seller's decision.
    RefundRequestsBySeller = 83,
    /// scope, seller, show, time, currency → [`Takings`](crate::entities::Takings). See `takings.rs`.
    Takings = 84,
    /// order, refund → `()`, for refunds that are not done. Since version 7 of the cluster, like the next three.
    RefundsOwed = 85,
    /// `()` → the last order that has its refunds, while the sweep gives them to those from before version 7.
    RefundMigration = 86,
    /// listing, ticket → `()`, for loose tickets that were resold.
    ResoldTickets = 87,
    /// show → `()`, for shows whose sale is suspended.
    ShowsSuspended = 88,
    /// currency → [`RefundSum`](crate::entities::RefundSum) of the refunds that wait for the shop's balance. Since
    /// version 8 of the cluster.
    RefundsHeld = 89,
    /// order, number → [`Booking`](crate::entities::Booking). Since version 7 of the cluster, like the next four.
    Bookings = 240,
    /// seller, time, series and number of the receipt, order, number → `()`.
    BookingsByTime = 241,
    /// seller → [`ReceiptCounter`](crate::entities::ReceiptCounter).
    ReceiptCounters = 242,
    /// seller, revision → [`Issuer`](crate::entities::Issuer). Erased with `Personal`.
    Issuers = 243,
    /// a key of `Takings` → [`ResaleTotals`](crate::entities::ResaleTotals).
    ResaleTotals = 244,
    /// show, seller → [`DoorCounts`](crate::entities::DoorCounts).
    Doors = 100,
    /// gate → [`Gate`](crate::entities::Gate).
    Gates = 101,
    /// show, seller, gate → `()`.
    GatesByDoor = 102,
    /// show, seller, holder, ticket → `()`, for sold tickets that were not resold.
    GuestLists = 103,
    /// ticket → [`LastScan`](crate::entities::LastScan), for tickets that were admitted since version 6.
    LastScans = 104,
    /// show, seller, time of the scan, id of the scan, ticket → [`Conflict`](crate::entities::Conflict).
    Conflicts = 105,
    /// show, job → [`ShowJob`](crate::entities::ShowJob).
    ShowJobs = 110,
    /// priority, job, show → `()`, for unfinished jobs.
    ShowJobsDue = 111,
    /// job, user → [`Recipient`](crate::entities::Recipient), until the job has emitted the user's notice.
    JobRecipients = 112,
    /// time, show → `()`, for shows whose holders are still to be reminded.
    ShowReminders = 113,
    /// user, order → [`Answers`](crate::entities::Answers). Since version 9 of the cluster, like the next.
    Answers = 120,
    /// `()` → [`PaymentMethods`](crate::entities::PaymentMethods), once an operator has set them. At most one row.
    PaymentMethods = 121,
    /// show → [`Room`](crate::entities::Room), with closed ones.
    Rooms = 140,
    /// show → `()`, for active rooms.
    RoomsActive = 141,
    /// show, frontier → [`Advance`](crate::entities::Advance).
    Frontiers = 142,
    /// show, rank → [`RankUse`](crate::entities::RankUse).
    RanksUsed = 143,
    /// show, user → [`Pass`](crate::entities::Pass), with expired ones.
    Passes = 144,
    /// show, expiry, user → `()`, for passes that their room counts as unused.
    PassesUnused = 145,
    /// `()` → the most passes per second of all rooms together, if an operator has set that. At most one row.
    RoomCeiling = 146,
    /// `()` → the payments per second that the provider's rate limit allows, or 0. At most one row.
    ProviderRate = 147,
    /// show, number → [`Draw`](crate::entities::Draw), for draws that a later one has replaced. Since version 7 of the
    /// cluster, like the next three.
    DrawsEnded = 148,
    /// show, number, frontier → [`Advance`](crate::entities::Advance), for draws after the first.
    LaterFrontiers = 149,
    /// show, number, rank → [`RankUse`](crate::entities::RankUse), for draws after the first.
    LaterRanksUsed = 150,
    /// user → the verified addresses that they gave up while a room was active. Erased with `Personal`.
    FormerMailboxes = 151,
    /// show → [`Postponement`](crate::entities::Postponement): the last one.
    Postponements = 160,
    /// time, show → `()`, for shows whose free listings are still to be ended at that time.
    ResalesClosing = 161,
    /// folded email, 0, guest → `()`. Erased with `Personal`.
    GuestsByEmail = 162,
    /// erased guest → the user who has received their purchases.
    GuestsJoined = 163,
    /// organiser, discount → [`Discount`](crate::entities::Discount). Since version 10 of the cluster, like the next five.
    Discounts = 170,
    /// discount, number → [`DiscountCode`](crate::entities::DiscountCode).
    DiscountCodes = 171,
    /// organiser, folded code → [`CodeId`](crate::entities::CodeId).
    DiscountsByCode = 172,
    /// organiser, production or zeros, end, discount → `()`.
    DiscountsByProduction = 173,
    /// organiser → the number of their discounts' codes. Since version 11, also organiser, 0 → the number of their
    /// discounts, once the codes are more than [`DISCOUNTS_PER_ORGANISER_MAX`](crate::limits::DISCOUNTS_PER_ORGANISER_MAX).
    DiscountCodeCounts = 174,
    /// user, order, seller → the [`Customer`](crate::entities::Customer) on that seller's receipts. Erased with `Personal`.
    ReceiptCustomers = 175,
    /// production, start, show → `()`, for organised shows that are not deleted.
    ShowsByProduction = 190,
    /// `()` → the last show that has its production, while the sweep gives them to those from before version 7.
    ProductionMigration = 191,
    /// season → [`Season`](crate::entities::Season). Since version 12 of the cluster, like the next nine.
    Seasons = 192,
    /// organiser, season → `()`, and the same with the season or the date that it renews.
    SeasonsByOwner = 193,
    /// season, order → `()`, for live and paid orders.
    SeasonOrders = 194,
    /// season, digest of the seat, its position in the order, order → `()`, for sold seats that are not given up.
    SeasonSeats = 195,
    /// season, earlier order, position of its seat, order → `()`, for live and paid renewals.
    SeasonRenewals = 196,
    /// season, price → the number of seats that are locked or sold at it.
    SeasonPrices = 197,
    /// digest of a card, order → `()`, also for replaced cards.
    SeasonCards = 198,
    /// job → [`SeasonJob`](crate::entities::SeasonJob).
    SeasonJobs = 199,
    /// show, block → [`SegmentBlock`](crate::entities::SegmentBlock), for the dates of seasons.
    SegmentBlocks = 178,
    /// show, block → `()`, for their blocks that the sweep has yet to pack.
    SegmentBlocksDue = 179,
    /// show, order → `()`, for the orders of organised shows that were completed.
    OrdersByShow = 210,
    /// user, order → the name of the order's buyer. Erased with `Personal`.
    BuyerNames = 211,
    /// show, folded word of the buyer's name, 0, order → `()`, and show, word of an answer, 1, user, order → `()`. Since
    /// version 12, also with the show's organiser and with zeros in its place, and zeros, word of the external id, 0, 0,
    /// order → `()`. Erased with `Personal`.
    OrdersByName = 212,
    /// show, quarter of an hour, member of staff, method → [`Till`](crate::entities::Till).
    Tills = 213,
    /// show, order → `()`, for orders with a refund or a bank transfer that staff have to repay.
    RepaymentsDue = 214,
    /// organiser, external id, 0, order → `()`.
    OrdersByExternalId = 215,
    /// show, [`ImportKey`](crate::entities::ImportKey) → the ticket and its order, as they were imported. Since version
    /// 9 of the cluster, like the next four.
    ImportedTickets = 216,
    /// ticket, order → the digest of the barcode with which the ticket was imported.
    Barcodes = 217,
    /// show, ticket → `()`, for sold seats that are kept back.
    KeptSoldSeats = 218,
    /// organiser → [`LogoInfo`](crate::entities::LogoInfo).
    OrganiserLogos = 207,
    /// organiser → their logo, a [`Picture`](crate::entities::Picture).
    OrganiserLogoFiles = 208,
    /// organiser → [`Profile`](crate::entities::Profile).
    Profiles = 200,
    /// organiser, invitation → [`StaffMember`](crate::entities::StaffMember).
    Staff = 201,
    /// user, organiser → [`Membership`](crate::entities::Membership).
    Memberships = 202,
    /// user → the organiser for whom they work now, unless that is themselves.
    Workplaces = 203,
    /// organiser → [`OrganiserEmails`](crate::entities::OrganiserEmails).
    OrganiserEmails = 204,
    /// `()` → [`Sellers`](crate::entities::Sellers). At most one row. From version 12, `1` → nothing while the choice is
    /// open.
    Sellers = 205,
    /// `()` → [`TestEmail`](crate::entities::TestEmail). At most one row.
    TestEmail = 206,
    /// `()` → [`PayoutControl`](crate::entities::PayoutControl). At most one row.
    PayoutControl = 220,
    /// order → [`Earnings`](crate::entities::Earnings).
    Earnings = 221,
    /// time, order → `()`, for sales that become due then.
    EarningsByTime = 222,
    /// provider, seller, currency, time, order → `()`, for the same sales.
    EarningsByBalance = 223,
    /// show, order → `()`.
    EarningsByShow = 224,
    /// show → the last order whose sales have followed a change of the show.
    ShowsToReview = 225,
    /// provider, seller, currency → [`Balance`](crate::entities::Balance).
    Balances = 226,
    /// provider, seller, currency → `()`, for balances with money that is due.
    BalancesDue = 227,
    /// provider, seller, currency → `()`, for balances with a request.
    PayoutsOpen = 228,
    /// provider, seller, currency → `()`, for balances with a failure that only an operator can correct.
    PayoutsFailed = 229,
    /// provider, currency → [`BalanceTotals`](crate::entities::BalanceTotals).
    BalanceTotals = 230,
    /// provider, seller, id → [`StatementRow`](crate::entities::StatementRow).
    Statements = 231,
    /// provider, seller, reference of a payout → `()`.
    PayoutReferences = 232,
    /// provider, seller → [`PayoutAccount`](crate::entities::PayoutAccount).
    PayoutAccounts = 233,
    /// provider, whether the task is daily, task, seller → `()`.
    PayoutAccountTasks = 234,
    /// provider, its id → [`ProviderTransfer`](crate::entities::ProviderTransfer), to a seller whom a restore has lost.
    UnknownTransfers = 235,
    /// time, order → `()`, for the reminders and deadlines of deliveries.
    DeliveriesByTime = 236,
    /// seller, order → `()`, for orders that wait for a delivery.
    DeliveriesBySeller = 237,
    /// consumer → [`ProgressRow`](crate::entities::ProgressRow).
    Progress = 238,
    /// `()` → [`ShopSettings`](crate::entities::ShopSettings). At most one row.
    ShopSettings = 133,
    /// `()` → [`PreferredLeaders`](crate::entities::PreferredLeaders), while there are any. At most one row.
    PreferredLeaders = 134,
    /// `()` → [`FaceValues`](crate::entities::FaceValues). At most one row. Since version 12 of the cluster.
    FaceValues = 139,
    /// provider, its id of an account → seller, also for former accounts. Since version 9, like the next six.
    PayoutAccountOwners = 249,
    /// provider, its id of a transfer → the amount that is booked as reversed.
    TransferReversals = 250,
    /// provider, currency → the sum of the operator's fees.
    FeeTotals = 251,
    /// provider, seller, currency, refund, order → `()`, for refunds that wait for this balance.
    RefundsUncovered = 252,
    /// provider, seller, currency → `()`, for balances that refunds wait for.
    BalancesUncovered = 253,
    /// provider, seller, currency → `()`, for those that have changed since the sweep has compared them with the refunds.
    BalancesToCover = 254,
    /// show → `()`, for shows that their organiser has cancelled without an operator.
    SellersCancellations = 248,
    /// [`ImportFile`](crate::entities::ImportFile), key of `ImportedTickets` → `()`, for the tickets that a file has
    /// created. Since version 10 of the cluster.
    ImportsByFile = 219,
    /// organiser → [`BankAccess`](crate::entities::BankAccess). Since version 11 of the cluster, like the next three.
    BankAccounts = 180,
    /// organiser, order → `()`, for orders with a bank transfer.
    BankTransfers = 181,
    /// organiser, order → `()`, for those that await their money, or whose money has to be repaid.
    BankTransfersOpen = 182,
    /// time to pay, order → `()`, for awaited ones until their reminder.
    BankTransfersByTime = 183,
    /// `()` → the cursor of `entry/fill.rs`, while it fills the next eleven tables. Since version 12 of the cluster, like
    /// them.
    Fill = 152,
    /// organiser, quarter of an hour, member of staff, method, currency → the sum of their shows' `Tills`.
    OrganiserTills = 153,
    /// organiser, order → `()`, for imported orders, which have no `Sales`.
    ImportedOrders = 154,
    /// show, [`ImportFile`](crate::entities::ImportFile) → the number of its rows in `ImportsByFile`.
    Imports = 155,
    /// organiser, production, normalised name of a category, 0, discount → `()`.
    DiscountsByCategory = 156,
    /// show, question, 0, value → the number of valid tickets or orders with this answer.
    AnswerCounts = 157,
    /// order → its part of `AnswerCounts`. Erased with `Answers`.
    CountedAnswers = 158,
    /// word, 0, start, show → `()`, for all shows that are not deleted.
    ShowsByAnyWord = 184,
    /// word, 0, organiser or show → `()`, for the names in profiles, and those under which shows are presented.
    OrganisersByWord = 185,
    /// word → `()`, if the title or event of a loose ticket has it, or has had it.
    TitleWords = 186,
    /// organiser, word of the name, 0, discount → `()`.
    DiscountsByWord = 187,
    /// seller, ticket → `()`, for loose tickets without a show.
    TicketsWithoutShow = 188,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_name_tables() {
        assert!(Table::ALL.iter().all(|table| Table::from_number(*table as u8) == Some(*table)));
        assert_eq!(Table::from_number(0), None);
    }
}

//! Marks the fields that a change accepts and ignores, so that a resource can be sent back as it was read.
//!
//! The lists are written out, so that a test fails for a new field of a resource until it can be changed, is rejected or
//! is listed here.

use serde_json::{Value, json};

const ACCOUNT: &str = "banned createdAt erased expiriesInRow guest id locksLive sessions verified version";
const TICKET: &str = "categoryId createdAt currency dayTimes days detailsVersion entry externalId id lineLength listing \
    nextPrice orderId priceVersion refunded resaleOf reservedForSeconds reservedUntil resoldAs saleEnded sellerGone \
    showId status userId version withdrawalReason withdrawnByOperator";

/// The schema of a request, and its read-only fields.
const READ_ONLY: &[(&str, &str)] = &[
    ("ApiKeyChange", "createdAt id name organiserId scopes token"),
    ("BankAccountChange", "permitted"),
    ("BrandingChange", "accent logo publicUrl sellers stripePublishableKey version"),
    (
        "BuyerEmail",
        "awaitsCapture bankTransfer chargedBack createdAt currency emailRejected exchanged expiresAt expiresInSeconds \
         extensionsLeft externalId fromWaitingList hold id imported issuedBy language mayBeCharged mayRefund method \
         name otherShowsTotal paymentId reason refundRequest refunded refunds season serverTime status ticket tickets \
         total userId version withheldEmails",
    ),
    (
        "CategoryChange",
        "bankTransfersLeft buyerLimit currentPrice discountedPrice ended free id keptDates largestGroup locked nextPrices \
         seated sold unsold version waiting",
    ),
    ("CorrectedEmail", ACCOUNT),
    ("CorrectedEmail", "roles"),
    ("DeploymentChange", "awaitsReconciliation paymentsElsewhere rejectedTokens"),
    ("DiscountChange", "codes id"),
    ("EmailChange", "createdAt id roles verified version"),
    ("ListingChange", "currency quantities tickets"),
    ("NewAnswer", "answeredAt closed isBuyerName question ticket wording"),
    ("NewEntry", "admitsFrom endsAt from startsAt until"),
    ("NewNamedPrice", "automatic closed left needsCode"),
    (
        "NewRoom",
        "called categories commitment currency draw free frontier locked name opensAt opensAtMs pace passes passesUnused \
         passesUsed queue secret showId sold status timeZone tokens waiting",
    ),
    ("NewRoomCeiling", "source"),
    (
        "NewSeason",
        "acceptsCodes closed currency dates firstShowId id inUse organiserId renewalsUntil seatsMax version waitingRoom",
    ),
    ("NewSeasonPrice", "categoryId closed free left needsCode price seated sold"),
    ("NextPrice", TICKET),
    ("NextPrice", "delivery eventName row saleEndsAt seat section sellsAfterStart startsAt timeZone title venue"),
    ("NextPrice", "faceValue note"),
    ("OrderEmailChange", "byLink withheld"),
    ("OrganiserChange", "shows"),
    ("PayoutPolicyChange", "comparing restoredTo"),
    ("ProfileChange", "contactConfirmed id logo"),
    ("RolesBody", ACCOUNT),
    ("RolesBody", "email"),
    ("ShopSettingsChange", "nodeFlags"),
    (
        "ShowDetails",
        "acceptsCodes bankObstacle categories closed dayTimes discount free hiddenQuestions id keptDates kind lastEntryEndsAt \
         locked lowestPrice mergedIntoId moved organiserId otherDates own picture renewalsUntil resaleOffers seasons \
         sections seller sold status successorId version waitingRoom",
    ),
    ("TicketChange", TICKET),
    (
        "WebhookChange",
        "createdAt disabledAt disabledReason formerSecretUntil id lastAnswer missed organiserId secret updatedAt waiting",
    ),
];

/// Marks the read-only fields in the schemas of requests. Those that a schema lacks get no type, because any value is
/// ignored.
pub fn mark(document: &mut Value) {
    for (schema, names) in READ_ONLY {
        for name in names.split(' ') {
            document["components"]["schemas"][schema]["properties"][name]["readOnly"] = json!(true);
        }
    }
}

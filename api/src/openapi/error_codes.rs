//! The error codes and their meanings. A route declares its own codes where it is registered. The tests compare every
//! error that they get with the declared ones.

use std::collections::BTreeMap;

use holdfast_ledger::refusal_codes::{REFUSAL_CODES, REFUSAL_STATUSES};
use serde_json::{Value, json};

/// Codes that any operation may return.
const GENERAL: &[&str] = &[
    "invalid",
    "ambiguous",
    "required",
    "too_long",
    "too_large",
    "too_many_decimals",
    "no_time",
    "no_zone",
    "unknown_field",
    "raw_card_number",
    "malformed_id",
    "malformed_json",
    "malformed_query",
    "unsupported_media_type",
    "body_incomplete",
    "body_too_large",
    "request_too_large",
    "entry_too_large",
    "min_index_ahead",
    "not_found",
    "method_not_allowed",
    "not_signed_in",
    "banned",
    "not_owner",
    "forbidden",
    "role_too_low",
    "not_on_staff",
    "key_for_other_organiser",
    "seller_not_approved",
    "account_required",
    "key_not_allowed",
    "sales_not_recorded",
    "scope_missing",
    "wrong_service",
    "cross_site",
    "wrong_address",
    "version_mismatch",
    "version_too_low",
    "invalid_idempotency_key",
    "idempotency_key_reused",
    "too_many_idempotency_keys",
    "rate_limited",
    "too_many_connections",
    "too_many_streams",
    "too_many_jobs",
    "overloaded",
    "no_leader",
    "not_caught_up",
    "outcome_unknown",
    "stopping",
    "removed",
    "internal_error",
];

/// The meanings of the codes that do not come from the ledger.
const API_CODES: &[(&str, &str)] = &[
    ("admission_not_found", "A refund removed the admission right after it was made"),
    ("ambiguous", "The value of `field` is ambiguous, or conflicts with another field"),
    ("barcode_differs", "No valid ticket of the list of sales gets the `sampleBarcode`"),
    ("barcode_twice", "The list of sales has a barcode twice for one date"),
    ("body_incomplete", "The body did not arrive in time"),
    ("body_too_large", "The body is larger than the operation allows"),
    ("broker_away", "The broker does not respond"),
    ("category_full", "The list of sales has more tickets of a category than are free"),
    ("concurrent_change", "Another request changed the show or season at the same time"),
    ("count_differs", "The list of sales has another number of valid tickets than `expectedTickets`"),
    ("cross_site", "The request is cross-site"),
    ("currency_differs", "A ticket or show keeps its currency"),
    ("currency_not_charged", "Cards cannot be charged in this currency"),
    ("cursor_expired", "The cursor is too old, or from before a restore; reload everything"),
    ("events_trimmed", "Some of the events are no longer retained; see `firstKept`"),
    ("file_not_found", "There is no such file"),
    ("imported_differently", "The list of sales was imported with other columns, so its tickets would be doubled"),
    ("internal_error", "A bug in the node, which its log reports"),
    ("invalid_credentials", "The email address or the password is wrong"),
    ("invalid_idempotency_key", "The `Idempotency-Key` is malformed"),
    ("invalid_token", "The token is forged, or is not one of this show's waiting room"),
    ("key_not_allowed", "No API key may do this"),
    ("ledger_too_large", "The ledger is too large to be scanned while it serves"),
    ("link_invalid", "The emailed link is forged, used or expired"),
    ("malformed_id", "An id is not 24 hex digits"),
    ("malformed_json", "The body is not the expected JSON"),
    ("malformed_query", "The query string cannot be read"),
    ("method_not_allowed", "The path does not support this method"),
    ("min_index_ahead", "`min-index` or `Last-Event-ID` lies beyond the end of the log"),
    ("no_broker", "The node has no broker configured"),
    ("no_leader", "No leader can be reached; nothing was done"),
    ("no_time", "The date has no time of day"),
    ("no_zone", "The time has no offset, and no time zone is known"),
    ("outside_plan", "A seat of the plan has a position outside it"),
    ("sign_in_to_confirm", "The account would receive guest orders, so the caller has to sign in to it first"),
    ("not_caught_up", "The node is lagging; `done` tells whether the request was executed"),
    ("not_found", "There is no such path"),
    ("not_indexed", "The cluster is below version 12, or still indexes its older data; ask each date instead"),
    ("order_not_complete", "The order is not paid yet"),
    ("order_not_issued", "The order comes from the shop, so only its buyer gets its codes"),
    ("other_day", "The ticket is not for today, and `anyDay` was not sent"),
    ("other_time", "The ticket is for another time of entry, and `anyDay` was not sent"),
    ("outcome_unknown", "The request may have been executed; retry it with the same `Idempotency-Key`"),
    ("overloaded", "The node sheds load; nothing was done"),
    ("pass_not_found", "The caller has no live pass for the show"),
    ("payment_abandoned", "The payer gave the payment up, and the order can be paid again"),
    ("payment_declined", "The provider declined the card; see `declineCode`"),
    ("no_payment_request", "The order does not wait for a bank transfer"),
    ("password_too_short", "An account with an operator's role needs a password of at least 12 characters"),
    ("payments_off", "The node runs with `--payments none`, or the shop is not local and has no provider"),
    ("price_not_charged", "Cards cannot be charged this fraction of the currency"),
    ("payout_account_pending", "The payments service has not got the link yet; retry"),
    ("payout_account_refused", "The provider has not created the account or its link"),
    ("qr_too_long", "The public URL is too long for a QR code"),
    ("rate_limited", "The rate limit in `limit` is exceeded"),
    ("raw_card_number", "The value of `field` is a card number, which is never accepted"),
    ("removed", "The node was removed from its cluster; use another"),
    ("request_too_large", "The request does not fit into a log entry"),
    ("required", "The value of `field` is empty"),
    ("sale_ends_after_start", "The event is brought forward past the unchanged end of its sale"),
    ("sales_not_recorded", "The shop is still recording its earlier sales"),
    ("scope_missing", "The API key lacks a scope"),
    ("seat_twice", "The plan or the list of sales has a seat twice"),
    ("segment_too_long", "The plan has more than 128 seats side by side"),
    ("stopping", "The node is stopping; use another"),
    ("too_large", "The number or picture in `field` is too large"),
    ("too_long", "The string in `field` has too many characters"),
    ("too_many_connections", "The IP address has reached its connection limit"),
    ("too_many_decimals", "The price has more decimals than its currency"),
    ("too_many_jobs", "The account or the address has `max` files or passwords in processing"),
    ("too_many_locks_from_address", "This address holds or waits for `max` unpaid tickets, in all or of this show"),
    ("too_many_streams", "The node has reached its limit of streams"),
    ("unanswered_doubt", "The list of sales may be misread. `field` settles that, and `doubts` has the answers"),
    ("unknown_category", "The plan or the list of sales names a category that the show lacks"),
    ("unknown_field", "The body has a member that the operation does not accept"),
    ("unsupported_media_type", "The body is not sent as `application/json`"),
    ("wrong_address", "The request was sent to another host than the public URL"),
    ("wrong_password", "The password is not the caller's"),
    ("wrong_service", "The operation is for another service"),
];

/// Those of them that have the status 409.
const API_CONFLICTS: &str = "concurrent_change ledger_too_large no_broker no_payment_request not_indexed \
    order_not_complete order_not_issued other_day other_time payment_abandoned payments_off sign_in_to_confirm";

/// The code for a missing entity, by the part of a path that names it.
const MISSING: [(&str, &str); 9] = [
    ("/tickets/{id}", "ticket_not_found"),
    ("/orders/{id}", "order_not_found"),
    ("/orders/{orderId}", "order_not_found"),
    ("/payments/{id}", "payment_not_found"),
    ("/users/{id}", "user_not_found"),
    ("/webhooks/{id}", "webhook_not_found"),
    ("/shows/{id}", "show_not_found"),
    ("/seasons/{id}", "season_not_found"),
    ("/{file}", "file_not_found"),
];

/// Returns the schema of a code. It also admits any other string, so that generated clients survive new codes.
pub fn schema() -> Value {
    let meanings: BTreeMap<&str, &str> = API_CODES.iter().chain(REFUSAL_CODES).copied().collect();
    let particular = meanings.keys().filter(|code| !GENERAL.contains(code));
    json!({
        "description": "Any operation may return the codes in `x-general`, and lists its own in `x-error-codes`. \
                        Later releases add codes.",
        "anyOf": [{"type": "string", "enum": GENERAL.iter().chain(particular).collect::<Vec<_>>()}, {"type": "string"}],
        "x-general": GENERAL,
        "x-meanings": meanings,
    })
}

/// Returns the codes of an operation, apart from the general ones, in alphabetical order.
pub fn of_operation(path: &str, declared: &[&'static str]) -> Vec<&'static str> {
    let missing = MISSING.iter().filter(|(part, _)| path.contains(part)).map(|(_, code)| *code);
    let mut codes: Vec<_> = missing.chain(declared.iter().flat_map(|codes| codes.split_whitespace())).collect();
    codes.sort_unstable();
    codes.dedup();
    codes
}

/// Returns the statuses that follow from an operation's codes.
pub fn statuses(codes: &[&str]) -> Vec<String> {
    let known = REFUSAL_STATUSES.iter().copied().chain(API_CONFLICTS.split(' ').map(|code| (code, 409)));
    known.filter(|(code, _)| codes.contains(code)).map(|(_, status)| status.to_string()).collect()
}

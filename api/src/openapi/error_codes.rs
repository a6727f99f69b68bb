//! The error codes: what each means, and which operations return it. The tests compare every error that they get with
//! these tables.

use serde_json::{Map, Value, json};

/// Codes that any operation may return.
const GENERAL: &[(&str, &str)] = &[
    ("invalid", "The value of `field` is missing, malformed or out of bounds"),
    ("ambiguous", "The value of `field` has several readings, or excludes another field"),
    ("required", "The value of `field` is empty"),
    ("too_long", "The text in `field` has too many characters"),
    ("too_large", "The number or picture in `field` is too large"),
    ("too_many_decimals", "The price has more decimals than its currency"),
    ("no_time", "The date has no time of day"),
    ("no_zone", "The time has no offset, and no time zone is known"),
    ("unknown_field", "The body has a member that the operation does not take"),
    ("raw_card_number", "The value of `field` is a card number, which is never accepted"),
    ("malformed_id", "An id is not 24 hex digits"),
    ("malformed_json", "The body is not the expected JSON"),
    ("malformed_query", "The query string cannot be read"),
    ("unsupported_media_type", "The body is not sent as `application/json`"),
    ("body_incomplete", "The body did not arrive in time"),
    ("body_too_large", "The body is larger than the operation allows"),
    ("request_too_large", "The request does not fit into a log entry"),
    ("entry_too_large", "The log entry has too many commands"),
    ("min_index_ahead", "`min-index` or `Last-Event-ID` lies beyond the end of the log"),
    ("not_found", "There is no such path"),
    ("method_not_allowed", "The path does not take this method"),
    ("not_signed_in", "There is no valid session, API key or service token"),
    ("banned", "The account is banned"),
    ("not_owner", "The entity belongs to another user"),
    ("forbidden", "The caller's role does not allow this"),
    ("account_required", "Guests cannot do this"),
    ("key_not_allowed", "No API key may do this"),
    ("scope_missing", "The API key lacks a scope"),
    ("wrong_service", "The operation is for another service"),
    ("cross_site", "A page of another site sent the request"),
    ("wrong_address", "The request was sent to another host than the public URL"),
    ("version_mismatch", "The entity has changed since the version in `If-Match`"),
    ("version_too_low", "An operator has to raise the cluster's version first"),
    ("invalid_idempotency_key", "The `Idempotency-Key` is malformed"),
    ("idempotency_key_reused", "The `Idempotency-Key` was used for another request"),
    ("too_many_idempotency_keys", "The account has too many live idempotency keys"),
    ("rate_limited", "The budget that `limit` names is used up"),
    ("too_many_connections", "The address has used up its share of connections"),
    ("too_many_streams", "The node has no free stream"),
    ("overloaded", "The node sheds load; nothing was done"),
    ("no_leader", "No leader can be reached; nothing was done"),
    ("not_caught_up", "The node is behind; `done` tells whether the request was carried out"),
    ("outcome_unknown", "The request may have been carried out; retry it with the same `Idempotency-Key`"),
    ("stopping", "The node is stopping; use another"),
    ("removed", "The node was removed from its cluster; use another"),
    ("internal_error", "A bug in the node, which its log reports"),
];

/// Codes of particular operations.
const PARTICULAR: &[(&str, &str)] = &[
    ("above_max_price", "The party can be seated only above `maxPrice`"),
    ("admission_not_found", "A refund removed the admission right after it was made"),
    ("all_held", "Live locks or waiting parties hold the stock; retry soon"),
    ("already_admitted", "The ticket's holder was let in before"),
    ("attempts_used_up", "No further payment can be tried for the order"),
    ("bootstrap_claimed", "The cluster has its first operator"),
    ("bootstrap_refused", "The token is not the printed one"),
    ("broker_away", "The broker does not respond"),
    ("buyer_limit", "The order would exceed the show's limit for one buyer"),
    ("capacity_too_low", "More tickets are locked or sold than the new capacity"),
    ("category_exists", "The show has another category of this name"),
    ("category_not_found", "The show has no such category"),
    ("concurrent_change", "Another request changed the show at the same time"),
    ("cooling_down", "The buyer has held tickets for too long without paying; see `retryAt`"),
    ("currencies_differ", "The tickets of one order have several currencies"),
    ("currency_differs", "A ticket or show keeps its currency"),
    ("currency_not_charged", "Cards cannot be charged in this currency"),
    ("email_in_use", "Another account has this email address"),
    ("email_not_proven", "The guest's session was not begun by the emailed link"),
    ("email_required", "A guest must send `email` with the payment"),
    ("events_trimmed", "Some of the events are no longer kept; see `firstKept`"),
    ("extensions_used_up", "The lock cannot be extended again"),
    ("file_not_found", "There is no such file"),
    ("guest_has_order", "A guest has one live order at a time; see `orderId`"),
    ("invalid_credentials", "The email address or the password is wrong"),
    ("key_not_found", "There is no such key"),
    ("ledger_too_large", "The ledger is too large to be scanned while it serves"),
    ("line_closed", "The line is closing; retry in a moment"),
    ("line_full", "The line for the ticket is full"),
    ("link_invalid", "The emailed link is forged, used or expired"),
    ("managed_by_show", "The ticket's show and category decide this"),
    ("no_adjacent_seats", "Enough seats are free, but not side by side"),
    ("no_broker", "The node knows no broker"),
    ("not_a_guest", "The caller has an account already"),
    ("not_refundable", "Nothing was charged for the order, or it is being refunded"),
    ("nothing_to_pay", "The order's total is 0"),
    ("order_cancelled", "The order is cancelled"),
    ("order_complete", "The order is paid"),
    ("order_expired", "The order's lock has expired"),
    ("order_not_complete", "The order is not paid yet"),
    ("order_not_found", "There is no such order"),
    ("order_refunded", "The order was refunded"),
    ("organiser_not_approved", "Only approved accounts may organise shows"),
    ("outbox_full", "No new locks are granted until the broker is back"),
    ("own_ticket", "Sellers and organisers cannot buy their own tickets"),
    ("payment_conflict", "The payment's status does not allow this"),
    ("payment_declined", "The provider declined the card; see `declineCode`"),
    ("payment_in_progress", "A payment of the order is in flight"),
    ("payment_not_found", "There is no such payment"),
    ("payment_required", "The order's total is not 0"),
    ("place_not_found", "The caller is not waiting for this"),
    ("price_changed", "The price is not the one that the buyer saw; see `price`"),
    ("price_not_charged", "Cards cannot be charged this fraction of the currency"),
    ("price_too_small", "The price is below the least amount that cards can be charged"),
    ("qr_too_long", "The public URL is too long for a QR code"),
    ("refund_asked", "The buyer's request for a refund waits for an answer"),
    ("refund_not_asked", "No request for a refund waits for an answer"),
    ("refund_refused", "The buyer's request for a refund was refused before"),
    ("request_not_found", "The request for an email is used or expired"),
    ("sale_ended", "The sale has ended"),
    ("sale_ends_after_start", "The event is brought forward past the unchanged end of its sale"),
    ("sale_not_started", "The show's sale has not started"),
    ("seat_taken", "Another ticket of the show has this seat"),
    ("seat_twice", "The plan has a seat twice"),
    ("segment_too_long", "The plan has more than 128 seats side by side"),
    ("seller_banned", "The seller or organiser is banned or erased"),
    ("show_exists", "Another show has this name, venue and start"),
    ("show_is_organised", "An organised show has this name, venue and start"),
    ("show_not_found", "There is no such show, or it is another user's draft"),
    ("show_not_published", "The show is a draft"),
    ("shows_not_ready", "Existing tickets are still being assigned to their shows"),
    ("sold_out", "Too few tickets are left"),
    ("stale_fence", "The result belongs to an earlier lock"),
    ("stock_available", "The party can be seated now, so there is nothing to wait for"),
    ("ticket_available", "The ticket can be ordered now, so there is nothing to wait for"),
    ("ticket_changed", "The show, date or seat changed during the lock; the next payment is accepted"),
    ("ticket_not_editable", "A buyer has the ticket"),
    ("ticket_not_found", "There is no such ticket"),
    ("ticket_not_withdrawn", "The ticket is on sale, or a buyer has it"),
    ("ticket_reserved", "Another buyer has locked the ticket, until `reservedUntil`"),
    ("ticket_reserved_by_you", "The caller's order `orderId` has locked the ticket"),
    ("ticket_sold", "The ticket is sold"),
    ("ticket_withdrawn", "The ticket was taken off sale"),
    ("too_many_api_keys", "The account has `max` API keys"),
    ("too_many_categories", "The show has `max` categories"),
    ("too_many_guest_orders", "The guest has placed `max` orders"),
    ("too_many_jobs", "The account has `max` files in processing"),
    ("too_many_listings", "The seller has listed `max` tickets"),
    ("too_many_locks", "The buyer would hold more than `max` unpaid tickets"),
    ("too_many_locks_from_address", "Guests and unverified accounts at this address hold `max` unpaid tickets"),
    ("too_many_places", "The caller waits in `max` lines or waiting lists"),
    ("too_many_requests", "`max` such requests are open already"),
    ("too_many_seats", "The show would have more than `max` seats"),
    ("too_many_service_keys", "There are `max` keys of services"),
    ("too_many_shows", "The organiser has `max` shows"),
    ("too_many_tickets", "The request has too many tickets"),
    ("too_many_watchers", "`max` users watch the ticket"),
    ("too_many_watches", "The caller watches `max` tickets"),
    ("too_many_webhooks", "There are `max` webhooks"),
    ("unknown_category", "The plan names a category that the show lacks"),
    ("user_not_found", "There is no such user"),
    ("verified_account_required", "This needs an account with a verified email address"),
    ("webhook_not_found", "There is no such webhook"),
    ("wrong_password", "The password is not the caller's"),
];

/// The code for a missing entity, by the part of a path that names it.
const MISSING: [(&str, &str); 7] = [
    ("/tickets/{id}", "ticket_not_found"),
    ("/orders/{id}", "order_not_found"),
    ("/payments/{id}", "payment_not_found"),
    ("/users/{id}", "user_not_found"),
    ("/webhooks/{id}", "webhook_not_found"),
    ("/shows/{id}", "show_not_found"),
    ("/{file}", "file_not_found"),
];

const PRICES: &str = "currency_not_charged price_not_charged price_too_small";
const LOCKS: &str = "buyer_limit cooling_down guest_has_order outbox_full own_ticket sale_ended sale_not_started \
    seller_banned show_not_published too_many_guest_orders too_many_locks too_many_locks_from_address too_many_tickets \
    verified_account_required";
const ENDED_ORDERS: &str = "order_cancelled order_complete order_expired order_refunded payment_in_progress";

/// The further codes of each operation.
const OF_OPERATIONS: &[(&str, &[&str])] = &[
    ("post /api/users/signup", &["email_in_use"]),
    ("post /api/users/signin", &["invalid_credentials"]),
    ("post /api/users/reset/confirm", &["link_invalid"]),
    ("post /api/users/verify", &["link_invalid"]),
    ("post /api/users/claim-operator", &["bootstrap_claimed bootstrap_refused"]),
    ("post /api/users/guest/link", &["link_invalid"]),
    (
        "post /api/users/guest/claim",
        &["email_in_use email_not_proven not_a_guest verified_account_required", ENDED_ORDERS],
    ),
    ("delete /api/users/me", &["wrong_password"]),
    ("put /api/users/me/email", &["email_in_use wrong_password"]),
    ("put /api/users/me/password", &["wrong_password"]),
    ("post /api/users/me/verification", &["too_many_requests"]),
    ("post /api/users/me/keys", &["too_many_api_keys wrong_password"]),
    ("delete /api/users/me/keys/{id}", &["key_not_found"]),
    ("get /api/shows", &["shows_not_ready"]),
    ("post /api/shows", &["organiser_not_approved show_exists too_many_shows"]),
    ("patch /api/shows/{id}", &["concurrent_change currency_differs show_exists"]),
    ("post /api/shows/{id}/publish", &["show_exists"]),
    ("post /api/shows/{id}/categories", &["category_exists too_many_categories", PRICES]),
    ("put /api/shows/{id}/categories/{categoryId}", &["capacity_too_low category_exists category_not_found", PRICES]),
    ("post /api/shows/{id}/seats", &["seat_taken too_many_jobs too_many_listings too_many_seats"]),
    (
        "post /api/shows/{id}/plan",
        &[
            "category_exists seat_taken seat_twice segment_too_long too_many_categories",
            "too_many_jobs too_many_listings too_many_seats unknown_category",
            PRICES,
        ],
    ),
    ("put /api/shows/{id}/picture", &["too_many_jobs"]),
    ("get /api/shows/{id}/picture/{size}", &["file_not_found"]),
    ("post /api/shows/{id}/orders", &["above_max_price all_held category_not_found no_adjacent_seats sold_out", LOCKS]),
    (
        "post /api/shows/{id}/waiting-list",
        &["buyer_limit cooling_down own_ticket sale_ended sale_not_started seller_banned show_not_published \
           stock_available too_many_places verified_account_required"],
    ),
    ("post /api/tickets", &["seat_taken show_is_organised too_many_listings", PRICES]),
    (
        "post /api/tickets/bulk",
        &[
            "currency_differs sale_ends_after_start seat_taken show_is_organised ticket_not_editable ticket_withdrawn \
           too_many_listings too_many_tickets",
            PRICES,
        ],
    ),
    (
        "put /api/tickets/{id}",
        &[
            "managed_by_show sale_ends_after_start seat_taken show_is_organised ticket_not_editable ticket_withdrawn",
            PRICES,
        ],
    ),
    ("delete /api/tickets/{id}", &["managed_by_show ticket_sold"]),
    ("put /api/tickets/{id}/next-price", &["managed_by_show ticket_not_editable ticket_withdrawn", PRICES]),
    (
        "post /api/tickets/{id}/relist",
        &["line_closed managed_by_show seat_taken show_is_organised ticket_not_withdrawn", PRICES],
    ),
    (
        "post /api/tickets/{id}/line",
        &["cooling_down line_closed line_full managed_by_show outbox_full own_ticket sale_ended seller_banned \
           ticket_available ticket_reserved_by_you ticket_sold ticket_withdrawn too_many_places"],
    ),
    ("delete /api/tickets/{id}/line", &["place_not_found"]),
    (
        "post /api/tickets/{id}/watch",
        &["managed_by_show own_ticket ticket_sold ticket_withdrawn too_many_watchers too_many_watches"],
    ),
    ("post /api/tickets/{id}/admit", &["admission_not_found already_admitted order_not_found", ENDED_ORDERS]),
    (
        "post /api/orders",
        &[
            "all_held currencies_differ managed_by_show price_changed ticket_not_found ticket_reserved \
           ticket_reserved_by_you ticket_sold ticket_withdrawn",
            LOCKS,
        ],
    ),
    ("delete /api/orders/{id}", &["order_complete order_refunded payment_in_progress"]),
    ("post /api/orders/{id}/extend", &["extensions_used_up", ENDED_ORDERS]),
    (
        "post /api/orders/{id}/refund-request",
        &["not_refundable order_refunded refund_asked refund_refused too_many_requests"],
    ),
    ("get /api/orders/{id}/tickets", &["order_not_complete order_refunded"]),
    ("get /api/orders/{id}/tickets/{file}", &["order_not_complete order_refunded qr_too_long ticket_not_found"]),
    (
        "post /api/payments",
        &[
            "attempts_used_up email_required order_not_found payment_declined seller_banned ticket_changed",
            ENDED_ORDERS,
        ],
    ),
    ("get /api/events", &["events_trimmed"]),
    ("post /api/operator/invariants", &["ledger_too_large"]),
    ("post /api/operator/orders/{id}/release", &[ENDED_ORDERS]),
    ("post /api/operator/orders/{id}/refund", &["not_refundable order_refunded"]),
    ("post /api/operator/orders/{id}/refuse-refund", &["refund_not_asked"]),
    ("post /api/operator/payments/{id}/capture", &["payment_conflict"]),
    ("put /api/operator/users/{id}/email", &["email_in_use"]),
    ("delete /api/operator/service-keys/{key}", &["key_not_found"]),
    ("post /api/operator/webhooks", &["too_many_webhooks"]),
    ("post /api/operator/webhooks/{id}/resend", &["broker_away no_broker"]),
    ("post /api/services/payments/{id}/{step}", &["payment_conflict stale_fence"]),
    ("post /api/operator/lost-charges/{key}/refund", &["payment_conflict payment_not_found"]),
    ("post /api/operator/lost-charges/{key}/keep", &["payment_conflict payment_not_found"]),
    ("post /api/services/lost-charges/{key}/refunded", &["payment_conflict payment_not_found"]),
    ("post /api/services/users/{id}/link", &["request_not_found"]),
];

/// Returns the schema of a code. It also admits any other string, so that generated clients survive new codes.
pub fn schema() -> Value {
    let all = || GENERAL.iter().chain(PARTICULAR);
    let meanings: Map<String, Value> = all().map(|(code, meaning)| (code.to_string(), json!(meaning))).collect();
    json!({
        "description": "Any operation may return the codes in `x-general`, and lists its own in `x-error-codes`. \
                        Later releases add codes.",
        "anyOf": [{"type": "string", "enum": all().map(|(code, _)| code).collect::<Vec<_>>()}, {"type": "string"}],
        "x-general": GENERAL.iter().map(|(code, _)| code).collect::<Vec<_>>(),
        "x-meanings": meanings,
    })
}

/// Returns the codes of an operation, apart from the general ones, in alphabetical order.
pub fn of_operation(method: &str, path: &str) -> Vec<&'static str> {
    let missing = MISSING.iter().filter(|(part, _)| path.contains(part)).map(|(_, code)| *code);
    let listed = OF_OPERATIONS.iter().filter(|(operation, _)| operation.split_once(' ') == Some((method, path)));
    let listed = listed.flat_map(|(_, groups)| groups.iter().flat_map(|codes| codes.split_whitespace()));
    let mut codes: Vec<_> = missing.chain(listed).collect();
    codes.sort_unstable();
    codes.dedup();
    codes
}

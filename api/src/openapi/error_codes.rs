//! The error codes: what each means, and which operations return it. The tests compare every error that they get with
//! these tables.

use std::collections::BTreeMap;

use holdfast_ledger::refusal_codes::REFUSAL_CODES;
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
    ("body_incomplete", "The body did not arrive in time"),
    ("body_too_large", "The body is larger than the operation allows"),
    ("broker_away", "The broker does not respond"),
    ("concurrent_change", "Another request changed the show at the same time"),
    ("cross_site", "The request is cross-site"),
    ("currency_differs", "A ticket or show keeps its currency"),
    ("currency_not_charged", "Cards cannot be charged in this currency"),
    ("events_trimmed", "Some of the events are no longer retained; see `firstKept`"),
    ("file_not_found", "There is no such file"),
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
    ("order_not_complete", "The order is not paid yet"),
    ("order_not_issued", "The order comes from the shop, so only its buyer gets its codes"),
    ("outcome_unknown", "The request may have been executed; retry it with the same `Idempotency-Key`"),
    ("overloaded", "The node sheds load; nothing was done"),
    ("pass_not_found", "The caller has no live pass for the show"),
    ("payment_declined", "The provider declined the card; see `declineCode`"),
    ("price_not_charged", "Cards cannot be charged this fraction of the currency"),
    ("price_too_small", "The price is below the minimum that cards can be charged"),
    ("payout_account_pending", "The payments service has not got the link yet; retry"),
    ("payout_account_refused", "The provider has not created the account or its link"),
    ("qr_too_long", "The public URL is too long for a QR code"),
    ("rate_limited", "The rate limit in `limit` is exceeded"),
    ("raw_card_number", "The value of `field` is a card number, which is never accepted"),
    ("removed", "The node was removed from its cluster; use another"),
    ("request_too_large", "The request does not fit into a log entry"),
    ("required", "The value of `field` is empty"),
    ("sale_ends_after_start", "The event is brought forward past the unchanged end of its sale"),
    ("sales_not_recorded", "The cluster's version is too low, or it is still recording its earlier sales"),
    ("scope_missing", "The API key lacks a scope"),
    ("seat_twice", "The plan has a seat twice"),
    ("segment_too_long", "The plan has more than 128 seats side by side"),
    ("stopping", "The node is stopping; use another"),
    ("too_large", "The number or picture in `field` is too large"),
    ("too_long", "The string in `field` has too many characters"),
    ("too_many_connections", "The IP address has reached its connection limit"),
    ("too_many_decimals", "The price has more decimals than its currency"),
    ("too_many_jobs", "The account or the address has `max` files or passwords in processing"),
    ("too_many_locks_from_address", "This address holds or waits for `max` unpaid tickets, in all or of this show"),
    ("too_many_streams", "The node has reached its limit of streams"),
    ("unknown_category", "The plan names a category that the show lacks"),
    ("unknown_field", "The body has a member that the operation does not accept"),
    ("unsupported_media_type", "The body is not sent as `application/json`"),
    ("wrong_address", "The request was sent to another host than the public URL"),
    ("wrong_password", "The password is not the caller's"),
    ("wrong_service", "The operation is for another service"),
];

/// The code for a missing entity, by the part of a path that names it.
const MISSING: [(&str, &str); 8] = [
    ("/tickets/{id}", "ticket_not_found"),
    ("/orders/{id}", "order_not_found"),
    ("/orders/{orderId}", "order_not_found"),
    ("/payments/{id}", "payment_not_found"),
    ("/users/{id}", "user_not_found"),
    ("/webhooks/{id}", "webhook_not_found"),
    ("/shows/{id}", "show_not_found"),
    ("/{file}", "file_not_found"),
];

const PRICES: &str = "currency_not_charged price_not_charged price_too_small";
const LOCKS: &str = "buyer_limit cooling_down guest_has_order outbox_full own_ticket sale_ended sale_not_started \
    sale_suspended seller_banned show_cancelled show_not_published too_many_guest_orders too_many_locks too_many_locks_from_address \
    too_many_tickets verified_account_required";
const UNTRANSFERABLE: &str = "not_holder show_cancelled ticket_admitted ticket_listed ticket_offered ticket_refunded \
    ticket_resold ticket_transferred too_many_offers transfer_closed sent_by_seller";
const OUT_OF_STOCK: &str = "ticket_is_listing ticket_resold";
const PASSES: &str = "pass_has_order pass_required";
const JOINING: &str = "account_too_new room_not_found sale_ended show_cancelled sold_out verified_account_required";
const PRODUCTIONS: &str = "production_not_found production_not_yours shows_not_ready";
const ALL_DATES: &str = "date_rejects_change shows_not_ready too_many_dates";
const GATES: &str = "gate_not_found gate_revoked";
/// Additional operations that a cancelled show rejects.
const CLOSED_BY_CANCELLATION: &[&str] = &[
    "patch /api/shows/{id}",
    "post /api/shows/{id}/publish",
    "post /api/shows/{id}/categories",
    "put /api/shows/{id}/categories/{categoryId}",
    "post /api/shows/{id}/seats",
    "post /api/shows/{id}/plan",
    "post /api/shows/{id}/waiting-list",
    "post /api/tickets",
    "post /api/tickets/bulk",
    "put /api/tickets/{id}",
    "put /api/tickets/{id}/next-price",
    "post /api/tickets/{id}/relist",
    "post /api/tickets/{id}/line",
    "post /api/payments",
];
const ENDED_ORDERS: &str = "order_cancelled order_complete order_expired order_refunded payment_in_progress";

/// The additional codes of each operation.
const OF_OPERATIONS: &[(&str, &[&str])] = &[
    ("post /api/users/signup", &["email_in_use"]),
    ("post /api/users/signin", &["invalid_credentials"]),
    ("post /api/users/reset/confirm", &["link_invalid"]),
    ("post /api/users/verify", &["link_invalid sign_in_to_confirm"]),
    ("post /api/users/claim-operator", &["bootstrap_claimed bootstrap_refused"]),
    ("post /api/users/guest/link", &["link_invalid"]),
    (
        "post /api/users/guest/claim",
        &["email_in_use email_not_proven not_a_guest verified_account_required", ENDED_ORDERS],
    ),
    ("delete /api/users/me", &["balance_open email_not_proven organiser_has_sales refunds_owed wrong_password"]),
    ("post /api/users/me/guest-orders", &["verified_account_required"]),
    ("put /api/users/me/email", &["email_in_use too_many_requests wrong_password"]),
    ("put /api/users/me/password", &["wrong_password"]),
    ("post /api/users/me/verification", &["too_many_requests"]),
    ("post /api/users/me/keys", &["too_many_api_keys wrong_password"]),
    ("delete /api/users/me/keys/{id}", &["key_not_found"]),
    ("put /api/organisers/me", &["too_many_invitations"]),
    ("post /api/organisers/contact/confirm", &["link_invalid request_not_found"]),
    ("post /api/organisers/me/staff", &["already_staff too_many_invitations too_many_staff"]),
    ("delete /api/organisers/me/staff/{id}", &["invitation_not_found"]),
    ("delete /api/organisers/{id}/membership", &["invitation_not_found"]),
    (
        "post /api/organisers/staff/accept",
        &[
            "address_not_confirmed already_staff invitation_expired invitation_for_other invitation_not_found invitation_used",
            "link_invalid too_many_organisers",
        ],
    ),
    ("get /api/services/organisers/{id}/links/{request}", &["request_not_found"]),
    ("get /api/shows", &["shows_not_ready"]),
    ("post /api/shows", &["organiser_not_approved show_exists too_many_shows"]),
    ("post /api/shows", &[PRODUCTIONS]),
    ("delete /api/shows/{id}", &["show_not_draft"]),
    ("patch /api/shows/{id}", &["too_many_names", PRODUCTIONS, ALL_DATES]),
    ("post /api/shows/{id}/categories", &[ALL_DATES]),
    ("put /api/shows/{id}/categories/{categoryId}", &[ALL_DATES]),
    (
        "delete /api/shows/{id}/categories/{categoryId}",
        &["category_in_use category_not_found show_cancelled too_many_categories", ALL_DATES],
    ),
    ("put /api/shows/{id}/picture", &["too_many_dates"]),
    ("delete /api/shows/{id}/picture", &["too_many_dates"]),
    ("post /api/orders", &["show_not_found"]),
    ("patch /api/shows/{id}", &["concurrent_change currency_differs show_exists too_many_moves"]),
    ("post /api/shows/{id}/cancel", &["show_cancelled show_not_published shows_not_ready"]),
    ("post /api/shows/{id}/move", &["concurrent_change show_cancelled show_exists show_not_published too_many_moves"]),
    ("post /api/shows/{id}/messages", &["show_cancelled show_not_published too_many_messages"]),
    ("post /api/shows/{id}/publish", &["show_exists"]),
    ("post /api/shows/{id}/categories", &["category_exists too_many_categories", PRICES]),
    ("put /api/shows/{id}/categories/{categoryId}", &["capacity_too_low category_exists category_not_found", PRICES]),
    ("post /api/shows/{id}/seats", &["seat_taken too_many_listings too_many_seats too_many_sections"]),
    (
        "post /api/shows/{id}/plan",
        &[
            "category_exists seat_taken seat_twice segment_too_long too_many_categories",
            "too_many_listings too_many_seats too_many_sections unknown_category",
            PRICES,
        ],
    ),
    ("get /api/shows/{id}/map/picture", &["file_not_found"]),
    ("delete /api/shows/{id}/map/positions", &["show_cancelled"]),
    ("post /api/shows/{id}/map/all-dates", &["show_cancelled", ALL_DATES]),
    ("post /api/shows/{id}/plan", &["outside_plan"]),
    ("get /api/shows/{id}/picture/{size}", &["file_not_found"]),
    ("get /api/branding/logo", &["file_not_found"]),
    ("post /api/shows/{id}/orders", &["above_max_price all_held category_not_found no_adjacent_seats sold_out", LOCKS]),
    (
        "post /api/shows/{id}/waiting-list",
        &["buyer_limit cooling_down own_ticket sale_ended sale_not_started seller_banned show_not_published \
           stock_available too_many_places too_many_tickets verified_account_required"],
    ),
    ("post /api/tickets", &["delivery_after_start seat_taken show_is_organised too_many_listings", PRICES]),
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
    (
        "post /api/tickets/{id}/admit",
        &[
            "admission_not_found already_admitted order_not_found",
            "sent_by_seller show_cancelled ticket_exchanged ticket_listed ticket_resold ticket_transferred",
            ENDED_ORDERS,
        ],
    ),
    ("delete /api/tickets/{id}/admit", &["not_admitted too_many_undos"]),
    ("post /api/shows/{id}/gates", &["gate_not_found too_many_gates"]),
    ("delete /api/shows/{id}/gates/{gateId}", &["gate_not_found"]),
    ("get /api/shows/{id}/door", &[GATES]),
    ("get /api/shows/{id}/door-list", &[GATES]),
    ("get /api/shows/{id}/guests", &[GATES]),
    ("get /api/shows/{id}/conflicts", &[GATES]),
    ("post /api/shows/{id}/scans", &[GATES]),
    ("post /api/shows/{id}/scans/offline", &[GATES]),
    ("post /api/shows/{id}/scans/undo", &["not_admitted other_show ticket_not_found too_many_undos", GATES]),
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
        &[
            "not_refundable order_refunded refund_asked refund_refused too_many_requests",
            "already_refunded refund_deadline_passed refund_failed ticket_not_found ticket_resold ticket_transferred",
        ],
    ),
    ("get /api/orders/{id}/tickets", &["order_not_complete order_refunded"]),
    (
        "get /api/orders/{id}/tickets/{file}",
        &["order_not_complete order_refunded qr_too_long sent_by_seller ticket_listed ticket_not_found"],
    ),
    (
        "post /api/payments",
        &[
            "attempts_used_up email_required order_not_found payment_declined seller_banned ticket_changed",
            "too_many_requests",
            ENDED_ORDERS,
        ],
    ),
    ("post /api/transfers", &["ticket_not_found", UNTRANSFERABLE]),
    ("get /api/transfers/{id}", &["transfer_not_found"]),
    ("delete /api/transfers/{id}", &["transfer_not_found transfer_used"]),
    ("post /api/transfers/preview", &["transfer_not_found"]),
    (
        "post /api/transfers/accept",
        &[
            "email_required own_transfer show_cancelled ticket_admitted ticket_refunded too_many_requests transfer_cancelled \
           transfer_closed transfer_expired transfer_not_found transfer_used",
        ],
    ),
    ("get /api/services/transfers/{id}", &["transfer_not_found"]),
    (
        "post /api/tickets/{id}/resale",
        &[
            "charge_disputed charge_not_captured charge_too_old nothing_paid resale_forbidden resale_not_ready",
            "resale_price_too_high seller_banned",
            UNTRANSFERABLE,
            PRICES,
        ],
    ),
    ("delete /api/tickets/{id}/resale", &["resale_not_found ticket_resold"]),
    ("post /api/orders", &["resale_forbidden"]),
    ("post /api/shows/{id}/waiting-list", &["too_many_locks_from_address"]),
    ("post /api/tickets/{id}/line", &["too_many_locks_from_address"]),
    ("put /api/tickets/{id}", &["delivery_after_start", OUT_OF_STOCK]),
    ("delete /api/tickets/{id}", &[OUT_OF_STOCK]),
    ("put /api/tickets/{id}/next-price", &[OUT_OF_STOCK]),
    ("post /api/tickets/{id}/relist", &[OUT_OF_STOCK]),
    ("post /api/tickets/bulk", &["delivery_after_start ticket_resold"]),
    ("post /api/orders", &[PASSES]),
    ("post /api/shows/{id}/orders", &[PASSES]),
    ("post /api/shows/{id}/waiting-list", &[PASSES]),
    ("post /api/orders", &["price_not_available"]),
    ("post /api/shows/{id}/orders", &["price_not_available"]),
    ("post /api/shows/{id}/waiting-list", &["price_not_available"]),
    ("post /api/shows/{id}/categories", &["limit_too_low"]),
    ("put /api/shows/{id}/categories/{categoryId}", &["limit_too_low"]),
    ("get /api/shows/{id}/room", &["room_not_found"]),
    ("put /api/shows/{id}/room", &["show_cancelled"]),
    ("delete /api/shows/{id}/room", &["room_not_found"]),
    ("post /api/shows/{id}/room/tokens", &[JOINING]),
    (
        "post /api/shows/{id}/room/passes",
        &[
            "foreign_token invalid_token not_your_turn own_ticket rank_used room_full",
            "sale_not_started seller_banned turn_missed",
            JOINING,
        ],
    ),
    ("get /api/shows/{id}/room/pass", &["pass_not_found room_not_found"]),
    ("get /api/shows/{id}/room/turn", &["room_not_found"]),
    ("get /api/shows/{id}/room/record", &["room_not_found"]),
    ("get /api/shows/{id}/room/record/advances", &["room_not_found"]),
    ("get /api/shows/{id}/room/record/passes", &["room_not_found"]),
    ("get /api/events", &["events_trimmed"]),
    ("post /api/operator/invariants", &["ledger_too_large"]),
    ("post /api/operator/orders/{id}/release", &[ENDED_ORDERS]),
    (
        "post /api/operator/orders/{id}/refund",
        &[
            "not_refundable order_refunded",
            "already_refunded refund_failed refund_too_large ticket_not_found too_many_refunds",
        ],
    ),
    ("post /api/operator/orders/{id}/refunds/{refundId}/retry", &["refund_not_found"]),
    (
        "post /api/refund-requests/{id}/grant",
        &["not_refundable order_not_found refund_failed refund_not_asked ticket_transferred"],
    ),
    ("post /api/operator/orders/{id}/refunds/{refundId}/paid", &["dispute_open refund_not_failed refund_not_found"]),
    ("post /api/operator/orders/{id}/refunds/{refundId}/withdraw", &["refund_not_found refund_sent"]),
    ("post /api/shows/{id}/orders/{orderId}/unpaid", &["not_on_invoice"]),
    ("post /api/operator/suspended-shows/{id}/resume", &["show_not_found"]),
    ("post /api/refund-requests/{id}/refuse", &["operator_decides order_not_found refund_not_asked"]),
    (
        "post /api/shows/{id}/issue",
        &[
            "all_held category_not_found counter_price_changed no_adjacent_seats price_not_available sold_out",
            "line_closed managed_by_show ticket_is_listing ticket_not_found ticket_resold ticket_reserved ticket_sold",
            "outbox_full sale_suspended seller_banned show_cancelled show_not_published",
        ],
    ),
    ("get /api/shows/{id}/orders/{orderId}/tickets", &["order_not_issued"]),
    (
        "post /api/shows/{id}/orders/{orderId}/refund",
        &[
            "not_refundable order_refunded",
            "already_refunded refund_failed refund_too_large ticket_not_found too_many_refunds",
        ],
    ),
    (
        "post /api/shows/{id}/orders/{orderId}/relist",
        &["seller_not_approved show_cancelled ticket_not_found ticket_not_withdrawn"],
    ),
    (
        "post /api/shows/{id}/orders/{orderId}/exchange",
        &[
            "charge_disputed charge_not_captured resale_not_ready ticket_admitted ticket_exchanged ticket_listed",
            "ticket_offered ticket_refunded ticket_transferred too_many_exchanges",
            "other_production outbox_full sale_ended sale_suspended seller_banned show_cancelled show_not_published",
            "all_held category_not_found line_closed managed_by_show no_adjacent_seats refunded_in_order sold_out",
            "ticket_not_found ticket_reserved ticket_sold",
            OUT_OF_STOCK,
        ],
    ),
    ("post /api/shows/{id}/seats/move", &["category_not_found show_cancelled"]),
    ("put /api/shows/{id}/orders/{orderId}/email", &["address_not_correctable user_not_found"]),
    ("post /api/shows/{id}/orders/{orderId}/resend", &["email_required user_not_found"]),
    (
        "put /api/orders/{id}/email",
        &["not_a_guest order_cancelled order_expired payment_in_progress too_many_requests"],
    ),
    ("put /api/orders/{id}/name", &["order_cancelled order_expired show_not_found"]),
    ("get /api/sales/totals", &["sales_not_recorded"]),
    ("get /api/sales/shows", &["sales_not_recorded"]),
    ("get /api/sales/days", &["sales_not_recorded"]),
    ("get /api/sales/bookings", &["sales_not_recorded"]),
    ("get /api/sales/bookings/totals", &["sales_not_recorded"]),
    ("post /api/organisers/me/webhooks", &["seller_not_approved too_many_webhooks"]),
    ("put /api/organisers/me/webhooks/{id}", &["seller_not_approved"]),
    ("get /api/shows/{id}/takings", &["sales_not_recorded"]),
    ("get /api/shows/{id}/takings/hours", &["sales_not_recorded"]),
    ("get /api/operator/takings", &["sales_not_recorded"]),
    ("post /api/operator/orders/{id}/refuse-refund", &["refund_not_asked"]),
    ("post /api/operator/payments/{id}/capture", &["payment_conflict"]),
    ("delete /api/operator/users/{id}", &["not_a_guest"]),
    ("post /api/operator/users/{id}/resend-tickets", &["email_required"]),
    ("put /api/operator/users/{id}/email", &["email_in_use"]),
    ("delete /api/operator/service-keys/{key}", &["key_not_found"]),
    ("post /api/operator/webhooks", &["too_many_webhooks"]),
    ("post /api/operator/webhooks/{id}/resend", &["broker_away no_broker"]),
    ("post /api/services/payments/{id}/{step}", &["payment_conflict refund_not_found stale_fence too_many_refunds"]),
    ("post /api/operator/lost-charges/{key}/refund", &["payment_conflict payment_not_found"]),
    ("post /api/operator/lost-charges/{key}/keep", &["payment_conflict payment_not_found"]),
    (
        "post /api/operator/lost-charges/{key}/paid",
        &["dispute_open payment_conflict payment_not_found refund_not_failed"],
    ),
    ("post /api/services/lost-charges/{key}/report", &["payment_conflict payment_not_found too_many_refunds"]),
    ("post /api/services/lost-charges/{key}/movements", &["payment_not_found too_many_refunds"]),
    ("post /api/services/lost-charges/{key}/refunded", &["payment_conflict payment_not_found"]),
    ("post /api/orders/{id}/sent", &["delivery_missed"]),
    (
        "post /api/sales/orders/{id}/refund",
        &[
            "not_refundable order_refunded",
            "already_refunded refund_failed refund_too_large ticket_not_found too_many_refunds",
        ],
    ),
    (
        "post /api/sales/payout-account",
        &["payout_account_pending payout_account_refused payouts_off too_many_payout_accounts"],
    ),
    ("put /api/operator/payout-policy", &["user_not_found"]),
    ("post /api/operator/adjustments", &["payouts_off user_not_found"]),
    (
        "post /api/operator/payouts",
        &[
            "balances_updating payout_account_not_ready payout_exceeds_due payout_exists payout_in_progress",
            "payouts_off payouts_paused user_not_found",
        ],
    ),
    ("post /api/services/users/{id}/link", &["request_not_found"]),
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
pub fn of_operation(method: &str, path: &str) -> Vec<&'static str> {
    let missing = MISSING.iter().filter(|(part, _)| path.contains(part)).map(|(_, code)| *code);
    let listed = OF_OPERATIONS.iter().filter(|(operation, _)| operation.split_once(' ') == Some((method, path)));
    let listed = listed.flat_map(|(_, groups)| groups.iter().flat_map(|codes| codes.split_whitespace()));
    let mut codes: Vec<_> = missing.chain(listed).collect();
    codes.extend(((method, path) == ("post", "/api/payments")).then_some("sale_suspended"));
    codes.extend(CLOSED_BY_CANCELLATION.contains(&format!("{method} {path}").as_str()).then_some("show_cancelled"));
    codes.sort_unstable();
    codes.dedup();
    codes
}

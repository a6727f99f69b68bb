//! Lets the counters of a node begin at 0 for each label that is known beforehand.
//!
//! The first event of such a counter is an increase, so alerts see it. The services do the same beside the places where
//! they count.

use holdfast_ledger::version::FIRST;
use holdfast_raft::node::Unavailable;

/// The codes of all refusals of the ledger. A test compares them with the ledger's sources.
const REFUSALS: &[&str] = &[
    "not_signed_in",
    "banned",
    "forbidden",
    "not_owner",
    "ticket_not_found",
    "order_not_found",
    "payment_not_found",
    "user_not_found",
    "invalid",
    "request_not_found",
    "key_not_found",
    "webhook_not_found",
    "place_not_found",
    "email_in_use",
    "bootstrap_claimed",
    "bootstrap_refused",
    "too_many_service_keys",
    "too_many_webhooks",
    "too_many_requests",
    "too_many_watchers",
    "too_many_watches",
    "line_full",
    "too_many_places",
    "too_many_api_keys",
    "too_many_listings",
    "too_many_shows",
    "too_many_categories",
    "too_many_seats",
    "too_many_guest_orders",
    "version_mismatch",
    "ticket_reserved",
    "ticket_reserved_by_you",
    "ticket_sold",
    "ticket_withdrawn",
    "sale_ended",
    "seller_banned",
    "own_ticket",
    "price_changed",
    "currencies_differ",
    "too_many_tickets",
    "too_many_locks",
    "cooling_down",
    "ticket_not_editable",
    "ticket_available",
    "line_closed",
    "order_expired",
    "order_cancelled",
    "order_complete",
    "payment_in_progress",
    "extensions_used_up",
    "attempts_used_up",
    "stale_fence",
    "payment_conflict",
    "not_refundable",
    "idempotency_key_reused",
    "too_many_idempotency_keys",
    "outbox_full",
    "entry_too_large",
    "version_too_low",
    "order_refunded",
    "ticket_not_withdrawn",
    "refund_asked",
    "refund_refused",
    "refund_not_asked",
    "already_admitted",
    "show_not_found",
    "category_not_found",
    "seat_taken",
    "show_is_organised",
    "show_exists",
    "category_exists",
    "organiser_not_approved",
    "capacity_too_low",
    "managed_by_show",
    "show_not_published",
    "sale_not_started",
    "all_held",
    "sold_out",
    "no_adjacent_seats",
    "above_max_price",
    "buyer_limit",
    "stock_available",
    "ticket_changed",
    "nothing_to_pay",
    "payment_required",
    "account_required",
    "verified_account_required",
    "email_required",
    "email_not_proven",
    "guest_has_order",
];

/// Makes the counters, without counting anything.
pub fn begin() {
    for outcome in ["done", "refused", "unavailable"] {
        metrics::counter!("holdfast_commands_total", "outcome" => outcome).increment(0);
    }
    for &code in REFUSALS {
        metrics::counter!("holdfast_refusals_total", "code" => code).increment(0);
    }
    let version = Unavailable::Version { needs: FIRST, version: FIRST };
    for reason in [
        Unavailable::NoLeader,
        Unavailable::Unknown,
        Unavailable::Overloaded,
        Unavailable::TooLarge,
        Unavailable::Stopping,
        Unavailable::Removed,
        version,
    ] {
        metrics::counter!("holdfast_proposals_failed_total", "reason" => reason.name()).increment(0);
    }
    for outcome in ["done", "failed"] {
        metrics::counter!("holdfast_tls_reloads_total", "outcome" => outcome).increment(0);
    }
}

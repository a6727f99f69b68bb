//! Groups of error codes that several routes declare.

pub const ALL_DATES: &str = "date_rejects_change shows_not_ready too_many_dates";
pub const ENDED_ORDERS: &str = "order_cancelled order_complete order_expired order_refunded payment_in_progress";
pub const FACE_VALUES: &str = "above_face_value face_value_required";
pub const GATES: &str = "gate_not_found gate_revoked";
pub const JOINING: &str = "account_too_new room_not_found sale_ended show_cancelled sold_out \
    verified_account_required";
pub const LOCKS: &str = "add_on_limit buyer_limit cooling_down guest_has_order outbox_full own_ticket sale_ended \
    sale_not_started sale_suspended seller_banned show_cancelled show_not_published ticket_required \
    too_many_guest_orders too_many_locks too_many_locks_from_address too_many_tickets verified_account_required";
pub const OUT_OF_STOCK: &str = "ticket_is_listing ticket_resold";
pub const PASSES: &str = "pass_has_order pass_required";
pub const PRICES: &str = "currency_not_charged price_not_charged price_too_small";
pub const PRODUCTIONS: &str = "production_not_found production_not_yours shows_not_ready";
pub const REFUNDS: &str = "already_refunded not_as_expected not_refundable order_refunded refund_failed \
    refund_too_large ticket_not_found too_many_refunds";
pub const UNTRANSFERABLE: &str = "not_holder sent_by_seller show_cancelled ticket_admitted ticket_listed \
    ticket_offered ticket_refunded ticket_resold ticket_transferred too_many_offers transfer_closed";

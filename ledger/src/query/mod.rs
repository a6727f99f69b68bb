//! Queries of the state: single rows, and lists in bounded pages.
//!
//! Every list reads an ordered index from a cursor on. A page returns at most
//! [`PAGE_ROWS_MAX`](crate::limits::PAGE_ROWS_MAX) rows and passes over at most
//! [`PAGE_SCAN_MAX`](crate::limits::PAGE_SCAN_MAX) index rows, so that apply never waits for long. A page that stopped
//! at the latter bound may have few rows or none, and still names the next page.
//!
//! The searches of staff return *steps*: pages that pass over only [`STEP_SCAN_MAX`](crate::limits::STEP_SCAN_MAX) index
//! rows. Their caller reads many for one response, and lets apply run between them.
//!
//! Queries do not check permissions. The caller does.

mod accounts;
mod after_sale;
mod answers;
mod any_shows;
mod availability;
mod bank_transfers;
mod bookings;
mod box_office;
mod branding;
mod contested;
mod deliveries;
mod discounts;
mod door;
mod edits;
mod email_search;
mod emails;
mod group_seats;
mod guest_search;
mod guests;
mod imported;
mod links;
mod listings;
mod lost_charges;
mod merges;
mod name_search;
mod old_prices;
mod operators;
mod order_rows;
mod orders;
mod organisers;
mod pages;
mod payment_methods;
mod payouts;
mod productions;
mod record;
mod refunds;
mod rooms;
mod sales;
mod season_map;
mod seasons;
mod seating;
mod services;
mod shop_orders;
mod show_jobs;
mod show_orders;
mod shows;
mod sold_seats;
mod statements;
mod takings;
mod ticket_line;
mod tickets;
mod transfers;
mod typos;
mod visitors;

pub use crate::entry::questions::slots::Slot;
pub use accounts::{
    api_key, api_keys_of_user, bootstrap, is_remembered, personal, request, session, sessions_of_user, user,
    user_by_email,
};
pub use after_sale::{admission, admitted_days, refund_request, refund_requests_open};
pub use answers::{
    AnswerCount, AnsweredSlot, TicketQuestions, answer_counts, answered_slots, answered_slots_in, answers_of,
};
pub use any_shows::{ShowsWithWord, may_name_organiser, shows_of_seller_among, shows_with_word};
pub use availability::{
    Availability, DuplicateSeat, add_on_limit, availability, availability_of_categories, duplicate_seats,
    lowest_price_from, room_together, stock_of_seller, ticket_at_seat, tickets_of_show,
};
pub use bank_transfers::{
    PaymentRequest, account_to_pay, bank_offer_for_order, bank_transfer_of, bank_transfers, open_bank_transfers,
    payment_request,
};
pub use bookings::{
    BookingRecord, booking_record, bookings_are_complete, bookings_of_order, bookings_of_seller, follow_moves,
    has_present_customer, issuer, receipt_customer, receipt_record,
};
pub(crate) use bookings::{customer_lines, names_its_buyer};
pub use box_office::{TillRow, repayments_due, tills};
pub use branding::{branding, logo};
pub use contested::{early_refusal, refusal_of_newcomer, refusal_of_ticket};
pub use deliveries::{OrderDeliveries, awaited_deliveries, overdue_deliveries, stranded_deliveries};
pub use discounts::{KnownCode, code_text, discount, discount_codes, discounts, has_discounts, known_code};
pub use door::{
    DoorGuest, add_ons_at_door, conflicts, door_counts, gate, gate_uploads, gates, gates_of_seller, guest_at_door,
    guests_of_order, show_of_door,
};
pub(crate) use edits::{CachedEntities, merged};
pub use email_search::{EmailPart, orders_by_email_part, users_by_email_part};
pub use emails::{is_from_waiting_list, sales_summary, summary_choice};
pub use group_seats::group_seats;
pub use guest_search::{GuestSearch, guests};
pub(crate) use guests::owners_of_order;
pub use guests::{guests_with_purchases, holders, owners, successor};
pub use imported::{
    FileTicket, ImportedBuyer, KnownTicket, LabelledSeat, TicketUse, barcode_of, count_of_file, files_of_show,
    imported_buyer, imported_ticket, imported_tickets, lacks_price, seats_labelled, ticket_of_file, tickets_of_file,
};
pub use links::{
    findable_orders, guests_to_find, has_asked_for_tickets, is_readdressed_after, linked_session,
    namesakes_orders_before, of_session, orders_addressed_before, orders_before, orders_named,
};
pub use listings::{is_left_behind, listing, listing_quantities, sells_alone};
pub use lost_charges::{
    WATCHED_CHARGES_MAX, last_payments_upto, lost_charge, lost_charges, lost_charges_unsettled, watched_lost_charges,
};
pub use merges::{MergeEffect, check_merge, merge_effect, merge_target, similar_shows};
pub use old_prices::possible_concessions;
pub use operators::{
    administrator_addresses, audit, has_failed_payment, locks_live, orders, payments, payments_stuck,
    payments_troubled, users_by_email,
};
pub use order_rows::OrderRows;
pub use orders::{order, orders_of_user, payment, payments_open, unseen_changes};
pub use organisers::{
    Organisers, door_of_user, issues_for_approved, may, memberships, organiser_logo, organiser_logo_file, organisers,
    permit, profile, seller_of, staff, staff_member, test_email, workplace,
};
pub use pages::{Cursor, CursorError, Page};
pub use payment_methods::{methods_of_order, payment_methods};
pub use payouts::{
    BalanceFilter, SellerBalance, balance_totals, balances, earnings, fee_total, has_payout_work, has_payouts,
    is_request_stale, may_transfer, payout_account_tasks, unknown_transfers,
};
pub use productions::{admission_at, dates_between, dates_of_production, picture_lender, picture_source};
pub use record::{Events, change, events, history, order_history};
pub use refunds::{
    charge_account, is_being_refunded, refund_requests_of_seller, refund_sums, refundable, refundable_lines,
    refunds_held, refunds_of_order, refunds_owed, shows_suspended,
};
pub use rooms::{
    CeilingSource, RoomCeiling, Turn, authorizations_waiting, has_entered, has_old_passes, pass, provider_rate,
    ranks_used, refusal_of_entrant, refusal_without_pass, room, room_advances, room_ceiling, room_draw, rooms_active,
    shows_locked_by, token_subject, turn, uncounted_ranks,
};
pub use sales::{SaleRecord, sale, sale_records, sales_are_recorded};
pub use season_map::{PlanDifferences, SeasonMap, plan_differences};
pub use seasons::{
    HeldSeat, Renewal, SeasonDates, card_of, code_of_card, is_taken_from_holder, renewable_seats, renewals, season,
    season_holders, season_job, season_seats_at, seasons,
};
pub use seating::{
    SegmentView, categories, category, segment, segments, tickets_of_buyer, waiting_lists_of_user, waiting_party,
};
pub use seating::{best_seats, segment_stock, venue_picture};
pub use services::{earlier_progress, node_key, node_keys, progress, service_key, service_keys, shop_names, webhooks};
pub use shop_orders::{ShopSearch, orders_by_words};
pub use show_jobs::{Stake, show_job, show_jobs, stakes};
pub use show_orders::{
    Dates, OrderSearch, buyer_name, order_of_show, orders_by_external_id, orders_by_reference, orders_of_show,
};
pub use shows::{
    SellerFilter, ShowFilter, closed, filtered_shows_of_seller, has_section, is_section_word, organiser, picture, show,
    show_words, shows, shows_are_ready, shows_by_section, shows_named, shows_of_seller, shows_running,
};
pub use sold_seats::{kept_sold_seats, orders_at_seat, orders_at_seat_of_organiser};
pub use statements::{StatementFilter, StatementLine, statement};
pub use takings::{
    TakingsRow, takings_by_day, takings_by_hour, takings_by_show, takings_of_seller, takings_of_shop, takings_of_show,
};
pub use ticket_line::{Position, line_position, place, places_of_user};
pub use tickets::{
    LastShow, SEARCH_WORDS_MAX, TicketFilter, held_until_ms, is_watching, present_title, public_terms, resale, ticket,
    ticket_by_external_id, tickets_available, tickets_of_seller, tickets_without_show, watchers, watches_of_user,
};
pub use transfers::{
    HeldCard, HeldTicket, HeldTickets, held_in, held_of_order, held_ticket, resale_offers, tickets_held,
    tickets_held_by_payer, transfer, valid_code, validity,
};
pub use typos::{shows_with_words, similar_words};

#[cfg(test)]
mod tests;
pub use visitors::{
    UnpaidTickets, is_email_rejected, is_email_withheld, tickets_to_replace, unpaid_tickets, visitor_quotas,
    withheld_emails,
};
pub(crate) use visitors::{is_replaceable, rejection_key};

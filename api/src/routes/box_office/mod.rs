//! The box office of an organised show: issuing tickets, its totals, and the show's orders. For the organiser's staff.

mod actions;
mod all_dates;
mod answer_counts;
mod bank_transfers;
pub mod buyer_name;
mod exchange;
mod extend;
mod group_seats;
mod import;
pub mod issue;
mod orders;
mod totals;
pub mod view;

use self::import::earlier;
pub use self::view::{is_of_box_office, respond_to_staff};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::wire::error::code_groups::{ENDED_ORDERS, OUT_OF_STOCK, REFUNDS};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(issue::issue_tickets), Need::Sell, Load::Exempt)
        .errors(&["all_held category_not_found counter_price_changed line_closed managed_by_show no_adjacent_seats"])
        .errors(&["outbox_full price_not_available sale_suspended seller_banned show_cancelled show_not_published"])
        .errors(&[
            "sold_out ticket_is_listing ticket_not_found ticket_reserved ticket_resold ticket_sold too_many_tickets",
        ])
        .errors(&["order_cancelled order_complete order_expired order_not_found order_refunded payment_in_progress"])
        .errors(&["already_repaid answers_required incomplete_set repayment_due sale_ended seat_renewable slot_closed"])
        .ends_holds()
        .route(routes!(extend::extend), Need::BuyOrSell, Load::Exempt)
        .takes_if_match()
        .errors(&["awaits_bank_transfer extensions_used_up", ENDED_ORDERS])
        .original()
        .route(routes!(bank_transfers::request_bank_transfer), Need::BuyOrSell, Load::Exempt)
        .takes_if_match()
        .errors(&["address_not_correctable answers_required bank_transfer_not_available bank_transfers_not_permitted"])
        .errors(&[
            "email_required nothing_to_pay sale_suspended seller_banned show_cancelled ticket_changed",
            ENDED_ORDERS,
        ])
        .route(routes!(bank_transfers::payment_request), Need::SellOrRead, Load::Exempt)
        .errors(&["no_payment_request"])
        .route(routes!(bank_transfers::payment_request_to_send), Need::SignIn, Load::Exempt)
        .errors(&["no_payment_request"])
        .route(routes!(bank_transfers::bank_transfers), Need::Sell, Load::Exempt)
        .long_pages()
        .route(routes!(bank_transfers::record_bank_money), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["awaits_bank_transfer large_amount not_as_expected order_complete"])
        .route(routes!(import::import_sales), Need::Sell, Load::Begin)
        .errors(&["all_held barcode_twice category_full category_not_found outbox_full sale_suspended seat_taken"])
        .errors(&["seat_twice seller_banned seller_not_approved show_cancelled show_not_published shows_not_ready"])
        .errors(&["seat_renewable sold_out ticket_not_found ticket_reserved ticket_sold unknown_category"])
        .errors(&["barcode_differs count_differs imported_differently unanswered_doubt"])
        .route(routes!(earlier::earlier_imports), Need::Sell, Load::Exempt)
        .route(routes!(group_seats::group_seats), Need::Sell, Load::Exempt)
        .errors(&["category_not_found no_adjacent_seats"])
        .route(routes!(totals::box_office_totals), Need::Sell, Load::Exempt)
        .route(routes!(totals::totals_of_all_dates), Need::Sell, Load::Exempt)
        .errors(&["not_indexed"])
        .route(routes!(orders::show_orders), Need::Sell, Load::Exempt)
        .long_pages()
        .route(routes!(all_dates::orders_of_all_dates), Need::Sell, Load::Exempt)
        .long_pages()
        .errors(&["not_indexed"])
        .route(routes!(answer_counts::answer_counts), Need::Sell, Load::Exempt)
        .errors(&["not_indexed"])
        .route(routes!(orders::show_order), Need::Sell, Load::Exempt)
        .route(routes!(orders::issued_tickets), Need::Sell, Load::Exempt)
        .errors(&["order_not_issued"])
        .route(routes!(orders::issued_ticket_file), Need::Sell, Load::Exempt)
        .errors(&["file_not_found order_not_issued qr_too_long ticket_listed ticket_not_found"])
        .route(routes!(actions::refund_show_order), Need::Sell, Load::Exempt)
        .errors(&[REFUNDS])
        .route(routes!(exchange::exchange_tickets), Need::Sell, Load::Exempt)
        .errors(&["incomplete_set seat_renewable slot_closed"])
        .takes_if_match()
        .errors(&["all_held category_not_found charge_disputed charge_not_captured line_closed managed_by_show"])
        .errors(&["no_adjacent_seats other_production outbox_full refunded_in_order resale_not_ready sale_ended"])
        .errors(&["sale_suspended seller_banned show_cancelled show_not_published sold_out ticket_admitted"])
        .errors(&["ticket_exchanged ticket_listed ticket_not_found ticket_offered ticket_refunded ticket_reserved"])
        .errors(&["add_on_unavailable ticket_sold ticket_transferred too_many_exchanges", OUT_OF_STOCK])
        .route(routes!(actions::record_repaid), Need::Sell, Load::Exempt)
        .errors(&["not_as_expected"])
        .route(routes!(actions::record_unpaid), Need::Sell, Load::Exempt)
        .errors(&["not_as_expected not_on_invoice"])
        .route(routes!(actions::withdraw_repayments), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["not_as_expected"])
        .route(routes!(actions::relist_refunded), Need::Sell, Load::Exempt)
        .errors(&["seller_not_approved show_cancelled ticket_not_found ticket_not_withdrawn"])
        .route(routes!(actions::correct_buyer_email), Need::Sell, Load::Exempt)
        .errors(&["address_not_correctable user_not_found"])
        .route(routes!(actions::resend_order), Need::Sell, Load::Exempt)
        .errors(&["email_required user_not_found"])
        .route(routes!(buyer_name::set_buyer_name), Need::BuyOrSell, Load::Exempt)
        .takes_if_match()
        .errors(&["order_cancelled order_expired show_not_found user_not_found"])
}

//! The box office of a show: the counter, its totals, and the show's orders. Operators share the page of an
//! order. The API decides who may use each page.

pub mod bank_transfers;
mod choice;
mod counter;
mod exchange;
mod import;
mod operator_details;
mod operator_forms;
mod order;
mod order_forms;
mod order_notice;
mod order_path;
mod order_reading;
mod order_stakes;
mod orders;
mod proposal;
pub mod renewable;
mod season_order;
mod shows;
mod totals;

pub use self::import::earlier_imports;
use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/sell/orders", Load::Exempt, orders::of_all_shows)
        .page("/sell/bank-transfers", Load::Exempt, bank_transfers::find)
        .page("/sell/box-office", Load::Exempt, orders::choose_date)
        .page("/sell/box-office/totals", Load::Exempt, totals::of_all_shows)
        .page("/sell/shows/{id}/box-office", Load::Exempt, counter::show)
        .form("/sell/shows/{id}/box-office", "/issue", Load::Exempt, counter::issue)
        .form("/sell/shows/{id}/box-office", "/admit", Load::Exempt, counter::admit)
        .page("/sell/shows/{id}/box-office/totals", Load::Exempt, totals::show)
        .page("/sell/shows/{id}/import", Load::Exempt, import::ask)
        .form("/sell/shows/{id}/import", "", Load::Exempt, import::send)
        .page("/sell/shows/{id}/orders", Load::Exempt, orders::show)
        .page(order_path::FOR_STAFF, Load::Exempt, order::show)
        .page(order_path::FOR_OPERATORS, Load::Exempt, order::show)
        .page("/sell/shows/{id}/orders/{order}/tickets.pdf", Load::Exempt, order::pdf)
        .page("/sell/shows/{id}/orders/{order}/exchange", Load::Exempt, exchange::show)
        .form("/sell/shows/{id}/orders/{order}/exchange", "", Load::Exempt, exchange::save)
        .merge(order_forms::routes())
        .merge(season_order::routes())
        .merge(operator_forms::routes())
        .page("/sell/shows/{id}/orders/{order}/payment-request.pdf", Load::Exempt, bank_transfers::pdf)
        .form("/sell/shows/{id}/orders/{order}", "/confirm", Load::Exempt, bank_transfers::confirm)
        .form("/sell/shows/{id}/orders/{order}", "/pay-by", Load::Exempt, bank_transfers::reschedule)
        .form("/sell/shows/{id}/orders/{order}", "/request-to", Load::Exempt, bank_transfers::correct_email)
        .form("/sell/shows/{id}/orders/{order}", "/release", Load::Exempt, bank_transfers::release)
        .form("/sell/shows/{id}/orders/{order}", "/received", Load::Exempt, bank_transfers::record_money)
}

/// Lists the emails that the daily limit has kept from an order's buyer.
fn withheld_emails(order: &crate::ui::views::Order) -> String {
    use holdfast_model::orders::EmailKind;
    let name = |kind: &EmailKind| match kind {
        EmailKind::Tickets => "the tickets",
        EmailKind::Cancellation => "the cancellation",
        EmailKind::Change => "a change",
        EmailKind::Message => "a message",
        EmailKind::Reminder => "the reminder",
        EmailKind::Refund => "news of a refund",
    };
    order.withheld_emails.iter().map(name).collect::<Vec<_>>().join(", ")
}

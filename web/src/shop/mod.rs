//! The buyers' pages: finding a show, choosing tickets, waiting, and paying.

mod answers;
pub mod bank_transfer;
mod buyer_name;
pub mod calendar;
mod catalogue;
mod changed_lines;
mod checkout;
pub mod embed;
pub mod guest;
mod home;
mod late_code;
pub mod listing_link;
mod loose;
mod nearest;
mod order_list;
mod orders;
mod organiser;
pub mod own_order;
mod paying;
mod placing;
mod production;
mod questions;
pub mod refund_form;
mod resale;
pub mod room;
pub mod seasons;
pub mod shows;
pub mod sign;
mod test_cards;
pub mod tickets;
mod together;

use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/", Load::Look, home::show)
        .page("/organisers/{id}", Load::Look, organiser::show)
        .page("/shows/{id}", Load::Look, shows::page::show)
        .page("/shows/{id}/dates", Load::Exempt, shows::dates::show)
        .form("/shows/{id}", "/best", Load::Begin, shows::organised::hold)
        .form("/shows/{id}", "/hold", Load::Begin, shows::open::hold)
        .page("/shows/{id}/seats", Load::Look, shows::seat_map::show)
        .form("/shows/{id}/seats", "", Load::Begin, shows::seat_map::hold)
        .form("/shows/{id}/seats", "/go", Load::Exempt, shows::view::go_with_choice)
        .form("/shows/{id}", "/wait", Load::Begin, shows::organised::wait)
        .form("/shows/{id}", "/leave", Load::Exempt, shows::organised::leave)
        .page("/shows/{id}/calendar.ics", Load::Exempt, calendar::of_show)
        .page("/events/{name}/{start}", Load::Look, shows::old_links::show)
        .page("/events/{name}/{start}/calendar.ics", Load::Exempt, calendar::of_event)
        .page("/tickets/{id}", Load::Look, tickets::show)
        .form("/tickets/{id}", "/buy", Load::Begin, tickets::buy)
        .form("/tickets/{id}", "/join", Load::Begin, tickets::join)
        .form("/tickets/{id}", "/leave", Load::Exempt, tickets::leave)
        .form("/tickets/{id}", "/watch", Load::Begin, tickets::watch)
        .form("/tickets/{id}", "/unwatch", Load::Exempt, tickets::unwatch)
        .page("/orders", Load::Exempt, order_list::show)
        .page("/orders/{id}", Load::Exempt, orders::show)
        .form("/orders/{id}", "/pay", Load::Exempt, paying::pay)
        .form("/orders/{id}", "/another-way", Load::Exempt, paying::another_way)
        .form("/orders/{id}", "/bank-transfer", Load::Exempt, bank_transfer::request)
        .form("/orders/{id}", "/sign-up", Load::Exempt, bank_transfer::release_and_sign_up)
        .form("/orders/{id}", "/verification", Load::Exempt, bank_transfer::send_link)
        .page("/orders/{id}/payment-request.pdf", Load::Exempt, bank_transfer::pdf)
        .page("/orders/{id}/answers", Load::Exempt, answers::show)
        .form("/orders/{id}/answers", "", Load::Exempt, answers::save)
        .form("/orders/{id}", "/address", Load::Exempt, orders::correct_address)
        .form("/orders/{id}", "/name", Load::Exempt, buyer_name::change)
        .form("/orders/{id}", "/code", Load::Begin, late_code::apply)
        .form("/orders/{id}", "/extend", Load::Exempt, orders::extend)
        .form("/orders/{id}", "/cancel", Load::Exempt, orders::cancel)
        .form("/orders/{id}", "/refund-request", Load::Exempt, orders::ask_refund)
        .page("/shows/{id}/resale", Load::Look, resale::show)
        .form("/shows/{id}/resale", "/hold", Load::Begin, resale::hold)
        .merge(room::routes())
        .merge(seasons::routes())
}

//! The sellers' and organisers' pages: listing tickets, running shows, and deciding refunds.

mod accounts;
mod box_office;
mod changes;
mod csv_file;
mod email_choices;
mod import;
mod organiser;
mod payouts;
mod refund_requests;
mod room;
mod seasons;
pub mod selling;
mod webhooks;

use crate::ui::price;
use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/sell", Load::Exempt, selling::listings)
        .page("/sell/sales", Load::Exempt, selling::sales)
        .form("/sell/sales", "/sent", Load::Exempt, selling::sale_actions::mark_sent)
        .form("/sell/sales", "/refund", Load::Exempt, selling::sale_actions::refund)
        .page("/sell/sales.csv", Load::Exempt, selling::sales_file)
        .merge(selling::show_routes())
        .page("/sell/shows/{id}/tickets", Load::Exempt, selling::event_tickets)
        .form("/sell/shows/{id}/tickets", "/change", Load::Exempt, selling::look_over_change)
        .form("/sell/shows/{id}/tickets", "/confirm", Load::Exempt, selling::confirm_change)
        .page("/sell/events/{name}/{start}", Load::Exempt, selling::event_tickets)
        .form("/sell/events/{name}/{start}", "/change", Load::Exempt, selling::look_over_change)
        .form("/sell/events/{name}/{start}", "/confirm", Load::Exempt, selling::confirm_change)
        .page("/sell/price", Load::Exempt, price::say)
        .page("/sell/import", Load::Exempt, import::ask)
        .form("/sell/import", "", Load::Exempt, import::preview)
        .form("/sell/import", "/confirm", Load::Exempt, import::confirm)
        .page("/sell/import/template.csv", Load::Exempt, import::template)
        .page("/sell/shows/{id}/plan", Load::Exempt, import::plan::ask)
        .form("/sell/shows/{id}/plan", "", Load::Exempt, import::plan::send)
        .page("/tickets/new", Load::Look, selling::new)
        .form("/tickets/new", "", Load::Begin, selling::create)
        .page("/tickets/{id}/edit", Load::Exempt, selling::edit)
        .form("/tickets/{id}/edit", "", Load::Exempt, selling::save)
        .form("/tickets/{id}", "/price", Load::Exempt, selling::schedule)
        .form("/tickets/{id}", "/withdraw", Load::Exempt, selling::withdraw)
        .form("/tickets/{id}", "/relist", Load::Exempt, selling::relist)
        .page("/sell/shows/{id}/room", Load::Exempt, room::show)
        .form("/sell/shows/{id}/room", "/save", Load::Exempt, room::save)
        .form("/sell/shows/{id}/room", "/close", Load::Exempt, room::close)
        .merge(box_office::routes())
        .merge(seasons::routes())
        .merge(changes::routes())
        .merge(accounts::routes())
        .merge(payouts::routes())
        .merge(webhooks::routes())
        .merge(refund_requests::routes())
        .merge(email_choices::routes())
        .merge(organiser::routes())
        .wrapped(|routes| routes.route_layer(axum::middleware::from_fn(organiser::only_sellers)))
}

//! The operators' pages: an overview, orders and payments, people, and the system.
//!
//! An operator who may only read sees the same pages without the forms. The API rejects what they must not do, even if
//! a page shows a form for it.

mod audit;
mod branding;
mod cluster;
mod desk;
mod go_live;
mod health;
mod listings;
mod lost_charges;
mod merges;
mod open_shows;
mod orders;
mod overview;
mod owed;
mod payment_methods;
mod payments;
mod payouts;
mod rooms;
mod search;
mod sellers;
mod settings;
mod statement;
mod unsent;
mod users;
mod webhooks;

use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/operator", Load::Exempt, overview::show)
        .page("/operator/search", Load::Exempt, search::show)
        .page("/operator/system", Load::Exempt, cluster::show)
        .page("/operator/locks", Load::Exempt, orders::locks)
        .page("/operator/orders", Load::Exempt, orders::search)
        .page("/operator/refunds", Load::Exempt, orders::refund_requests)
        .page("/operator/users", Load::Exempt, users::search)
        .page("/operator/users/{id}", Load::Exempt, users::show)
        .form("/operator/users/{id}", "/ban", Load::Exempt, users::ban)
        .form("/operator/users/{id}", "/unban", Load::Exempt, users::unban)
        .form("/operator/users/{id}", "/roles", Load::Exempt, users::roles)
        .form("/operator/users/{id}", "/email", Load::Exempt, users::correct_email)
        .form("/operator/users/{id}", "/tickets", Load::Exempt, users::resend_tickets)
        .form("/operator/users/{id}", "/erase", Load::Exempt, users::erase)
        .page("/operator/payments", Load::Exempt, payments::show)
        .form("/operator/payments", "/{id}/capture", Load::Exempt, payments::capture)
        .form("/operator/payments", "/lost/{charge}/{decision}", Load::Exempt, payments::settle_lost)
        .form("/operator/payments", "/shows/{id}/resume", Load::Exempt, payments::resume_sale)
        .page("/operator/branding", Load::Exempt, branding::show)
        .form("/operator/branding", "/save", Load::Exempt, branding::save)
        .form("/operator/branding", "/remove-logo", Load::Exempt, branding::remove_logo)
        .page("/operator/settings", Load::Exempt, settings::show)
        .form("/operator/settings", "/save", Load::Exempt, settings::save)
        .page("/operator/payment-methods", Load::Exempt, payment_methods::show)
        .form("/operator/payment-methods", "/save", Load::Exempt, payment_methods::save)
        .page("/operator/rooms", Load::Exempt, rooms::show)
        .form("/operator/rooms", "/ceiling", Load::Exempt, rooms::set_ceiling)
        .page("/operator/outbox", Load::Exempt, health::outbox)
        .page("/operator/invariants", Load::Exempt, health::invariants)
        .form("/operator/invariants", "", Load::Exempt, health::check)
        .page("/operator/audit", Load::Exempt, audit::show)
        .merge(listings::routes())
        .merge(open_shows::routes())
        .merge(payouts::routes())
        .merge(statement::routes())
        .page("/operator/sellers", Load::Exempt, sellers::show)
        .form("/operator/sellers", "/policy", Load::Exempt, sellers::set_policy)
        .form("/operator/sellers", "/approve", Load::Exempt, sellers::approve)
        .form("/operator/sellers", "/bank-transfers", Load::Exempt, sellers::permit_transfers)
        .page("/operator/go-live", Load::Exempt, go_live::show)
        .form("/operator/go-live", "/test-email", Load::Exempt, go_live::send_test_email)
        .page("/operator/webhooks", Load::Exempt, webhooks::show)
        .form("/operator/webhooks", "", Load::Exempt, webhooks::add)
        .form("/operator/webhooks", "/{id}/enable", Load::Exempt, webhooks::enable)
        .form("/operator/webhooks", "/{id}/resend", Load::Exempt, webhooks::resend)
        .form("/operator/webhooks", "/{id}/secret", Load::Exempt, webhooks::replace_secret)
        .form("/operator/webhooks", "/{id}/remove", Load::Exempt, webhooks::remove)
}

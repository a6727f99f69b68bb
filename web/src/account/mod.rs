//! The pages for signing up and in, and of the visitor's own account.

mod auth;
mod guest_orders;
mod settings;
mod unsubscribe;

use crate::shop::guest;
use crate::ui::routes::{Load, PageRoutes};

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/auth/signup", Load::Look, auth::sign_up)
        .form("/auth/signup", "", Load::Begin, auth::signed_up)
        .page("/auth/signin", Load::Exempt, auth::sign_in)
        .form("/auth/signin", "", Load::Exempt, auth::signed_in)
        .page("/auth/signout", Load::Exempt, auth::sign_out)
        .form("/auth/signout", "", Load::Exempt, auth::signed_out)
        .page("/auth/forgot", Load::Exempt, auth::forgot)
        .form("/auth/forgot", "", Load::Exempt, auth::forgotten)
        .page("/auth/guest", Load::Exempt, guest::link)
        .form("/auth/guest", "", Load::Exempt, guest::resume)
        .page("/auth/claim", Load::Exempt, guest::claim)
        .form("/auth/claim", "", Load::Exempt, guest::claimed)
        .page("/auth/find", Load::Exempt, guest_orders::find)
        .form("/auth/find", "", Load::Exempt, guest_orders::send_link)
        .page("/auth/erase", Load::Exempt, guest_orders::ask_erase)
        .form("/auth/erase", "", Load::Exempt, guest_orders::erase)
        .form("/my/tickets", "/guest-orders", Load::Exempt, guest_orders::collect)
        .page("/account", Load::Exempt, settings::show)
        .page("/auth/reset", Load::Exempt, auth::reset)
        .form("/auth/reset", "", Load::Exempt, auth::reset_done)
        .page("/auth/verify", Load::Exempt, auth::confirm_address)
        .form("/auth/verify", "", Load::Exempt, auth::address_confirmed)
        .form("/account", "/email", Load::Exempt, settings::email)
        .form("/account", "/password", Load::Exempt, settings::password)
        .form("/account", "/verification", Load::Exempt, settings::verification)
        .form("/account", "/sessions/revoke", Load::Exempt, settings::revoke_all)
        .form("/account", "/sessions/{id}/revoke", Load::Exempt, settings::revoke)
        .form("/account", "/keys", Load::Exempt, settings::create_key)
        .form("/account", "/keys/{id}/version", Load::Exempt, settings::unpin_key)
        .form("/account", "/keys/{id}/revoke", Load::Exempt, settings::revoke_key)
        .form("/account", "/erase", Load::Exempt, settings::erase)
        .page("/unsubscribe", Load::Exempt, unsubscribe::show)
        .form("/unsubscribe", "", Load::Exempt, unsubscribe::confirm)
        .page("/operator/claim", Load::Exempt, settings::claim)
        .form("/operator/claim", "", Load::Exempt, settings::claimed)
}

//! The pages for signing up and in, and of the visitor's own account.

mod auth;
mod guest_orders;
mod settings;
mod unsubscribe;

use axum::Router;
use axum::routing::{get, post};

use crate::shop::guest;
use crate::ui::state::Pages;

pub fn routes() -> Router<Pages> {
    Router::new()
        .route("/auth/signup", get(auth::sign_up).post(auth::signed_up))
        .route("/auth/signin", get(auth::sign_in).post(auth::signed_in))
        .route("/auth/signout", get(auth::sign_out).post(auth::signed_out))
        .route("/auth/forgot", get(auth::forgot).post(auth::forgotten))
        .route("/auth/guest", get(guest::link).post(guest::resume))
        .route("/auth/claim", get(guest::claim).post(guest::claimed))
        .route("/auth/find", get(guest_orders::find).post(guest_orders::send_link))
        .route("/auth/erase", get(guest_orders::ask_erase).post(guest_orders::erase))
        .route("/my/tickets/guest-orders", post(guest_orders::collect))
        .route("/account", get(settings::show))
        .route("/auth/reset", get(auth::reset).post(auth::reset_done))
        .route("/auth/verify", get(auth::confirm_address).post(auth::address_confirmed))
        .route("/account/email", post(settings::email))
        .route("/account/password", post(settings::password))
        .route("/account/verification", post(settings::verification))
        .route("/account/sessions/revoke", post(settings::revoke_all))
        .route("/account/sessions/{id}/revoke", post(settings::revoke))
        .route("/account/keys", post(settings::create_key))
        .route("/account/keys/{id}/revoke", post(settings::revoke_key))
        .route("/account/erase", post(settings::erase))
        .route("/unsubscribe", get(unsubscribe::show).post(unsubscribe::confirm))
        .route("/operator/claim", get(settings::claim).post(settings::claimed))
}

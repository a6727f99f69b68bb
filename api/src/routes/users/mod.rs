//! Accounts: signing up and in, guests, the account itself, its sessions and API keys, links in emails, and the first
//! operator.
//!
//! Passwords are hashed and checked here, outside the ledger, which only ever sees hashes. Responses do not reveal
//! whether an address has an account, except for sign-up, which keeps the original application's message. Guesses are
//! counted per IP address and per account.

mod account;
mod agent;
mod claim;
mod credentials;
mod email_links;
mod emails;
mod guesses;
mod guest_orders;
mod guests;
mod keys;
mod public_keys;
mod retry;
mod sessions;
mod sign_in;

pub use agent::label as agent_label;
pub use claim::new_operator_token;
pub use credentials::{account_at, check_older_forms, email_refused, new_email};
pub use email_links::mailed_link;
pub use guests::{guest_link, set_contact};

use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(sign_in::sign_up))
        .routes(routes!(sign_in::sign_in))
        .routes(routes!(sign_in::sign_out))
        .routes(routes!(sign_in::refresh))
        .routes(routes!(sign_in::current_user))
        .routes(routes!(guests::begin))
        .routes(routes!(guests::resume))
        .routes(routes!(guests::claim))
        .routes(routes!(guest_orders::find))
        .routes(routes!(guest_orders::show, guest_orders::collect))
        .routes(routes!(account::show, account::erase))
        .routes(routes!(account::change_email))
        .routes(routes!(account::change_password))
        .routes(routes!(sessions::list, sessions::revoke_all))
        .routes(routes!(sessions::revoke))
        .routes(routes!(keys::list, keys::create))
        .routes(routes!(emails::show, emails::choose))
        .routes(routes!(keys::revoke))
        .routes(routes!(email_links::ask_for_reset))
        .routes(routes!(email_links::reset))
        .routes(routes!(email_links::ask_for_verification))
        .routes(routes!(email_links::verify))
        .routes(routes!(claim::claim_operator))
        .routes(routes!(public_keys::of_sessions))
        .routes(routes!(public_keys::of_tickets))
}

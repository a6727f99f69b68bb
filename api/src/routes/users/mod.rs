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
mod current;
mod email_links;
mod emails;
mod guesses;
mod guest_links;
mod guest_orders;
mod guests;
mod keys;
pub(crate) mod operator_passwords;
mod public_keys;
mod retry;
mod sessions;
mod sign_in;

pub use agent::label as agent_label;
pub use claim::new_operator_token;
pub use credentials::{account_at, check_older_forms, email_refused, new_email};
pub use current::CurrentAccount;
pub use email_links::mailed_link;
pub use guest_links::{Reach, Subject, guest_link};
pub use guests::given_address;

use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::wire::error::code_groups::ENDED_ORDERS;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(sign_in::sign_up), Need::SignIn, Load::Begin)
        .starts_session()
        .errors(&["email_in_use"])
        .takes_credentials()
        .route(routes!(sign_in::sign_in), Need::SignIn, Load::Exempt)
        .starts_session()
        .errors(&["invalid_credentials"])
        .takes_credentials()
        .route(routes!(sign_in::sign_out), Need::SignIn, Load::Exempt)
        .route(routes!(sign_in::refresh), Need::SignIn, Load::Exempt)
        .route(routes!(current::current_user), Need::Nothing, Load::Exempt)
        .route(routes!(guests::begin), Need::SignIn, Load::Begin)
        .starts_session()
        .takes_credentials()
        .route(routes!(guest_links::open), Need::SignIn, Load::Exempt)
        .starts_session()
        .errors(&["link_invalid"])
        .takes_credentials()
        .route(routes!(guests::claim), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["email_in_use email_not_proven not_a_guest verified_account_required", ENDED_ORDERS])
        .takes_credentials()
        .route(routes!(guest_orders::find), Need::SignIn, Load::Exempt)
        .takes_credentials()
        .route(routes!(guest_orders::show), Need::SignIn, Load::Exempt)
        .route(routes!(guest_orders::collect), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["verified_account_required"])
        .route(routes!(account::show), Need::SignIn, Load::Exempt)
        .route(routes!(account::erase), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["awaits_bank_transfer balance_open email_not_proven guest_has_order organiser_has_sales"])
        .errors(&["last_administrator refunds_owed wrong_password"])
        .route(routes!(account::change_email), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["email_in_use too_many_requests wrong_password"])
        .route(routes!(account::change_password), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["password_too_short wrong_password"])
        .route(routes!(sessions::list), Need::SignIn, Load::Exempt)
        .route(routes!(sessions::revoke_all), Need::SignIn, Load::Exempt)
        .route(routes!(sessions::revoke), Need::SignIn, Load::Exempt)
        .route(routes!(keys::list), Need::SignIn, Load::Exempt)
        .route(routes!(keys::create), Need::SignIn, Load::Exempt)
        .errors(&["too_many_api_keys wrong_password"])
        .route(routes!(emails::show), Need::SignIn, Load::Exempt)
        .route(routes!(emails::choose), Need::SignIn, Load::Exempt)
        .route(routes!(keys::pin), Need::SignIn, Load::Exempt)
        .errors(&["key_not_found"])
        .route(routes!(keys::revoke), Need::SignIn, Load::Exempt)
        .errors(&["key_not_found"])
        .route(routes!(email_links::ask_for_reset), Need::SignIn, Load::Exempt)
        .takes_credentials()
        .route(routes!(email_links::reset), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["link_invalid password_too_short"])
        .takes_credentials()
        .route(routes!(email_links::ask_for_verification), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["too_many_requests"])
        .route(routes!(email_links::verify), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["link_invalid sign_in_to_confirm"])
        .route(routes!(claim::claim_operator), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["bootstrap_claimed bootstrap_refused password_too_short"])
        .route(routes!(public_keys::of_sessions), Need::SignIn, Load::Exempt)
        .route(routes!(public_keys::of_tickets), Need::SignIn, Load::Exempt)
}

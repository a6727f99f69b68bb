//! Organisers: their profile, their bank account, their staff, their discounts and their events.
//!
//! `me` is the organiser for whom the caller works: their own account, unless they have joined a staff.

mod bank_account;
mod discount_bodies;
mod discounts;
mod feed;
pub mod links;
mod logo;
mod profile;
mod public;
mod staff;
pub mod views;
mod workplace;

use crate::extract::declared::{ApiRoutes, Load, Need, routes};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(profile::show_profile), Need::SellOrRead, Load::Exempt)
        .route(routes!(profile::put_profile), Need::Sell, Load::Exempt)
        .errors(&["too_many_invitations"])
        .route(routes!(logo::set_own_logo), Need::Sell, Load::Exempt)
        .errors(&["seller_not_approved"])
        .route(routes!(logo::remove_own_logo), Need::Sell, Load::Exempt)
        .route(routes!(logo::organiser_logo), Need::SignIn, Load::Exempt)
        .errors(&["file_not_found"])
        .route(routes!(bank_account::bank_account), Need::SellOrRead, Load::Exempt)
        .route(routes!(bank_account::set_bank_account), Need::SignIn, Load::Exempt)
        .errors(&["bank_transfers_not_permitted"])
        .route(routes!(bank_account::remove_bank_account), Need::SignIn, Load::Exempt)
        .route(routes!(public::show_organiser), Need::SignIn, Load::Look)
        .errors(&["user_not_found"])
        .route(routes!(profile::confirm_contact), Need::SignIn, Load::Exempt)
        .errors(&["link_invalid request_not_found"])
        .route(routes!(discounts::list_discounts), Need::Sell, Load::Exempt)
        .route(routes!(discounts::create_discount), Need::Sell, Load::Exempt)
        .errors(&["code_exists production_not_found production_not_yours shows_not_ready too_many_codes"])
        .errors(&["too_many_discounts"])
        .route(routes!(discounts::show_discount), Need::Sell, Load::Exempt)
        .errors(&["discount_not_found"])
        .route(routes!(discounts::change_discount), Need::Sell, Load::Exempt)
        .errors(&["discount_not_found limit_too_low production_not_found production_not_yours shows_not_ready"])
        .route(routes!(discounts::add_discount_codes), Need::Sell, Load::Exempt)
        .errors(&["code_exists discount_not_found too_many_codes"])
        .route(routes!(discounts::end_discount_codes), Need::Sell, Load::Exempt)
        .errors(&["discount_not_found"])
        .route(routes!(feed::own_events), Need::Sell, Load::Exempt)
        .errors(&["cursor_expired"])
        .route(routes!(staff::list_staff), Need::SignIn, Load::Exempt)
        .route(routes!(staff::invite_staff), Need::SignIn, Load::Exempt)
        .errors(&["already_staff too_many_invitations too_many_staff"])
        .route(routes!(staff::remove_staff), Need::SignIn, Load::Exempt)
        .errors(&["invitation_not_found"])
        .route(routes!(staff::accept_invitation), Need::SignIn, Load::Exempt)
        .errors(&["address_not_confirmed already_staff invitation_expired invitation_for_other invitation_not_found"])
        .errors(&["invitation_used link_invalid too_many_organisers"])
        .route(routes!(workplace::choose_workplace), Need::SignIn, Load::Exempt)
        .route(routes!(workplace::leave_staff), Need::SignIn, Load::Exempt)
        .errors(&["invitation_not_found"])
}

//! Endpoints for operators: the cluster, locks and orders, accounts, payments, the outbox, invariants, the audit log.
//!
//! The role operator-read allows reading, operator-admin also allows changes. The extractors in
//! [`roles`](crate::extract::roles) check the role in this node's state. The ledger checks it again when it applies a
//! command, and records the operator in the audit log.

mod audit;
mod cluster;
mod deployment;
mod events;
mod go_live;
mod invariants;
mod keys;
mod listings;
mod lost_charges;
mod merges;
mod orders;
mod outbox;
mod payment_methods;
mod payments;
mod postponements;
mod refunds;
mod rooms;
mod settings;
mod shows;
mod users;
mod webhooks;

use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::wire::error::code_groups::{ENDED_ORDERS, REFUNDS};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(cluster::show), Need::SignIn, Load::Exempt)
        .route(routes!(cluster::follow), Need::SignIn, Load::Exempt)
        .route(routes!(cluster::problems), Need::SignIn, Load::Exempt)
        .route(routes!(cluster::spares), Need::SignIn, Load::Exempt)
        .route(routes!(orders::locks), Need::SignIn, Load::Exempt)
        .route(routes!(orders::search), Need::SignIn, Load::Exempt)
        .long_pages()
        .route(routes!(orders::show), Need::SignIn, Load::Exempt)
        .route(routes!(orders::release), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&[ENDED_ORDERS])
        .route(routes!(orders::refund), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&[REFUNDS])
        .route(routes!(orders::retry_refund), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["refund_not_found"])
        .route(routes!(refunds::record_manual_refund), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["dispute_open not_as_expected refund_not_failed refund_not_found"])
        .route(routes!(refunds::refunds_owed), Need::SignIn, Load::Exempt)
        .route(routes!(refunds::refunds_held), Need::SignIn, Load::Exempt)
        .route(routes!(refunds::withdraw_refund), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["not_as_expected refund_not_found refund_sent"])
        .route(routes!(refunds::settle_overpayment), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .route(routes!(refunds::suspended_shows), Need::SignIn, Load::Exempt)
        .route(routes!(refunds::resume_sale), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["show_not_found"])
        .route(routes!(orders::refuse_refund), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["not_as_expected refund_not_asked"])
        .route(routes!(orders::resend), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["email_required user_not_found"])
        .route(routes!(orders::refund_requests), Need::SignIn, Load::Exempt)
        .route(routes!(users::search), Need::SignIn, Load::Exempt)
        .long_pages()
        .route(routes!(users::show), Need::SignIn, Load::Exempt)
        .route(routes!(users::erase_guest), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["awaits_bank_transfer not_a_guest"])
        .route(routes!(users::ban), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["last_administrator"])
        .route(routes!(users::unban), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .route(routes!(users::set_roles), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["last_administrator"])
        .errors(&["password_too_short"])
        .route(routes!(users::correct_email), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["email_in_use"])
        .route(routes!(users::resend_tickets), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["email_required"])
        .route(routes!(payments::stuck), Need::SignIn, Load::Exempt)
        .route(routes!(payments::show), Need::SignIn, Load::Exempt)
        .route(routes!(payments::retry_capture), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["payment_conflict"])
        .route(routes!(lost_charges::list), Need::SignIn, Load::Exempt)
        .route(routes!(lost_charges::refund), Need::SignIn, Load::Exempt)
        .errors(&["payment_conflict payment_not_found"])
        .route(routes!(lost_charges::keep), Need::SignIn, Load::Exempt)
        .errors(&["payment_conflict payment_not_found"])
        .route(routes!(lost_charges::record_paid), Need::SignIn, Load::Exempt)
        .errors(&["dispute_open payment_conflict payment_not_found refund_not_failed"])
        .route(routes!(deployment::show), Need::SignIn, Load::Exempt)
        .route(routes!(deployment::change), Need::SignIn, Load::Exempt)
        .route(routes!(payment_methods::show_methods), Need::SignIn, Load::Exempt)
        .route(routes!(payment_methods::change_methods), Need::SignIn, Load::Exempt)
        .route(routes!(settings::show), Need::SignIn, Load::Exempt)
        .route(routes!(settings::change), Need::SignIn, Load::Exempt)
        .route(routes!(shows::duplicate_seats), Need::SignIn, Load::Exempt)
        .route(routes!(go_live::go_live), Need::SignIn, Load::Exempt)
        .route(routes!(go_live::send_test_email), Need::SignIn, Load::Exempt)
        .route(routes!(go_live::organisers), Need::SignIn, Load::Exempt)
        .route(routes!(postponements::postpone_show), Need::SignIn, Load::Exempt)
        .errors(&["seat_taken show_cancelled show_is_organised show_merged shows_not_ready"])
        .merge(merges::routes())
        .merge(listings::routes())
        .route(routes!(shows::policy), Need::SignIn, Load::Exempt)
        .route(routes!(shows::set_policy), Need::SignIn, Load::Exempt)
        .route(routes!(shows::organiser), Need::SignIn, Load::Exempt)
        .route(routes!(shows::set_organiser), Need::SignIn, Load::Exempt)
        .route(routes!(rooms::list), Need::SignIn, Load::Exempt)
        .route(routes!(rooms::ceiling), Need::SignIn, Load::Exempt)
        .route(routes!(rooms::set_ceiling), Need::SignIn, Load::Exempt)
        .route(routes!(rooms::remove_ceiling), Need::SignIn, Load::Exempt)
        .route(routes!(outbox::show), Need::SignIn, Load::Exempt)
        .route(routes!(events::show), Need::SignIn, Load::Exempt)
        .route(routes!(audit::list), Need::SignIn, Load::Exempt)
        .route(routes!(invariants::show), Need::SignIn, Load::Exempt)
        .route(routes!(invariants::start), Need::SignIn, Load::Exempt)
        .errors(&["ledger_too_large"])
        .route(routes!(webhooks::list), Need::SignIn, Load::Exempt)
        .route(routes!(webhooks::create), Need::SignIn, Load::Exempt)
        .errors(&["too_many_webhooks"])
        .route(routes!(webhooks::change), Need::SignIn, Load::Exempt)
        .route(routes!(webhooks::remove), Need::SignIn, Load::Exempt)
        .merge(webhooks::organisers::routes())
        .route(routes!(webhooks::enable), Need::SignIn, Load::Exempt)
        .route(routes!(webhooks::resend), Need::SignIn, Load::Exempt)
        .errors(&["broker_away no_broker"])
        .route(routes!(keys::list), Need::SignIn, Load::Exempt)
        .route(routes!(keys::revoke), Need::SignIn, Load::Exempt)
        .errors(&["key_not_found"])
}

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
mod lost_charges;
mod orders;
mod outbox;
mod payments;
mod refunds;
mod rooms;
mod shows;
mod users;
mod webhooks;

use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(cluster::show))
        .routes(routes!(cluster::follow))
        .routes(routes!(cluster::problems))
        .routes(routes!(orders::locks))
        .routes(routes!(orders::search))
        .routes(routes!(orders::show))
        .routes(routes!(orders::release))
        .routes(routes!(orders::refund))
        .routes(routes!(orders::retry_refund))
        .routes(routes!(refunds::record_manual_refund))
        .routes(routes!(refunds::refunds_owed))
        .routes(routes!(refunds::refunds_held))
        .routes(routes!(refunds::withdraw_refund))
        .routes(routes!(refunds::settle_overpayment))
        .routes(routes!(refunds::suspended_shows))
        .routes(routes!(refunds::resume_sale))
        .routes(routes!(orders::refuse_refund))
        .routes(routes!(orders::refund_requests))
        .routes(routes!(users::search))
        .routes(routes!(users::show, users::erase_guest))
        .routes(routes!(users::ban))
        .routes(routes!(users::unban))
        .routes(routes!(users::set_roles))
        .routes(routes!(users::correct_email))
        .routes(routes!(users::resend_tickets))
        .routes(routes!(payments::stuck))
        .routes(routes!(payments::show))
        .routes(routes!(payments::retry_capture))
        .routes(routes!(lost_charges::list))
        .routes(routes!(lost_charges::refund))
        .routes(routes!(lost_charges::keep))
        .routes(routes!(lost_charges::record_paid))
        .routes(routes!(deployment::show, deployment::change))
        .routes(routes!(shows::duplicate_seats))
        .routes(routes!(go_live::go_live))
        .routes(routes!(go_live::send_test_email))
        .routes(routes!(go_live::organisers))
        .routes(routes!(shows::policy, shows::set_policy))
        .routes(routes!(shows::organiser, shows::set_organiser))
        .routes(routes!(rooms::list))
        .routes(routes!(rooms::ceiling, rooms::set_ceiling, rooms::remove_ceiling))
        .routes(routes!(outbox::show))
        .routes(routes!(events::show))
        .routes(routes!(audit::list))
        .routes(routes!(invariants::show, invariants::start))
        .routes(routes!(webhooks::list, webhooks::create))
        .routes(routes!(webhooks::change, webhooks::remove))
        .merge(webhooks::organisers::routes())
        .routes(routes!(webhooks::enable))
        .routes(routes!(webhooks::resend))
        .routes(routes!(keys::list))
        .routes(routes!(keys::revoke))
}

//! Endpoints for services: the processes that perform the ledger's side effects, each with its own signing key.
//!
//! The endpoints return data that only services may see, such as a card token or an email address, and turn the
//! services' results into commands. Each handler checks which service may call it.

mod confirmation;
mod deployment;
mod directory;
mod instances;
pub mod lost_charges;
mod notices;
mod organisers;
mod payment_steps;
mod payments;
mod payments_due;
mod payouts;
mod problems;
mod progress;
mod restores;
mod sales_summaries;
mod sellers;
pub mod stage;
mod transfers;

use crate::extract::declared::{ApiRoutes, Load, Need, routes};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(payments::list), Need::SignIn, Load::Exempt)
        .route(routes!(payments::show), Need::SignIn, Load::Exempt)
        .route(routes!(payments::record), Need::SignIn, Load::Exempt)
        .takes_if_match()
        .errors(&["payment_conflict refund_not_found stale_fence too_many_refunds"])
        .route(routes!(payments::of_order), Need::SignIn, Load::Exempt)
        .route(routes!(deployment::show), Need::SignIn, Load::Exempt)
        .route(routes!(deployment::record), Need::SignIn, Load::Exempt)
        .route(routes!(payouts::payout_work), Need::SignIn, Load::Exempt)
        .route(routes!(payouts::record_payout_report), Need::SignIn, Load::Exempt)
        .route(routes!(payouts::compare_transfers), Need::SignIn, Load::Exempt)
        .route(routes!(payouts::terms_of_seller), Need::SignIn, Load::Exempt)
        .route(routes!(instances::attend), Need::SignIn, Load::Exempt)
        .route(routes!(problems::problems_to_email), Need::SignIn, Load::Exempt)
        .route(routes!(problems::report_failures), Need::SignIn, Load::Exempt)
        .route(routes!(stage::exchange_stage), Need::SignIn, Load::Exempt)
        .route(routes!(lost_charges::list), Need::SignIn, Load::Exempt)
        .route(routes!(lost_charges::record), Need::SignIn, Load::Exempt)
        .route(routes!(lost_charges::record_lost_movements), Need::SignIn, Load::Exempt)
        .errors(&["payment_conflict payment_not_found too_many_refunds"])
        .route(routes!(lost_charges::record_in_transit), Need::SignIn, Load::Exempt)
        .route(routes!(progress::read_progress), Need::SignIn, Load::Exempt)
        .route(routes!(progress::record_progress), Need::SignIn, Load::Exempt)
        .route(routes!(restores::event_lineage), Need::SignIn, Load::Exempt)
        .route(routes!(directory::order), Need::SignIn, Load::Exempt)
        .route(routes!(confirmation::confirmation), Need::SignIn, Load::Exempt)
        .route(routes!(notices::show), Need::SignIn, Load::Exempt)
        .route(routes!(directory::contact), Need::SignIn, Load::Exempt)
        .route(routes!(directory::link), Need::SignIn, Load::Exempt)
        .errors(&["request_not_found"])
        .route(routes!(sales_summaries::sales_summary), Need::SignIn, Load::Exempt)
        .route(routes!(transfers::invitation), Need::SignIn, Load::Exempt)
        .errors(&["transfer_not_found"])
        .route(routes!(organisers::organiser_link), Need::SignIn, Load::Exempt)
        .errors(&["request_not_found"])
        .route(routes!(organisers::record_test_email), Need::SignIn, Load::Exempt)
        .route(routes!(directory::watchers), Need::SignIn, Load::Exempt)
        .route(routes!(directory::webhooks), Need::SignIn, Load::Exempt)
        .route(routes!(sellers::sellers), Need::SignIn, Load::Exempt)
        .route(routes!(directory::remove_webhook), Need::SignIn, Load::Exempt)
        .route(routes!(directory::disable_webhook), Need::SignIn, Load::Exempt)
}

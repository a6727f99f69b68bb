//! Endpoints for services: the processes that perform the ledger's side effects, each with its own signing key.
//!
//! The endpoints return data that only services may see, such as a card token or an email address, and turn the
//! services' results into commands. Each handler checks which service may call it.

mod confirmation;
pub mod deployment;
mod directory;
mod instances;
pub mod lost_charges;
mod notices;
mod organisers;
mod payments;
mod payments_due;
mod payments_refunds;
mod problems;
mod restores;
mod sales_summaries;
mod sellers;
mod transfers;

use holdfast_ledger::command::Command;
use holdfast_ledger::outcome::Refusal;
use holdfast_ledger::version::FIRST;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;
use crate::wire::error::{ApiError, refused};

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(payments::list))
        .routes(routes!(payments::show))
        .routes(routes!(payments::record))
        .routes(routes!(payments::of_order))
        .routes(routes!(deployment::show, deployment::record))
        .routes(routes!(instances::attend))
        .routes(routes!(problems::problems_to_email, problems::report_failures))
        .routes(routes!(lost_charges::list, lost_charges::record))
        .routes(routes!(lost_charges::record_refunded))
        .routes(routes!(lost_charges::report_lost_charge))
        .routes(routes!(lost_charges::record_lost_movements))
        .routes(routes!(restores::event_lineage))
        .routes(routes!(directory::order))
        .routes(routes!(confirmation::confirmation))
        .routes(routes!(notices::show))
        .routes(routes!(directory::contact))
        .routes(routes!(directory::link))
        .routes(routes!(sales_summaries::sales_summary))
        .routes(routes!(transfers::invitation))
        .routes(routes!(organisers::organiser_link))
        .routes(routes!(organisers::record_test_email))
        .routes(routes!(directory::watchers))
        .routes(routes!(directory::webhooks))
        .routes(routes!(sellers::sellers))
        .routes(routes!(directory::remove_webhook))
        .routes(routes!(directory::disable_webhook))
}

/// Rejects a command that needs a higher cluster version.
fn check_version(app: &App, command: &Command) -> Result<(), ApiError> {
    let needs = command.properties().needs;
    if needs == FIRST {
        return Ok(());
    }
    let version = app.node.status().version;
    if needs > version { Err(refused(&Refusal::VersionTooLow { needs, version }, 0)) } else { Ok(()) }
}

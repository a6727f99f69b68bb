//! The emails, in one file for each feature.
//!
//! A file has `TEMPLATES`, its kinds of emails, and `handle`, which gets every event and ignores those of others.

mod account;
mod bank_transfers;
mod box_office;
mod changes;
mod credit_notes;
mod exchanges;
mod listings;
pub(super) mod locks;
mod moved;
pub(super) mod notices;
mod orders;
mod organisers;
mod payouts;
mod prelude;
mod refunds;
mod resent;
mod seasons;
mod summaries;
mod transfers;
mod waiting;
mod watching;

use prelude::{Body, HandlerError, Mailer, Received, Template};

/// Returns whether an import has caused the event, and its organiser has not asked for emails.
fn is_silent(body: &Body) -> bool {
    match body {
        Body::Order(order) => order.silent == Some(true),
        Body::Refund(refund) => refund.silent == Some(true),
        _ => false,
    }
}

macro_rules! features {
    ($($feature:ident,)+) => {
        /// Returns all kinds of emails.
        pub(super) fn templates() -> Vec<Template> {
            [$($feature::TEMPLATES),+].concat()
        }

        /// Writes an event's emails. If one fails temporarily, the event is redelivered, and sent ones are skipped.
        pub(super) async fn handle(mailer: &Mailer, received: &Received) -> Result<(), HandlerError> {
            if is_silent(&received.message.body) {
                return Ok(());
            }
            let site = mailer.site().await?;
            let about = mailer.about(received, &site);
            [$($feature::handle(mailer, received, about).await),+].into_iter().collect()
        }
    };
}

features! {
    account,
    bank_transfers,
    box_office,
    changes,
    credit_notes,
    exchanges,
    listings,
    locks,
    moved,
    orders,
    organisers,
    payouts,
    refunds,
    resent,
    transfers,
    summaries,
    waiting,
    watching,
}

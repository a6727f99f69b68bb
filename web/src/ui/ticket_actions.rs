//! What a holder can do with a ticket. `ticket_actions.html` shows it under the ticket's code, for a `ticket`.

use holdfast_language::t;
use holdfast_ledger::outcome::Obstacle;

use super::held::Held;
use crate::client::error::translated;

/// The obstacles that a ticket can have while its holder sees it.
const OBSTACLES: [Obstacle; 14] = [
    Obstacle::Admitted,
    Obstacle::Offered,
    Obstacle::Listed,
    Obstacle::Closed,
    Obstacle::ResaleForbidden,
    Obstacle::NotCaptured,
    Obstacle::Disputed,
    Obstacle::ChargeTooOld,
    Obstacle::NothingPaid,
    Obstacle::BoxOffice,
    Obstacle::TooManyOffers,
    Obstacle::Migrating,
    Obstacle::SentBySeller,
    Obstacle::ShowCancelled,
];

fn message(code: &str) -> String {
    match OBSTACLES.into_iter().find(|obstacle| obstacle.code() == code) {
        Some(obstacle) => format!("{}.", translated(code, "", obstacle.message()).trim_end_matches('.')),
        None if code == Obstacle::Transferred.code() => t!("transfer-only-person-who-paid").into(),
        None => t!("transfer-cannot-be-passed-on").into(),
    }
}

pub trait HeldActionsExt {
    /// Returns why the ticket cannot be sent, as a sentence.
    fn why_not_send(&self) -> Option<String>;
    /// Returns why the ticket cannot be resold, as a sentence.
    fn why_not_resell(&self) -> Option<String>;
    /// Returns whether to link to the resale. A capture takes moments, so the link is there right after the purchase.
    fn offers_resale(&self) -> bool;
    /// Returns the sentence that stands in place of a missing link, unless the reason is obvious.
    fn note(&self) -> Option<String>;
}

impl HeldActionsExt for Held {
    fn why_not_send(&self) -> Option<String> {
        self.cannot_send.as_deref().map(message)
    }

    fn why_not_resell(&self) -> Option<String> {
        self.cannot_resell.as_deref().map(message)
    }

    fn offers_resale(&self) -> bool {
        self.cannot_resell.as_deref().is_none_or(|code| code == Obstacle::NotCaptured.code())
    }

    fn note(&self) -> Option<String> {
        let is_plain =
            |code: &str| [Obstacle::Admitted.code(), Obstacle::NothingPaid.code()].contains(&code) || self.received;
        self.cannot_resell.as_deref().filter(|code| !self.offers_resale() && !is_plain(code)).map(message)
    }
}

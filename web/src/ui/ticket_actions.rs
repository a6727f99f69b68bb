//! What a holder can do with a ticket. `ticket_actions.html` shows it under the ticket's code, for a `ticket` with
//! `ticket_id`, `currency` and these `actions`.

use holdfast_api::for_pages::obstacle_words;
use holdfast_ledger::outcome::Obstacle;
use serde::Deserialize;

use super::money::Amount;
use super::when::Moment;

/// The members of a held ticket that concern its transfer and its resale.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Actions {
    #[serde(default)]
    pub received: bool,
    pub transfer_id: Option<String>,
    pub resale: Option<OpenResale>,
    cannot_send: Option<String>,
    cannot_resell: Option<String>,
    pub resale_price_max: Option<Amount>,
}

/// The open resale of a held ticket.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OpenResale {
    pub price: Amount,
    /// A buyer has locked the listing, or has just paid for it.
    pub locked: bool,
    /// It ends when that buyer releases it.
    pub ending: bool,
    pub expires_at: Moment,
}

/// The obstacles that a ticket can have while its holder sees it.
const OBSTACLES: [Obstacle; 11] = [
    Obstacle::Admitted,
    Obstacle::Offered,
    Obstacle::Listed,
    Obstacle::Closed,
    Obstacle::ResaleForbidden,
    Obstacle::NotCaptured,
    Obstacle::Disputed,
    Obstacle::ChargeTooOld,
    Obstacle::NothingPaid,
    Obstacle::TooManyOffers,
    Obstacle::Migrating,
];

fn words(code: &str) -> String {
    match OBSTACLES.into_iter().find(|obstacle| obstacle.code() == code) {
        Some(obstacle) => format!("{}.", obstacle_words(obstacle)),
        None if code == Obstacle::Transferred.code() => "Only the person who paid for a ticket can resell it.".into(),
        None => "This is not available yet.".into(),
    }
}

impl Actions {
    /// Returns why the ticket cannot be sent, as a sentence.
    pub fn why_not_send(&self) -> Option<String> {
        self.cannot_send.as_deref().map(words)
    }

    /// Returns why the ticket cannot be resold, as a sentence.
    pub fn why_not_resell(&self) -> Option<String> {
        self.cannot_resell.as_deref().map(words)
    }

    /// Returns whether to link to the resale. A capture takes moments, so the link is there right after the purchase.
    pub fn offers_resale(&self) -> bool {
        self.cannot_resell.as_deref().is_none_or(|code| code == Obstacle::NotCaptured.code())
    }

    /// Returns the sentence that stands in place of a missing link, unless the reason is obvious.
    pub fn note(&self) -> Option<String> {
        let is_plain = |code: &str| {
            [Obstacle::Admitted.code(), Obstacle::NothingPaid.code(), "version_too_low"].contains(&code)
                || self.received
        };
        self.cannot_resell.as_deref().filter(|code| !self.offers_resale() && !is_plain(code)).map(words)
    }
}

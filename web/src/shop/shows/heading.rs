//! What every show's page says about the show: picture, name, date, venue, description, other dates and
//! resale offers.

use holdfast_model::labels::in_one_line;
use holdfast_model::organisers::LogoView;
use holdfast_model::times::VenueTime;

use super::dates;
use crate::client::api::encoded;
use crate::shop::resale::{ResaleOffers, resale_offers};
use crate::ui::views::{Card, Show};
use crate::ui::visit::Visit;

/// Dates of a production that one page lists, its own included.
const DATES: &str = "13";

pub struct Heading {
    /// Its dates are the next ones of its production, or for an open show the open ones of the same name.
    pub card: Card,
    /// There are more dates than those.
    pub has_more_dates: bool,
    pub doors: Option<VenueTime>,
    /// The venue with its street address. Like the next two, it may be empty.
    pub address: String,
    pub end: String,
    /// What the show was before its last move.
    pub was: String,
    pub description: String,
    pub refund_rule: String,
    /// The organiser's name; may be empty.
    pub organiser: String,
    /// The path of the organiser's own page, if they have one.
    pub organiser_page: Option<String>,
    pub logo: Option<LogoView>,
    pub is_cancelled: bool,
    /// An organiser's page gives the venue's own time, which needs no zone.
    pub is_organised: bool,
    pub resale: ResaleOffers,
}

impl Heading {
    /// `code` is the buyer's valid code, or empty.
    pub async fn of(visit: &Visit, show: &Show, code: &str) -> Heading {
        let mut heading = Heading {
            doors: show.doors_at.as_ref().map(|doors| show.at_venue(doors)),
            address: show.full_address(),
            end: show.end_label(),
            was: show.move_label(),
            description: show.description.as_deref().unwrap_or_default().into(),
            refund_rule: if show.is_organised() { show.refund_label(visit.now_ms()) } else { String::new() },
            organiser: show.seller_name().into(),
            organiser_page: show
                .organiser_id
                .filter(|_| show.seller.is_some() && !show.is_draft())
                .map(|id| format!("/organisers/{id}")),
            logo: show.seller.as_ref().and_then(|seller| seller.logo.clone()),
            is_cancelled: show.is_cancelled(),
            is_organised: show.is_organised(),
            // Without them, the page still sells the show's own tickets.
            resale: resale_offers(visit, show).await.unwrap_or_default(),
            card: Card::of(show),
            has_more_dates: false,
        };
        // The page works without the other dates. With timed entry, it has them in a calendar.
        if show.other_dates != Some(false)
            && (!show.is_timed() || show.is_cancelled())
            && let Ok((mut dates, next)) = dates::coming(visit, show, DATES, "").await
        {
            dates.retain(|date| date.id != show.id);
            heading.card.dates = dates::cards(visit, &dates, code).await;
            heading.has_more_dates = next.is_some();
        }
        heading
    }

    /// Returns date, place and price in one line, for messengers that show a shared link.
    pub fn shared(&self) -> String {
        let card = &self.card;
        let tag = card.tag.as_ref().filter(|_| card.price.is_empty());
        let price = tag.map_or(card.price.clone(), |tag| tag.words.clone());
        in_one_line(&[card.starts.text.clone(), card.venue.clone(), price])
    }

    /// Returns the URL of a map that shows the venue.
    pub fn map(&self) -> String {
        format!("https://www.openstreetmap.org/search?query={}", encoded(&self.address))
    }
}

/// Returns the quantities from 1 to `most`, each with whether it is the wanted one.
pub fn quantities(wanted: usize, most: usize) -> Vec<(usize, bool)> {
    (1..=most).map(|number| (number, number == wanted)).collect()
}

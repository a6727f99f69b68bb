//! The part of an order that makes it a season ticket: its seats, and their cards. Since version 12 of the cluster.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::id::{Id, OrderId, SeasonId, ShowId, TicketId};
use crate::secret::Secret;

/// The section, the row and the label of a seat.
pub type SeatLabels = [String; 3];

/// The number of a card, which opens the gates of all its dates.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Card(Secret<[u8; 16]>);

impl Card {
    /// Reads a scanned or typed text.
    pub fn parse(text: &str) -> Option<Card> {
        let card = Card(Secret(u128::from_str_radix(text, 16).ok()?.to_be_bytes()));
        card.text().eq_ignore_ascii_case(text).then_some(card)
    }

    /// Returns the text of its barcode: 32 hex digits, in capitals.
    pub fn text(&self) -> String {
        format!("{:032X}", u128::from_be_bytes(self.0.0))
    }

    /// Returns the beginning of its key in `SeasonCards`. Errors print keys, so it is not the number.
    pub(crate) fn digest(&self) -> [u8; 16] {
        *Sha256::digest(self.0.0).first_chunk().expect("SHA-256 has 32 bytes")
    }
}

/// The season of an order. The order has a line for each seat on the first date, then for each on the second, and so on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderSeason {
    pub id: SeasonId,
    /// As it was at the lock, like the dates that were still to come.
    pub name: String,
    pub dates: Vec<ShowId>,
    pub seats: Vec<SeasonSeat>,
    /// The earlier order that it renews.
    pub renews: Option<OrderId>,
    /// Random bits that nobody is shown. All cards derive from them, so a corrected address needs no new ones.
    pub seed: Secret<[u8; 16]>,
}

/// A seat or a standing place on all dates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeasonSeat {
    /// `None` for a standing place.
    pub labels: Option<SeatLabels>,
    /// The id of the season's price.
    pub price: u32,
    pub price_name: String,
    /// The position of the seat that it renews, among the seats or the imported lines of the earlier order.
    pub renews: Option<u32>,
    /// Whether its coming dates were refunded.
    pub is_given_up: bool,
    /// Empty until the sale. Only the last one is valid.
    pub cards: Vec<Card>,
    /// The ticket and the issue for which the valid card stands on each date.
    pub codes: Vec<(TicketId, u32)>,
}

impl OrderSeason {
    /// Returns the positions of a seat's lines, by date.
    pub fn lines_of(&self, seat: usize) -> impl Iterator<Item = usize> + use<> {
        let seats = self.seats.len();
        (0..self.dates.len()).map(move |date| date * seats + seat)
    }

    /// Returns the position of a line's seat.
    pub fn seat_of(&self, line: usize) -> usize {
        line % self.seats.len()
    }

    /// Returns the position of a line's date.
    pub fn date_of(&self, line: usize) -> usize {
        line / self.seats.len()
    }

    /// Returns the card that stands for a ticket's code, with the position of its seat.
    pub fn card_for(&self, ticket: TicketId, issue: u32) -> Option<(usize, Card)> {
        let seat = self.seats.iter().position(|seat| seat.codes.contains(&(ticket, issue)))?;
        Some((seat, *self.seats[seat].cards.last()?))
    }

    /// Returns a seat's card. `draw` tells it from the seat's other cards.
    pub(crate) fn card(&self, order: OrderId, seat: usize, draw: Id) -> Card {
        let hash = Sha256::digest(
            [&self.seed.0[..], order.as_bytes(), &(seat as u32).to_be_bytes(), draw.as_bytes()].concat(),
        );
        Card(Secret(*hash.first_chunk().expect("SHA-256 has 32 bytes")))
    }
}

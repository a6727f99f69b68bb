//! How pages present the API's responses. Most types are the model's own, which also has their wording.

mod card;
mod listing;
pub mod open_payment;
mod order;
mod seat;
mod show;
mod ticket;

pub use card::Card;
pub use holdfast_events::order_number::{order_id, order_number};
pub use holdfast_model::counts::Counts;
pub use listing::{Listing, merged_into, quantities_label};
pub use order::{Line, Order, Payment, Unchanged};
pub use seat::{Seat, event_page};
pub use show::{
    Category, Closed, NamedPrice, Show, ShowList, Waiting, discount_json, discounted_prices, price_label, set_label,
};
pub use ticket::Ticket;

use holdfast_model::line::PlaceView;
use holdfast_model::tickets::ChangeView;

/// The visitor's place in a ticket's line.
pub type Place = PlaceView<'static>;

/// One change in a history.
pub type Change = ChangeView;

#[cfg(test)]
pub mod sample;

//! The commands about seasons. Since version 12 of the cluster.

mod choice;
pub(super) mod message_holders;
pub(super) mod place_season_order;
pub(super) mod put_season;
pub(super) mod replace_card;

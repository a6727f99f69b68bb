//! The commands of listings, and of the operator's catalogue of open shows.

pub(super) mod bar_tickets;
pub(super) mod change_listing;
mod correct_listing;
pub(super) mod list_together;
pub(super) mod merge_shows;
pub(super) mod set_face_values;

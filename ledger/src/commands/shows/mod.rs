//! The commands of organised shows, their categories, seats and waiting lists.

pub(super) mod add_seats;
pub(super) mod cancel_show;
pub(super) mod category_prices;
pub(super) mod change_show;
pub(super) mod create_show;
mod days;
pub(super) mod delete_category;
pub(super) mod delete_show;
pub(super) mod join_waiting_list;
pub(super) mod leave_waiting_list;
pub(super) mod message_buyers;
pub(super) mod move_seats;
mod other_dates;
pub(super) mod place_seats;
pub(super) mod postpone_open_show;
pub(super) mod publish_show;
pub(super) mod put_category;
pub(super) mod put_category_on_dates;
pub(super) mod put_picture;
pub(super) mod put_venue_picture;
pub(super) mod resume_sale;
pub(super) mod revise_show;
pub(super) mod set_organiser;
pub(super) mod set_show_policy;
mod slots;

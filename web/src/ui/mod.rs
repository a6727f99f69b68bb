//! What all pages share: the visit, the layout, forms, formatting, and views of the API's responses.

pub mod assets;
pub mod brand;
pub mod cache;
pub mod chrome;
pub mod contacts;
pub mod form;
pub mod held;
mod layout;
pub mod links;
pub mod locale;
pub mod money;
pub mod next_shows;
pub mod password;
pub mod price;
pub mod refusal_message;
pub mod reminders;
mod rights;
pub mod routes;
pub mod state;
pub mod ticket_actions;
pub mod time_field;
pub mod upload;
mod versions;
pub mod views;
pub mod visit;
pub mod when;
pub mod workplace;

//! Reads a room's status document.

use holdfast_model::rooms::RoomView;

use super::admission::Opening;
use crate::client::api::{Api, encoded};
use crate::client::error::PageError;
use crate::ui::when::MomentExt;

pub type Room = RoomView<'static>;

/// Returns the address of a show's room in the API.
pub fn route(show: &str) -> String {
    format!("/api/shows/{}/room", encoded(show))
}

/// Reads a show's room; `None` if it never had one.
pub async fn read_room(api: &Api, show: &str) -> Result<Option<Room>, PageError> {
    match api.get(route(show)).uncounted().json().await {
        Err(error) if error.code() == "room_not_found" => Ok(None),
        room => room.map(Some),
    }
}

/// Returns the start of the sale, until the room has opened.
pub fn opening(room: &Room, now_ms: u64) -> Option<Opening> {
    let opens = room.opens_at.as_ref().filter(|_| room.is("scheduled"))?;
    Some(Opening::new(&opens.at_venue(room.time_zone.as_deref()), opens.ms()?, now_ms))
}

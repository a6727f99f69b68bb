//! The seat that a ticket is for. API responses about tickets, orders, lines and sales include it alongside their own
//! members.

use holdfast_model::seat::SeatView;

use crate::client::api::encoded;
use crate::ui::when::MomentExt;

/// A seat and its event. Members that a response leaves out are `None`.
pub type Seat = SeatView<'static>;

/// Returns the path of the event's page, if the seat names the event and the start.
pub fn event_page(seat: &Seat) -> Option<String> {
    if let Some(show) = &seat.show_id {
        return Some(format!("/shows/{show}"));
    }
    let name = seat.event_name.as_deref()?;
    // Browsers resolve `.` and `..` in a path, even if they are percent-encoded.
    let padding = if matches!(name, "." | "..") { "%20" } else { "" };
    Some(format!("/events/{}{padding}/{}", encoded(name), seat.starts_at.as_ref()?.minute()?))
}

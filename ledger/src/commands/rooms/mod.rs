//! The commands of waiting rooms.

pub(super) mod advance_room;
pub(super) mod count_tokens;
pub(super) mod enter_room;
pub(super) mod put_room;
pub(super) mod set_room_ceiling;

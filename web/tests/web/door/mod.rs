//! The pages at the door.

mod admissions;
mod gates;
mod scanned;
mod slots;
mod verify;

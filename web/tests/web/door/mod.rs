//! The pages at the door.

mod admissions;
mod gates;
mod scanned;
mod verify;

//! The rules that the commands of the door share.

pub(crate) mod admissions;
pub(crate) mod guest_lists;
mod postponements;

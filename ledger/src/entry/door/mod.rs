//! The rules that the commands of the door share.

pub(crate) mod admissions;
mod admitted_days;
pub(crate) mod guest_lists;
mod postponements;

//! Commands about an organiser's profile and staff.

pub(super) mod accept_invitation;
pub(super) mod choose_workplace;
pub(super) mod confirm_contact;
pub(super) mod invite_staff;
pub(super) mod put_logo;
pub(super) mod put_profile;
pub(super) mod remove_staff;

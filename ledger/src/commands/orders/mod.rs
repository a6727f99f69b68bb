//! The commands that lock tickets, and extend or end a lock.

pub(super) mod cancel_order;
pub(super) mod confirm_order;
pub(super) mod extend_lock;
pub(super) mod place_best_order;
pub(super) mod place_mixed_order;
pub(super) mod place_order;
pub(super) mod record_email_withheld;
pub(super) mod release_lock;
pub(super) mod replace_order;
pub(super) mod set_answers;

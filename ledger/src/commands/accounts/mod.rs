//! The commands of accounts, guests, sessions and API keys.

pub(super) mod ban_user;
pub(super) mod begin_guest;
pub(super) mod change_email;
pub(super) mod change_password;
pub(super) mod claim_guest;
pub(super) mod claim_operator;
pub(super) mod collect_guest_orders;
pub(super) mod correct_email;
pub(super) mod create_api_key;
pub(super) mod erase_user;
pub(super) mod refresh_session;
pub(super) mod request_reset;
pub(super) mod request_tickets;
pub(super) mod request_verification;
pub(super) mod resend_tickets;
pub(super) mod reset_password;
pub(super) mod resume_guest;
pub(super) mod revoke_api_key;
pub(super) mod set_guest_email;
pub(super) mod set_roles;
pub(super) mod set_sales_summary;
pub(super) mod sign_in;
pub(super) mod sign_out;
pub(super) mod sign_up;
pub(super) mod unban_user;
pub(super) mod verify_email;

//! Accounts, as operators see them.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::UserId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// An account as operators see it.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = AccountReport)]
#[serde(rename_all = "camelCase")]
pub struct AccountView<'a> {
    #[schema(value_type = EntityId)]
    pub id: UserId,
    /// `null` for an erased account.
    pub email: Option<Cow<'a, str>>,
    pub roles: Vec<Cow<'static, str>>,
    pub banned: bool,
    pub erased: bool,
    /// Whether the user bought without a password.
    pub guest: bool,
    /// Whether the email address is verified.
    pub verified: bool,
    /// The number of tickets that its live locks hold.
    pub locks_live: u32,
    pub sessions: u32,
    /// The number of successive locks that expired unpaid.
    pub expiries_in_row: u32,
    pub version: u64,
    pub created_at: Rfc3339,
}

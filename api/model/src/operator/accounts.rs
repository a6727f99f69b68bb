//! Accounts, as operators see them.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::UserId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Roles that can be given and taken, and their names.
pub const ROLES: [(&str, &str); 3] =
    [("seller", "Seller"), ("operator-read", "Operator, reading"), ("operator-admin", "Operator, acting")];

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

impl AccountView<'_> {
    pub fn name(&self) -> &str {
        match self.email.as_deref() {
            None => "Erased account",
            Some("") => "Guest without an address",
            Some(email) => email,
        }
    }

    pub fn has(&self, role: &str) -> bool {
        self.roles.iter().any(|has| has == role)
    }

    pub fn roles(&self) -> String {
        if self.guest { "Guest".into() } else { role_names(&self.roles) }
    }
}

/// Describes the roles of an account.
pub fn role_names(roles: &[Cow<str>]) -> String {
    let has = |role: &str| roles.iter().any(|has| has == role);
    let names: Vec<&str> = ROLES.iter().filter(|(role, _)| has(role)).map(|(_, name)| *name).collect();
    if names.is_empty() { "Buyer".into() } else { names.join("; ") }
}

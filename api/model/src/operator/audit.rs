//! The audit log, and checks of the invariants.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::CurrencyCode;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// One action of an operator, or of an organiser's staff.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = AuditRow)]
#[serde(rename_all = "camelCase")]
pub struct AuditView {
    /// 1, 2, 3, without gaps.
    pub seq: u64,
    /// The index of the log entry that made the change.
    pub log_index: u64,
    pub time: Rfc3339,
    /// A user's id, or `service:` and its name, or `certificate:` and its SHA-256, or `gate:` and its id; `null` for the
    /// cluster itself and for work on its machines.
    #[serialize_always]
    pub actor: Option<String>,
    /// The current address of the user who acted, unless it was erased.
    pub actor_email: Option<String>,
    pub action: Cow<'static, str>,
    /// `cluster`, `user`, `show`, `order`, `ticket`, `webhook`, `key` or `node`.
    pub subject_kind: Cow<'static, str>,
    /// The id of the changed entity.
    pub subject: String,
    /// The current address of a user, or the name of a show or ticket.
    pub subject_name: Option<String>,
    /// Absent for other actions, and in rows from before cluster version 12.
    pub values: Option<AuditValues>,
    /// The SHA-256 of the row and the previous hash: 64 hex digits.
    pub hash: String,
    /// The hash of the previous row; zeros for the first.
    pub previous_hash: String,
}

/// What an action has set or refunded.
#[serde_with::skip_serializing_none]
#[derive(Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AuditValues {
    /// For `set_roles`: the new roles.
    pub roles: Option<Vec<Cow<'static, str>>>,
    /// For `set_organiser`, like the next two: whether the account is now approved.
    pub approved: Option<bool>,
    /// Its own limit of shows, if it has one.
    pub shows_max: Option<u32>,
    /// Whether it may take bank transfers.
    pub bank_transfers: Option<bool>,
    /// For `request_refund` and `record_manual_refund`, unless it is 0.
    pub amount: Option<Price>,
    #[schema(value_type = Option<CurrencyCode>)]
    pub currency: Option<Currency>,
    /// For `merge_shows`: the show that has got the tickets.
    #[schema(value_type = Option<holdfast_events::wire::shapes::EntityId>)]
    pub into_show_id: Option<holdfast_ledger::id::ShowId>,
}

/// The result of a scan.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = InvariantsCheck)]
#[serde(rename_all = "camelCase")]
pub struct CheckView {
    /// The last entry of the state that was scanned.
    pub log_index: u64,
    /// Ledger time of that state.
    pub time: Rfc3339,
    pub holds: bool,
    /// The violated invariants, one sentence each.
    pub findings: Vec<String>,
    /// The approximate number of rows that were read.
    pub rows: u64,
    /// The same on every node at the same log index: 32 hex digits.
    pub state_hash: String,
}

/// Whether a scan runs, and the result of the last one.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Invariants)]
pub struct ChecksView {
    pub running: bool,
    pub last: Option<CheckView>,
}

//! The records of operators' actions.

use serde::{Deserialize, Serialize};

use super::accounts::Roles;
use super::keys::Service;
use crate::id::{OrderId, UserId, WebhookId};
use crate::money::Currency;

/// The operator of an audited action.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuditActor {
    /// The cluster itself, or a person who works on one of its machines.
    Cluster,
    User(UserId),
    Service(Service),
    /// A client of a node's operator listener, by the SHA-256 of its certificate.
    Certificate([u8; 32]),
    /// The staff at a gate, who have no account.
    Gate(crate::id::GateId),
}

/// An operation that a node's operator listener carries out on the cluster, without a command of the ledger.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    AddMember,
    PromoteMember,
    DemoteMember,
    ReplaceMember,
    RemoveMember,
    TransferLeader,
    ResumeChange,
    UndoChange,
    GiveJoinToken,
    TakeBackup,
    SetPolicy,
    RegisterServiceKey,
}

/// The progress of an operation. The request for a change is recorded before the change is tried. So it is in the audit
/// even if the operator removes the node right afterwards.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Step {
    Asked,
    Done,
    Failed,
}

/// An audited action.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuditAction {
    SetRoles,
    BanUser,
    UnbanUser,
    EraseUser,
    ClaimOperator,
    ReleaseLock,
    RequestRefund,
    RegisterServiceKey,
    RevokeServiceKey,
    RetireNodeKey,
    PutWebhook,
    RemoveWebhook,
    SetPolicy,
    SetBootstrapToken,
    RaiseLineage,
    Operate(Operation, Step),
    RaiseVersion,
    CorrectEmail,
    RetryCapture,
    DisableWebhook,
    EnableWebhook,
    RefuseRefund,
    AdmitTicket,
    SetDeployment,
    SettleLostCharge,
    SetShowPolicy,
    SetBranding,
    SetOrganiser,
    UndoAdmission,
    MoveShow,
    CancelShow,
    MessageBuyers,
    PutRoom,
    CloseRoom,
    SetRoomCeiling,
    ResendTickets,
    RecordManualRefund,
    ResumeSale,
    /// A member of staff has created or changed a show.
    ChangeShow,
    PutProfile,
    InviteStaff,
    JoinStaff,
    RemoveStaff,
    RenameShow,
    WithdrawClaim,
    RecordUnpaid,
    SettleOverpayment,
    CorrectPlace,
    ExchangeTickets,
    SetPayoutPolicy,
    RecordPayout,
    RequestPayout,
    AdjustBalance,
    MarkSent,
    SetShopSettings,
    ApproveRefunds,
    CorrectReceipts,
    SetBankAccount,
    RecordBankMoney,
    /// `SetRoles` with the new roles. Since version 12 of the cluster, like the next three.
    RolesSet(Roles),
    /// `SetOrganiser` with the new rights. `shows_max` is `None` if the shop's limit applies.
    OrganiserSet {
        approved: bool,
        shows_max: Option<u32>,
        bank_transfers: bool,
    },
    /// `RequestRefund` with the amount that it has added or retried, in minor units.
    Refunded(u64, Currency),
    /// `RecordManualRefund` with the amount that was paid, in minor units.
    Repaid(u64, Currency),
    SetFaceValues,
    BarTickets,
    UnbarTickets,
    /// The picture of an open show, or that of its venue.
    SetPicture,
    /// With the show that has got the tickets.
    MergeShows(crate::id::ShowId),
    LiftMerge,
}

impl Operation {
    /// Returns the names on the wire: requested, done, failed.
    fn names(self) -> [&'static str; 3] {
        match self {
            Operation::AddMember => ["add_member:asked", "add_member", "add_member:failed"],
            Operation::PromoteMember => ["promote_member:asked", "promote_member", "promote_member:failed"],
            Operation::DemoteMember => ["demote_member:asked", "demote_member", "demote_member:failed"],
            Operation::ReplaceMember => ["replace_member:asked", "replace_member", "replace_member:failed"],
            Operation::RemoveMember => ["remove_member:asked", "remove_member", "remove_member:failed"],
            Operation::TransferLeader => ["transfer_leader:asked", "transfer_leader", "transfer_leader:failed"],
            Operation::ResumeChange => ["resume_change:asked", "resume_change", "resume_change:failed"],
            Operation::UndoChange => ["undo_change:asked", "undo_change", "undo_change:failed"],
            Operation::GiveJoinToken => ["give_join_token:asked", "give_join_token", "give_join_token:failed"],
            Operation::TakeBackup => ["take_backup:asked", "take_backup", "take_backup:failed"],
            // The completed change is a separate command, and has a separate action.
            Operation::SetPolicy => ["set_policy:asked", "set_policy:done", "set_policy:failed"],
            Operation::RegisterServiceKey => {
                ["register_service_key:asked", "register_service_key:done", "register_service_key:failed"]
            }
        }
    }
}

impl AuditAction {
    /// Returns the name on the wire.
    pub fn name(&self) -> &'static str {
        match self {
            AuditAction::SetRoles | AuditAction::RolesSet(_) => "set_roles",
            AuditAction::BanUser => "ban_user",
            AuditAction::UnbanUser => "unban_user",
            AuditAction::EraseUser => "erase_user",
            AuditAction::ClaimOperator => "claim_operator",
            AuditAction::ReleaseLock => "release_lock",
            AuditAction::RequestRefund | AuditAction::Refunded(..) => "request_refund",
            AuditAction::RegisterServiceKey => "register_service_key",
            AuditAction::RevokeServiceKey => "revoke_service_key",
            AuditAction::RetireNodeKey => "retire_node_key",
            AuditAction::PutWebhook => "put_webhook",
            AuditAction::RemoveWebhook => "remove_webhook",
            AuditAction::SetPolicy => "set_policy",
            AuditAction::SetBootstrapToken => "set_bootstrap_token",
            AuditAction::RaiseLineage => "raise_lineage",
            AuditAction::Operate(operation, Step::Asked) => operation.names()[0],
            AuditAction::Operate(operation, Step::Done) => operation.names()[1],
            AuditAction::Operate(operation, Step::Failed) => operation.names()[2],
            AuditAction::RaiseVersion => "raise_version",
            AuditAction::CorrectEmail => "correct_email",
            AuditAction::RetryCapture => "retry_capture",
            AuditAction::DisableWebhook => "disable_webhook",
            AuditAction::EnableWebhook => "enable_webhook",
            AuditAction::RefuseRefund => "refuse_refund",
            AuditAction::AdmitTicket => "admit_ticket",
            AuditAction::UndoAdmission => "undo_admission",
            AuditAction::SetDeployment => "set_deployment",
            AuditAction::SettleLostCharge => "settle_lost_charge",
            AuditAction::SetShowPolicy => "set_show_policy",
            AuditAction::SetBranding => "set_branding",
            AuditAction::SetOrganiser | AuditAction::OrganiserSet { .. } => "set_organiser",
            AuditAction::MoveShow => "move_show",
            AuditAction::RenameShow => "rename_show",
            AuditAction::CancelShow => "cancel_show",
            AuditAction::MessageBuyers => "message_buyers",
            AuditAction::PutRoom => "put_room",
            AuditAction::CloseRoom => "close_room",
            AuditAction::SetRoomCeiling => "set_room_ceiling",
            AuditAction::ResendTickets => "resend_tickets",
            AuditAction::RecordManualRefund | AuditAction::Repaid(..) => "record_manual_refund",
            AuditAction::ResumeSale => "resume_sale",
            AuditAction::ChangeShow => "change_show",
            AuditAction::PutProfile => "put_profile",
            AuditAction::InviteStaff => "invite_staff",
            AuditAction::JoinStaff => "join_staff",
            AuditAction::RemoveStaff => "remove_staff",
            AuditAction::WithdrawClaim => "withdraw_claim",
            AuditAction::RecordUnpaid => "record_unpaid",
            AuditAction::SettleOverpayment => "settle_overpayment",
            AuditAction::CorrectPlace => "correct_place",
            AuditAction::ExchangeTickets => "exchange_tickets",
            AuditAction::SetPayoutPolicy => "set_payout_policy",
            AuditAction::RecordPayout => "record_payout",
            AuditAction::RequestPayout => "request_payout",
            AuditAction::AdjustBalance => "adjust_balance",
            AuditAction::MarkSent => "mark_sent",
            AuditAction::SetShopSettings => "set_shop_settings",
            AuditAction::ApproveRefunds => "approve_refunds",
            AuditAction::CorrectReceipts => "correct_receipts",
            AuditAction::SetBankAccount => "set_bank_account",
            AuditAction::RecordBankMoney => "record_bank_money",
            AuditAction::SetFaceValues => "set_face_values",
            AuditAction::BarTickets => "withdraw_tickets",
            AuditAction::UnbarTickets => "allow_tickets",
            AuditAction::SetPicture => "set_picture",
            AuditAction::MergeShows(_) => "merge_shows",
            AuditAction::LiftMerge => "lift_merge",
        }
    }
}

/// The subject of an audited action.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuditSubject {
    Cluster,
    User(UserId),
    Order(OrderId),
    Webhook(WebhookId),
    /// A signing key or a charge, by its id.
    Key(String),
    /// A member, by its id.
    Node(u64),
    Ticket(crate::id::TicketId),
    Show(crate::id::ShowId),
}

/// One action of an operator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditRow {
    /// The index of the entry that decided it.
    pub index: u64,
    pub time_ms: u64,
    pub actor: AuditActor,
    pub action: AuditAction,
    pub subject: AuditSubject,
    /// The hash of the row before, or zeros for the first row.
    pub previous_hash: [u8; 32],
    /// SHA-256 of all fields above and the row's number.
    pub hash: [u8; 32],
}

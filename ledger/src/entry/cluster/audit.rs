//! The audit: a record of operators' actions that reveals later changes.
//!
//! Each operator's command that changed something adds a row: operator, time, action and subject. Each row contains its
//! own SHA-256 and that of the row before it. So no row can be changed or removed without a change of all later rows,
//! up to the hash in the meta row. The oldest rows beyond `audit_rows_max` are dropped. The hash of the last dropped
//! row remains as the anchor of the chain.
//!
//! The audit contains ids and no names, and outlives the names.

use sha2::{Digest, Sha256};

use crate::command::Command;
use crate::command::Scanner;
use crate::entities::{AuditAction, AuditActor, AuditRow, AuditSubject};
use crate::entry::{Caller, Entry};
use crate::outcome::{Reply, Settled};
use crate::storage::codec;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// The maximum number of old rows that are dropped with each new one. It is above 1, so that the audit shrinks after
/// its bound was lowered.
const AUDIT_DROPS_MAX: u64 = 8;

/// Returns the hash of a row: of its number and its content, except for the hash itself.
pub(crate) fn row_digest(seq: u64, row: &AuditRow) -> [u8; 32] {
    let content = (seq, row.index, row.time_ms, row.actor, row.action, &row.subject, row.previous_hash);
    Sha256::digest(codec::encode(&content)).into()
}

impl<S: Write> Entry<'_, S> {
    /// Adds a row to the audit, if an operator's command has changed something.
    pub fn audit(&mut self, caller: &Caller, command: &Command, settled: &Settled) -> Result<(), StoreError> {
        let Ok(reply) = settled else { return Ok(()) };
        if *reply == Reply::Unchanged {
            return Ok(());
        }
        // Sellers who let in the holders of their own tickets do not act as operators.
        if let Command::AdmitTicket { ticket, .. } = command
            && caller.user() == Ok(self.ticket_required(*ticket)?.seller)
        {
            return Ok(());
        }
        if let Command::AdmitIssue { scanner, code, .. } = command
            && (matches!(scanner, Scanner::Gate(_)) || caller.user() == Ok(self.ticket_required(code.ticket)?.seller))
        {
            return Ok(());
        }
        let Some((action, subject)) = audited(caller, command, reply) else { return Ok(()) };
        let actor = match caller {
            Caller::User { id, .. } => AuditActor::User(*id),
            Caller::Service(service) => AuditActor::Service(*service),
            Caller::System | Caller::Anonymous => match command {
                Command::NoteOperation { certificate: Some(shown), .. }
                | Command::RaiseVersion { certificate: Some(shown), .. } => AuditActor::Certificate(*shown),
                _ => AuditActor::Cluster,
            },
        };
        let actor = match command {
            Command::UndoAdmission { scanner: Scanner::Gate(gate), .. } => AuditActor::Gate(*gate),
            _ => actor,
        };
        let meta = &mut self.state.meta;
        meta.audit_seq += 1;
        let (seq, previous_hash) = (meta.audit_seq, meta.audit_hash);
        let (index, time_ms) = (meta.index, meta.now_ms);
        let row = AuditRow { index, time_ms, actor, action, subject, previous_hash, hash: [0; 32] };
        let row = AuditRow { hash: row_digest(seq, &row), ..row };
        self.meta().audit_hash = row.hash;
        self.state.insert(Table::Audit, &seq.to_be_bytes(), &row)?;
        self.trim_audit()
    }

    fn trim_audit(&mut self) -> Result<(), StoreError> {
        let meta = &self.state.meta;
        let excess = (meta.audit_seq - meta.audit_dropped).saturating_sub(meta.policy.audit_rows_max);
        for _ in 0..excess.min(AUDIT_DROPS_MAX) {
            let key = (self.state.meta.audit_dropped + 1).to_be_bytes();
            let row: AuditRow = self.state.row_required(Table::Audit, &key)?;
            self.state.remove(Table::Audit, &key)?;
            self.meta().audit_dropped += 1;
            self.meta().audit_anchor = row.hash;
        }
        Ok(())
    }
}

/// Returns the audit's name of a command and its subject; `None` for commands of other users.
#[deny(clippy::wildcard_enum_match_arm)]
fn audited(caller: &Caller, command: &Command, reply: &Reply) -> Option<(AuditAction, AuditSubject)> {
    let key = |key_id: &String| AuditSubject::Key(key_id.clone());
    Some(match command {
        Command::SetRoles { user, .. } => (AuditAction::SetRoles, AuditSubject::User(*user)),
        Command::BanUser { user } => (AuditAction::BanUser, AuditSubject::User(*user)),
        Command::UnbanUser { user } => (AuditAction::UnbanUser, AuditSubject::User(*user)),
        // Users who erase their own account do not act as operators.
        Command::EraseUser { user } if caller.user() == Ok(*user) => return None,
        Command::EraseUser { user } => (AuditAction::EraseUser, AuditSubject::User(*user)),
        Command::ClaimOperator { .. } => (AuditAction::ClaimOperator, AuditSubject::User(caller.user().ok()?)),
        Command::ReleaseLock { order } => (AuditAction::ReleaseLock, AuditSubject::Order(*order)),
        Command::RequestRefund { order } => (AuditAction::RequestRefund, AuditSubject::Order(*order)),
        Command::RegisterServiceKey { key_id, .. } => (AuditAction::RegisterServiceKey, key(key_id)),
        Command::RevokeServiceKey { key_id } => (AuditAction::RevokeServiceKey, key(key_id)),
        Command::RetireNodeKey { key_id } => (AuditAction::RetireNodeKey, key(key_id)),
        Command::PutWebhook { .. } => {
            let Reply::Webhook { webhook } = reply else { return None };
            (AuditAction::PutWebhook, AuditSubject::Webhook(*webhook))
        }
        Command::RemoveWebhook { webhook } => (AuditAction::RemoveWebhook, AuditSubject::Webhook(*webhook)),
        Command::SetPolicy(_) | Command::SetQuotas(_) => (AuditAction::SetPolicy, AuditSubject::Cluster),
        Command::SetBootstrapToken { .. } => (AuditAction::SetBootstrapToken, AuditSubject::Cluster),
        Command::SetDeployment { .. } | Command::SettleLostCharge { .. } if caller.user().is_err() => return None,
        Command::SetDeployment { .. } => (AuditAction::SetDeployment, AuditSubject::Cluster),
        Command::SettleLostCharge { intent_id, .. } => (AuditAction::SettleLostCharge, key(intent_id)),
        Command::RaiseLineage { .. } => (AuditAction::RaiseLineage, AuditSubject::Cluster),
        Command::NoteOperation { operation, step, node, .. } => {
            (AuditAction::Operate(*operation, *step), node.map_or(AuditSubject::Cluster, AuditSubject::Node))
        }
        Command::RaiseVersion { .. } => (AuditAction::RaiseVersion, AuditSubject::Cluster),
        Command::CorrectEmail { user, .. } => (AuditAction::CorrectEmail, AuditSubject::User(*user)),
        // The payments service retries captures by itself.
        Command::RetryCapture { .. } if matches!(caller, Caller::Service(_)) => return None,
        Command::RetryCapture { .. } => {
            let Reply::Payment { order, .. } = reply else { return None };
            (AuditAction::RetryCapture, AuditSubject::Order(*order))
        }
        Command::DisableWebhook { webhook, .. } => (AuditAction::DisableWebhook, AuditSubject::Webhook(*webhook)),
        Command::EnableWebhook { webhook } => (AuditAction::EnableWebhook, AuditSubject::Webhook(*webhook)),
        Command::RefuseRefund { order, .. } => (AuditAction::RefuseRefund, AuditSubject::Order(*order)),
        Command::RefundLines { order, .. } | Command::RetryRefund { order, .. } => {
            (AuditAction::RequestRefund, AuditSubject::Order(*order))
        }
        // Sellers who decide about their own tickets do not act as operators.
        Command::AnswerRefundRequest { .. } if caller.operator().is_err() => return None,
        Command::AnswerRefundRequest { order, grant, .. } => {
            (if *grant { AuditAction::RequestRefund } else { AuditAction::RefuseRefund }, AuditSubject::Order(*order))
        }
        Command::AdmitTicket { order, .. } => (AuditAction::AdmitTicket, AuditSubject::Order(*order)),
        Command::AdmitIssue { code, .. } => (AuditAction::AdmitTicket, AuditSubject::Order(code.order)),
        Command::UndoAdmission { ticket, .. } => (AuditAction::UndoAdmission, AuditSubject::Ticket(*ticket)),
        Command::CreateGate { .. } | Command::RevokeGate { .. } | Command::UploadScans { .. } => return None,
        Command::CancelShow { show, .. } => (AuditAction::CancelShow, AuditSubject::Show(*show)),
        Command::MessageBuyers { show, .. } => (AuditAction::MessageBuyers, AuditSubject::Show(*show)),
        Command::ReviseShow { .. } | Command::MoveShow { .. } => {
            let Reply::ShowJob { show, .. } = reply else { return None };
            (AuditAction::MoveShow, AuditSubject::Show(*show))
        }
        Command::PutRoom { show, .. } => (AuditAction::PutRoom, AuditSubject::Show(*show)),
        Command::CloseRoom { show } => (AuditAction::CloseRoom, AuditSubject::Show(*show)),
        Command::SetRoomCeiling { .. } => (AuditAction::SetRoomCeiling, AuditSubject::Cluster),
        Command::CountTokens { .. } | Command::AdvanceRoom { .. } | Command::EnterRoom { .. } => return None,
        Command::SetShowPolicy(_) => (AuditAction::SetShowPolicy, AuditSubject::Cluster),
        Command::SetBranding(_) => (AuditAction::SetBranding, AuditSubject::Cluster),
        Command::SetOrganiser { user, .. } => (AuditAction::SetOrganiser, AuditSubject::User(*user)),
        Command::SignUp { .. }
        | Command::SignIn { .. }
        | Command::SignOut { .. }
        | Command::RefreshSession
        | Command::ChangeEmail { .. }
        | Command::ChangePassword { .. }
        | Command::RequestReset { .. }
        | Command::ResetPassword { .. }
        | Command::RequestVerification
        | Command::VerifyEmail { .. }
        | Command::CreateTicket(_)
        | Command::CreateTickets(_)
        | Command::EditTicket { .. }
        | Command::SchedulePrice { .. }
        | Command::WithdrawTicket { .. }
        | Command::PlaceOrder { .. }
        | Command::CancelOrder { .. }
        | Command::ExtendLock { .. }
        | Command::JoinLine { .. }
        | Command::LeaveLine { .. }
        | Command::WatchTicket { .. }
        | Command::UnwatchTicket { .. }
        | Command::BeginPayment { .. }
        | Command::RecordIntent { .. }
        | Command::RecordAction { .. }
        | Command::RecordAuthorized { .. }
        | Command::RecordDeclined { .. }
        | Command::RecordCaptured { .. }
        | Command::RecordCaptureFailed { .. }
        | Command::RecordVoided { .. }
        | Command::RecordRefunded { .. }
        | Command::Tick
        | Command::RecordReconciled { .. }
        | Command::RecordProviderRate { .. }
        | Command::RecordLostCharge { .. }
        | Command::RegisterNodeKey { .. }
        | Command::AckOutbox { .. }
        | Command::ListTicket { .. }
        | Command::ListTickets(_)
        | Command::ReviseTicket { .. }
        | Command::RelistTicket { .. }
        | Command::RecordRefundPending { .. }
        | Command::RecordRefundFailed { .. }
        | Command::RecordExternalRefund { .. }
        | Command::RecordRefundResult { .. }
        | Command::RecordLostRefund { .. }
        | Command::RecordOutsideRefunds { .. }
        | Command::AskTicketRefund { .. }
        | Command::RecordDispute { .. }
        | Command::RecordAuthorizationCancelled { .. }
        | Command::RecordFault { .. }
        | Command::CreateApiKey { .. }
        | Command::RevokeApiKey { .. }
        | Command::AskRefund { .. }
        | Command::CreateShow { .. }
        | Command::OfferTransfer { .. }
        | Command::AcceptTransfer { .. }
        | Command::CancelTransfer { .. }
        | Command::ListResale { .. }
        | Command::WithdrawResale { .. }
        | Command::AddSeats { .. }
        | Command::PutPicture { .. }
        | Command::PlaceBestOrder { .. }
        | Command::PlaceSeatOrder { .. }
        | Command::JoinWaitingList { .. }
        | Command::BeginGuest { .. }
        | Command::PublishShow { .. }
        | Command::PutCategory { .. }
        | Command::ConfirmOrder { .. }
        | Command::LeaveWaitingList { .. }
        | Command::SetSalesSummary { .. }
        | Command::SetGuestEmail { .. }
        | Command::ResumeGuest { .. }
        | Command::ClaimGuest { .. } => return None,
        #[cfg(feature = "next-version")]
        Command::ForgetLocks { .. } => return None,
    })
}

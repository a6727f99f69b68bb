//! The entity that each command changes, for conditional requests. The match has no wildcard, so a new command does not
//! compile until it is named here.

#![deny(clippy::wildcard_enum_match_arm)]

use super::Command;
use crate::id::{OrderId, PaymentId, ShowId, TicketId, UserId};

/// The entity whose version a caller may make a condition of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target {
    Ticket(TicketId),
    Order(OrderId),
    Payment(PaymentId),
    User(UserId),
    Show(ShowId),
    /// The command carries the expected version, and the ledger compares it.
    Checked,
    /// A new entity, or one without a version.
    Untagged,
}

impl Command {
    /// Returns the entity that the command changes when `caller` sends it.
    pub fn target(&self, caller: UserId) -> Target {
        match self {
            Command::EditTicket { .. }
            | Command::ReviseTicket { .. }
            | Command::CancelOrder { .. }
            | Command::MoveShow { .. }
            | Command::ReviseShow { .. } => Target::Checked,
            Command::SchedulePrice { ticket, .. }
            | Command::RelistTicket { ticket, .. }
            | Command::WithdrawTicket { ticket }
            | Command::ListResale { ticket, .. }
            | Command::WithdrawResale { ticket }
            | Command::JoinLine { ticket }
            | Command::LeaveLine { ticket }
            | Command::WatchTicket { ticket }
            | Command::UnwatchTicket { ticket }
            | Command::AdmitTicket { ticket, .. } => Target::Ticket(*ticket),
            Command::AdmitIssue { code, .. } => Target::Ticket(code.ticket),
            Command::ExtendLock { order }
            | Command::ReleaseLock { order }
            | Command::RequestRefund { order }
            | Command::AskRefund { order, .. }
            | Command::RefuseRefund { order, .. }
            | Command::RefundLines { order, .. }
            | Command::RetryRefund { order, .. }
            | Command::AskTicketRefund { order, .. }
            | Command::AnswerRefundRequest { order, .. }
            | Command::ConfirmOrder { order }
            | Command::BeginPayment { order, .. } => Target::Order(*order),
            Command::PublishShow { show } | Command::PutPicture { show, .. } => Target::Show(*show),
            Command::CancelShow { show, .. } | Command::MessageBuyers { show, .. } => Target::Show(*show),
            Command::RetryCapture { payment } => Target::Payment(*payment),
            Command::SetRoles { user, .. }
            | Command::BanUser { user }
            | Command::UnbanUser { user }
            | Command::CorrectEmail { user, .. }
            | Command::EraseUser { user } => Target::User(*user),
            Command::ChangeEmail { .. }
            | Command::ChangePassword { .. }
            | Command::SetGuestEmail { .. }
            | Command::ClaimGuest { .. }
            | Command::RequestVerification
            | Command::ClaimOperator { .. } => Target::User(caller),
            Command::SignUp { .. }
            | Command::SignIn { .. }
            | Command::SignOut { .. }
            | Command::RefreshSession
            | Command::RequestReset { .. }
            | Command::ResetPassword { .. }
            | Command::VerifyEmail { .. }
            | Command::CreateTicket(_)
            | Command::CreateTickets(_)
            | Command::PlaceOrder { .. }
            | Command::RecordIntent { .. }
            | Command::RecordAction { .. }
            | Command::RecordAuthorized { .. }
            | Command::RecordDeclined { .. }
            | Command::RecordCaptured { .. }
            | Command::RecordCaptureFailed { .. }
            | Command::RecordVoided { .. }
            | Command::RecordRefunded { .. }
            | Command::RegisterServiceKey { .. }
            | Command::RevokeServiceKey { .. }
            | Command::PutWebhook { .. }
            | Command::RemoveWebhook { .. }
            | Command::RetireNodeKey { .. }
            | Command::Tick
            | Command::SetQuotas(_)
            | Command::SetBranding(_)
            | Command::SetDeployment { .. }
            | Command::RecordReconciled { .. }
            | Command::RecordProviderRate { .. }
            | Command::RecordLostCharge { .. }
            | Command::SettleLostCharge { .. }
            | Command::SetPolicy(_)
            | Command::RegisterNodeKey { .. }
            | Command::AckOutbox { .. }
            | Command::SetBootstrapToken { .. }
            | Command::RaiseLineage { .. }
            | Command::NoteOperation { .. }
            | Command::RaiseVersion { .. }
            | Command::ListTicket { .. }
            | Command::ListTickets(_)
            | Command::RecordRefundPending { .. }
            | Command::RecordRefundFailed { .. }
            | Command::RecordExternalRefund { .. }
            | Command::RecordRefundResult { .. }
            | Command::RecordLostRefund { .. }
            | Command::RecordOutsideRefunds { .. }
            | Command::RecordDispute { .. }
            | Command::CreateGate { .. }
            | Command::RevokeGate { .. }
            | Command::UploadScans { .. }
            | Command::UndoAdmission { .. }
            | Command::RecordAuthorizationCancelled { .. }
            | Command::RecordFault { .. }
            | Command::CreateApiKey { .. }
            | Command::RevokeApiKey { .. }
            | Command::DisableWebhook { .. }
            | Command::EnableWebhook { .. }
            | Command::CreateShow { .. }
            | Command::OfferTransfer { .. }
            | Command::AcceptTransfer { .. }
            | Command::CancelTransfer { .. }
            | Command::AddSeats { .. }
            | Command::PlaceBestOrder { .. }
            | Command::PlaceSeatOrder { .. }
            | Command::JoinWaitingList { .. }
            | Command::BeginGuest { .. }
            | Command::PutCategory { .. }
            | Command::LeaveWaitingList { .. }
            | Command::SetSalesSummary { .. }
            | Command::ResumeGuest { .. }
            | Command::SetShowPolicy { .. }
            | Command::EnterRoom { .. }
            | Command::PutRoom { .. }
            | Command::CloseRoom { .. }
            | Command::CountTokens { .. }
            | Command::AdvanceRoom { .. }
            | Command::SetRoomCeiling { .. }
            | Command::SetOrganiser { .. } => Target::Untagged,
            #[cfg(feature = "next-version")]
            Command::ForgetLocks { .. } => Target::Untagged,
        }
    }
}

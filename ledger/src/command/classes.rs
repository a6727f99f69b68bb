//! The cluster version and the admission class of each command. The matches have no wildcard, so a new command does not
//! compile until it is named in both.

#![deny(clippy::wildcard_enum_match_arm)]

use super::{Actor, Command, Submitted};
use crate::version::{FIRST, Feature, Version};

impl Submitted {
    /// Returns the lowest cluster version that accepts the command from this actor.
    pub fn needs(&self) -> Version {
        let actor = if matches!(self.actor, Actor::ApiKey(_)) { Feature::ApiKeys.since() } else { FIRST };
        self.command.needs().max(actor)
    }
}

impl Command {
    /// Returns whether the command begins something new for a user or seller. An overloaded node sheds such commands
    /// first, so that buyers who hold a lock can still pay for it or release it.
    pub fn begins(&self) -> bool {
        match self {
            Command::SignUp { .. }
            | Command::CreateTicket(_)
            | Command::CreateTickets(_)
            | Command::ListTicket { .. }
            | Command::ListTickets(_)
            | Command::PlaceOrder { .. }
            | Command::JoinLine { .. }
            | Command::WatchTicket { .. }
            | Command::CreateShow { .. }
            | Command::OfferTransfer { .. }
            | Command::ListResale { .. }
            | Command::AddSeats { .. }
            | Command::PutPicture { .. }
            | Command::PlaceBestOrder { .. }
            | Command::PlaceSeatOrder { .. }
            | Command::JoinWaitingList { .. }
            | Command::EnterRoom { .. }
            | Command::BeginGuest { .. } => true,
            Command::SignIn { .. }
            | Command::SignOut { .. }
            | Command::RefreshSession
            | Command::ChangeEmail { .. }
            | Command::ChangePassword { .. }
            | Command::RequestReset { .. }
            | Command::ResetPassword { .. }
            | Command::RequestVerification
            | Command::VerifyEmail { .. }
            | Command::ClaimOperator { .. }
            | Command::SetRoles { .. }
            | Command::BanUser { .. }
            | Command::UnbanUser { .. }
            | Command::EraseUser { .. }
            | Command::EditTicket { .. }
            | Command::SchedulePrice { .. }
            | Command::WithdrawTicket { .. }
            | Command::CancelOrder { .. }
            | Command::ExtendLock { .. }
            | Command::ReleaseLock { .. }
            | Command::LeaveLine { .. }
            | Command::UnwatchTicket { .. }
            | Command::BeginPayment { .. }
            | Command::RecordIntent { .. }
            | Command::RecordAction { .. }
            | Command::RecordAuthorized { .. }
            | Command::RecordDeclined { .. }
            | Command::RecordCaptured { .. }
            | Command::RecordCaptureFailed { .. }
            | Command::RecordVoided { .. }
            | Command::RequestRefund { .. }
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
            | Command::ReviseTicket { .. }
            | Command::RelistTicket { .. }
            | Command::RecordRefundPending { .. }
            | Command::RecordRefundFailed { .. }
            | Command::RecordExternalRefund { .. }
            | Command::RecordDispute { .. }
            | Command::RecordAuthorizationCancelled { .. }
            | Command::RecordFault { .. }
            | Command::RetryCapture { .. }
            | Command::CorrectEmail { .. }
            | Command::CreateApiKey { .. }
            | Command::RevokeApiKey { .. }
            | Command::DisableWebhook { .. }
            | Command::EnableWebhook { .. }
            | Command::AskRefund { .. }
            | Command::AcceptTransfer { .. }
            | Command::CancelTransfer { .. }
            | Command::WithdrawResale { .. }
            | Command::RefuseRefund { .. }
            | Command::RefundLines { .. }
            | Command::RetryRefund { .. }
            | Command::AskTicketRefund { .. }
            | Command::AnswerRefundRequest { .. }
            | Command::RecordRefundResult { .. }
            | Command::RecordLostRefund { .. }
            | Command::RecordOutsideRefunds { .. }
            | Command::AdmitTicket { .. }
            | Command::CreateGate { .. }
            | Command::RevokeGate { .. }
            | Command::AdmitIssue { .. }
            | Command::UploadScans { .. }
            | Command::UndoAdmission { .. }
            | Command::ReviseShow { .. }
            | Command::MoveShow { .. }
            | Command::CancelShow { .. }
            | Command::MessageBuyers { .. }
            | Command::PublishShow { .. }
            | Command::PutCategory { .. }
            | Command::ConfirmOrder { .. }
            | Command::LeaveWaitingList { .. }
            | Command::SetSalesSummary { .. }
            | Command::SetGuestEmail { .. }
            | Command::ResumeGuest { .. }
            | Command::ClaimGuest { .. }
            | Command::SetShowPolicy { .. }
            | Command::PutRoom { .. }
            | Command::CloseRoom { .. }
            | Command::CountTokens { .. }
            | Command::AdvanceRoom { .. }
            | Command::SetRoomCeiling { .. }
            | Command::SetOrganiser { .. } => false,
            #[cfg(feature = "next-version")]
            Command::ForgetLocks { .. } => false,
        }
    }

    /// Returns the lowest cluster version that accepts the command. Older nodes cannot decode it.
    pub fn needs(&self) -> Version {
        match self {
            // Released builds accept the event types of versions up to 5 at any version.
            Command::PutWebhook { event_types, .. }
                if event_types.iter().any(|kind| Feature::Shows.enabled(kind.since())) =>
            {
                Feature::Shows.since()
            }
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
            | Command::ClaimOperator { .. }
            | Command::SetRoles { .. }
            | Command::BanUser { .. }
            | Command::UnbanUser { .. }
            | Command::EraseUser { .. }
            | Command::CreateTicket(_)
            | Command::CreateTickets(_)
            | Command::EditTicket { .. }
            | Command::SchedulePrice { .. }
            | Command::WithdrawTicket { .. }
            | Command::PlaceOrder { .. }
            | Command::CancelOrder { .. }
            | Command::ExtendLock { .. }
            | Command::ReleaseLock { .. }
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
            | Command::RequestRefund { .. }
            | Command::RecordRefunded { .. }
            | Command::RegisterServiceKey { .. }
            | Command::RevokeServiceKey { .. }
            | Command::PutWebhook { .. }
            | Command::RemoveWebhook { .. }
            | Command::RetireNodeKey { .. }
            | Command::Tick
            | Command::SetPolicy(_)
            | Command::RegisterNodeKey { .. }
            | Command::AckOutbox { .. }
            | Command::SetBootstrapToken { .. }
            | Command::RaiseLineage { .. }
            | Command::NoteOperation { .. }
            | Command::RaiseVersion { .. } => FIRST,
            Command::ListTicket { .. }
            | Command::ListTickets(_)
            | Command::ReviseTicket { .. }
            | Command::RelistTicket { .. } => Feature::TicketTiming.since(),
            Command::RecordRefundPending { .. }
            | Command::RecordRefundFailed { .. }
            | Command::RecordExternalRefund { .. }
            | Command::RecordDispute { .. }
            | Command::RecordAuthorizationCancelled { .. }
            | Command::RecordFault { .. }
            | Command::RetryCapture { .. } => Feature::OrderRefunds.since(),
            Command::CorrectEmail { .. } | Command::DisableWebhook { .. } | Command::EnableWebhook { .. } => {
                Feature::OperatorCorrections.since()
            }
            Command::CreateApiKey { .. } | Command::RevokeApiKey { .. } => Feature::ApiKeys.since(),
            Command::AskRefund { .. } | Command::RefuseRefund { .. } => Feature::RefundRequests.since(),
            Command::RefundLines { .. }
            | Command::RetryRefund { .. }
            | Command::AskTicketRefund { .. }
            | Command::AnswerRefundRequest { .. }
            | Command::RecordRefundResult { .. }
            | Command::RecordLostRefund { .. }
            | Command::RecordOutsideRefunds { .. } => Feature::LineRefunds.since(),
            Command::SetQuotas(_) => Feature::Quotas.since(),
            Command::SetSalesSummary { .. } => Feature::SalesSummaries.since(),
            Command::SetBranding(_) => Feature::Branding.since(),
            Command::SetDeployment { .. }
            | Command::RecordReconciled { .. }
            | Command::RecordProviderRate { .. }
            | Command::RecordLostCharge { .. }
            | Command::SettleLostCharge { .. } => Feature::Deployment.since(),
            Command::AdmitTicket { .. } => Feature::DoorAdmissions.since(),
            Command::OfferTransfer { .. }
            | Command::AcceptTransfer { .. }
            | Command::CancelTransfer { .. }
            | Command::ListResale { .. }
            | Command::WithdrawResale { .. } => Feature::Transfers.since(),
            Command::CreateGate { .. }
            | Command::RevokeGate { .. }
            | Command::AdmitIssue { .. }
            | Command::UploadScans { .. }
            | Command::UndoAdmission { .. } => Feature::Gates.since(),
            Command::EnterRoom { .. }
            | Command::PutRoom { .. }
            | Command::CloseRoom { .. }
            | Command::CountTokens { .. }
            | Command::AdvanceRoom { .. }
            | Command::SetRoomCeiling { .. } => Feature::WaitingRooms.since(),
            Command::CreateShow { .. }
            | Command::AddSeats { .. }
            | Command::PutPicture { .. }
            | Command::PlaceBestOrder { .. }
            | Command::PlaceSeatOrder { .. }
            | Command::JoinWaitingList { .. }
            | Command::BeginGuest { .. }
            | Command::ReviseShow { .. }
            | Command::MoveShow { .. }
            | Command::CancelShow { .. }
            | Command::MessageBuyers { .. }
            | Command::PublishShow { .. }
            | Command::PutCategory { .. }
            | Command::ConfirmOrder { .. }
            | Command::LeaveWaitingList { .. }
            | Command::SetGuestEmail { .. }
            | Command::ResumeGuest { .. }
            | Command::ClaimGuest { .. }
            | Command::SetShowPolicy { .. }
            | Command::SetOrganiser { .. } => Feature::Shows.since(),
            #[cfg(feature = "next-version")]
            Command::ForgetLocks { .. } => crate::version::Versions::SHIPPED.max + 1,
        }
    }
}

//! The [`Properties`] of every command, one row for each, in the order of [`Command`]. The match has no wildcard, so a
//! new command does not compile until it has its row.

#![deny(clippy::wildcard_enum_match_arm)]

use super::properties::{Properties, Target};
use super::{Command, Edit as Edited, PayoutReport};
use crate::entities::{
    AuditAction as Action, AuditSubject as Subject, BrandingChange, IssueMethod, Question, TicketFields,
};
use crate::event_type::EventType;
use crate::storage::tagged::TaggedFields;
use crate::version::{FIRST, Feature, Version};

/// Begins the row of a command that every cluster accepts.
fn original() -> Properties {
    Properties::of_version(FIRST)
}

/// Begins the row of a command that came with `feature`.
fn since(feature: Feature) -> Properties {
    Properties::of_version(feature.since())
}

/// Begins the row of a command that came with `feature`, and whose tagged fields may be newer.
fn since_tagged(feature: Feature, tagged: &impl TaggedFields) -> Properties {
    Properties::of_version(feature.since().max(tagged.needs().unwrap_or(FIRST)))
}

/// Like [`since_tagged`], for fields with questions, which have tagged fields of their own.
fn since_questions(feature: Feature, tagged: &impl TaggedFields, questions: Option<&[Question]>) -> Properties {
    let of_questions = questions.unwrap_or_default().iter().filter_map(|question| question.tagged.needs());
    Properties::of_version(of_questions.chain(tagged.needs()).fold(feature.since(), Version::max))
}

/// Like [`since_tagged`], for the fields of tickets. Released builds decode those from before listings at any version.
fn since_tickets<'a>(feature: Feature, tagged: impl IntoIterator<Item = &'a TicketFields>) -> Properties {
    since(if tagged.into_iter().any(TicketFields::has_listing_fields) { Feature::Listings } else { feature })
}

/// Returns the entity that `If-Match` refers to in an edit.
fn edited(edit: &Edited) -> Target {
    match edit {
        Edited::Category { .. } | Edited::Ticket(_) => Target::Checked,
        Edited::NextPrice(ticket) => Target::Ticket(*ticket),
        Edited::Profile(_)
        | Edited::Branding(_)
        | Edited::Webhook(_)
        | Edited::Room(_)
        | Edited::RoomCutOff { .. }
        | Edited::BankAccount(_)
        | Edited::ShowPolicy { .. }
        | Edited::Organiser { .. } => Target::Untagged,
    }
}

/// Returns the lowest version at which a webhook can subscribe to `event_types`. Released builds accept the types of
/// versions up to 5 at any version.
fn subscription_needs(event_types: &[EventType]) -> Version {
    let versions = event_types.iter().map(|kind| kind.since());
    versions.filter(|version| Feature::Shows.enabled(*version)).max().unwrap_or(FIRST)
}

impl Command {
    /// Returns what the cluster has to know about the command, apart from its rules.
    pub fn properties(&self) -> Properties {
        use Command::*;
        match self {
            SignUp { .. } => original().begins(),
            SignIn { .. } => original(),
            SignOut { .. } => original(),
            RefreshSession => original(),
            ChangeEmail { .. } => original().changes(Target::Caller),
            ChangePassword { .. } => original().changes(Target::Caller),
            RequestReset { .. } => original(),
            ResetPassword { .. } => original(),
            RequestVerification => original().changes(Target::Caller),
            VerifyEmail { .. } => original(),
            ClaimOperator { .. } => original().changes(Target::Caller).audited(Action::ClaimOperator),
            SetRoles { user, .. } => original().changes(Target::User(*user)).audited(Action::SetRoles),
            BanUser { user, .. } => original().changes(Target::User(*user)).audited(Action::BanUser),
            UnbanUser { user, .. } => original().changes(Target::User(*user)).audited(Action::UnbanUser),
            EraseUser { user, .. } => original().changes(Target::User(*user)).audited(Action::EraseUser),
            CreateTicket(_) => original().begins(),
            CreateTickets(_) => original().begins(),
            EditTicket { .. } => original().changes(Target::Checked),
            SchedulePrice { ticket, .. } => original().changes(Target::Ticket(*ticket)),
            WithdrawTicket { ticket, .. } => original().changes(Target::Ticket(*ticket)),
            PlaceOrder { .. } => original().begins(),
            CancelOrder { .. } => original().changes(Target::Checked),
            ExtendLock { order, .. } => original().changes(Target::Order(*order)),
            ReleaseLock { order, .. } => original().changes(Target::Order(*order)).audited(Action::ReleaseLock),
            JoinLine { ticket, .. } => original().begins().changes(Target::Ticket(*ticket)),
            LeaveLine { ticket, .. } => original().changes(Target::Ticket(*ticket)),
            WatchTicket { ticket, .. } => original().begins().changes(Target::Ticket(*ticket)),
            UnwatchTicket { ticket, .. } => original().changes(Target::Ticket(*ticket)),
            BeginPayment { order, .. } => original().changes(Target::Order(*order)),
            BeginTaggedPayment { order, .. } => since(Feature::ReturnUrls).changes(Target::Order(*order)),
            RecordIntent { .. } => original(),
            RecordAction { .. } => original(),
            RecordAuthorized { .. } => original(),
            RecordDeclined { .. } => original(),
            RecordCaptured { .. } => original(),
            RecordCaptureFailed { .. } => original(),
            RecordVoided { .. } => original(),
            RequestRefund { order, .. } => original().changes(Target::Order(*order)).audited(Action::RequestRefund),
            RecordRefunded { .. } => original(),
            RegisterServiceKey { key_id, .. } => {
                original().audited_as(Action::RegisterServiceKey, Subject::Key(key_id.clone()))
            }
            RevokeServiceKey { key_id, .. } => {
                original().audited_as(Action::RevokeServiceKey, Subject::Key(key_id.clone()))
            }
            PutWebhook { event_types, .. } => {
                Properties::of_version(subscription_needs(event_types)).audited_by_reply(Action::PutWebhook)
            }
            RemoveWebhook { webhook, .. } => original().audited_as(Action::RemoveWebhook, Subject::Webhook(*webhook)),
            RetireNodeKey { key_id, .. } => original().audited_as(Action::RetireNodeKey, Subject::Key(key_id.clone())),
            Tick => original(),
            SetPolicy(_) => original().audited_as(Action::SetPolicy, Subject::Cluster),
            RegisterNodeKey { .. } => original(),
            AckOutbox { .. } => original(),
            SetBootstrapToken { .. } => original().audited_as(Action::SetBootstrapToken, Subject::Cluster),
            RaiseLineage { .. } => original().audited_as(Action::RaiseLineage, Subject::Cluster),
            NoteOperation { operation, step, node, .. } => {
                original().audited_as(Action::Operate(*operation, *step), node.map_or(Subject::Cluster, Subject::Node))
            }
            RaiseVersion { .. } => original().audited_as(Action::RaiseVersion, Subject::Cluster),
            ListTicket { .. } => since(Feature::TicketTiming).begins(),
            ListTickets(_) => since(Feature::TicketTiming).begins(),
            ReviseTicket { .. } => since(Feature::TicketTiming).changes(Target::Checked),
            RelistTicket { ticket, .. } => since(Feature::TicketTiming).changes(Target::Ticket(*ticket)),
            RecordRefundPending { .. } => since(Feature::OrderRefunds),
            RecordRefundFailed { .. } => since(Feature::OrderRefunds),
            RecordExternalRefund { .. } => since(Feature::OrderRefunds),
            RecordDispute { .. } => since(Feature::OrderRefunds),
            RecordAuthorizationCancelled { .. } => since(Feature::OrderRefunds),
            RecordFault { .. } => since(Feature::OrderRefunds),
            RetryCapture { payment, .. } => {
                since(Feature::OrderRefunds).changes(Target::Payment(*payment)).audited_by_reply(Action::RetryCapture)
            }
            CorrectEmail { user, .. } => {
                since(Feature::OperatorCorrections).changes(Target::User(*user)).audited(Action::CorrectEmail)
            }
            CreateApiKey { .. } => since(Feature::ApiKeys),
            RevokeApiKey { .. } => since(Feature::ApiKeys),
            DisableWebhook { webhook, .. } => {
                since(Feature::OperatorCorrections).audited_as(Action::DisableWebhook, Subject::Webhook(*webhook))
            }
            EnableWebhook { webhook, .. } => {
                since(Feature::OperatorCorrections).audited_as(Action::EnableWebhook, Subject::Webhook(*webhook))
            }
            AskRefund { order, .. } => since(Feature::RefundRequests).changes(Target::Order(*order)),
            RefuseRefund { order, .. } => {
                since(Feature::RefundRequests).changes(Target::Order(*order)).audited(Action::RefuseRefund)
            }
            AdmitTicket { ticket, order, .. } => since(Feature::DoorAdmissions)
                .changes(Target::Ticket(*ticket))
                .audited_as(Action::AdmitTicket, Subject::Order(*order)),
            SetQuotas(_) => since(Feature::Quotas).audited_as(Action::SetPolicy, Subject::Cluster),
            SetDeployment { .. } => since(Feature::Deployment).audited_as(Action::SetDeployment, Subject::Cluster),
            RecordReconciled { .. } => since(Feature::Deployment),
            RecordLostCharge { .. } => since(Feature::Deployment),
            SettleLostCharge { intent_id, .. } => {
                since(Feature::Deployment).audited_as(Action::SettleLostCharge, Subject::Key(intent_id.clone()))
            }
            CreateShow { .. } => since(Feature::Shows).begins(),
            ReviseShow { .. } => since(Feature::Shows).changes(Target::Checked).audited_by_reply(Action::MoveShow),
            PublishShow { show, .. } => since(Feature::Shows).changes(Target::Show(*show)),
            PutPicture { show, .. } => since(Feature::Shows).begins().changes(Target::Show(*show)),
            PutCategory { .. } => since(Feature::Shows),
            AddSeats { .. } => since(Feature::Shows).begins(),
            AddPlannedSeats { .. } | PlaceSeats { .. } => since(Feature::SeatMaps).begins(),
            PutVenuePicture { show, .. } => since(Feature::SeatMaps).begins().changes(Target::Show(*show)),
            PlaceBestOrder(_) => since(Feature::Shows).begins(),
            PlaceSeatOrder { .. } => since(Feature::Shows).begins(),
            ConfirmOrder { order, .. } => since(Feature::Shows).changes(Target::Order(*order)),
            JoinWaitingList { .. } => since(Feature::Shows).begins(),
            LeaveWaitingList { .. } => since(Feature::Shows),
            BeginGuest { .. } => since(Feature::Shows).begins(),
            SetGuestEmail { .. } => since(Feature::Shows).changes(Target::Caller),
            ResumeGuest { .. } => since(Feature::Shows),
            OpenOrders { .. } => since(Feature::OrderLinks),
            ClaimGuest { .. } => since(Feature::Shows).changes(Target::Caller),
            SetShowPolicy(_) => since(Feature::Shows).audited_as(Action::SetShowPolicy, Subject::Cluster),
            SetBranding(BrandingChange::WithLanguages { .. }) => {
                since(Feature::Languages).audited_as(Action::SetBranding, Subject::Cluster)
            }
            SetBranding(BrandingChange::WithLegalNotice { .. }) => {
                since(Feature::ShopSettings).audited_as(Action::SetBranding, Subject::Cluster)
            }
            SetBranding(_) => since(Feature::Branding).audited_as(Action::SetBranding, Subject::Cluster),
            SetOrganiser { user, .. } => since(Feature::Shows).audited_as(Action::SetOrganiser, Subject::User(*user)),
            OfferTransfer { .. } => since(Feature::Transfers).begins(),
            AcceptTransfer { .. } => since(Feature::Transfers),
            CancelTransfer { .. } => since(Feature::Transfers),
            ListResale { ticket, .. } => since(Feature::Transfers).begins().changes(Target::Ticket(*ticket)),
            WithdrawResale { ticket, .. } => since(Feature::Transfers).changes(Target::Ticket(*ticket)),
            RefundLines { order, .. } => {
                since(Feature::LineRefunds).changes(Target::Order(*order)).audited(Action::RequestRefund)
            }
            RetryRefund { order, .. } => {
                since(Feature::LineRefunds).changes(Target::Order(*order)).audited(Action::RequestRefund)
            }
            AskTicketRefund { order, .. } => since(Feature::LineRefunds).changes(Target::Order(*order)),
            AnswerRefundRequest { order, grant, .. } => since(Feature::LineRefunds)
                .changes(Target::Order(*order))
                .audited(if *grant { Action::RequestRefund } else { Action::RefuseRefund }),
            RecordRefundResult { .. } => since(Feature::LineRefunds),
            RecordLostRefund { .. } => since(Feature::LineRefunds),
            RecordOutsideRefunds { .. } => since(Feature::LineRefunds),
            CreateGate { .. } => since(Feature::Gates),
            RevokeGate { .. } => since(Feature::Gates),
            ReplaceGate { .. } => since(Feature::ReplacedGates),
            AdmitIssue { code, .. } => since(Feature::Gates)
                .changes(Target::Ticket(code.ticket))
                .audited_as(Action::AdmitTicket, Subject::Order(code.order)),
            UploadScans { .. } => since(Feature::Gates),
            UndoAdmission { ticket, .. } => {
                since(Feature::Gates).audited_as(Action::UndoAdmission, Subject::Ticket(*ticket))
            }
            SetSalesSummary { .. } => since(Feature::SalesSummaries),
            MoveShow { .. } => since(Feature::Shows).changes(Target::Checked).audited_by_reply(Action::MoveShow),
            CancelShow { show, .. } => since(Feature::Shows).changes(Target::Show(*show)).audited(Action::CancelShow),
            MessageBuyers { show, .. } => {
                since(Feature::Shows).changes(Target::Show(*show)).audited(Action::MessageBuyers)
            }
            PutRoom { show, .. } => since(Feature::WaitingRooms).audited_as(Action::PutRoom, Subject::Show(*show)),
            CloseRoom { show, .. } => since(Feature::WaitingRooms).audited_as(Action::CloseRoom, Subject::Show(*show)),
            CountTokens { .. } => since(Feature::WaitingRooms),
            AdvanceRoom { .. } => since(Feature::WaitingRooms),
            EnterRoom { .. } => since(Feature::WaitingRooms).begins(),
            SetRoomCeiling { .. } => since(Feature::WaitingRooms).audited_as(Action::SetRoomCeiling, Subject::Cluster),
            RecordProviderRate { .. } => since(Feature::Deployment),
            RecordPaymentsElsewhere => since(Feature::PaymentsElsewhere),
            RequestTickets { .. } => since(Feature::GuestAddresses),
            ResendTickets { user } => {
                since(Feature::GuestAddresses).changes(Target::User(*user)).audited(Action::ResendTickets)
            }
            EraseGuest { user } => {
                since(Feature::GuestAddresses).changes(Target::User(*user)).audited(Action::EraseUser)
            }
            CollectGuestOrders => since(Feature::GuestAddresses).changes(Target::Caller),
            RecordProviderRefunds { .. } => since(Feature::RefundRecords),
            ReportLostCharge { .. } => since(Feature::RefundRecords),
            RecordManualRefund { order, .. } => {
                since(Feature::RefundRecords).changes(Target::Order(*order)).audited(Action::RecordManualRefund)
            }
            ResumeSale { show } => {
                since(Feature::RefundRecords).changes(Target::Show(*show)).audited(Action::ResumeSale)
            }
            SetVisitorQuotas(_) => since(Feature::VisitorQuotas).audited_as(Action::SetPolicy, Subject::Cluster),
            RecordEmailWithheld { .. } => since(Feature::VisitorQuotas),
            RecordNewsWithheld { .. } | RecordEmailRejected { .. } => since(Feature::WithheldNews),
            PutOrganiserWebhook { .. } => since(Feature::OrganiserWebhooks).audited_by_reply(Action::PutWebhook),
            RemoveOrganiserWebhook { webhook } => {
                since(Feature::OrganiserWebhooks).audited_as(Action::RemoveWebhook, Subject::Webhook(*webhook))
            }
            UnwatchByLink { .. } => since(Feature::UnsubscribeLinks),
            SetSellerPolicy { .. } => since(Feature::Organisers).audited_as(Action::SetShowPolicy, Subject::Cluster),
            PutProfile(_) => since(Feature::Organisers).audited_by_reply(Action::PutProfile),
            ConfirmContact { .. } => since(Feature::Organisers),
            InviteStaff { .. } => since(Feature::Organisers).begins().audited_by_reply(Action::InviteStaff),
            AcceptInvitation { .. } => since(Feature::Organisers).audited_by_reply(Action::JoinStaff),
            RemoveStaff { .. } => since(Feature::Organisers).audited_by_reply(Action::RemoveStaff),
            ChooseWorkplace { .. } => since(Feature::Organisers),
            RequestTestEmail => since(Feature::Organisers),
            RecordTestEmail { .. } => since(Feature::Organisers),
            PutPricedCategory { .. } => since(Feature::PriceRules),
            PlaceParties { .. } => since(Feature::PriceRules).begins(),
            PlaceCodedSeats { .. } => since(Feature::PriceRules).begins(),
            IssueTickets(issue) if issue.method == IssueMethod::External => since(Feature::Holds),
            IssueTickets(_) => since(Feature::BoxOffice),
            SetBuyerName { order, .. } => since(Feature::BoxOffice).changes(Target::Order(*order)),
            RefundShowOrder { order, .. } => {
                since(Feature::BoxOffice).audited_as(Action::RequestRefund, Subject::Order(*order))
            }
            RecordRepaid { order, .. } => {
                since(Feature::BoxOffice).audited_as(Action::RecordManualRefund, Subject::Order(*order))
            }
            RelistRefunded { .. } => since(Feature::BoxOffice),
            CorrectBuyerEmail { order, .. } => {
                since(Feature::BoxOffice).audited_as(Action::CorrectEmail, Subject::Order(*order))
            }
            ResendOrder { order, .. } => {
                since(Feature::BoxOffice).audited_as(Action::ResendTickets, Subject::Order(*order))
            }
            ResendAnyOrder { order, .. } => {
                since(Feature::OrderLinks).changes(Target::Order(*order)).audited(Action::ResendTickets)
            }
            CreateDate { .. } => since(Feature::Productions).begins(),
            ChangeShow { .. } => {
                since(Feature::Productions).changes(Target::Checked).audited_by_reply(Action::MoveShow)
            }
            PutCategoryOnDates { .. } => since(Feature::Productions),
            DeleteShow { show } => since(Feature::Productions).changes(Target::Show(*show)),
            DeleteCategory { .. } => since(Feature::Productions),
            RecordAuthorizedCharge { .. } => since(Feature::AuthorizedCharges),
            RecordMovements { report, .. } => since_tagged(Feature::Journal, &report.tagged),
            RecordLostMovements { report, .. } => since_tagged(Feature::Journal, &report.tagged),
            WithdrawClaim { order, .. } => {
                since(Feature::Journal).changes(Target::Order(*order)).audited(Action::WithdrawClaim)
            }
            RecordUnpaid { order, .. } => {
                since(Feature::Journal).audited_as(Action::RecordUnpaid, Subject::Order(*order))
            }
            SettleOverpayment { order, .. } => {
                since(Feature::Journal).changes(Target::Order(*order)).audited(Action::SettleOverpayment)
            }
            PutTaggedProfile { tagged, .. } => match tagged.says_online {
                Some(()) => since(Feature::ReceiptCustomers),
                None => since(Feature::TaxNotes),
            }
            .audited_by_reply(Action::PutProfile),
            SetOrderEmail { order, .. } => since(Feature::OrderAddresses).changes(Target::Order(*order)),
            AcceptTransferAt { .. } => since(Feature::OrderAddresses),
            CreateTaggedDate { tagged, .. } => {
                since_questions(Feature::PriceMeanings, tagged, tagged.questions.as_deref()).begins()
            }
            ChangeTaggedShow { tagged, .. } => {
                since_questions(Feature::DateChanges, tagged, tagged.questions.as_deref())
                    .changes(Target::Checked)
                    .audited_by_reply(Action::MoveShow)
            }
            PutTaggedCategory { prices, tagged, .. } => {
                let needs = prices.iter().filter_map(TaggedFields::needs).chain(tagged.needs());
                Properties::of_version(needs.fold(Feature::PriceMeanings.since(), Version::max))
            }
            MoveSeats { .. } => since(Feature::Exchanges),
            ExchangeTickets { order, tagged, .. } => {
                since_tagged(Feature::Exchanges, tagged).changes(Target::Order(*order)).audited(Action::ExchangeTickets)
            }
            SetPayoutPolicy { tagged, .. } => {
                since_tagged(Feature::Payouts, tagged).audited_as(Action::SetPayoutPolicy, Subject::Cluster)
            }
            RecordPayout { seller, .. } => {
                since(Feature::Payouts).audited_as(Action::RecordPayout, Subject::User(*seller))
            }
            RequestPayout { seller, .. } => {
                since(Feature::Payouts).audited_as(Action::RequestPayout, Subject::User(*seller))
            }
            AdjustBalance { seller, .. } => {
                since(Feature::Payouts).audited_as(Action::AdjustBalance, Subject::User(*seller))
            }
            ConnectPayoutAccount { .. } => since(Feature::Payouts).begins(),
            CheckPayoutAccount { .. } => since(Feature::Payouts).begins(),
            RecordProgress { .. } => since(Feature::ConsumerProgress),
            RecordLostAddress { .. } => since(Feature::OrderAddresses),
            RecordPayoutReport { report, .. } if matches!(**report, PayoutReport::Listed(_)) => {
                since(Feature::GuardedBalances)
            }
            RecordPayoutReport { .. } => since(Feature::Payouts),
            MarkSent { order, .. } => since(Feature::Payouts).audited_as(Action::MarkSent, Subject::Order(*order)),
            RefundSale { order, .. } => {
                since(Feature::Payouts).audited_as(Action::RequestRefund, Subject::Order(*order))
            }
            ListTaggedTicket { tagged, .. } => since_tickets(Feature::Payouts, [tagged]).begins(),
            ListTaggedTickets(all) => since_tickets(Feature::Payouts, all.iter().map(|(.., tagged)| tagged)).begins(),
            ReviseTaggedTicket { tagged, .. } => since_tickets(Feature::Payouts, [tagged]).changes(Target::Checked),
            SetShopSettings { .. } => {
                since(Feature::ShopSettings).audited_as(Action::SetShopSettings, Subject::Cluster)
            }
            IssueOrHold { tagged, .. } | ConfirmHold { tagged, .. } => since_tagged(Feature::Holds, tagged),
            ReleaseHold { .. } => since(Feature::Holds).changes(Target::Checked),
            Edit { edit, tagged } => since_tagged(edit.feature(), tagged).changes(edited(edit)),
            PostponeOpenShow { show, .. } => {
                since(Feature::OpenPostponements).audited_as(Action::MoveShow, Subject::Show(*show))
            }
            PinApiKey { .. } => since(Feature::ApiVersions),
            ApproveRefunds { seller, tagged } => since_tagged(Feature::GuardedBalances, tagged)
                .audited_as(Action::ApproveRefunds, Subject::User(*seller)),
            ImportOrders { tagged, .. } => since_tagged(Feature::ImportedOrders, tagged).begins(),
            KeepSeat { ticket, .. } => since(Feature::SoldSeats).changes(Target::Ticket(*ticket)),
            PutOrganiserLogo { .. } => since(Feature::OrganiserLogos).begins().audited_by_reply(Action::PutProfile),
            SetPaymentMethods { .. } => {
                since(Feature::PaymentMethods).audited_as(Action::SetShopSettings, Subject::Cluster)
            }
            AbandonPayment { payment, .. } => since(Feature::PaymentMethods).changes(Target::Payment(*payment)),
            RecordLateMoney { late: crate::entities::LateMoney::Refunding, .. } => since(Feature::LateRefunds),
            RecordChargeInTransit { .. } => since(Feature::ChargesInTransit),
            RecordLateMoney { .. } | RetryUnfundedRefund { .. } => since(Feature::PaymentMethods),
            SetAnswers { .. } => since(Feature::Questions),
            CorrectReceipts { order, .. } => {
                since(Feature::ReceiptCorrections).audited_as(Action::CorrectReceipts, Subject::Order(*order))
            }
            ConfirmAnsweredOrder { order, .. } => since(Feature::Questions).changes(Target::Order(*order)),
            ReplaceOrder { choice: super::OrderChoice::Mixed(..), .. }
            | PlaceAtStandardPrices { choice: super::OrderChoice::Mixed(..), .. } => {
                since(Feature::MixedChoices).begins()
            }
            ReplaceOrder { .. } => since(Feature::ReplacedOrders).begins(),
            PreferLeaders { .. } => since(Feature::PreferredLeaders).audited_as(Action::SetPolicy, Subject::Cluster),
            UndoImport { .. } => since(Feature::ImportFiles).begins(),
            CreateDiscount { .. } => since(Feature::Discounts).begins(),
            ChangeDiscount { tagged, .. } if matches!(tagged.codes, Some(super::CodeChange::Add(_))) => {
                since_tagged(Feature::Discounts, tagged).begins()
            }
            ChangeDiscount { tagged, .. } => since_tagged(Feature::Discounts, tagged),
            ForceClaimToken { .. } => {
                since(Feature::ForcedClaims).audited_as(Action::SetBootstrapToken, Subject::Cluster)
            }
            ExtendHold { order, .. } => since(Feature::HoldChanges).changes(Target::Order(*order)),
            PlaceAtStandardPrices { .. } => since(Feature::StandardPrices).begins(),
            CreateTaggedGate { tagged, .. } => since_tagged(Feature::DayTickets, tagged),
            SetTaggedOrganiser { user, tagged, .. } => {
                since_tagged(Feature::BankTransfers, tagged).audited_as(Action::SetOrganiser, Subject::User(*user))
            }
            SetBankAccount { .. } => since(Feature::BankTransfers).audited_by_reply(Action::SetBankAccount),
            RequestBankTransfer { order, .. } => since(Feature::BankTransfers).changes(Target::Order(*order)),
            RecordBankMoney { order, tagged, .. } => since_tagged(Feature::BankTransfers, tagged)
                .changes(Target::Order(*order))
                .audited(Action::RecordBankMoney),
            RequireApprovedSellers { .. } => {
                since(Feature::LiveSellers).audited_as(Action::SetShowPolicy, Subject::Cluster)
            }
            Expecting { action, expected } => {
                let of_action = action.command().properties();
                Properties {
                    needs: since_tagged(Feature::Expectations, expected).needs.max(of_action.needs),
                    ..of_action
                }
            }
            ListTogether { .. } => since(Feature::Listings).begins(),
            ChangeListing { ticket, change } => {
                since_tagged(Feature::Listings, change).changes(Target::Ticket(*ticket))
            }
            SetFaceValues { .. } => since(Feature::Listings).audited_as(Action::SetFaceValues, Subject::Cluster),
            BarTickets { ticket, .. } => {
                since(Feature::Listings).changes(Target::Ticket(*ticket)).audited(Action::BarTickets)
            }
            UnbarTickets { ticket, .. } => {
                since(Feature::Listings).changes(Target::Ticket(*ticket)).audited(Action::UnbarTickets)
            }
            MergeShows { show, into, .. } => {
                since(Feature::Listings).audited_as(Action::MergeShows(*into), Subject::Show(*show))
            }
            LiftMerge { show, .. } => since(Feature::Listings).audited_as(Action::LiftMerge, Subject::Show(*show)),
            PutSeason { .. } | DeleteSeason { .. } => since(Feature::Seasons).changes(Target::Checked),
            PlaceSeasonOrder { .. } => since(Feature::Seasons).begins(),
            IssueSeason { .. } => since(Feature::Seasons),
            ReplaceCard { order, .. } => since(Feature::Seasons).changes(Target::Order(*order)),
            MessageHolders { .. } => since(Feature::Seasons).audited_by_reply(Action::MessageBuyers),
            #[cfg(feature = "next-version")]
            ForgetLocks { .. } => Properties::of_version(crate::version::Versions::SHIPPED.max + 1),
        }
    }
}
